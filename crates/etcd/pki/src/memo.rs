//! Remembers results of the curve's arithmetic, which is a fifth of the time that a Kubernetes cluster
//! takes to start. Each is a function of its key alone, so no run can tell whether it was remembered.

use std::sync::Mutex;

use sha2::{Digest as _, Sha256};

const SLOT_COUNT: usize = 1024;

type Key = [u8; 32];

/// A table of fixed size, so that a dropped session leaves no allocation behind. A new result replaces
/// the one in its slot.
pub(crate) struct Memo<T>(Mutex<[Option<(Key, T)>; SLOT_COUNT]>);

impl<T: Clone> Memo<T> {
    pub(crate) const fn new() -> Memo<T> {
        Memo(Mutex::new([const { None }; SLOT_COUNT]))
    }

    /// It never waits for the lock, whose holder may not exist in a forked process.
    pub(crate) fn get_or_compute(&self, parts: &[&[u8]], compute: impl FnOnce() -> T) -> T {
        let add = |hash: Sha256, part: &&[u8]| {
            hash.chain_update(part.len().to_le_bytes()).chain_update(part)
        };
        let key: Key = parts.iter().fold(Sha256::new(), add).finalize().into();
        let slot = usize::from(u16::from_le_bytes([key[0], key[1]])) % SLOT_COUNT;
        if let Ok(slots) = self.0.try_lock()
            && let Some((known_key, known)) = &slots[slot]
            && *known_key == key
        {
            return known.clone();
        }

        let value = compute();
        if let Ok(mut slots) = self.0.try_lock() {
            slots[slot] = Some((key, value.clone()));
        }
        value
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_same_parts_get_the_remembered_value() {
        let memo = Memo::new();
        assert_eq!(memo.get_or_compute(&[b"ab", b"c"], || 1), 1);
        assert_eq!(memo.get_or_compute(&[b"a", b"bc"], || 2), 2);
        assert_eq!(memo.get_or_compute(&[b"ab", b"c"], || 3), 1);
    }

    #[test]
    fn keys_that_share_a_slot_keep_their_own_values() {
        let memo = Memo::new();
        for number in (0..2 * SLOT_COUNT).chain(0..2 * SLOT_COUNT) {
            assert_eq!(memo.get_or_compute(&[&number.to_le_bytes()], || number), number);
        }
    }
}
