//! Finds the characters in output that have no glyph, such as those in protobuf data. The terminal
//! shows a dot for each, as a hex dump does.

/// Control characters, and the replacement for bytes that are not UTF-8.
fn is_binary(c: char) -> bool {
    (c.is_control() && c != '\n' && c != '\t') || c == char::REPLACEMENT_CHARACTER
}

pub(crate) fn has_binary(text: &str) -> bool {
    text.chars().any(is_binary)
}

/// Splits text into runs that are either all binary or all printable.
pub(crate) fn split_runs(mut text: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        let binary = is_binary(text.chars().next()?);
        let end = text.char_indices().find(|(_, c)| is_binary(*c) != binary);
        let (run, rest) = text.split_at(end.map_or(text.len(), |(at, _)| at));
        text = rest;
        Some(run)
    })
}

pub(crate) fn replace_with_dots(text: &str) -> String {
    text.chars().map(|c| if is_binary(c) { '\u{b7}' } else { c }).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_characters_without_a_glyph_become_dots() {
        let text = "k8s\0\n\u{c}\u{2}v1\t\u{e9}\u{fffd}";
        assert_eq!(replace_with_dots(text), "k8s\u{b7}\n\u{b7}\u{b7}v1\t\u{e9}\u{b7}");
        let expected = ["k8s", "\0", "\n", "\u{c}\u{2}", "v1\t\u{e9}", "\u{fffd}"];
        assert_eq!(split_runs(text).collect::<Vec<_>>(), expected);
        assert!(!has_binary("a\tb\n"));
    }
}
