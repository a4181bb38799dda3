//! A file in memory, for content that can be read only once: a pipe, or a database in an archive.

use std::io::{self, Read};

use bolt::raw::Meta;
use store_report::snapshot::OpenError;

use crate::Source;

/// The content is kept in chunks, because a growing vector would briefly need three times its size.
const CHUNK_BYTES: usize = 1 << 20;
static ZEROS: [u8; 4096] = [0; 4096];

/// The content of a stream, with random access.
pub struct MemoryFile {
    /// `None` for a chunk of zeros, such as the preallocated end of a member's file.
    chunks: Vec<Option<Vec<u8>>>,
    size: u64,
}

impl MemoryFile {
    /// Reads a stream to its end. `None` if it is longer than `limit_bytes`, or starts with the meta
    /// page of a database that is.
    pub(crate) fn load(stream: &mut dyn Read, limit_bytes: u64) -> io::Result<Option<MemoryFile>> {
        let mut file = MemoryFile { chunks: Vec::new(), size: 0 };
        loop {
            let mut chunk = Vec::with_capacity(CHUNK_BYTES);
            let length = stream.take(CHUNK_BYTES as u64).read_to_end(&mut chunk)?;
            let meta = Meta::read(&chunk).ok().filter(|_| file.size == 0);
            let declared_bytes =
                meta.map_or(0, |it| it.high_water.saturating_mul(it.page_size_bytes.into()));
            file.size += length as u64;
            if file.size.max(declared_bytes) > limit_bytes {
                return Ok(None);
            }
            let has_data = chunk.chunks(ZEROS.len()).any(|part| *part != ZEROS[..part.len()]);
            file.chunks.push(has_data.then_some(chunk));
            if length < CHUNK_BYTES {
                return Ok(Some(file));
            }
        }
    }

    /// Reads a stream to its end.
    ///
    /// # Errors
    /// The stream fails, or is longer than `limit_bytes`.
    pub fn from_stream(stream: &mut dyn Read, limit_bytes: u64) -> Result<MemoryFile, OpenError> {
        let file = MemoryFile::load(stream, limit_bytes);
        file.map_err(|error| OpenError::Read(error.to_string()))?
            .ok_or(OpenError::StreamTooLarge { limit_bytes })
    }
}

impl Source for MemoryFile {
    fn size(&self) -> u64 {
        self.size
    }

    fn read(&mut self, mut offset: u64, mut buffer: &mut [u8]) -> Result<(), String> {
        while !buffer.is_empty() {
            let start = (offset % CHUNK_BYTES as u64) as usize;
            let (part, rest) = buffer.split_at_mut(buffer.len().min(CHUNK_BYTES - start));
            match &self.chunks[(offset / CHUNK_BYTES as u64) as usize] {
                Some(chunk) => part.copy_from_slice(&chunk[start..][..part.len()]),
                None => part.fill(0),
            }
            offset += part.len() as u64;
            buffer = rest;
        }
        Ok(())
    }
}
