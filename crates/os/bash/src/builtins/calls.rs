//! Builtins that run or look up commands: `eval`, `source`, `command`, `builtin`, `type`, `hash`.
//!
//! Left out: printing function bodies in `type` and `declare -f`.

use posix::{Io, carry, limits, path, uncarry};

use super::{Call, misused, say};
use crate::builtins;
use crate::flags::{EXPAND_ALIASES, VERBOSE};
use crate::lang::ast::List;
use crate::lang::{Parser, SyntaxError};
use crate::shell::{Flow, Run, Shell};

/// The reserved words, as `type` reports them.
const KEYWORDS: [&str; 22] = [
    "!", "[[", "]]", "case", "coproc", "do", "done", "elif", "else", "esac", "fi", "for",
    "function", "if", "in", "select", "then", "time", "until", "while", "{", "}",
];

pub(super) async fn eval(shell: &mut Shell, call: Call, io: &Io) -> Run {
    shell.nested += 1;
    let run = shell.run_text(&call.words.join(" "), io).await;
    shell.nested = shell.nested.saturating_sub(1);
    run
}

impl Shell {
    /// Runs a text line by line as part of the current command. An error aborts that command too.
    pub async fn run_text(&mut self, text: &str, io: &Io) -> Run {
        self.run_lines(text, io, false).await
    }

    /// Runs a standalone script, in which an error aborts only the current line.
    pub async fn run_script(&mut self, text: &str, io: &Io) -> Run {
        self.run_lines(text, io, true).await
    }

    async fn run_lines(&mut self, text: &str, io: &Io, is_whole: bool) -> Run {
        let mut parser = Parser::script(text);
        let (mut status, exec) = (0, self.exec);
        loop {
            let aliases = self.switches.has(EXPAND_ALIASES).then(|| self.aliases.clone());
            let start = parser.place();
            let read = parser.next_line(aliases.as_ref());
            if self.switches.has(VERBOSE) {
                let _ = io.write(2, &uncarry(&parser.text_from(start))).await;
            }
            let list = match read {
                Ok(Some(list)) => list,
                Ok(None) => return Ok(status),
                Err(error) => return Ok(self.wrong(&error, io).await),
            };
            self.exec = exec && parser.is_at_end();
            status = match self.run_list(&list, io).await {
                Err(Flow::Abort(status)) if is_whole => status,
                run => run?,
            };
            self.status = status;
        }
    }

    /// Reports a syntax error and returns its exit status.
    pub async fn wrong(&self, error: &SyntaxError, io: &Io) -> i32 {
        self.complain(io, &error.text).await;
        2
    }

    /// The future is boxed here, so that the callers' crates do not compile the interpreter again.
    #[inline(never)]
    pub fn run_list<'a>(&'a mut self, list: &'a List, io: &'a Io) -> posix::LocalFuture<'a, Run> {
        Box::pin(async move {
            self.check_depth(io).await?;
            self.depth += 1;
            let run = self.list(list, io).await;
            self.depth -= 1;
            run
        })
    }
}

pub(super) async fn source(shell: &mut Shell, call: Call, io: &Io) -> Run {
    let Some((name, args)) = call.words.split_first() else {
        shell.complain(io, format!("{}: filename argument required", call.name)).await;
        return misused(&call.name, io).await;
    };
    let fd = name.strip_prefix("/dev/fd/").or((name == "/dev/stdin").then_some("0"));
    let read = match fd.and_then(|fd| io.get(fd.parse().ok()?)) {
        Some(fd) => fd.read_to_end(limits::STRING).await,
        None => {
            let path = path::normal(&shell.cwd, uncarry(name));
            shell.kernel.files().read(&path).map_err(String::from)
        }
    };
    let bytes = match read {
        Ok(bytes) => bytes,
        Err(error) => {
            shell.complain(io, format!("{name}: {error}")).await;
            return Ok(1);
        }
    };
    let outer = (!args.is_empty()).then(|| std::mem::replace(&mut shell.positional, args.to_vec()));
    shell.sourcing += 1;
    let sources = shell.items("BASH_SOURCE").into_iter().map(|(_, source)| source);
    let sources: Vec<String> = std::iter::once(name.clone()).chain(sources).collect();
    shell.set_list("BASH_SOURCE", &sources);
    let run = shell.run_text(&carry(&bytes), io).await;
    shell.set_list("BASH_SOURCE", &sources[1..]);
    shell.sourcing = shell.sourcing.saturating_sub(1);
    if let Some(outer) = outer {
        shell.positional = outer;
    }
    match run {
        Err(Flow::Return(status)) => Ok(status),
        run => run,
    }
}

pub(super) async fn builtin(shell: &mut Shell, call: Call, io: &Io) -> Run {
    let Some(name) = call.words.first() else { return Ok(0) };
    match builtins::find(name) {
        Some(_) => Box::pin(shell.run_other(call.words, io)).await,
        None => {
            shell.complain(io, format!("builtin: {name}: not a shell builtin")).await;
            Ok(1)
        }
    }
}

pub(super) async fn command(shell: &mut Shell, call: Call, io: &Io) -> Run {
    if call.words.is_empty() {
        return Ok(0);
    }
    match call.given.last_of("vV") {
        None => Box::pin(shell.run_other(call.words, io)).await,
        Some('v') => {
            let mut found = false;
            for name in &call.words {
                let Some(first) = shell.meanings(name).into_iter().next() else { continue };
                found = true;
                let text = match first {
                    Meaning::Alias(text) => {
                        format!("alias {name}={}", crate::quote::single(&text))
                    }
                    Meaning::File(path) => path,
                    _ => name.clone(),
                };
                say(io, &format!("{text}\n")).await?;
            }
            Ok(i32::from(!found))
        }
        Some(_) => described(shell, &call, io).await,
    }
}

/// The kinds of command that a name can resolve to, in order of precedence.
enum Meaning {
    Alias(String),
    Keyword,
    Function,
    Builtin,
    File(String),
}

impl Shell {
    /// Looks up a program in `PATH`.
    fn program(&self, name: &str) -> Option<String> {
        let path = self.value("PATH").unwrap_or_default();
        self.kernel.programs().locate(&*self.kernel, &path, name)
    }

    fn meanings(&self, name: &str) -> Vec<Meaning> {
        let mut all = Vec::new();
        if self.switches.has(EXPAND_ALIASES) {
            all.extend(self.aliases.get(name).map(|text| Meaning::Alias(text.clone())));
        }
        all.extend(KEYWORDS.contains(&name).then_some(Meaning::Keyword));
        all.extend(self.functions.contains_key(name).then_some(Meaning::Function));
        all.extend(builtins::is_builtin(name).then_some(Meaning::Builtin));
        if name.contains('/') {
            let path = path::normal(&self.cwd, uncarry(name));
            let is_there = matches!(self.kernel.files().kind(&path), Ok(posix::Kind::File(_)));
            let is_program = self.program(name).is_some();
            all.extend((is_there || is_program).then(|| Meaning::File(name.into())));
        } else if let Some(path) = self.program(name) {
            all.push(Meaning::File(path));
        }
        all
    }
}

/// `type`.
pub(super) async fn kind(shell: &mut Shell, call: Call, io: &Io) -> Run {
    described(shell, &call, io).await
}

async fn described(shell: &mut Shell, call: &Call, io: &Io) -> Run {
    let mut status = 0;
    let how = call.given.last_of("tpP");
    for name in &call.words {
        let mut all = shell.meanings(name);
        if call.has('f') {
            all.retain(|meaning| !matches!(meaning, Meaning::Function));
        }
        if how == Some('P') {
            all.retain(|meaning| matches!(meaning, Meaning::File(_)));
        }
        if !call.has('a') {
            all.truncate(1);
        }
        if all.is_empty() {
            status = 1;
            if how.is_none() {
                shell.complain(io, format!("{}: {name}: not found", call.name)).await;
            }
        }
        for meaning in all {
            let text = match (how, meaning) {
                (Some('t'), meaning) => match meaning {
                    Meaning::Alias(_) => "alias".into(),
                    Meaning::Keyword => "keyword".into(),
                    Meaning::Function => "function".into(),
                    Meaning::Builtin => "builtin".into(),
                    Meaning::File(_) => "file".into(),
                },
                (Some(_), Meaning::File(path)) => path,
                (Some(_), _) => continue,
                (None, Meaning::Alias(text)) => format!("{name} is aliased to `{text}'"),
                (None, Meaning::Keyword) => format!("{name} is a shell keyword"),
                (None, Meaning::Function) => format!("{name} is a function"),
                (None, Meaning::Builtin) => format!("{name} is a shell builtin"),
                (None, Meaning::File(path)) => format!("{name} is {path}"),
            };
            say(io, &format!("{text}\n")).await?;
        }
    }
    Ok(status)
}

/// There is no hash table: commands are looked up on every use.
pub(super) async fn hash(shell: &mut Shell, call: Call, io: &Io) -> Run {
    if call.words.is_empty() && !call.has('r') {
        say(io, "hash: hash table empty\n").await?;
    }
    let mut status = 0;
    for name in &call.words {
        if builtins::is_builtin(name) || shell.functions.contains_key(name) {
            continue;
        }
        match shell.program(name) {
            None => {
                shell.complain(io, format!("hash: {name}: not found")).await;
                status = 1;
            }
            Some(path) if call.has('t') => say(io, &(path + "\n")).await?,
            Some(_) => {}
        }
    }
    Ok(status)
}
