//! The state of etcd's members and of their data, as far as it matters to Kubernetes.

use primitives::{Role, Status};
use world_view::kubernetes::control_plane::EmptyStart;
use world_view::{Frame, MemberView};

use crate::Reports;

pub fn is_running(member: &MemberView) -> bool {
    member.status == Status::Running
}

/// The number of voters in a member's configuration.
pub fn voter_count(member: &MemberView) -> usize {
    member.peers.iter().filter(|peer| !peer.learner).count().max(1)
}

pub fn quorum(member: &MemberView) -> usize {
    voter_count(member) / 2 + 1
}

/// The number of running voters that a member can exchange messages with, including itself.
pub fn reachable_voters(frame: &Frame, member: &MemberView) -> usize {
    let is_cut = |from: &str, to: &str| {
        frame.links.iter().any(|link| link.cut && link.from == from && link.to == to)
    };
    let counts = |other: &&MemberView| {
        let votes = member.peers.iter().any(|peer| peer.id == other.id && !peer.learner);
        let votes = votes || member.peers.is_empty() && other.name == member.name;
        let is_connected = !is_cut(&member.name, &other.name) && !is_cut(&other.name, &member.name);
        // Members that were restored with the same flags have the same id.
        let is_twin = other.id == member.id && other.name != member.name;
        votes
            && !is_twin
            && is_running(other)
            && other.cluster_id == member.cluster_id
            && is_connected
    };
    frame.members.iter().filter(counts).count()
}

pub fn has_quorum(frame: &Frame, member: &MemberView) -> bool {
    is_running(member) && reachable_voters(frame, member) >= quorum(member)
}

/// The leader that can commit. Of several clusters, it is that of the one with the most keys.
pub fn leader(frame: &Frame) -> Option<&MemberView> {
    let leads = |member: &&MemberView| member.role == Role::Leader && has_quorum(frame, member);
    frame.members.iter().filter(leads).max_by_key(|member| (member.keys, member.term))
}

/// A running member's restart without its data, unless Kubernetes has recovered since: the keys are
/// back, or nodes have registered with a new cluster.
pub fn detect_data_loss(reports: &Reports, member: &MemberView) -> Option<EmptyStart> {
    let dir = reports.data_dirs.iter().find(|dir| dir.member == member.name)?;
    let start = dir.empty_start.filter(|_| is_running(member))?;
    let has_keys_back = start.keys_before.is_some_and(|before| member.keys * 10 >= before * 9);
    // A cache shows the old nodes until the API server has noticed the restart, so they do not
    // count while etcd has fewer keys than an API server writes when it starts.
    let has_nodes = member.keys >= BOOTSTRAP_KEYS
        && reports.api_server().is_some_and(|server| !server.is_cache_stale)
        && reports.nodes().is_some_and(|nodes| !nodes.is_empty());
    (!has_keys_back && !has_nodes).then_some(start)
}

/// A lower bound on the keys of a new cluster, most of which are its default roles.
const BOOTSTRAP_KEYS: u64 = 100;
