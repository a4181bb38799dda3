//! Base64. The stable API includes these functions of crate `golang`.

use golang::base64::RAW_STANDARD;

/// bcrypt's alphabet.
pub const BCRYPT: &[u8; 64] = b"./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

/// The alphabet of RFC 4648.
pub const STANDARD: &[u8; 64] = golang::base64::STANDARD;

/// Encodes with the standard alphabet and `=` padding.
pub fn encode_padded(bytes: &[u8]) -> String {
    golang::base64::encode_padded(bytes)
}

/// `None` unless `text` is padded base64. Excess bits in the last character are ignored, as in Go.
pub fn decode_padded(text: &str) -> Option<Vec<u8>> {
    golang::base64::decode_padded(text)
}

/// Without padding.
pub fn encode(alphabet: &[u8; 64], bytes: &[u8]) -> String {
    translate(&RAW_STANDARD.encode(bytes), STANDARD, alphabet).expect("it is standard base64")
}

/// `None` for a character outside the alphabet or an impossible length.
pub fn decode(alphabet: &[u8; 64], text: &str) -> Option<Vec<u8>> {
    RAW_STANDARD.decode(&translate(text, alphabet, STANDARD)?)
}

/// A caller's alphabet may hold any bytes, whereas the library accepts only some.
fn translate(text: &str, from: &[u8; 64], to: &[u8; 64]) -> Option<String> {
    text.bytes().map(|byte| Some(char::from(to[from.iter().position(|it| *it == byte)?]))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_given_alphabet_is_used() {
        assert_eq!(encode(BCRYPT, b"foob"), "Xk7tWe");
        assert_eq!(decode(BCRYPT, "Xk7tWe"), Some(b"foob".into()));
        assert_eq!(decode(BCRYPT, "Xk7+"), None);
    }
}
