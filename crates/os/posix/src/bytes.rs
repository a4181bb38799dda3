//! Byte strings for words, arguments and paths, which need not be UTF-8.
//!
//! Unlike in C, a NUL does not terminate them.

use std::borrow::{Borrow, Cow};
use std::fmt;
use std::ops::Deref;

/// A word of a command, a name or a path.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ByteString(Vec<u8>);

impl ByteString {
    /// Converts to text, replacing invalid UTF-8 with the replacement character.
    pub fn text(&self) -> Cow<'_, str> {
        String::from_utf8_lossy(&self.0)
    }

    pub fn into_text(self) -> String {
        String::from_utf8(self.0)
            .unwrap_or_else(|error| String::from_utf8_lossy(error.as_bytes()).into_owned())
    }
}

impl Deref for ByteString {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        &self.0
    }
}

impl AsRef<[u8]> for ByteString {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

impl Borrow<[u8]> for ByteString {
    fn borrow(&self) -> &[u8] {
        &self.0
    }
}

impl From<String> for ByteString {
    fn from(text: String) -> Self {
        ByteString(text.into_bytes())
    }
}

impl From<&str> for ByteString {
    fn from(text: &str) -> Self {
        ByteString(text.into())
    }
}

impl From<&[u8]> for ByteString {
    fn from(bytes: &[u8]) -> Self {
        ByteString(bytes.into())
    }
}

impl From<Vec<u8>> for ByteString {
    fn from(bytes: Vec<u8>) -> Self {
        ByteString(bytes)
    }
}

impl PartialEq<str> for ByteString {
    fn eq(&self, text: &str) -> bool {
        self.0 == text.as_bytes()
    }
}

impl PartialEq<&str> for ByteString {
    fn eq(&self, text: &&str) -> bool {
        self.0 == text.as_bytes()
    }
}

/// For messages.
impl fmt::Display for ByteString {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.text())
    }
}

impl fmt::Debug for ByteString {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&*self.text(), f)
    }
}

/// Encodes bytes losslessly as a string; [`uncarry`] is the inverse. Each invalid UTF-8 byte maps
/// to a character at the end of the last private use plane. Shell variables and words use this
/// encoding.
pub fn carry(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        for c in chunk.valid().chars() {
            match is_carrier(c) {
                // This character would decode as a raw byte, so escape its own bytes.
                true => text.extend(c.encode_utf8(&mut [0; 4]).bytes().map(carrier)),
                false => text.push(c),
            }
        }
        text.extend(chunk.invalid().iter().copied().map(carrier));
    }
    text
}

/// Decodes a string produced by [`carry`].
pub fn uncarry(text: &str) -> Vec<u8> {
    if !text.contains(is_carrier) {
        return text.into();
    }
    let mut bytes = Vec::with_capacity(text.len());
    for c in text.chars() {
        match is_carrier(c) {
            true => bytes.push(u32::from(c) as u8),
            false => bytes.extend(c.encode_utf8(&mut [0; 4]).as_bytes()),
        }
    }
    bytes
}

fn is_carrier(c: char) -> bool {
    u32::from(c) >= 0x10_ff80
}

fn carrier(byte: u8) -> char {
    char::from_u32(0x10_ff00 + u32::from(byte)).unwrap_or(char::REPLACEMENT_CHARACTER)
}

/// Words as text.
pub fn texts(words: &[ByteString]) -> Vec<String> {
    words.iter().map(|word| word.text().into_owned()).collect()
}

/// Joins words with spaces.
pub fn joined(words: &[ByteString]) -> String {
    words.iter().map(ByteString::text).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_bytes_survive_as_text() {
        let all: Vec<u8> = (0..=255).collect();
        let private = "a\u{10ff80}\u{10ffff}\u{10ff7f}é";
        for bytes in [&all[..], b"plain", b"\xff\xc3\xa9\xc3", private.as_bytes()] {
            assert_eq!(uncarry(&carry(bytes)), bytes);
        }
        assert_eq!(carry("é".as_bytes()), "é");
    }
}
