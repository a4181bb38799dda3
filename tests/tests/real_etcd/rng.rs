//! A small seeded random number generator, so that a failing sequence can be reproduced.

use test_support::XorShift64;

pub(crate) struct Rng(XorShift64);

impl Rng {
    pub(crate) fn new(seed: u64) -> Rng {
        Rng(XorShift64(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15) | 1))
    }

    fn next_u64(&mut self) -> u64 {
        self.0.next_u64().wrapping_mul(0x2545_f491_4f6c_dd1d) >> 11
    }

    /// Returns a number in `0..end`.
    pub(crate) fn below(&mut self, end: u64) -> u64 {
        self.next_u64() % end
    }

    /// Returns true with probability `1 / many`.
    pub(crate) fn one_in(&mut self, many: u64) -> bool {
        self.below(many) == 0
    }

    pub(crate) fn pick<'a, T>(&mut self, of: &'a [T]) -> &'a T {
        &of[self.below(of.len() as u64) as usize]
    }
}
