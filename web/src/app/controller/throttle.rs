//! Render throttling: the page is drawn on every animation frame unless that takes too much time.
//!
//! Input and console output have to wait for a render in progress. On a slow computer, or with many
//! members, 60 renders a second would starve them, so only every second or third frame is drawn.

use std::cell::Cell;

/// The minimum interval between renders, as a multiple of the render time. Layout and painting are
/// not measured and take about as long again.
const INTERVAL_FACTOR: f64 = 4.0;

/// Caps the cost counted for one slow render, such as the first.
const COST_MAX_MS: f64 = 12.0;

/// A set-up shows only its progress.
const SETUP_INTERVAL_MS: f64 = 150.0;

/// Tolerance for jitter in the timing of animation frames.
const JITTER_MS: f64 = 4.0;

#[derive(Debug, Default)]
pub(crate) struct RenderThrottle {
    /// The animation frame timestamp of the last render.
    drawn_ms: Cell<f64>,
    /// The moving average of the render time.
    cost_ms: Cell<f64>,
}

impl RenderThrottle {
    /// Whether to render in the animation frame that starts now.
    pub(crate) fn should_render(&self, now_ms: f64, is_setting_up: bool) -> bool {
        let passed_ms = now_ms - self.drawn_ms.get();
        let apart_ms =
            if is_setting_up { SETUP_INTERVAL_MS } else { self.cost_ms.get() * INTERVAL_FACTOR };
        let draws = passed_ms + JITTER_MS >= apart_ms;
        if draws {
            self.drawn_ms.set(now_ms);
        }
        draws
    }

    /// Records the duration of a render.
    pub(crate) fn record_render_time(&self, ms: f64) {
        let cost_ms = self.cost_ms.get();
        self.cost_ms.set(cost_ms + (ms.clamp(0.0, COST_MAX_MS) - cost_ms) / 16.0);
    }
}

#[cfg(test)]
mod tests {
    use super::RenderThrottle;

    /// How many of 60 frames are drawn if each render takes `cost_ms`.
    fn count_rendered_frames(cost_ms: f64) -> usize {
        let pace = RenderThrottle::default();
        let draw = |frame: u32| {
            let draws = pace.should_render(f64::from(frame) * 1000.0 / 60.0, false);
            if draws {
                pace.record_render_time(cost_ms);
            }
            draws
        };
        (0..300).map(draw).skip(240).filter(|draws| *draws).count()
    }

    #[test]
    fn fast_renders_run_on_every_frame() {
        assert_eq!(count_rendered_frames(1.0), 60);
        assert_eq!(count_rendered_frames(4.0), 60);
    }

    #[test]
    fn slow_renders_skip_frames_but_never_stop() {
        assert_eq!(count_rendered_frames(7.0), 30);
        assert_eq!(count_rendered_frames(1_000.0), 20);
    }
}
