//! `sort`, in byte order (the C locale). Left out: temporary files and parallel sorting.

use std::cmp::Ordering;

use posix::{ByteString, Options, Process, ToolResult, flag, optional_value, value};

use crate::human::compare_versions;

/// How two texts are compared.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Order {
    numeric: bool,
    /// `-g`
    general: bool,
    human: bool,
    month: bool,
    version: bool,
    random: bool,
    fold: bool,
    /// Only letters, digits and blanks count.
    dictionary: bool,
    printable: bool,
    /// Blanks at the start do not count.
    skips_blanks: bool,
    reverse: bool,
}

/// One `-k` key. Fields and characters count from 1; character 0 means the whole field.
#[derive(Clone, Debug, Default)]
struct Key {
    first: (usize, usize),
    last: Option<(usize, usize)>,
    skips_blanks_of_last: bool,
    /// `None` uses the global ordering options.
    order: Option<Order>,
}

/// Options without a letter.
const PARALLEL: char = '\u{1}';

pub(super) const SORT: Options = Options::new(&[
    flag('b', "ignore-leading-blanks"),
    flag('c', "check"),
    flag('C', ""),
    flag('d', "dictionary-order"),
    flag('f', "ignore-case"),
    flag('g', "general-numeric-sort"),
    flag('h', "human-numeric-sort"),
    flag('i', "ignore-nonprinting"),
    flag('M', "month-sort"),
    flag('n', "numeric-sort"),
    flag('r', "reverse"),
    flag('R', "random-sort"),
    flag('s', "stable"),
    flag('u', "unique"),
    flag('V', "version-sort"),
    flag('z', "zero-terminated"),
    value('k', "key"),
    value('o', "output"),
    value('t', "field-separator"),
    // Everything is in memory, and sorted again.
    flag('m', "merge").ignored(),
    value('S', "buffer-size").ignored(),
    value('T', "temporary-directory").ignored(),
    optional_value(PARALLEL, "parallel").long_only().ignored(),
])
.with_unsupported("--random-source --sort --batch-size --compress-program --debug --files0-from")
.with_status(2);

impl Order {
    fn set_option(&mut self, letter: char) -> bool {
        match letter {
            'n' => self.numeric = true,
            'g' => self.general = true,
            'h' => self.human = true,
            'M' => self.month = true,
            'V' => self.version = true,
            'R' => self.random = true,
            'f' => self.fold = true,
            'd' => self.dictionary = true,
            'i' => self.printable = true,
            'b' => self.skips_blanks = true,
            'r' => self.reverse = true,
            _ => return false,
        }
        true
    }

    fn compare(&self, a: &[u8], b: &[u8]) -> Ordering {
        let blank = |text: &[u8]| text.iter().take_while(|byte| b" \t\n".contains(byte)).count();
        let (a, b) = if self.skips_blanks { (&a[blank(a)..], &b[blank(b)..]) } else { (a, b) };
        let order = if self.numeric {
            numeric_key(a).cmp(&numeric_key(b))
        } else if self.general {
            general_numeric_key(a)
                .partial_cmp(&general_numeric_key(b))
                .unwrap_or(std::cmp::Ordering::Equal)
        } else if self.human {
            human_size_key(a).cmp(&human_size_key(b))
        } else if self.month {
            month_key(a).cmp(&month_key(b))
        } else if self.version {
            compare_versions(a, b)
        } else if self.random {
            random_key(a).cmp(&random_key(b))
        } else if self.fold || self.dictionary || self.printable {
            self.significant_bytes(a).cmp(&self.significant_bytes(b))
        } else {
            a.cmp(b)
        };
        if self.reverse { order.reverse() } else { order }
    }

    /// The bytes that are compared.
    fn significant_bytes(&self, text: &[u8]) -> Vec<u8> {
        let counts = |byte: &u8| {
            (!self.dictionary || byte.is_ascii_alphanumeric() || b" \t".contains(byte))
                && (!self.printable || (32..127).contains(byte))
        };
        let shown = |byte: u8| if self.fold { byte.to_ascii_uppercase() } else { byte };
        text.iter().copied().filter(counts).map(shown).collect()
    }
}

pub(super) async fn sort(process: Process) -> ToolResult {
    let options = process.parse_options(&SORT).await?;
    let mut order = Order::default();
    for letter in options.flags() {
        order.set_option(*letter);
    }
    let mut keys = Vec::new();
    for text in options.all_values('k') {
        match parse_key(&text) {
            Some(key) => keys.push(key),
            None => {
                let text =
                    format!("invalid number at field start: invalid count at start of ‘{text}’");
                return process.fail(2, text).await;
            }
        }
    }
    let separator = match options.value('t') {
        None => None,
        Some(text) if text == "\\0" => Some(0),
        Some(text) if text.len() == 1 => text.bytes().next(),
        Some(text) if text.is_empty() => return process.fail(2, "empty tab").await,
        Some(text) => return process.fail(2, format!("multi-character tab ‘{text}’")).await,
    };
    for name in &options.operands {
        if let Err(error) = process.open(name).await {
            return process.fail(2, format!("cannot read: {name}: {error}")).await;
        }
    }
    let (all, fine) = process.read_files(&options.operands).await?;
    let end = if options.has('z') { 0 } else { b'\n' };
    super::input::enforce_line_limit(&process, &all, end).await?;
    let mut lines: Vec<&[u8]> = all.split(|byte| *byte == end).collect();
    if lines.last().is_some_and(|line| line.is_empty()) {
        lines.pop();
    }
    let by_keys = |a: &&[u8], b: &&[u8]| {
        if keys.is_empty() {
            return order.compare(a, b);
        }
        keys.iter().fold(Ordering::Equal, |before, key| {
            before.then_with(|| {
                let a = extract_key(a, key, separator);
                let b = extract_key(b, key, separator);
                key.order.unwrap_or(order).compare(a, b)
            })
        })
    };
    let is_plain = keys.is_empty() && order == Order { reverse: order.reverse, ..Order::default() };
    let whole = |a: &&[u8], b: &&[u8]| {
        let last = if options.has('u') || options.has('s') || is_plain {
            Ordering::Equal
        } else {
            a.cmp(b)
        };
        by_keys(a, b).then(if order.reverse { last.reverse() } else { last })
    };
    if options.has('c') || options.has('C') {
        let wrong = lines.windows(2).position(|pair| {
            let order = whole(&pair[0], &pair[1]);
            order.is_gt() || (options.has('u') && order.is_eq())
        });
        let Some(at) = wrong else { return Ok(0) };
        if options.has('c') {
            let name = options.operands.first().map_or("-".into(), ByteString::text);
            let line = String::from_utf8_lossy(lines[at + 1]);
            process.eprint(format!("sort: {name}:{}: disorder: {line}\n", at + 2)).await?;
        }
        return Ok(1);
    }
    lines.sort_by(whole);
    if options.has('u') {
        lines.dedup_by(|a, b| by_keys(a, b).is_eq());
    }
    let mut out = lines.join(&end);
    if !lines.is_empty() {
        out.push(end);
    }
    match options.value_bytes('o') {
        Some(name) => {
            let written = process.files().write(&process.locate(name).await, &out, process.user);
            if let Err(error) = written {
                return process.fail(2, format!("open failed: {name}: {error}")).await;
            }
        }
        None => process.print(out).await?,
    }
    Ok(if fine { 0 } else { 2 })
}

/// `2`, `2,3`, `2n`, `2.3,2.5b`.
fn parse_key(text: &str) -> Option<Key> {
    let (from, to) = text.split_once(',').unwrap_or((text, ""));
    let mut order = Order::default();
    let mut has_order = false;
    let mut place = |text: &str, order: &mut Order| {
        let end = text.find(|c: char| c.is_ascii_alphabetic()).unwrap_or(text.len());
        let (numbers, letters) = text.split_at(end);
        let skips_blanks = letters.contains('b');
        for letter in letters.chars().filter(|letter| *letter != 'b') {
            has_order = true;
            if !order.set_option(letter) {
                return None;
            }
        }
        let (field, character) = numbers.split_once('.').unwrap_or((numbers, "0"));
        let place =
            (field.parse::<usize>().ok().filter(|field| *field > 0)?, character.parse().ok()?);
        Some((place, skips_blanks))
    };
    let (first, skips_blanks) = place(from, &mut order)?;
    let last = if to.is_empty() { None } else { Some(place(to, &mut order)?) };
    order.skips_blanks = skips_blanks;
    has_order |= skips_blanks;
    Some(Key {
        first,
        last: last.map(|(place, _)| place),
        skips_blanks_of_last: last.is_some_and(|(_, skips)| skips),
        order: has_order.then_some(order),
    })
}

/// The start and end of each field. Without a separator, a field includes its leading blanks.
fn field_ranges(line: &[u8], separator: Option<u8>) -> Vec<(usize, usize)> {
    let mut fields = Vec::new();
    let mut at = 0;
    if let Some(separator) = separator {
        for part in line.split(|byte| *byte == separator) {
            fields.push((at, at + part.len()));
            at += part.len() + 1;
        }
        return fields;
    }
    while at < line.len() {
        let start = at;
        while at < line.len() && line[at].is_ascii_whitespace() {
            at += 1;
        }
        while at < line.len() && !line[at].is_ascii_whitespace() {
            at += 1;
        }
        fields.push((start, at));
    }
    fields
}

/// The part of a line that a key selects.
fn extract_key<'a>(line: &'a [u8], key: &Key, separator: Option<u8>) -> &'a [u8] {
    let fields = field_ranges(line, separator);
    let skip = |from: usize, skips: bool| {
        if skips {
            from + line[from..].iter().take_while(|byte| b" \t".contains(byte)).count()
        } else {
            from
        }
    };
    let start = match fields.get(key.first.0 - 1) {
        Some((start, _)) => {
            let start = skip(*start, key.order.is_some_and(|order| order.skips_blanks));
            (start + key.first.1.saturating_sub(1)).min(line.len())
        }
        None => line.len(),
    };
    let end = match key.last.map(|(field, character)| (fields.get(field - 1), character)) {
        Some((Some((_, end)), 0)) => *end,
        Some((Some((start, _)), character)) => {
            (skip(*start, key.skips_blanks_of_last) + character).min(line.len())
        }
        _ => line.len(),
    };
    &line[start..end.max(start)]
}

/// A leading decimal number as (whole, millionths), both signed.
fn numeric_key(text: &[u8]) -> (i128, i128) {
    let text = String::from_utf8_lossy(text);
    let text = text.trim_start();
    let (sign, text) = match text.strip_prefix('-') {
        Some(rest) => (-1, rest),
        None => (1, text),
    };
    let end = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
    let whole: i128 = text[..end].parse().unwrap_or(0);
    let part: String = match text[end..].strip_prefix('.') {
        Some(rest) => rest.chars().take_while(char::is_ascii_digit).take(6).collect(),
        None => String::new(),
    };
    let part: i128 = format!("{part:0<6}").parse().unwrap_or(0);
    (sign * whole, sign * part)
}

/// `-g`: non-numbers sort first. GNU's long doubles hold 64-bit ids exactly, so the key also has the
/// exact value of an integer.
fn general_numeric_key(text: &[u8]) -> (f64, i128) {
    let text = String::from_utf8_lossy(text);
    let text = text.trim_start();
    let end =
        text.find(|c: char| !(c.is_ascii_digit() || "+-.eE".contains(c))).unwrap_or(text.len());
    let numbers = (1..=end).rev().filter_map(|end| text.get(..end)?.parse::<f64>().ok());
    let number = numbers.into_iter().next().unwrap_or(f64::NEG_INFINITY);
    (number, text[..end].parse().unwrap_or(number as i128))
}

/// `-h`: by the letter of the unit, then by the number.
fn human_size_key(text: &[u8]) -> (i32, i128, i128) {
    let (whole, part) = numeric_key(text);
    let rest = text.trim_ascii_start();
    let letter = rest.iter().find(|byte| !(byte.is_ascii_digit() || b".-".contains(byte)));
    let unit = letter.and_then(|letter| {
        b"KMGTPEZY".iter().position(|unit| unit == &letter.to_ascii_uppercase())
    });
    let unit = unit.map_or(0, |unit| unit as i32 + 1);
    let sign = if (whole, part) < (0, 0) { -1 } else { i32::from((whole, part) > (0, 0)) };
    (unit * sign, whole, part)
}

/// `-M`: unknown names sort first.
fn month_key(text: &[u8]) -> usize {
    let name: Vec<u8> =
        text.trim_ascii_start().iter().take(3).map(u8::to_ascii_uppercase).collect();
    let months =
        ["JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"];
    months.iter().position(|month| month.as_bytes() == name).map_or(0, |at| at + 1)
}

/// `-R`: sorts by a fixed hash, so equal lines stay together and the order is deterministic.
fn random_key(text: &[u8]) -> u64 {
    let hash = primitives::fnv1a_64(text);
    (hash ^ hash >> 32).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}
