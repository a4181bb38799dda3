//! A candidate's work on one exam task, and the rules for which observations of its cluster count.
//!
//! Several tabs, and several versions of the site, may show the same task. Its points fall only
//! through the candidate's own later inputs to it, or through a reset.

use host_query::GoalView;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TaskAttempt {
    pub id: String,
    pub is_flagged: bool,
    /// The task's session as the fragment of a link, once the candidate has entered a command.
    pub session: Option<String>,
    /// Empty until the task has been opened.
    pub checks: Vec<GoalState>,
    /// The task as it was graded. Older attempts do not record it.
    pub version: Option<TaskVersion>,
    /// Its share of the exam, or 0 in an older attempt.
    pub weight: u8,
    /// The points that it had when an update changed it. They stay.
    pub kept_points: Option<u8>,
    /// The inputs that were graded. `None` without a session, and in an older attempt.
    pub(crate) inputs: Option<InputsHash>,
    /// The virtual time at which they were graded.
    pub(crate) graded_us: u64,
    /// The cluster is still reacting to the last input, so the checks are not final.
    pub is_settling: bool,
}

/// The latest state of one goal.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GoalState {
    /// Such a check guards against damage, and earns no points.
    pub was_met_at_start: bool,
    pub is_met: bool,
    pub reason: String,
}

/// Identifies what a task asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TaskVersion {
    pub variant: usize,
    /// A hash of its set-up and its checks.
    pub hash: u32,
}

impl TaskVersion {
    pub fn of(lesson: &lesson_data::Lesson, variant: usize) -> TaskVersion {
        let goals = lesson.steps.iter().flat_map(|step| &step.step.goals);
        let texts = lesson.start.iter().chain(goals.map(|goal| &goal.check));
        TaskVersion { variant, hash: texts.fold(0, |hash, text| extend_hash(hash, text)) }
    }
}

/// Identifies a sequence of the candidate's inputs. The default is the empty one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct InputsHash(pub(crate) u32);

impl InputsHash {
    /// The sequence with one more input.
    #[must_use]
    pub fn then(self, time_us: u64, command: &str) -> InputsHash {
        InputsHash(extend_hash(self.0, &format!("{time_us} {command}")).max(1))
    }
}

/// Continues an FNV-1a hash with a line.
fn extend_hash(hash: u32, text: &str) -> u32 {
    let bytes = text.bytes().chain([b'\n']);
    primitives::extend_fnv1a_32(hash ^ primitives::FNV1A_32_BASIS, bytes)
}

/// A tab's cluster for a task, at one moment.
pub struct Observation<'a> {
    pub version: TaskVersion,
    pub inputs: InputsHash,
    /// Every sequence of inputs that the tab's session has gone through, on any branch.
    pub history: &'a [InputsHash],
    /// The inputs of the same session's previous observation.
    pub previous_inputs: Option<InputsHash>,
    /// `None` right after an input, until the goals are checked again.
    pub goals: Option<&'a [GoalView]>,
    pub time_us: u64,
    /// The last command has ended, and either all goals are met or the time to settle has passed.
    pub is_settled: bool,
    /// The exam has ended, so new inputs do not count.
    pub is_over: bool,
    /// Encodes the session.
    pub recording: &'a dyn Fn() -> String,
}

/// The consequence of an observation for the tab.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    Current,
    /// The task has newer work from another tab, which this one should replay.
    Outdated,
    /// An update has changed the task, and its points are now [`TaskAttempt::kept_points`].
    Changed,
}

impl TaskAttempt {
    pub fn is_solved(&self) -> bool {
        !self.checks.is_empty() && self.checks.iter().all(|check| check.is_met)
    }

    /// The points earned, rounded down. The checks that were unmet at the start share the weight
    /// equally, and breaking any other check costs one such share.
    pub fn points(&self) -> u8 {
        self.points_of_checks().max(self.kept_points.unwrap_or(0))
    }

    /// The most points that it can have.
    pub fn maximum(&self) -> u8 {
        self.weight.max(self.points())
    }

    fn points_of_checks(&self) -> u8 {
        if self.is_solved() {
            return self.weight;
        }
        let required = self.checks.iter().filter(|check| !check.was_met_at_start).count();
        let missed = self.checks.iter().filter(|check| !check.is_met).count();
        let earned = usize::from(self.weight) * required.saturating_sub(missed);
        earned.checked_div(required).unwrap_or(0) as u8
    }

    /// The first call also records which goals are met from the start.
    pub(crate) fn record_goals(&mut self, goals: &[GoalView]) {
        let before = Some(&self.checks).filter(|checks| checks.len() == goals.len());
        let check = |(at, goal): (usize, &GoalView)| GoalState {
            was_met_at_start: before.map_or(goal.met, |checks| checks[at].was_met_at_start),
            is_met: goal.met,
            reason: goal.reason.replace(['\n', '\r'], " "),
        };
        self.checks = goals.iter().enumerate().map(check).collect();
    }

    fn points_with(&self, goals: &[GoalView]) -> u8 {
        let mut task = TaskAttempt { session: None, ..self.clone() };
        task.record_goals(goals);
        task.points_of_checks()
    }

    pub(crate) fn keep_points(&mut self) {
        self.kept_points = Some(self.points());
    }

    /// Discards the candidate's work and its points.
    pub fn reset(&mut self) {
        self.discard_session();
        self.kept_points = None;
    }

    /// Discards a recording that cannot be replayed. Its points stay.
    pub fn discard_session(&mut self) {
        self.keep_points();
        self.session = None;
        self.inputs = None;
        self.checks.clear();
        self.is_settling = false;
    }

    /// Records an observation, if it counts.
    pub fn observe(&mut self, seen: &Observation<'_>) -> Verdict {
        let graded = match self.session {
            Some(_) => self.inputs.unwrap_or(seen.inputs),
            None => InputsHash::default(),
        };
        let gains = seen.goals.is_some_and(|it| self.points_with(it) > self.points_of_checks());
        let has_new_input = graded != seen.inputs;
        if has_new_input {
            let is_superseded = seen.previous_inputs == Some(seen.inputs);
            let continues = graded == InputsHash::default() || seen.history.contains(&graded);
            // Of two tabs that went different ways, the one with more points wins.
            if is_superseded || !(continues || gains && !seen.is_over) {
                return Verdict::Outdated;
            }
            if seen.is_over {
                return Verdict::Current;
            }
        }
        let is_first = seen.previous_inputs.is_none();
        let is_other_version = self.version.is_some_and(|it| it != seen.version);
        // Final checks come out worse only if the goals or the simulation have changed.
        let replays_worse = !has_new_input
            && !self.is_settling
            && seen.goals.is_some_and(|goals| self.points_with(goals) < self.points_of_checks());
        let is_changed = self.session.is_some()
            && (is_other_version && (is_first || has_new_input) || is_first && replays_worse);
        if is_changed {
            self.keep_points();
        }
        if is_first || has_new_input {
            self.version = Some(seen.version);
        }
        if seen.inputs == InputsHash::default() {
            if has_new_input || is_other_version && is_first {
                (self.session, self.inputs, self.is_settling) = (None, None, false);
                self.checks.clear();
            }
            seen.goals.filter(|_| self.checks.is_empty()).inspect(|it| self.record_goals(it));
        } else {
            self.inputs = Some(seen.inputs);
            self.is_settling |= has_new_input;
            let is_later = self.is_settling && seen.time_us >= self.graded_us;
            if has_new_input || is_later || is_changed || gains && !seen.is_over {
                seen.goals.inspect(|goals| self.record_goals(goals));
                self.graded_us = seen.time_us;
                self.is_settling &= !seen.is_settled;
                self.session = Some((seen.recording)());
            }
        }
        if is_changed { Verdict::Changed } else { Verdict::Current }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const VERSION: TaskVersion = TaskVersion { variant: 0, hash: 1 };

    fn goals(met: &[bool]) -> Vec<GoalView> {
        met.iter().map(|met| GoalView { met: *met, ..GoalView::default() }).collect()
    }

    /// A tab's session, which begins with two unmet goals.
    struct Tab {
        version: TaskVersion,
        history: Vec<InputsHash>,
        previous_inputs: Option<InputsHash>,
        time_us: u64,
    }

    impl Tab {
        fn open(task: &mut TaskAttempt) -> Tab {
            let mut tab =
                Tab { version: VERSION, history: Vec::new(), previous_inputs: None, time_us: 0 };
            tab.observe(task, &[false, false], true);
            tab
        }

        fn enter(&mut self, command: &str) -> &mut Tab {
            let last = self.history.last().copied().unwrap_or_default();
            self.history.push(last.then(self.time_us, command));
            self
        }

        fn observe(&mut self, task: &mut TaskAttempt, met: &[bool], is_settled: bool) -> Verdict {
            self.time_us += 1;
            let inputs = self.history.last().copied().unwrap_or_default();
            task.observe(&Observation {
                version: self.version,
                inputs,
                history: &self.history,
                previous_inputs: self.previous_inputs.replace(inputs),
                goals: Some(&goals(met)),
                time_us: self.time_us,
                is_settled,
                is_over: false,
                recording: &|| "recording".into(),
            })
        }
    }

    fn new_task() -> TaskAttempt {
        TaskAttempt { weight: 10, ..TaskAttempt::default() }
    }

    #[test]
    fn only_checks_that_were_unmet_earn_points_and_damage_costs_points() {
        let points = |end: &[bool]| {
            let mut task = new_task();
            task.record_goals(&goals(&[false, false, true]));
            task.record_goals(&goals(end));
            task.points()
        };
        assert_eq!(points(&[false, false, true]), 0);
        assert_eq!(points(&[true, false, true]), 5);
        assert_eq!(points(&[true, true, true]), 10);
        assert_eq!(points(&[true, true, false]), 5);
        assert_eq!(points(&[false, false, false]), 0);
        assert_eq!(new_task().points(), 0);
    }

    #[test]
    fn points_fall_while_settling_or_after_a_command_but_not_with_time() {
        let mut task = new_task();
        let mut tab = Tab::open(&mut task);
        tab.enter("fix").observe(&mut task, &[true, true], false);
        tab.observe(&mut task, &[true, false], true);
        assert_eq!((task.points(), task.is_settling), (5, false));
        tab.observe(&mut task, &[false, false], true);
        assert_eq!(task.points(), 5);
        tab.enter("break").observe(&mut task, &[false, false], true);
        assert_eq!(task.points(), 0);
    }

    #[test]
    fn an_older_tab_is_outdated_unless_it_earns_more() {
        let mut task = new_task();
        let mut tabs = [(); 3].map(|()| Tab::open(&mut task));
        tabs[0].enter("half").observe(&mut task, &[true, false], true);
        assert_eq!(tabs[1].observe(&mut task, &[false, false], true), Verdict::Outdated);
        assert_eq!(tabs[1].enter("ls").observe(&mut task, &[false; 2], true), Verdict::Outdated);
        assert_eq!(task.points(), 5);
        assert_eq!(tabs[2].enter("all").observe(&mut task, &[true; 2], true), Verdict::Current);
        task.reset();
        assert_eq!(tabs[2].observe(&mut task, &[true, true], true), Verdict::Outdated);
        assert_eq!(task.points(), 0);
    }

    #[test]
    fn a_changed_task_keeps_its_points() {
        for hash in [VERSION.hash, 2] {
            let mut task = new_task();
            let mut tab = Tab::open(&mut task);
            tab.enter("fix").observe(&mut task, &[true, true], true);
            tab.previous_inputs = None;
            tab.version.hash = hash;
            assert_eq!(tab.observe(&mut task, &[false; 3], true), Verdict::Changed);
            assert_eq!(tab.enter("ls").observe(&mut task, &[false; 3], true), Verdict::Current);
            assert_eq!(task.points(), 10);
        }
    }
}
