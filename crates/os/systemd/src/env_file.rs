//! The syntax of `EnvironmentFile=`, after systemd's `env-file.c`. It resembles a shell's
//! assignments, but has no `export`, no expansion and no comment after a value.

use std::str::Chars;

/// The assignments in order. Their names may be invalid.
pub fn parse(text: &str) -> Vec<(String, String)> {
    let mut all = Vec::new();
    let mut chars = text.chars();
    let mut name = String::new();
    while let Some(c) = chars.next() {
        match c {
            '\n' | '\r' => name.clear(),
            ' ' | '\t' if name.is_empty() => {}
            '#' | ';' if name.is_empty() => {
                while let Some(c) = chars.next().filter(|c| !matches!(c, '\n' | '\r')) {
                    // A backslash continues a comment too.
                    if c == '\\' {
                        chars.next();
                    }
                }
            }
            '=' if !name.is_empty() => {
                all.push((name.trim_end_matches([' ', '\t']).into(), parse_value(&mut chars)));
                name.clear();
            }
            c => name.push(c),
        }
    }
    all
}

/// Reads a value to the end of its last line.
fn parse_value(chars: &mut Chars<'_>) -> String {
    let mut text = String::new();
    // Quotes count only before the first unquoted character. Unquoted blanks at the end are cut.
    let mut is_bare = false;
    let mut kept = 0;
    while let Some(c) = chars.next() {
        match c {
            '\n' | '\r' => break,
            ' ' | '\t' => {
                text.extend(is_bare.then_some(c));
                continue;
            }
            '\'' if !is_bare => text.extend(chars.by_ref().take_while(|c| *c != '\'')),
            '"' if !is_bare => {
                while let Some(c) = chars.next().filter(|c| *c != '"') {
                    match if c == '\\' { chars.next() } else { None } {
                        None => text.push(c),
                        Some('\n') => {}
                        Some(next @ ('"' | '\\' | '`' | '$')) => text.push(next),
                        Some(next) => text.extend([c, next]),
                    }
                }
            }
            _ => {
                is_bare = true;
                let next = if c == '\\' { chars.next() } else { Some(c) };
                text.extend(next.filter(|c| !matches!(c, '\n' | '\r')));
            }
        }
        kept = text.len();
    }
    text.truncate(kept);
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    const VALID: &str =
        "# A=0\nA=m1=x,\\\nm2=y \rB = \"a \\\"b\\\"\\n\"\nC='x\ny' # c\nexport D=1\nE=a\"b\"\n";

    #[test]
    fn quotes_escapes_and_continued_lines_are_read() {
        let found = parse(VALID);
        let found: Vec<_> = found.iter().map(|(name, value)| format!("{name}={value}")).collect();
        assert_eq!(found, ["A=m1=x,m2=y", "B=a \"b\"\\n", "C=x\ny# c", "export D=1", "E=a\"b\""]);
    }

    #[test]
    fn damaged_environment_files_never_panic() {
        for bytes in test_support::mutations(VALID.as_bytes(), 2000) {
            let found = parse(&String::from_utf8_lossy(&bytes));
            assert!(found.iter().all(|(name, _)| !name.is_empty()));
        }
    }
}
