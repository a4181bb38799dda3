//! Identifies a file: finds its meta page, verifies a snapshot's checksum, or names the format of a
//! file that is not a database.

use bolt::raw::{BRANCH_FLAG, LEAF_FLAG, Meta, Page};
use sha2::{Digest, Sha256};
use store_report::snapshot::{Checksum, OpenError, Problem};

use crate::reader::{Reader, SLICE_BYTES, Source};

pub(crate) const CHECKSUM_BYTES: u64 = 32;
/// etcd takes a file to have a checksum if it is that much longer than a multiple of this.
const SECTOR_BYTES: u64 = 512;
/// Enough for a meta page's content, and for the signature of every format below.
pub(crate) const PROBE_BYTES: u64 = 512;
/// The number of pages whose headers are searched for the page size when both meta pages are lost.
const PROBED_PAGES: u64 = 64;

/// The offset and signature of formats in which backups are often kept.
const ARCHIVES: [(usize, &[u8], &str); 8] = [
    (0, b"\x1f\x8b", "gzip"),
    (0, b"PK\x03\x04", "zip"),
    (0, b"PK\x05\x06", "zip"),
    (0, b"7z\xbc\xaf\x27\x1c", "7z"),
    (0, b"\x28\xb5\x2f\xfd", "zstd"),
    (0, b"\xfd7zXZ\0", "xz"),
    (0, b"BZh", "bzip2"),
    (257, b"ustar", "tar"),
];

/// The page sizes that bbolt looks for.
fn page_sizes() -> impl Iterator<Item = u64> {
    (0..=14).map(|shift| 1024 << shift)
}

/// Returns the page size, and the current meta page unless both are damaged.
pub(crate) fn find_meta<S: Source>(
    reader: &mut Reader<S>,
    problems: &mut Vec<Problem>,
) -> Result<(u64, Option<Meta>), OpenError> {
    let mut meta_at = |offset| {
        let meta = Meta::read(reader.read(offset, PROBE_BYTES)?).ok();
        let is_plausible = |meta: &Meta| {
            let size = u64::from(meta.page_size_bytes);
            page_sizes().any(|it| it == size)
                && (offset == 0 || offset == size)
                && meta.high_water.checked_mul(size).is_some()
        };
        Ok::<_, OpenError>(meta.filter(is_plausible))
    };
    let first = meta_at(0)?;
    let mut second = None;
    for size in page_sizes() {
        if second.is_none() && first.is_none_or(|it| u64::from(it.page_size_bytes) == size) {
            second = meta_at(size)?;
        }
    }
    let meta = match (first, second) {
        (Some(first), Some(second)) if second.txid > first.txid => second,
        (Some(first), Some(_)) => first,
        (Some(meta), None) | (None, Some(meta)) => {
            problems.push(Problem::MetaPage { page: first.is_some().into() });
            meta
        }
        (None, None) => {
            problems.push(Problem::BothMetaPages);
            return Ok((guess_page_size(reader)?, None));
        }
    };
    let page_bytes = u64::from(meta.page_size_bytes);
    if reader.size < 3 * page_bytes {
        return Err(OpenError::TooShort);
    }
    Ok((page_bytes, Some(meta)))
}

/// Every page starts with its own id, which reveals the page size.
fn guess_page_size<S: Source>(reader: &mut Reader<S>) -> Result<u64, OpenError> {
    let failure = identify_format(reader.read(0, PROBE_BYTES)?);
    if !matches!(failure, OpenError::Unknown | OpenError::Zeros | OpenError::Text) {
        return Err(failure);
    }
    for size in page_sizes() {
        for id in 2..PROBED_PAGES.min(reader.size / size) {
            let page = Page::new(id, reader.read(id * size, PROBE_BYTES)?);
            if page.is_ok_and(|page| matches!(page.flags, LEAF_FLAG | BRANCH_FLAG)) {
                return Ok(size);
            }
        }
    }
    Err(failure)
}

/// The name of the archive format that a file starts with.
pub(crate) fn archive_format(start: &[u8]) -> Option<&'static str> {
    let has = |at: usize, bytes: &[u8]| start.get(at..).is_some_and(|it| it.starts_with(bytes));
    let archive = ARCHIVES.iter().find(|(at, signature, _)| has(*at, signature));
    archive.map(|(.., name)| *name)
}

/// Whether a page has the magic number of a meta page.
pub(crate) fn has_bolt_magic(page: &[u8]) -> bool {
    page.get(16..20) == Some(b"\xed\xda\x0c\xed")
}

/// Names the format of a file without a valid meta page, from its first bytes.
pub(crate) fn identify_format(start: &[u8]) -> OpenError {
    let has = |at: usize, bytes: &[u8]| start.get(at..).is_some_and(|it| it.starts_with(bytes));
    if let Some(name) = archive_format(start) {
        return OpenError::Archive(name.to_string());
    }
    // The probe may end within a character.
    let is_text = std::str::from_utf8(start).err().is_none_or(|it| it.error_len().is_none())
        && start.iter().all(|byte| !byte.is_ascii_control() || byte.is_ascii_whitespace());
    // A `snappb.Snapshot` is a checksum in field 1, followed by field 2.
    let after_checksum = start.iter().skip(1).take(5).position(|byte| *byte < 0x80);
    match start {
        [] => OpenError::Empty,
        // A WAL starts with the length of a record of type `crcType`.
        [_, 0, 0, 0, 0, 0, 0, _, 0x08, 0x04, 0x10, ..] => OpenError::Wal,
        [0x08, ..] if after_checksum.is_some_and(|at| has(at + 2, b"\x12")) => {
            OpenError::RaftSnapshot
        }
        _ if has_bolt_magic(start) && start.len() < PROBE_BYTES as usize => OpenError::TooShort,
        _ if has(0, b"SQLite format 3\0") => OpenError::Sqlite,
        _ if is_text => OpenError::Text,
        _ if start.iter().all(|byte| *byte == 0) => OpenError::Zeros,
        _ => OpenError::Unknown,
    }
}

/// Checks the length of the file and, for a snapshot, its SHA-256.
pub(crate) fn verify_file<S: Source>(
    reader: &mut Reader<S>,
    database_bytes: u64,
    problems: &mut Vec<Problem>,
) -> Result<Checksum, OpenError> {
    let file_bytes = reader.size;
    if file_bytes < database_bytes {
        problems.insert(0, Problem::Truncated { expected_bytes: database_bytes, file_bytes });
        return Ok(Checksum::Absent);
    }
    match file_bytes % SECTOR_BYTES {
        0 => return Ok(Checksum::Absent),
        CHECKSUM_BYTES => {}
        _ => {
            problems.push(Problem::TrailingBytes { bytes: file_bytes - database_bytes });
            return Ok(Checksum::Absent);
        }
    }
    let end = file_bytes - CHECKSUM_BYTES;
    let mut hash = Sha256::new();
    reader.total_bytes += end;
    for offset in (0..end).step_by(SLICE_BYTES as usize) {
        let length = SLICE_BYTES.min(end - offset);
        hash.update(reader.read(offset, length)?);
        reader.advance_progress(length);
    }
    if hash.finalize()[..] == *reader.read(end, CHECKSUM_BYTES)? {
        return Ok(Checksum::Valid);
    }
    problems.push(Problem::ChecksumMismatch);
    Ok(Checksum::Mismatch)
}
