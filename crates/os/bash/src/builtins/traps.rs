//! `trap`.

use posix::Io;

use super::{Invocation, print_text, print_usage_by_name};
use crate::quote;
use crate::shell::{RunResult, Shell};
use crate::traps::{event_name, parse_event};

pub(super) async fn trap(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    if call.has_flag('l') {
        print_text(io, &super::jobs::format_signal_table()).await?;
        return Ok(0);
    }
    let mut status = 0;
    if call.has_flag('p') || call.words.is_empty() {
        let mut numbers = Vec::new();
        for word in &call.words {
            match parse_event(word) {
                Some(number) => numbers.push(number),
                None => status = report_invalid_signal(shell, word, io).await,
            }
        }
        let traps = if shell.outer_traps.is_empty() { &shell.traps } else { &shell.outer_traps };
        let traps = traps.iter();
        let selected =
            traps.filter(|(number, _)| call.words.is_empty() || numbers.contains(number));
        let shown = |(number, text): (&i32, &String)| {
            format!("trap -- {} {}\n", quote::single_quote(text), event_name(*number))
        };
        let text: String = selected.map(shown).collect();
        print_text(io, &text).await?;
        return Ok(status);
    }
    let is_number =
        call.words[0].bytes().all(|byte| byte.is_ascii_digit()) && !call.words[0].is_empty();
    let (text, events) = match call.words.as_slice() {
        // `trap INT` and `trap 2 15` restore the defaults.
        [only] if parse_event(only).is_some() => (None, &call.words[..]),
        [_] => return print_usage_by_name("trap", io).await,
        _ if is_number => (None, &call.words[..]),
        [dash, events @ ..] if dash == "-" => (None, events),
        [text, events @ ..] => (Some(text.clone()), events),
        [] => return Ok(0),
    };
    for word in events {
        match parse_event(word) {
            Some(number) => shell.set_trap(number, text.clone()),
            None => status = report_invalid_signal(shell, word, io).await,
        }
    }
    Ok(status)
}

async fn report_invalid_signal(shell: &Shell, word: &str, io: &Io) -> i32 {
    shell.print_error(io, format!("trap: {word}: invalid signal specification")).await;
    1
}
