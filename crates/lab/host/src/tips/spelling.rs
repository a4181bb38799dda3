//! Finds the known name closest to a misspelt one.

/// The unique nearest name within one edit for short words, or two for longer ones. An edit is an
/// insertion, deletion, substitution or transposition.
pub(super) fn closest_name<'a>(
    typed: &str,
    names: impl IntoIterator<Item = &'a str>,
) -> Option<&'a str> {
    let length = typed.chars().count();
    if !(2..=40).contains(&length) {
        return None;
    }
    let limit = if length <= 4 { 1 } else { 2 };
    let mut best: Option<(usize, &str)> = None;
    let mut is_unique = true;
    for name in names {
        let distance = strsim::osa_distance(typed, name);
        match best {
            _ if distance > limit || name == typed => {}
            Some((min_distance, _)) if distance > min_distance => {}
            Some((min_distance, other)) if distance == min_distance => is_unique &= other == name,
            _ => (best, is_unique) = (Some((distance, name)), true),
        }
    }
    best.filter(|_| is_unique).map(|(_, name)| name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_that_are_near_are_found() {
        for (left, right, edits) in [
            ("ectd", "etcd", 1),
            ("etcdclt", "etcdctl", 1),
            ("", "abc", 3),
            ("gte", "get", 1),
            ("a", "a", 0),
        ] {
            assert_eq!(strsim::osa_distance(left, right), edits, "{left} {right}");
        }
        let names = ["etcd", "etcdctl", "get", "cat", "cut"];
        for (typed, name) in [
            ("ectd", Some("etcd")),
            ("ectdctl", Some("etcdctl")),
            ("etctctl", Some("etcdctl")),
            ("ct", None),
            ("frobnicate", None),
            ("x", None),
        ] {
            assert_eq!(closest_name(typed, names), name, "{typed}");
        }
    }
}
