//! Observers of a machine, such as checkers and the source of tips. They never affect the run.

use bytes::Bytes;
use primitives::Micros;

/// An event on a program's stream.
pub enum StreamEvent<'a> {
    /// It was opened, with this method.
    Opened(&'a str),
    Sent(&'a Bytes),
    Received(&'a Bytes),
    Closed,
}

/// Observes a machine. `()` ignores everything.
pub trait Observer {
    /// The console shows this.
    fn on_output(&self, now_us: Micros, bytes: &[u8]);

    /// Something happened to the stream of this number.
    fn on_stream_event(&self, now_us: Micros, call: u64, traffic: StreamEvent<'_>);

    /// A program of this exec is waiting for input. Returns a tip for the user, if any.
    fn on_input_wait(&self, exec: u64) -> Option<primitives::Sentence>;
}

impl Observer for () {
    fn on_output(&self, _: Micros, _: &[u8]) {}

    fn on_stream_event(&self, _: Micros, _: u64, _: StreamEvent<'_>) {}

    fn on_input_wait(&self, _: u64) -> Option<primitives::Sentence> {
        None
    }
}
