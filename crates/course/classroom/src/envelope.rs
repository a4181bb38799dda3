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

/// Base32 writes a group of five bytes as eight characters. Whole groups leave no unused bits.
const GROUP_BYTES: usize = 5;
const GROUP_CHARS: usize = 8;
const CHECKSUM_BYTES: usize = 4;

pub(crate) fn encode(version: u8, value: &impl Serialize) -> String {
    // Serialising plain data into a vector cannot fail.
    wrap(version, postcard::to_allocvec(value).unwrap_or_default())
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

/// The number of characters that the header at the start of a [`normalise_code`] text announces,
/// itself included. `None` if it is damaged.
pub(crate) fn announced_chars(text: &str) -> Option<usize> {
    read_header(text).ok().map(|(_, groups)| (1 + groups) * GROUP_CHARS)
}

fn read_groups(text: &str, from: usize, count: usize) -> Result<Vec<u8>, DecodeError> {
    let text = text.get(from * GROUP_CHARS..(from + count) * GROUP_CHARS);
    let text = text.ok_or(DecodeError::Truncated)?;
    BASE32_NOPAD.decode(text.as_bytes()).map_err(|_| DecodeError::Altered)
}

/// The version, and the number of groups that follow.
fn read_header(text: &str) -> Result<(u8, usize), DecodeError> {
    match read_groups(text, 0, 1)?[..] {
        [version @ 1..=u8::MAX, high, low, c0, c1]
            if [c0, c1] == (crc32c(&[version, high, low]) as u16).to_be_bytes() =>
        {
            Ok((version, u16::from_be_bytes([high, low]).into()))
        }
        _ => Err(DecodeError::Altered),
    }
}

/// Reads the envelope at the start of a [`normalise_code`] text, and ignores the rest. Later
/// versions, up to `version_max`, append an `A` to the `T` of version 1.
pub(crate) fn decode<T: DeserializeOwned, A: DeserializeOwned>(
    text: &str,
    version_max: u8,
) -> Result<(T, Option<A>), DecodeError> {
    let (version, groups) = read_header(text)?;
    if version > version_max {
        return Err(DecodeError::NewerVersion);
    }

    let bytes = read_groups(text, 1, groups)?;
    match bytes.split_last_chunk::<CHECKSUM_BYTES>() {
        Some((body, checksum)) if crc32c(body).to_be_bytes() == *checksum => {
            let (value, rest) =
                postcard::take_from_bytes(body).map_err(|_| DecodeError::Altered)?;
            let addition = (version > 1).then(|| postcard::from_bytes(rest)).transpose();
            Ok((value, addition.map_err(|_| DecodeError::Altered)?))
        }
        _ => Err(DecodeError::Altered),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_newer_version_is_not_reported_as_damage() {
        let read = |version| decode::<u8, u8>(&wrap(version, vec![7, 8]), 2);
        assert_eq!([read(1), read(2)], [Ok((7, None)), Ok((7, Some(8)))]);
        assert_eq!(read(3), Err(DecodeError::NewerVersion));
    }
}
