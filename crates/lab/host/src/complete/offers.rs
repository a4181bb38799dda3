//! Collects, filters and quotes completion candidates.

use bash::scan::{Current, Quote};
use host_query::{Candidate, Completion};

/// The maximum number of candidates returned.
const CANDIDATES_MAX: usize = 200;

/// The part of a word being completed: all of it, or the text after `--flag=` or a comma.
#[derive(Clone, Copy, Debug)]
pub(super) struct Typed<'a> {
    pub(super) text: &'a str,
}

impl<'a> Typed<'a> {
    pub(super) fn new(text: &'a str) -> Typed<'a> {
        Typed { text }
    }

    /// The text after the first `length` bytes.
    pub(super) fn after(self, length: usize) -> Typed<'a> {
        Typed { text: &self.text[length..] }
    }
}

/// How a candidate ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum End {
    /// The word is complete: quotes are closed and a space follows.
    Space,
    /// More can follow in the same word.
    Open,
}

struct Offer {
    value: String,
    shown: String,
    about: String,
    end: End,
    /// Shell syntax, which must not be quoted.
    bare: bool,
}

/// The candidates for a [`Typed`].
pub(super) struct Offers {
    typed: String,
    offers: Vec<Offer>,
    /// Whether the source of the candidates was truncated.
    pub(super) more: bool,
}

impl Offers {
    pub(super) fn new(typed: Typed<'_>) -> Offers {
        Offers { typed: typed.text.to_string(), offers: Vec::new(), more: false }
    }

    /// Adds a value if it starts with the typed text and has no control characters.
    pub(super) fn add(&mut self, value: &str, about: &str, end: End) {
        self.add_shown(value, value, about, end);
    }

    pub(super) fn add_shown(&mut self, value: &str, shown: &str, about: &str, end: End) {
        if value.starts_with(&self.typed) && !value.contains(|c: char| c.is_control()) {
            let (value, shown, about) = (value.into(), shown.into(), about.into());
            self.offers.push(Offer { value, shown, about, end, bare: false });
        }
    }

    /// Adds a variable name, to follow a `$`.
    pub(super) fn add_variable(&mut self, name: &str, braces: bool) {
        if name.starts_with(&self.typed) {
            let value = if braces { format!("{name}}}") } else { name.to_string() };
            let (shown, about) = (name.to_string(), String::new());
            self.offers.push(Offer { value, shown, about, end: End::Open, bare: true });
        }
    }

    /// Sorts, truncates and quotes the candidates.
    pub(super) fn completion(mut self, text: &str, word: &Current) -> Completion {
        self.offers.sort_by(|a, b| a.value.cmp(&b.value));
        self.offers.dedup_by(|a, b| a.value == b.value);
        let more = self.more || self.offers.len() > CANDIDATES_MAX;
        self.offers.truncate(CANDIDATES_MAX);
        let kept = &text[word.start..word.kept];
        let candidate = |offer: Offer| {
            let mut text = kept.to_string();
            let rest = &offer.value[self.typed.len()..];
            match offer.bare {
                true => text.push_str(rest),
                false => push_quoted(&mut text, rest, word.quote),
            }
            if offer.end == End::Space {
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
            Candidate { text, shown: offer.shown, about: offer.about }
        };
        let candidates = self.offers.into_iter().map(candidate).collect();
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
