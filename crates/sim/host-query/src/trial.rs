//! A trial: lines that are entered on a copy of a session, and what came of them.

use primitives::Micros;
use serde::{Deserialize, Serialize};
use store_report::KeyReply;

/// After a line that does not meet its expectation, only the surveys follow.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Trial {
    pub steps: Vec<TrialStep>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum TrialStep {
    Line(TrialLine),
    /// Adds a [`Survey`] to the report.
    Survey,
}

/// A command that is running in the line's terminal is interrupted first.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct TrialLine {
    /// The machine on which root enters it, in a new terminal. `None` for the terminal of the user's
    /// latest line, with its login and its variables.
    pub machine: Option<String>,
    pub text: String,
    pub expectation: Expectation,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Expectation {
    Anything,
    Success,
    /// It has not failed after a while, but may still be running, as a server or a watch does.
    NoFailure,
    /// It succeeds, or ends as the same line did before. Until then it is repeated, for this long.
    NoWorse {
        patience_s: u32,
    },
}

/// The default is the report of a trial that did not take place, or was cancelled.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct TrialReport {
    /// One for each line that was entered.
    pub outcomes: Vec<LineOutcome>,
    pub surveys: Vec<Survey>,
    /// The line that did not meet its expectation.
    pub failed: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LineOutcome {
    pub text: String,
    pub began_us: Micros,
    /// `None` if it did not end.
    pub code: Option<i32>,
    /// Of its output.
    pub last_line: String,
}

/// The state of the copy.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Survey {
    /// The encoded facts, with the machines' inspections.
    pub facts: Vec<u8>,
    /// By member: its keys without their values, if it runs.
    pub stores: Vec<Option<KeyReply>>,
}
