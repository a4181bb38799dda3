//! Byte dumps: `xxd`, and back with `-r`; `hexdump [-C]`.

use posix::{Options, Process, ToolResult, flag, value};

pub(super) const XXD: Options = Options::new(&[
    flag('p', ""),
    flag('r', ""),
    flag('u', ""),
    value('l', ""),
    value('c', ""),
    value('s', ""),
])
.with_unsupported("a b C E e g h i n o d v");

pub(super) const HEXDUMP: Options =
    Options::new(&[flag('C', "canonical"), value('n', "length"), value('s', "skip"), flag('v', "no-squeezing")])
        .with_unsupported("b --one-byte-octal c --one-byte-char d --two-bytes-decimal o --two-bytes-octal x --two-bytes-hex L --color e --format f --format-file h V X --one-byte-hex");

pub(super) async fn xxd(process: Process) -> ToolResult {
    let canonical = process.name().ends_with("hexdump");
    let options = process.parse_options(if canonical { &HEXDUMP } else { &XXD }).await?;
    let number = |letter| options.value(letter).and_then(|text| posix::parse_byte_count(&text));
    let skip = number('s').unwrap_or(0);
    let bytes_max = number('l').or(number('n'));
    let mut input = super::input::Input::new(&process, options.input_files());
    let mut bytes = input.read_up_to(skip.saturating_add(bytes_max.unwrap_or(usize::MAX))).await?;
    let skipped = skip.min(bytes.len());
    bytes.drain(..skipped);
    if options.has('r') {
        process.print(parse_dump(&String::from_utf8_lossy(&bytes), options.has('p'))).await?;
        return Ok(input.status);
    }
    let mut out = String::new();
    let case = |text: String| if options.has('u') { text.to_uppercase() } else { text };
    if options.has('p') {
        for line in bytes.chunks(number('c').unwrap_or(30).max(1)) {
            line.iter().for_each(|byte| out.push_str(&case(format!("{byte:02x}"))));
            out.push('\n');
        }
        process.print(out).await?;
        return Ok(input.status);
    }
    if canonical && !options.has('C') {
        process.print(dump_words(&bytes, skipped, options.has('v'))).await?;
        return Ok(input.status);
    }
    let columns = number('c').filter(|_| !canonical).unwrap_or(16).clamp(1, 256);
    let width = columns * 2 + columns.div_ceil(2);
    let mut before = None;
    let mut starred = false;
    for (at, line) in bytes.chunks(columns).enumerate() {
        if canonical && !options.has('v') && before == Some(line) {
            if !std::mem::replace(&mut starred, true) {
                out.push_str("*\n");
            }
            continue;
        }
        (before, starred) = (Some(line), false);
        let shown: String =
            line.iter().map(|b| if (32..127).contains(b) { char::from(*b) } else { '.' }).collect();
        let mut hex = String::new();
        for (column, byte) in line.iter().enumerate() {
            if canonical {
                hex.push_str(if column == 8 { "  " } else { " " });
            } else if column % 2 == 0 {
                hex.push(' ');
            }
            hex.push_str(&case(format!("{byte:02x}")));
        }
        let offset = skipped + at * columns;
        if canonical {
            out.push_str(&format!("{offset:08x} {hex:<49}  |{shown}|\n"));
        } else {
            out.push_str(&format!("{offset:08x}:{hex:<width$}  {shown}\n"));
        }
    }
    if canonical && !bytes.is_empty() {
        out.push_str(&format!("{:08x}\n", skipped + bytes.len()));
    }
    process.print(out).await?;
    Ok(input.status)
}

/// hexdump's default format: two-byte little-endian words, with `*` for repeated lines.
fn dump_words(bytes: &[u8], skipped: usize, shows_all: bool) -> String {
    let mut out = String::new();
    let mut before = None;
    let mut starred = false;
    for (at, line) in bytes.chunks(16).enumerate() {
        if before == Some(line) && !shows_all {
            if !std::mem::replace(&mut starred, true) {
                out.push_str("*\n");
            }
            continue;
        }
        (before, starred) = (Some(line), false);
        out.push_str(&format!("{:07x}", skipped + at * 16));
        for pair in line.chunks(2) {
            out.push_str(&format!(" {:02x}{:02x}", pair.get(1).unwrap_or(&0), pair[0]));
        }
        out.push_str(&" ".repeat(5 * (8 - line.len().div_ceil(2))));
        out.push('\n');
    }
    if !bytes.is_empty() {
        out.push_str(&format!("{:07x}\n", skipped + bytes.len()));
    }
    out
}

/// The bytes of a dump: with `-p` all digits count, otherwise those between the offset and the text.
fn parse_dump(text: &str, is_plain: bool) -> Vec<u8> {
    let mut bytes = Vec::new();
    for line in text.lines() {
        let digits = match (is_plain, line.split_once(':')) {
            (true, _) => line,
            (false, Some((_, rest))) => rest.split("  ").next().unwrap_or_default(),
            (false, None) => continue,
        };
        let digits: Vec<u8> =
            digits.chars().filter_map(|c| c.to_digit(16)).map(|digit| digit as u8).collect();
        bytes.extend(digits.chunks_exact(2).map(|pair| pair[0] << 4 | pair[1]));
    }
    bytes
}
