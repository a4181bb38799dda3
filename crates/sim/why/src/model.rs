//! Decides which faults are to blame, by asking what would have worked without them.
//!
//! A fault is blamed if it belongs to a smallest set of faults that is enough for the failure. So
//! two sufficient causes are both named, and a fault that changes nothing never is.

use std::ops::Range;

use primitives::Micros;
use timeline::facts::{
    CampaignTrigger, ClusterState, Connection, Facts, Fault, FaultKind, Link, MemberIndex,
    MemberState, RaftDecision, RaftEvent,
};
use timeline::sequence::ProcessState;

/// Older faults are taken as given.
const FAULTS_MAX: usize = 127;
/// All subsets of this many faults are tried.
const EXHAUSTIVE_FAULTS_MAX: usize = 12;
/// A disk that takes this long can silence a leader for an election timeout.
pub const SLOW_DISK_US: Micros = 1_000_000;
/// A member stalls when a sync takes longer than this.
const STALL_US: Micros = 100_000;

/// The cluster around one member at one time, and the faults that may matter.
#[derive(Clone)]
pub struct Model<'f, 's> {
    pub state: &'s ClusterState,
    pub faults: Vec<&'f Fault>,
    pub voters: Vec<MemberIndex>,
    pub unstarted_voters: usize,
    /// The leaders that followed each other because of these faults, the oldest first.
    pub leaders: Vec<MemberIndex>,
    /// The first of those was elected for another reason, but during one of these faults.
    pub has_leader_by_chance: bool,
    /// The leader before that one was stopped, and could not hand over. Without the faults, its
    /// chosen successor would lead.
    pub has_failed_handover: bool,
    /// Whether the request in question needs the members' disks.
    pub is_write: bool,
    /// Whether a candidate needs an up-to-date log. Without the faults the logs would differ, so this
    /// is only a last resort.
    pub compares_logs: bool,
}

/// A model with only some of its faults.
#[derive(Clone, Copy)]
pub struct Hypothesis<'m, 'f, 's> {
    pub model: &'m Model<'f, 's>,
    /// One bit for each of the model's faults.
    present: u128,
}

pub fn members_of(state: &ClusterState) -> impl Iterator<Item = (MemberIndex, &MemberState)> {
    MemberIndex::all().zip(&state.members)
}

/// `None` for a member that came later.
pub fn state_in(state: &ClusterState, member: MemberIndex) -> Option<&MemberState> {
    state.members.get(usize::from(member))
}

pub fn is_stop_of(fault: &Fault, at: MemberIndex) -> bool {
    matches!(fault.kind, FaultKind::Down { member, end: ProcessState::Stopped, .. } if member == at)
}

/// The index of the member with an id. A running one is preferred.
pub fn member_with_id(state: &ClusterState, id: u64) -> Option<MemberIndex> {
    let all = || members_of(state).filter(|(_, it)| it.id == id && id != 0);
    all().find(|(_, it)| it.process.is_alive()).or(all().next()).map(|(at, _)| at)
}

/// The same as a member means it. Separate clusters can have members with the same id.
pub fn peer_with_id(state: &ClusterState, member: MemberIndex, id: u64) -> Option<MemberIndex> {
    let is_own = state_in(state, member).is_some_and(|it| it.id == id && id != 0);
    if is_own { Some(member) } else { member_with_id(state, id) }
}

pub fn voters_of(member: &MemberState) -> Vec<MemberIndex> {
    MemberIndex::in_mask(member.voters).collect()
}

pub fn quorum_of(member: &MemberState) -> usize {
    (member.voters.count_ones() as usize + usize::from(member.unstarted_voters)) / 2 + 1
}

/// The faults that can keep members from working together during a span. A slow disk counts from
/// `slow_us` on.
pub fn faults_between(
    facts: &Facts,
    start_us: Micros,
    end_us: Micros,
    slow_us: Micros,
) -> Vec<&Fault> {
    let can_matter = |fault: &&Fault| match fault.kind {
        FaultKind::SlowDisk { latency_us, .. } => latency_us >= slow_us,
        // With more room, only a crash shows that the disk was full.
        FaultKind::FullDisk { room_bytes, .. } => room_bytes < 32,
        FaultKind::DamagedData { .. }
        | FaultKind::Corruption { .. }
        | FaultKind::Clock { .. }
        | FaultKind::Timeout { .. }
        | FaultKind::Dropped { .. }
        | FaultKind::Latency { .. } => false,
        _ => true,
    };
    facts.faults.iter().filter(|it| it.overlaps(start_us, end_us)).filter(can_matter).collect()
}

/// Whether a leader was stopped in a span, which ends with a win that it had not asked for.
fn has_failed_handover(facts: &Facts, leader: MemberIndex, span: &Range<Micros>) -> bool {
    let is_stop = |it: &Fault| span.contains(&it.state.time_us) && is_stop_of(it, leader);
    let campaign = facts.raft.iter().rev().find_map(|it| match it.event {
        RaftEvent::Decided(RaftDecision::Campaigned { trigger, .. })
            if span.contains(&it.state.time_us) =>
        {
            Some(trigger)
        }
        _ => None,
    });
    facts.faults.iter().any(is_stop) && !matches!(campaign, Some(CampaignTrigger::Transfer { .. }))
}

impl<'f, 's> Model<'f, 's> {
    /// The model of `member`'s cluster. Elections count up to `end_us`.
    pub fn new(
        facts: &'f Facts,
        state: &'s ClusterState,
        member: MemberIndex,
        mut faults: Vec<&'f Fault>,
        end_us: Micros,
    ) -> Model<'f, 's> {
        faults.drain(..faults.len().saturating_sub(FAULTS_MAX));

        // The member that has committed the most knows the present voters.
        let cluster_id = state_in(state, member).map_or(0, |it| it.cluster_id);
        let is_peer = |it: &&MemberState| cluster_id == 0 || it.cluster_id == cluster_id;
        let informed =
            state.members.iter().filter(is_peer).max_by_key(|it| (it.voters != 0, it.commit));
        let mut model = Model {
            state,
            faults,
            voters: informed.map(voters_of).unwrap_or_default(),
            unstarted_voters: informed.map_or(0, |it| it.unstarted_voters.into()),
            leaders: Vec::new(),
            has_leader_by_chance: false,
            has_failed_handover: false,
            is_write: false,
            compares_logs: false,
        };

        // Going back from the latest election, this collects the leaders that the faults have
        // replaced. It stops at one that could still have led when its successor won.
        let mut successor_us = None;
        for fact in facts.raft.iter().rev().filter(|it| it.state.time_us <= end_us) {
            if !crate::election::is_win(fact) || !is_peer(&&fact.state.members[fact.member]) {
                continue;
            }
            if successor_us.is_some_and(|time_us| model.until(time_us).can_lead(fact.member)) {
                model.has_leader_by_chance =
                    model.faults.iter().any(|it| Some(it.state.time_us) < successor_us);
                let span = fact.state.time_us..successor_us.unwrap_or(0);
                model.has_failed_handover = has_failed_handover(facts, fact.member, &span);
                break;
            }
            model.leaders.insert(0, fact.member);
            successor_us = Some(fact.state.time_us);
        }
        model
    }

    /// The model of `member`'s cluster with the faults that are in effect now. A slow disk counts
    /// from `slow_us` on.
    pub fn at_present(facts: &'f Facts, member: MemberIndex, slow_us: Micros) -> Model<'f, 'f> {
        let now_us = facts.now.time_us;
        let faults = faults_between(facts, now_us, now_us, slow_us);
        Model::new(facts, &facts.now, member, faults, now_us)
    }

    /// The hypothesis with all faults, which is what happened.
    pub fn actual(&self) -> Hypothesis<'_, 'f, 's> {
        Hypothesis { model: self, present: (1 << self.faults.len()) - 1 }
    }

    pub fn only(&self, faults: &[&Fault]) -> Hypothesis<'_, 'f, 's> {
        let bit = |(at, own): (usize, &&Fault)| {
            u128::from(faults.iter().any(|it| std::ptr::eq(*it, *own))) << at
        };
        Hypothesis { model: self, present: self.faults.iter().enumerate().map(bit).sum() }
    }

    fn until(&self, time_us: Micros) -> Hypothesis<'_, 'f, 's> {
        let count = self.faults.partition_point(|fault| fault.state.time_us <= time_us);
        Hypothesis { model: self, present: (1 << count) - 1 }
    }

    /// The faults to blame for a failure. `None` if all of them together do not explain it.
    pub fn blame(&self, fails: &dyn Fn(Hypothesis<'_, 'f, 's>) -> bool) -> Option<Vec<&'f Fault>> {
        if !fails(self.actual()) {
            return None;
        }

        let all = self.actual().present;
        let is_enough = |present| fails(Hypothesis { model: self, present });
        let mut smallest: Vec<u128> = Vec::new();
        if self.faults.len() <= EXHAUSTIVE_FAULTS_MAX {
            // Every subset of a set has a lower number, so it has been tried before.
            for present in 0..=all {
                if smallest.iter().all(|set| set & present != *set) && is_enough(present) {
                    smallest.push(present);
                }
            }
        } else {
            // Leaving out one fault after another finds a smallest set, and each order may find another.
            let bits = || (0..self.faults.len()).map(|at| 1 << at);
            let shrink =
                |set: u128, bit: u128| if is_enough(set & !bit) { set & !bit } else { set };
            smallest.extend([bits().fold(all, shrink), bits().rev().fold(all, shrink)]);
            smallest.extend(bits().filter(|bit| !is_enough(0) && is_enough(*bit)));
        }

        let blamed = smallest.into_iter().fold(0, |all, set| all | set);
        let faults = self.faults.iter().enumerate().filter(|(at, _)| blamed >> at & 1 == 1);
        Some(faults.map(|it| *it.1).collect())
    }
}

impl Hypothesis<'_, '_, '_> {
    /// Whether a matching fault is present. `is_observed` counts if no fault accounts for it.
    pub fn has(self, is_observed: bool, matches: &dyn Fn(&Fault) -> bool) -> bool {
        let mut found =
            self.model.faults.iter().enumerate().filter(|(_, it)| matches(it)).peekable();
        (is_observed && found.peek().is_none()) || found.any(|(at, _)| self.present >> at & 1 == 1)
    }

    fn process(self, member: MemberIndex) -> ProcessState {
        state_in(self.model.state, member).map_or(ProcessState::Stopped, |it| it.process)
    }

    pub fn is_down(self, at: MemberIndex) -> bool {
        let is_own = |it: &Fault| matches!(it.kind, FaultKind::Down { member, .. } if member == at);
        self.has(!self.process(at).is_alive(), &is_own)
    }

    pub fn is_paused(self, at: MemberIndex) -> bool {
        self.has(self.process(at) == ProcessState::Paused, &|it| {
            it.kind == FaultKind::Paused { member: at }
        })
    }

    pub fn has_slow_disk(self, at: MemberIndex) -> bool {
        self.has(false, &|it| matches!(it.kind, FaultKind::SlowDisk { member, .. } if member == at))
    }

    /// Whether it handles messages. A member that waits for its disk does not.
    pub fn is_responsive(self, at: MemberIndex) -> bool {
        let state = self.model.state;
        let is_syncing =
            state_in(state, at).is_some_and(|it| it.synced_us > state.time_us + STALL_US);
        let is_full =
            |it: &Fault| matches!(it.kind, FaultKind::FullDisk { member, .. } if member == at);
        !(self.is_down(at)
            || self.is_paused(at)
            || (is_syncing && self.has_slow_disk(at))
            || (self.model.is_write && self.has(false, &is_full)))
    }

    /// Whether it does its part for the request in question.
    fn can_help(self, at: MemberIndex) -> bool {
        self.is_responsive(at) && !(self.model.is_write && self.has_slow_disk(at))
    }

    pub fn is_cut(self, link: Link) -> bool {
        self.has(self.model.state.cuts.contains(&link), &|it| match &it.kind {
            FaultKind::Partition { links, .. } | FaultKind::Firewall { links, .. } => {
                links.contains(&link)
            }
            FaultKind::PeerTls { link: own, .. } => *own == link || *own == (link.1, link.0),
            _ => false,
        })
    }

    pub fn are_linked(self, one: MemberIndex, other: MemberIndex) -> bool {
        one == other || !(self.is_cut((one, other)) || self.is_cut((other, one)))
    }

    pub fn can_connect(self, connection: Connection) -> bool {
        !self.has(false, &|it| it.blocks(connection))
    }

    pub fn unstarted_voters(self) -> usize {
        let is_left_out = |(at, fault): &(usize, &&Fault)| {
            matches!(fault.kind, FaultKind::Unstarted { is_learner: false, .. })
                && self.present >> at & 1 == 0
        };
        let left_out = self.model.faults.iter().enumerate().filter(is_left_out).count();
        self.model.unstarted_voters.saturating_sub(left_out)
    }

    pub fn voter_count(self) -> usize {
        self.model.voters.len() + self.unstarted_voters()
    }

    pub fn quorum(self) -> usize {
        self.voter_count() / 2 + 1
    }

    /// The voters that would support a member as their leader, including itself.
    pub fn supporters(self, leader: MemberIndex) -> usize {
        let log = |at: MemberIndex| {
            state_in(self.model.state, at).map(|it| (it.term_at(it.last_index), it.last_index))
        };
        let supports = |voter: &&MemberIndex| {
            self.can_help(**voter)
                && self.are_linked(leader, **voter)
                && (!self.model.compares_logs || log(**voter) <= log(leader))
        };
        self.model.voters.iter().filter(supports).count()
    }

    pub fn can_lead(self, member: MemberIndex) -> bool {
        self.model.voters.contains(&member)
            && self.is_responsive(member)
            && self.supporters(member) >= self.quorum()
    }

    /// The member that leads, as far as the past tells.
    pub fn leader(self) -> Option<MemberIndex> {
        self.model.leaders.iter().copied().find(|leader| self.can_lead(*leader))
    }

    pub fn has_quorum(self) -> bool {
        self.model.voters.iter().any(|voter| self.can_lead(*voter))
    }

    /// Whether a member can serve a request that needs a quorum.
    pub fn can_serve(self, member: MemberIndex) -> bool {
        let serves_it =
            |leader: &MemberIndex| self.can_lead(*leader) && self.are_linked(member, *leader);
        self.can_help(member)
            && self
                .leader()
                .map_or_else(|| self.model.voters.iter().any(serves_it), |it| serves_it(&it))
    }
}
