//! Who listens to a machine, beside its run: a judge, a teacher. What they hear changes no run.

use bytes::Bytes;
use frame::Micros;

/// What happens to a stream of a program.
pub enum Traffic<'a> {
    /// It was opened, with this method.
    Opened(&'a str),
    Sent(&'a Bytes),
    Received(&'a Bytes),
    Closed,
}

/// Listens to a machine; `()` does not.
pub trait Audience {
    /// The console shows this.
    fn printed(&self, now_us: Micros, bytes: &[u8]);

    /// Something happened to the stream of this number.
    fn stream(&self, now_us: Micros, call: u64, traffic: Traffic<'_>);

    /// A program of that exec waits for a line: what there is to tell a person about it.
    fn waits(&self, exec: u64) -> Option<String>;
}

impl Audience for () {
    fn printed(&self, _: Micros, _: &[u8]) {}

    fn stream(&self, _: Micros, _: u64, _: Traffic<'_>) {}

    fn waits(&self, _: u64) -> Option<String> {
        None
    }
}
