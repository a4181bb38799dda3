//! `exec`: permanent redirections, or replacing the shell with a program.
//!
//! Two things differ from bash at the prompt. After `exec < file` the prompt keeps reading the
//! keyboard, whereas bash would run the file and exit. After `exec PROGRAM` the prompt returns, as
//! it does after `exit`.

use posix::{DENIED, IS_DIRECTORY, Io, ProcessGroup, SpawnError, path};

use super::Invocation;
use crate::shell::{Flow, RunResult, Shell};

pub(super) async fn exec(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let words = call.words;
    if words.is_empty() {
        io.persist_redirections();
        return Ok(0);
    }
    // The console's own shell must live on.
    let prompt = shell.proc.group() == ProcessGroup::Console;
    shell.exec = true;
    let startable = shell.kernel.programs().check_startable(&shell.new_process(words.clone(), io));
    shell.exec = !prompt;
    // The shell runs such a file as a script, or says why it cannot.
    if let Some(why) = startable.err().filter(|why| !matches!(why, SpawnError::Exec(_))) {
        let status = report_start_error(shell, &words[0], why, io).await;
        return if prompt { Ok(status) } else { Err(Flow::Exit(status)) };
    }
    // A program has no traps.
    let traps: Vec<i32> = shell.traps.keys().copied().collect();
    if !prompt {
        traps.into_iter().for_each(|number| shell.set_trap(number, None));
    }
    let run = shell.run_external(words, io).await;
    Err(run.map_or_else(|flow| flow, Flow::Exit))
}

/// Reports why a program cannot start and returns the exit status.
async fn report_start_error(shell: &Shell, name: &str, why: SpawnError, io: &Io) -> i32 {
    match why {
        SpawnError::NotInPath => {
            shell.print_error(io, format!("exec: {name}: not found")).await;
            127
        }
        SpawnError::Path(DENIED) => {
            shell.print_error(io, format!("{name}: {}", IS_DIRECTORY)).await;
            let text = format!("exec: {name}: cannot execute: {}", IS_DIRECTORY);
            shell.print_error(io, text).await;
            126
        }
        SpawnError::Path(error) | SpawnError::Exec(error) => {
            let path = path::normalise(&shell.cwd, name);
            shell.print_error(io, format!("{path}: {error}")).await;
            127
        }
    }
}
