//! Serves the built page from a directory, using the precompressed copies next to its files.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::time::Duration;

use crate::server::{FileLookup, Pages};

/// Serves the files in a directory. Clones share the set of pending files
/// ([`DirPages::mark_pending`]).
#[derive(Clone)]
pub struct DirPages {
    root: PathBuf,
    pending: Arc<PendingFiles>,
}

/// Files that are still being built, each with the time for which a request waits.
#[derive(Default)]
struct PendingFiles {
    files: Mutex<BTreeMap<String, Duration>>,
    changed: Condvar,
}

impl DirPages {
    pub fn new(root: PathBuf) -> DirPages {
        DirPages { root, pending: Arc::default() }
    }

    /// Marks a file as still being built. Until [`DirPages::mark_finished`], a request for it waits
    /// up to `timeout` and then gets a response asking it to retry.
    pub fn mark_pending(&self, name: &str, timeout: Duration) {
        let mut files = self.pending.files.lock().unwrap_or_else(PoisonError::into_inner);
        files.insert(name.to_owned(), timeout);
    }

    /// Marks a pending file as finished, whether or not its build succeeded.
    pub fn mark_finished(&self, name: &str) {
        self.pending.files.lock().unwrap_or_else(PoisonError::into_inner).remove(name);
        self.pending.changed.notify_all();
    }

    /// Waits for a pending file, and returns whether the wait timed out.
    fn wait_timed_out(&self, name: &str) -> bool {
        let files = self.pending.files.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(timeout) = files.get(name).copied() else { return false };
        let is_missing = |files: &mut BTreeMap<String, Duration>| files.contains_key(name);
        let waited = self.pending.changed.wait_timeout_while(files, timeout, is_missing);
        waited.unwrap_or_else(PoisonError::into_inner).1.timed_out()
    }
}

impl Pages for DirPages {
    fn find(&self, name: &str, accepts: &dyn Fn(&str) -> bool) -> FileLookup {
        if self.wait_timed_out(name) {
            return FileLookup::Pending;
        }
        let path = self.root.join(name);
        if !path.is_file() {
            return FileLookup::NotFound;
        }
        let precompressed = [("br", ".br"), ("gzip", ".gz")]
            .into_iter()
            .find(|(coding, suffix)| accepts(coding) && with_suffix(&path, suffix).is_file());
        let (coding, suffix) =
            precompressed.map_or((None, ""), |(coding, suffix)| (Some(coding), suffix));
        match std::fs::read(with_suffix(&path, suffix)) {
            Ok(body) => FileLookup::File { coding, body: body.into() },
            Err(_) => FileLookup::NotFound,
        }
    }
}

fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    PathBuf::from(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_for_a_pending_file_waits_or_is_asked_to_retry() {
        let temporary = tempfile::tempdir().expect("a temporary directory");
        let root = temporary.path().to_owned();
        let pages = DirPages::new(root.clone());
        pages.mark_pending("jq.wasm", Duration::ZERO);
        pages.mark_pending("console.wasm", Duration::from_secs(600));
        assert!(matches!(pages.find("jq.wasm", &|_| false), FileLookup::Pending));
        let asking = std::thread::spawn({
            let pages = pages.clone();
            move || matches!(pages.find("console.wasm", &|_| false), FileLookup::File { .. })
        });
        std::fs::write(root.join("console.wasm"), "made").unwrap();
        pages.mark_finished("console.wasm");
        assert!(asking.join().unwrap(), "the request got the file");
        pages.mark_finished("jq.wasm");
        assert!(matches!(pages.find("jq.wasm", &|_| false), FileLookup::NotFound));
    }
}
