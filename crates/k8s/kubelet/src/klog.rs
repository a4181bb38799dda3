//! Lines of the kubelet's log: `I1224 01:42:00.123456    1234 kubelet.go:2388] "text" key="value"`.

use golang::klog;
use posix::Process;

/// Writes one; `level` is `I`, `W` or `E`.
pub(crate) async fn log(
    process: &Process,
    level: char,
    place: &str,
    text: &str,
    pairs: &[(&str, &str)],
) {
    let quoted = golang::quote::quote(text.as_bytes());
    let pairs: String =
        pairs.iter().map(|(key, value)| klog::format_key_value(key, value)).collect();
    let wall_us = process.kernel.wall_us();
    let pid = process.proc.pid;
    let _ = process
        .eprint(klog::format_line(wall_us, pid, level, place, &format!("{quoted}{pairs}")))
        .await;
}
