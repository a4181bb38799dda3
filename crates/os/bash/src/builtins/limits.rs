//! `umask`, `ulimit` and `times`. They report fixed values, which cannot be changed.

use posix::Io;

use super::{Call, out};
use crate::shell::{Run, Shell};

pub(super) async fn umask(shell: &mut Shell, call: Call, io: &Io) -> Run {
    match call.words.first().map(String::as_str) {
        None if call.has('S') && call.has('p') => out(io, b"umask -S u=rwx,g=rx,o=rx\n").await?,
        None if call.has('S') => out(io, b"u=rwx,g=rx,o=rx\n").await?,
        None if call.has('p') => out(io, b"umask 0022\n").await?,
        None => out(io, b"0022\n").await?,
        Some("22" | "022" | "0022" | "u=rwx,g=rx,o=rx") => {}
        Some(mode) => {
            shell.complain(io, format!("umask: {mode}: not in this lab")).await;
            return Ok(1);
        }
    }
    Ok(0)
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

pub(super) async fn ulimit(shell: &mut Shell, call: Call, io: &Io) -> Run {
    let mut letters = String::new();
    for word in &call.words {
        match word.strip_prefix('-').filter(|rest| !rest.is_empty()) {
            Some(rest) => letters.push_str(rest),
            None => {
                shell
                    .complain(io, format!("ulimit: {word}: limits cannot be set in this lab"))
                    .await;
                return Ok(1);
            }
        }
    }
    if let Some(bad) = letters.chars().find(|c| !"SHabcdefiklmnpqrstuvxPRT".contains(*c)) {
        shell.complain(io, format!("ulimit: -{bad}: invalid option")).await;
        return super::misused("ulimit", io).await;
    }
    let meant: Vec<char> = letters.chars().filter(|c| !"SH".contains(*c)).collect();
    if meant.contains(&'a') || meant.len() > 1 {
        shell.complain(io, "ulimit: several limits at once: not in this lab").await;
        return Ok(1);
    }
    let letter = meant.first().copied().unwrap_or('f');
    let limit =
        LIMITS.iter().find(|(known, _)| *known == letter).map_or("unlimited", |(_, text)| text);
    out(io, format!("{limit}\n").as_bytes()).await?;
    Ok(0)
}

/// Programs use no CPU time.
pub(super) async fn times(_shell: &mut Shell, _call: Call, io: &Io) -> Run {
    out(io, b"0m0.000s 0m0.000s\n0m0.000s 0m0.000s\n").await?;
    Ok(0)
}
