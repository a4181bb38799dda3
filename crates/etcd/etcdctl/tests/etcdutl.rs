//! etcdutl's output in 3.5.1, and the differences in 3.6, on in-memory files.

#![allow(clippy::unwrap_used)]

use std::rc::Rc;

use bytes::Bytes;
use etcdctl::Files as _;
use etcdctl::memory::MemorySystem;
use proto::Profile;

const NEW: Profile = Profile::V3_6;

/// A member's database in the given release, with one key.
fn sample_db(profile: Profile) -> Bytes {
    let kv = proto::mvccpb::KeyValue {
        key: "a".into(),
        value: "1".into(),
        create_revision: 2,
        mod_revision: 2,
        version: 1,
        lease: 0,
    };
    let key = [&2_i64.to_be_bytes()[..], b"_", &[0; 8]].concat();
    let mut meta: Vec<(&[u8], &[u8])> = vec![
        (b"confState", b"{\"voters\":[1],\"auto_leave\":false}"),
        (b"consistent_index", &[0, 0, 0, 0, 0, 0, 0, 9]),
    ];
    if profile == NEW {
        meta.push((b"storageVersion", b"3.6.0"));
    }
    meta.push((b"term", &[0, 0, 0, 0, 0, 0, 0, 2]));
    let value = prost::Message::encode_to_vec(&kv);
    let keys: Vec<(&[u8], &[u8])> = vec![(&key, &value)];
    bolt::write([("key", keys), ("meta", meta)], 0).unwrap().into()
}

/// A machine with a data directory of a release at `d`.
fn system_with_data_dir(profile: Profile) -> MemorySystem<'static> {
    let mut system = MemorySystem::with_server(|_| panic!("it never calls anybody"));
    system.profile = profile;
    for dir in ["d/member/snap", "d/member/wal"] {
        system.files.make_dirs(dir).unwrap();
    }
    system.files.write_file("d/member/snap/db", &sample_db(profile)).unwrap();
    system
}

/// Status, standard output, standard error without times.
fn run(system: &MemorySystem<'_>, line: &str) -> (i32, String, String) {
    let words: Vec<&str> = line.split(' ').filter(|word| !word.is_empty()).collect();
    let status = system.run_etcdutl(&words).unwrap();
    let text = |bytes: Vec<u8>| String::from_utf8(bytes).unwrap();
    let out = text(system.stdout.take());
    let err = text(system.stderr.take());
    system.terminal.take();
    let without_time = |line: &str| match line.split_once('\t') {
        Some((time, rest)) if time.ends_with('Z') => format!("{rest}\n"),
        _ => format!("{line}\n"),
    };
    (status, out, err.lines().map(without_time).collect())
}

fn assert_fails(system: &MemorySystem<'_>, line: &str, status: i32, error: &str) {
    let expected = (status, String::new(), format!("Error: {error}\n"));
    assert_eq!(run(system, line), expected, "{line}");
}

#[test]
fn damaged_snapshots_give_an_answer_or_an_error() {
    let valid = sample_db(NEW);
    // A page is mostly zeros, so damage the part of each page that is in use.
    let in_pages = (0..valid.len()).step_by(4_096).flat_map(|start| {
        let valid = &valid;
        test_support::mutations(&valid[start..start + 320], 60).map(move |mut part| {
            part.resize(320, 0);
            [&valid[..start], &part, &valid[start + 320..]].concat()
        })
    });
    for (number, damaged) in in_pages.chain(test_support::mutations(&valid, 60)).enumerate() {
        let system = system_with_data_dir([Profile::V3_5, NEW, Profile::V3_7][number % 3]);
        system.files.write_file("d/member/snap/db", &damaged).unwrap();
        for line in [
            "snapshot status d/member/snap/db",
            "snapshot restore d/member/snap/db --data-dir a",
            "snapshot restore d/member/snap/db --data-dir b --skip-hash-check",
            "snapshot restore d/member/snap/db --skip-hash-check --bump-revision 9 --mark-compacted",
            "hashkv d/member/snap/db",
            "migrate --data-dir d --target-version 3.5",
            "defrag --data-dir d",
        ] {
            let words: Vec<&str> = line.split(' ').collect();
            assert!(system.run_etcdutl(&words).is_some(), "variant {number}: {line}");
        }
    }
}

/// Compared with the real 3.5.1 binary.
#[test]
fn usage_is_cobras_own() {
    let system = system_with_data_dir(Profile::V3_5);
    let (status, out, err) = run(&system, "defrag");
    let usage = "Error: required flag(s) \"data-dir\" not set\nUsage:\n  etcdutl defrag [flags]\n\nFlags:\n      --data-dir string   data directory of a member that is not running\n  -h, --help              show this help\n\nGlobal Flags:\n  -w, --write-out string   output format: fields, json, protobuf, simple or table (default \"simple\")\n\nError: required flag(s) \"data-dir\" not set\n";
    assert_eq!((status, out.as_str(), err.as_str()), (1, "", usage));
    let (status, out, _) = run(&system, "");
    assert_eq!(status, 0);
    let commands = ["backup", "defrag", "help", "snapshot", "version"];
    let listed: Vec<&str> =
        out.lines().filter_map(|line| line.strip_prefix("  ")?.split(' ').next()).collect();
    assert_eq!(listed[1..6], commands, "{out}");
    assert!(out.starts_with("Usage:\n  etcdutl [command]\n\nAvailable Commands:\n  backup      "));
    assert!(
        out.ends_with("Use \"etcdutl [command] --help\" for more information about a command.\n")
    );
    let (_, out, _) = run(&system, "snapshot");
    assert!(!out.contains("\n  save"), "it is hidden: {out}");
    let (status, _, err) = run(&system, "version --endpoints x");
    assert!(
        status == 1
            && err.starts_with(
                "Error: unknown flag: --endpoints\nUsage:\n  etcdutl version [flags]\n"
            )
    );
    let unknown = "unknown command \"hashkv\" for \"etcdutl\"";
    let (status, _, err) = run(&system, "hashkv d/member/snap/db");
    let twice = format!("Error: {unknown}\nRun 'etcdutl --help' for usage.\nError: {unknown}\n");
    assert_eq!((status, err), (1, twice));
    assert_eq!(run(&system, "ver").1, "etcdutl version: 3.5.1\nAPI version: 3.5\n");
    let both = "required flag(s) \"backup-dir\", \"data-dir\" not set";
    assert!(run(&system, "backup").2.starts_with(&format!("Error: {both}\n")));
    let (status, _, err) = run(&system, "snapshot save x");
    let elsewhere = "Command \"save\" is deprecated, Use `etcdctl snapshot save` to download snapshot\nError: In order to download snapshot use: `etcdctl snapshot save ...`\n";
    assert_eq!((status, err.as_str()), (128, elsewhere));
}

/// etcdutl prints no deprecation notice for `snapshot status`.
#[test]
fn snapshot_status_prints_no_deprecation_notice() {
    let system = system_with_data_dir(Profile::V3_5);
    let (status, out, err) = run(&system, "snapshot status d/member/snap/db");
    assert_eq!((status, err.as_str()), (0, ""));
    let cells: Vec<&str> = out.trim().split(", ").collect();
    assert_eq!((cells.len(), &cells[1..]), (4, &["2", "4", "16 kB"][..]), "{out}");
    assert_fails(&system, "snapshot status", 128, "snapshot status requires exactly one argument");
    assert_fails(&system, "snapshot status no", 1, "stat no: no such file or directory");
    assert_fails(&system, "snapshot status x -w foo", 4, "unsupported output format");
    let format = "protobuf not supported as output format";
    assert_fails(&system, "snapshot status d/member/snap/db -w protobuf", 4, format);
    let system = system_with_data_dir(NEW);
    let (_, out, _) = run(&system, "snapshot status d/member/snap/db");
    assert!(out.ends_with(", 2, 1, 16 kB, 3.6.0\n"), "one key lives: {out}");
    let (_, out, _) = run(&system, "snapshot status d/member/snap/db -w json");
    assert!(out.ends_with("\"totalKey\":1,\"totalSize\":16384,\"version\":\"3.6.0\"}\n"), "{out}");
}

/// Compared with the real 3.5.1 binary, except for the file sizes.
#[test]
fn defrag_waits_for_the_database_lock() {
    let mut system = system_with_data_dir(Profile::V3_5);
    let before = system.files.read_file("d/member/snap/db").unwrap();
    let (status, out, err) = run(&system, "defrag --data-dir d");
    assert_eq!((status, out.as_str()), (0, ""));
    let lines: Vec<&str> = err.lines().collect();
    assert!(lines[0].starts_with("info\tbackend/backend.go:481\tdefragmenting\t{\"path\": \"d/member/snap/db\", \"current-db-size-bytes\": 16384, "), "{err}");
    assert!(
        lines[1].starts_with("info\tbackend/backend.go:539\tfinished defragmenting directory\t{")
    );
    assert_eq!(system.files.read_file("d/member/snap/db").unwrap(), before, "it had no free pages");
    system.locked_until_us = 3_000_000;
    let (_, _, err) = run(&system, "defrag --data-dir d");
    let wait = "waiting for etcd to close and release its lock on \"d/member/snap/db\". To defrag a running etcd instance, omit --data-dir.\n";
    assert!(err.starts_with(wait), "{err}");
    let (status, _, err) = run(&system, "defrag --data-dir no");
    let panic = "panic\tbackend/backend.go:182\tfailed to open database\t{\"path\": \"no/member/snap/db\", \"error\": \"open no/member/snap/db: no such file or directory\"}\npanic: failed to open database\n\ngoroutine 1 [running]:\n";
    assert_eq!((status, err.as_str()), (2, panic));
    system.files.write_file("d/member/snap/db", b"rot").unwrap();
    let (status, _, err) = run(&system, "defrag --data-dir d");
    let error = "Error: Failed to defragment etcd data[d] (invalid database)\n";
    assert!(status == 1 && err.ends_with(error), "{err}");
}

#[test]
fn the_history_in_a_file_is_hashed() {
    let system = system_with_data_dir(NEW);
    let (status, out, _) = run(&system, "hashkv d/member/snap/db");
    let cells: Vec<&str> = out.trim().split(", ").collect();
    assert_eq!((status, &cells[1..]), (0, &["2", "-1"][..]));
    let (_, out, _) = run(&system, "hashkv d/member/snap/db --rev 2 -w json");
    let json = format!("{{\"hash\":{},\"hashRevision\":2,\"compactRevision\":-1}}\n", cells[0]);
    assert_eq!(out, json);
    let (_, out, _) = run(&system, "hashkv d/member/snap/db -w table");
    assert!(out.contains("| HASH REVISION | COMPACT REVISION |"), "{out}");
    assert_fails(
        &system,
        "hashkv d/member/snap/db --rev 3",
        1,
        "mvcc: required revision is a future revision",
    );
    let (status, _, err) = run(&system, "hashkv");
    assert!(
        status == 1 && err.starts_with("Error: accepts 1 arg(s), received 0\nUsage:\n"),
        "{err}"
    );
}

#[test]
fn migrate_changes_the_storage_version() {
    let system = system_with_data_dir(NEW);
    let version = |system: &MemorySystem<'_>| {
        let out = run(system, "snapshot status d/member/snap/db").1;
        out.trim().rsplit(", ").next().unwrap_or_default().to_string()
    };
    let migrate =
        |target: &str| run(&system, &format!("migrate --data-dir d --target-version {target}"));
    assert!(
        migrate("3.6").2.ends_with("storage version up-to-date\t{\"storage-version\": \"3.6\"}\n")
    );
    let (status, _, err) = migrate("3.5");
    assert!(status == 0 && err.ends_with("{\"new-storage-version\": \"3.5.0\"}\n"), "{err}");
    assert_eq!(version(&system), "16 kB,", "it says nothing, as 3.5's files do");
    assert_eq!(migrate("3.6").0, 0);
    assert_eq!(version(&system), "3.6.0");
    for (target, error) in [
        ("3", "wrong target version format, expected \"X.Y\", got \"3\""),
        ("3.6.0", "wrong target version format, expected \"X.Y\", got \"3.6.0\""),
        ("3.4", "target version \"3.4\" not supported. Minimal \"3.5\""),
    ] {
        let line = format!("migrate --data-dir d --target-version {target}");
        assert_fails(&system, &line, 128, error);
    }
}

/// `--bump-revision` and `--mark-compacted`.
#[test]
fn restore_bumps_the_revision_and_marks_it_compacted() {
    let system = system_with_data_dir(NEW);
    let restore = |rest: &str| {
        let file = "snapshot restore d/member/snap/db --skip-hash-check";
        run(&system, &format!("{file} --data-dir {rest}"))
    };
    for half in ["r --bump-revision 5", "r --mark-compacted"] {
        let (status, _, err) = restore(half);
        let both = "Error: --mark-compacted required if --revision-bump > 0\n";
        assert_eq!((status, err.as_str()), (128, both), "{half}");
    }
    let (status, _, err) = restore("r --mark-compacted --bump-revision -5");
    let syntax = "flag: strconv.ParseUint: parsing \"-5\": invalid syntax\n";
    assert!(status == 1 && err.contains(syntax), "{err}");
    let (status, _, err) = restore("r --mark-compacted --bump-revision 1000");
    assert_eq!(status, 0, "{err}");
    let expected = "{\"latest-revision\": 2, \"bump-amount\": 1000, \"new-latest-revision\": 1002}";
    assert!(err.contains(expected), "{err}");
    let (_, out, _) = run(&system, "hashkv r/member/snap/db");
    assert!(out.ends_with(", 1002, 1002\n"), "revision and compaction: {out}");
}

/// Compared with the real 3.4.23 binary: the database is copied first and not removed on failure.
#[test]
fn a_restore_that_fails_leaves_its_directory_behind() {
    let system = system_with_data_dir(Profile::V3_4);
    let with_sum = [&sample_db(Profile::V3_4)[..], &[7; 32]].concat();
    system.files.write_file("rotten.db", &with_sum).unwrap();
    system.files.write_file("junk.db", &[0; 100]).unwrap();
    system.files.write_file("short.db", &[0; 10]).unwrap();
    let restore = |words: &[&str]| {
        let status = system.run(&[&["snapshot", "restore"], words].concat());
        let err = String::from_utf8(system.stderr.take()).unwrap();
        let last = err.lines().filter(|line| !line.is_empty()).find(|line| !line.starts_with('{'));
        (status.unwrap(), last.unwrap_or_default().to_string())
    };
    let (status, expected) = restore(&["rotten.db", "--data-dir", "a"]);
    assert!(status == 1 && expected.starts_with("Error: expected sha256 [7 7 7 "), "{expected}");
    assert_eq!(system.files.read_file("a/member/snap/db").unwrap(), sample_db(Profile::V3_4));
    let (status, expected) = restore(&["junk.db", "--data-dir", "b"]);
    let missing = "Error: snapshot missing hash but --skip-hash-check=false";
    assert_eq!((status, expected.as_str()), (1, missing));
    let (status, expected) = restore(&["junk.db", "--data-dir", "b"]);
    assert_eq!((status, expected.as_str()), (1, "Error: data-dir \"b\" exists"));
    let (status, expected) = restore(&["junk.db", "--data-dir", "c", "--skip-hash-check"]);
    let invalid = "cannot open database at c/member/snap/db (invalid database)";
    assert!(status == 2 && expected.ends_with(invalid), "{expected}");
    let (status, expected) = restore(&["short.db", "--data-dir", "e"]);
    assert_eq!((status, expected.as_str()), (1, "Error: seek short.db: invalid argument"));
    assert!(system.files.stat("e").is_err());
}

/// The notices in each tool that refer to the other.
#[test]
fn etcdctl_points_at_etcdutl() {
    let system = Rc::new(system_with_data_dir(Profile::V3_5));
    let run = |words: &[&str]| {
        let status = system.run(words);
        system.terminal.take();
        system.stdout.take();
        (status, String::from_utf8(system.stderr.take()).unwrap())
    };
    let (status, err) = run(&["snapshot", "status", "d/member/snap/db"]);
    assert_eq!(
        (status, err.as_str()),
        (Some(0), "Deprecated: Use `etcdutl snapshot status` instead.\n\n")
    );
    let (_, err) = run(&["snapshot", "restore"]);
    assert!(err.starts_with("Deprecated: Use `etcdutl snapshot restore` instead.\n\n"));
}
