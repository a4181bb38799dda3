//! A copy of the page with some files temporarily missing, to simulate a bad connection.

use std::fs;
use std::path::{Path, PathBuf};

/// A copy of a directory without some of its files, deleted on drop.
pub struct IncompleteCopy {
    pub dir: PathBuf,
    _temporary: tempfile::TempDir,
    from: PathBuf,
    /// Names of the missing files.
    pub missing_names: Vec<String>,
}

impl IncompleteCopy {
    /// Copies `from`, leaving out the files whose names begin with `start`.
    ///
    /// # Panics
    /// If the directory cannot be copied.
    pub fn without_prefix(from: &Path, start: &str) -> IncompleteCopy {
        let temporary = tempfile::tempdir().expect("a temporary directory");
        let dir = temporary.path().to_owned();
        copy_all(from, &dir);
        let missing_names = fs::read_dir(&dir).expect("a folder").filter_map(|entry| {
            let name = entry.expect("an entry").file_name().into_string().ok()?;
            name.starts_with(start).then_some(name)
        });
        let missing_names: Vec<String> = missing_names.collect();
        for name in &missing_names {
            fs::remove_file(dir.join(name)).expect("a file of ours");
        }
        IncompleteCopy { dir, _temporary: temporary, from: from.to_owned(), missing_names }
    }

    /// Restores the missing files.
    ///
    /// # Panics
    /// If the originals cannot be copied.
    pub fn restore_missing(&self) {
        for name in &self.missing_names {
            fs::copy(self.from.join(name), self.dir.join(name)).expect("a copy");
        }
    }
}

fn copy_all(from: &Path, to: &Path) {
    fs::create_dir_all(to).expect("a folder");
    for entry in fs::read_dir(from).expect("a folder") {
        let path = entry.expect("an entry").path();
        let copy = to.join(path.file_name().expect("a name"));
        if path.is_dir() {
            copy_all(&path, &copy);
        } else {
            fs::copy(&path, copy).expect("a copy");
        }
    }
}
