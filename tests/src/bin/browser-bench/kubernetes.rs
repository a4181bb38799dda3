//! Benchmarks of the `kubeadm` scene in the page: start-up time from the click, and idle CPU and
//! memory use.

use std::time::{Duration, Instant};

use etcd_lab_tests::browser::LabPage;
use serde_json::Value;

use crate::usage::Usage;
use crate::{number_field, print_row};

const MODE: &str = "scene kubeadm";
/// Number of browsers to start. Each has an empty cache and no compiled code, as on a first visit.
const BROWSERS: usize = 9;
/// Time for the browser to optimise the hot code before the measurement starts.
const SETTLE_TIME: Duration = Duration::from_secs(5);
/// Twice the interval at which nodes renew their leases.
const MEASURE_TIME: Duration = Duration::from_secs(20);

const ETCDCTL: &str = "etcdctl --cacert=/etc/kubernetes/pki/etcd/ca.crt \
                       --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key";

/// Clicks the scene and lists the nodes. The command is queued behind the scene's setup commands.
const START_SCENE_SCRIPT: &str = "(async () => {
    const start = performance.now();
    document.querySelector('[data-testid=scene-kubeadm]').click();
    const {output} = await etcdlab.exec('kubectl get nodes');
    return {output, ms: performance.now() - start};
})()";

pub(crate) fn measure() {
    let mut times_ms: Vec<f64> =
        (0..BROWSERS).map(|_| time_scene_start_ms(&LabPage::start_as_visitor())).collect();
    times_ms.sort_by(f64::total_cmp);
    for (which, at) in [("least", 0), ("median", BROWSERS / 2), ("most", BROWSERS - 1)] {
        print_row(
            &format!("click to ready nodes, {which}"),
            format!("{:.0} ms", times_ms[at]),
            MODE,
        );
    }
    let lab = LabPage::start_as_visitor();
    time_scene_start_ms(&lab);
    measure_idle(&lab, "chattering");
    print_row("keys under /registry", read_registry(&lab)["count"].to_string(), MODE);
    run_at_full_speed(&lab, "sh quiet.sh; sleep 60");
    measure_idle(&lab, "quiet");
}

/// Measures a single start, so that runs of two builds can be interleaved.
pub(crate) fn measure_start(lab: &LabPage) {
    print_row("click to ready nodes", format!("{:.0} ms", time_scene_start_ms(lab)), MODE);
}

/// Returns the milliseconds from the click until `kubectl` reports three ready nodes.
fn time_scene_start_ms(lab: &LabPage) -> f64 {
    lab.open("");
    lab.id("door-button").click();
    lab.id("scene-kubeadm").wait();
    let chosen = lab.await_promise(START_SCENE_SCRIPT, vec![]);
    let nodes = chosen["output"].as_str().unwrap_or_default();
    assert_eq!(nodes.matches(" Ready ").count(), 3, "{nodes}");
    number_field(&chosen, "ms")
}

fn measure_idle(lab: &LabPage, label: &str) {
    std::thread::sleep(SETTLE_TIME);
    let before = Usage::for_renderer(lab);
    let began = Instant::now();
    std::thread::sleep(MEASURE_TIME);
    if let (Some(before), Some(after)) = (before, Usage::for_renderer(lab)) {
        let share = (after.cpu_s - before.cpu_s) / began.elapsed().as_secs_f64();
        print_row(
            &format!("{label}: load at 1x"),
            format!("{:.0} % of a core", share * 100.0),
            MODE,
        );
        print_row(
            &format!("{label}: memory"),
            format!("{} MB", after.resident_bytes / 1_000_000),
            MODE,
        );
    } else {
        print_row(&format!("{label}: load and memory"), "needs /proc".into(), MODE);
    }
    let revision = || number_field(&read_registry(lab)["header"], "revision");
    let first = revision();
    run_at_full_speed(lab, "sleep 300");
    print_row(&format!("{label}: writes in five minutes"), format!("{}", revision() - first), MODE);
}

/// Returns etcd's response to a range request over `/registry`.
fn read_registry(lab: &LabPage) -> Value {
    let text =
        run_line(lab, &format!("{ETCDCTL} get /registry --prefix --keys-only --limit 1 -w json"));
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{error}: {text}"))
}

/// Runs a line at full speed. The line itself restores 1x, so no extra virtual time passes after
/// it.
fn run_at_full_speed(lab: &LabPage, line: &str) {
    run_line(lab, &format!("lab speed max; {line}; lab speed 1"));
}

fn run_line(lab: &LabPage, line: &str) -> String {
    let (code, output) = lab.exec_api(line);
    assert_eq!(code, 0, "{line}: {output}");
    output
}
