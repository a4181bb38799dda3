//! Groups members into clusters and works out their quorums.
//!
//! A restored member, or a second set of members, forms a separate cluster. A quorum consists of
//! the voters of one cluster. Learners, removed members and members of other clusters do not count,
//! but a member that was added and never started does, because etcd's `raft` counts the
//! configuration and not processes. The configuration used is that of the cluster's highest-term
//! leader, so each member's view carries its cluster ID and peers.
//!
//! The effective leader is the one that reaches a quorum and so can commit. The other side of a
//! partition may have a stale leader or a candidate with a higher term, and neither can write.

use primitives::{Role, Status};
use world_view::{Frame, LinkTls, LinkView, MemberView, PeerView};

/// The members of one cluster, in the order of the frame.
#[derive(Clone, Debug, PartialEq)]
pub struct Cluster<'a> {
    /// etcd's cluster ID, or 0 until a member reports it.
    pub id: u64,
    pub members: Vec<&'a MemberView>,
    /// The membership according to the most authoritative member. Empty until one reports it.
    pub(crate) peers: &'a [PeerView],
    /// All links in the frame.
    links: &'a [LinkView],
}

/// One side of a partition: a connected component of a cluster's members.
#[derive(Clone, Debug, PartialEq)]
pub struct PartitionSide<'a> {
    pub members: Vec<&'a MemberView>,
    /// The number of running voters on this side.
    pub(crate) votes: usize,
    pub(crate) leader: Option<&'a MemberView>,
}

/// A member's role in the cluster configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConfigRole {
    Voter,
    Learner,
    /// No longer in the configuration.
    Removed,
}

/// The clusters of a frame. The first is that of the first member.
pub fn clusters(frame: &Frame) -> Vec<Cluster<'_>> {
    let mut found: Vec<Cluster> = Vec::new();
    for member in &frame.members {
        let id = infer_cluster_id(member, frame);
        let is_own =
            |it: &&mut Cluster| it.id == id && it.members.iter().all(|it| !are_apart(it, member));
        match found.iter_mut().find(is_own) {
            Some(cluster) => cluster.members.push(member),
            None => {
                let members = vec![member];
                let links = frame.links.as_slice();
                found.push(Cluster { id, members, peers: &[], links });
            }
        }
    }
    for cluster in &mut found {
        cluster.peers =
            cluster.authoritative_member().map(|m| m.peers.as_slice()).unwrap_or_default();
    }
    found
}

/// Whether two members with one cluster ID are in separate clusters. The ID is a hash of the first
/// member list, so restores with the same flags get the same one, and `--force-new-cluster` keeps it.
fn are_apart(one: &MemberView, other: &MemberView) -> bool {
    let is_twin = one.id == other.id;
    let is_shared = |peer: &PeerView| {
        !(is_twin && peer.id == one.id) && other.peers.iter().any(|it| it.id == peer.id)
    };
    // A member that was removed long ago has only an outdated list.
    let is_current = |it: &&MemberView| !it.peers.is_empty() && (is_twin || !it.can_start());
    [one, other].iter().all(is_current) && !one.peers.iter().any(is_shared)
}

/// The cluster that a member of the frame belongs to.
pub fn cluster_of<'a>(frame: &'a Frame, member: &MemberView) -> Option<Cluster<'a>> {
    clusters(frame).into_iter().find(|it| it.has(member))
}

/// A member's cluster ID. If it has not reported one, that of a member which lists it as a peer.
fn infer_cluster_id(member: &MemberView, frame: &Frame) -> u64 {
    let lists_member =
        |other: &&MemberView| member.id != 0 && other.peers.iter().any(|peer| peer.id == member.id);
    match member.cluster_id {
        0 => frame.members.iter().find(lists_member).map_or(0, |other| other.cluster_id),
        id => id,
    }
}

impl<'a> Cluster<'a> {
    pub(crate) fn has(&self, member: &MemberView) -> bool {
        self.members.iter().any(|it| it.name == member.name)
    }

    /// Whether any of its members has a process.
    pub(crate) fn is_running(&self) -> bool {
        self.members.iter().any(|member| matches!(member.status, Status::Running | Status::Paused))
    }

    /// The leader that reaches a quorum, or else the running leader with the highest term. A stale
    /// leader may not have stepped down yet.
    pub fn leader(&self) -> Option<&'a MemberView> {
        self.leader_with_quorum().or_else(|| self.highest_term_in_role(|role| role == Role::Leader))
    }

    /// The leader that reaches a quorum, and so can write.
    pub fn leader_with_quorum(&self) -> Option<&'a MemberView> {
        let leaders = self.running_in_role(|role| role == Role::Leader);
        leaders.filter(|m| self.reachable_voters(m) >= self.quorum()).max_by_key(|m| m.term)
    }

    /// The current term: the effective leader's, or else the highest of any known entry or leader.
    /// A candidate's own term does not count yet.
    pub fn term(&self) -> u64 {
        let known = |m: &&MemberView| {
            let leader_term =
                if m.role == Role::Leader || !m.leader.is_empty() { m.term } else { 0 };
            m.cells.last().map_or(0, |cell| cell.term).max(leader_term)
        };
        let newest = || self.members.iter().map(known).max().unwrap_or(0);
        self.leader_with_quorum().map_or_else(newest, |leader| leader.term)
    }

    /// The quorum size.
    pub(crate) fn quorum(&self) -> usize {
        self.voter_names().len() / 2 + 1
    }

    /// The number of voters that can work together: those that the effective leader reaches, or
    /// else the most that any voter reaches.
    pub(crate) fn available_voters(&self) -> usize {
        let voters = self.members.iter().filter(|it| self.is_running_voter(it));
        let largest = || voters.map(|it| self.reachable_voters(it)).max().unwrap_or(0);
        self.leader_with_quorum().map_or_else(largest, |leader| self.reachable_voters(leader))
    }

    /// The number of voters that have granted a candidate their vote.
    pub(crate) fn votes_for(&self, candidate: &MemberView) -> usize {
        let voters = self.voter_names();
        candidate.votes_granted.iter().filter(|name| voters.contains(&name.as_str())).count()
    }

    /// Whether the member still acts as leader although another member leads a later term.
    pub(crate) fn is_stale_leader(&self, member: &MemberView) -> bool {
        member.role == Role::Leader && self.leader().is_some_and(|l| l.term > member.term)
    }

    /// How many voters run.
    pub(crate) fn running_voters(&self) -> usize {
        self.members.iter().filter(|m| self.is_running_voter(m)).count()
    }

    /// The number of running voters with working links both to and from a member, including itself.
    pub(crate) fn reachable_voters(&self, from: &MemberView) -> usize {
        let is_reachable = |m: &&&MemberView| !self.is_blocked(&from.name, &m.name);
        self.members.iter().filter(|m| self.is_running_voter(m)).filter(is_reachable).count()
    }

    /// Whether a cut in either direction, or a certificate, keeps two members from working together.
    pub(crate) fn is_blocked(&self, one: &str, other: &str) -> bool {
        let mut failing = self.links.iter().filter(|it| it.cut || it.lock == LinkTls::Broken);
        failing.any(|it| (it.from == one && it.to == other) || (it.from == other && it.to == one))
    }

    pub(crate) fn is_cut(&self, from: &str, to: &str) -> bool {
        self.links.iter().any(|link| link.cut && link.from == from && link.to == to)
    }

    /// The sides of a network partition. There is one if the members are still connected.
    pub fn partition_sides(&self) -> Vec<PartitionSide<'a>> {
        let mut left = self.members.clone();
        let mut sides = Vec::new();
        while !left.is_empty() {
            let mut members = vec![left.remove(0)];
            let mut at = 0;
            while let Some(from) = members.get(at).copied() {
                let is_far = |m: &&MemberView| {
                    self.is_cut(&from.name, &m.name) && self.is_cut(&m.name, &from.name)
                };
                let near: Vec<&MemberView>;
                (left, near) = left.into_iter().partition(is_far);
                members.extend(near);
                at += 1;
            }
            sides.push(self.build_side(members));
        }
        sides
    }

    fn build_side(&self, found: Vec<&MemberView>) -> PartitionSide<'a> {
        let is_here = |m: &&&MemberView| found.iter().any(|other| other.name == m.name);
        let members: Vec<&MemberView> = self.members.iter().filter(is_here).copied().collect();
        let votes = members.iter().filter(|m| self.is_running_voter(m)).count();
        let leader = self.leader_with_quorum().filter(|l| members.iter().any(|m| m.name == l.name));
        PartitionSide { members, votes, leader }
    }

    /// Whether the member is a running voter.
    pub(crate) fn is_running_voter(&self, member: &MemberView) -> bool {
        member.status == Status::Running && self.config_role(member) == ConfigRole::Voter
    }

    /// The running member of the highest term in such a role.
    pub(crate) fn highest_term_in_role(&self, is: fn(Role) -> bool) -> Option<&'a MemberView> {
        self.running_in_role(is).max_by_key(|m| m.term)
    }

    /// Its running members in such a role.
    fn running_in_role(&self, is: fn(Role) -> bool) -> impl Iterator<Item = &'a MemberView> {
        let live = move |m: &&MemberView| m.status == Status::Running && is(m.role);
        self.members
            .iter()
            .copied()
            .filter(live)
            .filter(|m| self.config_role(m) != ConfigRole::Removed)
    }

    pub fn config_role(&self, member: &MemberView) -> ConfigRole {
        match self.peers.iter().find(|peer| peer.id == member.id) {
            Some(peer) if peer.learner => ConfigRole::Learner,
            Some(_) => ConfigRole::Voter,
            None if !self.peers.is_empty() && member.id != 0 => ConfigRole::Removed,
            None if member.role == Role::Learner => ConfigRole::Learner,
            None => ConfigRole::Voter,
        }
    }

    /// The voters' names. A member that was added but never started has an empty name.
    pub(crate) fn voter_names(&self) -> Vec<&'a str> {
        if self.peers.is_empty() {
            let voters = self.members.iter().filter(|m| m.role != Role::Learner);
            return voters.map(|m| m.name.as_str()).collect();
        }
        let name =
            |peer: &'a PeerView| self.member(peer.id).map_or(peer.name.as_str(), |m| &m.name);
        self.peers.iter().filter(|peer| !peer.learner).map(name).collect()
    }

    /// Members that are in the configuration but were never started.
    pub fn unstarted_peers(&self) -> impl Iterator<Item = &'a PeerView> {
        self.peers.iter().filter(|peer| self.member(peer.id).is_none())
    }

    /// Whether a learner is too far behind to be promoted.
    pub(crate) fn is_catching_up(&self, member: &MemberView) -> bool {
        let Some(leader) = self.leader() else { return false };
        self.config_role(member) == ConfigRole::Learner
            && !reconfig::is_caught_up(match_index(leader, member), leader.last_index)
    }

    pub(crate) fn member(&self, id: u64) -> Option<&'a MemberView> {
        self.members.iter().find(|m| m.id == id).copied()
    }

    /// The member whose configuration to trust: the leader, else a running member, else any. Ties
    /// go to the highest applied index.
    fn authoritative_member(&self) -> Option<&'a MemberView> {
        let with_peers = self.members.iter().filter(|m| !m.peers.is_empty());
        let rank = |m: &&&MemberView| {
            let runs = m.status == Status::Running;
            (runs, if runs && m.role == Role::Leader { m.term } else { 0 }, m.applied)
        };
        with_peers.max_by_key(rank).copied()
    }
}

/// A leader's match index for a member.
pub(crate) fn match_index(leader: &MemberView, member: &MemberView) -> u64 {
    let known = leader.matches.iter().find(|(name, _)| *name == member.name);
    known.map_or(0, |(_, index)| *index)
}
