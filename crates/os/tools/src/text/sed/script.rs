//! The sed script parser. Errors are GNU sed's, with the character position.

use std::rc::Rc;

use posix::regex::{Dialect, compile, decode_escape, decode_escapes};
use regex_lite::Regex;

/// Selects the lines that a command applies to.
pub(super) enum Address {
    Line(u64),
    /// `first~step`.
    Step(u64, u64),
    Last,
    /// `None` reuses the last regex.
    Regex(Option<Rc<Regex>>),
}

/// Where a range of lines ends.
pub(super) enum RangeEnd {
    Address(Address),
    /// `+N`.
    Relative(u64),
    /// `~N`.
    Multiple(u64),
}

pub(super) struct Command {
    pub(super) from: Option<Address>,
    pub(super) to: Option<RangeEnd>,
    pub(super) negated: bool,
    pub(super) action: Action,
}

impl Command {
    /// Whether it has the address `$`.
    pub(super) fn needs_last_line(&self) -> bool {
        matches!(self.from, Some(Address::Last))
            || matches!(self.to, Some(RangeEnd::Address(Address::Last)))
    }
}

pub(super) struct Substitution {
    pub(super) regex: Option<Rc<Regex>>,
    pub(super) replacement: String,
    pub(super) global: bool,
    pub(super) nth: usize,
    pub(super) print: bool,
    pub(super) file: Option<String>,
}

pub(super) enum Action {
    /// `{`, with the index of the matching `}`.
    Group(usize),
    End,
    Label,
    Append(String),
    Insert(String),
    Change(String),
    Delete,
    DeleteFirst,
    Print,
    PrintFirst,
    /// `l`: print with non-printing characters escaped.
    PrintEscaped,
    Next,
    AppendNext,
    Quit(i32, bool),
    LineNumber,
    HoldToPattern,
    AppendHoldToPattern,
    PatternToHold,
    AppendPatternToHold,
    Exchange,
    Read(String),
    Write(String),
    Zap,
    /// Jumps to a command, or to the end if there is no label.
    Branch(usize),
    BranchIf(usize),
    BranchUnless(usize),
    Substitute(Box<Substitution>),
    Translate(Vec<char>, Vec<char>),
}

type ParseResult<T> = Result<T, String>;

struct Parser {
    text: Vec<char>,
    at: usize,
    extended: bool,
}

/// Parses a script. The error includes the character position.
pub(super) fn parse(text: &str, extended: bool) -> Result<Vec<Command>, (usize, String)> {
    let mut parser = Parser { text: text.chars().collect(), at: 0, extended };
    parser.parse_commands().map_err(|error| (parser.at, error))
}

impl Parser {
    fn next(&mut self) -> Option<char> {
        let c = self.peek();
        self.at += usize::from(c.is_some());
        c
    }

    fn peek(&self) -> Option<char> {
        self.text.get(self.at).copied()
    }

    fn skip(&mut self, set: &str) {
        while self.peek().is_some_and(|c| set.contains(c)) {
            self.at += 1;
        }
    }

    fn parse_commands(&mut self) -> ParseResult<Vec<Command>> {
        let mut commands = Vec::new();
        let mut open = Vec::new();
        let mut labels: Vec<(String, usize)> = Vec::new();
        let mut jumps: Vec<(usize, String)> = Vec::new();
        loop {
            self.skip(" \t\n;");
            match self.peek() {
                None => break,
                Some('#') => {
                    while self.peek().is_some_and(|c| c != '\n') {
                        self.at += 1;
                    }
                    continue;
                }
                Some(_) => {}
            }
            let from = self.parse_address()?;
            let mut to = None;
            if from.is_some() && self.peek() == Some(',') {
                self.at += 1;
                to = Some(self.parse_range_end()?);
            }
            self.skip(" \t");
            let negated = self.peek() == Some('!');
            self.skip("! \t");
            let place = commands.len();
            let letter = self.next().ok_or("missing command")?;
            let action = match letter {
                '{' => {
                    open.push(place);
                    Action::Group(0)
                }
                '}' => {
                    let start = open.pop().ok_or("unexpected `}'")?;
                    if let Some(Command { action: Action::Group(end), .. }) =
                        commands.get_mut(start)
                    {
                        *end = place;
                    }
                    Action::End
                }
                ':' => {
                    let name = self.parse_label();
                    if name.is_empty() {
                        return Err("\":\" lacks a label".into());
                    }
                    labels.push((name, place));
                    Action::Label
                }
                'b' | 't' | 'T' => {
                    let name = self.parse_label();
                    if !name.is_empty() {
                        jumps.push((place, name));
                    }
                    match letter {
                        'b' => Action::Branch(usize::MAX),
                        't' => Action::BranchIf(usize::MAX),
                        _ => Action::BranchUnless(usize::MAX),
                    }
                }
                letter => self.parse_action(letter)?,
            };
            let is_group = matches!(action, Action::Group(_));
            commands.push(Command { from, to, negated, action });
            self.skip(" \t");
            if !is_group && !matches!(self.peek(), None | Some(';' | '\n' | '}' | '#')) {
                self.at += 1;
                return Err("extra characters after command".into());
            }
        }
        if !open.is_empty() {
            self.at = 0;
            return Err("unmatched `{'".into());
        }
        for (place, name) in jumps {
            let Some((_, target)) = labels.iter().find(|(label, _)| *label == name) else {
                return Err(format!("can't find label for jump to `{name}'"));
            };
            if let Action::Branch(to) | Action::BranchIf(to) | Action::BranchUnless(to) =
                &mut commands[place].action
            {
                *to = *target;
            }
        }
        Ok(commands)
    }

    fn parse_label(&mut self) -> String {
        self.skip(" \t");
        let rest = self.text[self.at..].iter();
        let name: String = rest.take_while(|c| !c.is_whitespace() && !";}".contains(**c)).collect();
        self.at += name.chars().count();
        name
    }

    fn parse_number(&mut self) -> Option<u64> {
        let start = self.at;
        while self.peek().is_some_and(|c| c.is_ascii_digit()) {
            self.at += 1;
        }
        self.text[start..self.at].iter().collect::<String>().parse().ok()
    }

    fn parse_address(&mut self) -> ParseResult<Option<Address>> {
        self.skip(" \t");
        Ok(match self.peek() {
            Some('$') => {
                self.at += 1;
                Some(Address::Last)
            }
            Some(c) if c.is_ascii_digit() => {
                let first = self.parse_number().ok_or("invalid line number")?;
                if self.peek() != Some('~') {
                    return Ok(Some(Address::Line(first)));
                }
                self.at += 1;
                Some(Address::Step(first, self.parse_number().unwrap_or(0)))
            }
            Some(c @ ('/' | '\\')) => {
                self.at += 1;
                let delimiter = if c == '/' { Some(c) } else { self.next() };
                let delimiter = delimiter.ok_or("unterminated address regex")?;
                let text = self.parse_delimited(delimiter, true, "unterminated address regex")?;
                let mut ignore_case = false;
                while let Some(flag) = self.peek().filter(|c| "IM".contains(*c)) {
                    ignore_case |= flag == 'I';
                    self.at += 1;
                }
                Some(Address::Regex(self.compile_regex(&text, ignore_case)?))
            }
            _ => None,
        })
    }

    fn parse_range_end(&mut self) -> ParseResult<RangeEnd> {
        self.skip(" \t");
        match self.peek() {
            Some(sign @ ('+' | '~')) => {
                self.at += 1;
                let count = self.parse_number().ok_or("expected number")?;
                Ok(if sign == '+' { RangeEnd::Relative(count) } else { RangeEnd::Multiple(count) })
            }
            _ => Ok(RangeEnd::Address(self.parse_address()?.ok_or("unexpected `,'")?)),
        }
    }

    /// None for an empty one.
    fn compile_regex(&self, text: &str, ignore_case: bool) -> ParseResult<Option<Rc<Regex>>> {
        let dialect = if self.extended { Dialect::Extended } else { Dialect::Basic };
        let compiled = || compile(&decode_escapes(text), dialect, ignore_case).map(Rc::new);
        (!text.is_empty()).then(compiled).transpose()
    }

    /// Text up to an unescaped delimiter; an escaped one is the plain character. In a regex, a
    /// delimiter in brackets is plain too.
    fn parse_delimited(
        &mut self,
        delimiter: char,
        is_regex: bool,
        error: &str,
    ) -> ParseResult<String> {
        let mut out = String::new();
        let mut set = false;
        while let Some(c) = self.next() {
            match c {
                c if c == delimiter && !set => return Ok(out),
                '\\' => match self.next() {
                    Some(next) if next == delimiter => out.push(next),
                    Some('\n') => out.push('\n'),
                    Some(next) => out.extend(['\\', next]),
                    None => break,
                },
                c => {
                    set = is_regex && (c == '[' || set) && c != ']';
                    out.push(c);
                }
            }
        }
        Err(error.into())
    }

    /// The text of `a`, `i` and `c`. Leading blanks are dropped unless a backslash precedes them. A
    /// backslash at the end of a line continues the text on the next.
    fn parse_text_argument(&mut self) -> ParseResult<String> {
        self.skip(" \t");
        match self.peek() {
            None => return Err("expected \\ after `a', `c' or `i'".into()),
            Some('\\') => {
                self.at += 1;
                match self.peek() {
                    // `$a\` adds only a missing final newline.
                    None => return Ok(String::new()),
                    Some('\n') => self.at += 1,
                    Some(_) => {}
                }
            }
            Some(_) => {}
        }
        let mut text = String::new();
        while let Some(c) = self.peek().filter(|c| *c != '\n') {
            self.at += 1;
            if c != '\\' {
                text.push(c);
                continue;
            }
            let escape: String = self.text[self.at..].iter().take(4).collect();
            match decode_escape(&escape) {
                Some((c, length)) => {
                    text.push(c);
                    self.at += length;
                }
                None => text.extend(self.next()),
            }
        }
        Ok(text + "\n")
    }

    fn parse_file_name(&mut self) -> ParseResult<String> {
        self.skip(" \t");
        let name: String = self.text[self.at..].iter().take_while(|c| **c != '\n').collect();
        self.at += name.chars().count();
        if name.is_empty() { Err("missing filename in r/R/w/W commands".into()) } else { Ok(name) }
    }

    fn parse_action(&mut self, letter: char) -> ParseResult<Action> {
        Ok(match letter {
            'a' => Action::Append(self.parse_text_argument()?),
            'i' => Action::Insert(self.parse_text_argument()?),
            'c' => Action::Change(self.parse_text_argument()?),
            'd' => Action::Delete,
            'D' => Action::DeleteFirst,
            'p' => Action::Print,
            'P' => Action::PrintFirst,
            'l' => Action::PrintEscaped,
            'n' => Action::Next,
            'N' => Action::AppendNext,
            'q' | 'Q' => {
                self.skip(" \t");
                let status = self.parse_number().and_then(|status| i32::try_from(status).ok());
                Action::Quit(status.unwrap_or(0), letter == 'q')
            }
            '=' => Action::LineNumber,
            'g' => Action::HoldToPattern,
            'G' => Action::AppendHoldToPattern,
            'h' => Action::PatternToHold,
            'H' => Action::AppendPatternToHold,
            'x' => Action::Exchange,
            'z' => Action::Zap,
            'r' => Action::Read(self.parse_file_name()?),
            'w' => Action::Write(self.parse_file_name()?),
            's' => self.parse_substitution()?,
            'y' => {
                let missing = "unterminated `y' command";
                let delimiter = self.next().ok_or(missing)?;
                let plain =
                    |text: String| decode_escapes(&text).replace("\\\\", "\\").chars().collect();
                let from: Vec<char> = plain(self.parse_delimited(delimiter, false, missing)?);
                let to: Vec<char> = plain(self.parse_delimited(delimiter, false, missing)?);
                if from.len() != to.len() {
                    return Err("strings for `y' command are different lengths".into());
                }
                Action::Translate(from, to)
            }
            'e' | 'F' | 'R' | 'W' | 'v' => return Err(format!("`{letter}': not in this lab")),
            letter => return Err(format!("unknown command: `{letter}'")),
        })
    }

    fn parse_substitution(&mut self) -> ParseResult<Action> {
        let missing = "unterminated `s' command";
        let delimiter = self.next().ok_or(missing)?;
        let pattern = self.parse_delimited(delimiter, true, missing)?;
        let replacement = decode_escapes(&self.parse_delimited(delimiter, false, missing)?);
        let mut replace = Substitution {
            regex: None,
            replacement,
            global: false,
            nth: 1,
            print: false,
            file: None,
        };
        let mut ignore_case = false;
        while let Some(flag) = self.peek() {
            match flag {
                'g' => replace.global = true,
                'p' => replace.print = true,
                'i' | 'I' => ignore_case = true,
                'm' | 'M' | 'e' => return Err(format!("flag `{flag}' of `s': not in this lab")),
                'w' => {
                    self.at += 1;
                    replace.file = Some(self.parse_file_name()?);
                    break;
                }
                '0' => return Err("number option to `s' command may not be zero".into()),
                '1'..='9' => {
                    let nth = self.parse_number().and_then(|nth| usize::try_from(nth).ok());
                    replace.nth = nth.unwrap_or(1);
                    continue;
                }
                ' ' | ';' | '\n' | '}' | '#' => break,
                _ => {
                    self.at += 1;
                    return Err("unknown option to `s'".into());
                }
            }
            self.at += 1;
        }
        replace.regex = self.compile_regex(&pattern, ignore_case)?;
        Ok(Action::Substitute(Box::new(replace)))
    }
}
