//! Moves snapshots along the user's whole path: an upload, commands in the terminal and
//! `lab download`.

use std::fs;

use lab::SessionOptions;
use proto::Profile;

use super::Fixture;
use super::contents::{dump_contents, fill_and_raise_alarm, populate};
use crate::transfers::Terminal;

const ROOT: &str = "--user root:root";
const PEER: &str = "--name m1 --initial-cluster m1=http://127.0.0.1:2380 \
                    --initial-advertise-peer-urls http://127.0.0.1:2380";

/// Commands whose output depends only on the stored data.
const QUERIES: [&str; 6] = [
    "get k --prefix",
    "get k --prefix --rev 21",
    "get large",
    "get bulk --prefix --hex",
    "role get alice",
    "alarm list",
];

/// Compares real etcdctl's output for a real server with that of the lab's terminal.
fn assert_same_answers(bench: &Fixture, endpoint: &str, terminal: &mut Terminal) {
    for query in QUERIES {
        let line = format!("--endpoints {endpoint} {ROOT} {query}");
        let real = bench.etcdctl(&line.split(' ').collect::<Vec<_>>());
        let ours = terminal.run_ok(&format!("etcdctl {ROOT} {query}"));
        // Go's protobuf text format prints one space or two, depending on the build.
        let [real, ours] = [real, ours].map(|text| text.replace("  alarm:", " alarm:"));
        assert!(real == ours, "{query}:\n{real:.300}\n{ours:.300}");
    }
}

#[test]
#[ignore = "needs etcd, etcdctl"]
fn a_real_snapshot_is_uploaded_and_restored_and_the_labs_own_restores_in_real_etcd() {
    let bench = Fixture::new();
    let path = |name: &str| bench.dir.join(name).to_str().unwrap().to_string();
    let mut real = bench.start_etcd(&bench.dir.join("real"), &[]);
    let root = populate(&mut real, true);
    fill_and_raise_alarm(&mut real, &root);
    let endpoint = real.member.endpoint().to_string();
    let saved = path("real.db");
    bench.etcdctl(&["--endpoints", &endpoint, "--user", "root:root", "snapshot", "save", &saved]);

    let profile = bench.profile.minor_version().into();
    let mut terminal = Terminal::new(SessionOptions { members: 1, profile, ..Default::default() });
    assert_eq!(terminal.upload("real.db", &fs::read(saved).unwrap()).0, 0);
    let tool = if bench.profile < Profile::V3_5 { "etcdctl" } else { "etcdutl" };
    terminal.run_ok("lab stop m1 && rm -r /var/lib/etcd/m1.data");
    terminal.run_ok(&format!(
        "{tool} snapshot restore real.db --data-dir /var/lib/etcd/m1.data {PEER}"
    ));
    terminal.run_ok("lab start m1 && lab settle");
    assert_same_answers(&bench, &endpoint, &mut terminal);

    // The same writes on both sides must lead to the same store.
    for write in ["alarm disarm", "put k-new 1 --lease 7", "del k1", "compact 21 --physical"] {
        let line = format!("--endpoints {endpoint} {ROOT} {write}");
        bench.etcdctl(&line.split(' ').collect::<Vec<_>>());
        terminal.run_ok(&format!("etcdctl {ROOT} {write}"));
    }
    terminal.run_ok(&format!("etcdctl {ROOT} snapshot save lab.db && lab download lab.db"));
    let downloaded = path("lab.db");
    let restored = path("restored");
    fs::write(&downloaded, &terminal.downloads[0].1).unwrap();
    let restore = ["snapshot", "restore", &downloaded, "--data-dir", &restored];
    bench.etcdctl(&restore.into_iter().chain(PEER.split(' ')).collect::<Vec<_>>());
    let mut from_the_lab = bench.start_etcd(restored.as_ref(), &[]);
    assert_same_answers(&bench, from_the_lab.member.endpoint(), &mut terminal);
    assert_eq!(dump_contents(&mut from_the_lab, &root), dump_contents(&mut real, &root));
}
