//! Code shared by `head` and `tail`: counts and file name headers.

use posix::{ByteString, Exit, ParsedArgs, Process, Reader, ToolResult, parse_byte_count};

/// `-5` as head and tail take it, rewritten to `-n 5`.
pub(crate) fn expand_old_options(args: &[ByteString]) -> Vec<ByteString> {
    let mut args = args.to_vec();
    if let Some(first) = args.first_mut()
        && let Some(digits) = first.strip_prefix(b"-")
        && !digits.is_empty()
        && digits.iter().all(u8::is_ascii_digit)
    {
        *first = [b"-n", digits].concat().into();
    }
    args
}

/// Where the last `count` lines begin.
fn tail_start(all: &[u8], count: usize) -> usize {
    if count == 0 {
        return all.len();
    }
    let body = all.strip_suffix(b"\n").unwrap_or(all);
    let mut newlines = body.iter().enumerate().rev().filter(|(_, b)| **b == b'\n');
    newlines.nth(count - 1).map_or(0, |(at, _)| at + 1)
}

/// Reads to the end, and returns the last `count` bytes or lines. With `prints_rest`, everything
/// before them is printed.
pub(crate) async fn read_tail(
    process: &Process,
    reader: &mut Reader,
    count: usize,
    in_bytes: bool,
    prints_rest: bool,
) -> Result<Vec<u8>, Exit> {
    let mut held = Vec::new();
    let mut kept = 0;
    loop {
        let bytes = reader.read_some().await;
        held.extend_from_slice(&bytes);
        // Searching only when the buffer has doubled keeps the total time linear.
        if held.len() > 2 * kept || bytes.is_empty() {
            let start =
                if in_bytes { held.len().saturating_sub(count) } else { tail_start(&held, count) };
            if prints_rest {
                process.print(&held[..start]).await?;
            }
            held.drain(..start);
            kept = held.len();
            reader.enforce_input_limit(kept).await;
        }
        if bytes.is_empty() {
            return Ok(held);
        }
    }
}

/// The length of the start of `bytes` that has at most `left` bytes or lines, which are subtracted.
pub(crate) fn take_prefix(bytes: &[u8], left: &mut usize, in_bytes: bool) -> usize {
    if in_bytes {
        let length = bytes.len().min(*left);
        *left -= length;
        return length;
    }
    let lines = bytes.split_inclusive(|byte| *byte == b'\n').take(*left);
    lines.inspect(|line| *left -= usize::from(line.ends_with(b"\n"))).map(<[u8]>::len).sum()
}

/// Parses a count, and whether it means "all but the last".
pub(crate) fn parse_count(text: &str) -> Option<(usize, bool)> {
    let (text, all_but) = match text.strip_prefix('-') {
        Some(rest) => (rest, true),
        None => (text.strip_prefix('+').unwrap_or(text), false),
    };
    Some((parse_byte_count(text)?, all_but))
}

pub(crate) async fn report_invalid_count(process: &Process, text: &str, bytes: bool) -> ToolResult {
    let unit = if bytes { "bytes" } else { "lines" };
    process.fail(1, format!("invalid number of {unit}: ‘{}’", text.trim_start_matches('-'))).await
}

pub(crate) async fn print_file_header(
    process: &Process,
    files: &[ByteString],
    at: usize,
    name: &ByteString,
    options: &ParsedArgs,
) -> Result<(), Exit> {
    if options.last_of("qv").map_or(files.len() < 2, |flag| flag == 'q') {
        return Ok(());
    }
    let gap = if at > 0 { "\n" } else { "" };
    let name = if *name == "-" { "standard input".into() } else { name.clone() };
    process.print(format!("{gap}==> {name} <==\n")).await
}
