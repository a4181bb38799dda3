//! The words that a learner on a phone can tap to build a command. Pure.
//!
//! They are the shell's completions, and the words of the task's solution that no completion could
//! guess, such as values. Those of the solution come first, but in alphabetical order.

use frame::Completion;

const WORDS_MAX: usize = 24;
/// The programs that are offered for an empty line, beside those of the solution.
const PROGRAMS: [&str; 2] = ["etcdctl", "lab"];

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Word {
    pub(crate) shown: String,
    /// The whole line after a tap.
    pub(crate) line: String,
}

/// The line to complete for the flags, which the shell offers only after a dash.
pub(crate) fn flag_query(line: &str) -> Option<String> {
    (line.ends_with(' ') && !line.trim().is_empty()).then(|| format!("{line}--"))
}

/// The words for the end of `line`. `completions` are those of the line and of its [`flag_query`].
pub(crate) fn offer(line: &str, completions: &[Completion], solution: &[String]) -> Vec<Word> {
    let start = if line.ends_with(' ') { line.len() } else { last_word_start(line) };
    let (before, typed) = line.split_at(start);
    let is_program = before.trim_end().is_empty() || before.trim_end().ends_with(['|', ';']);
    let mut wanted: Vec<&str> = PROGRAMS.into_iter().filter(|_| is_program).collect();
    for words in solution.iter().map(|line| split_words(line)) {
        let follows_program = |at: usize| at > 0 && !words[at - 1].ends_with(['|', ';']);
        wanted.extend(
            (0..words.len()).filter(|at| follows_program(*at) != is_program).map(|at| words[at]),
        );
    }
    wanted.retain(|word| word.starts_with(typed));
    wanted.sort();
    wanted.dedup();

    let to_word = |word: &str| Word { shown: word.into(), line: format!("{before}{word} ") };
    let mut words = Vec::from_iter(wanted.into_iter().map(to_word));
    for completion in completions.iter().filter(|_| !is_program || !typed.is_empty()) {
        let Some(before) = line.get(..completion.start as usize) else { continue };
        for candidate in &completion.candidates {
            let line = format!("{before}{}", candidate.text);
            if words.iter().all(|word| word.line != line) {
                words.push(Word { shown: candidate.shown.clone(), line });
            }
        }
    }
    words.truncate(WORDS_MAX);
    words
}

/// The line without its last word.
pub(crate) fn without_last_word(line: &str) -> &str {
    &line[..last_word_start(line.trim_end())]
}

fn last_word_start(line: &str) -> usize {
    line.len() - split_words(line).last().map_or(0, |word| word.len())
}

/// Splits at spaces outside quotes and parentheses.
fn split_words(line: &str) -> Vec<&str> {
    let mut quote = None;
    let mut depth = 0;
    let is_gap = |c: char| {
        match (quote, c) {
            (None, '"' | '\'') => quote = Some(c),
            (Some(open), _) if open == c => quote = None,
            (None, '(') => depth += 1,
            (None, ')') => depth -= 1,
            _ => {}
        }
        c == ' ' && quote.is_none() && depth <= 0
    };
    line.split(is_gap).filter(|word| !word.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use frame::Candidate;

    #[test]
    fn every_line_of_a_solution_can_be_tapped_together() {
        let solution = [
            "etcdctl put /a \"two words\"",
            "ID=$(etcdctl lease grant 60 | cut -d ' ' -f 2)",
            "sleep 1; etcdctl get é --prefix | wc -l > count.txt",
        ]
        .map(String::from);
        for wanted in &solution {
            let mut line = String::new();
            for word in split_words(wanted) {
                let offered = offer(&line, &[], &solution);
                line = offered.into_iter().find(|it| it.shown == word).expect(word).line;
            }
            assert_eq!(line.trim_end(), wanted);
            while !line.is_empty() {
                let shorter = without_last_word(&line).to_string();
                assert_eq!(split_words(&shorter).len() + 1, split_words(&line).len());
                line = shorter;
            }
        }
    }

    #[test]
    fn the_solutions_words_come_first_in_alphabetical_order_and_then_the_completions() {
        let candidate = |text: &str| Candidate {
            text: format!("{text} "),
            shown: text.into(),
            about: Default::default(),
        };
        let completion =
            Completion { start: 8, candidates: ["del", "put"].map(candidate).into(), more: false };
        let shown = |line: &str| {
            let words =
                offer(line, std::slice::from_ref(&completion), &["etcdctl put name Alice".into()]);
            Vec::from_iter(words.into_iter().map(|word| word.shown))
        };
        assert_eq!(shown(""), ["etcdctl", "lab"]);
        assert_eq!(shown("etcdctl "), ["Alice", "name", "put", "del"]);
    }
}
