//! `:substitute`, with its flags and the special characters of its replacement.

use super::ex::{ExCommand, split_at_delimiter, split_pattern, trailing_characters_error};
use super::operator::change_case;
use super::{BEEP, Outcome, Vim, unsupported_error};
use crate::buffer::{Line, Pos};
use crate::regex::Match;
use crate::{Key, format_count};

/// One match and its replacement, in the coordinates of the original text.
struct Edit {
    start: Pos,
    end: usize,
    text: Line,
}

/// A substitution with the `c` flag that waits for an answer.
pub(super) struct PendingSubstitution {
    pub(super) replacement: String,
    /// The remaining edits, last first.
    edits: Vec<Edit>,
    /// The end of the last replacement, before and after it was made.
    moved: (Pos, Pos),
    /// The original line of each replacement made.
    lines: Vec<usize>,
}

impl PendingSubstitution {
    /// The current place of the next match.
    pub(super) fn next_match(&self) -> Option<(Pos, Pos)> {
        let Edit { start, end, .. } = self.edits.last()?;
        let (old, new) = self.moved;
        let line = start.line - old.line + new.line;
        let col = |col| if start.line == old.line { col - old.col + new.col } else { col };
        Some((Pos::new(line, col(start.col)), Pos::new(line, col(*end))))
    }
}

/// Expands `&`, `\1`, `\r`, `\u` and the like. A line break is `\n` in the result.
fn expand_replacement(replacement: &str, found: &Match, line: &[char]) -> Line {
    let mut text = Line::new();
    let mut chars = replacement.chars();
    let mut next_case = None;
    let mut case = None;
    while let Some(c) = chars.next() {
        let part = match (c, if c == '\\' { chars.next() } else { None }) {
            ('&', _) => found.group(0, line),
            (_, Some(digit @ '0'..='9')) => found.group(digit as usize - '0' as usize, line),
            (_, Some('r')) => &['\n'],
            (_, Some('t')) => &['\t'],
            (_, Some(c @ ('u' | 'l' | 'U' | 'L' | 'e' | 'E'))) => {
                let kind = if c.eq_ignore_ascii_case(&'u') { 'U' } else { 'u' };
                match c {
                    'u' | 'l' => next_case = Some(kind),
                    'U' | 'L' => case = Some(kind),
                    _ => case = None,
                }
                &[]
            }
            (c, escaped) => &[escaped.unwrap_or(c)],
        };
        text.extend(
            part.iter().map(|c| next_case.take().or(case).map_or(*c, |kind| change_case(*c, kind))),
        );
    }
    text
}

/// Replaces each unescaped `~` by the previous replacement, and rejects missing features.
fn expand_tilde(typed: &str, previous: &str) -> Outcome<String> {
    let mut text = String::new();
    let mut chars = typed.chars();
    while let Some(c) = chars.next() {
        match (c, if c == '\\' { chars.next() } else { None }) {
            ('~', _) => text += previous,
            (_, Some('n')) => {
                return Err(unsupported_error("\\n in a replacement (\\r breaks the line)"));
            }
            (_, Some('=')) if text.is_empty() => {
                return Err(unsupported_error("\\= in a replacement"));
            }
            (c, escaped) => text.extend([c].into_iter().chain(escaped)),
        }
    }
    Ok(text)
}

fn split_at_newlines(text: &[char]) -> Vec<Line> {
    text.split(|c| *c == '\n').map(<[char]>::to_vec).collect()
}

impl Vim {
    /// Returns the commands after a `|`.
    pub(super) fn substitute(&mut self, ex: &ExCommand) -> Outcome<String> {
        let mut chars = ex.argument.chars();
        let is_delimiter =
            |c: &char| ex.name != "&" && !c.is_alphanumeric() && !"\\\"|&".contains(*c);
        let previous = self.last_replacement.clone();
        let (pattern, replacement, flags) = match chars.next().filter(is_delimiter) {
            Some(delimiter) => {
                let (pattern, rest) = split_pattern(chars.as_str(), delimiter);
                let (typed, flags) = split_at_delimiter(&rest.unwrap_or_default(), delimiter);
                (
                    pattern,
                    expand_tilde(&typed, &previous.unwrap_or_default().1)?,
                    flags.unwrap_or_default(),
                )
            }
            None => {
                let (pattern, replacement) =
                    previous.ok_or("E35: No previous regular expression")?;
                (pattern, replacement, ex.argument.clone())
            }
        };
        let (flags, rest) = flags.split_once('|').unwrap_or((&flags, ""));
        if let Some(at) = flags.find(|c| !"gciIen ".contains(c)) {
            let is_known =
                flags[at..].starts_with(|c: char| c.is_ascii_digit() || "&lpr#".contains(c));
            return Err(if is_known {
                unsupported_error(format!("Flag {}", &flags[at..]))
            } else {
                trailing_characters_error(&flags[at..])
            });
        }
        let mut regex = self.set_search_pattern(&pattern)?;
        if let Some(flag) = flags.chars().rfind(|c| "iI".contains(*c)) {
            regex = crate::regex::Regex::new(&self.search.pattern, flag == 'i')?;
        }
        self.last_replacement = Some((self.search.pattern.clone(), replacement.clone()));
        let (first, last) = self.line_range(ex, false);
        let mut edits = Vec::new();
        let mut growth = 0;
        let per_line = if flags.matches('g').count() % 2 == 1 { usize::MAX } else { 1 };
        for line in first..=last {
            let text = self.window.buffer.line(line);
            for found in regex.find_all(text).iter().take(per_line) {
                let text = expand_replacement(&replacement, found, text);
                growth += text.len();
                self.check_capacity(growth)?;
                edits.push(Edit { start: Pos::new(line, found.start), end: found.end, text });
            }
        }
        regex.check_step_limit()?;
        if edits.is_empty() {
            if !flags.contains('e') && self.global.is_none() {
                return Err(self.not_found_error(&regex));
            }
        } else if flags.contains('n') {
            let lines = edits.chunk_by(|a, b| a.start.line == b.start.line).count();
            let noun = if edits.len() == 1 { "match" } else { "matches" };
            self.show_message(format!("{} {noun} on {}", edits.len(), format_count(lines, "line")));
        } else if flags.contains('c') {
            if self.global.is_some() || !rest.is_empty() {
                return Err(unsupported_error("The c flag together with other commands"));
            }
            self.set_cursor(edits[0].start);
            edits.reverse();
            self.pending_substitution = Some(PendingSubstitution {
                replacement,
                edits,
                moved: Default::default(),
                lines: Vec::new(),
            });
        } else {
            self.apply_edits(&edits);
        }
        Ok(rest.into())
    }

    fn apply_edits(&mut self, edits: &[Edit]) {
        let mut added = 0;
        let mut changed = 0;
        let mut last = 0;
        for in_line in edits.chunk_by(|a, b| a.start.line == b.start.line) {
            let line = in_line[0].start.line + added;
            let old = self.window.buffer.line(line);
            let mut new = Line::new();
            let mut col = 0;
            for edit in in_line {
                new.extend(old[col..edit.start.col].iter().chain(&edit.text));
                col = edit.end;
            }
            new.extend(&old[col..]);
            let new = split_at_newlines(&new);
            (added, changed, last) = (added + new.len() - 1, changed + 1, line + new.len() - 1);
            self.window.buffer.undo_cursor = Pos::new(line, 0);
            self.window.buffer.splice(line, 1, new);
        }
        self.go_to_line(last);
        match &mut self.global {
            Some((count, lines)) => (*count, *lines) = (*count + edits.len(), *lines + changed),
            None => self.report_substitutions(edits.len(), changed),
        }
    }

    pub(super) fn report_substitutions(&mut self, count: usize, lines: usize) {
        if count > 2 {
            self.show_message(format!("{count} substitutions on {}", format_count(lines, "line")));
        }
    }

    pub(super) fn handle_confirm_key(&mut self, key: Key) -> Outcome {
        let answer = match key {
            Key::Char(c @ ('y' | 'n' | 'a' | 'q' | 'l')) => c,
            Key::Esc | Key::Ctrl('c') => 'q',
            _ => return Ok(()),
        };
        let mut state = self.pending_substitution.take().ok_or(BEEP)?;
        while let Some(((start, end), edit)) = state.next_match().zip(state.edits.pop()) {
            if "yal".contains(answer) {
                let after = self.window.buffer.replace(start, end, split_at_newlines(&edit.text));
                state.moved = (Pos::new(edit.start.line, edit.end), after);
                state.lines.push(edit.start.line);
                self.set_cursor(if answer == 'a' {
                    self.first_non_blank(after.line)
                } else {
                    Pos::new(after.line, 0)
                });
            }
            if answer != 'a' {
                break;
            }
        }
        match state.next_match().filter(|_| "yn".contains(answer)) {
            Some((start, _)) => {
                self.set_cursor(start);
                self.pending_substitution = Some(state);
            }
            None => self.report_substitutions(
                state.lines.len(),
                state.lines.chunk_by(|a, b| a == b).count(),
            ),
        }
        Ok(())
    }
}
