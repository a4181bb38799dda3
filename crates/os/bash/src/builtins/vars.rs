//! `declare` and its variants, `export`, `readonly`, `unset`, `shift`.

use std::collections::BTreeMap;

use posix::Io;

use super::{Call, say};
use crate::lang::is_name;
use crate::shell::{Run, Shell};
use crate::variables::{Item, Letters, Map, Value, Variable};

/// An operand such as `name`, `name=value`, `name+=value` or `name[index]=value`.
struct Operand<'a> {
    name: &'a str,
    index: Option<&'a str>,
    append: bool,
    value: Option<&'a str>,
}

fn operand(word: &str) -> Operand<'_> {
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
fn list_of(shell: &mut Shell, call: &Call, at: usize) -> Option<Vec<Item>> {
    let place = shell.words_given.checked_sub(call.words.len())? + at;
    let found = shell.lists.iter().position(|(of, _)| *of == place)?;
    Some(shell.lists.remove(found).1)
}

impl Shell {
    /// Performs the operand's assignment, if it has one.
    fn assign_operand(
        &mut self,
        operand: &Operand<'_>,
        list: Option<Vec<Item>>,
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
    async fn show_all(&self, io: &Io, holds: impl Fn(&Variable) -> bool) -> Run {
        let shown = self.vars.iter().filter(|(_, variable)| holds(variable));
        let text: String =
            shown.map(|(name, variable)| format!("declare {}\n", variable.shown(name))).collect();
        say(io, &text).await?;
        Ok(0)
    }
}

pub(super) async fn export(shell: &mut Shell, call: Call, io: &Io) -> Run {
    if call.words.is_empty() {
        return shell.show_all(io, |variable| variable.exported).await;
    }
    marked(shell, &call, io, |variable, call| variable.exported = !call.has('n')).await
}

pub(super) async fn readonly(shell: &mut Shell, call: Call, io: &Io) -> Run {
    if call.words.is_empty() {
        return shell.show_all(io, |variable| variable.readonly).await;
    }
    marked(shell, &call, io, |variable, _| variable.readonly = true).await
}

/// `export` and `readonly`: assigns, then sets an attribute.
async fn marked(
    shell: &mut Shell,
    call: &Call,
    io: &Io,
    mark: impl Fn(&mut Variable, &Call),
) -> Run {
    let mut status = 0;
    for (at, word) in call.words.iter().enumerate() {
        let operand = operand(word);
        if !is_name(operand.name) {
            shell.complain(io, format!("{}: `{word}': not a valid identifier", call.name)).await;
            status = 1;
            continue;
        }
        let list = list_of(shell, call, at);
        if let Err(error) = shell.assign_operand(&operand, list) {
            shell.complain(io, error).await;
            status = 1;
            continue;
        }
        mark(shell.vars.entry(operand.name.into()).or_default(), call);
    }
    Ok(status)
}

pub(super) async fn declare(shell: &mut Shell, call: Call, io: &Io) -> Run {
    let is_local = call.name == "local";
    if is_local && shell.calls.is_empty() {
        shell.complain(io, "local: can only be used in a function").await;
        return Ok(1);
    }
    if call.has('f') || call.has('F') {
        return functions(shell, &call, io).await;
    }
    let marks = "aAilrux".chars().any(|letter| call.has(letter) || call.given.unset(letter));
    if call.words.is_empty() {
        let meant = |variable: &Variable| {
            (!call.has('x') || variable.exported)
                && (!call.has('r') || variable.readonly)
                && (!call.has('i') || variable.integer)
                && (!call.has('a') || matches!(variable.value, Value::List(_)))
                && (!call.has('A') || matches!(variable.value, Value::Map(_)))
        };
        return match marks || call.has('p') {
            true => shell.show_all(io, meant).await,
            false => super::options::show_variables(shell, io).await,
        };
    }
    let mut status = 0;
    for (at, word) in call.words.iter().enumerate() {
        let operand = operand(word);
        if call.has('p') {
            match shell.vars.get(word) {
                Some(variable) => {
                    say(io, &format!("declare {}\n", variable.shown(word))).await?;
                }
                None => {
                    shell.complain(io, format!("{}: {word}: not found", call.name)).await;
                    status = 1;
                }
            }
            continue;
        }
        if !is_name(operand.name) {
            shell.complain(io, format!("{}: `{word}': not a valid identifier", call.name)).await;
            status = 1;
            continue;
        }
        let list = list_of(shell, &call, at);
        if let Err(error) = declared(shell, &call, &operand, list) {
            shell.complain(io, format!("{}: {error}", call.name)).await;
            status = 1;
        }
    }
    Ok(status)
}

fn declared(
    shell: &mut Shell,
    call: &Call,
    operand: &Operand<'_>,
    list: Option<Vec<Item>>,
) -> Result<(), String> {
    let name = operand.name;
    if shell.vars.get(name).is_some_and(|variable| variable.readonly) {
        return Err(format!("{name}: readonly variable"));
    }
    if !call.has('g') {
        shell.make_local(name);
    }
    let variable = shell.vars.entry(name.into()).or_default();
    match (&variable.value, call.has('A'), call.has('a')) {
        (Value::Unset, true, _) => {
            (variable.value, variable.is_bare) = (Value::Map(Map::default()), true);
        }
        (Value::Unset, _, true) => {
            (variable.value, variable.is_bare) = (Value::List(BTreeMap::new()), true);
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
    let on = |letter, now: bool| (now || call.has(letter)) && !call.given.unset(letter);
    variable.integer = on('i', variable.integer);
    variable.exported = on('x', variable.exported);
    variable.letters = match call.given.last_of("lu") {
        Some('l') => Some(Letters::Lower),
        Some(_) => Some(Letters::Upper),
        None if call.given.unset('l') || call.given.unset('u') => None,
        None => variable.letters,
    };
    shell.assign_operand(operand, list)?;
    if call.has('r')
        && let Some(variable) = shell.vars.get_mut(name)
    {
        variable.readonly = true;
    }
    Ok(())
}

/// `declare -F` and `-f`. Function bodies cannot be printed, since they are not kept in bash's
/// format.
async fn functions(shell: &mut Shell, call: &Call, io: &Io) -> Run {
    if call.words.is_empty() && call.has('F') {
        let text: String =
            shell.functions.keys().map(|name| format!("declare -f {name}\n")).collect();
        say(io, &text).await?;
        return Ok(0);
    }
    let missing = call.words.iter().any(|name| !shell.functions.contains_key(name));
    if call.has('F') {
        for name in call.words.iter().filter(|name| shell.functions.contains_key(*name)) {
            say(io, &format!("{name}\n")).await?;
        }
    } else if !missing {
        shell.complain(io, format!("{}: the text of a function: not in this lab", call.name)).await;
    }
    Ok(i32::from(missing))
}

pub(super) async fn unset(shell: &mut Shell, call: Call, io: &Io) -> Run {
    let mut status = 0;
    for word in &call.words {
        if call.has('f') {
            shell.functions.remove(word);
            continue;
        }
        let operand = operand(word);
        if !is_name(operand.name) {
            if !call.has('v') && shell.functions.remove(word).is_some() {
                continue;
            }
            shell.complain(io, format!("unset: `{word}': not a valid identifier")).await;
            status = 1;
            continue;
        }
        match shell.unset(operand.name, operand.index) {
            Ok(false) if !call.has('v') => drop(shell.functions.remove(word)),
            Ok(_) => {}
            Err(error) => {
                shell.complain(io, format!("unset: {error}")).await;
                status = 1;
            }
        }
    }
    Ok(status)
}

pub(super) async fn shift(shell: &mut Shell, call: Call, io: &Io) -> Run {
    let count = match call.words.first() {
        None => 1,
        Some(word) => match word.parse::<i64>() {
            Ok(count) => count,
            Err(_) => {
                shell.complain(io, format!("shift: {word}: numeric argument required")).await;
                return Ok(1);
            }
        },
    };
    let Ok(count) = usize::try_from(count) else {
        shell.complain(io, format!("shift: {count}: shift count out of range")).await;
        return Ok(1);
    };
    if count > shell.positional.len() {
        return Ok(1);
    }
    shell.positional.drain(..count);
    Ok(0)
}
