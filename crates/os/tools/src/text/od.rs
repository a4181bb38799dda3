//! `od`: dumps bytes as numbers and characters. Left out: floating point (`-t f`), `-S` and offset
//! operands.

use posix::{ByteString, Options, ParsedArgs, Process, ToolResult, flag, parse_byte_count, value};

pub(super) const OD: Options = Options::new(&[
    flag('a', ""),
    flag('b', ""),
    flag('c', ""),
    flag('d', ""),
    flag('i', ""),
    flag('l', ""),
    flag('o', ""),
    flag('x', ""),
    flag('s', ""),
    flag('v', "output-duplicates"),
    value('A', "address-radix"),
    value('j', "skip-bytes"),
    value('N', "read-bytes"),
    value('t', "format"),
    value('w', "width"),
    // Floating point.
    flag('f', "").unsupported(),
])
.with_unsupported("--endian S --strings --traditional");

/// Options that are shorthands for a `-t` format.
const FORMAT_SHORTHANDS: &[(char, &str)] = &[
    ('a', "a"),
    ('b', "o1"),
    ('c', "c"),
    ('d', "u2"),
    ('i', "d4"),
    ('l', "d8"),
    ('o', "o2"),
    ('s', "d2"),
    ('x', "x2"),
];

/// One way to show a block.
#[derive(Clone, Copy)]
struct Format {
    letter: char,
    /// The size of one field in bytes.
    size: usize,
    /// The block's characters follow it.
    has_text: bool,
}

pub(super) async fn od(process: Process) -> ToolResult {
    // The width must be attached; `-w` alone means 32.
    let is_bare_width = |word: &ByteString| *word == "-w" || *word == "--width";
    let word = |word: &ByteString| if is_bare_width(word) { "-w32".into() } else { word.clone() };
    let words: Vec<ByteString> = process.arguments().iter().map(word).collect();
    let options = process.parse_options_from(&words, &OD).await?;
    let (mut dump, skip, bytes_max) = match parse_settings(&options) {
        Ok(settings) => settings,
        Err(text) => return process.fail(1, text).await,
    };
    // Every size is a power of two.
    let unit = dump.formats.iter().map(|format| format.size).max().unwrap_or(1);
    if dump.width == 0 || dump.width % unit != 0 {
        let text = format!("warning: invalid width {}; using {unit} instead", dump.width);
        process.fail(0, text).await?;
        dump.width = unit;
    }
    let mut input = super::input::Input::new(&process, options.input_files());
    let bytes = input.read_up_to(skip.saturating_add(bytes_max)).await?;
    if input.status != 0 && bytes.is_empty() {
        return Ok(1);
    }
    let Some(bytes) = bytes.get(skip..) else {
        return process.fail(1, "cannot skip past end of combined input").await;
    };
    process.print(dump.format_lines(&bytes[..bytes.len().min(bytes_max)], skip)).await?;
    Ok(input.status)
}

/// How to show bytes, how many to skip, and how many to read at most.
fn parse_settings(options: &ParsedArgs) -> Result<(Dump, usize, usize), String> {
    let address_radix = options.value('A').unwrap_or("o".into()).chars().next().unwrap_or(' ');
    if !"doxn".contains(address_radix) {
        return Err(format!(
            "invalid output address radix '{address_radix}'; it must be one character from [doxn]"
        ));
    }
    let mut formats = Vec::new();
    for letter in options.flags() {
        if let Some((_, word)) = FORMAT_SHORTHANDS.iter().find(|(short, _)| short == letter) {
            parse_formats(word, &mut formats)?;
        }
    }
    for word in options.all_values('t') {
        parse_formats(&word, &mut formats)?;
    }
    if formats.is_empty() {
        parse_formats("o2", &mut formats)?;
    }
    let number = |letter, default| match options.value(letter) {
        Some(text) => {
            parse_offset(&text).ok_or_else(|| format!("invalid -{letter} argument '{text}'"))
        }
        None => Ok(default),
    };
    let dump = Dump {
        address_radix,
        formats,
        width: number('w', 16)?,
        shows_duplicates: options.has('v'),
    };
    Ok((dump, number('j', 0)?, number('N', usize::MAX)?))
}

/// Parses the value of `-t`, such as `x1zc`.
fn parse_formats(word: &str, formats: &mut Vec<Format>) -> Result<(), String> {
    let mut rest = word;
    while let Some(letter) = rest.chars().next() {
        if !"acdoux".contains(letter) {
            return Err(format!("invalid character '{letter}' in type string '{word}'"));
        }
        rest = &rest[1..];
        let digits = rest.len() - rest.trim_start_matches(|c: char| c.is_ascii_digit()).len();
        let (named, given) = match rest.chars().next() {
            _ if "ac".contains(letter) => (0, Some(1)),
            Some('C') => (1, Some(1)),
            Some('S') => (1, Some(2)),
            Some('I') => (1, Some(4)),
            Some('L') => (1, Some(8)),
            _ if digits > 0 => (digits, rest[..digits].parse().ok()),
            _ => (0, Some(4)),
        };
        let Some(size) = given.filter(|size| [1, 2, 4, 8].contains(size)) else {
            let size = &rest[..named];
            return Err(format!(
                "invalid type string '{word}';\nthis system doesn't provide a {size}-byte integral type"
            ));
        };
        rest = &rest[named..];
        let has_text = rest.starts_with('z');
        rest = rest.strip_prefix('z').unwrap_or(rest);
        formats.push(Format { letter, size, has_text });
    }
    Ok(())
}

/// A count of bytes: octal after a 0, hexadecimal after 0x, else with a unit.
fn parse_offset(text: &str) -> Option<usize> {
    match (text.strip_prefix("0x"), text.strip_prefix('0')) {
        (Some(digits), _) => usize::from_str_radix(digits, 16).ok(),
        (None, Some(digits)) if !digits.is_empty() => usize::from_str_radix(digits, 8).ok(),
        _ => parse_byte_count(text),
    }
}

struct Dump {
    /// The base of addresses: `d`, `o`, `x`, or `n` for none.
    address_radix: char,
    formats: Vec<Format>,
    /// Bytes in a line.
    width: usize,
    /// Lines that repeat the one before are shown too.
    shows_duplicates: bool,
}

impl Dump {
    fn format_lines(&self, bytes: &[u8], skipped: usize) -> String {
        let mut out = String::new();
        let mut before = None;
        let mut starred = false;
        for (at, block) in bytes.chunks(self.width).enumerate() {
            if before == Some(block) && !self.shows_duplicates {
                if !std::mem::replace(&mut starred, true) {
                    out.push_str("*\n");
                }
                continue;
            }
            (before, starred) = (Some(block), false);
            let address = self.format_address(skipped + at * self.width);
            for (row, format) in self.formats.iter().enumerate() {
                match row {
                    0 => out.push_str(&address),
                    _ => out.push_str(&" ".repeat(address.len())),
                }
                self.format_block(*format, block, &mut out);
                out.push('\n');
            }
        }
        if self.address_radix != 'n' {
            out.push_str(&format!("{}\n", self.format_address(skipped + bytes.len())));
        }
        out
    }

    fn format_address(&self, address: usize) -> String {
        match self.address_radix {
            'd' => format!("{address:07}"),
            'x' => format!("{address:06x}"),
            'n' => String::new(),
            _ => format!("{address:07o}"),
        }
    }

    /// Formats one block. Narrower formats are padded so that the columns of all formats line up.
    fn format_block(&self, format: Format, block: &[u8], out: &mut String) {
        let fields = self.width / format.size;
        let widest = |other: &Format| (other.field_width() + 1) * (self.width / other.size);
        let widest = self.formats.iter().map(widest).max().unwrap_or(0);
        let spare = widest - fields * format.field_width();
        let before = |field: usize| spare * (fields - field) / fields;
        let column = |field| before(field) - before(field + 1) + format.field_width();
        for (field, bytes) in block.chunks(format.size).enumerate() {
            out.push_str(&format!("{:>1$}", format.format_field(bytes), column(field)));
        }
        if format.has_text {
            let missing = block.len().div_ceil(format.size)..fields;
            out.push_str(&" ".repeat(missing.map(column).sum()));
            let plain = |byte: &u8| if (32..127).contains(byte) { char::from(*byte) } else { '.' };
            out.push_str(&format!("  >{}<", block.iter().map(plain).collect::<String>()));
        }
    }
}

const ASCII_NAMES: [&str; 33] = [
    "nul", "soh", "stx", "etx", "eot", "enq", "ack", "bel", "bs", "ht", "nl", "vt", "ff", "cr",
    "so", "si", "dle", "dc1", "dc2", "dc3", "dc4", "nak", "syn", "etb", "can", "em", "sub", "esc",
    "fs", "gs", "rs", "us", "sp",
];

impl Format {
    /// The width of the longest value.
    fn field_width(self) -> usize {
        let of = |widths: [usize; 4]| widths[self.size.ilog2() as usize];
        match self.letter {
            'o' => of([3, 6, 11, 22]),
            'd' => of([4, 6, 11, 20]),
            'u' => of([3, 5, 10, 20]),
            'x' => 2 * self.size,
            _ => 3,
        }
    }

    /// Formats one field, padded with zeros at the end of the input.
    fn format_field(self, bytes: &[u8]) -> String {
        let mut all = [0; 8];
        all[..bytes.len()].copy_from_slice(bytes);
        let number = u64::from_le_bytes(all);
        let digits = self.field_width();
        match self.letter {
            'o' => format!("{number:0digits$o}"),
            'x' => format!("{number:0digits$x}"),
            'u' => number.to_string(),
            'd' => {
                let unused = 64 - 8 * self.size as u32;
                ((number << unused) as i64 >> unused).to_string()
            }
            'a' => match bytes[0] & 0x7f {
                0x7f => "del".into(),
                byte => match ASCII_NAMES.get(usize::from(byte)) {
                    Some(name) => (*name).into(),
                    None => char::from(byte).into(),
                },
            },
            _ => match bytes[0] {
                0 => "\\0".into(),
                7 => "\\a".into(),
                8 => "\\b".into(),
                9 => "\\t".into(),
                10 => "\\n".into(),
                11 => "\\v".into(),
                12 => "\\f".into(),
                13 => "\\r".into(),
                byte @ 32..127 => char::from(byte).into(),
                byte => format!("{byte:03o}"),
            },
        }
    }
}
