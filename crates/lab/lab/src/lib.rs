//! One session of the lab: the world, its hosts, and the pacing of time.
//!
//! This is the only pure crate that the front ends call. [`Lab`] is the session. [`InProcess`] runs
//! it with all members in the caller's process, and crate `lab-wasm` runs it with one worker per
//! member. A run is fully determined by its options and the user's inputs ([`RecordedInput`]),
//! which [`Lab::trace_hash`] verifies.
//!
//! Module `step` runs the steps of lessons. Not in this crate: memory images, branches and links.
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
#[cfg(feature = "host")]
mod case_pki;
pub mod checkpoints;
mod clients;
#[cfg(feature = "host")]
mod conform;
mod console_output;
mod consoles;
mod direct_client;
#[cfg(feature = "host")]
mod drills;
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
#[cfg(feature = "host")]
mod sim;
mod step;
pub mod stepping;
mod typing;

pub use clients::{ClientReport, OpCount, SimulatedClients};
pub use cluster::{
    ActorTrace, Batch, DiskTally, HostAnswer, InjectedBug, LabError, LabErrorKind, MemberAnswer,
    Micros, NetworkOptions, Turn, Window, WorldOptions, run_member,
};
#[cfg(feature = "host")]
pub use conform::{CaseOutcome, CasePlan, known_difference, run_case};
#[cfg(feature = "host")]
pub use drills::{
    DrillCase, attempt_drill, begin_drill, built_in_drills, check_drill, format_unmet_goals,
};
pub use frame::session::{LineResult, Moment, RecordedInput, SessionInput, SessionLog};
pub use frame::{
    Action, CommandEnd, Frame, KeyQuery, KeyQueryRange, KeyReply, LoadKind, Measurement,
    ProcessAction, SessionOptions, Speed, StepTarget,
};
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
#[cfg(feature = "host")]
pub use sim::{SimOptions, SimReport, fault_schedule, simulate, simulate_scene};

/// Makes the examples of the manual doctests.
#[cfg(doctest)]
#[doc = include_str!("../../../../docs/rust-api.md")]
struct Manual;
