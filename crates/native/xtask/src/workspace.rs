//! Locates the workspace root, cargo's target directory, and the workspace's crates and files.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use serde::Deserialize;

use crate::process::{capture_stdout, cargo};

/// The fields of `cargo metadata` that are needed here.
#[derive(Deserialize)]
struct Metadata {
    target_directory: PathBuf,
}

/// The workspace that this xtask belongs to.
#[derive(Clone, Debug)]
pub struct Workspace {
    pub root: PathBuf,
    /// Cargo's target directory, which `CARGO_TARGET_DIR` can move out of the root.
    pub target: PathBuf,
}

impl Workspace {
    /// Finds the workspace from this crate's location.
    ///
    /// # Errors
    /// When `cargo metadata` fails.
    pub fn find() -> Result<Workspace> {
        let manifest = match std::env::var_os("CARGO_MANIFEST_DIR") {
            Some(dir) => PathBuf::from(dir),
            None => PathBuf::from(env!("CARGO_MANIFEST_DIR")),
        };
        let root = manifest
            .ancestors()
            .find(|dir| dir.join("Cargo.lock").is_file())
            .context("no Cargo.lock above crates/native/xtask")?
            .to_path_buf();
        let text = capture_stdout(cargo(&root).args([
            "metadata",
            "--format-version=1",
            "--no-deps",
            "--offline",
        ]))?;
        let Metadata { target_directory } = serde_json::from_str(&text)?;
        Ok(Workspace { root, target: target_directory })
    }

    /// A path for xtask's own output, under the target directory.
    pub fn scratch_path(&self, name: &str) -> PathBuf {
        self.target.join("xtask").join(name)
    }
}

/// A package of the workspace.
#[derive(Clone, Debug)]
pub struct Crate {
    pub name: String,
    pub dir: PathBuf,
    /// The text of its `Cargo.toml`.
    pub manifest: String,
}

/// All packages of the workspace, ordered by path.
///
/// # Errors
/// When a directory or a manifest cannot be read.
pub fn crates(root: &Path) -> Result<Vec<Crate>> {
    let mut found = Vec::new();
    for top in ["crates", "tests", "web"] {
        for path in files_below(&root.join(top))? {
            if !path.ends_with("Cargo.toml") {
                continue;
            }
            let manifest = std::fs::read_to_string(&path)?;
            let name = package_name(&manifest)
                .with_context(|| format!("{} has no package name", path.display()))?;
            found.push(Crate { name: name.to_owned(), dir: path.with_file_name(""), manifest });
        }
    }
    Ok(found)
}

/// The `name` of a manifest's `[package]`.
pub fn package_name(manifest: &str) -> Option<&str> {
    manifest.lines().find(|line| line.starts_with("name = "))?.split('"').nth(1)
}

/// Files under `dir` in a stable order, without hidden ones, `target`, `dist` and `node_modules`.
///
/// # Errors
/// When a directory cannot be read.
pub fn files_below(dir: &Path) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    let mut entries: Vec<PathBuf> = std::fs::read_dir(dir)
        .with_context(|| format!("cannot read {}", dir.display()))?
        .filter_map(|entry| entry.ok().map(|entry| entry.path()))
        .collect();
    entries.sort();
    for path in entries {
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        if name.starts_with('.') || ["target", "dist", "node_modules"].contains(&name.as_str()) {
            continue;
        }
        if path.is_dir() {
            found.extend(files_below(&path)?);
        } else {
            found.push(path);
        }
    }
    Ok(found)
}

/// The contents of the files under a directory, by relative path.
///
/// # Errors
/// When a file cannot be read or is not UTF-8.
pub fn read_files_below(dir: &Path) -> Result<BTreeMap<String, String>> {
    let mut texts = BTreeMap::new();
    for path in files_below(dir)? {
        let name = path.strip_prefix(dir)?.to_string_lossy().replace('\\', "/");
        let text = std::fs::read_to_string(&path);
        texts.insert(name, text.with_context(|| format!("cannot read {}", path.display()))?);
    }
    Ok(texts)
}
