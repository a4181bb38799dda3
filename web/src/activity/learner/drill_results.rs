//! The learner's results of drills, as they are stored. Pure.

use crate::browser::storage::Stores;
use drills::{Attempt, Knowledge, Pattern};
use host_query::{DrillOutcome, DrillPreferences, DrillQuery, DrillResult};
use std::collections::{BTreeMap, BTreeSet};

pub(crate) const RESULTS_KEY: &str = "etcd-lab.drills";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Outcome {
    Clean,
    /// Passed without help, after a command had failed.
    Mistaken,
    Hinted,
    /// Skipped, or its solution was shown.
    Failed,
}

const SIGNS: [(Outcome, &str); 4] = [
    (Outcome::Clean, "c"),
    (Outcome::Mistaken, "m"),
    (Outcome::Hinted, "h"),
    (Outcome::Failed, "f"),
];

impl Outcome {
    /// Its letter in stored texts.
    pub(crate) fn sign(self) -> &'static str {
        SIGNS[self as usize].1
    }

    pub(crate) fn from_sign(sign: &str) -> Option<Outcome> {
        SIGNS.into_iter().find(|(_, known)| *known == sign).map(|(outcome, _)| outcome)
    }
}

/// Oldest first: the day (counted from 1970), the drill's id and the outcome.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Results(Vec<(u32, String, Outcome)>);

impl Results {
    pub(crate) fn load(stores: &Stores) -> Results {
        Results::parse(&stores.read(RESULTS_KEY).unwrap_or_default())
    }

    pub(crate) fn add(&mut self, day: u32, drill: &str, outcome: Outcome) {
        self.0.push((day, drill.into(), outcome));
    }

    /// The days with a result.
    pub(crate) fn days(&self) -> BTreeSet<u32> {
        self.0.iter().map(|(day, ..)| *day).collect()
    }

    /// The days and outcomes of one drill.
    pub(crate) fn of(&self, drill: &str) -> impl DoubleEndedIterator<Item = (u32, Outcome)> {
        self.0
            .iter()
            .filter(move |(_, id, _)| id == drill)
            .map(|(day, _, outcome)| (*day, *outcome))
    }

    pub(crate) fn attempts(&self) -> Vec<Attempt<'_>> {
        Vec::from_iter(self.0.iter().map(|(day, drill, outcome)| Attempt {
            day: *day,
            drill,
            outcome: match outcome {
                Outcome::Clean | Outcome::Mistaken => DrillOutcome::Clean,
                Outcome::Hinted => DrillOutcome::Hinted,
                Outcome::Failed => DrillOutcome::Failed,
            },
        }))
    }

    /// The results from which the next drill of a series is chosen.
    pub(crate) fn preferences(&self) -> DrillPreferences {
        let result = |it: Attempt<'_>| DrillResult { drill: it.drill.into(), outcome: it.outcome };
        // Every drill has a release in which it works, so none is excluded.
        let results = self.attempts().into_iter().map(result).collect();
        DrillPreferences { results, ..DrillPreferences::default() }
    }

    /// The id and title of each drill to repeat.
    pub(crate) fn to_repeat(&self, patterns: &[Pattern]) -> Vec<(String, String)> {
        let query = DrillQuery::Repeat { wish: self.preferences() };
        drills::handle_request(patterns, &query).unwrap_or_default().repeat
    }

    pub(crate) fn knowledge<'p>(&self, patterns: &'p [Pattern], today: u32) -> Knowledge<'p> {
        Knowledge::new(patterns, &self.attempts(), today)
    }

    /// How many were passed on that day, with or without the hint.
    pub(crate) fn passed_count_on(&self, day: u32) -> usize {
        self.0.iter().filter(|(of, _, outcome)| *of == day && *outcome != Outcome::Failed).count()
    }

    /// Whether this drill was ever passed.
    pub(crate) fn has_passed(&self, drill: &str) -> bool {
        self.of(drill).any(|(_, outcome)| outcome != Outcome::Failed)
    }

    /// How many in a row, up to the last, were passed without help.
    pub(crate) fn streak(&self) -> usize {
        let outcomes = self.0.iter().rev().map(|(.., outcome)| outcome);
        outcomes.take_while(|it| matches!(it, Outcome::Clean | Outcome::Mistaken)).count()
    }

    /// One line for each result.
    pub(crate) fn to_text(&self) -> String {
        let line = |(day, drill, outcome): &(u32, String, Outcome)| {
            format!("{day} {} {drill}\n", outcome.sign())
        };
        self.0.iter().map(line).collect()
    }

    /// Parses the output of [`Results::to_text`], skipping invalid lines.
    pub(crate) fn parse(text: &str) -> Results {
        let mut results = Results::default();
        for line in text.lines() {
            results.read_line(line);
        }
        results
    }

    /// Returns `None`, and adds nothing, if the line is invalid.
    pub(crate) fn read_line(&mut self, line: &str) -> Option<()> {
        let mut words = line.split_whitespace();
        let day = words.next()?.parse().ok()?;
        let outcome = Outcome::from_sign(words.next()?)?;
        self.add(day, words.next()?, outcome);
        Some(())
    }

    /// Adds the results from another browser. Those that both have count once.
    pub(crate) fn import(&mut self, other: Results) {
        let mut known = BTreeMap::<_, usize>::new();
        for (day, drill, outcome) in &self.0 {
            *known.entry((*day, drill.clone(), outcome.sign())).or_default() += 1;
        }
        for (day, drill, outcome) in other.0 {
            match known.get_mut(&(day, drill.clone(), outcome.sign())) {
                Some(count @ 1..) => *count -= 1,
                _ => self.0.push((day, drill, outcome)),
            }
        }
        self.0.sort_by_key(|(day, ..)| *day);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_round_trip_without_a_limit() {
        let mut results = Results::default();
        for number in 0..5_000 {
            results.add(number, &format!("d-{number}"), SIGNS[number as usize % 4].0);
        }
        assert_eq!(results.0.len(), 5_000);
        assert_eq!(Results::parse(&results.to_text()), results);
        let odd = Results::parse("x c put\n7 z put\n8\n\n9 h del\n");
        assert_eq!(odd.0, [(9, "del".into(), Outcome::Hinted)]);
    }
}
