//! Groups keys for the tree view: keys with the same prefix up to the next `/` form one row. This
//! has no counterpart in etcd.

use proto::mvccpb::KeyValue;

/// The keys of each row. `kvs` must be sorted and share their first `from` bytes. No row is empty.
pub(super) fn group_rows(kvs: &[KeyValue], from: usize) -> Vec<&[KeyValue]> {
    let is_one = |a: &KeyValue, b: &KeyValue| match group_prefix(&a.key, from) {
        Some(prefix) => b.key.starts_with(prefix),
        None => false,
    };
    kvs.chunk_by(is_one).collect()
}

/// The name of a key's group: its prefix up to the first `/` after the first `from` bytes. A `/`
/// directly at `from` is skipped, so that no row is named just `/`. `None` if the key is a leaf.
pub(super) fn group_prefix(key: &[u8], from: usize) -> Option<&[u8]> {
    let after = from + 1;
    let at = key.get(after..)?.iter().position(|byte| *byte == b'/')?;
    Some(&key[..=after + at])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row_names(keys: &[&str], prefix: &str) -> Vec<(String, usize)> {
        let kv =
            |key: &&str| KeyValue { key: key.as_bytes().to_vec().into(), ..Default::default() };
        let kvs: Vec<KeyValue> = keys.iter().map(kv).collect();
        let row = |row: &&[KeyValue]| {
            let key = &row[0].key;
            let name = group_prefix(key, prefix.len()).unwrap_or(key);
            (String::from_utf8_lossy(name).into_owned(), row.len())
        };
        group_rows(&kvs, prefix.len()).iter().map(row).collect()
    }

    #[test]
    fn keys_sharing_a_prefix_up_to_a_slash_form_one_row() {
        let keys = ["/a/x", "/a/y", "/b", "/b/", "/b/c/d", "/b0", "c", "c/", "c//d"];
        for (prefix, expected) in [
            ("", &[("/a/", 2), ("/b", 1), ("/b/", 2), ("/b0", 1), ("c", 1), ("c/", 2)][..]),
            ("/", &[("/a/", 2), ("/b", 1), ("/b/", 2), ("/b0", 1)]),
            ("/a/", &[("/a/x", 1), ("/a/y", 1)]),
            ("/b/", &[("/b/", 1), ("/b/c/", 1)]),
            ("/b", &[("/b", 1), ("/b/", 1), ("/b/c/", 1), ("/b0", 1)]),
            ("c/", &[("c/", 1), ("c//d", 1)]),
        ] {
            let below: Vec<&str> =
                keys.iter().filter(|key| key.starts_with(prefix)).copied().collect();
            let expected: Vec<(String, usize)> =
                expected.iter().map(|(row, count)| ((*row).to_string(), *count)).collect();
            assert_eq!(row_names(&below, prefix), expected, "below {prefix:?}");
        }
    }
}
