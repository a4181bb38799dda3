//! The size of a sweep over content or seeds. A normal run takes every n-th item, and the soak tests
//! take all.

use std::num::NonZeroUsize;

/// Overrides the step of every sweep. 1 runs every item.
pub const SAMPLE_STEP_VARIABLE: &str = "ETCD_LAB_PAGE_ONE_OF";

/// Returns the sampling step: `default_step`, unless the environment overrides it.
///
/// # Panics
/// If the variable is not a number above 0.
pub fn sampling_step(default_step: usize) -> usize {
    let number = |text: String| text.parse::<NonZeroUsize>().expect("a number above 0").get();
    std::env::var(SAMPLE_STEP_VARIABLE).map_or(default_step, number)
}
