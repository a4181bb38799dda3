//! A copy of the page with some files temporarily missing, to simulate a bad connection.

use std::fs;
use std::path::{Path, PathBuf};

/// A copy of a directory without some of its files, deleted on drop.
pub struct Lacking {
    pub dir: PathBuf,
    from: PathBuf,
    /// Names of the missing files.
    pub names: Vec<String>,
}

impl Lacking {
    /// Copies `from`, leaving out the files whose names begin with `start`.
    ///
    /// # Panics
    /// If the directory cannot be copied.
    pub fn of(from: &Path, start: &str) -> Lacking {
        let copy = format!("etcd-lab-without-{start}{}", std::process::id());
        let dir = std::env::temp_dir().join(copy);
        let _ = fs::remove_dir_all(&dir);
        copy_all(from, &dir);
        let names = fs::read_dir(&dir).expect("a folder").filter_map(|entry| {
            let name = entry.expect("an entry").file_name().into_string().ok()?;
            name.starts_with(start).then_some(name)
        });
        let names: Vec<String> = names.collect();
        for name in &names {
            fs::remove_file(dir.join(name)).expect("a file of ours");
        }
        Lacking { dir, from: from.to_owned(), names }
    }

    /// Restores the missing files.
    ///
    /// # Panics
    /// If the originals cannot be copied.
    pub fn give_back(&self) {
        for name in &self.names {
            fs::copy(self.from.join(name), self.dir.join(name)).expect("a copy");
        }
    }
}

impl Drop for Lacking {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.dir);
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
