//! Serves the built page from a directory, using the precompressed copies next to its files.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::time::Duration;

use crate::server::{Found, Pages};

/// Serves the files in a directory. Clones share the set of pending files ([`Folder::later`]).
#[derive(Clone)]
pub struct Folder {
    root: PathBuf,
    later: Arc<Later>,
}

/// Files that are still being built, each with the time for which a request waits.
#[derive(Default)]
struct Later {
    files: Mutex<BTreeMap<String, Duration>>,
    changed: Condvar,
}

impl Folder {
    pub fn new(root: PathBuf) -> Folder {
        Folder { root, later: Arc::default() }
    }

    /// Marks a file as still being built. Until [`Folder::arrived`], a request for it waits up to
    /// `patience` and then gets a response asking it to retry.
    pub fn later(&self, name: &str, patience: Duration) {
        let mut files = self.later.files.lock().unwrap_or_else(PoisonError::into_inner);
        files.insert(name.to_owned(), patience);
    }

    /// Marks a pending file as finished, whether or not its build succeeded.
    pub fn arrived(&self, name: &str) {
        self.later.files.lock().unwrap_or_else(PoisonError::into_inner).remove(name);
        self.later.changed.notify_all();
    }

    /// Waits for a pending file, and returns whether the wait timed out.
    fn is_late(&self, name: &str) -> bool {
        let files = self.later.files.lock().unwrap_or_else(PoisonError::into_inner);
        let Some(patience) = files.get(name).copied() else { return false };
        let is_missing = |files: &mut BTreeMap<String, Duration>| files.contains_key(name);
        let waited = self.later.changed.wait_timeout_while(files, patience, is_missing);
        waited.unwrap_or_else(PoisonError::into_inner).1.timed_out()
    }
}

impl Pages for Folder {
    fn find(&self, name: &str, accepts: &dyn Fn(&str) -> bool) -> Found {
        if self.is_late(name) {
            return Found::Later;
        }
        let path = self.root.join(name);
        if !path.is_file() {
            return Found::Nothing;
        }
        let twin = [("br", ".br"), ("gzip", ".gz")]
            .into_iter()
            .find(|(coding, suffix)| accepts(coding) && with_suffix(&path, suffix).is_file());
        let (coding, suffix) = twin.map_or((None, ""), |(coding, suffix)| (Some(coding), suffix));
        match std::fs::read(with_suffix(&path, suffix)) {
            Ok(body) => Found::File { coding, body: body.into() },
            Err(_) => Found::Nothing,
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
        let root = std::env::temp_dir().join(format!("etcd-lab-later-{}", std::process::id()));
        std::fs::create_dir_all(&root).unwrap();
        let pages = Folder::new(root.clone());
        pages.later("jq.wasm", Duration::ZERO);
        pages.later("console.wasm", Duration::from_secs(600));
        assert!(matches!(pages.find("jq.wasm", &|_| false), Found::Later));
        let asking = std::thread::spawn({
            let pages = pages.clone();
            move || matches!(pages.find("console.wasm", &|_| false), Found::File { .. })
        });
        std::fs::write(root.join("console.wasm"), "made").unwrap();
        pages.arrived("console.wasm");
        assert!(asking.join().unwrap(), "the request got the file");
        pages.arrived("jq.wasm");
        assert!(matches!(pages.find("jq.wasm", &|_| false), Found::Nothing));
        std::fs::remove_dir_all(root).unwrap();
    }
}
