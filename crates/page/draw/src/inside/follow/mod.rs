//! Follows a request through one member.
//!
//! The facts of a run say when the request reached each stage. The page reads the member at those
//! moments, and a step is told only if the report of its moment confirms it.

mod copies;
mod reads;
mod recovery;
mod snapshots;
mod writes;

use std::fmt::Display;

use primitives::{Language, Micros};
use store_report::mvcc::inside::{Memory, Query};
use timeline::facts::{
    Answer, Call, EntryCopy, ErrorKind, Facts, FaultKind, MemberIndex, RaftEvent, Request, Run,
    SnapshotFact, WriteFact, WriteOrigin,
};

use super::{Focus, Part, PowerCut, Report, key_text, pair_text};
use crate::Caption;
use copies::Copies;

const SUBJECTS_MAX: usize = 20;
/// A request or a start reaches its member after this time.
const LATENCY_US: Micros = 5_000;
/// A watcher that is behind catches up at its member's next tick.
const CATCH_UP_US: Micros = 110_000;
/// The entries that a member gets this soon after its start belong to its recovery.
const CATCH_UP_AFTER_START_US: Micros = 500_000;

/// Something that happened in a member, and that can be followed.
#[derive(Clone, Debug, PartialEq)]
pub struct Subject {
    pub label: String,
    pub time_us: Micros,
    member: MemberIndex,
    /// The etcdctl behind it, without its other calls.
    run: Option<Run>,
    kind: Kind,
}

#[derive(Clone, Debug, PartialEq)]
enum Kind {
    /// `write` is the entry's effect, if it had one. `leader` is the name of the one that was asked.
    Entry {
        copy: EntryCopy,
        write: Option<Box<WriteFact>>,
        leader: String,
        copies: Copies,
    },
    /// A start after the member was down.
    Recovery,
    Read,
    Watch,
    Backup,
    Defragmentation,
    Snapshot {
        fact: SnapshotFact,
        is_received: bool,
    },
}

pub type Step = crate::Step<Stage>;

/// How far a request has got in a member.
#[derive(Clone, Debug, PartialEq)]
pub struct Stage {
    pub parts: &'static [Part],
    /// The index of its report.
    pub report: usize,
    pub focus: Focus,
}

/// The latest subjects of a member, the newest first.
pub fn subjects(facts: &Facts, name: &str, language: &Language) -> Vec<Subject> {
    let Some(member) = facts.members.iter().position(|it| it.name == name).map(MemberIndex::at)
    else {
        return Vec::new();
    };
    let copies = || facts.copies.iter().filter(|it| it.member == member && it.appended_us > 0);
    let mut all = Vec::new();
    for run in facts.runs.iter().rev().filter(|it| !it.client.is_kubectl) {
        let subject = |call| call_subject(facts, member, run, call);
        all.extend(run.calls.iter().rev().find_map(subject).filter(|_| all.len() < SUBJECTS_MAX));
    }
    for write in facts.writes.iter().filter(|it| it.origin == WriteOrigin::Expiry) {
        let term = write.state.members[write.leader].term_at(write.write.index);
        all.extend(
            copies().rfind(|it| (it.index, Some(it.term)) == (write.write.index, term)).map(
                |copy| Subject {
                    label: language.say("a lease expires").into(),
                    time_us: copy.appended_us,
                    member,
                    run: None,
                    kind: Kind::Entry {
                        copy: *copy,
                        write: Some(write.clone().into()),
                        leader: facts.members[write.leader].name.clone(),
                        copies: Copies::new(facts, copy, &write.state.members[write.leader]),
                    },
                },
            ),
        );
    }
    for fact in facts.snapshots.iter().filter(|it| it.member == member) {
        let is_received = facts.raft.iter().any(|it| {
            (it.member, it.state.time_us) == (member, fact.began_us)
                && matches!(it.event, RaftEvent::Snapshot { .. })
        });
        let label = language.say(if is_received {
            "a snapshot arrives"
        } else {
            "a Raft snapshot is taken"
        });
        let kind = Kind::Snapshot { fact: *fact, is_received };
        all.push(Subject { label: label.into(), time_us: fact.began_us, member, run: None, kind });
    }
    let downs = facts
        .faults
        .iter()
        .filter(|it| matches!(it.kind, FaultKind::Down { member: own, .. } if own == member));
    all.extend(downs.filter_map(|it| it.repair.as_ref()).map(|repair| Subject {
        label: language.say("it recovers from its disk").into(),
        time_us: repair.state.time_us,
        member,
        run: None,
        kind: Kind::Recovery,
    }));
    primitives::sort_by(&mut all, |one, other| other.time_us.cmp(&one.time_us));
    // A long run of commands must not displace the rare snapshots.
    let mut count = 0;
    all.retain(|it| {
        count += 1;
        count <= SUBJECTS_MAX || matches!(it.kind, Kind::Snapshot { .. })
    });
    all
}

/// Whether a member has started again since its newest subject.
pub fn has_just_started(facts: &Facts, newest: Option<&Subject>) -> bool {
    newest.is_none_or(|newest| {
        facts.faults.iter().any(|fault| {
            matches!(fault.kind, FaultKind::Down { member, .. } if member == newest.member)
                && fault
                    .repair
                    .as_ref()
                    .is_some_and(|it| it.state.time_us + CATCH_UP_AFTER_START_US > newest.time_us)
        })
    })
}

fn call_subject(facts: &Facts, member: MemberIndex, run: &Run, call: &Call) -> Option<Subject> {
    let verb = &run.client.verb;
    let mut label = match &call.request {
        Request::Range { key, is_one_key: false, .. }
        | Request::Delete { key, is_one_key: false } => format!("{verb} {}\u{2026}", key_text(key)),
        Request::Range { key, .. } | Request::Put { key, .. } | Request::Delete { key, .. } => {
            format!("{verb} {}", key_text(key))
        }
        _ => verb.clone(),
    };
    let is_answered = matches!(call.answer, Some(Answer::Ok { .. } | Answer::Error { .. }));
    let kind = match (&call.request, &call.proposal) {
        (Request::Login { .. }, _) => return None,
        (request, Some(proposal)) => {
            let is_own = |it: &&EntryCopy| {
                it.member == member && Some((it.index, it.term)) == proposal.entry
            };
            let copy = *facts.copies.iter().rfind(is_own).filter(|it| it.appended_us > 0)?;
            let write = facts.writes.iter().rfind(|it| it.write.digest == proposal.digest);
            if let (Request::Put { .. }, Some(change)) =
                (request, write.and_then(|it| it.write.changes.first()))
            {
                label = format!(
                    "{verb} {}",
                    pair_text(&change.key, &change.value, change.value_bytes.into())
                );
            }
            let leader =
                proposal.proposed.members.iter().position(|it| it.id == proposal.leader)?;
            Kind::Entry {
                copy,
                write: write.cloned().map(Box::new),
                leader: facts.members[leader].name.clone(),
                copies: Copies::new(facts, &copy, &proposal.proposed.members[leader]),
            }
        }
        _ if call.member != Some(member) || !is_answered => return None,
        (Request::Range { revision, is_serializable, .. }, _) => {
            if *revision > 0 {
                label += &format!(" --rev={revision}");
            }
            if *is_serializable {
                label += " --consistency=s";
            }
            Kind::Read
        }
        (Request::Watch { .. }, _) if verb == "watch" => {
            label = format!("{verb} {}", key_text(run.client.operand.as_bytes()));
            Kind::Watch
        }
        (Request::Other, _) if verb == "snapshot save" && run.code == Some(0) => Kind::Backup,
        _ if verb == "defrag" && matches!(call.answer, Some(Answer::Ok { .. })) => {
            Kind::Defragmentation
        }
        _ => return None,
    };
    let run = Run { calls: [call.clone()].into(), ..run.clone() };
    Some(Subject { label, time_us: call.state.time_us, member, run: Some(run), kind })
}

impl Subject {
    /// The client's call, if it went to this member.
    fn own_call(&self) -> Option<&Call> {
        self.run.as_ref()?.calls.front().filter(|it| it.member == Some(self.member))
    }

    pub fn is_defragmentation(&self) -> bool {
        self.kind == Kind::Defragmentation
    }

    /// Whether both are the same entry, in two members.
    pub fn is_same(&self, other: &Subject) -> bool {
        match (&self.kind, &other.kind) {
            (Kind::Entry { copy: one, .. }, Kind::Entry { copy: other, .. }) => {
                (one.index, one.term) == (other.index, other.term)
            }
            _ => false,
        }
    }

    /// The times at which to read the member, in order, up to the present.
    pub fn moments(&self, now_us: Micros) -> Vec<Micros> {
        let arrival_us = self.time_us + LATENCY_US;
        let mut moments = match &self.kind {
            Kind::Entry { copy, .. } => writes::moments(self.own_call(), copy),
            Kind::Read => {
                vec![self.own_call().map_or(arrival_us, |it| it.answered_us - LATENCY_US)]
            }
            Kind::Watch => vec![arrival_us, arrival_us + CATCH_UP_US],
            Kind::Backup => vec![arrival_us],
            Kind::Defragmentation => {
                vec![self.time_us, self.own_call().map_or(0, |it| it.answered_us)]
            }
            Kind::Recovery => vec![self.time_us.saturating_sub(1), arrival_us],
            Kind::Snapshot { fact, .. } => vec![fact.began_us - 1, fact.synced_us],
        };
        moments.retain(|time_us| (1..=now_us).contains(time_us));
        primitives::sort_by(&mut moments, Ord::cmp);
        moments.dedup();
        moments
    }

    /// The query for those moments. `present` tells whether the index has room for all keys.
    pub fn query(&self, present: &Report) -> Query {
        let mut query = super::query(&present.disk.member);
        if let Some(Call { request: Request::Range { key, revision, .. }, .. }) = self.own_call() {
            query.keys.until = Some(*revision).filter(|it| *it > 0);
            if present
                .memory
                .as_ref()
                .is_none_or(|it| it.keys.key_count > store_report::mvcc::KEYS_MAX as u64)
            {
                query.keys.prefix.clone_from(key);
            }
        }
        query
    }

    /// `reports` are those of [`Subject::moments`].
    pub fn steps(&self, reports: &[Report], language: &Language) -> Vec<Step> {
        let Some(first) = reports.first() else { return Vec::new() };
        let mut focus = Focus::default();
        if self.own_call().is_some() {
            focus.request.clone_from(&self.label);
            focus.request_note = language.say("Waits for its answer").into();
        } else if self.run.is_some() {
            focus.request_note = language.say("The client called another member").into();
        }
        let mut teller = Teller {
            subject: self,
            name: &first.disk.member,
            reports,
            language,
            focus,
            steps: Vec::new(),
        };
        match &self.kind {
            Kind::Entry { copy, write, leader, .. } => {
                teller.tell_entry(copy, write.as_deref(), leader)
            }
            Kind::Recovery => teller.tell_recovery(),
            Kind::Read => teller.tell_read(),
            Kind::Watch => teller.tell_watch(),
            Kind::Backup => teller.tell_backup(),
            Kind::Defragmentation => teller.tell_defragmentation(),
            Kind::Snapshot { is_received: true, .. } => teller.tell_received_snapshot(),
            Kind::Snapshot { .. } => teller.tell_raft_snapshot(),
        };
        if let Kind::Entry { copies, .. } = &self.kind {
            for step in teller.steps.iter_mut().filter(|it| it.picture.focus.index > 0) {
                step.picture.focus.copies =
                    copies.at(step.time_us, step.picture.focus.is_committed, language);
            }
        }
        teller.steps
    }

    /// The request as it stands now, if it went to this member.
    pub fn present_focus(&self, language: &Language) -> Option<Focus> {
        let call = self.own_call()?;
        let request_note = language.say(match call.answer {
            None => "Waits for its answer",
            Some(Answer::Ok { .. } | Answer::Http { .. }) => "Answered",
            Some(
                Answer::GaveUp
                | Answer::ConnectionLost
                | Answer::Error { kind: ErrorKind::Unavailable, .. },
            ) if call.proposal.is_some() => "The client does not know the outcome",
            Some(_) => "Failed",
        });
        Some(Focus {
            request: self.label.clone(),
            request_note: request_note.into(),
            ..Focus::default()
        })
    }

    /// A power cut at a step, whose report is `report`.
    pub fn power_cut(&self, step: &Step, report: &Report) -> PowerCut {
        let synced_index = report.disk.wal.synced_index;
        let Kind::Entry { copy, .. } = &self.kind else {
            return PowerCut { time_us: step.time_us, run: None, entry: None, synced_index };
        };
        PowerCut {
            time_us: step.time_us,
            run: self.run.as_ref().map(|it| (it.machine, it.pid, it.began_us)),
            entry: (copy.appended_us <= step.time_us)
                .then_some((copy.index, copy.synced_us <= step.time_us)),
            synced_index,
        }
    }
}

/// Collects the steps. Its methods return `None` where the reports end the story early.
struct Teller<'a> {
    subject: &'a Subject,
    name: &'a str,
    reports: &'a [Report],
    language: &'a Language,
    /// That of the next step.
    focus: Focus,
    steps: Vec<Step>,
}

impl<'a> Teller<'a> {
    /// The index of the report of a moment, and the member's memory then.
    fn at(&self, time_us: Micros) -> Option<(usize, &'a Memory)> {
        let at = self.reports.iter().position(|it| it.disk.time_us == time_us)?;
        Some((at, self.reports[at].memory.as_ref()?))
    }

    /// Adds a step. In both texts, `{0}` is the member's name, and `values` follow.
    fn step(
        &mut self,
        report: usize,
        parts: &'static [Part],
        [title, detail]: [&'static str; 2],
        values: &[&dyn Display],
    ) -> &mut Step {
        let values = [&[&self.name as &dyn Display], values].concat();
        let escaped =
            Vec::from_iter(values.iter().map(|it| why_data::markup::escape(&it.to_string())));
        let values = Vec::from_iter(escaped.iter().map(|it| it as &dyn Display));
        let caption = Caption {
            title: self.language.fill(title, &values),
            detail: self.language.fill(detail, &values),
        };
        let time_us = self.reports[report].disk.time_us;
        let picture = Stage { parts, report, focus: self.focus.clone() };
        self.steps.push(Step { time_us, caption, picture });
        self.steps.last_mut().expect("it was just pushed")
    }

    fn note_answer(&mut self) {
        if let Some(focus) = self.subject.present_focus(self.language) {
            self.focus.request_note = focus.request_note;
        }
    }
}
