//! Which members make a cluster, and who of them counts.
//!
//! A restored member, or a second set of members, is a cluster of its own beside the first. A
//! quorum is one of voters of one cluster: learners, members that were removed and those of other
//! clusters do not count, one that was added and never started does (etcd's `raft` counts the
//! configuration, not processes). The configuration that counts is the one that the leader of the highest
//! term in that cluster knows, so each member's view carries its cluster and its peers.
//!
//! Who leads is who can commit: a leader that reaches a majority. Behind a cut there may be another one that
//! has not noticed yet, or a candidate of a higher term, and neither of them can write.

use frame::{Frame, LinkView, MemberView, PeerView, Role, Status};

/// The members of one cluster, in the order of the frame.
#[derive(Clone, Debug, PartialEq)]
pub struct Cluster<'a> {
    /// etcd's cluster id; 0 while no member has said it.
    pub id: u64,
    pub members: Vec<&'a MemberView>,
    /// Its members by the word of the one who should know best; empty until anyone has said it.
    peers: &'a [PeerView],
    /// Those of the whole frame.
    links: &'a [LinkView],
}

/// Members of a cluster that have links to each other, over others if need be, and to no more of them.
#[derive(Clone, Debug, PartialEq)]
pub struct Side<'a> {
    pub members: Vec<&'a MemberView>,
    /// Voters among them that run.
    pub(crate) votes: usize,
    pub(crate) leader: Option<&'a MemberView>,
}

/// What a member is in its cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    Voter,
    Learner,
    /// The cluster does not know it any more.
    Removed,
}

/// The clusters of a frame. The first is that of the first member.
pub fn clusters(frame: &Frame) -> Vec<Cluster<'_>> {
    let mut found: Vec<Cluster> = Vec::new();
    for member in &frame.members {
        let id = home(member, frame);
        match found.iter_mut().find(|cluster| cluster.id == id) {
            Some(cluster) => cluster.members.push(member),
            None => {
                let (members, links) = (vec![member], frame.links.as_slice());
                found.push(Cluster { id, members, peers: &[], links });
            }
        }
    }
    for cluster in &mut found {
        cluster.peers = cluster.witness().map(|m| m.peers.as_slice()).unwrap_or_default();
    }
    found
}

/// The cluster that a member of the frame belongs to.
pub fn cluster_of<'a>(frame: &'a Frame, member: &MemberView) -> Option<Cluster<'a>> {
    let of = |cluster: &Cluster| cluster.members.iter().any(|m| m.name == member.name);
    clusters(frame).into_iter().find(of)
}

/// The id of its cluster; who has not said one belongs to those that know it.
fn home(member: &MemberView, frame: &Frame) -> u64 {
    let knows =
        |other: &&MemberView| member.id != 0 && other.peers.iter().any(|peer| peer.id == member.id);
    match member.cluster_id {
        0 => frame.members.iter().find(knows).map_or(0, |other| other.cluster_id),
        id => id,
    }
}

impl<'a> Cluster<'a> {
    /// Who leads a majority, else who runs as its leader of the highest term: an older one may still
    /// believe that it leads.
    pub fn leader(&self) -> Option<&'a MemberView> {
        self.leading().or_else(|| self.on_top(|role| role == Role::Leader))
    }

    /// The leader that reaches a majority, and so can write.
    pub fn leading(&self) -> Option<&'a MemberView> {
        let leaders = self.live(|role| role == Role::Leader);
        leaders.filter(|m| self.reach(m) >= self.quorum()).max_by_key(|m| m.term)
    }

    /// The term that counts: of who leads, else of the newest entry or leader that is known. A candidate's
    /// own is none yet.
    pub fn term(&self) -> u64 {
        let known = |m: &&MemberView| {
            let led = if m.role == Role::Leader || !m.leader.is_empty() { m.term } else { 0 };
            m.cells.last().map_or(0, |cell| cell.term).max(led)
        };
        let newest = || self.members.iter().map(known).max().unwrap_or(0);
        self.leading().map_or_else(newest, |leader| leader.term)
    }

    /// How many voters agree at least on what is decided.
    pub(crate) fn quorum(&self) -> usize {
        self.voters().len() / 2 + 1
    }

    /// How many voters run.
    pub(crate) fn running(&self) -> usize {
        self.members.iter().filter(|m| self.votes(m)).count()
    }

    /// How many running voters a member can ask and hear from, itself among them.
    pub(crate) fn reach(&self, from: &MemberView) -> usize {
        let is_cut = |to: &str| self.is_cut(&from.name, to) || self.is_cut(to, &from.name);
        let hears = |m: &&&MemberView| m.name == from.name || !is_cut(&m.name);
        self.members.iter().filter(|m| self.votes(m)).filter(hears).count()
    }

    fn is_cut(&self, from: &str, to: &str) -> bool {
        self.links.iter().any(|link| link.cut && link.from == from && link.to == to)
    }

    /// The parts that cuts have made of it; one where no cut goes all the way through.
    pub fn sides(&self) -> Vec<Side<'a>> {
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
            sides.push(self.side(members));
        }
        sides
    }

    fn side(&self, found: Vec<&MemberView>) -> Side<'a> {
        let is_here = |m: &&&MemberView| found.iter().any(|other| other.name == m.name);
        let members: Vec<&MemberView> = self.members.iter().filter(is_here).copied().collect();
        let votes = members.iter().filter(|m| self.votes(m)).count();
        let leader = self.leading().filter(|l| members.iter().any(|m| m.name == l.name));
        Side { members, votes, leader }
    }

    /// It runs and has a vote.
    pub(crate) fn votes(&self, member: &MemberView) -> bool {
        member.status == Status::Running && self.standing(member) == Standing::Voter
    }

    /// The running member of the highest term in such a role.
    pub(crate) fn on_top(&self, is: fn(Role) -> bool) -> Option<&'a MemberView> {
        self.live(is).max_by_key(|m| m.term)
    }

    /// Its running members in such a role.
    fn live(&self, is: fn(Role) -> bool) -> impl Iterator<Item = &'a MemberView> {
        let live = move |m: &&MemberView| m.status == Status::Running && is(m.role);
        self.members.iter().copied().filter(live).filter(|m| self.standing(m) != Standing::Removed)
    }

    pub fn standing(&self, member: &MemberView) -> Standing {
        match self.peers.iter().find(|peer| peer.id == member.id) {
            Some(peer) if peer.learner => Standing::Learner,
            Some(_) => Standing::Voter,
            None if !self.peers.is_empty() && member.id != 0 => Standing::Removed,
            None if member.role == Role::Learner => Standing::Learner,
            None => Standing::Voter,
        }
    }

    /// Names of those who vote; who was added and never started has none.
    pub(crate) fn voters(&self) -> Vec<&'a str> {
        if self.peers.is_empty() {
            let voters = self.members.iter().filter(|m| m.role != Role::Learner);
            return voters.map(|m| m.name.as_str()).collect();
        }
        let name =
            |peer: &'a PeerView| self.member(peer.id).map_or(peer.name.as_str(), |m| &m.name);
        self.peers.iter().filter(|peer| !peer.learner).map(name).collect()
    }

    /// Members that the cluster has and the lab does not: added or named, but never started.
    pub(crate) fn absent(&self) -> impl Iterator<Item = &'a PeerView> {
        self.peers.iter().filter(|peer| self.member(peer.id).is_none())
    }

    /// A learner that may not be promoted yet: the leader knows less than nine tenths of its own
    /// log to be there (M6).
    pub(crate) fn catches_up(&self, member: &MemberView) -> bool {
        let Some(leader) = self.leader() else { return false };
        self.standing(member) == Standing::Learner
            && matched(leader, member).saturating_mul(10) < leader.last_index.saturating_mul(9)
    }

    fn member(&self, id: u64) -> Option<&'a MemberView> {
        self.members.iter().find(|m| m.id == id).copied()
    }

    /// The leader, else whoever runs, else anyone: of equals the one that has applied most.
    fn witness(&self) -> Option<&'a MemberView> {
        let told = self.members.iter().filter(|m| !m.peers.is_empty());
        let rank = |m: &&&MemberView| {
            let runs = m.status == Status::Running;
            (runs, if runs && m.role == Role::Leader { m.term } else { 0 }, m.applied)
        };
        told.max_by_key(rank).copied()
    }
}

/// The last index that a leader knows to be in a member's log.
pub(crate) fn matched(leader: &MemberView, member: &MemberView) -> u64 {
    let known = leader.matches.iter().find(|(name, _)| *name == member.name);
    known.map_or(0, |(_, index)| *index)
}
