//! The lab's only source of randomness: ChaCha8 keyed by seed, purpose, caller and the caller's
//! counter.
//!
//! A random value is a pure function of that key and independent of call order. Changing one
//! setting therefore does not shift the values of another, and time windows, pauses and the number
//! of workers cannot change a run.

use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::{RngCore, SeedableRng};

/// The use of a random value. Each purpose has a separate stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u64)]
pub enum Purpose {
    ElectionTimeout = 1,
    Latency = 2,
    Loss = 3,
    Duplicate = 4,
    Reorder = 5,
    DiskLatency = 6,
    CrashTear = 7,
    Faults = 8,
    Workload = 9,
    Host = 10,
    RequestId = 11,
    DiskRot = 12,
    VoteCrash = 13,
    TlsRandom = 14,
    StartCrash = 15,
}

/// The random word at position (`caller`, `number`) of a purpose's stream.
pub fn random_u64(seed: u64, purpose: Purpose, caller: u64, number: u64) -> u64 {
    let mut key = [0u8; 32];
    key[..8].copy_from_slice(&seed.to_le_bytes());
    key[8..16].copy_from_slice(&(purpose as u64).to_le_bytes());
    key[16..24].copy_from_slice(&caller.to_le_bytes());
    key[24..].copy_from_slice(&number.to_le_bytes());
    ChaCha8Rng::from_seed(key).next_u64()
}

/// A random value in `low..high`; `low` when the range is empty. The bias is below 2^-32 for ranges
/// that fit 32 bits.
pub fn random_range(
    seed: u64,
    purpose: Purpose,
    caller: u64,
    number: u64,
    low: u64,
    high: u64,
) -> u64 {
    let width = high.saturating_sub(low);
    if width <= 1 {
        return low;
    }
    low + ((u128::from(random_u64(seed, purpose, caller, number)) * u128::from(width)) >> 64) as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    /// These numbers must never change, or a seed would no longer reproduce its run.
    #[test]
    fn draws_are_pinned() {
        for ((seed, purpose, caller, number), expected) in [
            ((1, Purpose::Latency, 2, 3), 0x6b279daa46daffdc),
            ((2, Purpose::Latency, 2, 3), 0x1eb6a53ef38436a9),
            ((1, Purpose::Loss, 2, 3), 0x628bbbc0cd4dffbf),
            ((1, Purpose::Latency, 3, 3), 0x02215b08a9d6507c),
            ((1, Purpose::Latency, 2, 4), 0x1fe2ee289807d8ad),
        ] {
            assert_eq!(random_u64(seed, purpose, caller, number), expected);
        }
    }

    #[test]
    fn values_stay_within_the_range() {
        for number in 0..1000 {
            let value = random_range(7, Purpose::ElectionTimeout, 1, number, 10, 20);
            assert!((10..20).contains(&value), "{value}");
        }
        assert_eq!(random_range(7, Purpose::ElectionTimeout, 1, 1, 5, 5), 5);
    }
}
