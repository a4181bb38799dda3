//! Splits commands and lists as systemd does, without a shell: quotes, escapes and variables.

use crate::unit_file::BLANKS;

#[derive(Debug, Default)]
pub(crate) struct Word {
    pub(crate) text: String,
    /// It has an escape sequence that C does not know, which was kept as it is.
    pub(crate) has_unknown_escape: bool,
    /// A quote is never closed.
    pub(crate) is_unbalanced: bool,
}

/// Takes the first word from `rest`. Without `c_escapes`, a backslash only quotes the next
/// character.
pub(crate) fn extract_first_word(rest: &mut &str, c_escapes: bool) -> Option<Word> {
    let mut chars = rest.trim_start_matches(BLANKS).chars();
    chars.clone().next()?;
    let mut word = Word::default();
    let mut quote = None;
    while let Some(c) = chars.next() {
        match c {
            '\\' if !c_escapes => word.text.extend(chars.next()),
            '\\' => match unescape(chars.as_str()) {
                Some((c, after)) => {
                    word.text.push(c);
                    chars = after.chars();
                }
                None => {
                    word.has_unknown_escape = true;
                    word.text.push('\\');
                    word.text.extend(chars.next());
                }
            },
            c if quote == Some(c) => quote = None,
            '"' | '\'' if quote.is_none() => quote = Some(c),
            c if quote.is_none() && BLANKS.contains(&c) => break,
            c => word.text.push(c),
        }
    }
    *rest = chars.as_str().trim_start_matches(BLANKS);
    word.is_unbalanced = quote.is_some();
    Some(word)
}

/// Reads the escape sequence after a backslash. Returns its character and the text after it.
fn unescape(text: &str) -> Option<(char, &str)> {
    let first = text.chars().next()?;
    let (start, end, radix) = match first {
        'x' => (1, 3, 16),
        'u' => (1, 5, 16),
        'U' => (1, 9, 16),
        '0'..='3' => (0, 3, 8),
        _ => {
            let at = "abfnrtvs\\\"'".find(first)?;
            return Some((char::from(b"\x07\x08\x0c\n\r\t\x0b \\\"'"[at]), &text[1..]));
        }
    };
    let code = u32::from_str_radix(text.get(start..end)?, radix).ok().filter(|code| *code > 0)?;
    Some((char::from_u32(code)?, &text[end..]))
}

/// Splits a list at blanks outside quotes.
pub fn split(mut text: &str) -> Vec<String> {
    std::iter::from_fn(|| extract_first_word(&mut text, false)).map(|word| word.text).collect()
}

/// Expands variables: `${NAME}` anywhere, and `$NAME` only as a whole word, which is then split.
pub(crate) fn expand_variables(words: &[String], env: &posix::Env<String>) -> Vec<String> {
    let value = |name: &str| env.get(name).map_or("", String::as_str);
    let mut all = Vec::new();
    for word in words {
        if let Some(name) = word.strip_prefix('$').filter(|name| !name.starts_with(['{', '$'])) {
            all.extend(split(value(name)));
            continue;
        }
        let mut out = String::new();
        let mut rest = word.as_str();
        while let Some((before, after)) = rest.split_once('$') {
            out += before;
            let braced = after.strip_prefix('{').and_then(|inner| inner.split_once('}'));
            // `${NAME:-default}` is left for a shell.
            let (text, after) = match braced.filter(|(name, _)| !name.contains(':')) {
                Some((name, after)) => (value(name), after),
                None => ("$", after.strip_prefix('$').unwrap_or(after)),
            };
            out += text;
            rest = after;
        }
        all.push(out + rest);
    }
    all
}

/// Whether the text is a valid name for an environment variable.
pub(crate) fn is_variable_name(text: &str) -> bool {
    let is_part = |c: char| c.is_ascii_alphanumeric() || c == '_';
    text.chars().all(is_part) && text.starts_with(|c: char| !c.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn variables_are_expanded_as_in_systemd() {
        let env = [("A", "1 '2 x'"), ("B", "3")].map(|(name, value)| (name.into(), value.into()));
        let words = split("/bin/x $A --b=${B} \"-$A ${B} $$\" ${C} $C x$B ${B:-4}");
        let all = expand_variables(&words, &posix::Env::from_iter(env));
        assert_eq!(all, ["/bin/x", "1", "2 x", "--b=3", "-$A 3 $", "", "x$B", "${B:-4}"]);
    }

    #[test]
    fn unknown_escapes_are_kept_and_open_quotes_noticed() {
        let mut rest = r"'\x41\s\101' \$a 'b";
        let words: Vec<Word> = std::iter::from_fn(|| extract_first_word(&mut rest, true)).collect();
        let found: Vec<_> =
            words.iter().map(|it| (&*it.text, it.has_unknown_escape, it.is_unbalanced)).collect();
        assert_eq!(found, [("A A", false, false), (r"\$a", true, false), ("b", false, true)]);
    }
}
