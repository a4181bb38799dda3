//! Checks every watch against the applied log for the nine watch guarantees
//! ([`history::watch::Watcher`]), and that every response belongs to a requested watch.
//!
//! One violation is a bug in 3.4.23 and 3.5.1, so it is counted and not reported: compaction drops
//! a tombstone at exactly the compaction revision, and a watch at that revision misses the deletion
//! (etcd issue 18089, fixed in 3.4.34 and 3.5.16).
//!
//! Not checked: stream-wide progress notifications, which 3.4 and 3.5.1 may send too early.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use bytes::Bytes;
use history::request::KeyValue;
use history::revisions::Replay;
use history::watch::{
    Guarantee, Strictness, Violation, WatchEvent, WatchRequest, WatchResponse, Watcher,
};
use prost::Message;
use proto::etcdserverpb::watch_create_request::FilterType;
use proto::etcdserverpb::watch_request::RequestUnion;
use proto::etcdserverpb::{self as pb, WatchCreateRequest};
use proto::mvccpb::event::EventType;
use proto::{method, mvccpb};

use super::{CheckedCounts, Property, PropertyEvent, wire};
use crate::Micros;

/// The watch id of a response addressed to the whole stream.
const WHOLE_STREAM: i64 = -1;

const STRICTNESS: Strictness = Strictness { revision_unique: false, prev_kv_complete: true };

#[derive(Default)]
struct Stream {
    /// Create requests that await a response, in order.
    pending: VecDeque<WatchCreateRequest>,
    watches: BTreeMap<i64, Watcher>,
    /// Watches ended by a compaction that the client has not cancelled yet.
    compacted: BTreeSet<i64>,
}

#[derive(Default)]
pub(super) struct WatchGuarantees {
    streams: BTreeMap<(u16, u64), Stream>,
    /// Revisions of all requested compactions.
    compacted: BTreeSet<i64>,
    watches: u64,
    events: u64,
    tombstones_lost: u64,
}

impl Property for WatchGuarantees {
    fn name(&self) -> &'static str {
        "watch guarantees"
    }

    fn observe(&mut self, _: Micros, replay: &Replay, observed: &PropertyEvent<'_>) -> Vec<String> {
        match *observed {
            PropertyEvent::Opened { call, method: method::watch::WATCH } => {
                self.streams.insert(call, Stream::default());
            }
            PropertyEvent::Sent { call, message } => {
                let Some(stream) = self.streams.get_mut(&call) else { return Vec::new() };
                let Ok(request) = pb::WatchRequest::decode(message.clone()) else {
                    return Vec::new();
                };
                if let Some(RequestUnion::CreateRequest(create)) = request.request_union {
                    stream.pending.push_back(create);
                }
            }
            PropertyEvent::Applied(request) => {
                self.compacted.extend(request.compaction.as_ref().map(|one| one.revision));
            }
            PropertyEvent::Received { call, message } => {
                return self.check_response(replay, call, message);
            }
            PropertyEvent::StreamEnded { call } => {
                self.streams.remove(&call);
            }
            _ => {}
        }
        Vec::new()
    }

    fn add_counts(&self, totals: &mut CheckedCounts) {
        totals.watches = self.watches;
        totals.watch_events = self.events;
        totals.tombstones_lost = self.tombstones_lost;
    }
}

impl WatchGuarantees {
    fn check_response(
        &mut self,
        replay: &Replay,
        call: (u16, u64),
        message: &Bytes,
    ) -> Vec<String> {
        let Some(stream) = self.streams.get_mut(&call) else { return Vec::new() };
        let Ok(response) = pb::WatchResponse::decode(message.clone()) else { return Vec::new() };
        let id = response.watch_id;
        let name = |text: &str| format!("watch {id} of stream {} {text}", call.1);
        let revision = response.header.as_ref().map_or(0, |header| header.revision);
        if response.created {
            let Some(create_request) = stream.pending.pop_front() else {
                return vec![name("was created without a request")];
            };
            if response.canceled {
                return Vec::new();
            }
            self.watches += 1;
            let watcher = Watcher::new(convert_request(create_request), Some(revision), STRICTNESS);
            if stream.watches.insert(id, watcher).is_some() {
                return vec![name("has another one's id")];
            }
            return Vec::new();
        }
        if id == WHOLE_STREAM {
            // Both profiles may answer before all watches of the stream are synced.
            let newest = replay.state().revision();
            let early = revision > newest;
            let text = format!("is at revision {revision}, and {newest} is the newest applied");
            return early.then(|| name(&text)).into_iter().collect();
        }
        let Some(watcher) = stream.watches.get_mut(&id) else {
            // The client may still cancel a watch that a compaction ended.
            if response.canceled && response.events.is_empty() && stream.compacted.remove(&id) {
                return Vec::new();
            }
            return vec![name("was sent something, but there is no such watch")];
        };
        self.events += response.events.len() as u64;
        let canceled = response.canceled;
        let compacted = response.compact_revision;
        let mut found = Vec::new();
        for broken in watcher.check_response(replay, &convert_response(revision, response)) {
            if is_lost_tombstone(replay, &self.compacted, &broken) {
                self.tombstones_lost += 1;
                continue;
            }
            found.push(name(&format!("is not {:?}: {}", broken.guarantee, broken.message)));
        }
        if compacted > replay.state().compact_revision().max(0) {
            found.push(name(&format!("ended by a compaction at {compacted} that never was")));
        }
        if canceled {
            stream.watches.remove(&id);
            if compacted > 0 {
                stream.compacted.insert(id);
            }
        }
        found
    }
}

/// Whether the missing event is a deletion at a compaction revision.
fn is_lost_tombstone(replay: &Replay, compacted: &BTreeSet<i64>, broken: &Violation) -> bool {
    let missing = matches!(broken.guarantee, Guarantee::Resumable | Guarantee::Reliable);
    missing
        && compacted.iter().any(|at| {
            broken.message.contains(&format!(" at {at} is missing"))
                && replay.events(*at, *at).any(|(_, event)| event.after.is_none())
        })
}

/// Converts a create request to the model's type. An empty key means the smallest key, `\0`.
fn convert_request(create: WatchCreateRequest) -> WatchRequest {
    let filters = |kind: FilterType| create.filters.contains(&(kind as i32));
    WatchRequest {
        no_put: filters(FilterType::Noput),
        no_delete: filters(FilterType::Nodelete),
        key: if create.key.is_empty() { Bytes::from_static(&[0]) } else { create.key },
        range_end: create.range_end,
        revision: create.start_revision,
        prev_kv: create.prev_kv,
    }
}

fn convert_response(revision: i64, response: pb::WatchResponse) -> WatchResponse {
    WatchResponse {
        revision,
        is_progress_notify: response.events.is_empty() && !response.canceled,
        fragment: response.fragment,
        canceled: response.canceled,
        events: response.events.into_iter().map(convert_event).collect(),
    }
}

fn convert_event(event: mvccpb::Event) -> WatchEvent {
    let is_put = event.r#type == EventType::Put as i32;
    let kv = event.kv.unwrap_or_default();
    let prev: Option<KeyValue> = event.prev_kv.map(wire::convert_key_value);
    WatchEvent {
        revision: kv.mod_revision,
        is_create: is_put && kv.create_revision == kv.mod_revision,
        key: kv.key,
        value: is_put.then_some(kv.value),
        prev,
    }
}
