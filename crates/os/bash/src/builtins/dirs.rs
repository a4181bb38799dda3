//! The directory stack: `pushd`, `popd` and `dirs`. Left out: `+N`, `-N` and `-n`.

use posix::{Io, decode_lossless, encode_lossless, path};

use super::basic::change_dir;
use super::{Invocation, print_text};
use crate::shell::{RunResult, Shell};

/// Reports an unsupported option or stack position. Returns `None` if there is none.
async fn reject_unsupported(
    shell: &Shell,
    call: &Invocation,
    known: &str,
    io: &Io,
) -> Option<RunResult> {
    let is_option = |word: &&String| word.len() > 1 && word.starts_with(['-', '+']);
    let is_known =
        |word: &str| word.starts_with('-') && word[1..].chars().all(|c| known.contains(c));
    let word = call.words.iter().find(|word| is_option(word) && !is_known(word))?;
    shell.print_error(io, format!("{}: {word}: not in this lab", call.name)).await;
    Some(Ok(2))
}

fn format_dir(shell: &Shell, path: &str, is_long: bool) -> String {
    let home = shell.var("HOME").filter(|home| !is_long && home.len() > 1);
    match home.and_then(|home| path.strip_prefix(home)) {
        Some(rest) if rest.is_empty() || rest.starts_with('/') => format!("~{rest}"),
        _ => path.into(),
    }
}

fn stack_entries(shell: &Shell) -> Vec<String> {
    let stack = shell.dir_stack.iter().rev().map(|path| encode_lossless(path));
    std::iter::once(encode_lossless(&shell.cwd)).chain(stack).collect()
}

async fn print_stack(shell: &Shell, io: &Io) -> RunResult {
    let dirs: Vec<String> =
        stack_entries(shell).iter().map(|path| format_dir(shell, path, false)).collect();
    print_text(io, &format!("{}\n", dirs.join(" "))).await?;
    Ok(0)
}

pub(super) async fn dirs(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    if let Some(run) = reject_unsupported(shell, &call, "clpv", io).await {
        return run;
    }
    let has = |letter| call.words.iter().any(|word| word.contains(letter));
    if has('c') {
        shell.dir_stack.clear();
        return Ok(0);
    }
    if !has('p') && !has('v') && !has('l') {
        return print_stack(shell, io).await;
    }
    let mut text = String::new();
    let lines = has('p') || has('v');
    for (at, path) in stack_entries(shell).iter().enumerate() {
        if has('v') {
            text.push_str(&format!("{at:>2}  "));
        }
        text.push_str(&format_dir(shell, path, has('l')));
        text.push(if lines { '\n' } else { ' ' });
    }
    if !lines {
        text.pop();
        text.push('\n');
    }
    print_text(io, &text).await?;
    Ok(0)
}

pub(super) async fn pushd(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    if let Some(run) = reject_unsupported(shell, &call, "", io).await {
        return run;
    }
    let old = shell.cwd.clone();
    let target = match call.words.first() {
        Some(word) => path::normalise(&old, decode_lossless(word)),
        None => match shell.dir_stack.pop() {
            Some(top) => top,
            None => {
                shell.print_error(io, "pushd: no other directory").await;
                return Ok(1);
            }
        },
    };
    if let Err(error) = change_dir(shell, target) {
        let name = call.words.first().map_or("", String::as_str);
        shell.print_error(io, format!("pushd: {name}: {error}")).await;
        return Ok(1);
    }
    shell.dir_stack.push(old);
    print_stack(shell, io).await
}

pub(super) async fn popd(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    if let Some(run) = reject_unsupported(shell, &call, "", io).await {
        return run;
    }
    let Some(top) = shell.dir_stack.pop() else {
        shell.print_error(io, "popd: directory stack empty").await;
        return Ok(1);
    };
    if let Err(error) = change_dir(shell, top) {
        shell.print_error(io, format!("popd: {error}")).await;
        return Ok(1);
    }
    print_stack(shell, io).await
}
