//! bbolt's lock on a database file (`flock`), which keeps the offline commands away from the files
//! of a running member.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::fs::File;
use std::path::PathBuf;
use std::time::Duration;

use transport::file_lock::try_lock;
use transport::os::decode_path;

/// bbolt's pause between attempts.
const RETRY_PAUSE: Duration = Duration::from_millis(50);

/// The locks of this process. It keeps them until it exits, so that no member starts in between.
#[derive(Default)]
pub(crate) struct Locks(RefCell<BTreeMap<PathBuf, File>>);

impl Locks {
    /// Waits for the lock. A file that cannot be opened or locked is left for the command to report.
    pub(crate) async fn acquire(&self, path: &str) {
        let Ok(path) = decode_path(path).canonicalize() else { return };
        // Opening a named pipe would wait for its writer.
        if !path.is_file() || self.0.borrow().contains_key(&path) {
            return;
        }
        // Each attempt opens the path again, because a defragmentation replaces the file.
        while let Ok(file) = File::open(&path) {
            if !try_lock(&file) {
                tokio::time::sleep(RETRY_PAUSE).await;
                continue;
            }
            // Not every file system on Windows can replace a file that is open.
            if cfg!(unix) {
                self.0.borrow_mut().insert(path, file);
            }
            return;
        }
    }
}

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_lock_waits_for_its_holder_and_is_then_kept() {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let path = dir.path().join("file");
        let holder = File::create(&path).unwrap();
        holder.lock().unwrap();
        let locks = Locks::default();
        let text = path.to_str().unwrap();
        assert!(tokio::time::timeout(2 * RETRY_PAUSE, locks.acquire(text)).await.is_err());
        holder.unlock().unwrap();
        locks.acquire(text).await;
        // A command may ask again for a lock that it has.
        locks.acquire(text).await;
        assert!(!try_lock(&holder));
    }
}
