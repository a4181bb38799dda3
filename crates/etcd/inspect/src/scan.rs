//! The pass over the whole file: all buckets, the hash of `snapshot status`, the recovery of
//! unreachable revisions, and the division of the space.

use std::collections::BTreeMap;

use bolt::raw::{BUCKET_FLAG, Page};
use store_report::snapshot::{Checksum, OpenError, PageFault, Problem, Status, Summary};

use crate::index::Index;
use crate::reader::{Reader, Source};
use crate::record::{Revision, elements, stored_bytes};
use crate::walk::{Root, Walker};
use crate::{Database, buckets, estimate, header};

const KEY_BUCKET: &[u8] = b"key";
/// A defragmented file has two meta pages, the root's page, and the two pages that bbolt freed
/// when it created the file.
const FIXED_PAGES: u64 = 5;

pub(crate) fn scan<S: Source>(mut reader: Reader<S>) -> Result<Database<S>, OpenError> {
    let mut summary = Summary { file_bytes: reader.size, ..Summary::default() };
    let (page_bytes, meta) = header::find_meta(&mut reader, &mut summary.problems)?;
    let high_water = meta.map_or(reader.size / page_bytes, |meta| meta.high_water);
    (summary.page_bytes, summary.database_bytes) = (page_bytes as u32, high_water * page_bytes);
    summary.checksum =
        header::verify_file(&mut reader, summary.database_bytes, &mut summary.problems)?;

    let mut walker = Walker::new(reader, page_bytes, high_water);
    let roots = meta.map_or(Ok(Vec::new()), |meta| list_buckets(&mut walker, meta.root))?;
    let mut has_all_keys = false;
    let mut index = Index::default();
    let mut leases = Vec::new();
    let mut hash = 0;
    let mut invalid = 0;
    let mut other_pages = FIXED_PAGES;
    for (name, root) in &roots {
        let losses = walker.lost_references;
        let mut checksums = Vec::new();
        let mut sizes = Vec::new();
        walker.walk(*root, |rank, location, page| {
            checksums.push((rank, leaf_crc(page)));
            summary.entries += u64::from(page.count);
            if name == KEY_BUCKET {
                invalid += index.add_leaf(location, page, |_| true);
                return;
            }
            for (element, _) in elements(page) {
                sizes.push(stored_bytes(&element));
                buckets::read_entry(
                    name,
                    element.key,
                    element.pair_value(),
                    &mut summary,
                    &mut leases,
                );
            }
        })?;
        has_all_keys |= name == KEY_BUCKET && walker.lost_references == losses;
        checksums.sort_unstable();
        hash = crc32c::crc32c_append(hash, name);
        hash = checksums
            .into_iter()
            .fold(hash, |hash, (_, (next, length))| combine_crcs(hash, next, length));
        summary.space.other_buckets_bytes += sizes.iter().copied().map(u64::from).sum::<u64>();
        other_pages += estimate::page_count(sizes.into_iter(), page_bytes);
    }
    let is_complete = meta.is_some() && walker.lost_references == 0;
    if is_complete && !has_all_keys && summary.problems.is_empty() {
        return Err(OpenError::OtherProgram);
    }
    if let Some(freelist) = meta.and_then(|meta| meta.freelist) {
        walker.check_freelist(freelist)?;
    }
    let faults = walker.problems();
    let has_status = is_complete && faults.is_empty() && invalid == 0;
    summary.problems.extend(faults);
    summary.problems.extend((invalid > 0).then_some(Problem::InvalidEntries { entries: invalid }));
    if !has_all_keys {
        let revisions = recover_orphan_leaves(&mut walker, &mut index)?;
        summary.problems.extend((revisions > 0).then_some(Problem::Recovered { revisions }));
    }
    index.finish();
    leases.sort_unstable();

    let newest = index.order.last().map_or(0, |leaf| index.leaves[*leaf as usize].last.0);
    summary.revision = newest.max(summary.compacted_revision).max(1);
    let (used, free) = walker.used_and_free_bytes();
    compute_space_usage(&mut summary, &index, used, free, is_complete);
    let estimate = |keeps_history: bool| {
        let kept = index.entries().filter(|(entry, _)| keeps_history || entry.is_live());
        let pages = other_pages + estimate::page_count(kept.map(|(_, bytes)| bytes), page_bytes);
        (pages * page_bytes).min(summary.database_bytes)
    };
    let defragmented = estimate(true);
    let compacted = estimate(false);
    (summary.defragmented_bytes, summary.compacted_bytes) =
        (defragmented, compacted.min(defragmented));
    let total_key = if counts_live_keys(&summary) { summary.keys } else { summary.entries };
    let status = Status { hash, revision: newest, total_key, total_size: summary.database_bytes };
    summary.status = has_status.then_some(status);
    Ok(Database { reader: walker.reader, index, leases, summary })
}

/// Whether the file is from etcd 3.6 or later, whose `snapshot status` counts only live keys.
fn counts_live_keys(summary: &Summary) -> bool {
    [&summary.storage_version, &summary.cluster_version].iter().any(|version| {
        version.split('.').nth(1).and_then(|minor| minor.parse::<u32>().ok()) >= Some(6)
    })
}

/// The names and roots of the buckets, by name.
fn list_buckets<S: Source>(
    walker: &mut Walker<S>,
    root: u64,
) -> Result<Vec<(Vec<u8>, Root)>, OpenError> {
    let mut buckets = BTreeMap::new();
    let mut is_damaged = false;
    walker.walk(Root::Page(root), |_, location, page| {
        for (element, end) in elements(page) {
            let root = Root::parse(element.value, location.offset + end as u64);
            match root.filter(|_| element.flags & BUCKET_FLAG != 0) {
                Some(root) => is_damaged |= buckets.insert(element.key.to_vec(), root).is_some(),
                None => is_damaged = true,
            }
        }
    })?;
    if is_damaged {
        walker.record_lost_page(root, PageFault::Elements);
    }
    Ok(buckets.into_iter().collect())
}

/// Indexes the revisions in leaves that the tree does not reach, and returns their number.
///
/// Freed pages hold older copies of leaves. Revisions are never inserted between others, so a
/// revision within the range of an indexed leaf is either a duplicate or has been compacted.
fn recover_orphan_leaves<S: Source>(
    walker: &mut Walker<S>,
    index: &mut Index,
) -> Result<u64, OpenError> {
    let mut ranges: BTreeMap<Revision, Revision> =
        index.leaves.iter().map(|leaf| (leaf.first, leaf.last)).collect();
    let before = index.revisions;
    walker.visit_orphan_leaves(|location, page| {
        let known = index.leaves.len();
        index.add_leaf(location, page, |revision| {
            ranges.range(..=revision).next_back().is_none_or(|(_, last)| *last < revision)
        });
        let Some(leaf) = index.leaves.get(known) else { return false };
        let first = leaf.first.min(leaf.last);
        let last = leaf.first.max(leaf.last);
        while let Some((&covered, _)) = ranges.range(first..=last).next() {
            ranges.remove(&covered);
        }
        ranges.insert(first, last);
        true
    })?;
    Ok(index.revisions - before)
}

fn compute_space_usage(
    summary: &mut Summary,
    index: &Index,
    used: u64,
    free: u64,
    is_complete: bool,
) {
    let space = &mut summary.space;
    for (entry, bytes) in index.entries() {
        summary.keys += u64::from(entry.is_live());
        *match () {
            () if entry.is_live() => &mut space.live_bytes,
            () if entry.is_tombstone() => &mut space.tombstone_bytes,
            () => &mut space.history_bytes,
        } += u64::from(bytes);
    }
    summary.deleted_keys = u64::from(index.key_count) - summary.keys;
    summary.revisions = index.revisions;
    let checksum = if summary.checksum == Checksum::Absent { 0 } else { header::CHECKSUM_BYTES };
    let pages = summary.database_bytes.min(summary.file_bytes);
    let data =
        space.live_bytes + space.history_bytes + space.tombstone_bytes + space.other_buckets_bytes;
    space.overhead_bytes = used - data + checksum;
    space.free_bytes = if is_complete { pages - used } else { free };
    space.unreadable_bytes = pages - used - space.free_bytes;
    space.preallocated_bytes = summary.file_bytes - pages - checksum;
}

/// The CRC-32C of a leaf's keys and values, and their length.
fn leaf_crc(page: Page<'_>) -> (u32, u32) {
    let parts = elements(page).flat_map(|(element, _)| [element.key, element.pair_value()]);
    parts.fold((0, 0), |(crc, length), part| {
        (crc32c::crc32c_append(crc, part), length + part.len() as u32)
    })
}

/// The CRC-32C of two texts in sequence, as in zlib's `crc32_combine`. The function of crate
/// `crc32c` builds matrices on each call, which is too slow for one call per page.
fn combine_crcs(mut first: u32, second: u32, length: u32) -> u32 {
    /// The product of two polynomials modulo Castagnoli's, with reflected bits.
    const fn multiply(mut a: u32, mut b: u32) -> u32 {
        let mut product = 0;
        while a != 0 {
            product ^= b * (a >> 31);
            (a, b) = (a << 1, (b >> 1) ^ (0x82f6_3b78 * (b & 1)));
        }
        product
    }
    /// The factors that append 1, 2, 4, … zero bytes.
    const SHIFTS: [u32; 32] = {
        let mut shifts = [1 << 23; 32];
        let mut at = 1;
        while at < shifts.len() {
            shifts[at] = multiply(shifts[at - 1], shifts[at - 1]);
            at += 1;
        }
        shifts
    };
    for (_, shift) in SHIFTS.iter().enumerate().filter(|(bit, _)| length >> bit & 1 == 1) {
        first = multiply(*shift, first);
    }
    first ^ second
}
