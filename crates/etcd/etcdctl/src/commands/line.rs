//! Splits interactive input into words (`argify` in `ctlv3/command/util.go`) and scans the compares
//! of `txn`.
//!
//! Releases before March 2026 slice a single-quoted word by the line's word count instead of its
//! length, and panic if it is too short (etcd pull request 21307). Profiles before 3.6 do the same.

use proto::Profile;

use crate::data_dir::simulate_panic;
use crate::exit::Exit;
use crate::process::Invocation;
use golang::quote::unquote;
use golang::strings::{decode_lossless, encode_lossless};

/// Splits a line into words as the current release does.
pub(crate) fn argify(invocation: &Invocation<'_>, line: &str) -> Result<Vec<String>, Exit> {
    let words = split_words(line);
    let read = |word: &&str| {
        if word.starts_with('\'') && invocation.profile() < Profile::V3_6 {
            return go_slice_inner(word, words.len())
                .map_err(|why| simulate_panic(invocation, &why));
        }
        unquote_word(word).ok_or_else(|| Exit::bad_input("invalid syntax"))
    };
    words.iter().map(read).collect()
}

/// The result of Go's `word[1:count-1]`, or its panic message.
fn go_slice_inner(word: &str, count: usize) -> Result<String, String> {
    let word = decode_lossless(word);
    let end = count - 1;
    let length = word.len();
    let out_of_range = |range| format!("runtime error: slice bounds out of range {range}");
    match word.get(1..end) {
        Some(kept) => Ok(encode_lossless(kept)),
        None if end > length => Err(out_of_range(format!("[:{end}] with length {length}"))),
        None => Err(out_of_range(format!("[1:{end}]"))),
    }
}

/// The words of a line as the fixed releases read it; `None` for a double-quoted word that Go cannot read.
pub fn parse_words(line: &str) -> Option<Vec<String>> {
    split_words(line).into_iter().map(unquote_word).collect()
}

fn unquote_word(word: &str) -> Option<String> {
    match word.as_bytes() {
        [b'"', ..] => parse_literal(word).map(|bytes| encode_lossless(&bytes)),
        [b'\'', .., b'\''] => Some(word[1..word.len() - 1].to_string()),
        _ => Some(word.to_string()),
    }
}

/// The bytes of a Go literal. Between double quotes, Go replaces invalid UTF-8 that is not escaped.
fn parse_literal(text: &str) -> Option<Vec<u8>> {
    match text.strip_prefix('`') {
        Some(raw) => Some(decode_lossless(&raw.strip_suffix('`')?.replace('\r', ""))),
        None => unquote(&String::from_utf8_lossy(&decode_lossless(text))),
    }
}

/// Splits into bare, `'single'`-quoted and Go `"double"`-quoted words, keeping the quotes. An
/// unclosed quote is skipped.
fn split_words(line: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut rest = line;
    while let Some(first) = rest.chars().next() {
        let end = match first {
            '"' => find_closing_quote(rest),
            '\'' => rest[1..].find('\'').map(|at| at + 2),
            blank if blank.is_ascii_whitespace() => None,
            _ => Some(rest.find(|c: char| c.is_ascii_whitespace()).unwrap_or(rest.len())),
        };
        let Some(end) = end else {
            rest = &rest[first.len_utf8()..];
            continue;
        };
        words.push(&rest[..end]);
        rest = &rest[end..];
    }
    words
}

/// The end of the double-quoted literal at the beginning of `text`.
fn find_closing_quote(text: &str) -> Option<usize> {
    let mut escaped = false;
    for (at, character) in text.char_indices().skip(1) {
        match character {
            _ if escaped => escaped = false,
            '\\' => escaped = true,
            '"' => return Some(at + 1),
            _ => {}
        }
    }
    None
}

/// The fields that Go's `Sscanf` with `"%q) %s %q"` reads before the first mismatch.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct CompareFields {
    pub(crate) key: Vec<u8>,
    pub(crate) operator: String,
    pub(crate) value: Vec<u8>,
    /// How many of the three it found.
    pub(crate) count: usize,
}

pub(crate) fn scan_compare(text: &str) -> CompareFields {
    let mut scanned = CompareFields::default();
    // Each step stops the scan where the text no longer fits.
    let _fits = scan_fields(text, &mut scanned);
    scanned
}

fn scan_fields(text: &str, scanned: &mut CompareFields) -> Option<()> {
    let rest = scan_quoted(text, &mut scanned.key)?;
    scanned.count = 1;
    let rest = skip_blanks(rest.strip_prefix(')')?)?;
    let end = rest.find(char::is_whitespace).unwrap_or(rest.len());
    let (operator, rest) = rest.split_at(end);
    if operator.is_empty() {
        return None;
    }
    scanned.operator = operator.to_string();
    scanned.count = 2;
    scan_quoted(skip_blanks(rest)?, &mut scanned.value)?;
    scanned.count = 3;
    Some(())
}

/// A literal after blanks; returns the rest.
fn scan_quoted<'t>(text: &'t str, value: &mut Vec<u8>) -> Option<&'t str> {
    let text = text.trim_start();
    let end = match text.chars().next()? {
        '"' => find_closing_quote(text)?,
        '`' => text[1..].find('`')? + 2,
        _ => return None,
    };
    *value = parse_literal(&text[..end])?;
    Some(&text[end..])
}

/// At least one blank, unless the text is at its end.
fn skip_blanks(text: &str) -> Option<&str> {
    let rest = text.trim_start();
    (text.is_empty() || rest.len() < text.len()).then_some(rest)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn words_may_hold_quotes_inside() {
        for (line, expected) in [
            ("put a --lease=\"1\"  b", Some(vec!["put", "a", "--lease=\"1\"", "b"])),
            ("get \"a b\"c", Some(vec!["get", "a b", "c"])),
            ("get \"open", Some(vec!["get", "open"])),
            ("get \"\\q\"", None),
        ] {
            let words = parse_words(line);
            let words = words.as_ref().map(|words| words.iter().map(String::as_str).collect());
            assert_eq!(words, expected, "{line}");
        }
    }

    #[test]
    fn compares_are_scanned_as_far_as_they_fit() {
        for (text, key, operator, value, count) in [
            ("\"a\") = \"1\"", "a", "=", "1", 3),
            ("  \"a\")  !=   \"b c\" more", "a", "!=", "b c", 3),
            ("`a`) < `b`", "a", "<", "b", 3),
            ("a) = \"1\"", "", "", "", 0),
            ("\"a\" ) = \"1\"", "a", "", "", 1),
            ("\"a\")= \"1\"", "a", "", "", 1),
            ("\"a\") =\"1\"", "a", "=\"1\"", "", 2),
            ("\"a\") = 1", "a", "=", "", 2),
            ("\"a\")", "a", "", "", 1),
        ] {
            let expected = CompareFields {
                key: key.into(),
                operator: operator.into(),
                value: value.into(),
                count,
            };
            assert_eq!(scan_compare(text), expected, "{text}");
        }
    }

    proptest! {
        #[test]
        fn no_line_makes_it_panic(line in any::<String>(), quotes in "[\"'`\\\\a) =é]{0,20}") {
            for line in [line, quotes] {
                let _words = parse_words(&line);
                let _scanned = scan_compare(&line);
            }
        }
    }
}
