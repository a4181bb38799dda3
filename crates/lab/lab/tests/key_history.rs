//! The History view's report agrees with what etcd's API returns, and asking for it changes no run.

use lab::{InProcess, Lab, SessionOptions};
use member::history::{KEYS_MAX, Query, Report};

const SECOND: u64 = 1_000_000;

fn session(lines: &[&str]) -> InProcess {
    let mut session =
        InProcess::new(Lab::try_new(SessionOptions::default()).expect("good options"));
    session.run_to_first_leader(60 * SECOND).expect("a leader");
    for line in lines {
        let (code, output) = exec(&mut session, line);
        assert_eq!(code, 0, "{line}: {output}");
    }
    session
}

fn exec(session: &mut InProcess, line: &str) -> (i32, String) {
    let until = session.lab().now() + 600 * SECOND;
    session.exec(line, until).expect("the command ends")
}

fn wait(session: &mut InProcess, seconds: u64) {
    session.run_until(session.lab().now() + seconds * SECOND);
}

fn query(prefix: &str) -> Query {
    Query { prefix: prefix.into(), revisions: 20, ..Query::default() }
}

fn report(session: &InProcess, query: &Query) -> Report {
    session.history(query).expect("a member runs")
}

fn columns(report: &Report) -> Vec<i64> {
    report.revisions.iter().map(|revision| revision.number).collect()
}

/// Each key with its versions as `mod revision:version`.
fn rows(report: &Report) -> Vec<String> {
    let row = |key: &member::history::Key| {
        let versions = key.versions.iter().map(|it| format!(" {}:{}", it.mod_revision, it.version));
        format!("{}{}", String::from_utf8_lossy(&key.key), versions.collect::<String>())
    };
    report.keys.iter().map(row).collect()
}

/// Revisions 2 to 9.
const WRITES: [&str; 3] = [
    "etcdctl put a 1; etcdctl put b 1; etcdctl put a 2; etcdctl del b",
    "printf '\\nput a 3\\nput c 1\\n\\n\\n' | etcdctl txn",
    "etcdctl put b again; etcdctl del c; etcdctl put a 4",
];

#[test]
fn every_cell_is_what_a_read_at_that_revision_returns() {
    assert_eq!(columns(&report(&session(&[]), &query(""))), [1], "an empty store");
    let mut session = session(&WRITES);
    let all = report(&session, &query(""));
    assert_eq!(rows(&all), ["a 2:1 4:2 6:3 9:4", "b 3:1 5:0 7:1", "c 6:1 8:0"]);
    let several = all.revisions.iter().filter(|it| it.changes > 1).map(|it| it.number);
    assert_eq!(several.collect::<Vec<_>>(), [6], "a transaction is one revision");
    assert_eq!((all.key_count, all.live_count), (3, 2));
    assert_eq!(columns(&report(&session, &query("b"))), [3, 5, 7, 9]);

    // A window of one revision must find the versions that were written before it.
    for rev in 2..=9 {
        let one = report(&session, &Query { revisions: 1, until: Some(rev), ..query("") });
        let puts = one.keys.iter().filter_map(|key| {
            let version = key.versions.last().filter(|version| !version.is_tombstone())?;
            Some([&key.key[..], b"\n", &version.value, b"\n"].concat())
        });
        let read = exec(&mut session, &format!("etcdctl get '' --prefix --rev={rev}")).1;
        assert_eq!(String::from_utf8(puts.flatten().collect()).unwrap(), read, "revision {rev}");
    }
}

#[test]
fn compaction_keeps_each_keys_version_at_that_revision_and_cancels_old_watchers() {
    let mut session = session(&WRITES);
    exec(&mut session, "etcdctl compact 7");
    assert_ne!(exec(&mut session, "etcdctl watch a --rev=3").0, 0);
    let selecting = |rev| Query { selected: Some((b"a".to_vec(), rev)), ..query("") };
    let all = report(&session, &selecting(6));
    assert_eq!(rows(&all), ["a 6:3 9:4", "b 7:1", "c 6:1 8:0"]);
    assert_eq!(all.keys.iter().map(|key| key.removed).collect::<Vec<_>>(), [2, 0, 0]);
    let (_, kept) = all.selected.unwrap();
    assert_eq!((all.compacted, &kept.value[..], kept.create_revision), (Some(7), &b"3"[..], 2));
    assert_eq!(report(&session, &selecting(4)).selected, None);
    let [watcher] = &all.watchers[..] else { panic!("{:?}", all.watchers) };
    assert_eq!((watcher.is_cancelled, watcher.start, watcher.reached), (true, 3, 2));
    exec(&mut session, "etcdctl compact 8");
    assert_eq!(report(&session, &query("")).watchers, []);
}

#[test]
fn watchers_of_all_members_are_listed_and_one_in_a_minority_falls_behind() {
    let mut session = session(&["etcdctl put a/1 x"]);
    let leader = report(&session, &query("")).member;
    let (follower, port, others) =
        if leader == "m2" { ("m3", 32379, "m1,m2") } else { ("m2", 22379, "m1,m3") };
    exec(&mut session, &format!("etcdctl --endpoints=127.0.0.1:{port} watch a/ --prefix &"));
    wait(&mut session, 1);
    exec(&mut session, &format!("lab cut '{follower}|{others}'; etcdctl put a/2 y"));
    let all = report(&session, &query("a/2"));
    let [watcher] = &all.watchers[..] else { panic!("{:?}", all.watchers) };
    assert_eq!((watcher.member.as_str(), watcher.is_prefix), (follower, true));
    assert_eq!((watcher.start, watcher.reached, all.revision), (3, 2, 3));
    assert_eq!(report(&session, &query("b")).watchers, []);
}

#[test]
fn a_lease_counts_down_and_its_expiry_deletes_its_keys_in_one_revision() {
    let mut session = session(&[
        "ID=$(etcdctl lease grant 10 | cut -d' ' -f2)",
        "etcdctl put a 1 --lease $ID; etcdctl put b 1 --lease $ID",
    ]);
    wait(&mut session, 4);
    let all = report(&session, &query(""));
    let lease = &all.leases[0];
    assert_eq!((lease.ttl_s, lease.left_s, lease.key_count), (10, Some(5), 2));
    assert_eq!(all.keys[0].lease_left_s, Some(5));
    assert!(exec(&mut session, "etcdctl lease timetolive $ID").1.contains("remaining(5s)"));
    assert_eq!(report(&session, &query("c")).leases, []);
    wait(&mut session, 7);
    let all = report(&session, &query(""));
    assert_eq!((rows(&all), all.lease_count), (vec!["a 2:1 4:0".into(), "b 3:1 4:0".into()], 0));
}

#[test]
fn a_large_store_is_paged_and_a_large_delete_leaves_room_for_other_keys() {
    let session = session(&[
        "for n in $(seq 100 199); do etcdctl put k$n x; done",
        "etcdctl del k --prefix; etcdctl put z 1",
    ]);
    let newest = report(&session, &query(""));
    assert_eq!((newest.keys.len(), newest.changed_count, newest.later), (KEYS_MAX, 101, None));
    assert_eq!(newest.keys.last().unwrap().key, b"z");
    let mut seen = Vec::new();
    let mut page = newest;
    while let Some(until) = page.earlier {
        seen.extend(columns(&page));
        page = report(&session, &Query { until: Some(until), ..query("") });
    }
    assert_eq!((columns(&page), page.later), ((2..=21).collect(), Some(41)));
    seen.sort_unstable();
    assert_eq!(seen, (4..=103).collect::<Vec<_>>());
}

#[test]
fn querying_does_not_change_the_trace_hash() {
    let run = |should_query: bool| {
        let mut session = session(&[]);
        let lease = "etcdctl put l 1 --lease $(etcdctl lease grant 3 | cut -d' ' -f2)";
        for line in ["etcdctl watch '' --prefix &", lease].into_iter().chain(WRITES) {
            exec(&mut session, line);
            wait(&mut session, 1);
            if should_query {
                assert_eq!(report(&session, &query("")).watcher_count, 1);
            }
        }
        session.lab().trace_hash()
    };
    assert_eq!(run(true), run(false));
}
