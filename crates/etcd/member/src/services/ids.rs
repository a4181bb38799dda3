//! Numbers for requests (`pkg/idutil`), and chance for salts, tokens and read rounds: a draw has a
//! number of its own too, so that no two members ever share one.

use crate::Micros;
use crate::chance::{Purpose, draw};

pub(super) struct Ids {
    seed: u64,
    member_id: u64,
    last: u64,
}

impl Ids {
    /// Member, start time and a counter make an id that no restart repeats.
    pub(super) fn new(seed: u64, member_id: u64, now: Micros) -> Ids {
        let last = (member_id << 48) | ((now / 1000) & 0xff_ffff_ffff) << 8;
        Ids { seed, member_id, last }
    }

    /// A number for a request that no other request of any member has.
    pub(super) fn fresh(&mut self) -> u64 {
        self.last += 1;
        self.last
    }

    pub(super) fn draw_bits(&mut self) -> u64 {
        let number = self.fresh();
        draw(self.seed, Purpose::RequestId, self.member_id, number)
    }

    /// A salt, or the letters of a token.
    pub(super) fn draw_16(&mut self) -> [u8; 16] {
        let (low, high) = (self.draw_bits(), self.draw_bits());
        let mut bytes = [0; 16];
        bytes[..8].copy_from_slice(&low.to_le_bytes());
        bytes[8..].copy_from_slice(&high.to_le_bytes());
        bytes
    }
}
