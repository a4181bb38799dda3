//! The space quota (`etcdserver/quota.go`; K1). It depends on how long a member's own file is, so it
//! changes answers alone, and no state.

use proto::Profile;
use proto::etcdserverpb::InternalRaftRequest;

use crate::MemberConfig;
use crate::state::State;

/// Whether a request wants more space than there is. What writes nothing always has space;
/// 3.5.1 forgot that exception.
pub(crate) fn is_over_quota(
    flags: &MemberConfig,
    state: &State,
    request: &InternalRaftRequest,
) -> bool {
    let asks = request.put.is_some() || request.txn.is_some() || request.lease_grant.is_some();
    let Some(quota_bytes) = flags.quota_bytes().filter(|_| asks) else { return false };
    let cost_bytes = mvcc::quota::cost_bytes(request, state.store().rules());
    if cost_bytes == 0 && flags.profile != Profile::V3_5 {
        return false;
    }
    state.store().size_bytes() + cost_bytes >= quota_bytes
}
