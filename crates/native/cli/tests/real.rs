//! Runs the scripts in `real/` and compares their output with recordings of real etcd, etcdctl and
//! etcdutl, one per release. `real/record.sh` makes the recordings.

use std::fs::{File, read_to_string};
use std::path::Path;
use std::process::Command;

fn compare_with_recording(name: &str) {
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/real");
    for profile in session_input::PROFILES_COMPARED {
        let script = File::open(dir.join(format!("{name}.sh"))).expect("a script");
        let mut command = Command::new(env!("CARGO_BIN_EXE_etcd-lab"));
        command.args(["sh", "--members", "1", "--profile", profile]).stdin(script);
        let output = command.output().expect("the program starts");
        let recorded = dir.join(format!("{name}.{profile}.txt"));
        let recorded = read_to_string(recorded).expect("a recording");
        assert!(recorded.lines().count() > 20, "{name} {profile}: the recording is too short");
        assert_eq!(String::from_utf8_lossy(&output.stdout), recorded, "{name} {profile}");
    }
}

#[test]
fn the_grpc_gateway_matches_etcd() {
    compare_with_recording("gateway");
}

#[test]
fn users_and_permissions_match_etcd() {
    compare_with_recording("users");
}

#[test]
fn membership_changes_match_etcd() {
    compare_with_recording("members");
}

#[test]
fn downgrades_are_refused_as_in_etcd() {
    compare_with_recording("downgrades");
}

#[test]
fn error_messages_match_etcd() {
    compare_with_recording("mistakes");
}

#[test]
fn snapshot_and_data_files_match_etcd() {
    compare_with_recording("files");
}

#[test]
fn watches_and_locks_match_etcd() {
    compare_with_recording("watches");
}
