//! Files that are damaged or are not databases: the cause is named, and the rest stays readable.

use inspect::Database;
use store_report::snapshot::{OpenError, PageFault, Problem};

use crate::support::{Random, build_database, checked_summary, random_changes, with_checksum};

const PAGE: usize = 1024;
const REVISIONS: u64 = 600;

fn sample_file() -> Vec<u8> {
    build_database(&random_changes(REVISIONS as usize, 3000), PAGE as u32, 0)
}

/// The id of the last branch page, which is the root of the bucket `key`.
fn key_root(file: &[u8]) -> usize {
    let is_branch =
        |id: &usize| file[id * PAGE..][..10] == [&id.to_le_bytes()[..], &[1, 0]].concat();
    (0..file.len() / PAGE).rfind(is_branch).expect("a branch")
}

#[test]
fn other_formats_are_named() {
    let mut other = bolt::Writer::default();
    other.begin_bucket(b"containers").unwrap();
    for (file, failure) in [
        (&b""[..], OpenError::Empty),
        (b"\x28\xb5\x2f\xfd\0\0", OpenError::Archive("zstd".into())),
        (b"SQLite format 3\0\x10\0", OpenError::Sqlite),
        ("Error: context deadline exceeded \u{e9}\n".repeat(999).as_bytes(), OpenError::Text),
        (b"\x04\0\0\0\0\0\0\x84\x08\x04\x10\0\0\0\0\0", OpenError::Wal),
        (b"\x08\xa1\xb2\xc3\xd4\x01\x12\x05hello", OpenError::RaftSnapshot),
        (&[0; 40_000], OpenError::Zeros),
        (&[0xc3; 40_000], OpenError::Unknown),
        (&sample_file()[..40], OpenError::TooShort),
        (&sample_file()[..2 * PAGE], OpenError::TooShort),
        (&other.finish().unwrap(), OpenError::OtherProgram),
    ] {
        assert_eq!(Database::open(file).err(), Some(failure));
    }
}

#[test]
fn a_changed_or_incomplete_checksum_leaves_everything_readable() {
    let mut file = with_checksum(sample_file());
    let cut = checked_summary(&file[..file.len() - 5]);
    assert_eq!(
        (cut.problems, cut.revisions),
        (vec![Problem::TrailingBytes { bytes: 27 }], REVISIONS)
    );
    *file.last_mut().unwrap() ^= 1;
    assert_eq!(checked_summary(&file).problems, [Problem::ChecksumMismatch]);
}

#[test]
fn damaged_meta_pages_lose_no_revision() {
    let mut file = sample_file();
    file[40] ^= 1;
    let one = checked_summary(&file);
    assert_eq!(
        (one.problems, one.status),
        (vec![Problem::MetaPage { page: 0 }], checked_summary(&sample_file()).status)
    );
    file[..2 * PAGE].fill(0);
    let both = checked_summary(&file);
    assert_eq!(
        both.problems,
        [Problem::BothMetaPages, Problem::Recovered { revisions: REVISIONS }]
    );
    assert_eq!((both.keys, both.status), (one.keys, None));
}

#[test]
fn a_truncated_file_yields_the_revisions_before_the_cut() {
    let file = sample_file();
    let cut = checked_summary(&file[..file.len() / 2 + 100]);
    assert!(matches!(cut.problems[..], [Problem::Truncated { .. }, Problem::Recovered { .. }]));
    assert!((REVISIONS / 3..REVISIONS * 2 / 3).contains(&cut.revisions), "{}", cut.revisions);
}

#[test]
fn a_cycle_or_a_reference_out_of_range_is_named_and_the_subtree_recovered() {
    let root = key_root(&sample_file());
    for (page, fault) in [(root as u64, PageFault::Repeated), (u64::MAX, PageFault::OutOfRange)] {
        let mut file = sample_file();
        file[root * PAGE + 24..][..8].copy_from_slice(&page.to_le_bytes());
        let summary = checked_summary(&file);
        assert_eq!(summary.problems[0], Problem::Page { page, fault });
        assert_eq!((summary.revisions, summary.status), (REVISIONS, None));
    }
}

#[test]
fn a_stale_copy_of_a_leaf_is_not_counted_twice() {
    let mut file =
        build_database(&random_changes(REVISIONS as usize, 0), PAGE as u32, 200 * PAGE as u64);
    file.copy_within(3 * PAGE..4 * PAGE, 199 * PAGE);
    file[199 * PAGE] = 199;
    file[..2 * PAGE].fill(0);
    assert_eq!(checked_summary(&file).revisions, REVISIONS);
}

#[test]
fn no_damage_causes_a_panic_or_escapes_the_checksum() {
    let intact = with_checksum(sample_file());
    for seed in test_support::sample(1..=1500_u64, 10) {
        let mut random = Random(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        let mut file = intact.clone();
        let pages = file.len() / PAGE;
        for _ in 0..=random.below(6) {
            // The branch pages and the root are at the end.
            let page = if random.below(2) == 0 {
                pages - 1 - random.below(4)
            } else {
                random.below(pages)
            };
            let start = page * PAGE;
            let other = random.below(pages);
            match random.below(6) {
                0 => file[start + random.below(64)] = random.below(256) as u8,
                1 => file[start + random.below(PAGE)] ^= 1 << random.below(8),
                2 => file[start + 4 * random.below(60)..][..8].fill(0xff),
                3 => {
                    file[start + 8 * random.below(30)..][..8].copy_from_slice(&other.to_le_bytes())
                }
                4 => file.copy_within(other * PAGE + 8..(other + 1) * PAGE, start + 8),
                _ => file[start..start + PAGE].fill(0),
            }
        }
        if random.below(5) == 0 {
            file.truncate(random.below(file.len() - 32));
        }
        let Ok(mut database) = Database::open(&file[..]) else { continue };
        assert_eq!(checked_summary(&file).problems.is_empty(), file == intact, "seed {seed}");
        for listed in database.list_keys(true, 3).unwrap() {
            assert!(
                !database.revisions(&listed.key, i64::MAX, 5).unwrap().is_empty(),
                "seed {seed}"
            );
            database.value(&listed.key, i64::MAX).unwrap();
        }
    }
}

/// The sample with three more pages, and a synced freelist of these ids, as etcd 3.3 writes one.
fn with_freelist(ids: &[u64]) -> Vec<u8> {
    let least_bytes = (sample_file().len() + 3 * PAGE) as u64;
    let mut file =
        build_database(&random_changes(REVISIONS as usize, 3000), PAGE as u32, least_bytes);
    for meta in [16, PAGE + 16] {
        file[meta + 32..][..8].copy_from_slice(&2_u64.to_le_bytes());
        let fnv = primitives::fnv1a_64(&file[meta..meta + 56]);
        file[meta + 56..][..8].copy_from_slice(&fnv.to_le_bytes());
    }
    file[2 * PAGE + 10] = ids.len() as u8;
    let list: Vec<u8> = ids.iter().flat_map(|id| id.to_le_bytes()).collect();
    file[2 * PAGE + 16..][..list.len()].copy_from_slice(&list);
    file
}

#[test]
fn a_synced_freelist_must_name_exactly_the_unused_pages() {
    let end = (sample_file().len() / PAGE) as u64;
    let intact = checked_summary(&with_freelist(&[end, end + 1, end + 2]));
    assert_eq!((intact.problems, intact.space.free_bytes), (vec![], 3 * PAGE as u64));
    for (ids, page) in [(&[end, end + 2][..], end + 1), (&[5, end, end + 1, end + 2], 5)] {
        let summary = checked_summary(&with_freelist(ids));
        assert_eq!(summary.problems, [Problem::Page { page, fault: PageFault::Freelist }]);
        assert_eq!(summary.revisions, REVISIONS);
    }
}
