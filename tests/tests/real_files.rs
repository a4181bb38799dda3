//! Tests file compatibility between the lab's member and real etcd in both directions: data
//! directories after a clean shutdown and after `kill -9`, and snapshots. A server started from the
//! other's files must have the same keys, history, leases, users, roles and HashKV.
//!
//! `ETCD_LAB_REAL_ETCD` overrides the etcd on `PATH`; its tools must be in the same directory.

mod contents;
mod through_the_lab;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use bytes::Bytes;
use contents::{churn, db_size, dump_contents, populate};
use etcdctl::Files as _;
use etcdctl::memory::MemorySystem;
use member::MemberConfig;
use proto::{Metadata, Profile, Status};
use real_etcd::{Connection, Files, RealMember, SingleMember, create_scratch_dir, find_etcd};
use tokio::runtime::Runtime;

/// A server under test: our member or real etcd.
trait Server {
    fn send_request(
        &mut self,
        method: &str,
        metadata: &Metadata,
        request: &[u8],
    ) -> Result<Bytes, Status>;
}

impl Server for SingleMember {
    fn send_request(
        &mut self,
        method: &str,
        metadata: &Metadata,
        request: &[u8],
    ) -> Result<Bytes, Status> {
        self.call(method, metadata, request)
    }
}

/// The database page size in bytes.
const PAGE_BYTES: u64 = 4096;

/// etcd 3.5 is the last release with the v2 API.
fn has_v2(profile: Profile) -> bool {
    profile < Profile::V3_6
}

/// Our member's configuration.
fn config(profile: Profile) -> MemberConfig {
    MemberConfig { enable_v2: has_v2(profile), ..SingleMember::config(profile) }
}

/// The installed etcd and a scratch directory.
struct Fixture {
    program: PathBuf,
    dir: PathBuf,
    profile: Profile,
    runtime: Runtime,
}

struct RealEtcd<'a> {
    fixture: &'a Fixture,
    member: RealMember,
    connection: Connection,
}

impl Server for RealEtcd<'_> {
    fn send_request(
        &mut self,
        method: &str,
        metadata: &Metadata,
        request: &[u8],
    ) -> Result<Bytes, Status> {
        self.fixture.runtime.block_on(self.connection.call(method, metadata, request))
    }
}

impl Fixture {
    fn new() -> Fixture {
        let program = find_etcd().expect("etcd is installed");
        let version = Command::new(&program).arg("--version").output().expect("a version");
        let version = String::from_utf8_lossy(&version.stdout).into_owned();
        let release = version.lines().next().and_then(|line| line.rsplit(' ').next());
        let minor = release.and_then(|text| text.rsplit_once('.')).map_or("", |(minor, _)| minor);
        let profile = Profile::parse(minor).expect("a release from 3.3 to 3.7");
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.expect("a runtime without threads");
        Fixture { program, dir: create_scratch_dir().expect("a folder"), profile, runtime }
    }

    fn start_etcd(&self, dir: &Path, flags: &[&str]) -> RealEtcd<'_> {
        let mut all = vec!["--bcrypt-cost", "4"];
        if has_v2(self.profile) {
            all.push("--enable-v2");
        }
        all.extend(flags);
        let member = self.runtime.block_on(RealMember::start(&self.program, "m1", dir, &all));
        let member = member.expect("etcd starts");
        let connection = self.runtime.block_on(Connection::open(member.endpoint()));
        RealEtcd {
            fixture: self,
            member,
            connection: connection.expect("a member that just answered"),
        }
    }

    /// Runs etcdctl, or etcdutl for file operations from 3.6 on, and returns its stdout.
    fn etcdctl(&self, words: &[&str]) -> String {
        let is_of_files = matches!(words, ["snapshot", "status" | "restore", ..]);
        let name = if is_of_files && !has_v2(self.profile) { "etcdutl" } else { "etcdctl" };
        let program = self.program.with_file_name(name);
        let output = Command::new(program).env("ETCDCTL_API", "3").args(words).output();
        let output = output.expect("etcdctl runs");
        let out = output.stdout;
        let err = output.stderr;
        assert!(output.status.success(), "{words:?}: {}", String::from_utf8_lossy(&err));
        String::from_utf8(out).expect("text")
    }
}

/// Runs our etcdctl or etcdutl with `file` as `a.db`, and returns the resulting system.
fn run_our_tool(bench: &Fixture, file: &[u8], command: &str) -> MemorySystem<'static> {
    let mut system = MemorySystem::with_server(|_| panic!("nobody is called"));
    system.profile = bench.profile;
    system.files.write_file("a.db", file).expect("a file");
    let words: Vec<_> = command.split_whitespace().collect();
    let status =
        if has_v2(bench.profile) { system.run(&words) } else { system.run_etcdutl(&words) };
    let stderr = String::from_utf8_lossy(&system.stderr.borrow()).into_owned();
    assert_eq!(status, Some(0), "{stderr}");
    system
}

impl Drop for Fixture {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.dir);
    }
}

fn write_files(dir: &Path, files: &Files) {
    for (path, bytes) in files {
        let path = dir.join(path);
        fs::create_dir_all(path.parent().expect("a folder")).expect("a folder is made");
        fs::write(path, bytes).expect("a file is written");
    }
    // etcd requires mode 700 on its data directory.
    let mut command = Command::new("chmod");
    assert!(command.arg("700").arg(dir).status().expect("chmod").success());
}

fn read_files(dir: &Path) -> Files {
    let mut files = Files::new();
    for directory in ["member/wal", "member/snap"] {
        for entry in fs::read_dir(dir.join(directory)).expect("a folder") {
            let path = entry.expect("an entry").path();
            let name = path.file_name().expect("a name").to_string_lossy().into_owned();
            if !name.ends_with(".tmp") {
                files.insert(format!("{directory}/{name}"), fs::read(path).expect("a file"));
            }
        }
    }
    files
}

#[test]
#[ignore = "needs etcd"]
fn real_etcd_starts_from_our_data_directory() {
    let bench = Fixture::new();
    for (number, (snapshot_count, good_end)) in
        [(100_000, true), (100_000, false), (10, true), (10, false)].into_iter().enumerate()
    {
        let mut flags = config(bench.profile);
        (flags.snapshot_count, flags.snapshot_catchup_entries) = (snapshot_count, 5);
        let mut ours = SingleMember::start(flags, Files::new());
        // Our WAL stores the hashed password, a field that etcd 3.4 does not read.
        let with_users = good_end || bench.profile >= Profile::V3_5;
        let root = populate(&mut ours, with_users);
        let want = dump_contents(&mut ours, &root);
        let files = if good_end { ours.stop() } else { ours.kill() };
        let dir = bench.dir.join(format!("of-ours-{number}"));
        write_files(&dir, &files);
        let mut real = bench.start_etcd(&dir, &[]);
        assert_eq!(dump_contents(&mut real, &root), want, "{snapshot_count} {good_end}");
    }
}

#[test]
#[ignore = "needs etcd"]
fn our_member_starts_from_a_real_data_directory() {
    let bench = Fixture::new();
    for (number, (snapshot_count, good_end)) in
        [("100000", true), ("100000", false), ("10", true), ("10", false)].into_iter().enumerate()
    {
        let dir = bench.dir.join(format!("of-real-{number}"));
        let mut real = bench.start_etcd(&dir, &["--snapshot-count", snapshot_count]);
        let root = populate(&mut real, true);
        let want = dump_contents(&mut real, &root);
        if good_end {
            real.member.stop().expect("it ends")
        } else {
            real.member.kill()
        }
        let mut ours = SingleMember::start(config(bench.profile), read_files(&dir));
        assert_eq!(dump_contents(&mut ours, &root), want, "{snapshot_count} {good_end}");
        // Real etcd also starts from the directory after our member has used it.
        write_files(&dir, &ours.stop());
        let mut real = bench.start_etcd(&dir, &[]);
        assert_eq!(dump_contents(&mut real, &root), want, "back: {snapshot_count} {good_end}");
    }
}

#[test]
#[ignore = "needs etcd, etcdctl"]
fn real_etcdctl_and_etcd_restore_our_snapshot() {
    let bench = Fixture::new();
    let mut ours = SingleMember::start(config(bench.profile), Files::new());
    let root = populate(&mut ours, true);
    let want = dump_contents(&mut ours, &root);
    let metadata = contents::login(&mut ours, &root);
    let file = ours.snapshot(&metadata);
    let path = bench.dir.join("ours.db");
    fs::write(&path, &file).expect("a file is written");
    let path = path.to_str().expect("text");
    let status = bench.etcdctl(&["snapshot", "status", path, "-w", "json"]);
    let system = run_our_tool(&bench, &file, "snapshot status a.db -w json");
    assert_eq!(status, String::from_utf8_lossy(&system.stdout.take()));
    let dir = bench.dir.join("restored");
    let to = dir.to_str().expect("text");
    let peer = "http://127.0.0.1:2380";
    bench.etcdctl(&[
        "snapshot",
        "restore",
        path,
        "--data-dir",
        to,
        "--name",
        "m1",
        "--initial-cluster",
        &format!("m1={peer}"),
        "--initial-advertise-peer-urls",
        peer,
    ]);
    let mut real = bench.start_etcd(&dir, &[]);
    assert_eq!(dump_contents(&mut real, &root), want);
    drop(real);
    // Our member also starts from the directory that real etcdctl restored.
    let mut ours = SingleMember::start(config(bench.profile), read_files(&dir));
    assert_eq!(dump_contents(&mut ours, &root), want);
}

#[test]
#[ignore = "needs etcd, etcdctl"]
fn our_etcdctl_and_member_restore_a_real_snapshot() {
    let bench = Fixture::new();
    let mut real = bench.start_etcd(&bench.dir.join("real"), &[]);
    let root = populate(&mut real, true);
    let want = dump_contents(&mut real, &root);
    let path = bench.dir.join("real.db");
    let saved = path.to_str().expect("text");
    let endpoint = real.member.endpoint().to_string();
    bench.etcdctl(&["--endpoints", &endpoint, "--user", "root:root", "snapshot", "save", saved]);
    let file = fs::read(&path).expect("a snapshot");
    let restore = "snapshot restore a.db --data-dir d --name m1 \
                   --initial-cluster m1=http://127.0.0.1:2380 \
                   --initial-advertise-peer-urls http://127.0.0.1:2380";
    let system = run_our_tool(&bench, &file, restore);
    let mut files = Files::new();
    for folder in ["member/wal", "member/snap"] {
        for name in system.files.list_dir(&format!("d/{folder}")).expect("a folder") {
            let bytes = system.files.read_file(&format!("d/{folder}/{name}")).expect("a file");
            files.insert(format!("{folder}/{name}"), bytes);
        }
    }
    let mut ours = SingleMember::start(config(bench.profile), files.clone());
    assert_eq!(dump_contents(&mut ours, &root), want);
    // Real etcd also starts from the directory that our etcdctl restored.
    let dir = bench.dir.join("restored");
    write_files(&dir, &files);
    assert_eq!(dump_contents(&mut bench.start_etcd(&dir, &[]), &root), want);
}

#[test]
#[ignore = "needs etcd"]
fn free_pages_stay_in_the_file_until_it_is_defragmented() {
    let bench = Fixture::new();
    let anonymous = Metadata::default();
    let mut ours = SingleMember::start(config(bench.profile), Files::new());
    churn(&mut ours);
    let full = db_size(&mut ours);
    assert!(full.in_use_bytes * 4 < full.bytes, "hardly anything is free: {full:?}");
    assert_eq!(ours.snapshot(&anonymous).len() as u64, full.bytes + 32);
    let mut ours = SingleMember::start(config(bench.profile), ours.stop());
    assert_eq!(db_size(&mut ours), full, "after a restart");
    // Real etcd reuses our free pages before it grows the file.
    let dir = bench.dir.join("sizes");
    write_files(&dir, &ours.stop());
    let mut real = bench.start_etcd(&dir, &[]);
    assert_eq!(db_size(&mut real).bytes, full.bytes);
    churn(&mut real);
    let real_full = db_size(&mut real);
    assert!(real_full.bytes < full.bytes * 5 / 4, "{real_full:?} after {full:?}");
    // Our member opens real etcd's file with its free pages.
    real.member.stop().expect("it ends");
    let mut ours = SingleMember::start(config(bench.profile), read_files(&dir));
    // etcd commits once more on shutdown, which may need contiguous pages for the freelist.
    let opened = db_size(&mut ours).bytes;
    let ended = real_full.bytes..=real_full.bytes + 2 * PAGE_BYTES;
    assert!(ended.contains(&opened), "{opened} after {real_full:?}");
    contents::defragment(&mut ours);
    let small = db_size(&mut ours);
    assert!(small.bytes * 4 < full.bytes, "{small:?} after {full:?}");
    let mut ours = SingleMember::start(config(bench.profile), ours.stop());
    assert_eq!(db_size(&mut ours), small, "after another restart");
}
