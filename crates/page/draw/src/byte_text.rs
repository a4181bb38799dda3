//! Displays keys and values, which are arbitrary bytes, as text.

/// Returns printable UTF-8 unchanged, and anything else as ASCII with `\x00` escapes. The flag is
/// true if it was escaped. `is_cut` means that the bytes may end inside a character.
pub fn display_bytes(bytes: &[u8], is_cut: bool) -> (String, bool) {
    let text = match std::str::from_utf8(bytes) {
        // Only the last character is incomplete, so drop it.
        Err(error) if is_cut && error.error_len().is_none() => {
            std::str::from_utf8(&bytes[..error.valid_up_to()])
        }
        text => text,
    };
    let is_plain = |c: char| c >= ' ' && !('\x7f'..'\u{a0}').contains(&c) || c == '\n' || c == '\t';
    match text {
        Ok(text) if text.chars().all(is_plain) => (text.to_owned(), false),
        _ => (escape_bytes(bytes), true),
    }
}

/// A key, on one line.
pub fn display_key(key: &[u8]) -> String {
    let (text, _) = display_bytes(key, false);
    if text.contains(['\n', '\t']) { escape_bytes(key) } else { text }
}

/// At most `chars_max` characters on one line, with an ellipsis if truncated.
pub fn truncate_line(text: &str, chars_max: usize, is_cut: bool) -> String {
    let one = |c| match c {
        '\n' => '\u{23ce}',
        '\t' => ' ',
        c => c,
    };
    let mut chars = text.chars();
    let mut line: String = chars.by_ref().take(chars_max).map(one).collect();
    if is_cut || chars.next().is_some() {
        line.push('\u{2026}');
    }
    line
}

fn escape_bytes(bytes: &[u8]) -> String {
    let hex = |half: u8| char::from(b"0123456789abcdef"[usize::from(half)]);
    let mut text = String::new();
    for byte in bytes {
        match byte {
            b'\\' => text.push_str("\\\\"),
            b' '..=b'~' => text.push(char::from(*byte)),
            byte => text.extend(['\\', 'x', hex(byte >> 4), hex(byte & 15)]),
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_stays_and_everything_else_is_escaped() {
        let long = "\u{e9}".repeat(3);
        for (bytes, is_cut, text, is_escaped) in [
            (&b"Alice"[..], false, "Alice", false),
            (b"", false, "", false),
            (b"two\nlines\t", false, "two\nlines\t", false),
            (b"k8s\0\n\x0f\n\x02v1\\", false, "k8s\\x00\\x0a\\x0f\\x0a\\x02v1\\\\", true),
            (&long.as_bytes()[..5], true, "\u{e9}\u{e9}", false),
            (&long.as_bytes()[..5], false, "\\xc3\\xa9\\xc3\\xa9\\xc3", true),
            (b"\xff\xfe", true, "\\xff\\xfe", true),
            (b"a\x1b[2J", false, "a\\x1b[2J", true),
            ("a\u{85}".as_bytes(), false, "a\\xc2\\x85", true),
        ] {
            assert_eq!(display_bytes(bytes, is_cut), (text.into(), is_escaped), "{bytes:?}");
        }
        assert_eq!(display_key(b"/a\nb"), "/a\\x0ab");
        assert_eq!(display_key("/stra\u{df}e".as_bytes()), "/stra\u{df}e");
    }

    #[test]
    fn a_line_is_cut_between_characters() {
        assert_eq!(truncate_line("\u{e9}\u{e9}\u{e9}", 2, false), "\u{e9}\u{e9}\u{2026}");
        assert_eq!(truncate_line("ab", 2, false), "ab");
        assert_eq!(truncate_line("ab", 2, true), "ab\u{2026}");
        assert_eq!(truncate_line("a\nb\tc", 9, false), "a\u{23ce}b c");
    }
}
