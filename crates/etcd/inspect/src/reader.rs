//! Reads ranges of the file through one buffer, merging neighbouring reads, and reports progress.

use store_report::snapshot::OpenError;

use crate::MemoryFile;

/// The most that is read ahead. A read costs a browser about as much as copying [`GAP_BYTES`].
pub(crate) const SLICE_BYTES: u64 = 4 << 20;
/// The largest gap between two wanted ranges that is read rather than skipped.
const GAP_BYTES: u64 = 256 << 10;
/// The share of the progress that unpacking an archive accounts for.
pub(crate) const UNPACKING_PERCENT: u8 = 70;

/// A file with random access.
pub trait Source {
    fn size(&self) -> u64;

    /// Fills `buffer` from `offset`. The range is always within the file.
    ///
    /// # Errors
    /// The cause, for the user.
    fn read(&mut self, offset: u64, buffer: &mut [u8]) -> Result<(), String>;

    /// Called while the file is opened, whenever the percentage increases.
    fn report_progress(&mut self, _percent: u8) {}
}

impl Source for &[u8] {
    fn size(&self) -> u64 {
        self.len() as u64
    }

    fn read(&mut self, offset: u64, buffer: &mut [u8]) -> Result<(), String> {
        buffer.copy_from_slice(&self[offset as usize..][..buffer.len()]);
        Ok(())
    }
}

pub(crate) struct Reader<S> {
    source: S,
    /// The database, if the source is an archive.
    unpacked: Option<MemoryFile>,
    pub(crate) size: u64,
    buffer: Vec<u8>,
    /// The range of the file that is at the start of the buffer.
    cached: std::ops::Range<u64>,
    /// The bytes to process in all, and so far.
    pub(crate) total_bytes: u64,
    done_bytes: u64,
    percent: u8,
}

impl<S: Source> Reader<S> {
    pub(crate) fn new(source: S, unpacked: Option<MemoryFile>) -> Reader<S> {
        let size = unpacked.as_ref().map_or(source.size(), MemoryFile::size);
        Reader {
            source,
            unpacked,
            size,
            buffer: Vec::new(),
            cached: 0..0,
            total_bytes: size,
            done_bytes: 0,
            percent: 0,
        }
    }

    /// The bytes of a range, cut off at the end of the file.
    pub(crate) fn read(&mut self, offset: u64, length: u64) -> Result<&[u8], OpenError> {
        self.read_ahead(offset, length, std::iter::empty())
    }

    /// Like [`Reader::read`]. `upcoming` are the offsets and lengths of the next reads, ascending.
    pub(crate) fn read_ahead(
        &mut self,
        offset: u64,
        length: u64,
        upcoming: impl Iterator<Item = (u64, u64)>,
    ) -> Result<&[u8], OpenError> {
        let end = (offset + length).min(self.size);
        let offset = offset.min(self.size);
        if offset < self.cached.start || end > self.cached.end {
            let mut until = end;
            for (next, length) in upcoming {
                if next > until + GAP_BYTES || next + length > offset + SLICE_BYTES {
                    break;
                }
                until = until.max(next + length).min(self.size);
            }
            let wanted = (until - offset) as usize;
            self.buffer.resize(self.buffer.len().max(wanted), 0);
            self.cached = 0..0;
            let source: &mut dyn Source = match &mut self.unpacked {
                Some(unpacked) => unpacked,
                None => &mut self.source,
            };
            source.read(offset, &mut self.buffer[..wanted]).map_err(OpenError::Read)?;
            self.cached = offset..until;
        }
        Ok(&self.buffer[(offset - self.cached.start) as usize..][..(end - offset) as usize])
    }

    /// Counts bytes as processed.
    pub(crate) fn advance_progress(&mut self, bytes: u64) {
        self.done_bytes += bytes;
        let start = if self.unpacked.is_some() { UNPACKING_PERCENT.into() } else { 0 };
        let percent = start + self.done_bytes * (100 - start) / self.total_bytes.max(1);
        let percent = percent.min(99) as u8;
        if percent > self.percent {
            self.percent = percent;
            self.source.report_progress(percent);
        }
    }
}
