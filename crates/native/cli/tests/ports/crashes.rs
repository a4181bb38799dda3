//! Crashes under load, and real etcd on the files that they leave.
//!
//! A killed process loses nothing that is in the page cache, so these tests check the order of writes
//! and the recovery. The simulated disk, which drops unsynced bytes, checks the syncs.

use std::sync::{Arc, Mutex};

use bytes::Bytes;
use nix::sys::signal::Signal;
use proto::etcdserverpb::{DefragmentRequest, DefragmentResponse};
use real_etcd::{RealMember, find_etcd};
use tokio::task::JoinSet;
use transport::os::random_u64;

use super::calls::{Client, Keys, http_request};
use super::process::{Etcd, Port, retry_until_ok, start_all};

/// The number of times that members are killed. `cargo xtask soak kills` sets it.
const ROUNDS_VARIABLE: &str = "ETCD_LAB_KILL_ROUNDS";
const WRITERS: usize = 6;
/// Snapshots and compactions are frequent, so that the database file is both appended to and
/// rewritten all the time.
const FLAGS: &str = "snapshot-count=30 snapshot-catchup-entries=20";
const COMPACT_EVERY: i64 = 70;

/// Clients that write new keys until this is dropped.
struct Load {
    _writers: JoinSet<()>,
}

/// The acknowledged writes of all rounds.
#[derive(Clone, Default)]
struct AcknowledgedWrites(Arc<Mutex<Keys>>);

impl AcknowledgedWrites {
    fn keys(&self) -> std::sync::MutexGuard<'_, Keys> {
        self.0.lock().expect("no writer has panicked")
    }

    async fn start_load(&self, members: &[Etcd]) -> Load {
        let mut clients = Vec::new();
        for member in members.iter().cycle().take(WRITERS) {
            clients.push(Client::for_member(member).await);
        }
        Load {
            _writers: clients.into_iter().map(|client| self.clone().run_writer(client)).collect(),
        }
    }

    async fn run_writer(self, client: Client) {
        loop {
            let key = format!("{:016x}", random_u64());
            let value = Bytes::from(key.repeat(1 + random_u64() as usize % 16));
            let Ok(revision) = client.try_put(&key, &value).await else {
                tokio::time::sleep(std::time::Duration::from_millis(10)).await;
                continue;
            };
            self.keys().insert(key, (value, revision));
            if revision % COMPACT_EVERY == 0 {
                let _ = client.compact(revision).await;
            }
        }
    }

    async fn assert_kept(&self, members: &[Etcd]) {
        let written = self.keys().clone();
        for member in members {
            Client::for_member(member).await.assert_has_keys(&written).await;
        }
    }
}

/// Kills all members in every other round, and otherwise the first one or two of a rotating order.
async fn kill_under_load(size: usize) {
    let rounds = std::env::var(ROUNDS_VARIABLE).map_or(3, |it| it.parse().expect("a number"));
    let mut members = Etcd::cluster(size, |etcd| etcd.set_flags(FLAGS));
    let acknowledged = AcknowledgedWrites::default();
    start_all(&mut members).await;
    for round in 0..rounds {
        let wanted = acknowledged.keys().len() + 50 + random_u64() as usize % 150;
        let load = acknowledged.start_load(&members).await;
        let enough = async || (acknowledged.keys().len() >= wanted).then_some(()).ok_or("too few");
        retry_until_ok("acknowledged writes", enough).await;
        members.rotate_left(round % size);
        let killed = &mut members[..[size, 1, size, 2][round % 4].min(size)];
        for member in killed.iter_mut() {
            member.stop(Signal::SIGKILL).await;
        }
        start_all(killed).await;
        drop(load);
        acknowledged.assert_kept(&members).await;
    }
    println!("{size} members, {rounds} rounds, {} acknowledged writes", acknowledged.keys().len());
}

#[tokio::test]
async fn kill_9_of_one_member_loses_no_acknowledged_write() {
    kill_under_load(1).await;
}

#[tokio::test]
async fn kill_9_of_three_members_loses_no_acknowledged_write() {
    kill_under_load(3).await;
}

#[tokio::test]
async fn a_crash_between_the_steps_of_a_commit_or_snapshot_loses_no_acknowledged_write() {
    let mut members = [Etcd::new()];
    let acknowledged = AcknowledgedWrites::default();
    let gofail = Port::new();
    members[0].set_flags(FLAGS);
    members[0].env.insert("GOFAIL_HTTP", gofail.address.clone());
    members[0].start().await;
    for point in ["beforeCommit", "afterCommit", "raftBeforeWALSaveSnaphot", "walAfterSync"] {
        let load = acknowledged.start_load(&members).await;
        let set = http_request(&gofail.address, &format!("PUT /{point}"), "4*off->panic").await;
        assert_eq!(set.0, 204);
        assert_eq!(members[0].wait_for_exit().await.code(), Some(2), "{point}");
        drop(load);
        members[0].start().await;
        acknowledged.assert_kept(&members).await;
    }
    assert!(!acknowledged.keys().is_empty());
}

#[tokio::test]
async fn an_acknowledged_defragmentation_survives_kill_9() {
    let mut etcd = Etcd::new();
    etcd.start().await;
    let client = Client::for_member(&etcd).await;
    for _ in 0..20 {
        client.put("large", &[7; 50_000]).await;
    }
    etcd.stop(Signal::SIGTERM).await;
    // With a slow commit, the kill comes before it unless the response waits for it.
    etcd.env.insert("GOFAIL_FAILPOINTS", "beforeCommit=sleep(300)".into());
    etcd.start().await;
    let client = Client::for_member(&etcd).await;
    client.put_keys("key", 5).await;
    client.compact(client.put("large", b"small").await).await.unwrap();
    let written = client.keys().await;
    let path = etcd.path("data/member/snap/db");
    let file_size = || std::fs::metadata(&path).unwrap().len();
    assert!(file_size() > 1_000_000);

    let method = proto::method::maintenance::DEFRAGMENT;
    let _: DefragmentResponse = client.call(method, &DefragmentRequest {}).await.unwrap();
    etcd.stop(Signal::SIGKILL).await;
    let size_after_kill = file_size();
    etcd.start().await;
    assert_eq!(Client::for_member(&etcd).await.keys().await, written);
    assert!(size_after_kill < 100_000, "{size_after_kill}");
}

#[tokio::test]
#[ignore = "needs etcd"]
async fn real_etcd_starts_from_our_data_directory() {
    let program = find_etcd().expect("etcd is installed");
    let version = std::process::Command::new(&program).arg("--version").output().unwrap().stdout;
    let version = String::from_utf8(version).unwrap();
    let release = version.split_whitespace().nth(2).and_then(|it| it.rsplit_once('.')).unwrap().0;
    for signal in [Signal::SIGTERM, Signal::SIGKILL] {
        let mut etcd = Etcd::new();
        etcd.env.insert("ETCD_LAB_PROFILE", release.into());
        etcd.set_flags("snapshot-count=30");
        etcd.start().await;
        let client = Client::for_member(&etcd).await;
        client.put_keys("key", 40).await;
        client.compact(20).await.unwrap();
        client.put_keys("key", 35).await;
        let written = client.keys().await;
        etcd.stop(signal).await;

        let flags = ["--heartbeat-interval=10", "--election-timeout=100"];
        let real =
            RealMember::start(&program, &etcd.name, &etcd.path("data"), &flags).await.unwrap();
        let client = Client::connect(real.endpoint()).await;
        assert_eq!(client.keys().await, written, "{signal}");
        assert_eq!(client.compact(20).await, Err(proto::error::compacted()));
        client.put("new", b"value").await;
    }
}
