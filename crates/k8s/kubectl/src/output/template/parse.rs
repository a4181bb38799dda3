//! The template parser.

use super::evaluate::FUNCTIONS;
use super::lex::{Token, syntax_error};
use super::{Branch, Node, Operand, Pipeline};

/// The nesting limit, which prevents a stack overflow.
const DEPTH_MAX: u32 = 64;

pub(super) fn parse(tokens: Vec<Token>) -> Result<Vec<Node>, String> {
    let mut parser = Parser { tokens, at: 0, line: 1, depth: 0 };
    let (nodes, end) = parser.parse_list()?;
    match end {
        Terminator::Eof => Ok(nodes),
        Terminator::End => Err(parser.error("unexpected {{end}}")),
        Terminator::Else => Err(parser.error("unexpected {{else}}")),
    }
}

/// The terminator of a list of nodes.
enum Terminator {
    Eof,
    End,
    /// The `else` keyword has been consumed.
    Else,
}

struct Parser {
    tokens: Vec<Token>,
    at: usize,
    line: usize,
    depth: u32,
}

impl Parser {
    fn error(&self, text: impl std::fmt::Display) -> String {
        syntax_error(self.line, text)
    }

    fn peek(&self) -> Option<&Token> {
        self.tokens.get(self.at)
    }

    fn next(&mut self) -> Option<Token> {
        let token = self.tokens.get(self.at).cloned();
        self.at += 1;
        token
    }

    fn skip_blanks(&mut self) {
        while self.peek() == Some(&Token::Blank) {
            self.at += 1;
        }
    }

    fn expect_close(&mut self) -> Result<(), String> {
        self.skip_blanks();
        match self.next() {
            Some(Token::Close) => Ok(()),
            _ => Err(self.error("unexpected token in action")),
        }
    }

    fn parse_list(&mut self) -> Result<(Vec<Node>, Terminator), String> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err(self.error("template is nested too deeply"));
        }
        let mut nodes = Vec::new();
        let end = loop {
            match self.next() {
                None => break Terminator::Eof,
                Some(Token::Text(text)) => nodes.push(Node::Text(text)),
                Some(Token::Open(line)) => {
                    self.line = line;
                    self.skip_blanks();
                    let word = match self.peek() {
                        Some(Token::Word(word)) => word.clone(),
                        _ => String::new(),
                    };
                    match word.as_str() {
                        "end" => {
                            self.at += 1;
                            self.expect_close()?;
                            break Terminator::End;
                        }
                        "else" => {
                            self.at += 1;
                            break Terminator::Else;
                        }
                        "if" | "with" | "range" => {
                            self.at += 1;
                            nodes.push(self.parse_branch(&word)?);
                        }
                        "break" | "continue" => {
                            self.at += 1;
                            self.expect_close()?;
                            nodes.push(if word == "break" { Node::Break } else { Node::Continue });
                        }
                        "define" | "template" | "block" => {
                            return Err(self.error(format!("{{{{{word}}}}} is not in this lab")));
                        }
                        _ => {
                            let pipe = self.parse_pipeline()?;
                            self.expect_close()?;
                            nodes.push(Node::Action(pipe));
                        }
                    }
                }
                Some(_) => return Err(self.error("unexpected token")),
            }
        };
        self.depth -= 1;
        Ok((nodes, end))
    }

    fn parse_branch(&mut self, word: &str) -> Result<Node, String> {
        let pipe = self.parse_pipeline()?;
        self.expect_close()?;
        let (then, end) = self.parse_list()?;
        let otherwise = match end {
            Terminator::Eof => return Err(self.error("unexpected EOF")),
            Terminator::End => Vec::new(),
            Terminator::Else => {
                self.skip_blanks();
                match self.peek().cloned() {
                    // `{{else if x}}` shares its end with the outer one.
                    Some(Token::Word(next)) if next == "if" || next == "with" => {
                        self.at += 1;
                        vec![self.parse_branch(&next)?]
                    }
                    _ => {
                        self.expect_close()?;
                        let (nodes, end) = self.parse_list()?;
                        match end {
                            Terminator::End => nodes,
                            Terminator::Eof => return Err(self.error("unexpected EOF")),
                            Terminator::Else => {
                                return Err(self.error("expected end; found {{else}}"));
                            }
                        }
                    }
                }
            }
        };
        let branch = Branch { pipe, then, otherwise };
        Ok(match word {
            "if" => Node::If(branch),
            "with" => Node::With(branch),
            _ => Node::Range(branch),
        })
    }

    fn parse_pipeline(&mut self) -> Result<Pipeline, String> {
        let mut pipe = Pipeline::default();
        let start = self.at;
        self.skip_blanks();
        while let Some(Token::Variable(name)) = self.peek().cloned() {
            self.at += 1;
            self.skip_blanks();
            match self.peek().cloned() {
                Some(Token::Sign(',')) => {
                    self.at += 1;
                    self.skip_blanks();
                    pipe.variables.push(name);
                }
                Some(Token::Assign { declares }) => {
                    self.at += 1;
                    pipe.variables.push(name);
                    pipe.declares = declares;
                    break;
                }
                _ => {
                    pipe.variables.clear();
                    self.at = start;
                    break;
                }
            }
        }
        loop {
            let command = self.parse_command()?;
            pipe.commands.push(command);
            if self.peek() != Some(&Token::Sign('|')) {
                return Ok(pipe);
            }
            self.at += 1;
        }
    }

    fn parse_command(&mut self) -> Result<Vec<Operand>, String> {
        let mut operands = Vec::new();
        loop {
            self.skip_blanks();
            match self.peek() {
                None | Some(Token::Close | Token::Sign(')' | '|')) => break,
                _ => operands.push(self.parse_operand()?),
            }
        }
        if operands.is_empty() {
            Err(self.error("missing value for command"))
        } else {
            Ok(operands)
        }
    }

    fn parse_operand(&mut self) -> Result<Operand, String> {
        let mut fields = Vec::new();
        let first = match self.next() {
            Some(Token::Field(name)) => {
                fields.push(name);
                Operand::Dot
            }
            Some(Token::Dot) => Operand::Dot,
            Some(Token::Constant(value)) => Operand::Constant(value),
            Some(Token::Variable(name)) => Operand::Variable(name),
            Some(Token::Word(name)) if FUNCTIONS.contains(&name.as_str()) => {
                Operand::Function(name)
            }
            Some(Token::Word(name)) => {
                return Err(self.error(format!("function \"{name}\" not defined")));
            }
            Some(Token::Sign('(')) => {
                self.depth += 1;
                if self.depth > DEPTH_MAX {
                    return Err(self.error("template is nested too deeply"));
                }
                let pipe = self.parse_pipeline()?;
                self.skip_blanks();
                if self.next() != Some(Token::Sign(')')) {
                    return Err(self.error("unclosed left paren"));
                }
                self.depth -= 1;
                Operand::Pipe(Box::new(pipe))
            }
            _ => return Err(self.error("unexpected token in operand")),
        };
        while let Some(Token::Field(name)) = self.peek().cloned() {
            self.at += 1;
            fields.push(name);
        }
        Ok(if fields.is_empty() { first } else { Operand::Fields(Box::new(first), fields) })
    }
}
