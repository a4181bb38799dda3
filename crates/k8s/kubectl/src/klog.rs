//! Formats kubectl's klog lines.

use posix::Process;

/// One line, including the newline. `level` is `E`, `W` or `I`.
pub(crate) fn format_line(process: &Process, level: char, place: &str, text: &str) -> String {
    golang::klog::format_line(process.kernel.wall_us(), process.proc.pid, level, place, text)
}
