//! Builds small databases with our own writer.

use inspect::Database;
use sha2::{Digest, Sha256};
use store_report::snapshot::Summary;
pub(crate) use test_support::XorShift64 as Random;

/// A put, or with `None` a delete.
pub(crate) type Change = (Vec<u8>, Option<Vec<u8>>);

/// Puts and deletes over 60 keys, with a few values that need overflow pages.
pub(crate) fn random_changes(count: usize, largest_bytes: usize) -> Vec<Change> {
    let mut random = Random(0x9e37_79b9_7f4a_7c15);
    let change = |at: usize| {
        let directory = ["/registry/pods/a/", "/registry/x.io/ovens/", "app/", ""][random.below(4)];
        let key = format!("{directory}k{}", random.below(15));
        let length = if at % 97 == 5 { largest_bytes } else { random.below(200) };
        (key.into_bytes(), (random.below(6) > 0).then(|| vec![at as u8; length]))
    };
    (0..count).map(change).collect()
}

fn push_field(message: &mut Vec<u8>, tag: u8, mut number: usize, bytes: &[u8]) {
    message.push(tag);
    while number >= 0x80 {
        message.push(number as u8 | 0x80);
        number >>= 7;
    }
    message.push(number as u8);
    message.extend(bytes);
}

/// A database in which the changes have the revisions from 2 on.
pub(crate) fn build_database(changes: &[Change], page_bytes: u32, least_bytes: u64) -> Vec<u8> {
    let mut writer = bolt::Writer::with_page_size(page_bytes).expect("a valid size");
    writer.grow_to(least_bytes);
    writer.begin_bucket(b"cluster").expect("in order");
    writer.put(b"clusterVersion", b"3.5.0").expect("in order");
    writer.begin_bucket(b"key").expect("in order");
    for (revision, (key, value)) in (2_u64..).zip(changes) {
        let mut name = [&revision.to_be_bytes()[..], b"_", &[0; 8]].concat();
        let mut message = Vec::new();
        push_field(&mut message, 0x0a, key.len(), key);
        match value {
            Some(value) => {
                push_field(&mut message, 0x20, 1, &[]);
                push_field(&mut message, 0x2a, value.len(), value);
            }
            None => name.push(b't'),
        }
        writer.put(&name, &message).expect("in order");
    }
    writer.finish().expect("a valid file")
}

/// Appends the checksum, as `snapshot save` does.
pub(crate) fn with_checksum(mut file: Vec<u8>) -> Vec<u8> {
    file.extend(Sha256::digest(&file));
    file
}

/// Opens a file and checks that its parts add up.
pub(crate) fn checked_summary(file: &[u8]) -> Summary {
    let summary = Database::open(file).expect("a database").summary().clone();
    let space = serde_json::to_value(summary.space).expect("plain data");
    let parts = space.as_object().into_iter().flatten().filter_map(|(_, bytes)| bytes.as_u64());
    assert_eq!(parts.sum::<u64>(), file.len() as u64);
    summary
}
