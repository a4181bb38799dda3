//! `python3 -m json.tool`, as in Python 3.11. Nothing else of Python is in the lab.
//!
//! It does not use jq, which rounds etcd's 64-bit ids.

use posix::{Options, Process, ToolResult, flag, limits, value};

const SORT_KEYS: char = '\u{1}';
const INDENT: char = '\u{2}';
const UNICODE: char = '\u{3}';

const JSON_TOOL: Options = Options::new(&[
    flag(SORT_KEYS, "sort-keys").long_only(),
    value(INDENT, "indent").long_only(),
    flag(UNICODE, "no-ensure-ascii").long_only(),
])
.with_unsupported("--json-lines --tab --no-indent --compact h")
.with_status(2);

pub(super) async fn python3(process: Process) -> ToolResult {
    let words = match process.arguments() {
        [option, module, words @ ..] if *option == "-m" && *module == "json.tool" => words,
        [option, words @ ..] if *option == "-mjson.tool" => words,
        _ => return process.fail(127, "not in this lab").await,
    };
    let options = process.parse_options_from(words, &JSON_TOOL).await?;
    let Ok(indent @ ..=16) = options.value(INDENT).map_or(Ok(4), |text| text.parse::<usize>())
    else {
        return process.fail(2, "this --indent: not in this lab").await;
    };
    if options.operands.len() > 1 {
        return process.fail(2, "an output file: not in this lab").await;
    }
    let (bytes, true) = process.read_files(&options.operands).await? else { return Ok(2) };
    let text = String::from_utf8_lossy(&bytes);
    let mut reader = Reformatter {
        text: &text,
        at: 0,
        indent,
        sorts_keys: options.has(SORT_KEYS),
        keeps_unicode: options.has(UNICODE),
    };
    let formatted = reader.value(0).and_then(|formatted| match reader.peek() {
        None => Ok(formatted),
        Some(_) => Err(reader.error("Extra data")),
    });
    match formatted {
        Ok(formatted) => process.print(formatted + "\n").await.map(|()| 0),
        Err(error) => process.eprint(error + "\n").await.map(|()| 1),
    }
}

struct Reformatter<'t> {
    text: &'t str,
    at: usize,
    indent: usize,
    sorts_keys: bool,
    keeps_unicode: bool,
}

impl Reformatter<'_> {
    fn error(&self, why: &str) -> String {
        let before = &self.text[..self.at];
        let line = before.matches('\n').count() + 1;
        let column = before.chars().rev().take_while(|c| *c != '\n').count() + 1;
        format!("{why}: line {line} column {column} (char {})", before.chars().count())
    }

    /// The next character that is not white space.
    fn peek(&mut self) -> Option<char> {
        let rest = self.text[self.at..].trim_start_matches([' ', '\t', '\r', '\n']);
        self.at = self.text.len() - rest.len();
        rest.chars().next()
    }

    fn accept(&mut self, sign: char) -> bool {
        let is_next = self.peek() == Some(sign);
        self.at += usize::from(is_next);
        is_next
    }

    fn value(&mut self, depth: usize) -> Result<String, String> {
        limits::SYNTAX_NESTING.check(depth)?;
        let (open, close) = match self.peek() {
            Some('"') => return self.string().map(|units| self.quote(&units)),
            Some('[') => ('[', ']'),
            Some('{') => ('{', '}'),
            _ => return self.literal(),
        };
        self.at += 1;
        if self.accept(close) {
            return Ok(format!("{open}{close}"));
        }
        let margin = |depth: usize, indent: usize| format!("\n{}", " ".repeat(depth * indent));
        let mut items: Vec<String> = Vec::new();
        let mut positions = std::collections::BTreeMap::new();
        let mut size_bytes = 0;
        loop {
            let mut item = margin(depth + 1, self.indent);
            let mut position = items.len();
            if open == '{' {
                if self.peek() != Some('"') {
                    return Err(self.error("Expecting property name enclosed in double quotes"));
                }
                let key = self.string()?;
                if !self.accept(':') {
                    return Err(self.error("Expecting ':' delimiter"));
                }
                item += &format!("{}: ", self.quote(&key));
                // A repeated key keeps its first place and takes its last value.
                position = *positions.entry(key).or_insert(position);
            }
            item += &self.value(depth + 1)?;
            size_bytes += item.len();
            limits::STRING.check(size_bytes)?;
            match items.get_mut(position) {
                Some(earlier) => *earlier = item,
                None => items.push(item),
            }
            if self.accept(close) {
                break;
            }
            if !self.accept(',') {
                return Err(self.error("Expecting ',' delimiter"));
            }
        }
        if self.sorts_keys && open == '{' {
            items = positions.values().map(|at| std::mem::take(&mut items[*at])).collect();
        }
        Ok(format!("{open}{}{}{close}", items.join(","), margin(depth, self.indent)))
    }

    fn literal(&mut self) -> Result<String, String> {
        let rest = &self.text[self.at..];
        let names = ["true", "false", "null", "NaN", "Infinity", "-Infinity"];
        if let Some(name) = names.into_iter().find(|name| rest.starts_with(name)) {
            self.at += name.len();
            return Ok(name.into());
        }
        let digits = |from: usize| rest.bytes().skip(from).take_while(u8::is_ascii_digit).count();
        let sign = usize::from(rest.starts_with('-'));
        let whole = sign + if rest[sign..].starts_with('0') { 1 } else { digits(sign) };
        if whole == sign {
            return Err(self.error("Expecting value"));
        }
        let mut end = whole;
        for marks in [&["."][..], &["e+", "e-", "E+", "E-", "e", "E"]] {
            let mark = marks.iter().find(|mark| rest[end..].starts_with(**mark));
            if let Some(start) = mark.map(|mark| end + mark.len()).filter(|at| digits(*at) > 0) {
                end = start + digits(start);
            }
        }
        self.at += end;
        Ok(match &rest[..end] {
            "-0" => "0".into(),
            integer if end == whole => integer.into(),
            // Rust and Python choose the same digits, and write the exponent differently.
            float => {
                let text = format!("{:?}", float.parse::<f64>().unwrap_or_default());
                match text.split_once('e').map(|(digits, power)| (digits, power.parse::<i32>())) {
                    Some((digits, Ok(power))) => format!("{digits}e{power:+03}"),
                    _ => text.replace("inf", "Infinity"),
                }
            }
        })
    }

    /// The string that starts here, as UTF-16, because an escape may be half of a pair.
    fn string(&mut self) -> Result<Vec<u16>, String> {
        let start = self.at;
        let mut units = Vec::new();
        self.at += 1;
        loop {
            let rest = &self.text[self.at..];
            let mut chars = rest.chars();
            match (chars.next(), chars.next()) {
                (None, _) | (Some('\\'), None) => {
                    self.at = start;
                    return Err(self.error("Unterminated string starting at"));
                }
                (Some('"'), _) => {
                    self.at += 1;
                    return Ok(units);
                }
                (Some('\\'), Some('u')) => {
                    self.at += 1;
                    let hex = rest.get(2..6).filter(|hex| !hex.starts_with('+'));
                    let unit = hex.and_then(|hex| u16::from_str_radix(hex, 16).ok());
                    units.push(unit.ok_or_else(|| self.error("Invalid \\uXXXX escape"))?);
                    self.at += 5;
                }
                (Some('\\'), Some(letter)) => {
                    let known = ESCAPES.iter().chain(&[('/', '/')]).find(|(own, _)| *own == letter);
                    units.push(known.ok_or_else(|| self.error("Invalid \\escape"))?.1 as u16);
                    self.at += 2;
                }
                (Some(..' '), _) => return Err(self.error("Invalid control character at")),
                (Some(c), _) => {
                    units.extend_from_slice(c.encode_utf16(&mut [0; 2]));
                    self.at += c.len_utf8();
                }
            }
        }
    }

    fn quote(&self, units: &[u16]) -> String {
        let mut text = String::from('"');
        for c in char::decode_utf16(units.iter().copied()) {
            let units = match c {
                Ok(c) => match ESCAPES.iter().find(|(_, own)| *own == c) {
                    Some((letter, _)) => {
                        text.extend(['\\', *letter]);
                        continue;
                    }
                    None if c >= ' ' && (c <= '~' || self.keeps_unicode) => {
                        text.push(c);
                        continue;
                    }
                    None => c.encode_utf16(&mut [0; 2]).to_vec(),
                },
                Err(half) => vec![half.unpaired_surrogate()],
            };
            text.extend(units.iter().map(|unit| format!("\\u{unit:04x}")));
        }
        text + "\""
    }
}

/// The letter after the backslash, and its character.
const ESCAPES: [(char, char); 7] = [
    ('"', '"'),
    ('\\', '\\'),
    ('b', '\u{8}'),
    ('f', '\u{c}'),
    ('n', '\n'),
    ('r', '\r'),
    ('t', '\t'),
];
