//! Maps virtual time to a horizontal position and back.

use primitives::Micros;

/// The width left free at the first fork, for the curves that lead to the branches.
const FORK_GAP: f64 = 22.0;
/// The largest share of the width that the time before the first fork may take. Branches usually
/// start near the end of a long session, and would otherwise be too short to read.
const TRUNK_SHARE_MAX: f64 = 0.36;
/// The same for the time before a later fork.
const LAST_FORK_SHARE_MAX: f64 = 0.68;

/// A scale that is linear between forks.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Axis {
    /// Times and their positions, from left to right. The first fork has two, with a gap between.
    points: Vec<(Micros, f64)>,
    /// Where the time before the first fork ends, and where the time after it begins.
    pub(super) trunk_right: f64,
    pub(super) branches_left: f64,
}

impl Axis {
    /// `forks` are the times of the first and the last fork.
    pub(super) fn new(end_us: Micros, forks: Option<(Micros, Micros)>, width: f64) -> Axis {
        let mut axis = Axis { points: vec![(0, 0.0)], ..Axis::default() };
        if let Some((first_us, last_us)) = forks {
            let share = (first_us as f64 / end_us.max(1) as f64).min(TRUNK_SHARE_MAX);
            axis.trunk_right = (width - FORK_GAP).max(0.0) * share;
            let left = axis.trunk_right + FORK_GAP;
            axis.branches_left = left;
            axis.points.extend([(first_us, axis.trunk_right), (first_us, left)]);
            if last_us > first_us {
                let share = (last_us - first_us) as f64 / (end_us.max(last_us) - first_us) as f64;
                let x = (left + (width - left) * share).min(width * LAST_FORK_SHARE_MAX);
                axis.points.push((last_us, x.max(left)));
            }
        }
        axis.points.push((end_us, width));
        axis
    }

    pub fn x(&self, time_us: Micros) -> f64 {
        // At a fork that is also the end, the position stays at the fork.
        let mut pairs = self.points.iter().zip(self.points.iter().skip(1));
        let Some(((from_us, left), (to_us, right))) = pairs.rfind(|(from, _)| from.0 <= time_us)
        else {
            return 0.0;
        };
        let share = (time_us - from_us) as f64 / to_us.saturating_sub(*from_us).max(1) as f64;
        left + (right - left) * share.min(1.0)
    }

    /// The time at a position: that of a fork, or whole milliseconds. From the right edge onwards it
    /// is the latest possible time, because the present may have moved on since the axis was made.
    pub fn time_at(&self, x: f64) -> Micros {
        let x = x.max(0.0);
        let mut pairs = self.points.iter().zip(self.points.iter().skip(1));
        match pairs.find(|(_, to)| x < to.1) {
            None => Micros::MAX,
            Some((from, to)) if from.0 >= to.0 => from.0,
            Some(((from_us, left), (to_us, right))) => {
                let passed_us = (to_us - from_us) as f64 * (x - left) / (right - left);
                ((*from_us as f64 + passed_us) / 1000.0).round() as Micros * 1000
            }
        }
    }
}
