//! The trace hash: one number that covers every input and output of every actor.
//!
//! Each turn is hashed where the actor runs. An actor's hash covers its turns in order, and the
//! run's hash covers the actors by name. Equal hashes mean equal runs, regardless of windows,
//! workers or platform. Integers are fed little-endian and lengths as 64 bits, so that 32- and
//! 64-bit builds agree.
//!
//! With one hash per actor, nothing is merged during a run and a member replayed elsewhere can be
//! compared alone. The world stores the hashes, so a trap loses none.

use std::hash::{Hash, Hasher};

use member::{Effect, Input, Member};
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::{Xxh3, xxh3_64, xxh3_64_with_seed};

use crate::Micros;

/// The hash of one turn: its time, inputs and outputs.
pub(crate) struct TurnTrace(PortableHasher);

impl TurnTrace {
    /// To be called before the actor takes the inputs.
    pub(crate) fn begin<I: Hash>(time: Micros, inputs: &[I]) -> Self {
        let mut state = PortableHasher::default();
        time.hash(&mut state);
        inputs.hash(&mut state);
        TurnTrace(state)
    }

    pub(crate) fn end<O: Hash>(mut self, outputs: &[O]) -> u64 {
        outputs.hash(&mut self.0);
        self.0.finish()
    }

    /// Covers the outputs. The other effects only report the member's state.
    pub(crate) fn end_member_turn(mut self, effects: &[Effect]) -> u64 {
        let outputs = effects.iter().filter_map(Effect::output);
        outputs.clone().count().hash(&mut self.0);
        outputs.for_each(|output| output.hash(&mut self.0));
        self.0.finish()
    }
}

/// The result of a member's turn.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TurnResult {
    pub effects: Vec<Effect>,
    /// Its part of the trace hash ([`TurnTrace`]).
    pub digest: u64,
    pub decisions: Vec<raft_rules::Decision>,
}

impl TurnResult {
    /// Runs one turn of the member.
    pub fn of(member: &mut Member, time: Micros, inputs: Vec<Input>) -> Self {
        let trace = TurnTrace::begin(time, &inputs);
        let is_sampled = crate::metrics::is_scrape_due(time, &inputs);
        let (mut effects, decisions) = member.observed_step(time, inputs);
        let digest = trace.end_member_turn(&effects);
        if is_sampled {
            effects.extend(member.metrics().map(|sample| Effect::Metrics(Box::new(sample))));
        }
        TurnResult { effects, digest, decisions }
    }
}

/// The running hash of one actor's turns.
#[derive(Clone, Copy, Default)]
pub struct ActorTrace {
    digest: u64,
}

impl ActorTrace {
    /// Adds the hash of its next turn.
    pub fn add(&mut self, turn: u64) {
        self.digest = xxh3_64_with_seed(&turn.to_le_bytes(), self.digest);
    }

    /// The hash of all turns so far.
    pub fn digest(&self) -> u64 {
        self.digest
    }
}

/// The hash of a whole run, over its actors in order of name.
pub(crate) fn run_digest<'a>(actors: impl Iterator<Item = (&'a str, u64)>) -> u64 {
    let mut actors: Vec<(&str, u64)> = actors.collect();
    actors.sort_unstable();
    let mut state = PortableHasher::default();
    for (name, digest) in actors {
        name.hash(&mut state);
        digest.hash(&mut state);
    }
    state.finish()
}

/// XXH3 with the same input bytes on every platform. Most input is single integers, which are
/// buffered because feeding them one by one costs more than the hashing.
struct PortableHasher {
    /// `None` while all input fits in the buffer, as it does in most turns.
    state: Option<Box<Xxh3>>,
    buffer: [u8; BUFFER_BYTES_MAX],
    len: usize,
}

const BUFFER_BYTES_MAX: usize = 1024;

impl Default for PortableHasher {
    fn default() -> Self {
        PortableHasher { state: None, buffer: [0; BUFFER_BYTES_MAX], len: 0 }
    }
}

impl PortableHasher {
    fn write_buffered<const N: usize>(&mut self, bytes: [u8; N]) {
        if self.len + N > BUFFER_BYTES_MAX {
            self.flush();
        }
        self.buffer[self.len..self.len + N].copy_from_slice(&bytes);
        self.len += N;
    }

    fn flush(&mut self) {
        self.state.get_or_insert_default().update(&self.buffer[..self.len]);
        self.len = 0;
    }
}

impl Hasher for PortableHasher {
    fn finish(&self) -> u64 {
        let rest = &self.buffer[..self.len];
        let Some(state) = &self.state else { return xxh3_64(rest) };
        let mut state = state.clone();
        state.update(rest);
        state.digest()
    }

    fn write(&mut self, bytes: &[u8]) {
        if self.len + bytes.len() > BUFFER_BYTES_MAX {
            self.flush();
        }
        match self.buffer.get_mut(self.len..self.len + bytes.len()) {
            Some(space) => {
                space.copy_from_slice(bytes);
                self.len += bytes.len();
            }
            None => self.state.get_or_insert_default().update(bytes),
        }
    }

    fn write_u8(&mut self, value: u8) {
        self.write_buffered([value]);
    }

    fn write_u16(&mut self, value: u16) {
        self.write_buffered(value.to_le_bytes());
    }

    fn write_u32(&mut self, value: u32) {
        self.write_buffered(value.to_le_bytes());
    }

    fn write_u64(&mut self, value: u64) {
        self.write_buffered(value.to_le_bytes());
    }

    fn write_usize(&mut self, value: usize) {
        self.write_u64(value as u64);
    }

    fn write_i16(&mut self, value: i16) {
        self.write_buffered(value.to_le_bytes());
    }

    fn write_i32(&mut self, value: i32) {
        self.write_buffered(value.to_le_bytes());
    }

    fn write_i64(&mut self, value: i64) {
        self.write_buffered(value.to_le_bytes());
    }

    fn write_isize(&mut self, value: isize) {
        self.write_i64(value as i64);
    }
}
