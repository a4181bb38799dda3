//! Checkpoints: a seek reaches the state of a straight run, for every kind of wasm instance.
//! `cargo xtask soak page` runs the sessions for 30 minutes and seeks to 100 moments of each.

use etcd_lab_tests::browser::{LabPage, dist_dir};
use etcd_lab_tests::incomplete_copy::IncompleteCopy;
use etcd_lab_tests::long_session::{KUBERNETES, MACHINES, PLAIN, Workload};
use etcd_lab_tests::user::{console_blocks, enter_ok};
use serde_json::json;
use test_support::sampling_step;

fn assert_seeks_match(workload: &Workload, usual_share: usize) {
    let lab = LabPage::start();
    let share = sampling_step(usual_share);
    let samples = workload.run(&lab, 1800 / share as u64, (100 / share).max(5));
    let end = lab.state();
    let end_hash = lab.trace_hash();
    let terminal = console_blocks(&lab).len();
    for sample in &samples {
        sample.seek(&lab);
    }
    // Playing on from the past enters the recorded commands again, now with members in workers.
    lab.act(json!({"kind": "run", "until_ms": end["time_ms"]}));
    assert_eq!(lab.trace_hash(), end_hash);
    assert_eq!(lab.state()["members"], end["members"]);
    assert_eq!(lab.state()["branches"], json!(["main"]));
    assert!(terminal > 0 && !console_blocks(&lab).is_empty());
    lab.assert_clean();
}

#[test]
fn seeks_in_a_plain_cluster_reach_the_straight_run() {
    assert_seeks_match(&PLAIN, 20);
}

#[test]
fn seeks_with_machines_reach_the_straight_run() {
    assert_seeks_match(&MACHINES, 40);
}

#[test]
fn seeks_with_kubernetes_reach_the_straight_run() {
    assert_seeks_match(&KUBERNETES, 60);
}

#[test]
fn a_seek_rewinds_files_variables_and_the_terminal() {
    let lab = LabPage::start();
    lab.open("?seed=4");
    enter_ok(&lab, "word=early; echo early > file; etcdctl put key early");
    lab.act(json!({"kind": "hold"}));
    let early_ms = lab.state()["time_ms"].clone();
    lab.act(json!({"kind": "play"}));
    enter_ok(&lab, "word=late; echo late > file; etcdctl put key late");
    lab.eval("window.pending = etcdlab.exec('sleep 600').catch((error) => error.message)");
    lab.act(json!({"kind": "seek", "time_ms": early_ms}));
    assert_eq!(lab.await_promise("window.pending", vec![]), json!("the session was rewound"));
    lab.wait_until("only the first command", || console_blocks(&lab).len() == 1);
    assert_eq!(console_blocks(&lab)[0].status, Some(0));
    // Both are sent at once, so that the recorded commands do not run first.
    let read = "echo $word; cat file; etcdctl get key --print-value-only";
    let script = format!("[etcdlab.exec('{read}'), etcdlab.act({{kind: 'play'}})][0]");
    assert_eq!(lab.await_promise(&script, vec![])["output"], json!("early\nearly\nearly\n"));
    assert_eq!(lab.state()["branches"], json!(["main", "B"]));
    lab.assert_clean();
}

#[test]
fn a_trap_on_a_machine_goes_back_to_before_its_command() {
    let dist = dist_dir();
    // No known command traps, so this copy of the page gives a machine a turn that it cannot decode.
    let page = IncompleteCopy::without_prefix(&dist, "machines");
    // The other files with that name are compressed copies.
    let name = page.missing_names.iter().find(|name| name.ends_with(".js")).unwrap();
    let script = std::fs::read_to_string(dist.join(name)).unwrap();
    let call = "instance.exports[name](bytes)";
    let broken = "instance.exports[name](new TextDecoder().decode(bytes).includes('boom') \
                  && name === 'console_turn' ? bytes.subarray(0, 1) : bytes)";
    assert!(script.contains(call));
    std::fs::write(page.dir.join(name), script.replace(call, broken)).unwrap();
    let lab = LabPage::from_dist(page.dir.clone());
    lab.open("?seed=4");
    enter_ok(&lab, "word=kept; etcdctl put key kept");
    assert!(lab.try_await_promise("etcdlab.exec('etcdctl del key; echo boom')", vec![]).is_err());
    lab.wait_until("the notice", || {
        lab.find("body").text().contains("back at the moment before it")
    });
    assert!(lab.find("body").text().contains("etcdctl del key; echo boom"));
    assert_eq!(enter_ok(&lab, "echo $word; etcdctl get key --print-value-only"), "kept\nkept\n");
}
