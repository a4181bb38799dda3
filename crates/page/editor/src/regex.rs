//! vim's regular expressions within one line, compiled for [`regex_backtrack`].
//!
//! Supported: `. * ^ $ [] \+ \= \? \{n,m} \{-} \( \) \%( \| \< \> \1 \zs \ze`, the character
//! classes, and `\c \C \v \V \m`. Anything else is an error, never a literal.

use crate::buffer::{is_blank, is_word_char};
use regex_backtrack::{Class, Matcher, Op, alternate, capture, repeat};
use std::cell::Cell;

/// The steps that one command may spend on a pattern.
const STEPS_MAX: usize = 20_000_000;
const PROGRAM_MAX: usize = 5_000;
const NESTING_MAX: usize = 20;

pub(crate) struct Regex {
    program: Vec<Op>,
    slots: usize,
    ignores_case: bool,
    steps: Cell<usize>,
}

/// The columns of a match and of its groups.
pub(crate) struct Match {
    pub(crate) start: usize,
    pub(crate) end: usize,
    slots: Vec<Option<usize>>,
}

impl Match {
    pub(crate) fn group<'a>(&self, number: usize, line: &'a [char]) -> &'a [char] {
        match number {
            0 => &line[self.start..self.end],
            _ => capture(line, &self.slots, 2 * number).unwrap_or_default(),
        }
    }
}

fn in_word(c: Option<&char>) -> bool {
    c.copied().is_some_and(is_word_char)
}

const CLASSES: [(char, &str, Class); 11] = [
    ('s', "blank", is_blank),
    ('d', "digit", |c| c.is_ascii_digit()),
    ('w', "", |c| c.is_ascii_alphanumeric() || c == '_'),
    ('a', "alpha", |c| c.is_ascii_alphabetic()),
    ('l', "lower", |c| c.is_ascii_lowercase()),
    ('u', "upper", |c| c.is_ascii_uppercase()),
    ('x', "xdigit", |c| c.is_ascii_hexdigit()),
    ('h', "", |c| c.is_ascii_alphabetic() || c == '_'),
    (' ', "alnum", |c| c.is_ascii_alphanumeric()),
    (' ', "space", |c| c.is_ascii_whitespace()),
    (' ', "punct", |c| c.is_ascii_punctuation()),
];

/// A pattern character, after its backslash and the current magic level have been applied.
#[derive(Clone, Copy, PartialEq)]
enum Token {
    Plain(char),
    Special(char),
    End,
}

struct Parser<'a> {
    rest: &'a [char],
    /// The characters that are special without a backslash.
    magic: &'static str,
    groups: usize,
    slots: usize,
    ignores_case: bool,
}

const MAGIC: &str = ".*[^$~";
const VERY_MAGIC: &str = ".*[^$~()|+=?{<>@%&";

fn unsupported_error(item: &str) -> String {
    format!("{item} in a pattern: not in this lab")
}

impl Parser<'_> {
    fn peek(&self) -> (Token, usize) {
        match *self.rest {
            [] => (Token::End, 0),
            ['\\', c, ..] if c.is_ascii_alphanumeric() || c == '_' => (Token::Special(c), 2),
            ['\\', c, ..] if VERY_MAGIC.contains(c) && !self.magic.contains(c) => {
                (Token::Special(c), 2)
            }
            ['\\', c, ..] => (Token::Plain(c), 2),
            [c, ..] if self.magic.contains(c) => (Token::Special(c), 1),
            [c, ..] => (Token::Plain(c), 1),
        }
    }

    fn next(&mut self) -> Token {
        let (token, length) = self.peek();
        self.rest = &self.rest[length..];
        token
    }

    fn eat(&mut self, c: char) -> bool {
        let found = self.rest.first() == Some(&c);
        self.rest = &self.rest[usize::from(found)..];
        found
    }

    fn is_branch_end(&self) -> bool {
        matches!(self.peek().0, Token::End | Token::Special('|' | ')'))
    }

    fn parse_alternatives(&mut self, depth: usize) -> Result<Vec<Op>, String> {
        if depth > NESTING_MAX {
            return Err("E339: Pattern too long".into());
        }
        let mut ops = Vec::new();
        while !self.is_branch_end() {
            let atom = self.parse_atom(ops.is_empty(), depth)?;
            let is_anchor = matches!(atom[..], [] | [Op::Start]);
            ops.extend(if is_anchor { atom } else { self.parse_quantifier(atom)? });
            if ops.len() > PROGRAM_MAX {
                return Err("E339: Pattern too long".into());
            }
        }
        if self.peek().0 == Token::Special('|') {
            self.next();
            ops = alternate(ops, self.parse_alternatives(depth + 1)?);
        }
        Ok(ops)
    }

    fn parse_atom(&mut self, is_first: bool, depth: usize) -> Result<Vec<Op>, String> {
        let class =
            |class: Class, is_negated| Op::Set { ranges: vec![], classes: vec![class], is_negated };
        let c = match self.next() {
            Token::Special(c) => c,
            Token::Plain(c) => return Ok(vec![Op::Char(c)]),
            Token::End => return Ok(Vec::new()),
        };
        Ok(vec![match c {
            '.' => class(|_| true, false),
            '^' if is_first => Op::Start,
            '$' if self.is_branch_end() => Op::Assert(|_, after| after.is_empty()),
            '^' | '$' | '*' | '~' => Op::Char(c),
            '<' => Op::Assert(|before, after| !in_word(before.last()) && in_word(after.first())),
            '>' => Op::Assert(|before, after| in_word(before.last()) && !in_word(after.first())),
            't' => Op::Char('\t'),
            'r' => Op::Char('\r'),
            'e' => Op::Char('\x1b'),
            '[' => self.parse_set().unwrap_or(Op::Char('[')),
            '(' if self.groups == 9 => return Err("E872: (NFA regexp) Too many '('".into()),
            '(' => {
                self.groups += 1;
                let slot = 2 * self.groups;
                return Ok([
                    vec![Op::Save(slot)],
                    self.parse_group(depth)?,
                    vec![Op::Save(slot + 1)],
                ]
                .concat());
            }
            '%' if self.eat('(') => return self.parse_group(depth),
            'z' if self.eat('s') => Op::Save(0),
            'z' if self.eat('e') => Op::Save(1),
            '1'..='9' => {
                Op::Backreference { slot: 2 * (c as usize - '0' as usize), matches_unset: true }
            }
            'c' | 'C' | 'v' | 'V' | 'm' => {
                match c {
                    'v' => self.magic = VERY_MAGIC,
                    'm' => self.magic = MAGIC,
                    'V' => self.magic = "",
                    _ => self.ignores_case = c == 'c',
                }
                return Ok(Vec::new());
            }
            '+' | '=' | '?' | '{' => return Err(format!("E866: (NFA regexp) Misplaced {c}")),
            _ => match CLASSES.iter().find(|(name, ..)| *name == c.to_ascii_lowercase()) {
                Some((_, _, test)) => class(*test, c.is_ascii_uppercase()),
                None => return Err(unsupported_error(&format!("\\{c}"))),
            },
        }])
    }

    fn parse_group(&mut self, depth: usize) -> Result<Vec<Op>, String> {
        let ops = self.parse_alternatives(depth + 1)?;
        if self.next() == Token::End { Err("E54: Unmatched \\(".into()) } else { Ok(ops) }
    }

    /// Parses the rest of `[...]`. Without a closing bracket it is not a set.
    fn parse_set(&mut self) -> Option<Op> {
        let is_negated = self.rest.first() == Some(&'^');
        let mut rest = &self.rest[usize::from(is_negated)..];
        let mut ranges = Vec::new();
        let mut classes = Vec::new();
        loop {
            let length = match *rest {
                [] => return None,
                [']', ..] if !ranges.is_empty() || !classes.is_empty() => break,
                ['[', ':', ..] => {
                    let name: String = rest[2..].iter().take_while(|c| **c != ':').collect();
                    let known = CLASSES.iter().find(|(_, known, _)| *known == name)?;
                    classes.push(known.2);
                    name.len() + 4
                }
                ['\\', c @ ('t' | ']' | '\\' | '^' | '-'), ..] => {
                    let c = if c == 't' { '\t' } else { c };
                    ranges.push((c, c));
                    2
                }
                [low, '-', high, ..] if high != ']' => {
                    ranges.push((low, high));
                    3
                }
                [c, ..] => {
                    ranges.push((c, c));
                    1
                }
            };
            rest = rest.get(length..)?;
        }
        self.rest = &rest[1..];
        Some(Op::Set { ranges, classes, is_negated })
    }

    fn parse_number(&mut self) -> Option<usize> {
        let digits: String = self.rest.iter().take_while(|c| c.is_ascii_digit()).collect();
        self.rest = &self.rest[digits.len()..];
        digits.parse().ok()
    }

    /// Applies the quantifier after an atom, if there is one.
    fn parse_quantifier(&mut self, atom: Vec<Op>) -> Result<Vec<Op>, String> {
        let Token::Special(c @ ('*' | '+' | '=' | '?' | '{')) = self.peek().0 else {
            return Ok(atom);
        };
        self.next();
        let is_lazy = c == '{' && self.eat('-');
        let (min, max) = match c {
            '*' => (0, None),
            '+' => (1, None),
            '{' => {
                let min = self.parse_number();
                let max = if self.eat(',') { self.parse_number() } else { min };
                self.eat('\\');
                if !self.eat('}') {
                    return Err("E554: Syntax error in \\{...}".into());
                }
                (min.unwrap_or(0), max)
            }
            _ => (0, Some(1)),
        };
        if max.unwrap_or(0).max(min).saturating_mul(atom.len()) > PROGRAM_MAX {
            return Err("E339: Pattern too long".into());
        }
        let guard = [Op::Save(self.slots), Op::FailIfAt(self.slots)];
        self.slots += usize::from(max.is_none());
        Ok(repeat(&atom, min, max, is_lazy, Some(guard)))
    }
}

impl Regex {
    pub(crate) fn new(pattern: &str, ignores_case: bool) -> Result<Regex, String> {
        let chars: Vec<char> = pattern.chars().collect();
        let mut parser = Parser { rest: &chars, magic: MAGIC, groups: 0, slots: 20, ignores_case };
        let program = parser.parse_alternatives(0)?;
        if !parser.rest.is_empty() {
            return Err("E55: Unmatched \\)".into());
        }
        let Parser { slots, ignores_case, .. } = parser;
        Ok(Regex { program, slots, ignores_case, steps: Cell::new(0) })
    }

    pub(crate) fn literal(text: &str, ignores_case: bool) -> Regex {
        let program = text.chars().map(Op::Char).collect();
        Regex { program, slots: 20, ignores_case, steps: Cell::new(0) }
    }

    /// Fails if matching was abandoned, in which case missing matches mean nothing.
    pub(crate) fn check_step_limit(&self) -> Result<(), String> {
        if self.steps.get() > STEPS_MAX {
            Err("E363: Pattern uses more memory than 'maxmempattern'".into())
        } else {
            Ok(())
        }
    }

    /// The first match that starts at or after `from`.
    pub(crate) fn find(&self, line: &[char], from: usize) -> Option<Match> {
        let mut matcher = Matcher::new(line, self.slots, STEPS_MAX);
        matcher.steps = self.steps.get();
        if self.ignores_case {
            matcher.case_fold = Some(|c, test| c.to_lowercase().chain(c.to_uppercase()).any(test));
        }
        let found = (from..=line.len()).find_map(|at| Some((at, matcher.run(&self.program, at)?)));
        self.steps.set(matcher.steps);
        let (start, end) = found?;
        let slots = matcher.slots;
        let start = slots[0].unwrap_or(start);
        Some(Match { start, end: slots[1].unwrap_or(end).max(start), slots })
    }

    /// All matches that do not overlap. As in vim, an empty one cannot follow another directly.
    pub(crate) fn find_all(&self, line: &[char]) -> Vec<Match> {
        let mut all = Vec::<Match>::new();
        let mut from = 0;
        while let Some(found) = self.find(line, from) {
            if all.last().is_some_and(|last| last.end == found.end) {
                from += 1;
            } else {
                from = found.end;
                all.push(found);
            }
            if from >= line.len() {
                break;
            }
        }
        all
    }
}
