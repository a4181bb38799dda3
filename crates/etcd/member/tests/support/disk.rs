//! A test disk that keeps only completed operations.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;
use member::{DiskFile, DiskOp};

#[derive(Default)]
pub(crate) struct Disk {
    pub(crate) files: BTreeMap<String, Vec<u8>>,
    /// The number of writes that preserved part of a file.
    pub(crate) partial_writes: u32,
    /// Issued operations that are not complete, oldest first.
    waiting: VecDeque<(u64, Vec<DiskOp>)>,
}

impl Disk {
    /// An operation without a notification (`op` 0) completes together with the one before it.
    pub(crate) fn issue(&mut self, op: u64, ops: Vec<DiskOp>) {
        let last = self.waiting.back().map_or(0, |(last, _)| *last);
        self.waiting.push_back((op.max(last), ops));
        if op.max(last) == 0 {
            self.complete(0);
        }
    }

    pub(crate) fn complete(&mut self, op: u64) {
        while self.waiting.front().is_some_and(|(first, _)| *first <= op) {
            let Some((_, ops)) = self.waiting.pop_front() else { return };
            ops.into_iter().for_each(|op| self.perform(op));
        }
    }

    fn perform(&mut self, op: DiskOp) {
        match op {
            DiskOp::Append { path, bytes } => {
                self.files.entry(path).or_default().extend_from_slice(&bytes);
            }
            DiskOp::Sync { .. } => {}
            DiskOp::Replace { path, bytes } => {
                self.files.insert(path, bytes.to_vec());
            }
            DiskOp::ReplaceAround { path, kept, bytes } => {
                self.partial_writes += 1;
                let file = self.files.get_mut(&path).expect("a file to keep something of");
                let (head, tail) = bytes.split_at(kept.start as usize);
                let kept = &file[kept.start as usize..kept.end as usize];
                *file = [head, kept, tail].concat();
            }
            DiskOp::Truncate { path, len } => {
                self.files.entry(path).or_default().truncate(len as usize);
            }
            DiskOp::Rename { from, to } => {
                let bytes = self.files.remove(&from).expect("a file to rename");
                self.files.insert(to, bytes);
            }
            DiskOp::Remove { path } => {
                self.files.remove(&path);
            }
        }
    }

    /// The process died: pending operations are lost.
    pub(crate) fn crash(&mut self) {
        self.waiting.clear();
    }

    pub(crate) fn contents(&self) -> Vec<DiskFile> {
        let file = |(path, bytes): (&String, &Vec<u8>)| DiskFile {
            path: path.clone(),
            bytes: Bytes::copy_from_slice(bytes),
        };
        self.files.iter().map(file).collect()
    }
}
