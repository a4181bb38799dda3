//! Round trips, the layout of written files, corruption, and the writer's errors.

use std::collections::BTreeMap;

use bolt::{ChecksumStatus, Db, Error, MAX_KEY_SIZE_BYTES, PAGE_SIZE_BYTES, Writer, write};
use proptest::collection::{btree_map, vec};
use proptest::prelude::*;

use crate::support::{
    Content, numbered_content, open, read_content, revision_pairs, write_file, write_with_page_size,
};

/// Mostly short, sometimes longer than a page or several.
fn any_bytes(long: usize) -> impl Strategy<Value = Vec<u8>> {
    prop_oneof![
        8 => vec(any::<u8>(), 1..24),
        3 => vec(any::<u8>(), 1..700),
        1 => (1..long, any::<u8>()).prop_map(|(len, fill)| vec![fill; len]),
    ]
}

fn any_content(pairs: usize) -> impl Strategy<Value = Content> {
    let value = prop_oneof![1 => Just(vec![]), 9 => any_bytes(20_000)];
    btree_map(any_bytes(900), btree_map(any_bytes(9_000), value, 0..pairs), 0..7)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    #[test]
    fn a_file_round_trips(wanted in any_content(120), shift in 0_u32..7) {
        let file = write_with_page_size(1024 << shift, &wanted);
        let db = open(&file);
        prop_assert_eq!(db.page_size_bytes(), 1024 << shift);
        prop_assert_eq!(db.size_bytes(), file.len() as u64);
        prop_assert_eq!(db.check(), Ok(()));
        prop_assert_eq!(db.verify_checksum(), ChecksumStatus::Good);
        prop_assert_eq!(read_content(&db), Ok(wanted));
    }

    #[test]
    fn an_incremental_write_equals_a_full_write(
        wanted in any_content(120), at: prop::sample::Index, size in 0_u64..200_000,
    ) {
        let pairs: usize = wanted.values().map(|pairs| pairs.len() + 1).sum();
        let stop = at.index(pairs + 1);
        let mut writer = Writer::default();
        let mut stopped = None;
        let mut done = 0;
        let mut stop_here = |writer: &mut Writer| {
            if done == stop {
                let onward = writer.continuation();
                let before = std::mem::replace(writer, onward).finish();
                stopped = Some((before, writer.omitted_range()));
            }
            done += 1;
        };
        stop_here(&mut writer);
        for (name, pairs) in &wanted {
            writer.begin_bucket(name).unwrap();
            stop_here(&mut writer);
            for (key, value) in pairs {
                writer.put(key, value).unwrap();
                stop_here(&mut writer);
            }
        }
        writer.grow_to(size);
        let mut file = writer.finish().unwrap();
        let (before, left_out) = stopped.expect("the place is one of them");
        let left_out = left_out.start as usize..left_out.end as usize;
        file.splice(left_out.start..left_out.start, before.unwrap()[left_out].to_vec());
        prop_assert!(file == write(wanted, size).unwrap());
    }

    #[test]
    fn a_trailer_behind_the_pages_changes_nothing(wanted in any_content(20), trailer in vec(any::<u8>(), 0..5000)) {
        let mut file = write_file(&wanted);
        let before = open(&file).snapshot_status();
        file.extend(trailer);
        let db = open(&file);
        prop_assert_eq!(db.verify_checksum(), ChecksumStatus::Good);
        prop_assert_eq!(read_content(&db), Ok(wanted));
        prop_assert_eq!(db.snapshot_status(), before);
    }

    #[test]
    fn any_flipped_bit_is_detected_or_harmless(wanted in any_content(40), at: prop::sample::Index, bit in 0_u8..8) {
        let mut file = write_file(&wanted);
        let at = at.index(file.len());
        file[at] ^= 1_u8 << bit;
        let db = open(&file);
        if at < 2 * PAGE_SIZE_BYTES as usize {
            // The other meta page describes the same state.
            prop_assert_eq!(read_content(&db), Ok(wanted));
            prop_assert_eq!(db.verify_checksum(), ChecksumStatus::Good);
        } else {
            prop_assert_eq!(db.verify_checksum(), ChecksumStatus::Bad);
        }
    }
}

#[test]
fn a_file_grows_by_free_pages_and_never_shrinks_below_its_buckets() {
    let wanted = numbered_content(&[("key", 500), ("lease", 3)]);
    let page = u64::from(PAGE_SIZE_BYTES);
    let compact = write(&wanted, 0).expect("a file");
    let pages = compact.len() as u64 / page;
    for (size_min, found) in [
        (page, pages),
        (pages * page, pages),
        (pages * page + 1, pages + 1),
        // More free pages than a list on one page could name.
        (4000 * page, 4000),
    ] {
        let file = write(&wanted, size_min).expect("a file");
        assert_eq!(file.len() as u64, found * page);
        let db = open(&file);
        assert_eq!((db.check(), db.verify_checksum()), (Ok(()), ChecksumStatus::Good));
        assert_eq!(read_content(&db).as_ref(), Ok(&wanted));
        let status = db.snapshot_status().expect("it is whole");
        assert_eq!(status.total_size_bytes, found * page);
    }
}

#[test]
fn thousands_of_revisions_come_back_in_order() {
    for count in [0, 1, 25, 26, 100, 5_000, 40_000] {
        let wanted = Content::from([(b"key".to_vec(), revision_pairs(count, 30))]);
        let file = write_file(&wanted);
        let db = open(&file);
        assert_eq!(db.check(), Ok(()));
        assert_eq!(read_content(&db), Ok(wanted), "{count}");
        let status = db.snapshot_status().expect("it is whole");
        assert_eq!((status.revision, status.total_key), (i64::from(count), u64::from(count)));
    }
}

#[test]
fn pairs_share_the_memory_of_the_file() {
    let file = bytes::Bytes::from(write_file(&numbered_content(&[("a", 3), ("b", 3000)])));
    let db = Db::open(file.clone()).expect("a database");
    for bucket in db.buckets().expect("buckets") {
        for pair in db.pairs(&bucket).expect("a bucket") {
            let (key, value) = pair.expect("a pair");
            for part in [key, value] {
                assert!(file.as_ptr_range().contains(&part.as_ptr()), "a copy");
            }
        }
    }
}

#[test]
fn leaves_are_filled_to_nine_tenths() {
    // 16 bytes of element, 17 of key, 67 of value: 36 make 3600 bytes, and 37 are over 3686.
    let pairs = revision_pairs(36 * 100, 67);
    let file = write_file(&Content::from([(b"key".to_vec(), pairs)]));
    let pages = file.len() / PAGE_SIZE_BYTES as usize;
    // 99 leaves and the last, which bbolt would not split either; a branch; and four others.
    assert_eq!(pages, 100 + 1 + 4);
    let leaf = &file[3 * PAGE_SIZE_BYTES as usize..];
    assert_eq!(u16::from_le_bytes([leaf[10], leaf[11]]), 36);
}

#[test]
fn small_buckets_are_inline_in_the_root() {
    // 16 of the leaf's header, then 16 of element, 8 of key and 984 of value: exactly a quarter.
    let bucket =
        |len: usize| Content::from([(b"b".to_vec(), BTreeMap::from([(vec![1; 8], vec![2; len])]))]);
    let pages = |content: &Content| write_file(content).len() / PAGE_SIZE_BYTES as usize;
    assert_eq!(pages(&bucket(984)), 4);
    assert_eq!(pages(&bucket(985)), 5);
    assert_eq!(pages(&Content::new()), 4);
    assert_eq!(pages(&numbered_content(&[("a", 0), ("b", 0)])), 4);
}

#[test]
fn the_writer_rejects_the_same_input_as_bbolt() {
    let key = vec![1; MAX_KEY_SIZE_BYTES as usize];
    let long = vec![1; MAX_KEY_SIZE_BYTES as usize + 1];
    let mut writer = Writer::default();
    writer.begin_bucket(b"b").expect("a bucket");
    writer.put(&key, b"").expect("the longest key");
    for (error, name, keys) in [
        (Error::KeyRequired, &b"b"[..], &[&b""[..]][..]),
        (Error::KeyTooLarge, b"b", &[&long]),
        (Error::OutOfOrder, b"b", &[b"k", b"k"]),
        (Error::OutOfOrder, b"b", &[b"k", b"j"]),
        (Error::BucketNameRequired, b"", &[]),
        (Error::KeyTooLarge, &long, &[]),
    ] {
        let pairs: Vec<_> = keys.iter().map(|key| (key, b"")).collect();
        assert_eq!(write([(name, pairs)], 0), Err(error), "{error}");
    }
    let none: [(&[u8], &[u8]); 0] = [];
    assert_eq!(write([(b"b", none), (b"a", none)], 0), Err(Error::OutOfOrder));
    assert_eq!(write([(b"b", none), (b"b", none)], 0), Err(Error::OutOfOrder));
    assert_eq!(Writer::default().put(b"k", b"v"), Err(Error::BucketNotFound));
    for size in [0, 512, 4095, 1 << 17] {
        assert_eq!(Writer::with_page_size(size).err(), Some(Error::PageSize));
    }
}

#[test]
fn a_value_that_is_too_long_is_refused_and_stays_refused() {
    // The buffer is never touched, so the OS allocates no memory for it.
    let huge = vec![0; bolt::MAX_VALUE_SIZE_BYTES as usize + 1];
    let mut writer = Writer::default();
    writer.begin_bucket(b"b").expect("a bucket");
    assert_eq!(writer.put(b"k", &huge), Err(Error::ValueTooLarge));
    assert_eq!(writer.put(b"l", b"small"), Err(Error::ValueTooLarge));
    assert_eq!(writer.finish(), Err(Error::ValueTooLarge));
}
