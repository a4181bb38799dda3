//! Detects acknowledged writes that were lost through operator actions.
//!
//! Raft's guarantees hold only while every member keeps its data. Bringing back an old disk,
//! rejoining under the same id with an empty directory, or restoring all members from a snapshot
//! loses writes without etcd noticing. The lab records acknowledged writes and checks for them
//! whenever a leader is elected.
//!
//! Not detected: losses hidden by a restore with `--bump-revision`, and writes by load generators.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use member::Trace;
use primitives::Role;
use prost::Message as _;
use proto::etcdserverpb::request_op::Request;
use proto::etcdserverpb::{DeleteRangeRequest, PutRequest, RequestOp, TxnRequest, TxnResponse};
use proto::method;

use super::ShadowMember;
use crate::{HostCall, HostId, MemberIndex};

/// How many of the most recent writes are recorded.
const ACKNOWLEDGED_WRITES_MAX: usize = 1_000;

/// A write that has no response yet.
struct OpenWrite {
    method: String,
    request: Bytes,
    member: MemberIndex,
}

/// An acknowledged write.
struct AcknowledgedWrite {
    revision: i64,
    /// A description of each change, such as `name` or `the deletion of name`.
    keys: Vec<String>,
    /// The member that acknowledged it, and its cluster.
    member: MemberIndex,
    cluster_id: u64,
}

#[derive(Default)]
pub(super) struct LossDetector {
    /// Hosts that users work on.
    user_hosts: Vec<HostId>,
    open_writes: BTreeMap<HostCall, OpenWrite>,
    acknowledged: VecDeque<AcknowledgedWrite>,
    /// New leaders, with their last log index at election.
    elected: BTreeMap<MemberIndex, u64>,
}

impl LossDetector {
    pub(super) fn add_user_host(&mut self, host: HostId) {
        self.user_hosts.push(host);
    }

    pub(super) fn record_request(
        &mut self,
        call: HostCall,
        member: MemberIndex,
        method: &str,
        request: &Bytes,
    ) {
        let writes = [method::kv::PUT, method::kv::DELETE_RANGE, method::kv::TXN].contains(&method);
        if writes && self.user_hosts.contains(&call.host) {
            let write = OpenWrite { method: method.to_string(), request: request.clone(), member };
            self.open_writes.insert(call, write);
        }
    }

    /// Records the end of a call. Without a reply, the write was not acknowledged.
    pub(super) fn record_call_end(
        &mut self,
        call: HostCall,
        reply: Option<&Bytes>,
        members: &[ShadowMember],
    ) {
        let Some(OpenWrite { method, request, member }) = self.open_writes.remove(&call) else {
            return;
        };
        let Some(reply) = reply else { return };
        let keys = changed_keys(&method, request, reply);
        let revision = proto::revision_of(reply);
        let Some(revision) = revision.filter(|_| !keys.is_empty()) else { return };
        if self.acknowledged.len() == ACKNOWLEDGED_WRITES_MAX {
            self.acknowledged.pop_front();
        }
        let cluster_id = members[member].cluster_id;
        self.acknowledged.push_back(AcknowledgedWrite { revision, keys, member, cluster_id });
    }

    /// Processes a trace. If the member is a new leader that lacks writes, returns its name and the
    /// lost writes.
    pub(super) fn check_trace(
        &mut self,
        member: MemberIndex,
        trace: &Trace,
        members: &[ShadowMember],
    ) -> Option<(String, Vec<String>)> {
        match trace {
            Trace::Role { role: Role::Leader, .. } => {
                let shadow = &members[member];
                self.elected.insert(member, shadow.offset + shadow.log.len() as u64);
            }
            Trace::Role { .. } => drop(self.elected.remove(&member)),
            // The leader has applied its whole log, so any committed write that it lacks is lost.
            Trace::Applied { index, revision } if self.elected.get(&member)? <= index => {
                self.elected.remove(&member);
                return self.take_lost_writes(member, *revision, members);
            }
            _ => {}
        }
        None
    }

    /// Removes and returns the acknowledged writes above the leader's revision.
    fn take_lost_writes(
        &mut self,
        leader: MemberIndex,
        revision: i64,
        members: &[ShadowMember],
    ) -> Option<(String, Vec<String>)> {
        let cluster_id = members[leader].cluster_id;
        let mut lost = Vec::new();
        self.acknowledged.retain_mut(|promise| {
            let runs =
                |other: &ShadowMember| other.is_running && other.cluster_id == promise.cluster_id;
            // The cluster has replaced the earlier one, as after a restore.
            let is_heir =
                members[promise.member].cluster_id == cluster_id && !members.iter().any(runs);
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
        let leader = members[leader].name.clone();
        (!lost.is_empty()).then_some((leader, lost))
    }
}

/// The keys that a request has changed.
fn changed_keys(method: &str, request: Bytes, reply: &Bytes) -> Vec<String> {
    let key = |key: &[u8]| String::from_utf8_lossy(key).into_owned();
    let deletion = |range: &DeleteRangeRequest| {
        if range.range_end.is_empty() {
            format!("the deletion of {}", key(&range.key))
        } else {
            format!("the deletion from {}", key(&range.key))
        }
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
