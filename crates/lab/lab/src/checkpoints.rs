//! The index of a checkpoint cache: which checkpoint serves a seek, when to take another, and which
//! to drop. The memory images themselves belong to the caller.
//!
//! A checkpoint is identified by its moment and a hash of the options and inputs before it. It
//! therefore serves every branch with that prefix, and the cache needs no notion of branches.

use serde::{Deserialize, Serialize};
use session_input::{Moment, RecordedInput, SessionOptions};
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

use crate::Micros;

/// The simulation events between two checkpoints, which bound the work of a seek.
const INTERVAL_EVENTS: u64 = 400;
/// A burst of requests is many events in little time, and users rarely seek into one.
const INTERVAL_US_MIN: Micros = 1_000_000;
const BYTES_MAX: u64 = 190_000_000;
const COUNT_MAX: usize = 600;
/// These many are kept however large they are.
const COUNT_MIN: usize = 4;
/// A checkpoint that has been unused while these many were taken is worth half as much.
const HALF_VALUE_AGE: u64 = 64;
/// How much more a checkpoint at the start of a lesson step is worth than another.
const STEP_START_VALUE: u64 = 32;

/// The hashes of all prefixes of a branch's inputs.
#[derive(Clone, Debug)]
pub struct Lineage {
    /// One more than there are inputs: the first covers only the options.
    hashes: Vec<u64>,
    times_us: Vec<Micros>,
}

impl Lineage {
    pub fn new(options: &SessionOptions, inputs: &[RecordedInput]) -> Lineage {
        let hashes = vec![xxh3_64(&primitives::encode(options))];
        let mut lineage = Lineage { hashes, times_us: Vec::new() };
        inputs.iter().for_each(|input| lineage.push(input));
        lineage
    }

    pub fn push(&mut self, input: &RecordedInput) {
        let before = self.hashes[self.times_us.len()];
        self.hashes.push(xxh3_64_with_seed(&primitives::encode(input), before));
        self.times_us.push(input.time_us);
    }

    /// The position of a run that has applied all of these inputs.
    pub fn position(&self, moment: Moment, events: u64) -> Position {
        Position { moment, prefix_hash: self.hashes[self.times_us.len()], events }
    }

    /// Whether replaying this branch from `position` reaches `to`.
    pub fn leads_to(&self, position: &Position, to: Moment) -> bool {
        let Moment { time_us, inputs } = position.moment;
        let next_input_us = self.times_us.get(inputs as usize).filter(|_| inputs < to.inputs);
        inputs <= to.inputs
            && time_us <= *next_input_us.unwrap_or(&to.time_us)
            && self.hashes.get(inputs as usize) == Some(&position.prefix_hash)
    }
}

/// A state of a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    pub moment: Moment,
    prefix_hash: u64,
    /// The simulation events so far, as a measure of the work to get here.
    pub events: u64,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Checkpoint {
    id: u32,
    position: Position,
    /// The checkpoint that serves its seeks if it is dropped. The first one has none.
    parent: Option<u32>,
    /// The id of the newest checkpoint when this one was last taken or restored.
    used_at: u32,
    /// The start of a lesson step, which the user is likely to return to.
    is_step_start: bool,
}

/// All checkpoints of one conductor.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Checkpoints {
    /// In order of id.
    all: Vec<Checkpoint>,
    last_id: u32,
    /// The position of the checkpoint that was last found to precede the run.
    preceding: Option<Position>,
}

impl Checkpoints {
    pub fn count(&self) -> usize {
        self.all.len()
    }

    /// The latest checkpoint from which `lineage` leads to `to`.
    pub fn nearest(&self, lineage: &Lineage, to: Moment) -> Option<(u32, Position)> {
        let usable = self.all.iter().filter(|it| lineage.leads_to(&it.position, to));
        usable.max_by_key(|it| it.position.moment).map(|it| (it.id, it.position))
    }

    /// Whether the run has come far enough from the checkpoint before it. This is called for every
    /// window, so it searches only when the last answer has expired.
    pub fn is_due(&mut self, lineage: &Lineage, now: &Position) -> bool {
        let is_near = |before: &Position| {
            now.events < before.events + INTERVAL_EVENTS
                || now.moment.time_us < before.moment.time_us + INTERVAL_US_MIN
        };
        if !self.preceding.as_ref().is_some_and(is_near) {
            self.preceding = self.nearest(lineage, now.moment).map(|(_, position)| position);
        }
        !self.preceding.as_ref().is_some_and(is_near)
    }

    /// Adds a checkpoint and returns its id, unless there is one at that position already.
    pub fn add(
        &mut self,
        lineage: &Lineage,
        position: Position,
        is_step_start: bool,
    ) -> Option<u32> {
        let parent = self.nearest(lineage, position.moment);
        if parent.is_some_and(|(_, before)| before.moment == position.moment) {
            return None;
        }
        self.last_id += 1;
        let parent = parent.map(|(id, _)| id);
        let id = self.last_id;
        self.all.push(Checkpoint { id, position, parent, used_at: id, is_step_start });
        Some(id)
    }

    /// Records that a checkpoint is being restored.
    pub fn touch(&mut self, id: u32) {
        self.preceding = None;
        if let Some(at) = self.index_of(id) {
            self.all[at].used_at = self.last_id;
        }
    }

    pub fn remove(&mut self, id: u32) {
        let Some(at) = self.index_of(id) else { return };
        let parent = self.all.remove(at).parent;
        for child in self.all.iter_mut().filter(|it| it.parent == Some(id)) {
            child.parent = parent;
        }
    }

    /// Removes the least valuable checkpoint if the cache, which takes `bytes`, is too large.
    ///
    /// A checkpoint is worth the gap that it would leave, and less the longer it has been unused.
    /// Checkpoints therefore end up dense near the present and sparse further back.
    pub fn evict(&mut self, bytes: u64) -> Option<u32> {
        if self.count() <= COUNT_MIN || (bytes <= BYTES_MAX && self.count() <= COUNT_MAX) {
            return None;
        }
        // The last event that each checkpoint serves.
        let mut ends: Vec<u64> = self.all.iter().map(|it| it.position.events).collect();
        for child in &self.all {
            if let Some(at) = child.parent.and_then(|id| self.index_of(id)) {
                ends[at] = ends[at].max(child.position.events);
            }
        }
        let value = |(checkpoint, end): (&Checkpoint, u64)| {
            let parent = &self.all[self.index_of(checkpoint.parent?)?];
            let weight = if checkpoint.is_step_start { STEP_START_VALUE } else { 1 };
            let age = u64::from(self.last_id - checkpoint.used_at);
            let gap = end - parent.position.events;
            Some((gap * weight * HALF_VALUE_AGE / (HALF_VALUE_AGE + age), checkpoint.id))
        };
        // The newest one stays, since the gap after it is not known yet.
        let candidates = self.all.iter().zip(ends).take(self.count() - 1);
        let (_, id) = candidates.filter_map(value).min()?;
        self.remove(id);
        Some(id)
    }

    fn index_of(&self, id: u32) -> Option<usize> {
        self.all.binary_search_by_key(&id, |it| it.id).ok()
    }
}

#[cfg(test)]
mod tests {
    use session_input::SessionInput;

    use super::*;

    const SECOND: Micros = 1_000_000;

    fn lineage(lines: &[(u64, &str)]) -> Lineage {
        let input = |(time_s, line): &(u64, &str)| RecordedInput {
            time_us: time_s * SECOND,
            what: SessionInput::Exec { host: "client".into(), line: (*line).into() },
        };
        Lineage::new(&SessionOptions::default(), &lines.iter().map(input).collect::<Vec<_>>())
    }

    fn moment(time_s: u64, inputs: u32) -> Moment {
        Moment { time_us: time_s * SECOND, inputs }
    }

    fn add(cache: &mut Checkpoints, lines: &[(u64, &str)], time_s: u64) -> Option<u32> {
        let lineage = lineage(lines);
        let position = lineage.position(moment(time_s, lines.len() as u32), time_s * 100);
        cache.add(&lineage, position, false)
    }

    #[test]
    fn a_checkpoint_serves_only_branches_that_share_its_past() {
        let mut cache = Checkpoints::default();
        let start = add(&mut cache, &[], 0);
        let after_a = add(&mut cache, &[(5, "a")], 10);
        let after_b = add(&mut cache, &[(5, "a"), (12, "b")], 20);
        let nearest = |lines, to| cache.nearest(&lineage(lines), to).map(|(id, _)| id);
        assert_eq!(nearest(&[(5, "a"), (12, "b")], moment(30, 2)), after_b);
        assert_eq!(nearest(&[(5, "a"), (12, "b")], moment(19, 2)), after_a);
        assert_eq!(nearest(&[(5, "a"), (12, "c")], moment(30, 2)), after_a);
        // This branch has an input at 8 s, which the checkpoint at 10 s has run past.
        assert_eq!(nearest(&[(5, "a"), (8, "c")], moment(30, 2)), start);
        assert_eq!(nearest(&[(6, "a")], moment(30, 1)), start);
        assert_eq!(add(&mut cache, &[(5, "a")], 10), None, "it exists already");
    }

    #[test]
    fn a_full_cache_keeps_the_start_and_is_densest_near_the_present() {
        let mut cache = Checkpoints::default();
        for time_s in (0..30_000).step_by(10) {
            add(&mut cache, &[], time_s);
            while cache.evict(cache.count() as u64 * BYTES_MAX / 40).is_some() {}
        }
        let times: Vec<u64> = cache.all.iter().map(|it| it.position.moment.time_us).collect();
        let gaps: Vec<u64> = times.windows(2).map(|pair| (pair[1] - pair[0]) / SECOND).collect();
        assert_eq!((times[0], times.len()), (0, 40));
        assert!(gaps[gaps.len() - 1] * 5 < gaps[0], "{gaps:?}");
        assert!(gaps.iter().all(|gap| *gap < 4_000), "{gaps:?}");
    }
}
