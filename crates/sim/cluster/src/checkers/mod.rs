//! Safety properties of every run, one per file, each checked at every step.
//!
//! The checkers see members' traces ([`member::Trace`]) and the responses to clients. They run in
//! tests, in `etcd-lab sim` and in the page, which shows their count as "0 violations in N events".
//! Each cluster is checked separately, and a member restored from a snapshot starts a new cluster.
//! The checkers in [`clients`] replay the whole applied log, which costs about as much as a member,
//! so they run only on request ([`Checkers::judge_clients`]).
//!
//! No execution window depends on the results, so observations are queued and checked later, in
//! order ([`Checkers::catch_up`]).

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
use proto::Status;
use world_view::Loss;

use crate::{HostInput, Micros};
pub(crate) use backlog::Observation;
pub use clients::Judged;
use clients::{Judge, Seen};

/// The checkers' shared view of one member.
#[derive(Default)]
pub(crate) struct Shadow {
    pub(crate) name: String,
    /// Its cluster id at its last start, or 0 before the first.
    cluster_id: u64,
    runs: bool,
    /// Its files were changed externally since it last ran.
    by_hand: bool,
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
    pub(crate) member: u16,
    pub(crate) members: &'a [Shadow],
    pub(crate) what: What<'a>,
}

pub(crate) enum What<'a> {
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
    Asked {
        host: u16,
        call: u64,
        method: &'a str,
        request: &'a Bytes,
    },
    Answered {
        host: u16,
        call: u64,
        result: &'a Result<Bytes, Status>,
    },
    /// The call will never be answered.
    Unanswered {
        host: u16,
        call: u64,
    },
    /// The run is over.
    Finish,
}

/// Counts of events in a run, to show that it exercised the cluster.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// Elections won.
    pub elections: u64,
    /// Snapshots that followers installed from a leader.
    pub snapshots_installed: u64,
    /// Digests of whole states that were compared.
    pub states_compared: u64,
    /// Counts from the client checkers.
    pub judged: Judged,
}

/// One property. A violation is one sentence.
pub(crate) trait Checker {
    fn name(&self) -> &'static str;
    fn step(&mut self, step: &Step<'_>) -> Result<(), String>;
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
    members: Vec<Shadow>,
    /// The checkers of each cluster, by cluster id.
    clusters: BTreeMap<u64, Properties>,
    /// The client checkers, if enabled.
    judge: Option<Box<dyn Judge>>,
    tally: Tally,
    losses: losses::Losses,
    lost: Vec<Loss>,
    violations: Vec<String>,
    /// Times of the most recent violations, which have not been reported yet.
    unreported: Vec<Micros>,
    /// Unchecked observations, oldest first.
    backlog: Vec<(Micros, Observation)>,
    now: Micros,
}

type Properties = Vec<Box<dyn Checker>>;

fn properties() -> Properties {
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
const NO_MEMBER: u16 = u16::MAX;

/// Violations kept: one bug can break a property at every step.
const VIOLATIONS_MAX: usize = 50;

impl Checkers {
    pub(crate) fn all() -> Self {
        Checkers {
            members: Vec::new(),
            clusters: BTreeMap::new(),
            judge: None,
            tally: Tally::default(),
            losses: losses::Losses::default(),
            lost: Vec::new(),
            violations: Vec::new(),
            unreported: Vec::new(),
            backlog: Vec::new(),
            now: 0,
        }
    }

    pub(crate) fn names(&self) -> Vec<String> {
        let clients = self.judge.iter().flat_map(|judge| judge.names());
        properties().iter().map(|checker| checker.name()).chain(clients).map(String::from).collect()
    }

    /// Enables checking of client responses against the applied log. Members must trace that log
    /// from its first entry.
    pub(crate) fn judge_clients(&mut self) {
        self.catch_up();
        self.judge = Some(Box::new(clients::Clients::new()));
    }

    pub(crate) fn tally(&self) -> Tally {
        debug_assert!(self.backlog.is_empty(), "something is not judged yet");
        let judged = self.judge.as_ref().map(|judge| judge.judged()).unwrap_or_default();
        Tally { judged, ..self.tally }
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
        self.members.push(Shadow { name: name.to_string(), ..Shadow::default() });
    }

    /// Marks a host as used by users, so that its writes are recorded.
    pub(crate) fn add_people(&mut self, host: u16) {
        self.losses.add_people(host);
    }

    /// Acknowledged writes that were lost.
    pub(crate) fn lost(&self) -> &[Loss] {
        &self.lost
    }

    /// A member's process ended. Its next start reports the state that it recovered.
    pub(crate) fn ended(&mut self, time: Micros, member: u16) {
        self.catch_up();
        self.now = time;
        let shadow = &mut self.members[usize::from(member)];
        shadow.applied = 0;
        shadow.runs = false;
        self.see(&Seen::Ended { member });
    }

    /// Records that the member's files were changed externally before its next start.
    pub(crate) fn changed_by_hand(&mut self, member: u16) {
        self.catch_up();
        self.members[usize::from(member)].by_hand = true;
    }

    /// Stops comparing the states of this member's cluster, because the user has corrupted one on
    /// purpose. Raft's properties still hold and are still checked.
    pub(crate) fn corrupted(&mut self, member: u16) {
        self.catch_up();
        let of_states = [
            equal_states::EqualStates::default().name(),
            revision_order::RevisionOrder::default().name(),
        ];
        if let Some(checkers) = self.clusters.get_mut(&self.members[usize::from(member)].cluster_id)
        {
            checkers.retain(|checker| !of_states.contains(&checker.name()));
        }
    }

    /// Deleting or restoring the files of a whole cluster starts a new history, even though the
    /// cluster id, derived from the members' addresses, may stay the same. While any member still
    /// runs, the old history continues and any conflict with it is a violation.
    fn started(&mut self, member: u16, cluster_id: u64) {
        let shadow = &mut self.members[usize::from(member)];
        (shadow.cluster_id, shadow.runs) = (cluster_id, true);
        let by_hand = std::mem::take(&mut shadow.by_hand);
        let goes_on = (0..)
            .zip(&self.members)
            .any(|(at, other)| at != member && other.runs && other.cluster_id == cluster_id);
        // Simulated operators never restore a cluster. There, a founder's late first start over
        // its new data directory must not erase the history of members that are merely down.
        let is_simulation = self.judge.is_some();
        if by_hand && !goes_on && !is_simulation {
            self.clusters.remove(&cluster_id);
        }
    }

    /// A member crashed on its own. This is a violation only in a simulated run, since users may
    /// cause it on purpose.
    pub(crate) fn crashed(&mut self, time: Micros, member: u16, reason: &str) {
        self.catch_up();
        self.now = time;
        if self.judge.is_some() {
            let text = format!("{}: {reason}", self.members[usize::from(member)].name);
            self.violation("nobody crashes", &text);
        }
    }

    fn trace(&mut self, member: u16, trace: &Trace) {
        if let Trace::Started { cluster_id, .. } = trace {
            self.started(member, *cluster_id);
        }
        let shadow = &mut self.members[usize::from(member)];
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
                self.dispatch(member, What::Applied { from, to: *index });
            }
            Trace::Role { role, .. } => {
                self.tally.elections += u64::from(*role == primitives::Role::Leader);
            }
            Trace::State { .. } => self.tally.states_compared += 1,
            Trace::Voted { .. } | Trace::Entries { .. } | Trace::Membership { .. } => {}
        }
        if let Some((leader, writes)) = self.losses.trace(member, trace, &self.members) {
            self.lost.push(Loss { time_us: self.now, leader, writes });
        }
        self.dispatch(member, What::Trace(trace));
        self.see(&Seen::Traced { member, trace });
    }

    /// Passes a host's input (a reply, a stream message or a failure) to the checkers.
    fn host_heard(&mut self, host: u16, input: &HostInput) {
        match input {
            HostInput::Reply { call, result } => {
                self.losses.ended((host, *call), result.as_ref().ok(), &self.members);
                self.dispatch(NO_MEMBER, What::Answered { host, call: *call, result });
                self.see(&Seen::Answered { call: (host, *call), result });
            }
            HostInput::Message { call, message } => {
                self.see(&Seen::Received { call: (host, *call), message });
            }
            HostInput::Refused { call } => {
                self.losses.ended((host, *call), None, &self.members);
                self.dispatch(NO_MEMBER, What::Unanswered { host, call: *call });
                self.see(&Seen::Refused { call: (host, *call) });
            }
            HostInput::ConnectionLost { call } => self.gave_up((host, *call)),
            HostInput::Exec { .. }
            | HostInput::Interrupt
            | HostInput::MemberEnded { .. }
            | HostInput::MemberSaid { .. }
            | HostInput::MemberPaused { .. }
            | HostInput::Clock { .. }
            | HostInput::Lost
            | HostInput::DataDirs { .. }
            | HostInput::Sockets { .. }
            | HostInput::LabReply { .. }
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
    fn gave_up(&mut self, call: (u16, u64)) {
        self.losses.ended(call, None, &self.members);
        self.dispatch(NO_MEMBER, What::Unanswered { host: call.0, call: call.1 });
        self.see(&Seen::Lost { call });
    }

    pub(crate) fn finish(&mut self, time: Micros) {
        self.catch_up();
        self.now = time;
        for member in 0..self.members.len() {
            self.dispatch(member as u16, What::Finish);
        }
        self.see(&Seen::Finish);
    }

    fn see(&mut self, seen: &Seen<'_>) {
        let Some(judge) = &mut self.judge else { return };
        for (name, text) in judge.see(self.now, seen) {
            self.violation(name, &text);
        }
    }

    fn violation(&mut self, name: &str, text: &str) {
        if self.violations.len() < VIOLATIONS_MAX {
            let (ms, us) = (self.now / 1000, self.now % 1000);
            self.violations.push(format!("{name} at {ms}.{us:03} ms: {text}"));
            self.unreported.push(self.now);
        }
    }

    /// Passes a member's step to its cluster's checkers, and any other step to all checkers.
    fn dispatch(&mut self, member: u16, what: What<'_>) {
        let step = Step { member, members: &self.members, what };
        let mut found = Vec::new();
        let mut check = |checkers: &mut Properties| {
            for checker in checkers {
                if let Err(text) = checker.step(&step) {
                    found.push((checker.name(), text));
                }
            }
        };
        match self.members.get(usize::from(member)) {
            Some(shadow) => {
                check(self.clusters.entry(shadow.cluster_id).or_insert_with(properties));
            }
            None => self.clusters.values_mut().for_each(check),
        }
        for (name, text) in found {
            self.violation(name, &text);
        }
    }

    pub(crate) fn violations(&self) -> &[String] {
        debug_assert!(self.backlog.is_empty(), "something is not judged yet");
        &self.violations
    }

    /// Takes the unreported violations, each with its time.
    pub(crate) fn take_new(&mut self) -> Vec<(Micros, String)> {
        let times = std::mem::take(&mut self.unreported);
        let told = self.violations.len() - times.len();
        times.into_iter().zip(self.violations[told..].iter().cloned()).collect()
    }
}

impl Shadow {
    /// The entry at an index of its log.
    pub(crate) fn entry(&self, index: u64) -> Option<LogDigest> {
        self.log.get(index.checked_sub(self.offset + 1)? as usize).copied()
    }
}
