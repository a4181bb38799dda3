//! `base64`.

use golang::base64::{STANDARD, encode_padded};
use posix::{Options, Process, ToolResult, flag, value};

use super::input::Input;

pub(super) const BASE64: Options =
    Options::new(&[flag('d', "decode"), flag('i', "ignore-garbage"), value('w', "wrap")]);

pub(super) async fn base64(process: Process) -> ToolResult {
    let options = process.parse_options(&BASE64).await?;
    let wrap: usize = match options.value('w') {
        None => 76,
        Some(text) => match text.parse() {
            Ok(wrap) => wrap,
            Err(_) => return process.fail(1, format!("invalid wrap size: ‘{text}’")).await,
        },
    };
    let mut input = Input::new(&process, options.input_files());
    let decodes = options.has('d');
    let ignores = options.has('i');
    let mut held = Vec::new();
    let mut column = 0;
    loop {
        let bytes = input.read_chunk().await?;
        let is_end = bytes.is_none();
        let mut bytes = bytes.unwrap_or_default();
        if decodes {
            let is_digit = |byte: u8| byte.is_ascii_alphanumeric() || b"+/=".contains(&byte);
            bytes.retain(|byte| *byte != b'\n' && (!ignores || is_digit(*byte)));
        }
        held.extend(bytes);
        // Convert only whole groups until the input ends.
        let partial = if is_end { 0 } else { held.len() % if decodes { 4 } else { 3 } };
        let rest = held.split_off(held.len() - partial);
        let whole = std::mem::replace(&mut held, rest);
        if decodes {
            let (decoded, is_valid) = decode(&whole, ignores);
            process.print(decoded).await?;
            if !is_valid {
                return process.fail(1, "invalid input").await;
            }
        } else {
            let mut out = wrap_lines(encode_padded(&whole).as_bytes(), wrap, &mut column);
            out.extend((is_end && column > 0).then_some(b'\n'));
            process.print(out).await?;
        }
        if is_end {
            return Ok(input.status);
        }
    }
}

/// Breaks text into lines of `width`, continuing at `column`. A width of 0 leaves it as it is.
fn wrap_lines(mut text: &[u8], width: usize, column: &mut usize) -> Vec<u8> {
    let mut out = Vec::new();
    while width > 0 && text.len() >= width - *column {
        let (line, rest) = text.split_at(width - *column);
        out.extend_from_slice(line);
        out.push(b'\n');
        (text, *column) = (rest, 0);
    }
    *column += if width > 0 { text.len() } else { 0 };
    out.extend_from_slice(text);
    out
}

/// The bytes up to the first error, and whether there was none.
fn decode(text: &[u8], ignore: bool) -> (Vec<u8>, bool) {
    let mut out = Vec::new();
    let mut group = 0u32;
    let mut count = 0;
    let mut padding = 0;
    for byte in text {
        let digit = match STANDARD.iter().position(|a| a == byte) {
            Some(digit) if padding == 0 => digit,
            None if *byte == b'=' && count >= 2 && count + padding < 4 => {
                padding += 1;
                if count + padding == 4 {
                    flush_group(&mut out, group << (6 * padding), count);
                    (group, count, padding) = (0, 0, 0);
                }
                continue;
            }
            None if *byte == b'\n' || ignore => continue,
            _ => {
                flush_group(&mut out, group << (6 * (4 - count)), count);
                return (out, false);
            }
        };
        group = group << 6 | digit as u32;
        count += 1;
        if count == 4 {
            flush_group(&mut out, group, 4);
            (group, count) = (0, 0);
        }
    }
    if count > 0 {
        flush_group(&mut out, group << (6 * (4 - count)), count);
    }
    (out, count == 0)
}

fn flush_group(out: &mut Vec<u8>, group: u32, count: usize) {
    let bytes = [(group >> 16) as u8, (group >> 8) as u8, group as u8];
    out.extend(&bytes[..count.saturating_sub(1)]);
}
