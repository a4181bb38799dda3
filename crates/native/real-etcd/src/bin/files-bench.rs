//! Benchmarks snapshot, restore and restart time, and snapshot size, for a member with 100,000
//! keys, in the lab and in a real etcd. Prints `row<TAB>label<TAB>value<TAB>mode` lines for `cargo
//! xtask bench files`.
//!
//! The lab's member is measured in-process. The real one is measured by running its programs to
//! completion, so the comparison is between an operator's wait and the page's.

use std::path::Path;
use std::process::Command;
use std::time::Instant;

use bytes::Bytes;
use member::{Input, PeerConfig, Profile, Restore, restore, snapshot_db};
use prost::Message;
use proto::etcdserverpb::PutRequest;
use proto::{Metadata, method};
use real_etcd::{Connection, Files, RealMember, SingleMember, create_scratch_dir, find_etcd};

const KEYS: u64 = 100_000;
const VALUE_BYTES: usize = 256;
const PEER_URL: &str = "http://127.0.0.1:2380";

fn main() {
    bench_lab();
    let Some(program) = find_etcd() else {
        eprintln!("there is no etcd to measure (Debian: etcd-server)");
        return;
    };
    let dir = create_scratch_dir().expect("a folder");
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    runtime.expect("a runtime without threads").block_on(bench_real_etcd(&program, &dir));
    let _ = std::fs::remove_dir_all(&dir);
}

fn print_row(label: &str, value: String, mode: &str) {
    println!("row\t{label}\t{value}\t{mode}");
}

fn format_elapsed_ms(started: Instant) -> String {
    format!("{:.0} ms", started.elapsed().as_secs_f64() * 1e3)
}

fn format_mb(bytes: usize) -> String {
    format!("{:.1} MB", bytes as f64 / 1e6)
}

fn put_request(number: u64) -> Bytes {
    let key = format!("key-{number:08}").into();
    let put = PutRequest { key, value: vec![b'v'; VALUE_BYTES].into(), ..PutRequest::default() };
    put.encode_to_vec().into()
}

fn bench_lab() {
    let mode = "ours, in one process, release";
    let mut ours =
        SingleMember::start_without_waiting(SingleMember::config(Profile::V3_4), Files::new());
    ours.wait_until_leader();
    for batch in 0..KEYS / 500 {
        let call = |number: u64| Input::Call {
            call: batch * 500 + number + 1,
            method: method::kv::PUT.into(),
            metadata: Metadata::default(),
            request: put_request(batch * 500 + number),
        };
        ours.run_turn((0..500).map(call).collect());
        for _ in 0..6 {
            ours.step();
        }
    }
    // The files as `kill -9` would leave them: only the WAL has the keys.
    let killed = ours.files().clone();
    let started = Instant::now();
    let file = ours.snapshot(&Metadata::default());
    print_row("snapshot of 100,000 keys", format_elapsed_ms(started), mode);
    print_row("its size", format_mb(file.len()), mode);
    let flags = Restore {
        name: "m1".into(),
        initial_cluster: vec![PeerConfig { name: "m1".into(), peer_urls: vec![PEER_URL.into()] }],
        initial_cluster_token: "etcd-cluster".into(),
        initial_advertise_peer_urls: vec![PEER_URL.into()],
        profile: Profile::V3_4,
        bump_revision: 0,
    };
    let file = Bytes::from(file);
    let started = Instant::now();
    let db = snapshot_db(&file, false).expect("our own sum");
    restore(&db, &flags).expect("our own snapshot");
    print_row("restore", format_elapsed_ms(started), mode);
    let stopped = ours.stop();
    for (label, files) in [("restart after SIGTERM", stopped), ("restart after SIGKILL", killed)] {
        let started = Instant::now();
        let mut again =
            SingleMember::start_without_waiting(SingleMember::config(Profile::V3_4), files);
        again.wait_until_leader();
        print_row(label, format_elapsed_ms(started), mode);
    }
}

async fn bench_real_etcd(program: &Path, dir: &Path) {
    let data = dir.join("data");
    let member = RealMember::start(program, "m1", &data, &[]).await.expect("etcd starts");
    let connection = Connection::open(member.endpoint()).await.expect("a member that answers");
    let tasks = tokio::task::LocalSet::new();
    for lane in 0..100u64 {
        let connection = connection.clone();
        tasks.spawn_local(async move {
            for number in 0..KEYS / 100 {
                let request = put_request(lane * (KEYS / 100) + number);
                connection.call(method::kv::PUT, &Metadata::default(), &request).await.expect("OK");
            }
        });
    }
    tasks.await;
    let mode = "real etcd and etcdctl, started and waited for, tmpfs";
    let etcdctl = program.with_file_name("etcdctl");
    let file = dir.join("s.db");
    let run = |words: &[&str]| {
        let output = Command::new(&etcdctl).env("ETCDCTL_API", "3").args(words).output();
        assert!(output.is_ok_and(|output| output.status.success()), "etcdctl {words:?}");
    };
    let path = file.to_string_lossy().into_owned();
    let started = Instant::now();
    run(&["--endpoints", member.endpoint(), "snapshot", "save", &path]);
    print_row("snapshot of 100,000 keys", format_elapsed_ms(started), mode);
    print_row(
        "its size",
        format_mb(std::fs::metadata(&file).map_or(0, |file| file.len() as usize)),
        mode,
    );
    let to = dir.join("restored").to_string_lossy().into_owned();
    let started = Instant::now();
    run(&["snapshot", "restore", &path, "--data-dir", &to]);
    print_row("restore", format_elapsed_ms(started), mode);
    member.stop().expect("it ends");
    let started = Instant::now();
    let member = RealMember::start(program, "m1", &data, &[]).await.expect("etcd starts");
    print_row("restart after SIGTERM", format_elapsed_ms(started), mode);
    member.kill();
    let started = Instant::now();
    let member = RealMember::start(program, "m1", &data, &[]).await.expect("etcd starts");
    print_row("restart after SIGKILL", format_elapsed_ms(started), mode);
    drop(member);
}
