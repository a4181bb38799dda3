//! A member's files on disk: the backend and its log position, WAL segments, snapshots, the
//! Snapshot stream, corruption and backups.

use std::collections::BTreeMap;

use bytes::Bytes;
use member::{MemberConfig, Output};
use prost::Message as _;
use proto::etcdserverpb::{
    AuthUserAddRequest, AuthUserAddResponse, CompactionRequest, CompactionResponse,
    DefragmentRequest, DefragmentResponse, RangeRequest, SnapshotRequest, SnapshotResponse,
    StatusResponse,
};
use proto::method;
use sha2::{Digest, Sha256};

use crate::support::build::{del_op, get, put, put_op, txn_then};
use crate::support::http::with_v2;
use crate::support::{S, TestCluster};

const DB: &str = "member/snap/db";

fn snapshot_often(config: &mut MemberConfig) {
    (config.snapshot_count, config.snapshot_catchup_entries) = (10, 5);
    config.wal_segment_bytes = 1024;
}

fn paths_with_suffix(lab: &TestCluster, at: usize, end: &str) -> Vec<String> {
    lab.members[at].disk.files.keys().filter(|path| path.ends_with(end)).cloned().collect()
}

/// Names of buckets with their pairs.
fn read_buckets(file: &[u8]) -> BTreeMap<String, BTreeMap<Bytes, Bytes>> {
    let db = bolt::Db::open(Bytes::copy_from_slice(file)).unwrap();
    let read = |bucket: &bolt::Bucket| db.pairs(bucket).unwrap().collect::<Result<_, _>>().unwrap();
    let name = |bucket: &bolt::Bucket| String::from_utf8(bucket.name.to_vec()).unwrap();
    db.buckets().unwrap().iter().map(|bucket| (name(bucket), read(bucket))).collect()
}

fn consistent_index(file: &[u8]) -> u64 {
    let place = &read_buckets(file)["meta"][&Bytes::from_static(b"consistent_index")];
    u64::from_be_bytes(place[..].try_into().unwrap())
}

#[test]
fn a_new_directory_has_etcds_files() {
    let lab = TestCluster::new(1);
    let files: Vec<&str> = lab.members[0].disk.files.keys().map(String::as_str).collect();
    assert_eq!(files, [DB, "member/wal/0000000000000000-0000000000000000.wal"]);
    let names: Vec<String> = read_buckets(&lab.members[0].disk.files[DB]).into_keys().collect();
    let etcds = [
        "alarm",
        "auth",
        "authRoles",
        "authUsers",
        "cluster",
        "key",
        "lease",
        "members",
        "members_removed",
        "meta",
    ];
    assert_eq!(names, etcds);
}

#[test]
fn the_wal_is_cut_into_segments_and_old_ones_are_purged() {
    let mut lab = TestCluster::with_config(1, snapshot_often);
    for n in 0..200 {
        lab.put(0, "a", &n.to_string());
    }
    lab.run_for(S);
    let segments = paths_with_suffix(&lab, 0, ".wal");
    assert!((2..=6).contains(&segments.len()), "{segments:?}");
    assert!(!segments[0].contains("/0000000000000000-"), "the first is gone: {segments:?}");
    assert_eq!(paths_with_suffix(&lab, 0, ".snap").len(), 5);
    for _ in 0..3 {
        lab.restart(0);
        lab.settle();
        assert_eq!(lab.get(0, "a").as_deref(), Some("199"));
        let old = RangeRequest { revision: 100, ..get("a") };
        assert_eq!(lab.range(0, &old).kvs[0].value, "98");
        lab.put(0, "b", "1");
    }
}

#[test]
fn entries_already_in_the_backend_are_not_reapplied() {
    for snapshot_count in [10, 100_000] {
        let mut lab = TestCluster::with_config(3, |config| {
            snapshot_often(config);
            config.snapshot_count = snapshot_count;
        });
        lab.grant(0, 7, 60);
        for n in 0..17 {
            lab.put(0, "a", &n.to_string());
        }
        lab.run_for(S);
        lab.stop(1);
        let index = consistent_index(&lab.members[1].disk.files[DB]);
        assert_eq!(index, lab.status(1).applied, "a good end writes it all down");
        lab.put(0, "a", "meanwhile");
        // Every member traces a state digest at every entry, including this one after its restart.
        lab.start(1);
        lab.settle();
        assert_eq!(lab.get(1, "a").as_deref(), Some("meanwhile"));
        assert_eq!(lab.range(1, &get("a")).kvs[0].version, 18);
    }
}

#[test]
fn a_crash_between_backend_and_snapshot_loses_nothing() {
    let mut lab = TestCluster::with_config(1, snapshot_often);
    for n in 0..30 {
        lab.put(0, "a", &n.to_string());
    }
    lab.run_for(S);
    lab.stop(0);
    let files = lab.members[0].disk.files.clone();
    // Simulate that the newest snapshots, or their records, were never written.
    for gone in 1..=paths_with_suffix(&lab, 0, ".snap").len() {
        lab.members[0].disk.files.clone_from(&files);
        for path in paths_with_suffix(&lab, 0, ".snap").iter().rev().take(gone) {
            lab.members[0].disk.files.remove(path);
        }
        lab.forget_digests();
        lab.start(0);
        // With no snapshot at all, the log would have to start at index 0.
        lab.run_for(S);
        match lab.members[0].exit.clone() {
            Some(ended) => {
                assert!(format!("{ended:?}").contains("wal: file not found"), "{ended:?}")
            }
            None => {
                lab.settle();
                assert_eq!(lab.range(0, &get("a")).kvs[0].version, 30);
                lab.stop(0);
            }
        }
    }
}

#[test]
fn a_corrupt_database_is_refused() {
    let mut lab = TestCluster::new(1);
    lab.put(0, "a", "1");
    lab.stop(0);
    let file = lab.members[0].disk.files.get_mut(DB).unwrap();
    let at = file.windows(2).rposition(|two| two == b"a*").unwrap_or(3 * 4096 + 100);
    file[at] ^= 1;
    lab.allows_fatal = true;
    lab.start(0);
    lab.run_for(S);
    let ended = format!("{:?}", lab.members[0].exit);
    assert!(ended.contains("failed to open database: checksum error"), "{ended}");
}

const WAL: &str = "member/wal/0000000000000000-0000000000000000.wal";

/// A log of these records, each with a correct checksum.
fn build_wal(records: &[(wal::RecordType, &[u8])]) -> Vec<u8> {
    let mut encoder = wal::Encoder::new(0);
    let mut bytes = Vec::new();
    for (kind, data) in records {
        encoder.encode_raw(*kind, data, &mut bytes);
    }
    bytes
}

/// Restarts a member after changing its files. Returns the fatal error, if any.
fn restart_with_edits(
    change: impl FnOnce(&mut BTreeMap<String, Vec<u8>>),
) -> (TestCluster, Option<String>) {
    let mut lab = TestCluster::new(1);
    lab.put(0, "a", "1");
    lab.stop(0);
    change(&mut lab.members[0].disk.files);
    lab.forget_digests();
    lab.allows_fatal = true;
    lab.start(0);
    lab.run_for(S);
    let ended = lab.members[0].exit.clone().map(|ended| match ended {
        Output::Fatal(error) => error.message,
        other => panic!("{other:?}"),
    });
    (lab, ended)
}

#[test]
fn a_wal_without_a_member_id_fails_startup_as_in_etcd() {
    use wal::RecordType::{Metadata, Snapshot};
    let whose = &[8u8, 7, 16, 9][..];
    let none = &[8u8, 0, 16, 0][..];
    let snapshot = &[8u8, 0, 16, 0][..];
    let late = &[8u8, 0, 16, 5][..];
    let whole = build_wal(&[(Metadata, whose), (Snapshot, snapshot)]);
    let torn = |bytes: usize| whole[..whole.len() - bytes].to_vec();
    let zero_id_error = Some("cannot use none as id");
    let cut_off = Some("unmarshal should never fail (unexpected EOF)");
    for (case, log, text) in [
        ("a line", b"x\n".to_vec(), zero_id_error),
        ("nothing", vec![], zero_id_error),
        ("preallocated zeroes", vec![0; 4096], zero_id_error),
        ("a torn metadata record", build_wal(&[(Metadata, whose)])[..20].to_vec(), zero_id_error),
        ("a snapshot record alone", build_wal(&[(Snapshot, snapshot)]), zero_id_error),
        ("empty metadata", build_wal(&[(Metadata, none), (Snapshot, snapshot)]), zero_id_error),
        ("metadata alone", build_wal(&[(Metadata, whose)]), None),
        ("a torn snapshot record", torn(4), None),
        ("metadata behind", build_wal(&[(Snapshot, snapshot), (Metadata, whose)]), None),
        ("metadata that is none", build_wal(&[(Metadata, &[255, 255])]), cut_off),
        ("a snapshot that is none", build_wal(&[(Metadata, whose), (Snapshot, &[255])]), cut_off),
        (
            "text",
            b"hello world, this is text\n".to_vec(),
            Some("wal: max entry size limit exceeded"),
        ),
        (
            "two owners",
            build_wal(&[(Metadata, whose), (Metadata, none)]),
            Some("read wal error (wal: conflicting metadata found) and cannot be repaired"),
        ),
        (
            "another term",
            build_wal(&[(Metadata, whose), (Snapshot, late)]),
            Some("read wal error (wal: snapshot mismatch) and cannot be repaired"),
        ),
    ] {
        // Beside a database, a log without entries is refused for that reason.
        let (_, ended) = restart_with_edits(|files| *files = [(WAL.into(), log)].into());
        assert_eq!(ended.as_deref(), text, "{case}");
    }
    let (_, ended) = restart_with_edits(|files| {
        let log = files.remove(WAL).unwrap();
        files.insert("member/wal/0000000000000001-0000000000000005.wal".into(), log);
    });
    assert_eq!(ended.as_deref(), Some("open wal error: wal: file not found"));
}

#[test]
fn a_backend_without_its_log_is_kept_and_ahead_of_the_new_one() {
    let (mut lab, ended) = restart_with_edits(|files| drop(files.remove(WAL)));
    assert_eq!(ended, None);
    lab.settle();
    assert_eq!(lab.get(0, "a").as_deref(), Some("1"));
    let index = consistent_index(&lab.members[0].disk.files[DB]);
    assert!(index > lab.status(0).applied, "{index}: what comes before is not applied to it");
    while lab.status(0).applied < index {
        // The put gets no response and has no effect.
        let call = lab.begin_call(0, method::kv::PUT, &put("a", "lost"));
        lab.run_for(S);
        lab.cancel(call);
        assert_eq!(lab.get(0, "a").as_deref(), Some("1"));
    }
    lab.put(0, "a", "2");
    lab.restart(0);
    lab.settle();
    assert_eq!(lab.range(0, &get("a")).kvs[0].version, 2);
}

/// The database as returned by the Snapshot stream.
fn fetch_snapshot(lab: &mut TestCluster) -> Vec<u8> {
    let call = lab.open_stream(0, method::maintenance::SNAPSHOT);
    lab.send_message(call, &SnapshotRequest::default());
    lab.run_for(S);
    let pieces: Vec<SnapshotResponse> = lab.receive_messages(call);
    let (_, pieces) = pieces.split_last().unwrap();
    pieces.iter().flat_map(|piece| piece.blob.to_vec()).collect()
}

#[test]
fn incremental_commits_give_the_same_file_as_a_full_write() {
    let mut lab = TestCluster::with_config(1, snapshot_often);
    let compact = |lab: &mut TestCluster, revision| {
        let request = CompactionRequest { revision, physical: true };
        let _: CompactionResponse = lab.call(0, method::kv::COMPACT, &request).unwrap();
    };
    for n in 0..400 {
        lab.put(0, &format!("k{}", n % 90), &"v".repeat(n % 700));
        match n {
            100 => drop(lab.grant(0, 7, 600)),
            // The users' bucket precedes the `key` bucket.
            150 => {
                let user = AuthUserAddRequest { name: "ann".into(), ..Default::default() };
                let _: AuthUserAddResponse = lab.call(0, method::auth::USER_ADD, &user).unwrap();
            }
            200 => compact(&mut lab, 150),
            250 => drop(lab.txn(0, &txn_then(vec![del_op("k1"), put_op("k2", "2")])).unwrap()),
            300 => {
                let request = DefragmentRequest::default();
                let _: DefragmentResponse =
                    lab.call(0, method::maintenance::DEFRAGMENT, &request).unwrap();
            }
            350 => {
                lab.restart(0);
                lab.settle();
            }
            _ => {}
        }
        if n % 10 == 9 {
            lab.run_for(S);
            let at_once = fetch_snapshot(&mut lab);
            assert!(lab.members[0].disk.files[DB] == at_once, "after {n}");
        }
    }
    let kept = lab.members[0].disk.partial_writes;
    assert!(kept > 300, "pages were kept {kept} times only");
}

#[test]
fn the_snapshot_stream_ends_with_a_checksum() {
    let mut lab = TestCluster::new(3);
    for n in 0..300 {
        lab.put(0, &format!("k{n}"), &"v".repeat(300));
    }
    let call = lab.open_stream(0, method::maintenance::SNAPSHOT);
    lab.send_message(call, &SnapshotRequest::default());
    lab.run_for(S);
    let pieces: Vec<SnapshotResponse> = lab.receive_messages(call);
    let (sum, pieces) = pieces.split_last().unwrap();
    let file: Vec<u8> = pieces.iter().flat_map(|piece| piece.blob.to_vec()).collect();
    assert_eq!(sum.blob[..], Sha256::digest(&file)[..]);
    let mut rest = file.len() as u64;
    for piece in pieces {
        rest -= piece.blob.len() as u64;
        assert_eq!(piece.remaining_bytes, rest);
        assert!(piece.blob.len() == 32 * 1024 || rest == 0);
    }
    assert_eq!(read_buckets(&file)["key"].len(), 300);
    let status: StatusResponse =
        lab.call(0, method::maintenance::STATUS, &proto::etcdserverpb::StatusRequest {}).unwrap();
    assert_eq!(consistent_index(&file), status.raft_applied_index);
}

#[test]
fn a_backup_starts_a_new_cluster_with_only_v2_data_by_default() {
    for (with_v3, snapshot_count) in [(false, 100_000), (false, 10), (true, 10)] {
        let mut lab = TestCluster::with_config(3, |config| {
            with_v2(config);
            config.snapshot_count = snapshot_count;
        });
        lab.put(0, "three", "3");
        for n in 0..15 {
            lab.curl_at(0, &format!("-XPUT /v2/keys/a/k{n} -d value={n}"));
        }
        lab.run_for(S);
        lab.stop(0);
        let copy = member::backup(&lab.members[0].disk.contents(), (77, 78), with_v3).unwrap();
        assert!(copy.told.iter().all(|line| line.starts_with("ignoring ")), "{:?}", copy.told);
        assert_eq!(member::id_on_disk(&copy.files), Some(77));
        let mut single = TestCluster::unstarted(1, |config| {
            with_v2(config);
            config.force_new_cluster = true;
        });
        single.members[0].id = 77;
        for file in copy.files {
            single.members[0].disk.files.insert(file.path, file.bytes.to_vec());
        }
        single.start(0);
        single.settle();
        assert!(single.curl_at(0, "/v2/keys/a/k14").contains("\"value\":\"14\""));
        assert!(single.curl_at(0, "-XPUT /v2/keys/b -d value=1").starts_with("201"));
        assert_eq!(single.get(0, "three").is_some(), with_v3);
        single.put(0, "new", "1");
        single.members[0].config.force_new_cluster = false;
        single.restart(0);
        single.settle();
        assert_eq!(single.get(0, "new").as_deref(), Some("1"));
    }
}

/// As in the real tool of 3.4: a v2 index becomes a revision, hidden keys and directories are
/// dropped, and so are keys with a TTL if requested.
#[test]
fn migrate_turns_v2_keys_into_v3_keys() {
    for snapshot_count in [100_000, 10] {
        let mut lab = TestCluster::with_config(1, |config| {
            with_v2(config);
            config.snapshot_count = snapshot_count;
        });
        lab.put(0, "three", "3");
        for n in 0..15 {
            lab.curl_at(0, &format!("-XPUT /v2/keys/a/k{n} -d value={n}"));
        }
        lab.curl_at(0, "-XPUT /v2/keys/short -d value=1 -d ttl=100");
        lab.curl_at(0, "-XPUT /v2/keys/_hidden -d value=1");
        lab.curl_at(0, "-XDELETE /v2/keys/a/k3");
        lab.stop(0);
        let disk = lab.members[0].disk.contents();
        let keys = |no_ttl: bool| -> Vec<String> {
            let db = member::migrate(&disk, no_ttl, 0).unwrap().db.unwrap();
            assert!(consistent_index(&db) >= consistent_index(&lab.members[0].disk.files[DB]));
            let pairs = read_buckets(&db).remove("key").unwrap();
            let key = |(at, value): (&Bytes, &Bytes)| {
                let kv = proto::mvccpb::KeyValue::decode(value.clone()).unwrap();
                let main = i64::from_be_bytes(at[..8].try_into().unwrap());
                assert_eq!((main, kv.version), (kv.mod_revision, 1));
                String::from_utf8(kv.key.to_vec()).unwrap()
            };
            pairs.iter().map(key).collect()
        };
        let mut expected = vec!["three".to_string()];
        expected.extend((0..15).filter(|n| *n != 3).map(|n| format!("/a/k{n}")));
        assert_eq!(keys(true), expected);
        expected.push("/short".into());
        assert_eq!(keys(false), expected);
    }
}

#[test]
fn a_directory_that_cannot_be_read_is_not_migrated() {
    assert_eq!(member::migrate(&[], false, 0).unwrap_err(), "wal: file not found");
    let mut lab = TestCluster::new(1);
    lab.put(0, "a", "1");
    lab.stop(0);
    assert_eq!(member::migrate(&lab.members[0].disk.contents(), false, 0).unwrap().db, None);
    lab.members[0].disk.files.insert("member/snap/db".into(), b"rot".to_vec());
    assert_eq!(member::migrate(&lab.members[0].disk.contents(), false, 0).unwrap().db, None);
}
