//! A recursive descent parser for lists, pipelines and compound commands, working directly on
//! characters.
//!
//! Errors use bash's messages. For incomplete input they also record the missing token: a terminal
//! then prompts for more lines, and a script gets bash's "unexpected end of file".

mod compound;
mod simple;

use std::collections::BTreeMap;
use std::rc::Rc;

use super::ast::*;

/// A syntax error. Its exit status is 2.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SyntaxError {
    /// bash's message without the `bash: ` prefix.
    pub text: String,
    /// The quote or bracket that the text lacks.
    pub unclosed_quote: Option<char>,
    /// Set if more input could complete the text.
    pub(super) continuation: Option<Continuation>,
}

impl SyntaxError {
    pub(super) fn new(text: impl Into<String>) -> SyntaxError {
        SyntaxError { text: text.into(), unclosed_quote: None, continuation: None }
    }

    /// Marks an error as coming from nested text, which further lines cannot complete.
    pub(super) fn into_nested(self) -> SyntaxError {
        SyntaxError { continuation: None, ..self }
    }
}

/// The input needed to complete an unfinished text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Continuation {
    /// Any line may do.
    AnyLine,
    /// A line with this character.
    Char(char),
    /// The end of a here-document that began on line `from`, counted from 1.
    HeredocEnd { text: String, strip_tabs: bool, from: u32 },
}

impl Continuation {
    /// bash's warning if the input ends instead. Only a here-document may end like that.
    pub fn end_of_file_warning(&self) -> Option<String> {
        let Continuation::HeredocEnd { text, from, .. } = self else { return None };
        Some(format!(
            "warning: here-document at line {from} delimited by end-of-file (wanted `{text}')"
        ))
    }

    /// Whether the text may be complete with this line, so that it is worth parsing again.
    pub fn may_end_with(&self, line: &str) -> bool {
        match self {
            Continuation::AnyLine => true,
            Continuation::Char(c) => line.contains(*c),
            Continuation::HeredocEnd { text, strip_tabs, .. } => {
                text == if *strip_tabs { line.trim_start_matches('\t') } else { line }
            }
        }
    }
}

/// The result of parsing interactive input.
pub enum ParsedInput {
    Commands(List),
    Unfinished(Continuation),
    Invalid(SyntaxError),
}

/// Aliases by name.
pub(crate) type Aliases = BTreeMap<String, String>;

pub(super) type ParseResult<T> = Result<T, SyntaxError>;

/// Deepest nesting of compound commands, substitutions and quotes.
const DEPTH_MAX: usize = posix::limits::SYNTAX_NESTING.max;

const OPERATORS: [&str; 23] = [
    "&>>", ";;&", ";&", "<<<", "<<-", "&&", "||", ";;", "&>", "|&", "<<", ">>", ">&", "<&", ">|",
    "<>", "&", "|", ";", "(", ")", "<", ">",
];

/// Maximum number of alias expansions in one text, since aliases can refer to each other.
const ALIASES_MAX: u32 = posix::limits::ALIASES.max as u32;

/// Parses a whole console line or block.
pub fn parse(text: &str) -> Result<List, SyntaxError> {
    Parser::new(text, 0).parse_all()
}

/// Parses the lines of a command so far. The last one ends with a newline.
pub fn parse_partial(text: &str) -> ParsedInput {
    parse_interactive(text, &Rc::default())
}

/// Like [`parse`], with alias expansion.
pub(crate) fn parse_with_aliases(text: &str, aliases: &Rc<Aliases>) -> Result<List, SyntaxError> {
    Parser { aliases: Some(aliases.clone()), ..Parser::new(text, 0) }.parse_all()
}

/// Parses the input typed so far. Its last line ends with a newline.
pub(crate) fn parse_interactive(text: &str, aliases: &Rc<Aliases>) -> ParsedInput {
    let mut parser = Parser { aliases: Some(aliases.clone()), ..Parser::new(text, 0) };
    let parsed = parser.parse_all();
    match (parser.continuation, parsed) {
        (Some(wanted), _) | (None, Err(SyntaxError { continuation: Some(wanted), .. })) => {
            ParsedInput::Unfinished(wanted)
        }
        (None, Ok(list)) => ParsedInput::Commands(list),
        (None, Err(error)) => ParsedInput::Invalid(error),
    }
}

/// A text that is being read, as a script is: a line at a time.
pub(crate) struct Parser {
    pub(super) text: Vec<char>,
    pub(super) at: usize,
    pub(super) depth: usize,
    /// Set if the text parses but expects another line.
    pub(super) continuation: Option<Continuation>,
    /// Position and line count of each here-document body removed from the text.
    pub(super) removed_heredocs: Vec<(usize, u32)>,
    /// A position and the line count up to it.
    line_cache: (usize, u32),
    aliases: Option<Rc<Aliases>>,
    /// Aliases being expanded, each with the end of its text. They are not expanded recursively.
    active_aliases: Vec<(String, usize)>,
    alias_expansions: u32,
}

pub(super) fn unexpected_token_error(token: &str) -> SyntaxError {
    let token = if token == "\n" { "newline" } else { token };
    SyntaxError::new(format!("syntax error near unexpected token `{token}'"))
}

pub(super) fn unexpected_eof_error() -> SyntaxError {
    let continuation = Some(Continuation::AnyLine);
    SyntaxError { continuation, ..SyntaxError::new("syntax error: unexpected end of file") }
}

impl Parser {
    pub(super) fn new(text: &str, depth: usize) -> Self {
        let text = text.chars().collect();
        Parser {
            text,
            at: 0,
            depth,
            continuation: None,
            removed_heredocs: Vec::new(),
            line_cache: (0, 1),
            aliases: None,
            active_aliases: Vec::new(),
            alias_expansions: 0,
        }
    }

    /// A text to be read line by line with [`Parser::next_line`].
    pub(crate) fn for_script(text: &str) -> Self {
        Parser::new(text, 0)
    }

    /// Parses the next line, expanding aliases in place. Returns `None` at the end.
    pub(crate) fn next_line(&mut self, aliases: Option<&Rc<Aliases>>) -> ParseResult<Option<List>> {
        self.aliases = aliases.cloned();
        self.skip_newlines();
        if self.peek().is_none() {
            return Ok(None);
        }
        let mut list = Vec::new();
        loop {
            let ended = self.parse_list_item(&mut list)?;
            self.skip_blanks();
            match self.peek() {
                None => return Ok(Some(list)),
                Some('\n') => {
                    self.at += 1;
                    return Ok(Some(list));
                }
                Some(_) if ended => {}
                Some(_) => {
                    return Err(self.peek_token().map_or_else(unexpected_eof_error, |token| {
                        unexpected_token_error(&token)
                    }));
                }
            }
        }
    }

    /// Nothing but blanks and comments is left.
    pub(crate) fn is_at_end(&mut self) -> bool {
        self.skip_newlines();
        self.peek().is_none()
    }

    /// The text from one place to the present one.
    pub(crate) fn text_from(&self, start: usize) -> String {
        self.text[start.min(self.at)..self.at].iter().collect()
    }

    pub(crate) fn position(&self) -> usize {
        self.at
    }

    /// The number of characters that have not been parsed.
    pub(crate) fn chars_left(&self) -> usize {
        self.text.len() - self.at
    }

    /// Skips all but the last `count` characters.
    pub(crate) fn skip_to_last(&mut self, count: usize) {
        self.at = self.at.max(self.text.len().saturating_sub(count));
    }

    /// bash's warning, if the text has ended within a here-document.
    pub(crate) fn take_warning(&mut self) -> Option<String> {
        self.continuation.take()?.end_of_file_warning()
    }

    /// Number of the line here, from 1.
    pub(super) fn line_number(&mut self) -> u32 {
        let (from, mut line) = self.line_cache;
        if from > self.at {
            return line;
        }
        line += self.text[from..self.at].iter().filter(|c| **c == '\n').count() as u32;
        let at = self.at;
        self.removed_heredocs.retain(|(cut, lines)| {
            let is_before = *cut <= at;
            line += if is_before { *lines } else { 0 };
            !is_before
        });
        self.line_cache = (at, line);
        line
    }

    fn parse_all(&mut self) -> ParseResult<List> {
        let list = self.parse_list()?;
        match self.peek_token() {
            None => Ok(list),
            Some(token) => Err(unexpected_token_error(&token)),
        }
    }

    pub(super) fn peek(&self) -> Option<char> {
        self.text.get(self.at).copied()
    }

    pub(super) fn peek_at(&self, ahead: usize) -> Option<char> {
        self.text.get(self.at + ahead).copied()
    }

    pub(super) fn starts_with(&self, text: &str) -> bool {
        text.chars().enumerate().all(|(i, c)| self.peek_at(i) == Some(c))
    }

    pub(super) fn parse_nested<T>(
        &mut self,
        parse: impl FnOnce(&mut Self) -> ParseResult<T>,
    ) -> ParseResult<T> {
        if self.depth >= DEPTH_MAX {
            return Err(SyntaxError::new(format!("maximum nesting depth exceeded ({DEPTH_MAX})")));
        }
        self.depth += 1;
        let result = parse(self);
        self.depth -= 1;
        result
    }

    /// Skips blanks, line continuations and a comment, but no newline.
    pub(super) fn skip_blanks(&mut self) {
        loop {
            match self.peek() {
                Some(' ' | '\t') => self.at += 1,
                Some('\\') if self.peek_at(1) == Some('\n') => self.skip_continuation(),
                Some('#') => {
                    while self.peek().is_some_and(|c| c != '\n') {
                        self.at += 1;
                    }
                }
                _ => return,
            }
        }
    }

    /// Skips a backslash and the newline after it.
    pub(super) fn skip_continuation(&mut self) {
        self.at += 2;
        if self.at == self.text.len() {
            self.continuation = Some(Continuation::AnyLine);
        }
    }

    pub(super) fn skip_newlines(&mut self) {
        loop {
            self.skip_blanks();
            if self.peek() != Some('\n') {
                return;
            }
            self.at += 1;
        }
    }

    pub(super) fn peek_operator(&self) -> Option<&'static str> {
        OPERATORS.into_iter().find(|op| self.starts_with(op))
    }

    pub(super) fn eat(&mut self, operator: &str) -> bool {
        self.skip_blanks();
        let found = self.peek_operator() == Some(operator);
        if found {
            self.at += operator.len();
        }
        found
    }

    /// The next token as error messages name it.
    pub(super) fn peek_token(&mut self) -> Option<String> {
        self.skip_blanks();
        if let Some(op) = self.peek_operator() {
            return Some(op.into());
        }
        match self.peek()? {
            '\n' => Some("\n".into()),
            _ => Some(self.peek_raw_word()),
        }
    }

    /// The characters up to the next blank or operator, for keywords and messages.
    pub(super) fn peek_raw_word(&self) -> String {
        self.text[self.at..].iter().take_while(|c| !" \t\n;&|()<>".contains(**c)).collect()
    }

    fn peek_keyword(&mut self) -> Option<String> {
        self.skip_blanks();
        let word = self.peek_raw_word();
        let known = [
            "if", "then", "elif", "else", "fi", "for", "while", "until", "do", "done", "case",
            "esac", "{", "}", "!", "in", "function", "[[", "time", "select", "coproc",
        ];
        known.contains(&word.as_str()).then_some(word)
    }

    fn expect_keyword(&mut self, keyword: &str) -> ParseResult<()> {
        self.skip_newlines();
        if self.peek_keyword().as_deref() == Some(keyword) {
            self.at += keyword.len();
            return Ok(());
        }
        Err(self
            .peek_token()
            .map_or_else(unexpected_eof_error, |token| unexpected_token_error(&token)))
    }

    /// Parses commands up to a token that cannot start one. The caller checks that token.
    pub(super) fn parse_list(&mut self) -> ParseResult<List> {
        let mut list = Vec::new();
        loop {
            self.skip_newlines();
            let stop = match self.peek() {
                None => true,
                Some(_) if [";;", ";&", ")"].iter().any(|end| self.starts_with(end)) => true,
                Some(_) => matches!(
                    self.peek_keyword().as_deref(),
                    Some("then" | "elif" | "else" | "fi" | "do" | "done" | "esac" | "}")
                ),
            };
            if stop {
                return Ok(list);
            }
            if !self.parse_list_item(&mut list)? && self.peek() != Some('\n') {
                return Ok(list);
            }
        }
    }

    /// An and-or list, and whether a `;` or `&` ended it.
    fn parse_list_item(&mut self, list: &mut List) -> ParseResult<bool> {
        let and_or = Rc::new(self.parse_and_or()?);
        self.skip_blanks();
        let end = self.peek_operator().filter(|operator| ["&", ";"].contains(operator));
        self.at += usize::from(end.is_some());
        list.push(Item { and_or, background: end == Some("&") });
        Ok(end.is_some())
    }

    /// A list that must not be empty.
    fn parse_body(&mut self) -> ParseResult<List> {
        let list = self.parse_nested(Self::parse_list)?;
        if list.is_empty() {
            return Err(self
                .peek_token()
                .map_or_else(unexpected_eof_error, |token| unexpected_token_error(&token)));
        }
        Ok(list)
    }

    fn parse_and_or(&mut self) -> ParseResult<AndOr> {
        self.skip_blanks();
        let start = self.at;
        let line = self.line_number();
        let first = self.parse_pipeline()?;
        let mut rest = Vec::new();
        loop {
            let connector = if self.eat("&&") {
                Connector::And
            } else if self.eat("||") {
                Connector::Or
            } else {
                let text: String = self.text[start..self.at].iter().collect();
                return Ok(AndOr { first, rest, text: text.trim().to_string(), line });
            };
            self.skip_newlines();
            rest.push((connector, self.parse_pipeline()?));
        }
    }

    fn parse_pipeline(&mut self) -> ParseResult<Pipeline> {
        let mut negated = false;
        let mut timed = None;
        self.expand_aliases();
        loop {
            match self.peek_keyword().as_deref() {
                Some("!") => {
                    self.at += 1;
                    negated = !negated;
                }
                Some("time") => {
                    self.at += 4;
                    self.skip_blanks();
                    let posix = self.peek_raw_word() == "-p";
                    self.at += if posix { 2 } else { 0 };
                    timed = Some(posix);
                }
                _ => break,
            }
            self.expand_aliases();
        }
        self.skip_blanks();
        if timed.is_some() && self.peek().is_none_or(|c| "\n;".contains(c)) {
            return Ok(Pipeline { negated, timed, commands: Vec::new(), text: "".into() });
        }
        let start = self.at;
        let mut commands = vec![Rc::new(self.parse_command()?)];
        loop {
            let both = self.eat("|&");
            if !both && !self.eat("|") {
                let text = String::from_iter(&self.text[start..self.at]).trim().into();
                return Ok(Pipeline { negated, timed, commands, text });
            }
            if both && let Some(last) = commands.last_mut().and_then(Rc::get_mut) {
                let one = vec![WordPart::Literal("1".into())];
                last.redirects.push(Redirect { fd: 2, kind: RedirectKind::Duplicate(one) });
            }
            self.skip_newlines();
            self.expand_aliases();
            commands.push(Rc::new(self.parse_command()?));
        }
    }

    fn parse_command(&mut self) -> ParseResult<Command> {
        let kind = self.parse_nested(Self::parse_compound)?;
        let Some(kind) = kind else { return self.parse_simple_command() };
        let mut redirects = Vec::new();
        while let Some(redirect) = self.parse_redirect()? {
            redirects.push(redirect);
        }
        if redirects.is_empty() || !matches!(kind, CommandKind::Function { .. }) {
            return Ok(Command { kind, redirects });
        }
        Err(unexpected_token_error(">"))
    }

    /// Expands aliases at the start of a command.
    fn expand_aliases(&mut self) {
        let Some(aliases) = self.aliases.clone() else { return };
        loop {
            self.skip_blanks();
            let name = self.peek_raw_word();
            let at = self.at;
            let Some(text) = aliases.get(&name) else { return };
            self.active_aliases.retain(|(_, end)| *end > at);
            let own = self.active_aliases.iter().any(|(inside, _)| *inside == name);
            if own || self.alias_expansions >= ALIASES_MAX {
                return;
            }
            self.alias_expansions += 1;
            let old = name.chars().count();
            let new = text.chars().count();
            self.text.splice(at..at + old, text.chars());
            for (_, end) in &mut self.active_aliases {
                *end = (*end + new).saturating_sub(old);
            }
            self.active_aliases.push((name, at + new));
        }
    }
}

/// True for a word that can name a variable.
pub(crate) fn is_variable_name(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_')
        && text.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_')
}
