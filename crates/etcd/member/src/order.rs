//! Insertion sort for short lists: URLs, ids, role names, buckets.
//!
//! The standard library's sort adds about five kilobytes per element type to the wasm module that
//! every page load waits for, and a member sorts thirty types. Lists that clients can make long,
//! such as a range response, still use the library's sort.

pub fn sort<T: Ord>(list: &mut [T]) {
    sort_by(list, |one, other| one < other);
}

/// A stable sort.
pub fn sort_by<T>(list: &mut [T], is_before: impl Fn(&T, &T) -> bool) {
    for end in 1..list.len() {
        let mut at = end;
        while at > 0 && is_before(&list[at], &list[at - 1]) {
            list.swap(at, at - 1);
            at -= 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sorts_stably() {
        let mut list = ["d", "b", "a", "c", "b"];
        sort(&mut list);
        assert_eq!(list, ["a", "b", "b", "c", "d"]);
        let mut pairs = [(2, 'a'), (1, 'b'), (2, 'c'), (1, 'd')];
        sort_by(&mut pairs, |one, other| one.0 < other.0);
        assert_eq!(pairs, [(1, 'b'), (1, 'd'), (2, 'a'), (2, 'c')]);
        sort::<u8>(&mut []);
    }
}
