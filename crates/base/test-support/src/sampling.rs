//! The sample that a sweep over content or seeds takes. A normal run takes every n-th item, and the soak
//! tests take all. The sample moves with the day of the last commit, so that each item gets its turn.

use std::num::NonZeroUsize;
use std::process::Command;
use std::sync::LazyLock;

/// Overrides the step of every sweep. 1 runs every item.
pub const SAMPLE_STEP_VARIABLE: &str = "ETCD_LAB_PAGE_ONE_OF";
/// Overrides the offset of every sample.
pub const SAMPLE_OFFSET_VARIABLE: &str = "ETCD_LAB_SAMPLE_OFFSET";

const DAY_S: usize = 24 * 60 * 60;

/// Returns the sampling step: `default_step`, unless the environment overrides it.
///
/// # Panics
/// If the variable is not a number above 0.
pub fn sampling_step(default_step: usize) -> usize {
    let number = |text: String| text.parse::<NonZeroUsize>().expect("a number above 0").get();
    std::env::var(SAMPLE_STEP_VARIABLE).map_or(default_step, number)
}

/// The day of the last commit, counted from 1970 in UTC, unless the environment overrides it. Outside a
/// clone it is 0. It is printed, so that a failed test tells how to repeat its sample.
///
/// # Panics
/// If the variable is not a number.
pub fn sampling_offset() -> usize {
    static OFFSET: LazyLock<usize> =
        LazyLock::new(|| match std::env::var(SAMPLE_OFFSET_VARIABLE) {
            Ok(text) => text.parse().unwrap_or_else(|_| {
                panic!("{SAMPLE_OFFSET_VARIABLE} must be a whole number from 0, not `{text}`")
            }),
            Err(_) => last_commit_s().unwrap_or(0) / DAY_S,
        });
    println!("The samples have {SAMPLE_OFFSET_VARIABLE}={}", *OFFSET);
    *OFFSET
}

fn last_commit_s() -> Option<usize> {
    let mut git = Command::new("git");
    git.args(["log", "-1", "--no-show-signature", "--format=%ct"]);
    let output = git.current_dir(crate::workspace_path("")).output().ok()?;
    String::from_utf8_lossy(&output.stdout).trim().parse().ok()
}

/// This run's sample of the items, in their order.
pub fn sample<T>(items: impl IntoIterator<Item = T>, default_step: usize) -> Vec<T> {
    take_every(Vec::from_iter(items), sampling_step(default_step), sampling_offset())
}

/// Returns a function that says whether the next item is in this run's sample, for a sweep whose items
/// are not known in advance.
pub fn sampler(default_step: usize) -> impl FnMut() -> bool {
    let step = sampling_step(default_step);
    let mut turn = sampling_offset() % step;
    move || {
        let is_sampled = turn == 0;
        turn = (turn + step - 1) % step;
        is_sampled
    }
}

/// The results of a [`sample`], for a check on their totals. If the sweep has taken every item, the
/// share of each day follows, so that a soak test shows that no day's sample fails by chance.
pub fn daily_shares<T>(results: &[T], default_step: usize) -> Vec<Vec<&T>> {
    let all = Vec::from_iter(results);
    let days = if sampling_step(default_step) == 1 { default_step.min(all.len()) } else { 0 };
    let shares = (0..days).map(|day| take_every(all.clone(), default_step, day));
    std::iter::once(all.clone()).chain(shares).collect()
}

/// It wraps around at the end, so the sample has the same size for every offset.
fn take_every<T>(items: Vec<T>, step: usize, offset: usize) -> Vec<T> {
    let count = items.len();
    let first = offset % step.min(count).max(1);
    let is_taken = |at: usize| ((at + count - first) % count).is_multiple_of(step);
    items.into_iter().enumerate().filter(|(at, _)| is_taken(*at)).map(|(_, item)| item).collect()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn samples_keep_their_size_and_cover_every_item_in_consecutive_days() {
        for (count, step) in (0..30_usize).flat_map(|count| (1..35).map(move |step| (count, step)))
        {
            let mut seen = BTreeSet::new();
            for day in 20_000..20_000 + step.min(count.max(1)) {
                let sample = take_every(Vec::from_iter(0..count), step, day);
                assert_eq!(sample.len(), count.div_ceil(step), "{count} {step} {day}");
                seen.extend(sample);
            }
            assert_eq!(seen.len(), count, "{count} {step}");
        }
    }
}
