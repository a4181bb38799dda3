//! A session as plain data: its options and the user's inputs, which together determine a run.
//!
//! Crate `lab` re-exports most of these types, so they are stable (`docs/rust-api.md`). None of them
//! is a stored format; crate `session-format` has those.

mod action;
pub mod editor;
mod log;
mod options;
mod parse;

pub use action::{Action, DiskFault, Kind, SPEED_PPM_MAX, SPEED_PPM_MIN, Speed, StepWhat};
pub use log::{LineResult, Log, Moment, Recorded, What};
pub use options::{
    MEMBERS_MAX, MachineOptions, PROFILE_OF_TODAY, PROFILES, PROFILES_COMPARED, SessionOptions,
};
pub use parse::{USAGE as LAB_USAGE, parse_lab_words};
