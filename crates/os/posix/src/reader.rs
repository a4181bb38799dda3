//! Buffered reading from a descriptor.
//!
//! Input is never cut off. A process that would hold more than [`limits::INPUT`] of a pipe or a
//! device reports the limit and is killed, as it would be by Linux's out-of-memory killer. No
//! program can therefore go on with a part of its input.

use std::rc::Rc;

use crate::io::Fd;
use crate::kernel::Kernel;
use crate::limits;
use crate::process::Process;
use crate::signals::{Proc, SIGKILL};

/// Buffered reading of lines.
pub struct Reader {
    fd: Fd,
    buffer: Vec<u8>,
    start: usize,
    chunks_read: u64,
    owner: Option<OwningProcess>,
}

/// The process that reads.
struct OwningProcess {
    name: String,
    proc: Rc<Proc>,
    kernel: Rc<dyn Kernel>,
    stderr: Option<Fd>,
}

const CHUNK_BYTES: usize = 1 << 14;
/// A device never blocks, so its reader sleeps for a millisecond after this many chunks. Otherwise
/// `wc /dev/zero` could not be interrupted.
const DEVICE_CHUNKS_PER_MS: u64 = 16;

impl Reader {
    /// A reader without a limit, for a source of known size. Programs use [`Reader::for_process`].
    pub fn new(fd: Fd) -> Reader {
        Reader { fd, buffer: Vec::new(), start: 0, chunks_read: 0, owner: None }
    }

    /// A reader for `process`, which is killed if it holds too much input.
    pub fn for_process(process: &Process, fd: Fd) -> Reader {
        let owner = OwningProcess {
            name: process.name().into_owned(),
            proc: process.proc.clone(),
            kernel: process.kernel.clone(),
            stderr: process.io.get(2),
        };
        Reader { owner: Some(owner), ..Reader::new(fd) }
    }

    async fn read_chunk(&mut self) -> Vec<u8> {
        self.chunks_read += 1;
        if let (Fd::Zero | Fd::Full | Fd::Random(_), Some(owner)) = (&self.fd, &self.owner)
            && self.chunks_read.is_multiple_of(DEVICE_CHUNKS_PER_MS)
        {
            owner.kernel.sleep_us(1_000).await;
        }
        match &self.owner {
            Some(owner) => owner.proc.read(&self.fd, CHUNK_BYTES).await,
            None => self.fd.read(CHUNK_BYTES).await,
        }
    }

    /// Kills the process if `held_bytes` of this input are more than it may hold. A regular file
    /// is in memory already and has no limit.
    pub async fn enforce_input_limit(&self, held_bytes: usize) {
        if let (Err(error), Some(owner)) = (limits::INPUT.check(held_bytes), &self.owner)
            && !matches!(self.fd, Fd::File(_))
        {
            if let Some(stderr) = &owner.stderr {
                let _ = stderr.write(format!("{}: {error}\n", owner.name).as_bytes()).await;
            }
            owner.proc.die_by_signal(SIGKILL).await;
        }
    }

    /// Some bytes; empty at end of file.
    pub async fn read_some(&mut self) -> Vec<u8> {
        if self.start < self.buffer.len() {
            let rest = self.buffer.split_off(self.start);
            self.buffer.clear();
            self.start = 0;
            return rest;
        }
        self.read_chunk().await
    }

    /// Buffered bytes that have not been consumed yet.
    pub fn buffered(&self) -> &[u8] {
        &self.buffer[self.start..]
    }

    /// Everything up to the end of file.
    pub async fn read_to_end(&mut self) -> Vec<u8> {
        let mut all = Vec::new();
        loop {
            let bytes = self.read_some().await;
            if bytes.is_empty() {
                return all;
            }
            self.enforce_input_limit(all.len() + bytes.len()).await;
            all.extend(bytes);
        }
    }

    /// The next line without its newline, and whether it had one.
    pub async fn read_line(&mut self) -> Option<(Vec<u8>, bool)> {
        self.read_until(b'\n').await
    }

    /// The bytes up to the next `terminator`, and whether there was one.
    pub async fn read_until(&mut self, terminator: u8) -> Option<(Vec<u8>, bool)> {
        let mut searched = self.start;
        loop {
            // `contains` is far faster than `position` on long lines.
            let rest = &self.buffer[searched..];
            if rest.contains(&terminator)
                && let Some(at) = rest.iter().position(|byte| *byte == terminator)
            {
                let end = searched + at;
                let line = self.buffer[self.start..end].to_vec();
                self.start = end + 1;
                return Some((line, true));
            }
            self.buffer.drain(..self.start);
            self.start = 0;
            searched = self.buffer.len();
            let bytes = self.read_chunk().await;
            if bytes.is_empty() {
                let line = std::mem::take(&mut self.buffer);
                return (!line.is_empty()).then_some((line, false));
            }
            self.enforce_input_limit(searched + bytes.len()).await;
            self.buffer.extend(bytes);
        }
    }
}
