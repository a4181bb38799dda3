//! Randomness of a simulated run. Each component consumes a separate seeded stream.

use member::chance::{Purpose, draw_range};

/// A stream of random numbers.
#[derive(Clone, Debug)]
pub(crate) struct Rng {
    seed: u64,
    purpose: Purpose,
    who: u64,
    number: u64,
}

impl Rng {
    /// The stream for settings and faults, which are generated before the run.
    pub(crate) fn of_faults(seed: u64, who: u64) -> Self {
        Rng { seed, purpose: Purpose::Faults, who, number: 0 }
    }

    /// The stream of one client.
    pub(crate) fn of_client(seed: u64, who: u64) -> Self {
        Rng { seed, purpose: Purpose::Workload, who, number: 0 }
    }

    /// In `0..high`; 0 when that is empty.
    pub(crate) fn below(&mut self, high: u64) -> u64 {
        self.number += 1;
        draw_range(self.seed, self.purpose, self.who, self.number, 0, high)
    }

    /// In `low..=high`.
    pub(crate) fn within(&mut self, low: u64, high: u64) -> u64 {
        low + self.below(high - low + 1)
    }

    /// True with this probability in percent.
    pub(crate) fn percent(&mut self, percent: u64) -> bool {
        self.below(100) < percent
    }

    /// A random item. `items` must not be empty.
    pub(crate) fn pick<T: Copy>(&mut self, items: &[T]) -> T {
        items[self.below(items.len() as u64) as usize]
    }

    /// A random index, chosen by weight. `None` if all weights are 0.
    pub(crate) fn weighted(&mut self, weights: &[u64]) -> Option<usize> {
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
