//! The CPU, memory and writes of the `kubeadm` scene in the page, at rest.

use std::time::{Duration, Instant};

use etcd_lab_tests::browser::LabPage;
use serde_json::Value;

use crate::usage::Usage;
use crate::{number_field, print_row};

const MODE: &str = "scene kubeadm";

/// Time for the browser to optimise the hot code before the measurement starts.
const SETTLE_TIME: Duration = Duration::from_secs(5);
/// Twice the interval at which nodes renew their leases.
const MEASURE_TIME: Duration = Duration::from_secs(20);

const ETCDCTL: &str = "etcdctl --cacert=/etc/kubernetes/pki/etcd/ca.crt \
                       --cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key";

pub(crate) fn measure() {
    let lab = LabPage::start_as_visitor();
    lab.open("?scene=kubeadm");
    measure_idle(&lab, "chattering");
    print_row("keys under /registry", read_registry(&lab)["count"].to_string(), MODE);
    run_at_full_speed(&lab, "sh quiet.sh; sleep 60");
    measure_idle(&lab, "quiet");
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
