//! `:`, `true`, `false`, `cd`, `pwd`, `exit`, `return`, `break`, `continue`, `let`.

use posix::{ByteString, Io, decode_lossless, encode_lossless, path};

use super::{Invocation, print_text};
use crate::arith;
use crate::flags::PHYSICAL;
use crate::shell::{Flow, RunResult, Shell};

pub(super) async fn true_or_false(_shell: &mut Shell, call: Invocation, _io: &Io) -> RunResult {
    Ok(i32::from(call.name == "false"))
}

pub(super) async fn cd(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let old = shell.cwd.clone();
    let home = shell.var("HOME").map(String::from);
    let target = match call.words.as_slice() {
        [] => match home {
            Some(home) => home,
            None => {
                shell.print_error(io, "cd: HOME not set").await;
                return Ok(1);
            }
        },
        [dash] if dash == "-" => match shell.var("OLDPWD") {
            Some(old) => old.into(),
            None => {
                shell.print_error(io, "cd: OLDPWD not set").await;
                return Ok(1);
            }
        },
        [dir] => dir.clone(),
        _ => {
            shell.print_error(io, "cd: too many arguments").await;
            return Ok(1);
        }
    };
    if target.is_empty() {
        return Ok(0);
    }
    let (mut path, found) = search_cdpath(shell, &old, &target);
    if is_physical(shell, &call) {
        path = if found {
            resolve_links(shell, b"/", &path)
        } else {
            resolve_links(shell, &old, &decode_lossless(&target))
        };
    }
    if let Err(error) = change_dir(shell, path) {
        shell.print_error(io, format!("cd: {target}: {error}")).await;
        return Ok(1);
    }
    if found || call.words.first().is_some_and(|word| word == "-") {
        print_text(io, &format!("{}\n", encode_lossless(&shell.cwd))).await?;
    }
    Ok(0)
}

/// Whether `cd` or `pwd` resolves symbolic links.
fn is_physical(shell: &Shell, call: &Invocation) -> bool {
    call.options.last_of("LP").map_or(shell.options.has(PHYSICAL), |letter| letter == 'P')
}

/// Resolves the links in `target` one component at a time, so that `..` leads to the real parent.
fn resolve_links(shell: &Shell, cwd: &[u8], target: &[u8]) -> ByteString {
    let real = |path: ByteString| shell.kernel.files().real_path(&path).unwrap_or(path);
    let start = real(if target.starts_with(b"/") { "/".into() } else { cwd.into() });
    target.split(|byte| *byte == b'/').fold(start, |at, name| real(path::normalise(&at, name)))
}

/// The directory that `cd` changes to, and whether it was found through `CDPATH`.
fn search_cdpath(shell: &Shell, old: &ByteString, target: &str) -> (ByteString, bool) {
    let is_plain = !target.starts_with(['/', '.']);
    for directory in shell.var("CDPATH").filter(|_| is_plain).unwrap_or_default().split(':') {
        let path = path::normalise(
            &path::normalise(old, decode_lossless(directory)),
            decode_lossless(target),
        );
        if !directory.is_empty() && shell.kernel.files().is_dir(&path) {
            return (path, true);
        }
    }
    (path::normalise(old, decode_lossless(target)), false)
}

/// Changes the working directory.
pub(super) fn change_dir(shell: &mut Shell, path: ByteString) -> Result<(), &'static str> {
    shell.kernel.files().enter(&path)?;
    let old = encode_lossless(&shell.cwd);
    shell.set_var("OLDPWD", old);
    shell.set_var("PWD", encode_lossless(&path));
    shell.cwd = path;
    Ok(())
}

pub(super) async fn pwd(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let cwd = if is_physical(shell, &call) {
        resolve_links(shell, &shell.cwd, b".")
    } else {
        shell.cwd.clone()
    };
    print_text(io, &format!("{}\n", encode_lossless(&cwd))).await?;
    Ok(0)
}

/// The number that `exit` and `return` were given.
async fn parse_exit_status(shell: &mut Shell, call: &Invocation, io: &Io) -> Result<i32, i32> {
    let words = match call.words.as_slice() {
        [dashes, rest @ ..] if dashes == "--" => rest,
        words => words,
    };
    let Some(word) = words.first() else { return Ok(shell.status) };
    let Ok(status) = word.trim().parse::<i64>() else {
        shell.print_error(io, format!("{}: {word}: numeric argument required", call.name)).await;
        return Ok(2);
    };
    if words.len() > 1 {
        shell.print_error(io, format!("{}: too many arguments", call.name)).await;
        return Err(1);
    }
    Ok((status & 255) as i32)
}

pub(super) async fn exit(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    if call.name == "logout" {
        shell.print_error(io, "logout: not login shell: use `exit'").await;
        return Ok(1);
    }
    match parse_exit_status(shell, &call, io).await {
        Ok(status) => Err(Flow::Exit(status)),
        Err(status) => Ok(status),
    }
}

pub(super) async fn return_builtin(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    if shell.call_stack.is_empty() && shell.source_depth == 0 {
        let text = "return: can only `return' from a function or sourced script";
        shell.print_error(io, text).await;
        return Ok(2);
    }
    match parse_exit_status(shell, &call, io).await {
        Ok(status) => Err(Flow::Return(status)),
        Err(status) => Ok(status),
    }
}

pub(super) async fn break_or_continue(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    if shell.loop_depth == 0 {
        let text = "only meaningful in a `for', `while', or `until' loop";
        shell.print_error(io, format!("{}: {text}", call.name)).await;
        return Ok(0);
    }
    let levels = match call.words.first() {
        None => 1,
        Some(word) => match word.parse::<i64>() {
            Ok(levels) if levels > 0 => u32::try_from(levels).unwrap_or(u32::MAX),
            Ok(_) => {
                shell
                    .print_error(io, format!("{}: {word}: loop count out of range", call.name))
                    .await;
                return Err(Flow::Break(1));
            }
            Err(_) => {
                let text = format!("{}: {word}: numeric argument required", call.name);
                shell.print_error(io, text).await;
                return Err(Flow::Abort(128));
            }
        },
    };
    let levels = levels.min(shell.loop_depth);
    Err(if call.name == "break" { Flow::Break(levels) } else { Flow::Continue(levels) })
}

/// `let`.
pub(super) async fn let_builtin(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    if call.words.is_empty() {
        shell.print_error(io, "let: expression expected").await;
        return Ok(1);
    }
    let mut last = 0;
    for word in &call.words {
        match arith::evaluate(word, shell) {
            Ok(value) => last = value,
            Err(error) => {
                shell.print_error(io, arith::with_command_prefix("let", error)).await;
                return Ok(1);
            }
        }
    }
    Ok(i32::from(last == 0))
}
