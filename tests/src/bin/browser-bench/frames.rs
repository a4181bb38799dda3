//! The frame times of the Raft diagram with seven members, and of the squares of `/registry` with a
//! new cluster's keys and with 100,000.

use etcd_lab_tests::browser::LabPage;
use serde_json::Value;

use crate::{number_field, print_row};

const FILL: &str = "lab speed max; for i in $(seq 800); do \
    { echo; seq 125 | sed \"s|.*|put /registry/bench.example/items/n$((i % 50))/$i-& x|\"; echo; echo; } \
    | etcdctl txn > /dev/null; done; lab speed 1";

/// Runs a line, and returns the statistics of the gaps between animation frames meanwhile.
const MEASURE_SCRIPT: &str = "(async (line) => {
    const gaps = [];
    let before, on = true;
    const look = (now) => {
        if (before) gaps.push(now - before);
        before = now;
        if (on) requestAnimationFrame(look);
    };
    requestAnimationFrame(look);
    await etcdlab.exec(line);
    on = false;
    gaps.sort((a, b) => a - b);
    const at = (part) => gaps[Math.floor(part * (gaps.length - 1))];
    return {median: at(0.5), p99: at(0.99), longest: at(1)};
})(args[0])";

pub(crate) fn measure_registry() {
    let scale = "kubectl create deployment web --image=nginx --replicas=3; sleep 4; \
                 kubectl delete deployment web; sleep 4";
    let puts =
        "for i in $(seq 16); do etcdctl put /registry/bench.example/items/n1/$i y; sleep 0.5; done";
    for (scene, setup, line) in [("kubeadm", "sleep 3", scale), ("api-server", FILL, puts)] {
        let lab = LabPage::start_as_visitor();
        lab.resize(1366, 768);
        lab.open(&format!("?scene={scene}"));
        assert_eq!(lab.exec_api(setup).0, 0);
        lab.id("registry-map").click();
        lab.id("registry-square").wait();
        let keys = lab.id("squares-title").text();
        print_frame_times(&lab, line, &keys);
    }
}

pub(crate) fn measure_diagram() {
    let lab = LabPage::start_as_visitor();
    lab.resize(1366, 768);
    lab.open("?members=7");
    lab.exec_api("sleep 4");
    for (mode, line) in [
        ("heartbeats", "sleep 6"),
        ("a partition and its replay", "lab cut 'm1,m2,m3|m4,m5,m6,m7'; sleep 8"),
    ] {
        print_frame_times(&lab, line, mode);
    }
}

fn print_frame_times(lab: &LabPage, line: &str, mode: &str) {
    let gaps = lab.await_promise(MEASURE_SCRIPT, vec![Value::from(line)]);
    for name in ["median", "p99", "longest"] {
        print_row(&format!("frame, {name}"), format!("{:.0} ms", number_field(&gaps, name)), mode);
    }
}
