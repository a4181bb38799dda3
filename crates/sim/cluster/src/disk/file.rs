//! One file of a simulated disk, and the sharing of large appends between disks.

use std::borrow::Borrow;
use std::collections::VecDeque;
use std::ops::Range;

use bytes::Bytes;
use member::{DiskOp, SHARED_BYTES_MIN};

use super::{SECTOR_BYTES, TornWrite};

/// The maximum size of a block that a file owns.
pub(super) const BLOCK_BYTES: usize = 64 * 1024;

/// How many large appends [`SharedAppends`] remembers.
const SHARED_APPENDS_MAX: usize = 64;

/// The latest large appends to any disk. All members write the same large entries to their WALs, so
/// their disks can share one copy.
#[derive(Default)]
pub(crate) struct SharedAppends(VecDeque<Bytes>);

impl SharedAppends {
    /// Replaces the bytes of each large append by an equal earlier one, if there is any.
    pub(crate) fn deduplicate(&mut self, ops: &mut [DiskOp]) {
        for op in ops {
            let DiskOp::Append { bytes, .. } = op else { continue };
            if bytes.len() < SHARED_BYTES_MIN {
                continue;
            }
            // An entry ends with its request's id, so different ones are rejected quickly.
            let end = &bytes[bytes.len() - 64..];
            match self.0.iter().find(|known| known.ends_with(end) && *known == bytes) {
                Some(known) => *bytes = known.clone(),
                None => self.0.push_back(bytes.clone()),
            }
            if self.0.len() > SHARED_APPENDS_MAX {
                self.0.pop_front();
            }
        }
    }
}

/// A part of a file.
#[derive(Clone, Debug)]
pub(super) enum Block {
    Owned(Vec<u8>),
    /// A large append, which is copied only if it is changed.
    Shared(Bytes),
}

impl Borrow<[u8]> for Block {
    fn borrow(&self) -> &[u8] {
        self.bytes()
    }
}

impl Block {
    fn bytes(&self) -> &[u8] {
        match self {
            Block::Owned(bytes) => bytes,
            Block::Shared(bytes) => bytes,
        }
    }

    fn modify(&mut self, change: impl FnOnce(&mut Vec<u8>)) {
        let mut bytes = match std::mem::replace(self, Block::Owned(Vec::new())) {
            Block::Owned(bytes) => bytes,
            Block::Shared(bytes) => bytes.to_vec(),
        };
        change(&mut bytes);
        *self = Block::Owned(bytes);
    }
}

/// A file stored in blocks, so that growing never copies it. Copying a WAL of many megabytes would
/// cost time and, in wasm, memory that is never returned.
#[derive(Clone, Debug, Default)]
pub(super) struct File {
    pub(super) blocks: Vec<Block>,
    len: usize,
    pub(super) durable_bytes: usize,
    /// Positions of corrupted bits.
    pub(super) corrupt_bits: Vec<u64>,
}

impl File {
    pub(super) fn len(&self) -> usize {
        self.len
    }

    pub(super) fn append(&mut self, mut bytes: &[u8]) {
        self.len += bytes.len();
        while !bytes.is_empty() {
            match self.blocks.last_mut() {
                Some(Block::Owned(block)) if block.len() < BLOCK_BYTES => {
                    let (now, later) = bytes.split_at(bytes.len().min(BLOCK_BYTES - block.len()));
                    block.extend_from_slice(now);
                    bytes = later;
                }
                Some(Block::Owned(_)) => {
                    self.blocks.push(Block::Owned(Vec::with_capacity(BLOCK_BYTES)))
                }
                // A small file, or the gap between two large appends, stays small.
                Some(Block::Shared(_)) | None => self.blocks.push(Block::Owned(Vec::new())),
            }
        }
    }

    pub(super) fn append_shared(&mut self, bytes: Bytes) {
        if bytes.len() < SHARED_BYTES_MIN {
            return self.append(&bytes);
        }
        self.len += bytes.len();
        self.blocks.push(Block::Shared(bytes));
    }

    /// Passes each byte within the range to `change`, with its position.
    fn modify_range(&mut self, range: Range<usize>, mut change: impl FnMut(usize, &mut u8)) {
        let mut start = 0;
        for block in &mut self.blocks {
            let end = start + block.bytes().len();
            let within = range.start.max(start)..range.end.min(end);
            if !within.is_empty() {
                block.modify(|bytes| within.for_each(|at| change(at, &mut bytes[at - start])));
            }
            start = end;
        }
    }

    pub(super) fn new_durable(bytes: &[u8]) -> Self {
        let mut file = File { durable_bytes: bytes.len(), ..File::default() };
        file.append(bytes);
        file
    }

    /// Durably replaces everything outside `kept`. Corruption inside `kept` remains.
    pub(super) fn replace_around(&mut self, kept: &Range<u64>, bytes: &[u8]) {
        let (head, tail) = bytes.split_at(kept.start as usize);
        self.truncate(kept.end as usize);
        self.modify_range(0..head.len(), |at, byte| *byte = head[at]);
        self.corrupt_bits.retain(|bit| kept.contains(&(bit / 8)));
        self.append(tail);
        self.durable_bytes = self.len();
    }

    pub(super) fn apply_torn_write(&mut self, tear: &TornWrite) {
        let kept = match tear {
            TornWrite::AllLost => self.durable_bytes,
            TornWrite::Prefix(bytes) => self.durable_bytes.saturating_add(*bytes),
            TornWrite::Sectors(written) => {
                self.zero_sectors(*written);
                usize::MAX
            }
        };
        self.truncate(kept);
        self.durable_bytes = self.len();
    }

    /// Zeroes the sectors of the unsynced tail that were never written.
    fn zero_sectors(&mut self, written: u64) {
        let durable_bytes = self.durable_bytes;
        let is_lost =
            |at: usize| at >= durable_bytes && written >> (at / SECTOR_BYTES % 64) & 1 == 0;
        self.modify_range(durable_bytes..self.len, |at, byte| {
            *byte = if is_lost(at) { 0 } else { *byte }
        });
        self.corrupt_bits.retain(|bit| !is_lost((bit / 8) as usize));
    }

    pub(super) fn truncate(&mut self, len: usize) {
        if len >= self.len() {
            return;
        }
        while let Some(mut last) = self.blocks.pop() {
            self.len -= last.bytes().len();
            if self.len < len {
                last.modify(|bytes| bytes.truncate(len - self.len));
                self.blocks.push(last);
                self.len = len;
                break;
            }
        }
        self.corrupt_bits.retain(|bit| bit / 8 < len as u64);
    }

    /// The contents without the corrupted bits.
    pub(super) fn intact_bytes(&self) -> Bytes {
        let mut bytes = self.blocks.concat();
        self.corrupt_bits.iter().for_each(|bit| bytes[(bit / 8) as usize] ^= 1 << (bit % 8));
        bytes.into()
    }

    pub(super) fn flip_bit(&mut self, bit: u64) {
        let at = (bit / 8) as usize;
        self.modify_range(at..at + 1, |_, byte| *byte ^= 1 << (bit % 8));
    }

    pub(super) fn corrupt_bit(&mut self, bit: u64) {
        self.flip_bit(bit);
        match self.corrupt_bits.iter().position(|known| *known == bit) {
            Some(at) => drop(self.corrupt_bits.swap_remove(at)),
            None => self.corrupt_bits.push(bit),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn corruption_in_an_unsynced_sector_stays_known_if_the_sector_survives_a_crash() {
        let mut file = File::default();
        file.append(&[1; 2 * SECTOR_BYTES]);
        file.corrupt_bit(0);
        file.corrupt_bit(8 * SECTOR_BYTES as u64);
        file.apply_torn_write(&TornWrite::Sectors(0b01));
        assert_eq!(file.corrupt_bits, [0]);
    }
}
