//! The space quota (`etcdserver/quota.go`). It depends on the size of the member's own file, so it
//! affects only responses, never the replicated state.

use proto::etcdserverpb::InternalRaftRequest;
use proto::{Code, Profile, Status};

use crate::MemberConfig;
use crate::state::State;

/// Whether a request would exceed the quota. A request that writes nothing always passes, except in
/// 3.5.1, which lacks that exception.
pub(crate) fn is_over_quota(
    flags: &MemberConfig,
    state: &State,
    request: &InternalRaftRequest,
) -> bool {
    let is_subject_to_quota =
        request.put.is_some() || request.txn.is_some() || request.lease_grant.is_some();
    let Some(quota_bytes) = flags.quota_bytes().filter(|_| is_subject_to_quota) else {
        return false;
    };
    let cost_bytes = mvcc::quota::cost_bytes(request, state.store().rules());
    if cost_bytes == 0 && flags.profile != Profile::V3_5 {
        return false;
    }
    state.store().size_bytes() + cost_bytes >= quota_bytes
}

/// Refuses to add values before the members exhaust the lab's memory. The raft log counts too,
/// because it keeps compacted values until the next snapshot.
pub(super) fn check_lab_limit(
    flags: &MemberConfig,
    state: &State,
    log_bytes: u64,
    request: &InternalRaftRequest,
) -> Result<(), Status> {
    let store = state.store();
    if store.size_in_use_bytes().max(log_bytes) < flags.options.data_bytes_max
        || request.lease_grant.is_some()
        || mvcc::quota::cost_bytes(request, store.rules()) == 0
    {
        return Ok(());
    }
    let text = format!(
        "not in this lab: more than {} MiB of data in a member; delete keys and compact",
        flags.options.data_bytes_max >> 20
    );
    Err(Status::new(Code::ResourceExhausted, text))
}
