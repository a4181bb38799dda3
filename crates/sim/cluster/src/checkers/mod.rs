//! Safety properties of every run, one per file, each checked at every step.
//!
//! The checkers see members' traces ([`member::Trace`]) and the responses to clients. They run in
//! tests, in `etcd-lab sim` and in the page, which shows their count as "0 violations in N events".
//! Each cluster is checked separately, and a member restored from a snapshot starts a new cluster.
//! The checkers in [`clients`] replay the whole applied log, which costs about as much as a member,
//! so they run only on request ([`Checkers::enable_client_checks`]).
//!
//! No execution window depends on the results, so observations are queued and checked later, in
//! order ([`Checkers::process_backlog`]).

mod acknowledged_writes;
mod backlog;
mod clients;
mod equal_states;
mod leader_completeness;
mod log_matching;
mod losses;
mod one_leader_per_term;
mod revision_order;
mod state_machine_safety;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use bytes::Bytes;
use member::{LogDigest, Trace};
use proto::{Profile, Status};
use world_view::Loss;

use crate::{HostCall, HostId, HostInput, MemberIndex, Micros};
pub(crate) use backlog::Observation;
pub use clients::CheckedCounts;
use clients::{BoundaryEvent, ClientChecker};

/// The checkers' shared view of one member.
#[derive(Default)]
pub(crate) struct ShadowMember {
    pub(crate) name: String,
    /// Its cluster id at its last start, or 0 before the first. It differs from etcd's by `offshoot`.
    cluster_id: u64,
    /// Not 0 in a cluster that has the id of another one, as after two restores with the same flags.
    offshoot: u64,
    /// Its member list has only itself.
    is_alone: bool,
    is_running: bool,
    /// Its files were changed externally since it last ran.
    externally_modified: bool,
    /// Its log: entry `i` has index `offset + i + 1`.
    pub(crate) log: Vec<LogDigest>,
    /// Entries up to this index are in a snapshot.
    pub(crate) offset: u64,
    pub(crate) applied: u64,
    pub(crate) commit: u64,
}

/// One step, passed to the checkers after the shadow log has been updated.
pub(crate) struct Step<'a> {
    /// The member that acted or was called. [`NO_MEMBER`] for the end of a call.
    pub(crate) member: MemberIndex,
    pub(crate) members: &'a [ShadowMember],
    pub(crate) event: StepEvent<'a>,
}

pub(crate) enum StepEvent<'a> {
    Trace(&'a Trace),
    /// A write was acknowledged to its client.
    Acknowledged {
        index: u64,
    },
    /// Entries `from..=to` were applied.
    Applied {
        from: u64,
        to: u64,
    },
    /// A client made a unary call.
    Called {
        call: HostCall,
        method: &'a str,
        request: &'a Bytes,
    },
    Answered {
        call: HostCall,
        result: &'a Result<Bytes, Status>,
    },
    /// The call will never be answered.
    Unanswered {
        call: HostCall,
    },
    /// The run is over.
    Finish,
}

/// Counts of events in a run, to show that it exercised the cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EventCounts {
    /// Elections won.
    pub elections: u64,
    /// Snapshots that followers installed from a leader.
    pub snapshots_installed: u64,
    /// Digests of whole states that were compared.
    pub states_compared: u64,
    /// Counts from the client checkers.
    pub judged: CheckedCounts,
}

/// One property. A violation is one sentence.
pub(crate) trait Checker {
    fn name(&self) -> &'static str;
    /// The property of manual mode's board that it checks.
    fn property(&self) -> board::Property;
    fn check_step(&mut self, step: &Step<'_>) -> Result<(), String>;
    /// Forgets all but the newest `kept` log entries.
    fn trim(&mut self, _kept: usize) {}
}

/// Removes all but the last `kept` entries.
fn keep_last<K: Ord, V>(map: &mut BTreeMap<K, V>, kept: usize) {
    while map.len() > kept {
        map.pop_first();
    }
}

pub(crate) struct Checkers {
    members: Vec<ShadowMember>,
    /// The checkers of each cluster, by cluster id.
    clusters: BTreeMap<u64, Properties>,
    /// The client checkers, if enabled.
    client_checker: Option<Box<dyn ClientChecker>>,
    tally: EventCounts,
    losses: losses::LossDetector,
    lost: Vec<Loss>,
    violations: Vec<String>,
    /// Times of the most recent violations, which have not been reported yet.
    unreported: Vec<Micros>,
    /// The violations of the board's properties, each with its sentence.
    pub(crate) violated: Vec<(board::Property, String)>,
    /// Unchecked observations, oldest first.
    backlog: Vec<(Micros, Observation)>,
    now: Micros,
}

type Properties = Vec<Box<dyn Checker>>;

fn safety_properties() -> Properties {
    vec![
        Box::<one_leader_per_term::OneLeaderPerTerm>::default(),
        Box::<log_matching::LogMatching>::default(),
        Box::<leader_completeness::LeaderCompleteness>::default(),
        Box::<state_machine_safety::StateMachineSafety>::default(),
        Box::<acknowledged_writes::AcknowledgedWrites>::default(),
        Box::<equal_states::EqualStates>::default(),
        Box::<revision_order::RevisionOrder>::default(),
    ]
}

/// Placeholder for a step that belongs to no member.
const NO_MEMBER: MemberIndex = MemberIndex(u16::MAX);

/// Violations kept: one bug can break a property at every step.
const VIOLATIONS_MAX: usize = 50;

impl Checkers {
    pub(crate) fn with_all_properties() -> Self {
        Checkers {
            members: Vec::new(),
            clusters: BTreeMap::new(),
            client_checker: None,
            tally: EventCounts::default(),
            losses: losses::LossDetector::default(),
            lost: Vec::new(),
            violations: Vec::new(),
            unreported: Vec::new(),
            violated: Vec::new(),
            backlog: Vec::new(),
            now: 0,
        }
    }

    pub(crate) fn property_names(&self) -> Vec<String> {
        let clients = self.client_checker.iter().flat_map(|judge| judge.property_names());
        safety_properties()
            .iter()
            .map(|checker| checker.name())
            .chain(clients)
            .map(String::from)
            .collect()
    }

    /// Enables checking of client responses against the applied log. Members must trace that log
    /// from its first entry.
    pub(crate) fn enable_client_checks(&mut self, oldest: Profile) {
        self.process_backlog();
        self.client_checker = Some(Box::new(clients::ClientProperties::new(oldest)));
    }

    pub(crate) fn tally(&self) -> EventCounts {
        debug_assert!(self.backlog.is_empty(), "something is not judged yet");
        let counts = self.client_checker.as_ref().map(|judge| judge.counts()).unwrap_or_default();
        EventCounts { judged: counts, ..self.tally }
    }

    /// See [`crate::World::trim_checkers`]. A member's unapplied entries are always kept.
    pub(crate) fn trim(&mut self, kept: usize) {
        self.clusters.values_mut().flatten().for_each(|checker| checker.trim(kept));
        for shadow in &mut self.members {
            let applied = shadow.applied.saturating_sub(shadow.offset) as usize;
            let excess = applied.min(shadow.log.len()).saturating_sub(kept);
            shadow.log.drain(..excess);
            shadow.offset += excess as u64;
        }
    }

    pub(crate) fn add_member(&mut self, name: &str) {
        self.members.push(ShadowMember { name: name.to_string(), ..ShadowMember::default() });
    }

    /// Marks a host as used by users, so that its writes are recorded.
    pub(crate) fn add_user_host(&mut self, host: HostId) {
        self.losses.add_user_host(host);
    }

    /// Acknowledged writes that were lost.
    pub(crate) fn lost_writes(&self) -> &[Loss] {
        &self.lost
    }

    /// A member's process ended. Its next start reports the state that it recovered.
    pub(crate) fn record_exit(&mut self, time: Micros, member: MemberIndex) {
        self.process_backlog();
        self.now = time;
        let shadow = &mut self.members[member];
        shadow.applied = 0;
        shadow.is_running = false;
        self.notify_client_checker(&BoundaryEvent::Ended { member });
    }

    /// Records that the member's files were changed externally before its next start.
    pub(crate) fn record_external_change(&mut self, member: MemberIndex) {
        self.process_backlog();
        self.members[member].externally_modified = true;
    }

    /// Stops comparing the states of this member's cluster, because the user has corrupted one on
    /// purpose. Raft's properties still hold and are still checked.
    pub(crate) fn record_corruption(&mut self, member: MemberIndex) {
        self.process_backlog();
        let of_states = [
            equal_states::EqualStates::default().name(),
            revision_order::RevisionOrder::default().name(),
        ];
        if let Some(checkers) = self.clusters.get_mut(&self.members[member].cluster_id) {
            checkers.retain(|checker| !of_states.contains(&checker.name()));
        }
    }

    /// Deleting or restoring the files of a whole cluster starts a new history, even though the
    /// cluster id, derived from the members' addresses, may stay the same. While any member still
    /// runs, the old history continues and any conflict with it is a violation.
    fn record_start(&mut self, member: MemberIndex, cluster_id: u64) {
        let expects_it = |it: &&ShadowMember| {
            it.is_running && !it.is_alone && it.cluster_id ^ it.offshoot == cluster_id
        };
        let joined = self.members.iter().find(expects_it).map_or(0, |it| it.offshoot);
        let shadow = &mut self.members[member];
        let by_hand = std::mem::take(&mut shadow.externally_modified);
        if by_hand || shadow.cluster_id == 0 {
            shadow.offshoot = joined;
        }
        let cluster_id = cluster_id ^ shadow.offshoot;
        shadow.cluster_id = cluster_id;
        shadow.is_running = true;
        let goes_on = MemberIndex::all()
            .zip(&self.members)
            .any(|(at, other)| at != member && other.is_running && other.cluster_id == cluster_id);
        // Simulated operators never restore a cluster. There, a founder's late first start over
        // its new data directory must not erase the history of members that are merely down.
        let is_simulation = self.client_checker.is_some();
        if by_hand && !goes_on && !is_simulation {
            self.clusters.remove(&cluster_id);
        }
    }

    /// Two running members that each list only themselves are two clusters, even with equal ids.
    fn record_member_count(&mut self, member: MemberIndex, count: usize) {
        self.members[member].is_alone = count == 1;
        let cluster_id = self.members[member].cluster_id;
        let is_twin =
            |it: &&ShadowMember| it.is_running && it.is_alone && it.cluster_id == cluster_id;
        if count > 1 || self.members.iter().filter(is_twin).count() < 2 {
            return;
        }

        let shadow = &mut self.members[member];
        let offshoot = u64::from(member.0) + 1;
        shadow.cluster_id ^= std::mem::replace(&mut shadow.offshoot, offshoot) ^ offshoot;
        self.clusters.remove(&shadow.cluster_id);
    }

    /// A member crashed on its own. This is a violation only in a simulated run, since users may
    /// cause it on purpose.
    pub(crate) fn record_crash(&mut self, time: Micros, member: MemberIndex, reason: &str) {
        self.process_backlog();
        self.now = time;
        if self.client_checker.is_some() {
            let text = format!("{}: {reason}", self.members[member].name);
            self.report_violation("no crashes", &text);
        }
    }

    fn check_trace(&mut self, member: MemberIndex, trace: &Trace) {
        if let Trace::Started { cluster_id, .. } = trace {
            self.record_start(member, *cluster_id);
        } else if let Trace::Membership { members, .. } = trace
            && self.client_checker.is_none()
        {
            self.record_member_count(member, members.len());
        }

        // The shadow follows the member's log, so the checkers never look inside a member.
        let shadow = &mut self.members[member];
        match trace {
            Trace::Started { commit, first_index, log, .. } => {
                shadow.log = log.clone();
                shadow.offset = first_index - 1;
                shadow.commit = *commit;
                shadow.applied = first_index - 1;
            }
            Trace::Appended { first_index, log } => {
                shadow.log.truncate((*first_index - 1 - shadow.offset) as usize);
                shadow.log.extend_from_slice(log);
            }
            Trace::Snapshot { index, .. } => {
                shadow.log.clear();
                shadow.offset = *index;
            }
            Trace::Installed { index, .. } => {
                shadow.applied = *index;
                self.tally.snapshots_installed += 1;
            }
            Trace::Committed { index } => shadow.commit = *index,
            Trace::Applied { index, .. } => {
                let from = shadow.applied + 1;
                shadow.applied = *index;
                self.dispatch(member, StepEvent::Applied { from, to: *index });
            }
            Trace::Role { role, .. } => {
                self.tally.elections += u64::from(*role == primitives::Role::Leader);
            }
            Trace::State { .. } => self.tally.states_compared += 1,
            Trace::Voted { .. } | Trace::Entries { .. } | Trace::Membership { .. } => {}
        }

        if let Some((leader, writes)) = self.losses.check_trace(member, trace, &self.members) {
            self.lost.push(Loss { time_us: self.now, leader, writes });
        }
        self.dispatch(member, StepEvent::Trace(trace));
        self.notify_client_checker(&BoundaryEvent::Traced { member, trace });
    }

    /// Passes a host's input (a reply, a stream message or a failure) to the checkers.
    fn check_host_input(&mut self, host: HostId, input: &HostInput) {
        let own = |call: &u64| HostCall { host, call: *call };
        match input {
            HostInput::Reply { call, result } => {
                let call = own(call);
                self.losses.record_call_end(call, result.as_ref().ok(), &self.members);
                self.dispatch(NO_MEMBER, StepEvent::Answered { call, result });
                self.notify_client_checker(&BoundaryEvent::Answered { call, result });
            }
            HostInput::Message { call, message } => {
                self.notify_client_checker(&BoundaryEvent::Received { call: own(call), message });
            }
            // A refused call certainly had no effect, but one on a lost connection may have had.
            HostInput::Refused { call } => {
                let call = own(call);
                self.losses.record_call_end(call, None, &self.members);
                self.dispatch(NO_MEMBER, StepEvent::Unanswered { call });
                self.notify_client_checker(&BoundaryEvent::Refused { call });
            }
            HostInput::ConnectionLost { call } => self.record_cancellation(own(call)),
            HostInput::Exec { .. }
            | HostInput::Interrupt
            | HostInput::Suspend
            | HostInput::Withdraw { .. }
            | HostInput::MemberEnded { .. }
            | HostInput::MemberSaid { .. }
            | HostInput::MemberPaused { .. }
            | HostInput::Clock { .. }
            | HostInput::Lost
            | HostInput::DataDirs { .. }
            | HostInput::Sockets { .. }
            | HostInput::LabReply { .. }
            | HostInput::Facts { .. }
            | HostInput::Tried { .. }
            | HostInput::Inspect
            | HostInput::EndOfInput
            | HostInput::Edited { .. }
            | HostInput::Editor { .. }
            | HostInput::Upload { .. }
            | HostInput::Served { .. }
            | HostInput::ServedMessage { .. }
            | HostInput::ServedEnd { .. }
            | HostInput::Volumes { .. }
            | HostInput::At { .. } => {}
        }
    }

    /// The client no longer waits for this call.
    fn record_cancellation(&mut self, call: HostCall) {
        self.losses.record_call_end(call, None, &self.members);
        self.dispatch(NO_MEMBER, StepEvent::Unanswered { call });
        self.notify_client_checker(&BoundaryEvent::Lost { call });
    }

    pub(crate) fn finish(&mut self, time: Micros) {
        self.process_backlog();
        self.now = time;
        for member in 0..self.members.len() {
            self.dispatch(MemberIndex::at(member), StepEvent::Finish);
        }
        self.notify_client_checker(&BoundaryEvent::Finish);
    }

    fn notify_client_checker(&mut self, seen: &BoundaryEvent<'_>) {
        let Some(judge) = &mut self.client_checker else { return };
        for (name, text) in judge.observe(self.now, seen) {
            self.report_violation(name, &text);
        }
    }

    fn report_violation(&mut self, name: &str, text: &str) {
        if self.violations.len() < VIOLATIONS_MAX {
            let ms = self.now / 1000;
            let us = self.now % 1000;
            self.violations.push(format!("{name} at {ms}.{us:03} ms: {text}"));
            self.unreported.push(self.now);
        }
    }

    /// Passes a member's step to its cluster's checkers, and any other step to all checkers.
    fn dispatch(&mut self, member: MemberIndex, event: StepEvent<'_>) {
        let step = Step { member, members: &self.members, event };
        let mut found = Vec::new();
        let mut check = |checkers: &mut Properties| {
            for checker in checkers {
                if let Err(text) = checker.check_step(&step) {
                    found.push((checker.name(), checker.property(), text));
                }
            }
        };
        match self.members.get(usize::from(member)) {
            Some(shadow) => {
                check(self.clusters.entry(shadow.cluster_id).or_insert_with(safety_properties));
            }
            None => self.clusters.values_mut().for_each(check),
        }
        for (name, property, text) in found {
            self.report_violation(name, &text);
            if self.violated.len() < VIOLATIONS_MAX {
                self.violated.push((property, text));
            }
        }
    }

    pub(crate) fn violations(&self) -> &[String] {
        debug_assert!(self.backlog.is_empty(), "something is not judged yet");
        &self.violations
    }

    /// Takes the unreported violations, each with its time.
    pub(crate) fn take_new_violations(&mut self) -> Vec<(Micros, String)> {
        let times = std::mem::take(&mut self.unreported);
        let reported = self.violations.len() - times.len();
        times.into_iter().zip(self.violations[reported..].iter().cloned()).collect()
    }
}

impl ShadowMember {
    /// The entry at an index of its log.
    pub(crate) fn entry(&self, index: u64) -> Option<LogDigest> {
        self.log.get(index.checked_sub(self.offset + 1)? as usize).copied()
    }
}
