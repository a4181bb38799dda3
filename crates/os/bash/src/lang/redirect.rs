//! Redirections and here-documents.

use super::ast::*;
use super::parser::{Continuation, ParseResult, Parser, SyntaxError, unexpected_token_error};

impl Parser {
    pub(super) fn parse_redirect(&mut self) -> ParseResult<Option<Redirect>> {
        self.skip_blanks();
        if self.starts_with("<(") || self.starts_with(">(") {
            return Ok(None);
        }
        let digits = self.text[self.at..].iter().take_while(|c| c.is_ascii_digit()).count();
        let number: String = self.text[self.at..self.at + digits].iter().collect();
        let start = self.at;
        self.at += digits;
        let operator = match self.peek_operator() {
            Some(op @ ("<" | ">" | ">>" | ">|" | "<<" | "<<-" | "<<<" | ">&" | "<&" | "<>")) => op,
            Some(op @ ("&>" | "&>>")) if digits == 0 => op,
            _ => {
                self.at = start;
                return Ok(None);
            }
        };
        self.at += operator.len();
        let default = if operator.starts_with('<') { 0 } else { 1 };
        let fd = number.parse().unwrap_or(default);
        if operator.starts_with("<<") && operator != "<<<" {
            return self.parse_heredoc(fd, operator == "<<-").map(Some);
        }
        self.skip_blanks();
        let Some(target) = self.parse_word()? else {
            return Err(unexpected_token_error(&self.peek_token().unwrap_or("newline".into())));
        };
        let kind = match operator {
            "<" => RedirectKind::Read(target),
            "<>" => RedirectKind::ReadWrite(target),
            ">" | ">|" => RedirectKind::Write { target, forced: operator == ">|" },
            ">>" => RedirectKind::Append(target),
            "<<<" => {
                let mut text = vec![WordPart::DoubleQuoted(target)];
                text.push(WordPart::Quoted("\n".into()));
                RedirectKind::Text(text)
            }
            "&>" | "&>>" => RedirectKind::Both { target, append: operator == "&>>" },
            ">&" if digits == 0 && !is_descriptor(&target) => {
                RedirectKind::Both { target, append: false }
            }
            _ => RedirectKind::Duplicate(target),
        };
        Ok(Some(Redirect { fd, kind }))
    }

    /// The body starts on the next line. It is read ahead and cut out of the text, so that the tree
    /// needs no holes to be filled in later.
    fn parse_heredoc(&mut self, fd: u32, strip_tabs: bool) -> ParseResult<Redirect> {
        self.skip_blanks();
        let Some(word) = self.parse_word()? else {
            return Err(unexpected_token_error(&self.peek_token().unwrap_or("newline".into())));
        };
        let mut end = String::new();
        let mut quoted = false;
        for part in &word {
            match part {
                WordPart::Literal(text) => end.push_str(text),
                WordPart::Quoted(text) => {
                    end.push_str(text);
                    quoted = true;
                }
                WordPart::DoubleQuoted(parts) => {
                    quoted = true;
                    for part in parts {
                        if let WordPart::Literal(text) | WordPart::Quoted(text) = part {
                            end.push_str(text);
                        }
                    }
                }
                _ => {}
            }
        }
        let from = self.line_number();
        let text = match self.take_heredoc_body(&end, strip_tabs) {
            (text, true) => text,
            (text, false) => {
                // With several here-documents, the next lines belong to the first.
                self.continuation.get_or_insert(Continuation::HeredocEnd {
                    text: end,
                    strip_tabs,
                    from,
                });
                text
            }
        };
        let body = if quoted {
            vec![WordPart::Quoted(text)]
        } else {
            vec![WordPart::DoubleQuoted(
                Parser::new(&text, self.depth)
                    .parse_heredoc_body()
                    .map_err(SyntaxError::into_nested)?,
            )]
        };
        Ok(Redirect { fd, kind: RedirectKind::Text(body) })
    }

    /// Removes and returns the lines after this one up to the delimiter `end`, and whether it was
    /// found. If not, takes all remaining lines.
    fn take_heredoc_body(&mut self, end: &str, strip_tabs: bool) -> (String, bool) {
        let rest = &self.text[self.at..];
        let Some(newline) = rest.iter().position(|c| *c == '\n') else {
            return (String::new(), false);
        };
        let start = self.at + newline + 1;
        let mut at = start;
        let mut body = String::new();
        let mut ended = false;
        while at < self.text.len() {
            let line: String = self.text[at..].iter().take_while(|c| **c != '\n').collect();
            at = (at + line.chars().count() + 1).min(self.text.len());
            let line = if strip_tabs { line.trim_start_matches('\t') } else { line.as_str() };
            if line == end {
                ended = true;
                break;
            }
            body.push_str(line);
            body.push('\n');
        }
        let lines = self.text[start..at].iter().filter(|c| **c == '\n').count();
        self.removed_heredocs.push((start, lines as u32));
        self.text.drain(start..at);
        (body, ended)
    }
}

fn is_descriptor(word: &Word) -> bool {
    matches!(word.as_slice(), [WordPart::Literal(text)]
        if text == "-" || text.trim_end_matches('-').bytes().all(|b| b.is_ascii_digit()))
        || !matches!(word.as_slice(), [WordPart::Literal(_)])
}
