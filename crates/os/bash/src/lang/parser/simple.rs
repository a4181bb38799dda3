//! The grammar of simple commands: assignments, words and redirections.

use super::*;

/// Builtins whose operands are assignments, and not split.
const DECLARATION_BUILTINS: [&str; 5] = ["declare", "export", "local", "readonly", "typeset"];

fn is_declaration_builtin(word: &Word) -> bool {
    matches!(word.as_slice(), [WordPart::Literal(text)] if DECLARATION_BUILTINS.contains(&text.as_str()))
}

impl Parser {
    pub(super) fn parse_simple_command(&mut self) -> ParseResult<Command> {
        let mut assigns = Vec::new();
        let mut words = Vec::new();
        let mut redirects = Vec::new();
        loop {
            self.skip_blanks();
            if let Some(redirect) = self.parse_redirect()? {
                redirects.push(redirect);
                continue;
            }
            if words.is_empty()
                && let Some(assign) = self.parse_assignment()?
            {
                assigns.push(assign);
                self.skip_blanks();
                self.expand_aliases();
                continue;
            }
            if self.at < self.text.len()
                && matches!(words.first(), Some(word) if is_declaration_builtin(word))
                && let Some(assign) = self.parse_assignment()?
            {
                words.push(vec![WordPart::Assign(Box::new(assign))]);
                continue;
            }
            match self.parse_word()? {
                Some(word) => words.push(word),
                None => break,
            }
        }
        if assigns.is_empty() && words.is_empty() && redirects.is_empty() {
            return Err(self
                .peek_token()
                .map_or_else(unexpected_eof_error, |token| unexpected_token_error(&token)));
        }
        Ok(Command { kind: CommandKind::Simple { assigns, words }, redirects })
    }

    fn parse_assignment(&mut self) -> ParseResult<Option<Assign>> {
        let start = self.at;
        let rest = self.text[start..].iter();
        let name: String = rest.take_while(|c| c.is_ascii_alphanumeric() || **c == '_').collect();
        if !is_variable_name(&name) {
            return Ok(None);
        }
        self.at += name.len();
        let index = match self.peek() {
            Some('[') => self.take_bracketed(),
            _ => None,
        };
        let append = self.starts_with("+=");
        if !append && self.peek() != Some('=') {
            self.at = start;
            return Ok(None);
        }
        self.at += 1 + usize::from(append);
        let index = index.map(|text| self.parse_nested_word(&text)).transpose()?;
        let value = match self.peek() {
            Some('(') if index.is_none() => {
                AssignValue::List(self.parse_nested(Self::parse_array_elements)?)
            }
            _ => AssignValue::Text(self.parse_word()?.unwrap_or_default()),
        };
        let text = self.text[start..self.at].iter().collect();
        Ok(Some(Assign { name, index, append, value, text }))
    }

    /// The values of an array in their parentheses.
    fn parse_array_elements(&mut self) -> ParseResult<Vec<ArrayElement>> {
        let mut elements = Vec::new();
        self.at += 1;
        loop {
            self.skip_newlines();
            if self.eat(")") {
                return Ok(elements);
            }
            let start = self.at;
            let index = match self.peek() {
                Some('[') => self.take_bracketed(),
                _ => None,
            };
            let append = self.starts_with("+=");
            if index.is_some() && (append || self.peek() == Some('=')) {
                self.at += 1 + usize::from(append);
                let index = index.map(|text| self.parse_nested_word(&text)).transpose()?;
                let value = self.parse_word()?.unwrap_or_default();
                elements.push(ArrayElement { index, append, value });
                continue;
            }
            self.at = start;
            match self.parse_word()? {
                Some(value) => elements.push(ArrayElement { index: None, append: false, value }),
                None => {
                    return Err(self.peek_token().map_or_else(unexpected_eof_error, |token| {
                        unexpected_token_error(&token)
                    }));
                }
            }
        }
    }
}
