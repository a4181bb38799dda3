//! Data directories that the programs of earlier versions really wrote open whole.

use std::path::Path;
use std::process::Command;

use nix::sys::signal::Signal;

use super::process::Etcd;
use crate::support::{run, run_line};

/// A member on the directory `dir` of a recorded archive.
fn unpack(version: &str, archive: &str, dir: &str) -> Etcd {
    let mut etcd = Etcd::new();
    let archive =
        test_support::workspace_path(&format!("tests/stored/data-directories/{version}/{archive}"));
    assert_eq!(run(Command::new("tar").arg("-xzf").arg(archive).current_dir(&etcd.dir.0)).0, 0);
    let name = Path::new(dir).file_name().expect("a name").display();
    etcd.set_flags(&format!("data-dir={dir} name={name}"));
    etcd
}

/// Standard output and error.
fn etcdctl(etcd: &Etcd, command: &str) -> String {
    let flags =
        format!("--endpoints={} --dial-timeout=120s --command-timeout=120s", etcd.client.address);
    let (_, output, errors) = run_line(&format!("etcdctl {flags} {command}"));
    output + &errors
}

#[tokio::test]
async fn the_directory_of_a_killed_member_opens_whole_and_survives_another_kill() {
    let zeros = format!("end{}\n", "\0".repeat(5000));
    let plums = "plum\n".repeat(60_000);
    for (version, user, revision, last, big, compacted) in [
        ("552d11cd-recorded", "", 30, "acknowledged\n", &plums, 3),
        ("e466fabf", "--user=root:pw", 29, "梨\n", &plums, 3),
        ("403343d2", "--user=root:pw", 29, "梨\n", &"quince\n".repeat(40_000), 6),
        ("6da0f7d9", "--user=root:pw", 29, "梨\n", &"quince\n".repeat(40_000), 6),
    ] {
        let mut etcd = unpack(version, "killed.tar.gz", "killed");
        for revision in [revision, revision + 1] {
            etcd.start().await;
            let ctl = |command: &str| etcdctl(&etcd, &format!("{user} {command}"));
            let value = |key: &str| ctl(&format!("get --print-value-only {key}"));
            assert_eq!(["/app/name", "/app/gone", "/app/last"].map(value), ["three\n", "", last]);
            let at = |key: &str, revision: u64| value(&format!("{key} --rev={revision}"));
            assert!(at("/app/name", compacted - 1).contains("has been compacted"));
            if compacted == 3 {
                assert_eq!([at("/app/name", 3), at("/app/gone", 5)], ["two\n", "x\n"]);
            } else {
                assert_eq!(at("/app/ --prefix", compacted), "three\n");
            }
            let revisions = r#""create_revision":2,"mod_revision":4,"version":3,"#;
            assert!(ctl("get /app/name -w json").contains(revisions));
            assert_eq!(value("/many/ --prefix").lines().count(), 20);
            assert!(value("/big") == format!("{big}\n"));
            assert!(ctl("get /app/name -w json").contains(&format!("\"revision\":{revision},")));

            let lease = ctl(&format!(
                "lease timetolive --keys {}",
                ctl("lease list").lines().last().unwrap()
            ));
            assert!(lease.contains("TTL(900000000s)") && lease.contains("/app/leased"), "{lease}");
            if user.is_empty() {
                assert!(value("/app/zeros") == zeros);
            } else {
                assert_eq!(etcdctl(&etcd, "--user=till:coin get /app/name"), "/app/name\nthree\n");
                assert!(etcdctl(&etcd, "--user=till:coin put /app/name x").contains("denied"));
            }
            assert_eq!(ctl("put new 1"), "OK\n");
            etcd.stop(Signal::SIGKILL).await;
        }
    }
}

#[tokio::test]
async fn etcdutl_warns_while_a_database_is_behind_its_wal() {
    let mut etcd = unpack("552d11cd-recorded", "killed.tar.gz", "killed");
    let dir = etcd.dir.0.display().to_string();
    let errors = |command: &str| {
        run_line(&format!("etcdutl snapshot {command} {dir}/killed/member/snap/db")).2
    };
    for command in ["status", &format!("restore --skip-hash-check --data-dir {dir}/restored")] {
        let errors = errors(command);
        assert!(errors.contains("the WAL beside it reaches revision 30."), "{errors}");
    }
    etcd.start().await;
    etcd.stop(Signal::SIGTERM).await;
    assert_eq!(errors("status"), "");
}

#[tokio::test]
async fn three_directories_form_their_cluster_again() {
    // The peer ports are part of the stored membership.
    for (version, first_port) in [
        ("552d11cd-recorded", 26206),
        ("e466fabf", 18157),
        ("403343d2", 18217),
        ("6da0f7d9", 18217),
    ] {
        let mut members =
            [1, 2, 3].map(|it| unpack(version, "cluster.tar.gz", &format!("cluster/n{it}")));
        for (port, member) in (first_port..).zip(&mut members) {
            member.set_peer_url(&format!("http://127.0.0.1:{port}"));
            member.set_flags("heartbeat-interval=100 election-timeout=1000");
            member.spawn();
        }
        for member in &mut members {
            member.wait_until_ready().await;
            assert_eq!(etcdctl(member, "get / --prefix"), "/late\ntwo-of-three\n/shared\nall\n");
        }
        assert_eq!(etcdctl(&members[2], "member list").matches(", started, n").count(), 3);
    }
}
