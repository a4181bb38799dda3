//! Where characters and words begin and end.

/// True for code points that combine with the previous one: accents, joiners, variation selectors
/// and skin tones.
fn is_combining(c: char) -> bool {
    matches!(c,
        '\u{300}'..='\u{36f}' | '\u{1ab0}'..='\u{1aff}' | '\u{20d0}'..='\u{20ff}'
        | '\u{200d}' | '\u{fe00}'..='\u{fe0f}' | '\u{1f3fb}'..='\u{1f3ff}')
}

/// The last character boundary at or before an offset.
pub(super) fn floor_boundary(text: &str, at: usize) -> usize {
    (0..=at.min(text.len())).rev().find(|at| text.is_char_boundary(*at)).unwrap_or(0)
}

/// The offset one visible character to the left.
pub(super) fn previous_grapheme(text: &str, at: usize) -> usize {
    let mut chars = text[..at].char_indices().rev().peekable();
    while let Some((start, c)) = chars.next() {
        let joined = chars.peek().is_some_and(|(_, before)| *before == '\u{200d}');
        if !is_combining(c) && !joined {
            return start;
        }
    }
    0
}

/// The offset one visible character to the right.
pub(super) fn next_grapheme(text: &str, at: usize) -> usize {
    let mut before = '\0';
    for (index, c) in text[at..].char_indices() {
        if index > 0 && !is_combining(c) && before != '\u{200d}' {
            return at + index;
        }
        before = c;
    }
    text.len()
}

/// The start of the alphanumeric word before the cursor.
pub(super) fn word_left(text: &str, at: usize) -> usize {
    skip_back_while(
        text,
        skip_back_while(text, at, |c| !c.is_alphanumeric()),
        char::is_alphanumeric,
    )
}

/// The end of the word after the cursor.
pub(super) fn word_right(text: &str, at: usize) -> usize {
    skip_forward_while(
        text,
        skip_forward_while(text, at, |c| !c.is_alphanumeric()),
        char::is_alphanumeric,
    )
}

/// The start of the whitespace-delimited word before the cursor.
pub(super) fn unix_word_left(text: &str, at: usize) -> usize {
    skip_back_while(text, skip_back_while(text, at, char::is_whitespace), |c| !c.is_whitespace())
}

fn skip_back_while(text: &str, at: usize, skip: impl Fn(char) -> bool) -> usize {
    text[..at].trim_end_matches(skip).len()
}

fn skip_forward_while(text: &str, at: usize, skip: impl Fn(char) -> bool) -> usize {
    text.len() - text[at..].trim_start_matches(skip).len()
}

/// The last word of a line, as `!$` would insert it.
pub(super) fn last_word(line: &str) -> &str {
    host_query::history_words(line).pop().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_cursor_moves_by_visible_characters() {
        for (text, stops) in [
            ("a\u{e9}z", vec![0, 1, 3, 4]),
            ("e\u{301}x", vec![0, 3, 4]),
            ("\u{1f469}\u{200d}\u{1f680}!", vec![0, 11, 12]),
            ("\u{1f44d}\u{1f3fd}", vec![0, 8]),
            ("\u{301}", vec![0, 2]),
        ] {
            let mut forth = vec![0];
            while *forth.last().unwrap() < text.len() {
                forth.push(next_grapheme(text, *forth.last().unwrap()));
            }
            assert_eq!(forth, stops, "{text}");
            let mut back = vec![text.len()];
            while *back.last().unwrap() > 0 {
                back.push(previous_grapheme(text, *back.last().unwrap()));
            }
            back.reverse();
            assert_eq!(back, stops, "{text}");
        }
    }

    #[test]
    fn the_last_word_follows_shell_quoting() {
        for (line, word) in [
            ("etcdctl put a 'b c' ", "'b c'"),
            ("echo a\\ b", "a\\ b"),
            ("echo \"a \\\" b\"", "\"a \\\" b\""),
            ("one", "one"),
            ("ls|wc", "wc"),
            ("ls 2>&1", "2>&1"),
            ("echo $(a (b) c)\\\u{e9}", "$(a (b) c)\\\u{e9}"),
            ("", ""),
            ("echo 'open quote", "'open quote"),
        ] {
            assert_eq!(last_word(line), word, "{line}");
        }
    }
}
