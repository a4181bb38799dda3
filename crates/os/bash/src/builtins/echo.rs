//! `echo` and `printf`.

use posix::escape::{Style, unescape};
use posix::{Io, Spec, decode_lossless, encode_lossless, format_date, limits};

use super::{Invocation, print_usage_by_name, write_stdout};
use crate::lang::is_variable_name;
use crate::quote;
use crate::shell::{RunResult, Shell};

pub(super) async fn echo(_shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let mut newline = true;
    let mut escapes = false;
    let mut words = call.words.as_slice();
    while let Some((word, rest)) = words.split_first() {
        let flags = word.strip_prefix('-').unwrap_or_default();
        if flags.is_empty() || !flags.bytes().all(|b| b"neE".contains(&b)) {
            break;
        }
        for flag in flags.bytes() {
            match flag {
                b'n' => newline = false,
                flag => escapes = flag == b'e',
            }
        }
        words = rest;
    }
    let mut bytes = decode_lossless(&words.join(" "));
    if escapes {
        let unescaped = unescape(&words.join(" "), Style::Echo);
        bytes = unescaped.bytes;
        newline &= !unescaped.stop;
    }
    if newline {
        bytes.push(b'\n');
    }
    write_stdout(io, &bytes).await?;
    Ok(0)
}

pub(super) async fn printf(shell: &mut Shell, call: Invocation, io: &Io) -> RunResult {
    let mut args = call.words.as_slice();
    let mut variable = None;
    if let [flag, name, rest @ ..] = args
        && flag == "-v"
    {
        variable = Some(name.clone());
        args = rest;
    }
    if args.first().is_some_and(|word| word == "--") {
        args = &args[1..];
    }
    let Some((format, mut rest)) = args.split_first() else {
        return print_usage_by_name("printf", io).await;
    };
    let mut bytes = Vec::new();
    let mut status = 0;
    loop {
        let before = rest.len();
        let now_us = shell.kernel.wall_us();
        let done = format_once(format, &mut rest, &mut bytes, now_us);
        if let Err(error) = limits::STRING.check(bytes.len()) {
            shell.print_error(io, format!("printf: {error}")).await;
            return Ok(1);
        }
        for warning in &done.warnings {
            shell.print_error(io, format!("printf: warning: {warning}")).await;
        }
        for error in &done.errors {
            shell.print_error(io, format!("printf: {error}")).await;
            status = 1;
        }
        if done.stop || rest.is_empty() || rest.len() == before {
            break;
        }
    }
    let Some(variable) = variable else {
        write_stdout(io, &bytes).await?;
        return Ok(status);
    };
    let (name, index) = match variable.strip_suffix(']').and_then(|name| name.split_once('[')) {
        Some((name, index)) => (name, Some(index)),
        None => (variable.as_str(), None),
    };
    if !is_variable_name(name) {
        shell.print_error(io, format!("printf: `{variable}': not a valid identifier")).await;
        return Ok(2);
    }
    if let Err(error) = shell.assign(name, index, encode_lossless(&bytes), false) {
        shell.print_error(io, error).await;
        return Ok(1);
    }
    Ok(status)
}

#[derive(Default)]
struct FormatOutcome {
    errors: Vec<String>,
    warnings: Vec<String>,
    stop: bool,
}

/// Applies the format once, taking arguments as it needs them.
fn format_once(
    format: &str,
    args: &mut &[String],
    bytes: &mut Vec<u8>,
    now_us: u64,
) -> FormatOutcome {
    let mut done = FormatOutcome::default();
    let mut rest = format;
    while let Some(at) = rest.find('%').filter(|_| bytes.len() <= limits::STRING.max) {
        bytes.extend(unescape(&rest[..at], Style::Format).bytes);
        rest = &rest[at + 1..];
        if let Some(after) = rest.strip_prefix('%') {
            bytes.push(b'%');
            rest = after;
            continue;
        }
        let mut spec = Spec::default();
        rest = spec.parse(rest, args);
        let date = rest.strip_prefix('(').and_then(|rest| rest.split_once(")T"));
        if let Some((format, after)) = date {
            let seconds: i64 = match args.split_first() {
                Some((first, others)) => {
                    *args = others;
                    first.parse().unwrap_or(-1)
                }
                None => -1,
            };
            let wall_us = u64::try_from(seconds).map_or(now_us, |seconds| seconds * 1_000_000);
            let format = if format.is_empty() { "%T" } else { format };
            spec.write_text(format_date(wall_us, format).as_bytes(), bytes);
            rest = after;
            continue;
        }
        let Some(conversion) = rest.chars().next() else {
            done.errors.push("`%': missing format character".into());
            return done;
        };
        rest = &rest[conversion.len_utf8()..];
        let arg = args.split_first().map(|(first, others)| {
            *args = others;
            first.as_str()
        });
        match conversion {
            's' => spec.write_text(&decode_lossless(arg.unwrap_or_default()), bytes),
            'b' => {
                let unescaped = unescape(arg.unwrap_or_default(), Style::Echo);
                spec.write_text(&unescaped.bytes, bytes);
                if unescaped.stop {
                    done.stop = true;
                    return done;
                }
            }
            'c' => {
                let text: String = arg.unwrap_or_default().chars().take(1).collect();
                spec.write_text(text.as_bytes(), bytes);
            }
            'q' => spec.write_text(
                &decode_lossless(&quote::backslash_quote(arg.unwrap_or_default())),
                bytes,
            ),
            'd' | 'i' | 'u' | 'x' | 'X' | 'o' => {
                let text = arg.unwrap_or("0");
                let parsed = parse_integer(text);
                let (Ok(exact) | Err(exact)) = parsed;
                let fitted = fit_integer(exact, matches!(conversion, 'd' | 'i'));
                if parsed.is_err() {
                    done.errors.push(format!("{text}: invalid number"));
                } else if fitted.is_err() {
                    done.warnings.push(format!("{text}: Numerical result out of range"));
                }
                let (Ok(value) | Err(value)) = fitted;
                spec.write_integer(conversion, value, bytes);
            }
            'f' | 'F' | 'e' | 'E' | 'g' | 'G' => {
                let text = arg.unwrap_or("0").trim();
                let value: f64 = text.parse().unwrap_or_else(|_| {
                    done.errors.push(format!("{text}: invalid number"));
                    0.0
                });
                match (conversion, text.parse()) {
                    ('f' | 'F', Ok(integer)) => spec.write_exact_float(integer, bytes),
                    _ => spec.write_float(conversion, value, bytes),
                }
            }
            other => {
                done.errors.push(format!("`{other}': invalid format character"));
                done.stop = true;
                return done;
            }
        }
    }
    bytes.extend(unescape(rest, Style::Format).bytes);
    done
}

/// The 64 bits that C's `strtoimax` or `strtoumax` returns. The error holds the nearest limit.
fn fit_integer(value: i128, is_signed: bool) -> Result<i64, i64> {
    if is_signed {
        return i64::try_from(value).map_err(|_| if value < 0 { i64::MIN } else { i64::MAX });
    }
    // A negative number wraps around.
    u64::try_from(value.unsigned_abs()).map(|_| value as i64).map_err(|_| u64::MAX.cast_signed())
}

/// Parses a number as printf does. The error holds the value of the valid prefix.
fn parse_integer(text: &str) -> Result<i128, i128> {
    let text = text.trim_start();
    if let Some(c) = text.strip_prefix(['\'', '"']) {
        return Ok(c.chars().next().map_or(0, |c| i128::from(u32::from(c))));
    }
    let (negative, digits) = match text.strip_prefix('-') {
        Some(rest) => (true, rest),
        None => (false, text.strip_prefix('+').unwrap_or(text)),
    };
    let (digits, radix) = match digits.strip_prefix("0x").or(digits.strip_prefix("0X")) {
        Some(hex) => (hex, 16),
        None if digits.len() > 1 && digits.starts_with('0') => (&digits[1..], 8),
        None => (digits, 10),
    };
    let end = digits.find(|c: char| !c.is_digit(radix)).unwrap_or(digits.len());
    let value =
        if end == 0 { 0 } else { i128::from_str_radix(&digits[..end], radix).unwrap_or(i128::MAX) };
    let value = if negative { -value } else { value };
    if end == digits.len() { Ok(value) } else { Err(value) }
}
