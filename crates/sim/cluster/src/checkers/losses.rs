//! What people lose by their own doing: writes that they were told are done, and that no member has any more.
//!
//! Raft keeps its promises only while each member keeps what it wrote. An old disk that comes back, a member that
//! joins as who it was with an empty directory, or a snapshot restored in place of all disks takes writes with it,
//! and etcd cannot know. The lab can: it remembers what was acknowledged, and looks for it when somebody leads.
//!
//! Left out: what a restore hides that raises the revision (`--bump-revision`), and writes of loads.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use frame::Role;
use member::Trace;
use prost::Message as _;
use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::{DeleteRangeRequest, PutRequest, RequestOp, TxnRequest, TxnResponse};
use proto::method;

use super::Shadow;

/// Writes that are remembered, the newest.
const PROMISES_MAX: usize = 1_000;

/// A write that somebody was told is done.
struct Promise {
    revision: i64,
    /// Each with what was done to it, such as `name`, or `the deletion of name`.
    keys: Vec<String>,
    /// Who said so, and for which cluster.
    member: u16,
    cluster_id: u64,
}

#[derive(Default)]
pub(super) struct Losses {
    /// Hosts at which people work.
    people: Vec<u16>,
    /// Open calls that write: method, request, and who was asked.
    asked: BTreeMap<(u16, u64), (String, Bytes, u16)>,
    promises: VecDeque<Promise>,
    /// New leaders, and what their logs had when they were elected.
    elected: BTreeMap<u16, u64>,
}

impl Losses {
    pub(super) fn add_people(&mut self, host: u16) {
        self.people.push(host);
    }

    pub(super) fn asked(&mut self, call: (u16, u64), member: u16, method: &str, request: &Bytes) {
        let writes = [method::kv::PUT, method::kv::DELETE_RANGE, method::kv::TXN].contains(&method);
        if writes && self.people.contains(&call.0) {
            self.asked.insert(call, (method.to_string(), request.clone(), member));
        }
    }

    /// How a call ended; without a reply nothing was promised.
    pub(super) fn ended(&mut self, call: (u16, u64), reply: Option<&Bytes>, members: &[Shadow]) {
        let Some((method, request, member)) = self.asked.remove(&call) else { return };
        let Some(reply) = reply else { return };
        let (keys, revision) = (written(&method, request, reply), proto::revision_of(reply));
        let Some(revision) = revision.filter(|_| !keys.is_empty()) else { return };
        if self.promises.len() == PROMISES_MAX {
            self.promises.pop_front();
        }
        let cluster_id = members[usize::from(member)].cluster_id;
        self.promises.push_back(Promise { revision, keys, member, cluster_id });
    }

    /// What a member told of itself. If it leads and lacks something: its name, and what that is.
    pub(super) fn trace(
        &mut self,
        member: u16,
        trace: &Trace,
        members: &[Shadow],
    ) -> Option<(String, Vec<String>)> {
        match trace {
            Trace::Role { role: Role::Leader, .. } => {
                let shadow = &members[usize::from(member)];
                self.elected.insert(member, shadow.offset + shadow.log.len() as u64);
            }
            Trace::Role { .. } => drop(self.elected.remove(&member)),
            // Now it has applied all that it had: what is committed is in it, or nowhere.
            Trace::Applied { index, revision } if self.elected.get(&member)? <= index => {
                self.elected.remove(&member);
                return self.missing(member, *revision, members);
            }
            _ => {}
        }
        None
    }

    /// A leader is at that revision: whatever was promised beyond it is gone.
    fn missing(
        &mut self,
        leader: u16,
        revision: i64,
        members: &[Shadow],
    ) -> Option<(String, Vec<String>)> {
        let cluster_id = members[usize::from(leader)].cluster_id;
        let mut lost = Vec::new();
        self.promises.retain_mut(|promise| {
            let runs = |other: &Shadow| other.runs && other.cluster_id == promise.cluster_id;
            // Another cluster in the place of the one before, as after a restore.
            let is_heir = members[usize::from(promise.member)].cluster_id == cluster_id
                && !members.iter().any(runs);
            if promise.cluster_id != cluster_id && !is_heir {
                return true;
            }
            promise.cluster_id = cluster_id;
            if promise.revision > revision {
                let at = promise.revision;
                lost.extend(promise.keys.iter().map(|key| format!("{key} (revision {at})")));
            }
            promise.revision <= revision
        });
        let leader = members[usize::from(leader)].name.clone();
        (!lost.is_empty()).then_some((leader, lost))
    }
}

/// The keys that a request has changed.
fn written(method: &str, request: Bytes, reply: &Bytes) -> Vec<String> {
    let key = |key: &[u8]| String::from_utf8_lossy(key).into_owned();
    let deletion = |range: &DeleteRangeRequest| match range.range_end.is_empty() {
        true => format!("the deletion of {}", key(&range.key)),
        false => format!("the deletion from {}", key(&range.key)),
    };
    match method {
        method::kv::PUT => PutRequest::decode(request).iter().map(|put| key(&put.key)).collect(),
        method::kv::DELETE_RANGE => {
            DeleteRangeRequest::decode(request).iter().map(deletion).collect()
        }
        _ => {
            let succeeded = TxnResponse::decode(reply.clone()).is_ok_and(|txn| txn.succeeded);
            let Ok(txn) = TxnRequest::decode(request) else { return Vec::new() };
            let done = if succeeded { txn.success } else { txn.failure };
            let change = |op: &RequestOp| match op.request.as_ref()? {
                Request::RequestPut(put) => Some(key(&put.key)),
                Request::RequestDeleteRange(range) => Some(deletion(range)),
                _ => None,
            };
            done.iter().filter_map(change).collect()
        }
    }
}
