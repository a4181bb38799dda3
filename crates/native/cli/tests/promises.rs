//! Scripts, command lines and lessons that were written for earlier versions still work
//! (`tests/promises/README.md`).

use std::fs;
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};

use crate::support::versions_with_file;

/// The directories of the versions that have a script and a lesson.
fn version_dirs() -> Vec<PathBuf> {
    versions_with_file("script.sh")
}

fn etcd_lab(words: &[&str], input: Stdio) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_etcd-lab"));
    command.args(words).stdin(input).output().expect("it can be started")
}

#[test]
fn a_script_prints_what_it_printed() {
    for version in version_dirs() {
        let script = fs::File::open(version.join("script.sh")).unwrap();
        let output = etcd_lab(&["sh", "--seed", "3"], script.into());
        let printed = String::from_utf8_lossy(&output.stdout);
        let wanted = fs::read_to_string(version.join("script.out")).unwrap();
        assert_eq!(printed, wanted, "{}", version.display());
        assert_eq!(output.status.code(), Some(3), "{}", version.display());
    }
}

#[test]
fn old_links_and_session_files_can_be_traced() {
    for version in versions_with_file("sessions.txt") {
        let lines = fs::read_to_string(version.join("sessions.txt")).unwrap();
        let sources = lines.lines().filter_map(|line| line.split(' ').next());
        for source in sources.filter(|source| !source.ends_with(".json")) {
            let file = version.join(source).display().to_string();
            let argument = if source.starts_with('?') { source } else { &file };
            let output = etcd_lab(&["trace", "--link", argument], Stdio::null());
            assert!(output.status.success(), "{source}: {output:?}");
        }
    }
}

#[test]
fn recorded_links_replay_with_the_recorded_results() {
    for name in [
        "552d11cd-recorded/data/manual",
        "552d11cd-recorded/data/solution",
        "e466fabf/data/played",
        "e466fabf/data/taken-over",
        "403343d2/data/session",
    ] {
        let link = test_support::read_recording(&format!("promises/{name}.link"));
        let output = etcd_lab(&["trace", "--link", link.trim()], Stdio::null());
        assert!(output.status.success() && output.stderr.is_empty(), "{name}: {output:?}");
    }
}

#[test]
fn command_lines_end_as_they_did() {
    for version in versions_with_file("commands.txt") {
        for line in fs::read_to_string(version.join("commands.txt")).unwrap().lines() {
            let mut parts = line.splitn(3, "  ");
            let status = parts.next().expect("a status");
            let words = parts.next().expect("words");
            // None is `etcd-lab` alone.
            let command: Vec<&str> = parts.next().unwrap_or_default().split(' ').collect();
            let command: Vec<&str> = command.into_iter().filter(|word| !word.is_empty()).collect();
            let output = crate::support::etcd_lab(&command).current_dir(&version).output().unwrap();
            let text = [output.stdout, output.stderr].concat();
            let text = String::from_utf8_lossy(&text);
            assert_eq!(output.status.code(), status.parse().ok(), "{line}: {text}");
            assert!(text.contains(words), "{line}: {text}");
        }
    }
}

/// The scripts use GNU sed.
#[cfg(target_os = "linux")]
#[test]
fn a_bash_script_gets_the_same_answers_from_the_program() {
    for version in versions_with_file("program.sh") {
        let dir = crate::support::TempDir::new("promised-program");
        let mut bash = Command::new("bash");
        bash.arg(version.join("program.sh")).env("LAB", env!("CARGO_BIN_EXE_etcd-lab"));
        let (code, text, errors) =
            crate::support::run(bash.current_dir(&dir.0).stdin(Stdio::null()));
        assert_eq!(code, 0, "{text}{errors}");
    }
}

#[test]
fn a_teachers_own_lesson_holds() {
    for version in version_dirs() {
        let dir = version.join("lessons");
        let output = etcd_lab(&["lessons", "check", dir.to_str().unwrap()], Stdio::null());
        let text = String::from_utf8_lossy(&output.stdout);
        assert!(output.status.success(), "{text}");
        assert!(text.contains(" right and "), "no lesson was run: {text}");
    }
}

#[test]
fn a_script_in_a_scene_file_prints_the_same_output() {
    let with_scene: Vec<PathBuf> =
        version_dirs().into_iter().filter(|version| version.join("scene.sh").is_file()).collect();
    assert!(!with_scene.is_empty());
    for version in with_scene {
        let scene = version.join("lessons/scenes/one-down.toml");
        let script = fs::File::open(version.join("scene.sh")).unwrap();
        let output = etcd_lab(&["sh", "--scene", scene.to_str().unwrap()], script.into());
        let wanted = fs::read_to_string(version.join("scene.out")).unwrap();
        assert_eq!(String::from_utf8_lossy(&output.stdout), wanted, "{}", version.display());
    }
}
