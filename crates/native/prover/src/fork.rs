//! Runs a closure in a copy of this process, so that its changes to a session are thrown away.
//!
//! A session holds futures and cannot be cloned. It does no I/O and has no threads, so `fork` copies
//! it faithfully.

use std::rc::Rc;
use std::sync::{Mutex, MutexGuard, PoisonError};

use bytes::Bytes;
use host_query::Trial;
use lab::{Copier, InProcess};
use serde::Serialize;
use serde::de::DeserializeOwned;

/// Set this to replay instead, as on systems without `fork`.
#[cfg(unix)]
const REPLAY_VARIABLE: &str = "ETCD_LAB_NO_FORK";

/// Holds off every fork while the guard lives. Any other thread of the program must hold it while it
/// holds another lock, which a child could never get.
pub fn postpone() -> MutexGuard<'static, ()> {
    static FORKING: Mutex<()> = Mutex::new(());
    FORKING.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Runs a session's trials in a child process, or else with `replay`.
pub(crate) fn copier(replay: impl Fn(&InProcess, &Trial) -> Option<Bytes> + 'static) -> Copier {
    Rc::new(move |session, trial| {
        let report = output_of_child(|| session.undergo(trial).into());
        report.map(Bytes::from).or_else(|| replay(session, trial))
    })
}

/// Returns what `check` finds in a child process.
///
/// `None` means that there was no child or that it died. The caller then runs the check itself, which
/// also reports a panic in the usual way.
pub(crate) fn run_in_child<T: Serialize + DeserializeOwned>(
    check: impl FnOnce() -> T,
) -> Option<T> {
    primitives::decode(&output_of_child(|| primitives::encode(&check()))?).ok()
}

/// The same for any result. It is empty if the child has died.
#[cfg(unix)]
pub(crate) fn output_of_child(check: impl FnOnce() -> Vec<u8>) -> Option<Vec<u8>> {
    use std::io::{Read, Write};
    use std::panic::{AssertUnwindSafe, catch_unwind};

    use nix::sys::wait::waitpid;
    use nix::unistd::{ForkResult, fork};

    if std::env::var_os(REPLAY_VARIABLE).is_some() {
        return None;
    }
    let (mut reader, mut writer) = std::io::pipe().ok()?;
    let others_wait = postpone();
    // SAFETY: the other threads are kept waiting, so the child inherits no lock that they hold.
    let forked = unsafe { fork() };
    drop(others_wait);

    match forked.ok()? {
        ForkResult::Child => {
            drop(reader);
            if let Ok(bytes) = catch_unwind(AssertUnwindSafe(check)) {
                let _ = writer.write_all(&bytes);
            }
            // SAFETY: ends the child without running the parent's destructors and exit handlers.
            unsafe { nix::libc::_exit(0) }
        }
        ForkResult::Parent { child } => {
            drop(writer);
            let mut bytes = Vec::new();
            let read = reader.read_to_end(&mut bytes);
            let _ = waitpid(child, None);
            read.ok().map(|_| bytes)
        }
    }
}

#[cfg(not(unix))]
pub(crate) fn output_of_child(_: impl FnOnce() -> Vec<u8>) -> Option<Vec<u8>> {
    None
}
