//! The summary and the queries of intact files, compared with a model and with `bolt::Db`.

use std::collections::BTreeMap;

use inspect::{Database, Source};
use store_report::snapshot::{Checksum, Name, OpenError};

use crate::support::{build_database, checked_summary, random_changes, with_checksum};

#[test]
fn the_status_equals_that_of_the_in_memory_reader_at_every_page_size() {
    for (page_bytes, count) in [(1024, 3000), (4096, 0), (4096, 3), (16384, 900), (65536, 900)] {
        let file = with_checksum(build_database(&random_changes(count, 70_000), page_bytes, 0));
        let expected = bolt::Db::open(file.clone().into()).unwrap().snapshot_status().unwrap();
        let summary = checked_summary(&file);
        let status = summary.status.unwrap();
        assert_eq!(
            (status.hash, status.revision, status.total_key, status.total_size),
            (expected.hash, expected.revision, expected.total_key, expected.total_size_bytes)
        );
        assert_eq!((summary.checksum, summary.problems), (Checksum::Valid, vec![]));
    }
}

#[test]
fn keys_revisions_and_values_match_the_changes() {
    let changes = random_changes(2000, 70_000);
    let file = build_database(&changes, 4096, 0);
    let mut database = Database::open(&file[..]).unwrap();
    let newest: BTreeMap<_, _> = changes.iter().cloned().collect();
    let live: Vec<_> = newest
        .iter()
        .filter_map(|(key, value)| Some((key.clone(), value.as_ref()?.len() as u64)))
        .collect();
    let listed = database.list_keys(false, 100).unwrap().into_iter().map(|it| (it.key, it.bytes));
    assert_eq!(listed.collect::<Vec<_>>(), live);
    assert_eq!(database.list_keys(true, 100).unwrap().len(), newest.len());
    let most_history = database.summary().most_history_keys[0].key.0.clone();
    assert!(database.list_keys(true, 5).unwrap().iter().any(|it| it.key == most_history));
    for key in newest.keys() {
        let own: Vec<_> = (2..).zip(&changes).filter(|(_, change)| change.0 == *key).collect();
        let revisions = database.revisions(key, i64::MAX, 1000).unwrap();
        assert!(revisions.iter().rev().map(|it| it.revision).eq(own.iter().map(|it| it.0)));
        for (revision, (_, value)) in own.iter().filter(|it| it.1.1.is_some()) {
            assert_eq!(database.value(key, *revision).unwrap().map(|it| it.value), *value);
        }
    }
    let summary = database.summary();
    assert_eq!(
        (summary.keys, summary.revisions, summary.revision),
        (live.len() as u64, 2000, 2001)
    );
    let mut prefixes: Vec<_> = summary.prefixes.iter().map(|it| it.prefix.to_string()).collect();
    prefixes.sort();
    assert_eq!(prefixes, ["", "/registry/pods/", "/registry/x.io/ovens/", "app/"]);
}

#[test]
fn each_revision_counts_as_live_data_history_or_a_tombstone() {
    let put = |key: &str, length| (key.into(), Some(vec![0; length]));
    let changes = [put("a", 100), put("b", 10), put("a", 1), ("b".into(), None)];
    let mut file = build_database(&changes, 4096, 10 * 4096);
    file.resize(16 * 4096, 0);
    let space = checked_summary(&file).space;
    // An element, a revision, a key of one byte, a version, and the value's tag and length.
    let put_bytes = 16 + 17 + 3 + 2 + 2;
    assert_eq!((space.live_bytes, space.history_bytes), (put_bytes + 1, 2 * put_bytes + 110));
    assert_eq!(space.tombstone_bytes, 16 + 18 + 3);
    assert_eq!((space.free_bytes, space.preallocated_bytes), (7 * 4096, 6 * 4096));
}

/// A file of 5 GiB: a database with zeros after it.
struct SparseFile<'f> {
    start: &'f [u8],
    /// The number of reads that succeed.
    reads: usize,
}

impl Source for SparseFile<'_> {
    fn size(&self) -> u64 {
        5 << 30
    }

    fn read(&mut self, offset: u64, buffer: &mut [u8]) -> Result<(), String> {
        self.reads = self.reads.checked_sub(1).ok_or("too many reads")?;
        assert!(buffer.len() <= 4 << 20);
        let own = self.start.iter().skip(offset as usize).chain(std::iter::repeat(&0));
        buffer.iter_mut().zip(own).for_each(|(byte, own)| *byte = *own);
        Ok(())
    }
}

#[test]
fn a_large_file_is_read_in_few_slices_and_a_failed_read_is_reported() {
    let start = &build_database(&random_changes(20_000, 0), 1024, 0);
    let summary = Database::open(SparseFile { start, reads: 80 }).unwrap().summary().clone();
    assert_eq!(summary.space.preallocated_bytes, (5 << 30) - start.len() as u64);
    let failure = Database::open(SparseFile { start, reads: 4 }).err();
    assert_eq!(failure, Some(OpenError::Read("too many reads".into())));
}

#[test]
fn a_key_is_displayed_as_safe_text() {
    let name = Name([&b"a\x1b[0m\n\xff\\"[..], "\u{e9}\u{202e}".as_bytes()].concat());
    let expected = "a\\x1b[0m\\x0a\\xff\\\\\u{e9}\\xe2\\x80\\xae";
    assert_eq!(serde_json::to_value(&name).unwrap(), expected);
}
