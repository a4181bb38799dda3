//! `set` and `shopt`.

use posix::{Io, OptionSupport};

use super::{Invocation, print_text, print_usage_by_name};
use crate::flags::{self, OptionDef, ShellOption, VERBOSE, XTRACE};
use crate::quote;
use crate::shell::{RunResult, Shell};
use crate::variables::Value;

const fn on_or_off(is_on: bool) -> &'static str {
    if is_on { "on" } else { "off" }
}

/// Turns an option on or off. Fails if it is unknown or unsupported.
fn set_option(
    shell: &mut Shell,
    found: Option<(ShellOption, &OptionDef)>,
    on: bool,
    named: &str,
) -> Result<(), String> {
    let Some((switch, row)) = found else { return Err(format!("{named}: invalid option name")) };
    if row.support == OptionSupport::Unsupported && shell.options.has(switch) != on {
        return Err(format!("{named}: not in this lab"));
    }
    shell.options.set(switch, on);
    Ok(())
}

/// Prints all variables as assignments that the shell can read back.
pub(super) async fn show_variables(shell: &Shell, io: &Io) -> RunResult {
    let mut text = String::new();
    for (name, variable) in &shell.vars {
        let value = match &variable.value {
            Value::Text(text) => Some(quote::quote_if_needed(text)),
            _ => variable.quoted_value(),
        };
        if let Some(value) = value {
            text.push_str(&format!("{name}={value}\n"));
        }
    }
    print_text(io, &text).await?;
    Ok(0)
}

pub(super) async fn set(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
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
                shell.options.set(XTRACE, false);
                shell.options.set(VERBOSE, false);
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
                    set_option(shell, flags::find_by_name(name, true), on, name)
                }
                ('o', []) => {
                    print_options(shell, true, !on, None, io).await?;
                    Ok(())
                }
                _ => match flags::find_by_letter(letter) {
                    Some(found) => set_option(shell, Some(found), on, &format!("{sign}{letter}")),
                    None => {
                        shell.print_error(io, format!("set: {sign}{letter}: invalid option")).await;
                        return print_usage_by_name("set", io).await;
                    }
                },
            };
            if let Err(error) = turned {
                shell.print_error(io, format!("set: {error}")).await;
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
async fn print_options(
    shell: &Shell,
    of_set: bool,
    as_commands: bool,
    on: Option<bool>,
    io: &Io,
) -> RunResult {
    let mut text = String::new();
    for (switch, row) in flags::all_options(of_set) {
        let is_on = shell.options.has(switch);
        if on.is_none_or(|on| on == is_on) {
            text.push_str(&format_option(row, is_on, of_set, as_commands));
        }
    }
    print_text(io, &text).await?;
    Ok(0)
}

fn format_option(row: &OptionDef, is_on: bool, of_set: bool, as_command: bool) -> String {
    let name = row.name;
    match (as_command, of_set) {
        (false, _) => format!("{name:<15}\t{}\n", on_or_off(is_on)),
        (true, true) => format!("set {}o {name}\n", if is_on { '-' } else { '+' }),
        (true, false) => format!("shopt -{} {name}\n", if is_on { 's' } else { 'u' }),
    }
}

pub(super) async fn shopt(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let of_set = call.has_flag('o');
    let on = match (call.has_flag('s'), call.has_flag('u')) {
        (true, true) => {
            shell.print_error(io, "shopt: cannot set and unset shell options simultaneously").await;
            return Ok(1);
        }
        (false, false) => None,
        (is_set, _) => Some(is_set),
    };
    if call.words.is_empty() {
        return print_options(shell, of_set, call.has_flag('p'), on, io).await;
    }
    let mut status = 0;
    let mut text = String::new();
    for name in &call.words {
        let found = flags::find_by_name(name, of_set);
        let error = match (found, on) {
            (None, _) if of_set => Some(format!("{name}: invalid option name")),
            (None, _) => Some(format!("{name}: invalid shell option name")),
            (found, Some(on)) => set_option(shell, found, on, name).err(),
            (Some((switch, row)), None) => {
                let is_on = shell.options.has(switch);
                status |= i32::from(!is_on);
                if !call.has_flag('q') {
                    text.push_str(&format_option(row, is_on, of_set, call.has_flag('p')));
                }
                None
            }
        };
        if let Some(error) = error {
            shell.print_error(io, format!("shopt: {error}")).await;
            status = 1;
        }
    }
    print_text(io, &text).await?;
    Ok(status)
}
