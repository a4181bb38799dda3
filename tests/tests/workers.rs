//! Each member runs in its own worker and wasm instance, and a trap kills only that member.

use std::collections::{BTreeMap, BTreeSet};

use etcd_lab_tests::browser::LabPage;
use serde_json::{Value, json};

/// The session's report on a member's wasm instance.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Instance {
    worker: String,
    number: String,
}

/// The instance of each running member. Asserts that each has handled all batches sent to it.
fn instances(lab: &LabPage) -> BTreeMap<String, Instance> {
    let reports = lab.await_promise("window.etcdlab.workers()", vec![]);
    let reports = reports.as_array().expect("a list of reports");
    let text = |report: &Value, key: &str| report[key].as_str().expect(key).to_owned();
    let mut instances = BTreeMap::new();
    for report in reports {
        let handled = &report["batches_handled"];
        let sent = &report["batches_sent"];
        assert_eq!(handled, sent, "batches went elsewhere, or were handled by nobody: {report}");
        assert!(handled.as_u64() > Some(0), "an instance that did nothing: {report}");
        let instance = Instance { worker: text(report, "name"), number: text(report, "instance") };
        instances.insert(text(report, "member"), instance);
    }
    assert_eq!(instances.len(), reports.len(), "two instances of one member");
    let numbers: BTreeSet<&String> = instances.values().map(|i| &i.number).collect();
    assert_eq!(numbers.len(), reports.len(), "an instance that serves two members: {reports:?}");
    instances
}

/// The ids of the dedicated workers, according to the browser. It reports names only for workers
/// that the page started, not for nested ones.
fn browser_workers(lab: &LabPage) -> BTreeSet<String> {
    let own = lab.call_cdp("Target.getTargetInfo", json!({}));
    let mut targets = lab.call_cdp("Target.getTargets", json!({"filter": [{"type": "worker"}]}));
    let targets = targets["targetInfos"].as_array_mut().expect("a list of targets");
    // The renderer that other tests share can still list workers of their closed tabs.
    targets.retain(|target| target["browserContextId"] == own["targetInfo"]["browserContextId"]);

    let conductors = targets.iter().filter(|target| target["title"] == "conductor").count();
    assert_eq!(conductors, 1, "{targets:?}");
    let id = |target: &Value| target["targetId"].as_str().expect("an id").to_owned();
    targets.iter().map(id).collect()
}

fn member_state(state: &Value, name: &str) -> Value {
    let members = state["members"].as_array().expect("a list of members");
    members.iter().find(|m| m["name"] == name).expect("that member").clone()
}

fn commit_indexes(state: &Value) -> BTreeSet<u64> {
    let members = state["members"].as_array().expect("a list of members");
    members.iter().map(|m| m["commit"].as_u64().expect("an index")).collect()
}

fn exec_ok(lab: &LabPage, line: &str) -> String {
    let (code, output) = lab.exec_api(line);
    assert_eq!(code, 0, "{line}: {output}");
    output
}

/// Makes m2 trap and restarts it. Returns the instances before the trap, after it, and after the
/// restart.
fn trap_and_restart(lab: &LabPage) -> [BTreeMap<String, Instance>; 3] {
    lab.act(json!({"kind": "speed", "value": "max"}));
    lab.act(json!({"kind": "settle"}));
    assert_eq!(exec_ok(lab, "etcdctl put before 1"), "OK\n");
    let before = instances(lab);
    assert_eq!(before.keys().collect::<Vec<_>>(), ["m1", "m2", "m3"]);

    lab.act(json!({"kind": "trap", "member": "m2"}));
    let crashed = member_state(&lab.state(), "m2");
    assert_eq!(crashed["status"], "crashed", "{crashed}");
    let reason = crashed["reason"].as_str().unwrap_or_default();
    assert!(reason.contains("m2 was told to trap"), "no text of the trap: {crashed}");
    let without = instances(lab);
    let survivors = "127.0.0.1:2379,127.0.0.1:32379";
    let put = format!("lab settle && etcdctl --endpoints={survivors} put while 2");
    assert_eq!(exec_ok(lab, &put), "OK\n", "the others do not commit on");

    lab.act(json!({"kind": "start", "member": "m2"}));
    lab.act(json!({"kind": "settle"}));
    assert_eq!(member_state(&lab.state(), "m2")["status"], "running");
    let get = "etcdctl --endpoints=127.0.0.1:22379 get before && \
               etcdctl --endpoints=127.0.0.1:22379 get while";
    assert_eq!(exec_ok(lab, get), "before\n1\nwhile\n2\n");
    lab.wait_for("equal commit indexes", |state| commit_indexes(state).len() == 1);
    assert_eq!(lab.state()["violations"], json!([]));
    [before, without, instances(lab)]
}

#[test]
fn a_trap_kills_only_its_worker_and_a_restart_creates_a_new_one() {
    let lab = LabPage::start_in_own_context();
    lab.open("?seed=1");
    lab.wait_until("a conductor and three members", || browser_workers(&lab).len() == 4);
    let workers_before = browser_workers(&lab);
    let [before, without, after] = trap_and_restart(&lab);
    for (name, instance) in &before {
        assert_eq!(instance.worker, *name, "a worker is named after its member");
    }
    let mut survivors = before.clone();
    survivors.remove("m2");
    assert_eq!(without, survivors, "the trap of m2 changed another instance");
    assert_eq!(after["m1"], before["m1"]);
    assert_eq!(after["m3"], before["m3"]);
    assert_eq!(after["m2"].worker, "m2");
    assert_ne!(after["m2"].number, before["m2"].number, "m2 came back in its old instance");
    lab.wait_until("one worker in the place of another", || {
        let now = browser_workers(&lab);
        now.len() == 4 && now.difference(&workers_before).count() == 1
    });

    let workers_before = browser_workers(&lab);
    lab.act(json!({"kind": "trap", "member": "m2"}));
    lab.wait_until("the end of one worker", || {
        let now = browser_workers(&lab);
        now.len() == 3 && now.is_subset(&workers_before)
    });
    assert!(lab.cross_origin_requests().is_empty());
    let log = lab.take_console_log().join("\n");
    assert!(!log.contains("Content Security Policy"), "{log}");
}

#[test]
fn in_a_single_worker_a_trap_kills_only_its_instance() {
    let lab = LabPage::start_in_own_context();
    lab.open("?seed=1&workers=0");
    assert_eq!(browser_workers(&lab).len(), 1);
    let [before, without, after] = trap_and_restart(&lab);
    assert!(before.values().all(|instance| instance.worker == "conductor"), "{before:?}");
    assert!(!without.contains_key("m2"), "{without:?}");
    assert_eq!((&after["m1"], &after["m3"]), (&before["m1"], &before["m3"]));
    assert_ne!(after["m2"].number, before["m2"].number);
    assert_eq!(lab.id("fatal").count(), 0);
    assert_eq!(browser_workers(&lab).len(), 1);
}

#[test]
fn five_members_are_five_workers_and_a_killed_one_is_gone() {
    let lab = LabPage::start_in_own_context();
    lab.open("?seed=2&members=5");
    lab.wait_until("a conductor and five members", || browser_workers(&lab).len() == 6);
    let workers_before = browser_workers(&lab);
    let before = instances(&lab);
    assert_eq!(before.len(), 5);
    lab.act(json!({"kind": "kill", "member": "m4"}));
    let after = instances(&lab);
    assert_eq!(after.keys().collect::<Vec<_>>(), ["m1", "m2", "m3", "m5"]);
    assert!(after.iter().all(|(name, instance)| before[name] == *instance), "{after:?}");
    lab.wait_until("the end of one worker", || {
        let now = browser_workers(&lab);
        now.len() == 5 && now.is_subset(&workers_before)
    });
    assert_eq!(member_state(&lab.state(), "m4")["status"], "stopped");
    lab.assert_clean();
}
