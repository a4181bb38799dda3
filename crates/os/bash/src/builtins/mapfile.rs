//! `mapfile` and `readarray`: lines into an array.

use std::collections::BTreeMap;

use posix::{Fd, Io, encode_lossless, limits};

use super::Invocation;
use crate::shell::{RunResult, Shell};
use crate::variables::Value;

pub(super) async fn mapfile(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let mut numbers = [0usize; 4];
    for (number, letter) in numbers.iter_mut().zip("nOsu".chars()) {
        let Some(text) = call.option_value(letter) else { continue };
        match text.parse() {
            Ok(value) => *number = value,
            Err(_) => {
                let description = match letter {
                    'O' => "invalid array origin",
                    'u' => "invalid file descriptor specification",
                    _ => "invalid line count",
                };
                shell.print_error(io, format!("{}: {text}: {description}", call.name)).await;
                return Ok(1);
            }
        }
    }
    let [count_max, origin, skip, fd] = numbers;
    let end = call.option_value('d').map_or(b'\n', |text| text.bytes().next().unwrap_or(0));
    let name = call.words.first().map_or("MAPFILE", String::as_str);
    let file = io.get(fd as u32).unwrap_or(Fd::Null);
    let mut lines = Vec::new();
    let mut line = Vec::new();
    let wanted = if count_max == 0 { usize::MAX } else { count_max.saturating_add(skip) };
    let mut held_bytes = 0;
    while lines.len() < wanted {
        held_bytes += if line.is_empty() { limits::VALUE_OVERHEAD_BYTES } else { 1 };
        if let Err(error) =
            limits::VARIABLES.check(held_bytes).and(limits::STRING.check(line.len()))
        {
            return Err(shell.report_over_limit(format!("{}: {error}", call.name), io).await);
        }
        // Read byte by byte, so that later input is left for the next reader.
        let Some(byte) = file.read(1).await.first().copied() else {
            if !line.is_empty() {
                lines.push(std::mem::take(&mut line));
            }
            break;
        };
        if byte != end || !call.has_flag('t') {
            line.push(byte);
        }
        if byte == end {
            lines.push(std::mem::take(&mut line));
        }
    }
    let mut list = match shell.vars.get(name).map(|variable| &variable.value) {
        Some(Value::List(list)) if call.option_value('O').is_some() => list.clone(),
        _ => BTreeMap::new(),
    };
    let lines = lines.into_iter().skip(skip).enumerate();
    list.extend(lines.map(|(at, line)| (origin.saturating_add(at) as i64, encode_lossless(&line))));
    shell.charged_bytes += held_bytes;
    if let Err(error) = shell.charge_memory("", true) {
        return Err(shell.report_over_limit(format!("{name}: {error}"), io).await);
    }
    let variable = shell.vars.entry(name.into()).or_default();
    (variable.value, variable.is_unassigned) = (Value::List(list), false);
    Ok(0)
}
