//! How long a visitor waits at 10 Mbit/s and 40 ms for each request, on a host that offers only gzip.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use etcd_lab_tests::browser::{LabPage, dist_dir};
use etcd_lab_tests::mock_host::MockHost;

use crate::print_row;

/// The directory of another build, whose visits alternate with this one's.
pub(crate) const BASELINE_VARIABLE: &str = "ETCD_LAB_BASELINE";
const VISITS: usize = 3;

/// The label, the query, an element to wait for, and a command to run then.
const ROWS: [[&str; 4]; 7] = [
    ["a leader", "", "[data-role=leader]", ""],
    ["the story", "?story=1", "[data-testid=story][data-ready=true]", ""],
    ["the story, after a put", "?story=3", "[data-testid=story][data-ready=true]", ""],
    ["a puzzle", "?puzzle=figure-8", "[data-testid=board] [data-move]", ""],
    ["the first put", "", "body", "etcdctl put a b"],
    ["a lesson's first command", "?lesson=r1", "[data-testid=lesson-text]", "etcdctl get a"],
    ["kubectl get nodes", "?scene=kubeadm", "body", "kubectl get nodes"],
];

const WAIT_SCRIPT: &str = "(async ([selector, line]) => {
    while (!window.etcdlab || !document.querySelector(selector)) await new Promise((done) => setTimeout(done, 20));
    if (line && (await etcdlab.ready.then(() => etcdlab.exec(line))).code !== 0) throw new Error(line);
    return performance.now() / 1000;
})(args)";

/// The label, a lesson, and a command for the one after it.
const NEXT_ROWS: [[&str; 3]; 2] = [
    ["from Next lesson", "v2", "etcdctl get a"],
    ["from Next lesson, with Kubernetes", "h5", "kubectl get nodes"],
];
const NEXT_LESSON: &str = "[data-testid=lesson-following]";
const READING_TIME: Duration = Duration::from_secs(6);
const NEXT_SCRIPT: &str = "(async ([button, line]) => {
    const [start, before] = [performance.now(), location.search];
    document.querySelector(button).click();
    while (location.search === before) await new Promise((done) => setTimeout(done, 20));
    if ((await etcdlab.exec(line)).code !== 0) throw new Error(line);
    return (performance.now() - start) / 1000;
})(args)";

pub(crate) fn measure() {
    let baseline = std::env::var_os(BASELINE_VARIABLE).map(|dir| ("baseline", PathBuf::from(dir)));
    let builds = baseline.into_iter().chain([("this build", dist_dir())]);
    let hosts = Vec::from_iter(builds.map(|(name, dir)| (name, MockHost::start_throttled(&dir))));
    for row in ROWS {
        let rounds =
            [(); VISITS].map(|()| Vec::from_iter(hosts.iter().map(|it| visit(&it.1, row))));
        for (at, (name, _)) in hosts.iter().enumerate() {
            let [first_s, megabytes, second_s] = [0, 1, 2].map(|column| {
                let mut values = rounds.each_ref().map(|round| round[at][column]);
                values.sort_by(f64::total_cmp);
                values[VISITS / 2]
            });
            let mode = format!("{name}; a second visit, offline: {second_s:.1} s");
            print_row(row[0], format!("{first_s:.1} s, {megabytes:.1} MB"), &mode);
        }
    }
    for [label, lesson, line] in NEXT_ROWS {
        for (name, host) in &hosts {
            let mut times = [(); VISITS].map(|()| go_on(host, lesson, line));
            times.sort_by(f64::total_cmp);
            print_row(label, format!("{:.1} s", times[VISITS / 2]), name);
        }
    }
}

/// The seconds from **Next lesson** to the end of a command there, after a short stay in a lesson.
fn go_on(host: &MockHost, lesson: &str, line: &str) -> f64 {
    let lab = LabPage::visit(&host.url());
    host.site().link_free_at = Some(Instant::now());
    lab.goto(&format!("?lesson={lesson}&step=end"));
    lab.await_promise(WAIT_SCRIPT, vec![NEXT_LESSON.into(), "true".into()]);
    std::thread::sleep(READING_TIME);
    let time = lab.await_promise(NEXT_SCRIPT, vec![NEXT_LESSON.into(), line.into()]);
    host.site().link_free_at = None;
    time.as_f64().expect("a number")
}

/// The seconds and megabytes of a first visit, and the seconds of a second one.
fn visit(host: &MockHost, [_, query, selector, line]: [&str; 4]) -> [f64; 3] {
    let lab = LabPage::visit(&host.url());
    let time_s = || {
        std::thread::sleep(Duration::from_millis(500));
        lab.goto(query);
        let time = lab.await_promise(WAIT_SCRIPT, vec![selector.into(), line.into()]);
        time.as_f64().expect("a number")
    };
    host.site().link_free_at = Some(Instant::now());
    host.site().sent_bytes = 0;
    let first_s = time_s();
    let megabytes = host.site().sent_bytes as f64 / 1e6;
    host.site().link_free_at = None;
    let is_stored = "return navigator.serviceWorker.controller?.state === 'activated'";
    lab.wait_until("the service worker", || lab.eval(is_stored) == true);
    // Without another page in between, the second visit would count as a reload.
    lab.goto("manual/limits.html");
    host.site().is_down = true;
    let second_s = time_s();
    host.site().is_down = false;
    [first_s, megabytes, second_s]
}
