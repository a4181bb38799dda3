//! From text to nodes, with client-go's errors.

use super::{Node, SliceParam};

/// Filters and unions are parsed recursively. Go has no depth limit, but our stack is bounded.
const DEPTH_MAX: u32 = 32;

pub(super) fn parse(text: &str) -> Result<Vec<Node>, String> {
    parse_at_depth(text, 0)
}

/// Parses an expression nested inside another.
fn parse_action(text: &str, depth: u32) -> Result<Vec<Node>, String> {
    match parse_at_depth(&format!("{{{text}}}"), depth + 1)?.into_iter().next() {
        Some(Node::List(nodes)) => Ok(nodes),
        _ => Ok(Vec::new()),
    }
}

fn parse_at_depth(text: &str, depth: u32) -> Result<Vec<Node>, String> {
    if depth > DEPTH_MAX {
        return Err("expression is nested too deeply".into());
    }
    let mut parser = Parser { text, at: 0, start: 0, depth };
    let mut nodes = Vec::new();
    while let Some(brace) = text[parser.at..].find('{') {
        parser.at += brace;
        if brace > 0 {
            nodes.push(Node::Text(parser.take_token().to_string()));
        }
        parser.at += 1;
        parser.take_token();
        nodes.push(Node::List(parser.parse_inside_action()?));
    }
    if parser.at < text.len() {
        nodes.push(Node::Text(text[parser.at..].to_string()));
    }
    Ok(nodes)
}

struct Parser<'t> {
    text: &'t str,
    at: usize,
    /// The start of the current token.
    start: usize,
    depth: u32,
}

impl<'t> Parser<'t> {
    fn take_token(&mut self) -> &'t str {
        let taken = &self.text[self.start..self.at];
        self.start = self.at;
        taken
    }

    fn peek(&self) -> Option<char> {
        self.text[self.at..].chars().next()
    }

    fn next(&mut self) -> Option<char> {
        let next = self.peek()?;
        self.at += next.len_utf8();
        Some(next)
    }

    fn skip_prefix(&mut self, prefix: &str) -> bool {
        let is_next = self.text[self.at..].starts_with(prefix);
        if is_next {
            self.at += prefix.len();
            self.take_token();
        }
        is_next
    }

    fn parse_inside_action(&mut self) -> Result<Vec<Node>, String> {
        let mut nodes = Vec::new();
        loop {
            if self.skip_prefix("}") {
                return Ok(nodes);
            }
            if self.skip_prefix("[?(") {
                nodes.push(self.parse_filter()?);
                continue;
            }
            if self.skip_prefix("..") {
                if nodes.last() == Some(&Node::Recursive) {
                    return Err("invalid multiple recursive descent".into());
                }
                nodes.push(Node::Recursive);
                if self.peek().is_some_and(is_word_char) {
                    nodes.push(self.parse_field());
                }
                continue;
            }
            match self.next() {
                None | Some('\r' | '\n') => return Err("unclosed action".into()),
                Some(' ' | '@' | '$') => {
                    self.take_token();
                }
                Some('[') => self.parse_array(&mut nodes)?,
                Some(quote @ ('"' | '\'')) => nodes.push(self.parse_quoted(quote)?),
                Some('.') => {
                    self.take_token();
                    nodes.push(self.parse_field());
                }
                Some('+' | '-' | '0'..='9') => nodes.push(self.parse_number()?),
                Some(first) if is_word_char(first) => nodes.push(self.parse_identifier()),
                Some(other) => {
                    let code = u32::from(other);
                    let shown =
                        if other.is_control() { String::new() } else { format!(" '{other}'") };
                    return Err(format!("unrecognized character in action: U+{code:04X}{shown}"));
                }
            }
        }
    }

    fn parse_identifier(&mut self) -> Node {
        while self.peek().is_some_and(|next| !is_terminator(next)) {
            self.next();
        }
        match self.take_token() {
            "true" => Node::Bool(true),
            "false" => Node::Bool(false),
            name => Node::Identifier(name.to_string()),
        }
    }

    fn parse_number(&mut self) -> Result<Node, String> {
        while self.peek().is_some_and(|next| next == '.' || next.is_ascii_digit()) {
            self.next();
        }
        let text = self.take_token();
        let int = text.parse().ok().map(Node::Int);
        let node = int.or_else(|| text.parse().ok().map(Node::Float));
        node.ok_or_else(|| format!("cannot parse number {text}"))
    }

    fn parse_field(&mut self) -> Node {
        while let Some(next) = self.peek() {
            if next != '\\' && is_terminator(next) {
                break;
            }
            self.next();
            if next == '\\' {
                self.next();
            }
        }
        match self.take_token() {
            "*" => Node::Wildcard,
            name => Node::Field(name.replace('\\', "")),
        }
    }

    fn parse_quoted(&mut self, quote: char) -> Result<Node, String> {
        loop {
            match self.next() {
                None | Some('\n') => return Err("unterminated quoted string".into()),
                Some(next) if next == quote => {
                    if !self.text[..self.at - 1].ends_with('\\') {
                        break;
                    }
                }
                Some(_) => {}
            }
        }
        let text = self.take_token();
        let inner = &text[1..text.len() - 1];
        match unquote(inner, quote) {
            Some(text) => Ok(Node::Text(text)),
            None => Err(format!("unquote string {text} error invalid syntax")),
        }
    }

    fn parse_array(&mut self, nodes: &mut Vec<Node>) -> Result<(), String> {
        loop {
            match self.next() {
                None | Some('\n') => return Err("unterminated array".into()),
                Some(']') => break,
                Some(_) => {}
            }
        }
        let text = self.take_token();
        let text = match &text[1..text.len() - 1] {
            "*" => ":",
            other => other,
        };
        if text.contains(',') {
            let parts = text
                .split(',')
                .map(|part| parse_action(&format!("[{}]", part.trim_matches(' ')), self.depth));
            nodes.push(Node::Union(parts.collect::<Result<_, _>>()?));
            return Ok(());
        }
        let key = text.strip_prefix('\'').and_then(|text| text.strip_suffix('\''));
        if let Some(key) = key.filter(|key| !key.contains('\'')) {
            nodes.extend(parse_action(&format!(".{key}"), self.depth)?);
            return Ok(());
        }
        nodes.push(Node::Array(parse_slice(text)?));
        Ok(())
    }

    fn parse_filter(&mut self) -> Result<Node, String> {
        let mut begins = false;
        let mut ends = false;
        let mut pair = ' ';
        loop {
            match self.next() {
                None | Some('\n') => return Err("unterminated filter".into()),
                Some(quote @ ('"' | '\'')) => {
                    if !begins {
                        begins = true;
                        pair = quote;
                    } else if quote == pair && !self.text[..self.at - 1].ends_with('\\') {
                        ends = true;
                    }
                }
                Some(')') if begins == ends => break,
                Some(_) => {}
            }
        }
        if self.next() != Some(']') {
            return Err("unclosed array expect ]".into());
        }
        let text = self.take_token();
        let text = &text[..text.len() - 2];
        let Some((left, operator, right)) = split_comparison(text) else {
            let left = parse_action(text, self.depth)?;
            return Ok(Node::Filter { left, operator: "exists".into(), right: Vec::new() });
        };
        Ok(Node::Filter {
            left: parse_action(left, self.depth)?,
            operator: operator.to_string(),
            right: parse_action(right, self.depth)?,
        })
    }
}

/// `^([^!<>=]+)([!<>=]+)(.+?)$`
fn split_comparison(text: &str) -> Option<(&str, &str, &str)> {
    const OPERATOR_CHARS: [char; 4] = ['!', '<', '>', '='];
    let start = text.find(OPERATOR_CHARS).filter(|at| *at > 0)?;
    let rest = &text[start..];
    let length = rest.find(|c| !OPERATOR_CHARS.contains(&c)).unwrap_or(rest.len());
    let length = if length == rest.len() { length - 1 } else { length };
    (length > 0).then(|| (&text[..start], &rest[..length], &rest[length..]))
}

/// `start:end:step`, each of which may be missing.
fn parse_slice(text: &str) -> Result<[SliceParam; 3], String> {
    let wrong = || format!("invalid array index {text}");
    let parts: Vec<&str> = text.split(':').collect();
    if parts.len() > 3 {
        return Err(wrong());
    }
    let mut params = [SliceParam::default(); 3];
    for (param, part) in params.iter_mut().zip(&parts) {
        let digits = part.strip_prefix('-').unwrap_or(part);
        if !digits.bytes().all(|byte| byte.is_ascii_digit()) {
            return Err(wrong());
        }
        if !part.is_empty() {
            let value = part.parse().map_err(|_| format!("array index {part} is not a number"))?;
            param.value = Some(value);
        }
    }
    if parts.len() == 1 {
        let end = params[0].value.unwrap_or(0).saturating_add(1);
        params[1] = SliceParam { value: Some(end), is_derived: true };
    }
    Ok(params)
}

fn is_terminator(next: char) -> bool {
    matches!(next, ' ' | '\t' | '\r' | '\n' | '.' | ',' | '[' | ']' | '$' | '@' | '{' | '}')
}

fn is_word_char(next: char) -> bool {
    next == '_' || next.is_alphanumeric()
}

/// `UnquoteExtend`: Go's escapes, in either kind of quotes.
fn unquote(text: &str, quote: char) -> Option<String> {
    let mut plain = Vec::with_capacity(text.len());
    let mut rest = text;
    while let Some(next) = rest.chars().next() {
        rest = &rest[next.len_utf8()..];
        if next != '\\' {
            plain.extend(next.encode_utf8(&mut [0; 4]).bytes());
            continue;
        }
        let escape = rest.chars().next()?;
        // The number of digits, their base, and whether the escape denotes a byte.
        let (digits, base, is_byte) = match escape {
            'x' => (2, 16, true),
            'u' => (4, 16, false),
            'U' => (8, 16, false),
            '0'..='7' => (3, 8, true),
            _ => (0, 10, false),
        };
        rest = if base == 8 { rest } else { &rest[escape.len_utf8()..] };
        let character = match escape {
            _ if digits > 0 => {
                let code = u32::from_str_radix(rest.get(..digits)?, base).ok()?;
                rest = &rest[digits..];
                if is_byte {
                    plain.push(u8::try_from(code).ok()?);
                    continue;
                }
                char::from_u32(code)?
            }
            'a' => '\u{7}',
            'b' => '\u{8}',
            'f' => '\u{c}',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            'v' => '\u{b}',
            '\\' => '\\',
            other if other == quote => other,
            _ => return None,
        };
        plain.extend(character.encode_utf8(&mut [0; 4]).bytes());
    }
    Some(String::from_utf8_lossy(&plain).into_owned())
}
