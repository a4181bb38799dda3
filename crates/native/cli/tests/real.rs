//! Scripts that real etcd, etcdctl and etcdutl have run too, each release on its own: what they printed lies
//! beside them, and must be printed here (`real/record.sh`).

use std::fs::{File, read_to_string};
use std::path::Path;
use std::process::Command;

fn play(name: &str) {
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/real");
    for profile in frame::PROFILES_COMPARED {
        let script = File::open(dir.join(format!("{name}.sh"))).expect("a script");
        let mut command = Command::new(env!("CARGO_BIN_EXE_etcd-lab"));
        command.args(["sh", "--members", "1", "--profile", profile]).stdin(script);
        let output = command.output().expect("it can be started");
        let recorded = dir.join(format!("{name}.{profile}.txt"));
        let recorded = read_to_string(recorded).expect("a recording");
        assert!(recorded.lines().count() > 20, "{name} {profile}: a recording of nothing");
        assert_eq!(String::from_utf8_lossy(&output.stdout), recorded, "{name} {profile}");
    }
}

#[test]
fn the_gateway_answers_as_etcd_does() {
    play("gateway");
}

#[test]
fn users_may_do_what_etcd_lets_them() {
    play("users");
}

#[test]
fn members_come_and_go_as_in_etcd() {
    play("members");
}

#[test]
fn downgrades_are_refused_as_in_etcd() {
    play("downgrades");
}

#[test]
fn mistakes_get_etcds_answers() {
    play("mistakes");
}

#[test]
fn files_are_told_of_and_made_as_by_etcd() {
    play("files");
}

#[test]
fn watches_and_locks_tell_what_etcds_do() {
    play("watches");
}
