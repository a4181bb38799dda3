//! The grammar of label selectors.

use std::collections::BTreeSet;

use super::{Operator, Requirement, names};

/// A token is a word, an operator, or empty at the end. `in` and `notin` are operators only after a
/// key.
struct Tokens<'t> {
    rest: &'t str,
}

fn is_blank(character: char) -> bool {
    matches!(character, ' ' | '\t' | '\r' | '\n')
}

fn is_special(character: char) -> bool {
    matches!(character, '=' | '!' | '(' | ')' | ',' | '>' | '<')
}

fn is_word(token: &str) -> bool {
    token.starts_with(|character| !is_special(character))
}

impl<'t> Tokens<'t> {
    fn split_next(&self) -> (&'t str, &'t str) {
        let rest = self.rest.trim_start_matches(is_blank);
        let end = if rest.starts_with("==") || rest.starts_with("!=") {
            2
        } else if rest.starts_with(is_special) {
            1
        } else {
            rest.find(|character| is_special(character) || is_blank(character))
                .unwrap_or(rest.len())
        };
        rest.split_at(end)
    }

    fn peek(&self) -> &'t str {
        self.split_next().0
    }

    fn next(&mut self) -> &'t str {
        let (token, rest) = self.split_next();
        self.rest = rest;
        token
    }
}

pub(super) fn parse_requirements(text: &str) -> Result<Vec<Requirement>, String> {
    // Go's scanner takes a zero byte for the end.
    let mut tokens = Tokens { rest: text.split('\0').next().unwrap_or_default() };
    let mut all = Vec::new();
    loop {
        let first = tokens.peek();
        if first.is_empty() {
            return Ok(all);
        }
        if !is_word(first) && first != "!" {
            return Err(format!("found '{first}', expected: !, identifier, or 'end of string'"));
        }
        let next = parse_requirement(&mut tokens);
        all.push(next.map_err(|error| format!("unable to parse requirement: {error}"))?);
        match tokens.next() {
            "" => return Ok(all),
            "," => {
                let next = tokens.peek();
                if !is_word(next) && next != "!" {
                    return Err(format!("found '{next}', expected: identifier after ','"));
                }
            }
            other => return Err(format!("found '{other}', expected: ',' or 'end of string'")),
        }
    }
}

fn parse_requirement(tokens: &mut Tokens<'_>) -> Result<Requirement, String> {
    let mut key = tokens.next();
    let is_negative = key == "!";
    if is_negative {
        key = tokens.next();
    }
    if !is_word(key) {
        return Err(format!("found '{key}', expected: identifier"));
    }
    let errors = names::validate_label_key(key);
    if !errors.is_empty() {
        let key = golang::quote::quote(key.as_bytes());
        return Err(format!("<nil>: Invalid value: {key}: {}", errors.join("; ")));
    }
    if is_negative {
        return Requirement::new(key, Operator::DoesNotExist, BTreeSet::new());
    }
    if matches!(tokens.peek(), "" | ",") {
        return Requirement::new(key, Operator::Exists, BTreeSet::new());
    }
    let operator = match tokens.next() {
        "in" => Operator::In,
        "notin" => Operator::NotIn,
        "=" => Operator::Equals,
        "==" => Operator::DoubleEquals,
        "!=" => Operator::NotEquals,
        ">" => Operator::Greater,
        "<" => Operator::Less,
        other => return Err(format!("found '{other}', expected: in, notin, =, ==, !=, gt, lt")),
    };
    let values = match operator {
        Operator::In | Operator::NotIn => parse_values(tokens)?,
        _ if matches!(tokens.peek(), "" | ",") => BTreeSet::from([String::new()]),
        _ => match tokens.next() {
            word if is_word(word) => BTreeSet::from([word.to_string()]),
            other => return Err(format!("found '{other}', expected: identifier")),
        },
    };
    Requirement::new(key, operator, values)
}

/// `(a,b)`, in which a value may be empty.
fn parse_values(tokens: &mut Tokens<'_>) -> Result<BTreeSet<String>, String> {
    let first = tokens.next();
    if first != "(" {
        return Err(format!("found '{first}' expected: '('"));
    }
    let first = tokens.peek();
    if !is_word(first) && first != "," && first != ")" {
        return Err(format!("found '{first}', expected: ',', ')' or identifier"));
    }
    let mut values = BTreeSet::new();
    let mut value = "";
    loop {
        match tokens.next() {
            ")" => {
                values.insert(value.to_string());
                return Ok(values);
            }
            "," => drop(values.insert(std::mem::take(&mut value).to_string())),
            word if is_word(word) && value.is_empty() => value = word,
            other if value.is_empty() => {
                return Err(format!("found '{other}', expected: ',', or identifier"));
            }
            other => return Err(format!("found '{other}', expected: ',' or ')'")),
        }
    }
}
