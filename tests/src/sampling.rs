//! Sampling of long lists in browser tests, where each item takes seconds. A normal run takes every
//! n-th item, and `cargo xtask soak page` takes all.

use std::num::NonZeroUsize;

use xtask::check::SAMPLE_STEP_VARIABLE;

/// Returns the sampling step: `default_step`, unless the environment overrides it.
pub fn sampling_step(default_step: usize) -> usize {
    let number = |text: String| text.parse::<NonZeroUsize>().expect("a number above 0").get();
    std::env::var(SAMPLE_STEP_VARIABLE).map_or(default_step, number)
}
