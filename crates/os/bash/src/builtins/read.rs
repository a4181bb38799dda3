//! `read`.

use std::cell::RefCell;
use std::pin::pin;
use std::task::Poll;

use posix::{Fd, Io, decode_lossless, encode_lossless, limits, parse_duration_us};

use super::Invocation;
use crate::lang::is_variable_name;
use crate::shell::{RunResult, Shell};
use crate::variables::ArrayItem;

/// The parsed options of `read`.
struct Settings {
    raw: bool,
    /// The line delimiter.
    delimiter: u8,
    count: Option<usize>,
    /// `-N`: the end of a line counts as any other character.
    exact: bool,
    timeout_us: Option<u64>,
}

/// Parses the options. The error is bash's message without the `read:` prefix.
fn parse_settings(call: &Invocation) -> Result<Settings, String> {
    let count = call.option_value('N').or(call.option_value('n'));
    let count = match count {
        Some(text) => Some(text.parse().map_err(|_| format!("{text}: invalid number"))?),
        None => None,
    };
    let timeout_us = match call.option_value('t') {
        Some(text) => {
            let timeout_us = parse_duration_us(&text);
            Some(timeout_us.ok_or(format!("{text}: invalid timeout specification"))?)
        }
        None => None,
    };
    let delimiter = call.option_value('d').map_or(b'\n', |text| text.bytes().next().unwrap_or(0));
    Ok(Settings {
        raw: call.has_flag('r'),
        delimiter,
        count,
        exact: call.has_flag('N'),
        timeout_us,
    })
}

impl Settings {
    /// Reads up to the end of the line, the count or the end of file; true if the line was ended.
    async fn read_line(&self, proc: &posix::Proc, stdin: &Fd, line: &RefCell<Vec<u8>>) -> bool {
        loop {
            let length = || String::from_utf8_lossy(&line.borrow()).chars().count();
            if self.count.is_some_and(|count| length() >= count) {
                return true;
            }
            if line.borrow().len() > limits::STRING.max {
                return false;
            }
            // Read byte by byte, so that input after the line is left for the next reader.
            let byte = proc.read(stdin, 1).await;
            let Some(byte) = byte.first().copied() else { return false };
            let escaped = !self.raw && byte == b'\n' && line.borrow().last() == Some(&b'\\');
            if escaped {
                line.borrow_mut().pop();
            } else if byte == self.delimiter && !self.exact {
                return true;
            } else {
                line.borrow_mut().push(byte);
            }
        }
    }
}

/// Exit status on timeout: 128 + SIGALRM.
const TIMED_OUT: i32 = 142;

pub(super) async fn read(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let settings = match parse_settings(&call) {
        Ok(settings) => settings,
        Err(error) => {
            shell.print_error(io, format!("read: {error}")).await;
            return Ok(1);
        }
    };
    let names: Vec<String> = call.option_value('a').into_iter().chain(call.words.clone()).collect();
    let is_place =
        |name: &str| is_variable_name(name.split_once('[').map_or(name, |(name, _)| name));
    if let Some(bad) = names.iter().find(|name| !is_place(name)) {
        shell.print_error(io, format!("read: `{bad}': not a valid identifier")).await;
        return Ok(1);
    }
    let stdin = match call.option_value('u') {
        None => io.get(0).unwrap_or(Fd::Null),
        Some(text) => match text.parse().ok().and_then(|fd| io.get(fd)) {
            Some(fd) => fd,
            None => {
                let why = "invalid file descriptor: Bad file descriptor";
                shell.print_error(io, format!("read: {text}: {why}")).await;
                return Ok(1);
            }
        },
    };
    // With a count or a timeout, it only waits for a key.
    let is_secret = call.has_flag('s') && settings.count.is_none() && settings.timeout_us.is_none();
    if is_secret && call.option_value('u').is_none() {
        let message = "'read -s' asks for hidden input, which a script cannot type; set the \
                       variable, or redirect the input";
        io.refuse_in_script(message).await;
    }
    if let Some(prompt) = call.option_value('p').filter(|_| stdin.is_terminal()) {
        let _ = io.write(2, &decode_lossless(&prompt)).await;
    }
    let is_silent = call.has_flag('s') && stdin.is_terminal();
    if is_silent {
        shell.kernel.set_echo(false);
    }
    let line = RefCell::new(Vec::new());
    let status = {
        let mut reading = pin!(settings.read_line(&shell.proc, &stdin, &line));
        let mut limit = settings.timeout_us.map(|us| Box::pin(shell.kernel.sleep_us(us)));
        std::future::poll_fn(|cx| {
            if let Poll::Ready(ended) = reading.as_mut().poll(cx) {
                return Poll::Ready(i32::from(!ended));
            }
            match &mut limit {
                Some(limit) => limit.as_mut().poll(cx).map(|()| TIMED_OUT),
                None => Poll::Pending,
            }
        })
        .await
    };
    if is_silent {
        shell.kernel.set_echo(true);
    }
    let line = line.into_inner();
    if let Err(error) = limits::STRING.check(line.len()) {
        return Err(shell.report_over_limit(format!("read: {error}"), io).await);
    }
    let line: Vec<u8> = line.into_iter().filter(|byte| *byte != 0).collect();
    let line = parse_escapes(&encode_lossless(&line), settings.raw);
    let ifs = if settings.exact { String::new() } else { shell.ifs().to_string() };
    if let Some(name) = call.option_value('a') {
        let words = split_fields(&line, &ifs, usize::MAX);
        let item = |value| ArrayItem { index: None, append: false, value };
        let assigned = shell.assign_list(&name, words.into_iter().map(item).collect(), false);
        return report_assignment(shell, assigned, status, io).await;
    }
    if names.is_empty() {
        let text = line.iter().map(|(c, _)| *c).collect::<String>();
        shell.set_var("REPLY", text);
        return Ok(status);
    }
    let mut words = split_fields(&line, &ifs, names.len()).into_iter();
    for name in &names {
        let value = words.next().unwrap_or_default();
        let (name, index) = match name.strip_suffix(']').and_then(|name| name.split_once('[')) {
            Some((name, index)) => (name, Some(index)),
            None => (name.as_str(), None),
        };
        let assigned = shell.assign(name, index, value, false);
        if assigned.is_err() {
            return report_assignment(shell, assigned, 1, io).await;
        }
    }
    Ok(status)
}

async fn report_assignment(
    shell: &Shell,
    assigned: Result<(), String>,
    status: i32,
    io: &Io,
) -> RunResult {
    match assigned {
        Ok(()) => Ok(status),
        Err(error) => {
            shell.print_error(io, error).await;
            Ok(1)
        }
    }
}

/// Characters, and whether a backslash protects each from being taken for a separator.
fn parse_escapes(line: &str, raw: bool) -> Vec<(char, bool)> {
    let mut out = Vec::new();
    let mut chars = line.chars();
    while let Some(c) = chars.next() {
        match c {
            '\\' if !raw => out.extend(chars.next().map(|c| (c, true))),
            c => out.push((c, false)),
        }
    }
    out
}

/// Splits a line into at most `fields_max` fields. The last one takes the rest of the line.
fn split_fields(line: &[(char, bool)], ifs: &str, fields_max: usize) -> Vec<String> {
    let is_separator = |at: &(char, bool)| !at.1 && ifs.contains(at.0);
    let is_blank = |at: &(char, bool)| is_separator(at) && at.0.is_whitespace();
    let text = |part: &[(char, bool)]| part.iter().map(|(c, _)| *c).collect::<String>();
    let skip = |from: usize| from + line[from..].iter().take_while(|at| is_blank(at)).count();
    let mut words = Vec::new();
    let mut at = skip(0);
    while at < line.len() {
        let end = line[at..].iter().position(is_separator).map_or(line.len(), |end| at + end);
        if words.len() + 1 == fields_max {
            let blanks = line[at..].iter().rev().take_while(|at| is_blank(at)).count();
            let rest = &line[at..line.len() - blanks];
            // If only one word and its separator remain, drop the separator.
            let after = skip(end);
            let hard = line.get(after).is_some_and(is_separator);
            let is_single_field = skip(after + usize::from(hard)) == line.len();
            words.push(if is_single_field { text(&line[at..end]) } else { text(rest) });
            return words;
        }
        words.push(text(&line[at..end]));
        at = skip(end);
        if line.get(at).is_some_and(|at| is_separator(at) && !is_blank(at)) {
            at = skip(at + 1);
        }
    }
    words
}
