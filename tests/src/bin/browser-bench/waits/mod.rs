//! Everything that a returning visitor waits for, and the causes of the ten longest waits.
//!
//! Files come from loopback and the browser's cache, and each wait has a new tab without stored work.

mod list;

use std::fs;
use std::path::{Path, PathBuf};

use etcd_lab_tests::browser::{LabPage, dist_dir};
use serde_json::{Value, json};
use site::Server;

use crate::first_visit::BASELINE_VARIABLE;
use crate::print_row;
use list::Wait;

const CAUSES: [&str; 6] = ["download", "compilation", "simulation", "messages", "drawing", "clock"];
const WORST: usize = 10;

/// The milliseconds of one wait, for each of [`CAUSES`]. V8 compiles a function at its first call, so
/// that time counts as simulation or drawing.
#[derive(Clone, Copy, Default)]
struct Times([u64; CAUSES.len()]);

impl Times {
    fn read(totals: &Value) -> Times {
        Times(CAUSES.map(|cause| totals[cause].as_u64().unwrap_or(0)))
    }

    fn total_ms(self) -> u64 {
        self.0.iter().sum()
    }

    fn describe(self) -> String {
        let parts = CAUSES.iter().zip(self.0).map(|(cause, ms)| format!("{cause} {ms}"));
        Vec::from_iter(parts).join(", ")
    }
}

/// Measures the waits whose names contain one of `filters`, or all of them.
pub(crate) fn measure(filters: &[String]) {
    let is_wanted =
        |it: &Wait| filters.is_empty() || filters.iter().any(|word| it.name.contains(word));
    let waits = Vec::from_iter(list::all().into_iter().filter(is_wanted));
    let baseline = std::env::var_os(BASELINE_VARIABLE).map(|dir| ("baseline", PathBuf::from(dir)));

    for (build, dist) in baseline.into_iter().chain([("this build", dist_dir())]) {
        let copy = copy_with_probe(&dist);
        let server = Server::ephemeral(copy.path().into()).expect("a free port");
        let lab = LabPage::visit(&server.url());
        let run = |wait: &Wait| Times::read(&in_new_tab(&lab, &wait.run));
        list::warm_ups().iter().for_each(|wait| _ = run(wait));

        let mut measured = Vec::new();
        for wait in &waits {
            let times = run(wait);
            eprintln!("{build}\t{}\t{} ms\t{}", wait.name, times.total_ms(), times.describe());
            measured.push((wait, times));
        }
        report(build, measured);
    }
}

/// A new tab has a new process, which has compiled nothing yet.
fn in_new_tab(lab: &LabPage, run: &dyn Fn(&LabPage) -> Value) -> Value {
    let blank = lab.current_tab();
    lab.open_tab();
    lab.run_in_every_document(&format!("{{\n{}\n}}", include_str!("page.js")));
    let stores = json!({"origin": lab.url().trim_end_matches('/'), "storageTypes": "local_storage,indexeddb"});
    lab.call_cdp("Storage.clearDataForOrigin", stores);

    let times = run(lab);
    lab.close_tab();
    lab.switch_to_tab(&blank);
    times
}

/// Prints the median and the longest wait of each kind, and then the longest of all.
fn report(build: &str, mut measured: Vec<(&Wait, Times)>) {
    measured.sort_by_key(|(wait, times)| (wait.kind(), times.total_ms()));
    for of_kind in measured.chunk_by(|a, b| a.0.kind() == b.0.kind()) {
        let [median, most] =
            [of_kind.len() / 2, of_kind.len() - 1].map(|at| of_kind[at].1.total_ms());
        let label = format!("{}: {} waits", of_kind[0].0.kind(), of_kind.len());
        print_row(&label, format!("median {median} ms, most {most} ms"), build);
    }

    measured.sort_by_key(|(_, times)| std::cmp::Reverse(times.total_ms()));
    for (wait, times) in measured.into_iter().take(WORST) {
        let mode = format!("{build}: {}", times.describe());
        print_row(&wait.name, format!("{} ms", times.total_ms()), &mode);
    }
}

/// A copy of a build, whose workers' script begins with `conductor.js`.
fn copy_with_probe(dist: &Path) -> tempfile::TempDir {
    let copy = tempfile::tempdir().expect("a temporary directory");
    for path in xtask::workspace::files_below(dist).expect("a built page") {
        let target = copy.path().join(path.strip_prefix(dist).expect("it is below"));
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let mut bytes = fs::read(&path).expect("a readable file");
        if name.starts_with("worker-") && !name.ends_with(".js") {
            continue;
        } else if name.starts_with("worker-") {
            bytes.splice(..0, *include_bytes!("conductor.js"));
        }
        fs::create_dir_all(target.parent().unwrap_or(copy.path())).expect("a directory");
        fs::write(target, bytes).expect("a writable file");
    }
    copy
}
