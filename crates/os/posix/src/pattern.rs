//! Shell patterns: `*`, `?` and `[...]`, for globbing, `case` and `${v%p}`. A backslash escapes the
//! next character.

use std::ops::Range;

/// True if the whole text matches.
pub fn matches(pattern: &str, text: &str) -> bool {
    let pattern: Vec<char> = pattern.chars().collect();
    let text: Vec<char> = text.chars().collect();
    matches_chars(&pattern, &text)
}

/// Iterative with a single backtracking point, so the time is bounded by the product of the
/// lengths.
fn matches_chars(pattern: &[char], text: &[char]) -> bool {
    let mut p = 0;
    let mut t = 0;
    let mut back: Option<(usize, usize)> = None;
    while t < text.len() {
        if pattern.get(p) == Some(&'*') {
            p += 1;
            back = Some((p, t));
            continue;
        }
        if let Some(used) = matches_one(&pattern[p..], text[t]) {
            p += used;
            t += 1;
            continue;
        }
        let Some((star, at)) = back else { return false };
        p = star;
        t = at + 1;
        back = Some((star, t));
    }
    pattern[p..].iter().all(|c| *c == '*')
}

/// How many pattern characters match this one character.
fn matches_one(pattern: &[char], c: char) -> Option<usize> {
    match *pattern.first()? {
        '?' => Some(1),
        '[' => match parse_bracket(pattern) {
            Some((set, used)) => set_contains(set, c).then_some(used),
            None => (c == '[').then_some(1),
        },
        '\\' if pattern.len() > 1 => (pattern[1] == c).then_some(2),
        p => (p == c).then_some(1),
    }
}

/// The inside of `[...]` and the length with brackets.
fn parse_bracket(pattern: &[char]) -> Option<(&[char], usize)> {
    let mut at = 1;
    if matches!(pattern.get(at), Some('!' | '^')) {
        at += 1;
    }
    if pattern.get(at) == Some(&']') {
        at += 1;
    }
    while at < pattern.len() {
        match pattern[at] {
            '[' if pattern.get(at + 1) == Some(&':') => {
                let close = pattern[at + 2..].windows(2).position(|w| w == [':', ']'])?;
                at += close + 4;
            }
            ']' => return Some((&pattern[1..at], at + 1)),
            '\\' => at += 2,
            _ => at += 1,
        }
    }
    None
}

fn set_contains(set: &[char], c: char) -> bool {
    let (negated, set) = match set.first() {
        Some('!' | '^') => (true, &set[1..]),
        _ => (false, set),
    };
    let mut at = 0;
    let mut found = false;
    while at < set.len() {
        if set[at] == '[' && set.get(at + 1) == Some(&':') {
            let name: String = set[at + 2..].iter().take_while(|c| **c != ':').collect();
            at += name.len() + 4;
            found |= class_contains(&name, c);
            continue;
        }
        if set[at] == '\\' && at + 1 < set.len() {
            at += 1;
        }
        if set.get(at + 1) == Some(&'-') && at + 2 < set.len() {
            found |= set[at] <= c && c <= set[at + 2];
            at += 3;
        } else {
            found |= set[at] == c;
            at += 1;
        }
    }
    found != negated
}

/// POSIX character classes in the C locale.
pub fn class_contains(name: &str, c: char) -> bool {
    match name {
        "alpha" => c.is_ascii_alphabetic(),
        "digit" => c.is_ascii_digit(),
        "alnum" => c.is_ascii_alphanumeric(),
        "upper" => c.is_ascii_uppercase(),
        "lower" => c.is_ascii_lowercase(),
        "space" => c.is_ascii_whitespace() || c == '\x0b',
        "blank" => c == ' ' || c == '\t',
        "punct" => c.is_ascii_punctuation(),
        "xdigit" => c.is_ascii_hexdigit(),
        "cntrl" => c.is_ascii_control(),
        "print" => c.is_ascii_graphic() || c == ' ',
        "graph" => c.is_ascii_graphic(),
        _ => false,
    }
}

/// Escapes every special character.
pub fn escape(text: &str) -> String {
    let mut out = String::new();
    for c in text.chars() {
        if "*?[]\\!^-".contains(c) {
            out.push('\\');
        }
        out.push(c);
    }
    out
}

/// `${v%p}` and its relatives: the text without the shortest or longest match at one end.
pub fn trim(text: &str, pattern: &str, suffix: bool, longest: bool) -> String {
    let pattern: Vec<char> = pattern.chars().collect();
    let chars: Vec<char> = text.chars().collect();
    let whole = |count: usize| {
        let part = if suffix { &chars[chars.len() - count..] } else { &chars[..count] };
        matches_chars(&pattern, part)
    };
    let found = if longest {
        (0..=chars.len()).rev().find(|n| whole(*n))
    } else {
        (0..=chars.len()).find(|n| whole(*n))
    };
    let count = found.unwrap_or(0);
    let rest = if suffix { &chars[..chars.len() - count] } else { &chars[count..] };
    rest.iter().collect()
}

/// Where a match must occur.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Anchor {
    /// Anywhere, at most this many times.
    Times(usize),
    Start,
    End,
}

/// Byte ranges of the longest match at each position, for `${v/p/r}` and its variants.
pub fn find_matches(text: &str, pattern: &str, anchor: Anchor) -> Vec<Range<usize>> {
    let pattern: Vec<char> = pattern.chars().collect();
    let chars: Vec<char> = text.chars().collect();
    let starts: Vec<usize> = text.char_indices().map(|(at, _)| at).chain([text.len()]).collect();
    let bytes = |from: usize, to: usize| starts[from]..starts[to];
    if anchor == Anchor::End {
        let at = (0..=chars.len()).find(|at| matches_chars(&pattern, &chars[*at..]));
        return at.map(|at| bytes(at, chars.len())).into_iter().collect();
    }
    let width = fixed_width(&pattern);
    let longest = |at: usize| {
        let ends = match width {
            Some(width) => at + width..=at + width,
            None => at..=chars.len(),
        };
        let fits = |end: &usize| *end <= chars.len() && matches_chars(&pattern, &chars[at..*end]);
        ends.rev().find(fits)
    };
    if anchor == Anchor::Start {
        return longest(0).map(|end| bytes(0, end)).into_iter().collect();
    }
    let Anchor::Times(matches_max) = anchor else { return Vec::new() };
    let mut found = Vec::new();
    let mut at = 0;
    while at < chars.len() && found.len() < matches_max && !pattern.is_empty() {
        match longest(at).filter(|end| *end > at) {
            Some(end) => {
                found.push(bytes(at, end));
                at = end;
            }
            None => at += 1,
        }
    }
    found
}

/// How many characters a pattern matches, if that is always the same number.
fn fixed_width(pattern: &[char]) -> Option<usize> {
    let mut at = 0;
    let mut count = 0;
    while at < pattern.len() {
        at += match pattern[at] {
            '*' => return None,
            '[' => parse_bracket(&pattern[at..]).map_or(1, |(_, used)| used),
            '\\' if at + 1 < pattern.len() => 2,
            _ => 1,
        };
        count += 1;
    }
    Some(count)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn matches_are_the_longest_at_their_place() {
        let found = |text, pattern, anchor| {
            find_matches(text, pattern, anchor).into_iter().map(|at| &text[at]).collect::<Vec<_>>()
        };
        let all = Anchor::Times(usize::MAX);
        assert_eq!(found("aXbXXc", "X", all), ["X", "X", "X"]);
        assert_eq!(found("aXbXXc", "X*X", all), ["XbXX"]);
        assert_eq!(found("éaéb", "é?", Anchor::Times(1)), ["éa"]);
        assert_eq!(found("ab.c.d", ".*", Anchor::End), [".c.d"]);
        assert_eq!(found("ab", "b", Anchor::Start), [""; 0]);
        assert_eq!(found("abab", "a*", Anchor::Start), ["abab"]);
        assert_eq!(found("ab", "", all), [""; 0]);
    }
}
