//! Links to a moment: a session's lines, deflated, in the fragment of a URL.
//!
//! The fragment is `s=`, a header and the data in base64url, and [`TRAILER`]. The header has the
//! same layout in every version and its own check byte, so that damage is not mistaken for a newer
//! version. A link never holds anything of an upload.

use miniz_oxide::deflate::core::{
    CompressorOxide, TDEFLFlush, compress_to_output, create_comp_flags_from_zip_params,
};
use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::{DecompressorOxide, decompress, inflate_flags};
use percent_encoding::percent_decode;

use crate::file::UploadPolicy;
use crate::read::read;
use crate::write::write;
use crate::{
    DecodeOutcome, DecodeProblem, Limit, Session, TIME_MAX_US, VERSION, base64url, checksum,
};

/// Chat programs cut or refuse URLs that are longer than this.
pub const SAFE_LENGTH: usize = 1_900;

const PREFIX: &str = "s=";
/// Distinguishes a link that lost its end from one that lost characters in the middle. It also keeps
/// the link from ending in `-` or `_`, which chat programs take for punctuation.
const TRAILER: &str = "End";
const HEADER_CHARS: usize = 12;
/// The limit on the decompressed size.
const TEXT_BYTES_MAX: usize = 4 << 20;

/// The preset dictionary of version 1: scene scripts, manifests and common commands. Changing a
/// single byte of it breaks every existing link.
pub(crate) const DICTIONARY: &[u8] = include_bytes!("dictionary-1.bin");

/// The fragment for a session, without `#`.
pub fn encode(session: &Session) -> String {
    encode_stored(&session.without_uploads())
}

/// A fragment that stays in this browser, and so keeps the editors' texts.
pub fn encode_stored(session: &Session) -> String {
    let text = write(session, UploadPolicy::Omit).text;
    build_fragment(PREFIX, VERSION, deflate(DICTIONARY, text.as_bytes()))
}

pub(crate) fn deflate(dictionary: &[u8], text: &[u8]) -> Vec<u8> {
    let mut compressor =
        Box::new(CompressorOxide::new(create_comp_flags_from_zip_params(10, 0, 0)));
    // miniz_oxide has no preset dictionaries. Compressing one and dropping the output has the same
    // effect, because the flush ends at a byte boundary.
    compress_to_output(&mut compressor, dictionary, TDEFLFlush::Sync, |_| true);
    let mut data = Vec::new();
    compress_to_output(&mut compressor, text, TDEFLFlush::Finish, |bytes| {
        data.extend_from_slice(bytes);
        true
    });
    data
}

/// A valid but longer fragment, for a caller that has not loaded the compressor's code.
pub fn encode_uncompressed(session: &Session) -> String {
    let mut data = Vec::new();
    let text = write(&session.without_uploads(), UploadPolicy::Omit).text;
    for block in text.as_bytes().chunks(usize::from(u16::MAX)) {
        let length = block.len() as u16;
        data.push(0);
        data.extend_from_slice(&length.to_le_bytes());
        data.extend_from_slice(&(!length).to_le_bytes());
        data.extend_from_slice(block);
    }
    data.extend_from_slice(&[1, 0, 0, 0xff, 0xff]);
    build_fragment(PREFIX, VERSION, data)
}

pub(crate) fn build_fragment(prefix: &str, version: u8, mut data: Vec<u8>) -> String {
    // Whole groups of three bytes leave no unused bits in the last character.
    data.resize(data.len().next_multiple_of(3), 0);
    let mut bytes = vec![version];
    bytes.extend_from_slice(&((data.len() / 3) as u32).to_be_bytes()[1..]);
    bytes.extend_from_slice(&checksum(&data).to_be_bytes());
    bytes.push(checksum(&bytes) as u8);
    bytes.append(&mut data);
    format!("{prefix}{}{TRAILER}", base64url::encode(&bytes))
}

/// Whether a URL's fragment, with its `#`, is meant to hold a session.
pub fn is_session_fragment(hash: &str) -> bool {
    ["#s=", "#s%3D", "#s%3d", "#s%25"].iter().any(|start| hash.starts_with(start))
}

/// Reads a link or its fragment. Line breaks, quoting marks, percent-encoding and any text after
/// the link are ignored.
pub fn decode(link: &str) -> DecodeOutcome {
    let (data, damage) = match read_fragment(PREFIX, link) {
        Ok(found) => found,
        Err(problem) => return problem.into(),
    };
    let (text, problem) = inflate(DICTIONARY, &data, TEXT_BYTES_MAX);
    read(&String::from_utf8_lossy(&text), damage.or(problem), TIME_MAX_US, &|_| None)
}

/// The data of a version 1 fragment. If the link is cut off, its beginning comes with that problem.
pub(crate) fn read_fragment(
    prefix: &str,
    link: &str,
) -> Result<(Vec<u8>, Option<DecodeProblem>), DecodeProblem> {
    // Link scanners in mail systems encode a URL that may already be encoded.
    let link: Vec<u8> = percent_decode(link.as_bytes()).collect();
    let mut link: Vec<u8> = percent_decode(&link).collect();
    link.retain(|byte| byte.is_ascii_graphic() && *byte != b'>' && *byte != b'\\');
    let start = link.windows(3).position(|it| it[0] == b'#' && &it[1..] == prefix.as_bytes());
    let start = start.map_or(0, |at| at + 1);
    let Some(text) = link[start..].strip_prefix(prefix.as_bytes()) else {
        return Err(DecodeProblem::Unrecognised);
    };
    let is_digit = |byte: &&u8| byte.is_ascii_alphanumeric() || b"-_".contains(byte);
    let (text, rest) = text.split_at(text.iter().take_while(is_digit).count());
    let is_short = match rest.split(|byte| *byte == b'&').next().unwrap_or_default() {
        rest if [text, rest].iter().any(|it| it.ends_with(TRAILER.as_bytes())) => {
            DecodeProblem::Altered
        }
        _ => DecodeProblem::Truncated,
    };
    let Some((header, text)) = text.split_at_checked(HEADER_CHARS) else { return Err(is_short) };
    let header = base64url::decode(header).unwrap_or_default();
    let [version, l0, l1, l2, s0, s1, s2, s3, check] = header[..] else {
        return Err(DecodeProblem::Altered);
    };
    match version {
        _ if check != checksum(&header[..8]) as u8 => return Err(DecodeProblem::Altered),
        0 => return Err(DecodeProblem::Altered),
        1 => {}
        _ => return Err(DecodeProblem::Newer),
    }
    let length = u32::from_be_bytes([0, l0, l1, l2]) as usize * 4;
    let data = base64url::decode(&text[..length.min(text.len() / 4 * 4)]).unwrap_or_default();
    let damage = match text.get(length..length + TRAILER.len()) {
        None => Some(is_short),
        Some(end)
            if end == TRAILER.as_bytes() && checksum(&data).to_be_bytes() == [s0, s1, s2, s3] =>
        {
            None
        }
        Some(_) => Some(DecodeProblem::Altered),
    };
    // One wrong bit can change everything after it, and the checksum does not show where it is.
    if damage == Some(DecodeProblem::Altered) {
        return Err(DecodeProblem::Altered);
    }
    Ok((data, damage))
}

/// Returns as much of the text as the data holds.
pub(crate) fn inflate(
    dictionary: &[u8],
    data: &[u8],
    bytes_max: usize,
) -> (Vec<u8>, Option<DecodeProblem>) {
    let mut text = dictionary.to_vec();
    // Deflate expands by a factor of at most 1,032.
    text.resize(dictionary.len() + bytes_max.min(data.len().saturating_mul(1_032) + 1), 0);
    let flags = inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF;
    let mut decompressor = Box::<DecompressorOxide>::default();
    let (status, _, length) =
        decompress(&mut decompressor, data, &mut text, dictionary.len(), flags);
    let text = text[dictionary.len()..][..length].to_vec();
    match status {
        TINFLStatus::Done => (text, None),
        TINFLStatus::HasMoreOutput => (Vec::new(), Some(DecodeProblem::TooLarge(Limit::Bytes))),
        _ => (text, Some(DecodeProblem::Altered)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_dictionary_never_changes() {
        assert_eq!((DICTIONARY.len(), checksum(DICTIONARY)), (27_667, 0x5b1de8f5));
    }

    #[test]
    fn a_newer_version_is_not_reported_as_damage() {
        assert_eq!(
            decode(&build_fragment(PREFIX, VERSION + 1, vec![7; 40])),
            DecodeProblem::Newer.into()
        );
    }
}
