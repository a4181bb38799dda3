//! Key ranges: those that checks request, and those that roles permit.

use store_report::{KeyQueryRange, PermissionView};

/// One key, with its value.
pub(crate) fn single_key(key: &str) -> KeyQueryRange {
    KeyQueryRange { key: key.as_bytes().to_vec(), limit: 1, ..KeyQueryRange::default() }
}

/// A range for counting keys with a prefix. The count is independent of the limit.
pub(crate) fn count_prefix(prefix: &str) -> KeyQueryRange {
    KeyQueryRange::prefix(prefix.as_bytes(), 1)
}

/// All keys with a prefix, without their values.
pub(crate) fn list_prefix(prefix: &str) -> KeyQueryRange {
    KeyQueryRange::prefix(prefix.as_bytes(), 0)
}

/// Whether the permissions together cover the whole range. As in etcd, adjacent ranges are merged.
pub(crate) fn is_permitted(
    permissions: &[PermissionView],
    write: bool,
    wanted: &KeyQueryRange,
) -> bool {
    let end_of = |key: &[u8], range_end: &[u8]| match range_end {
        [] => Some([key, &[0]].concat()),
        [0] => None,
        end => Some(end.to_vec()),
    };
    let wanted_end = end_of(&wanted.key, &wanted.range_end);
    // The end of the covered part of the range. `None` once it extends to the end of the keyspace.
    let mut covered = Some(wanted.key.clone());
    // Permissions can extend each other in any order, so iterate to a fixed point.
    for _ in 0..=permissions.len() {
        for permission in permissions {
            let grants = if write { permission.write } else { permission.read };
            let Some(reached) = &covered else { return true };
            if !grants || permission.key > *reached {
                continue;
            }
            match end_of(&permission.key, &permission.range_end) {
                None => covered = None,
                Some(end) if end > *reached => covered = Some(end),
                Some(_) => {}
            }
        }
    }
    match (covered, wanted_end) {
        (None, _) => true,
        (Some(_), None) => false,
        (Some(covered), Some(end)) => covered >= end,
    }
}

/// Whether the permissions grant only one kind of access, and only within a range.
pub(crate) fn is_limited_to(
    permissions: &[PermissionView],
    write: bool,
    limit: &KeyQueryRange,
) -> bool {
    let key = limit.key.clone();
    let range_end = limit.range_end.clone();
    let limit = [PermissionView { read: !write, write, key, range_end }];
    permissions.iter().all(|permission| {
        let range = KeyQueryRange {
            key: permission.key.clone(),
            range_end: permission.range_end.clone(),
            ..KeyQueryRange::default()
        };
        (!permission.read || is_permitted(&limit, false, &range))
            && (!permission.write || is_permitted(&limit, true, &range))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn adjacent_permissions_are_merged() {
        let permission = |key: &str, end: &str| PermissionView {
            read: true,
            write: key == "w",
            key: key.into(),
            range_end: end.into(),
        };
        let all =
            |permissions: &[PermissionView], wanted| is_permitted(permissions, false, &wanted);
        assert!(all(&[permission("/a/", "/a0")], count_prefix("/a/")));
        assert!(all(&[permission("/a/5", "/a0"), permission("/a/", "/a/5")], count_prefix("/a/")));
        assert!(!all(&[permission("/a/", "")], count_prefix("/a/")));
        assert!(!all(&[permission("/a/", "/a/5"), permission("/a/6", "/a0")], count_prefix("/a/")));
        assert!(all(&[permission("/a/", "")], single_key("/a/")));
        assert!(all(&[permission("", "\0")], count_prefix("")));
        assert!(!all(&[], single_key("x")));
        assert!(!is_permitted(&[permission("x", "")], true, &single_key("x")));
        assert!(is_permitted(&[permission("w", "")], true, &single_key("w")));
        let only =
            |key, end, prefix| is_limited_to(&[permission(key, end)], false, &count_prefix(prefix));
        assert!(only("/a/", "/a0", "/a/") && only("/a/1", "", "/a/"));
        assert!(!only("/a", "/a0", "/a/") && !only("/a/", "\0", "/a/") && !only("w", "", "w"));
    }
}
