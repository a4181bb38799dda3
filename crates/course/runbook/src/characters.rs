//! Finds and repairs the characters that editors, input methods and web pages put into commands.

use crate::Warning;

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

/// Each character, and whether it is shell syntax and not quoted text or a comment.
fn mark_syntax(line: &str) -> Vec<(char, bool)> {
    let mut literals = regex!(r#""(\\.|[^"\\])*"?|'[^']*'?|\s#\s.*"#).find_iter(line).peekable();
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
    let is_typographic = |c: char| {
        "‘’“”„«»‐‑‒–—―−".contains(c) || to_half_width(c) != c && !"，：（）！？".contains(c)
    };
    !line.is_ascii()
        && mark_syntax(line).iter().any(|&(c, is_syntax)| is_syntax && is_typographic(c))
}
