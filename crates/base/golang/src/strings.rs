//! Go's strings, which hold any bytes, as Rust strings. The shell's variables and words use the same
//! encoding.

/// Encodes bytes losslessly as a string; [`decode_lossless`] is the inverse. Each invalid UTF-8
/// byte maps to a character at the end of the last private use plane.
pub fn encode_lossless(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        for c in chunk.valid().chars() {
            if is_byte_escape(c) {
                // This character would decode as a raw byte, so escape its own bytes.
                text.extend(c.encode_utf8(&mut [0; 4]).bytes().map(escape_byte))
            } else {
                text.push(c)
            }
        }
        text.extend(chunk.invalid().iter().copied().map(escape_byte));
    }
    text
}

/// Decodes a string produced by [`encode_lossless`].
pub fn decode_lossless(text: &str) -> Vec<u8> {
    if !text.contains(is_byte_escape) {
        return text.into();
    }
    let mut bytes = Vec::with_capacity(text.len());
    for c in text.chars() {
        if is_byte_escape(c) {
            bytes.push(u32::from(c) as u8)
        } else {
            bytes.extend(c.encode_utf8(&mut [0; 4]).as_bytes())
        }
    }
    bytes
}

fn is_byte_escape(c: char) -> bool {
    u32::from(c) >= 0x10_ff80
}

fn escape_byte(byte: u8) -> char {
    char::from_u32(0x10_ff00 + u32::from(byte)).unwrap_or(char::REPLACEMENT_CHARACTER)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_bytes_survive_as_text() {
        let all: Vec<u8> = (0..=255).collect();
        let private = "a\u{10ff80}\u{10ffff}\u{10ff7f}é";
        for bytes in [&all[..], b"plain", b"\xff\xc3\xa9\xc3", private.as_bytes()] {
            assert_eq!(decode_lossless(&encode_lossless(bytes)), bytes);
        }
        assert_eq!(encode_lossless("é".as_bytes()), "é");
    }
}
