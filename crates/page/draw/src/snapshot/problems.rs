//! The sentences that explain why a file cannot be opened, or how it is damaged.

use store_report::snapshot::{OpenError, PageFault, Problem};

use crate::registry::format_count;
use crate::wording::format_bytes;
use primitives::{Language, plural, texts};

pub fn describe_failure(failure: &OpenError, language: &Language) -> String {
    let text = texts(match failure {
        OpenError::Empty => "The file is empty. The backup or the copy probably failed.",
        OpenError::Archive(_) => {
            "This is a {0} archive, not a database. Unpack it and open the file inside."
        }
        OpenError::DamagedArchive(_) => {
            "The {0} archive is truncated or damaged. Copy it again, or unpack what is left and open that."
        }
        OpenError::EncryptedArchive => {
            "The zip archive is encrypted. Unpack it with its password and open the database inside."
        }
        OpenError::ZipMethod(_) => {
            "The zip archive uses compression method {0}, and only Deflate is supported. Unpack it and open the database inside."
        }
        OpenError::ArchiveTooLarge { .. } => {
            "The archive is too large: the limit is {0} unpacked. Unpack it and open the database, which may have any size."
        }
        OpenError::StreamTooLarge { .. } => {
            "The input is too large: the limit for a pipe is {0}. Save the database to a file, which may have any size."
        }
        OpenError::NoDatabase => {
            "The archive contains no etcd database. It needs a snapshot or a member's member/snap/db."
        }
        OpenError::SeveralDatabases(_) => {
            "The archive contains several databases, including {0} and {1}. Unpack it and open one of them."
        }
        OpenError::Sqlite => {
            "This is a SQLite database, not an etcd database. k3s uses SQLite by default. Open it with sqlite3."
        }
        OpenError::Text => {
            "This is a text file, not an etcd database. Open a snapshot or a member's member/snap/db."
        }
        OpenError::Wal => {
            "This is a write-ahead log (WAL), not a database. Open member/snap/db from the same data directory."
        }
        OpenError::RaftSnapshot => {
            "This is a Raft snapshot of the v2 store, not a database. Open the file db in the same directory."
        }
        OpenError::Zeros => {
            "The file starts with zeros and has no database pages. It was probably allocated but never written."
        }
        OpenError::TooShort => {
            "The file is truncated: it starts like a database but ends before its first data page."
        }
        OpenError::OtherProgram => {
            "This is a bbolt database, but not etcd's: it has no bucket named key."
        }
        OpenError::Unknown => {
            "This is not an etcd database: it has no bbolt pages. If it is encrypted, decrypt it first."
        }
        OpenError::Read(_) => "The file could not be read: {0}.",
    });
    match failure {
        OpenError::Archive(detail)
        | OpenError::DamagedArchive(detail)
        | OpenError::Read(detail) => language.fill(text, &[detail]),
        OpenError::ZipMethod(method) => language.fill(text, &[method]),
        OpenError::ArchiveTooLarge { limit_bytes } | OpenError::StreamTooLarge { limit_bytes } => {
            language.fill(text, &[&format_bytes(*limit_bytes)])
        }
        OpenError::SeveralDatabases([first, second]) => language.fill(text, &[first, second]),
        _ => language.fill(text, &[]),
    }
}

pub fn describe_problem(problem: Problem, language: &Language) -> String {
    match problem {
        Problem::Truncated { expected_bytes, file_bytes } => language.fill(
            "The file is truncated: {0} of the database's {1} are missing.",
            &[&format_bytes(expected_bytes - file_bytes), &format_bytes(expected_bytes)],
        ),
        Problem::ChecksumMismatch => language.fill(
            "The SHA-256 checksum does not match: the snapshot has changed since it was saved.",
            &[],
        ),
        Problem::TrailingBytes { bytes: length } => language.fill(
            "The {0} after the last page are not a complete checksum: the file was truncated or appended to.",
            &[&format_bytes(length)],
        ),
        Problem::MetaPage { page } => language.fill(
            "Meta page {0} is damaged. The other meta page was used, which may lack the last transaction.",
            &[&page],
        ),
        Problem::BothMetaPages => {
            language.fill("Both meta pages are damaged, so the root of the database is unknown.", &[])
        }
        Problem::Page { page, fault } => {
            let text = texts(match fault {
                PageFault::OutOfRange => "A reference points to page {0}, which is out of range.",
                PageFault::Header => "Page {0} is damaged: its header is invalid.",
                PageFault::Elements => "Page {0} is damaged: its entries are out of bounds or out of order.",
                PageFault::Repeated => "Page {0} is referenced more than once: the tree has a cycle or overlapping pages.",
                PageFault::Freelist => "The freelist is damaged: it disagrees with the tree about page {0}.",
            });
            language.fill(text, &[&page])
        }
        Problem::MorePages { pages } => language.fill(
            plural(pages, "{0} more page is damaged.", "{0} more pages are damaged."),
            &[&format_count(pages)],
        ),
        Problem::InvalidEntries { entries } => language.fill(
            plural(entries, "{0} revision is damaged and was skipped.", "{0} revisions are damaged and were skipped."),
            &[&format_count(entries)],
        ),
        Problem::Recovered { revisions } => language.fill(
            plural(
                revisions,
                "{0} revision was recovered from an unreachable page. It may be outdated or deleted.",
                "{0} revisions were recovered from unreachable pages. They may include outdated values and deleted keys.",
            ),
            &[&format_count(revisions)],
        ),
    }
}
