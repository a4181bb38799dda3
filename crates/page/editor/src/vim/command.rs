//! The grammar of Normal and Visual mode: `["x] [count] operator [count] motion`.

use crate::Key;

const COUNT_MAX: usize = 999_999;

#[derive(Clone, Debug)]
pub(super) struct Command {
    pub(super) register: Option<char>,
    pub(super) count: Option<usize>,
    pub(super) action: Action,
}

#[derive(Clone, Debug)]
pub(super) enum Action {
    Move(Motion),
    Operate(Operator, Target),
    /// A text object in Visual mode.
    Select(TextObject),
    /// Any other command of one key.
    Key(Key),
    /// `g`, `z`, `Z`, `m`, `q`, `r` or `@`, and the character after it.
    Pair(char, char),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Operator {
    Delete,
    Change,
    Yank,
    Indent,
    Unindent,
    /// `u`, `U` or `~`.
    Case(char),
}

#[derive(Clone, Debug)]
pub(super) enum Target {
    /// The operator was doubled, as in `dd`.
    Lines,
    Motion(Motion),
    Object(TextObject),
    Selection,
    /// The whole lines of the selection, as for `X`, or the rest of a block's lines, as for `D`.
    SelectedLines {
        keeps_block: bool,
    },
}

#[derive(Clone, Copy, Debug)]
pub(super) struct TextObject {
    /// `a` and not `i`.
    pub(super) is_around: bool,
    pub(super) kind: char,
}

#[derive(Clone, Debug)]
pub(super) enum Motion {
    /// A motion of one key. Arrow keys and the like are translated to these.
    Key(char),
    /// `g`, `f`, `F`, `t`, `T`, `'` or `` ` ``, and the character after it.
    Pair(char, char),
    /// `/` or `?`, and the pattern once it has been entered.
    Search(char, Option<String>),
}

/// Why keys are not a command.
pub(super) enum ParseError {
    Incomplete,
    Cancelled,
    Unknown(String),
}

struct KeyParser<'a> {
    all: &'a [Key],
    at: usize,
    count: Option<usize>,
}

impl KeyParser<'_> {
    fn next(&mut self) -> Result<Key, ParseError> {
        let key = *self.all.get(self.at).ok_or(ParseError::Incomplete)?;
        self.at += 1;
        match key {
            Key::Esc | Key::Ctrl('c') if self.at > 1 => Err(ParseError::Cancelled),
            _ => Ok(key),
        }
    }

    fn next_char(&mut self) -> Result<char, ParseError> {
        match self.next()? {
            Key::Char(c) => Ok(c),
            Key::Tab => Ok('\t'),
            Key::Enter => Ok('\n'),
            _ => Err(ParseError::Cancelled),
        }
    }

    /// The key after a count. Several counts multiply.
    fn next_after_count(&mut self) -> Result<Key, ParseError> {
        let mut count = 0;
        loop {
            match self.next()? {
                Key::Char(c @ '0'..='9') if c != '0' || count > 0 => {
                    count = (count * 10 + (c as usize - '0' as usize)).min(COUNT_MAX);
                }
                key if count == 0 => return Ok(key),
                key => {
                    self.count = Some(self.count.unwrap_or(1).saturating_mul(count).min(COUNT_MAX));
                    return Ok(key);
                }
            }
        }
    }

    fn unknown_error(&self) -> ParseError {
        ParseError::Unknown(self.all.iter().map(Key::to_string).collect())
    }

    /// The motion that starts with `key`. Consumes nothing if there is none.
    fn parse_motion(&mut self, key: Key) -> Result<Option<Motion>, ParseError> {
        Ok(Some(Motion::Key(match key {
            Key::Char(c) if "hjklwWbBeE0^$G;,%{}HML+-_| nN*#".contains(c) => c,
            Key::Char(c) if "fFtT'`".contains(c) => {
                return Ok(Some(Motion::Pair(c, self.next_char()?)));
            }
            Key::Char(c @ ('/' | '?')) => return Ok(Some(Motion::Search(c, None))),
            Key::Char('g') => match self.next_char()? {
                c if "geE_jk".contains(c) => return Ok(Some(Motion::Pair('g', c))),
                _ => {
                    self.at -= 1;
                    return Ok(None);
                }
            },
            Key::Left => 'h',
            Key::Right => 'l',
            Key::Down | Key::Ctrl('n' | 'j') => 'j',
            Key::Up | Key::Ctrl('p') => 'k',
            Key::WordLeft => 'B',
            Key::WordRight => 'W',
            Key::Home => '0',
            Key::End => '$',
            Key::Enter | Key::Ctrl('m') => '+',
            Key::Backspace | Key::Ctrl('h') => '\x08',
            _ => return Ok(None),
        })))
    }

    /// The text that follows an operator whose last key is `doubled`.
    fn parse_target(&mut self, doubled: char) -> Result<Target, ParseError> {
        match self.next_after_count()? {
            Key::Char(c) if c == doubled => Ok(Target::Lines),
            Key::Char(c @ ('i' | 'a')) => self.parse_object(c).map(Target::Object),
            key => match self.parse_motion(key)? {
                Some(motion) => Ok(Target::Motion(motion)),
                None if key == Key::Char('g') && self.next_char()? == doubled => Ok(Target::Lines),
                None => Err(self.unknown_error()),
            },
        }
    }

    fn parse_object(&mut self, first: char) -> Result<TextObject, ParseError> {
        match self.next_char()? {
            kind if "wWp\"'`()b{}B[]<>".contains(kind) => {
                Ok(TextObject { is_around: first == 'a', kind })
            }
            _ => Err(self.unknown_error()),
        }
    }

    fn parse_action(
        &mut self,
        key: Key,
        is_visual: bool,
        is_recording: bool,
    ) -> Result<Action, ParseError> {
        use Operator::{Case, Change, Delete, Indent, Unindent, Yank};
        if let Some(motion) = self.parse_motion(key)? {
            return Ok(Action::Move(motion));
        }
        let c = match key {
            Key::Char(c) => c,
            Key::Delete => 'x',
            // Window commands have a second key, which must not run as a command.
            Key::Ctrl('w') => return self.next().and(Err(self.unknown_error())),
            _ => return Ok(Action::Key(key)),
        };
        let has_second = "gzZmr@[]".contains(c) || c == 'q' && !is_recording;
        let second = if has_second { Some(self.next_char()?) } else { None };
        let to = |motion| Target::Motion(Motion::Key(motion));
        let lines = |keeps_block| Target::SelectedLines { keeps_block };
        let (operator, target) = match (c, second, is_visual) {
            ('d', ..) | ('x', _, true) => (Delete, None),
            ('c', ..) | ('s', _, true) => (Change, None),
            ('y', ..) => (Yank, None),
            ('>', ..) => (Indent, None),
            ('<', ..) => (Unindent, None),
            ('g', Some(c @ ('u' | 'U' | '~')), _) | (c @ ('u' | 'U' | '~'), _, true) => {
                (Case(c), None)
            }
            ('x', ..) => (Delete, Some(to('l'))),
            ('X', _, false) => (Delete, Some(to('h'))),
            ('D', _, false) => (Delete, Some(to('$'))),
            ('C', _, false) => (Change, Some(to('$'))),
            ('s', ..) => (Change, Some(to('l'))),
            ('S', _, false) => (Change, Some(Target::Lines)),
            ('Y', _, false) => (Yank, Some(Target::Lines)),
            ('X' | 'D', ..) => (Delete, Some(lines(true))),
            ('C', ..) => (Change, Some(lines(true))),
            ('S' | 'R', _, true) => (Change, Some(lines(false))),
            ('Y', ..) => (Yank, Some(lines(false))),
            ('i' | 'a', _, true) => return self.parse_object(c).map(Action::Select),
            // These operators are missing, but their motion must not run as a command.
            ('=' | '!', _, false)
            | ('g', Some('q' | 'w' | '?'), false)
            | ('z', Some('f'), false) => {
                return self.parse_target(second.unwrap_or(c)).and(Err(self.unknown_error()));
            }
            (_, Some(second), _) => return Ok(Action::Pair(c, second)),
            _ => return Ok(Action::Key(key)),
        };
        let target = match target {
            Some(target) => target,
            None if is_visual => Target::Selection,
            None => self.parse_target(second.unwrap_or(c))?,
        };
        Ok(Action::Operate(operator, target))
    }
}

pub(super) fn parse(
    all: &[Key],
    is_visual: bool,
    is_recording: bool,
) -> Result<Command, ParseError> {
    let mut keys = KeyParser { all, at: 0, count: None };
    let mut key = keys.next_after_count()?;
    let mut register = None;
    while key == Key::Char('"') {
        register = Some(keys.next_char()?);
        key = keys.next_after_count()?;
    }
    let action = keys.parse_action(key, is_visual, is_recording)?;
    if register.is_some_and(|name| !name.is_ascii_alphanumeric() && !"\"-_".contains(name)) {
        return Err(keys.unknown_error());
    }
    Ok(Command { register, count: keys.count, action })
}
