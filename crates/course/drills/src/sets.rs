//! Chooses a set of drills from what is due and weak.
//!
//! Up to three due drills come first, so that a learner with a backlog still meets new commands.
//! New ones follow in the order of `choose`. A set repeats a command only if it has no other.

use crate::choose::{basics_needed, is_taught, random_rank};
use crate::{Api, Command, Kind, Knowledge, Pattern, Strength};

const SET_SIZE: usize = 5;
const DUE_FIRST_MAX: usize = 3;

/// The drills from which a set is chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Focus<'p> {
    All,
    Api { is_v2: bool },
    Translation,
    Command(Command<'p>),
}

impl Focus<'_> {
    fn includes(self, pattern: &Pattern) -> bool {
        match self {
            Focus::All => true,
            Focus::Api { is_v2 } => (pattern.api == Api::V2) == is_v2,
            Focus::Translation => pattern.kind == Kind::Translate,
            Focus::Command(command) => pattern.practised_commands().any(|it| it == command),
        }
    }
}

fn main_command(pattern: &Pattern) -> Option<Command<'_>> {
    pattern.practised_commands().next()
}

impl<'p> Knowledge<'p> {
    /// Five different drills, or all if the focus has fewer. `lessons` are the ids of the learner's
    /// lessons, and the seed breaks ties.
    pub fn choose_set(&self, focus: Focus<'_>, lessons: &[String], seed: u64) -> Vec<&'p Pattern> {
        let mut left = Vec::from_iter(self.patterns.iter().filter(|it| focus.includes(it)));
        let tried = self.patterns.iter().filter(|it| self.of_drill(it) != Strength::New);
        let tried = Vec::from_iter(tried);

        let mut chosen: Vec<&Pattern> = Vec::new();
        while chosen.len() < SET_SIZE {
            let rank = |at: &usize| {
                let pattern = left[*at];
                let command = main_command(pattern);
                let is_beside_the_point = match focus {
                    Focus::Command(wanted) => command != Some(wanted),
                    _ => command.is_some() && chosen.iter().any(|it| main_command(it) == command),
                };
                let own = self.of_drill(pattern);
                let strength = match command.map_or(own, |it| self.of_command(it)) {
                    Strength::Due if chosen.len() >= DUE_FIRST_MAX => (Strength::New, true),
                    strength => (strength, false),
                };
                let is_settled = own != Strength::Due && self.was_done_today(pattern);

                let done =
                    tried.iter().chain(&chosen).filter(|it| it.topic == pattern.topic).count();
                let course_order = (
                    !is_taught(pattern, lessons),
                    done + basics_needed(pattern),
                    pattern.is_edge_case && done == 0,
                    pattern.kind != Kind::Task && done == 0,
                    pattern.topic,
                    pattern.minutes,
                );
                (
                    is_settled,
                    is_beside_the_point,
                    strength,
                    own,
                    course_order,
                    random_rank(pattern, seed),
                )
            };
            let Some(at) = (0..left.len()).min_by_key(rank) else { break };
            chosen.push(left.remove(at));
        }
        chosen
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use host_query::DrillOutcome::{Clean, Failed};

    use super::*;
    use crate::Attempt;
    use crate::strength::tests::pattern;
    use crate::tests::built_in_patterns;

    #[test]
    fn a_first_set_has_five_different_v3_commands_and_begins_with_a_basic_one() {
        let patterns = built_in_patterns();
        for seed in 0..20 {
            let set = Knowledge::new(&patterns, &[], 1).choose_set(Focus::All, &[], seed);
            let commands = Vec::from_iter(set.iter().filter_map(|it| main_command(it)));
            assert_eq!((set.len(), basics_needed(set[0])), (5, 0));
            assert_eq!(BTreeSet::from_iter(&commands).len(), commands.len());
            assert!(set.iter().all(|it| it.api != Api::V2));
        }
    }

    #[test]
    fn three_due_drills_come_first_and_new_ones_follow() {
        let ids = ["a", "b", "c", "d", "new", "passed"];
        let patterns = ids.map(|id| pattern(id, Api::V3, &[id]));
        let attempts =
            [("a", Failed), ("b", Failed), ("c", Failed), ("d", Failed), ("passed", Clean)]
                .map(|(drill, outcome)| Attempt { day: 5, drill, outcome });

        let set = Knowledge::new(&patterns, &attempts, 6).choose_set(Focus::All, &[], 1);
        let lengths = Vec::from_iter(set.iter().map(|it| it.id.len()));
        assert_eq!(lengths, [1, 1, 1, "new".len(), 1]);
    }

    #[test]
    fn a_focus_limits_the_set() {
        let patterns = [
            pattern("beside", Api::V3, &["watch", "get"]),
            pattern("get", Api::V3, &["get"]),
            Pattern { kind: Kind::Translate, ..pattern("old", Api::V2, &["get"]) },
        ];
        let known = Knowledge::new(&patterns, &[], 1);
        let ids =
            |focus| Vec::from_iter(known.choose_set(focus, &[], 1).into_iter().map(|it| &it.id));
        assert_eq!(ids(Focus::Command(Command { is_v2: false, name: "get" })), ["get", "beside"]);
        assert_eq!(ids(Focus::Translation), ["old"]);
        assert_eq!(ids(Focus::Api { is_v2: true }), ["old"]);
    }

    #[test]
    fn daily_practice_reaches_every_command() {
        let patterns = built_in_patterns();
        let mut attempts = Vec::new();
        for round in 0..80 {
            let day = 100 + round / 2;
            let set =
                Knowledge::new(&patterns, &attempts, day).choose_set(Focus::All, &[], round.into());
            attempts.extend(set.iter().map(|it| Attempt { day, drill: &it.id, outcome: Clean }));
        }

        let known = Knowledge::new(&patterns, &attempts, 140);
        for command in patterns.iter().filter_map(main_command) {
            assert_ne!(known.of_command(command), Strength::New, "{command:?}");
        }
    }
}
