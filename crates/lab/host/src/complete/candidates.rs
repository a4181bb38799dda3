//! Collects, filters and quotes completion candidates.

use bash::scan::{LastWord, Quote};
use host_query::{Candidate, Completion};
use primitives::Sentence;

/// The maximum number of candidates returned.
const CANDIDATES_MAX: usize = 200;

/// The part of a word being completed: all of it, or the text after `--flag=` or a comma.
#[derive(Clone, Copy, Debug)]
pub(super) struct Prefix<'a> {
    pub(super) text: &'a str,
}

impl<'a> Prefix<'a> {
    pub(super) fn new(text: &'a str) -> Prefix<'a> {
        Prefix { text }
    }

    /// The text after the first `length` bytes.
    pub(super) fn skip(self, length: usize) -> Prefix<'a> {
        Prefix { text: &self.text[length..] }
    }
}

/// How a candidate ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Suffix {
    /// The word is complete: quotes are closed and a space follows.
    Space,
    /// More can follow in the same word.
    Open,
}

struct RawCandidate {
    value: String,
    label: String,
    description: Sentence,
    end: Suffix,
    /// Shell syntax, which must not be quoted.
    is_syntax: bool,
}

/// The candidates for a [`Prefix`].
pub(super) struct Candidates {
    typed: String,
    items: Vec<RawCandidate>,
    /// Whether the source of the candidates was truncated.
    pub(super) is_truncated: bool,
}

impl Candidates {
    pub(super) fn new(typed: Prefix<'_>) -> Candidates {
        Candidates { typed: typed.text.to_string(), items: Vec::new(), is_truncated: false }
    }

    /// Adds a value if it starts with the typed text and has no control characters.
    pub(super) fn add(&mut self, value: &str, about: impl Into<Sentence>, end: Suffix) {
        self.add_labelled(value, value, about, end);
    }

    pub(super) fn add_labelled(
        &mut self,
        value: &str,
        label: &str,
        description: impl Into<Sentence>,
        end: Suffix,
    ) {
        if value.starts_with(&self.typed) && !value.contains(|c: char| c.is_control()) {
            let value = value.into();
            let label = label.into();
            let description = description.into();
            self.items.push(RawCandidate { value, label, description, end, is_syntax: false });
        }
    }

    /// Adds a variable name, to follow a `$`.
    pub(super) fn add_variable(&mut self, name: &str, braces: bool) {
        if name.starts_with(&self.typed) {
            let value = if braces { format!("{name}}}") } else { name.to_string() };
            let label = name.to_string();
            let description = Sentence::default();
            self.items.push(RawCandidate {
                value,
                label,
                description,
                end: Suffix::Open,
                is_syntax: true,
            });
        }
    }

    /// Sorts, truncates and quotes the candidates.
    pub(super) fn into_completion(mut self, text: &str, word: &LastWord) -> Completion {
        self.items.sort_by(|a, b| a.value.cmp(&b.value));
        self.items.dedup_by(|a, b| a.value == b.value);
        let more = self.is_truncated || self.items.len() > CANDIDATES_MAX;
        self.items.truncate(CANDIDATES_MAX);
        let kept = &text[word.start..word.end];
        let candidate = |offer: RawCandidate| {
            let mut text = kept.to_string();
            let rest = &offer.value[self.typed.len()..];
            if offer.is_syntax {
                text.push_str(rest)
            } else {
                push_quoted(&mut text, rest, word.quote)
            }
            if offer.end == Suffix::Space {
                text.push_str(match word.quote {
                    Quote::None => " ",
                    Quote::Single => "' ",
                    Quote::Double => "\" ",
                });
            }
            // An empty word needs quotes, or the shell would drop it.
            if offer.value.is_empty() && kept.is_empty() {
                text.insert_str(0, "''");
            }
            Candidate { text, shown: offer.label, about: offer.description }
        };
        let candidates = self.items.into_iter().map(candidate).collect();
        Completion { start: word.start as u32, candidates, more }
    }
}

/// Escapes a value so that the shell reads it literally inside `quote`.
fn push_quoted(text: &mut String, value: &str, quote: Quote) {
    for c in value.chars() {
        match quote {
            Quote::Single if c == '\'' => text.push_str("'\\'"),
            Quote::Double if "\"$`\\".contains(c) => text.push('\\'),
            Quote::None if " |&;()<>'\"\\$`*?[]{}#~!".contains(c) => text.push('\\'),
            _ => {}
        }
        text.push(c);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_quoted_for_the_quote_that_is_open() {
        for (quote, quoted) in [
            (Quote::None, "it\\'s\\ \\$x/\\*=,é"),
            (Quote::Single, "it'\\''s $x/*=,é"),
            (Quote::Double, "it's \\$x/*=,é"),
        ] {
            let mut text = String::new();
            push_quoted(&mut text, "it's $x/*=,é", quote);
            assert_eq!(text, quoted);
        }
    }
}
