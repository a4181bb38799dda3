//! Finds the first error in JSON input, with the message and position that jq 1.6 reports.

/// Deepest nesting of values in a text. The reader recurses.
pub(crate) const DEPTH_MAX: usize = 256;

pub(crate) struct SyntaxError {
    /// The length of the complete values before it.
    pub(crate) valid_bytes: usize,
    pub(crate) message: String,
}

#[derive(Clone, Copy, PartialEq)]
enum Open {
    Array {
        is_empty: bool,
    },
    Object {
        is_empty: bool,
    },
    /// A key and its colon.
    Pair,
}

#[derive(Default)]
struct Checker {
    open: Vec<Open>,
    /// A value that no separator has followed yet, and whether it is a string.
    value: Option<bool>,
}

type Checked = Result<(), &'static str>;

pub(crate) fn find_error(text: &[u8]) -> Option<SyntaxError> {
    let mut checker = Checker::default();
    let mut valid_bytes = 0;
    let (end, why) = checker.check(text, &mut valid_bytes).err()?;
    let read = &text[..text.len().min(end + 1)];
    let line = read.iter().filter(|byte| **byte == b'\n').count() + 1;
    let column = read.iter().rev().take_while(|byte| **byte != b'\n').count();
    let place = if end == text.len() { " at EOF" } else { "" };
    Some(SyntaxError {
        valid_bytes,
        message: format!("{why}{place} at line {line}, column {column}"),
    })
}

impl Checker {
    /// The error has the index of the byte that revealed it.
    fn check(&mut self, text: &[u8], valid_bytes: &mut usize) -> Result<(), (usize, &'static str)> {
        let ends_literal = |byte: &u8| b" \t\r\n\"[]{}:,".contains(byte);
        let mut at = 0;
        while let Some(byte) = text.get(at) {
            let (checked, seen, next) = match byte {
                b' ' | b'\t' | b'\r' | b'\n' => (Ok(()), at, at + 1),
                b'"' => {
                    let (end, checked) = check_string(text, at + 1);
                    (checked.and_then(|()| self.add_value(true)), end, end + 1)
                }
                _ if ends_literal(byte) => (self.add_sign(*byte), at, at + 1),
                _ => {
                    let end = at + text[at..].iter().take_while(|it| !ends_literal(it)).count();
                    (check_literal(&text[at..end]).and_then(|()| self.add_value(false)), end, end)
                }
            };
            checked.map_err(|why| (seen, why))?;
            at = next;
            if self.open.is_empty() {
                self.value = None;
                *valid_bytes = at;
            }
        }
        if self.open.is_empty() { Ok(()) } else { Err((text.len(), "Unfinished JSON term")) }
    }

    fn add_value(&mut self, is_string: bool) -> Checked {
        self.value.replace(is_string).map_or(Ok(()), |_| Err("Expected separator between values"))
    }

    fn add_sign(&mut self, sign: u8) -> Checked {
        const PAIRS: &str = "Objects must consist of key:value pairs";
        let top = self.open.last().copied();
        match (sign, self.value.take(), top) {
            (b'[' | b'{', ..) if self.open.len() >= DEPTH_MAX => {
                return Err("Exceeds depth limit for parsing");
            }
            (b'[' | b'{', Some(_), _) => return Err("Expected separator between values"),
            (b'[', ..) => self.open.push(Open::Array { is_empty: true }),
            (b'{', ..) => self.open.push(Open::Object { is_empty: true }),
            (b':', None, _) => return Err("Expected string key before ':'"),
            (b':', Some(true), Some(Open::Object { .. })) => self.open.push(Open::Pair),
            (b':', _, Some(Open::Object { .. })) => return Err("Object keys must be strings"),
            (b':', ..) => return Err("':' not as part of an object"),
            (b',', None, _) => return Err("Expected value before ','"),
            (b',', _, Some(Open::Array { .. } | Open::Pair)) => {
                self.open.pop_if(|top| *top == Open::Pair);
                if let Some(Open::Array { is_empty } | Open::Object { is_empty }) =
                    self.open.last_mut()
                {
                    *is_empty = false;
                }
            }
            (b',', ..) => return Err(PAIRS),
            (b']', None, Some(Open::Array { is_empty: false })) => {
                return Err("Expected another array element");
            }
            (b'}', None, Some(Open::Object { is_empty: false })) => {
                return Err("Expected another key-value pair");
            }
            (b']', _, Some(Open::Array { .. }))
            | (b'}', None, Some(Open::Object { .. }))
            | (b'}', Some(_), Some(Open::Pair)) => {
                self.open.pop_if(|top| *top == Open::Pair);
                self.open.pop();
                self.value = Some(false);
            }
            (b']', ..) => return Err("Unmatched ']'"),
            (_, Some(_), _) => return Err(PAIRS),
            _ => return Err("Unmatched '}'"),
        }
        Ok(())
    }
}

/// Also returns the index of the closing quote.
fn check_string(text: &[u8], mut at: usize) -> (usize, Checked) {
    let mut checked = Ok(());
    loop {
        let error = match text.get(at..).unwrap_or_default() {
            [] => return (text.len(), Err("Unfinished string")),
            [b'"', ..] => return (at, checked),
            [b'\\', b'u', rest @ ..] => {
                let digits = rest.iter().take(4).take_while(|byte| **byte != b'"');
                match (digits.clone().count(), digits.clone().all(u8::is_ascii_hexdigit)) {
                    (4, true) => None,
                    (4, false) => Some("Invalid characters in \\uXXXX escape"),
                    _ => Some("Invalid \\uXXXX escape"),
                }
            }
            [b'\\', escaped, ..] => (!b"\"\\/bfnrt".contains(escaped)).then_some("Invalid escape"),
            [1..=0x1e, ..] => Some(
                "Invalid string: control characters from U+0000 through U+001F must be escaped",
            ),
            _ => None,
        };
        checked = checked.and(error.map_or(Ok(()), Err));
        at += if text[at] == b'\\' { 2 } else { 1 };
    }
}

fn check_literal(text: &[u8]) -> Checked {
    match text {
        b"true" | b"false" | b"null" => Ok(()),
        [b't' | b'f', ..] => Err("Invalid literal"),
        [b'n', ..] if text.len() != 3 => Err("Invalid literal"),
        _ if std::str::from_utf8(text).is_ok_and(|text| text.parse::<f64>().is_ok()) => Ok(()),
        _ => Err("Invalid numeric literal"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The messages were recorded from Debian's jq 1.6.
    #[test]
    fn errors_have_the_messages_and_positions_of_jq() {
        for (text, valid_bytes, message) in [
            ("NAME: x\n", 0, "Invalid numeric literal at line 1, column 5"),
            ("{\"a\":1} x\n", 8, "Invalid numeric literal at line 2, column 0"),
            ("{\"a\":\n", 0, "Unfinished JSON term at EOF at line 2, column 0"),
            ("[1 2]\n", 0, "Expected separator between values at line 1, column 5"),
            ("\"abc\n", 0, "Unfinished string at EOF at line 2, column 0"),
            ("]\n", 0, "Unmatched ']' at line 1, column 1"),
            ("[1,]\n", 0, "Expected another array element at line 1, column 4"),
            ("{\"a\":1,}\n", 0, "Expected another key-value pair at line 1, column 8"),
            ("[1}\n", 0, "Objects must consist of key:value pairs at line 1, column 3"),
            ("{1:2}\n", 0, "Object keys must be strings at line 1, column 3"),
            ("\"\\q\"\n", 0, "Invalid escape at line 1, column 4"),
            ("x", 0, "Invalid numeric literal at EOF at line 1, column 1"),
        ] {
            let error = find_error(text.as_bytes()).expect(text);
            assert_eq!((error.valid_bytes, &*error.message), (valid_bytes, message), "{text}");
        }
        assert!(
            find_error(br#"{"a":[1,{"b":null}],"c":"\u00e9\"",  "d":{}} [] 1e3 "x""#).is_none()
        );
    }
}
