//! The checks that etcd makes before it proposes a membership change, after `mayAddMember`,
//! `mayRemoveMember` and `mayPromoteMember` in `etcdserver/server.go`.
//!
//! A member applies them to requests, and the page uses them to forecast a change. Left out: the
//! checks when a change is applied, such as for duplicate peer URLs.

/// The default of `--max-learners`.
pub const LEARNERS_MAX: u32 = 1;

/// A member of the cluster, as the member that checks sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Peer {
    pub id: u64,
    pub is_learner: bool,
    /// It has published its name at some time. It may be down now.
    pub is_started: bool,
    pub connection: Connection,
}

/// The connection to a peer. A member counts its own as stable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Connection {
    Inactive,
    /// Active for less than the health interval of five seconds.
    Recent,
    Stable,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    NotEnoughStarted,
    Unhealthy,
}

fn count_voters(peers: &[Peer], is_counted: impl Fn(&Peer) -> bool) -> usize {
    peers.iter().filter(|peer| !peer.is_learner && is_counted(peer)).count()
}

/// The voters with a stable connection.
pub fn connected_voters(peers: &[Peer]) -> usize {
    count_voters(peers, |peer| peer.connection == Connection::Stable)
}

/// Whether the started voters still form a quorum after adding one that has not started.
pub fn is_ready_to_add(peers: &[Peer]) -> bool {
    let voters = count_voters(peers, |_| true) + 1;
    let started = count_voters(peers, |peer| peer.is_started);
    // Growing from one member to two is allowed, although quorum is lost until the second starts.
    (started == 1 && voters == 2) || started > voters / 2
}

/// Whether the started voters still form a quorum without this one.
pub fn is_ready_to_remove(peers: &[Peer], id: u64) -> bool {
    let left = count_voters(peers, |peer| peer.id != id);
    count_voters(peers, |peer| peer.id != id && peer.is_started) > left / 2
}

/// Whether the started voters form a quorum when this learner is counted as a voter.
pub fn is_ready_to_promote(peers: &[Peer], id: u64) -> bool {
    let voters = || peers.iter().filter(|peer| !peer.is_learner || peer.id == id);
    voters().filter(|peer| peer.is_started).count() > voters().count() / 2
}

/// Whether a learner has nine tenths of the leader's log, which a promotion requires.
pub fn is_caught_up(learner_index: u64, leader_index: u64) -> bool {
    learner_index.saturating_mul(10) >= leader_index.saturating_mul(9)
}

/// Up to 3.5, every voter must be connected: `needs_all`. Late patches, such as 3.6.17, require only
/// a quorum of the resulting cluster, counting the new member as down. A cluster of one may always
/// grow.
pub fn check_add(peers: &[Peer], is_learner: bool, needs_all: bool) -> Result<(), Refusal> {
    if !is_learner && !is_ready_to_add(peers) {
        return Err(Refusal::NotEnoughStarted);
    }
    if connected_voters(peers) < needed_to_add(peers, needs_all) {
        Err(Refusal::Unhealthy)
    } else {
        Ok(())
    }
}

/// The connected voters that adding a member requires.
pub fn needed_to_add(peers: &[Peer], needs_all: bool) -> usize {
    let voters = count_voters(peers, |_| true);
    if needs_all || voters == 1 { voters } else { voters.div_ceil(2) + 1 }
}

/// The connected voters that removing an active voter requires: itself, and a quorum of the others.
pub fn needed_to_remove(peers: &[Peer]) -> usize {
    count_voters(peers, |_| true).saturating_sub(1) / 2 + 2
}

/// A learner or an inactive member may be removed; an active voter only if a quorum of active
/// voters remains.
pub fn check_remove(peers: &[Peer], id: u64) -> Result<(), Refusal> {
    let target = peers.iter().find(|peer| peer.id == id);
    if target.is_some_and(|peer| peer.is_learner) {
        return Ok(());
    }
    if !is_ready_to_remove(peers, id) {
        return Err(Refusal::NotEnoughStarted);
    }
    let is_active = target.is_some_and(|peer| peer.connection != Connection::Inactive);
    if is_active && connected_voters(peers) < needed_to_remove(peers) {
        return Err(Refusal::Unhealthy);
    }
    Ok(())
}
