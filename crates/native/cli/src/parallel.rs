//! Runs seeds on all cores, and keeps their results in order.

use std::collections::VecDeque;
use std::ops::RangeInclusive;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, mpsc};

use anyhow::{Result, anyhow};

/// How many seeds per thread may be queued, running or waiting to be printed. This bounds the memory
/// for reports when one seed is slow.
const SEEDS_AHEAD_PER_THREAD: usize = 32;

/// Calls `work` for each seed, on one thread per core, and passes the results to `consume` in seed
/// order as soon as they are ready. Stops at the first error of `consume`. `work` must not panic.
pub(crate) fn map_in_order<T: Send>(
    mut seeds: RangeInclusive<u64>,
    work: impl Fn(u64) -> T + Sync,
    mut consume: impl FnMut(T) -> Result<()>,
) -> Result<()> {
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let (jobs, queue) = mpsc::channel::<(u64, mpsc::Sender<T>)>();
    let queue = Mutex::new(queue);
    let cancelled = AtomicBool::new(false);
    std::thread::scope(|scope| {
        // Moved in here so that it is dropped, which stops the threads, before they are joined.
        let jobs = jobs;
        for _ in 0..threads {
            scope.spawn(|| {
                let next_job = || queue.lock().ok()?.recv().ok();
                while let Some((seed, result)) = next_job() {
                    if !cancelled.load(Ordering::Relaxed) {
                        let _ = result.send(work(seed));
                    }
                }
            });
        }
        let mut results = VecDeque::new();
        loop {
            for seed in seeds.by_ref().take(threads * SEEDS_AHEAD_PER_THREAD - results.len()) {
                let (sender, result) = mpsc::channel();
                let _ = jobs.send((seed, sender));
                results.push_back(result);
            }
            let Some(result) = results.pop_front() else { return Ok(()) };
            let result = result.recv().map_err(|_| anyhow!("a simulation thread stopped"));
            result
                .and_then(&mut consume)
                .inspect_err(|_| cancelled.store(true, Ordering::Relaxed))?;
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn results_arrive_in_seed_order_even_if_the_first_seed_is_slow() {
        let work = |seed| {
            std::thread::sleep(std::time::Duration::from_millis(if seed == 1 { 50 } else { 0 }));
            seed
        };
        let mut seen = Vec::new();
        let consume = |seed| {
            seen.push(seed);
            Ok(())
        };
        map_in_order(1..=1000, work, consume).unwrap();
        assert_eq!(seen, (1..=1000).collect::<Vec<_>>());
    }
}
