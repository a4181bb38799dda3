//! The WAL file that is being appended to.
//!
//! Syncing a file that has grown also writes its metadata, which takes about as long again. The file
//! is therefore extended with zeros ahead of the log, which readers take as its end. etcd
//! preallocates with `fallocate`, whose blocks still need a metadata update at their first write.

use std::fs::File;
use std::io::{self, Seek as _, SeekFrom, Write as _};

const PREALLOCATED_BYTES: usize = 256 * 1024;

pub(super) struct Segment {
    pub(super) path: String,
    pub(super) file: File,
    /// Appended, but not written yet.
    pub(super) buffer: Vec<u8>,
    pub(super) must_sync: bool,
    log_bytes: u64,
    /// The file has only zeros from `log_bytes` to here.
    file_bytes: u64,
}

impl Segment {
    /// The log continues at the end of the file. A member truncates the zeros that a crash has left
    /// before it appends.
    pub(super) fn new(path: String, mut file: File) -> io::Result<Segment> {
        let log_bytes = file.seek(SeekFrom::End(0))?;
        let buffer = Vec::new();
        Ok(Segment { path, file, buffer, must_sync: false, log_bytes, file_bytes: log_bytes })
    }

    /// Writes and empties the buffer.
    pub(super) fn write(&mut self) -> io::Result<()> {
        self.file.write_all(&self.buffer)?;
        self.log_bytes += self.buffer.len() as u64;
        self.buffer.clear();
        if self.log_bytes > self.file_bytes {
            // A nearly full disk may still have room for the log itself.
            let _ = self.file.write_all(&vec![0; PREALLOCATED_BYTES]);
            self.file_bytes = self.file.stream_position()?;
            self.file.seek(SeekFrom::Start(self.log_bytes))?;
        }
        Ok(())
    }

    /// Ends the log and the file at this length.
    pub(super) fn truncate(&mut self, len: u64) -> io::Result<()> {
        self.file.set_len(len)?;
        (self.log_bytes, self.file_bytes) = (len, len);
        self.file.seek(SeekFrom::Start(len)).map(drop)
    }

    /// Removes the zeros.
    pub(super) fn trim(&mut self) -> io::Result<()> {
        self.truncate(self.log_bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::fs;

    proptest! {
           #![proptest_config(ProptestConfig::with_cases(32))]

           #[test]
           fn the_file_is_the_log_followed_by_zeros(
               steps in prop::collection::vec((0..5, 0..PREALLOCATED_BYTES * 2, 1u8..), 0..8),
           ) {
               let dir = tempfile::tempdir().expect("a temporary directory");
    let path = dir.path().join("file");
               let mut log = b"header".to_vec();
               fs::write(&path, &log)?;
               let mut segment = Segment::new(String::new(), File::options().write(true).open(&path)?)?;
               for (kind, length, byte) in steps {
                   if kind == 0 {
                       log.truncate(length);
                       segment.truncate(log.len() as u64)?;
                   } else {
                       segment.buffer = vec![byte; length / (kind * kind) as usize + 1];
                       log.extend(&segment.buffer);
                       segment.write()?;
                   }
                   let file = fs::read(&path)?;
                   prop_assert!(file.starts_with(&log));
                   prop_assert!(file[log.len()..] == vec![0; file.len() - log.len()]);
               }
               segment.trim()?;
               prop_assert!(fs::read(&path)? == log);
           }
       }
}
