//! Explains a start from the disk, and the outcome of a power cut during a request.

use primitives::{Language, Micros};
use store_report::mvcc::inside::Recovery;
use why::Facts;
use why_data::Effect;

use super::Report;
use crate::Caption;

/// A power cut that the user made at a step.
#[derive(Clone, Debug, PartialEq)]
pub struct PowerCut {
    pub time_us: Micros,
    /// The machine, the process and the start of the etcdctl that was writing.
    pub(super) run: Option<(timeline::facts::HostId, u32, Micros)>,
    /// Its entry, if the member had appended it, and whether that was synced.
    pub(super) entry: Option<(u64, bool)>,
    pub(super) synced_index: u64,
}

/// What the member's last start found or, while it is down, what its next will.
pub(super) fn describe_replay(report: &Report, language: &Language) -> String {
    let disk = &report.disk;
    let is_running = report.memory.is_some();
    if !is_running && disk.wal.error.len() + disk.database.error.len() > 0 {
        return language.say("A file is damaged, so it cannot start.").into();
    }
    let Some(Recovery { database_index, commit, .. }) = report.recovery() else {
        return language.say("It has no WAL, so it would start without a log.").into();
    };
    let range: [&dyn std::fmt::Display; 2] = [&(database_index + 1), &commit];
    match (is_running, commit.saturating_sub(database_index)) {
        (true, 0) => language.say("When it started, its database already had every committed entry of its WAL.").into(),
        (true, 1) => language.fill("When it started, it loaded its database, and replayed entry {0} from the WAL.", &range[1..]),
        (true, _) => language.fill("When it started, it loaded its database, and replayed entries {0} to {1} from the WAL.", &range),
        (false, 0) => language.say("Its database has every committed entry of its WAL, so a start has nothing to replay.").into(),
        (false, 1) => language.fill("A start will load the database, and replay entry {0} from the WAL.", &range[1..]),
        (false, _) => language.fill("A start will load the database, and replay entries {0} to {1} from the WAL.", &range),
    }
}

impl PowerCut {
    /// Whether the write took effect, and the exit code of its etcdctl once that has ended.
    pub fn outcome(&self, facts: &Facts) -> Option<(Effect, Option<i32>)> {
        let run =
            facts.runs.iter().find(|it| Some((it.machine, it.pid, it.began_us)) == self.run)?;
        if run.ended_us.is_none() {
            return Some((Effect::Undecided, None));
        }
        Some((why::request::effect_of(facts, run)?, Some(run.code.unwrap_or(1))))
    }

    pub fn describe(&self, report: &Report, facts: &Facts, language: &Language) -> Caption {
        let name = &report.disk.member;
        let title = match self.outcome(facts) {
            None => language.fill("You cut the power of {0}", &[name]),
            Some((_, None)) => {
                language.fill("You cut the power of {0}, and the client is waiting", &[name])
            }
            Some((Effect::Yes, Some(0))) => {
                language.say("The client got its OK, and the write survived").into()
            }
            Some((_, Some(0))) => {
                language.say("The client got its answer, in spite of the power cut").into()
            }
            Some((Effect::Yes, _)) => {
                language.say("The write survived, although the client got an error").into()
            }
            Some((Effect::No, _)) => {
                language.say("The write is lost, and the client got an error").into()
            }
            Some((Effect::Undecided, _)) => {
                language.say("The client got an error, and the write is not decided yet").into()
            }
        };
        let synced = match self.entry {
            Some((index, true)) => language.fill("{0} had synced entry {1}, so its copy survived.", &[name, &index]),
            Some((index, false)) => language.fill("{0} had not synced entry {1}, so its copy was lost, and only other members' copies count.", &[name, &index]),
            None => language.fill("{0} had synced its WAL up to entry {1}.", &[name, &self.synced_index]),
        };
        Caption { title, detail: format!("{synced} {}", describe_replay(report, language)) }
    }
}
