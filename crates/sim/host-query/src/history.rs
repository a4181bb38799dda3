//! The words of a history entry, on which the shell's `!$` and the line editor's Alt-`.` must agree.

const DELIMITERS: &[u8] = b" \t\n;&()|<>";
/// Longer operators come before their prefixes.
const OPERATORS: [&str; 11] = ["<<<", "<<-", "<<", ">>", "&&", "||", ";;", "&>", ">|", ">&", "<&"];

/// Splits a command as bash's history does. Quotes stay, and each operator is a word.
pub fn history_words(mut text: &str) -> Vec<&str> {
    let mut words = Vec::new();
    loop {
        text = text.trim_start_matches([' ', '\t', '\n']);
        if text.is_empty() {
            return words;
        }
        let (word, rest) = text.split_at(operator_len(text).unwrap_or_else(|| word_len(text)));
        words.push(word);
        text = rest;
    }
}

/// The length of the operator that begins here, with its descriptors, as in `2>&1`.
fn operator_len(text: &str) -> Option<usize> {
    let digits = |text: &str| text.bytes().take_while(u8::is_ascii_digit).count();
    let start = if text[digits(text)..].starts_with(['<', '>']) { digits(text) } else { 0 };
    let rest = &text[start..];
    if !DELIMITERS.contains(rest.as_bytes().first()?) || starts_substitution(rest.as_bytes()) {
        return None;
    }

    let operator = OPERATORS.into_iter().find(|it| rest.starts_with(it)).unwrap_or(&rest[..1]);
    let mut end = start + operator.len();
    if matches!(operator, ">&" | "<&") {
        end += digits(&text[end..]);
        end += usize::from(text[end..].starts_with('-'));
    }
    Some(end)
}

fn starts_substitution(text: &[u8]) -> bool {
    matches!(text, [b'$' | b'<' | b'>', b'(', ..])
}

fn word_len(text: &str) -> usize {
    let bytes = text.as_bytes();
    let mut at = 0;
    let mut depth = 0;
    let mut quote = None;
    while let Some(&byte) = bytes.get(at) {
        match (quote, byte) {
            (None | Some(b'"' | b'`'), b'\\') => at += 1,
            (Some(open), _) => quote = quote.filter(|_| byte != open),
            (None, b'(') if depth > 0 => depth += 1,
            (None, b')') if depth > 0 => depth -= 1,
            (None, _) if depth > 0 => {}
            (None, b'\'' | b'"' | b'`') => quote = Some(byte),
            (None, _) if starts_substitution(&bytes[at..]) => (at, depth) = (at + 1, 1),
            (None, _) if DELIMITERS.contains(&byte) => break,
            (None, _) => {}
        }
        at += 1;
    }
    at.min(text.len())
}
