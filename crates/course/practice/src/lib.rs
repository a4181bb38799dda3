//! Incidents, faults and mock exams as the page reads them. Crate `lesson` compiles them.
//!
//! A *scenario* is an incident or an exam's task. It has a fixed number of *variants*, each of which
//! is an ordinary [`lesson_data::Lesson`] with one step. A seed only selects a variant, so every seed
//! gives a session that `etcd-lab lessons check` can prove.

mod attempt;
pub mod debrief;
pub mod faults;
mod guidance;
mod reference;
mod task;

use lesson_data::CardText;
use serde::{Deserialize, Serialize};

pub use attempt::Attempt;
pub use guidance::{Condition, Experiment, Guidance, ShownCondition, choose_reason};
pub use reference::Reference;
pub use task::{GoalState, InputsHash, Observation, TaskAttempt, TaskVersion, Verdict};

/// Name of the [`Catalogue`]'s file, relative to the page.
pub const CATALOGUE_FILE: &str = "lessons/practice.bin";

/// Only these seeds draw tasks from an exam's pool. Attempts, assignments and links store just a seed,
/// and those from before the pool must keep their tasks.
const DRAWING_SEEDS: std::ops::Range<u64> = 7_000_000..8_000_000;

/// The seed of a new exam, from a random number.
pub fn drawing_seed(random: u64) -> u64 {
    DRAWING_SEEDS.start + random % (DRAWING_SEEDS.end - DRAWING_SEEDS.start)
}

/// The fields of the check `traffic` that an incident's step saves, each under its own name. Every
/// goal check reports their current values.
pub const TRAFFIC_FIELDS: [&str; 6] =
    ["stable", "downtime", "outages", "written", "failed", "lost"];

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Catalogue {
    /// The easiest first.
    pub incidents: Vec<Incident>,
    pub exams: Vec<Exam>,
    /// In the order in which they are meant to be played.
    pub puzzles: Vec<PuzzleCard>,
}

/// A puzzle as the catalogue lists it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PuzzleCard {
    pub id: String,
    /// The names of the rules that are off.
    pub rules_off: Vec<String>,
    /// It re-enacts a real incident.
    pub is_incident: bool,
    /// A newer puzzle has its place in the sequence. Its links keep working.
    pub is_replaced: bool,
    pub best_moves: u32,
    /// One for each language; the first is English. The summary is the goal, and each file holds a
    /// `board::Puzzle`.
    pub texts: Vec<CardText>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Scenario {
    pub id: String,
    pub minutes: u8,
    pub variants: u8,
    /// The virtual seconds that the cluster may need after a correct solution.
    pub settle_s: u32,
    /// Ids of the lessons that it builds on.
    pub lessons: Vec<String>,
    /// One for each language; the first is English. Each file holds the variants as a
    /// `Vec<(Lesson, Vec<Guidance>)>`.
    pub texts: Vec<CardText>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Incident {
    pub scenario: Scenario,
    /// The difficulty, from 1 to 3.
    pub level: u8,
    /// The public post-mortem that inspired it.
    pub source: Source,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Source {
    pub title: String,
    pub url: String,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Exam {
    pub id: String,
    pub minutes: u16,
    pub pass_percent: u8,
    /// One for each language; the first is English. They name no file.
    pub texts: Vec<CardText>,
    pub tasks: Vec<Task>,
    /// For each of the first tasks, those that a seed may draw in its place.
    pub pool: Vec<Vec<Task>>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Task {
    pub scenario: Scenario,
    /// Its share of the exam, in percent.
    pub weight: u8,
    /// The id of the drill that practises it.
    pub drill: Option<String>,
}

impl Catalogue {
    /// The puzzles that a learner is led through.
    pub fn current_puzzles(&self) -> impl Iterator<Item = &PuzzleCard> {
        self.puzzles.iter().filter(|card| !card.is_replaced)
    }

    pub fn puzzle(&self, id: &str) -> Option<&PuzzleCard> {
        self.puzzles.iter().find(|card| card.id == id)
    }

    pub fn incident(&self, id: &str) -> Option<&Incident> {
        self.incidents.iter().find(|incident| incident.scenario.id == id)
    }

    pub fn exam(&self, id: &str) -> Option<&Exam> {
        self.exams.iter().find(|exam| exam.id == id)
    }
}

impl PuzzleCard {
    /// The text in a language, or else in English.
    pub fn text(&self, language: &str) -> Option<&CardText> {
        text_in_language(&self.texts, language)
    }
}

impl Scenario {
    /// The text in a language, or else in English.
    pub fn text(&self, language: &str) -> Option<&CardText> {
        text_in_language(&self.texts, language)
    }
}

impl Exam {
    /// The exam with the tasks of a seed.
    #[must_use]
    pub fn drawn(&self, seed: u64) -> Exam {
        let mut tasks = self.tasks.clone();
        let pool = if DRAWING_SEEDS.contains(&seed) { &self.pool[..] } else { &[] };
        for (position, (task, others)) in tasks.iter_mut().zip(pool).enumerate() {
            let hash = primitives::fnv1a_64(format!("{seed} {position} task").as_bytes());
            if let Some(other) = others.get((hash >> 32) as usize % (others.len() + 1)) {
                task.clone_from(other);
            }
        }
        Exam { id: self.id.clone(), texts: self.texts.clone(), tasks, pool: Vec::new(), ..*self }
    }

    /// Every task that a seed can give.
    pub fn all_tasks_mut(&mut self) -> impl Iterator<Item = &mut Task> {
        self.tasks.iter_mut().chain(self.pool.iter_mut().flatten())
    }

    /// The text in a language, or else in English.
    pub fn text(&self, language: &str) -> Option<&CardText> {
        text_in_language(&self.texts, language)
    }
}

/// The text in a language, or else in English.
pub fn text_in_language<'t>(texts: &'t [CardText], language: &str) -> Option<&'t CardText> {
    texts.iter().find(|text| text.language == language).or(texts.first())
}

/// The index of the variant that a seed selects. `position` is a task's index in its exam, and 0
/// for an incident.
///
/// Seeds 1 to `variants` select the variants in order. Each later run of that many seeds also
/// selects all of them, rotated differently for each task, so that exams rarely repeat as a whole.
pub fn select_variant(seed: u64, position: usize, variants: u8) -> usize {
    let index = seed.wrapping_sub(1);
    let count = u64::from(variants.max(1));
    let mixed = (index / count).wrapping_mul(position as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    ((index % count + (mixed >> 33)) % count) as usize
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn the_first_seeds_select_the_variants_in_order() {
        for position in 0..10 {
            let chosen: Vec<usize> =
                (1..=5).map(|seed| select_variant(seed, position, 5)).collect();
            assert_eq!(chosen, [0, 1, 2, 3, 4]);
        }
        assert!(select_variant(0, 3, 5) < 5 && select_variant(u64::MAX, 3, 5) < 5);
    }

    #[test]
    fn only_the_drawing_seeds_change_an_exams_tasks() {
        let task = |id: &str| Task { drill: Some(id.into()), ..Task::default() };
        let pool = vec![vec![task("b"), task("c")], vec![task("y")]];
        let exam = Exam { tasks: vec![task("a"), task("x"), task("z")], pool, ..Exam::default() };
        let draws = |first: u64| {
            let ids = |seed| {
                String::from_iter(exam.drawn(seed).tasks.into_iter().flat_map(|it| it.drill))
            };
            Vec::from_iter(BTreeSet::from_iter((first..first + 50).map(ids)))
        };
        assert_eq!(draws(999_950), ["axz"]);
        assert_eq!(draws(drawing_seed(5)), ["axz", "ayz", "bxz", "byz", "cxz", "cyz"]);
    }

    #[test]
    fn a_hundred_seeds_give_almost_as_many_exams() {
        let exam =
            |seed| (0..10).map(|position| select_variant(seed, position, 5)).collect::<Vec<_>>();
        let exams: BTreeSet<_> = (1..=100).map(exam).collect();
        assert!(exams.len() >= 95, "{} different exams", exams.len());
    }
}
