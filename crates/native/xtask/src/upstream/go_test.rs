//! Reads the results in the output of `go test -v`.

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    Passed,
    Failed,
    Skipped,
}

/// A test or a subtest.
#[derive(Debug, PartialEq)]
pub(super) struct TestResult {
    /// The full name, which for a subtest starts with its parent's.
    pub(super) name: String,
    pub(super) outcome: Outcome,
    pub(super) subtests: Vec<TestResult>,
}

impl TestResult {
    /// The result of a process that ran only the test `name`. The test failed if the process did,
    /// or if it printed no result, as after a panic or a timeout.
    pub(super) fn from_output(name: &str, output: &str, has_succeeded: bool) -> TestResult {
        let mut lines = output.lines().filter_map(parse_result_line);
        let top = lines.find(|(depth, _, found)| (*depth, *found) == (0, name));
        let outcome = top.filter(|_| has_succeeded).map_or(Outcome::Failed, |(_, it, _)| it);
        let mut test = TestResult { name: name.into(), outcome, subtests: Vec::new() };
        for (depth, outcome, name) in lines {
            test.add_subtest(
                depth,
                TestResult { name: name.into(), outcome, subtests: Vec::new() },
            );
        }
        test.mark_skipped();
        test
    }

    fn add_subtest(&mut self, depth: usize, subtest: TestResult) {
        match (depth, self.subtests.last_mut()) {
            (1, _) if is_within(&subtest.name, &self.name) => self.subtests.push(subtest),
            (2.., Some(parent)) => parent.add_subtest(depth - 1, subtest),
            _ => {}
        }
    }

    /// Go reports a test as passed even if all its subtests were skipped.
    fn mark_skipped(&mut self) {
        self.subtests.iter_mut().for_each(TestResult::mark_skipped);
        let are_skipped = self.subtests.iter().all(|it| it.outcome == Outcome::Skipped);
        if self.outcome == Outcome::Passed && are_skipped && !self.subtests.is_empty() {
            self.outcome = Outcome::Skipped;
        }
    }

    /// The names of the innermost failed tests.
    pub(super) fn failures(&self) -> Vec<&str> {
        let inner: Vec<&str> = self.subtests.iter().flat_map(TestResult::failures).collect();
        if inner.is_empty() && self.outcome == Outcome::Failed { vec![&self.name] } else { inner }
    }

    pub(super) fn contains(&self, name: &str) -> bool {
        self.name == name || self.subtests.iter().any(|subtest| subtest.contains(name))
    }
}

/// Whether `name` is the test `parent` or one of its subtests.
pub(super) fn is_within(name: &str, parent: &str) -> bool {
    name.strip_prefix(parent).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
}

/// The depth, outcome and name in a line such as `    --- PASS: TestA/b (0.01s)`.
fn parse_result_line(line: &str) -> Option<(usize, Outcome, &str)> {
    let text = line.trim_start_matches(' ');
    let (word, rest) = text.strip_prefix("--- ")?.split_once(": ")?;
    let outcome = match word {
        "PASS" => Outcome::Passed,
        "FAIL" => Outcome::Failed,
        "SKIP" => Outcome::Skipped,
        _ => return None,
    };
    Some(((line.len() - text.len()) / 4, outcome, rest.split_once(" (")?.0))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn subtests_nest_by_indentation_and_log_lines_are_ignored() {
        let output = "\
=== RUN   TestA
    a_test.go:9: the server printed:
        --- FAIL: TestA/quoted (0.00s)
--- FAIL: TestA (3.00s)
    --- PASS: TestA/unix://a_(b) (1.00s)
    --- FAIL: TestA/size/3 (2.00s)
        --- FAIL: TestA/size/3/Kill (2.00s)
        --- SKIP: TestA/size/3/Pause (0.00s)
FAIL
";
        let test = TestResult::from_output("TestA", output, false);
        let names: Vec<&str> = test.subtests.iter().map(|it| it.name.as_str()).collect();
        assert_eq!(names, ["TestA/unix://a_(b)", "TestA/size/3"]);
        assert_eq!(test.failures(), ["TestA/size/3/Kill"]);
        assert!(test.contains("TestA/size/3/Pause") && !test.contains("TestA/quoted"));
    }

    #[test]
    fn only_a_reported_pass_in_a_successful_process_is_a_pass() {
        let skipped_inside = "--- PASS: TestA (0s)\n    --- PASS: TestA/b (0s)\n        \
                              --- SKIP: TestA/b/c (0s)\nPASS\n";
        for (output, has_succeeded, expected) in [
            ("--- PASS: TestA (0.10s)\nPASS\n", true, Outcome::Passed),
            ("--- SKIP: TestA (0.00s)\nPASS\n", true, Outcome::Skipped),
            (skipped_inside, true, Outcome::Skipped),
            ("--- PASS: TestA (0.10s)\nPASS\nUnexpected goroutines\n", false, Outcome::Failed),
            ("=== RUN   TestA\npanic: test timed out after 1s\n", false, Outcome::Failed),
            ("testing: warning: no tests to run\nPASS\n", true, Outcome::Failed),
            ("--- PASS: TestAB (0.10s)\nPASS\n", true, Outcome::Failed),
        ] {
            let outcome = TestResult::from_output("TestA", output, has_succeeded).outcome;
            assert_eq!(outcome, expected, "{output}");
        }
    }
}
