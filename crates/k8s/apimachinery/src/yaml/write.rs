//! Writes YAML as go-yaml 2 does: lists not indented under their key, keys in go-yaml's order,
//! strings in the plainest style that preserves them, long lines folded at spaces.

use std::cmp::Ordering;

use golang::number::format_float;
use serde_json::{Map, Number, Value};

use super::scalar::{Scalar, is_base_60, resolve};

/// A line that is longer than this ends at its next blank.
const WIDTH: usize = 80;
/// The longest key that needs no `? ` before it, in bytes.
const KEY_MAX: usize = 128;

/// Writes a document with a trailing newline.
pub fn write(value: &Value) -> String {
    let mut writer = Writer { text: String::new(), column: 0 };
    match value {
        Value::Object(fields) if !fields.is_empty() => writer.write_mapping(fields, 0, true),
        Value::Array(items) if !items.is_empty() => writer.write_sequence(items, 0, true),
        other => writer.write_leaf(other, 2, false),
    }
    if !writer.text.ends_with('\n') {
        writer.text.push('\n');
    }
    writer.text
}

struct Writer {
    text: String,
    column: usize,
}

impl Writer {
    fn write_raw(&mut self, text: &str) {
        self.text.push_str(text);
        self.column = match text.rfind('\n') {
            Some(at) => text[at + 1..].chars().count(),
            None => self.column + text.chars().count(),
        };
    }

    fn new_line(&mut self, indent: usize) {
        if !self.text.is_empty() && !self.text.ends_with('\n') {
            self.write_raw("\n");
        }
        self.write_raw(&" ".repeat(indent));
    }

    /// With `goes_on` the first key continues the current line, as after `- `.
    fn write_mapping(&mut self, fields: &Map<String, Value>, indent: usize, goes_on: bool) {
        let mut fields: Vec<(&String, &Value)> = fields.iter().collect();
        fields.sort_by(|(a, _), (b, _)| compare_keys(a, b));
        for (at, (key, value)) in fields.into_iter().enumerate() {
            if at > 0 || !goes_on {
                self.new_line(indent);
            }
            let is_simple = key.len() <= KEY_MAX && !key.contains('\n');
            if !is_simple {
                self.write_raw("? ");
            }
            self.write_string(key, indent + 2, is_simple);
            if !is_simple {
                self.new_line(indent);
            }
            self.write_raw(":");
            match value {
                Value::Object(fields) if !fields.is_empty() && is_simple => {
                    self.write_mapping(fields, indent + 2, false);
                }
                Value::Array(items) if !items.is_empty() && is_simple => {
                    self.write_sequence(items, indent, false);
                }
                value => {
                    self.write_raw(" ");
                    self.write_node(value, indent + 2);
                }
            }
        }
    }

    fn write_sequence(&mut self, items: &[Value], indent: usize, goes_on: bool) {
        for (at, item) in items.iter().enumerate() {
            if at > 0 || !goes_on {
                self.new_line(indent);
            }
            self.write_raw("- ");
            self.write_node(item, indent + 2);
        }
    }

    /// Writes a value that starts on the line of its `- `.
    fn write_node(&mut self, value: &Value, indent: usize) {
        match value {
            Value::Object(fields) if !fields.is_empty() => self.write_mapping(fields, indent, true),
            Value::Array(items) if !items.is_empty() => self.write_sequence(items, indent, true),
            value => self.write_leaf(value, indent, false),
        }
    }

    fn write_leaf(&mut self, value: &Value, indent: usize, is_key: bool) {
        match value {
            Value::Null => self.write_raw("null"),
            Value::Bool(value) => self.write_raw(if *value { "true" } else { "false" }),
            Value::Number(value) => self.write_raw(&format_number(value)),
            Value::String(text) => self.write_string(text, indent, is_key),
            Value::Array(_) => self.write_raw("[]"),
            Value::Object(_) => self.write_raw("{}"),
        }
    }

    fn write_string(&mut self, text: &str, indent: usize, is_key: bool) {
        let traits = AllowedStyles::for_text(text);
        let is_text = resolve(text) == Scalar::Text && !is_base_60(text);
        if text.contains('\n') && traits.block && !is_key {
            self.write_block(text, indent);
        } else if text.contains('\n') || !is_text || !(traits.plain || traits.single) {
            self.write_double_quoted(text, indent, is_key);
        } else if traits.plain {
            self.write_folded(text, indent, is_key, false);
        } else {
            self.write_raw("'");
            self.write_folded(text, indent, is_key, true);
            self.write_raw("'");
        }
    }

    /// A plain or single-quoted scalar, whose long lines are broken.
    fn write_folded(&mut self, text: &str, indent: usize, is_key: bool, is_quoted: bool) {
        let mut after_blank = false;
        let mut rest = text.char_indices().peekable();
        while let Some((at, character)) = rest.next() {
            let next = rest.peek().map(|(_, next)| *next);
            let inside = !is_quoted || at > 0 && next.is_some();
            if character == ' ' {
                let breaks = !is_key && !after_blank && self.column > WIDTH && inside;
                if breaks && next != Some(' ') {
                    self.new_line(indent);
                } else {
                    self.write_raw(" ");
                }
            } else if character == '\'' && is_quoted {
                self.write_raw("''");
            } else {
                self.write_raw(character.encode_utf8(&mut [0; 4]));
            }
            after_blank = character == ' ';
        }
    }

    fn write_double_quoted(&mut self, text: &str, indent: usize, is_key: bool) {
        self.write_raw("\"");
        let mut after_blank = false;
        let mut rest = text.char_indices().peekable();
        while let Some((at, character)) = rest.next() {
            let next = rest.peek().map(|(_, next)| *next);
            let breaks = !is_key && !after_blank && self.column > WIDTH && at > 0 && next.is_some();
            match character {
                ' ' if breaks => {
                    self.new_line(indent);
                    if next == Some(' ') {
                        self.write_raw("\\");
                    }
                }
                '"' | '\\' => self.write_raw(&format!("\\{character}")),
                character if is_printable(character) && !is_break(character) => {
                    self.write_raw(character.encode_utf8(&mut [0; 4]));
                }
                character => self.write_raw(&escape(character)),
            }
            after_blank = character == ' ';
        }
        self.write_raw("\"");
    }

    /// A `|` block, with its indentation and chomping indicators.
    fn write_block(&mut self, text: &str, indent: usize) {
        self.write_raw("|");
        if text.starts_with([' ', '\n']) {
            self.write_raw("2");
        }
        if !text.ends_with('\n') {
            self.write_raw("-");
        } else if text == "\n" || text.ends_with("\n\n") {
            self.write_raw("+");
        }
        self.write_raw("\n");
        let blanks = " ".repeat(indent);
        for line in text.split_inclusive('\n') {
            if line != "\n" {
                self.write_raw(&blanks);
            }
            self.write_raw(line);
        }
    }
}

fn format_number(number: &Number) -> String {
    match number.as_f64() {
        Some(float) if number.is_f64() => {
            // The JSON round trip turns a whole float into an integer.
            let whole = golang::number::format_json_float(float);
            if whole.parse::<i128>().is_ok() { whole } else { format_float(float) }
        }
        _ => number.to_string(),
    }
}

/// The styles in which a string may be written.
struct AllowedStyles {
    plain: bool,
    single: bool,
    block: bool,
}

impl AllowedStyles {
    fn for_text(text: &str) -> AllowedStyles {
        let first = text.chars().next().unwrap_or_default();
        let last = text.chars().last().unwrap_or_default();
        let ends = |at: usize| text[at..].chars().next().is_none_or(|c| is_blank(c) || is_break(c));
        let starts_oddly = match first {
            '#' | ',' | '[' | ']' | '{' | '}' | '&' | '*' | '!' | '|' | '>' | '\'' | '"' | '%'
            | '@' | '`' => true,
            '?' | ':' | '-' => ends(1),
            _ => false,
        } || text.starts_with("---")
            || text.starts_with("...");
        let mut has_indicator = starts_oddly;
        let mut is_special = false;
        let mut has_break = false;
        let mut break_space = false;
        let mut space_break = false;
        let mut before = None;
        for (at, character) in text.char_indices() {
            has_indicator |= at > 0
                && match character {
                    ':' => ends(at + 1),
                    '#' => before.is_some_and(|before| is_blank(before) || is_break(before)),
                    _ => false,
                };
            is_special |= !is_printable(character);
            has_break |= is_break(character);
            break_space |= character == ' ' && before.is_some_and(is_break);
            space_break |= is_break(character) && before == Some(' ');
            before = Some(character);
        }
        let edge = |character: char| character == ' ' || is_break(character);
        let spoilt = space_break || is_special;
        AllowedStyles {
            plain: !(edge(first) || edge(last) || has_break || has_indicator || spoilt),
            single: !(break_space || spoilt),
            block: last != ' ' && !spoilt,
        }
    }
}

fn is_blank(character: char) -> bool {
    matches!(character, ' ' | '\t')
}

fn is_break(character: char) -> bool {
    matches!(character, '\r' | '\n' | '\u{85}' | '\u{2028}' | '\u{2029}')
}

fn is_printable(character: char) -> bool {
    matches!(character, '\n' | ' '..='~' | '\u{a0}'..='\u{d7ff}' | '\u{e000}'..='\u{fffd}')
        && character != '\u{feff}'
}

fn escape(character: char) -> String {
    let short = match character {
        '\0' => '0',
        '\u{7}' => 'a',
        '\u{8}' => 'b',
        '\t' => 't',
        '\n' => 'n',
        '\u{b}' => 'v',
        '\u{c}' => 'f',
        '\r' => 'r',
        '\u{1b}' => 'e',
        '\u{85}' => 'N',
        '\u{a0}' => '_',
        '\u{2028}' => 'L',
        '\u{2029}' => 'P',
        _ => {
            return match u32::from(character) {
                code @ ..=0xff => format!("\\x{code:02X}"),
                code @ ..=0xffff => format!("\\u{code:04X}"),
                code => format!("\\U{code:08X}"),
            };
        }
    };
    format!("\\{short}")
}

/// go-yaml's order of keys: signs before letters, and numbers inside of names by their value.
fn compare_keys(a: &str, b: &str) -> Ordering {
    let a: Vec<char> = a.chars().collect();
    let b: Vec<char> = b.chars().collect();
    for at in 0..a.len().min(b.len()) {
        let left = a[at];
        let right = b[at];
        if left == right {
            continue;
        }
        match (left.is_alphabetic(), right.is_alphabetic()) {
            (true, true) => return left.cmp(&right),
            (true, false) => return Ordering::Greater,
            (false, true) => return Ordering::Less,
            (false, false) => {}
        }
        // The preceding digits are equal in both keys. If any is non-zero, a zero here is
        // significant.
        let goes_on = left == '0' || right == '0';
        let mut digits = a[..at].iter().rev().take_while(|digit| digit.is_numeric());
        let lead = u64::from(goes_on && digits.any(|digit| *digit != '0'));
        let (left_value, left_length) = parse_leading_digits(&a[at..], lead);
        let (right_value, right_length) = parse_leading_digits(&b[at..], lead);
        return left_value
            .cmp(&right_value)
            .then(left_length.cmp(&right_length))
            .then(left.cmp(&right));
    }
    a.len().cmp(&b.len())
}

fn parse_leading_digits(characters: &[char], lead: u64) -> (u64, usize) {
    let digits = characters.iter().map_while(|digit| digit.to_digit(10));
    digits.fold((lead, 0), |(value, length), digit| {
        (value.wrapping_mul(10).wrapping_add(u64::from(digit)), length + 1)
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn objects_are_written_as_go_yaml_writes_them() {
        let value = json!({
            "b": [{"x": 1, "y": []}, [1, 2], "- a"],
            "a10": "", "a2": "yes", "a-1": "1:30", "A": {"k": null, "e": {}},
            "t": "a\nb\n", "u": "a\nb", "v": "a\tb\n", "w": "it's: x", "x": 1.5, "z": "a #b",
        });
        let expected = "A:\n  e: {}\n  k: null\na-1: \"1:30\"\na2: \"yes\"\na10: \"\"\nb:\n- x: 1\n  \"y\": []\n\
             - - 1\n  - 2\n- '- a'\nt: |\n  a\n  b\nu: |-\n  a\n  b\nv: \"a\\tb\\n\"\nw: 'it''s: x'\nx: 1.5\nz: 'a #b'\n";
        assert_eq!(write(&value), expected);
    }

    #[test]
    fn long_lines_break_at_a_blank() {
        let long = ["word"; 30].join(" ");
        let text = write(&json!({"a": long}));
        let lines: Vec<usize> = text.lines().map(str::len).collect();
        assert_eq!(lines, [82, 71]);
    }
}
