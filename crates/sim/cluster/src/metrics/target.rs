//! The stored scrapes of one member: chart samples at three resolutions, and counters for rates.
//!
//! Everything is in rings, so a member needs about 150 KB however long the session runs.

use std::collections::VecDeque;
use std::ops;

use member::{CounterId, MetricsSample};
use timeline::metrics::{CHART_WINDOW_S, Point, Sample, Series, TimeRange};

use super::Scrape;

/// The interval between the copies of the counters that the alerts' windows start from.
const COPY_INTERVAL_S: u64 = 10;
/// The longest window of a rate.
const WINDOW_S_MAX: u64 = 900;

pub(super) struct Target {
    pub(super) name: String,
    /// The newest successful scrape.
    scrape: Scrape,
    /// The second of that scrape; `None` until that second is finished.
    scraped_s: Option<u64>,
    latest: Sample,
    /// By `Range`.
    samples: [VecDeque<Sample>; 3],
    /// Each counter's place in `totals`. New ones are appended, so older copies stay valid.
    counter_offsets: Vec<(CounterId, ops::Range<usize>)>,
    /// The counters summed over all of the member's processes, as `rate` handles resets.
    totals: Vec<u64>,
    /// Copies of `totals` with their second: of each recent second, and of every tenth.
    recent: VecDeque<(u64, Vec<u64>)>,
    older: VecDeque<(u64, Vec<u64>)>,
}

impl Target {
    pub(super) fn new(name: &str, scrape: Scrape) -> Target {
        let mut target = Target {
            name: name.into(),
            scrape: Scrape { sample: MetricsSample::default(), ..scrape },
            scraped_s: None,
            latest: Sample::Down,
            samples: Default::default(),
            counter_offsets: Vec::new(),
            totals: Vec::new(),
            recent: VecDeque::new(),
            older: VecDeque::new(),
        };
        target.record_scrape(scrape);
        target
    }

    pub(super) fn record_scrape(&mut self, scrape: Scrape) {
        let is_same_process = scrape.process == self.scrape.process;
        let previous = if is_same_process { &self.scrape.sample.counters[..] } else { &[] };
        for (id, values) in &scrape.sample.counters {
            let before = previous.iter().find(|(other, _)| other == id).map(|(_, values)| values);
            let place = self.counter_offsets.iter().find(|(other, _)| other == id);
            let start = place.map_or(self.totals.len(), |(_, place)| place.start);
            if place.is_none() {
                self.totals.resize(start + values.len(), 0);
                self.counter_offsets.push((id.clone(), start..self.totals.len()));
            }
            // Sends fail until a peer has started, which is no fault.
            if before.is_none() && matches!(id, CounterId::SendFailures { .. }) {
                continue;
            }
            for (at, value) in values.iter().enumerate() {
                self.totals[start + at] += value.saturating_sub(before.map_or(0, |it| it[at]));
            }
        }
        (self.scrape, self.scraped_s) = (scrape, None);
    }

    /// Whether it answered the scrape of the unfinished second.
    pub(super) fn has_answered(&self) -> bool {
        self.scraped_s.is_none()
    }

    pub(super) fn finish_second(&mut self, now_s: u64, is_expected: bool) {
        self.latest = match self.scraped_s {
            None => Sample::Up(self.chart_point(now_s)),
            Some(_) if is_expected => Sample::Down,
            Some(_) => Sample::Absent,
        };
        self.scraped_s.get_or_insert(now_s);
        for (range, samples) in TimeRange::ALL.into_iter().zip(&mut self.samples) {
            match samples.back_mut().filter(|_| !now_s.is_multiple_of(range.step_s())) {
                Some(last) => *last = merge_samples(*last, self.latest),
                None => push_bounded(samples, self.latest, range.seconds() / range.step_s() + 1),
            }
        }
        push_bounded(&mut self.recent, (now_s, self.totals.clone()), CHART_WINDOW_S + 1);
        if now_s.is_multiple_of(COPY_INTERVAL_S) {
            let copies = WINDOW_S_MAX / COPY_INTERVAL_S + 2;
            push_bounded(&mut self.older, (now_s, self.totals.clone()), copies);
        }
    }

    fn chart_point(&self, now_s: u64) -> Point {
        let sample = self.last_sample();
        let mut increases = self.increases(now_s, CHART_WINDOW_S);
        let fsyncs = increases.find(|increase| *increase.id == CounterId::WalFsync);
        Point {
            has_leader: sample.has_leader,
            is_leader: sample.is_leader,
            leader_changes: sample.leader_changes,
            fsync_p99_us: fsyncs.and_then(|it| it.p99_us()).map(|us| us as u32),
            db_bytes: sample.db_bytes,
            db_in_use_bytes: sample.db_in_use_bytes,
            quota_bytes: sample.quota_bytes,
            proposals_committed: sample.proposals_committed,
            proposals_pending: sample.proposals_pending,
            proposals_failed: sample.proposals_failed,
        }
    }

    pub(super) fn member_id(&self) -> u64 {
        self.scrape.member_id
    }

    /// The newest successful scrape, however old.
    pub(super) fn last_sample(&self) -> &MetricsSample {
        &self.scrape.sample
    }

    /// The age of [`Target::last_sample`].
    pub(super) fn age_s(&self, now_s: u64) -> u64 {
        self.scraped_s.map_or(0, |second| now_s - second)
    }

    pub(super) fn is_scraped(&self) -> bool {
        self.latest != Sample::Absent
    }

    pub(super) fn is_up(&self) -> bool {
        self.latest.point().is_some()
    }

    pub(super) fn has_handling_times(&self) -> bool {
        self.is_scraped()
            && self.counter_offsets.iter().any(|it| matches!(it.0, CounterId::Handling { .. }))
    }

    /// The increase of each counter since the oldest copy in the window, or since the first process
    /// started if that was within the window.
    pub(super) fn increases(
        &self,
        now_s: u64,
        window_s: u64,
    ) -> impl Iterator<Item = Increase<'_>> {
        let copies = if window_s <= CHART_WINDOW_S { &self.recent } else { &self.older };
        let first = copies.partition_point(|(second, _)| second + window_s < now_s);
        let is_young = copies.front().is_none_or(|(second, _)| second + window_s > now_s);
        let copy = copies.get(first).filter(|_| !is_young).map_or(&[][..], |(_, copy)| copy);
        self.counter_offsets.iter().map(move |(id, place)| Increase {
            id,
            now: &self.totals[place.clone()],
            before: copy.get(place.clone()).unwrap_or_default(),
        })
    }

    /// The database size `ahead_s` from now, by linear regression over the last four hours, as
    /// PromQL's `predict_linear` computes it.
    pub(super) fn predicted_db_bytes(&self, now_s: u64, ahead_s: u64) -> Option<u64> {
        let is_whole = |range: &TimeRange| {
            self.samples[*range as usize].len() as u64 <= range.seconds() / range.step_s()
        };
        let range = TimeRange::ALL.into_iter().find(is_whole).unwrap_or(TimeRange::FourHours);
        let step_s = range.step_s();
        // Times and sizes are relative to the newest, which keeps the sums small and exact.
        let [mut n, mut sum_x, mut sum_y, mut sum_xy, mut sum_xx] = [0i64; 5];
        for (newer, sample) in (0u64..).zip(self.samples[range as usize].iter().rev()) {
            let Some(point) = sample.point() else { continue };
            let x = -((now_s % step_s + newer * step_s).saturating_sub(step_s - 1) as i64);
            let y = point.db_bytes as i64 - self.last_sample().db_bytes as i64;
            (n, sum_x, sum_y) = (n + 1, sum_x + x, sum_y + y);
            (sum_xy, sum_xx) = (sum_xy + x * y, sum_xx + x * x);
        }
        let [n, sum_x, sum_y, sum_xy, sum_xx] = [n, sum_x, sum_y, sum_xy, sum_xx].map(i128::from);
        // The slope is `rise / run`, and `run` is 0 with fewer than two samples.
        let rise = n * sum_xy - sum_x * sum_y;
        let run = n * sum_xx - sum_x * sum_x;
        let scaled: i128 = sum_y * run + rise * (n * i128::from(ahead_s) - sum_x);
        let change = scaled.checked_div(n * run)?;
        u64::try_from(i128::from(self.last_sample().db_bytes) + change).ok()
    }

    pub(super) fn series(&self, range: TimeRange) -> Series {
        let samples = self.samples[range as usize].iter().copied().collect();
        let is_recorded = !self.recent.is_empty();
        let latest = if is_recorded { self.latest } else { Sample::Absent };
        Series { name: self.name.clone(), samples, latest }
    }
}

/// The increase of one counter or histogram over a window.
pub(super) struct Increase<'t> {
    pub(super) id: &'t CounterId,
    now: &'t [u64],
    /// Empty if the counter is younger than the window.
    before: &'t [u64],
}

impl Increase<'_> {
    pub(super) fn value(&self, at: usize) -> u64 {
        self.now[at] - self.before.get(at).unwrap_or(&0)
    }

    /// PromQL's `histogram_quantile(0.99, …)`: linear within the bucket, and at most the highest
    /// finite bound. `None` without an observation.
    pub(super) fn p99_us(&self) -> Option<u64> {
        let count: u64 = (0..self.now.len()).map(|at| self.value(at)).sum();
        if count == 0 {
            return None;
        }
        // The rank and the buckets are in hundredths of an observation.
        let mut rank = count * 99;
        let mut lower_us = 0;
        for (at, upper_us) in self.id.edges_us().iter().enumerate() {
            let bucket = self.value(at) * 100;
            if rank <= bucket {
                return Some(lower_us + (upper_us - lower_us) * rank / bucket);
            }
            (rank, lower_us) = (rank - bucket, *upper_us);
        }
        Some(lower_us)
    }
}

fn push_bounded<T>(ring: &mut VecDeque<T>, item: T, len_max: u64) {
    if ring.len() as u64 == len_max {
        ring.pop_front();
    }
    ring.push_back(item);
}

/// Combines two samples of one step so that a short fault stays visible.
fn merge_samples(earlier: Sample, later: Sample) -> Sample {
    match (earlier, later) {
        (Sample::Down, _) | (_, Sample::Down) => Sample::Down,
        (Sample::Absent, sample) | (sample, Sample::Absent) => sample,
        (Sample::Up(earlier), Sample::Up(later)) => Sample::Up(Point {
            has_leader: earlier.has_leader && later.has_leader,
            fsync_p99_us: earlier.fsync_p99_us.max(later.fsync_p99_us),
            proposals_pending: earlier.proposals_pending.max(later.proposals_pending),
            ..later
        }),
    }
}
