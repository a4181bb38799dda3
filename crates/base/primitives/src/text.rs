//! Decodes the text files and file names that users bring, as editors and archivers save them.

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

/// Reads UTF-8 or UTF-16, and returns the text as [`normalise`] does.
///
/// # Errors
/// The bytes are neither.
pub fn decode(bytes: &[u8]) -> Result<String, Misencoded> {
    let from_utf16 = |unit: fn([u8; 2]) -> u16| {
        // A lone surrogate marks a last byte that has no partner.
        let units = bytes.chunks(2).map(|pair| pair.try_into().map_or(0xdc00, unit));
        let chars = char::decode_utf16(units);
        let is_valid = chars.clone().all(|it| it.is_ok());
        (chars.map(|it| it.unwrap_or(char::REPLACEMENT_CHARACTER)).collect(), is_valid)
    };
    // Windows PowerShell writes UTF-16 by default. Without a byte order mark, its ASCII shows it.
    let (text, is_valid): (String, bool) = match bytes {
        [0xff, 0xfe, 0, 0, ..] => (char::REPLACEMENT_CHARACTER.into(), false),
        [0xff, 0xfe, ..] | [1..=0x7f, 0, 1..=0xff, _, ..] => from_utf16(u16::from_le_bytes),
        [0xfe, 0xff, ..] | [0, 1..=0x7f, _, 1..=0xff, ..] => from_utf16(u16::from_be_bytes),
        _ => (String::from_utf8_lossy(bytes).into(), str::from_utf8(bytes).is_ok()),
    };
    let text = normalise(&text);
    if is_valid {
        return Ok(text);
    }
    let valid = text.split(char::REPLACEMENT_CHARACTER).next().unwrap_or_default();
    Err(Misencoded { line: valid.matches('\n').count() as u32 + 1, text })
}

/// Removes the byte order mark and converts line ends to LF. A lone CR is a line end only in a text
/// without any LF.
pub fn normalise(text: &str) -> String {
    let text = text.trim_start_matches('\u{feff}');
    let line_end = if text.contains('\n') { "\r\n" } else { "\r" };
    // Converting a file to CRLF twice leaves two CRs.
    text.replace("\r\r\n", "\n").replace(line_end, "\n")
}

/// The path of a zip entry, with `/` as the separator. A name that is not UTF-8 is in code page 437,
/// as PKWARE's APPNOTE says in appendix D. The UTF-8 flag cannot decide, because macOS omits it.
pub fn decode_zip_path(bytes: &[u8]) -> String {
    const UPPER_HALF: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐\
        └┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u{a0}";
    let decode = |byte: &u8| match byte.checked_sub(0x80) {
        Some(at) => UPPER_HALF.chars().nth(at.into()).unwrap_or_default(),
        None => char::from(*byte),
    };
    let path =
        str::from_utf8(bytes).map_or_else(|_| bytes.iter().map(decode).collect(), String::from);
    path.replace('\\', "/")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_way_of_saving_a_text_gives_the_same_text() {
        for text in ["a ü\n\n键 😀\n", "# 键\nb", ""] {
            for end in ["\n", "\r\n", "\r", "\r\r\n"] {
                for mark in ["", "\u{feff}"] {
                    let saved = format!("{mark}{}", text.replace('\n', end));
                    let utf16 = |bytes: fn(u16) -> [u8; 2]| saved.encode_utf16().flat_map(bytes);
                    for bytes in [
                        saved.clone().into_bytes(),
                        utf16(u16::to_le_bytes).collect(),
                        utf16(u16::to_be_bytes).collect(),
                    ] {
                        assert_eq!(decode(&bytes).as_deref(), Ok(text), "{bytes:?}");
                    }
                }
            }
        }
    }

    #[test]
    fn another_encoding_is_refused_with_its_line() {
        for (bytes, line) in
            [(&b"a\r\nb\r\n\xfc"[..], 3), (b"\xff\xfea\0\n\0b", 2), (b"\xff\xfe\0\0a\0\0\0", 1)]
        {
            assert_eq!(decode(bytes).map_err(|error| error.line), Err(line));
        }
    }

    #[test]
    fn zip_paths_are_utf8_or_code_page_437() {
        assert_eq!(decode_zip_path(b"B\x81ro\\Ma\xe1\xff"), "Büro/Maß\u{a0}");
        assert_eq!(decode_zip_path("Büro/键".as_bytes()), "Büro/键");
    }
}
