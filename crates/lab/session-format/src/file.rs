//! Session files: a version line, the session's lines and a checksum line. The page stores the same
//! text in the browser.

use bytes::Bytes;
use primitives::Micros;

use crate::read::{UploadLookup, read};
use crate::write::write;
use crate::{DecodeOutcome, DecodeProblem, Limit, Session, TIME_MAX_US, VERSION, checksum};

const MAGIC: &str = "etcd-lab session ";
const CHECKSUM: &str = "checksum\t";

/// The size of the largest file that is read.
pub const BYTES_MAX: usize = 256 << 20;

/// What to do with the contents of uploaded files, which can hold secrets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UploadPolicy {
    /// Also leaves out the editors' texts that may hold them.
    Omit,
    Include,
    /// Large contents are replaced by keys. The caller stores them elsewhere.
    Reference,
}

pub struct EncodedFile {
    pub text: String,
    /// With [`UploadPolicy::Reference`], the contents that the text refers to, by key.
    pub referenced: Vec<(String, Bytes)>,
}

pub fn encode(session: &Session, uploads: UploadPolicy) -> EncodedFile {
    let shared = (uploads == UploadPolicy::Omit).then(|| session.without_uploads());
    let writer = write(shared.as_ref().unwrap_or(session), uploads);
    let sum = checksum(writer.text.as_bytes());
    let text = format!("{MAGIC}{VERSION}\n{}{CHECKSUM}{sum:08x}\n", writer.text);
    EncodedFile { text, referenced: writer.referenced }
}

fn strip_magic(text: &str) -> Option<&str> {
    text.trim_start_matches(['\u{feff}', ' ', '\r', '\n']).strip_prefix(MAGIC)
}

/// Whether the text starts like a session file.
pub fn is_session_file(text: &str) -> bool {
    strip_magic(text).is_some()
}

pub fn decode(text: &str) -> DecodeOutcome {
    decode_with(text, TIME_MAX_US, &|_| None)
}

/// Reads a session that the page stored itself. Its tab may have been open for longer than a shared
/// session may last. `lookup` returns the referenced contents.
pub fn decode_stored(text: &str, lookup: &dyn Fn(&str) -> Option<Bytes>) -> DecodeOutcome {
    decode_with(text, Micros::MAX / 4, lookup)
}

fn decode_with(text: &str, time_max_us: Micros, lookup: UploadLookup) -> DecodeOutcome {
    let Some(text) = strip_magic(text) else { return DecodeProblem::Unrecognised.into() };
    if text.len() > BYTES_MAX {
        return DecodeProblem::TooLarge(Limit::Bytes).into();
    }
    // Fields escape their own carriage returns, so these come from a change of line ends.
    let text = text.replace('\r', "");
    let Some((version, text)) = text.split_once('\n') else {
        return DecodeProblem::Truncated.into();
    };
    match version.parse::<u32>() {
        Ok(1) => {}
        Ok(2..) => return DecodeProblem::Newer.into(),
        _ => return DecodeProblem::Altered.into(),
    }
    let (lines, last) = text.split_at(text.trim_end().rfind('\n').map_or(0, |at| at + 1));
    match last.trim_end().strip_prefix(CHECKSUM).filter(|sum| sum.len() >= 8) {
        Some(sum) => {
            let is_intact = u32::from_str_radix(sum, 16) == Ok(checksum(lines.as_bytes()));
            read(lines, (!is_intact).then_some(DecodeProblem::Altered), time_max_us, lookup)
        }
        None => read(text, Some(DecodeProblem::Truncated), time_max_us, lookup),
    }
}

/// The total size of the uploads that a stored text only refers to.
pub fn referenced_bytes(text: &str) -> u64 {
    let keys = text
        .lines()
        .filter_map(|line| line.strip_prefix("upload\t")?.split('\t').nth(1)?.strip_prefix('@'));
    keys.filter_map(|key| key.split('-').nth(2)?.parse::<u64>().ok()).sum()
}
