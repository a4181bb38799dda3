//! Data directories changed from the console. The changes persist, and a member starts on them as
//! etcd would or fails with etcd's error.

use lab::{InProcess, Lab, SessionOptions};

const UNTIL_US: u64 = 60_000_000;

fn session() -> InProcess {
    let mut session =
        InProcess::new(Lab::try_new(SessionOptions::with_profile("3.4")).expect("good options"));
    session.run_to_first_leader(UNTIL_US).expect("a first leader");
    session
}

fn run(session: &mut InProcess, line: &str) -> (i32, String) {
    let until = session.lab().now() + UNTIL_US;
    session.exec(line, until).expect("it ends")
}

#[track_caller]
fn assert_prints(session: &mut InProcess, line: &str, wanted: &str) {
    assert_eq!(run(session, line), (0, wanted.to_string()), "{line}");
}

#[test]
fn a_redirection_into_a_data_directory_persists() {
    let mut session = session();
    assert_prints(&mut session, "lab kill m2; cd $LAB/m2.data", "");
    for (line, file) in [
        ("echo x > note", "x\n"),
        ("echo y >> note", "x\ny\n"),
        ("> note", ""),
        ("for n in 1 2 3; do echo $n; done > note", "1\n2\n3\n"),
        ("{ seq 1 2; echo 3; echo 4; } > note", "1\n2\n3\n4\n"),
    ] {
        assert_prints(&mut session, line, "");
        // Each read goes to the member's disk again.
        assert_prints(&mut session, "cat note", file);
        assert_prints(&mut session, "cat $LAB/m2.data/note", file);
    }
}

#[test]
fn a_running_members_database_has_the_latest_write() {
    let mut session = session();
    let copy =
        "cp $LAB/m1.data/member/snap/db copy; etcdctl snapshot status copy -w json | jq .revision";
    assert_prints(&mut session, &format!("etcdctl put a 1; {copy}"), "OK\n2\n");
    assert_prints(&mut session, &format!("etcdctl put b 1; {copy}"), "OK\n3\n");
    // The member still restarts with all its data.
    assert_prints(&mut session, "lab kill m1; lab start m1; lab wait m1; etcdctl get b", "b\n1\n");
}

#[test]
fn rot_under_a_running_member_shows_at_its_next_start() {
    let mut session = session();
    assert_prints(&mut session, "etcdctl put a 1", "OK\n");
    // A bit in the middle of the database, which is the first file.
    assert_prints(&mut session, "lab disk m2 rot 100000", "");
    assert_prints(&mut session, "etcdctl --endpoints=:22379 get a", "a\n1\n");
    assert_prints(&mut session, "lab kill m2; lab start m2; sleep 1", "");
    let (_, status) = run(&mut session, "lab status | grep ^m2");
    assert!(status.contains("crashed"), "{status}");
    assert_prints(&mut session, "lab disk m2 heal; lab start m2; lab wait m2", "");
    assert_prints(&mut session, "etcdctl --endpoints=:22379 get a", "a\n1\n");
}

#[test]
fn there_is_nothing_to_rot_in_an_empty_data_directory() {
    let mut session = session();
    assert_prints(&mut session, "lab kill m1; lab wipe m1", "");
    let result = run(&mut session, "lab disk m1 rot");
    assert_eq!(result, (1, "lab: m1's data directory is empty\n".into()));
    let result = run(&mut session, "lab disk m2 rot 99999999999");
    assert_eq!(result, (1, "lab: there is no such bit on its disk\n".into()));
}

#[test]
fn a_corrupt_or_missing_wal_fails_the_start_with_etcds_error() {
    let mut session = session();
    assert_prints(&mut session, "etcdctl put a 1; lab kill m2; cd $LAB/m2.data/member/wal", "OK\n");
    assert_prints(&mut session, "cp *.wal /tmp/good; echo x > $(ls); lab start m2; sleep 1", "");
    let crashed = |session: &mut InProcess| {
        let members = session.lab().frame(&session.statuses(), 0).members;
        (members[1].status, members[1].reason.clone())
    };
    let no_id_crash = (primitives::Status::Crashed, "cannot use none as id".to_string());
    assert_eq!(crashed(&mut session), no_id_crash);
    // Every further start fails in the same way.
    assert_prints(&mut session, "lab start m2; sleep 1", "");
    assert_eq!(crashed(&mut session), no_id_crash);
    // A voter that lost its WAL, and so its votes, is refused whatever other files remain.
    assert_prints(&mut session, "rm *.wal", "");
    let (code, result) = run(&mut session, "lab start m2");
    assert!(code == 1 && result.ends_with(" has already been bootstrapped\n"), "{result}");
    assert_prints(&mut session, "cp /tmp/good 0000000000000000-0000000000000000.wal", "");
    assert_prints(&mut session, "lab start m2; lab wait m2", "");
    assert_prints(&mut session, "etcdctl --endpoints=:22379 get a", "a\n1\n");
}

/// Members of the same name or with the same keys may be another cluster's.
#[test]
fn the_checkers_treat_a_restored_snapshot_as_a_new_cluster() {
    let mut session = session();
    assert_prints(&mut session, "for i in $(seq 9); do etcdctl put k$i v$i; done | uniq", "OK\n");
    run(&mut session, "etcdctl snapshot save a.db");
    assert_prints(&mut session, "for i in $(seq 9); do etcdctl put k$i later; done | uniq", "OK\n");
    let restored = "etcdctl snapshot restore a.db --name m1 --data-dir new \
        --initial-cluster m1=http://127.0.0.1:12380 \
        --initial-advertise-peer-urls http://127.0.0.1:12380";
    assert_eq!(run(&mut session, restored).0, 0);
    let start = "etcd --name m1 --data-dir new --listen-peer-urls http://127.0.0.1:12380 \
        --listen-client-urls http://127.0.0.1:12379 --advertise-client-urls http://127.0.0.1:12379 \
        > new.log 2>&1 &";
    assert_prints(&mut session, start, "");
    assert_prints(&mut session, "sleep 3; etcdctl --endpoints=:12379 get k9", "k9\nv9\n");
    assert_prints(
        &mut session,
        "etcdctl --endpoints=:12379 put k9 new; etcdctl get k9",
        "OK\nk9\nlater\n",
    );
    assert_eq!(session.lab().world().violations(), Vec::<String>::new());
}

#[test]
fn every_way_to_reach_a_data_directory_sees_its_current_files() {
    const DB: &str = "$LAB/m1.data/member/snap/db";
    for (line, wanted) in [
        ("find / -name db | wc -l", "3\n"),
        ("cd $LAB; find -name db | wc -l", "3\n"),
        ("cd $LAB; grep -rl needle | grep -c /db$", "3\n"),
        ("cd $LAB; du -a -d 5 | grep -c /db$", "3\n"),
        ("du -a / | grep -c /db$", "3\n"),
        ("ls -R / | grep -c ^db$", "3\n"),
        ("tar -cf - / 2> /dev/null | tar -tf - | grep -c /db$", "3\n"),
        ("[[ -s DB ]] && echo yes", "yes\n"),
        ("( [[ DB -nt /nothing ]] ) && echo yes", "yes\n"),
        ("printf '%064d  %s\\n' 0 DB > sums; sha256sum -c sums 2>&1 | grep -c 'FAILED$'", "1\n"),
        ("echo DB > list; xargs grep -l needle < list | wc -l", "1\n"),
        ("ln -s $(dirname DB) l; grep -q needle l/db && echo yes", "yes\n"),
    ] {
        let mut session = session();
        assert_prints(&mut session, "etcdctl put k needle; sleep 1", "OK\n");
        assert_prints(&mut session, &line.replace("DB", DB), wanted);
    }
}

#[test]
fn a_program_that_has_not_waited_for_a_data_directory_is_refused() {
    let mut session = session();
    assert_prints(&mut session, "lab kill m1; ls $LAB/m1.data", "member\n");
    let (_, output) = run(&mut session, "echo x | sed -n \"w $LAB/m1.data/member/snap/db\"");
    assert!(output.ends_with("Stale file handle\n"), "{output}");
    assert_prints(&mut session, "lab start m1; lab wait m1; etcdctl put k v", "OK\n");
}

#[test]
fn a_write_through_an_open_descriptor_reaches_the_members_disk() {
    let mut session = session();
    assert_prints(&mut session, "lab kill m2; exec 3> $LAB/m2.data/member/note; sleep 1", "");
    assert_prints(&mut session, "echo late >&3; lab start m2; lab wait m2", "");
    assert_prints(&mut session, "cat $LAB/m2.data/member/note", "late\n");
}

#[test]
fn the_labs_own_members_follow_links_or_refuse_to_start() {
    let mut session = session();
    assert_prints(&mut session, "etcdctl put a 1; cd $LAB/m2.data", "OK\n");
    // The link is made while the member runs, and the lab restarts it without the machine.
    assert_prints(
        &mut session,
        "mv member /mnt/big; ln -s /mnt/big member; etcdctl put b 2",
        "OK\n",
    );
    let keys = "lab wait m2; etcdctl --endpoints=:22379 get a c --consistency=s --print-value-only";
    assert_prints(&mut session, &format!("sleep 1; lab kill m2; lab start m2; {keys}"), "1\n2\n");
    assert_prints(&mut session, "lab kill m2; mv /mnt/big /mnt/unmounted", "");
    let error = "lab: m2 cannot use its data directory: open /var/lib/etcd/m2.data/member/snap: No such file or directory\n";
    assert_eq!(run(&mut session, "lab start m2"), (1, error.into()));
    assert_prints(
        &mut session,
        &format!("mv /mnt/unmounted /mnt/big; lab start m2; {keys}"),
        "1\n2\n",
    );
}

#[test]
fn endless_output_ends_its_command_and_not_the_session() {
    let mut session = session();
    let (status, output) = run(&mut session, "cat /dev/zero");
    assert!(status == 141 && output.len() <= 128 << 20, "{status}");
    assert_prints(&mut session, "etcdctl put a 1", "OK\n");
}
