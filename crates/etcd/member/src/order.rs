//! Two sorting functions of the stable API. New code calls the standard library directly.

pub fn sort<T: Ord>(list: &mut [T]) {
    list.sort();
}

/// A stable sort.
pub fn sort_by<T>(list: &mut [T], is_before: impl Fn(&T, &T) -> bool) {
    list.sort_by(|one, other| is_before(other, one).cmp(&is_before(one, other)));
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
