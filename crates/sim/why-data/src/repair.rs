//! Repairs before and after their trial, and how `lab why` waits for that.

use host_query::Trial;
use primitives::Sentence;
use serde::{Deserialize, Serialize};
use timeline::facts::HostId;

/// The commands that undo the cause. The lab never runs them unasked.
#[derive(Clone, Debug, PartialEq)]
pub struct Repair {
    /// For the console at which the user is.
    pub commands: Vec<String>,
    /// The failed command, corrected if the mistake is in it.
    pub retry: Option<String>,
    /// What it has cost in its trial.
    pub destroys: Option<Sentence>,
}

/// A repair that has not been tried yet, and must not be shown.
#[derive(Clone, Debug, PartialEq)]
pub struct Proposal {
    pub repair: Repair,
    pub trial: Trial,
    /// The machines on which it starts a server.
    pub restarted: Vec<HostId>,
    /// The faults that it is meant to end.
    pub faults: Vec<Sentence>,
    /// The command had succeeded, but has not found what it asked for.
    pub needs_result: bool,
    /// If a member ends, that is the effect of the user's own command.
    pub may_end_member: bool,
}

/// A call of `lab why`.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Inquiry {
    /// They begin with `why`.
    pub words: Vec<String>,
    /// This and the following are encoded.
    pub facts: Vec<u8>,
    pub inspections: Vec<Vec<u8>>,
    /// That of the trial which the first answer has asked for.
    pub report: Option<Vec<u8>>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Answer {
    /// The output, or the usage in one line.
    Done(Result<String, String>),
    /// Ask again, with its report.
    Needs(Trial),
}
