//! Running a script over lines.

use std::collections::VecDeque;
use std::rc::Rc;

use posix::{Exit, Process, Reader, limits};
use regex_lite::Regex;

use super::script::{Action, Address, Command, RangeEnd, Substitution};

/// The lines of one or more concatenated inputs, each with whether it had a terminator.
pub(super) struct Input {
    readers: VecDeque<Reader>,
    terminator: u8,
    ahead: Option<(String, bool)>,
}

impl Input {
    pub(super) fn new(readers: impl IntoIterator<Item = Reader>, zeros: bool) -> Input {
        let terminator = if zeros { 0 } else { b'\n' };
        Input { readers: readers.into_iter().collect(), terminator, ahead: None }
    }

    /// The next line. It counts as terminated if another line follows.
    async fn next(&mut self) -> Option<(String, bool)> {
        self.is_empty().await;
        let (line, is_ended) = self.ahead.take()?;
        Some((line, is_ended || !self.is_empty().await))
    }

    /// Reads one line ahead, and returns whether there is none.
    async fn is_empty(&mut self) -> bool {
        while self.ahead.is_none()
            && let Some(reader) = self.readers.front_mut()
        {
            match reader.read_until(self.terminator).await {
                Some((line, is_ended)) => {
                    self.ahead = Some((posix::encode_lossless(&line), is_ended))
                }
                None => drop(self.readers.pop_front()),
            }
        }
        self.ahead.is_none()
    }
}

/// The state of a command's address range.
#[derive(Clone, Copy, PartialEq, Eq)]
enum RangeState {
    Closed,
    Open,
    /// It ends with this line.
    Until(u64),
}

pub(super) struct Sed<'a> {
    process: &'a Process,
    commands: Vec<Command>,
    ranges: Vec<RangeState>,
    quiet: bool,
    terminator: char,
    hold: String,
    /// Number of the present line.
    line_number: u64,
    pattern: String,
    /// Whether the line had a terminator. Only a file's last line can lack one.
    is_terminated: bool,
    hold_is_terminated: bool,
    out: Vec<u8>,
    /// The last output had no terminator, so one must precede any further output.
    needs_terminator: bool,
    /// Output queued for the end of the cycle: texts of `a` and files of `r`.
    append_queue: Vec<Result<String, String>>,
    last_regex: Option<Rc<Regex>>,
    /// Files that `w` has already opened.
    written: Vec<String>,
}

/// The control flow after a command.
enum Flow {
    Command(usize),
    /// Start the next cycle, printing this line if true.
    NextCycle(bool),
    /// The same script again, without reading a line.
    Restart,
    Quit(i32, bool),
    /// A command needed another line at the end of the input.
    EndOfInput,
}

impl<'a> Sed<'a> {
    pub(super) fn new(
        process: &'a Process,
        commands: Vec<Command>,
        quiet: bool,
        zeros: bool,
    ) -> Sed<'a> {
        Sed {
            process,
            ranges: vec![RangeState::Closed; commands.len()],
            commands,
            quiet,
            terminator: if zeros { '\0' } else { '\n' },
            hold: String::new(),
            line_number: 0,
            pattern: String::new(),
            is_terminated: true,
            hold_is_terminated: true,
            out: Vec::new(),
            needs_terminator: false,
            append_queue: Vec::new(),
            last_regex: None,
            written: Vec::new(),
        }
    }

    /// Takes the output for one file.
    pub(super) fn take_output(&mut self) -> Vec<u8> {
        self.needs_terminator = false;
        std::mem::take(&mut self.out)
    }

    pub(super) async fn flush(&mut self) -> Result<(), Exit> {
        let out = std::mem::take(&mut self.out);
        self.process.print(out).await
    }

    /// Runs the script on each line. Returns the exit status if it quits.
    pub(super) async fn process_input(
        &mut self,
        mut lines: Input,
        flushes: bool,
    ) -> Result<Option<i32>, Exit> {
        let mut keeps_pattern = false;
        loop {
            if !std::mem::take(&mut keeps_pattern) {
                let Some((line, is_ended)) = lines.next().await else { return Ok(None) };
                (self.pattern, self.is_terminated) = (line, is_ended);
                self.line_number += 1;
            }
            self.process.kernel.charge_step().await;
            let next = match self.run_script(&mut lines).await {
                Ok(next) => next,
                Err(error) => {
                    // With `-i`, the file stays as it was.
                    if flushes {
                        self.flush().await?;
                    }
                    return Err(Exit(self.process.fail(1, error).await?));
                }
            };
            let is_over = matches!(next, Flow::EndOfInput);
            let (prints, quits) = match next {
                Flow::NextCycle(prints) => (prints, None),
                Flow::Quit(status, prints) => (prints, Some(status)),
                Flow::EndOfInput => (true, Some(0)),
                Flow::Restart => {
                    keeps_pattern = true;
                    (false, None)
                }
                Flow::Command(_) => (true, None),
            };
            if prints && !self.quiet {
                self.print_pattern_space();
            }
            if quits.is_some() && !is_over {
                // `q` adds the terminator to the last line even if the input lacked it.
                self.write_output(b"");
            }
            self.flush_append_queue();
            if flushes {
                self.flush().await?;
            }
            if quits.is_some() {
                return Ok(quits);
            }
        }
    }

    fn print_pattern_space(&mut self) {
        self.write_output(&posix::decode_lossless(&self.pattern));
        if self.is_terminated {
            self.out.push(self.terminator as u8)
        } else {
            self.needs_terminator = true;
        }
    }

    fn write_output(&mut self, bytes: &[u8]) {
        if std::mem::take(&mut self.needs_terminator) {
            self.out.push(b'\n');
        }
        self.out.extend_from_slice(bytes);
    }

    fn flush_append_queue(&mut self) {
        for text in std::mem::take(&mut self.append_queue) {
            match text {
                Ok(text) => self.write_output(&posix::decode_lossless(&text)),
                // A file that is not there adds nothing.
                Err(name) => {
                    let bytes = self.process.files().read(&self.process.absolute_path(name));
                    self.write_output(&bytes.unwrap_or_default());
                }
            }
        }
    }

    async fn run_script(&mut self, lines: &mut Input) -> Result<Flow, String> {
        let mut at = 0;
        let mut steps = 0;
        let mut replaced = false;
        while at < self.commands.len() {
            steps += 1;
            limits::SED_STEPS.check(steps)?;
            limits::STRING.check(self.pattern.len().max(self.hold.len()))?;
            limits::INPUT.check(self.out.len())?;
            // Waiting for the next line would delay the output, so only `$` does it.
            let is_last = self.commands[at].needs_last_line() && lines.is_empty().await;
            if !self.selects_line(at, is_last)? {
                at = match self.commands[at].action {
                    Action::Group(end) => end + 1,
                    _ => at + 1,
                };
                continue;
            }
            match self.run_command(at, lines, &mut replaced).await? {
                Flow::Command(next) => at = next,
                next => return Ok(next),
            }
        }
        Ok(Flow::NextCycle(true))
    }

    fn resolve_regex(&mut self, regex: Option<Rc<Regex>>) -> Result<Rc<Regex>, String> {
        if regex.is_some() {
            self.last_regex = regex;
        }
        self.last_regex.clone().ok_or("no previous regular expression".into())
    }

    fn matches_address(&mut self, at: usize, end: bool, is_last: bool) -> Result<bool, String> {
        let command = &self.commands[at];
        let address = match (&command.from, &command.to, end) {
            (Some(from), _, false) => from,
            (_, Some(RangeEnd::Address(to)), true) => to,
            _ => return Ok(true),
        };
        Ok(match address {
            Address::Line(line) => self.line_number == *line,
            Address::Step(first, 0) => self.line_number == *first,
            Address::Step(first, step) => {
                self.line_number >= *first && (self.line_number - first).is_multiple_of(*step)
            }
            Address::Last => is_last,
            Address::Regex(regex) => {
                let regex = regex.clone();
                self.resolve_regex(regex)?.is_match(&self.pattern)
            }
        })
    }

    fn selects_line(&mut self, at: usize, is_last: bool) -> Result<bool, String> {
        let number = self.line_number;
        let holds = if self.commands[at].to.is_none() {
            self.matches_address(at, false, is_last)?
        } else {
            match self.ranges[at] {
                RangeState::Closed => {
                    // `0,/x/` is open before the first line.
                    let zero = matches!(self.commands[at].from, Some(Address::Line(0)));
                    if zero && number == 1 {
                        self.ranges[at] = if self.matches_address(at, true, is_last)? {
                            RangeState::Until(1)
                        } else {
                            RangeState::Open
                        };
                        true
                    } else if self.matches_address(at, false, is_last)? {
                        self.ranges[at] = match &self.commands[at].to {
                            Some(RangeEnd::Address(Address::Line(line))) if *line <= number => {
                                RangeState::Closed
                            }
                            Some(RangeEnd::Address(Address::Line(line))) => {
                                RangeState::Until(*line)
                            }
                            Some(RangeEnd::Relative(count)) => {
                                RangeState::Until(number.saturating_add(*count))
                            }
                            Some(RangeEnd::Multiple(0)) => RangeState::Closed,
                            Some(RangeEnd::Multiple(count)) => {
                                RangeState::Until(number.div_ceil(*count) * count)
                            }
                            _ => RangeState::Open,
                        };
                        if self.ranges[at] == RangeState::Until(number) {
                            self.ranges[at] = RangeState::Closed;
                        }
                        true
                    } else {
                        false
                    }
                }
                RangeState::Until(line) => {
                    if number >= line {
                        self.ranges[at] = RangeState::Closed;
                    }
                    // If a branch skipped the range's last line, the range has ended.
                    number <= line
                }
                RangeState::Open => {
                    if self.matches_address(at, true, is_last)? {
                        self.ranges[at] = RangeState::Closed;
                    }
                    true
                }
            }
        };
        Ok(holds != self.commands[at].negated)
    }

    async fn run_command(
        &mut self,
        at: usize,
        lines: &mut Input,
        replaced: &mut bool,
    ) -> Result<Flow, String> {
        let next = Flow::Command(at + 1);
        // Take the action out temporarily, so that `self` can be borrowed mutably.
        let action = std::mem::replace(&mut self.commands[at].action, Action::End);
        let result = self.run_action(&action, at, lines, replaced).await;
        self.commands[at].action = action;
        Ok(result?.unwrap_or(next))
    }

    /// Executes an action. `None` continues with the next command.
    async fn run_action(
        &mut self,
        action: &Action,
        at: usize,
        lines: &mut Input,
        replaced: &mut bool,
    ) -> Result<Option<Flow>, String> {
        let first_line = |text: &str| text.split('\n').next().unwrap_or_default().to_string();
        match action {
            Action::Group(_) | Action::End | Action::Label => {}
            Action::Append(text) => {
                limits::INPUT.check(self.append_queue.len() * text.len())?;
                self.append_queue.push(Ok(text.clone()));
            }
            Action::Insert(text) => self.write_output(&posix::decode_lossless(text)),
            Action::Change(text) => {
                // A range is replaced by one text, at its end.
                if self.ranges[at] == RangeState::Closed {
                    self.write_output(&posix::decode_lossless(text));
                }
                return Ok(Some(Flow::NextCycle(false)));
            }
            Action::Delete => return Ok(Some(Flow::NextCycle(false))),
            Action::DeleteFirst => match self.pattern.split_once('\n') {
                Some((_, rest)) => {
                    self.pattern = rest.to_string();
                    return Ok(Some(Flow::Restart));
                }
                None => return Ok(Some(Flow::NextCycle(false))),
            },
            Action::Print => self.print_pattern_space(),
            Action::PrintFirst => {
                let line = first_line(&self.pattern);
                if line.len() == self.pattern.len() {
                    self.print_pattern_space();
                } else {
                    self.write_output(&posix::decode_lossless(&(line + "\n")));
                }
            }
            Action::PrintEscaped => {
                let shown = escape_nonprinting(&posix::decode_lossless(&self.pattern));
                self.write_output(shown.as_bytes());
            }
            Action::Next => {
                if lines.is_empty().await {
                    return Ok(Some(Flow::EndOfInput));
                }
                if !self.quiet {
                    self.print_pattern_space();
                }
                self.flush_append_queue();
                if let Some((line, is_ended)) = lines.next().await {
                    (self.pattern, self.is_terminated) = (line, is_ended);
                    self.line_number += 1;
                }
            }
            Action::AppendNext => {
                let Some((line, is_ended)) = lines.next().await else {
                    return Ok(Some(Flow::EndOfInput));
                };
                self.flush_append_queue();
                self.pattern.extend(["\n", &line]);
                self.is_terminated = is_ended;
                self.line_number += 1;
            }
            Action::Quit(status, prints) => return Ok(Some(Flow::Quit(*status, *prints))),
            Action::LineNumber => self.write_output(format!("{}\n", self.line_number).as_bytes()),
            Action::HoldToPattern => {
                (self.pattern, self.is_terminated) = (self.hold.clone(), self.hold_is_terminated);
            }
            Action::AppendHoldToPattern => {
                self.pattern = format!("{}\n{}", self.pattern, self.hold);
                self.is_terminated = self.hold_is_terminated;
            }
            Action::PatternToHold => {
                (self.hold, self.hold_is_terminated) = (self.pattern.clone(), self.is_terminated);
            }
            Action::AppendPatternToHold => {
                self.hold.extend(["\n", &self.pattern]);
                self.hold_is_terminated = self.is_terminated;
            }
            Action::Exchange => {
                std::mem::swap(&mut self.hold, &mut self.pattern);
                std::mem::swap(&mut self.hold_is_terminated, &mut self.is_terminated);
            }
            Action::Zap => self.pattern.clear(),
            Action::Read(name) => self.append_queue.push(Err(name.clone())),
            Action::Write(name) => self.write_file(name)?,
            Action::Branch(to) => return Ok(Some(Flow::Command(*to))),
            Action::BranchIf(to) => {
                if std::mem::take(replaced) {
                    return Ok(Some(Flow::Command(*to)));
                }
            }
            Action::BranchUnless(to) => {
                if !std::mem::take(replaced) {
                    return Ok(Some(Flow::Command(*to)));
                }
            }
            Action::Substitute(replace) => *replaced |= self.run_substitution(replace)?,
            Action::Translate(from, to) => {
                let change = |c| from.iter().position(|other| *other == c).map_or(c, |at| to[at]);
                self.pattern = self.pattern.chars().map(change).collect();
            }
        }
        Ok(None)
    }

    fn run_substitution(&mut self, replace: &Substitution) -> Result<bool, String> {
        let regex = self.resolve_regex(replace.regex.clone())?;
        let (text, changed) =
            substitute(&regex, &self.pattern, &replace.replacement, replace.global, replace.nth);
        if changed {
            limits::STRING.check(text.len())?;
            self.pattern = text;
            if replace.print {
                self.print_pattern_space();
            }
            if let Some(name) = &replace.file {
                self.write_file(name)?;
            }
        }
        Ok(changed)
    }

    fn write_file(&mut self, name: &str) -> Result<(), String> {
        let mut line = posix::decode_lossless(&self.pattern);
        line.extend(self.is_terminated.then_some(b'\n'));
        if name == "/dev/stdout" {
            self.write_output(&line);
            return Ok(());
        }
        let files = self.process.files();
        let path = self.process.absolute_path(name);
        let mut bytes = if self.written.iter().any(|known| known == name) {
            files.read(&path).unwrap_or_default()
        } else {
            Vec::new()
        };
        if bytes.is_empty() {
            self.written.push(name.to_string());
        }
        bytes.extend(line);
        files
            .write(&path, &bytes, self.process.user)
            .map_err(|error| format!("couldn't open file {name}: {error}"))
    }
}

/// `l`: escapes non-printing characters and wraps at 70 columns.
fn escape_nonprinting(bytes: &[u8]) -> String {
    let mut out = String::new();
    let mut width = 0;
    for byte in bytes {
        let text = match byte {
            b'\\' => "\\\\".into(),
            7 => "\\a".into(),
            8 => "\\b".into(),
            12 => "\\f".into(),
            b'\n' => "\\n".into(),
            b'\r' => "\\r".into(),
            b'\t' => "\\t".into(),
            11 => "\\v".into(),
            32..=126 => char::from(*byte).to_string(),
            byte => format!("\\{byte:03o}"),
        };
        if width + text.len() > 69 {
            out.push_str("\\\n");
            width = 0;
        }
        width += text.len();
        out.push_str(&text);
    }
    out + "$\n"
}

/// How letters of a replacement change case.
#[derive(Clone, Copy)]
enum Case {
    Same,
    Upper,
    Lower,
}

/// The text with the `nth` match (and with `all`, the later ones) replaced, and whether one was.
pub(crate) fn substitute(
    regex: &Regex,
    text: &str,
    with: &str,
    all: bool,
    nth: usize,
) -> (String, bool) {
    let mut out = String::new();
    let mut at = 0;
    let mut any = false;
    for (count, captures) in regex.captures_iter(text).enumerate() {
        let Some(whole) = captures.get(0) else { continue };
        if count + 1 < nth {
            continue;
        }
        out.push_str(&text[at..whole.start()]);
        let mut case = Case::Same;
        let mut once = None;
        let push = |out: &mut String, text: &str, case: Case, once: &mut Option<Case>| {
            for c in text.chars() {
                match once.take().unwrap_or(case) {
                    Case::Same => out.push(c),
                    Case::Upper => out.extend(c.to_uppercase()),
                    Case::Lower => out.extend(c.to_lowercase()),
                }
            }
        };
        let mut chars = with.chars();
        while let Some(c) = chars.next() {
            match c {
                '&' => push(&mut out, whole.as_str(), case, &mut once),
                '\\' => match chars.next() {
                    Some('n') => out.push('\n'),
                    Some('t') => out.push('\t'),
                    Some('U') => case = Case::Upper,
                    Some('L') => case = Case::Lower,
                    Some('E') => case = Case::Same,
                    Some('u') => once = Some(Case::Upper),
                    Some('l') => once = Some(Case::Lower),
                    Some(digit @ '0'..='9') => {
                        let group = digit.to_digit(10).unwrap_or(0) as usize;
                        let group = captures.get(group).map_or("", |group| group.as_str());
                        push(&mut out, group, case, &mut once);
                    }
                    Some(other) => push(&mut out, &other.to_string(), case, &mut once),
                    None => out.push('\\'),
                },
                c => push(&mut out, &c.to_string(), case, &mut once),
            }
        }
        at = whole.end();
        any = true;
        // The caller reports the limit.
        if !all || out.len() > limits::STRING.max {
            break;
        }
    }
    out.push_str(&text[at..]);
    (out, any)
}
