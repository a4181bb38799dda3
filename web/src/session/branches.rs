//! The session's branches: the input log of each, and the state of a running seek. Pure.
//!
//! Every branch holds its whole log, including the part that it shares with its parent, so a change
//! to one branch cannot affect another.

use super::state::SessionState;
use primitives::Micros;
use session_format::stand_ins::Replacements;
use session_input::{Action, Moment, RecordedInput, SessionInput, SessionLog, SessionOptions};
use std::rc::Rc;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Branch {
    /// The current branch's `end_us` can lag behind the frame; see [`SessionState::end_us`].
    pub(crate) log: Rc<SessionLog>,
    /// The branch that this one left, and where. The first branch has none.
    pub(crate) origin: Option<(usize, Moment)>,
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Branches {
    pub(crate) all: Vec<Branch>,
    /// The index of the branch that the conductor runs.
    pub(crate) current: usize,
    /// The number of its inputs that have been applied.
    pub(crate) applied: u32,
    /// The first command whose replay did not give the recorded result, by index.
    pub(crate) diverged_at: Option<u32>,
    /// Hidden lines have been replaced since the last seek, so the conductor has run other inputs.
    pub(crate) is_rewritten: bool,
    /// The entries that had a hidden line in plain sight. Each enters the log only after that seek.
    pub(crate) revealing_entries: Vec<String>,
}

/// A seek that the conductor is working on.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct PendingSeek {
    pub(crate) call: u64,
    pub(crate) target: SeekTarget,
    /// The number of inputs that were sent with it.
    pub(crate) inputs_sent: usize,
    /// Where the replay began and where it is now, once it is taking a while.
    pub(crate) progress: Option<(Micros, Micros)>,
}

/// The destination of a seek.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SeekTarget {
    pub(crate) branch: usize,
    pub(crate) moment: Moment,
    /// Time runs on after the arrival.
    pub(crate) plays: bool,
}

#[derive(Clone, Debug)]
pub(crate) enum BranchEvent {
    SeekStarted(PendingSeek),
    Add(Branch),
    /// Removes the newest branch, unless it is the current one.
    DropNewest,
    /// Ends the current branch at this moment, unless another branch leaves it later.
    Cut(Moment),
}

impl Branches {
    pub(crate) fn new(options: &SessionOptions) -> Branches {
        Branches::from_log(SessionLog { options: options.clone(), ..SessionLog::default() })
    }

    pub(crate) fn from_log(log: SessionLog) -> Branches {
        let all = vec![Branch { log: Rc::new(log), origin: None }];
        Branches {
            all,
            current: 0,
            applied: 0,
            diverged_at: None,
            is_rewritten: false,
            revealing_entries: Vec::new(),
        }
    }

    pub(crate) fn log(&self) -> &SessionLog {
        &self.all[self.current].log
    }

    fn log_mut(&mut self) -> &mut SessionLog {
        Rc::make_mut(&mut self.all[self.current].log)
    }

    /// The inputs of the current branch that have been applied.
    pub(crate) fn applied_inputs(&self) -> &[RecordedInput] {
        let inputs = &self.log().inputs;
        &inputs[..inputs.len().min(self.applied as usize)]
    }

    fn extend_to(&mut self, time_us: Micros) {
        if time_us > self.log().end_us {
            self.log_mut().end_us = time_us;
        }
    }

    /// A branch that ends at this moment of another.
    pub(crate) fn fork(&self, branch: usize, moment: Moment) -> Branch {
        Branch { log: Rc::new(self.all[branch].log.until(moment)), origin: Some((branch, moment)) }
    }

    /// The id of the step that the applied inputs are in, and whether it has been passed.
    pub(crate) fn current_step(&self) -> Option<(&str, bool)> {
        let mut is_passed = false;
        self.applied_inputs().iter().rev().find_map(|input| {
            is_passed |= input.what == SessionInput::StepPassed;
            let SessionInput::StepBegins { id } = &input.what else { return None };
            Some((id.as_str(), is_passed))
        })
    }

    /// Adds a new input. One in the past starts a branch.
    pub(crate) fn record_input(&mut self, index: u32, input: RecordedInput) {
        let moment = Moment { time_us: input.time_us, inputs: index };
        if moment < self.log().end() {
            self.all.push(self.fork(self.current, moment));
            self.current = self.all.len() - 1;
        }
        self.extend_to(input.time_us);
        self.log_mut().inputs.push(input);
        self.applied = index + 1;
    }

    pub(crate) fn replace_lines(&mut self, replacements: &Replacements) {
        for branch in &mut self.all {
            self.is_rewritten |= replacements.apply_to(Rc::make_mut(&mut branch.log));
        }
    }

    /// A result that contradicts the recorded one does not replace it, so every replay reports it.
    pub(crate) fn record_result(&mut self, index: u32, mut result: session_input::LineResult) {
        if self.log().contradicts(index, &result) {
            self.diverged_at = Some(self.diverged_at.map_or(index, |first| first.min(index)));
            result = session_input::LineResult {
                ended_us: result.ended_us,
                ..self.log().results[&index]
            };
        }
        if self.log().results.get(&index) != Some(&result) {
            self.log_mut().results.insert(index, result);
        }
        self.extend_to(result.ended_us);
    }
}

/// A branch's label: `A`, `B`, …, `Z`, `A2`, ….
pub(crate) fn branch_label(branch: usize) -> String {
    let letter = char::from(b'A' + (branch % 26) as u8);
    match branch / 26 {
        0 => letter.to_string(),
        round => format!("{letter}{}", round + 1),
    }
}

impl SessionState {
    /// The newest time of a branch.
    pub(crate) fn end_us(&self, branch: usize) -> Micros {
        let is_running = branch == self.branches.current && self.seeking.is_none();
        let now_us = if is_running { self.frame.time_us } else { 0 };
        self.branches.all[branch].log.end_us.max(now_us)
    }

    /// A branch's log, up to its newest time.
    pub(crate) fn branch_log(&self, branch: usize) -> SessionLog {
        SessionLog { end_us: self.end_us(branch), ..(*self.branches.all[branch].log).clone() }
    }

    /// A branch that leaves the current one with an action at an earlier time.
    pub(crate) fn fork_with_action(&self, time_us: Micros, action: Action) -> Branch {
        let parent = self.branches.current;
        let mut fork = self.branches.fork(parent, self.branch_log(parent).moment_at(time_us));
        let input = RecordedInput { time_us, what: SessionInput::Act(action) };
        Rc::make_mut(&mut fork.log).inputs.push(input);
        fork
    }

    /// The moment that the page shows.
    pub(crate) fn moment(&self) -> Moment {
        let last_input_us = self.branches.applied_inputs().last().map_or(0, |input| input.time_us);
        Moment { time_us: self.frame.time_us.max(last_input_us), inputs: self.branches.applied }
    }

    /// The target of a seek that comes back to the moment shown.
    pub(crate) fn present(&self) -> SeekTarget {
        SeekTarget {
            branch: self.branches.current,
            moment: self.moment(),
            plays: !self.is_paused(),
        }
    }

    /// Whether the current branch continues after the moment shown.
    pub(crate) fn is_in_the_past(&self) -> bool {
        self.moment() < self.branches.log().end()
    }

    pub(crate) fn reduce_branches(&mut self, event: BranchEvent) {
        let end_us = self.end_us(self.branches.current);
        let branches = Rc::make_mut(&mut self.branches);
        branches.extend_to(end_us);
        match event {
            BranchEvent::SeekStarted(seeking) => {
                // A command may have printed a replaced line.
                if std::mem::take(&mut branches.is_rewritten) {
                    branches
                        .all
                        .iter_mut()
                        .for_each(|it| Rc::make_mut(&mut it.log).results.clear());
                }
                self.seeking = Some(seeking);
            }
            BranchEvent::Add(branch) => branches.all.push(branch),
            BranchEvent::DropNewest if branches.current + 1 < branches.all.len() => {
                branches.all.pop();
            }
            BranchEvent::DropNewest => {}
            BranchEvent::Cut(moment) => {
                let mut origins = branches.all.iter().filter_map(|branch| branch.origin);
                let own = branches.all[branches.current].origin.map(|(_, at)| at);
                if !origins.any(|(parent, at)| parent == branches.current && at > moment)
                    && own.is_none_or(|at| at <= moment)
                {
                    *branches.log_mut() = branches.log().until(moment);
                }
            }
        }
        self.sync_timeline_branches();
    }
}

/// A recorded session, and the moment at which to open it.
#[derive(Clone)]
pub(crate) struct Recording {
    pub(crate) branches: Branches,
    pub(crate) target: SeekTarget,
}

impl Recording {
    /// One branch, paused at a moment.
    pub(crate) fn at(log: SessionLog, moment: Moment) -> Recording {
        let target = SeekTarget { branch: 0, moment, plays: false };
        Recording { branches: Branches::from_log(log), target }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn recorded_line(time_us: Micros, line: &str) -> RecordedInput {
        RecordedInput {
            time_us,
            what: SessionInput::Exec { host: "client".into(), line: line.into() },
        }
    }

    #[test]
    fn an_input_in_the_past_starts_a_branch_and_leaves_its_parent_unchanged() {
        let mut branches = Branches::new(&SessionOptions::default());
        branches.record_input(0, recorded_line(10, "a"));
        branches.record_input(1, recorded_line(20, "b"));
        let parent = branches.all.clone();
        assert_eq!(parent.len(), 1);
        branches.record_input(1, recorded_line(15, "c"));
        assert_eq!((branches.current, &branches.all[..1]), (1, &parent[..]));
        assert_eq!(branches.log().inputs, [recorded_line(10, "a"), recorded_line(15, "c")]);
        assert_eq!(branches.all[1].origin, Some((0, Moment { time_us: 15, inputs: 1 })));
    }

    #[test]
    fn the_first_command_with_another_result_is_named() {
        let mut branches = Branches::new(&SessionOptions::default());
        let result = |code| session_input::LineResult { code, ..Default::default() };
        (0..3).for_each(|index| branches.record_result(index, result(0)));
        branches.record_result(0, result(0));
        assert_eq!(branches.diverged_at, None);
        branches.record_result(2, result(1));
        branches.record_result(1, result(1));
        assert_eq!(branches.diverged_at, Some(1));
        assert_eq!(branches.log().results[&1], result(0), "the recorded result stays");
    }
}
