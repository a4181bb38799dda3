//! The directory stack: `pushd`, `popd` and `dirs`. Left out: `+N`, `-N` and `-n`.

use posix::{Io, carry, path, uncarry};

use super::basic::enter;
use super::{Call, say};
use crate::shell::{Run, Shell};

/// Reports an unsupported option or stack position. Returns `None` if there is none.
async fn refused(shell: &Shell, call: &Call, known: &str, io: &Io) -> Option<Run> {
    let is_option = |word: &&String| word.len() > 1 && word.starts_with(['-', '+']);
    let is_known =
        |word: &str| word.starts_with('-') && word[1..].chars().all(|c| known.contains(c));
    let word = call.words.iter().find(|word| is_option(word) && !is_known(word))?;
    shell.complain(io, format!("{}: {word}: not in this lab", call.name)).await;
    Some(Ok(2))
}

fn shown(shell: &Shell, path: &str, is_long: bool) -> String {
    let home = shell.var("HOME").filter(|home| !is_long && home.len() > 1);
    match home.and_then(|home| path.strip_prefix(home)) {
        Some(rest) if rest.is_empty() || rest.starts_with('/') => format!("~{rest}"),
        _ => path.into(),
    }
}

fn all(shell: &Shell) -> Vec<String> {
    let stack = shell.stack.iter().rev().map(|path| carry(path));
    std::iter::once(carry(&shell.cwd)).chain(stack).collect()
}

async fn list(shell: &Shell, io: &Io) -> Run {
    let dirs: Vec<String> = all(shell).iter().map(|path| shown(shell, path, false)).collect();
    say(io, &format!("{}\n", dirs.join(" "))).await?;
    Ok(0)
}

pub(super) async fn dirs(shell: &mut Shell, call: Call, io: &Io) -> Run {
    if let Some(run) = refused(shell, &call, "clpv", io).await {
        return run;
    }
    let has = |letter| call.words.iter().any(|word| word.contains(letter));
    if has('c') {
        shell.stack.clear();
        return Ok(0);
    }
    if !has('p') && !has('v') && !has('l') {
        return list(shell, io).await;
    }
    let mut text = String::new();
    let lines = has('p') || has('v');
    for (at, path) in all(shell).iter().enumerate() {
        if has('v') {
            text.push_str(&format!("{at:>2}  "));
        }
        text.push_str(&shown(shell, path, has('l')));
        text.push(if lines { '\n' } else { ' ' });
    }
    if !lines {
        text.pop();
        text.push('\n');
    }
    say(io, &text).await?;
    Ok(0)
}

pub(super) async fn pushd(shell: &mut Shell, call: Call, io: &Io) -> Run {
    if let Some(run) = refused(shell, &call, "", io).await {
        return run;
    }
    let old = shell.cwd.clone();
    let target = match call.words.first() {
        Some(word) => path::normal(&old, uncarry(word)),
        None => match shell.stack.pop() {
            Some(top) => top,
            None => {
                shell.complain(io, "pushd: no other directory").await;
                return Ok(1);
            }
        },
    };
    if let Err(error) = enter(shell, target) {
        let name = call.words.first().map_or("", String::as_str);
        shell.complain(io, format!("pushd: {name}: {error}")).await;
        return Ok(1);
    }
    shell.stack.push(old);
    list(shell, io).await
}

pub(super) async fn popd(shell: &mut Shell, call: Call, io: &Io) -> Run {
    if let Some(run) = refused(shell, &call, "", io).await {
        return run;
    }
    let Some(top) = shell.stack.pop() else {
        shell.complain(io, "popd: directory stack empty").await;
        return Ok(1);
    };
    if let Err(error) = enter(shell, top) {
        shell.complain(io, format!("popd: {error}")).await;
        return Ok(1);
    }
    list(shell, io).await
}
