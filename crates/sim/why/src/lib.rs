//! Explains what Raft and etcd did: turns the recorded [`Facts`] of a run into a short chain of steps,
//! and names the inputs that are to blame.
//!
//! An input is blamed only if the session would have gone differently without it. [`model`] decides
//! that for faults, and `crates/lab/lab/tests/why` checks it by replaying sessions without them.
//! Where the facts do not explain an outcome, the explanation says so.
//!
//! It knows nothing of files and services. Crate `diagnosis` adds those, as a [`draft::Diagnoser`].

pub mod access;
pub mod alarms;
pub mod draft;
pub mod election;
mod interventions;
pub mod keys;
pub mod member;
pub mod membership;
pub mod model;
mod narration;
mod probe;
mod refusal;
mod replay;
pub mod request;
mod rounds;
mod step_order;
pub mod unavailable;
pub mod v2;

pub use primitives::Sentence;
use primitives::{Micros, fill};
pub use timeline::facts::{ClusterState, Facts, MemberState, Timer, TypedLine};
pub use timeline::sequence::ProcessState;

pub use narration::{has_slow_disk, narrate, was_refused};
pub use replay::{replay, replay_election, replay_step};

/// A sentence without values.
pub fn say(text: &'static str) -> Sentence {
    fill(text, &[])
}

/// `1.2 s`, or `40 ms` below a tenth of a second.
pub fn format_seconds(us: Micros) -> String {
    let tenths = (us + 50_000) / 100_000;
    match us {
        1..95_000 => format!("{} ms", us.div_ceil(1000)),
        _ => format!("{}.{} s", tenths / 10, tenths % 10),
    }
}
