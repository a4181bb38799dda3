//! Follows the user's programs: their calls, the entries that these become, and the writes.

use std::cell::RefCell;

use actor::Socket;
use host_query::{Observation, Program, TypedLine};
use member::{CallId, LogDigest};
use primitives::Micros;
use raft_rules::{Write, WriteKind};
use timeline::facts::{
    Answer, Call, ClusterState, Connection, FaultKind, Outcome, Port, Proposal, Run, WriteFact,
    WriteOrigin,
};

use super::{ProgramRun, push_bounded};
use crate::{ActorId, HostCall, HostId, MemberIndex, World};

const RUNS_MAX: usize = 128;
const CALLS_MAX: usize = 16;
const PROGRAMS_MAX: usize = 32;
const WRITES_MAX: usize = 512;
const OTHER_WRITES_MAX: usize = 256;

impl World {
    #[cold]
    pub(crate) fn record_observation(
        &mut self,
        time: Micros,
        host: HostId,
        observation: Observation,
    ) {
        match observation {
            Observation::Began { pid, line, program } => {
                let Some(line) = line.or_else(|| self.remote_line()) else { return };
                if let Program::Client(client) = program {
                    let run =
                        Run { line, machine: host, pid, client, began_us: time, ..Run::default() };
                    push_bounded(&mut self.recorder.facts.runs, run, RUNS_MAX);
                } else {
                    let run = ProgramRun { host, pid, line, program, ended_us: None };
                    push_bounded(&mut self.recorder.programs, run, PROGRAMS_MAX);
                }
            }
            Observation::Ended { pid, code, certificate_error } => {
                let mut programs = self.recorder.programs.iter_mut();
                if let Some(run) =
                    programs.rfind(|it| (it.host, it.pid, it.ended_us) == (host, pid, None))
                {
                    run.ended_us = Some(time);
                } else if let Some(run) = self.run_mut(host, pid).filter(|it| it.ended_us.is_none())
                {
                    run.ended_us = Some(time);
                    run.code = code;
                    run.certificate_error = certificate_error;
                }
            }
            Observation::NamedMember { pid, name } => {
                self.run_mut(host, pid)
                    .into_iter()
                    .for_each(|run| run.client.operand.clone_from(&name));
            }
            Observation::Removed { line, path } => {
                let inputs = Vec::from_iter(line.or_else(|| self.remote_line()));
                for member in MemberIndex::of(&self.members) {
                    let slot = &self.members[member];
                    let data = format!("{}/member/", slot.data_dir);
                    let kind = FaultKind::DamagedData { member, is_removed: true };
                    // `rm -r` reports every file.
                    let mut faults = self.recorder.facts.faults.iter();
                    if slot.machine.host == host
                        && (data.starts_with(&path) || path.starts_with(&data))
                        && !faults.any(|it| it.kind == kind && it.inputs == inputs)
                    {
                        self.push_fault(time, kind, inputs.clone());
                    }
                }
            }
            Observation::Inspected(inspection) => {
                let all = &mut self.recorder.inspections;
                all.resize(all.len().max(usize::from(host) + 1), Vec::new());
                all[usize::from(host)] = inspection;
            }
            Observation::Called { pid, call, request } => {
                // A stream names its subject only in its first message.
                if let Some(known) = self.call_mut(host, call) {
                    known.request = request;
                    return;
                }
                let state = self.cluster_state(time);
                let Some(run) = self.run_mut(host, pid) else { return };
                let call = Call {
                    host_call: call,
                    world_call: 0,
                    request,
                    address: String::new(),
                    connection: None,
                    member: None,
                    state,
                    answer: None,
                    answered_us: 0,
                    proposal: None,
                    read_index: None,
                };
                push_bounded(&mut run.calls, call, CALLS_MAX);
            }
            Observation::Answered { call, answer } => self.record_answer(time, host, call, answer),
        }
    }

    /// The line of a running `ssh` or kubectl, which may have started a program on another machine.
    #[cold]
    fn remote_line(&self) -> Option<TypedLine> {
        let mut programs = self.recorder.programs.iter();
        let remote =
            programs.rfind(|it| matches!(it.program, Program::Remote) && it.ended_us.is_none());
        let mut runs = self.recorder.facts.runs.iter();
        let exec = runs.rfind(|it| it.client.verb == "exec" && it.ended_us.is_none());
        remote.map(|it| &it.line).or(exec.map(|it| &it.line)).cloned()
    }

    fn run_mut(&mut self, host: HostId, pid: u32) -> Option<&mut Run> {
        self.recorder.facts.runs.iter_mut().rfind(|it| it.machine == host && it.pid == pid)
    }

    #[cold]
    fn call_mut(&mut self, host: HostId, host_call: u64) -> Option<&mut Call> {
        let runs = self.recorder.facts.runs.iter_mut().rev().filter(|it| it.machine == host);
        runs.flat_map(|run| &mut run.calls).find(|it| it.host_call == host_call)
    }

    #[cold]
    fn record_answer(&mut self, time: Micros, host: HostId, host_call: u64, answer: Answer) {
        for run in self.recorder.facts.runs.iter_mut().rev().filter(|it| it.machine == host) {
            let Some(at) = run.calls.iter().position(|it| it.host_call == host_call) else {
                continue;
            };
            // Closing a stream that was answered is not giving up.
            if answer == Answer::GaveUp && run.calls[at].answer.is_some() {
                return;
            }
            run.calls[at].answer = Some(answer);
            run.calls[at].answered_us = time;
            let call = &run.calls[at];
            let is_same = |it: &Call| {
                it.address == call.address && it.request == call.request && it.answer == call.answer
            };
            let has_failed =
                matches!(call.answer, Some(Answer::Error { .. } | Answer::ConnectionRefused));
            if let Some(first) =
                run.calls.iter().position(is_same).filter(|it| *it < at && has_failed)
            {
                run.calls[first].answered_us = time;
                run.calls.remove(at);
            }
            return;
        }
    }

    /// Records where an observed call went, after it was routed.
    #[cold]
    pub(crate) fn record_route(&mut self, host: HostId, host_call: u64, address: &str) {
        let socket = self.resolve_address(self.machine_of(host), address);
        let listener = socket.and_then(|(machine, socket)| self.listener_at(machine, socket, true));
        let world_call =
            self.find_open_call(HostCall { host, call: host_call }).map_or(0, |(call, _)| call);
        let Some(call) = self.call_mut(host, host_call) else { return };
        call.address = address.into();
        call.world_call = world_call;
        call.connection = socket.map(|(machine, Socket { port, .. })| Connection {
            from: host,
            to: machine.host,
            port: Port(port),
        });
        if let Some(ActorId::Member(member)) = listener {
            call.member = Some(MemberIndex(member));
        }
        push_bounded(&mut self.recorder.world_calls, world_call, CALLS_MAX);
    }

    /// The call with this number in the world, if it is one of the user's.
    pub(super) fn users_call_mut(&mut self, call: CallId) -> Option<&mut Call> {
        if !self.recorder.world_calls.contains(&call) {
            return None;
        }
        let mut calls = self.recorder.facts.runs.iter_mut().flat_map(|run| &mut run.calls);
        calls.rfind(|it| it.world_call == call)
    }

    pub(crate) fn record_proposal(&mut self, time: Micros, call: CallId, leader: u64, digest: u64) {
        if !self.recorder.world_calls.contains(&call) {
            return;
        }
        let proposed = self.cluster_state(time);
        if let Some(call) = self.users_call_mut(call) {
            call.proposal = Some(Proposal { digest, leader, proposed, ..Proposal::default() });
            self.recorder.has_open_proposals = true;
        }
    }

    /// Applies a change to each undecided proposal. `change` gets the cluster's state on request.
    #[cold]
    fn update_proposals(
        &mut self,
        time: Micros,
        change: &dyn Fn(&mut Proposal, &dyn Fn() -> ClusterState),
    ) {
        let mut runs = std::mem::take(&mut self.recorder.facts.runs);
        let mut is_any_open = false;
        for call in runs.iter_mut().flat_map(|run| &mut run.calls) {
            if let Some(proposal) = call.proposal.as_mut().filter(|it| it.decided.is_none()) {
                change(proposal, &|| self.cluster_state(time));
                is_any_open |= proposal.decided.is_none();
            }
        }
        self.recorder.facts.runs = runs;
        self.recorder.has_open_proposals = is_any_open;
    }

    #[cold]
    pub(super) fn record_copies(&mut self, time: Micros, first_index: u64, log: &[LogDigest]) {
        let appended = RefCell::new(Vec::new());
        self.update_proposals(time, &|proposal, state| {
            if let Some((index, entry)) =
                (first_index..).zip(log).find(|it| it.1.digest == proposal.digest)
            {
                if proposal.entry.replace((index, entry.term)).is_none() {
                    appended.borrow_mut().push((index, entry.term));
                }
                proposal.copied = Some(state());
            }
        });
        for entry in appended.into_inner() {
            self.follow_entry(entry);

            // A deposed leader can append at an index that the others have committed already.
            for member in MemberIndex::of(&self.members) {
                self.decide_proposals(time, member, self.members[member].facts.commit);
            }
        }
    }

    /// An entry is lost once another is committed at its index, or one of a later term before it.
    #[cold]
    pub(super) fn decide_proposals(&mut self, time: Micros, actor: MemberIndex, commit: u64) {
        let slot = &self.members[actor];
        let cluster_id = slot.cluster_id;
        let terms = slot.notes.terms.clone();
        self.update_proposals(time, &|proposal, state| {
            let Some((index, term)) = proposal.entry else { return };
            let is_own = proposal
                .proposed
                .members
                .iter()
                .any(|it| it.id == proposal.leader && it.cluster_id == cluster_id);
            let committed = terms.iter().rfind(|(first, _)| *first <= index.min(commit));
            if let Some((_, committed)) =
                committed.filter(|it| is_own && (commit >= index || it.1 > term))
            {
                proposal.decided =
                    Some(Outcome { is_committed: *committed == term, by: actor, state: state() });
            }
        });
    }

    #[cold]
    pub(super) fn record_write(&mut self, time: Micros, leader: MemberIndex, write: Write) {
        let recorder = &mut self.recorder;
        let is_own =
            |call: &Call| call.proposal.as_ref().is_some_and(|it| it.digest == write.digest);
        let run = recorder.facts.runs.iter().rfind(|run| run.calls.iter().any(is_own));
        let origin = match write.kind {
            WriteKind::Alarm { is_about_space: true, is_raised: true }
                if recorder.alarm_origin.is_some() =>
            {
                recorder.alarm_origin.take().unwrap_or(WriteOrigin::Other)
            }
            _ if run.is_some() => {
                run.map_or(WriteOrigin::Other, |run| WriteOrigin::Command(run.line.clone()))
            }
            WriteKind::LeaseRevoke { lease } if recorder.expired_leases.contains(&lease) => {
                WriteOrigin::Expiry
            }
            _ => WriteOrigin::Other,
        };
        let given_name = run.map(|run| run.client.operand.clone()).unwrap_or_default();
        let cluster_id = self.members[leader].cluster_id;
        let mut fact =
            WriteFact { write, cluster_id, leader, origin, state: ClusterState::default() };
        fact.state.time_us = time;
        let facts = &mut recorder.facts;
        let is_plain = |it: &WriteFact| {
            matches!(it.write.kind, WriteKind::Keys | WriteKind::V2 { .. } | WriteKind::OtherV2)
        };
        if is_plain(&fact) && fact.origin == WriteOrigin::Other {
            if facts.other_writes.len() == OTHER_WRITES_MAX {
                facts.writes_complete_us =
                    facts.writes_complete_us.max(facts.other_writes[0].state.time_us);
            }
            return push_bounded(&mut facts.other_writes, fact, OTHER_WRITES_MAX);
        }
        if facts.writes.len() == WRITES_MAX {
            let at = facts.writes.iter().position(is_plain).unwrap_or(0);
            facts.writes_complete_us = facts.writes_complete_us.max(facts.writes[at].state.time_us);
            facts.writes.remove(at);
        }
        fact.state = self.cluster_state(time);
        match fact.write.kind {
            WriteKind::MemberAdd { id, is_learner } => {
                self.name_added_member(id, &given_name);
                let inputs = Vec::from_iter(fact.line().cloned());
                self.push_fault(time, FaultKind::Unstarted { id, is_learner }, inputs);
            }
            WriteKind::LeaseGrant { lease, .. } => {
                self.recorder.renewals_us.entry(lease).or_insert(time);
            }
            WriteKind::LeaseRevoke { lease } => _ = self.recorder.renewals_us.remove(&lease),
            WriteKind::MemberRemove { id } => {
                self.repair(
                    time,
                    &|it| matches!(it, FaultKind::Unstarted { id: own, .. } if *own == id),
                );
            }
            _ => {}
        }
        self.recorder.facts.writes.push_back(fact);
    }
}
