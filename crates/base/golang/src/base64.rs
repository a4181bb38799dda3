//! The encodings of Go's `encoding/base64`, which ignores excess bits in the last character.

use base64::Engine;
use base64::alphabet::{self, Alphabet};
use base64::engine::general_purpose::{GeneralPurpose, NO_PAD, PAD};

/// The alphabet of RFC 4648.
pub const STANDARD: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

/// Go's `StdEncoding`.
static PADDED: Encoding =
    Encoding(GeneralPurpose::new(&alphabet::STANDARD, PAD.with_decode_allow_trailing_bits(true)));
/// Go's `RawStdEncoding`.
pub static RAW_STANDARD: Encoding = Encoding::unpadded(&alphabet::STANDARD);
/// Go's `RawURLEncoding`, as in JSON Web Tokens.
pub static RAW_URL: Encoding = Encoding::unpadded(&alphabet::URL_SAFE);
/// The encoding of bcrypt's salts and hashes.
pub static BCRYPT: Encoding = Encoding::unpadded(&alphabet::BCRYPT);

/// An alphabet, with or without padding.
pub struct Encoding(GeneralPurpose);

impl Encoding {
    const fn unpadded(alphabet: &Alphabet) -> Encoding {
        Encoding(GeneralPurpose::new(alphabet, NO_PAD.with_decode_allow_trailing_bits(true)))
    }

    pub fn encode(&self, bytes: &[u8]) -> String {
        self.0.encode(bytes)
    }

    /// `None` for a character outside the alphabet, wrong padding or an impossible length.
    pub fn decode(&self, text: &str) -> Option<Vec<u8>> {
        self.0.decode(text).ok()
    }
}

/// Encodes with the standard alphabet and `=` padding.
pub fn encode_padded(bytes: &[u8]) -> String {
    PADDED.encode(bytes)
}

/// `None` unless `text` is padded base64.
pub fn decode_padded(text: &str) -> Option<Vec<u8>> {
    PADDED.decode(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rfc_4648s_examples_hold_both_ways() {
        for (bytes, text) in [
            ("", ""),
            ("f", "Zg=="),
            ("fo", "Zm8="),
            ("foo", "Zm9v"),
            ("foob", "Zm9vYg=="),
            ("fooba", "Zm9vYmE="),
            ("foobar", "Zm9vYmFy"),
        ] {
            assert_eq!(encode_padded(bytes.as_bytes()), text);
            assert_eq!(decode_padded(text).as_deref(), Some(bytes.as_bytes()));
        }
    }

    #[test]
    fn invalid_base64_is_rejected() {
        for text in ["Zg", "Zg=", "Z===", "====", "Zg=a", "Z-8=", "Zm9vé"] {
            assert_eq!(decode_padded(text), None, "{text}");
        }
    }

    #[test]
    fn excess_bits_are_ignored() {
        assert_eq!(decode_padded("Zh=="), Some(b"f".into()));
        assert_eq!(RAW_URL.decode("Zh"), Some(b"f".into()));
    }

    proptest::proptest! {
        #[test]
        fn arbitrary_bytes_round_trip(bytes: Vec<u8>, text: String) {
            assert_eq!(decode_padded(&encode_padded(&bytes)), Some(bytes.clone()));
            assert_eq!(BCRYPT.decode(&BCRYPT.encode(&bytes)), Some(bytes));
            let _ = decode_padded(&text);
        }
    }
}
