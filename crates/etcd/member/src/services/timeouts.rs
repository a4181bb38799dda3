//! Selects the error for a request that timed out at the server (`parseProposeCtxErr` in
//! `etcdserver/server.go`).

use proto::{Code, Status, error};

use super::desk::Desk;
use super::proposals::Expired;

/// A proposal that raft never took ends with the context's own error.
pub(super) fn status(desk: &Desk<'_>, expired: &Expired) -> Status {
    if expired.unsent {
        return Status::new(Code::DeadlineExceeded, "context deadline exceeded");
    }
    let elected_us = desk.leader_elected_us;
    let lost_us = elected_us.saturating_sub(2 * desk.flags.election_timeout_us());
    if expired.start_us > lost_us && expired.start_us < elected_us {
        return error::timeout_due_to_leader_fail();
    }
    let quorum = desk.state.membership().voters().count() / 2 + 1;
    let connected = match desk.raft.leader() {
        None => true,
        Some(leader) if leader == desk.member_id => desk.peers.active(desk.now) + 1 >= quorum,
        Some(leader) => desk.peers.is_connected(leader),
    };
    if connected { error::timeout() } else { error::timeout_due_to_connection_lost() }
}
