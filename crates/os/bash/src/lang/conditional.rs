//! `[[ ... ]]`: tests whose words are neither split nor globbed.

use super::ast::*;
use super::parser::{
    ParseResult, Parser, SyntaxError, unexpected_eof_error, unexpected_token_error,
};

/// Binary operators that are tokenised as ordinary words.
const BINARY_OPERATORS: [&str; 12] =
    ["=", "==", "!=", "=~", "-eq", "-ne", "-lt", "-le", "-gt", "-ge", "-nt", "-ot"];
/// The letters of the unary operators.
const UNARY_OPERATORS: &str = "abcdefghknprstuvwxzLNOGS";

impl Parser {
    /// The test after `[[`, up to and including `]]`.
    pub(super) fn parse_conditional(&mut self) -> ParseResult<Test> {
        let test = self.parse_nested(Self::parse_test_or)?;
        self.skip_newlines();
        if self.peek_raw_word() != "]]" {
            return Err(self.test_error());
        }
        self.at += 2;
        Ok(test)
    }

    fn test_error(&mut self) -> SyntaxError {
        match self.peek_token() {
            None => unexpected_eof_error(),
            Some(token) if token == "\n" => unexpected_token_error(&token),
            Some(token) => {
                SyntaxError::new(format!("syntax error in conditional expression near `{token}'"))
            }
        }
    }

    fn parse_test_or(&mut self) -> ParseResult<Test> {
        let mut left = self.parse_test_and()?;
        self.skip_newlines();
        while self.eat("||") {
            left = Test::Or(Box::new(left), Box::new(self.parse_test_and()?));
            self.skip_newlines();
        }
        Ok(left)
    }

    fn parse_test_and(&mut self) -> ParseResult<Test> {
        let mut left = self.parse_test_not()?;
        self.skip_newlines();
        while self.eat("&&") {
            left = Test::And(Box::new(left), Box::new(self.parse_test_not()?));
            self.skip_newlines();
        }
        Ok(left)
    }

    fn parse_test_not(&mut self) -> ParseResult<Test> {
        self.skip_newlines();
        if self.peek_raw_word() == "!" {
            self.at += 1;
            return Ok(Test::Not(Box::new(self.parse_nested(Self::parse_test_not)?)));
        }
        if self.eat("(") {
            let test = self.parse_nested(Self::parse_test_or)?;
            self.skip_newlines();
            return if self.eat(")") { Ok(test) } else { Err(self.test_error()) };
        }
        self.parse_test_primary()
    }

    fn parse_test_primary(&mut self) -> ParseResult<Test> {
        if self.peek_raw_word() == "]]" {
            return Err(self.test_error());
        }
        let flag = self.peek_raw_word();
        let mut letters = flag.strip_prefix('-').unwrap_or_default().chars();
        if letters.next().is_some_and(|c| UNARY_OPERATORS.contains(c)) && letters.next().is_none() {
            let start = self.at;
            self.at += 2;
            self.skip_blanks();
            if self.peek_raw_word() != "]]"
                && !BINARY_OPERATORS.contains(&self.peek_raw_word().as_str())
                && let Some(word) = self.parse_word()?
            {
                return Ok(Test::Unary(flag, word));
            }
            self.at = start;
        }
        let Some(left) = self.parse_word()? else { return Err(self.test_error()) };
        self.skip_blanks();
        let op = match self.peek_operator() {
            Some(op @ ("<" | ">")) => op.to_string(),
            _ => self.peek_raw_word(),
        };
        if !["<", ">"].contains(&op.as_str()) && !BINARY_OPERATORS.contains(&op.as_str()) {
            return Ok(Test::Text(left));
        }
        self.at += op.len();
        self.skip_blanks();
        let right = if op == "=~" { self.parse_regex()? } else { self.parse_word()? };
        match right {
            Some(right) => Ok(Test::Binary(left, op, right)),
            None => Err(self.test_error()),
        }
    }

    /// A regular expression, in which brackets and bars are plain.
    fn parse_regex(&mut self) -> ParseResult<Option<Word>> {
        let start = self.at;
        let mut parts = Word::new();
        let mut depth = 0;
        self.parse_nested(|parser| {
            parser.parse_word_parts(&mut parts, &mut |c| {
                depth += i32::from(c == '(') - i32::from(c == ')');
                c == '\n' || (depth <= 0 && " \t".contains(c))
            })
        })?;
        Ok((self.at > start).then_some(parts))
    }
}
