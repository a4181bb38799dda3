//! `trap`.

use posix::Io;

use super::{Call, misused, say};
use crate::quote;
use crate::shell::{Run, Shell};
use crate::traps::{event, event_name};

pub(super) async fn trap(shell: &mut Shell, call: Call, io: &Io) -> Run {
    if call.has('l') {
        say(io, &super::jobs::signal_table()).await?;
        return Ok(0);
    }
    let mut status = 0;
    if call.has('p') || call.words.is_empty() {
        let mut numbers = Vec::new();
        for word in &call.words {
            match event(word) {
                Some(number) => numbers.push(number),
                None => status = wrong(shell, word, io).await,
            }
        }
        let traps = if shell.outer_traps.is_empty() { &shell.traps } else { &shell.outer_traps };
        let traps = traps.iter();
        let meant = traps.filter(|(number, _)| call.words.is_empty() || numbers.contains(number));
        let shown = |(number, text): (&i32, &String)| {
            format!("trap -- {} {}\n", quote::single(text), event_name(*number))
        };
        let text: String = meant.map(shown).collect();
        say(io, &text).await?;
        return Ok(status);
    }
    let is_number =
        call.words[0].bytes().all(|byte| byte.is_ascii_digit()) && !call.words[0].is_empty();
    let (text, events) = match call.words.as_slice() {
        // `trap INT` and `trap 2 15` restore the defaults.
        [only] if event(only).is_some() => (None, &call.words[..]),
        [_] => return misused("trap", io).await,
        _ if is_number => (None, &call.words[..]),
        [dash, events @ ..] if dash == "-" => (None, events),
        [text, events @ ..] => (Some(text.clone()), events),
        [] => return Ok(0),
    };
    for word in events {
        match event(word) {
            Some(number) => shell.set_trap(number, text.clone()),
            None => status = wrong(shell, word, io).await,
        }
    }
    Ok(status)
}

async fn wrong(shell: &Shell, word: &str, io: &Io) -> i32 {
    shell.complain(io, format!("trap: {word}: invalid signal specification")).await;
    1
}
