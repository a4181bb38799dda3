//! Finds and repairs the characters that editors, input methods and web pages put into commands.

use regex_lite::Match;

use crate::Warning;

const QUOTES: &str = "‘’“”„«»";
const DASHES: &str = "‐‑‒–—―−";

/// The text with ASCII in place of full-width characters and unusual spaces, and without invisible
/// characters. It is only for recognising commands.
pub(crate) fn fold(text: &str) -> String {
    let visible = pattern!("invisible").replace_all(text, "");
    pattern!("space").replace_all(&visible, " ").chars().map(to_half_width).collect()
}

fn to_half_width(c: char) -> char {
    match c {
        '！'..='～' => char::from_u32(c as u32 - 0xfee0).unwrap_or(c),
        _ => c,
    }
}

/// Quoted text and comments.
fn find_literals(line: &str) -> impl Iterator<Item = Match<'_>> {
    regex!(r#""(\\.|[^"\\])*"?|'[^']*'?|\s#\s.*"#).find_iter(line)
}

/// Each character, and whether it is shell syntax and not quoted text or a comment.
fn mark_syntax(line: &str) -> Vec<(char, bool)> {
    let mut literals = find_literals(line).peekable();
    let mark = |(at, c)| {
        while literals.next_if(|it| it.end() <= at).is_some() {}
        (c, literals.peek().is_none_or(|it| it.start() > at))
    };
    line.char_indices().map(mark).collect()
}

/// Undoes the changes that cannot be seen. Quoted text and text in other scripts keep theirs, except
/// for non-breaking spaces, which web pages use for indentation.
pub(crate) fn repair(line: &str) -> (String, Option<Warning>) {
    let mut repaired = line.replace('\u{a0}', " ");
    if !repaired.is_ascii() {
        let marked = mark_syntax(&repaired);
        let is_ascii = |at: usize| marked.get(at).is_none_or(|it| it.0.is_ascii());
        let repair_char = |(at, &(c, is_syntax)): (usize, &(char, bool))| {
            let folded = fold(c.encode_utf8(&mut [0; 4]));
            let is_prompt = at == 0 && ["$", "#"].contains(&folded.as_str());
            let is_stray =
                folded.trim().is_empty() && (is_ascii(at.wrapping_sub(1)) || is_ascii(at + 1));
            if is_syntax && (is_prompt || is_stray) { folded } else { c.into() }
        };
        repaired = marked.iter().enumerate().map(repair_char).collect();
    }
    let mut warning = (repaired != line).then_some(Warning::InvisibleCharacter);
    let length = repaired.trim_end().len();
    if length < repaired.len() && repaired[..length].ends_with('\\') {
        repaired.truncate(length);
        warning = Some(Warning::SpaceAfterBackslash);
    }
    (repaired, warning)
}

/// Whether a character only looks like shell syntax. Chinese punctuation in a value does not count.
pub(crate) fn has_typographic_syntax(line: &str) -> bool {
    let is_typographic = |c| QUOTES.contains(c) || DASHES.contains(c) || is_full_width_syntax(c);
    !line.is_ascii()
        && mark_syntax(line).iter().any(|&(c, is_syntax)| is_syntax && is_typographic(c))
}

/// Whether a shell would read a copy of the line differently than a person does. Typographic
/// characters inside a word, as in `O’Brien` or `2020–2021`, and quoted spaces are ordinary text.
pub(crate) fn is_uncopyable(line: &str) -> bool {
    let comment = find_literals(line).find(|it| !it.as_str().starts_with(['"', '\'']));
    let marked = mark_syntax(&line[..comment.map_or(line.len(), |it| it.start())]);
    let is_mangled = |(at, &(c, is_syntax)): (usize, &(char, bool))| {
        let before = marked.get(at.wrapping_sub(1)).map_or(' ', |it| it.0);
        let after = marked.get(at + 1).map_or(' ', |it| it.0);
        let starts_word = " \t=(".contains(before) && after != ' ';
        is_syntax
            && (QUOTES.contains(c) && starts_word
                || DASHES.contains(c) && (starts_word || before == '-')
                || is_full_width_syntax(c) && (before.is_ascii() || after.is_ascii_graphic()))
    };
    let with_plain_quoted_spaces =
        marked.iter().map(|&(c, is_syntax)| if c == '\u{a0}' && !is_syntax { ' ' } else { c });
    marked.iter().enumerate().any(is_mangled)
        || repair(&String::from_iter(with_plain_quoted_spaces)).1.is_some()
}

fn is_full_width_syntax(c: char) -> bool {
    to_half_width(c) != c && !"，：（）！？".contains(c)
}
