//! Loads the tables and checks their cases against the list of known differences.

use super::datadriven::{self, Case};
use super::known::KnownDifference;

/// The tables of one directory, by name.
pub(crate) fn load_tables(folder: &str) -> Vec<(String, Vec<Case>)> {
    let dir = test_support::external_dir().join("raft-datadriven").join(folder);
    let folder_entries = std::fs::read_dir(&dir).expect("a readable directory");
    let mut names: Vec<String> = folder_entries
        .map(|entry| entry.expect("a folder entry").file_name().into_string().expect("UTF-8"))
        .filter(|name| name.ends_with(".txt"))
        .collect();
    assert!(!names.is_empty(), "{folder} has no tables");
    names.sort_unstable();
    let read = |name: String| {
        #[allow(clippy::disallowed_methods)] // a test reads its tables from real files
        let text = std::fs::read_to_string(dir.join(&name)).expect("a table");
        let cases = datadriven::parse(&text).unwrap_or_else(|e| panic!("{folder}/{name}: {e}"));
        assert!(!cases.is_empty(), "{folder}/{name} has no cases");
        (format!("{folder}/{name}"), cases)
    };
    names.into_iter().map(read).collect()
}

/// The outcome of one case.
pub(crate) enum Outcome {
    Agrees,
    /// The result differs; the text describes how.
    Differs(String),
    /// raft-rs has no way to run it.
    Unsupported,
    /// It comes after a panic of raft-rs.
    NotReached,
}

/// Checks the outcomes of one file.
pub(crate) struct OutcomeChecker<'a> {
    file: &'a str,
    known: Vec<&'a KnownDifference>,
    ran: usize,
    not_reached: usize,
    agreed: usize,
    listed: Vec<String>,
    failures: Vec<String>,
}

impl<'a> OutcomeChecker<'a> {
    pub(crate) fn new(file: &'a str, list: &'a [KnownDifference]) -> Self {
        let known = list.iter().filter(|known| known.file == file).collect();
        OutcomeChecker {
            file,
            known,
            ran: 0,
            not_reached: 0,
            agreed: 0,
            listed: Vec::new(),
            failures: Vec::new(),
        }
    }

    pub(crate) fn check_case(&mut self, case: &Case, outcome: Outcome) {
        let name = format!("{}:{} {}", self.file, case.line, case.title());
        let at = self.known.iter().position(|known| known.line == case.line);
        let known = at.map(|at| self.known.remove(at));
        let (ran, difference) = match outcome {
            Outcome::Agrees => (true, None),
            Outcome::Differs(difference) => (true, Some(difference)),
            Outcome::NotReached => {
                self.not_reached += 1;
                return;
            }
            Outcome::Unsupported => (false, Some("raft-rs cannot express it".to_owned())),
        };
        self.ran += usize::from(ran);
        match (difference, known) {
            (None, None) => self.agreed += 1,
            (Some(_), Some(known)) => {
                self.listed.push(format!("  line {}: {}", case.line, known.reason));
            }
            (None, Some(_)) => self.failures.push(format!("{name}: is listed, but agrees")),
            (Some(difference), None) => self.failures.push(format!("{name}:\n{difference}")),
        }
    }

    /// Checks the final node states, given the list of mismatches.
    pub(crate) fn check_final_states(&mut self, wrong: &[String]) -> &'static str {
        let at = self.known.iter().position(|known| known.line == 0);
        let known = at.map(|at| self.known.remove(at));
        match (wrong, known) {
            ([], None) => return "agree",
            (_, Some(known)) if !wrong.is_empty() => {
                self.listed.push(format!("  at the end: {}", known.reason));
                return "differ as listed";
            }
            (wrong, _) => {
                self.failures.push(format!("{}, at the end:\n{}", self.file, wrong.join("\n")))
            }
        }
        "differ"
    }

    /// Prints the file's counts and returns its failures.
    pub(crate) fn finish(mut self, more: &str) -> Vec<String> {
        let not_reached = match self.not_reached {
            0 => String::new(),
            count => format!(", {count} not reached"),
        };
        println!(
            "{}: {} cases ran, {} passed, {} listed{not_reached}{more}",
            self.file,
            self.ran,
            self.agreed,
            self.listed.len()
        );
        for line in &self.listed {
            println!("{line}");
        }
        for known in self.known {
            self.failures.push(format!("{}:{}: is listed, but no case", self.file, known.line));
        }
        self.failures
    }
}

/// Fails with all mismatches, not only the first.
pub(crate) fn assert_no_mismatches(wrong: Vec<String>) {
    assert!(wrong.is_empty(), "{} cases are wrong:\n{}", wrong.len(), wrong.join("\n"));
}
