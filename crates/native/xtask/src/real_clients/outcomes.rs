//! Reads the verbose reports of pytest and of Rust's test harness, and compares two runs.

use std::collections::BTreeMap;
use std::fmt;

use anyhow::{Result, ensure};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Outcome {
    Passed,
    Failed,
    Skipped,
}

/// The outcome of each test, by name.
#[derive(Debug)]
pub(super) struct Outcomes(BTreeMap<String, Outcome>);

impl Outcomes {
    pub(super) fn parse(report: &str) -> Outcomes {
        // pytest reports a test again if its teardown fails, and the later line wins.
        Outcomes(report.lines().filter_map(parse_line).collect())
    }

    fn names_with_outcome(&self, wanted: Outcome) -> impl Iterator<Item = &str> {
        self.0.iter().filter(move |(_, outcome)| **outcome == wanted).map(|(name, _)| name.as_str())
    }

    /// Fails unless every test that passed in `baseline` has passed here.
    pub(super) fn check_against(&self, baseline: &Outcomes) -> Result<()> {
        // The libraries skip or fail their tests if they find no server, which would prove nothing.
        let passed = baseline.names_with_outcome(Outcome::Passed).count();
        ensure!(passed * 2 > baseline.0.len(), "too few tests pass with real etcd: {baseline}");
        let fails_here = |name: &&str| self.0.get(*name) != Some(&Outcome::Passed);
        let ours: Vec<&str> =
            baseline.names_with_outcome(Outcome::Passed).filter(fails_here).collect();
        ensure!(ours.is_empty(), "these tests pass only with real etcd: {}", ours.join(", "));
        Ok(())
    }
}

fn parse_line(line: &str) -> Option<(String, Outcome)> {
    let (name, word) = match line.split_whitespace().collect::<Vec<_>>()[..] {
        ["test", name, "...", word, ..] => (name, word),
        [name, word, ..] if name.contains("::") => (name, word),
        _ => return None,
    };
    let outcome = match word {
        "ok" | "PASSED" => Outcome::Passed,
        "FAILED" | "ERROR" => Outcome::Failed,
        "ignored" | "ignored," | "SKIPPED" => Outcome::Skipped,
        _ => return None,
    };
    Some((name.to_owned(), outcome))
}

impl fmt::Display for Outcomes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [passed, failed, skipped] = [Outcome::Passed, Outcome::Failed, Outcome::Skipped]
            .map(|outcome| self.names_with_outcome(outcome).count());
        write!(f, "{passed} passed, {failed} failed, {skipped} skipped")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_report_formats_are_counted() {
        let report = "test put ... ok\ntest get ... FAILED\ntest old ... ignored, needs 3.7\n\
            test result: FAILED. 1 passed\n\
            t.py::T::a PASSED [ 25%]\nt.py::T::b PASSED [ 50%]\nt.py::T::b ERROR [ 50%]\n\
            t.py::T::c SKIPPED (no etcd) [ 75%]\nFAILED t.py::T::b - TypeError\n";
        assert_eq!(Outcomes::parse(report).to_string(), "2 passed, 2 failed, 2 skipped");
    }

    #[test]
    fn every_test_that_real_etcd_passes_must_pass() {
        let baseline = Outcomes::parse("test a ... ok\ntest b ... ok\ntest c ... FAILED");
        let check = |report| Outcomes::parse(report).check_against(&baseline);
        assert!(check("test a ... ok\ntest b ... ok\ntest c ... FAILED").is_ok());
        for report in [
            "test a ... ok\ntest b ... FAILED",
            "test a ... ok\ntest b ... ignored",
            "test a ... ok",
        ] {
            assert!(check(report).unwrap_err().to_string().ends_with(": b"), "{report}");
        }
    }

    #[test]
    fn a_baseline_without_passed_tests_is_rejected() {
        for report in ["", "t.py::a SKIPPED"] {
            assert!(Outcomes::parse(report).check_against(&Outcomes::parse(report)).is_err());
        }
    }
}
