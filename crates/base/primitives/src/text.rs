//! Decodes the text files that users bring, as editors save them.
//!
//! The standard library does the decoding. `encoding_rs` cannot be linked without its tables for
//! other encodings, which add 124 KB to a compressed module.

use std::fmt;

/// A file in an encoding that cannot be recognised reliably, such as Windows-1252.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Misencoded {
    /// The line of the first invalid character, from 1.
    pub line: u32,
    /// The text with U+FFFD in place of each invalid character.
    pub text: String,
}

impl Misencoded {
    pub const REASON: &str = "this line is not valid UTF-8; save the file with the encoding UTF-8";
}

impl fmt::Display for Misencoded {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.line, Misencoded::REASON)
    }
}

/// Reads UTF-8, or UTF-16 with a byte order mark, and returns the text as [`normalise`] does.
///
/// # Errors
/// The bytes are neither. UTF-16 without its mark can be valid UTF-8, so a zero byte at the start is
/// refused too.
pub fn decode(bytes: &[u8]) -> Result<String, Misencoded> {
    let (text, is_valid) = match utf16_units(bytes) {
        Some(units) => {
            let is_valid = bytes.len().is_multiple_of(2) && String::from_utf16(&units).is_ok();
            (String::from_utf16_lossy(&units).into(), is_valid)
        }
        None => (String::from_utf8_lossy(bytes), str::from_utf8(bytes).is_ok()),
    };
    let text = normalise(&text);
    if is_valid && !text.bytes().take(2).any(|byte| byte == 0) {
        return Ok(text);
    }

    let valid = text.split([char::REPLACEMENT_CHARACTER, '\0']).next().unwrap_or_default();
    Err(Misencoded { line: valid.matches('\n').count() as u32 + 1, text })
}

/// The code units after a UTF-16 byte order mark, which Windows PowerShell writes by default.
pub fn utf16_units(bytes: &[u8]) -> Option<Vec<u16>> {
    let (unit, rest): (fn([u8; 2]) -> u16, _) = match bytes {
        [0xff, 0xfe, rest @ ..] => (u16::from_le_bytes, rest),
        [0xfe, 0xff, rest @ ..] => (u16::from_be_bytes, rest),
        _ => return None,
    };
    Some(rest.as_chunks().0.iter().map(|pair| unit(*pair)).collect())
}

/// Removes the byte order mark and converts line ends to LF. A lone CR is a line end only in a text
/// without any LF.
pub fn normalise(text: &str) -> String {
    let text = text.trim_start_matches('\u{feff}');
    let line_end = if text.contains('\n') { "\r\n" } else { "\r" };
    // Converting a file to CRLF twice leaves two CRs.
    text.replace("\r\r\n", "\n").replace(line_end, "\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_way_of_saving_a_text_gives_the_same_text() {
        for text in ["a ü\n\n键 😀\n", "# 键\nb", ""] {
            for end in ["\n", "\r\n", "\r", "\r\r\n"] {
                let saved = text.replace('\n', end);
                let marked = format!("\u{feff}{saved}");
                let utf16 = |bytes: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(bytes);
                for bytes in [
                    saved.into_bytes(),
                    marked.clone().into_bytes(),
                    utf16(u16::to_le_bytes).collect(),
                    utf16(u16::to_be_bytes).collect(),
                ] {
                    assert_eq!(decode(&bytes).as_deref(), Ok(text), "{bytes:?}");
                }
            }
        }
    }

    #[test]
    fn another_encoding_is_refused_with_its_line() {
        for (bytes, line) in [
            (&b"a\r\nb\r\n\xfc"[..], 3),
            (b"\xff\xfea\0\n\0b", 2),
            (b"\xff\xfe\0\0a\0\0\0", 1),
            (b"a\0\n\0", 1),
        ] {
            assert_eq!(decode(bytes).map_err(|error| error.line), Err(line));
        }
    }
}
