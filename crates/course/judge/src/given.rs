//! Evaluates comparisons with `given()`: the learner's answer to a look-up, however it was given.
//!
//! A reason quotes only the learner's own answer, never the expected one.

use host_query::{CommandResult, Value};
use primitives::{Sentence, fill};

use crate::Facts;
use crate::eval::lossy_string;
use crate::host::is_literal_echo;
use crate::reasons::abbreviate;

const ANSWER_FILE: &str = "/root/answer.txt";
/// The shell's status for a line that is not a command, such as a bare number.
const NOT_FOUND_STATUS: i32 = 127;
/// Stands for an output that was not kept.
const TOO_LONG: &str = "\u{2026}";
const ANSWER_CHARS_MAX: usize = 80;

/// A text that may be the answer.
struct Candidate {
    text: String,
    origin: Origin,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Origin {
    /// A command printed it.
    Printed,
    /// The learner gave it with `echo`, `lab answer` or the answer file.
    Stated,
    /// The learner typed it at the prompt. It may also be a misspelt command.
    Bare,
}

fn candidate_of(result: &CommandResult) -> Candidate {
    if let Some(text) = result.output.strip_prefix("answer answer: ") {
        return Candidate { text: text.into(), origin: Origin::Stated };
    } else if result.code == NOT_FOUND_STATUS {
        return Candidate { text: result.line.clone(), origin: Origin::Bare };
    }

    let origin = if is_literal_echo(&result.line) { Origin::Stated } else { Origin::Printed };
    Candidate { text: result.stdout.clone().unwrap_or_else(|| TOO_LONG.into()), origin }
}

/// Oldest first. The file comes after the last command that names it.
fn candidates(facts: &Facts<'_>) -> Vec<Candidate> {
    let results = &facts.situation.results;
    let mut all = Vec::from_iter(results.iter().map(candidate_of));
    if let Some(bytes) = facts.files.read_file(ANSWER_FILE) {
        let written = results.iter().rposition(|result| result.line.contains("answer.txt"));
        let file = Candidate { text: lossy_string(&bytes), origin: Origin::Stated };
        all.insert(written.map_or(0, |at| at + 1), file);
    }
    all
}

/// `Ok` if any output is right, or the learner's last own answer, so that listing guesses does not
/// pass. Line breaks and runs of spaces count as one space.
pub(crate) fn check(facts: &Facts<'_>, is_right: &dyn Fn(&Value) -> bool) -> Result<(), Sentence> {
    let words = |text: &str| Vec::from_iter(text.split_whitespace()).join(" ");
    let mut all = candidates(facts);
    all.retain(|candidate| !candidate.text.trim().is_empty());
    let last_of = |origin| all.iter().rfind(|candidate| candidate.origin == origin);
    let printed = all.iter().filter(|candidate| candidate.origin == Origin::Printed);
    let mut counted = printed.chain(last_of(Origin::Stated)).chain(last_of(Origin::Bare));
    if counted.any(|candidate| is_right(&Value::Text(words(&candidate.text)))) {
        return Ok(());
    }

    let Some(last) = all.last() else { return Err(fill("you have not given an answer", &[])) };
    let text = last.text.trim();
    let is_one_word = text != TOO_LONG && !text.contains(char::is_whitespace);
    Err(if last.origin != Origin::Printed {
        fill("{0} is not the answer", &[&abbreviate(text, ANSWER_CHARS_MAX)])
    } else if is_one_word && text.chars().count() <= ANSWER_CHARS_MAX {
        fill("the last output, {0}, is not just the answer", &[&text])
    } else {
        fill("the last output is not just the answer; print only the answer, or type it", &[])
    })
}
