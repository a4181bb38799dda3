//! The template lexer.

use apimachinery::Value;

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Token {
    Text(String),
    /// `{{`, with the line that it is in.
    Open(usize),
    Close,
    /// `.name`
    Field(String),
    Dot,
    /// `$` or `$name`
    Variable(String),
    Word(String),
    Constant(Value),
    /// `(`, `)`, `|`, `,`
    Sign(char),
    /// `:=` and `=`
    Assign {
        declares: bool,
    },
    /// Whitespace, which matters only between operands.
    Blank,
}

pub(super) fn syntax_error(line: usize, text: impl std::fmt::Display) -> String {
    format!("template: output:{line}: {text}")
}

pub(super) fn lex(text: &str) -> Result<Vec<Token>, String> {
    let mut tokens = Vec::new();
    let mut rest = text;
    let line_of = |rest: &str| text[..text.len() - rest.len()].matches('\n').count() + 1;
    let mut trims = false;
    while let Some(start) = rest.find("{{") {
        let mut before = &rest[..start];
        if trims {
            before = before.trim_start();
        }
        let line = line_of(&rest[start..]);
        let mut inside = &rest[start + 2..];
        if let Some(trimmed) =
            inside.strip_prefix('-').filter(|next| next.starts_with([' ', '\n', '\t']))
        {
            before = before.trim_end();
            inside = trimmed;
        }
        if !before.is_empty() {
            tokens.push(Token::Text(before.to_string()));
        }
        if let Some(comment) = inside.trim_start().strip_prefix("/*") {
            let Some(end) = comment.find("*/") else {
                return Err(syntax_error(line, "unclosed comment"));
            };
            let after = comment[end + 2..].trim_start();
            trims = after.starts_with('-');
            let Some(after) = after.trim_start_matches('-').strip_prefix("}}") else {
                return Err(syntax_error(line, "comment ends before closing delimiter"));
            };
            rest = after;
            continue;
        }
        tokens.push(Token::Open(line));
        (rest, trims) = lex_action(inside, line, &mut tokens)?;
    }
    let end = if trims { rest.trim_start() } else { rest };
    if !end.is_empty() {
        tokens.push(Token::Text(end.to_string()));
    }
    Ok(tokens)
}

/// Lexes one action. Returns the remaining text and whether to trim its leading whitespace.
fn lex_action<'t>(
    text: &'t str,
    line: usize,
    tokens: &mut Vec<Token>,
) -> Result<(&'t str, bool), String> {
    let mut rest = text;
    loop {
        let trimmed = rest.trim_start();
        if trimmed.len() < rest.len() && !trimmed.is_empty() {
            tokens.push(Token::Blank);
        }
        for (close, trims) in [("}}", false), ("-}}", true)] {
            if let Some(after) = trimmed.strip_prefix(close) {
                if tokens.last() == Some(&Token::Blank) {
                    tokens.pop();
                }
                tokens.push(Token::Close);
                return Ok((after, trims));
            }
        }
        let Some(first) = trimmed.chars().next() else {
            return Err(syntax_error(line, "unclosed action"));
        };
        let is_word = |c: char| c.is_alphanumeric() || c == '_';
        let end_of = |text: &str| text.find(|c| !is_word(c)).unwrap_or(text.len());
        let length = match first {
            '(' | ')' | '|' | ',' => {
                tokens.push(Token::Sign(first));
                1
            }
            ':' if trimmed.starts_with(":=") => {
                tokens.push(Token::Assign { declares: true });
                2
            }
            '=' => {
                tokens.push(Token::Assign { declares: false });
                1
            }
            '"' | '`' => lex_quoted(trimmed, first, line, tokens)?,
            '\'' => return Err(syntax_error(line, "unterminated character constant")),
            '$' => {
                let end = end_of(&trimmed[1..]) + 1;
                tokens.push(Token::Variable(trimmed[1..end].to_string()));
                end
            }
            '.' if trimmed[1..].starts_with(|c: char| is_word(c) && !c.is_ascii_digit()) => {
                let end = end_of(&trimmed[1..]) + 1;
                tokens.push(Token::Field(trimmed[1..end].to_string()));
                end
            }
            '.' => {
                tokens.push(Token::Dot);
                1
            }
            '0'..='9' | '+' | '-' => lex_number(trimmed, line, tokens)?,
            _ if is_word(first) => {
                let end = end_of(trimmed);
                tokens.push(match &trimmed[..end] {
                    "true" => Token::Constant(true.into()),
                    "false" => Token::Constant(false.into()),
                    "nil" => Token::Constant(Value::Null),
                    word => Token::Word(word.to_string()),
                });
                end
            }
            other => {
                let code = u32::from(other);
                let text = format!("unrecognized character in action: U+{code:04X} '{other}'");
                return Err(syntax_error(line, text));
            }
        };
        rest = &trimmed[length..];
    }
}

fn lex_quoted(
    text: &str,
    quote: char,
    line: usize,
    tokens: &mut Vec<Token>,
) -> Result<usize, String> {
    let noun = if quote == '"' { "quoted string" } else { "raw quoted string" };
    let unterminated = || syntax_error(line, format!("unterminated {noun}"));
    let mut escaped = false;
    for (at, character) in text.char_indices().skip(1) {
        if escaped {
            escaped = false;
        } else if character == '\\' && quote == '"' {
            escaped = true;
        } else if character == '\n' && quote == '"' {
            return Err(unterminated());
        } else if character == quote {
            let literal = &text[..=at];
            let plain = match quote {
                '`' => literal[1..at].to_string(),
                _ => match golang::quote::unquote(literal) {
                    Some(bytes) => String::from_utf8_lossy(&bytes).into_owned(),
                    None => return Err(syntax_error(line, "invalid syntax")),
                },
            };
            tokens.push(Token::Constant(plain.into()));
            return Ok(at + 1);
        }
    }
    Err(unterminated())
}

fn lex_number(text: &str, line: usize, tokens: &mut Vec<Token>) -> Result<usize, String> {
    let is_part = |c: char| c.is_alphanumeric() || ['_', '.', '+', '-'].contains(&c);
    let end = text.find(|c| !is_part(c)).unwrap_or(text.len());
    let digits = &text[..end];
    let whole = golang::number::parse_int(digits, 0).ok().map(Value::from);
    let value = whole.or_else(|| digits.parse::<f64>().ok().map(Value::from));
    let value =
        value.ok_or_else(|| syntax_error(line, format!("bad number syntax: \"{digits}\"")))?;
    tokens.push(Token::Constant(value));
    Ok(end)
}
