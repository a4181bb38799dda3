//! One attempt at an exam: its clock, the state of each task, and the score.
//!
//! The page keeps it in the browser's storage as text, so that an exam survives a reload:
//!
//! ```text
//! etcd-lab exam 1
//! attempt EXAM SEED LIMIT_S STARTED_MS ENDED_MS
//! task ID FLAGGED OPEN SESSION
//! check MET_AT_START MET REASON
//! ```
//!
//! Flags are `0` or `1`, a missing value is `-`, and a check belongs to the task above it.

use host_query::GoalView;

use crate::Exam;

const HEADER: &str = "etcd-lab exam 1";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Attempt {
    pub exam: String,
    pub seed: u64,
    pub limit_s: u32,
    /// Wall-clock times, in milliseconds since 1970.
    pub started_ms: Option<u64>,
    pub ended_ms: Option<u64>,
    /// The index of the task that was open last.
    pub open_task: usize,
    /// In the exam's order.
    pub tasks: Vec<TaskAttempt>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TaskAttempt {
    pub id: String,
    pub is_flagged: bool,
    /// The task's session as the fragment of a link, once the candidate has entered a command.
    pub session: Option<String>,
    /// Empty until the task has been opened.
    pub checks: Vec<GoalState>,
}

/// The latest state of one goal.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GoalState {
    /// Such a check guards against damage, and earns no points.
    pub was_met_at_start: bool,
    pub is_met: bool,
    pub reason: String,
}

impl TaskAttempt {
    /// The first call also records which goals are met from the start.
    pub fn record(&mut self, goals: &[GoalView]) {
        let check = |(at, goal): (usize, &GoalView)| GoalState {
            was_met_at_start: self.checks.get(at).map_or(goal.met, |it| it.was_met_at_start),
            is_met: goal.met,
            reason: goal.reason.replace(['\n', '\r'], " "),
        };
        self.checks = goals.iter().enumerate().map(check).collect();
    }

    pub fn is_solved(&self) -> bool {
        !self.checks.is_empty() && self.checks.iter().all(|check| check.is_met)
    }

    /// The points earned out of `weight`, rounded down. The checks that were unmet at the start
    /// share the weight equally, and breaking any other check costs one such share.
    pub fn points(&self, weight: u8) -> u32 {
        let required = self.checks.iter().filter(|check| !check.was_met_at_start).count();
        let missed = self.checks.iter().filter(|check| !check.is_met).count();
        let earned = usize::from(weight) * required.saturating_sub(missed);
        earned.checked_div(required).unwrap_or(0) as u32
    }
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
    pub fn with_tasks_of(self, exam: &Exam) -> Attempt {
        let task = |id: &String| {
            let stored = self.tasks.iter().find(|task| task.id == *id).cloned();
            stored.unwrap_or_else(|| TaskAttempt { id: id.clone(), ..TaskAttempt::default() })
        };
        let tasks: Vec<_> = exam.tasks.iter().map(|it| task(&it.scenario.id)).collect();
        Attempt { open_task: self.open_task.min(tasks.len().saturating_sub(1)), tasks, ..self }
    }

    pub fn is_running(&self) -> bool {
        self.started_ms.is_some() && self.ended_ms.is_none()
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

    /// The score in percent, since an exam's weights add up to 100.
    pub fn score(&self, exam: &Exam) -> u32 {
        self.tasks.iter().zip(&exam.tasks).map(|(attempt, task)| attempt.points(task.weight)).sum()
    }

    pub fn to_text(&self) -> String {
        let time = |time_ms: Option<u64>| time_ms.map_or("-".into(), |it| it.to_string());
        let (started, ended) = (time(self.started_ms), time(self.ended_ms));
        let Attempt { exam, seed, limit_s, .. } = self;
        let mut text = format!("{HEADER}\nattempt {exam} {seed} {limit_s} {started} {ended}\n");
        for (at, task) in self.tasks.iter().enumerate() {
            let (flagged, open) = (u8::from(task.is_flagged), u8::from(at == self.open_task));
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
        for line in lines {
            let limit = if line.starts_with("check ") { 4 } else { 5 };
            match line.splitn(limit, ' ').collect::<Vec<_>>()[..] {
                ["task", id, flagged, open, session] => {
                    if open == "1" {
                        attempt.open_task = attempt.tasks.len();
                    }
                    attempt.tasks.push(TaskAttempt {
                        id: id.into(),
                        is_flagged: flagged == "1",
                        session: (session != "-").then(|| session.into()),
                        checks: Vec::new(),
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

#[cfg(test)]
mod tests {
    use super::*;

    /// A task whose goals were first in one state and then in another.
    fn task(start: &[bool], end: &[bool]) -> TaskAttempt {
        let mut task = TaskAttempt { id: "backup".into(), ..TaskAttempt::default() };
        for state in [start, end] {
            let goal =
                |met: &bool| GoalView { met: *met, reason: "a\nb c".into(), text: String::new() };
            task.record(&state.iter().map(goal).collect::<Vec<_>>());
        }
        task
    }

    #[test]
    fn only_checks_that_were_unmet_earn_points_and_damage_costs_points() {
        let start = [false, false, true];
        assert_eq!(task(&start, &start).points(10), 0);
        assert_eq!(task(&start, &[true, false, true]).points(10), 5);
        assert_eq!(task(&start, &[true, true, true]).points(10), 10);
        assert_eq!(task(&start, &[true, true, false]).points(10), 5);
        assert_eq!(task(&start, &[false, false, false]).points(10), 0);
        assert_eq!(TaskAttempt::default().points(10), 0);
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
    fn an_attempt_survives_storage_and_no_truncation_panics() {
        let session = Some("s=1.abc".into());
        let second =
            TaskAttempt { is_flagged: true, session, ..task(&[false, true], &[true, false]) };
        let attempt = Attempt {
            exam: "cka".into(),
            seed: 7,
            limit_s: 3600,
            started_ms: Some(5),
            ended_ms: None,
            open_task: 1,
            tasks: vec![task(&[], &[]), second],
        };
        let text = attempt.to_text();
        assert_eq!(Attempt::parse(&text), Some(attempt));
        assert!((0..HEADER.len()).all(|end| Attempt::parse(&text[..end]).is_none()));
        let parsed = (0..text.len()).filter_map(|end| Attempt::parse(&text[..end]));
        assert!(parsed.into_iter().all(|attempt| attempt.tasks.len() <= 2));
    }
}
