//! Randomness of a simulated run. Each component consumes a separate seeded stream.

use member::rng::{Purpose, random_range};

/// A stream of random numbers.
#[derive(Clone, Debug)]
pub(crate) struct Rng {
    seed: u64,
    purpose: Purpose,
    stream_id: u64,
    counter: u64,
}

impl Rng {
    /// The stream for settings and faults, which are generated before the run.
    pub(crate) fn for_faults(seed: u64, stream_id: u64) -> Self {
        Rng { seed, purpose: Purpose::Faults, stream_id, counter: 0 }
    }

    /// The stream of one client.
    pub(crate) fn for_client(seed: u64, stream_id: u64) -> Self {
        Rng { seed, purpose: Purpose::Workload, stream_id, counter: 0 }
    }

    /// In `0..high`; 0 when that is empty.
    pub(crate) fn below(&mut self, high: u64) -> u64 {
        self.counter += 1;
        random_range(self.seed, self.purpose, self.stream_id, self.counter, 0, high)
    }

    /// In `low..=high`.
    pub(crate) fn in_range(&mut self, low: u64, high: u64) -> u64 {
        low + self.below(high - low + 1)
    }

    /// True with this probability in percent.
    pub(crate) fn roll_percent(&mut self, percent: u64) -> bool {
        self.below(100) < percent
    }

    /// A random item. `items` must not be empty.
    pub(crate) fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.below(items.len() as u64) as usize]
    }

    /// A random index, chosen by weight. `None` if all weights are 0.
    pub(crate) fn weighted_index(&mut self, weights: &[u64]) -> Option<usize> {
        let mut left = self.below(weights.iter().sum());
        for (at, weight) in weights.iter().enumerate() {
            if left < *weight {
                return Some(at);
            }
            left -= weight;
        }
        None
    }
}
