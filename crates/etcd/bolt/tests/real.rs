//! Interoperability with a real etcd, if one is installed: its snapshots open here with the figures
//! that its etcdctl reports, and it accepts, restores and boots from the files that we rewrite.

#![allow(clippy::disallowed_methods)] // a test starts real processes and waits for them

use std::fmt::Write as _;
use std::fs;
use std::io::Write as _;
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use bolt::{ChecksumStatus, PAGE_SIZE_BYTES, SnapshotStatus};
use serde_json::Value;
use sha2::{Digest, Sha256};

use crate::support::{open, read_content, write_file, write_with_page_size};

/// How long a member may take to elect its first leader.
const STARTUP_TIMEOUT: Duration = Duration::from_secs(20);

#[test]
#[ignore = "needs etcd, etcdctl"]
fn files_interoperate_with_a_real_etcd() {
    let lab = TestDir::new();
    let member = lab.start_member("first");
    write_sample_data(&member);
    let saved = lab.path("saved.db");
    member.etcdctl(&["snapshot", "save", &saved], "");

    let file = fs::read(&saved).expect("a snapshot");
    let theirs = open(&file);
    assert_eq!(theirs.check(), Ok(()));
    assert_eq!(theirs.verify_checksum(), ChecksumStatus::Absent);
    let status = theirs.snapshot_status().expect("it is whole");
    assert_eq!(status, real_status(&saved));
    // A snapshot is all pages and a SHA-256 over them.
    assert_eq!(file.len() as u64, status.total_size_bytes + 32);

    let wanted = read_content(&theirs).expect("it is whole");
    let compact = write_file(&wanted);
    let with_free_pages = bolt::write(&wanted, 3 * compact.len() as u64).expect("a file");
    for (name, file) in [
        ("compact", compact),
        ("free", with_free_pages),
        ("large", write_with_page_size(16384, &wanted)),
    ] {
        let path = lab.path(&format!("ours-{name}.db"));
        fs::write(&path, with_checksum(file)).expect("a file");
        let ours = open(&fs::read(&path).expect("a file"));
        assert_eq!(ours.verify_checksum(), ChecksumStatus::Good);
        assert_eq!(real_status(&path), ours.snapshot_status().expect("it is whole"));
        assert_eq!(real_status(&path).hash, status.hash);
        let restored = lab.restore_member(&path);
        assert_eq!(visible_state(&restored), visible_state(&member), "{name}");
        restored.etcdctl(&["put", "new", "value"], "");
        // Real bbolt has now written to the file, which erased our checksum from the meta pages.
        let db = open(&restored.into_database());
        assert_eq!((db.check(), db.verify_checksum()), (Ok(()), ChecksumStatus::Absent));
    }
}

#[test]
#[ignore = "needs etcd, etcdctl"]
fn a_file_of_ours_is_as_small_as_a_defragmented_one() {
    let lab = TestDir::new();
    let member = lab.start_member("first");
    for round in 0..40 {
        let puts: String = (0..100).fold(String::new(), |mut puts, key| {
            writeln!(puts, "put key-{round}-{key} {}", "v".repeat(key + 1)).expect("a string");
            puts
        });
        member.etcdctl(&["txn"], &format!("\n{puts}\n\n"));
    }
    member.etcdctl(&["defrag"], "");
    let file = member.into_database();
    let theirs = open(&file);
    assert_eq!(theirs.check(), Ok(()));
    let ours = write_file(&read_content(&theirs).expect("it is whole"));
    // Theirs keeps a few pages that its last transactions freed.
    let theirs = theirs.size_bytes();
    let ours = ours.len() as u64;
    assert!(ours <= theirs, "{ours} bytes, theirs {theirs}");
    assert!(ours + 12 * u64::from(PAGE_SIZE_BYTES) >= theirs, "{ours} bytes, theirs {theirs}");
}

#[test]
#[ignore = "needs etcd, etcdctl"]
fn real_etcd_rejects_the_same_invalid_files() {
    let lab = TestDir::new();
    let path = lab.path("bad.db");
    let good = write_file(&crate::support::numbered_content(&[("key", 500)]));
    let mut both_rotten = good.clone();
    both_rotten[24] ^= 1;
    both_rotten[PAGE_SIZE_BYTES as usize + 24] ^= 1;
    for file in [&b"junk\n"[..], &[0; 5000], &good[..4095], &both_rotten] {
        fs::write(&path, file).expect("a file");
        let refused = bolt::Db::open(file.to_vec().into()).expect_err("no database");
        let output = etcdctl_command(&["snapshot", "status", &path]).output().expect("it runs");
        let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(!output.status.success(), "{refused}");
        assert!(stderr.contains(&refused.to_string()), "{refused}: {stderr}");
    }
}

/// Writes every kind of data that a backend can hold.
fn write_sample_data(member: &Member) {
    for round in 0..4 {
        let puts: String = (0..100).fold(String::new(), |mut puts, key| {
            writeln!(puts, "put k{:03} value-{round}-{key}", key * 7 % 100).expect("a string");
            puts
        });
        member.etcdctl(&["txn"], &format!("\n{puts}\n\n"));
    }
    member.etcdctl(&["put", "large"], &"large ".repeat(100_000));
    member.etcdctl(&["put", "middle"], &"middle ".repeat(1_000));
    member.etcdctl(&["del", "k01", "k03"], "");
    member.etcdctl(&["compact", "3"], "");
    let granted = member.etcdctl(&["lease", "grant", "1000"], "");
    let lease = granted.split(' ').nth(1).expect("a lease");
    member.etcdctl(&["put", "leased", "value", "--lease", lease], "");
    member.etcdctl(&["role", "add", "reader"], "");
    member.etcdctl(&["role", "grant-permission", "reader", "read", "k", "l"], "");
    member.etcdctl(&["user", "add", "alice:secret"], "");
    member.etcdctl(&["user", "grant-role", "alice", "reader"], "");
}

/// The client-visible state of a member: keys with their revisions, leases, users and roles.
fn visible_state(member: &Member) -> Vec<Value> {
    let mut found = vec![];
    for command in ["get= --prefix", "lease=list", "user=get alice", "role=get reader"] {
        let (command, rest) = command.split_once('=').expect("two parts");
        let rest = rest.split(' ').chain(["-w", "json"]);
        let arguments: Vec<&str> = std::iter::once(command).chain(rest).collect();
        let text = member.etcdctl(&arguments, "");
        let mut value: Value = serde_json::from_str(&text).expect("JSON");
        let fields = value.as_object_mut().expect("an object");
        // A restored member has different cluster and raft identifiers.
        for own in ["header", "cluster_id", "member_id", "raft_term"] {
            fields.remove(own);
        }
        found.push(value);
    }
    assert_eq!(found[0]["kvs"].as_array().map(Vec::len), Some(83));
    assert_eq!(found[1]["leases"].as_array().map(Vec::len), Some(1));
    found
}

fn with_checksum(mut file: Vec<u8>) -> Vec<u8> {
    let sum = Sha256::digest(&file);
    file.extend(sum);
    file
}

fn real_status(path: &str) -> SnapshotStatus {
    let text = run(&mut etcdctl_command(&["snapshot", "status", path, "-w", "json"]), "");
    let value: Value = serde_json::from_str(&text).expect("JSON");
    let number = |field: &str| value[field].as_u64().expect("a number");
    SnapshotStatus {
        hash: number("hash") as u32,
        revision: number("revision") as i64,
        total_key: number("totalKey"),
        total_size_bytes: number("totalSize"),
        version: String::new(),
    }
}

fn etcdctl_command(arguments: &[&str]) -> Command {
    let mut command = Command::new("etcdctl");
    command.env("ETCDCTL_API", "3").args(arguments);
    command
}

/// Runs a command that must succeed and returns its output.
fn run(command: &mut Command, input: &str) -> String {
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("it starts");
    child.stdin.take().expect("a pipe").write_all(input.as_bytes()).expect("it reads");
    let output = child.wait_with_output().expect("it ends");
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{command:?}: {stderr}");
    String::from_utf8(output.stdout).expect("text")
}

/// A temporary directory for real members, deleted on drop.
struct TestDir {
    dir: tempfile::TempDir,
}

impl TestDir {
    fn new() -> TestDir {
        TestDir { dir: tempfile::tempdir().expect("a temporary directory") }
    }

    fn path(&self, name: &str) -> String {
        self.dir.path().join(name).to_str().expect("a path in UTF-8").to_owned()
    }

    fn start_member(&self, name: &str) -> Member {
        Member::start(&self.dir.path().join(name), free_port(), free_port())
    }

    /// A member that boots from a snapshot.
    fn restore_member(&self, snapshot: &str) -> Member {
        let client = free_port();
        let peer = free_port();
        let dir = format!("{snapshot}.etcd");
        let url = format!("http://127.0.0.1:{peer}");
        let cluster = format!("r={url}");
        let mut command = etcdctl_command(&["snapshot", "restore", snapshot, "--name", "r"]);
        command.args(["--data-dir", &dir, "--initial-cluster", &cluster]);
        run(command.args(["--initial-advertise-peer-urls", &url]), "");
        Member::start(Path::new(&dir), client, peer)
    }
}

/// A running member, which ends when it is dropped.
struct Member {
    process: Child,
    endpoint: String,
    dir: PathBuf,
}

impl Member {
    fn start(dir: &Path, client: u16, peer: u16) -> Member {
        let url = |port| format!("http://127.0.0.1:{port}");
        let client = url(client);
        let peer = url(peer);
        let log = fs::File::create(dir.with_extension("log")).expect("a log");
        let mut command = Command::new("etcd");
        command.args(["--name", "r", "--logger", "zap"]).arg("--data-dir").arg(dir);
        command.args(["--listen-client-urls", &client, "--advertise-client-urls", &client]);
        command.args(["--listen-peer-urls", &peer, "--initial-advertise-peer-urls", &peer]);
        command.args(["--initial-cluster", &format!("r={peer}")]);
        command.stdin(Stdio::null()).stdout(log.try_clone().expect("a log")).stderr(log);
        let process = command.spawn().expect("it starts");
        let member = Member { process, endpoint: client, dir: dir.to_owned() };
        let start = Instant::now();
        while !member.is_healthy() {
            let log = || fs::read_to_string(dir.with_extension("log")).unwrap_or_default();
            assert!(start.elapsed() < STARTUP_TIMEOUT, "{}", log());
        }
        member
    }

    fn is_healthy(&self) -> bool {
        let mut command = etcdctl_command(&["endpoint", "health", "--endpoints", &self.endpoint]);
        command.output().expect("it runs").status.success()
    }

    fn etcdctl(&self, arguments: &[&str], input: &str) -> String {
        run(etcdctl_command(arguments).args(["--endpoints", &self.endpoint]), input)
    }

    /// Stops the member and returns its database.
    fn into_database(mut self) -> Vec<u8> {
        // The backend commits every 100 ms.
        std::thread::sleep(Duration::from_millis(300));
        self.terminate();
        fs::read(self.dir.join("member/snap/db")).expect("a database")
    }

    fn terminate(&mut self) {
        // Killing a process that has already exited fails, which is fine.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl Drop for Member {
    fn drop(&mut self) {
        self.terminate();
    }
}

fn free_port() -> u16 {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    listener.local_addr().expect("an address").port()
}
