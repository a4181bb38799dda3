//! Observers of a machine, such as checkers and the source of tips. They never affect the run.

use bytes::Bytes;
use primitives::Micros;

/// An event on a program's stream.
pub enum Traffic<'a> {
    /// It was opened, with this method.
    Opened(&'a str),
    Sent(&'a Bytes),
    Received(&'a Bytes),
    Closed,
}

/// Observes a machine. `()` ignores everything.
pub trait Audience {
    /// The console shows this.
    fn printed(&self, now_us: Micros, bytes: &[u8]);

    /// Something happened to the stream of this number.
    fn stream(&self, now_us: Micros, call: u64, traffic: Traffic<'_>);

    /// A program of this exec is waiting for input. Returns a tip for the user, if any.
    fn waits(&self, exec: u64) -> Option<String>;
}

impl Audience for () {
    fn printed(&self, _: Micros, _: &[u8]) {}

    fn stream(&self, _: Micros, _: u64, _: Traffic<'_>) {}

    fn waits(&self, _: u64) -> Option<String> {
        None
    }
}
