//! The program's log, on standard error: what people look for with `crictl logs`.
//!
//! Lines stand at the places where the real program of this release has them. Only those are written whose matter the
//! lab has.

use golang::klog;
use posix::Process;

/// Where lines go; nowhere by default.
#[derive(Clone, Default)]
pub(crate) struct Log(Option<Process>);

impl Log {
    pub(crate) fn new(process: &Process) -> Log {
        Log(Some(process.clone()))
    }

    /// `level` is `I`, `W`, `E` or `F`, and `place` a file with its line. A log that nobody can read any more is no
    /// reason to end.
    pub(crate) async fn line(&self, level: char, place: &str, text: &str) {
        if let Some(process) = &self.0 {
            let line = klog::line(process.kernel.wall_us(), process.proc.pid, level, place, text);
            let _ = process.err(line).await;
        }
    }
}
