//! Field selectors: `metadata.name=a,status.phase!=Running`.

use std::fmt;

/// Terms that must all hold, sorted by their texts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Selector {
    pub terms: Vec<Term>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Term {
    pub field: String,
    pub value: String,
    /// `!=`.
    pub is_negated: bool,
}

impl Selector {
    pub fn parse(text: &str) -> Result<Selector, String> {
        let mut parts = split_terms(text);
        parts.sort_unstable();
        let mut terms = Vec::new();
        for part in parts.into_iter().filter(|part| !part.is_empty()) {
            let unclear = || format!("invalid selector: '{text}'; can't understand '{part}'");
            let signs = part.char_indices().map(|(at, _)| part.split_at(at));
            let (field, is_negated, value) = signs
                .filter_map(|(field, rest)| {
                    let is_negated = rest.starts_with("!=");
                    let value = rest.strip_prefix("!=").or_else(|| rest.strip_prefix("=="));
                    Some((field, is_negated, value.or_else(|| rest.strip_prefix('='))?))
                })
                .next()
                .ok_or_else(unclear)?;
            terms.push(Term { field: field.to_string(), value: unescape(value)?, is_negated });
        }
        Ok(Selector { terms })
    }

    /// Whether an object matches. `field` returns a field's value, or an empty string if it is
    /// missing.
    pub fn matches(&self, field: impl Fn(&str) -> String) -> bool {
        self.terms.iter().all(|term| (field(&term.field) == term.value) != term.is_negated)
    }
}

/// Splits at unescaped commas.
fn split_terms(text: &str) -> Vec<&str> {
    let mut parts = Vec::new();
    let mut start = 0;
    let mut escaped = false;
    for (at, character) in text.char_indices() {
        if character == ',' && !escaped {
            parts.push(&text[start..at]);
            start = at + 1;
        }
        escaped = character == '\\' && !escaped;
    }
    parts.push(&text[start..]);
    parts
}

fn unescape(value: &str) -> Result<String, String> {
    let mut plain = String::new();
    let mut letters = value.chars();
    while let Some(character) = letters.next() {
        match character {
            '\\' => match letters.next() {
                Some(escaped @ ('\\' | ',' | '=')) => plain.push(escaped),
                other => {
                    let sequence: String = ['\\'].into_iter().chain(other).collect();
                    return Err(format!(
                        "invalid field selector: invalid escape sequence: {sequence}"
                    ));
                }
            },
            ',' | '=' => {
                let code = u32::from(character);
                return Err(format!(
                    "invalid field selector: unescaped character in value: {code}"
                ));
            }
            other => plain.push(other),
        }
    }
    Ok(plain)
}

impl fmt::Display for Selector {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (at, term) in self.terms.iter().enumerate() {
            let value = term.value.replace('\\', "\\\\").replace(',', "\\,").replace('=', "\\=");
            let comma = if at > 0 { "," } else { "" };
            let sign = if term.is_negated { "!=" } else { "=" };
            write!(out, "{comma}{}{sign}{value}", term.field)?;
        }
        Ok(())
    }
}
