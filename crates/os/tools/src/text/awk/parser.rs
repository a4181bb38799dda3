//! awk's grammar, by precedence climbing over characters.

use std::cell::Cell;

use posix::escape::{Style, unescape};
use posix::limits;

pub(super) type Program = Vec<(Pattern, Vec<Statement>)>;

pub(super) enum Pattern {
    Begin,
    End,
    Always,
    When(Expr),
    /// From a record that matches the first to one that matches the second, and whether that has begun.
    Range(Expr, Expr, Cell<bool>),
}

pub(super) enum Statement {
    Expr(Expr),
    Print(Vec<Expr>),
    Printf(Vec<Expr>),
    If(Expr, Vec<Statement>, Vec<Statement>),
    While(Expr, Vec<Statement>),
    For(Option<Box<Statement>>, Option<Expr>, Option<Box<Statement>>, Vec<Statement>),
    ForIn(String, String, Vec<Statement>),
    Block(Vec<Statement>),
    Next,
    Exit(Option<Expr>),
    Break,
    Continue,
    Delete(String, Option<Expr>),
}

pub(super) enum Expr {
    Number(f64),
    Text(String),
    Regex(String),
    Var(String),
    Index(String, Box<Expr>),
    Field(Box<Expr>),
    Assign(Box<Expr>, Option<&'static str>, Box<Expr>),
    /// `++` or `--`, prefix or postfix.
    Increment {
        target: Box<Expr>,
        by: f64,
        prefix: bool,
    },
    Binary(&'static str, Box<Expr>, Box<Expr>),
    Unary(char, Box<Expr>),
    Conditional(Box<Expr>, Box<Expr>, Box<Expr>),
    In(Box<Expr>, String),
    Call(String, Vec<Expr>),
}

/// Parts of awk that are left out, and would otherwise be taken for variables or unknown functions.
const UNSUPPORTED: [&str; 16] = [
    "ARGC", "ARGV", "close", "do", "exp", "func", "function", "gensub", "getline", "log",
    "nextfile", "rand", "srand", "strftime", "system", "systime",
];

struct Parser {
    text: Vec<char>,
    at: usize,
    depth: usize,
    /// The number of operators since the start of the statement or pattern.
    operators: usize,
    /// Inside `print`, `>` is a redirection, not a comparison.
    is_in_print: bool,
}

type ParseResult<T> = Result<T, String>;

pub(super) fn parse(text: &str) -> ParseResult<Program> {
    let mut parser =
        Parser { text: text.chars().collect(), at: 0, depth: 0, operators: 0, is_in_print: false };
    let mut program = Vec::new();
    loop {
        parser.skip("; \t\n\r");
        if parser.peek().is_none() {
            return Ok(program);
        }
        parser.operators = 0;
        let pattern = match parser.peek_word().as_str() {
            "BEGIN" => {
                parser.at += 5;
                Pattern::Begin
            }
            "END" => {
                parser.at += 3;
                Pattern::End
            }
            _ if parser.peek() == Some('{') => Pattern::Always,
            _ => match (parser.parse_expr()?, parser.eat(",")) {
                (from, true) => Pattern::Range(from, parser.parse_expr()?, Cell::new(false)),
                (when, false) => Pattern::When(when),
            },
        };
        parser.skip(" \t");
        let body = if parser.peek() == Some('{') {
            parser.parse_block()?
        } else {
            vec![Statement::Print(Vec::new())]
        };
        program.push((pattern, body));
    }
}

impl Parser {
    fn peek(&self) -> Option<char> {
        self.text.get(self.at).copied()
    }

    fn skip(&mut self, set: &str) {
        loop {
            match self.peek() {
                Some('#') if set.contains('\n') => {
                    while self.peek().is_some_and(|c| c != '\n') {
                        self.at += 1;
                    }
                }
                Some('\\') if self.text.get(self.at + 1) == Some(&'\n') => self.at += 2,
                Some(c) if set.contains(c) => self.at += 1,
                _ => return,
            }
        }
    }

    fn syntax_error<T>(&self) -> ParseResult<T> {
        let rest: String = self.text[self.at..].iter().take_while(|c| !c.is_whitespace()).collect();
        let near = if rest.is_empty() { "end of file" } else { &rest };
        Err(format!("syntax error at or near {near}"))
    }

    fn starts_with(&self, token: &str) -> bool {
        token.chars().enumerate().all(|(i, c)| self.text.get(self.at + i) == Some(&c))
    }

    fn eat(&mut self, token: &str) -> bool {
        self.skip(" \t");
        let found = self.starts_with(token);
        if found {
            self.at += token.len();
        }
        found
    }

    fn expect(&mut self, token: &str) -> ParseResult<()> {
        if self.eat(token) { Ok(()) } else { self.syntax_error() }
    }

    /// The name that starts here, not consumed.
    fn peek_word(&mut self) -> String {
        self.skip(" \t");
        let rest = &self.text[self.at..];
        if !rest.first().is_some_and(|c| c.is_ascii_alphabetic() || *c == '_') {
            return String::new();
        }
        rest.iter().take_while(|c| c.is_ascii_alphanumeric() || **c == '_').collect()
    }

    fn parse_nested<T>(
        &mut self,
        parse: impl FnOnce(&mut Self) -> ParseResult<T>,
    ) -> ParseResult<T> {
        if self.depth >= limits::SYNTAX_NESTING.max {
            return Err("program nests too deeply".into());
        }
        self.depth += 1;
        let result = parse(self);
        self.depth -= 1;
        result
    }

    fn parse_block(&mut self) -> ParseResult<Vec<Statement>> {
        self.expect("{")?;
        let mut body = Vec::new();
        loop {
            self.skip("; \t\n\r");
            if self.eat("}") {
                return Ok(body);
            }
            body.push(self.parse_nested(Self::parse_statement)?);
        }
    }

    fn parse_body(&mut self) -> ParseResult<Vec<Statement>> {
        self.skip(" \t\n\r");
        if self.eat(";") {
            return Ok(Vec::new());
        }
        Ok(vec![self.parse_nested(Self::parse_statement)?])
    }

    fn parse_statement(&mut self) -> ParseResult<Statement> {
        self.skip(" \t\n\r");
        if self.peek() == Some('{') {
            return Ok(Statement::Block(self.parse_block()?));
        }
        self.operators = 0;
        let word = self.peek_word();
        let start = self.at;
        self.at += word.len();
        let statement = match word.as_str() {
            "print" | "printf" => {
                let args = self.parse_print_args()?;
                if self.eat(">") || self.eat("|") {
                    return Err("output redirection: not in this lab".into());
                }
                if word == "print" { Statement::Print(args) } else { Statement::Printf(args) }
            }
            "if" => {
                self.expect("(")?;
                let condition = self.parse_expr()?;
                self.expect(")")?;
                let yes = self.parse_body()?;
                let mark = self.at;
                self.skip("; \t\n\r");
                let no = if self.peek_word() == "else" {
                    self.at += 4;
                    self.parse_body()?
                } else {
                    self.at = mark;
                    Vec::new()
                };
                return Ok(Statement::If(condition, yes, no));
            }
            "while" => {
                self.expect("(")?;
                let condition = self.parse_expr()?;
                self.expect(")")?;
                return Ok(Statement::While(condition, self.parse_body()?));
            }
            "for" => return self.parse_for(),
            "next" => Statement::Next,
            "break" => Statement::Break,
            "continue" => Statement::Continue,
            "exit" => {
                self.skip(" \t");
                let none = matches!(self.peek(), None | Some(';' | '}' | '\n'));
                Statement::Exit(if none { None } else { Some(self.parse_expr()?) })
            }
            "delete" => {
                let name = self.peek_word();
                self.at += name.len();
                let mut index = None;
                if self.eat("[") {
                    index = Some(self.parse_expr()?);
                    self.expect("]")?;
                }
                Statement::Delete(name, index)
            }
            _ => {
                self.at = start;
                Statement::Expr(self.parse_expr()?)
            }
        };
        self.skip(" \t");
        match self.peek() {
            None | Some(';' | '\n' | '}' | ')' | '#') => Ok(statement),
            Some('|') => Err("getline: not in this lab".into()),
            _ => self.syntax_error(),
        }
    }

    fn parse_for(&mut self) -> ParseResult<Statement> {
        self.expect("(")?;
        let start = self.at;
        let name = self.peek_word();
        self.at += name.len();
        if !name.is_empty() && self.peek_word() == "in" {
            self.at += 2;
            let array = self.peek_word();
            self.at += array.len();
            if self.eat(")") {
                return Ok(Statement::ForIn(name, array, self.parse_body()?));
            }
        }
        self.at = start;
        let first = if self.eat(";") {
            None
        } else {
            Some(Box::new(self.parse_nested(Self::parse_statement)?))
        };
        if first.is_some() {
            self.expect(";")?;
        }
        self.skip(" \t");
        let condition = if self.peek() == Some(';') { None } else { Some(self.parse_expr()?) };
        self.expect(";")?;
        self.skip(" \t");
        let step = if self.peek() == Some(')') {
            None
        } else {
            Some(Box::new(self.parse_nested(Self::parse_statement)?))
        };
        self.expect(")")?;
        Ok(Statement::For(first, condition, step, self.parse_body()?))
    }

    fn parse_print_args(&mut self) -> ParseResult<Vec<Expr>> {
        self.is_in_print = true;
        let mut args = Vec::new();
        self.skip(" \t");
        while !matches!(self.peek(), None | Some(';' | '}' | '\n' | '>' | '|' | '#')) {
            args.push(self.parse_expr()?);
            if !self.eat(",") {
                break;
            }
        }
        self.is_in_print = false;
        // `printf("...", x)`: one parenthesised list.
        if let [Expr::Call(name, _)] = args.as_slice()
            && name.is_empty()
            && let Some(Expr::Call(_, inner)) = args.pop()
        {
            return Ok(inner);
        }
        Ok(args)
    }

    fn parse_expr(&mut self) -> ParseResult<Expr> {
        self.parse_nested(|parser| {
            let left = parser.parse_conditional()?;
            if !matches!(left, Expr::Var(_) | Expr::Index(..) | Expr::Field(_)) {
                return Ok(left);
            }
            for op in ["+=", "-=", "*=", "/=", "%=", "^="] {
                if parser.eat(op) {
                    let sign =
                        ["+", "-", "*", "/", "%", "^"].into_iter().find(|s| op.starts_with(s));
                    return Ok(Expr::Assign(left.into(), sign, parser.parse_expr()?.into()));
                }
            }
            parser.skip(" \t");
            if parser.starts_with("=") && !parser.starts_with("==") {
                parser.at += 1;
                return Ok(Expr::Assign(left.into(), None, parser.parse_expr()?.into()));
            }
            Ok(left)
        })
    }

    fn parse_conditional(&mut self) -> ParseResult<Expr> {
        let condition = self.parse_binary(1)?;
        if !self.eat("?") {
            return Ok(condition);
        }
        let yes = self.parse_expr()?;
        self.expect(":")?;
        Ok(Expr::Conditional(condition.into(), yes.into(), self.parse_expr()?.into()))
    }

    fn peek_operator(&mut self) -> Option<(&'static str, u8)> {
        self.skip(" \t");
        const OPERATORS: [(&str, u8); 16] = [
            ("||", 1),
            ("&&", 2),
            ("!~", 4),
            ("~", 4),
            ("==", 5),
            ("!=", 5),
            ("<=", 5),
            (">=", 5),
            ("<", 5),
            (">", 5),
            ("+", 7),
            ("-", 7),
            ("*", 8),
            ("/", 8),
            ("%", 8),
            ("^", 10),
        ];
        if self.peek_word() == "in" {
            return Some(("in", 3));
        }
        let found = OPERATORS.into_iter().find(|(op, _)| self.starts_with(op));
        if let Some((op, _)) = found {
            let assigns = "+-*/%^".contains(op) && self.text.get(self.at + 1) == Some(&'=');
            if assigns || (op == ">" && self.is_in_print) {
                return None;
            }
            return found;
        }
        // Adjacent values are concatenated.
        let value = self.peek().is_some_and(|c| c.is_ascii_alphanumeric() || "\"$(_.!".contains(c));
        (value && !self.starts_with("!=")).then_some(("", 6))
    }

    fn parse_binary(&mut self, precedence_min: u8) -> ParseResult<Expr> {
        let mut left = self.parse_nested(Self::parse_unary)?;
        while let Some((op, level)) = self.peek_operator() {
            if level < precedence_min {
                break;
            }
            self.operators += 1;
            limits::OPERATORS.check(self.operators)?;
            self.at += op.len();
            if op == "in" {
                let array = self.peek_word();
                self.at += array.len();
                left = Expr::In(left.into(), array);
                continue;
            }
            if op == "&&" || op == "||" {
                self.skip(" \t\n\r");
            }
            let right =
                self.parse_nested(|p| p.parse_binary(if op == "^" { level } else { level + 1 }))?;
            left = Expr::Binary(op, left.into(), right.into());
        }
        Ok(left)
    }

    fn parse_unary(&mut self) -> ParseResult<Expr> {
        for (token, by) in [("++", 1.0), ("--", -1.0)] {
            if self.eat(token) {
                let target = Box::new(self.parse_primary()?);
                return Ok(Expr::Increment { target, by, prefix: true });
            }
        }
        for sign in ['!', '-', '+'] {
            if self.eat(&sign.to_string()) {
                let precedence_min = if sign == '!' { 9 } else { 8 };
                return Ok(Expr::Unary(
                    sign,
                    self.parse_nested(|p| p.parse_binary(precedence_min))?.into(),
                ));
            }
        }
        let value = self.parse_primary()?;
        if matches!(value, Expr::Var(_) | Expr::Index(..) | Expr::Field(_)) {
            for (token, by) in [("++", 1.0), ("--", -1.0)] {
                if self.starts_with(token) {
                    self.at += 2;
                    return Ok(Expr::Increment { target: value.into(), by, prefix: false });
                }
            }
        }
        Ok(value)
    }

    fn parse_primary(&mut self) -> ParseResult<Expr> {
        self.skip(" \t");
        match self.peek() {
            Some('$') => {
                self.at += 1;
                let inner = if self.starts_with("++") || self.starts_with("--") {
                    self.parse_nested(Self::parse_unary)?
                } else {
                    self.parse_nested(Self::parse_primary)?
                };
                Ok(Expr::Field(inner.into()))
            }
            Some('"') => {
                self.at += 1;
                Ok(Expr::Text(self.parse_quoted('"')?))
            }
            Some('/') => {
                self.at += 1;
                Ok(Expr::Regex(self.parse_quoted('/')?))
            }
            Some('(') => {
                self.at += 1;
                let outer = std::mem::replace(&mut self.is_in_print, false);
                let mut list = vec![self.parse_expr()?];
                while self.eat(",") {
                    list.push(self.parse_expr()?);
                }
                self.is_in_print = outer;
                self.expect(")")?;
                if list.len() > 1 {
                    return Ok(Expr::Call(String::new(), list));
                }
                // A parenthesised value is neither an assignment target nor a bare regex match.
                Ok(list.pop().map_or(Expr::Number(0.0), |inner| Expr::Unary('(', inner.into())))
            }
            Some(c) if c.is_ascii_digit() || c == '.' => {
                let rest = &self.text[self.at..];
                let digits: String =
                    rest.iter().take_while(|c| c.is_ascii_digit() || **c == '.').collect();
                self.at += digits.len();
                let mut digits = digits;
                if matches!(self.peek(), Some('e' | 'E')) {
                    let signed = matches!(self.text.get(self.at + 1), Some('-' | '+'));
                    let from = (self.at + 1 + usize::from(signed)).min(self.text.len());
                    let count = self.text[from..].iter().take_while(|c| c.is_ascii_digit()).count();
                    if count > 0 {
                        digits.extend(&self.text[self.at..from + count]);
                        self.at = from + count;
                    }
                }
                digits.parse().map(Expr::Number).or_else(|_| self.syntax_error())
            }
            _ => self.parse_name(),
        }
    }

    fn parse_name(&mut self) -> ParseResult<Expr> {
        let name = self.peek_word();
        if name.is_empty() || name == "in" {
            return self.syntax_error();
        }
        if UNSUPPORTED.contains(&name.as_str()) {
            return Err(format!("{name}: not in this lab"));
        }
        self.at += name.len();
        if self.starts_with("[") {
            self.at += 1;
            let index = self.parse_expr()?;
            self.expect("]")?;
            return Ok(Expr::Index(name, index.into()));
        }
        if self.starts_with("(") {
            self.at += 1;
            let mut args = Vec::new();
            while !self.eat(")") {
                args.push(self.parse_expr()?);
                if !self.eat(",") {
                    self.expect(")")?;
                    break;
                }
            }
            return Ok(Expr::Call(name, args));
        }
        if name == "length" {
            return Ok(Expr::Call(name, Vec::new()));
        }
        Ok(Expr::Var(name))
    }

    fn parse_quoted(&mut self, end: char) -> ParseResult<String> {
        let start = self.at;
        loop {
            match self.peek() {
                None | Some('\n') => {
                    let description = if end == '"' {
                        "runaway string constant"
                    } else {
                        "runaway regular expression"
                    };
                    let text: String = self.text[start..self.at].iter().collect();
                    return Err(format!("{description} {end}{text} ..."));
                }
                Some('\\') => self.at = (self.at + 2).min(self.text.len()),
                Some(c) if c == end => break,
                Some(_) => self.at += 1,
            }
        }
        let raw: String = self.text[start..self.at].iter().collect();
        self.at += 1;
        if end == '/' {
            return Ok(raw.replace("\\/", "/"));
        }
        let bytes = unescape(&raw, Style::Format).bytes;
        Ok(String::from_utf8_lossy(&bytes).into_owned())
    }
}
