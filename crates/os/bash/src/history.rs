//! Command history and its expansion: the events `!!`, `!n`, `!-n` and, at the start of a line,
//! `!word`; word designators such as `!$` and `!!:2`; and `^old^new`.
//!
//! In other events `!` is plain text, and so is `^old` without a second `^`. Modifiers are refused.

use std::collections::VecDeque;

use host_query::history_words;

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

    /// Expands history events in a line; `None` if it has none. The error is bash's message.
    ///
    /// As in bash 5.2, single quotes (`'…'` and `$'…'`) and backslashes prevent expansion, but
    /// double quotes do not.
    pub(crate) fn expand(&self, line: &str) -> Result<Option<String>, String> {
        if let Some((old, rest)) = line.strip_prefix('^').and_then(|it| it.split_once('^')) {
            let (new, tail) = rest.split_once('^').unwrap_or((rest, ""));
            let previous = self.find("!").ok_or("!!: event not found")?;
            if old.is_empty() || !previous.contains(old) {
                return Err(format!(":s{}: substitution failed", &line[..line.len() - tail.len()]));
            }
            return Ok(Some(previous.replacen(old, &new.replace('&', old), 1) + tail));
        }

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
                '#' if !double && (out.is_empty() || out.ends_with([' ', '\t', ';'])) => rest.len(),
                '!' if !is_shell_syntax(&out, rest) => {
                    if let Some(event) = parse_event(rest, out.trim().is_empty()) {
                        let command = self.find(&event[1..]);
                        let command = command.ok_or_else(|| format!("{event}: event not found"))?;
                        rest = &rest[event.len()..];
                        out.push_str(&select_words(command, &mut rest)?);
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
        if matches!(event, "!" | "") {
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

/// Whether the `!` between these texts is that of `$!`, `${!name}` or `[!a-z]`.
fn is_shell_syntax(before: &str, after: &str) -> bool {
    before.ends_with('$')
        || (before.ends_with("${") && after.contains('}'))
        || (before.ends_with('[') && after.contains(']'))
}

/// Takes a word designator, such as `$` or `:2-3`, from the start of `text`, and returns those words
/// of the command. Without one, returns the whole command.
fn select_words(command: &str, text: &mut &str) -> Result<String, String> {
    let words = history_words(command);
    let last = words.len().saturating_sub(1);
    let take_index = |rest: &mut &str| {
        let digits = rest.bytes().take_while(u8::is_ascii_digit).count();
        let (index, length) = match rest.chars().next()? {
            '^' => (1, 1),
            '$' => (last, 1),
            _ => (rest[..digits].parse().ok()?, digits),
        };
        *rest = &rest[length..];
        Some(index)
    };
    let take = |rest: &mut &str, sign| rest.strip_prefix(sign).map(|after| *rest = after).is_some();

    let mut rest = *text;
    let can_begin = take(&mut rest, ':') || rest.starts_with(['^', '$', '*']);
    let is_last = rest.starts_with('$');
    let selected = if can_begin && take(&mut rest, '*') {
        words.get(1..)
    } else if can_begin && let Some(first) = take_index(&mut rest) {
        let end = match () {
            () if !is_last && take(&mut rest, '*') => last + 1,
            () if !is_last && take(&mut rest, '-') => {
                take_index(&mut rest).map_or(last, |it| it.saturating_add(1))
            }
            () => first.saturating_add(1),
        };
        words.get(first..end).filter(|_| first <= last)
    } else {
        rest = text;
        Some(&[command][..])
    };
    let designator = &text[..text.len() - rest.len()];
    let selected = selected.ok_or_else(|| format!("{designator}: bad word specifier"))?.join(" ");

    if let Some(after) = rest.strip_prefix(':') {
        return Err(match after.chars().next() {
            Some(letter) if "aeGghpqrstx&-".contains(letter) => {
                format!(":{letter}: not in this lab")
            }
            other => format!("{}: unrecognized history modifier", String::from_iter(other)),
        });
    }
    *text = rest;
    Ok(selected)
}

/// The event that begins here, with its `!`. Before a word designator, that alone is the previous
/// command.
fn parse_event(text: &str, first: bool) -> Option<&str> {
    let rest = &text[1..];
    if rest.starts_with('!') {
        return Some(&text[..2]);
    }
    if rest.starts_with(['$', '^', '*', ':']) {
        return Some("!");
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
