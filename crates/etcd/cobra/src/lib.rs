//! spf13/cobra's subcommand lookup and its suggestions for unknown commands.

pub mod outline;
pub mod pflag;
pub mod releases;
pub mod usages;

use crate::pflag::{Flag, FlagSet};

/// The first word that is neither a flag nor the value of one.
pub fn first_argument(words: &[String], flags: &FlagSet) -> Option<usize> {
    let mut at = 0;
    while let Some(word) = words.get(at) {
        let needs_no_value =
            |flag: Option<&Flag>| flag.is_some_and(|flag| flag.spec.bare.is_some());
        let takes_next = match word.strip_prefix('-') {
            _ if word == "--" => return None,
            Some(_) if word.contains('=') => false,
            Some(rest) => match rest.strip_prefix('-') {
                Some(name) => !needs_no_value(flags.find(name)),
                None => {
                    let mut letters = rest.chars();
                    let letter = letters.next().filter(|_| letters.next().is_none());
                    letter.is_some_and(|letter| !needs_no_value(flags.find_short(letter)))
                }
            },
            None if word.is_empty() => false,
            None => return Some(at),
        };
        at += if takes_next { 2 } else { 1 };
    }
    None
}

/// The "Did you mean this?" suffix of an error; empty if no name is similar.
pub fn suggestions<'n>(names: impl Iterator<Item = &'n str>, word: &str) -> String {
    let lower = word.to_lowercase();
    let near = |name: &&str| distance(&lower, name) <= 2 || name.starts_with(&lower);
    let lines: String = names.filter(near).map(|name| format!("\t{name}\n")).collect();
    if lines.is_empty() { lines } else { format!("\n\nDid you mean this?\n{lines}") }
}

/// The Levenshtein distance.
fn distance(a: &str, b: &str) -> usize {
    let b: Vec<char> = b.chars().collect();
    let mut last: Vec<usize> = (0..=b.len()).collect();
    for (row, left) in a.chars().enumerate() {
        let mut next = vec![row + 1];
        for (at, right) in b.iter().enumerate() {
            let changed = last[at] + usize::from(left != *right);
            next.push(changed.min(last[at + 1] + 1).min(next[at] + 1));
        }
        last = next;
    }
    last[b.len()]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn distances_count_changes() {
        for (a, b, changes) in
            [("gte", "get", 2), ("get", "get", 0), ("", "get", 3), ("gets", "get", 1)]
        {
            assert_eq!(distance(a, b), changes, "{a} {b}");
        }
    }

    #[test]
    fn near_names_are_offered() {
        let offered = |word| suggestions(["init", "join", "reset"].into_iter(), word);
        assert_eq!(offered("initt"), "\n\nDid you mean this?\n\tinit\n");
        assert_eq!(offered("RE"), "\n\nDid you mean this?\n\treset\n");
        assert_eq!(offered("upgrade"), "");
    }
}
