//! The grammar of simple commands: assignments, words and redirections.

use super::*;

/// Builtins whose operands are assignments, and not split.
const DECLARES: [&str; 5] = ["declare", "export", "local", "readonly", "typeset"];

fn declares(word: &Word) -> bool {
    matches!(word.as_slice(), [Part::Literal(text)] if DECLARES.contains(&text.as_str()))
}

impl Parser {
    pub(super) fn simple(&mut self) -> Parse<Command> {
        let (mut assigns, mut words, mut redirects) = (Vec::new(), Vec::new(), Vec::new());
        loop {
            self.skip_blanks();
            if let Some(redirect) = self.redirect()? {
                redirects.push(redirect);
                continue;
            }
            if words.is_empty()
                && let Some(assign) = self.assignment()?
            {
                assigns.push(assign);
                self.skip_blanks();
                self.alias();
                continue;
            }
            if self.at < self.text.len()
                && matches!(words.first(), Some(word) if declares(word))
                && let Some(assign) = self.assignment()?
            {
                words.push(vec![Part::Assign(Box::new(assign))]);
                continue;
            }
            match self.word()? {
                Some(word) => words.push(word),
                None => break,
            }
        }
        if assigns.is_empty() && words.is_empty() && redirects.is_empty() {
            return Err(self.token().map_or_else(end_of_file, |token| unexpected(&token)));
        }
        Ok(Command { kind: Kind::Simple { assigns, words }, redirects })
    }

    fn assignment(&mut self) -> Parse<Option<Assign>> {
        let start = self.at;
        let rest = self.text[start..].iter();
        let name: String = rest.take_while(|c| c.is_ascii_alphanumeric() || **c == '_').collect();
        if !is_name(&name) {
            return Ok(None);
        }
        self.at += name.len();
        let index = match self.peek() {
            Some('[') => self.brackets(),
            _ => None,
        };
        let append = self.starts_with("+=");
        if !append && self.peek() != Some('=') {
            self.at = start;
            return Ok(None);
        }
        self.at += 1 + usize::from(append);
        let index = index.map(|text| self.inside(&text)).transpose()?;
        let value = match self.peek() {
            Some('(') if index.is_none() => Assigned::List(self.deeper(Self::elements)?),
            _ => Assigned::Text(self.word()?.unwrap_or_default()),
        };
        let text = self.text[start..self.at].iter().collect();
        Ok(Some(Assign { name, index, append, value, text }))
    }

    /// The values of an array in their parentheses.
    fn elements(&mut self) -> Parse<Vec<Element>> {
        let mut elements = Vec::new();
        self.at += 1;
        loop {
            self.skip_newlines();
            if self.eat(")") {
                return Ok(elements);
            }
            let start = self.at;
            let index = match self.peek() {
                Some('[') => self.brackets(),
                _ => None,
            };
            let append = self.starts_with("+=");
            if index.is_some() && (append || self.peek() == Some('=')) {
                self.at += 1 + usize::from(append);
                let index = index.map(|text| self.inside(&text)).transpose()?;
                let value = self.word()?.unwrap_or_default();
                elements.push(Element { index, append, value });
                continue;
            }
            self.at = start;
            match self.word()? {
                Some(value) => elements.push(Element { index: None, append: false, value }),
                None => {
                    return Err(self.token().map_or_else(end_of_file, |token| unexpected(&token)));
                }
            }
        }
    }
}
