//! Buffered reading from a descriptor.

use crate::io::Fd;

/// Buffered reading of lines.
pub struct Reader {
    fd: Fd,
    buffer: Vec<u8>,
    start: usize,
}

const CHUNK_BYTES: usize = 1 << 14;
/// Maximum number of bytes that one process reads into memory.
const ALL_BYTES_MAX: usize = 64 << 20;

impl Reader {
    pub fn new(fd: Fd) -> Reader {
        Reader { fd, buffer: Vec::new(), start: 0 }
    }

    /// Some bytes; empty at end of file.
    pub async fn some(&mut self) -> Vec<u8> {
        if self.start < self.buffer.len() {
            let rest = self.buffer.split_off(self.start);
            self.buffer.clear();
            self.start = 0;
            return rest;
        }
        self.fd.read(CHUNK_BYTES).await
    }

    /// Buffered bytes that have not been consumed yet.
    pub fn ahead(&self) -> &[u8] {
        &self.buffer[self.start..]
    }

    /// Everything up to the end of file.
    pub async fn all(&mut self) -> Vec<u8> {
        let mut all = Vec::new();
        loop {
            let bytes = self.some().await;
            if bytes.is_empty() || all.len() > ALL_BYTES_MAX {
                return all;
            }
            all.extend(bytes);
        }
    }

    /// The next line without its newline, and whether it had one.
    pub async fn line(&mut self) -> Option<(Vec<u8>, bool)> {
        let mut searched = self.start;
        loop {
            let newline = self.buffer[searched..].iter().position(|b| *b == b'\n');
            if let Some(at) = newline {
                let end = searched + at;
                let line = self.buffer[self.start..end].to_vec();
                self.start = end + 1;
                return Some((line, true));
            }
            self.buffer.drain(..self.start);
            self.start = 0;
            searched = self.buffer.len();
            let bytes = self.fd.read(CHUNK_BYTES).await;
            if bytes.is_empty() || searched > ALL_BYTES_MAX {
                let line = std::mem::take(&mut self.buffer);
                return (!line.is_empty()).then_some((line, false));
            }
            self.buffer.extend(bytes);
        }
    }
}
