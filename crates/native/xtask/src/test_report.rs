//! Reads the output of test binaries, and prints the summary of a test run.
//!
//! A test that called `test_support::skip` counts as skipped, although the harness reports `ok`.

use std::collections::BTreeMap;
use std::fmt::Write;

use anyhow::{Result, bail};

/// The length of the list of slowest tests.
const SLOWEST: usize = 20;
/// The lines of each panic message that the summary repeats.
const PANIC_LINES: usize = 12;

/// The result of one test binary.
pub(crate) struct Outcome {
    /// Package and target, as in `member suite`.
    binary: String,
    /// The tests that did not fail, with their seconds.
    finished: Vec<(String, f64)>,
    /// The reasons of each skipped test.
    skipped: BTreeMap<String, Vec<String>>,
    /// The whole output, if the binary failed.
    failure: Option<String>,
}

impl Outcome {
    pub(crate) fn parse(binary: &str, is_success: bool, stdout: &str, stderr: &str) -> Outcome {
        let mut skipped: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for (test, reason) in stderr.lines().filter_map(test_support::parse_skip) {
            let reasons = skipped.entry(test.to_owned()).or_default();
            if !reasons.iter().any(|known| known == reason) {
                reasons.push(reason.to_owned());
            }
        }
        Outcome {
            binary: binary.to_owned(),
            finished: stdout.lines().filter_map(parse_finished_test).collect(),
            skipped,
            failure: (!is_success).then(|| format!("{stdout}{stderr}")),
        }
    }

    /// A check whose tools are missing. It counts as one skipped test.
    pub(crate) fn left_out(tools: &str, reason: String) -> Outcome {
        let skipped = [(tools.to_owned(), vec![reason])].into();
        Outcome { binary: "xtask".into(), finished: Vec::new(), skipped, failure: None }
    }

    /// The number of tests that were skipped for a reason that contains the text.
    pub(crate) fn skipped_count_for(&self, text: &str) -> usize {
        self.skipped.values().filter(|reasons| reasons.iter().any(|it| it.contains(text))).count()
    }

    fn passed_count(&self) -> usize {
        self.finished.iter().filter(|(test, _)| !self.skipped.contains_key(test)).count()
    }

    /// A binary that crashed without naming a test counts as one failure.
    fn failed_count(&self) -> usize {
        let is_failed = |line: &&str| line.starts_with("test ") && line.contains(" ... FAILED");
        self.failure.as_ref().map_or(0, |text| text.lines().filter(is_failed).count().max(1))
    }

    /// Prints one line, or the whole output of a failed binary.
    pub(crate) fn print(&self, seconds: f64) {
        let binary = &self.binary;
        let skipped = match self.skipped.len() {
            0 => String::new(),
            count => format!(", {count} skipped"),
        };
        match &self.failure {
            None if self.finished.is_empty() => {}
            None => {
                println!(
                    "   {binary:<40} {:>4} passed{skipped} in {seconds:.1} s",
                    self.passed_count()
                )
            }
            Some(text) => println!("   {binary} FAILED after {seconds:.1} s\n{text}"),
        }
    }
}

/// The name and seconds in `test a::b ... ok <0.123s>`.
fn parse_finished_test(line: &str) -> Option<(String, f64)> {
    let (name, rest) = line.strip_prefix("test ")?.split_once(" ... ")?;
    let seconds = rest.strip_prefix("ok <")?.strip_suffix("s>")?.parse().ok()?;
    Some((name.to_owned(), seconds))
}

/// Prints the slowest tests, the skipped tests by reason, the panics, and the totals.
///
/// # Errors
/// Names the binaries that failed.
pub(crate) fn print_summary(outcomes: &[Outcome]) -> Result<()> {
    println!("{}", summary_text(outcomes));
    let failed = outcomes.iter().filter(|outcome| outcome.failure.is_some());
    let failed: Vec<&str> = failed.map(|outcome| outcome.binary.as_str()).collect();
    if !failed.is_empty() {
        bail!("tests failed in {}", failed.join(", "));
    }
    Ok(())
}

fn summary_text(outcomes: &[Outcome]) -> String {
    let mut times = Vec::new();
    let mut by_reason: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for Outcome { binary, finished, skipped, .. } in outcomes {
        times.extend(finished.iter().map(|(test, seconds)| (*seconds, binary, test)));
        for (test, reasons) in skipped {
            for reason in reasons {
                by_reason.entry(reason).or_default().push(format!("{binary}: {test}"));
            }
        }
    }
    times.sort_by(|a, b| b.0.total_cmp(&a.0));
    let mut text = "\nThe slowest tests:\n".to_owned();
    for (seconds, binary, test) in times.iter().take(SLOWEST) {
        let _ = writeln!(text, "{seconds:>8.1} s  {binary}: {test}");
    }
    for (reason, tests) in by_reason {
        let _ =
            writeln!(text, "\nSkipped, wholly or in part: {reason}\n   {}", tests.join("\n   "));
    }
    // The end of a long log is what gets read, so the causes are repeated here.
    for output in outcomes.iter().filter_map(|outcome| outcome.failure.as_deref()) {
        for panic in output.split("\nthread '").skip(1) {
            let lines = panic.lines().take_while(|line| !line.starts_with("stack backtrace"));
            let _ = writeln!(text, "\n'{}", Vec::from_iter(lines.take(PANIC_LINES)).join("\n"));
        }
    }
    let total = |count: fn(&Outcome) -> usize| outcomes.iter().map(count).sum::<usize>();
    let passed = total(Outcome::passed_count);
    let failed = total(Outcome::failed_count);
    let skipped = total(|outcome| outcome.skipped.len());
    format!("{text}\n{passed} passed, {failed} failed, {skipped} skipped")
}

#[cfg(test)]
mod tests {
    use super::*;

    const TWO_OK: &str =
        "test a::b ... ok <0.123s>\ntest c ... ok <61.5s>\ntest result: ok. 2 passed";

    fn outcome(is_success: bool, stdout: &str, stderr: &str) -> Outcome {
        Outcome::parse("x", is_success, stdout, stderr)
    }

    #[test]
    fn a_skipped_test_is_listed_and_not_counted_as_passed() {
        let text = summary_text(&[outcome(
            true,
            TWO_OK,
            "SKIPPED a::b: no etcd\nSKIPPED a::b: no etcd\n",
        )]);
        assert!(text.contains("    61.5 s  x: c\n     0.1 s  x: a::b\n"), "{text}");
        assert!(text.ends_with(": no etcd\n   x: a::b\n\n1 passed, 0 failed, 1 skipped"), "{text}");
    }

    #[test]
    fn a_failure_in_any_binary_fails_the_run() {
        assert!(print_summary(&[outcome(true, TWO_OK, "")]).is_ok());
        let failed = "test b ... FAILED <1s>\nthread 'b' panicked\nwhy\nstack backtrace:\n 0: f";
        let mixed = [outcome(true, TWO_OK, ""), outcome(false, failed, "")];
        assert!(
            summary_text(&mixed).ends_with("\n'b' panicked\nwhy\n\n2 passed, 1 failed, 0 skipped")
        );
        assert_eq!(print_summary(&mixed).unwrap_err().to_string(), "tests failed in x");
        assert!(print_summary(&[outcome(false, "", "")]).is_err(), "a crash without output");
    }
}
