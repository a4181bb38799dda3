//! An explanation while it is being built, and the steps that tell of faults.

use std::collections::BTreeSet;

use primitives::Micros;
use timeline::facts::{
    Call, ClusterState, Connection, Facts, Fault, FaultKind, HostId, MemberIndex, MemberState, Run,
    TypedLine,
};
use timeline::sequence::ProcessState;

pub use crate::probe::Probe;
use crate::step_order::Shows;
use crate::{Sentence, fill, format_seconds, say};
use why_data::{Explanation, Mark, Message, Step, markup};

/// With more faults than this, those that took members down in the same way share a step.
const SEPARATE_FAULTS_MAX: usize = 3;

pub struct Draft<'f> {
    pub facts: &'f Facts,
    /// `None` in a replay.
    pub diagnoser: Option<&'f dyn Diagnoser<'f>>,
    pub out: Explanation,
    /// The summary's first sentence, whatever is added later.
    pub preface: Option<Sentence>,
    /// The findings so far, and the faults.
    pub told: Vec<Sentence>,
    blamed: Vec<&'f Fault>,
    /// The sentences of steps that state a change, and whether a state shows it.
    pub(crate) changes: Vec<(Sentence, Shows)>,
    /// A finding has chosen the check, which a general one must not replace.
    pub has_own_check: bool,
}

/// The connections that a firewall's rule blocks. A link that it cuts later is a fault of its own.
pub fn blocked_ports<'f>(
    facts: &'f Facts,
    rule: &'f Fault,
) -> impl Iterator<Item = &'f Connection> {
    let firewall = |fault: &'f Fault| match &fault.kind {
        FaultKind::Firewall { machine, ports, .. } => Some((*machine, ports)),
        _ => None,
    };
    let own = firewall(rule).map(|it| it.0);
    let parts = facts.faults.iter().filter(|it| it.inputs == rule.inputs).filter_map(firewall);
    parts.filter(move |it| Some(it.0) == own).flat_map(|it| it.1)
}

/// Whether a fault in a member's files or disk made it exit, or keeps it from starting again.
fn leads_to_exit(fault: &Fault, exit: &Fault) -> bool {
    let FaultKind::Down { member: down, end, error, .. } = &exit.kind else { return false };
    let shares_input = fault.inputs.iter().any(|line| exit.inputs.contains(line));
    let has_failed_to_start = !error.is_empty() && *end != ProcessState::Crashed;
    match fault.kind {
        FaultKind::DamagedData { member, .. } => {
            member == *down && (shares_input || (has_failed_to_start && fault.repair.is_none()))
        }
        FaultKind::FullDisk { .. } => shares_input,
        _ => false,
    }
}

impl<'f> Draft<'f> {
    pub fn new(facts: &'f Facts) -> Draft<'f> {
        let names = facts.members.iter().map(|member| member.name.clone()).collect();
        let out =
            Explanation { question: say("Why?"), is_known: true, names, ..Explanation::default() };
        Draft {
            facts,
            diagnoser: None,
            out,
            preface: None,
            told: Vec::new(),
            blamed: Vec::new(),
            changes: Vec::new(),
            has_own_check: false,
        }
    }

    /// The first state from `from_us` on in which an entry has all the copies that it has at `until_us`.
    pub fn state_after_copies(
        &self,
        entry: (u64, u64),
        from_us: Micros,
        until_us: Micros,
    ) -> ClusterState {
        let holders = |state: &ClusterState| crate::request::holders(state, entry);
        let last = self.state_at(until_us);
        let wanted = holders(&last);
        if wanted.is_empty() {
            return last;
        }
        self.state_at(self.first_time(from_us, until_us, |state| holders(state) == wanted))
    }

    /// The first time from `from_us` on at which a condition holds that lasts until `until_us`.
    pub fn first_time(
        &self,
        mut from_us: Micros,
        mut until_us: Micros,
        holds: impl Fn(&ClusterState) -> bool,
    ) -> Micros {
        while from_us < until_us {
            let middle_us = from_us.midpoint(until_us);
            if holds(&self.state_at(middle_us)) {
                until_us = middle_us;
            } else {
                from_us = middle_us + 1;
            }
        }
        until_us
    }

    pub fn finish(mut self) -> Explanation {
        crate::election::tell_missing_wins(&mut self);
        crate::interventions::annotate(&mut self);

        let mut steps = std::mem::take(&mut self.out.steps);
        for step in &mut steps {
            self.complete_instant(&mut step.state);
            step.before = self.state_at(step.state.time_us.saturating_sub(1));
        }
        steps.sort_by_key(|step| step.state.time_us);
        self.tell_changes_in_time(&mut steps);

        let mut previous: Option<&ClusterState> = None;
        for step in &mut steps {
            // Without the members' histories, the picture is that of the latest fact.
            let time_us = step.state.time_us;
            let is_forgotten =
                self.facts.histories.iter().any(|it| it.front().is_some_and(|it| it.0 > time_us));
            let latest = self.latest_state(time_us);
            if is_forgotten && step.state == self.state_at(time_us) && latest.time_us < time_us {
                step.state.time_us = latest.time_us.max(previous.map_or(0, |it| it.time_us));
            }
            // This step has the time of the answer, which is later than the message's arrival.
            let is_commit =
                |it: &Mark| matches!(it, Mark::Message { message: Message::Commit, .. });
            if let Some(previous) = previous.filter(|_| step.marks.iter().any(is_commit)) {
                step.before.clone_from(previous);
            }
            previous = Some(&step.state);
        }

        self.out.steps = steps;
        self.out.causes.sort_by_key(|cause| cause.time_us);
        self.out.summary.splice(..0, self.preface);
        self.out
    }

    pub fn name(&self, member: MemberIndex) -> &'f str {
        self.facts.members.get(usize::from(member)).map_or("?", |it| &it.name)
    }

    pub fn names(&self, members: &[MemberIndex]) -> String {
        Vec::from_iter(members.iter().map(|member| self.name(*member))).join(", ")
    }

    pub fn machine(&self, machine: HostId) -> &'f str {
        self.facts.machines.get(usize::from(machine)).map_or("?", String::as_str)
    }

    pub fn step(&mut self, state: &ClusterState, text: Sentence) -> &mut Step {
        self.out.steps.push(Step {
            text,
            detail: None,
            state: state.clone(),
            before: ClusterState::default(),
            marks: Vec::new(),
            exhibit: None,
        });
        self.out.steps.last_mut().expect("it was just pushed")
    }

    /// A step that is also part of the summary.
    pub fn main_step(&mut self, state: &ClusterState, text: Sentence) -> &mut Step {
        self.conclude(text.clone());
        self.step(state, text)
    }

    /// The main step of an input, which is to blame.
    pub fn blame_step(
        &mut self,
        state: &ClusterState,
        text: Sentence,
        line: Option<&TypedLine>,
    ) -> &mut Step {
        self.blame_line(line);
        self.main_step(state, text).typed(line)
    }

    pub fn conclude(&mut self, text: Sentence) {
        if !self.out.summary.contains(&text) {
            self.out.summary.push(text);
        }
    }

    pub fn conclude_all(&mut self, texts: impl IntoIterator<Item = Sentence>) {
        texts.into_iter().for_each(|it| self.conclude(it));
    }

    /// Adds the last step to the summary, before the sentences of later steps.
    pub fn conclude_last_step(&mut self) {
        let Explanation { steps, summary, .. } = &mut self.out;
        let Some(last) = steps.last().filter(|it| !summary.contains(&it.text)) else { return };
        let is_later = |text: &Sentence| {
            steps.iter().any(|it| it.text == *text && it.state.time_us > last.state.time_us)
        };
        let at = summary.iter().position(is_later).unwrap_or(summary.len());
        summary.insert(at, last.text.clone());
    }

    /// Adds the note for a cluster that has lost its quorum with exactly half of its voters.
    pub fn note_even_size(&mut self, supporters: usize, voters: usize) {
        if (supporters, voters) == (1, 2) {
            self.conclude(say("Two voters survive no failure, and three survive one"));
        } else if 2 * supporters == voters && voters > 2 {
            let text = fill(
                "Half is not enough, so {0} voters survive no more failures than {1}",
                &[&voters, &(voters - 1)],
            );
            self.conclude(text);
        }
    }

    pub fn cannot_tell(&mut self, text: Sentence) {
        self.out.is_known = false;
        self.conclude(text);
    }

    pub fn blame_line(&mut self, line: Option<&TypedLine>) {
        self.out.causes.extend(line.filter(|line| !self.out.causes.contains(line)).cloned());
    }

    /// The latest recorded state up to a time. Every change of a role or a fault records one.
    pub fn state_at(&self, time_us: Micros) -> ClusterState {
        let mut state = ClusterState { time_us, ..self.latest_state(time_us).clone() };
        self.complete_instant(&mut state);
        state
    }

    fn latest_state(&self, time_us: Micros) -> &ClusterState {
        let Facts { faults, raft, runs, writes, now, .. } = self.facts;
        let repairs = faults.iter().filter_map(|it| Some(&it.repair.as_ref()?.state));
        let calls = runs.iter().flat_map(|run| &run.calls);
        let copies = calls.clone().filter_map(|call| call.proposal.as_ref()?.copied.as_ref());
        let states = (faults.iter().map(|it| &it.state).chain(repairs).chain(copies))
            .chain(raft.iter().map(|it| &it.state))
            .chain(calls.map(|it| &it.state))
            .chain(writes.iter().map(|it| &it.state))
            .chain([now]);
        states.filter(|it| it.time_us <= time_us).max_by_key(|it| it.time_us).unwrap_or(now)
    }

    /// A fact is recorded in the middle of its instant, and other members may have changed since the
    /// latest fact. This gives each member its state at the end of the instant.
    fn complete_instant(&self, state: &mut ClusterState) {
        for fault in self.facts.faults.iter().filter(|it| it.state.time_us == state.time_us) {
            if let FaultKind::PeerTls { link: (one, other), .. } = fault.kind {
                for link in [(one, other), (other, one)] {
                    if !state.broken.contains(&link) {
                        state.broken.push(link);
                    }
                }
            }
        }

        for (member, history) in state.members.iter_mut().zip(&self.facts.histories) {
            if let Some((_, known)) = history.iter().rfind(|it| it.0 <= state.time_us) {
                let MemberState { process, timer, synced_us, .. } = *member;
                *member = MemberState { process, timer, synced_us, ..known.clone() };
            }
        }
    }

    /// Blames the faults' inputs, and begins the summary and the steps with them.
    pub fn blame(&mut self, faults: &[&'f Fault]) {
        let mut faults = faults.to_vec();
        faults.retain(|it| !self.blamed.iter().any(|own| std::ptr::eq(*own, *it)));
        self.blamed.extend(&faults);
        faults.retain(|fault| !self.diagnoser.is_some_and(|it| it.tell_fault(self, fault)));
        let faults = &faults[..];

        let is_behind = |it: &&Fault| {
            faults.iter().any(|exit| leads_to_exit(it, exit))
                && !faults.iter().any(|own| std::ptr::eq(*own, *it))
        };
        let mut faults = faults.to_vec();
        faults.extend(self.facts.faults.iter().filter(is_behind));
        faults.sort_by_key(|it| {
            let is_crash = matches!(it.kind, FaultKind::Down { end: ProcessState::Crashed, .. });
            let line_us = it.inputs.first().map_or(it.state.time_us, |line| line.time_us);
            (line_us, is_crash, it.state.time_us, !matches!(it.kind, FaultKind::Down { .. }))
        });
        let faults = &faults[..];
        let end_of = |fault: &Fault| match fault.kind {
            FaultKind::Down { member, end, .. } if end != ProcessState::Crashed => {
                Some((end, member))
            }
            _ => None,
        };
        for (at, fault) in faults.iter().enumerate() {
            fault.inputs.iter().for_each(|line| self.blame_line(Some(line)));
            let mut group = Vec::new();
            if let Some((end, _)) = end_of(fault).filter(|_| faults.len() > SEPARATE_FAULTS_MAX) {
                let alike = |it: &&Fault| end_of(it).filter(|it| it.0 == end).map(|it| it.1);
                if faults[at + 1..].iter().any(|it| alike(it).is_some()) {
                    continue;
                }
                group.extend(faults.iter().filter_map(alike));
            }
            let (text, detail) = self.describe_fault(fault, &group);
            self.out.is_known &= !fault.inputs.is_empty() || end_of(fault).is_none();
            let step = self.main_step(&fault.state, text);
            step.typed(fault.inputs.last().filter(|_| group.len() < 2));
            step.detail = detail.or(step.detail.take());
            if let FaultKind::Down { member, .. } | FaultKind::Paused { member } = fault.kind {
                step.about(member);
            }
            // A member exits at the end of the turn that failed, so after its other steps.
            if matches!(fault.kind, FaultKind::Down { end: ProcessState::Crashed, .. }) {
                step.state.time_us += 1;
            }
        }
        faults.iter().for_each(|fault| self.tell_failed_start(fault, faults));
        let probe = faults.iter().find_map(|fault| match fault.kind {
            FaultKind::Down { ref error, .. } if !error.is_empty() => Some(Probe::JOURNAL),
            FaultKind::Down { end: ProcessState::Crashed, .. } | FaultKind::PeerTls { .. } => {
                Some(Probe::JOURNAL)
            }
            FaultKind::Firewall { .. } => Some(Probe::FIREWALL),
            FaultKind::SlowDisk { .. } => Some(Probe::DISK),
            FaultKind::Unstarted { .. } => Some(Probe::MEMBERS),
            _ => None,
        });
        let has_partition = faults.iter().any(|it| matches!(it.kind, FaultKind::Partition { .. }));
        self.probe(probe.unwrap_or(if has_partition { Probe::STATUS } else { Probe::HEALTH }));
    }

    /// Adds a step for a member that is still down because its last start failed.
    fn tell_failed_start(&mut self, down: &Fault, faults: &[&Fault]) {
        let FaultKind::Down { member, end, error, failed_start_us, .. } = &down.kind else {
            return;
        };
        if error.is_empty() || down.repair.is_some() {
            return;
        }
        let name = self.name(*member);
        let causes = || faults.iter().filter(|it| leads_to_exit(it, down));
        // A crash has its error in its own step.
        if *end != ProcessState::Crashed {
            let state = self.state_at(*failed_start_us);
            self.main_step(&state, fill("{0} failed to start again", &[&name]))
                .detail(fill("The error: `{0}`", &[&markup::escape(error)]));
        }
        let is_removal =
            |it: &&Fault| matches!(it.kind, FaultKind::DamagedData { is_removed: true, .. });
        if causes().any(is_removal) && self.facts.members.len() > 1 {
            self.conclude(fill("Without its data, {0} has forgotten its votes and its log, so it must be removed from the cluster and added again", &[&name]));
        }
    }

    /// `group` holds all members that went down in the same way, if they share the step.
    pub fn describe_fault(
        &self,
        fault: &Fault,
        group: &[MemberIndex],
    ) -> (Sentence, Option<Sentence>) {
        let text = match &fault.kind {
            FaultKind::Down { member, end, error, is_trap, .. } => {
                let name =
                    if group.is_empty() { self.name(*member).into() } else { self.names(group) };
                let text = match end {
                    ProcessState::Crashed if *is_trap => {
                        fill("You made {0} crash, with `lab trap`", &[&name])
                    }
                    ProcessState::Crashed => fill("{0} exited with an error", &[&name]),
                    ProcessState::Removed => {
                        fill("{0} was removed from the cluster, and exited", &[&name])
                    }
                    _ if fault.inputs.is_empty() => {
                        fill("{0} exited, and the lab cannot tell why", &[&name])
                    }
                    ProcessState::Killed
                        if group.is_empty()
                            && fault.repair.is_none()
                            && self.facts.members[*member].has_lost_machine =>
                    {
                        fill(
                            "You replaced the machine of {0} with an empty one, so its data is gone",
                            &[&name],
                        )
                    }
                    ProcessState::Killed => fill("You killed {0}", &[&name]),
                    _ => fill("You stopped {0}", &[&name]),
                };
                let has_crashed = *end == ProcessState::Crashed && !error.is_empty();
                let detail = fill("Its last log line: `{0}`", &[&markup::escape(error)]);
                return (text, has_crashed.then_some(detail));
            }
            FaultKind::Paused { member } => fill("You paused {0}", &[&self.name(*member)]),
            FaultKind::Partition { links, machines } if machines.is_empty() => {
                self.describe_partition(links, &|at| self.name(at))
            }
            FaultKind::Partition { machines, .. } => {
                self.describe_partition(machines, &|at| self.machine(at))
            }
            FaultKind::Firewall { machine, .. } => {
                let ports = blocked_ports(self.facts, fault).map(|it| it.port.to_string());
                let list = Vec::from_iter(BTreeSet::from_iter(ports)).join(", ");
                let name = self.machine(*machine);
                let text = fill("You blocked traffic with the firewall of {0}", &[&name]);
                match &*list {
                    "" => text,
                    _ => fill("{text}, to port {0}", &[&list]).with("text", text),
                }
            }
            FaultKind::PeerTls { link: (one, other), error } => {
                let text = fill(
                    "The TLS handshake between {0} and {1} failed",
                    &[&self.name(*one), &self.name(*other)],
                );
                return (text, Some(fill("The error: `{0}`", &[error])));
            }
            FaultKind::SlowDisk { member, latency_us } => fill(
                "The disk of {0} was slowed to up to {1} for each write",
                &[&self.name(*member), &format_seconds(*latency_us)],
            ),
            FaultKind::FullDisk { member, .. } => {
                fill("You filled the disk of {0}", &[&self.name(*member)])
            }
            FaultKind::DamagedData { member, is_removed: true } => {
                fill("You removed the data of {0}", &[&self.name(*member)])
            }
            FaultKind::DamagedData { member, .. } => {
                fill("You damaged a file of {0}", &[&self.name(*member)])
            }
            FaultKind::Corruption { member } => {
                fill("You corrupted the database of {0}", &[&self.name(*member)])
            }
            FaultKind::Unstarted { is_learner: true, .. } => {
                say("You added a learner that has not started")
            }
            FaultKind::Unstarted { .. } => {
                say("You added a member that has not started, but counts for the quorum")
            }
            FaultKind::Timeout { member } => {
                fill("You made the timer of {0} run out", &[&self.name(*member)])
            }
            FaultKind::Dropped { link: (from, to), kind } => fill(
                "You dropped a message from {0} to {1}: `{2}`",
                &[&self.name(*from), &self.name(*to), &board::message_name(*kind)],
            ),
            FaultKind::Latency { link: (one, other), latency_us } => fill(
                "You set the latency between {0} and {1} to {2} ms",
                &[&self.name(*one), &self.name(*other), &(latency_us / 1000)],
            ),
            FaultKind::Clock { machine } => {
                fill("You moved the clock of {0}", &[&self.machine(*machine)])
            }
        };
        (text, None)
    }

    fn describe_partition<T: Copy + PartialEq>(
        &self,
        links: &[(T, T)],
        name: &dyn Fn(T) -> &'f str,
    ) -> Sentence {
        let Some(&(first, second)) = links.first() else {
            return say("You partitioned the network");
        };
        let far: Vec<T> = links.iter().filter(|it| it.0 == first).map(|it| it.1).collect();
        let near: Vec<T> = links.iter().filter(|it| it.1 == second).map(|it| it.0).collect();
        let names = |side: &[T]| Vec::from_iter(side.iter().map(|at| name(*at))).join(", ");
        if !links.contains(&(second, first)) {
            fill("You cut the messages from {0} to {1}", &[&names(&near), &names(&far)])
        } else if near.iter().any(|it| far.contains(it)) {
            say("You partitioned the network into several groups")
        } else {
            fill("You partitioned {0} from {1}", &[&names(&near), &names(&far)])
        }
    }

    /// Adds a step for each repair of these faults up to a time. Returns their inputs.
    pub fn tell_repairs(&mut self, faults: &[&'f Fault], until_us: Micros) -> Vec<&'f TypedLine> {
        let mut inputs = Vec::new();
        for fault in faults {
            let Some(repair) = fault.repair.as_ref().filter(|it| it.state.time_us <= until_us)
            else {
                continue;
            };
            let text = match fault.kind {
                FaultKind::Down { member, .. } => fill("{0} started again", &[&self.name(member)]),
                FaultKind::Paused { member } => fill("{0} ran again", &[&self.name(member)]),
                FaultKind::Partition { .. } | FaultKind::Firewall { .. } => {
                    say("The network healed")
                }
                _ => continue,
            };
            if self.out.steps.iter().all(|step| step.text != text) {
                let state =
                    self.loaded_state(fault, until_us).unwrap_or_else(|| repair.state.clone());
                if let FaultKind::Down { member, .. } = fault.kind {
                    self.states_change(&text, member, |it| it.process == ProcessState::Running);
                }
                let step = self.step(&state, text).typed(repair.input.as_ref());
                if let FaultKind::Down { member, .. } | FaultKind::Paused { member } = fault.kind {
                    step.about(member);
                }
            }
            inputs.extend(&repair.input);
        }
        inputs
    }

    /// The state once a member that was down has read its log. At its start, it has none to show.
    fn loaded_state(&self, fault: &Fault, until_us: Micros) -> Option<ClusterState> {
        let FaultKind::Down { member, .. } = fault.kind else { return None };
        let span = fault.repair.as_ref()?.state.time_us..until_us;
        let mut history = self.facts.histories.get(usize::from(member))?.iter();
        let (time_us, _) = history.find(|it| span.contains(&it.0) && it.1.last_index > 0)?;
        Some(self.state_at(*time_us))
    }

    pub fn probe(&mut self, probe: Probe) {
        if !self.has_own_check {
            self.out.check = Some(probe.check());
        }
    }
}

/// What the machines can add to an explanation. A replay does without, so that the page downloads a
/// diagnosis only when someone asks for one.
pub trait Diagnoser<'f> {
    /// Returns true if what it has told replaces the fault's own step.
    fn tell_fault(&'f self, draft: &mut Draft<'f>, fault: &Fault) -> bool;

    /// Tells why a running member has no leader, and returns whether it could. `has_faults` means that
    /// the lack of a quorum has been told already.
    fn tell_leaderless(
        &'f self,
        draft: &mut Draft<'f>,
        member: MemberIndex,
        has_faults: bool,
    ) -> bool;

    /// Tells why a read of the present revision has its result.
    fn tell_result(&'f self, draft: &mut Draft<'f>, run: &Run, call: &Call);

    /// The common name of a client's certificate.
    fn certificate_name(&'f self, run: &Run) -> Option<&'f str>;
}
