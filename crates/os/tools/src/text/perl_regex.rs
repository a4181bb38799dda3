//! Perl regular expressions for `grep -P`, with lookaround and `\K`, for [`regex_backtrack`].
//!
//! Left out: Unicode properties, recursion, conditionals, verbs, and the options `x` and `U`.

use std::cell::LazyCell;

use posix::limits::{REGEX_STEPS, SYNTAX_NESTING};
use posix::pattern::class_contains;
use regex_backtrack::{Assertion, Matcher, Op, alternate, repeat};

pub(super) struct PerlRegex {
    program: Vec<Op>,
    slots: usize,
}

/// Instructions, with the number of characters that they match if that is fixed.
type Fragment = (Vec<Op>, Option<usize>);

const OPS_MAX: usize = 20_000;
const TOO_LARGE: &str = "regular expression is too large";

struct Parser<'a> {
    rest: &'a str,
    /// The enabled letters of `(?ims)`.
    options: String,
    slots: usize,
    /// The first slot of each capture group.
    groups: Vec<usize>,
    depth: usize,
}

impl PerlRegex {
    /// The error is PCRE's message.
    pub(super) fn new(pattern: &str, ignore_case: bool) -> Result<PerlRegex, String> {
        let options = if ignore_case { "i" } else { "" }.into();
        let mut parser = Parser { rest: pattern, options, slots: 1, groups: Vec::new(), depth: 0 };
        let (program, _) = parser.parse_alternatives(false)?;
        match parser.rest {
            "" => Ok(PerlRegex { program, slots: parser.slots }),
            _ => Err("unmatched closing parenthesis".into()),
        }
    }

    /// The byte ranges of the first `matches_max` matches.
    pub(super) fn find(
        &self,
        text: &str,
        matches_max: usize,
    ) -> Result<Vec<(usize, usize)>, String> {
        let chars: Vec<char> = text.chars().collect();
        let mut matcher = Matcher::new(&chars, self.slots, REGEX_STEPS.max);
        let mut found = Vec::new();
        let mut start = 0;
        let offsets = LazyCell::new(|| Vec::from_iter(text.char_indices().map(|(at, _)| at)));
        let offset = |at: usize| offsets.get(at).copied().unwrap_or(text.len());
        while start <= chars.len() && found.len() < matches_max {
            matcher.slots.fill(None);
            matcher.steps = 0;
            let end = matcher.run(&self.program, start);
            REGEX_STEPS.check(matcher.steps)?;
            // `\K` saves another start of the match in slot 0.
            let first = matcher.slots[0].unwrap_or(start);
            found.extend(end.map(|end| (offset(first.min(end)), offset(end))));
            start = end.unwrap_or(0).max(start + 1);
        }
        Ok(found)
    }
}

fn is_word_boundary(before: &[char], after: &[char]) -> bool {
    before.last().copied().is_some_and(is_word_char)
        != after.first().copied().is_some_and(is_word_char)
}

/// The ranges of a POSIX class, or of all other characters.
fn posix_class_ranges(name: &str, negated: bool) -> Vec<(char, char)> {
    let has = |c: char| if name == "word" { is_word_char(c) } else { class_contains(name, c) };
    let ascii = ('\0'..='\x7f').filter(|c| has(*c) != negated).map(|c| (c, c));
    ascii.chain(negated.then_some(('\u{80}', char::MAX))).collect()
}

fn is_word_char(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

impl Parser<'_> {
    fn eat(&mut self, prefix: &str) -> bool {
        self.rest.strip_prefix(prefix).map(|rest| self.rest = rest).is_some()
    }

    fn next(&mut self) -> Option<char> {
        let c = self.rest.chars().next()?;
        self.rest = &self.rest[c.len_utf8()..];
        Some(c)
    }

    fn parse_alternatives(&mut self, looks_behind: bool) -> Result<Fragment, String> {
        let mut all: Option<Fragment> = None;
        loop {
            let mut ops = Vec::new();
            let mut width = Some(0usize);
            while !self.rest.is_empty() && !self.rest.starts_with(['|', ')']) {
                let (atom, atom_width) = self.parse_atom()?;
                let (more, more_width) = self.parse_repetition(atom, atom_width)?;
                ops.extend(more);
                width = width.zip(more_width).map(|(a, b)| a + b);
                if ops.len() > OPS_MAX {
                    return Err(TOO_LARGE.into());
                }
            }
            if looks_behind {
                ops.insert(0, Op::Back(width.ok_or("lookbehind assertion is not fixed length")?));
            }
            let code = match all {
                None => (ops, width),
                Some((first, first_width)) => {
                    (alternate(first, ops), width.filter(|_| width == first_width))
                }
            };
            if !self.eat("|") {
                return Ok(code);
            }
            all = Some(code);
        }
    }

    /// The bounds of `*`, `+`, `?` or `{n,m}`, if one is next.
    fn parse_quantifier(&mut self) -> Option<(usize, Option<usize>)> {
        for (sign, bounds) in [("*", (0, None)), ("+", (1, None)), ("?", (0, Some(1)))] {
            if self.eat(sign) {
                return Some(bounds);
            }
        }
        let (inner, rest) = self.rest.strip_prefix('{')?.split_once('}')?;
        let (min, max) = inner.split_once(',').unwrap_or((inner, inner));
        let max = if max.is_empty() { None } else { Some(max.parse().ok()?) };
        let min = min.parse().ok()?;
        self.rest = rest;
        Some((min, max))
    }

    fn parse_repetition(
        &mut self,
        body: Vec<Op>,
        width: Option<usize>,
    ) -> Result<Fragment, String> {
        let Some((min, max)) = self.parse_quantifier() else { return Ok((body, width)) };
        if max.is_some_and(|max| max < min) {
            return Err("numbers out of order in {} quantifier".into());
        }
        if max.unwrap_or(min).saturating_mul(count_ops(&body) + 1) > OPS_MAX {
            return Err(TOO_LARGE.into());
        }
        let is_lazy = self.eat("?");
        let needs_guard = max.is_none() && width.is_none_or(|width| width == 0);
        let guard = needs_guard.then_some([Op::Save(self.slots), Op::SkipIfAt(self.slots)]);
        self.slots += usize::from(needs_guard);
        let mut ops = repeat(&body, min, max, is_lazy, guard);
        if !is_lazy && self.eat("+") {
            ops = vec![Op::Atomic(ops)];
        }
        Ok((ops, width.filter(|_| max == Some(min)).map(|width| width * min)))
    }

    fn parse_atom(&mut self) -> Result<Fragment, String> {
        let assertion = |test: Assertion| Ok((vec![Op::Assert(test)], Some(0)));
        let is_multiline = self.options.contains('m');
        let (mut ranges, is_negated) = match self.next().unwrap_or_default() {
            '(' => return self.parse_group(),
            '*' | '+' | '?' => return Err("quantifier does not follow a repeatable item".into()),
            '^' if is_multiline => return assertion(|before, _| matches!(before, [] | [.., '\n'])),
            '$' if is_multiline => return assertion(|_, after| matches!(after, [] | ['\n', ..])),
            '^' => return Ok((vec![Op::Start], Some(0))),
            '$' => return assertion(|_, after| after.is_empty()),
            '.' if self.options.contains('s') => (Vec::new(), true),
            '.' => (vec![('\n', '\n')], true),
            '[' => self.parse_bracket()?,
            '\\' => match self.next().ok_or("\\ at end of pattern")? {
                'K' => return Ok((vec![Op::Save(0)], Some(0))),
                'A' => return Ok((vec![Op::Start], Some(0))),
                'z' => return assertion(|_, after| after.is_empty()),
                'Z' => return assertion(|_, after| matches!(after, [] | ['\n'])),
                'b' => return assertion(is_word_boundary),
                'B' => return assertion(|before, after| !is_word_boundary(before, after)),
                'Q' => {
                    let (text, rest) = self.rest.split_once("\\E").unwrap_or((self.rest, ""));
                    self.rest = rest;
                    let ops = text.chars().map(Op::Char).collect();
                    return Ok((ops, Some(text.chars().count())));
                }
                digit @ '1'..='9' => {
                    let slot = self.groups.get(digit as usize - '1' as usize);
                    let slot = *slot.ok_or("reference to non-existent subpattern")?;
                    return Ok((vec![Op::Backreference { slot, matches_unset: false }], None));
                }
                letter => (self.parse_escape(letter)?, false),
            },
            c => (vec![(c, c)], false),
        };
        if self.options.contains('i') {
            for (lower, upper) in ('a'..='z').zip('A'..='Z') {
                let has = |c| ranges.iter().any(|(low, high)| (*low..=*high).contains(&c));
                if has(lower) != has(upper) {
                    ranges.extend([(lower, lower), (upper, upper)]);
                }
            }
        }
        Ok((vec![Op::Set { ranges, classes: Vec::new(), is_negated }], Some(1)))
    }

    /// The characters that a backslash and `letter` stand for.
    fn parse_escape(&mut self, letter: char) -> Result<Vec<(char, char)>, String> {
        let c = match letter {
            'd' | 'D' => return Ok(posix_class_ranges("digit", letter == 'D')),
            's' | 'S' => return Ok(posix_class_ranges("space", letter == 'S')),
            'w' | 'W' => return Ok(posix_class_ranges("word", letter == 'W')),
            'h' | 'H' => return Ok(posix_class_ranges("blank", letter == 'H')),
            'e' => '\x1b',
            'f' => '\x0c',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            'x' if !self.rest.starts_with('{') => {
                let length = self.rest.chars().take(2).take_while(char::is_ascii_hexdigit).count();
                let (digits, rest) = self.rest.split_at(length);
                self.rest = rest;
                char::from(u8::from_str_radix(digits, 16).unwrap_or(0))
            }
            _ if letter.is_ascii_alphanumeric() => {
                return Err(format!("\\{letter}: not in this lab"));
            }
            c => c,
        };
        Ok(vec![(c, c)])
    }

    fn parse_bracket(&mut self) -> Result<(Vec<(char, char)>, bool), String> {
        let negated = self.eat("^");
        let mut ranges = Vec::new();
        while ranges.is_empty() || !self.eat("]") {
            let mut item = self.parse_bracket_item()?;
            if let [(first, last)] = &mut item[..]
                && !self.rest.starts_with("-]")
                && self.eat("-")
            {
                match self.parse_bracket_item()?[..] {
                    [(end, _)] if end >= *first => *last = end,
                    _ => return Err("range out of order in character class".into()),
                }
            }
            ranges.extend(item);
        }
        Ok((ranges, negated))
    }

    fn parse_bracket_item(&mut self) -> Result<Vec<(char, char)>, String> {
        let unterminated = "missing terminating ] for character class";
        if let Some((name, rest)) = self.rest.strip_prefix("[:").and_then(|it| it.split_once(":]"))
        {
            self.rest = rest;
            let ranges = if name == "ascii" {
                vec![('\0', '\x7f')]
            } else {
                posix_class_ranges(name, false)
            };
            return if ranges.is_empty() {
                Err("unknown POSIX class name".into())
            } else {
                Ok(ranges)
            };
        }
        match self.next().ok_or(unterminated)? {
            '\\' => {
                let letter = self.next().ok_or(unterminated)?;
                self.parse_escape(letter)
            }
            c => Ok(vec![(c, c)]),
        }
    }

    /// Everything that starts with `(`.
    fn parse_group(&mut self) -> Result<Fragment, String> {
        let outer_options = self.options.clone();
        let look = ["?=", "?!", "?<=", "?<!", "?>"].into_iter().find(|kind| self.eat(kind));
        let mut captures = look.is_none();
        if captures && (self.eat("?<") || self.eat("?P<")) {
            let name_end = self.rest.split_once('>');
            self.rest = name_end.ok_or("syntax error in subpattern name (missing terminator?)")?.1;
        } else if captures && self.eat("?") {
            let mut is_on = true;
            loop {
                match self.next().ok_or("missing closing parenthesis")? {
                    // These options last until the end of the enclosing group.
                    ')' => return Ok((Vec::new(), Some(0))),
                    ':' => break,
                    '-' => is_on = false,
                    letter @ ('i' | 'm' | 's') if is_on => self.options.push(letter),
                    letter @ ('i' | 'm' | 's') => self.options.retain(|other| other != letter),
                    other => return Err(format!("(?{other}: not in this lab")),
                }
            }
            captures = false;
        } else if captures && self.rest.starts_with('*') {
            return Err("(*: not in this lab".into());
        }
        let slot = self.slots;
        if captures {
            self.groups.push(slot);
            self.slots += 2;
        }
        self.depth += 1;
        SYNTAX_NESTING.check(self.depth)?;
        let (mut body, width) =
            self.parse_alternatives(look.is_some_and(|kind| kind.contains('<')))?;
        (self.depth, self.options) = (self.depth - 1, outer_options);
        if !self.eat(")") {
            return Err("missing closing parenthesis".into());
        }
        if captures {
            body.insert(0, Op::Save(slot));
            body.push(Op::Save(slot + 1));
        }
        Ok(match look {
            None => (body, width),
            Some("?>") => (vec![Op::Atomic(body)], width),
            Some(kind) => (vec![Op::Look { body, negated: kind.ends_with('!') }], Some(0)),
        })
    }
}

/// The number of instructions, including nested ones.
fn count_ops(ops: &[Op]) -> usize {
    let nested = |op: &Op| match op {
        Op::Look { body, .. } | Op::Atomic(body) => count_ops(body),
        _ => 0,
    };
    ops.len() + ops.iter().map(nested).sum::<usize>()
}
