//! How well a learner knows each command, from the dated results of its drills.
//!
//! A pass counts for every command of its drill. A hint or a failure counts only against the first,
//! which is the drill's subject.

use std::collections::BTreeMap;

use host_query::DrillOutcome;

use crate::levels::{levels_of, listed_drills};
use crate::{Api, Level, Pattern};

/// The days until something is due again, by the number of days on which it was passed unaided
/// since it last needed help.
pub const INTERVALS_DAYS: [u32; 6] = [1, 3, 7, 16, 35, 80];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Attempt<'a> {
    /// Counted from 1970.
    pub day: u32,
    pub drill: &'a str,
    pub outcome: DrillOutcome,
}

/// A subcommand of one API. Both have a `get`, for example.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Command<'p> {
    pub is_v2: bool,
    pub name: &'p str,
}

/// Weakest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Strength {
    /// The last attempt failed, or its interval is over.
    Due,
    New,
    Passed,
    /// Passed unaided on two different days.
    Known,
}

/// The attempts at one command or drill.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Record {
    pub(crate) last_day: u32,
    /// The index of the last one among all attempts.
    pub(crate) last_attempt: usize,
    /// One of those on the last day needed help.
    pub(crate) needed_help: bool,
    due_day: u32,
    unaided_days: usize,
    was_passed: bool,
    was_passed_unaided: bool,
}

impl Record {
    fn add(&mut self, at: usize, Attempt { day, outcome, .. }: Attempt<'_>) {
        // A date that was set back is no further day.
        let day = day.max(self.last_day);
        let is_clean = outcome == DrillOutcome::Clean;
        self.unaided_days = match outcome {
            DrillOutcome::Clean if day == self.last_day => self.unaided_days.max(1),
            DrillOutcome::Clean => self.unaided_days + 1,
            DrillOutcome::Hinted | DrillOutcome::Failed => 0,
        };
        // A pass minutes after the help does not show that it will be remembered.
        self.needed_help = !is_clean || (self.needed_help && day == self.last_day);
        let step = if self.needed_help { 0 } else { self.unaided_days };
        let interval = INTERVALS_DAYS[step.min(INTERVALS_DAYS.len() - 1)];
        (self.last_day, self.last_attempt) = (day, at);
        self.due_day =
            if outcome == DrillOutcome::Failed { 0 } else { day.saturating_add(interval) };
        self.was_passed |= outcome != DrillOutcome::Failed;
        self.was_passed_unaided |= is_clean;
    }

    pub(crate) fn review_day(&self) -> u32 {
        self.due_day.max(self.last_day.saturating_add(1))
    }
}

/// A learner's knowledge of a collection of drills on one day.
pub struct Knowledge<'p> {
    pub levels: Vec<Level<'p>>,
    pub(crate) patterns: &'p [Pattern],
    /// The place of each drill that a level lists.
    pub(crate) listed: BTreeMap<&'static str, usize>,
    pub(crate) today: u32,
    pub(crate) drills: BTreeMap<&'p str, Record>,
    pub(crate) commands: BTreeMap<Command<'p>, Record>,
}

impl Pattern {
    pub(crate) fn practised_commands(&self) -> impl Iterator<Item = Command<'_>> {
        self.commands.iter().map(|name| Command { is_v2: self.api == Api::V2, name })
    }

    pub(crate) fn practises(&self, command: Command<'_>) -> bool {
        self.practised_commands().any(|it| it == command)
    }
}

impl<'p> Knowledge<'p> {
    /// The attempts are oldest first. Those at unknown drills are ignored.
    pub fn new(patterns: &'p [Pattern], attempts: &[Attempt<'_>], today: u32) -> Knowledge<'p> {
        let mut known = Knowledge {
            levels: levels_of(patterns),
            patterns,
            listed: listed_drills().map(|(place, id)| (id, place)).collect(),
            today,
            drills: BTreeMap::new(),
            commands: BTreeMap::new(),
        };
        let by_id = BTreeMap::from_iter(patterns.iter().map(|it| (it.id.as_str(), it)));
        for (at, attempt) in attempts.iter().enumerate() {
            let Some(&pattern) = by_id.get(attempt.drill) else { continue };
            known.drills.entry(&pattern.id).or_default().add(at, *attempt);

            let count = if attempt.outcome == DrillOutcome::Clean { usize::MAX } else { 1 };
            for command in pattern.practised_commands().take(count) {
                known.commands.entry(command).or_default().add(at, *attempt);
            }
        }
        known
    }

    pub fn of_command(&self, command: Command<'p>) -> Strength {
        match self.commands.get(&command) {
            None => Strength::New,
            Some(record) if record.due_day <= self.today => Strength::Due,
            Some(record) if record.unaided_days >= 2 => Strength::Known,
            Some(_) => Strength::Passed,
        }
    }

    /// How many of the command's drills have been passed, and how many it has.
    pub fn depth(&self, command: Command<'p>) -> (usize, usize) {
        let drills = self.patterns.iter().filter(|it| it.practises(command));
        let is_passed = |it: &&Pattern| self.drills.get(&*it.id).is_some_and(|it| it.was_passed);
        (drills.clone().filter(is_passed).count(), drills.count())
    }

    pub(crate) fn was_passed_unaided(&self, command: Command<'p>) -> bool {
        self.commands.get(&command).is_some_and(|it| it.was_passed_unaided)
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use DrillOutcome::{Clean, Failed, Hinted};
    use Strength::{Due, Known, New, Passed};

    pub(crate) fn pattern(id: &str, api: Api, commands: &[&str]) -> Pattern {
        let text =
            "id = 'x'\ntitle = ''\ntopic = 'watch'\ntask = ''\nhint = ''\nsolution = ''\ngoal = []";
        let commands = commands.iter().map(ToString::to_string).collect();
        Pattern { id: id.into(), api, commands, ..toml::from_str(text).unwrap() }
    }

    /// The strengths of `watch` and `put` after these attempts at a drill of both.
    fn strengths(attempts: &[(u32, DrillOutcome)], today: u32) -> [Strength; 2] {
        let patterns =
            [pattern("x", Api::V3, &["watch", "put"]), pattern("y", Api::V2, &["watch"])];
        let attempts = attempts.iter().map(|&(day, outcome)| Attempt { day, drill: "x", outcome });
        let known = Knowledge::new(&patterns, &Vec::from_iter(attempts), today);
        assert_eq!(known.of_command(Command { is_v2: true, name: "watch" }), New);
        ["watch", "put"].map(|name| known.of_command(Command { is_v2: false, name }))
    }

    #[test]
    fn a_command_is_known_after_unaided_passes_on_two_days_until_it_is_due() {
        assert_eq!(strengths(&[], 10), [New; 2]);
        assert_eq!(strengths(&[(10, Clean), (10, Clean)], 12), [Passed; 2]);
        assert_eq!(strengths(&[(10, Clean)], 13), [Due; 2]);
        assert_eq!(strengths(&[(10, Clean), (11, Clean)], 17), [Known; 2]);
        assert_eq!(strengths(&[(10, Clean), (11, Clean)], 18), [Due; 2]);
    }

    #[test]
    fn help_counts_only_against_the_first_command() {
        assert_eq!(strengths(&[(10, Failed)], 10), [Due, New]);
        assert_eq!(strengths(&[(10, Hinted), (11, Clean)], 11), [Passed; 2]);
        assert_eq!(strengths(&[(10, Clean), (11, Clean), (12, Hinted)], 12), [Passed, Known]);
        assert_eq!(strengths(&[(10, Clean), (11, Clean), (12, Hinted)], 13), [Due, Known]);
    }

    #[test]
    fn a_retry_on_the_day_of_the_help_is_still_due_on_the_next() {
        assert_eq!(strengths(&[(10, Failed), (10, Clean)], 10), [Passed; 2]);
        assert_eq!(strengths(&[(10, Failed), (10, Clean)], 11), [Due, Passed]);
        assert_eq!(strengths(&[(10, Failed), (10, Clean), (11, Clean)], 12), [Known; 2]);
    }

    #[test]
    fn depth_counts_different_passed_drills() {
        let patterns = ["a", "b", "c"].map(|id| pattern(id, Api::V3, &["get"]));
        let attempts = [("a", Clean), ("a", Hinted), ("b", Failed)]
            .map(|(drill, outcome)| Attempt { day: 1, drill, outcome });
        let get = Command { is_v2: false, name: "get" };
        assert_eq!(Knowledge::new(&patterns, &attempts, 1).depth(get), (1, 3));
    }
}
