//! Selects the error for a request that timed out at the server (`parseProposeCtxErr` in
//! `etcdserver/server.go`).

use proto::{Code, Status, error};

use super::context::ServiceContext;
use super::proposals::ExpiredProposal;

/// A proposal that raft never took ends with the context's own error.
pub(super) fn timeout_error(ctx: &ServiceContext<'_>, expired: &ExpiredProposal) -> Status {
    if expired.unsent {
        // Older releases of gRPC have no code for it, so their clients do not retry.
        let code = if ctx.flags.is_since(28, 10) { Code::DeadlineExceeded } else { Code::Unknown };
        return Status::new(code, "context deadline exceeded");
    }
    let elected_us = ctx.leader_elected_us;
    let lost_us = elected_us.saturating_sub(2 * ctx.flags.election_timeout_us());
    if expired.start_us > lost_us && expired.start_us < elected_us {
        return error::timeout_due_to_leader_fail();
    }
    let quorum = ctx.state.membership().voters().count() / 2 + 1;
    let connected = match ctx.raft.leader() {
        None => true,
        Some(leader) if leader == ctx.member_id => ctx.peers.active_count(ctx.now) + 1 >= quorum,
        Some(leader) => ctx.peers.is_connected(leader),
    };
    if connected { error::timeout() } else { error::timeout_due_to_connection_lost() }
}
