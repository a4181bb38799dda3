//! `exec`: permanent redirections, or replacing the shell with a program.
//!
//! Two things differ from bash at the prompt. After `exec < file` the prompt keeps reading the
//! keyboard, whereas bash would run the file and exit. After `exec PROGRAM` the prompt returns, as
//! it does after `exit`.

use posix::{DENIED, Group, IS_DIRECTORY, Io, NotStarted, path};

use super::Call;
use crate::shell::{Flow, Run, Shell};

pub(super) async fn exec(shell: &mut Shell, call: Call, io: &Io) -> Run {
    let words = call.words;
    if words.is_empty() {
        io.keep();
        return Ok(0);
    }
    // The console's own shell must live on.
    let prompt = shell.proc.group == Group::Console;
    shell.exec = true;
    let startable = shell.kernel.programs().startable(&shell.process(words.clone(), io));
    shell.exec = !prompt;
    if let Err(why) = startable {
        let status = complain(shell, &words[0], why, io).await;
        return if prompt { Ok(status) } else { Err(Flow::Exit(status)) };
    }
    // A program has no traps.
    let traps: Vec<i32> = shell.traps.keys().copied().collect();
    if !prompt {
        traps.into_iter().for_each(|number| shell.set_trap(number, None));
    }
    let run = shell.external(words, io).await;
    Err(run.map_or_else(|flow| flow, Flow::Exit))
}

/// Reports why a program cannot start and returns the exit status.
async fn complain(shell: &Shell, name: &str, why: NotStarted, io: &Io) -> i32 {
    match why {
        NotStarted::NotInPath => {
            shell.complain(io, format!("exec: {name}: not found")).await;
            127
        }
        NotStarted::Path(DENIED) => {
            shell.complain(io, format!("{name}: {}", IS_DIRECTORY)).await;
            let text = format!("exec: {name}: cannot execute: {}", IS_DIRECTORY);
            shell.complain(io, text).await;
            126
        }
        NotStarted::Path(error) => {
            let path = path::normal(&shell.cwd, name);
            shell.complain(io, format!("{path}: {error}")).await;
            127
        }
    }
}
