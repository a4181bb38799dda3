//! Builds one B+tree from sorted pairs, writing out full nodes level by level.
//!
//! Nodes are split where bbolt's `node.split` would split them if it had all pairs at once, so the
//! tree matches the result of a defragmentation. Only as many elements are buffered as the split
//! needs.

use crate::Error;
use crate::page::{
    BRANCH_FLAG, BUCKET_HEADER_BYTES, ELEMENT_BYTES, LEAF_FLAG, PAGE_HEADER_BYTES, put_header,
};

/// A node of up to this many elements is never split, and no part is left with fewer than half.
const UNSPLIT_ELEMENTS: usize = 4;
const MIN_ELEMENTS: usize = UNSPLIT_ELEMENTS / 2;

/// The pages written so far.
#[derive(Clone)]
pub(crate) struct File {
    pub(crate) bytes: Vec<u8>,
    pub(crate) page_size_bytes: u32,
    /// The number of pages, directly after the fixed ones, that an earlier writer already wrote.
    pub(crate) omitted_pages: u64,
}

/// A tree under construction.
#[derive(Clone)]
pub(crate) struct Tree {
    /// Leaves first, then branches; the last level has no parent yet.
    levels: Vec<Level>,
}

#[derive(Clone, Default)]
struct Level {
    elements: Vec<BufferedElement>,
    /// Keys and values of the elements, one after the other.
    data: Vec<u8>,
}

#[derive(Clone)]
struct BufferedElement {
    flags: u32,
    key_len: u32,
    value_len: u32,
    child: u64,
}

impl Tree {
    pub(crate) fn new() -> Tree {
        Tree { levels: vec![Level::default()] }
    }

    /// Adds a pair. The caller ensures that keys ascend.
    pub(crate) fn put(
        &mut self,
        file: &mut File,
        flags: u32,
        key: &[u8],
        value: &[u8],
    ) -> Result<(), Error> {
        self.levels[0].push(flags, key, value)?;
        self.flush_full_nodes(file);
        Ok(())
    }

    /// Finishes the tree and returns its root page.
    pub(crate) fn finish(mut self, file: &mut File) -> u64 {
        let mut at = 0;
        loop {
            while let Some((count, _)) = self.levels[at].split_point(file.size()) {
                self.write_node(file, at, count);
            }
            let rest = self.levels[at].elements.len();
            if at + 1 == self.levels.len() {
                return self.levels[at].write_page(file, rest, at > 0);
            }
            self.write_node(file, at, rest);
            at += 1;
        }
    }

    /// The bucket value for this tree: its leaf inline if that fits in a quarter of a page,
    /// otherwise its root page id.
    pub(crate) fn into_bucket(self, file: &mut File) -> Vec<u8> {
        let inline = self.levels.len() == 1 && self.levels[0].size() <= file.size() / 4;
        let mut value = vec![0; BUCKET_HEADER_BYTES];
        if inline {
            let leaf = &self.levels[0];
            leaf.encode_page(&mut value, leaf.elements.len(), false);
        } else {
            value[..8].copy_from_slice(&self.finish(file).to_le_bytes());
        }
        value
    }

    /// Writes out full leaf nodes, then full nodes on the levels above.
    fn flush_full_nodes(&mut self, file: &mut File) {
        for at in 0.. {
            let before = file.bytes.len();
            while let Some((count, true)) = self.levels[at].split_point(file.size()) {
                self.write_node(file, at, count);
            }
            if file.bytes.len() == before {
                break;
            }
        }
    }

    /// Writes the first elements of a level as a node, and its first key into the level above.
    fn write_node(&mut self, file: &mut File, at: usize, count: usize) {
        if at + 1 == self.levels.len() {
            self.levels.push(Level::default());
        }
        let level = &mut self.levels[at];
        let key = level.data[..level.elements[0].key_len as usize].to_vec();
        let id = level.write_page(file, count, at > 0);
        self.levels[at + 1].push_unchecked(0, &key, &[], id);
    }
}

impl File {
    fn size(&self) -> usize {
        self.page_size_bytes as usize
    }
}

impl Level {
    fn push(&mut self, flags: u32, key: &[u8], value: &[u8]) -> Result<(), Error> {
        // Offsets in a page have 32 bits. Half of that range is far more than the buffered elements
        // and keys need.
        let bytes_max = u32::MAX as usize / 2;
        if self.data.len() > bytes_max || value.len() > bytes_max {
            return Err(Error::ValueTooLarge);
        }
        self.push_unchecked(flags, key, value, 0);
        Ok(())
    }

    fn push_unchecked(&mut self, flags: u32, key: &[u8], value: &[u8], child: u64) {
        let key_len = key.len() as u32;
        let value_len = value.len() as u32;
        self.elements.push(BufferedElement { flags, key_len, value_len, child });
        self.data.extend_from_slice(key);
        self.data.extend_from_slice(value);
    }

    /// The size of all buffered elements as one node.
    fn size(&self) -> usize {
        PAGE_HEADER_BYTES + self.elements.len() * ELEMENT_BYTES + self.data.len()
    }

    /// If the buffered elements exceed one node, returns how many go into the first, and whether
    /// that split is final regardless of later elements.
    fn split_point(&self, page_size: usize) -> Option<(usize, bool)> {
        if self.elements.len() <= UNSPLIT_ELEMENTS || self.size() < page_size {
            return None;
        }
        // etcd fills its pages to 90%.
        let threshold = page_size * 9 / 10;
        let last = self.elements.len() - MIN_ELEMENTS - 1;
        let mut size = PAGE_HEADER_BYTES;
        for (at, element) in self.elements[..=last].iter().enumerate() {
            size += element.size();
            if at >= MIN_ELEMENTS && size > threshold {
                return Some((at, true));
            }
        }
        Some((last, false))
    }

    /// Moves the first `count` elements into a new page, with overflow pages as needed.
    fn write_page(&mut self, file: &mut File, count: usize, branch: bool) -> u64 {
        let start = file.bytes.len();
        let page_size = file.size();
        let data = self.encode_page(&mut file.bytes, count, branch);
        let pages = (file.bytes.len() - start).div_ceil(page_size);
        file.bytes.resize(start + pages * page_size, 0);
        let id = file.omitted_pages + (start / page_size) as u64;
        let page = &mut file.bytes[start..];
        page[..8].copy_from_slice(&id.to_le_bytes());
        page[12..16].copy_from_slice(&(pages as u32 - 1).to_le_bytes());
        self.elements.drain(..count);
        self.data.drain(..data);
        id
    }

    /// Appends the first `count` elements to `out` as a page without an id. Returns the number of
    /// bytes of `data` that they use.
    fn encode_page(&self, out: &mut Vec<u8>, count: usize, branch: bool) -> usize {
        let start = out.len();
        let elements = &self.elements[..count];
        out.reserve(PAGE_HEADER_BYTES + elements.iter().map(BufferedElement::size).sum::<usize>());
        out.resize(start + PAGE_HEADER_BYTES, 0);
        let flags = if branch { BRANCH_FLAG } else { LEAF_FLAG };
        put_header(&mut out[start..], 0, flags, count as u16, 0);
        let mut data = 0;
        for (at, element) in elements.iter().enumerate() {
            // A position counts from the element itself.
            let position = ((count - at) * ELEMENT_BYTES + data) as u32;
            if branch {
                push_u32s(out, &[position, element.key_len]);
                out.extend_from_slice(&element.child.to_le_bytes());
            } else {
                push_u32s(out, &[element.flags, position, element.key_len, element.value_len]);
            }
            data += element.data_len();
        }
        out.extend_from_slice(&self.data[..data]);
        data
    }
}

impl BufferedElement {
    fn data_len(&self) -> usize {
        self.key_len as usize + self.value_len as usize
    }

    fn size(&self) -> usize {
        ELEMENT_BYTES + self.data_len()
    }
}

fn push_u32s(out: &mut Vec<u8>, fields: &[u32]) {
    fields.iter().for_each(|field| out.extend_from_slice(&field.to_le_bytes()));
}
