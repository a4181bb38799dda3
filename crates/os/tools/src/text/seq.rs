//! `seq`. Left out: custom formats (`-f`).

use posix::{Options, Process, ToolResult, flag, value};

pub(super) const SEQ: Options = Options::new(&[value('s', "separator"), flag('w', "equal-width")])
    .with_unsupported("f --format")
    .allow_negative_numbers()
    .stop_at_operand();

/// Parses a decimal into its digits as an integer and its number of decimal places.
fn parse_decimal(text: &str) -> Option<(i128, usize)> {
    let (whole, part) = text.split_once('.').unwrap_or((text, ""));
    let digits = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    let (sign, whole) = whole.strip_prefix('-').map_or((1, whole), |rest| (-1, rest));
    let whole = whole.strip_prefix('+').unwrap_or(whole);
    if !digits(whole) || !digits(part) || whole.is_empty() && part.is_empty() || part.len() > 12 {
        return None;
    }
    let value: i128 = format!("0{whole}{part}").parse().ok()?;
    Some((sign * value, part.len()))
}

pub(super) async fn seq(process: Process) -> ToolResult {
    let options = process.parse_options(&SEQ).await?;
    let words = posix::to_strings(&options.operands);
    let help = "Try 'seq --help' for more information.\n";
    let mut numbers = Vec::new();
    for word in &words {
        match parse_decimal(word) {
            Some(number) => numbers.push(number),
            None => {
                let text = format!("seq: invalid floating point argument: ‘{word}’\n{help}");
                process.eprint(text).await?;
                return Ok(1);
            }
        }
    }
    let one = (1, 0);
    let (first, step, last) = match numbers.as_slice() {
        [last] => (one, one, *last),
        [first, last] => (*first, one, *last),
        [first, step, last] => (*first, *step, *last),
        [] => {
            process.eprint(format!("seq: missing operand\n{help}")).await?;
            return Ok(1);
        }
        _ => {
            process.eprint(format!("seq: extra operand ‘{}’\n{help}", words[3])).await?;
            return Ok(1);
        }
    };
    if step.0 == 0 {
        let text = format!("seq: invalid Zero increment value: ‘{}’\n{help}", words[1]);
        process.eprint(text).await?;
        return Ok(1);
    }
    // Scale all three to the finest precision. The first value and the step set the precision
    // shown.
    let digits = first.1.max(step.1).max(last.1);
    let shown_digits = first.1.max(step.1);
    let scaled =
        |(value, own): (i128, usize)| value.saturating_mul(10i128.pow((digits - own) as u32));
    let first = scaled(first);
    let step = scaled(step);
    let last = scaled(last);
    let cut = 10i128.pow((digits - shown_digits) as u32);
    let shown = |value: i128| {
        let value = value / cut;
        let sign = if value < 0 { "-" } else { "" };
        let size = value.unsigned_abs();
        if shown_digits == 0 {
            return format!("{sign}{size}");
        }
        let text = format!("{size:0>width$}", width = shown_digits + 1);
        let (whole, part) = text.split_at(text.len() - shown_digits);
        format!("{sign}{whole}.{part}")
    };
    let steps = (last - first) / step;
    let end = first + steps * step;
    let width = if options.has('w') { shown(first).len().max(shown(end).len()) } else { 0 };
    let separator = options.value('s').unwrap_or("\n".into());
    let mut number = first;
    let mut chunk = String::new();
    let mut any = false;
    while if step > 0 { number <= last } else { number >= last } {
        if any {
            chunk.push_str(&separator);
        }
        any = true;
        let text = shown(number);
        let (sign, body) = text.strip_prefix('-').map_or(("", &*text), |body| ("-", body));
        chunk.push_str(&format!("{sign}{body:0>fill$}", fill = width.saturating_sub(sign.len())));
        if chunk.len() > 4_096 {
            process.print(std::mem::take(&mut chunk)).await?;
            process.kernel.charge_step().await;
        }
        number += step;
    }
    if any {
        chunk.push('\n');
    }
    process.print(chunk).await?;
    Ok(0)
}
