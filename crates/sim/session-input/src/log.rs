//! The input log: a session's timed inputs, and the results of its command lines.

use std::collections::BTreeMap;

use bytes::Bytes;
use primitives::Micros;
use serde::{Deserialize, Serialize};

use crate::manual::Command;
use crate::{Action, SessionOptions};

/// Everything that determines a run up to `end_us`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct SessionLog {
    pub options: SessionOptions,
    /// In the order in which they were applied.
    pub inputs: Vec<RecordedInput>,
    /// The results of the finished command lines, by index in `inputs`.
    pub results: BTreeMap<u32, LineResult>,
    pub end_us: Micros,
}

impl SessionLog {
    /// The newest moment, after all inputs.
    pub fn end(&self) -> Moment {
        Moment { time_us: self.end_us, inputs: self.inputs.len() as u32 }
    }

    /// The moment at that time, before any input of the same instant. From the end onwards, all
    /// inputs have been applied.
    pub fn moment_at(&self, time_us: Micros) -> Moment {
        let inputs = if time_us < self.end_us {
            self.inputs.partition_point(|input| input.time_us < time_us)
        } else {
            self.inputs.len()
        };
        Moment { time_us, inputs: inputs as u32 }
    }

    /// The moment just before the input with this index.
    pub fn moment_before(&self, index: u32) -> Option<Moment> {
        let input = self.inputs.get(index as usize)?;
        Some(Moment { time_us: input.time_us, inputs: index })
    }

    /// The part of the log up to `moment`.
    #[must_use]
    pub fn until(&self, moment: Moment) -> SessionLog {
        let has_ended = |(index, result): &(&u32, &LineResult)| {
            **index < moment.inputs && result.ended_us <= moment.time_us
        };
        SessionLog {
            options: self.options.clone(),
            inputs: self.inputs.iter().take(moment.inputs as usize).cloned().collect(),
            results: self.results.iter().filter(has_ended).map(|(i, r)| (*i, *r)).collect(),
            end_us: moment.time_us,
        }
    }

    /// Whether a command line's result contradicts the recorded one.
    pub fn contradicts(&self, index: u32, result: &LineResult) -> bool {
        let recorded = self.results.get(&index);
        recorded.is_some_and(|it| (it.code, it.output_hash) != (result.code, result.output_hash))
    }
}

/// A point in a run. Several inputs can share an instant, so the time alone does not identify one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Moment {
    /// Everything up to and including this instant has happened.
    pub time_us: Micros,
    /// The number of inputs that have been applied.
    pub inputs: u32,
}

/// A user input and the virtual time at which it was applied.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RecordedInput {
    pub time_us: Micros,
    pub what: SessionInput,
}

/// User inputs. Actions on time are excluded, because no actor can observe them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum SessionInput {
    Act(Action),
    Exec {
        host: String,
        line: String,
    },
    Interrupt {
        host: String,
    },
    EndOfInput {
        host: String,
    },
    Edited {
        host: String,
        edit: u64,
        text: Option<String>,
    },
    Editor {
        host: String,
        edit: u64,
        request: crate::editor::Request,
    },
    /// A scene's set-up script, run on the first machine.
    Opening {
        script: String,
    },
    /// A line of a lesson's or a drill's set-up, which the terminal does not show.
    HiddenExec {
        host: String,
        line: String,
    },
    /// A file from the user's computer, written to the terminal's working directory. The content is
    /// `None` if it was left out of a link or a session file.
    Upload {
        host: String,
        name: String,
        content: Option<Bytes>,
    },
    /// The lesson step or drill with this id begins. No actor can observe it.
    StepBegins {
        id: String,
    },
    /// The current step's goals were met. No actor can observe it.
    StepPassed,
    /// Ctrl-Z.
    Suspend {
        host: String,
    },
    /// A command of manual mode that the terminal does not show, such as a move on the board.
    Manual(Command),
    /// Such a command from a menu of the diagram. The terminal shows it.
    Intervention(Command),
}

/// The host of a put or get that is sent without a shell, so that the story need not download one.
/// No machine can have this name.
pub const DIRECT_HOST: &str = "(direct)";

impl SessionInput {
    /// Ctrl-Z.
    pub fn suspend(host: String) -> SessionInput {
        SessionInput::Suspend { host }
    }

    /// A line of a set-up. A command of manual mode is played without a shell.
    pub fn setup(host: String, line: String) -> SessionInput {
        match Command::parse_line(&line) {
            Ok(command) => SessionInput::Manual(command),
            Err(_) => SessionInput::HiddenExec { host, line },
        }
    }

    /// The equivalent command line, for inputs that have one.
    pub fn command(&self) -> Option<String> {
        match self {
            SessionInput::Manual(command) | SessionInput::Intervention(command) => {
                Some(command.to_string())
            }
            SessionInput::Act(action) => Some(action.as_command()),
            SessionInput::Exec { line, .. } | SessionInput::HiddenExec { line, .. } => {
                Some(line.clone())
            }
            SessionInput::Opening { script } => Some(script.clone()),
            _ => None,
        }
    }

    /// The terminal that receives the input, if it goes to one.
    pub fn host(&self) -> Option<&str> {
        match self {
            SessionInput::Exec { host, .. }
            | SessionInput::Interrupt { host }
            | SessionInput::Suspend { host }
            | SessionInput::EndOfInput { host }
            | SessionInput::Edited { host, .. }
            | SessionInput::Editor { host, .. }
            | SessionInput::HiddenExec { host, .. }
            | SessionInput::Upload { host, .. } => Some(host),
            SessionInput::Opening { .. } | SessionInput::Manual(_) => Some("client"),
            SessionInput::Intervention(_) => Some(DIRECT_HOST),
            SessionInput::Act(_) | SessionInput::StepBegins { .. } | SessionInput::StepPassed => {
                None
            }
        }
    }
}

/// How a command line ended, so that a later build can tell whether it still gives the same answer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineResult {
    pub code: i32,
    pub output_hash: u16,
    /// Stored formats omit it; it is 0 until the line has been replayed.
    pub ended_us: Micros,
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sample_log() -> SessionLog {
        let heal = |time_us| RecordedInput { time_us, what: SessionInput::Act(Action::Heal) };
        let result = |ended_us| LineResult { ended_us, ..LineResult::default() };
        SessionLog {
            inputs: vec![heal(10), heal(20), heal(20), heal(30)],
            results: [(0, result(15)), (1, result(28))].into(),
            end_us: 30,
            ..SessionLog::default()
        }
    }

    #[test]
    fn a_time_means_before_its_inputs_except_at_the_end() {
        let inputs = [0, 10, 20, 21, 30, 99].map(|time_us| sample_log().moment_at(time_us).inputs);
        assert_eq!(inputs, [0, 0, 1, 3, 4, 4]);
    }

    #[test]
    fn a_prefix_has_no_results_of_lines_that_are_still_running() {
        let prefix = sample_log().until(sample_log().moment_at(25));
        assert_eq!((prefix.inputs.len(), prefix.end_us), (3, 25));
        assert_eq!(prefix.results.keys().collect::<Vec<_>>(), [&0]);
    }
}
