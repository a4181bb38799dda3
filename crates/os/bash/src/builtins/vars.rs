//! `declare` and its variants, `export`, `readonly`, `unset`, `shift`.

use std::collections::BTreeMap;

use posix::Io;

use super::{Invocation, print_text};
use crate::lang::is_variable_name;
use crate::shell::{RunResult, Shell};
use crate::variables::{ArrayItem, AssocArray, CaseConversion, Value, Variable};

/// An operand such as `name`, `name=value`, `name+=value` or `name[index]=value`.
struct Operand<'a> {
    name: &'a str,
    index: Option<&'a str>,
    append: bool,
    value: Option<&'a str>,
}

fn parse_operand(word: &str) -> Operand<'_> {
    let (left, value) = match word.split_once('=') {
        Some((left, value)) => (left, Some(value)),
        None => (word, None),
    };
    let (left, append) = match left.strip_suffix('+').filter(|_| value.is_some()) {
        Some(left) => (left, true),
        None => (left, false),
    };
    let (name, index) = match left.strip_suffix(']').and_then(|left| left.split_once('[')) {
        Some((name, index)) => (name, Some(index)),
        None => (left, None),
    };
    Operand { name, index, append, value }
}

/// The array that an operand was given. Operands are the last of the words.
fn array_operand(shell: &mut Shell, call: &Invocation, at: usize) -> Option<Vec<ArrayItem>> {
    let place = shell.arg_count.checked_sub(call.words.len())? + at;
    let found = shell.array_operands.iter().position(|(of, _)| *of == place)?;
    Some(shell.array_operands.remove(found).1)
}

impl Shell {
    /// Performs the operand's assignment, if it has one.
    fn assign_operand(
        &mut self,
        operand: &Operand<'_>,
        list: Option<Vec<ArrayItem>>,
    ) -> Result<(), String> {
        match (list, operand.value) {
            (Some(items), _) => self.assign_list(operand.name, items, operand.append),
            (None, Some(value)) => {
                self.assign(operand.name, operand.index, value.into(), operand.append)
            }
            (None, None) => Ok(()),
        }
    }

    /// Prints the variables that match a predicate, in the format of `declare -p`.
    async fn print_declarations(&self, io: &Io, holds: impl Fn(&Variable) -> bool) -> RunResult {
        let shown = self.vars.iter().filter(|(_, variable)| holds(variable));
        let text: String = shown
            .map(|(name, variable)| format!("declare {}\n", variable.format_declaration(name)))
            .collect();
        print_text(io, &text).await?;
        Ok(0)
    }
}

pub(super) async fn export(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    if call.has_flag('f') {
        return export_functions(shell, &call, io).await;
    }
    if call.words.is_empty() {
        return shell.print_declarations(io, |variable| variable.exported).await;
    }
    assign_with_attribute(shell, &call, io, |variable, call| {
        variable.exported = !call.has_flag('n')
    })
    .await
}

async fn export_functions(shell: &mut Shell, call: &Invocation, io: &Io) -> RunResult {
    if call.words.is_empty() {
        return list_functions(shell, call, io).await;
    }
    let mut status = 0;
    for name in &call.words {
        if let Err(error) = shell.export_function(name, !call.has_flag('n')) {
            shell.print_error(io, format!("export: {error}")).await;
            status = 1;
        }
    }
    Ok(status)
}

pub(super) async fn readonly(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    if call.words.is_empty() {
        return shell.print_declarations(io, |variable| variable.readonly).await;
    }
    assign_with_attribute(shell, &call, io, |variable, _| variable.readonly = true).await
}

/// `export` and `readonly`: assigns, then sets an attribute.
async fn assign_with_attribute(
    shell: &mut Shell,
    call: &Invocation,
    io: &Io,
    mark: impl Fn(&mut Variable, &Invocation),
) -> RunResult {
    let mut status = 0;
    for (at, word) in call.words.iter().enumerate() {
        let operand = parse_operand(word);
        if !is_variable_name(operand.name) {
            shell.print_error(io, format!("{}: `{word}': not a valid identifier", call.name)).await;
            status = 1;
            continue;
        }
        let list = array_operand(shell, call, at);
        if let Err(error) = shell.assign_operand(&operand, list) {
            shell.print_error(io, error).await;
            status = 1;
            continue;
        }
        mark(shell.vars.entry(operand.name.into()).or_default(), call);
    }
    Ok(status)
}

pub(super) async fn declare(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let is_local = call.name == "local";
    if is_local && shell.call_stack.is_empty() {
        shell.print_error(io, "local: can only be used in a function").await;
        return Ok(1);
    }
    if call.has_flag('f') || call.has_flag('F') {
        return list_functions(shell, &call, io).await;
    }
    let marks =
        "aAilrux".chars().any(|letter| call.has_flag(letter) || call.options.has_plus_flag(letter));
    if call.words.is_empty() {
        let is_selected = |variable: &Variable| {
            (!call.has_flag('x') || variable.exported)
                && (!call.has_flag('r') || variable.readonly)
                && (!call.has_flag('i') || variable.integer)
                && (!call.has_flag('a') || matches!(variable.value, Value::List(_)))
                && (!call.has_flag('A') || matches!(variable.value, Value::Map(_)))
        };
        return if marks || call.has_flag('p') {
            shell.print_declarations(io, is_selected).await
        } else {
            super::options::show_variables(shell, io).await
        };
    }
    let mut status = 0;
    for (at, word) in call.words.iter().enumerate() {
        let operand = parse_operand(word);
        if call.has_flag('p') {
            match shell.vars.get(word) {
                Some(variable) => {
                    print_text(io, &format!("declare {}\n", variable.format_declaration(word)))
                        .await?;
                }
                None => {
                    shell.print_error(io, format!("{}: {word}: not found", call.name)).await;
                    status = 1;
                }
            }
            continue;
        }
        if !is_variable_name(operand.name) {
            shell.print_error(io, format!("{}: `{word}': not a valid identifier", call.name)).await;
            status = 1;
            continue;
        }
        let list = array_operand(shell, &call, at);
        if let Err(error) = declare_variable(shell, &call, &operand, list) {
            shell.print_error(io, format!("{}: {error}", call.name)).await;
            status = 1;
        }
    }
    Ok(status)
}

fn declare_variable(
    shell: &mut Shell,
    call: &Invocation,
    operand: &Operand<'_>,
    list: Option<Vec<ArrayItem>>,
) -> Result<(), String> {
    let name = operand.name;
    if shell.vars.get(name).is_some_and(|variable| variable.readonly) {
        return Err(format!("{name}: readonly variable"));
    }
    if !call.has_flag('g') {
        shell.make_local(name);
    }
    let variable = shell.vars.entry(name.into()).or_default();
    match (&variable.value, call.has_flag('A'), call.has_flag('a')) {
        (Value::Unset, true, _) => {
            (variable.value, variable.is_unassigned) = (Value::Map(AssocArray::default()), true);
        }
        (Value::Unset, _, true) => {
            (variable.value, variable.is_unassigned) = (Value::List(BTreeMap::new()), true);
        }
        (Value::Text(text), _, true) => {
            variable.value = Value::List(BTreeMap::from([(0, text.clone())]));
        }
        (Value::List(_), true, _) => {
            return Err(format!("{name}: cannot convert indexed to associative array"));
        }
        (Value::Map(_), _, true) => {
            return Err(format!("{name}: cannot convert associative to indexed array"));
        }
        _ => {}
    }
    let on =
        |letter, now: bool| (now || call.has_flag(letter)) && !call.options.has_plus_flag(letter);
    variable.integer = on('i', variable.integer);
    variable.exported = on('x', variable.exported);
    variable.case_conversion = match call.options.last_of("lu") {
        Some('l') => Some(CaseConversion::Lower),
        Some(_) => Some(CaseConversion::Upper),
        None if call.options.has_plus_flag('l') || call.options.has_plus_flag('u') => None,
        None => variable.case_conversion,
    };
    shell.assign_operand(operand, list)?;
    if call.has_flag('r')
        && let Some(variable) = shell.vars.get_mut(name)
    {
        variable.readonly = true;
    }
    Ok(())
}

/// `declare -F` and `-f`. Function bodies cannot be printed, since they are not kept in bash's
/// format.
async fn list_functions(shell: &mut Shell, call: &Invocation, io: &Io) -> RunResult {
    if call.words.is_empty() && call.has_flag('F') {
        let text: String =
            shell.functions.keys().map(|name| format!("declare -f {name}\n")).collect();
        print_text(io, &text).await?;
        return Ok(0);
    }
    let missing = call.words.iter().any(|name| !shell.functions.contains_key(name));
    if call.has_flag('F') {
        for name in call.words.iter().filter(|name| shell.functions.contains_key(*name)) {
            print_text(io, &format!("{name}\n")).await?;
        }
    } else if !missing {
        shell
            .print_error(io, format!("{}: the text of a function: not in this lab", call.name))
            .await;
    }
    Ok(i32::from(missing))
}

pub(super) async fn unset(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let mut status = 0;
    for word in &call.words {
        if call.has_flag('f') {
            shell.functions.remove(word);
            continue;
        }
        let operand = parse_operand(word);
        if !is_variable_name(operand.name) {
            if !call.has_flag('v') && shell.functions.remove(word).is_some() {
                continue;
            }
            shell.print_error(io, format!("unset: `{word}': not a valid identifier")).await;
            status = 1;
            continue;
        }
        match shell.unset(operand.name, operand.index) {
            Ok(false) if !call.has_flag('v') => drop(shell.functions.remove(word)),
            Ok(_) => {}
            Err(error) => {
                shell.print_error(io, format!("unset: {error}")).await;
                status = 1;
            }
        }
    }
    Ok(status)
}

pub(super) async fn shift(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let count = match call.words.first() {
        None => 1,
        Some(word) => match word.parse::<i64>() {
            Ok(count) => count,
            Err(_) => {
                shell.print_error(io, format!("shift: {word}: numeric argument required")).await;
                return Ok(1);
            }
        },
    };
    let Ok(count) = usize::try_from(count) else {
        shell.print_error(io, format!("shift: {count}: shift count out of range")).await;
        return Ok(1);
    };
    if count > shell.positional.len() {
        return Ok(1);
    }
    shell.positional.drain(..count);
    Ok(0)
}
