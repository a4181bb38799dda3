//! Finds the database in a gzip, tar or zip archive, or in nested ones, and unpacks it into memory.
//!
//! A file is recognised by its content, so WALs, checksum files and the `._` files of macOS are
//! skipped. Every stream is read to its end, which verifies its CRC: a member's database has no
//! checksum of its own.
//!
//! A declared size can get an archive refused early, but the limit does not rely on it. The bytes
//! that are read at each level of nesting are counted.

mod streams;
mod zip;

use std::cell::{Cell, RefCell};
use std::io::{self, Read};

use flate2::CrcReader;
use flate2::bufread::DeflateDecoder;
use rawzip::CompressionMethod;
use store_report::snapshot::{Name, OpenError};

use crate::header::{PROBE_BYTES, archive_format, has_bolt_magic, identify_format};
use crate::{MemoryFile, Source};
use streams::{GzipMembers, Limited, read_range};

/// The deepest nesting that is unpacked, such as a `.db.gz` in a `.tar.gz` in a `.zip`.
const DEPTH_MAX: usize = 4;
/// The offset of the second meta page with the usual page size.
const SECOND_META: usize = 4096;
/// The limit for the headers of one tar entry, which crate `tar` keeps in memory.
const TAR_HEADERS_BYTES_MAX: u64 = 4 << 20;
/// Only the end of a longer path is kept.
const PATH_BYTES_MAX: usize = 200;

/// Carries an [`OpenError`] through the decoders. Any other I/O error means a damaged archive.
#[derive(Debug)]
struct Refusal(OpenError);

impl std::fmt::Display for Refusal {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("the archive was refused")
    }
}

impl std::error::Error for Refusal {}

fn refuse(error: OpenError) -> io::Error {
    io::Error::other(Refusal(error))
}

fn damaged() -> io::Error {
    io::ErrorKind::InvalidData.into()
}

fn too_large(limit_bytes: u64) -> io::Error {
    refuse(OpenError::ArchiveTooLarge { limit_bytes })
}

/// The database in `source`, or `None` if that is not a gzip, tar or zip archive.
pub(crate) fn unpack(
    source: &mut dyn Source,
    limit_bytes: u64,
) -> Result<Option<MemoryFile>, OpenError> {
    let size = source.size();
    let mut start = vec![0; size.min(PROBE_BYTES) as usize];
    source.read(0, &mut start).map_err(OpenError::Read)?;
    let Some(format @ ("gzip" | "tar" | "zip")) = archive_format(&start) else { return Ok(None) };
    let search = Search {
        limit_bytes,
        remaining_bytes: std::array::from_fn(|_| Cell::new(limit_bytes)),
        database: RefCell::new(None),
        has_sqlite: Cell::new(false),
    };
    let searched = match format {
        _ if size > limit_bytes => Err(too_large(limit_bytes)),
        "zip" => search.visit_zip(source, 0),
        _ => search.visit_file(&mut read_range(source, 0..size), None, 0).map(drop),
    };
    searched.map_err(|error| match error.downcast() {
        Ok(Refusal(error)) => error,
        Err(_) => OpenError::DamagedArchive(format.into()),
    })?;
    match search.database.into_inner() {
        Some((_, file)) => Ok(Some(file)),
        None if search.has_sqlite.get() => Err(OpenError::Sqlite),
        None => Err(OpenError::NoDatabase),
    }
}

struct Search {
    limit_bytes: u64,
    /// The bytes that may still be read at each level of nesting.
    remaining_bytes: [Cell<u64>; DEPTH_MAX + 1],
    /// The database that has been found, with its path.
    database: RefCell<Option<(Name, MemoryFile)>>,
    has_sqlite: Cell<bool>,
}

impl Search {
    /// Reads one file to its end and returns its size. `path` is `None` outside of a tar or zip
    /// archive, where the file is the only candidate.
    fn visit_file(
        &self,
        file: &mut dyn Read,
        path: Option<&[u8]>,
        depth: usize,
    ) -> io::Result<u64> {
        let remaining_bytes = &self.remaining_bytes[depth];
        let before = remaining_bytes.get();
        let mut file = Limited { stream: file, remaining_bytes, limit_bytes: self.limit_bytes };
        let mut start = Vec::new();
        file.by_ref().take(SECOND_META as u64 + PROBE_BYTES).read_to_end(&mut start)?;
        let mut file = start.as_slice().chain(file);
        match archive_format(&start).filter(|_| depth < DEPTH_MAX) {
            Some("gzip") => {
                self.visit_file(&mut GzipMembers::new(&mut file), path, depth + 1)?;
            }
            Some("tar") => self.visit_tar(&mut file, depth)?,
            Some("zip") => self.visit_zip(&mut self.load(&mut file)?, depth)?,
            _ if path.is_none_or(|path| is_database(path, &start)) => {
                let path = path.unwrap_or_default();
                let name = Name(path[path.len().saturating_sub(PATH_BYTES_MAX)..].into());
                if let Some((first, _)) = self.database.take() {
                    let names = [first.to_string(), name.to_string()];
                    return Err(refuse(OpenError::SeveralDatabases(names)));
                }
                self.database.replace(Some((name, self.load(&mut file)?)));
            }
            _ if identify_format(&start) == OpenError::Sqlite => self.has_sqlite.set(true),
            _ => {}
        }
        io::copy(&mut file, &mut io::sink())?;
        Ok(before - remaining_bytes.get())
    }

    fn load(&self, file: &mut dyn Read) -> io::Result<MemoryFile> {
        MemoryFile::load(file, self.limit_bytes)?.ok_or_else(|| too_large(self.limit_bytes))
    }

    fn check_declared_size(&self, bytes: u64, depth: usize) -> io::Result<()> {
        if bytes > self.remaining_bytes[depth].get() {
            return Err(too_large(self.limit_bytes));
        }
        Ok(())
    }

    fn visit_tar(&self, stream: &mut dyn Read, depth: usize) -> io::Result<()> {
        let remaining_bytes = &Cell::new(TAR_HEADERS_BYTES_MAX);
        let limit_bytes = self.limit_bytes;
        let mut archive = tar::Archive::new(Limited { stream, remaining_bytes, limit_bytes });
        for entry in archive.entries()? {
            let mut entry = entry?;
            let size = entry.size();
            self.check_declared_size(size, depth + 1)?;
            remaining_bytes.set(size.saturating_add(TAR_HEADERS_BYTES_MAX));
            let path = entry.path_bytes().into_owned();
            // Directories and links have no content.
            if size > 0 && self.visit_file(&mut entry, Some(&path), depth + 1)? != size {
                return Err(damaged());
            }
            remaining_bytes.set(TAR_HEADERS_BYTES_MAX);
        }
        Ok(())
    }

    fn visit_zip(&self, source: &mut dyn Source, depth: usize) -> io::Result<()> {
        let entries = zip::read_directory(source)?;
        let total = entries.iter().fold(0_u64, |total, entry| total.saturating_add(entry.size));
        self.check_declared_size(total, depth + 1)?;
        for entry in entries {
            if entry.is_encrypted {
                return Err(refuse(OpenError::EncryptedArchive));
            }
            let packed = read_range(source, entry.data_range);
            let content: Box<dyn Read + '_> = match entry.method {
                CompressionMethod::STORE => Box::new(packed),
                CompressionMethod::DEFLATE => Box::new(DeflateDecoder::new(packed)),
                method => return Err(refuse(OpenError::ZipMethod(method.as_u16()))),
            };
            // One more byte reveals a false size without unpacking the rest.
            let mut content = CrcReader::new(content.take(entry.size.saturating_add(1)));
            let size = self.visit_file(&mut content, Some(&entry.path), depth + 1)?;
            if size != entry.size || content.crc().sum() != entry.crc {
                return Err(damaged());
            }
        }
        Ok(())
    }
}

/// Whether a file in an archive is a database. In a data directory, only `member/snap/db` counts:
/// etcd can leave received snapshots and temporary copies beside it.
fn is_database(path: &[u8], start: &[u8]) -> bool {
    let mut parts = path.rsplit(|byte| b"/\\".contains(byte));
    match [parts.next(), parts.next(), parts.next()] {
        [Some(name), Some(b"snap"), Some(b"member")] => name == b"db",
        _ => has_bolt_magic(start) || start.get(SECOND_META..).is_some_and(has_bolt_magic),
    }
}
