//! Lists the entries of a zip archive that is too large to read into memory.

use std::cell::RefCell;
use std::io;
use std::ops::Range;

use rawzip::{CompressionMethod, ErrorKind, ReaderAt, ZipLocator};
use store_report::snapshot::OpenError;

use super::{damaged, refuse};
use crate::Source;

/// A header with the longest name, extra field and comment fits.
const BUFFER_BYTES: usize = 256 << 10;

pub(super) struct Entry {
    pub(super) path: Vec<u8>,
    pub(super) is_encrypted: bool,
    pub(super) method: CompressionMethod,
    pub(super) crc: u32,
    pub(super) size: u64,
    /// The position of its packed data, which is within the source.
    pub(super) data_range: Range<u64>,
}

/// The entries that have any content.
pub(super) fn read_directory(source: &mut dyn Source) -> io::Result<Vec<Entry>> {
    let size = source.size();
    let mut buffer = vec![0; BUFFER_BYTES];
    let located = ZipLocator::new().locate_in_reader(Reader(source.into()), &mut buffer, size);
    let archive = located.map_err(|(_, error)| to_io_error(error))?;

    let mut headers = archive.entries(&mut buffer);
    let mut entries = Vec::new();
    // Entries that overlap could make the work quadratic in the size of the archive.
    let mut unclaimed_bytes = size;
    while let Some(header) = headers.next_entry().map_err(to_io_error)? {
        if header.uncompressed_size_hint() == 0 {
            continue;
        }
        let entry = archive.get_entry(header.wayfinder()).map_err(to_io_error)?;
        let (start, end) = entry.compressed_data_range();
        let left = unclaimed_bytes.checked_sub(end - start).filter(|_| end <= size);
        unclaimed_bytes = left.ok_or_else(damaged)?;
        entries.push(Entry {
            path: header.file_path().as_bytes().into(),
            is_encrypted: header.flags().is_encrypted(),
            method: header.compression_method(),
            crc: header.crc32(),
            size: header.uncompressed_size_hint(),
            data_range: start..end,
        });
    }
    Ok(entries)
}

fn to_io_error(error: rawzip::Error) -> io::Error {
    match error.into_kind() {
        ErrorKind::IO(error) => error,
        _ => damaged(),
    }
}

struct Reader<'s>(RefCell<&'s mut dyn Source>);

impl ReaderAt for Reader<'_> {
    fn read_at(&self, buffer: &mut [u8], offset: u64) -> io::Result<usize> {
        let mut source = self.0.borrow_mut();
        let length = source.size().saturating_sub(offset).min(buffer.len() as u64) as usize;
        if length > 0 {
            source
                .read(offset, &mut buffer[..length])
                .map_err(|why| refuse(OpenError::Read(why)))?;
        }
        Ok(length)
    }
}
