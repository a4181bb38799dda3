//! Records the facts from which crate `why` explains a run.
//!
//! The members report their decisions, and the hosts the user's programs. The world adds the faults,
//! and links each fact to the input that caused it. Nothing here changes the run.
//!
//! Most functions are `#[cold]`, which optimises them for size: they are part of the page's first
//! download, and a healthy cluster hardly calls them.

mod copies;
mod faults;
mod raft;
mod runs;

use std::collections::{BTreeMap, VecDeque};

use crate::slot::{MemberSlot, RaftState};
use actor::firewall::Firewall;
use host_query::{Program, TypedLine};
use primitives::{Micros, Role};
use session_input::Action;
use timeline::facts::{
    ClusterState, Facts, Member, MemberState, Peer, Port, Run, Timer, WriteOrigin,
};

pub(crate) use copies::writes_snapshot;

use crate::queue::Event;
use crate::{ActorId, HostCall, HostId, HostInput, MemberIndex, World};

/// Enough for an election with several rounds, and the one before it.
const RECENT_RAFT_FACTS: usize = 96;
/// The states that are kept of each member. An older step uses the state recorded with its fact.
const HISTORY_MAX: usize = 128;

#[derive(Default)]
pub(crate) struct Recorder {
    facts: Facts,
    /// The user's recent programs, other than clients.
    programs: VecDeque<ProgramRun>,
    /// The input whose action is being carried out.
    input: Option<TypedLine>,
    /// Actions that a host has requested and that are not due yet, with their inputs.
    requested: VecDeque<(Action, Option<TypedLine>)>,
    /// The leases that a leader is revoking, and the origin of the next alarm.
    expired_leases: VecDeque<i64>,
    alarm_origin: Option<WriteOrigin>,
    /// By living lease: when it was granted or last renewed. A new leader cannot know that.
    pub(crate) renewals_us: BTreeMap<i64, Micros>,
    /// The world's numbers for the user's latest calls.
    world_calls: VecDeque<u64>,
    /// Whether any of the user's requests is in a log and undecided, or on its way there.
    has_open_proposals: bool,
    /// By host: its answers to the latest `lab why`.
    pub(crate) inspections: Vec<Vec<u8>>,
    /// Each machine's packet filters so far, with the inputs that set them.
    firewalls: VecDeque<(HostId, Option<Firewall>, Option<TypedLine>)>,
}

struct ProgramRun {
    host: HostId,
    pid: u32,
    line: TypedLine,
    program: Program,
    ended_us: Option<Micros>,
}

/// The part of a member's state that only facts need.
#[derive(Default)]
pub(crate) struct MemberNotes {
    /// As in [`MemberState`].
    terms: Vec<(u64, u64)>,
    /// The timer, and when it was last reported.
    timer: Option<(Timer, Micros)>,
    /// The input that told it to stop.
    signalled_by: Option<TypedLine>,
    is_trapping: bool,
    /// The term of its last vote, and the id that it voted for.
    pub(crate) vote: (u64, u64),
    votes: Vec<u64>,
    pub(crate) keys: u64,
}

fn push_bounded<T>(list: &mut VecDeque<T>, item: T, length_max: usize) {
    if list.len() >= length_max {
        list.pop_front();
    }
    list.push_back(item);
}

/// A copy of `list` without its first `skipped` items.
#[cold]
fn copy_tail<T: Clone>(list: &VecDeque<T>, skipped: usize) -> VecDeque<T> {
    list.iter().skip(skipped).cloned().collect()
}

impl Recorder {
    /// The facts that a replay from `since_us` needs, or all of them if `since_us` is 0.
    ///
    /// Cloning everything and then trimming it would enlarge the page's checkpoints: the page asks
    /// after each command, and a checkpoint stores all changed memory, even if it has been freed.
    #[cold]
    fn facts_since(&self, since_us: Micros, time: Micros) -> Facts {
        let all = &self.facts;
        let (skipped_raft, skipped_other_writes, writes_complete_us) = match since_us {
            0 => (0, 0, all.writes_complete_us),
            _ => (all.raft.len().saturating_sub(RECENT_RAFT_FACTS), all.other_writes.len(), time),
        };
        let has_ended = |run: &&Run| run.ended_us.is_some_and(|ended_us| ended_us < since_us);
        let skipped_runs = all.runs.iter().take_while(has_ended).count();
        let skipped_writes = all.writes.iter().take_while(|it| it.state.time_us < since_us).count();

        // The last state before `since_us` stays, because it still held then.
        let copy_history = |history: &VecDeque<(Micros, MemberState)>| {
            copy_tail(history, history.iter().skip(1).take_while(|it| it.0 < since_us).count())
        };
        Facts {
            faults: all.faults.clone(),
            raft: copy_tail(&all.raft, skipped_raft),
            rejections: copy_tail(
                &all.rejections,
                all.rejections.iter().take_while(|it| it.state.time_us < since_us).count(),
            ),
            runs: copy_tail(&all.runs, skipped_runs),
            writes: copy_tail(&all.writes, skipped_writes),
            other_writes: copy_tail(&all.other_writes, skipped_other_writes),
            copies: all.copies.clone(),
            snapshots: all.snapshots.clone(),
            histories: all.histories.iter().map(copy_history).collect(),
            writes_complete_us,
            ..Facts::default()
        }
    }
}

impl World {
    /// The encoded [`Facts`] from `since_us` up to `time`.
    #[cold]
    pub(crate) fn encode_facts(
        &self,
        since_us: Micros,
        time: Micros,
        inspections: Vec<Vec<u8>>,
    ) -> Vec<u8> {
        let mut facts = self.recorder.facts_since(since_us, time);
        if !inspections.is_empty() {
            facts.closed_databases = self.closed_databases();
        }
        facts.inspections = inspections;
        facts.now = self.cluster_state(time);
        facts.data_dirs = self.data_dir_reports();
        for slot in &self.members {
            facts.members.push(Member {
                name: slot.name.clone(),
                machine: slot.machine.host,
                is_before_3_6: slot.config.profile < proto::Profile::V3_6,
                serves_v2: slot.config.enable_v2,
                keys: slot.notes.keys,
                revision: slot.revision,
                quota_bytes: slot.config.quota_bytes().unwrap_or(u64::MAX),
                has_lost_machine: slot.exit_reason == world_view::MACHINE_LOST_REASON,
                tick_us: slot.tick_us(),
                data_dir: slot.data_dir.trim_end_matches("/.").into(),
                client_port: Port(slot.client_port()),
                peers: self.peers_of(slot),
            });
        }
        for host in &self.hosts {
            facts.machines.push(host.name.clone());
        }
        facts.encode()
    }

    #[cold]
    fn peers_of(&self, slot: &MemberSlot) -> Vec<Peer> {
        let peer = |info: &member::MemberInfo| Peer {
            id: info.id,
            name: info.name.clone(),
            urls: info.peer_urls.clone(),
            is_learner: info.is_learner,
            has_joined: !info.client_urls.is_empty(),
            listener: info.peer_urls.iter().find_map(|url| self.peer_at(slot, url)),
        };
        slot.membership.iter().map(peer).collect()
    }

    /// Asks all machines for their state. Their answers arrive before the facts that
    /// [`World::send_facts`] sends at the same `time` are delivered.
    #[cold]
    pub(crate) fn request_inspections(&mut self, time: Micros, asker: HostId) {
        for (at, host) in HostId::all().zip(&self.hosts) {
            if at == asker || host.address.is_some() {
                self.queue.push(time, Some(ActorId::from(at)), Event::Host(HostInput::Inspect));
            }
        }
    }

    /// Answers `lab why`. The host builds the explanation.
    #[cold]
    pub(crate) fn send_facts(&mut self, time: Micros, words: Vec<String>, origin: HostCall) {
        let HostCall { host, call } = origin;
        let facts = self.encode_facts(0, time, Vec::new()).into();
        let input = HostInput::Facts { call, words, facts, inspections: Vec::new() };
        let at = time + self.options.network.latency_us;
        self.queue.push(at, Some(ActorId::from(host)), Event::Host(input));
    }

    #[cold]
    fn cluster_state(&self, time_us: Micros) -> ClusterState {
        let mut state = ClusterState { time_us, ..ClusterState::default() };
        let all = MemberIndex::of(&self.members);
        for from in all.clone() {
            state.members.push(self.member_state(from, time_us));
            let is_broken =
                |to: &MemberIndex| self.link_tls_state(from, *to) == world_view::LinkTls::Broken;
            state.broken.extend(all.clone().filter(is_broken).map(|to| (from, to)));
            let latency_us = |to| self.network.latency(ActorId::from(from), ActorId::from(to));
            state.latencies_ms.extend(
                all.clone().filter_map(|to| Some(((from, to), (latency_us(to)? / 1000) as u32))),
            );
        }
        for link in self.network.cut_links() {
            if let (ActorId::Member(from), ActorId::Member(to)) = link {
                state.cuts.push((MemberIndex(from), MemberIndex(to)));
            }
        }
        state
    }

    /// Called after a turn that may have changed the member.
    pub(crate) fn record_history(&mut self, time: Micros, actor: MemberIndex) {
        let state = MemberState { timer: None, synced_us: 0, ..self.member_state(actor, time) };
        // These facts outlive the history, and were recorded before their turn had committed.
        for fact in
            self.recorder.facts.raft.iter_mut().rev().take_while(|it| it.state.time_us == time)
        {
            if let Some(own) = fact
                .state
                .members
                .get_mut(usize::from(actor))
                .filter(|it| (it.last_index, &it.terms) == (state.last_index, &state.terms))
            {
                own.commit = state.commit;
            }
        }

        let histories = &mut self.recorder.facts.histories;
        histories.resize_with(self.members.len(), VecDeque::new);
        let history = &mut histories[actor];
        if history.back().is_none_or(|it| it.1 != state) {
            push_bounded(history, (time, state), HISTORY_MAX);
        }
    }

    pub(crate) fn member_state(&self, at: MemberIndex, time_us: Micros) -> MemberState {
        let slot = &self.members[at];
        let RaftState { role, term, leader, last_index, commit, .. } = slot.facts;
        let notes = &slot.notes;
        // A timer that was not reported at the last tick has been reset.
        let is_running = |(_, reported_us): &(Timer, Micros)| {
            reported_us + member::TICK_US.max(slot.tick_us()) >= time_us
        };
        let is_campaigning = matches!(role, Role::Candidate | Role::PreCandidate);
        let mut member = MemberState {
            id: slot.id,
            cluster_id: slot.cluster_id,
            process: slot.process_state(),
            role,
            term,
            leader,
            last_index,
            commit,
            synced_us: slot.disk_free_us,
            terms: notes.terms.clone(),
            timer: notes.timer.filter(is_running).map(|(timer, _)| timer),
            vote: if notes.vote.0 == term { notes.vote.1 } else { 0 },
            votes: if is_campaigning { notes.votes.clone() } else { Vec::new() },
            ..MemberState::default()
        };

        for peer in &slot.membership {
            let index = if peer.id == slot.id { Some(at) } else { self.member_by_id(peer.id) };
            match index.and_then(|index| 1_u64.checked_shl(index.0.into())) {
                Some(bit) if peer.is_learner => member.learners |= bit,
                Some(bit) => member.voters |= bit,
                None => member.unstarted.push((peer.id, peer.is_learner)),
            }
        }
        member.unstarted_voters = member.unstarted.iter().filter(|it| !it.1).count() as u8;
        member
    }
}
