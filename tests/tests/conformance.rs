//! Replays recordings of real etcd 3.4 to 3.7 and kubectl 1.37.2, each in a fresh lab. Every
//! command must produce the recorded output and exit status.
//!
//! The recordings are in `tests/conformance/PROFILE/THEME/`, with kubectl's under `kube`.
//! `known-differences.txt` lists the cases that are expected to differ, with the reason. `etcd-lab
//! conform` runs the same code on any other recordings.

use etcd_lab_tests::recordings::{known_differences, recordings, root_dir};
use prover::recordings::{CaseOutcome, known_difference, run_case};

/// Asserts that each recording in a directory passes under `profile`, except that known differences
/// must fail.
fn check_recordings(dir: &str, profile: &str, recordings_min: usize, commands_min: usize) {
    let recordings = recordings(dir);
    assert!(recordings.len() >= recordings_min, "only {} recordings", recordings.len());
    let list = known_differences();
    let mut commands = 0;
    let mut listed = 0;
    let mut wrong = Vec::new();
    for (name, text) in &recordings {
        commands += text.lines().filter(|line| line.starts_with("$ ")).count();
        let reason = known_difference(&list, dir, name);
        listed += usize::from(reason.is_some());
        match (run_case(text, profile), reason.is_some()) {
            (CaseOutcome::Passed, false) => {}
            (CaseOutcome::Passed, true) => wrong.push(format!("{name} passes, yet it is listed")),
            (_, true) => {}
            (CaseOutcome::CannotRun(why), false) => {
                wrong.push(format!("{name} cannot run: {why}"));
            }
            (CaseOutcome::Failed(diffs), false) => {
                wrong.push(format!("{name}:\n{}", diffs.join("")));
            }
        }
    }
    println!("{dir}: {} recordings, {commands} commands, {listed} listed", recordings.len());
    assert!(commands > commands_min, "only {commands} commands");
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn recorded_commands_answer_as_etcd_3_4_did() {
    check_recordings("3.4", "3.4", 93, 1900);
}

#[test]
fn recorded_commands_answer_as_etcd_3_5_did() {
    check_recordings("3.5", "3.5", 90, 1850);
}

#[test]
fn recorded_commands_answer_as_etcd_3_6_did() {
    check_recordings("3.6", "3.6", 73, 1300);
}

#[test]
fn recorded_commands_answer_as_etcd_3_7_did() {
    check_recordings("3.7", "3.7", 73, 1300);
}

#[test]
fn recorded_commands_answer_as_kubectl_1_37_did() {
    check_recordings("kube", "3.7", 27, 400);
}

#[test]
fn known_differences_name_existing_recordings() {
    for line in
        known_differences().lines().filter(|line| !line.starts_with('#') && !line.is_empty())
    {
        let (case, _) = line.split_once(": ").expect("CASE: REASON");
        let (profiles, case) = match case.split_once(' ') {
            Some((profile, case)) => (vec![profile], case),
            None => (vec!["3.4", "3.5"], case),
        };
        for profile in profiles {
            let path = root_dir().join(profile).join(format!("{case}.trycmd"));
            assert!(path.exists(), "{line}");
        }
    }
}

#[test]
fn an_altered_recording_fails() {
    let (name, text) = recordings("3.4").swap_remove(0);
    for (label, changed) in [
        ("an output", text.replacen("OK\n", "KO\n", 1)),
        ("a status", text.replacen("? ", "? 1", 1)),
    ] {
        if changed == text {
            continue;
        }
        let outcome = run_case(&changed, "3.4");
        assert!(
            matches!(outcome, CaseOutcome::Failed(_)),
            "{name} with {label} changed: {outcome:?}"
        );
        return;
    }
    panic!("{name} holds nothing to change");
}
