//! Reads the central directory of a zip archive, including zip64, after PKWARE's APPNOTE.TXT.
//!
//! The directory has the sizes and CRCs of all entries, so data descriptors need not be read.
//! Crate `zip` is not used because it depends on `getrandom`, which a pure crate may not.

use std::io;
use std::ops::Range;

use inspect_report::OpenError;

use super::{damaged, refuse};
use crate::Source;

pub(super) const STORED: u16 = 0;
pub(super) const DEFLATED: u16 = 8;

/// The fixed sizes of the records.
const END_BYTES: usize = 22;
const ZIP64_LOCATOR_BYTES: usize = 20;
const ZIP64_END_BYTES: u64 = 56;
const CENTRAL_HEADER_BYTES: usize = 46;
const LOCAL_HEADER_BYTES: u64 = 30;
/// The end record is followed by a comment of up to 64 KiB.
const TAIL_BYTES: u64 = (ZIP64_LOCATOR_BYTES + END_BYTES + 0xffff) as u64;
const ZIP64_EXTRA_ID: u64 = 1;

pub(super) struct Entry {
    pub(super) path: Vec<u8>,
    pub(super) is_encrypted: bool,
    pub(super) method: u16,
    pub(super) crc: u32,
    pub(super) size: u64,
    packed_size: u64,
    header_offset: u64,
}

impl Entry {
    /// The position of the entry's packed data, which is within the source.
    pub(super) fn data_range(&self, source: &mut dyn Source) -> io::Result<Range<u64>> {
        let header = read_bytes(source, self.header_offset, LOCAL_HEADER_BYTES)?;
        let name_and_extra = number(&header[26..28]) + number(&header[28..30]);
        let start = self.header_offset + LOCAL_HEADER_BYTES + name_and_extra;
        let end = start.saturating_add(self.packed_size);
        let is_valid = header.starts_with(b"PK\x03\x04") && end <= source.size();
        is_valid.then_some(start..end).ok_or_else(damaged)
    }
}

pub(super) fn read_directory(source: &mut dyn Source) -> io::Result<Vec<Entry>> {
    let size = source.size();
    let tail = read_bytes(source, size.saturating_sub(TAIL_BYTES), size.min(TAIL_BYTES))?;
    let at = tail.windows(END_BYTES).rposition(|end| end.starts_with(b"PK\x05\x06"));
    let (before, end) = tail.split_at(at.ok_or_else(damaged)?);
    let locator = before.last_chunk::<ZIP64_LOCATOR_BYTES>();
    let directory = match locator.filter(|it| it.starts_with(b"PK\x06\x07")) {
        Some(locator) => {
            let end = read_bytes(source, number(&locator[8..16]), ZIP64_END_BYTES)?;
            read_bytes(source, number(&end[48..56]), number(&end[40..48]))?
        }
        None => read_bytes(source, number(&end[16..20]), number(&end[12..16]))?,
    };
    let mut rest = directory.as_slice();
    let mut entries = Vec::new();
    // Entries that overlap could make the work quadratic in the size of the archive.
    let mut unclaimed_bytes = size;
    while !rest.is_empty() {
        let entry = parse_entry(&mut rest).ok_or_else(damaged)?;
        unclaimed_bytes = unclaimed_bytes.checked_sub(entry.packed_size).ok_or_else(damaged)?;
        entries.push(entry);
    }
    Ok(entries)
}

fn parse_entry(rest: &mut &[u8]) -> Option<Entry> {
    let header =
        rest.split_off(..CENTRAL_HEADER_BYTES).filter(|it| it.starts_with(b"PK\x01\x02"))?;
    let path = rest.split_off(..number(&header[28..30]) as usize)?;
    let extra = rest.split_off(..number(&header[30..32]) as usize)?;
    let _comment = rest.split_off(..number(&header[32..34]) as usize)?;
    // The zip64 field has the values, in this order, of the fields that are set to their maximum.
    let mut zip64 = find_zip64_field(extra).unwrap_or_default();
    let mut widen = |field: &[u8]| match field {
        [0xff, 0xff, 0xff, 0xff] => zip64.split_off(..8).map(number),
        _ => Some(number(field)),
    };
    Some(Entry {
        size: widen(&header[24..28])?,
        packed_size: widen(&header[20..24])?,
        header_offset: widen(&header[42..46])?,
        path: path.into(),
        is_encrypted: header[8] & 1 != 0,
        method: number(&header[10..12]) as u16,
        crc: number(&header[16..20]) as u32,
    })
}

fn find_zip64_field(mut extra: &[u8]) -> Option<&[u8]> {
    loop {
        let header = extra.split_off(..4)?;
        let data = extra.split_off(..number(&header[2..]) as usize)?;
        if number(&header[..2]) == ZIP64_EXTRA_ID {
            return Some(data);
        }
    }
}

/// A little-endian number of up to 8 bytes.
fn number(bytes: &[u8]) -> u64 {
    bytes.iter().rev().fold(0, |number, byte| number << 8 | u64::from(*byte))
}

fn read_bytes(source: &mut dyn Source, offset: u64, length: u64) -> io::Result<Vec<u8>> {
    if offset.saturating_add(length) > source.size() {
        return Err(damaged());
    }
    let mut bytes = vec![0; length as usize];
    source.read(offset, &mut bytes).map_err(|why| refuse(OpenError::Read(why)))?;
    Ok(bytes)
}
