//! One session of the lab: the world, its hosts, and the pacing of time.
//!
//! [`Lab`] is the session. [`InProcess`] runs it with all members in the caller's process, and crate
//! `lab-wasm` runs it with one worker per member.
//!
//! A run is fully determined by its options and the user's inputs ([`RecordedInput`]),
//! which [`Lab::trace_hash`] verifies.
//!
//! Module `step` runs the steps of lessons. Not in this crate: memory images, branches, links and
//! the fault simulation.
//!
//! # Example
//!
//! With the feature `host`, a session has a console:
//!
//! ```
//! use lab::{InProcess, Lab, SessionOptions};
//!
//! const SECOND_US: u64 = 1_000_000;
//!
//! let mut run = InProcess::new(Lab::try_new(SessionOptions::default())?);
//! run.run_to_first_leader(10 * SECOND_US)?;
//! assert_eq!(run.exec("etcdctl put name Alice", 20 * SECOND_US), Some((0, "OK\n".into())));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

pub mod answers;
pub mod checkpoints;
mod clients;
mod console_output;
mod consoles;
mod copies;
mod direct_client;
mod editor_texts;
mod in_process;
mod inputs;
mod load;
mod machines;
pub mod manual;
mod pace;
pub mod page_server;
mod script;
mod session;
mod step;
pub mod stepping;
mod trials;
mod typing;

pub use clients::{ClientReport, OpCount, SimulatedClients};
pub use cluster::{
    ActorTrace, Batch, DiskTally, HostAnswer, InjectedBug, LabError, LabErrorKind, MemberAnswer,
    Micros, NetworkOptions, Turn, Window, WorldOptions, run_member,
};
pub use copies::Copier;
pub use frame::{CommandEnd, LoadKind, Measurement};
pub use in_process::InProcess;
pub use inputs::Applied;
pub use load::{
    KEYS as LOAD_KEYS, Load, PutLoad, VALUE_BYTES as LOAD_VALUE_BYTES, WATCHERS as LOAD_WATCHERS,
    load_request, load_watch,
};
pub use member::{Input, Member, MemberBug, MemberStatus, Output};
pub use pace::Pace;
pub use script::{Script, ScriptLine, parse_time_us};
pub use session::{EPOCH_US, Lab, LabConfig, LabEvent};
pub use session_input::{Action, ProcessAction, SessionOptions, Speed, StepTarget};
pub use session_input::{LineResult, Moment, RecordedInput, SessionInput, SessionLog};
pub use store_report::{KeyQuery, KeyQueryRange, KeyReply};
pub use trials::{TrialNeed, TrialRun};
pub use world_view::Frame;

/// Makes the examples of the manual doctests.
#[cfg(doctest)]
#[doc = include_str!("../../../../docs/rust-api.md")]
struct Manual;
