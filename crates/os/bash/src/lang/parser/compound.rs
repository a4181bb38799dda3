//! The grammar of compound commands: groups, loops, conditions, `case` and functions.

use super::*;

impl Parser {
    pub(super) fn parse_compound(&mut self) -> ParseResult<Option<CommandKind>> {
        self.skip_blanks();
        if self.starts_with("((")
            && let Some(inner) = self.parse_double_parens()?
        {
            return Ok(Some(CommandKind::Arith(inner)));
        }
        if self.eat("(") {
            let list = self.parse_body()?;
            self.expect(")")?;
            return Ok(Some(CommandKind::Subshell(Rc::new(list))));
        }
        let Some(keyword) = self.peek_keyword() else { return self.parse_function() };
        let kind = match keyword.as_str() {
            "{" => {
                self.at += 1;
                let list = self.parse_body()?;
                self.expect_keyword("}")?;
                CommandKind::Group(list)
            }
            "if" => self.parse_if()?,
            "for" => self.parse_for()?,
            "case" => self.parse_case()?,
            "while" | "until" => {
                self.at += keyword.len();
                let condition = self.parse_body()?;
                CommandKind::While {
                    until: keyword == "until",
                    condition,
                    body: self.parse_do_group()?,
                }
            }
            "function" => {
                self.at += keyword.len();
                self.skip_blanks();
                let name = self.peek_raw_word();
                self.at += name.chars().count();
                self.skip_blanks();
                if !self.starts_with("((") && self.eat("(") {
                    self.expect(")")?;
                }
                self.parse_function_body(name)?
            }
            "[[" => {
                self.at += 2;
                CommandKind::Test(self.parse_conditional()?)
            }
            "in" | "time" => return Ok(None),
            "select" | "coproc" => {
                return Err(SyntaxError::new(format!("{keyword}: not in this lab")));
            }
            _ => return Err(unexpected_token_error(&keyword)),
        };
        Ok(Some(kind))
    }

    /// `name() command`.
    fn parse_function(&mut self) -> ParseResult<Option<CommandKind>> {
        let name = self.peek_raw_word();
        let start = self.at;
        if !name.is_empty() && !name.contains(['$', '\'', '"', '\\', '=', '`']) {
            self.at += name.chars().count();
            if self.eat("(") {
                self.expect(")")?;
                return self.parse_function_body(name).map(Some);
            }
            self.at = start;
        }
        Ok(None)
    }

    fn parse_function_body(&mut self, name: String) -> ParseResult<CommandKind> {
        self.skip_newlines();
        let start = self.at;
        let heredocs = self.removed_heredocs.len();
        let body = Rc::new(self.parse_command()?);
        let text = (self.removed_heredocs.len() == heredocs).then(|| self.text_from(start).into());
        Ok(CommandKind::Function { name, body, text })
    }

    fn expect(&mut self, operator: &str) -> ParseResult<()> {
        self.skip_newlines();
        if self.eat(operator) {
            return Ok(());
        }
        Err(self
            .peek_token()
            .map_or_else(unexpected_eof_error, |token| unexpected_token_error(&token)))
    }

    fn parse_do_group(&mut self) -> ParseResult<List> {
        self.expect_keyword("do")?;
        let body = self.parse_body()?;
        self.expect_keyword("done")?;
        Ok(body)
    }

    fn parse_if(&mut self) -> ParseResult<CommandKind> {
        let mut branches = Vec::new();
        self.at += 2;
        loop {
            let condition = self.parse_body()?;
            self.expect_keyword("then")?;
            branches.push((condition, self.parse_body()?));
            match self.peek_keyword().as_deref() {
                Some("elif") => self.at += 4,
                Some("else") => {
                    self.at += 4;
                    let otherwise = Some(self.parse_body()?);
                    self.expect_keyword("fi")?;
                    return Ok(CommandKind::If { branches, otherwise });
                }
                _ => {
                    self.expect_keyword("fi")?;
                    return Ok(CommandKind::If { branches, otherwise: None });
                }
            }
        }
    }

    fn parse_for(&mut self) -> ParseResult<CommandKind> {
        let start = self.at;
        self.at += 3;
        self.skip_blanks();
        if self.starts_with("((")
            && let Some(head) = self.parse_double_parens()?
        {
            self.eat(";");
            return Ok(CommandKind::ForArith {
                head: split_arith_for(head)?,
                body: self.parse_do_group()?,
            });
        }
        let name = self.peek_raw_word();
        // The name is validated at run time.
        if name.is_empty() {
            return Err(self
                .peek_token()
                .map_or_else(unexpected_eof_error, |token| unexpected_token_error(&token)));
        }
        self.at += name.chars().count();
        self.skip_newlines();
        let mut words = None;
        if self.peek_keyword().as_deref() == Some("in") {
            self.at += 2;
            let mut list = Vec::new();
            self.skip_blanks();
            while let Some(word) = self.parse_word()? {
                list.push(word);
                self.skip_blanks();
            }
            words = Some(list);
        }
        let text = self.text_from(start).trim().to_string();
        self.eat(";");
        Ok(CommandKind::For { name, words, text, body: self.parse_do_group()? })
    }

    fn parse_case(&mut self) -> ParseResult<CommandKind> {
        let start = self.at;
        self.at += 4;
        self.skip_blanks();
        let word = self.parse_word()?;
        let Some(word) = word else {
            return Err(self
                .peek_token()
                .map_or_else(unexpected_eof_error, |token| unexpected_token_error(&token)));
        };
        self.expect_keyword("in")?;
        let text = self.text_from(start);
        let mut arms = Vec::new();
        loop {
            self.skip_newlines();
            if self.peek_keyword().as_deref() == Some("esac") {
                self.at += 4;
                return Ok(CommandKind::Case { word, arms, text });
            }
            self.eat("(");
            let mut patterns = Vec::new();
            loop {
                self.skip_blanks();
                match self.parse_word()? {
                    Some(pattern) => patterns.push(pattern),
                    None => {
                        return Err(self.peek_token().map_or_else(unexpected_eof_error, |token| {
                            unexpected_token_error(&token)
                        }));
                    }
                }
                if !self.eat("|") {
                    break;
                }
            }
            self.expect(")")?;
            let body = self.parse_nested(Self::parse_list)?;
            let ends = [
                (";;&", ArmTerminator::TestNext),
                (";&", ArmTerminator::FallThrough),
                (";;", ArmTerminator::Break),
            ];
            let end = ends.into_iter().find(|(operator, _)| self.eat(operator));
            arms.push(CaseArm {
                patterns,
                body,
                terminator: end.map_or(ArmTerminator::Break, |(_, then)| then),
            });
            if end.is_none() {
                self.expect_keyword("esac")?;
                return Ok(CommandKind::Case { word, arms, text });
            }
        }
    }
}

/// `init; condition; step` of an arithmetic `for`.
fn split_arith_for(head: Word) -> ParseResult<[Word; 3]> {
    let mut words = [Word::new(), Word::new(), Word::new()];
    let mut at = 0;
    for part in head {
        let WordPart::Literal(text) = part else {
            words[at].push(part);
            continue;
        };
        for (number, text) in text.split(';').enumerate() {
            at += usize::from(number > 0);
            let Some(word) = words.get_mut(at) else {
                return Err(SyntaxError::new("syntax error: `;' unexpected"));
            };
            word.push(WordPart::Literal(text.to_string()));
        }
    }
    if at < 2 {
        return Err(SyntaxError::new("syntax error: arithmetic expression required"));
    }
    Ok(words)
}
