//! Chooses a set of drills.
//!
//! Today's set has the drills that needed help, then due commands, and two new commands in the order
//! of the levels. A command brings its next unseen drill, or else the one seen longest ago. If few
//! are due, known commands go deeper. If many are, new commands wait, which bounds the backlog.

use std::cmp::Reverse;

use crate::{Api, Command, Kind, Knowledge, Pattern, Strength};

const SET_SIZE: usize = 5;
/// A set grows to this size so that all drills that needed help fit in.
const SET_SIZE_MAX: usize = 7;
const NEW_PER_SET: usize = 2;
/// With more reviews due, a set has no new command. With up to two fewer, it has one.
const BACKLOG_MAX: usize = 8;

/// The drills from which a set is chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Focus<'p> {
    Today,
    Api {
        is_v2: bool,
    },
    Translation,
    Kubernetes,
    Command(Command<'p>),
    /// One drill for each command that is missing to pass the level with this index.
    Level(usize),
}

impl Focus<'_> {
    /// A name without spaces, under which a set is stored.
    pub fn name(self) -> String {
        match self {
            Focus::Today => "today".into(),
            Focus::Api { is_v2 } => if is_v2 { "v2" } else { "v3" }.into(),
            Focus::Translation => "translation".into(),
            Focus::Kubernetes => "kubernetes".into(),
            Focus::Command(command) => format!(
                "{}-{}",
                Focus::Api { is_v2: command.is_v2 }.name(),
                command.name.replace(' ', "-")
            ),
            Focus::Level(index) => format!("level-{index}"),
        }
    }
}

impl Pattern {
    fn main_command(&self) -> Option<Command<'_>> {
        self.practised_commands().next()
    }
}

/// Adds those of `more` that are neither there nor repeat a command, up to `size` drills.
fn fill_up<'p>(set: &mut Vec<&'p Pattern>, size: usize, more: &[&'p Pattern]) {
    for pattern in more {
        let command = pattern.main_command();
        let is_same = |it: &&Pattern| {
            it.id == pattern.id || command.is_some() && it.main_command() == command
        };
        if set.len() < size && !set.iter().any(is_same) {
            set.push(pattern);
        }
    }
}

impl<'p> Knowledge<'p> {
    pub fn choose_set(&self, focus: Focus<'p>) -> Vec<&'p Pattern> {
        let mut set = match focus {
            Focus::Today => return self.todays_set(),
            Focus::Level(at) => return self.level_set(at),
            Focus::Api { is_v2 } => self.queue(None, |it| (it.api == Api::V2) == is_v2),
            Focus::Translation => self.queue(None, |it| it.kind == Kind::Translate),
            Focus::Kubernetes => self.queue(None, Pattern::has_kubernetes),
            Focus::Command(command) => self.queue_of(command),
        };
        set.truncate(SET_SIZE);
        set
    }

    /// The drills that are due today, the most urgent first. A command that failed today is left for
    /// tomorrow.
    pub fn reviews(&self) -> Vec<&'p Pattern> {
        let mut reviews = self.queue(None, |it| self.returns(it));
        let commands = self.ordered_commands().filter_map(|command| {
            let day =
                Some(self.commands.get(&command)?.review_day()).filter(|it| *it <= self.today);
            Some((day?, *self.queue_of(command).first()?))
        });
        let others = self.patterns.iter().filter(|it| it.commands.is_empty());
        let others = others.filter_map(|it| Some((self.drills.get(&*it.id)?.review_day(), it)));

        let mut due = Vec::from_iter(commands.chain(others).filter(|it| it.0 <= self.today));
        due.sort_by_key(|it| it.0);
        fill_up(&mut reviews, usize::MAX, &Vec::from_iter(due.into_iter().map(|it| it.1)));
        reviews
    }

    /// How many commands are marked as due, and how many of those a set practises.
    pub fn count_due(&self, set: &[&Pattern]) -> (usize, usize) {
        let due = Vec::from_iter(
            self.ordered_commands().filter(|it| self.of_command(*it) == Strength::Due),
        );
        let is_in_set = |command: &&Command<'p>| set.iter().any(|it| it.practises(**command));
        (due.len(), due.iter().filter(is_in_set).count())
    }

    /// The first day after today on which a review is due.
    pub fn next_review_day(&self) -> Option<u32> {
        let is_own_review = |it: &&Pattern| it.commands.is_empty() || self.needed_help(it);
        let drills = self.patterns.iter().filter(is_own_review);
        let records = drills.filter_map(|it| self.drills.get(&*it.id));
        let days = records.chain(self.commands.values()).map(|it| it.review_day());
        days.filter(|day| *day > self.today).min()
    }

    fn todays_set(&self) -> Vec<&'p Pattern> {
        let is_new = |command: &Command<'p>| self.of_command(*command) == Strength::New;
        let (new, known): (Vec<_>, Vec<_>) = self.ordered_commands().partition(is_new);
        let new = Vec::from_iter(
            new.iter().take(SET_SIZE_MAX).filter_map(|it| self.queue_of(*it).first().copied()),
        );

        let unseen = |command: &Command<'p>| {
            let mut drills = self.queue_of(*command);
            drills.retain(|it| !self.drills.contains_key(&*it.id));
            drills
        };
        let mut deeper = Vec::from_iter(known.iter().map(unseen));
        deeper.sort_by_key(|drills| Reverse(drills.len()));
        let deeper = Vec::from_iter(deeper.iter().filter_map(|it| it.first().copied()));

        let reviews = self.reviews();
        let mut set = Vec::from_iter(reviews.iter().copied().filter(|it| self.returns(it)));
        let new_count =
            (BACKLOG_MAX + 1).saturating_sub(reviews.len()).div_ceil(3).min(NEW_PER_SET);
        // The everyday commands do not wait until the learner needs no help.
        let is_beginner = self.levels.first().is_some_and(|it| it.commands.iter().any(is_new));
        let size = set.len() + if is_beginner { new_count } else { 0 };
        let size = size.clamp(SET_SIZE, SET_SIZE_MAX);
        set.truncate(size);

        fill_up(&mut set, size - new_count, &reviews);
        fill_up(&mut set, size - new_count, &deeper);
        let rest = self.queue(None, |_| true);
        for more in [&new, &reviews, &rest] {
            fill_up(&mut set, size, more);
        }
        // A small course has fewer commands than a set has drills.
        let rest = Vec::from_iter(rest.into_iter().filter(|it| !set.contains(it)));
        set.extend(rest.into_iter().take(size - set.len()));
        set
    }

    fn level_set(&self, at: usize) -> Vec<&'p Pattern> {
        let mut set: Vec<&Pattern> = Vec::new();
        for &command in self.levels.get(at).iter().flat_map(|it| &it.commands) {
            if !self.was_passed_unaided(command) && !set.iter().any(|it| it.practises(command)) {
                set.extend(self.queue_of(command).first());
            }
        }
        set
    }

    fn ordered_commands(&self) -> impl Iterator<Item = Command<'p>> {
        self.levels.iter().flat_map(|level| &level.commands).copied()
    }

    fn needed_help(&self, pattern: &Pattern) -> bool {
        self.drills.get(&*pattern.id).is_some_and(|it| it.needed_help)
    }

    /// Whether it needed help on an earlier day, and has not been tried since.
    fn returns(&self, pattern: &Pattern) -> bool {
        self.drills.get(&*pattern.id).is_some_and(|it| it.needed_help && it.last_day < self.today)
    }

    fn queue_of(&self, command: Command<'p>) -> Vec<&'p Pattern> {
        self.queue(Some(command), |it| it.practises(command))
    }

    /// The drills that return, then the unseen ones in their written order, then the others from the
    /// one seen longest ago. Drills that only use `command` come after those about it.
    fn queue(
        &self,
        command: Option<Command<'p>>,
        is_wanted: impl Fn(&Pattern) -> bool,
    ) -> Vec<&'p Pattern> {
        let mut drills = Vec::from_iter(self.patterns.iter().filter(|it| is_wanted(it)));
        drills.sort_by_cached_key(|pattern| {
            let main = pattern.main_command();
            let place = self.ordered_commands().position(|it| Some(it) == main);
            let is_beside = command.is_some() && main != command;
            let listed = self.listed.get(&*pattern.id).filter(|_| !is_beside);
            (
                !self.returns(pattern),
                self.drills.get(&*pattern.id).map(|it| it.last_attempt),
                listed.copied().unwrap_or(usize::MAX),
                pattern.is_edge_case,
                is_beside,
                place.unwrap_or(usize::MAX),
                pattern.minutes,
            )
        });
        drills
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use host_query::DrillOutcome::{self, Clean, Failed, Hinted};

    use super::*;
    use crate::Attempt;
    use crate::choose::random_rank;
    use crate::strength::tests::pattern;
    use crate::tests::built_in_patterns;

    fn ids(set: Vec<&Pattern>) -> Vec<&str> {
        set.into_iter().map(|it| it.id.as_str()).collect()
    }

    fn attempts<'a>(rows: &[(u32, &'a str, DrillOutcome)]) -> Vec<Attempt<'a>> {
        rows.iter().map(|&(day, drill, outcome)| Attempt { day, drill, outcome }).collect()
    }

    #[test]
    fn a_due_command_brings_an_unseen_drill_or_the_oldest_and_help_brings_the_same() {
        let patterns = ["a", "b", "c"].map(|id| pattern(id, Api::V3, &["get"]));
        let reviews =
            |rows: &[_], today| ids(Knowledge::new(&patterns, &attempts(rows), today).reviews());
        assert_eq!(reviews(&[(1, "a", Clean)], 3), [""; 0]);
        assert_eq!(reviews(&[(1, "a", Clean)], 4), ["b"]);
        assert_eq!(reviews(&[(1, "c", Clean), (1, "a", Clean), (1, "b", Clean)], 4), ["c"]);
        for help in [Hinted, Failed] {
            let rows = [(1, "b", help), (1, "b", Clean), (1, "a", Clean)];
            assert_eq!((reviews(&rows[..1], 1), reviews(&rows, 2)), (vec![], vec!["b"]));
            assert_eq!(Knowledge::new(&patterns, &attempts(&rows), 1).next_review_day(), Some(2));
        }
    }

    #[test]
    fn all_due_commands_are_counted_and_a_date_that_was_set_back_is_no_day() {
        let patterns = ["get", "put", "del"].map(|id| pattern(id, Api::V3, &[id]));
        let rows = attempts(&[(9, "get", Clean), (9, "put", Clean), (9, "del", Clean)]);
        assert_eq!(Knowledge::new(&patterns, &rows, 12).count_due(&[&patterns[0]]), (3, 1));

        let rows = attempts(&[(9, "get", Clean), (8, "get", Clean), (9, "get", Clean)]);
        assert_eq!(Knowledge::new(&patterns, &rows, 9).next_review_day(), Some(12));
    }

    #[test]
    fn a_small_course_fills_a_set_and_a_drill_without_commands_is_reviewed() {
        let patterns = [("a", &["get"][..]), ("b", &["get"]), ("c", &[])]
            .map(|(id, commands)| pattern(id, Api::V3, commands));
        assert_eq!(
            ids(Knowledge::new(&patterns, &[], 1).choose_set(Focus::Today)),
            ["a", "c", "b"]
        );
        assert_eq!(
            ids(Knowledge::new(&patterns, &attempts(&[(1, "c", Clean)]), 4).reviews()),
            ["c"]
        );
    }

    #[test]
    fn a_focus_limits_the_set() {
        let patterns = [
            pattern("beside", Api::V3, &["put", "get"]),
            pattern("get", Api::V3, &["get"]),
            Pattern { kind: Kind::Translate, ..pattern("old", Api::V2, &["get"]) },
        ];
        let known = Knowledge::new(&patterns, &[], 1);
        let set = |focus| ids(known.choose_set(focus));
        assert_eq!(set(Focus::Command(Command { is_v2: false, name: "get" })), ["get", "beside"]);
        assert_eq!(set(Focus::Translation), ["old"]);
        assert_eq!(set(Focus::Api { is_v2: true }), ["old"]);
    }

    #[test]
    fn one_set_without_help_passes_a_level() {
        let patterns = built_in_patterns();
        let new = Knowledge::new(&patterns, &[], 1);
        for (at, level) in new.levels.iter().enumerate().filter(|it| !it.1.is_rare) {
            let set = ids(new.choose_set(Focus::Level(at)));
            let mut rows = Vec::from_iter(set.iter().map(|id| (1, *id, Clean)));
            assert!(Knowledge::new(&patterns, &attempts(&rows), 1).has_passed(level));
            rows[0].2 = Hinted;
            assert!(!Knowledge::new(&patterns, &attempts(&rows), 1).has_passed(level));
            assert!(set.len() < 10, "{set:?}");
        }
    }

    /// One day of a simulated learner.
    struct Day<'p> {
        backlog: usize,
        set: Vec<(&'p Pattern, DrillOutcome)>,
    }

    /// A name, the percentage of drills that need help, and the days without practice.
    const LEARNERS: [(&str, u64, std::ops::Range<u32>); 4] = [
        ("faultless", 0, 0..0),
        ("average", 20, 0..0),
        ("forgetful", 50, 0..0),
        ("away", 20, 2..9),
    ];

    /// One set a day. Each drill that needed help must be in the next set.
    fn simulate(patterns: &[Pattern], learner: usize, seed: u64, days: u32) -> Vec<Day<'_>> {
        let (name, help_percent, away) = &LEARNERS[learner];
        let mut attempts = Vec::new();
        let mut helped = Vec::new();
        let live = |day| {
            let known = Knowledge::new(patterns, &attempts, day);
            let backlog = known.reviews().len();
            if away.contains(&day) {
                return Day { backlog, set: Vec::new() };
            }
            let set = known.choose_set(Focus::Today);
            assert!(helped.iter().all(|it| set.contains(it)), "{name} on day {day}");
            assert!((SET_SIZE..=SET_SIZE_MAX).contains(&set.len()));

            let outcome = |it| match random_rank(it, seed * 1_000 + u64::from(day)) % 100 {
                roll if roll < help_percent / 3 => Failed,
                roll if roll < *help_percent => Hinted,
                _ => Clean,
            };
            let set = Vec::from_iter(set.into_iter().map(|it| (it, outcome(it))));
            helped = set.iter().filter(|it| it.1 != Clean).map(|it| it.0).collect();
            attempts.extend(set.iter().map(|&(it, outcome)| Attempt {
                day,
                drill: &it.id,
                outcome,
            }));
            Day { backlog, set }
        };
        (0..days).map(live).collect()
    }

    fn assert_met<'d>(days: impl Iterator<Item = &'d Day<'d>>, v3: &[&str], v2: &[&str]) {
        let met = Vec::from_iter(days.flat_map(|it| &it.set).filter_map(|it| it.0.main_command()));
        for (names, is_v2) in [(v3, false), (v2, true)] {
            for name in names {
                assert!(met.contains(&Command { is_v2, name }), "{name} is not among {met:?}");
            }
        }
    }

    #[test]
    fn every_learner_meets_the_everyday_commands_in_three_sets() {
        let patterns = built_in_patterns();
        for (learner, seed) in (0..LEARNERS.len()).flat_map(|it| [2, 3].map(|seed| (it, seed))) {
            let days = simulate(&patterns, learner, seed, 10);
            let sets = days.iter().filter(|it| !it.set.is_empty()).take(3);
            assert_met(sets, &["put", "get", "del", "member list"], &["set", "get", "ls"]);
        }
    }

    /// With `--nocapture`, it prints each learner's first two weeks.
    #[test]
    fn practice_goes_deeper_and_no_backlog_keeps_growing() {
        let patterns = built_in_patterns();
        for (learner, (name, ..)) in LEARNERS.iter().enumerate() {
            let days = simulate(&patterns, learner, 1, 90);
            let seen = |days: &[Day<'_>]| {
                BTreeSet::from_iter(days.iter().flat_map(|it| &it.set).map(|it| &it.0.id)).len()
            };
            let backlog = days.iter().map(|it| it.backlog).max().unwrap();
            let early = seen(&days[..14]);
            let all = seen(&days);
            println!("{name}: {early} drills in 14 days, {all} in 90; backlog at most {backlog}");
            for (at, Day { backlog, set }) in days[..14].iter().enumerate() {
                let set = set.iter().map(|(it, outcome)| format!("{} ({outcome:?})", it.id));
                println!("| {} | {backlog} | {} |", at + 1, Vec::from_iter(set).join(", "));
            }

            assert!(backlog <= 3 * BACKLOG_MAX, "{name}: {backlog}");
            assert!(all > 2 * early, "{name} is stuck at {all} drills");
            if learner == 0 {
                assert!(early >= 60, "{early}");
                // The commands that introductory Kubernetes courses show.
                let v3 = ["put", "get", "snapshot save", "endpoint health"];
                assert_met(
                    days[..7].iter(),
                    &v3,
                    &["set", "mk", "mkdir", "backup", "cluster-health"],
                );
            }
        }
    }

    #[test]
    fn steady_practice_reaches_every_drill() {
        let patterns = built_in_patterns();
        let mut attempts = Vec::new();
        for round in 0..80 {
            let day = round / 8;
            let set = Knowledge::new(&patterns, &attempts, day).choose_set(Focus::Today);
            attempts.extend(set.iter().map(|it| Attempt { day, drill: &it.id, outcome: Clean }));
        }
        assert_eq!(BTreeSet::from_iter(attempts.iter().map(|it| it.drill)).len(), patterns.len());
    }
}
