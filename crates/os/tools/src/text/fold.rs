//! `fold` wraps long lines; `expand` converts tabs to spaces.

use posix::{Options, Process, ToolResult, flag, limits, value};

use super::input::{Input, enforce_limit};

pub(super) const FOLD: Options =
    Options::new(&[value('w', "width"), flag('s', "spaces"), flag('b', "bytes")]);

pub(super) const EXPAND: Options = Options::new(&[value('t', "tabs"), flag('i', "initial")]);

pub(super) async fn fold(process: Process) -> ToolResult {
    let options = process.parse_options(&FOLD).await?;
    let text = options.value('w').unwrap_or("80".into());
    let Some(width) = text.parse::<usize>().ok().filter(|width| *width > 0) else {
        return process.fail(1, format!("invalid number of columns: ‘{text}’")).await;
    };
    let mut input = Input::new(&process, options.input_files());
    // As in GNU fold, each byte takes one column.
    let mut line = Vec::new();
    while let Some(bytes) = input.read_chunk().await? {
        let mut out = Vec::new();
        for byte in bytes {
            if byte != b'\n' && line.len() == width {
                let blank =
                    line.iter().rposition(u8::is_ascii_whitespace).filter(|_| options.has('s'));
                out.extend(line.drain(..blank.map_or(width, |at| at + 1)));
                out.push(b'\n');
            }
            line.push(byte);
            if byte == b'\n' {
                out.append(&mut line);
            }
        }
        enforce_limit(&process, limits::INPUT, line.len()).await?;
        process.print(out).await?;
    }
    process.print(line).await?;
    Ok(input.status)
}

pub(super) async fn expand(process: Process) -> ToolResult {
    let options = process.parse_options(&EXPAND).await?;
    let text = options.value('t').unwrap_or("8".into());
    let Some(stop) = text.parse::<usize>().ok().filter(|stop| (1..=1000).contains(stop)) else {
        return process.fail(1, format!("-t {text}: not in this lab")).await;
    };
    let mut input = Input::new(&process, options.input_files());
    let mut column = 0;
    let mut is_start = true;
    while let Some(bytes) = input.read_chunk().await? {
        let mut out = Vec::new();
        for byte in bytes {
            if byte == b'\t' && (is_start || !options.has('i')) {
                out.resize(out.len() + stop - column, b' ');
                column = 0;
                continue;
            }
            out.push(byte);
            column = if byte == b'\n' { 0 } else { (column + 1) % stop };
            is_start = byte == b'\n' || is_start && byte == b' ';
        }
        process.print(out).await?;
    }
    Ok(input.status)
}
