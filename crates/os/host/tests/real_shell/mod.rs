//! The same short scripts in this shell and in the machine's own bash with its GNU tools: output and
//! status must be the same.
//!
//! Scripts come from a grammar by seed, from `corpus.txt`, and from the lines of `mistakes.txt`. They have relative paths only, no `..` and
//! no network; each runs in an empty folder and environment, for a limited time. Standard error is not
//! compared: a script's messages name a line, this shell's do not. `ETCD_LAB_SHELL_SCRIPTS` says how many
//! are generated.

#![allow(clippy::disallowed_methods)] // the machine's own shell is a real program with real files

mod grammar;
mod options;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{SystemTime, UNIX_EPOCH};

use actor::{Actor, HostInput, HostOutput};
use host::{Host, HostOptions};

/// Generated scripts of a usual run.
const SCRIPTS: u64 = 300;
/// So many scripts share a process of bash: starting one is most of the work.
const BATCH: usize = 50;
/// What stands between their outputs.
const MARK: &str = "\u{1}end of script ";

/// What bash ends with when its stack does.
const SEGMENTATION_FAULT: i32 = 128 + 11;
/// What `timeout` ends with.
const TIMED_OUT: i32 = 124;

/// Virtual time for a script.
const RUN_US_MAX: u64 = 20_000_000;

/// Standard output and status in this shell.
fn here(script: &str) -> (String, i32) {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("a clock");
    let epoch_us = now.as_micros() as u64;
    let mut host = Host::new(HostOptions { epoch_us, ..HostOptions::default() });
    let mut inputs = vec![HostInput::Exec { exec: 1, line: script.into() }];
    // The end of the script is the end of the shell, which may have a trap for it.
    let mut last = vec![HostInput::Exec { exec: 2, line: "exit".into() }];
    let (mut now, mut text) = (0, Vec::new());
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

/// The same in the machine's bash, for several scripts; None where there is none.
fn there(scripts: &[String], folder: &Path) -> Option<Vec<(String, i32)>> {
    let mut all = String::new();
    for (at, script) in scripts.iter().enumerate() {
        let own = folder.join(format!("{at}"));
        fs::create_dir_all(&own).expect("a folder");
        fs::write(folder.join(format!("{at}.sh")), script).expect("a file");
        all.push_str(&format!(
            "cd {at}; timeout 20 bash ../{at}.sh; echo '{MARK}'$?; cd \"$OLDPWD\"\n"
        ));
    }
    let output = Command::new("bash")
        .args(["-c", &all])
        .current_dir(folder)
        .env_clear()
        .env("PATH", "/usr/bin:/bin")
        .env("HOME", "/root")
        .env("LC_ALL", "C.UTF-8")
        .stdin(Stdio::null())
        .stderr(Stdio::null())
        .output()
        .ok()?;
    let text = String::from_utf8_lossy(&output.stdout);
    let mut rest = text.as_ref();
    let mut results = Vec::new();
    for _ in scripts {
        let (out, after) = rest.split_once(MARK).expect("an end for each script");
        let (status, after) = after.split_once('\n').expect("a line");
        results.push((out.to_string(), status.parse().expect("a status")));
        rest = after;
    }
    Some(results)
}

fn scratch() -> PathBuf {
    let folder = std::env::temp_dir().join(format!("etcd-lab-shell-{}", std::process::id()));
    fs::create_dir_all(&folder).expect("a folder for scripts");
    folder
}

/// The scripts of the corpus: paragraphs, with a line before each that says what it shows.
fn corpus() -> Vec<String> {
    include_str!("corpus.txt")
        .split("\n\n")
        .map(|script| script.trim().to_string() + "\n")
        .collect()
}

/// Each line of the list of mistakes as it is, with `set -e` and with `set -u`: which of them end a script?
fn mistakes() -> impl Iterator<Item = String> {
    let script = |line, mode| format!("{mode}trap 'echo end' EXIT\n{line}\necho next $?\n");
    let modes = ["", "set -e\n", "set -u\n"];
    let lines = include_str!("mistakes.txt").lines();
    lines.flat_map(move |line| modes.map(|mode| script(line, mode)))
}

#[test]
fn scripts_do_what_they_do_in_bash() {
    let count = std::env::var("ETCD_LAB_SHELL_SCRIPTS").ok().and_then(|text| text.parse().ok());
    let first =
        std::env::var("ETCD_LAB_SHELL_SEED").ok().and_then(|text| text.parse().ok()).unwrap_or(0);
    let mut scripts = corpus();
    scripts.extend(mistakes());
    let written = scripts.len();
    scripts.extend((first..first + count.unwrap_or(SCRIPTS)).map(grammar::script));
    let folder = scratch();
    let (mut differ, mut report) = (0, String::new());
    for (batch, scripts) in scripts.chunks(BATCH).enumerate() {
        let own = folder.join(format!("batch{batch}"));
        let Some(results) = there(scripts, &own) else {
            test_support::skip("there is no bash on this machine to compare with");
            return;
        };
        for (script, (out, status)) in scripts.iter().zip(results) {
            // An endless recursion, which ours ends with a message.
            if [SEGMENTATION_FAULT, TIMED_OUT].contains(&status) {
                continue;
            }
            let (ours, code) = here(script);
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
    fs::remove_dir_all(&folder).expect("the folder goes");
    println!("{} scripts, {written} of them written by hand; {differ} differ", scripts.len());
    assert!(differ == 0, "{differ} of {} scripts differ:\n{report}", scripts.len());
}
