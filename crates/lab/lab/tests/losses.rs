//! Manual actions that Raft cannot tolerate. The lab must name the lost writes.

use lab::{InProcess, Lab, SessionOptions};

/// Three machines with a member each, and a client; `a` is written.
fn three_member_session() -> InProcess {
    let machine = |name: String, last: u32| session_input::MachineOptions {
        name,
        address: format!("10.240.0.{last}"),
        has_etcd: true,
    };
    let controllers = (0..3).map(|at| machine(format!("controller-{at}"), 10 + at));
    let options = SessionOptions {
        machines: std::iter::once(machine("client".into(), 5)).chain(controllers).collect(),
        ..SessionOptions::with_profile("3.4")
    };
    let mut session = InProcess::new(Lab::try_new(options).expect("options"));
    session.run_until(1_000);
    for at in 0..3 {
        start_member(&mut session, at, "/var/lib/etcd");
    }
    run_on(&mut session, "client", &format!("export ETCDCTL_ENDPOINTS={}", endpoints()));
    let put = run_on(&mut session, "client", "etcdctl put a 1");
    assert_eq!(put, "OK\n");
    session
}

fn endpoints() -> String {
    [0, 1, 2].map(|at| format!("10.240.0.1{at}:2379")).join(",")
}

fn initial_cluster() -> String {
    [0, 1, 2].map(|at| format!("c{at}=http://10.240.0.1{at}:2380")).join(",")
}

fn start_member(session: &mut InProcess, at: u32, data_dir: &str) {
    let ip = format!("10.240.0.1{at}");
    let line = format!(
        "etcd --name c{at} --data-dir {data_dir} --listen-peer-urls http://{ip}:2380 \
         --initial-advertise-peer-urls http://{ip}:2380 --listen-client-urls http://{ip}:2379 \
         --advertise-client-urls http://{ip}:2379 --initial-cluster {} > log 2>&1 &",
        initial_cluster()
    );
    run_on(session, &format!("controller-{at}"), &line);
}

/// Enters a line, runs for a few more seconds, and returns the line's output.
fn run_on(session: &mut InProcess, host: &str, line: &str) -> String {
    let until = session.lab().now() + 10_000_000;
    let (_, output) =
        session.exec_on(host, line, until).unwrap_or_else(|| panic!("{line} goes on"));
    let now = session.lab().now();
    session.run_until(now + 2_500_000);
    output
}

fn losses(session: &InProcess) -> Vec<String> {
    session.lab().world().losses().iter().map(world_view::Loss::text).collect()
}

#[test]
fn restoring_an_old_disk_loses_writes() {
    let mut session = three_member_session();
    run_on(&mut session, "controller-1", "pkill -9 etcd; cp -r /var/lib/etcd old");
    start_member(&mut session, 1, "/var/lib/etcd");
    run_on(&mut session, "controller-2", "pkill -9 etcd");
    assert_eq!(run_on(&mut session, "client", "etcdctl put name Alice"), "OK\n");
    run_on(&mut session, "controller-0", "pkill -9 etcd");
    let swap = "pkill -9 etcd; rm -rf /var/lib/etcd; cp -r old /var/lib/etcd";
    run_on(&mut session, "controller-1", swap);
    start_member(&mut session, 1, "/var/lib/etcd");
    assert_eq!(losses(&session), [] as [String; 0]);
    start_member(&mut session, 2, "/var/lib/etcd");
    // With one of three members down, the election may take a while.
    run_on(&mut session, "client", "sleep 5");
    let lost = losses(&session);
    assert!(
        lost[0].ends_with("without writes that were acknowledged: name (revision 3)"),
        "{lost:?}"
    );
    assert_eq!(run_on(&mut session, "client", "etcdctl get name; etcdctl get a"), "a\n1\n");
}

#[test]
fn restarting_a_wiped_member_with_its_old_id_loses_writes() {
    let mut session = three_member_session();
    run_on(&mut session, "controller-2", "pkill -9 etcd");
    let txn = r#"printf 'val("a") = "1"\n\nput name Alice\ndel a\n\n\n' | etcdctl txn"#;
    assert!(run_on(&mut session, "client", txn).starts_with("SUCCESS"));
    for at in [0, 1] {
        run_on(&mut session, &format!("controller-{at}"), "pkill -9 etcd");
    }
    run_on(&mut session, "controller-1", "rm -rf /var/lib/etcd");
    start_member(&mut session, 1, "/var/lib/etcd");
    start_member(&mut session, 2, "/var/lib/etcd");
    // With one of three members down, the election may take a while.
    run_on(&mut session, "client", "sleep 5");
    let lost = losses(&session);
    let named = "c2 leads without writes that were acknowledged: name (revision 3), the deletion of a (revision 3)";
    assert_eq!(lost, [named]);
}

#[test]
fn restoring_a_snapshot_loses_later_writes() {
    let mut session = three_member_session();
    run_on(&mut session, "client", "ETCDCTL_ENDPOINTS=10.240.0.10:2379 etcdctl snapshot save s.db");
    for n in 1..=7 {
        run_on(&mut session, "client", &format!("etcdctl put key{n} {n}"));
    }
    for at in 0..3 {
        run_on(&mut session, "client", &format!("scp s.db controller-{at}:"));
        let restore = format!(
            "pkill -9 etcd; etcdctl snapshot restore s.db --name c{at} --data-dir /var/lib/restored \
             --initial-cluster {} --initial-advertise-peer-urls http://10.240.0.1{at}:2380",
            initial_cluster()
        );
        run_on(&mut session, &format!("controller-{at}"), &restore);
    }
    for at in 0..3 {
        start_member(&mut session, at, "/var/lib/restored");
    }
    let lost = losses(&session);
    assert!(lost[0].ends_with("key1 (revision 3), key2 (revision 4), key3 (revision 5), key4 (revision 6), key5 (revision 7), +2"), "{lost:?}");
    assert_eq!(lost.len(), 1);
    assert_eq!(session.lab().world().violations(), [] as [String; 0]);
}

#[test]
fn a_power_failure_loses_no_acknowledged_writes() {
    let mut session = three_member_session();
    run_on(&mut session, "client", "etcdctl put name Alice; etcdctl del a");
    for at in 0..3 {
        run_on(&mut session, &format!("controller-{at}"), "pkill -9 etcd");
    }
    for at in 0..3 {
        start_member(&mut session, at, "/var/lib/etcd");
    }
    assert_eq!(run_on(&mut session, "client", "etcdctl get name"), "name\nAlice\n");
    assert_eq!(losses(&session), [] as [String; 0]);
}
