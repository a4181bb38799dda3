//! Estimates the size of a bucket after a defragmentation, by splitting its entries into leaves as
//! bbolt's `node.split` does with etcd's fill percentage of 90.

use std::collections::VecDeque;

use bolt::raw::{ELEMENT_BYTES, PAGE_HEADER_BYTES};

use crate::record::REVISION_BYTES;

/// A split leaves at least this many elements on each side.
const MIN_ELEMENTS: usize = 2;
const HEADER: u64 = PAGE_HEADER_BYTES as u64;

/// The number of pages for entries of these sizes. A small bucket is stored inline and needs none.
pub(crate) fn page_count(sizes: impl Iterator<Item = u32>, page_bytes: u64) -> u64 {
    let threshold = page_bytes * 9 / 10;
    let mut pending = VecDeque::new();
    let mut pending_bytes = HEADER;
    let mut pages = 0;
    let mut nodes = 1_u64;
    for size in sizes.map(u64::from) {
        pending.push_back(size);
        pending_bytes += size;
        while pending.len() > 2 * MIN_ELEMENTS && pending_bytes >= page_bytes {
            let mut count = 0;
            let mut bytes = HEADER;
            for size in &pending {
                if count >= MIN_ELEMENTS && bytes + size > threshold {
                    break;
                }
                (count, bytes) = (count + 1, bytes + size);
            }
            if count + MIN_ELEMENTS >= pending.len() {
                break;
            }
            pending.drain(..count);
            pending_bytes -= bytes - HEADER;
            pages += bytes.div_ceil(page_bytes);
            nodes += 1;
        }
    }
    if nodes > 1 || pending_bytes > page_bytes / 4 {
        pages += pending_bytes.div_ceil(page_bytes);
    }
    let fan_out = (threshold - HEADER) / (ELEMENT_BYTES + REVISION_BYTES) as u64;
    while nodes > 1 {
        nodes = nodes.div_ceil(fan_out);
        pages += nodes;
    }
    pages
}
