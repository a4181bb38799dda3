//! Lock and Campaign: put a key in a queue and wait until all older keys are gone (`mutex.go`,
//! `election.go` and `key.go` of `clientv3/concurrency`).
//!
//! They differ in three ways. A lock caller that is first in the queue holds the lock at once,
//! whereas a candidate always reads the queue. A lock waiter checks that its own key still exists
//! before it reports success. A candidate that fails while waiting leaves its key behind, unless
//! its caller disconnected.

use bytes::Bytes;
use proto::Profile;
use proto::Status;
use proto::etcdserverpb::response_op::Response;
use proto::etcdserverpb::{
    LeaseGrantResponse, RangeResponse, ResponseHeader, TxnResponse, WatchResponse,
};
use proto::mvccpb::event::EventType;
use proto::v3electionpb::{CampaignRequest, CampaignResponse, LeaderKey};
use proto::v3lockpb::{LockRequest, LockResponse};

use super::{
    Recipe, RecipeAction, RecipeRequest, decode_own_response, end_with_error, end_with_response,
    requests, unknown_error,
};

enum Goal {
    Lock,
    /// With the value to proclaim.
    Leadership(Bytes),
}

enum Step {
    /// A lease is being granted.
    Grant,
    /// The key is being put.
    Enqueue,
    /// The key was there; a new value is being put.
    Proclaim,
    /// Reading the predecessor's key.
    ReadPredecessor,
    /// Watching the predecessor's key.
    WatchPredecessor,
    /// Checking that the caller's key still exists.
    CheckOwnKey,
    /// It failed with this, and its key is being deleted.
    Dequeue(Status),
}

/// A caller waiting in a queue.
pub(super) struct QueueWaiter {
    goal: Goal,
    name: Bytes,
    prefix: Bytes,
    lease: i64,
    /// The caller's key and its create revision.
    key: Bytes,
    rev: i64,
    /// The header of the response that created the key; a candidate gets it in the final response.
    header: Option<ResponseHeader>,
    /// The log index of that write.
    index: u64,
    /// Since 3.5 a lock is not given to a waiter whose lease has expired (etcd issue 9921).
    checks_own_key: bool,
    step: Step,
}

impl QueueWaiter {
    pub(super) fn lock(request: LockRequest, profile: Profile) -> Self {
        let checks_own_key = profile >= Profile::V3_5;
        QueueWaiter { checks_own_key, ..QueueWaiter::new(Goal::Lock, request.name, request.lease) }
    }

    pub(super) fn campaign(request: CampaignRequest) -> Self {
        QueueWaiter::new(Goal::Leadership(request.value), request.name, request.lease)
    }

    fn new(goal: Goal, name: Bytes, lease: i64) -> Self {
        let prefix = requests::queue_prefix(&name);
        let key = Bytes::new();
        let header = None;
        QueueWaiter {
            goal,
            name,
            prefix,
            lease,
            key,
            rev: 0,
            header,
            index: 0,
            checks_own_key: false,
            step: Step::Grant,
        }
    }

    /// Puts the caller's key, unless this lease already has one in the queue.
    fn enqueue(&mut self) -> Vec<RecipeAction> {
        self.key = requests::queue_key(&self.prefix, self.lease);
        let get = requests::range_op(requests::get(&self.key));
        let value = match &self.goal {
            Goal::Lock => Bytes::new(),
            Goal::Leadership(value) => value.clone(),
        };
        let put = requests::put_op(&self.key, &value, self.lease);
        let mut success = vec![put];
        let mut failure = vec![get];
        if matches!(self.goal, Goal::Lock) {
            // Read the owner in the same transaction: usually it is the caller.
            let owner = requests::range_op(requests::first_created(&self.prefix));
            success.push(owner.clone());
            failure.push(owner);
        }
        self.step = Step::Enqueue;
        vec![RecipeAction::Request(RecipeRequest::Txn(requests::txn_if_created_at(
            &self.key, 0, success, failure,
        )))]
    }

    fn on_enqueued(&mut self, txn: TxnResponse, index: u64) -> Vec<RecipeAction> {
        let mut found = txn.responses.into_iter().map(|op| match op.response {
            Some(Response::ResponseRange(range)) => range.kvs.into_iter().next(),
            _ => None,
        });
        let own = found.next().flatten();
        self.rev = match &own {
            Some(kv) if !txn.succeeded => kv.create_revision,
            _ => txn.header.as_ref().map_or(0, |header| header.revision),
        };
        self.header = txn.header;
        self.index = index;
        match &self.goal {
            Goal::Lock => match found.next().flatten() {
                Some(owner) if owner.create_revision != self.rev => self.read_predecessor(),
                _ => self.on_acquired(),
            },
            Goal::Leadership(value) => match own {
                Some(kv) if kv.value != *value => {
                    let put = requests::put_op(&self.key, value, self.lease);
                    let txn = requests::txn_if_created_at(&self.key, self.rev, vec![put], vec![]);
                    self.step = Step::Proclaim;
                    vec![RecipeAction::Request(RecipeRequest::Txn(txn))]
                }
                _ => self.read_predecessor(),
            },
        }
    }

    fn read_predecessor(&mut self) -> Vec<RecipeAction> {
        self.step = Step::ReadPredecessor;
        let range = requests::last_created_before(&self.prefix, self.rev);
        vec![RecipeAction::Request(RecipeRequest::Range(range))]
    }

    fn on_predecessor_read(&mut self, range: RangeResponse) -> Vec<RecipeAction> {
        if let Some(before) = range.kvs.first() {
            let revision = range.header.map_or(0, |header| header.revision);
            self.step = Step::WatchPredecessor;
            return vec![RecipeAction::Watch(requests::watch(&before.key, revision))];
        }
        if self.checks_own_key {
            self.step = Step::CheckOwnKey;
            return vec![RecipeAction::Request(RecipeRequest::Range(requests::get(&self.key)))];
        }
        self.on_acquired()
    }

    fn on_acquired(&mut self) -> Vec<RecipeAction> {
        let header = self.header;
        match self.goal {
            Goal::Lock => {
                end_with_response(&LockResponse { header, key: self.key.clone() }, self.index)
            }
            Goal::Leadership(_) => {
                let leader = LeaderKey {
                    name: self.name.clone(),
                    key: self.key.clone(),
                    rev: self.rev,
                    lease: self.lease,
                };
                end_with_response(&CampaignResponse { header, leader: Some(leader) }, self.index)
            }
        }
    }

    /// Deletes the caller's key: unconditionally for a lock, and for a candidate only if its create
    /// revision is unchanged.
    fn dequeue_request(&self) -> RecipeRequest {
        match self.goal {
            Goal::Lock => RecipeRequest::DeleteRange(requests::delete(&self.key)),
            Goal::Leadership(_) => {
                let delete = vec![requests::delete_op(&self.key)];
                RecipeRequest::Txn(requests::txn_if_created_at(&self.key, self.rev, delete, vec![]))
            }
        }
    }

    /// Handles a failure after the key was put.
    fn fail(&mut self, status: Status) -> Vec<RecipeAction> {
        let request = self.dequeue_request();
        match (&self.goal, &self.step) {
            (Goal::Lock, _) => {
                self.step = Step::Dequeue(status);
                vec![RecipeAction::RequestWithoutCredentials(request)]
            }
            (Goal::Leadership(_), Step::Proclaim) => {
                self.step = Step::Dequeue(status);
                vec![RecipeAction::Request(request)]
            }
            (Goal::Leadership(_), _) => end_with_error(status),
        }
    }
}

impl Recipe for QueueWaiter {
    fn start(&mut self) -> Vec<RecipeAction> {
        if self.lease == 0 {
            return vec![RecipeAction::Request(RecipeRequest::Grant(requests::grant_session()))];
        }
        self.enqueue()
    }

    fn on_response(&mut self, response: Bytes, index: u64) -> Vec<RecipeAction> {
        match &self.step {
            Step::Grant => {
                self.lease = decode_own_response::<LeaseGrantResponse>(response).id;
                self.enqueue()
            }
            Step::Enqueue => self.on_enqueued(decode_own_response(response), index),
            Step::Proclaim => {
                let txn: TxnResponse = decode_own_response(response);
                if txn.succeeded {
                    self.read_predecessor()
                } else {
                    end_with_error(unknown_error("election: not leader"))
                }
            }
            Step::ReadPredecessor => self.on_predecessor_read(decode_own_response(response)),
            Step::CheckOwnKey => {
                let range: RangeResponse = decode_own_response(response);
                if range.kvs.is_empty() {
                    return end_with_error(unknown_error("mutex: session is expired"));
                }
                self.header = range.header;
                self.on_acquired()
            }
            Step::Dequeue(status) => end_with_error(status.clone()),
            Step::WatchPredecessor => Vec::new(),
        }
    }

    fn on_error(&mut self, status: Status) -> Vec<RecipeAction> {
        match &self.step {
            Step::Grant | Step::Enqueue | Step::WatchPredecessor => end_with_error(status),
            Step::Proclaim | Step::ReadPredecessor | Step::CheckOwnKey => self.fail(status),
            Step::Dequeue(first) => end_with_error(first.clone()),
        }
    }

    fn on_watch_response(&mut self, response: WatchResponse) -> Vec<RecipeAction> {
        if !matches!(self.step, Step::WatchPredecessor) {
            return Vec::new();
        }
        if response.events.iter().any(|event| event.r#type() == EventType::Delete) {
            return self.read_predecessor();
        }
        if response.canceled {
            return self.fail(super::observe::watch_error(&response));
        }
        Vec::new()
    }

    fn cleanup_request(&self) -> Option<RecipeRequest> {
        match self.step {
            // A request under way may still put the key: then it stays until its lease ends.
            Step::Grant | Step::Enqueue | Step::Proclaim => None,
            Step::ReadPredecessor
            | Step::WatchPredecessor
            | Step::CheckOwnKey
            | Step::Dequeue(_) => Some(self.dequeue_request()),
        }
    }
}
