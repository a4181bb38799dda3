//! Checks that generated code is up to date, using the checksums of its inputs and outputs that
//! `cargo run -p codegen` writes. A test run therefore need not compile the generator. `cargo xtask
//! soak generator` does, and regenerates the code for comparison.

use std::fmt::Write;
use std::path::Path;

use anyhow::Result;
use sha2::{Digest, Sha256};

use super::Source;

/// The checksum file, in `sha256sum` format: a checksum, two spaces, and a path from the root.
pub const CHECKSUM_FILE: &str = "crates/etcd/proto/src/gen/SHA256SUMS";
/// Every file in these directories has a checksum.
const CHECKSUMMED_DIRS: [&str; 3] =
    ["crates/native/codegen/src/", "crates/etcd/proto/proto/", "crates/etcd/proto/src/gen/"];

/// The expected contents of the checksum file for the workspace at `root`.
///
/// # Errors
/// When a file cannot be read.
pub fn compute_checksums(root: &Path) -> Result<String> {
    Ok(checksum_lines(&super::read_sources(root)?.0).join("\n") + "\n")
}

/// One line per checksummed file, ordered by path.
fn checksum_lines(sources: &[Source]) -> Vec<String> {
    let summed = |source: &&Source| {
        source.path != CHECKSUM_FILE
            && CHECKSUMMED_DIRS.iter().any(|dir| source.path.starts_with(dir))
    };
    let mut lines: Vec<String> = sources.iter().filter(summed).map(checksum_line).collect();
    lines.sort_by(|a, b| a[64..].cmp(&b[64..]));
    lines
}

/// Reports files that were changed, added or removed since the checksums were written.
pub fn findings(sources: &[Source]) -> Vec<String> {
    let lines = checksum_lines(sources);
    let listed = sources.iter().find(|source| source.path == CHECKSUM_FILE);
    let listed: Vec<&str> = listed.map_or("", |source| &source.text).lines().collect();
    let stale = lines.iter().filter(|line| !listed.contains(&line.as_str()));
    let gone = listed.iter().filter(|listed| !lines.iter().any(|line| line == *listed));
    let paths = stale.map(String::as_str).chain(gone.copied()).filter_map(|line| line.get(66..));
    let mut found: Vec<String> = paths
        .map(|path| format!("{path}:1: does not match {CHECKSUM_FILE}: run `cargo run -p codegen`"))
        .collect();
    found.sort();
    found.dedup();
    found
}

fn checksum_line(source: &Source) -> String {
    let mut line = String::new();
    for byte in Sha256::digest(&source.text) {
        let _ = write!(line, "{byte:02x}");
    }
    line + "  " + &source.path
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn changed_inputs_and_outputs_are_reported() {
        let source = |path: &str, text: &str| Source { path: path.into(), text: text.into() };
        let mut sources = vec![
            source("crates/etcd/proto/proto/kv.proto", "message KeyValue {}"),
            source("crates/etcd/proto/src/gen/mvccpb.rs", "pub struct KeyValue {}"),
            source("crates/etcd/proto/src/lib.rs", "//! Not made by anyone."),
        ];
        let sums: Vec<String> = sources[..2].iter().map(checksum_line).collect();
        sources.push(source(CHECKSUM_FILE, &(sums.join("\n") + "\n")));
        assert_eq!(findings(&sources), Vec::<String>::new());
        for (at, path) in
            [(0, "crates/etcd/proto/proto/kv.proto"), (1, "crates/etcd/proto/src/gen/mvccpb.rs")]
        {
            let text = std::mem::replace(&mut sources[at].text, "changed".into());
            let found = findings(&sources);
            assert!(found.len() == 1 && found[0].starts_with(path), "{found:?}");
            sources[at].text = text;
        }
        sources.remove(0);
        assert_eq!(findings(&sources).len(), 1, "a source that is gone");
    }
}
