//! The CPU time of this process and its descendants, in seconds. It is measured only on Unix.

use std::io;
use std::process::{Child, ExitStatus};

/// The time of this process and of all children that it has waited for. `cargo run` replaces itself
/// with the program, so this includes compiling xtask.
#[cfg(unix)]
pub fn total_s() -> f64 {
    // SAFETY: the pointer is valid for the call.
    let of =
        |target| measure(|usage| unsafe { libc::getrusage(target, usage) }).unwrap_or_default();
    of(libc::RUSAGE_SELF) + of(libc::RUSAGE_CHILDREN)
}

/// Waits for a child, and returns its status and its time with that of its own children.
///
/// # Errors
/// As [`Child::wait`].
#[cfg(unix)]
pub fn wait(child: Child) -> io::Result<(ExitStatus, f64)> {
    use std::os::unix::process::ExitStatusExt;
    let mut status = 0;
    // SAFETY: both pointers are valid for the call.
    let cpu_s = measure(|usage| unsafe { libc::wait4(child.id() as _, &mut status, 0, usage) })?;
    Ok((ExitStatus::from_raw(status), cpu_s))
}

#[cfg(unix)]
fn measure(call: impl FnOnce(&mut libc::rusage) -> i32) -> io::Result<f64> {
    // SAFETY: the struct consists of integers.
    let mut usage = unsafe { std::mem::zeroed() };
    if call(&mut usage) < 0 {
        return Err(io::Error::last_os_error());
    }
    let seconds = |time: libc::timeval| time.tv_sec as f64 + time.tv_usec as f64 / 1e6;
    Ok(seconds(usage.ru_utime) + seconds(usage.ru_stime))
}

#[cfg(not(unix))]
pub fn total_s() -> f64 {
    0.0
}

#[cfg(not(unix))]
pub fn wait(mut child: Child) -> io::Result<(ExitStatus, f64)> {
    Ok((child.wait()?, 0.0))
}

/// Makes this process the parent of its orphaned descendants, on Linux. Chromium does not wait for
/// the parent of its renderers, whose time would otherwise be counted nowhere.
pub fn adopt_orphans() {
    #[cfg(target_os = "linux")]
    // SAFETY: this option takes no pointer.
    unsafe {
        libc::prctl(libc::PR_SET_CHILD_SUBREAPER, 1 as libc::c_ulong)
    };
}

/// Waits up to two seconds for all remaining children. Call it only just before exiting.
pub fn reap_orphans() {
    #[cfg(target_os = "linux")]
    for _ in 0..100 {
        // SAFETY: the status pointer may be null.
        let reap = || unsafe { libc::waitpid(-1, std::ptr::null_mut(), libc::WNOHANG) };
        if std::iter::repeat_with(reap).find(|pid| *pid <= 0) != Some(0) {
            return;
        }
        std::thread::sleep(std::time::Duration::from_millis(20));
    }
}
