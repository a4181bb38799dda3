//! Keeps the compiled third-party crates of a test run in the user's cache, for the next fresh clone.
//!
//! The workspace's own crates are never kept. Cargo checks them by modification time, so it could
//! take another checkout's artefacts for this one's. Crates from the registry never change, and cargo
//! still compares their compiler, flags and features before it uses them.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use crate::user_cache::{self, lock};

/// The output directories of a test run, below the target directory.
const PROFILES: [&str; 3] = ["debug", "web", "wasm32-unknown-unknown/web"];
/// Fingerprints come last, so that cargo never trusts an incomplete copy.
const PARTS: [&str; 3] = ["build", "deps", ".fingerprint"];
/// Lists the hashes of the cached units. It is written last.
const INDEX: &str = "units";
/// Marks a target directory that has had a test run.
const STAMP: &str = "xtask/dependencies-restored";

/// The cache, locked against other test runs.
pub struct Cache {
    dir: PathBuf,
    _lock: File,
}

/// Uses the cache if there is one. A failure only costs time, so it is not an error.
pub fn with_cache(work: impl FnOnce(&Cache) -> io::Result<()>) {
    if let Some(dir) = user_cache::dir()
        && let Err(error) = Cache::open(&dir).and_then(|cache| work(&cache))
    {
        println!("   the cache in {} is not used: {error}", dir.display());
    }
}

impl Cache {
    fn open(dir: &Path) -> io::Result<Cache> {
        Ok(Cache { _lock: lock(dir, "lock")?, dir: dir.join("dependencies") })
    }

    /// Copies the cached crates into a target directory before its first test run.
    ///
    /// # Errors
    /// When a file cannot be copied.
    pub fn restore(&self, target: &Path) -> io::Result<()> {
        if let Ok(index) = fs::read_to_string(self.dir.join(INDEX))
            && !target.join(STAMP).exists()
        {
            println!("   reusing third-party crates from {}", self.dir.display());
            copy_units(&self.dir, target, &index.lines().collect())?;
        }
        fs::create_dir_all(target.join("xtask"))?;
        fs::write(target.join(STAMP), "")
    }

    /// Replaces the cache with the third-party crates that cargo's JSON messages name.
    ///
    /// # Errors
    /// When a file cannot be copied.
    pub fn save(&self, target: &Path, messages: &str) -> io::Result<()> {
        let lines = messages.lines().filter(|line| line.contains(r#""package_id":"registry+"#));
        let units: BTreeSet<&str> = lines.flat_map(find_unit_hashes).collect();
        let index = Vec::from_iter(units.iter().copied()).join("\n");
        if fs::read_to_string(self.dir.join(INDEX)).is_ok_and(|old| old == index) {
            return Ok(());
        }
        println!("   keeping third-party crates in {}", self.dir.display());
        let _ = fs::remove_file(self.dir.join(INDEX));
        let _ = fs::remove_dir_all(&self.dir);
        copy_units(target, &self.dir, &units)?;
        fs::write(self.dir.join(INDEX), index)
    }
}

/// The words that look like the hash in cargo's `NAME-HASH`.
fn find_unit_hashes(text: &str) -> impl Iterator<Item = &str> {
    text.split(|it: char| !it.is_ascii_hexdigit()).filter(|word| word.len() == 16)
}

fn copy_units(from: &Path, to: &Path, units: &BTreeSet<&str>) -> io::Result<()> {
    // Cargo rebuilds a crate that is older than its dependency, so all copies get the same time.
    let now = SystemTime::now();
    for profile in PROFILES {
        let [from, to] = [from, to].map(|dir| dir.join(profile));
        let _builds_wait = [lock(&from, ".cargo-lock")?, lock(&to, ".cargo-lock")?];
        for part in PARTS.into_iter().filter(|part| from.join(part).is_dir()) {
            fs::create_dir_all(to.join(part))?;
            for entry in fs::read_dir(from.join(part))? {
                let name = entry?.file_name();
                if find_unit_hashes(&name.to_string_lossy()).any(|hash| units.contains(hash)) {
                    copy(&from.join(part).join(&name), &to.join(part).join(&name), now)?;
                }
            }
        }
    }
    Ok(())
}

fn copy(from: &Path, to: &Path, modified: SystemTime) -> io::Result<()> {
    if from.is_dir() {
        fs::create_dir_all(to)?;
        return fs::read_dir(from)?.try_for_each(|entry| {
            let name = entry?.file_name();
            copy(&from.join(&name), &to.join(&name), modified)
        });
    }
    let partial = to.with_file_name("partial");
    fs::copy(from, &partial)?;
    File::options().write(true).open(&partial)?.set_modified(modified)?;
    fs::rename(partial, to)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_target_directory_gets_only_third_party_crates_and_only_once() {
        let dir = std::env::temp_dir().join(format!("etcd-lab-cache-{}", std::process::id()));
        let [old, new] = ["old", "new"].map(|name| dir.join(name));
        let files = [
            ("registry", "debug/deps/libsyn-0123456789abcdef.rlib"),
            ("registry", "web/build/syn-1123456789abcdef/out/a.rs"),
            ("path", "debug/deps/libwal-2123456789abcdef.rlib"),
        ];
        let messages = files.map(|(source, file)| {
            fs::create_dir_all(old.join(file).parent().unwrap()).unwrap();
            fs::write(old.join(file), "").unwrap();
            format!(r#"{{"package_id":"{source}+x","filenames":["/t/{file}"]}}"#)
        });
        let cache = Cache::open(&dir).unwrap();
        cache.save(&old, &messages.join("\n")).unwrap();
        let restored = || {
            cache.restore(&new).unwrap();
            files.map(|(_, file)| fs::remove_file(new.join(file)).is_ok())
        };
        assert_eq!(restored(), [true, true, false]);
        assert_eq!(restored(), [false; 3]);
        fs::remove_dir_all(dir).unwrap();
    }
}
