//! Ex commands: ranges, command names, and the commands that work on lines.

use super::operator::Region;
use super::{BEEP, Outcome, RegionShape, Register, Vim, unsupported_error};
use crate::Key;
use crate::buffer::{Pos, char_count, is_blank};
use crate::syntax::Syntax;

/// Each command, with the part that may be left out in brackets, as in vim's help.
const COMMANDS: &str = "s[ubstitute] g[lobal] v[global] norm[al] d[elete] y[ank] m[ove] t co[py] \
    j[oin] pu[t] u[ndo] red[o] ret[ab] noh[lsearch] se[t] setl[ocal] sy[ntax] filet[ype] w[rite] wq \
    x[it] exi[t] up[date] wa[ll] wqa[ll] xa[ll] q[uit] qa[ll] quita[ll] cq[uit] e[dit] r[ead] f[ile]";

/// Commands that vim has and the lab does not.
const UNSUPPORTED: &str = "a[ppend] ab[breviate] ar[gs] au[tocmd] b[uffer] bd[elete] bn[ext] bp[revious] \
    buffers c[hange] cal[l] cd ce[nter] clo[se] colo[rscheme] di[splay] diffs[plit] ea[rlier] ec[ho] \
    ene[w] exe[cute] files fin[d] h[elp] hi[ghlight] his[tory] i[nsert] im[ap] ino[remap] ju[mps] k \
    l[ist] lat[er] le[ft] let ls ma[rk] map marks mes[sages] n[ext] new nm[ap] nn[oremap] no[remap] \
    nu[mber] o[pen] on[ly] p[rint] prev[ious] pw[d] reg[isters] ri[ght] sav[eas] sh[ell] sil[ent] \
    so[urce] sor[t] sp[lit] st[op] sus[pend] tabe[dit] tabnew ter[minal] ve[rsion] vi[sual] vie[w] \
    vs[plit] wn[ext] z";

/// The full name of a command in a table.
fn full_name(table: &str, typed: &str) -> Option<String> {
    table.split_whitespace().find_map(|entry| {
        let short = entry.split('[').next()?;
        let full = entry.replace(['[', ']'], "");
        (typed.starts_with(short) && full.starts_with(typed)).then_some(full)
    })
}

/// The text up to an unescaped delimiter, and the text after it if there is one.
pub(super) fn split_at_delimiter(text: &str, delimiter: char) -> (String, Option<String>) {
    let mut part = String::new();
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        match c {
            _ if c == delimiter => return (part, Some(chars.collect())),
            '\\' => match chars.next() {
                Some(next) if next == delimiter && !".*[~$^&".contains(next) => part.push(next),
                next => part.extend(['\\'].into_iter().chain(next)),
            },
            _ => part.push(c),
        }
    }
    (part, None)
}

/// Like [`split_at_delimiter`], but the delimiter may also appear in a set, as in `/[^/]*/`.
pub(super) fn split_pattern(text: &str, delimiter: char) -> (String, Option<String>) {
    let (mut pattern, mut rest) = split_at_delimiter(text, delimiter);
    let is_in_set = |pattern: &str| {
        let open = pattern.rfind('[').filter(|at| !pattern[..*at].ends_with('\\'));
        open.is_some_and(|at| !pattern[at..].contains(']'))
    };
    while let Some(more) = rest.take_if(|more| is_in_set(&pattern) && more.contains(']')) {
        let (part, after) = split_at_delimiter(&more, delimiter);
        (pattern, rest) = (format!("{pattern}{delimiter}{part}"), after);
    }
    (pattern, rest)
}

fn take_number(text: &mut String) -> Option<isize> {
    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    let number = text.drain(..digits).collect::<String>().parse::<u32>();
    (digits > 0).then(|| number.unwrap_or(u32::MAX).min(99_999_999) as isize)
}

fn take_char(text: &mut String, wanted: &str) -> Option<char> {
    text.drain(..text.len() - text.trim_start().len());
    text.starts_with(|c| wanted.contains(c)).then(|| text.remove(0))
}

pub(super) fn trailing_characters_error(text: &str) -> super::Failure {
    format!("E488: Trailing characters: {text}").into()
}

/// A parsed command line.
pub(super) struct ExCommand {
    pub(super) name: String,
    /// Line numbers from 1, if a range was given. 0 is before the first line.
    pub(super) range: Option<(usize, usize)>,
    pub(super) is_forced: bool,
    pub(super) argument: String,
}

impl Vim {
    /// Takes one address from the start of `text`. Line numbers start at 1.
    fn parse_address(&mut self, text: &mut String, current: usize) -> Outcome<Option<isize>> {
        let mut line = match take_char(text, ".$'/?") {
            Some('.') => Some(current as isize + 1),
            Some('$') => Some(self.window.buffer.last_line_index() as isize + 1),
            Some('\'') if text.is_empty() => return Err("E20: Mark not set".into()),
            Some('\'') => Some(self.mark_pos(text.remove(0))?.line as isize + 1),
            Some(kind) => {
                let (pattern, rest) = split_pattern(text, kind);
                *text = rest.unwrap_or_default();
                let regex = self.set_search_pattern(&pattern)?;
                let from = if kind == '/' {
                    self.window.buffer.line_end(current)
                } else {
                    Pos::new(current, 0)
                };
                let found = self
                    .find_match(&regex, from, kind == '?')
                    .ok_or_else(|| self.not_found_error(&regex))?;
                Some(found.0.line as isize + 1)
            }
            None => take_number(text),
        };
        while let Some(sign) = take_char(text, "+-") {
            let offset = take_number(text).unwrap_or(1) * if sign == '+' { 1 } else { -1 };
            line = Some(line.unwrap_or(current as isize + 1).saturating_add(offset));
        }
        Ok(line)
    }

    fn parse_range(&mut self, text: &mut String) -> Outcome<Option<(usize, usize)>> {
        if take_char(text, "%").is_some() {
            return Ok(Some((1, self.window.buffer.last_line_index() + 1)));
        }
        let mut current = self.window.cursor.line;
        let mut range = self.parse_address(text, current)?.map(|line| (line, line));
        while let Some(separator) = take_char(text, ",;") {
            let first = range.map_or(current as isize + 1, |(_, last)| last);
            if separator == ';' {
                current = (first.max(1) as usize - 1).min(self.window.buffer.last_line_index());
            }
            range =
                Some((first, self.parse_address(text, current)?.unwrap_or(current as isize + 1)));
        }
        match range {
            Some((first, last)) if first < 0 || last < 0 => Err("E16: Invalid range".into()),
            _ => Ok(range.map(|(first, last)| (first as usize, last as usize))),
        }
    }

    /// Runs a command line, which may have several commands separated by `|`.
    pub(super) fn run_ex_line(&mut self, line: &str) -> Outcome {
        let mut line = line.to_string();
        while !line.is_empty() {
            line = self.run_ex_command(&line)?;
            if self.effect.is_some() {
                self.file.remaining_commands = line;
                break;
            }
        }
        Ok(())
    }

    /// Runs the first command and returns the others.
    fn run_ex_command(&mut self, line: &str) -> Outcome<String> {
        let mut text = line.trim_start_matches([':', ' ', '\t']).to_string();
        let range = self.parse_range(&mut text)?;
        let typed: String = match take_char(&mut text, "<>=&!") {
            Some(c) => c.into(),
            None => {
                text.drain(..text.bytes().take_while(u8::is_ascii_alphabetic).count()).collect()
            }
        };
        let name = match full_name(COMMANDS, &typed) {
            Some(name) => name,
            None if typed.is_empty() && (text.is_empty() || text.starts_with(['|', '"'])) => typed,
            None if typed.starts_with(['<', '>', '=', '&']) => typed,
            None if typed == "!" || full_name(UNSUPPORTED, &typed).is_some() => {
                return Err(unsupported_error(format!(":{typed}")));
            }
            None => return Err(format!("E492: Not an editor command: {}", line.trim()).into()),
        };
        match range {
            _ if name.is_empty() => {}
            Some((first, last)) if first.max(last) > self.window.buffer.last_line_index() + 1 => {
                return Err("E16: Invalid range".into());
            }
            Some((first, last)) if first > last => return Err("E493: Backwards range given".into()),
            _ => {}
        }
        let is_forced = name != "substitute" && text.starts_with('!');
        let argument = text[usize::from(is_forced)..].trim_start().to_string();
        let mut ex = ExCommand { name, range, is_forced, argument };
        match ex.name.as_str() {
            "substitute" | "&" => return self.substitute(&ex),
            "global" | "vglobal" => return self.ex_global(&ex).map(|()| String::new()),
            "normal" => return self.ex_normal(&ex).map(|()| String::new()),
            _ => {}
        }
        let (argument, rest) = split_at_delimiter(&ex.argument, '|');
        ex.argument = argument.split('"').next().unwrap_or_default().trim().into();
        match ex.name.as_str() {
            "" => {
                if let Some((_, line)) = range {
                    self.window.buffer.set_mark('\'', self.window.cursor);
                    self.go_to_line(line.saturating_sub(1));
                }
            }
            "=" => self.show_message(
                range
                    .map_or(self.window.buffer.last_line_index() + 1, |(_, last)| last)
                    .to_string(),
            ),
            "undo" | "redo" if !ex.argument.is_empty() => {
                return Err(unsupported_error(":undo with a number"));
            }
            "undo" | "redo" => self.undo(ex.name == "redo", 1)?,
            "nohlsearch" => self.search.is_highlighted = false,
            "set" | "setlocal" => {
                ex.argument.split_whitespace().try_for_each(|item| self.set_option(item))?
            }
            "syntax" if ex.argument == "off" => self.window.syntax = Syntax::Off,
            "syntax" if ["on", "enable"].contains(&ex.argument.as_str()) => {
                self.window.syntax = Syntax::detect(&self.file.name, &self.window.buffer.text());
            }
            // File types are always detected.
            "filetype" if ex.argument.ends_with("on") => {}
            "syntax" | "filetype" => {
                return Err(unsupported_error(format!(":{} {}", ex.name, ex.argument)));
            }
            "delete" | "yank" | "join" | "<" | ">" | "put" => self.run_line_command(&ex)?,
            "move" | "copy" | "t" => self.move_or_copy(&ex)?,
            "retab" => self.retab(&ex)?,
            _ => self.run_file_command(&ex)?,
        }
        Ok(rest.unwrap_or_default())
    }

    /// The command's first and last line from 0. The default is the cursor's line, or all lines.
    pub(super) fn line_range(&self, ex: &ExCommand, defaults_to_all: bool) -> (usize, usize) {
        match ex.range {
            Some((first, last)) => (first.saturating_sub(1), last.saturating_sub(1)),
            None if defaults_to_all => (0, self.window.buffer.last_line_index()),
            None => (self.window.cursor.line, self.window.cursor.line),
        }
    }

    /// Commands that take a register and a count.
    fn run_line_command(&mut self, ex: &ExCommand) -> Outcome {
        let mut text = ex.argument.clone();
        let (mut first, mut last) = self.line_range(ex, false);
        let mut times = 1;
        while ex.name.len() == 1 && take_char(&mut text, &ex.name).is_some() {
            times += 1;
        }
        let takes_register = ["delete", "yank", "put"].contains(&ex.name.as_str());
        let has_register =
            takes_register && text.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_');
        let register = has_register.then(|| text.remove(0));
        text = text.trim().into();
        match take_number(&mut text) {
            _ if !text.is_empty() => return Err(trailing_characters_error(&text)),
            Some(0) => return Err("E939: Positive count required".into()),
            Some(count) => {
                (first, last) =
                    (last, (last + count as usize - 1).min(self.window.buffer.last_line_index()))
            }
            None => {}
        }
        let region = Region::new(Pos::new(first, 0), Pos::new(last, 0), RegionShape::Lines);
        if ex.name != "yank" {
            self.window.buffer.undo_cursor = self.first_non_blank(first);
        }
        match ex.name.as_str() {
            "delete" => self.delete(&region, register),
            "yank" => self.yank(&region, register),
            "join" => {
                self.join(
                    first,
                    last.max(first + 1).min(self.window.buffer.last_line_index()),
                    !ex.is_forced,
                );
                self.go_to_line(first);
            }
            "put" => {
                let lines = self.register(register)?.lines;
                let is_above = ex.is_forced || ex.range.is_some_and(|(_, last)| last == 0);
                self.insert_lines(last + usize::from(!is_above), lines)?;
            }
            sign => {
                self.shift(&region, sign == ">", times)?;
                self.go_to_line(last);
            }
        }
        Ok(())
    }

    /// Inserts lines before the line `at`, and moves to the last of them.
    pub(super) fn insert_lines(&mut self, at: usize, lines: Vec<Vec<char>>) -> Outcome {
        self.check_capacity(char_count(&lines))?;
        let count = lines.len();
        let last = self.window.buffer.last_line_index();
        self.put_at(Pos::new(at, 0), Register { lines, shape: RegionShape::Lines }, 1)?;
        self.go_to_line((at + count).saturating_sub(1));
        self.report_line_change(last);
        Ok(())
    }

    fn move_or_copy(&mut self, ex: &ExCommand) -> Outcome {
        let mut text = ex.argument.clone();
        let (first, last) = self.line_range(ex, false);
        let to = self
            .parse_address(&mut text, self.window.cursor.line)?
            .and_then(|to| usize::try_from(to).ok());
        let mut to = to
            .filter(|to| *to <= self.window.buffer.last_line_index() + 1)
            .ok_or("E16: Invalid range")?;
        if !text.is_empty() {
            return Err(trailing_characters_error(&text));
        }
        let lines = self.window.buffer.lines(first, last);
        if ex.name != "move" {
            return self.insert_lines(to, lines);
        }
        if (first + 1..=last).contains(&to) {
            return Err("E134: Cannot move a range of lines into itself".into());
        }
        let count = lines.len();
        if to != first && to != last + 1 {
            self.window.buffer.splice(to, 0, lines);
            self.window.buffer.splice(
                if to < first { first + count } else { first },
                count,
                Vec::new(),
            );
        }
        if to <= first {
            to += count;
        }
        self.go_to_line(to - 1);
        if count > 2 {
            self.show_message(format!("{count} lines moved"));
        }
        Ok(())
    }

    /// Rewrites each run of blanks that contains a tab, following `expandtab`.
    fn retab(&mut self, ex: &ExCommand) -> Outcome {
        if ex.is_forced || !ex.argument.is_empty() {
            return Err(unsupported_error(":retab with an argument"));
        }
        let (first, last) = self.line_range(ex, true);
        for line in first..=last {
            let mut col = 0;
            while let Some(tab) =
                self.window.buffer.line(line)[col..].iter().position(|c| *c == '\t')
            {
                self.count_replayed_key()?;
                let before = &self.window.buffer.line(line)[..col + tab];
                let start = before.iter().rposition(|c| !is_blank(*c)).map_or(0, |at| at + 1);
                col = self.resize_blanks(Pos::new(line, start), |width| width).col;
            }
        }
        self.window.cursor =
            self.window.pos_at_column(self.window.cursor.line, self.window.goal_column);
        Ok(())
    }

    fn ex_normal(&mut self, ex: &ExCommand) -> Outcome {
        let keys: Vec<Key> = ex.argument.chars().map(Key::Char).collect();
        if keys.is_empty() {
            return Err("E471: Argument required".into());
        }
        let (first, last) = self.line_range(ex, false);
        for line in first..=last {
            if ex.range.is_some() {
                self.set_cursor(Pos::new(line, 0));
            }
            let outcome = self.replay_keys(&keys);
            self.escape();
            // A failed motion ends the keys for this line only.
            outcome.or_else(|failure| if failure.0.is_some() { Err(failure) } else { Ok(()) })?;
        }
        Ok(())
    }

    fn ex_global(&mut self, ex: &ExCommand) -> Outcome {
        if self.global.is_some() {
            return Err("E147: Cannot do :global recursive with a range".into());
        }
        let mut chars = ex.argument.chars();
        let delimiter = chars.next().ok_or("E148: Regular expression missing from :global")?;
        if delimiter.is_alphanumeric() {
            return Err("E146: Regular expressions can't be delimited by letters".into());
        }
        let (pattern, command) = split_pattern(chars.as_str(), delimiter);
        let command = command.filter(|command| !command.trim().is_empty());
        let command = command.ok_or(unsupported_error(":global without a command"))?;
        let regex = self.set_search_pattern(&pattern)?;
        let (first, last) = self.line_range(ex, true);
        let is_inverted = ex.is_forced || ex.name == "vglobal";
        let is_chosen =
            |line: &usize| regex.find(self.window.buffer.line(*line), 0).is_some() != is_inverted;
        let lines: Vec<usize> = (first..=last).rev().filter(is_chosen).collect();
        regex.check_step_limit()?;
        if lines.is_empty() {
            let problem = if is_inverted { "found in every line" } else { "not found" };
            self.show_message(format!("Pattern {problem}: {}", self.search.pattern));
            return Err(BEEP);
        }
        let last_before = self.window.buffer.last_line_index();
        (self.window.buffer.pending_lines, self.global) = (lines, Some((0, 0)));
        let mut outcome = Ok(());
        while let Some(line) = self.window.buffer.pending_lines.pop() {
            self.set_cursor(Pos::new(line, 0));
            self.window.buffer.undo_cursor = self.window.cursor;
            outcome = self.count_replayed_key().and_then(|()| self.run_ex_line(&command));
            if outcome.is_err() || self.effect.is_some() {
                self.window.buffer.pending_lines.clear();
            }
        }
        self.report_line_change(last_before);
        if let Some((count @ 1.., lines)) = self.global.take() {
            self.go_to_line(self.window.cursor.line);
            self.report_substitutions(count, lines);
        }
        outcome
    }
}
