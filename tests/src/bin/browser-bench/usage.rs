//! CPU and memory use of the browser, read from Linux's `/proc`.

use std::fs;

use etcd_lab_tests::browser::LabPage;

/// The unit of CPU times in `/proc` (`USER_HZ`), independent of the kernel's tick rate.
const TICKS_PER_S: f64 = 100.0;

pub(crate) struct Usage {
    pub(crate) cpu_s: f64,
    pub(crate) resident_bytes: u64,
}

impl Usage {
    /// Returns the usage of the browser's largest renderer. The others are spares that show no
    /// page.
    pub(crate) fn for_renderer(lab: &LabPage) -> Option<Usage> {
        let is_renderer = |pid: &u64| {
            read_proc_file(*pid, "cmdline").is_some_and(|line| line.contains("--type=renderer"))
        };
        let renderers = browser_pids(lab)?.into_iter().filter(is_renderer);
        renderers.filter_map(Usage::for_process).max_by_key(|usage| usage.resident_bytes)
    }

    /// The CPU time of all the browser's processes, which includes compositing.
    pub(crate) fn browser_cpu_s(lab: &LabPage) -> Option<f64> {
        Some(browser_pids(lab)?.into_iter().filter_map(Usage::for_process).map(|it| it.cpu_s).sum())
    }

    fn for_process(pid: u64) -> Option<Usage> {
        // The process name may contain spaces. `utime` and `stime` are fields 12 and 13 after it.
        let stat = read_proc_file(pid, "stat")?;
        let times = stat.rsplit_once(')')?.1.split_whitespace().skip(11).take(2);
        let ticks: f64 = times.map(|ticks| ticks.parse::<f64>().ok()).sum::<Option<_>>()?;
        Some(Usage {
            cpu_s: ticks / TICKS_PER_S,
            resident_bytes: read_status_field(pid, "VmRSS:")? * 1024,
        })
    }
}

/// The browser's root process and its descendants.
fn browser_pids(lab: &LabPage) -> Option<Vec<u64>> {
    let browser = lab.process_id()?;
    let entries = fs::read_dir("/proc").ok()?.flatten();
    let all = entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok());
    let own = all.filter(|pid| {
        std::iter::successors(Some(*pid), |pid| read_status_field(*pid, "PPid:"))
            .any(|pid| pid == browser)
    });
    Some(own.collect())
}

fn read_proc_file(pid: u64, file: &str) -> Option<String> {
    fs::read_to_string(format!("/proc/{pid}/{file}")).ok()
}

fn read_status_field(pid: u64, name: &str) -> Option<u64> {
    let text = read_proc_file(pid, "status")?;
    text.lines().find_map(|line| line.strip_prefix(name))?.split_whitespace().next()?.parse().ok()
}
