//! The grammar of compound commands: groups, loops, conditions, `case` and functions.

use super::*;

impl Parser {
    pub(super) fn compound(&mut self) -> Parse<Option<Kind>> {
        self.skip_blanks();
        if self.starts_with("((")
            && let Some(inner) = self.double_parens()?
        {
            return Ok(Some(Kind::Arith(inner)));
        }
        if self.eat("(") {
            let list = self.body()?;
            self.expect(")")?;
            return Ok(Some(Kind::Subshell(Rc::new(list))));
        }
        let Some(keyword) = self.keyword() else { return self.function() };
        let kind = match keyword.as_str() {
            "{" => {
                self.at += 1;
                let list = self.body()?;
                self.expect_keyword("}")?;
                Kind::Group(list)
            }
            "if" => self.if_clause()?,
            "for" => self.for_clause()?,
            "case" => self.case_clause()?,
            "while" | "until" => {
                self.at += keyword.len();
                let condition = self.body()?;
                Kind::While { until: keyword == "until", condition, body: self.do_group()? }
            }
            "function" => {
                self.at += keyword.len();
                self.skip_blanks();
                let name = self.raw_word();
                self.at += name.chars().count();
                self.skip_blanks();
                if !self.starts_with("((") && self.eat("(") {
                    self.expect(")")?;
                }
                self.skip_newlines();
                Kind::Function { name, body: Rc::new(self.command()?) }
            }
            "[[" => {
                self.at += 2;
                Kind::Test(self.conditional()?)
            }
            "in" | "time" => return Ok(None),
            "select" | "coproc" => {
                return Err(SyntaxError::new(format!("{keyword}: not in this lab")));
            }
            _ => return Err(unexpected(&keyword)),
        };
        Ok(Some(kind))
    }

    /// `name() command`.
    fn function(&mut self) -> Parse<Option<Kind>> {
        let name = self.raw_word();
        let start = self.at;
        if !name.is_empty() && !name.contains(['$', '\'', '"', '\\', '=', '`']) {
            self.at += name.chars().count();
            if self.eat("(") {
                self.expect(")")?;
                self.skip_newlines();
                return Ok(Some(Kind::Function { name, body: Rc::new(self.command()?) }));
            }
            self.at = start;
        }
        Ok(None)
    }

    fn expect(&mut self, operator: &str) -> Parse<()> {
        self.skip_newlines();
        if self.eat(operator) {
            return Ok(());
        }
        Err(self.token().map_or_else(end_of_file, |token| unexpected(&token)))
    }

    fn do_group(&mut self) -> Parse<List> {
        self.expect_keyword("do")?;
        let body = self.body()?;
        self.expect_keyword("done")?;
        Ok(body)
    }

    fn if_clause(&mut self) -> Parse<Kind> {
        let mut branches = Vec::new();
        self.at += 2;
        loop {
            let condition = self.body()?;
            self.expect_keyword("then")?;
            branches.push((condition, self.body()?));
            match self.keyword().as_deref() {
                Some("elif") => self.at += 4,
                Some("else") => {
                    self.at += 4;
                    let otherwise = Some(self.body()?);
                    self.expect_keyword("fi")?;
                    return Ok(Kind::If { branches, otherwise });
                }
                _ => {
                    self.expect_keyword("fi")?;
                    return Ok(Kind::If { branches, otherwise: None });
                }
            }
        }
    }

    fn for_clause(&mut self) -> Parse<Kind> {
        let start = self.at;
        self.at += 3;
        self.skip_blanks();
        if self.starts_with("((")
            && let Some(head) = self.double_parens()?
        {
            self.eat(";");
            return Ok(Kind::ForArith { head: split_head(head)?, body: self.do_group()? });
        }
        let name = self.raw_word();
        // The name is validated at run time.
        if name.is_empty() {
            return Err(self.token().map_or_else(end_of_file, |token| unexpected(&token)));
        }
        self.at += name.chars().count();
        self.skip_newlines();
        let mut words = None;
        if self.keyword().as_deref() == Some("in") {
            self.at += 2;
            let mut list = Vec::new();
            self.skip_blanks();
            while let Some(word) = self.word()? {
                list.push(word);
                self.skip_blanks();
            }
            words = Some(list);
        }
        let text = self.text_from(start).trim().to_string();
        self.eat(";");
        Ok(Kind::For { name, words, text, body: self.do_group()? })
    }

    fn case_clause(&mut self) -> Parse<Kind> {
        let start = self.at;
        self.at += 4;
        self.skip_blanks();
        let word = self.word()?;
        let Some(word) = word else {
            return Err(self.token().map_or_else(end_of_file, |token| unexpected(&token)));
        };
        self.expect_keyword("in")?;
        let text = self.text_from(start);
        let mut arms = Vec::new();
        loop {
            self.skip_newlines();
            if self.keyword().as_deref() == Some("esac") {
                self.at += 4;
                return Ok(Kind::Case { word, arms, text });
            }
            self.eat("(");
            let mut patterns = Vec::new();
            loop {
                self.skip_blanks();
                match self.word()? {
                    Some(pattern) => patterns.push(pattern),
                    None => {
                        return Err(self
                            .token()
                            .map_or_else(end_of_file, |token| unexpected(&token)));
                    }
                }
                if !self.eat("|") {
                    break;
                }
            }
            self.expect(")")?;
            let body = self.deeper(Self::list)?;
            let ends = [(";;&", Then::Test), (";&", Then::Next), (";;", Then::End)];
            let end = ends.into_iter().find(|(operator, _)| self.eat(operator));
            arms.push(Arm { patterns, body, then: end.map_or(Then::End, |(_, then)| then) });
            if end.is_none() {
                self.expect_keyword("esac")?;
                return Ok(Kind::Case { word, arms, text });
            }
        }
    }
}

/// `init; condition; step` of an arithmetic `for`.
fn split_head(head: Word) -> Parse<[Word; 3]> {
    let (mut words, mut at) = ([Word::new(), Word::new(), Word::new()], 0);
    for part in head {
        let Part::Literal(text) = part else {
            words[at].push(part);
            continue;
        };
        for (number, text) in text.split(';').enumerate() {
            at += usize::from(number > 0);
            let Some(word) = words.get_mut(at) else {
                return Err(SyntaxError::new("syntax error: `;' unexpected"));
            };
            word.push(Part::Literal(text.to_string()));
        }
    }
    if at < 2 {
        return Err(SyntaxError::new("syntax error: arithmetic expression required"));
    }
    Ok(words)
}
