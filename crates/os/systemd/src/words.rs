//! Splits commands and lists as systemd does, without a shell: quotes, escapes, variables and
//! specifiers.

use std::collections::BTreeMap;

/// Splits at white space outside of quotes. The error is a quote that is never closed.
pub(crate) fn split(text: &str) -> Result<Vec<String>, ()> {
    let (mut words, mut word, mut quote) = (Vec::new(), None::<String>, None);
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        match (c, quote) {
            ('\\', _) if quote != Some('\'') => {
                let next = chars.next().ok_or(())?;
                let text = word.get_or_insert_default();
                match next {
                    'n' => text.push('\n'),
                    't' => text.push('\t'),
                    's' => text.push(' '),
                    '"' | '\'' | '\\' | ' ' | '$' => text.push(next),
                    other => text.extend(['\\', other]),
                }
            }
            (c, Some(open)) if c == open => quote = None,
            ('"' | '\'', None) => {
                quote = Some(c);
                word.get_or_insert_default();
            }
            (c, None) if c.is_whitespace() => words.extend(word.take()),
            (c, _) => word.get_or_insert_default().push(c),
        }
    }
    words.extend(word);
    if quote.is_some() { Err(()) } else { Ok(words) }
}

/// Expands specifiers such as `%n`.
pub(crate) fn specified(text: &str, unit: &str, host: &str) -> String {
    let name = unit.strip_suffix(".service").unwrap_or(unit);
    let (mut out, mut chars) = (String::new(), text.chars());
    while let Some(c) = chars.next() {
        if c != '%' {
            out.push(c);
            continue;
        }
        match chars.next() {
            Some('n') => out.push_str(unit),
            Some('N' | 'p') => out.push_str(name),
            Some('H' | 'l') => out.push_str(host),
            Some('i' | 'I') => {}
            Some('u' | 'U') => out.push_str("root"),
            Some('h') => out.push_str("/root"),
            Some('t') => out.push_str("/run"),
            Some('S') => out.push_str("/var/lib"),
            Some('%') | None => out.push('%'),
            Some(other) => out.extend(['%', other]),
        }
    }
    out
}

/// Expands variables: `${NAME}` anywhere, and `$NAME` only as a whole word, which is then split.
/// Adds the names of unset variables to `unset`.
pub(crate) fn expanded(
    words: &[String],
    env: &BTreeMap<String, String>,
    unset: &mut Vec<String>,
) -> Vec<String> {
    let mut value = |name: &str| match env.get(name) {
        Some(value) => value.clone(),
        None => {
            unset.push(name.into());
            String::new()
        }
    };
    let mut all = Vec::new();
    for word in words {
        let name = word.strip_prefix('$').filter(|name| is_name(name));
        if let Some(name) = name {
            all.extend(value(name).split_whitespace().map(String::from));
            continue;
        }
        let (mut out, mut rest) = (String::new(), word.as_str());
        while let Some((before, after)) = rest.split_once('$') {
            out.push_str(before);
            rest = after;
            if let Some(after) = rest.strip_prefix('$') {
                out.push('$');
                rest = after;
            } else if let Some((name, after)) =
                rest.strip_prefix('{').and_then(|r| r.split_once('}'))
            {
                out.push_str(&value(name));
                rest = after;
            } else {
                out.push('$');
            }
        }
        out.push_str(rest);
        all.push(out);
    }
    all
}

fn is_name(text: &str) -> bool {
    let is_part = |c: char| c.is_ascii_alphanumeric() || c == '_';
    !text.is_empty() && text.chars().all(is_part) && !text.starts_with(|c: char| c.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn variables_are_expanded_as_in_systemd() {
        let env =
            [("A", "1 2"), ("B", "3")].map(|(name, value)| (name.into(), value.into())).into();
        let mut unset = Vec::new();
        let words = split("/bin/x $A --b=${B} \"$A ${B} $$\" ${C} x$B").expect("quotes are closed");
        let all = expanded(&words, &env, &mut unset);
        assert_eq!(all, ["/bin/x", "1", "2", "--b=3", "$A 3 $", "", "x$B"]);
        assert_eq!(unset, ["C"]);
        assert_eq!(split("a 'b"), Err(()));
    }
}
