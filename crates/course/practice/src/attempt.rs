//! One attempt at an exam: its clock, the state of each task, and the score.
//!
//! The page keeps it in the browser's storage as text, so that an exam survives a reload:
//!
//! ```text
//! etcd-lab exam 1
//! attempt EXAM SEED LIMIT_S STARTED_MS ENDED_MS
//! graded ID VARIANT HASH WEIGHT KEPT_POINTS INPUTS_HASH GRADED_US SETTLING
//! task ID FLAGGED OPEN SESSION
//! check MET_AT_START MET REASON
//! ```
//!
//! Flags are `0` or `1`, a missing value is `-`, and a check belongs to the task above it. A task's
//! `graded` line is optional.

use std::fmt::Display;

use crate::Exam;
use crate::task::{GoalState, InputsHash, TaskAttempt, TaskVersion};

const HEADER: &str = "etcd-lab exam 1";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Attempt {
    pub exam: String,
    pub seed: u64,
    pub limit_s: u32,
    /// Wall-clock times, in milliseconds since 1970.
    pub started_ms: Option<u64>,
    pub ended_ms: Option<u64>,
    /// The id of the task that was open last.
    pub open_task: Option<String>,
    /// In the exam's order, followed by those that an update has removed but that have points.
    pub tasks: Vec<TaskAttempt>,
}

impl Attempt {
    pub fn new(exam: &Exam, seed: u64) -> Attempt {
        let attempt = Attempt {
            exam: exam.id.clone(),
            seed,
            limit_s: u32::from(exam.minutes) * 60,
            ..Attempt::default()
        };
        attempt.with_tasks_of(exam)
    }

    /// Matches the tasks to the exam's, which may have changed since the attempt was stored.
    #[must_use]
    pub fn with_tasks_of(mut self, exam: &Exam) -> Attempt {
        let mut stored = std::mem::take(&mut self.tasks);
        for current in &exam.tasks {
            let id = &current.scenario.id;
            let mut task = match stored.iter().position(|task| task.id == *id) {
                Some(at) => stored.remove(at),
                None => TaskAttempt { id: id.clone(), ..TaskAttempt::default() },
            };
            if task.weight > current.weight && task.points() > 0 {
                task.keep_points();
            }
            task.weight = current.weight;
            self.tasks.push(task);
        }
        self.tasks.extend(stored.into_iter().filter(|task| task.points() > 0));
        self
    }

    pub fn task(&self, id: &str) -> Option<&TaskAttempt> {
        self.tasks.iter().find(|task| task.id == id)
    }

    /// The variant of the task at this position: the one that was graded, or else the seed's.
    pub fn variant(&self, exam: &Exam, position: usize) -> usize {
        let count = exam.tasks[position].scenario.variants;
        let graded = self.tasks[position].version.map(|version| version.variant);
        let graded = graded.filter(|variant| *variant < count.into());
        graded.unwrap_or_else(|| crate::select_variant(self.seed, position, count))
    }

    pub fn task_mut(&mut self, id: &str) -> Option<&mut TaskAttempt> {
        self.tasks.iter_mut().find(|task| task.id == id)
    }

    /// Combines two copies by task, each of which keeps the better result. If they are different attempts,
    /// the one started later wins. Two that are still running become one with the earlier clock.
    #[must_use]
    pub fn merged_with(mut self, other: Attempt) -> Attempt {
        let are_twins = self.is_running() && other.is_running();
        if self.started_ms != other.started_ms && !are_twins {
            return if self.started_ms > other.started_ms { self } else { other };
        }
        self.started_ms = self.started_ms.min(other.started_ms);
        self.ended_ms = self.ended_ms.into_iter().chain(other.ended_ms).min();
        self.open_task = other.open_task;
        let worth = |task: &TaskAttempt| (task.points(), task.session.is_some());
        for theirs in other.tasks {
            match self.task_mut(&theirs.id) {
                Some(ours) if worth(&theirs) >= worth(ours) => *ours = theirs,
                Some(_) => {}
                None => self.tasks.push(theirs),
            }
        }
        self
    }

    pub fn is_running(&self) -> bool {
        self.started_ms.is_some() && self.ended_ms.is_none()
    }

    /// Whether it was handed in or its time is up.
    pub fn is_over(&self, now_ms: u64) -> bool {
        self.ended_ms.is_some() || self.remaining_s(now_ms) == 0
    }

    /// The time used, which never exceeds the limit.
    pub fn elapsed_s(&self, now_ms: u64) -> u32 {
        let now_ms = self.ended_ms.unwrap_or(now_ms);
        let elapsed_s = now_ms.saturating_sub(self.started_ms.unwrap_or(now_ms)) / 1000;
        elapsed_s.min(self.limit_s.into()) as u32
    }

    pub fn remaining_s(&self, now_ms: u64) -> u32 {
        self.limit_s - self.elapsed_s(now_ms)
    }

    /// The drills that practise the tasks which are not solved.
    pub fn missed_drills(&self, exam: &Exam) -> Vec<String> {
        let missed = exam.tasks.iter().zip(&self.tasks).filter(|(_, result)| !result.is_solved());
        missed.filter_map(|(task, _)| task.drill.clone()).collect()
    }

    /// The score in percent, since an exam's weights add up to 100.
    pub fn score(&self) -> u32 {
        self.tasks.iter().map(|task| u32::from(task.points())).sum::<u32>().min(100)
    }

    pub fn to_text(&self) -> String {
        let started = format_optional(self.started_ms);
        let ended = format_optional(self.ended_ms);
        let Attempt { exam, seed, limit_s, .. } = self;
        let mut text = format!("{HEADER}\nattempt {exam} {seed} {limit_s} {started} {ended}\n");
        for task in &self.tasks {
            text += &format_grading(task);
        }
        for task in &self.tasks {
            let flagged = u8::from(task.is_flagged);
            let open = u8::from(self.open_task.as_ref() == Some(&task.id));
            let session = task.session.as_deref().unwrap_or("-");
            text += &format!("task {} {flagged} {open} {session}\n", task.id);
            for GoalState { was_met_at_start, is_met, reason } in &task.checks {
                let flags = [was_met_at_start, is_met].map(|flag| u8::from(*flag));
                text += &format!("check {} {} {reason}\n", flags[0], flags[1]);
            }
        }
        text
    }

    /// Parses the output of [`Attempt::to_text`]. Unknown lines are skipped.
    pub fn parse(text: &str) -> Option<Attempt> {
        let mut lines = text.strip_prefix(HEADER)?.strip_prefix('\n')?.lines();
        let words: Vec<&str> = lines.next()?.split(' ').collect();
        let ["attempt", exam, seed, limit_s, started, ended] = words[..] else { return None };
        let mut attempt = Attempt {
            exam: exam.into(),
            seed: seed.parse().ok()?,
            limit_s: limit_s.parse().ok()?,
            started_ms: started.parse().ok(),
            ended_ms: ended.parse().ok(),
            ..Attempt::default()
        };
        let gradings: Vec<TaskAttempt> = lines.clone().filter_map(parse_grading).collect();
        for line in lines {
            let limit = if line.starts_with("check ") { 4 } else { 5 };
            match line.splitn(limit, ' ').collect::<Vec<_>>()[..] {
                ["task", id, flagged, open, session] => {
                    if open == "1" {
                        attempt.open_task = Some(id.into());
                    }
                    attempt.tasks.push(TaskAttempt {
                        id: id.into(),
                        is_flagged: flagged == "1",
                        session: (session != "-").then(|| session.into()),
                        ..gradings.iter().find(|task| task.id == id).cloned().unwrap_or_default()
                    });
                }
                ["check", at_start, met, reason] => {
                    attempt.tasks.last_mut()?.checks.push(GoalState {
                        was_met_at_start: at_start == "1",
                        is_met: met == "1",
                        reason: reason.into(),
                    })
                }
                _ => {}
            }
        }
        Some(attempt)
    }
}

fn format_optional(value: Option<impl Display>) -> String {
    value.map_or("-".into(), |value| value.to_string())
}

fn format_grading(task: &TaskAttempt) -> String {
    let TaskAttempt { id, weight, graded_us, .. } = task;
    let variant = format_optional(task.version.map(|version| version.variant));
    let hash = format_optional(task.version.map(|version| version.hash));
    let kept = format_optional(task.kept_points);
    let inputs = format_optional(task.inputs.map(|inputs| inputs.0));
    let settling = u8::from(task.is_settling);
    format!("graded {id} {variant} {hash} {weight} {kept} {inputs} {graded_us} {settling}\n")
}

/// A task with only the fields of its `graded` line.
fn parse_grading(line: &str) -> Option<TaskAttempt> {
    let words: Vec<&str> = line.strip_prefix("graded ")?.split(' ').collect();
    let [id, variant, hash, weight, kept, inputs, graded_us, settling, ..] = words[..] else {
        return None;
    };
    let version = variant.parse().ok().zip(hash.parse().ok());
    Some(TaskAttempt {
        id: id.into(),
        version: version.map(|(variant, hash)| TaskVersion { variant, hash }),
        weight: weight.parse().ok()?,
        kept_points: kept.parse().ok(),
        inputs: inputs.parse().ok().map(InputsHash),
        graded_us: graded_us.parse().ok()?,
        is_settling: settling == "1",
        ..TaskAttempt::default()
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Scenario, Task};

    fn exam(tasks: &[(&str, u8)]) -> Exam {
        let task = |(id, weight): &(&str, u8)| Task {
            drill: Some(format!("{id}-drill")),
            scenario: Scenario { id: (*id).into(), variants: 5, ..Scenario::default() },
            weight: *weight,
        };
        Exam { tasks: tasks.iter().map(task).collect(), ..Exam::default() }
    }

    fn solve(attempt: &mut Attempt, id: &str) {
        let check = GoalState { was_met_at_start: false, is_met: true, reason: "a b".into() };
        attempt.task_mut(id).unwrap().checks = vec![check];
    }

    #[test]
    fn the_clock_stops_at_the_limit_and_at_the_end() {
        let mut attempt = Attempt { limit_s: 60, ..Attempt::default() };
        assert_eq!(attempt.remaining_s(9_000), 60);
        attempt.started_ms = Some(1_000);
        let remaining = [0, 9_000, 999_000].map(|now_ms| attempt.remaining_s(now_ms));
        assert_eq!(remaining, [60, 52, 0]);
        attempt.ended_ms = Some(11_000);
        assert_eq!(attempt.elapsed_s(999_000), 10);
    }

    #[test]
    fn two_copies_merge_by_task() {
        let base = Attempt::new(&exam(&[("a", 60), ("b", 40)]), 1);
        let [mut one, mut other] = [base.clone(), base.clone()];
        solve(&mut one, "a");
        solve(&mut other, "b");
        other.task_mut("a").unwrap().is_flagged = true;
        let merged = one.clone().merged_with(other.clone());
        assert_eq!(merged.score(), 100);
        let mut reset = merged.clone();
        reset.task_mut("a").unwrap().reset();
        assert_eq!(merged.clone().merged_with(reset).score(), 100, "earned points only grow");
        other.started_ms = Some(5);
        assert_eq!(one.merged_with(other).score(), 40);
    }

    #[test]
    fn the_drills_of_unsolved_tasks_are_missed() {
        let exam = exam(&[("a", 60), ("b", 40)]);
        let mut attempt = Attempt::new(&exam, 1);
        solve(&mut attempt, "a");
        assert_eq!(attempt.missed_drills(&exam), ["b-drill"]);
    }

    #[test]
    fn points_survive_a_smaller_weight_and_the_removal_of_their_task() {
        let mut attempt = Attempt::new(&exam(&[("a", 30), ("b", 20), ("c", 50)]), 1);
        solve(&mut attempt, "a");
        solve(&mut attempt, "b");
        let updated = attempt.with_tasks_of(&exam(&[("d", 95), ("b", 5)]));
        assert_eq!((updated.score(), updated.tasks.len()), (50, 3));
    }

    #[test]
    fn an_attempt_survives_storage_and_no_truncation_panics() {
        let mut attempt = Attempt::new(&exam(&[("a", 60), ("b", 40)]), 7);
        attempt.exam = "cka".into();
        attempt.started_ms = Some(5);
        attempt.open_task = Some("b".into());
        solve(&mut attempt, "b");
        let task = attempt.task_mut("b").unwrap();
        task.is_flagged = true;
        task.session = Some("s=1.abc".into());
        task.version = Some(TaskVersion { variant: 3, hash: 9 });
        task.kept_points = Some(4);
        task.inputs = Some(InputsHash::default().then(1, "ls"));
        task.graded_us = 8;
        task.is_settling = true;
        let text = attempt.to_text();
        assert_eq!(Attempt::parse(&text), Some(attempt));
        assert!((0..HEADER.len()).all(|end| Attempt::parse(&text[..end]).is_none()));
        let parsed = (0..text.len()).filter_map(|end| Attempt::parse(&text[..end]));
        assert!(parsed.into_iter().all(|attempt| attempt.tasks.len() <= 2));
    }
}
