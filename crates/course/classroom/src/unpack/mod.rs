//! Finds the results in a file: a text, HTML, a zip archive, a mail or a mailbox, nested in any way.
//!
//! Formats are recognised by content. A file that cannot be read yields one error under its own
//! path, and does not affect the files beside it.

mod html;
mod mail;
mod zip;

use primitives::text::utf16_units;

use crate::{DecodeError, Submission};

/// The largest zip archive, mail or mailbox, and the largest file in one.
pub const ARCHIVE_BYTES_MAX: usize = 64 << 20;
/// The most that is unpacked from one added file, over all levels.
pub const UNPACKED_BYTES_MAX: usize = 256 << 20;
/// The most files, mail parts and codes in one added file.
pub const ENTRIES_MAX: usize = 20_000;
/// Each archive, forwarded mail and multipart body is one level.
pub const DEPTH_MAX: usize = 16;
/// Only the end of a longer name is kept.
const NAME_CHARS_MAX: usize = 200;

/// The signatures of gzip, 7z, RAR, xz and zstd.
const UNSUPPORTED_ARCHIVES: [&[u8]; 5] =
    [b"\x1f\x8b", b"7z\xbc\xaf", b"Rar!\x1a", b"\xfd7zXZ", b"\x28\xb5\x2f\xfd"];

/// The path of a file, and a result in it or the reason why it has none.
pub(crate) type Entry = (String, Result<Submission, DecodeError>);

/// Reads one added file. The list is never empty.
pub(crate) fn read(name: &str, bytes: &[u8]) -> Vec<Entry> {
    let mut reader =
        Reader { bytes_left: UNPACKED_BYTES_MAX, entries_left: ENTRIES_MAX, is_cut_short: false };
    let mut entries = reader.read_file(name, bytes, 0);
    if reader.is_cut_short {
        entries.push((name.into(), Err(DecodeError::TooManyEntries)));
    }
    entries
}

/// The remaining budget of one added file.
struct Reader {
    bytes_left: usize,
    entries_left: usize,
    /// Something was skipped because `entries_left` had run out.
    is_cut_short: bool,
}

impl Reader {
    fn read_file(&mut self, path: &str, bytes: &[u8], depth: usize) -> Vec<Entry> {
        let entries = if bytes.len() > ARCHIVE_BYTES_MAX {
            Err(DecodeError::TooLarge)
        } else if zip::is_zip(bytes) {
            self.read_zip(path, bytes, depth)
        } else if UNSUPPORTED_ARCHIVES.iter().any(|signature| bytes.starts_with(signature)) {
            Err(DecodeError::UnsupportedArchive)
        } else if mail::is_mail(bytes) {
            Ok(self.read_mails(path, bytes, depth))
        } else {
            Ok(self.read_text(path, bytes))
        };
        match entries {
            Ok(entries) if entries.is_empty() && !self.is_cut_short => {
                failure(path, DecodeError::NotAResult)
            }
            Ok(entries) => entries,
            Err(error) => failure(path, error),
        }
    }

    /// Several codes in one text are numbered.
    fn read_text(&mut self, path: &str, text: &[u8]) -> Vec<Entry> {
        let decoded = utf16_units(text).map(|units| String::from_utf16_lossy(&units));
        let text = decoded.as_ref().map_or(text, String::as_bytes);

        let mut results = Submission::read_all(text);
        // A plain text can contain these characters too, so the better reading is taken.
        if text.iter().any(|byte| b"<&\\".contains(byte)) {
            let without_markup = Submission::read_all(&html::strip_markup(text));
            if without_markup.iter().flatten().count() >= results.iter().flatten().count() {
                results = without_markup;
            }
        }
        let is_single = results.len() == 1;
        let name = |number| if is_single { path.into() } else { format!("{path} #{number}") };
        // The file itself has been counted, which covers its first code.
        let numbered = (1..).zip(results).take_while(|(n, _)| *n == 1 || self.take_entry());
        numbered.map(|(number, result)| (name(number), result)).collect()
    }

    /// Counts one more file, part or code. Returns `false` if there are too many.
    fn take_entry(&mut self) -> bool {
        self.is_cut_short |= self.entries_left == 0;
        self.entries_left = self.entries_left.saturating_sub(1);
        !self.is_cut_short
    }

    fn take_bytes(&mut self, bytes: u64) -> Result<(), DecodeError> {
        if bytes > ARCHIVE_BYTES_MAX as u64 {
            return Err(DecodeError::TooLarge);
        }
        let left = self.bytes_left.checked_sub(bytes as usize);
        self.bytes_left = left.ok_or(DecodeError::TooMuchUnpacked)?;
        Ok(())
    }
}

fn failure(path: &str, error: DecodeError) -> Vec<Entry> {
    vec![(path.into(), Err(error))]
}

/// Control characters are replaced, because the page stores one path per line.
fn join_path(parent: &str, name: &str) -> String {
    let start = name.char_indices().rev().nth(NAME_CHARS_MAX - 1).map_or(0, |(at, _)| at);
    format!("{parent}/{}", name[start..].replace(char::is_control, "?"))
}
