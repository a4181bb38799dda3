//! Quotes strings so that the shell reads them back unchanged.

/// Characters that mean something to the shell.
const SPECIAL: &str = " \t\n'\"\\|&;()<>!{}*[]?^$`";

fn is_control(c: char) -> bool {
    c.is_control()
}

/// `'...'`.
pub(crate) fn single_quote(text: &str) -> String {
    format!("'{}'", text.replace('\'', "'\\''"))
}

/// `$'...'`.
fn ansi_c_quote(text: &str) -> String {
    let mut out = String::from("$'");
    for c in text.chars() {
        match c {
            '\n' => out.push_str("\\n"),
            '\t' => out.push_str("\\t"),
            '\r' => out.push_str("\\r"),
            '\u{7}' => out.push_str("\\a"),
            '\u{8}' => out.push_str("\\b"),
            '\u{b}' => out.push_str("\\v"),
            '\u{c}' => out.push_str("\\f"),
            '\u{1b}' => out.push_str("\\E"),
            '\'' => out.push_str("\\'"),
            '\\' => out.push_str("\\\\"),
            c if is_control(c) => out.push_str(&format!("\\{:03o}", u32::from(c))),
            c => out.push(c),
        }
    }
    out + "'"
}

fn needs_quoting(text: &str) -> bool {
    text.contains(|c| SPECIAL.contains(c)) || text.starts_with(['~', '#'])
}

/// As `set -x` shows a word, and `set` a value: quoted where it must be.
pub(crate) fn quote_if_needed(text: &str) -> String {
    match text {
        _ if text.contains(is_control) => ansi_c_quote(text),
        _ if needs_quoting(text) => single_quote(text),
        _ => text.into(),
    }
}

/// Like [`quote_if_needed`], but also quotes an empty word.
pub(crate) fn quote_argument(text: &str) -> String {
    if text.is_empty() { "''".into() } else { quote_if_needed(text) }
}

/// `${name@Q}`: always quoted.
pub(crate) fn quote_always(text: &str) -> String {
    if text.contains(is_control) { ansi_c_quote(text) } else { single_quote(text) }
}

/// `"..."`, as `declare -p` shows a value.
pub(crate) fn double_quote(text: &str) -> String {
    if text.contains(is_control) {
        return ansi_c_quote(text);
    }
    let mut out = String::from("\"");
    for c in text.chars() {
        if "\\\"$`".contains(c) {
            out.push('\\');
        }
        out.push(c);
    }
    out + "\""
}

/// Quotes the key of an associative array.
pub(crate) fn quote_array_key(text: &str) -> String {
    if text.is_empty() || needs_quoting(text) || text.contains(is_control) {
        return double_quote(text);
    }
    text.into()
}

/// `%q` of `printf`: with backslashes.
pub(crate) fn backslash_quote(text: &str) -> String {
    if text.is_empty() {
        return "''".into();
    }
    if text.contains(is_control) {
        return ansi_c_quote(text);
    }
    let mut out = String::new();
    let mut before = None;
    for c in text.chars() {
        let first = match c {
            '#' => before.is_none(),
            '~' => matches!(before, None | Some(':' | '=')),
            _ => false,
        };
        if first || SPECIAL.contains(c) || c == ',' {
            out.push('\\');
        }
        out.push(c);
        before = Some(c);
    }
    out
}
