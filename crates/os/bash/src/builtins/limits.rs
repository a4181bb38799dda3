//! `umask`, `ulimit` and `times`. The last two report fixed values, which cannot be changed.

use posix::{Attributes, Io};

use super::{Invocation, write_stdout};
use crate::shell::{RunResult, Shell};

pub(super) async fn umask(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    if let Some(mode) = call.words.first() {
        let attributes = shell.kernel.attributes().clone();
        match parse_umask(mode, attributes.umask) {
            Ok(umask) => {
                shell.kernel = shell.kernel.with_attributes(Attributes { umask, ..attributes });
            }
            Err(error) => {
                shell.print_error(io, format!("umask: {error}")).await;
                return Ok(1);
            }
        }
        if !call.has_flag('S') {
            return Ok(0);
        }
    }
    let umask = shell.kernel.attributes().umask;
    let allowed = |shift: u32| -> String {
        let letters = [('r', 4), ('w', 2), ('x', 1)].into_iter();
        letters.filter(|(_, bit)| umask >> shift & bit == 0).map(|(letter, _)| letter).collect()
    };
    let (command, mode) = if call.has_flag('S') {
        ("umask -S ", format!("u={},g={},o={}", allowed(6), allowed(3), allowed(0)))
    } else {
        ("umask ", format!("{umask:04o}"))
    };
    let command = if call.has_flag('p') && call.words.is_empty() { command } else { "" };
    write_stdout(io, format!("{command}{mode}\n").as_bytes()).await?;
    Ok(0)
}

/// Applies a mode such as `077` or `g-w,o=` to a umask. The error is bash's message.
fn parse_umask(mode: &str, old: u32) -> Result<u32, String> {
    if mode.starts_with(|c: char| c.is_ascii_digit()) {
        let umask = u32::from_str_radix(mode, 8).ok().filter(|umask| *umask <= 0o7777);
        return umask
            .map(|umask| umask & 0o777)
            .ok_or(format!("{mode}: octal number out of range"));
    }
    let bits = |letters: &str, known: &str, masks: &[u32]| {
        letters.chars().try_fold(0, |bits, c| match known.find(c) {
            Some(at) => Ok(bits | masks[at]),
            None => Err(format!("`{c}': invalid symbolic mode character")),
        })
    };
    let mut allowed = !old;
    for clause in mode.split(',') {
        let rest = clause.trim_start_matches(['u', 'g', 'o', 'a']);
        let class_mask = match &clause[..clause.len() - rest.len()] {
            "" => 0o777,
            class_mask => bits(class_mask, "ugoa", &[0o700, 0o070, 0o007, 0o777])?,
        };
        let Some(letters) = rest.strip_prefix(['+', '-', '=']) else {
            return Err(format!("`{rest:.1}': invalid symbolic mode operator"));
        };
        let named = class_mask & bits(letters, "rwx", &[0o444, 0o222, 0o111])?;
        allowed = match &rest[..1] {
            "+" => allowed | named,
            "-" => allowed & !named,
            _ => allowed & !class_mask | named,
        };
    }
    Ok(!allowed & 0o777)
}

/// Letters of limits with a number; all others are unlimited.
const LIMITS: [(char, &str); 7] = [
    ('c', "0"),
    ('e', "0"),
    ('l', "8192"),
    ('n', "1048576"),
    ('p', "8"),
    ('r', "0"),
    ('s', "8192"),
];

pub(super) async fn ulimit(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let mut letters = String::new();
    for word in &call.words {
        match word.strip_prefix('-').filter(|rest| !rest.is_empty()) {
            Some(rest) => letters.push_str(rest),
            None => {
                shell
                    .print_error(io, format!("ulimit: {word}: limits cannot be set in this lab"))
                    .await;
                return Ok(1);
            }
        }
    }
    if let Some(bad) = letters.chars().find(|c| !"SHabcdefiklmnpqrstuvxPRT".contains(*c)) {
        shell.print_error(io, format!("ulimit: -{bad}: invalid option")).await;
        return super::print_usage_by_name("ulimit", io).await;
    }
    let resources: Vec<char> = letters.chars().filter(|c| !"SH".contains(*c)).collect();
    if resources.contains(&'a') || resources.len() > 1 {
        shell.print_error(io, "ulimit: several limits at once: not in this lab").await;
        return Ok(1);
    }
    let letter = resources.first().copied().unwrap_or('f');
    let limit =
        LIMITS.iter().find(|(known, _)| *known == letter).map_or("unlimited", |(_, text)| text);
    write_stdout(io, format!("{limit}\n").as_bytes()).await?;
    Ok(0)
}

/// Programs use no CPU time.
pub(super) async fn times(_shell: &mut Shell, _call: Invocation, io: &Io) -> RunResult {
    write_stdout(io, b"0m0.000s 0m0.000s\n0m0.000s 0m0.000s\n").await?;
    Ok(0)
}
