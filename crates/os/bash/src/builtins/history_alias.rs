//! `history`, `alias`, `unalias`.

use std::rc::Rc;

use posix::{Io, decode_lossless};

use super::{Invocation, print_usage_by_name, write_stdout};
use crate::quote;
use crate::shell::{RunResult, Shell};

pub(super) async fn history(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    if call.has_flag('c') {
        shell.history.borrow_mut().clear();
        return Ok(0);
    }
    let lines_max = match call.words.first().map(|word| (word, word.parse())) {
        None => usize::MAX,
        Some((_, Ok(lines_max))) => lines_max,
        Some((word, Err(_))) => {
            shell.print_error(io, format!("history: {word}: numeric argument required")).await;
            return Ok(1);
        }
    };
    let mut lines: Vec<String> = shell
        .history
        .borrow()
        .numbered_lines()
        .rev()
        .take(lines_max)
        .map(|(number, line)| format!("{number:>5}  {line}\n"))
        .collect();
    lines.reverse();
    write_stdout(io, &decode_lossless(&lines.concat())).await?;
    Ok(0)
}

pub(super) async fn alias(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let shown = |name: &str, text: &str| format!("alias {name}={}\n", quote::single_quote(text));
    let mut text = String::new();
    let mut status = 0;
    if call.words.is_empty() || call.has_flag('p') {
        shell.aliases.iter().for_each(|(name, value)| text.push_str(&shown(name, value)));
    }
    for word in &call.words {
        match word.split_once('=') {
            Some((name, value)) if is_valid_alias_name(name) => {
                Rc::make_mut(&mut shell.aliases).insert(name.to_string(), value.to_string());
            }
            Some((name, _)) if !name.is_empty() => {
                shell.print_error(io, format!("alias: `{name}': invalid alias name")).await;
                status = 1;
            }
            _ => match shell.aliases.get(word) {
                Some(value) => text.push_str(&shown(word, value)),
                None => {
                    shell.print_error(io, format!("alias: {word}: not found")).await;
                    status = 1;
                }
            },
        }
    }
    write_stdout(io, &decode_lossless(&text)).await?;
    Ok(status)
}

fn is_valid_alias_name(name: &str) -> bool {
    !name.is_empty()
        && !name.contains(|c: char| c.is_whitespace() || "/$`='\"\\;&|()<>".contains(c))
}

pub(super) async fn unalias(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    if call.has_flag('a') {
        shell.aliases = Rc::default();
        return Ok(0);
    }
    if call.words.is_empty() {
        return print_usage_by_name("unalias", io).await;
    }
    let mut status = 0;
    for name in &call.words {
        if Rc::make_mut(&mut shell.aliases).remove(name).is_none() {
            shell.print_error(io, format!("unalias: {name}: not found")).await;
            status = 1;
        }
    }
    Ok(status)
}
