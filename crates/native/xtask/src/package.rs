//! Packaging. `cargo xtask package` builds the release archives, and `pack` builds the page bundle
//! that `cargo install` embeds in the binary.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, Result};
use site::packed::{Compressed, pack as in_one_piece};

use crate::page::{Purpose, build, bundler};
use crate::process::{run, step};
use crate::workspace::{Workspace, files_below};

/// Packages a release build as an archive for static hosts and as an npm package.
///
/// # Errors
/// The first step that fails.
pub fn package(workspace: &Workspace) -> Result<()> {
    let page = workspace.scratch("packaged");
    build(workspace, Purpose::Release, &page)?;
    let out = folder(workspace);
    step("packages", || {
        let mut command = Command::new(bundler(workspace, Purpose::Release)?);
        run(command.arg("package").args([&page, &out]).current_dir(&workspace.root))
    })
}

/// The output directory of the packages.
fn folder(workspace: &Workspace) -> PathBuf {
    workspace.target.join("packages")
}

/// The path of the npm package.
pub fn npm_archive(workspace: &Workspace) -> PathBuf {
    folder(workspace).join(format!("etcd-lab-{}.tgz", env!("CARGO_PKG_VERSION")))
}

/// Writes the page as a single file, for the build script of `etcd-lab`.
///
/// # Errors
/// The first step that fails.
pub fn pack(workspace: &Workspace, file: &Path) -> Result<()> {
    let page = workspace.scratch("packed");
    build(workspace, Purpose::Install, &page)?;
    let mut files = Compressed::new();
    for path in files_below(&page)? {
        let name = path.strip_prefix(&page)?.to_string_lossy().replace('\\', "/");
        if let Some(name) = name.strip_suffix(".gz") {
            files.insert(name.to_owned(), fs::read(&path)?);
        }
    }
    fs::write(file, in_one_piece(&files))
        .with_context(|| format!("cannot write {}", file.display()))
}
