//! Agreement with the real etcd on `PATH`, if there is one: its `snapshot status`, and the sizes
//! after its compaction and defragmentation.
#![allow(clippy::disallowed_methods)] // a test starts real processes and waits for them

use std::fs;
use std::io::Write as _;
use std::net::TcpListener;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use serde_json::Value;
use store_report::snapshot::{Checksum, Summary};

use crate::support::{Random, checked_summary};

#[test]
#[ignore = "needs etcd, etcdctl"]
fn the_status_and_the_estimates_agree_with_a_real_etcd() {
    let etcd = Etcd::start();
    let mut random = Random(7);
    for round in 0..12 {
        let put = |at| {
            let length = if at % 40 == 0 { 9000 } else { 1 + random.below(900) };
            format!("put /app/{}/{at} {}\n", round % 4, "v".repeat(length))
        };
        etcd.etcdctl("txn", &format!("\n{}\n\n", (0..120).map(put).collect::<String>()));
    }
    for line in ["del --prefix /app/3/", "lease grant 600", "role add reader", "user add ann:pw"] {
        etcd.etcdctl(line, "");
    }
    let full = etcd.checked_snapshot();
    assert_eq!((full.keys, full.deleted_keys, full.revisions, full.leases), (360, 120, 1560, 1));
    assert_eq!((full.auth.users, full.auth.roles, &*full.members[0].name), (1, 1, "r"));
    let assert_near = |estimate: u64, real: &Summary| {
        let allowed = real.database_bytes / 50 + 4 * u64::from(real.page_bytes);
        assert!(estimate.abs_diff(real.database_bytes) <= allowed, "{estimate}: {real:?}");
    };
    etcd.etcdctl("defrag", "");
    assert_near(full.defragmented_bytes, &etcd.checked_snapshot());
    etcd.etcdctl(&format!("compact {} --physical", full.revision), "");
    let compacted = etcd.checked_snapshot();
    assert_eq!((compacted.revision, compacted.compacted_revision), (full.revision, full.revision));
    assert_eq!(
        (compacted.space.live_bytes, compacted.space.history_bytes),
        (full.space.live_bytes, 0)
    );
    assert!(compacted.space.free_bytes > full.space.history_bytes * 9 / 10);
    etcd.etcdctl("defrag", "");
    assert_near(full.compacted_bytes, &etcd.checked_snapshot());
    let own = checked_summary(&fs::read(etcd.dir.path().join("data/member/snap/db")).unwrap());
    assert_eq!((own.checksum, own.keys, own.problems), (Checksum::Absent, 360, vec![]));
}

/// A running member. Dropping it ends the process and deletes its files.
struct Etcd {
    process: Child,
    url: String,
    dir: tempfile::TempDir,
}

impl Etcd {
    fn start() -> Etcd {
        let listeners = [(); 2].map(|()| TcpListener::bind("127.0.0.1:0").expect("a port"));
        let [url, peer] = listeners.map(|it| format!("http://{}", it.local_addr().expect("bound")));
        let dir = tempfile::tempdir().expect("a temporary directory");
        let mut command = Command::new("etcd");
        command.args(["--name", "r", "--data-dir"]).arg(dir.path().join("data"));
        command.args(["--listen-client-urls", &url, "--advertise-client-urls", &url]);
        command.args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer]);
        command.args(["--initial-cluster", &format!("r={peer}")]).stderr(Stdio::null());
        let etcd = Etcd { process: command.spawn().expect("etcd starts"), url, dir };
        let start = Instant::now();
        while !etcd
            .command("etcdctl", "endpoint health")
            .output()
            .expect("it starts")
            .status
            .success()
        {
            assert!(start.elapsed() < Duration::from_secs(30), "etcd did not start");
        }
        etcd
    }

    fn command(&self, program: &str, line: &str) -> Command {
        let mut command = Command::new(program);
        command.env("ETCDCTL_API", "3").env("ETCDCTL_ENDPOINTS", &self.url).args(line.split(' '));
        command
    }

    fn etcdctl(&self, line: &str, input: &str) {
        let mut command = self.command("etcdctl", line);
        command.current_dir(&self.dir).stdin(Stdio::piped()).stdout(Stdio::null());
        let mut child = command.stderr(Stdio::piped()).spawn().expect("it starts");
        child.stdin.take().expect("a pipe").write_all(input.as_bytes()).expect("it reads");
        let output = child.wait_with_output().expect("it ends");
        assert!(output.status.success(), "{line}: {}", String::from_utf8_lossy(&output.stderr));
    }

    /// Saves a snapshot and compares its summary with the real `snapshot status`.
    fn checked_snapshot(&self) -> Summary {
        self.etcdctl("snapshot save saved.db", "");
        let summary =
            checked_summary(&fs::read(self.dir.path().join("saved.db")).expect("a snapshot"));
        let status = |program| {
            self.command(program, "snapshot status saved.db -w json")
                .current_dir(&self.dir)
                .output()
        };
        let output = status("etcdutl").or_else(|_| status("etcdctl")).expect("it runs");
        let mut real: Value = serde_json::from_slice(&output.stdout).expect("JSON");
        let version = real.as_object_mut().and_then(|fields| fields.remove("version"));
        assert_eq!(version.unwrap_or_else(|| "".into()), summary.storage_version);
        assert_eq!(serde_json::to_value(summary.status).expect("plain data"), real);
        assert_eq!((summary.checksum, &summary.problems), (Checksum::Valid, &vec![]));
        summary
    }
}

impl Drop for Etcd {
    fn drop(&mut self) {
        let _ = (self.process.kill(), self.process.wait());
    }
}
