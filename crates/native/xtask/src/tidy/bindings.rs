//! Finds `let (a, b) = (x, y);`, which hides each name from its value.
//!
//! A refutable pattern, as in `let (Some(a), Some(b)) = (x, y) else { .. }`, is allowed.

use super::Source;
use super::mask::mask;

/// Reports each statement that binds a tuple pattern to a tuple expression.
pub fn findings(source: &Source) -> Vec<String> {
    if !source.is_rust() || source.is_generated() {
        return Vec::new();
    }
    let code = mask(&source.text);
    code.match_indices("let (")
        .filter(|(at, _)| is_tuple_binding(&code[at + "let ".len()..]).is_some())
        .map(|(at, _)| code[..at].matches('\n').count() + 1)
        .map(|line| format!("{}:{line}: bind one variable per `let`", source.path))
        .collect()
}

fn is_tuple_binding(code: &str) -> Option<()> {
    let mut rest = after_tuple(code)?;
    if let Some(types) = rest.strip_prefix(':') {
        rest = after_tuple(types)?;
    }
    after_tuple(rest.strip_prefix('=')?)?.starts_with(';').then_some(())
}

/// The code after the tuple that `code` starts with.
fn after_tuple(code: &str) -> Option<&str> {
    let inner = code.trim_start().strip_prefix('(')?;
    let mut depth = 0;
    let mut has_comma = false;
    for (at, character) in inner.char_indices() {
        match character {
            '(' | '[' | '{' => depth += 1,
            ')' if depth == 0 => return has_comma.then(|| inner[at + 1..].trim_start()),
            ')' | ']' | '}' => depth -= 1,
            ',' => has_comma |= depth == 0,
            _ => {}
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_tuple_that_is_built_to_be_taken_apart_is_reported() {
        for (text, found) in [
            ("let (a, mut b) = (f(1, 2), \")\");", 1),
            ("let (a, b): (u8, u8) =\n    (1, { let (c, d) = (2, 3); c + d });", 2),
            ("let (a, b) = pair();", 0),
            ("let (a, b) = (pair(1, 2));", 0),
            ("let (a, b) = (x, y).max(z);", 0),
            ("let (Some(a), Some(b)) = (x, y) else { return };", 0),
            ("if let (1, b) = (x, y) {}", 0),
            ("// let (a, b) = (x, y);", 0),
        ] {
            let source = Source { path: "a.rs".into(), text: text.into() };
            assert_eq!(findings(&source).len(), found, "{text}");
        }
    }
}
