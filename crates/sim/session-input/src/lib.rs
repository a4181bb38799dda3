//! A session as plain data: its options and the user's inputs, which together determine a run.
//!
//! None of these types is a stored format; crate `session-format` has those.

mod action;
pub mod editor;
mod log;
pub mod manual;
mod options;
mod parse;

pub use action::{
    Action, DiskFault, ProcessAction, SPEED_PPM_MAX, SPEED_PPM_MIN, Speed, StepTarget,
};
pub use log::{DIRECT_HOST, LineResult, Moment, RecordedInput, SessionInput, SessionLog};
pub use options::{
    DEFAULT_PROFILE, MEMBERS_MAX, MachineOptions, PROFILES, PROFILES_COMPARED, SessionOptions,
};
pub use parse::{MANUAL_VERBS, USAGE as LAB_USAGE, is_live_command, is_question, parse_lab_words};
