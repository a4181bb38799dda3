//! The directory in which checkouts share downloaded browsers, and leave the costs of their test runs.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

/// Names the directory. An empty value turns the cache off.
const VARIABLE: &str = "ETCD_LAB_CACHE";

pub(crate) fn dir() -> Option<PathBuf> {
    let variable = |name| std::env::var_os(name).map(PathBuf::from);
    let default_dir = variable("XDG_CACHE_HOME").filter(|dir| dir.is_absolute());
    let default_dir = default_dir.or_else(|| Some(std::env::home_dir()?.join(".cache")));
    std::path::absolute(variable(VARIABLE).or(default_dir.map(|dir| dir.join("etcd-lab")))?).ok()
}

/// Waits for an exclusive lock on a file, and holds it until the result is dropped.
fn lock(dir: &Path, name: &str) -> io::Result<File> {
    fs::create_dir_all(dir)?;
    let file = File::create(dir.join(name))?;
    file.lock().map(|()| file)
}

/// Creates a directory unless it exists. It is filled under another name, so it is either complete
/// or absent.
pub(crate) fn create_atomically(dir: &Path, fill: impl FnOnce(&Path) -> Result<()>) -> Result<()> {
    let _lock = lock(&dir.with_file_name(""), "lock")
        .with_context(|| format!("cannot create {}", dir.display()))?;
    if dir.exists() {
        return Ok(());
    }
    let partial = dir.with_file_name("partial");
    let _ = fs::remove_dir_all(&partial);
    fs::create_dir(&partial)?;
    fill(&partial).inspect_err(|_| drop(fs::remove_dir_all(&partial)))?;
    Ok(fs::rename(partial, dir)?)
}
