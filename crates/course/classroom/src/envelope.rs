//! The envelope of all three formats: a header, a postcard body and a checksum, in base32.
//!
//! Base32 has only letters and digits and ignores case, so a reader can drop every other character
//! that mail and chat programs add. The header has the same layout in every version and its own
//! checksum, so that damage is not mistaken for a newer version.

use crc32c::crc32c;
use data_encoding::BASE32_NOPAD;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::DecodeError;

const VERSION: u8 = 1;
/// Base32 writes a group of five bytes as eight characters. Whole groups leave no unused bits.
const GROUP_BYTES: usize = 5;
const GROUP_CHARS: usize = 8;
const CHECKSUM_BYTES: usize = 4;

pub(crate) fn encode(value: &impl Serialize) -> String {
    // Serialising plain data into a vector cannot fail.
    wrap(VERSION, postcard::to_allocvec(value).unwrap_or_default())
}

fn wrap(version: u8, mut body: Vec<u8>) -> String {
    let groups = (body.len() + CHECKSUM_BYTES).div_ceil(GROUP_BYTES);
    body.resize(groups * GROUP_BYTES - CHECKSUM_BYTES, 0);
    let mut bytes = vec![version];
    bytes.extend((groups as u16).to_be_bytes());
    bytes.extend((crc32c(&bytes) as u16).to_be_bytes());
    bytes.extend(&body);
    bytes.extend(crc32c(&body).to_be_bytes());
    BASE32_NOPAD.encode(&bytes)
}

/// The ASCII letters and digits of a text, in upper case. This also reads UTF-16.
pub(crate) fn normalise_code(text: &[u8]) -> String {
    let kept = text.iter().filter(|byte| byte.is_ascii_alphanumeric());
    kept.map(|byte| char::from(byte.to_ascii_uppercase())).collect()
}

/// Reads the envelope at the start of a [`normalise_code`] text, and ignores the rest.
pub(crate) fn decode<T: DeserializeOwned>(text: &str) -> Result<T, DecodeError> {
    let groups = |from: usize, count: usize| {
        let text = text.get(from * GROUP_CHARS..(from + count) * GROUP_CHARS);
        let text = text.ok_or(DecodeError::Truncated)?;
        BASE32_NOPAD.decode(text.as_bytes()).map_err(|_| DecodeError::Altered)
    };
    let [version, high, low, c0, c1] = groups(0, 1)?[..] else { return Err(DecodeError::Altered) };
    if version == 0 || [c0, c1] != (crc32c(&[version, high, low]) as u16).to_be_bytes() {
        return Err(DecodeError::Altered);
    }
    if version > VERSION {
        return Err(DecodeError::NewerVersion);
    }
    let bytes = groups(1, u16::from_be_bytes([high, low]).into())?;
    match bytes.split_last_chunk::<CHECKSUM_BYTES>() {
        Some((body, checksum)) if crc32c(body).to_be_bytes() == *checksum => {
            postcard::from_bytes(body).map_err(|_| DecodeError::Altered)
        }
        _ => Err(DecodeError::Altered),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_newer_version_is_not_reported_as_damage() {
        assert_eq!(decode::<u8>(&wrap(VERSION, vec![7])), Ok(7));
        assert_eq!(decode::<u8>(&wrap(VERSION + 1, vec![7])), Err(DecodeError::NewerVersion));
    }
}
