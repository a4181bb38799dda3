//! `set` and `shopt`.

use posix::{Effect, Io};

use super::{Call, misused, say};
use crate::flags::{self, Row, Switch, VERBOSE, XTRACE};
use crate::quote;
use crate::shell::{Run, Shell};
use crate::variables::Value;

const fn on_or_off(is_on: bool) -> &'static str {
    if is_on { "on" } else { "off" }
}

/// Turns an option on or off. Fails if it is unknown or unsupported.
fn turn(
    shell: &mut Shell,
    found: Option<(Switch, &Row)>,
    on: bool,
    named: &str,
) -> Result<(), String> {
    let Some((switch, row)) = found else { return Err(format!("{named}: invalid option name")) };
    if row.effect == Effect::Absent && shell.switches.has(switch) != on {
        return Err(format!("{named}: not in this lab"));
    }
    shell.switches.turn(switch, on);
    Ok(())
}

/// Prints all variables as assignments that the shell can read back.
pub(super) async fn show_variables(shell: &Shell, io: &Io) -> Run {
    let mut text = String::new();
    for (name, variable) in &shell.vars {
        let value = match &variable.value {
            Value::Text(text) => Some(quote::word(text)),
            _ => variable.assigned(),
        };
        if let Some(value) = value {
            text.push_str(&format!("{name}={value}\n"));
        }
    }
    say(io, &text).await?;
    Ok(0)
}

pub(super) async fn set(shell: &mut Shell, call: Call, io: &Io) -> Run {
    if call.words.is_empty() {
        return show_variables(shell, io).await;
    }
    let mut words = call.words.as_slice();
    while let [word, rest @ ..] = words {
        let (sign, letters) = match word.chars().next() {
            Some(sign @ ('-' | '+')) => (sign, &word[1..]),
            _ => break,
        };
        words = rest;
        if word == "--" || word == "-" {
            if word == "-" {
                shell.switches.turn(XTRACE, false);
                shell.switches.turn(VERBOSE, false);
            }
            if word == "--" || !rest.is_empty() {
                shell.positional = rest.to_vec();
            }
            return Ok(0);
        }
        for letter in letters.chars() {
            let on = sign == '-';
            let turned = match (letter, words) {
                ('o', [name, rest @ ..]) => {
                    words = rest;
                    turn(shell, flags::by_name(name, true), on, name)
                }
                ('o', []) => {
                    list(shell, true, !on, None, io).await?;
                    Ok(())
                }
                _ => match flags::by_letter(letter) {
                    Some(found) => turn(shell, Some(found), on, &format!("{sign}{letter}")),
                    None => {
                        shell.complain(io, format!("set: {sign}{letter}: invalid option")).await;
                        return misused("set", io).await;
                    }
                },
            };
            if let Err(error) = turned {
                shell.complain(io, format!("set: {error}")).await;
                return Ok(1);
            }
        }
    }
    if !words.is_empty() {
        shell.positional = words.to_vec();
    }
    Ok(0)
}

/// Shows options, as a table or as commands; `on` is None for all.
async fn list(shell: &Shell, of_set: bool, as_commands: bool, on: Option<bool>, io: &Io) -> Run {
    let mut text = String::new();
    for (switch, row) in flags::all(of_set) {
        let is_on = shell.switches.has(switch);
        if on.is_none_or(|on| on == is_on) {
            text.push_str(&shown(row, is_on, of_set, as_commands));
        }
    }
    say(io, &text).await?;
    Ok(0)
}

fn shown(row: &Row, is_on: bool, of_set: bool, as_command: bool) -> String {
    let name = row.name;
    match (as_command, of_set) {
        (false, _) => format!("{name:<15}\t{}\n", on_or_off(is_on)),
        (true, true) => format!("set {}o {name}\n", if is_on { '-' } else { '+' }),
        (true, false) => format!("shopt -{} {name}\n", if is_on { 's' } else { 'u' }),
    }
}

pub(super) async fn shopt(shell: &mut Shell, call: Call, io: &Io) -> Run {
    let of_set = call.has('o');
    let on = match (call.has('s'), call.has('u')) {
        (true, true) => {
            shell.complain(io, "shopt: cannot set and unset shell options simultaneously").await;
            return Ok(1);
        }
        (false, false) => None,
        (is_set, _) => Some(is_set),
    };
    if call.words.is_empty() {
        return list(shell, of_set, call.has('p'), on, io).await;
    }
    let (mut status, mut text) = (0, String::new());
    for name in &call.words {
        let found = flags::by_name(name, of_set);
        let error = match (found, on) {
            (None, _) if of_set => Some(format!("{name}: invalid option name")),
            (None, _) => Some(format!("{name}: invalid shell option name")),
            (found, Some(on)) => turn(shell, found, on, name).err(),
            (Some((switch, row)), None) => {
                let is_on = shell.switches.has(switch);
                status |= i32::from(!is_on);
                if !call.has('q') {
                    text.push_str(&shown(row, is_on, of_set, call.has('p')));
                }
                None
            }
        };
        if let Some(error) = error {
            shell.complain(io, format!("shopt: {error}")).await;
            status = 1;
        }
    }
    say(io, &text).await?;
    Ok(status)
}
