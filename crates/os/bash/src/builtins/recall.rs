//! `history`, `alias`, `unalias`.

use std::rc::Rc;

use posix::{Io, uncarry};

use super::{Call, misused, out};
use crate::quote;
use crate::shell::{Run, Shell};

pub(super) async fn history(shell: &mut Shell, call: Call, io: &Io) -> Run {
    if call.has('c') {
        shell.history.borrow_mut().clear();
        return Ok(0);
    }
    let most = match call.words.first().map(|word| (word, word.parse())) {
        None => usize::MAX,
        Some((_, Ok(most))) => most,
        Some((word, Err(_))) => {
            shell.complain(io, format!("history: {word}: numeric argument required")).await;
            return Ok(1);
        }
    };
    let mut lines: Vec<String> = shell
        .history
        .borrow()
        .numbered()
        .rev()
        .take(most)
        .map(|(number, line)| format!("{number:>5}  {line}\n"))
        .collect();
    lines.reverse();
    out(io, &uncarry(&lines.concat())).await?;
    Ok(0)
}

pub(super) async fn alias(shell: &mut Shell, call: Call, io: &Io) -> Run {
    let shown = |name: &str, text: &str| format!("alias {name}={}\n", quote::single(text));
    let (mut text, mut status) = (String::new(), 0);
    if call.words.is_empty() || call.has('p') {
        shell.aliases.iter().for_each(|(name, value)| text.push_str(&shown(name, value)));
    }
    for word in &call.words {
        match word.split_once('=') {
            Some((name, value)) if is_alias(name) => {
                Rc::make_mut(&mut shell.aliases).insert(name.to_string(), value.to_string());
            }
            Some((name, _)) if !name.is_empty() => {
                shell.complain(io, format!("alias: `{name}': invalid alias name")).await;
                status = 1;
            }
            _ => match shell.aliases.get(word) {
                Some(value) => text.push_str(&shown(word, value)),
                None => {
                    shell.complain(io, format!("alias: {word}: not found")).await;
                    status = 1;
                }
            },
        }
    }
    out(io, &uncarry(&text)).await?;
    Ok(status)
}

fn is_alias(name: &str) -> bool {
    !name.is_empty()
        && !name.contains(|c: char| c.is_whitespace() || "/$`='\"\\;&|()<>".contains(c))
}

pub(super) async fn unalias(shell: &mut Shell, call: Call, io: &Io) -> Run {
    if call.has('a') {
        shell.aliases = Rc::default();
        return Ok(0);
    }
    if call.words.is_empty() {
        return misused("unalias", io).await;
    }
    let mut status = 0;
    for name in &call.words {
        if Rc::make_mut(&mut shell.aliases).remove(name).is_none() {
            shell.complain(io, format!("unalias: {name}: not found")).await;
            status = 1;
        }
    }
    Ok(status)
}
