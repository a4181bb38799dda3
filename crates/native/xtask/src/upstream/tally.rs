//! Counts the results of one suite in one pairing, and decides whether they are acceptable.

use super::go_test::{Outcome, TestResult, is_within};

#[derive(Default)]
pub(super) struct Tally {
    title: String,
    passed: usize,
    failed: usize,
    skipped: usize,
    /// Failed, but only in tests that are excluded.
    excluded: usize,
    errors: Vec<String>,
}

impl Tally {
    pub(super) fn new(
        title: String,
        results: &[TestResult],
        counts_subtests: bool,
        excluded: &[&str],
    ) -> Tally {
        let mut tally = Tally { title, ..Tally::default() };
        for test in results {
            let has_own_failure = test.failures() == [&test.name];
            if counts_subtests {
                test.subtests.iter().for_each(|subtest| tally.count(subtest, excluded));
            }
            if !counts_subtests || test.subtests.is_empty() || has_own_failure {
                tally.count(test, excluded);
            }
        }
        if tally.passed + tally.failed + tally.excluded == 0 {
            tally.errors.push("every test was skipped, which proves nothing".into());
        }
        tally
    }

    fn count(&mut self, test: &TestResult, excluded: &[&str]) {
        let mut failures = test.failures();
        failures.retain(|name| !excluded.iter().any(|entry| is_within(name, entry)));
        match test.outcome {
            Outcome::Passed => self.passed += 1,
            Outcome::Skipped => self.skipped += 1,
            Outcome::Failed if failures.is_empty() => self.excluded += 1,
            Outcome::Failed => self.failed += 1,
        }
        self.errors.extend(failures.iter().map(|name| format!("{name} failed")));
    }

    /// Reports the exclusions that name no test. `listed` has all tests of the suite, but subtests
    /// are only known from the results of tests that ran completely.
    pub(super) fn check_exclusions(
        &mut self,
        excluded: &[&str],
        listed: &[String],
        results: &[TestResult],
    ) {
        for entry in excluded {
            let exists = match results.iter().find(|test| is_within(entry, &test.name)) {
                Some(test) => test.contains(entry),
                None => listed.iter().any(|test| is_within(entry, test)),
            };
            if !exists {
                self.errors.push(format!("{entry} is in exclusions.txt, but does not exist"));
            }
        }
    }

    pub(super) fn problems(&self) -> Vec<String> {
        self.errors.iter().map(|error| format!("{}: {error}", self.title)).collect()
    }
}

pub(super) fn format_table(tallies: &[Tally]) -> String {
    let row = |Tally { title, passed, failed, skipped, excluded, .. }: &Tally| {
        format!("{title:<28}{passed:>8}{failed:>8}{skipped:>9}{excluded:>10}\n")
    };
    let rows: String = tallies.iter().map(row).collect();
    format!("{:<28}  passed  failed  skipped  excluded\n{rows}", "")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn results() -> Vec<TestResult> {
        let mixed = "--- FAIL: TestC (0s)\n    --- PASS: TestC/a (0s)\n    \
                     --- FAIL: TestC/b (0s)\n    --- FAIL: TestC/bc (0s)\n";
        vec![
            TestResult::from_output("TestA", "--- PASS: TestA (0s)\n", true),
            TestResult::from_output("TestB", "--- SKIP: TestB (0s)\n", true),
            TestResult::from_output("TestC", mixed, false),
        ]
    }

    fn tally(results: &[TestResult], subtests: bool, excluded: &[&str]) -> ([usize; 4], String) {
        let mut tally = Tally::new("e2e".into(), results, subtests, excluded);
        tally.check_exclusions(excluded, &["TestUnselected".into()], results);
        ([tally.passed, tally.failed, tally.skipped, tally.excluded], tally.errors.join("; "))
    }

    #[test]
    fn a_test_is_excluded_only_if_all_its_failures_are() {
        let all = results();
        assert_eq!(tally(&all, false, &["TestC/b"]), ([1, 1, 1, 0], "TestC/bc failed".into()));
        assert_eq!(tally(&all, false, &["TestC/b", "TestC/bc"]), ([1, 0, 1, 1], String::new()));
        assert_eq!(tally(&all, true, &["TestC"]), ([2, 0, 1, 2], String::new()));
    }

    #[test]
    fn an_exclusion_must_name_an_existing_test() {
        let (_, errors) = tally(&results(), false, &["TestC", "TestUnselected/a", "TestA/x", "T"]);
        let missing = |name| format!("{name} is in exclusions.txt, but does not exist");
        assert_eq!(errors, [missing("TestA/x"), missing("T")].join("; "));
    }

    #[test]
    fn a_run_of_only_skips_or_a_crash_after_passing_subtests_fails() {
        let (_, errors) = tally(&results()[1..2], true, &[]);
        assert!(errors.starts_with("every test was skipped"), "{errors}");
        let output = "--- PASS: TestA (0s)\n    --- PASS: TestA/a (0s)\n";
        let crashed = [TestResult::from_output("TestA", output, false)];
        assert_eq!(tally(&crashed, true, &[]), ([1, 1, 0, 0], "TestA failed".into()));
    }
}
