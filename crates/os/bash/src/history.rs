//! Command history, and expansion of `!!`, `!n`, `!-n` and, at the start of a line, `!word`.
//!
//! Other forms of history expansion are left out; in those, `!` is plain text.

use std::collections::VecDeque;

#[derive(Debug, Default)]
pub(crate) struct History {
    /// The number of lines dropped from the front.
    dropped_lines: usize,
    lines: VecDeque<String>,
}

const LINES_MAX: usize = posix::limits::HISTORY.max;

impl History {
    pub(crate) fn add(&mut self, text: &str) {
        if text.trim().is_empty() {
            return;
        }
        if self.lines.len() == LINES_MAX {
            self.lines.pop_front();
            self.dropped_lines += 1;
        }
        self.lines.push_back(text.trim_end_matches('\n').to_string());
    }

    /// Lines with their numbers, from 1.
    pub(crate) fn numbered_lines(&self) -> impl DoubleEndedIterator<Item = (usize, &str)> {
        self.lines.iter().enumerate().map(|(at, text)| (self.dropped_lines + at + 1, text.as_str()))
    }

    pub(crate) fn clear(&mut self) {
        *self = History::default();
    }

    /// Expands history events in a line; `None` if it has none. The error is the event that was not
    /// found.
    ///
    /// As in bash 5.2, single quotes (`'…'` and `$'…'`) and backslashes prevent expansion, but
    /// double quotes do not.
    pub(crate) fn expand(&self, line: &str) -> Result<Option<String>, String> {
        let mut out = String::new();
        let mut rest = line;
        let mut double = false;
        let mut changed = false;
        while let Some(c) = rest.chars().next() {
            let kept = match c {
                '"' => {
                    double = !double;
                    1
                }
                '\\' => 1 + rest[1..].chars().next().map_or(0, char::len_utf8),
                '\'' if !double => single_quoted_len(rest, out.ends_with('$')),
                '!' => {
                    if let Some(event) = parse_event(rest, out.trim().is_empty()) {
                        out.push_str(self.find(&event[1..]).ok_or(event)?);
                        rest = &rest[event.len()..];
                        changed = true;
                        continue;
                    }
                    1
                }
                c => c.len_utf8(),
            };
            out.push_str(&rest[..kept]);
            rest = &rest[kept..];
        }
        Ok(changed.then_some(out))
    }

    fn find(&self, event: &str) -> Option<&str> {
        if event == "!" {
            return self.lines.back().map(String::as_str);
        }
        if let Some(back) = event.strip_prefix('-').and_then(|back| back.parse::<usize>().ok()) {
            return self.lines.get(self.lines.len().checked_sub(back)?).map(String::as_str);
        }
        match event.parse::<usize>() {
            Ok(number) => {
                self.lines.get(number.checked_sub(self.dropped_lines + 1)?).map(String::as_str)
            }
            Err(_) => self.lines.iter().rev().find(|line| line.starts_with(event)).map(|l| &**l),
        }
    }
}

/// Bytes of the single-quoted text that begins here, with its quotes; all that is left if it does not
/// end. Only in `$'…'` a backslash quotes the next character.
fn single_quoted_len(text: &str, backslashes: bool) -> usize {
    let mut escaped = false;
    let end = text[1..].find(|c| {
        let ends = c == '\'' && !escaped;
        escaped = backslashes && c == '\\' && !escaped;
        ends
    });
    end.map_or(text.len(), |end| end + 2)
}

/// The event that begins here, with its `!`.
fn parse_event(text: &str, first: bool) -> Option<&str> {
    let rest = &text[1..];
    if rest.starts_with('!') {
        return Some(&text[..2]);
    }
    let digits = rest.strip_prefix('-').unwrap_or(rest);
    let count = digits.bytes().take_while(u8::is_ascii_digit).count();
    if count > 0 {
        return Some(&text[..1 + rest.len() - digits.len() + count]);
    }
    let word = rest.find(|c: char| !(c.is_ascii_alphanumeric() || "-_".contains(c)));
    let word = &rest[..word.unwrap_or(rest.len())];
    let named = first && word.starts_with(|c: char| c.is_ascii_alphabetic());
    named.then(|| &text[..1 + word.len()])
}
