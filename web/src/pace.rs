//! How often the page is drawn: at each of the browser's frames, unless that takes too much of its time.
//!
//! Keys, presses and the console's answers wait for a drawing that is under way. On a slow computer, or
//! with many members, sixty pictures a second would leave them little, so there every second or third
//! frame is left out.

use std::cell::Cell;

/// For each millisecond of drawing, so many pass from one drawing to the next: laying out and painting,
/// which are not measured, take about as long again.
const SHARE: f64 = 4.0;

/// What a long drawing, such as the first, counts for at most.
const COST_MAX_MS: f64 = 12.0;

/// Frames do not come to the millisecond.
const EARLY_MS: f64 = 4.0;

#[derive(Debug, Default)]
pub(crate) struct Pace {
    /// When the page was last drawn, by the clock of the browser's frames.
    drawn_ms: Cell<f64>,
    /// What a drawing takes, as a moving mean.
    cost_ms: Cell<f64>,
}

impl Pace {
    /// Whether the page is drawn at the frame that began now.
    pub(crate) fn draws(&self, now_ms: f64) -> bool {
        let passed_ms = now_ms - self.drawn_ms.get();
        let draws = passed_ms + EARLY_MS >= self.cost_ms.get() * SHARE;
        if draws {
            self.drawn_ms.set(now_ms);
        }
        draws
    }

    /// A drawing took so long.
    pub(crate) fn took(&self, ms: f64) {
        let cost_ms = self.cost_ms.get();
        self.cost_ms.set(cost_ms + (ms.clamp(0.0, COST_MAX_MS) - cost_ms) / 16.0);
    }
}

#[cfg(test)]
mod tests {
    use super::Pace;

    /// Of a second's sixty frames, how many are drawn where one takes so long.
    fn drawn(cost_ms: f64) -> usize {
        let pace = Pace::default();
        let draw = |frame: u32| {
            let draws = pace.draws(f64::from(frame) * 1000.0 / 60.0);
            if draws {
                pace.took(cost_ms);
            }
            draws
        };
        (0..300).map(draw).skip(240).filter(|draws| *draws).count()
    }

    #[test]
    fn what_is_drawn_quickly_is_drawn_at_each_frame() {
        assert_eq!(drawn(1.0), 60);
        assert_eq!(drawn(4.0), 60);
    }

    #[test]
    fn what_takes_longer_leaves_frames_out_but_never_stands_still() {
        assert_eq!(drawn(7.0), 30);
        assert_eq!(drawn(1_000.0), 20);
    }
}
