//! Request ids (`pkg/idutil`), and random values for salts, tokens and read rounds. Each random
//! value consumes an id, so no two members share one.

use crate::Micros;
use crate::rng::{Purpose, random_u64};

pub(super) struct IdGenerator {
    seed: u64,
    member_id: u64,
    last: u64,
}

impl IdGenerator {
    /// Ids combine the member id, the start time and a counter, so a restart never repeats one.
    pub(super) fn new(seed: u64, member_id: u64, now: Micros) -> IdGenerator {
        let last = (member_id << 48) | ((now / 1000) & 0xff_ffff_ffff) << 8;
        IdGenerator { seed, member_id, last }
    }

    /// A request id that is unique across all members.
    pub(super) fn next_id(&mut self) -> u64 {
        self.last += 1;
        self.last
    }

    pub(super) fn random_u64(&mut self) -> u64 {
        let number = self.next_id();
        random_u64(self.seed, Purpose::RequestId, self.member_id, number)
    }

    /// Sixteen random bytes, for a salt or a token.
    pub(super) fn random_bytes(&mut self) -> [u8; 16] {
        let low = self.random_u64();
        let high = self.random_u64();
        let mut bytes = [0; 16];
        bytes[..8].copy_from_slice(&low.to_le_bytes());
        bytes[8..].copy_from_slice(&high.to_le_bytes());
        bytes
    }
}
