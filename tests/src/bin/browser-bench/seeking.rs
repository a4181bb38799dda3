//! Benchmarks of sessions: seeking, checkpoint memory, reloading, links and resetting a lesson step.

use std::time::Duration;

use etcd_lab_tests::browser::LabPage;
use etcd_lab_tests::long_session::{KUBERNETES, MACHINES, PLAIN, Workload};
use serde_json::json;

use crate::{number_field, print_row};

const SEEKS: usize = 100;
/// Time for a checkpoint to reach the browser's storage.
const CHECKPOINT_STORE_TIME: Duration = Duration::from_secs(2);

/// Clicks Reset step and waits until a command has run on the new cluster.
const RESET: &str = "(async () => {
    const start = performance.now();
    document.querySelector('[data-testid=lesson-reset-step]').click();
    await etcdlab.exec('true');
    return performance.now() - start;
})()";

pub(crate) fn measure() {
    for workload in [PLAIN, MACHINES, KUBERNETES] {
        measure_long_session(&workload);
        measure_link(&workload);
    }
    for (lesson, step) in [("v1", "value"), ("d2", "flag")] {
        let lab = LabPage::start_as_visitor();
        lab.open(&format!("?lesson={lesson}&step={step}"));
        lab.exec_api("rm -r ~/*");
        let times_ms = (0..5).map(|_| lab.await_promise(RESET, vec![]).as_f64().unwrap_or(0.0));
        print_quantiles("reset step", times_ms.collect(), &format!("lesson {lesson}"));
    }
}

fn measure_long_session(workload: &Workload) {
    let lab = LabPage::start_as_visitor();
    let samples = workload.run(&lab, 1800, SEEKS);
    let end_ms = lab.state()["time_ms"].clone();
    let hash = lab.trace_hash();
    let times_ms = samples.iter().map(|sample| sample.seek(&lab)).collect();
    print_quantiles("seek in 30 minutes", times_ms, workload.name);
    let cache = lab.await_promise("etcdlab.checkpoints()", vec![]);
    let memory = format!("{:.0} MB in {}", number_field(&cache, "bytes") / 1e6, cache["count"]);
    print_row("checkpoints of 30 minutes", memory, workload.name);
    lab.act(json!({"kind": "seek", "time_ms": end_ms}));
    std::thread::sleep(CHECKPOINT_STORE_TIME);
    lab.eval("delete window.etcdlab; location.reload()");
    print_row(
        "reload after 30 minutes",
        format!("{:.0} ms", time_restore_ms(&lab, &hash)),
        workload.name,
    );
}

/// Opens the link in another browser, which has no stored checkpoint.
fn measure_link(workload: &Workload) {
    let (link, hash) = {
        let lab = LabPage::start_as_visitor();
        workload.run(&lab, 600, 0);
        let link = lab.eval("return etcdlab.link({moment: true})");
        (link.as_str().unwrap_or_default().replace(&lab.url(), ""), lab.trace_hash())
    };
    print_row(
        "link of 10 minutes, after the site's address",
        link.len().to_string(),
        workload.name,
    );
    let lab = LabPage::start_as_visitor();
    lab.goto(&link);
    print_row(
        "opening that link",
        format!("{:.0} ms", time_restore_ms(&lab, &hash)),
        workload.name,
    );
}

/// The time from navigation until the session is back, with the right hash.
fn time_restore_ms(lab: &LabPage, hash: &str) -> f64 {
    lab.wait_until("the page", || lab.eval("return !!window.etcdlab") == json!(true));
    let ready = lab.await_promise("etcdlab.ready.then(() => performance.now())", vec![]);
    assert_eq!(lab.trace_hash(), hash);
    ready.as_f64().unwrap_or(0.0)
}

fn print_quantiles(label: &str, mut times_ms: Vec<f64>, mode: &str) {
    times_ms.sort_by(f64::total_cmp);
    let median = times_ms[times_ms.len() / 2];
    let longest = times_ms[times_ms.len() - 1];
    print_row(label, format!("median {median:.0} ms, most {longest:.0} ms"), mode);
}
