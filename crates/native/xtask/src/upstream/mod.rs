//! `cargo xtask soak upstream`: etcd's own test suites, unchanged, against `etcd-lab`.
//!
//! The suites start whatever is called `etcd`, `etcdctl` and `etcdutl` in one directory. Each
//! [`Pairing`] fills it with our programs on one side and the real ones on the other, so that two
//! matching mistakes cannot cancel out.
//!
//! `--test` takes a pattern as for `go test -run`, and also reaches tests outside the default
//! selection. Each test's log stays in `target/xtask/upstream`. A test counts as skipped if all its
//! subtests are. The run also fails if an excluded test does not exist, or if a suite skips every
//! test.
//!
//! The tests use fixed ports from 20000. Where `unshare` and `ip` work, each gets its own network
//! namespace, and one runs per core unless `--jobs N` says otherwise. Elsewhere they run one at a
//! time. Many have deadlines of a few seconds, so use an idle machine. A robustness scenario with
//! many failed requests can keep the linearizability checker busy until its five-minute limit, with
//! several gigabytes of memory; such a run is undecided and counts as a failure.
//!
//! | Variable | Replaces the build of |
//! |---|---|
//! | `ETCD_LAB_PROGRAM` | `etcd-lab` |
//! | `ETCD_LAB_REAL_ETCD` | etcd 3.7.4: the path of `etcd`, with `etcdctl` and `etcdutl` beside it |
//! | `ETCD_LAB_SUITES` | A Go module that requires `go.etcd.io/etcd/tests/v3` and contains `common.test`, `e2e.test` and `robustness.test` |

mod exclusions;
mod go_test;
pub(crate) mod programs;
mod runner;
mod tally;

use std::fs;
use std::num::NonZeroUsize;

use anyhow::{Context, Result, bail};

use crate::process::run_step;
use crate::workspace::Workspace;
use programs::Programs;
use runner::Runner;
use tally::Tally;

/// A Go package of the module `go.etcd.io/etcd/tests/v3`.
struct Suite {
    name: &'static str,
    /// The tests that run unless `--test` selects others.
    pattern: &'static str,
    pairings: &'static [Pairing],
    /// Its few tests are lists of scenarios, so their subtests are counted.
    counts_subtests: bool,
}

/// The tests of etcdctl and the gateway, and those on leases, watches, transactions,
/// authentication, membership and recovery. Left out: tests that need an older release, or a
/// failpoint that the lab does not have. A released etcd skips those too.
const E2E_TESTS: &str = "^Test((Ctl|Curl)V3\
    |LeaseRevoke_\
    |Watch|CurlWatch|DeleteEventDrop|StartWatcher|ResumeCompaction\
    |TxnRange\
    |Auth\
    |MemberReplace|RemoveNonExistingMember|RuntimeReconfig|V3Learner|Reproduce20340|ClusterVersion\
    |GracefulShutdown|ForceNewCluster|InPlaceRecovery|RecoverSnapshotBackend|Issue6361|Issue20271\
    |Reproduce17780|RestoreCompaction|BreakConsistentIndex|EtcdHealthyWithTinySnapshot\
    |EtcdCorruptHash|PeriodicCheck|CompactHashCheck)";

const ALL: &[Pairing] = &[Pairing::Server, Pairing::Tools, Pairing::Real];
const SUITES: [Suite; 3] = [
    Suite { name: "common", pattern: "^Test", pairings: ALL, counts_subtests: false },
    Suite { name: "e2e", pattern: E2E_TESTS, pairings: ALL, counts_subtests: false },
    Suite {
        name: "robustness",
        pattern: "^TestRobustness",
        pairings: &[Pairing::Server, Pairing::Real],
        counts_subtests: true,
    },
];

/// Tests that dial an address outside the machine. They never run, even if `--test` selects them,
/// because not every system has network namespaces to contain them.
const NEVER_RUN: [(&str, &str); 2] = [
    ("TestCtlV3MemberAddAsLearnerWithOneMemberDown", "its members dial 10.0.0.12"),
    ("TestEtcdPeerLocalAddr", "it dials 8.8.8.8 to find the machine's address"),
];

/// Removes the tests in [`NEVER_RUN`], and reports each.
fn remove_never_run(mut tests: Vec<String>) -> Vec<String> {
    for (name, reason) in NEVER_RUN {
        for test in tests.extract_if(.., |test| test == name) {
            println!("   {test} is not run, because {reason}");
        }
    }
    tests
}

/// The side that is ours.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Pairing {
    /// Our `etcd` with the real `etcdctl` and `etcdutl`.
    Server,
    /// The real `etcd` with our `etcdctl` and `etcdutl`.
    Tools,
    /// Only the real programs, for comparison. It runs only if `--pairing` names it.
    Real,
}

impl Pairing {
    fn name(self) -> &'static str {
        match self {
            Pairing::Server => "server",
            Pairing::Tools => "tools",
            Pairing::Real => "real",
        }
    }

    fn from_name(name: &str) -> Result<Pairing> {
        let found = ALL.iter().copied().find(|pairing| pairing.name() == name);
        found.with_context(|| format!("unknown pairing `{name}`; there are server, tools, real"))
    }
}

impl Suite {
    fn from_name(name: &str) -> Result<&'static Suite> {
        let found = SUITES.iter().find(|suite| suite.name == name);
        found.with_context(|| format!("unknown suite `{name}`; there are common, e2e, robustness"))
    }
}

/// The selection on the command line. The default is everything.
#[derive(Debug, Default, clap::Args)]
pub struct Options {
    /// common, e2e or robustness
    #[arg(long, value_name = "NAME", value_parser = |it: &str| Suite::from_name(it).map(|it| it.name))]
    suite: Option<&'static str>,
    /// The side that is ours: server or tools. With real, neither is
    #[arg(long, value_parser = Pairing::from_name)]
    pairing: Option<Pairing>,
    /// A pattern as for `go test -run`
    #[arg(long, value_name = "PATTERN")]
    test: Option<String>,
    /// The number of tests that run at once
    #[arg(long, value_name = "N")]
    jobs: Option<NonZeroUsize>,
}

impl Options {
    fn selected_runs(&self) -> Vec<(&'static Suite, Pairing)> {
        let all = SUITES.iter().flat_map(|suite| suite.pairings.iter().map(move |it| (suite, *it)));
        all.filter(|(suite, _)| self.suite.is_none_or(|name| name == suite.name))
            .filter(|(_, pairing)| {
                self.pairing.map_or(*pairing != Pairing::Real, |chosen| chosen == *pairing)
            })
            .collect()
    }
}

/// Runs the suites that the options select, and prints a table of the results.
///
/// # Errors
/// A test fails without an exclusion, an exclusion names no test, or a suite passes no test at all.
pub fn run_suites(workspace: &Workspace, options: Options) -> Result<()> {
    let runs = options.selected_runs();
    if runs.is_empty() {
        bail!("that suite does not run in that pairing");
    }
    let exclusions = exclusions::parse(exclusions::LIST)?;
    let programs = run_step("programs and suites", || Programs::prepare(workspace))?;
    let runner = Runner::new(options.jobs);
    // As in `go test -run`, slashes separate the patterns of a test and of its subtests.
    let (chosen, subtests) = match options.test.as_deref() {
        Some(test) => test.split_once('/').map_or((Some(test), ""), |(a, b)| (Some(a), b)),
        None => (None, ""),
    };
    let mut tallies = Vec::new();
    for (suite, pairing) in runs {
        let package = programs.package(suite.name);
        let tests = remove_never_run(package.list_tests(chosen.unwrap_or(suite.pattern))?);
        if tests.is_empty() && chosen.is_some() {
            continue;
        }
        let dir =
            workspace.scratch_path("upstream").join(format!("{}-{}", suite.name, pairing.name()));
        let _ = fs::remove_dir_all(&dir);
        programs.create_links(pairing, &dir.join("bin"))?;
        let title = match pairing {
            Pairing::Real => format!("{} with real etcd", suite.name),
            _ => format!("{} with our {}", suite.name, pairing.name()),
        };
        let results = run_step(&title, || runner.run(&package, &tests, subtests, &dir))?;
        println!("   The logs are in {}", dir.display());
        let excluded = exclusions::excluded_tests(&exclusions, suite.name, pairing);
        let mut tally = Tally::new(title, &results, suite.counts_subtests, &excluded);
        let complete = if subtests.is_empty() { &results[..] } else { &[] };
        tally.check_exclusions(&excluded, &package.list_tests("^Test")?, complete);
        tallies.push(tally);
    }
    if tallies.is_empty() {
        bail!("no test matches {}", options.test.unwrap_or_default());
    }
    println!("\n{}", tally::format_table(&tallies));
    let problems: Vec<String> = tallies.iter().flat_map(Tally::problems).collect();
    if !problems.is_empty() {
        bail!("\n  {}", problems.join("\n  "));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_test_that_dials_outside_is_removed_from_any_selection() {
        let tests = ["TestCtlV3MemberAddAsLearner", "TestCtlV3MemberAddAsLearnerWithOneMemberDown"];
        assert_eq!(remove_never_run(tests.map(String::from).into()), tests[..1]);
    }

    #[test]
    fn options_select_suites_and_pairings() {
        let runs = |suite, pairing| -> Vec<_> {
            let runs = Options { suite, pairing, ..Options::default() }.selected_runs();
            runs.into_iter().map(|(suite, pairing)| (suite.name, pairing.name())).collect()
        };
        assert_eq!(runs(None, None).len(), 5);
        assert_eq!(runs(None, Some(Pairing::Tools)), [("common", "tools"), ("e2e", "tools")]);
        assert_eq!(runs(None, Some(Pairing::Real)).len(), 3);
        assert_eq!(runs(Some("robustness"), None), [("robustness", "server")]);
    }
}
