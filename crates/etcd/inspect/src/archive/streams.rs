//! The readers from which the layers of an archive are built.

use std::cell::Cell;
use std::io::{self, BufRead, BufReader, Read};
use std::ops::Range;

use flate2::bufread::GzDecoder;
use store_report::snapshot::OpenError;

use super::{refuse, too_large};
use crate::Source;
use crate::reader::{SLICE_BYTES, UNPACKING_PERCENT};

/// Reads a range, which must be within the source, and reports its position as progress.
pub(super) fn read_range(source: &mut dyn Source, range: Range<u64>) -> impl BufRead {
    let capacity = (range.end - range.start).min(SLICE_BYTES) as usize;
    BufReader::with_capacity(capacity, SourceRange { source, range })
}

struct SourceRange<'a> {
    source: &'a mut dyn Source,
    range: Range<u64>,
}

impl Read for SourceRange<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let start = self.range.start;
        let length = (self.range.end - start).min(buffer.len() as u64) as usize;
        if length == 0 {
            return Ok(0);
        }
        let result = self.source.read(start, &mut buffer[..length]);
        result.map_err(|why| refuse(OpenError::Read(why)))?;
        self.range.start += length as u64;
        let [before, after] = [start, self.range.start]
            .map(|offset| offset * u64::from(UNPACKING_PERCENT) / self.source.size());
        if after > before {
            self.source.report_progress(after as u8);
        }
        Ok(length)
    }
}

/// Fails once more than `remaining_bytes` have been read.
pub(super) struct Limited<'a> {
    pub(super) stream: &'a mut dyn Read,
    pub(super) remaining_bytes: &'a Cell<u64>,
    /// The limit that the error states.
    pub(super) limit_bytes: u64,
}

impl Read for Limited<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.stream.read(buffer)?;
        let remaining = self.remaining_bytes.get().checked_sub(length as u64);
        self.remaining_bytes.set(remaining.ok_or_else(|| too_large(self.limit_bytes))?);
        Ok(length)
    }
}

/// The content of all members of a gzip file. Like `gzip`, and unlike flate2's `MultiGzDecoder`, it
/// ignores padding after the last member, which BSD tar writes to a pipe.
pub(super) struct GzipMembers<'a>(Option<GzDecoder<BufReader<&'a mut dyn Read>>>);

impl<'a> GzipMembers<'a> {
    pub(super) fn new(stream: &'a mut dyn Read) -> GzipMembers<'a> {
        GzipMembers(Some(GzDecoder::new(BufReader::new(stream))))
    }
}

impl Read for GzipMembers<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while let Some(member) = &mut self.0 {
            let length = member.read(buffer)?;
            if length > 0 || buffer.is_empty() {
                return Ok(length);
            }
            let has_next = member.get_mut().fill_buf()?.starts_with(b"\x1f");
            self.0 = self.0.take().filter(|_| has_next).map(|it| GzDecoder::new(it.into_inner()));
        }
        Ok(0)
    }
}
