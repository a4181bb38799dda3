//! Steps from runbooks and install guides, with their expected output.
//!
//! Each directory in `tests/procedures/` is one test. Every `NAME.sh` in it is piped to `etcd-lab
//! sh`, with the arguments in its first line (`# args: --scene kubeadm`). Standard output and error
//! together must equal `NAME.expected`, where `[..]` matches any text within a line.
//!
//! The second line names the source of that output; see `tests/README.md`. Only the scripts marked
//! `# source: recorded` compare the lab with real programs.
//!
//! Set `ETCD_LAB_PROCEDURE=NAME` to run only the scripts whose names contain `NAME`.

use std::io::Read;
use std::path::{Path, PathBuf};

use crate::support::{TempDir, etcd_lab};

const FILTER_VARIABLE: &str = "ETCD_LAB_PROCEDURE";

/// A script with Kubernetes costs as much as ten others. `cargo xtask soak sweeps` runs all of them.
const KUBERNETES_STEP: usize = 3;

macro_rules! directories {
    ($($name:ident)*) => {
        const DIRECTORIES: &[&str] = &[$(stringify!($name)),*];
        $(#[test]
        fn $name() {
            check_directory(stringify!($name));
        })*
    };
}

directories! { etcd files guides kubernetes network shell systemd why }

fn list_dir(directory: &str) -> Vec<PathBuf> {
    let path = test_support::workspace_path("tests/procedures").join(directory);
    let entries = std::fs::read_dir(&path).unwrap_or_else(|why| panic!("{path:?}: {why}"));
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.expect("an entry").path()).collect();
    paths.sort();
    paths
}

fn check_directory(directory: &str) {
    let mut scripts = list_dir(directory);
    scripts.retain(|path| path.extension().is_some_and(|extension| extension == "sh"));
    assert!(!scripts.is_empty(), "{directory} has no scripts");
    if let Ok(filter) = std::env::var(FILTER_VARIABLE) {
        scripts
            .retain(|path| path.file_name().expect("a name").to_string_lossy().contains(&filter));
    } else {
        let mut is_sampled = test_support::sampler(KUBERNETES_STEP);
        scripts.retain(|path| !has_kubernetes(path) || is_sampled());
    }
    let temp = TempDir::new(&format!("procedures-{directory}"));
    let failures: Vec<String> =
        scripts.iter().filter_map(|script| check_script(script, &temp)).collect();
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

fn has_kubernetes(script: &Path) -> bool {
    let text = std::fs::read_to_string(script).expect("a script in UTF-8");
    text.lines().next().is_some_and(|args| args.contains("--scene kube"))
}

/// Runs a script, and describes the difference if its output is not the expected one.
fn check_script(script: &Path, temp: &TempDir) -> Option<String> {
    let text = std::fs::read_to_string(script).expect("a script in UTF-8");
    let args = text.lines().next().and_then(|line| line.strip_prefix("# args:"));
    let args = args.unwrap_or_else(|| panic!("{script:?} must start with `# args:`"));
    // Each line is an input of the session, so leave out the one that only describes the test.
    let lines = text.split_inclusive('\n').filter(|line| !line.starts_with("# source:"));
    temp.write("input", lines.collect::<String>());
    let (mut reader, writer) = std::io::pipe().expect("a pipe");
    // The command holds the pipe's writing ends, so it must be dropped before reading to the end.
    let mut child = etcd_lab(&["sh"])
        .args(args.split_whitespace())
        .stdin(std::fs::File::open(temp.0.join("input")).expect("a script"))
        .stdout(writer.try_clone().expect("a second writer"))
        .stderr(writer)
        .spawn()
        .expect("the program starts");
    let mut actual = Vec::new();
    reader.read_to_end(&mut actual).expect("its output");
    child.wait().expect("it exits");
    let expected = std::fs::read(script.with_extension("expected")).expect("an expected output");
    (!matches(expected.trim_ascii_end(), actual.trim_ascii_end())).then(|| {
        let [expected, actual] = [&expected, &actual].map(|bytes| String::from_utf8_lossy(bytes));
        format!("== {}, expected:\n{expected}-- actual:\n{actual}", script.display())
    })
}

fn matches(pattern: &[u8], text: &[u8]) -> bool {
    let Some(at) = pattern.windows(4).position(|window| window == b"[..]") else {
        return pattern == text;
    };
    let Some(text) = text.strip_prefix(&pattern[..at]) else { return false };
    let line_end = text.iter().position(|byte| *byte == b'\n').unwrap_or(text.len());
    (0..=line_end).any(|skipped| matches(&pattern[at + 4..], &text[skipped..]))
}

#[test]
fn a_wildcard_matches_only_within_a_line() {
    assert!(matches(b"a[..]c\nd[..]", b"abcbc\nd"));
    assert!(!matches(b"a[..]c", b"ab\nc"));
    assert!(!matches(b"a[..]", b"ba"));
}

#[test]
fn every_directory_has_a_test() {
    let found = list_dir("").into_iter().filter(|path| path.is_dir());
    let names: Vec<String> =
        found.map(|path| path.file_name().unwrap().to_string_lossy().into_owned()).collect();
    assert_eq!(names, DIRECTORIES);
}
