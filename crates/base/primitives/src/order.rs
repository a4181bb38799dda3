//! Sorting without code for each type.
//!
//! The standard library compiles about 5 KB of wasm for every type that is sorted, and for every
//! type that is collected into an ordered map or set. Hot paths still use it directly.

use std::cmp::Ordering;

/// Sorts like [`slice::sort`].
pub fn sort<T: Ord>(items: &mut [T]) {
    sort_by(items, T::cmp);
}

/// Sorts like [`slice::sort_by`], and is stable too.
pub fn sort_by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    let mut sources =
        sorted_indexes(items.len(), &|one, other| compare(&items[one], &items[other]));
    for start in 0..sources.len() {
        let mut place = start;
        // Follows one cycle of the permutation. A place that is done is its own source.
        while sources[place] != start {
            let source = std::mem::replace(&mut sources[place], place);
            items.swap(place, source);
            place = source;
        }
        sources[place] = place;
    }
}

#[inline(never)]
fn sorted_indexes(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<usize> {
    let mut indexes = Vec::from_iter(0..count);
    indexes.sort_by(|one, other| compare(*one, *other));
    indexes
}

/// Collects into an ordered map or set by inserting each item.
pub fn collect_ordered<C: Default + Extend<T>, T>(items: impl IntoIterator<Item = T>) -> C {
    let mut collection = C::default();
    collection.extend(items);
    collection
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_short_list_is_sorted_as_the_standard_library_sorts_it() {
        for digits in 0..4_u32.pow(6) {
            let mut items = Vec::from_iter((0..6).map(|at| (digits >> (2 * at) & 3, at)));
            let mut expected = items.clone();
            expected.sort_by_key(|item| item.0);
            super::sort_by(&mut items, |one, other| one.0.cmp(&other.0));
            assert_eq!(items, expected);
        }
    }
}
