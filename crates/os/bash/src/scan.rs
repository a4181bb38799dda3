//! A tolerant scanner for console lines that may be incomplete or invalid. It finds the simple
//! commands and the context at the end. Completion scans the text before the cursor; tips scan
//! whole lines.
//!
//! It reads quotes, substitutions, operators, redirections, comments and here-documents as
//! [`crate::lang`] does, but never fails. Words that are known only at run time have no value.

/// Looks a variable up.
pub type VariableLookup<'a> = &'a dyn Fn(&str) -> Option<String>;

/// A simple command. A word without a value is one that depends on more than variables.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SimpleCommand {
    pub assigns: Vec<(String, Option<String>)>,
    pub words: Vec<Option<String>>,
}

impl SimpleCommand {
    fn is_empty(&self) -> bool {
        self.assigns.is_empty() && self.words.is_empty()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Quote {
    None,
    Single,
    Double,
}

/// The last word, which may be empty. Positions are in bytes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LastWord {
    pub start: usize,
    /// The end of the word, excluding a trailing backslash that has nothing to quote.
    pub end: usize,
    pub value: Option<String>,
    /// The quote that is open.
    pub quote: Quote,
}

/// The syntactic context at the end of the text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EndContext {
    /// The name of a command, or an assignment before one.
    Command,
    Argument,
    /// The file of a redirection.
    RedirectTarget,
    /// A variable's name, which begins at this byte.
    VariableName {
        from: usize,
        braces: bool,
    },
    /// A comment, arithmetic, the text of a here-document and the like.
    Other,
}

/// The result of a scan.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Scan {
    /// The commands that are finished, in the order in which they end.
    pub commands: Vec<SimpleCommand>,
    /// The command at the end, without its last word.
    pub last: SimpleCommand,
    pub word: LastWord,
    pub context: EndContext,
}

/// The simple commands of a whole line.
pub fn simple_commands(line: &str, lookup: VariableLookup<'_>) -> Vec<SimpleCommand> {
    let mut reader = Scanner::new(line, lookup);
    reader.run();
    while let Some(mut level) = reader.levels.pop() {
        level.end_command(&mut reader.done, &mut reader.heredocs);
    }
    reader.done
}

/// Scans a text and reports the context at its end.
pub fn scan(text: &str, lookup: VariableLookup<'_>) -> Scan {
    let mut reader = Scanner::new(text, lookup);
    reader.run();
    let end = text.len();
    let level = reader.levels.pop().unwrap_or_default();
    let context = match (reader.end, level.redirect) {
        (Some(context), _) => context,
        _ if matches!(level.kind, NestingKind::Arithmetic(_)) => EndContext::Other,
        (None, Some(Redirect::File)) => EndContext::RedirectTarget,
        (None, Some(_)) => EndContext::Other,
        (None, None) if level.at_command => EndContext::Command,
        (None, None) => EndContext::Argument,
    };
    let word = level.word.unwrap_or_else(|| Word::starting_at(end));
    let start = word.start;
    let value = word.value;
    let quote = word.quote;
    let word = LastWord { start, end: reader.word_end.unwrap_or(end), value, quote };
    Scan { commands: reader.done, last: level.simple, word, context }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum NestingKind {
    Top,
    /// `( )` or `$( )`; a substitution is part of a word around it.
    Parenthesis {
        substitution: bool,
    },
    Backquote,
    /// `$(( ))`, and how many parentheses are open.
    Arithmetic(u32),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Redirect {
    File,
    /// `>&` and `<&`.
    Number,
    /// `<<<`.
    Text,
    Heredoc {
        tabs: bool,
    },
}

#[derive(Clone, Debug)]
struct Word {
    start: usize,
    value: Option<String>,
    quote: Quote,
    /// Some of it was quoted.
    quoted: bool,
}

impl Word {
    fn starting_at(start: usize) -> Word {
        Word { start, value: Some(String::new()), quote: Quote::None, quoted: false }
    }

    fn push(&mut self, text: &str) {
        if let Some(value) = &mut self.value {
            value.push_str(text);
        }
    }
}

/// One nesting of commands.
#[derive(Debug)]
struct NestingLevel {
    kind: NestingKind,
    simple: SimpleCommand,
    at_command: bool,
    word: Option<Word>,
    redirect: Option<Redirect>,
}

impl Default for NestingLevel {
    fn default() -> Self {
        NestingLevel::new(NestingKind::Top)
    }
}

/// Words after which a command begins.
const KEYWORDS: &[&str] =
    &["if", "then", "else", "elif", "fi", "do", "done", "while", "until", "!", "{", "}", "time"];

impl NestingLevel {
    fn new(kind: NestingKind) -> NestingLevel {
        NestingLevel {
            kind,
            simple: SimpleCommand::default(),
            at_command: true,
            word: None,
            redirect: None,
        }
    }

    fn end_word(&mut self, heredocs: &mut Vec<(String, bool)>) {
        let Some(word) = self.word.take() else { return };
        match self.redirect.take() {
            Some(Redirect::Heredoc { tabs }) => {
                heredocs.push((word.value.unwrap_or_default(), tabs));
            }
            Some(_) => {}
            None if self.at_command => self.push_first_word(word),
            None => self.simple.words.push(word.value),
        }
    }

    fn push_first_word(&mut self, word: Word) {
        let text = word.value.as_deref().unwrap_or_default();
        if let Some((name, value)) = split_assignment(text) {
            let value = word.value.is_some().then(|| value.to_string());
            self.simple.assigns.push((name.to_string(), value));
        } else if word.quoted || !KEYWORDS.contains(&text) {
            self.simple.words.push(word.value);
            self.at_command = false;
        }
    }

    fn end_command(&mut self, done: &mut Vec<SimpleCommand>, heredocs: &mut Vec<(String, bool)>) {
        self.end_word(heredocs);
        self.redirect = None;
        let simple = std::mem::take(&mut self.simple);
        if !simple.is_empty() {
            done.push(simple);
        }
        self.at_command = true;
    }
}

/// Splits `NAME=value`.
pub fn split_assignment(text: &str) -> Option<(&str, &str)> {
    text.split_once('=').filter(|(name, _)| crate::lang::is_variable_name(name))
}

struct Scanner<'a> {
    text: &'a str,
    at: usize,
    lookup: VariableLookup<'a>,
    levels: Vec<NestingLevel>,
    done: Vec<SimpleCommand>,
    heredocs: Vec<(String, bool)>,
    /// Set when the text ends inside something that is no word.
    end: Option<EndContext>,
    word_end: Option<usize>,
}

impl<'a> Scanner<'a> {
    fn new(text: &'a str, lookup: VariableLookup<'a>) -> Scanner<'a> {
        Scanner {
            text,
            at: 0,
            lookup,
            levels: vec![NestingLevel::default()],
            done: Vec::new(),
            heredocs: Vec::new(),
            end: None,
            word_end: None,
        }
    }

    fn peek(&self) -> Option<char> {
        self.text[self.at..].chars().next()
    }

    fn rest(&self) -> &'a str {
        &self.text[self.at..]
    }

    fn eat(&mut self, prefix: &str) -> bool {
        let is_match = self.rest().starts_with(prefix);
        if is_match {
            self.at += prefix.len();
        }
        is_match
    }

    fn current_level(&mut self) -> &mut NestingLevel {
        self.levels.last_mut().expect("the top level is never left before the end")
    }

    fn current_word(&mut self) -> &mut Word {
        let at = self.at;
        self.current_level().word.get_or_insert_with(|| Word::starting_at(at))
    }

    fn run(&mut self) {
        while self.end.is_none()
            && let Some(c) = self.peek()
        {
            let level = self.current_level();
            if let NestingKind::Arithmetic(depth) = level.kind {
                self.scan_arithmetic(c, depth);
                continue;
            }
            match level.word.as_ref().map_or(Quote::None, |word| word.quote) {
                Quote::Single => self.scan_single_quoted(c),
                Quote::Double => self.scan_double_quoted(c),
                Quote::None => self.scan_unquoted(c),
            }
        }
    }

    fn scan_arithmetic(&mut self, c: char, depth: u32) {
        self.at += c.len_utf8();
        let depth = match c {
            '(' => depth + 1,
            ')' => depth - 1,
            _ => depth,
        };
        if depth == 0 {
            self.levels.pop();
        } else {
            self.current_level().kind = NestingKind::Arithmetic(depth);
        }
    }

    fn scan_single_quoted(&mut self, c: char) {
        self.at += c.len_utf8();
        let word = self.current_word();
        if c == '\'' {
            word.quote = Quote::None;
        } else {
            word.push(c.encode_utf8(&mut [0; 4]));
        }
    }

    fn scan_double_quoted(&mut self, c: char) {
        match c {
            '"' => {
                self.at += 1;
                self.current_word().quote = Quote::None;
            }
            '\\' => self.scan_backslash("$`\"\\"),
            '$' => self.scan_dollar(true),
            '`' => self.scan_backquote(),
            c => self.push(c),
        }
    }

    fn push(&mut self, c: char) {
        self.current_word().push(c.encode_utf8(&mut [0; 4]));
        self.at += c.len_utf8();
    }

    /// A backslash; it quotes all characters if `only` is empty.
    fn scan_backslash(&mut self, only: &str) {
        let at = self.at;
        let next = self.text[at + 1..].chars().next();
        match next {
            None => {
                self.current_word();
                self.word_end = Some(at);
                self.at += 1;
            }
            Some('\n') => self.at += 2,
            Some(c) => {
                let quotes = only.is_empty() || only.contains(c);
                let word = self.current_word();
                word.quoted = true;
                if !quotes {
                    word.push("\\");
                }
                word.push(c.encode_utf8(&mut [0; 4]));
                self.at += 1 + c.len_utf8();
            }
        }
    }

    fn scan_unquoted(&mut self, c: char) {
        match c {
            ' ' | '\t' | '\r' => {
                self.at += 1;
                let Some(level) = self.levels.last_mut() else { return };
                level.end_word(&mut self.heredocs);
            }
            '\n' => self.scan_newline(),
            ';' | '|' | '&' => self.scan_operator(),
            '<' | '>' => self.scan_redirection(),
            '(' => {
                self.at += 1;
                self.levels
                    .push(NestingLevel::new(NestingKind::Parenthesis { substitution: false }));
            }
            ')' => self.scan_close_paren(),
            '#' if self.current_level().word.is_none() => self.skip_comment(),
            '\'' | '"' => {
                let quote = if c == '"' { Quote::Double } else { Quote::Single };
                let word = self.current_word();
                (word.quote, word.quoted) = (quote, true);
                self.at += 1;
            }
            '\\' => self.scan_backslash(""),
            '$' => self.scan_dollar(false),
            '`' => self.scan_backquote(),
            '~' if self.current_level().word.is_none() => self.scan_tilde(),
            c => self.push(c),
        }
    }

    fn end_command(&mut self) {
        let Some(level) = self.levels.last_mut() else { return };
        level.end_command(&mut self.done, &mut self.heredocs);
    }

    fn scan_newline(&mut self) {
        self.at += 1;
        self.end_command();
        for (end, tabs) in std::mem::take(&mut self.heredocs) {
            loop {
                let Some(length) = self.rest().find('\n') else {
                    self.at = self.text.len();
                    self.end = Some(EndContext::Other);
                    return;
                };
                let line = &self.rest()[..length];
                let line = if tabs { line.trim_start_matches('\t') } else { line };
                self.at += length + 1;
                if line == end {
                    break;
                }
            }
        }
    }

    fn scan_operator(&mut self) {
        if self.rest().starts_with("&>") {
            self.at += 1;
            return self.scan_redirection();
        }
        self.at += 1;
        self.end_command();
    }

    fn scan_redirection(&mut self) {
        let level = self.current_level();
        let is_number = |word: &Word| {
            let digits = |text: &String| text.bytes().all(|byte| byte.is_ascii_digit());
            !word.quoted && word.value.as_ref().is_some_and(digits)
        };
        if level.redirect.is_none() && level.word.as_ref().is_some_and(is_number) {
            level.word = None;
        }
        if let Some(level) = self.levels.last_mut() {
            level.end_word(&mut self.heredocs);
        }
        let kinds = [
            ("<<<", Redirect::Text),
            ("<<-", Redirect::Heredoc { tabs: true }),
            ("<<", Redirect::Heredoc { tabs: false }),
            (">>", Redirect::File),
            (">|", Redirect::File),
            ("<>", Redirect::File),
            (">&", Redirect::Number),
            ("<&", Redirect::Number),
            (">", Redirect::File),
            ("<", Redirect::File),
        ];
        let kind = kinds.into_iter().find(|(sign, _)| self.eat(sign));
        self.current_level().redirect = kind.map(|(_, kind)| kind);
    }

    fn skip_comment(&mut self) {
        match self.rest().find('\n') {
            Some(length) => self.at += length,
            None => {
                self.at = self.text.len();
                self.end = Some(EndContext::Other);
            }
        }
    }

    fn scan_close_paren(&mut self) {
        self.at += 1;
        self.end_command();
        // Without an open parenthesis it ends the pattern of a `case`.
        if matches!(self.current_level().kind, NestingKind::Parenthesis { .. }) {
            self.pop_level();
        }
    }

    /// Leaves a nesting level. A word that contains a substitution is known only at run time.
    fn pop_level(&mut self) {
        self.end_command();
        let kind = self.levels.pop().map(|level| level.kind);
        if kind == Some(NestingKind::Parenthesis { substitution: false }) {
            // Only a redirection or an operator can follow; `name()` names a function.
            let level = self.current_level();
            (level.word, level.simple) = (None, SimpleCommand::default());
        }
    }

    fn scan_backquote(&mut self) {
        if self.current_level().kind == NestingKind::Backquote {
            self.at += 1;
            return self.pop_level();
        }
        self.current_word().value = None;
        self.at += 1;
        self.levels.push(NestingLevel::new(NestingKind::Backquote));
    }

    fn scan_tilde(&mut self) {
        let rest = &self.rest()[1..];
        let home = rest.is_empty() || rest.starts_with(['/', ' ', '\n', ';']);
        match (self.lookup)("HOME").filter(|_| home) {
            Some(home) => {
                self.current_word().push(&home);
                self.at += 1;
            }
            None => self.push('~'),
        }
    }

    fn scan_dollar(&mut self, quoted: bool) {
        let start = self.at;
        self.current_word();
        self.at += 1;
        match self.peek() {
            None => self.end = Some(EndContext::VariableName { from: self.at, braces: false }),
            Some('(') => {
                self.current_word().value = None;
                let arithmetic = self.eat("((");
                self.at += usize::from(!arithmetic);
                let kind = NestingKind::Parenthesis { substitution: true };
                let kind = if arithmetic { NestingKind::Arithmetic(2) } else { kind };
                self.levels.push(NestingLevel::new(kind));
            }
            Some('{') => self.scan_braced_param(quoted),
            Some('\'') if !quoted => self.scan_ansi_quoted(),
            Some('"') if !quoted => {}
            Some(c) if c.is_ascii_alphabetic() || c == '_' => {
                let name = self.scan_name();
                if self.peek().is_none() {
                    self.end = Some(EndContext::VariableName { from: start + 1, braces: false });
                }
                self.expand_variable(name, quoted);
            }
            Some(c) if c.is_ascii_digit() || "?$!#@*-".contains(c) => {
                self.current_word().value = None;
                self.at += 1;
            }
            Some(_) => self.current_word().push("$"),
        }
    }

    fn scan_name(&mut self) -> &'a str {
        let rest = self.rest();
        let ends = |c: char| !(c.is_ascii_alphanumeric() || c == '_');
        let name = &rest[..rest.find(ends).unwrap_or(rest.len())];
        self.at += name.len();
        name
    }

    /// Appends a variable's value. The word becomes unknown if the shell would split or glob it.
    fn expand_variable(&mut self, name: &str, quoted: bool) {
        let value = (self.lookup)(name).unwrap_or_default();
        let plain = quoted || !value.contains(|c: char| c.is_whitespace() || "*?[".contains(c));
        if plain {
            self.current_word().push(&value)
        } else {
            self.current_word().value = None;
        }
        self.current_word().quoted |= quoted;
    }

    fn scan_braced_param(&mut self, quoted: bool) {
        self.at += 1;
        let from = self.at;
        let name = self.scan_name();
        match self.peek() {
            None => self.end = Some(EndContext::VariableName { from, braces: true }),
            Some('}') => {
                self.at += 1;
                self.expand_variable(name, quoted);
            }
            Some(_) => {
                self.current_word().value = None;
                match self.rest().find('}') {
                    Some(length) => self.at += length + 1,
                    None => {
                        self.at = self.text.len();
                        self.end = Some(EndContext::Other);
                    }
                }
            }
        }
    }

    /// `$'...'`, whose escapes are not read here.
    fn scan_ansi_quoted(&mut self) {
        self.at += 1;
        self.current_word().value = None;
        while let Some(c) = self.peek() {
            self.at += c.len_utf8();
            match c {
                '\'' => return,
                '\\' => self.at += self.peek().map_or(0, char::len_utf8),
                _ => {}
            }
        }
        self.end = Some(EndContext::Other);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lookup(name: &str) -> Option<String> {
        let value = match name {
            "HOME" => "/root",
            "E" => "127.0.0.1:2379",
            "TWO" => "a b",
            _ => return None,
        };
        Some(value.to_string())
    }

    fn scan_words(line: &str) -> Vec<Vec<String>> {
        let word = |word: Option<String>| word.unwrap_or_else(|| "?".into());
        let simple = |simple: SimpleCommand| simple.words.into_iter().map(word).collect();
        simple_commands(line, &lookup).into_iter().map(simple).collect()
    }

    #[test]
    fn a_line_is_split_into_simple_commands() {
        for (line, expected) in [
            ("a 'b c' \"d\\\"e\" f\\ g", vec![vec!["a", "b c", "d\"e", "f g"]]),
            (
                "X=1 a $E \"$TWO\" $TWO ~/x",
                vec![vec!["a", "127.0.0.1:2379", "a b", "?", "/root/x"]],
            ),
            ("a; b && c | d & e", vec![vec!["a"], vec!["b"], vec!["c"], vec!["d"], vec!["e"]]),
            ("a $(b c) d", vec![vec!["b", "c"], vec!["a", "?", "d"]]),
            ("a \"x $(b `c`) y\" d", vec![vec!["c"], vec!["b", "?"], vec!["a", "?", "d"]]),
            ("a 2>&1 >f <<<x b", vec![vec!["a", "b"]]),
            ("if a; then b; fi # c", vec![vec!["a"], vec!["b"]]),
            ("a <<E\nb\nE\nc", vec![vec!["a"], vec!["c"]]),
            ("a \\\n b", vec![vec!["a", "b"]]),
            ("a $((1 + (2))) ${X:-y} b", vec![vec!["a", "?", "?", "b"]]),
            ("(a b); f() { c; }", vec![vec!["a", "b"], vec!["c"]]),
        ] {
            assert_eq!(scan_words(line), expected, "{line}");
        }
    }

    #[test]
    fn the_context_at_the_end_of_a_line_is_reported() {
        let name = |from, braces| EndContext::VariableName { from, braces };
        for (text, place, start, value) in [
            ("", EndContext::Command, 0, Some("")),
            ("et", EndContext::Command, 0, Some("et")),
            ("a b", EndContext::Argument, 2, Some("b")),
            ("a b ", EndContext::Argument, 4, Some("")),
            ("a | ", EndContext::Command, 4, Some("")),
            ("X=1 b", EndContext::Command, 4, Some("b")),
            ("a >", EndContext::RedirectTarget, 3, Some("")),
            ("a > x", EndContext::RedirectTarget, 4, Some("x")),
            ("a $(b", EndContext::Command, 4, Some("b")),
            ("a $(b) c", EndContext::Argument, 7, Some("c")),
            ("a $(b)", EndContext::Argument, 2, None),
            ("a \"b c", EndContext::Argument, 2, Some("b c")),
            ("a 'b", EndContext::Argument, 2, Some("b")),
            ("a $E", name(3, false), 2, Some("127.0.0.1:2379")),
            ("a ${E", name(4, true), 2, Some("")),
            ("a # b", EndContext::Other, 5, Some("")),
            ("a $((1", EndContext::Other, 6, Some("")),
            ("a <<E\nb", EndContext::Other, 7, Some("")),
            ("a\nb", EndContext::Command, 2, Some("b")),
        ] {
            let scan = scan(text, &lookup);
            assert_eq!(
                (scan.context, scan.word.start, scan.word.value.as_deref()),
                (place, start, value),
                "{text}"
            );
        }
        let open = scan("a b\\", &lookup);
        assert_eq!((open.word.end, open.word.value.as_deref()), (3, Some("b")));
    }
}
