//! `getopts`.

use posix::Io;

use super::{Invocation, print_usage_by_name};
use crate::lang::is_variable_name;
use crate::shell::{RunResult, Shell};

pub(super) async fn getopts(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let [known, name, given @ ..] = call.words.as_slice() else {
        return print_usage_by_name("getopts", io).await;
    };
    if !is_variable_name(name) {
        shell.print_error(io, format!("getopts: `{name}': not a valid identifier")).await;
        return Ok(1);
    }
    let words = if given.is_empty() { shell.positional.clone() } else { given.to_vec() };
    let number = shell.var("OPTIND").and_then(|text| text.parse().ok()).unwrap_or(1usize).max(1);
    // Assigning to OPTIND resets the position within the word.
    let (left, inside) = shell.getopts;
    let inside = if left == number { inside } else { 0 };
    let (is_silent, known) =
        known.strip_prefix(':').map_or((false, known.as_str()), |rest| (true, rest));
    let word = words.get(number - 1);
    let letters: Vec<char> = word.map_or("", String::as_str).chars().collect();
    let is_end = letters.len() < 2 || letters[0] != '-' || letters[..] == ['-', '-'];
    if inside == 0 && is_end {
        let next = number + usize::from(letters[..] == ['-', '-']);
        shell.set_var("OPTIND", next.to_string());
        shell.getopts = (next, 0);
        shell.vars.remove("OPTARG");
        shell.set_var(name, "?");
        return Ok(1);
    }
    let at = inside.max(1);
    let letter = letters.get(at).copied().unwrap_or('?');
    let rest: String = letters.get(at + 1..).unwrap_or_default().iter().collect();
    let place = known.find(letter).filter(|_| letter != ':');
    let takes_value = place.is_some_and(|at| known[at + letter.len_utf8()..].starts_with(':'));
    let mut next = number + 1;
    let mut value = None;
    let mut is_value_missing = false;
    if takes_value {
        if !rest.is_empty() {
            value = Some(rest);
        } else if let Some(word) = words.get(number) {
            value = Some(word.clone());
            next += 1;
        } else {
            is_value_missing = true;
        }
    } else if !rest.is_empty() {
        next = number;
    }
    shell.getopts = (next, if next == number { at + 1 } else { 0 });
    shell.set_var("OPTIND", next.to_string());
    let speaks = !is_silent && shell.var("OPTERR").is_none_or(|text| text != "0");
    let fault = match (place, is_value_missing) {
        (None, _) => Some(("illegal option", '?')),
        (_, true) => Some(("option requires an argument", if is_silent { ':' } else { '?' })),
        _ => None,
    };
    if let Some((text, shown)) = fault {
        if speaks {
            let shell_name = shell.name.clone();
            let _ = io.write(2, format!("{shell_name}: {text} -- {letter}\n").as_bytes()).await;
        }
        value = is_silent.then(|| letter.to_string());
        shell.set_var(name, shown);
    } else {
        shell.set_var(name, letter);
    }
    match value {
        Some(value) => shell.set_var("OPTARG", value),
        None => drop(shell.vars.remove("OPTARG")),
    }
    Ok(0)
}
