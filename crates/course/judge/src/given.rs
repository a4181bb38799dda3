//! Evaluates comparisons with `given()`: the learner's answer to a look-up, however it was given.
//!
//! A reason quotes only the learner's own answer, never the expected one.

use std::cmp::Ordering;

use host_query::{CommandResult, ReasonOrigin, Value};
use primitives::{Sentence, fill};

use crate::Facts;
use crate::attempt::describe_failure;
use crate::eval::lossy_string;
use crate::host::is_literal_echo;
use crate::reasons::Reason;
use crate::reasons::abbreviate;
use crate::terms::Function;

const ANSWER_FILE: &str = "/root/answer.txt";
/// The shell's status for a line that is not a command, such as a bare number.
pub(crate) const NOT_FOUND_STATUS: i32 = 127;
/// Stands for an output that was not kept.
const TOO_LONG: &str = "\u{2026}";
const ANSWER_CHARS_MAX: usize = 80;

/// A text that may be the answer.
struct Candidate {
    text: String,
    origin: Origin,
    /// Why its command is not the one that the task demands.
    flaw: Option<Reason>,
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

fn candidate_of(facts: &Facts<'_>, result: &CommandResult) -> Candidate {
    if let Some(text) = result.output.strip_prefix("answer answer: ") {
        return Candidate { text: text.into(), origin: Origin::Stated, flaw: None };
    } else if result.code == NOT_FOUND_STATUS {
        return Candidate { text: result.line.clone(), origin: Origin::Bare, flaw: None };
    }

    // The right request from one command and the right output from another are no solution.
    let mut demanded = facts.demanded_requests.iter();
    Candidate {
        text: result.stdout.clone().unwrap_or_else(|| TOO_LONG.into()),
        origin: if is_literal_echo(&result.line) { Origin::Stated } else { Origin::Printed },
        flaw: demanded.find_map(|call| call.describe_closest(facts, facts.events_of(result))),
    }
}

/// Oldest first. The file comes after the last command that names it.
fn candidates(facts: &Facts<'_>) -> Vec<Candidate> {
    let results = facts.results();
    let mut all = Vec::from_iter(results.iter().map(|it| candidate_of(facts, it)));
    if let Some(bytes) = facts.files.read_file(ANSWER_FILE) {
        let written = results.iter().rposition(|result| result.line.contains("answer.txt"));
        let file = Candidate { text: lossy_string(&bytes), origin: Origin::Stated, flaw: None };
        // For the latest attempt alone, only its own answer counts.
        if written.is_some() || facts.since_us == facts.situation.began_us {
            all.insert(written.map_or(0, |at| at + 1), file);
        }
    }
    all
}

/// `Ok` if any output is right, or the learner's last own answer, so that listing guesses does not
/// pass. Line breaks and runs of spaces count as one space. `answer` is unknown for a pattern.
pub(crate) fn check(
    facts: &Facts<'_>,
    is_right: &dyn Fn(&Value) -> bool,
    answer: Option<&str>,
) -> Result<(), Reason> {
    let words = |text: &str| Vec::from_iter(text.split_whitespace()).join(" ");
    let mut all = candidates(facts);
    all.retain(|candidate| !candidate.text.trim().is_empty());
    let last_of = |origin| all.iter().rfind(|candidate| candidate.origin == origin);
    let printed = all.iter().filter(|candidate| candidate.origin == Origin::Printed);
    let mut counted = printed.chain(last_of(Origin::Stated)).chain(last_of(Origin::Bare));
    let has_answer = |it: &&Candidate| is_right(&Value::Text(words(&it.text)));
    if counted.any(|candidate| candidate.flaw.is_none() && has_answer(&candidate)) {
        return Ok(());
    } else if let Some(flaw) = all.last().filter(has_answer).and_then(|it| it.flaw.clone()) {
        return Err(flaw);
    }

    let result = facts.results().last();
    let is_silent = |it: &&CommandResult| {
        candidate_of(facts, it).text.trim().is_empty() && !it.line.contains("answer.txt")
    };
    let reason = match (result.filter(is_silent), all.last()) {
        (Some(result), _) => describe_failure(facts, result)
            .unwrap_or_else(|| fill("the last command printed nothing", &[]))
            .into(),
        (None, None) => return Err(Reason::vague(fill("you have not given an answer", &[]))),
        (None, Some(last)) => {
            let mut can_type = true;
            facts.goal.into_iter().for_each(|goal| {
                goal.visit_calls(&mut |it| can_type &= it.function != Function::Printed)
            });
            let sentence = wrong_answer_reason(last, answer, can_type);
            // The shell's error is beside the point, unless the line was meant as a command.
            let count = |text: &str| text.split_whitespace().count();
            let is_guess =
                last.origin == Origin::Bare && count(&last.text) <= answer.map_or(1, count);
            if is_guess { Reason::near_miss(sentence) } else { sentence.into() }
        }
    };
    Err(reason.about(ReasonOrigin::LatestAttempt))
}

/// Whether the text has the word, and not only a longer one such as `/a/10` for `/a/1`.
fn has_word(text: &str, word: &str) -> bool {
    let joins = |it: char| it.is_alphanumeric() || "/.-_".contains(it);
    text.match_indices(word)
        .any(|(at, _)| !text[..at].ends_with(joins) && !text[at + word.len()..].starts_with(joins))
}

fn wrong_answer_reason(given: &Candidate, answer: Option<&str>, can_type: bool) -> Sentence {
    let shown = abbreviate(given.text.trim(), ANSWER_CHARS_MAX);
    let wanted = Vec::from_iter(answer.unwrap_or_default().split_whitespace());
    let found = wanted.iter().filter(|word| has_word(&given.text, word)).count();
    let count = given.text.split_whitespace().count();

    // Whether a list of guesses contains the answer stays a secret.
    if given.origin != Origin::Printed || wanted.is_empty() {
        return match count.cmp(&wanted.len()) {
            Ordering::Greater if answer.is_some() => {
                fill("{0} is not the answer, which has fewer words", &[&shown])
            }
            Ordering::Less => fill("{0} is not the answer, which has more words", &[&shown]),
            _ => fill("{0} is not the answer", &[&shown]),
        };
    }
    match found {
        _ if given.text == TOO_LONG => fill("the last output is much longer than the answer", &[]),
        0 => fill("the last output, {0}, does not contain the answer", &[&shown]),
        _ if found < wanted.len() => fill("the last output has only a part of the answer", &[]),
        _ if count == found && count > 1 => {
            fill("the last output has the right items in another order", &[])
        }
        _ if !can_type => {
            fill("the last output contains the answer, but also more; print only the answer", &[])
        }
        _ => fill(
            "the last output contains the answer, but also more; print only the answer, or type it",
            &[],
        ),
    }
}
