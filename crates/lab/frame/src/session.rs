//! The messages that record and replay a session's inputs.
//!
//! The page owns the [`session_input::SessionLog`] of each branch. The conductor knows nothing about branches: it
//! is given a list of inputs and a [`Moment`] in it, and gets there as fast as it can. None of
//! these types is a stored format.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use session_input::{LineResult, Moment, RecordedInput, SessionInput};

use crate::FromLab;
use host_query::Step;
use primitives::Micros;
use world_view::HostView;

/// A request to go to a moment and pause there. Playing on from there applies the remaining inputs
/// at their times, until the user enters a new one.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Seek {
    pub call: u64,
    /// All inputs of the branch, including those after `to`.
    pub inputs: Vec<RecordedInput>,
    pub to: Moment,
    /// The goals of the steps that [`SessionInput::StepBegins`] names, by id.
    pub steps: Vec<(String, Step)>,
}

/// Call ids from this one upwards belong to replayed inputs: it is added to the input's index.
pub const REPLAYED_CALL_MIN: u64 = 1 << 62;

/// The conductor's reports about the session's inputs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Event {
    /// A new input was applied. It replaces any inputs from this index onwards.
    Recorded { index: u32, input: RecordedInput },
    /// An input of a [`Seek`] was applied. Its output follows under the call id for this index.
    /// `terminal` describes the prompt at which it was entered.
    Replayed { index: u32, what: SessionInput, terminal: Box<HostView> },
    /// The command line with this index has ended.
    Finished { index: u32, result: LineResult },
    /// A seek is taking a while. The times are its start and its current position.
    Progress { call: u64, from_us: Micros, now_us: Micros },
    /// A seek has ended, and a frame of its moment was sent just before.
    Arrived(Box<SeekResult>),
    /// A program on a machine trapped. Time stands still until the next seek.
    /// There is no text if the user cancelled the download of its programs.
    Trapped { text: Option<String> },
}

/// The end of a seek.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct SeekResult {
    pub call: u64,
    /// The target, or an earlier moment if the seek was cancelled.
    pub moment: Moment,
    /// The messages that rebuild the terminals from an empty state. The oldest output of a long
    /// session is left out.
    pub transcript: Vec<FromLab>,
    /// The results of all command lines that have ended, by index.
    pub results: BTreeMap<u32, LineResult>,
    /// The lines of all [`FromLab::HiddenLine`]s so far.
    pub hidden_lines: Vec<String>,
}

/// The state of the conductor's checkpoint cache.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckpointReport {
    pub count: u32,
    /// The memory of all checkpoints, counting shared pages once.
    pub bytes: u64,
}
