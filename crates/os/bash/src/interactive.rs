//! An interactive shell started by another program: `bash` at a prompt, or `sh` in a container
//! through `kubectl exec -it`.
//!
//! It reads byte by byte, so that input after a command is left for that command. It has no history
//! or line editor, and Ctrl-C and Ctrl-Z act on the shell together with the running command.

use posix::{Fd, Io, Process};

use crate::lang::ParsedInput;
use crate::lang::ast::List;
use crate::shell::{Flow, Shell};

/// The continuation prompt.
const CONTINUATION_PROMPT: &str = "> ";

/// One unit of user input.
enum UserInput {
    Command(List),
    /// A syntax error, with its exit status.
    Invalid(i32),
    Eof,
}

/// Runs commands until `exit` or end of input, and returns the exit status.
pub(crate) async fn run(shell: Shell, process: &Process) -> i32 {
    let mut shell = shell.into_interactive(false);
    let io = &process.io;
    let depth = shell.depth;
    let stdin = io.get(0).unwrap_or(Fd::Null);
    let sign = if process.user.is_root() { '#' } else { '$' };
    let prompt = format!("{}-5.2{sign} ", process.name());
    loop {
        let run = match read_command(&shell, &stdin, io, &prompt).await {
            UserInput::Command(list) => {
                shell.begin_line(shell.group());
                shell.depth = depth;
                shell.run_list(&list, io).await
            }
            UserInput::Invalid(status) => Ok(status),
            UserInput::Eof => Err(Flow::Exit(shell.status)),
        };
        if matches!(run, Err(Flow::Exit(_))) {
            let _ = io.write(2, b"exit\n").await;
            return shell.run_exit_trap(run, io).await;
        }
        shell.end_line(run);
    }
}

async fn read_command(shell: &Shell, stdin: &Fd, io: &Io, prompt: &str) -> UserInput {
    let mut text = String::new();
    let mut prompt = prompt;
    loop {
        let _ = io.write(2, prompt.as_bytes()).await;
        let line = read_line(shell, stdin).await;
        text.push_str(&posix::encode_lossless(&line));
        let is_end = line.last() != Some(&b'\n');
        match shell.parse_interactive(&text) {
            ParsedInput::Commands(list) if !text.is_empty() => return UserInput::Command(list),
            ParsedInput::Invalid(error) => {
                return UserInput::Invalid(shell.report_syntax_error(&error, io).await);
            }
            _ if text.is_empty() => return UserInput::Eof,
            _ if is_end => {
                return match shell.parse(&text) {
                    Ok(list) => UserInput::Command(list),
                    Err(error) => UserInput::Invalid(shell.report_syntax_error(&error, io).await),
                };
            }
            _ => prompt = CONTINUATION_PROMPT,
        }
    }
}

/// Reads a line, including its newline if it has one.
async fn read_line(shell: &Shell, stdin: &Fd) -> Vec<u8> {
    let mut line = Vec::new();
    while line.last() != Some(&b'\n') {
        match shell.proc.read(stdin, 1).await.first() {
            Some(byte) => line.push(*byte),
            None => break,
        }
    }
    line
}
