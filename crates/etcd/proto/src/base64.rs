//! Base64. The stable API includes these functions of crate `golang`.

/// bcrypt's alphabet.
pub const BCRYPT: &[u8; 64] = golang::base64::BCRYPT;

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
    golang::base64::encode(alphabet, bytes)
}

/// `None` for a character outside the alphabet or an impossible length.
pub fn decode(alphabet: &[u8; 64], text: &str) -> Option<Vec<u8>> {
    golang::base64::decode(alphabet, text)
}
