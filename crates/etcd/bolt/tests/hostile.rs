//! Truncated, corrupted or crafted files must give a clear error, never a panic or work out of
//! proportion to their size. bbolt has no checksum over its pages, so reading must be safe without
//! one.

use bolt::{Db, Error, Fault, PAGE_SIZE_BYTES};
use bytes::Bytes;
use proptest::collection::vec;
use proptest::prelude::*;

use crate::support::{
    Content, numbered_content, open, read_content, revision_pairs, write_file, write_with_page_size,
};

const PAGE: usize = PAGE_SIZE_BYTES as usize;
/// Offsets in a page, and in a leaf or branch element.
const FLAGS: usize = 8;
const COUNT: usize = 10;
const OVERFLOW: usize = 12;
const FIRST_ELEMENT: usize = 16;
const BRANCH_CHILD: usize = 8;
/// In a meta page.
const META_ROOT: usize = 32;
const META_FREELIST: usize = 48;
const META_HIGH_WATER: usize = 56;
const META_SUM: usize = 72;

/// One bucket of a branch and some leaves, and an inline one.
fn small_file() -> Vec<u8> {
    write_file(&numbered_content(&[("key", 500), ("lease", 3)]))
}

/// The root page of the bucket `key`, and that of the root bucket.
fn root_pages(file: &[u8]) -> (usize, usize) {
    let pages = file.len() / PAGE;
    (pages - 2, pages - 1)
}

fn set_bytes(file: &mut [u8], at: usize, bytes: &[u8]) {
    file[at..at + bytes.len()].copy_from_slice(bytes);
}

/// Changes a field of both meta pages and updates their checksums.
fn set_meta(file: &mut [u8], at: usize, value: u64) {
    for meta in [0, PAGE] {
        set_bytes(file, meta + at, &value.to_le_bytes());
        let sum = primitives::fnv1a_64(&file[meta + 16..meta + META_SUM]);
        set_bytes(file, meta + META_SUM, &sum.to_le_bytes());
    }
}

/// Runs every read operation on a file and returns the result of the full check.
fn read_all(file: &[u8]) -> Result<(), Error> {
    let db = Db::open(Bytes::copy_from_slice(file))?;
    db.verify_checksum();
    let found = read_content(&db);
    let status = db.snapshot_status();
    let checked = db.check();
    if checked.is_ok() {
        assert!(found.is_ok(), "what was checked is read");
        // An invalid revision key is the only error that the check does not catch.
        assert!(matches!(status, Ok(_) | Err(Error::NotARevision)));
    }
    checked
}

fn find_fault(file: &[u8]) -> Option<Fault> {
    match read_all(file) {
        Err(Error::Page { fault, .. }) => Some(fault),
        other => panic!("no page's fault but {other:?}"),
    }
}

#[test]
fn an_invalid_file_fails_with_bbolts_messages() {
    let mut file = small_file();
    assert_eq!(read_all(&file), Ok(()));
    for junk in [&b""[..], b"junk\n", &[0; PAGE - 1], &[0; 3 * PAGE], &[0xff; 3 * PAGE]] {
        assert_eq!(read_all(junk).expect_err("junk").to_string(), "invalid database");
    }
    assert_eq!(read_all(&[0; PAGE]).expect_err("junk").to_string(), "file size too small");
    set_meta(&mut file, 20, 3 | u64::from(PAGE_SIZE_BYTES) << 32);
    assert_eq!(read_all(&file).expect_err("its version").to_string(), "version mismatch");
    let mut file = small_file();
    file[META_HIGH_WATER] ^= 1;
    assert_eq!(read_all(&file), Ok(()), "the second meta page is whole");
    file[PAGE + META_HIGH_WATER] ^= 1;
    assert_eq!(read_all(&file).expect_err("both sums").to_string(), "checksum error");
}

#[test]
fn the_meta_page_with_the_higher_transaction_counts() {
    let wanted = numbered_content(&[("key", 500), ("lease", 3)]);
    let mut file = write_file(&wanted);
    // Transaction 1 is the second page's. Let the first be newer, and name an empty root.
    let empty = file.len() / PAGE;
    let mut page = vec![0; PAGE];
    set_bytes(&mut page, 0, &(empty as u64).to_le_bytes());
    page[FLAGS] = 2;
    file.extend(page);
    let second = file[PAGE..2 * PAGE].to_vec();
    set_meta(&mut file, META_ROOT, empty as u64);
    set_meta(&mut file, META_HIGH_WATER, empty as u64 + 1);
    set_meta(&mut file, 64, 2);
    set_bytes(&mut file, PAGE, &second);
    assert_eq!(read_content(&open(&file)), Ok(Content::new()));
    // Corrupt the newer meta page: the older state is still there.
    file[META_ROOT] ^= 1;
    assert_eq!(read_content(&open(&file)), Ok(wanted));
}

#[test]
fn the_page_size_is_found_in_either_meta_page() {
    for shift in 0..7 {
        let wanted = numbered_content(&[("key", 2000), ("lease", 3)]);
        let mut file = write_with_page_size(1024 << shift, &wanted);
        file[20] ^= 1;
        let db = open(&file);
        assert_eq!(db.page_size_bytes(), 1024 << shift);
        assert_eq!(read_content(&db), Ok(wanted));
    }
    for size in [0, 1, 512, 4097, 1 << 25, 1 << 31] {
        let mut file = small_file();
        set_meta(&mut file, 20, 2 | size << 32);
        // The version precedes the page size, so both are rewritten.
        assert_eq!(read_all(&file), Err(Error::Invalid), "{size}");
    }
}

#[test]
fn a_file_cut_anywhere_is_an_error() {
    let file = small_file();
    for len in 0..file.len() {
        let error = Db::open(Bytes::copy_from_slice(&file[..len])).expect_err("a part");
        let wanted = if len < PAGE { Error::Invalid } else { Error::FileTooSmall };
        assert_eq!(error, wanted, "{len}");
    }
}

#[test]
fn a_cut_file_that_claims_to_be_whole_is_an_error() {
    let file = small_file();
    for pages in 3..file.len() / PAGE {
        let mut file = file[..pages * PAGE].to_vec();
        set_meta(&mut file, META_HIGH_WATER, pages as u64);
        assert_eq!(find_fault(&file), Some(Fault::OutOfBounds));
    }
    for pages in 0..3 {
        let mut file = file.clone();
        set_meta(&mut file, META_HIGH_WATER, pages);
        assert_eq!(read_all(&file), Err(Error::Invalid));
    }
}

#[test]
fn cycles_and_shared_pages_are_errors() {
    let (branch, root) = root_pages(&small_file());
    let child = branch * PAGE + FIRST_ELEMENT + BRANCH_CHILD;
    for (target, wanted) in [
        (branch as u64, Fault::MultipleReferences),
        (4, Fault::KeyOrder),
        (2, Fault::InvalidType),
        (0, Fault::OutOfBounds),
        (1, Fault::OutOfBounds),
        (root as u64 + 1, Fault::OutOfBounds),
        (u64::MAX, Fault::OutOfBounds),
    ] {
        let mut file = small_file();
        set_bytes(&mut file, child, &target.to_le_bytes());
        assert_eq!(find_fault(&file), Some(wanted), "{target}");
    }
    // With a single element, key order cannot reveal that the branch points to itself.
    let mut file = small_file();
    set_bytes(&mut file, child, &(branch as u64).to_le_bytes());
    file[branch * PAGE + COUNT] = 1;
    assert_eq!(find_fault(&file), Some(Fault::MultipleReferences));
    // Two buckets share one tree: each can be read, but the check fails.
    let content = numbered_content(&[("key", 500), ("yek", 500)]);
    let mut file = write_file(&content);
    let (second, root) = root_pages(&file);
    let value = |index: usize| root * PAGE + FIRST_ELEMENT + 32 + (3 + 16) * index + 3;
    let first = file[value(0)..value(0) + 8].to_vec();
    assert_eq!(file[value(1)], second as u8);
    set_bytes(&mut file, value(1), &first);
    assert_eq!(crate::support::read_content(&open(&file)), Ok(content));
    assert_eq!(find_fault(&file), Some(Fault::MultipleReferences));
}

#[test]
fn too_deep_trees_are_errors() {
    // Branches of one key each, one below the other, longer than any tree.
    let mut file = write_file(&Content::new());
    let first = file.len() / PAGE;
    for id in first..first + 100 {
        let mut page = vec![0; PAGE];
        set_bytes(&mut page, 0, &(id as u64).to_le_bytes());
        (page[FLAGS], page[COUNT]) = (1, 1);
        set_bytes(&mut page, FIRST_ELEMENT, &16_u32.to_le_bytes());
        set_bytes(&mut page, FIRST_ELEMENT + 4, &1_u32.to_le_bytes());
        set_bytes(&mut page, FIRST_ELEMENT + BRANCH_CHILD, &(id as u64 + 1).to_le_bytes());
        page[FIRST_ELEMENT + 16] = b'k';
        file.extend(page);
    }
    set_meta(&mut file, META_ROOT, first as u64);
    set_meta(&mut file, META_HIGH_WATER, first as u64 + 100);
    assert_eq!(find_fault(&file), Some(Fault::TooDeep));
}

/// The value of a bucket that holds a bucket that holds a bucket, all inline.
fn nested_bucket(depth: usize) -> Vec<u8> {
    let mut value = [&[0; 16 + FLAGS][..], &[2, 0, 0, 0, 0, 0, 0, 0]].concat();
    for _ in 0..depth {
        let head: Vec<u8> =
            [1, 16, 1, value.len() as u32].iter().flat_map(|field| field.to_le_bytes()).collect();
        let page = [&[0; 16 + FLAGS][..], &[2, 0, 1, 0, 0, 0, 0, 0]].concat();
        value = [&page[..], &head, b"b", &value].concat();
    }
    value
}

#[test]
fn buckets_inside_buckets_are_keys_without_a_value() {
    for (depth, checked) in [(0, None), (1, None), (50, None), (70, Some(Fault::TooDeep))] {
        // The bucket's element is the pair that it would be without its flag.
        let wanted = Content::from([(b"b".to_vec(), revision_pairs(0, 0))]);
        let mut file = write_file(&wanted);
        let value = nested_bucket(depth);
        let page = 3 * PAGE;
        file.resize(page + 2 * PAGE, 0);
        set_bytes(&mut file, page + OVERFLOW, &1_u32.to_le_bytes());
        set_bytes(&mut file, page + FIRST_ELEMENT + 12, &(value.len() as u32).to_le_bytes());
        set_bytes(&mut file, page + FIRST_ELEMENT + 16 + 1, &value);
        set_meta(&mut file, META_HIGH_WATER, 5);
        let pairs = read_content(&open(&file)).expect("it is read").remove(&b"b"[..]).expect("b");
        let inner = (depth > 0).then(|| (b"b".to_vec(), vec![]));
        assert_eq!(pairs.into_iter().next(), inner);
        match checked {
            None => assert_eq!(read_all(&file), Ok(()), "{depth}"),
            wanted => assert_eq!(find_fault(&file), wanted),
        }
    }
}

#[test]
fn elements_outside_their_page_are_errors() {
    let leaf = 3 * PAGE;
    let element = leaf + FIRST_ELEMENT;
    for (at, value, wanted) in [
        (leaf + COUNT, 0xffff, Fault::Element),
        (element + 4, u32::MAX, Fault::Element),
        (element + 8, u32::MAX, Fault::Element),
        (element + 12, u32::MAX, Fault::Element),
        (element + 8, 0, Fault::Element),
        // Overlapping the element headers, and overlapping the next element.
        (element + 4, 16, Fault::Element),
        (element + 12, 400, Fault::Element),
        (leaf + OVERFLOW, u32::MAX, Fault::OutOfBounds),
        (leaf + OVERFLOW, 1, Fault::MultipleReferences),
        (leaf, 4, Fault::WrongId),
        (2 * PAGE, 3, Fault::WrongId),
        (leaf + FLAGS, 0x10 | 60 << 16, Fault::InvalidType),
        (leaf + FLAGS, 0x04 | 60 << 16, Fault::InvalidType),
        (leaf + FLAGS, 0x03 | 60 << 16, Fault::InvalidType),
    ] {
        let mut file = small_file();
        set_bytes(&mut file, at, &value.to_le_bytes());
        assert_eq!(find_fault(&file), Some(wanted), "{value:#x} at {at:#x}");
    }
}

#[test]
fn keys_ascend_within_pages_and_across_them() {
    let (branch, _) = root_pages(&small_file());
    let mut file = small_file();
    let count = usize::from(file[3 * PAGE + COUNT]);
    let first_key = 3 * PAGE + FIRST_ELEMENT + count * 16;
    file[first_key] = 1;
    assert_eq!(find_fault(&file), Some(Fault::KeyOrder), "within a leaf");
    let mut file = small_file();
    let count = usize::from(file[4 * PAGE + COUNT]);
    file[4 * PAGE + FIRST_ELEMENT + count * 16 + 7] -= 1;
    assert_eq!(find_fault(&file), Some(Fault::KeyOrder), "below its branch");
    let mut file = small_file();
    let count = usize::from(file[branch * PAGE + COUNT]);
    file[branch * PAGE + FIRST_ELEMENT + count * 16 + 17 + 7] -= 1;
    assert_eq!(find_fault(&file), Some(Fault::KeyOrder), "a branch above its leaf's neighbour");
}

#[test]
fn the_list_of_free_pages_is_checked() {
    let pages = small_file().len() / PAGE;
    let with_free = |ids: &[u64]| {
        let mut file = small_file();
        file[2 * PAGE + COUNT] = ids.len() as u8;
        for (at, id) in ids.iter().enumerate() {
            set_bytes(&mut file, 2 * PAGE + 16 + 8 * at, &id.to_le_bytes());
        }
        file
    };
    let last = pages as u64;
    assert_eq!(find_fault(&with_free(&[3])), Some(Fault::ReachableFreed));
    assert_eq!(find_fault(&with_free(&[0])), Some(Fault::ReachableFreed));
    assert_eq!(find_fault(&with_free(&[last])), Some(Fault::OutOfBounds));
    assert_eq!(find_fault(&with_free(&[u64::MAX])), Some(Fault::OutOfBounds));

    let grown = |ids: &[u64]| {
        let mut file = with_free(ids);
        file.resize(file.len() + PAGE, 0);
        set_meta(&mut file, META_HIGH_WATER, last + 1);
        file
    };
    assert_eq!(find_fault(&grown(&[])), Some(Fault::UnreachableUnfreed));
    assert_eq!(read_all(&grown(&[last])), Ok(()));
    assert_eq!(find_fault(&grown(&[last, last])), Some(Fault::AlreadyFreed));
    // A count too large for its field is stored before the first id.
    let mut file = grown(&[1, last]);
    set_bytes(&mut file, 2 * PAGE + COUNT, &[0xff, 0xff]);
    assert_eq!(read_all(&file), Ok(()));
    set_bytes(&mut file, 2 * PAGE + 16, &u64::MAX.to_le_bytes());
    assert_eq!(find_fault(&file), Some(Fault::Element));

    let mut file = grown(&[]);
    set_meta(&mut file, META_FREELIST, u64::MAX);
    assert_eq!(read_all(&file).err(), None, "etcd's own files have no list");
    set_meta(&mut file, META_FREELIST, 3);
    assert_eq!(find_fault(&file), Some(Fault::InvalidType));
}

#[test]
fn invalid_buckets_and_revisions_are_reported() {
    let (_, root) = root_pages(&small_file());
    let mut file = small_file();
    file[root * PAGE + FIRST_ELEMENT] = 0;
    assert_eq!(read_all(&file), Err(Error::IncompatibleValue));
    let mut file = small_file();
    set_bytes(&mut file, root * PAGE + FIRST_ELEMENT + 12, &15_u32.to_le_bytes());
    assert_eq!(read_all(&file), Err(Error::IncompatibleValue));
    let short = Content::from([(b"key".to_vec(), [(vec![1; 16], vec![])].into())]);
    assert_eq!(open(&write_file(&short)).snapshot_status(), Err(Error::NotARevision));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(500))]

    #[test]
    fn no_change_of_bytes_panics(
        changes in vec((any::<prop::sample::Index>(), any::<u8>()), 1..8),
        fields in vec((any::<prop::sample::Index>(), any::<u32>()), 0..3),
        high_water in prop::option::weighted(0.2, 0_u64..12),
    ) {
        let mut file = small_file();
        for (at, byte) in changes {
            // The structural fields are at the start of each page.
            let at = at.index(file.len());
            file[at / PAGE * PAGE + at % PAGE % 600] = byte;
        }
        for (at, field) in fields {
            let at = at.index(file.len() / 4) * 4;
            set_bytes(&mut file, at / PAGE * PAGE + at % 64, &field.to_le_bytes());
        }
        if let Some(high_water) = high_water {
            set_meta(&mut file, META_HIGH_WATER, high_water);
        }
        // The file may still be valid, since values are arbitrary.
        let _ = read_all(&file);
    }

    #[test]
    fn random_bytes_behind_good_metas_do_not_panic(
        words in vec(any::<u64>(), PAGE / 8..3 * PAGE / 8),
    ) {
        let mut file = small_file()[..2 * PAGE].to_vec();
        file.extend(words.iter().flat_map(|word| word.to_le_bytes()));
        let pages = (file.len() / PAGE) as u64;
        set_meta(&mut file, META_HIGH_WATER, pages);
        set_meta(&mut file, META_ROOT, pages - 1);
        prop_assert!(read_all(&file).is_err());
    }
}
