//! Differential tests: short scripts must give the same output and status in this shell and in the
//! system's bash with GNU tools.
//!
//! Scripts are generated from a seeded grammar or come from `corpus.txt` and the lines of
//! `mistakes.txt`. They use only relative paths, no `..` and no network. Each runs with a time
//! limit in an empty directory and environment. Standard error is not compared, because bash's
//! messages include a line number and this shell's do not. `ETCD_LAB_SHELL_SCRIPTS` sets the number
//! of generated scripts.

#![allow(clippy::disallowed_methods)] // the machine's own shell is a real program with real files

mod grammar;
mod options;

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::{SystemTime, UNIX_EPOCH};

use actor::{Actor, HostInput, HostOutput};
use host::{Host, HostOptions};

/// The default number of generated scripts.
const SCRIPTS: u64 = 300;
/// Scripts per bash process, because starting one is most of the cost.
const BATCH: usize = 50;
/// The separator between the scripts' outputs.
const SEPARATOR: &str = "\u{1}end of script ";

/// Where the system's bash looks for tools.
const PATH: &str = "/usr/bin:/bin";

/// bash's exit status after a stack overflow.
const SEGMENTATION_FAULT: i32 = 128 + 11;
/// The exit status of `timeout` when it expires.
const TIMED_OUT: i32 = 124;

/// Virtual time for a script.
const RUN_US_MAX: u64 = 20_000_000;

/// Standard output and status in this shell.
fn run_in_lab(script: &str) -> (String, i32) {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("a clock");
    let epoch_us = now.as_micros() as u64;
    let mut host = Host::new(HostOptions { epoch_us, ..HostOptions::default() });
    let mut inputs = vec![HostInput::Exec { exec: 1, line: script.into() }];
    // Exit the shell after the script, so that an `EXIT` trap runs.
    let mut last = vec![HostInput::Exec { exec: 2, line: "exit".into() }];
    let mut now = 0;
    let mut text = Vec::new();
    loop {
        let mut ended = None;
        for output in host.turn(now, std::mem::take(&mut inputs)) {
            match output {
                HostOutput::Print { stderr: false, text: bytes, .. } => {
                    text.extend_from_slice(&bytes)
                }
                HostOutput::Done { exec, code } => ended = Some((exec, code)),
                _ => {}
            }
        }
        let text = || String::from_utf8_lossy(&text).into_owned();
        match ended {
            Some((2, code)) => return (text(), code),
            Some(_) => inputs = std::mem::take(&mut last),
            None => match host.next_wake().filter(|wake| *wake < RUN_US_MAX) {
                Some(wake) => now = wake,
                None => return (text() + "(no end)", 124),
            },
        }
    }
}

/// Runs several scripts in the system's bash.
fn run_in_real_bash(scripts: &[String], dir: &Path) -> Vec<(String, i32)> {
    let mut all = String::new();
    for (at, script) in scripts.iter().enumerate() {
        let own = dir.join(format!("{at}"));
        fs::create_dir_all(&own).expect("a folder");
        fs::write(dir.join(format!("{at}.sh")), script).expect("a file");
        all.push_str(&format!(
            "cd {at}; timeout 20 bash ../{at}.sh 2>> ../{at}.err\n\
             echo '{SEPARATOR}'$?; cd \"$OLDPWD\"\n"
        ));
    }
    let output = Command::new("bash")
        .args(["-c", &all])
        .current_dir(dir)
        .env_clear()
        .env("PATH", PATH)
        .env("HOME", "/root")
        .env("LC_ALL", "C.UTF-8")
        .stdin(Stdio::null())
        .stderr(Stdio::null())
        .output()
        .expect("bash starts");
    let text = String::from_utf8_lossy(&output.stdout);
    let mut rest = text.as_ref();
    let mut results = Vec::new();
    for _ in scripts {
        let (out, after) = rest.split_once(SEPARATOR).expect("an end for each script");
        let (status, after) = after.split_once('\n').expect("a line");
        results.push((out.to_string(), status.parse().expect("a status")));
        rest = after;
    }
    results
}

/// A tool of the lab that bash did not find when it ran the script with this index.
fn missing_tool(dir: &Path, at: usize) -> Option<String> {
    let errors = fs::read(dir.join(format!("{at}.err"))).expect("the script has run");
    let errors = String::from_utf8_lossy(&errors);
    let lines = errors.lines().filter_map(|line| line.strip_suffix(": command not found"));
    let mut names = lines.filter_map(|line| line.rsplit(": ").next());
    let is_tool = |name: &&str| run_in_lab(&format!("type -t '{name}'")).0 == "file\n";
    // A script may hide an installed tool by changing its `PATH`.
    let is_installed = |name: &str| PATH.split(':').any(|dir| Path::new(dir).join(name).exists());
    names.find(|name| !is_installed(name) && is_tool(name)).map(String::from)
}

/// The scripts of the corpus: one per paragraph, each preceded by a line describing it.
fn corpus() -> Vec<String> {
    include_str!("corpus.txt")
        .split("\n\n")
        .map(|script| script.trim().to_string() + "\n")
        .collect()
}

/// Each line of `mistakes.txt` run plain, with `set -e` and with `set -u`, to compare which errors
/// end a script.
fn error_scripts() -> impl Iterator<Item = String> {
    let script = |line, mode| format!("{mode}trap 'echo end' EXIT\n{line}\necho next $?\n");
    let modes = ["", "set -e\n", "set -u\n"];
    let lines = include_str!("mistakes.txt").lines();
    lines.flat_map(move |line| modes.map(|mode| script(line, mode)))
}

/// Whether the script uses the one tool of the corpus that a minimal Debian lacks.
fn uses_column(script: &str) -> bool {
    script.contains("| column ")
}

#[test]
#[ignore = "needs /usr/bin/column"]
fn scripts_with_column_behave_as_in_bash() {
    let scripts = Vec::from_iter(corpus().into_iter().filter(|script| uses_column(script)));
    assert_same_as_bash(&scripts, tempfile::tempdir().expect("a temporary directory").path());
}

#[test]
#[ignore = "needs bash"]
fn scripts_behave_as_in_bash() {
    let count = std::env::var("ETCD_LAB_SHELL_SCRIPTS").ok().and_then(|text| text.parse().ok());
    let first =
        std::env::var("ETCD_LAB_SHELL_SEED").ok().and_then(|text| text.parse().ok()).unwrap_or(0);
    let mut scripts = corpus();
    scripts.retain(|script| !uses_column(script));
    scripts.extend(error_scripts());
    scripts.extend((first..first + count.unwrap_or(SCRIPTS)).map(grammar::random_script));
    assert_same_as_bash(&scripts, tempfile::tempdir().expect("a temporary directory").path());
}

fn assert_same_as_bash(scripts: &[String], dir: &Path) {
    assert!(!scripts.is_empty());
    let mut differ = 0;
    let mut report = String::new();
    let mut compared = 0;
    for (batch, scripts) in scripts.chunks(BATCH).enumerate() {
        let own = dir.join(format!("batch{batch}"));
        let results = run_in_real_bash(scripts, &own);
        for (at, (script, (out, status))) in scripts.iter().zip(results).enumerate() {
            // Skip infinite recursion, which this shell ends with an error message.
            if [SEGMENTATION_FAULT, TIMED_OUT].contains(&status) {
                continue;
            }
            assert_eq!(missing_tool(&own, at), None, "a tool is not installed:\n{script}");
            compared += 1;
            let (ours, code) = run_in_lab(script);
            if (&ours, code) != (&out, status) {
                differ += 1;
                if ours.len() + out.len() > 20_000 {
                    report.push_str("(long)");
                    continue;
                }
                report.push_str(&format!(
                    "=== script\n{script}--- bash, status {status}\n{out}--- here, status {code}\n{ours}\n"
                ));
            }
        }
    }
    println!("{} scripts, {differ} differ", scripts.len());
    assert!(compared * 10 >= scripts.len() * 9, "bash finished only {compared} scripts");
    assert!(differ == 0, "{differ} of {} scripts differ:\n{report}", scripts.len());
}
