//! Lines of kubectl's own log.

use posix::Process;

/// One line, its end included. `level` is `E`, `W` or `I`.
pub(crate) fn line(process: &Process, level: char, place: &str, text: &str) -> String {
    golang::klog::line(process.kernel.wall_us(), process.proc.pid, level, place, text)
}
