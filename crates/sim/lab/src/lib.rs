//! One session of the lab: the world, its hosts, and how time runs.
//!
//! The only pure crate that shells talk to. [`Lab`] is the session; [`InProcess`] runs it with all
//! members in the caller's process; the worker crate runs the same [`Lab`] with a worker for each
//! member. A session is its options plus what people did ([`Recorded`]): nothing else can change
//! its run, and [`Lab::trace_hash`] proves it.
//!
//! Left out so far: branches, seek, links and lessons.

#[cfg(feature = "host")]
mod case_pki;
mod clients;
#[cfg(feature = "host")]
mod conform;
#[cfg(feature = "host")]
mod drills;
mod in_process;
mod load;
mod machines;
mod pace;
mod script;
mod seats;
mod session;
#[cfg(feature = "host")]
mod sim;
mod step;
pub mod stepping;
mod typing;

pub use clients::{ClientReport, OpCount, SimulatedClients};
pub use cluster::{
    ActorTrace, Batch, DiskTally, HostAnswer, MemberAnswer, Micros, NetworkOptions, Planted, Turn,
    Window, WorldOptions, run_member,
};
#[cfg(feature = "host")]
pub use conform::{CaseOutcome, CasePlan, known_difference, run_case};
#[cfg(feature = "host")]
pub use drills::{DrillCase, begin_drill, check_drill};
pub use frame::{
    Action, After, Frame, Kind, LoadKind, Measurement, SessionOptions, Speed, StepWhat,
};
pub use in_process::InProcess;
pub use load::{
    KEYS as LOAD_KEYS, Load, PutLoad, VALUE_BYTES as LOAD_VALUE_BYTES, WATCHERS as LOAD_WATCHERS,
    load_request, load_watch,
};
pub use member::{Input, Member, MemberStatus, Output, PlantedBug};
pub use pace::Pace;
pub use script::{Script, ScriptLine, parse_time_us};
pub use session::{EPOCH_US, Lab, LabEvent, Recorded, What};
#[cfg(feature = "host")]
pub use sim::{SimOptions, SimReport, simulate, simulate_scene};
