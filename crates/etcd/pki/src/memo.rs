//! Remembers results of the curve's arithmetic, which is a fifth of the time that a Kubernetes cluster
//! takes to start. Each is a function of its key alone, so no run can tell whether it was remembered.

use std::collections::BTreeMap;
use std::sync::Mutex;

use sha2::{Digest as _, Sha256};

const ENTRIES_MAX: usize = 1024;

pub(crate) struct Memo<T>(Mutex<BTreeMap<[u8; 32], T>>);

impl<T: Clone> Memo<T> {
    pub(crate) const fn new() -> Memo<T> {
        Memo(Mutex::new(BTreeMap::new()))
    }

    /// It never waits for the lock, whose holder may not exist in a forked process.
    pub(crate) fn get_or_compute(&self, parts: &[&[u8]], compute: impl FnOnce() -> T) -> T {
        let add = |hash: Sha256, part: &&[u8]| {
            hash.chain_update(part.len().to_le_bytes()).chain_update(part)
        };
        let key = parts.iter().fold(Sha256::new(), add).finalize().into();
        if let Some(known) = self.0.try_lock().ok().and_then(|all| all.get(&key).cloned()) {
            return known;
        }

        let value = compute();
        if let Ok(mut all) = self.0.try_lock() {
            if all.len() >= ENTRIES_MAX {
                all.clear();
            }
            all.insert(key, value.clone());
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
}
