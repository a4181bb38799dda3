//! Links that carry lessons: their files, deflated, in the fragment of a URL.
//!
//! The fragment is `l=` and the envelope of a [link to a moment](crate::link). Each file is its
//! path, a tab, its length in bytes, a line feed and its content. `docs/demonstrations.md` describes
//! the format.

use crate::link::{DICTIONARY, build_fragment, deflate, inflate, read_fragment};
use crate::{DecodeProblem, Limit};

const VERSION: u8 = 1;
const PREFIX: &str = "l=";

/// The most characters of a fragment.
pub const CHARS_MAX: usize = 32_000;
/// The most bytes of all files with their paths.
pub const BYTES_MAX: usize = 256 << 10;

/// Follows the sessions' dictionary. Changing a single byte of it breaks every existing link.
const LESSON_DICTIONARY: &[u8] = include_bytes!("dictionary-lessons-1.txt");

/// A path and its content.
pub type File = (String, Vec<u8>);

fn dictionary() -> Vec<u8> {
    [DICTIONARY, LESSON_DICTIONARY].concat()
}

/// The fragment without `#`, or `None` if the files do not fit into a link.
pub fn encode(files: &[File]) -> Option<String> {
    let mut text = Vec::new();
    for (path, content) in files {
        if path.contains('\n') || text.len() + content.len() > BYTES_MAX {
            return None;
        }
        text.extend(format!("{path}\t{}\n", content.len()).bytes());
        text.extend(content);
    }

    encode_text(PREFIX, &text)
}

/// The envelope, which a link to a class has too.
pub(crate) fn encode_text(prefix: &str, text: &[u8]) -> Option<String> {
    let fragment = build_fragment(prefix, VERSION, deflate(&dictionary(), text));
    (text.len() <= BYTES_MAX && fragment.len() <= CHARS_MAX).then_some(fragment)
}

pub(crate) fn decode_text(prefix: &str, link: &str) -> Result<Vec<u8>, DecodeProblem> {
    let (data, damage) = read_fragment(prefix, link)?;
    if data.len() / 3 * 4 > CHARS_MAX {
        return Err(DecodeProblem::TooLarge(Limit::Bytes));
    }
    let (text, problem) = inflate(&dictionary(), &data, BYTES_MAX);
    damage.or(problem).map_or(Ok(text), Err)
}

/// Reads a link or its fragment, with the same tolerance as [`crate::link::decode`].
///
/// # Errors
/// The link is not complete and intact, or exceeds a limit. A part of a lesson is of no use.
pub fn decode(link: &str) -> Result<Vec<File>, DecodeProblem> {
    let text = decode_text(PREFIX, link)?;

    let mut files = Vec::new();
    let mut rest = &text[..];
    while !rest.is_empty() {
        files.push(take_file(&mut rest).ok_or(DecodeProblem::Altered)?);
    }
    Ok(files)
}

fn take_file(rest: &mut &[u8]) -> Option<File> {
    let end = rest.iter().position(|byte| *byte == b'\n')?;
    let (path, length) = std::str::from_utf8(&rest[..end]).ok()?.rsplit_once('\t')?;
    let (content, after) = rest[end + 1..].split_at_checked(length.parse().ok()?)?;
    let file = (path.into(), content.into());
    *rest = after;
    Some(file)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn decode_bytes(version: u8, text: &[u8]) -> Result<Vec<File>, DecodeProblem> {
        decode(&build_fragment(PREFIX, version, deflate(&dictionary(), text)))
    }

    #[test]
    fn the_dictionary_never_changes() {
        assert_eq!(crate::checksum(LESSON_DICTIONARY), 0x198cc807);
    }

    #[test]
    fn a_link_that_no_page_would_write_is_refused_with_its_cause() {
        let too_large = Err(DecodeProblem::TooLarge(Limit::Bytes));
        assert_eq!(decode_bytes(VERSION, &vec![0; BYTES_MAX + 1]), too_large);
        let noise = (0..CHARS_MAX as u32)
            .map(|at| (crate::checksum(at.to_string().repeat(3).as_bytes()) >> 13) as u8);
        assert_eq!(decode_bytes(VERSION, &Vec::from_iter(noise)), too_large);
        assert_eq!(decode_bytes(VERSION + 1, b""), Err(DecodeProblem::Newer));
        assert_eq!(decode_bytes(VERSION, b"a\t9\nshort"), Err(DecodeProblem::Altered));
    }
}
