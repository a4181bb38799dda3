//! The overview of a run that the timeline draws: its leaders, elections and faults.

use primitives::Micros;
use serde::{Deserialize, Serialize};
use session_input::StepTarget;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Query {
    /// Answered with an [`Overview`].
    All,
    /// Answered with an `Option<Micros>`: the last time before the present at which a forward step
    /// of this kind would have ended.
    PreviousStep(StepTarget),
}

/// A run up to the present, oldest first. A very eventful run loses its oldest entries.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Overview {
    /// With several clusters, those of the first member's cluster.
    pub spans: Vec<LeaderSpan>,
    pub marks: Vec<Mark>,
}

/// A period with one leader or none. It lasts until the next span begins.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LeaderSpan {
    pub from_us: Micros,
    /// Empty while there is no leader.
    pub leader: String,
    /// The leader's term, or 0 without a leader.
    pub term: u64,
    /// Whether the leader runs and reaches a quorum.
    pub has_quorum: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    pub at_us: Micros,
    pub kind: MarkKind,
    /// The line of the event log, such as `m1 becomes leader of term 2`.
    pub text: primitives::Sentence,
}

/// In ascending order of importance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum MarkKind {
    /// A member started or resumed, or a partition was healed.
    Repair,
    Election,
    Fault,
    Violation,
}
