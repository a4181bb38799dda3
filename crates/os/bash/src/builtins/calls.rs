//! Builtins that run or look up commands: `eval`, `source`, `command`, `builtin`, `type`, `hash`.
//!
//! Left out: printing function bodies in `type` and `declare -f`.

use std::cell::RefCell;
use std::rc::Rc;

use posix::{Fd, FileData, Io, decode_lossless, encode_lossless, limits, path};

use super::{Invocation, print_text, print_usage_by_name};
use crate::builtins;
use crate::flags::{EXPAND_ALIASES, VERBOSE};
use crate::lang::ast::List;
use crate::lang::{Parser, SyntaxError};
use crate::shell::{Flow, RunResult, Shell};

type LineHook<'h> = &'h dyn Fn(&Shell, &str);

/// Where a text of commands comes from.
#[derive(Clone, Copy)]
enum Source<'h> {
    /// It is a part of the current command.
    Text,
    Script,
    /// A script whose command lines are passed to a function first.
    Observed(LineHook<'h>),
    /// A script that is also the standard input of its commands.
    Stdin,
}

/// The part of a script on standard input that neither the shell nor a command has read.
struct UnreadScript<'t> {
    stdin: Fd,
    text: &'t str,
    chars: usize,
    offset: usize,
}

impl UnreadScript<'_> {
    /// Moves standard input to where the parser is.
    fn follow_parser(&mut self, parser: &Parser) {
        let parsed = self.chars.saturating_sub(parser.chars_left());
        let end = self.text.char_indices().nth(parsed).map_or(self.text.len(), |(at, _)| at);
        self.offset += decode_lossless(&self.text[..end]).len();
        (self.text, self.chars) = (&self.text[end..], self.chars - parsed);
        if let Fd::File(file) = &self.stdin {
            file.offset().set(self.offset);
        }
    }

    /// Moves the parser past what the commands have read.
    fn skip_consumed(&self, parser: &mut Parser) {
        if let Fd::File(file) = &self.stdin
            && let consumed @ 1.. = file.offset().get().saturating_sub(self.offset)
        {
            let bytes = decode_lossless(self.text);
            let rest = encode_lossless(bytes.get(consumed..).unwrap_or_default());
            parser.skip_to_last(rest.chars().count());
        }
    }
}

/// The reserved words, as `type` reports them.
const KEYWORDS: [&str; 22] = [
    "!", "[[", "]]", "case", "coproc", "do", "done", "elif", "else", "esac", "fi", "for",
    "function", "if", "in", "select", "then", "time", "until", "while", "{", "}",
];

pub(super) async fn eval(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    shell.eval_depth += 1;
    let run = shell.run_text(&call.words.join(" "), io).await;
    shell.eval_depth = shell.eval_depth.saturating_sub(1);
    run
}

impl Shell {
    /// Runs a text line by line as part of the current command. An error aborts that command too.
    pub async fn run_text(&mut self, text: &str, io: &Io) -> RunResult {
        self.run_lines(text, io, Source::Text).await
    }

    /// Runs a standalone script, in which an error aborts only the current line.
    pub async fn run_script(&mut self, text: &str, io: &Io) -> RunResult {
        self.run_lines(text, io, Source::Script).await
    }

    /// Runs a script that came from standard input. As in bash, a command that reads its standard
    /// input gets the lines after it, so `su` or `ssh` in a here-document takes over the rest.
    pub(crate) async fn run_stdin_script(&mut self, text: &str, io: &Io) -> RunResult {
        let file = FileData { bytes: decode_lossless(text), ..FileData::default() };
        let stdin = Fd::file(&self.kernel, Rc::new(RefCell::new(file)), false);
        let mut io = io.with_new_layer();
        io.set(0, stdin);
        self.run_lines(text, &io, Source::Stdin).await
    }

    /// Like [`Shell::run_script`], and passes the text of each command line to `on_line` first.
    pub async fn run_observed_script(
        &mut self,
        text: &str,
        io: &Io,
        on_line: LineHook<'_>,
    ) -> RunResult {
        self.run_lines(text, io, Source::Observed(on_line)).await
    }

    async fn run_lines(&mut self, text: &str, io: &Io, source: Source<'_>) -> RunResult {
        let mut parser = Parser::for_script(text);
        let stdin = io.get(0).filter(|_| matches!(source, Source::Stdin));
        let mut unread =
            stdin.map(|stdin| UnreadScript { stdin, text, chars: parser.chars_left(), offset: 0 });
        let mut status = 0;
        let exec = self.exec;
        loop {
            let aliases = self.options.has(EXPAND_ALIASES).then(|| self.aliases.clone());
            let start = parser.position();
            let read = parser.next_line(aliases.as_ref());
            if self.options.has(VERBOSE) {
                let _ = io.write(2, &decode_lossless(&parser.text_from(start))).await;
            }
            if let Some(warning) = parser.take_warning() {
                self.print_error(io, warning).await;
            }
            let list = match read {
                Ok(Some(list)) => list,
                Ok(None) => return Ok(status),
                Err(error) => return Ok(self.report_syntax_error(&error, io).await),
            };
            if let Source::Observed(on_line) = source {
                on_line(self, &parser.text_from(start));
            }
            unread.iter_mut().for_each(|it| it.follow_parser(&parser));
            self.exec = exec && parser.is_at_end();
            status = match self.run_list(&list, io).await {
                Err(Flow::Abort(status)) if !matches!(source, Source::Text) => status,
                run => run?,
            };
            self.status = status;
            unread.iter().for_each(|it| it.skip_consumed(&mut parser));
        }
    }

    /// Reports a syntax error and returns its exit status.
    pub async fn report_syntax_error(&self, error: &SyntaxError, io: &Io) -> i32 {
        let outcome = posix::Outcome::Syntax { unclosed_quote: error.unclosed_quote };
        let report = posix::Report {
            args: Vec::new(),
            api: None,
            outcome,
            error: error.text.clone(),
            profile: None,
            is_shown: true,
        };
        posix::Reports::add(&*self.kernel, self.group(), report);
        self.print_error(io, &error.text).await;
        2
    }

    /// The future is boxed here, so that the callers' crates do not compile the interpreter again.
    #[inline(never)]
    pub fn run_list<'a>(
        &'a mut self,
        list: &'a List,
        io: &'a Io,
    ) -> posix::LocalFuture<'a, RunResult> {
        Box::pin(async move {
            self.check_depth(io).await?;
            self.depth += 1;
            let run = self.execute_list(list, io).await;
            self.depth -= 1;
            run
        })
    }
}

pub(super) async fn source(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let Some((name, args)) = call.words.split_first() else {
        shell.print_error(io, format!("{}: filename argument required", call.name)).await;
        return print_usage_by_name(&call.name, io).await;
    };
    let fd = name.strip_prefix("/dev/fd/").or((name == "/dev/stdin").then_some("0"));
    let read = match fd.and_then(|fd| io.get(fd.parse().ok()?)) {
        Some(fd) => fd.read_to_end(limits::STRING).await,
        None => {
            let path = path::normalise(&shell.cwd, decode_lossless(name));
            shell.kernel.files().read(&path).map_err(String::from)
        }
    };
    let bytes = match read {
        Ok(bytes) => bytes,
        Err(error) => {
            shell.print_error(io, format!("{name}: {error}")).await;
            return Ok(1);
        }
    };
    let outer = (!args.is_empty()).then(|| std::mem::replace(&mut shell.positional, args.to_vec()));
    shell.source_depth += 1;
    let sources = shell.array_entries("BASH_SOURCE").into_iter().map(|(_, source)| source);
    let sources: Vec<String> = std::iter::once(name.clone()).chain(sources).collect();
    shell.set_list("BASH_SOURCE", &sources);
    let run = shell.run_text(&encode_lossless(&bytes), io).await;
    shell.set_list("BASH_SOURCE", &sources[1..]);
    shell.source_depth = shell.source_depth.saturating_sub(1);
    if let Some(outer) = outer {
        shell.positional = outer;
    }
    match run {
        Err(Flow::Return(status)) => Ok(status),
        run => run,
    }
}

pub(super) async fn builtin(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let Some(name) = call.words.first() else { return Ok(0) };
    match builtins::find(name) {
        Some(_) => Box::pin(shell.run_builtin_or_program(call.words, io)).await,
        None => {
            shell.print_error(io, format!("builtin: {name}: not a shell builtin")).await;
            Ok(1)
        }
    }
}

pub(super) async fn command(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    if call.words.is_empty() {
        return Ok(0);
    }
    match call.options.last_of("vV") {
        None => Box::pin(shell.run_builtin_or_program(call.words, io)).await,
        Some('v') => {
            let mut found = false;
            for name in &call.words {
                let Some(first) = shell.resolve_command(name).into_iter().next() else { continue };
                found = true;
                let text = match first {
                    CommandKind::Alias(text) => {
                        format!("alias {name}={}", crate::quote::single_quote(&text))
                    }
                    CommandKind::File(path) => path,
                    _ => name.clone(),
                };
                print_text(io, &format!("{text}\n")).await?;
            }
            Ok(i32::from(!found))
        }
        Some(_) => describe_commands(shell, &call, io).await,
    }
}

/// The kinds of command that a name can resolve to, in order of precedence.
enum CommandKind {
    Alias(String),
    Keyword,
    Function,
    Builtin,
    File(String),
}

impl Shell {
    /// Looks up a program in `PATH`.
    fn find_program(&self, name: &str) -> Option<String> {
        let path = self.scalar_value("PATH").unwrap_or_default();
        self.kernel.programs().locate(&*self.kernel, &path, name)
    }

    fn resolve_command(&self, name: &str) -> Vec<CommandKind> {
        let mut all = Vec::new();
        if self.options.has(EXPAND_ALIASES) {
            all.extend(self.aliases.get(name).map(|text| CommandKind::Alias(text.clone())));
        }
        all.extend(KEYWORDS.contains(&name).then_some(CommandKind::Keyword));
        all.extend(self.functions.contains_key(name).then_some(CommandKind::Function));
        all.extend(builtins::is_builtin(name).then_some(CommandKind::Builtin));
        if name.contains('/') {
            let path = path::normalise(&self.cwd, decode_lossless(name));
            let is_there = matches!(self.kernel.files().kind(&path), Ok(posix::Kind::File(_)));
            let is_program = self.find_program(name).is_some();
            all.extend((is_there || is_program).then(|| CommandKind::File(name.into())));
        } else if let Some(path) = self.find_program(name) {
            all.push(CommandKind::File(path));
        }
        all
    }
}

/// `type`.
pub(super) async fn type_builtin(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    describe_commands(shell, &call, io).await
}

async fn describe_commands(shell: &mut Shell, call: &Invocation, io: &Io) -> RunResult {
    let mut status = 0;
    let mode = call.options.last_of("tpP");
    for name in &call.words {
        let mut all = shell.resolve_command(name);
        if call.has_flag('f') {
            all.retain(|meaning| !matches!(meaning, CommandKind::Function));
        }
        if mode == Some('P') {
            all.retain(|meaning| matches!(meaning, CommandKind::File(_)));
        }
        if !call.has_flag('a') {
            all.truncate(1);
        }
        if all.is_empty() {
            status = 1;
            if mode.is_none() {
                shell.print_error(io, format!("{}: {name}: not found", call.name)).await;
            }
        }
        for meaning in all {
            let text = match (mode, meaning) {
                (Some('t'), meaning) => match meaning {
                    CommandKind::Alias(_) => "alias".into(),
                    CommandKind::Keyword => "keyword".into(),
                    CommandKind::Function => "function".into(),
                    CommandKind::Builtin => "builtin".into(),
                    CommandKind::File(_) => "file".into(),
                },
                (Some(_), CommandKind::File(path)) => path,
                (Some(_), _) => continue,
                (None, CommandKind::Alias(text)) => format!("{name} is aliased to `{text}'"),
                (None, CommandKind::Keyword) => format!("{name} is a shell keyword"),
                (None, CommandKind::Function) => format!("{name} is a function"),
                (None, CommandKind::Builtin) => format!("{name} is a shell builtin"),
                (None, CommandKind::File(path)) => format!("{name} is {path}"),
            };
            print_text(io, &format!("{text}\n")).await?;
        }
    }
    Ok(status)
}

/// There is no hash table: commands are looked up on every use.
pub(super) async fn hash(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    if call.words.is_empty() && !call.has_flag('r') {
        print_text(io, "hash: hash table empty\n").await?;
    }
    let mut status = 0;
    for name in &call.words {
        if builtins::is_builtin(name) || shell.functions.contains_key(name) {
            continue;
        }
        match shell.find_program(name) {
            None => {
                shell.print_error(io, format!("hash: {name}: not found")).await;
                status = 1;
            }
            Some(path) if call.has_flag('t') => print_text(io, &(path + "\n")).await?,
            Some(_) => {}
        }
    }
    Ok(status)
}
