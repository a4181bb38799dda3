//! Runs each test of a suite in a process of its own.
//!
//! The suites use fixed ports, so tests can only run concurrently in separate network namespaces.

use std::fs::{self, File};
use std::num::NonZeroUsize;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::Instant;

use anyhow::{Context, Result, anyhow};

use super::go_test::TestResult;
use super::programs::Package;

/// The PID namespace ends the servers that a crashed test leaves behind.
const NAMESPACES: [&str; 5] = ["--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
const WITH_LOOPBACK: [&str; 4] = ["sh", "-c", "ip link set lo up && exec \"$@\"", "sh"];
/// Only root may create these namespaces directly. Other users need a user namespace around them.
const PRIVILEGES: [&[&str]; 2] = [&[], &["--map-root-user"]];
const TIMEOUT: &str = "-test.timeout=30m";

pub(super) struct Runner {
    /// The arguments of `unshare` before a program, if it works here.
    unshare: Option<Vec<&'static str>>,
    jobs: usize,
}

impl Runner {
    pub(super) fn new(jobs: Option<NonZeroUsize>) -> Runner {
        let succeeds = |args: &Vec<&str>| {
            let status =
                Command::new("unshare").args(args).arg("true").stderr(Stdio::null()).status();
            status.is_ok_and(|status| status.success())
        };
        let candidates = PRIVILEGES.map(|first| [first, &NAMESPACES, &WITH_LOOPBACK].concat());
        let unshare = candidates.into_iter().find(succeeds);
        if unshare.is_none() {
            println!("   `unshare` or `ip` does not work here, so the tests run one at a time");
        }
        let jobs = jobs.or_else(|| thread::available_parallelism().ok());
        let jobs = jobs.filter(|_| unshare.is_some()).map_or(1, NonZeroUsize::get);
        Runner { unshare, jobs }
    }

    /// Runs the tests, limited to the subtests that match a pattern unless it is empty. `dir` has
    /// the programs in `bin`, and gets a log for each test.
    pub(super) fn run(
        &self,
        package: &Package,
        tests: &[String],
        subtests: &str,
        dir: &Path,
    ) -> Result<Vec<TestResult>> {
        let next = AtomicUsize::new(0);
        let work = || -> Result<Vec<TestResult>> {
            let queue = std::iter::from_fn(|| tests.get(next.fetch_add(1, Ordering::Relaxed)));
            queue.map(|test| self.run_test(package, test, subtests, dir)).collect()
        };
        thread::scope(|scope| {
            let workers: Vec<_> =
                (0..self.jobs.min(tests.len())).map(|_| scope.spawn(work)).collect();
            let mut results = Vec::new();
            for worker in workers {
                results.extend(worker.join().map_err(|_| anyhow!("a worker panicked"))??);
            }
            results.sort_by(|one, other| one.name.cmp(&other.name));
            Ok(results)
        })
    }

    fn run_test(
        &self,
        package: &Package,
        test: &str,
        subtests: &str,
        dir: &Path,
    ) -> Result<TestResult> {
        let mut command = match &self.unshare {
            Some(args) => {
                let mut command = Command::new("unshare");
                command.args(args).arg(&package.program);
                command
            }
            None => Command::new(&package.program),
        };
        let pattern = format!("^{test}$/{subtests}");
        command.args(["-test.v", TIMEOUT, "-test.run", pattern.trim_end_matches('/')]);
        command.arg("-bin-dir").arg(dir.join("bin")).current_dir(&package.source);
        // The programs under test would take these as flags, or as another release.
        let variables = std::env::vars_os().map(|(name, _)| name);
        for name in variables.filter(|name| name.as_encoded_bytes().starts_with(b"ETCD")) {
            command.env_remove(name);
        }
        command.env("RESULTS_DIR", dir.join("reports"));
        let path = dir.join(format!("{test}.log"));
        let log =
            File::create(&path).with_context(|| format!("cannot write {}", path.display()))?;
        command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        let start = Instant::now();
        let status = command.status().with_context(|| format!("cannot start {test}"))?;
        let output = fs::read(&path)?;
        let result =
            TestResult::from_output(test, &String::from_utf8_lossy(&output), status.success());
        let outcome = format!("{:?}", result.outcome).to_lowercase();
        println!("   {outcome:<8}{:>6.1} s  {test}", start.elapsed().as_secs_f64());
        Ok(result)
    }
}
