//! Request ids (`pkg/idutil`), and random values for salts, tokens and read rounds. Each random
//! value consumes an id, so no two members share one.

use crate::Micros;
use crate::chance::{Purpose, draw};

pub(super) struct Ids {
    seed: u64,
    member_id: u64,
    last: u64,
}

impl Ids {
    /// Ids combine the member id, the start time and a counter, so a restart never repeats one.
    pub(super) fn new(seed: u64, member_id: u64, now: Micros) -> Ids {
        let last = (member_id << 48) | ((now / 1000) & 0xff_ffff_ffff) << 8;
        Ids { seed, member_id, last }
    }

    /// A request id that is unique across all members.
    pub(super) fn fresh(&mut self) -> u64 {
        self.last += 1;
        self.last
    }

    pub(super) fn draw_bits(&mut self) -> u64 {
        let number = self.fresh();
        draw(self.seed, Purpose::RequestId, self.member_id, number)
    }

    /// Sixteen random bytes, for a salt or a token.
    pub(super) fn random_bytes(&mut self) -> [u8; 16] {
        let (low, high) = (self.draw_bits(), self.draw_bits());
        let mut bytes = [0; 16];
        bytes[..8].copy_from_slice(&low.to_le_bytes());
        bytes[8..].copy_from_slice(&high.to_le_bytes());
        bytes
    }
}
