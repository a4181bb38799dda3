//! Sampling of long lists in browser tests, where each item takes seconds. A normal run takes every
//! n-th item, and `cargo xtask soak page` takes all.

use std::num::NonZeroUsize;

use xtask::check::ONE_OF_VARIABLE;

/// Returns the sampling step: `usual`, unless the environment overrides it.
pub fn one_of(usual: usize) -> usize {
    let number = |text: String| text.parse::<NonZeroUsize>().expect("a number above 0").get();
    std::env::var(ONE_OF_VARIABLE).map_or(usual, number)
}
