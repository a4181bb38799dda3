//! `cargo xtask test --changed`: finds the crates that a change can affect.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result};

use crate::process::capture_stdout;
use crate::workspace::{Crate, crates, files_below};

/// Files that affect every crate.
const GLOBAL_FILES: [&str; 5] =
    ["Cargo.toml", "Cargo.lock", "clippy.toml", "rustfmt.toml", ".cargo/"];

/// Files that a crate reads from outside its directory without naming them one by one.
const READERS: [(&str, &str); 8] = [
    ("docs/", "bundle"),
    ("index.html", "ui"),
    ("lessons/", "publish"),
    ("lessons/", "etcd-lab"),
    ("tests/conformance/", "test-support"),
    ("tests/data/", "test-support"),
    ("tests/procedures/", "etcd-lab"),
    ("tests/stored/", "etcd-lab"),
];

/// The files that differ from `since`. By default these are the uncommitted changes or, if there are
/// none, those of the last commit.
pub(crate) fn files(root: &Path, since: Option<&str>) -> Result<Vec<String>> {
    let git = |words: &[&str]| capture_stdout(Command::new("git").current_dir(root).args(words));
    let base = since.unwrap_or("HEAD");
    let diff = git(&["diff", "-z", "--name-only", "--no-renames", "--end-of-options", base, "--"]);
    let mut names = diff.with_context(|| format!("cannot compare the checkout with `{base}`"))?;
    names += &git(&["ls-files", "-z", "--others", "--exclude-standard"])?;
    if names.is_empty() && since.is_none() {
        return files(root, Some("HEAD~"));
    }
    let names: Vec<String> = names.split_terminator('\0').map(str::to_owned).collect();
    println!("   files changed since {base}: {}", names.len());
    Ok(names)
}

/// The packages that contain or read these files.
pub(crate) fn packages_using(root: &Path, files: &[String]) -> Result<BTreeSet<String>> {
    let mut found = BTreeSet::new();
    for krate in crates(root)? {
        if uses_any_file(root, &krate, files)? {
            found.insert(krate.name);
        }
    }
    Ok(found)
}

pub(crate) fn with_dependants(
    root: &Path,
    packages: &BTreeSet<String>,
) -> Result<BTreeSet<String>> {
    let crates = crates(root)?;
    let mut found = packages.clone();
    while let Some(next) =
        crates.iter().find(|it| !found.contains(&it.name) && depends_on_any(it, &found, false))
    {
        found.insert(next.name.clone());
    }
    // A dev-dependency affects a crate's tests, but not its dependants.
    let affected = |it: &Crate| found.contains(&it.name) || depends_on_any(it, &found, true);
    Ok(crates.into_iter().filter(affected).map(|krate| krate.name).collect())
}

fn depends_on_any(krate: &Crate, on: &BTreeSet<String>, is_dev: bool) -> bool {
    let tables = krate.manifest.split("\n[").filter_map(|table| table.split_once(']'));
    tables
        .filter(|(name, _)| name.ends_with("dependencies") && name.contains("dev-") == is_dev)
        .flat_map(|(_, rows)| rows.lines().filter_map(|row| row.split(['.', ' ']).next()))
        .any(|name| on.contains(name))
}

fn uses_any_file(root: &Path, krate: &Crate, files: &[String]) -> Result<bool> {
    let read = READERS.iter().filter(|(_, name)| *name == krate.name).map(|(path, _)| path);
    let mut inputs: Vec<_> = GLOBAL_FILES.iter().chain(read).map(|path| root.join(path)).collect();
    inputs.push(krate.dir.clone());
    for source in files_below(&krate.dir)? {
        if source.extension().is_some_and(|it| it == "rs" || it == "toml") {
            // The paths of `include_str!`, `#[path]` and a library's root.
            let text = std::fs::read_to_string(&source)?;
            let paths = text.split('"').filter(|it| it.starts_with("../"));
            let paths = paths.filter(|it| it.contains(char::is_alphabetic));
            inputs.extend(paths.map(|path| {
                let below = path.trim_start_matches("../");
                let levels = (path.len() - below.len()) / "../".len();
                source.ancestors().nth(levels + 1).unwrap_or(root).join(below)
            }));
        }
    }
    Ok(files.iter().any(|file| inputs.iter().any(|input| root.join(file).starts_with(input))))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::workspace::Workspace;

    #[test]
    fn a_change_selects_its_crate_its_readers_and_their_dependants() {
        let root = Workspace::find().unwrap().root;
        for (file, selected, unaffected) in [
            ("crates/os/tools/src/text/tac.rs", "tools host lab etcd-lab", "bash member ui"),
            ("crates/os/machine/src/deleted.rs", "machine apiserver", "posix"),
            ("crates/page/draw/src/lib.rs", "draw ui", "host"),
            ("crates/page/console-wasm/src/lib.rs", "kube-wasm", "lab-wasm"),
            ("docs/limits.md", "posix ui", "member"),
            ("lessons/v1-first-key/en.md", "etcd-lab", "host"),
            ("Cargo.lock", "wal xtask", ""),
            ("README.md", "", "xtask etcd-lab"),
        ] {
            let named = packages_using(&root, &[file.to_owned()]).unwrap();
            let found = with_dependants(&root, &named).unwrap();
            assert!(selected.split_whitespace().all(|it| found.contains(it)), "{file}: {found:?}");
            assert!(
                !unaffected.split_whitespace().any(|it| found.contains(it)),
                "{file}: {found:?}"
            );
        }
    }
}
