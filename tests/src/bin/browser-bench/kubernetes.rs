//! Benchmarks of the `kubeadm` scene in the page: start-up time from the click, and idle CPU and
//! memory use.

use std::time::{Duration, Instant};

use etcd_lab_tests::browser::Lab;
use serde_json::Value;

use crate::usage::Usage;
use crate::{browser, number, row};

const MODE: &str = "scene kubeadm";
/// Number of browsers to start. Each has an empty cache and no compiled code, as on a first visit.
const BROWSERS: usize = 9;
/// Time for the browser to optimise the hot code before the measurement starts.
const SETTLING: Duration = Duration::from_secs(5);
/// Twice the interval at which nodes renew their leases.
const WATCHED: Duration = Duration::from_secs(20);

const ETCDCTL: &str = "etcdctl --cacert=/etc/kubernetes/pki/etcd/ca.crt \
                       --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key";

/// Clicks the scene and lists the nodes. The command is queued behind the scene's setup commands.
const CHOOSE: &str = "(async () => {
    const start = performance.now();
    document.querySelector('[data-testid=scene-kubeadm]').click();
    const {output} = await etcdlab.exec('kubectl get nodes');
    return {output, ms: performance.now() - start};
})()";

pub(crate) fn measure() {
    let mut times_ms: Vec<f64> =
        (0..BROWSERS).map(|_| choose(&browser(Lab::start_as_visitor))).collect();
    times_ms.sort_by(f64::total_cmp);
    for (which, at) in [("least", 0), ("median", BROWSERS / 2), ("most", BROWSERS - 1)] {
        row(&format!("click to ready nodes, {which}"), format!("{:.0} ms", times_ms[at]), MODE);
    }
    let lab = browser(Lab::start_as_visitor);
    choose(&lab);
    idle(&lab, "chattering");
    row("keys under /registry", registry(&lab)["count"].to_string(), MODE);
    quickly(&lab, "sh quiet.sh; sleep 60");
    idle(&lab, "quiet");
}

/// Measures a single start, so that runs of two builds can be interleaved.
pub(crate) fn start(lab: &Lab) {
    row("click to ready nodes", format!("{:.0} ms", choose(lab)), MODE);
}

/// Returns the milliseconds from the click until `kubectl` reports three ready nodes.
fn choose(lab: &Lab) -> f64 {
    lab.open("");
    lab.click("[data-testid=door-button]");
    lab.until("the scenes", || lab.count("[data-testid=scene-kubeadm]") > 0);
    let chosen = lab.promise(CHOOSE, vec![]);
    let nodes = chosen["output"].as_str().unwrap_or_default();
    assert_eq!(nodes.matches(" Ready ").count(), 3, "{nodes}");
    number(&chosen, "ms")
}

fn idle(lab: &Lab, how: &str) {
    std::thread::sleep(SETTLING);
    let (before, began) = (Usage::of(lab), Instant::now());
    std::thread::sleep(WATCHED);
    if let (Some(before), Some(after)) = (before, Usage::of(lab)) {
        let share = (after.busy_s - before.busy_s) / began.elapsed().as_secs_f64();
        row(&format!("{how}: load at 1x"), format!("{:.0} % of a core", share * 100.0), MODE);
        row(&format!("{how}: memory"), format!("{} MB", after.resident_bytes / 1_000_000), MODE);
    } else {
        row(&format!("{how}: load and memory"), "needs /proc".into(), MODE);
    }
    let revision = || number(&registry(lab)["header"], "revision");
    let first = revision();
    quickly(lab, "sleep 300");
    row(&format!("{how}: writes in five minutes"), format!("{}", revision() - first), MODE);
}

/// Returns etcd's response to a range request over `/registry`.
fn registry(lab: &Lab) -> Value {
    let text = run(lab, &format!("{ETCDCTL} get /registry --prefix --keys-only --limit 1 -w json"));
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{error}: {text}"))
}

/// Runs a line at full speed. The line itself restores 1x, so no extra virtual time passes after
/// it.
fn quickly(lab: &Lab, line: &str) {
    run(lab, &format!("lab speed max; {line}; lab speed 1"));
}

fn run(lab: &Lab, line: &str) -> String {
    let (code, output) = lab.exec_api(line);
    assert_eq!(code, 0, "{line}: {output}");
    output
}
