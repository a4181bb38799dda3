//! Source rules that the compiler does not check.
//!
//! - [`text`]: rules for every file.
//! - [`bindings`]: one variable per `let`.
//! - [`pure`]: rules for the crates that must be deterministic.
//! - [`layers`]: dependencies between crates.
//! - [`modules`]: dependencies between the modules of a crate.
//! - [`styles`]: the page's breakpoints and selectors.
//! - [`translations`]: the page's translations.
//! - [`test_files`]: every test file is compiled.
//! - [`provenance`]: test scripts name the source of their expected output.
//!
//! Each rule returns findings as `path:line: message`.

pub mod bindings;
pub mod layers;
pub mod mask;
pub mod modules;
pub mod provenance;
pub mod pure;
pub mod styles;
pub mod test_files;
pub mod text;
pub mod translations;

use std::fs;
use std::path::Path;

use anyhow::{Context, Result, bail};

use crate::workspace::files_below;

/// The top-level directories that are checked.
const ROOTS: [&str; 5] = ["crates", "web", "tests", "lessons", "docs"];

/// One text file, its path relative to the workspace root with `/` between parts.
pub struct Source {
    pub path: String,
    pub text: String,
}

impl Source {
    /// Reads the file at `path`, which is under `root`.
    ///
    /// # Errors
    /// When it cannot be read or is not UTF-8.
    pub fn read(root: &Path, path: &Path) -> Result<Source> {
        let text = fs::read_to_string(path)?;
        Ok(Source { path: relative_path(root, path)?, text })
    }

    /// Whether the file is generated, and so exempt from style rules.
    pub fn is_generated(&self) -> bool {
        self.path.contains("/gen/")
    }

    /// Whether the file is Rust.
    pub fn is_rust(&self) -> bool {
        self.path.ends_with(".rs")
    }
}

/// Runs all rules over the workspace.
///
/// # Errors
/// Lists every finding.
pub fn check(root: &Path) -> Result<()> {
    let (sources, mut findings) = read_sources(root)?;
    for source in &sources {
        findings.extend(text::findings(source));
        findings.extend(bindings::findings(source));
        findings.extend(pure::findings(source));
        findings.extend(modules::findings(source));
        findings.extend(styles::findings(source));
    }
    findings.extend(layers::findings(&sources));
    findings.extend(test_files::findings(&sources));
    findings.extend(provenance::findings(&sources));
    let (errors, notes) = translations::findings(&sources);
    findings.extend(errors);
    notes.iter().for_each(|note| println!("   note: {note}"));
    findings.sort();
    if !findings.is_empty() {
        bail!("{} findings:\n  {}", findings.len(), findings.join("\n  "));
    }
    println!("   {} files are tidy", sources.len());
    Ok(())
}

/// All text files of the project, and the findings about files that are too large.
pub fn read_sources(root: &Path) -> Result<(Vec<Source>, Vec<String>)> {
    let mut paths = Vec::new();
    for name in ROOTS.iter().map(|name| root.join(name)).filter(|dir| dir.is_dir()) {
        paths.extend(files_below(&name)?);
    }
    for entry in fs::read_dir(root)? {
        let path = entry?.path();
        if path.is_file() {
            paths.push(path);
        }
    }
    let mut sources = Vec::new();
    let mut findings = Vec::new();
    for path in paths {
        let relative = relative_path(root, &path)?;
        let bytes = fs::read(&path)?;
        findings.extend(text::size_finding(&relative, bytes.len()));
        if let Ok(text) = String::from_utf8(bytes) {
            sources.push(Source { path: relative, text });
        }
    }
    Ok((sources, findings))
}

fn relative_path(root: &Path, path: &Path) -> Result<String> {
    let relative = path.strip_prefix(root).context("below the root")?;
    Ok(relative.to_string_lossy().replace('\\', "/"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_workspace_is_tidy() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(3).unwrap();
        if let Err(error) = check(root) {
            panic!("{error:#}");
        }
    }
}
