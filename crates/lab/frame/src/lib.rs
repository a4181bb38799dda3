//! The protocol between the page and the conductor, as plain data.
//!
//! The page sends [`ToLab`] and the conductor answers with [`FromLab`], both as postcard bytes in
//! one transferred `ArrayBuffer`. A [`world_view::Frame`] holds all the data needed to draw one moment. This
//! crate does not depend on the lab, so `ui.wasm` contains none of the lab's code.

mod load;
mod message;
pub mod session;

pub use load::LoadKind;
pub use message::{FromLab, OpeningScript, ToLab};

use primitives::Micros;
use serde::{Deserialize, Serialize};
use world_view::CallView;

/// The cluster's state when a command ended.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct CommandEnd {
    pub time_us: Micros,
    /// Virtual time from when the command began.
    pub took_us: Micros,
    /// Name of the member that led, empty without one.
    pub leader: String,
    /// The newest call that the command made, if it made one.
    pub last_call: Option<CallView>,
}

/// Result of [`ToLab::Measure`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Measurement {
    /// Requests acknowledged, or events that watchers got.
    pub done: u64,
    pub failed: u64,
    pub wall_us: u64,
    pub virtual_us: Micros,
    pub events: u64,
    pub in_flight: u32,
    pub value_bytes: u32,
    /// Memory of the largest of the members' instances at the end.
    pub memory_bytes: u64,
}

/// A member worker's report about itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WorkerReport {
    /// `self.name` in that worker.
    pub name: String,
    /// The member that this worker's wasm instance holds.
    pub member: String,
    /// A random number generated when the instance was created, to identify it.
    pub instance: u64,
    /// Batches that this instance has handled.
    pub batches_handled: u64,
    /// Batches that the conductor has sent it.
    pub batches_sent: u64,
    /// Linear memory of the instance.
    pub memory_bytes: u64,
}
