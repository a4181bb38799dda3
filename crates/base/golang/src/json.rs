//! encoding/json for the few shapes that etcdctl prints: objects in field order, empty fields left
//! out, bytes in base64, HTML characters escaped.

use std::fmt::{Display, Write};

use crate::base64::encode_padded;

/// An object under construction. Methods chain; those named `_or_none` skip zero values, which is
/// Go's `omitempty`.
pub struct Object {
    text: String,
}

impl Object {
    #[expect(clippy::new_without_default, reason = "an object that is begun is no empty value")]
    pub fn new() -> Self {
        Object { text: String::from("{") }
    }

    /// A field whose value is JSON already.
    pub fn raw(mut self, name: &str, value: impl Display) -> Self {
        if self.text.len() > 1 {
            self.text.push(',');
        }
        write!(self.text, "{}:{value}", encode_string(name)).expect("a String takes every write");
        self
    }

    pub fn raw_omit_empty(self, name: &str, value: Option<String>) -> Self {
        match value {
            Some(value) => self.raw(name, value),
            None => self,
        }
    }

    pub fn string(self, name: &str, value: &str) -> Self {
        self.raw(name, encode_string(value))
    }

    pub fn string_omit_empty(self, name: &str, value: &str) -> Self {
        if value.is_empty() { self } else { self.string(name, value) }
    }

    pub fn number_omit_empty<N: Display + Default + PartialEq>(self, name: &str, value: N) -> Self {
        if value == N::default() { self } else { self.raw(name, value) }
    }

    pub fn bool_omit_empty(self, name: &str, value: bool) -> Self {
        if value { self.raw(name, true) } else { self }
    }

    pub fn bytes_omit_empty(self, name: &str, value: &[u8]) -> Self {
        if value.is_empty() {
            self
        } else {
            self.raw(name, format!("\"{}\"", encode_padded(value)))
        }
    }

    pub fn array_omit_empty(self, name: &str, values: Vec<String>) -> Self {
        if values.is_empty() { self } else { self.raw(name, encode_array(values)) }
    }

    pub fn finish(self) -> String {
        self.text + "}"
    }
}

/// An array of values that are JSON already.
pub fn encode_array(values: Vec<String>) -> String {
    format!("[{}]", values.join(","))
}

/// A string literal with Go's escapes, HTML included.
pub fn encode_string(text: &str) -> String {
    let mut quoted = String::with_capacity(text.len() + 2);
    push_string(&mut quoted, text);
    quoted
}

/// Like [`encode_string`], but appends to `out`.
pub fn push_string(out: &mut String, text: &str) {
    out.push('"');
    // Copy runs that need no escaping in one piece.
    let mut done = 0;
    for (at, byte) in text.bytes().enumerate() {
        let is_plain = match byte {
            b'"' | b'\\' | b'<' | b'>' | b'&' | ..=0x1f => false,
            // The first byte of U+2028 and U+2029, which Go escapes.
            0xe2 => !text[at..].starts_with(['\u{2028}', '\u{2029}']),
            _ => true,
        };
        if is_plain {
            continue;
        }
        out.push_str(&text[done..at]);
        let escaped = text[at..].chars().next().unwrap_or_default();
        match escaped {
            '"' => out.push_str("\\\""),
            '\\' => out.push_str("\\\\"),
            '\n' => out.push_str("\\n"),
            '\r' => out.push_str("\\r"),
            '\t' => out.push_str("\\t"),
            other => {
                write!(out, "\\u{:04x}", other as u32).expect("a String takes every write");
            }
        }
        done = at + escaped.len_utf8();
    }
    out.push_str(&text[done..]);
    out.push('"');
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn strings_escape_html() {
        assert_eq!(
            encode_string("a<b>&\"\\\u{1}\u{2028}é"),
            "\"a\\u003cb\\u003e\\u0026\\\"\\\\\\u0001\\u2028é\""
        );
        assert_eq!(encode_string("\u{2027}\u{2029}–\t\u{7f}"), "\"\u{2027}\\u2029–\\t\u{7f}\"");
        assert_eq!(encode_string(""), "\"\"");
    }

    #[test]
    fn objects_omit_empty_fields() {
        let object =
            Object::new().number_omit_empty("a", 0u64).string("b", "").bool_omit_empty("c", true);
        assert_eq!(object.finish(), r#"{"b":"","c":true}"#);
    }
}
