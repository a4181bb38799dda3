//! The little shell syntax that the script export needs. The real parser, crate `bash`, is too large
//! for the page's own module.

/// Whether words can be put before and after the command without changing its structure.
pub(crate) fn is_simple_command(text: &str) -> bool {
    !text.contains(['\n', ';', '|', '&', '#', '(', '<'])
}

pub(crate) fn is_comment(text: &str) -> bool {
    text.lines().all(|line| line.starts_with('#'))
}

pub(crate) fn comment_out(text: &str) -> String {
    text.lines().map(|line| format!("# {line}")).collect::<Vec<_>>().join("\n")
}

pub(crate) fn format_here_document(text: &str) -> String {
    let mut end = String::from("EOF");
    while text.lines().any(|line| line == end) {
        end.push('_');
    }
    let newline = if text.is_empty() || text.ends_with('\n') { "" } else { "\n" };
    format!("<<'{end}'\n{text}{newline}{end}")
}

/// Whether the shell would ask for a continuation line.
pub(crate) fn is_incomplete(text: &str) -> bool {
    let mut quote = None;
    let mut depth = 0;
    let mut is_continued = false;
    let mut delimiters: Vec<String> = Vec::new();
    for line in text.split('\n') {
        if let Some(delimiter) = delimiters.first().filter(|_| quote.is_none() && !is_continued) {
            if line.trim_start_matches('\t') == delimiter {
                delimiters.remove(0);
            }
            continue;
        }
        // The line's syntax, with quoted text replaced by `_`.
        let mut syntax = String::new();
        let mut characters = line.char_indices();
        is_continued = false;
        while let Some((at, character)) = characters.next() {
            match (quote, character) {
                (None | Some('"'), '\\') => is_continued = characters.next().is_none(),
                (Some(open), _) if open == character => quote = None,
                (Some(_), _) => {}
                (None, '\'' | '"' | '`') => {
                    quote = Some(character);
                    syntax.push('_');
                }
                (None, '#') if syntax.is_empty() || syntax.ends_with(' ') => break,
                (None, _) => {
                    if !syntax.ends_with('<') {
                        delimiters.extend(here_document_delimiter(&line[at..]));
                    }
                    syntax.push(character);
                }
            }
        }
        depth += nesting_delta(&syntax);
        is_continued |=
            delimiters.is_empty() && ["|", "&&"].iter().any(|end| syntax.trim_end().ends_with(end));
    }
    quote.is_some() || depth > 0 || is_continued || !delimiters.is_empty()
}

/// The delimiter of the here-document that starts here, if one does.
fn here_document_delimiter(text: &str) -> Option<String> {
    let word = text.strip_prefix("<<")?.trim_start_matches(['-', ' ']);
    let word =
        word.split([' ', '<', '>', '|', ';', '&', ')']).next()?.replace(['\'', '"', '\\'], "");
    // A number is the operand of an arithmetic shift.
    word.starts_with(|first: char| !first.is_ascii_digit()).then_some(word)
}

/// The number of compound commands that a line opens, minus those that it closes.
fn nesting_delta(syntax: &str) -> i32 {
    // The patterns of `case` have unbalanced parentheses.
    let is_pattern = syntax.contains(";;") || syntax.trim_start().starts_with("case ");
    let count = |bracket| syntax.matches(bracket).count() as i32;
    let mut depth = if is_pattern { 0 } else { count('(') - count(')') };
    for command in syntax.split([';', '|', '&', '(', ')']) {
        for word in command.split_whitespace() {
            match word {
                "if" | "while" | "until" | "{" => depth += 1,
                "do" | "then" | "else" | "elif" | "!" | "time" => {}
                other => {
                    depth += i32::from(["for", "case"].contains(&other));
                    depth -= i32::from(["fi", "done", "esac", "}"].contains(&other));
                    break;
                }
            }
        }
    }
    depth
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_is_incomplete_until_its_last_line() {
        for command in [
            "etcdctl txn -i # it's for you",
            "echo for if \\' \"a'b\" ${X} $((1 << 2)) <<< done",
            "for i in 1 2; do\nif true; then echo $i\nfi\ndone",
            "cat > f <<'EOF'\nit's (\nEOF",
            "echo 'a\nb' \\\n c |\nwc",
            "f() {\necho $(\ndate)\n}",
            "case a in\na) echo;;\nesac",
        ] {
            assert!(!is_incomplete(command), "{command}");
            for (at, _) in command.match_indices('\n') {
                assert!(is_incomplete(&command[..at]), "{}", &command[..at]);
            }
        }
    }
}
