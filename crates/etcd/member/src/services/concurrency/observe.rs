//! Observe: streams an election's leader and each value that it proclaims (`observe` in
//! `clientv3/concurrency/election.go`).
//!
//! Only the latest leader is guaranteed to be reported: one that comes and goes between two reads
//! is missed.

use bytes::Bytes;
use prost::Message as _;
use proto::etcdserverpb::{RangeResponse, ResponseHeader, WatchResponse};
use proto::mvccpb::KeyValue;
use proto::mvccpb::event::EventType;
use proto::v3electionpb::{LeaderRequest, LeaderResponse};
use proto::{Code, Status};

use super::{
    Recipe, RecipeAction, RecipeRequest, decode_own_response, end_with_error, requests,
    unknown_error,
};

enum Step {
    /// Reading the first key in the queue.
    ReadLeader,
    /// The queue is empty; waiting for the next put.
    AwaitPut,
    /// The leader's key is being watched.
    WatchLeader,
}

/// The stream of an election's leaders.
pub(super) struct Observe {
    prefix: Bytes,
    step: Step,
}

impl Observe {
    pub(super) fn new(request: LeaderRequest) -> Self {
        Observe { prefix: requests::queue_prefix(&request.name), step: Step::ReadLeader }
    }

    fn read_leader(&mut self) -> Vec<RecipeAction> {
        self.step = Step::ReadLeader;
        vec![RecipeAction::Request(RecipeRequest::Range(requests::first_created(&self.prefix)))]
    }

    /// Reports a leader and watches its key from then on.
    fn watch_leader(&mut self, header: Option<ResponseHeader>, kv: KeyValue) -> Vec<RecipeAction> {
        self.step = Step::WatchLeader;
        let revision = header.as_ref().map_or(0, |header| header.revision);
        let watch = requests::watch(&kv.key, revision + 1);
        vec![leader_message(header, kv), RecipeAction::Watch(watch)]
    }
}

impl Recipe for Observe {
    fn start(&mut self) -> Vec<RecipeAction> {
        self.read_leader()
    }

    fn on_response(&mut self, response: Bytes, _: u64) -> Vec<RecipeAction> {
        let range: RangeResponse = decode_own_response(response);
        match range.kvs.into_iter().next() {
            Some(leader) => self.watch_leader(range.header, leader),
            None => {
                self.step = Step::AwaitPut;
                let revision = range.header.map_or(0, |header| header.revision);
                vec![RecipeAction::Watch(requests::watch_queue(&self.prefix, revision))]
            }
        }
    }

    fn on_error(&mut self, _: Status) -> Vec<RecipeAction> {
        end_with_error(closed_early_error())
    }

    fn on_watch_response(&mut self, response: WatchResponse) -> Vec<RecipeAction> {
        let header = response.header;
        let mut next = Vec::new();
        for event in response.events {
            let deleted = event.r#type() == EventType::Delete;
            let Some(kv) = event.kv else { continue };
            let at = header.map(|h| ResponseHeader { revision: kv.mod_revision, ..h });
            match self.step {
                // A delete does not identify a leader.
                Step::AwaitPut if deleted => {}
                Step::AwaitPut => return self.watch_leader(at, kv),
                Step::WatchLeader if deleted => {
                    next.extend(self.read_leader());
                    return next;
                }
                Step::WatchLeader => next.push(leader_message(at, kv)),
                Step::ReadLeader => {}
            }
        }
        if response.canceled {
            next.extend(end_with_error(closed_early_error()));
        }
        next
    }

    fn cleanup_request(&self) -> Option<RecipeRequest> {
        None
    }
}

fn leader_message(header: Option<ResponseHeader>, kv: KeyValue) -> RecipeAction {
    RecipeAction::StreamMessage(LeaderResponse { header, kv: Some(kv) }.encode_to_vec().into())
}

/// The caller gets this error regardless of the cause.
fn closed_early_error() -> Status {
    unknown_error("election: observe closed early")
}

/// The error that clientv3 reports for a cancelled watch.
pub(super) fn watch_error(response: &WatchResponse) -> Status {
    if response.compact_revision != 0 {
        return unknown_error(proto::error::compacted().message);
    }
    if response.cancel_reason.is_empty() {
        return unknown_error(proto::error::future_rev().message);
    }
    Status::new(Code::FailedPrecondition, response.cancel_reason.clone())
}
