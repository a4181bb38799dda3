//! Relates a step's checks to the learner's latest attempt: what became of it, what it touched,
//! and which checks hold because of it.

use host_query::{
    AttemptOutcome, ClientEvent, ClientEventKind, CommandResult, Fingerprint, ReasonOrigin,
};
use primitives::{Micros, Sentence, fill, fnv1a_64};

use crate::Facts;
use crate::clients::{failure_reason, values};
use crate::differences::subcommand;
use crate::eval::Check;
use crate::given::NOT_FOUND_STATUS;
use crate::output::error_of;
use crate::terms::Function;

/// A command that runs for this long gets feedback before it ends.
const HANG_US: Micros = 3_000_000;

impl<'f> Facts<'f> {
    /// The results that checks count.
    pub(crate) fn results(&self) -> &'f [CommandResult] {
        let all = &self.situation.results;
        // A command that began earlier, in another terminal, can end later.
        &all[all.iter().position(|it| it.began_us >= self.since_us).unwrap_or(all.len())..]
    }

    /// The requests and commands that reasons describe.
    pub(crate) fn client_events(&self) -> &'f [ClientEvent] {
        let all = &self.situation.client_events;
        &all[all.partition_point(|it| it.time_us < self.since_us)..]
    }

    /// Those of the entry that this result belongs to.
    pub(crate) fn events_of(&self, result: &CommandResult) -> &'f [ClientEvent] {
        let next = self.results().iter().find(|it| it.began_us > result.began_us);
        let all = Facts { since_us: result.began_us, ..*self }.client_events();
        &all[..all.partition_point(|it| next.is_none_or(|next| it.time_us < next.began_us))]
    }

    /// The same state, as if the step had begun with the latest attempt.
    pub(crate) fn of_attempt(&self) -> Facts<'f> {
        let since_us = self.situation.attempt.as_ref().map_or(self.since_us, |it| it.began_us);
        Facts { since_us, ..*self }
    }

    /// The attempt that has made a request or has run a command at this time.
    pub(crate) fn origin_at(&self, time_us: Micros) -> ReasonOrigin {
        if time_us < self.of_attempt().since_us {
            ReasonOrigin::EarlierAttempt
        } else {
            ReasonOrigin::LatestAttempt
        }
    }

    fn has_changed(&self, fingerprint: Fingerprint) -> bool {
        let before = self.situation.attempt.as_ref().map_or(&[][..], |it| &it.fingerprints_before);
        !before.is_empty() && !before.contains(&fingerprint)
    }
}

impl Check {
    pub(crate) fn fingerprints(&self, facts: &Facts<'_>) -> Vec<Fingerprint> {
        let mut all = Vec::new();
        self.visit_calls(&mut |call| {
            if !matches!(call.function, Function::Seconds | Function::Given) {
                let text = [&*call.machine, &call.remote_source(), &call.version(facts)].concat();
                all.push(fnv1a_64(text.as_bytes()));
            }
        });
        all
    }

    /// The attempt that last changed something that it reads.
    pub(crate) fn origin(&self, facts: &Facts<'_>) -> ReasonOrigin {
        let Some(attempt) = &facts.situation.attempt else { return ReasonOrigin::Start };
        let now = self.fingerprints(facts);
        if is_touched(&now, facts) {
            ReasonOrigin::LatestAttempt
        } else if now.iter().all(|it| facts.situation.first_fingerprints.contains(it)) {
            ReasonOrigin::Start
        } else if attempt.is_first || attempt.fingerprints_before.is_empty() {
            ReasonOrigin::LatestAttempt
        } else {
            ReasonOrigin::EarlierAttempt
        }
    }

    /// Whether it holds because of the latest attempt: that has changed what it reads, or the
    /// attempt's requests and output alone make it hold.
    pub(crate) fn holds_freshly(&self, facts: &Facts<'_>, fingerprints: &[Fingerprint]) -> bool {
        let holds = |facts: Facts<'_>| self.evaluate(&facts).is_ok();
        (is_touched(fingerprints, facts) && holds(*facts))
            || (holds(facts.of_attempt()) && !holds(Facts { since_us: Micros::MAX, ..*facts }))
    }
}

/// Whether the latest attempt has changed one of these terms.
pub(crate) fn is_touched(fingerprints: &[Fingerprint], facts: &Facts<'_>) -> bool {
    fingerprints.iter().any(|it| facts.has_changed(*it))
}

pub(crate) fn outcome(facts: &Facts<'_>) -> AttemptOutcome {
    let Some(attempt) = &facts.situation.attempt else { return AttemptOutcome::NotMade };
    let facts = facts.of_attempt();
    if !attempt.is_running {
        failure(&facts).map_or(AttemptOutcome::Ended, AttemptOutcome::Failed)
    } else if facts.situation.time_us < attempt.began_us + HANG_US {
        AttemptOutcome::Running
    } else {
        AttemptOutcome::Hanging(describe_wait(&facts, attempt.is_reading))
    }
}

/// Why the attempt's last command has failed. A pipe or `; sleep 1` can hide etcdctl's status.
fn failure(facts: &Facts<'_>) -> Option<Sentence> {
    let command = facts.client_events().iter().rfind(|it| it.kind == ClientEventKind::Command);
    let of_etcdctl = || failure_reason(facts, command?);
    of_etcdctl().or_else(|| {
        let result = facts.results().iter().rfind(|it| it.began_us == facts.since_us)?;
        describe_failure(facts, result)
    })
}

/// `None` if it has succeeded, was interrupted, is an answer, or is as silent as `grep` without a match.
pub(crate) fn describe_failure(facts: &Facts<'_>, result: &CommandResult) -> Option<Sentence> {
    let is_answer =
        facts.is_lookup && result.code == NOT_FOUND_STATUS && !result.line.trim().contains(' ');
    let error = error_of(result).filter(|_| matches!(result.code, 1..=128 | 255) && !is_answer)?;
    Some(fill("the last command failed with exit status {0}: {1}", &[&result.code, &error]))
}

fn describe_wait(facts: &Facts<'_>, is_reading: bool) -> Option<Sentence> {
    if is_reading {
        return Some(fill("the command is waiting for input; type it, or press Ctrl-C", &[]));
    }
    let last = facts.client_events().last().filter(|_| !facts.has_progressed)?;
    let is_set = |field| values(last, field).next().is_some();
    let waits =
        if last.kind == ClientEventKind::Command { is_set("running") } else { is_set("error") };
    waits.then(|| {
        fill("{0} is still waiting for an answer from etcd; Ctrl-C stops it", &[&subcommand(last)])
    })
}
