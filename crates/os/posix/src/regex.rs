//! POSIX basic and extended expressions, translated for the `regex-lite` crate.
//!
//! Left out: back-references. Text that is not UTF-8 is matched with replacement characters.

use regex_lite::{Regex, RegexBuilder};

/// Which of the two POSIX dialects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dialect {
    Basic,
    Extended,
    Fixed,
}

/// Compiles a regular expression. The error is a message for the user.
pub fn compile(text: &str, dialect: Dialect, ignore_case: bool) -> Result<Regex, String> {
    let translated = match dialect {
        Dialect::Fixed => regex_lite::escape(text),
        Dialect::Basic | Dialect::Extended => translate(text, dialect == Dialect::Extended)?,
    };
    RegexBuilder::new(&translated)
        .case_insensitive(ignore_case)
        .dot_matches_new_line(true)
        .build()
        .map_err(|_| "Invalid regular expression".to_string())
}

/// Decodes the escapes for single characters that sed and awk know and grep does not, such as `\r`
/// and `\x1b`, also inside brackets. Other escapes are kept.
pub fn decode_escapes(text: &str) -> String {
    let mut out = String::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('\\') {
        out.push_str(before);
        let length = match decode_escape(after) {
            Some((c, length)) => {
                // The result is a plain character, not an operator.
                if "\\&.*[]^$".contains(c) {
                    out.push('\\');
                }
                out.push(c);
                length
            }
            None => {
                let next = after.chars().next();
                out.push('\\');
                out.extend(next);
                next.map_or(0, char::len_utf8)
            }
        };
        rest = &after[length..];
    }
    out + rest
}

/// The character for the escape at the start of `text`, which follows a backslash, and the
/// escape's length. A byte above 127 is encoded as by [`crate::encode_lossless`].
pub fn decode_escape(text: &str) -> Option<(char, usize)> {
    let (radix, digits_max) = match text.chars().next()? {
        'x' => (16, 2),
        'o' => (8, 3),
        'd' => (10, 3),
        letter => {
            let at = "afnrtv".find(letter)?;
            return Some((char::from(b"\x07\x0c\n\r\t\x0b"[at]), 1));
        }
    };
    let length = text[1..].chars().take(digits_max).take_while(|c| c.is_digit(radix)).count();
    let byte = u8::from_str_radix(&text[1..=length], radix).ok()?;
    Some((crate::encode_lossless(&[byte]).chars().next()?, 1 + length))
}

/// Whether an extended expression is found in a text.
pub fn is_match(expression: &str, text: &str) -> Result<bool, String> {
    compile(expression, Dialect::Extended, false).map(|regex| regex.is_match(text))
}

/// The match of an extended expression, followed by its capture groups. Empty if there is no match.
pub fn match_groups(
    expression: &str,
    text: &str,
    ignore_case: bool,
) -> Result<Vec<String>, String> {
    let regex = compile(expression, Dialect::Extended, ignore_case)?;
    let Some(captures) = regex.captures(text) else { return Ok(Vec::new()) };
    let group = |at| captures.get(at).map_or("", |group| group.as_str()).to_string();
    Ok((0..captures.len()).map(group).collect())
}

fn translate(text: &str, extended: bool) -> Result<String, String> {
    let chars: Vec<char> = text.chars().collect();
    let mut out = String::new();
    let mut at = 0;
    let mut depth = 0i32;
    // At the start of an expression `*` is plain and `^` an anchor.
    let mut start = true;
    while at < chars.len() {
        let c = chars[at];
        at += 1;
        let was_start = std::mem::replace(&mut start, false);
        match c {
            '\\' => {
                let Some(next) = chars.get(at).copied() else {
                    return Err("Trailing backslash".into());
                };
                at += 1;
                match next {
                    '(' | ')' | '{' | '}' | '|' | '+' | '?' if !extended => {
                        out.push(next);
                        depth += i32::from(next == '(') - i32::from(next == ')');
                        start = next == '(' || next == '|';
                    }
                    'w' | 'W' | 's' | 'S' | 'b' | 'B' | 'n' | 't' => {
                        out.push('\\');
                        out.push(next);
                    }
                    '<' | '>' => out.push_str("\\b"),
                    '1'..='9' if out.contains('(') => {
                        return Err("back-references: not in this lab".into());
                    }
                    '1'..='9' => return Err("Invalid back reference".into()),
                    next => push_literal(&mut out, next),
                }
            }
            '[' => at = translate_bracket(&chars, at, &mut out)?,
            '*' if was_start => push_literal(&mut out, '*'),
            '^' if !extended && !was_start => out.push_str("\\^"),
            '^' => {
                out.push('^');
                start = true;
            }
            '$' if !extended && at < chars.len() && chars[at] != '\\' => out.push_str("\\$"),
            '(' | ')' | '{' | '}' | '|' | '+' | '?' => {
                if !extended {
                    push_literal(&mut out, c);
                } else if c == '{' && chars.get(at) == Some(&',') {
                    out.push_str("{0");
                } else if c == '{' && !chars.get(at).is_some_and(char::is_ascii_digit) {
                    out.push_str("\\{");
                } else {
                    out.push(c);
                    depth += i32::from(c == '(') - i32::from(c == ')');
                    start = c == '(' || c == '|';
                }
            }
            '.' | '*' | '$' => out.push(c),
            c => push_literal(&mut out, c),
        }
        if depth < 0 {
            return Err("Unmatched ) or \\)".into());
        }
    }
    if depth > 0 { Err("Unmatched ( or \\(".into()) } else { Ok(out) }
}

fn push_literal(out: &mut String, c: char) {
    if c.is_ascii_punctuation() && !"\"'/,;:<>=@!%_`".contains(c) {
        out.push('\\');
    }
    out.push(c);
}

/// A bracket expression, where a backslash is plain.
fn translate_bracket(chars: &[char], mut at: usize, out: &mut String) -> Result<usize, String> {
    out.push('[');
    if chars.get(at) == Some(&'^') {
        out.push('^');
        at += 1;
    }
    let first = at;
    loop {
        let unmatched = "Unmatched [, [^, [:, [., or [=";
        let c = *chars.get(at).ok_or(unmatched)?;
        at += 1;
        match c {
            ']' if at - 1 > first => {
                out.push(']');
                return Ok(at);
            }
            '[' if chars.get(at) == Some(&':') => {
                let close = chars[at + 1..].iter().position(|c| *c == ']').ok_or(unmatched)?;
                out.push('[');
                out.extend(&chars[at..=at + 1 + close]);
                at += close + 2;
            }
            '\\' | '[' | ']' | '&' | '~' => {
                out.push('\\');
                out.push(c);
            }
            c => out.push(c),
        }
    }
}
