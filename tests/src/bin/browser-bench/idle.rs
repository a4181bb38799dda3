//! The CPU use of a page that nobody touches, and of a hidden tab.

use std::time::{Duration, Instant};

use etcd_lab_tests::browser::LabPage;

use crate::print_row;
use crate::usage::Usage;

/// The time between the last input and the start of a measurement.
const SETTLE_TIME: Duration = Duration::from_secs(20);
const MEASURE_TIME: Duration = Duration::from_secs(15);

/// A headless browser cannot hide a tab, so this withholds animation frames as a hidden tab does.
/// A real browser also throttles timers, and uses less.
const HIDE_TAB_SCRIPT: &str = "window.requestAnimationFrame = () => 0";

pub(crate) fn measure() {
    for (query, mode, label, view) in [
        ("", "3 members", "untouched membership view", &["side-members"][..]),
        ("?scene=kubeadm", "scene kubeadm", "untouched /registry", &["registry-map"]),
    ] {
        let lab = LabPage::start_as_visitor();
        lab.open(query);
        std::thread::sleep(SETTLE_TIME);
        print_row("untouched page", measure_cpu_share(&lab), mode);
        for id in view {
            lab.id(id).click();
        }
        std::thread::sleep(SETTLE_TIME);
        print_row(label, measure_cpu_share(&lab), mode);
        lab.eval(HIDE_TAB_SCRIPT);
        std::thread::sleep(Duration::from_secs(3));
        print_row("hidden tab", measure_cpu_share(&lab), mode);
    }
}

fn measure_cpu_share(lab: &LabPage) -> String {
    let before = Usage::browser_cpu_s(lab);
    let began = Instant::now();
    std::thread::sleep(MEASURE_TIME);
    match before.zip(Usage::browser_cpu_s(lab)) {
        Some((before, after)) => {
            format!("{:.1} % of a core", (after - before) / began.elapsed().as_secs_f64() * 100.0)
        }
        None => "needs /proc".into(),
    }
}
