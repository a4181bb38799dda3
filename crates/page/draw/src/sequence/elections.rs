//! The election experiment: the outcome of a run, and the dot histogram of many runs.

use super::line_path;
use crate::measure::Style;
use crate::{Item, path_item, text_item, wording};
use primitives::{Language, Micros, Role};
use timeline::sequence::Sequence;

/// Members campaign only at a tick, so no narrower bin would separate more runs.
const BIN_US_MIN: Micros = 100_000;
const BIN_WIDTH_MIN: f64 = 14.0;
/// The heights of the rows of percentiles above the dots, and of the axis below them.
const TOP: f64 = 36.0;
const BOTTOM: f64 = 38.0;
const MARGIN: f64 = 18.0;

/// The end of a time without a leader.
#[derive(Clone, Debug, PartialEq)]
pub struct Election {
    pub duration_us: Micros,
    pub leader: String,
    pub term: u64,
    /// Several members were candidates in an earlier term, and none of them won it.
    pub has_split_vote: bool,
}

/// The first election that was won after a time.
pub fn election_after(sequence: &Sequence, start_us: Micros) -> Option<Election> {
    let changes = || sequence.changes.iter().filter(|change| change.time_us > start_us);
    // A stale leader that is resumed or paused has not won anything.
    let won = changes().find(|change| {
        let before = sequence.state_at(change.lane, start_us);
        change.is_leader() && !before.is_some_and(|it| it.is_leader() && it.term == change.term)
    })?;
    let failed = || changes().filter(|it| it.role == Role::Candidate && it.term < won.term);
    Some(Election {
        duration_us: won.time_us - start_us,
        leader: sequence.lanes[usize::from(won.lane)].name.clone(),
        term: won.term,
        has_split_vote: failed()
            .any(|one| failed().any(|it| it.term == one.term && it.lane != one.lane)),
    })
}

/// The time within which this percentage of the runs elected a leader, by nearest rank. `None` if
/// fewer did.
pub fn percentile(runs: &[Option<Election>], percent: usize) -> Option<Micros> {
    let mut times: Vec<Micros> = runs.iter().flatten().map(|run| run.duration_us).collect();
    times.sort_unstable();
    times.get((runs.len() * percent).div_ceil(100).checked_sub(1)?).copied()
}

/// `1.32 s`.
pub fn format_seconds(micros: Micros) -> String {
    let hundredths = (micros + 5_000) / 10_000;
    format!("{}.{:02} s", hundredths / 100, hundredths % 100)
}

/// One run in the histogram.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Dot {
    /// The index of the run.
    pub run: usize,
    /// The index of its bin.
    pub bin: usize,
    pub x: f64,
    pub y: f64,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Histogram {
    /// The axis and the percentiles.
    pub items: Vec<Item>,
    /// In order of time without a leader.
    pub dots: Vec<Dot>,
    pub radius: f64,
}

/// Stacks the runs by their time without a leader. Those without any leader get the last bin.
pub fn histogram(
    runs: &[Option<Election>],
    width: f64,
    height: f64,
    language: &Language,
) -> Histogram {
    let times = || runs.iter().flatten().map(|run| run.duration_us);
    let shortest_us = times().min().unwrap_or(0);
    let longest_us = times().max().unwrap_or(0);
    let start_us = shortest_us.min(1_000_000) / 500_000 * 500_000;
    let span_us = longest_us.max(2_400_000) - start_us;
    let mut sizes = (0..8).flat_map(|power| [1, 2, 5].map(|it| BIN_US_MIN * it * 10u64.pow(power)));
    let bins_max = ((width / BIN_WIDTH_MIN) as u64).max(26);
    let bin_us = sizes.find(|size| span_us / size < bins_max).unwrap_or(span_us);
    let start_us = start_us / bin_us * bin_us;
    let count = ((longest_us.max(2_400_000) - start_us) / bin_us + 1) as usize;
    let failures = runs.iter().filter(|run| run.is_none()).count();
    let available_width = width - 2.0 * MARGIN;
    let (timed_width, failed_width) = match failures {
        0 => (available_width, 0.0),
        _ if failures == runs.len() => (0.0, available_width),
        _ => (available_width * 0.72, available_width * 0.24),
    };
    let bin_width = timed_width / count as f64;
    let x = |time_us: Micros| MARGIN + (time_us - start_us) as f64 / bin_us as f64 * bin_width;
    let base = height - BOTTOM;

    let mut order: Vec<usize> = (0..runs.len()).collect();
    order.sort_by_key(|run| runs[*run].as_ref().map_or(Micros::MAX, |it| it.duration_us));
    let mut bins = vec![Vec::new(); count + 1];
    for run in order {
        let bin = runs[run].as_ref().map(|it| ((it.duration_us - start_us) / bin_us) as usize);
        bins[bin.unwrap_or(count)].push(run);
    }
    let extent = |bin: usize| {
        if bin == count {
            (width - MARGIN - failed_width, failed_width)
        } else {
            (MARGIN + bin as f64 * bin_width + 1.0, bin_width - 2.0)
        }
    };
    let columns = |bin: usize, size: f64| (extent(bin).1 / size) as usize;
    let fits = |size: &f64| {
        let rows = ((base - TOP) / size) as usize;
        bins.iter().enumerate().all(|(bin, runs)| runs.len() <= rows * columns(bin, *size))
    };
    let size = (4..=36).rev().map(|halves| f64::from(halves) / 2.0).find(fits).unwrap_or(2.0);
    let mut dots = Vec::new();
    for (bin, runs) in bins.iter().enumerate() {
        let (left, width) = extent(bin);
        let columns = columns(bin, size).max(1);
        let left = left + (width - columns as f64 * size) / 2.0;
        dots.extend(runs.iter().enumerate().map(|(at, run)| Dot {
            run: *run,
            bin,
            x: left + ((at % columns) as f64 + 0.5) * size,
            y: base - 2.0 - ((at / columns) as f64 + 0.5) * size,
        }));
    }

    let mut items = Vec::new();
    if failures > 0 {
        let (left, width) = extent(count);
        items.push(path_item("lane", line_path((left, base), (left + width, base))));
        items.push(text_item(
            "note refused",
            left + width / 2.0,
            base + 17.0,
            language.say("no leader"),
        ));
    }
    if timed_width > 0.0 {
        let mut axis = line_path((MARGIN, base), (MARGIN + timed_width, base));
        let every =
            [1, 2, 5, 10].into_iter().find(|it| *it as f64 * bin_width >= 52.0).unwrap_or(20);
        for time_us in (0..=count as u64).step_by(every).map(|bin| start_us + bin * bin_us) {
            axis += &line_path((x(time_us), base), (x(time_us), base + 4.0));
            let label = if time_us == 0 { "0".into() } else { wording::format_duration(time_us) };
            items.push(text_item("note time", x(time_us).max(22.0), base + 17.0, label));
        }
        items.push(path_item("lane", axis));
        let title = language.say("Time without a leader");
        items.push(text_item("note time", MARGIN + timed_width / 2.0, base + 34.0, title));
    }
    // A label that extends towards the other percentile passes above that one's line.
    let is_late = percentile(runs, 95).is_some_and(|time_us| x(time_us) > width * 0.5);
    let rows = if is_late { [(50, 28.0), (95, 12.0)] } else { [(50, 12.0), (95, 28.0)] };
    for (percent, y) in rows {
        let Some(time_us) = percentile(runs, percent) else { continue };
        let label = match percent {
            50 => language.fill("median {0}", &[&format_seconds(time_us)]),
            _ => language.fill("95th percentile {0}", &[&format_seconds(time_us)]),
        };
        let x = x(time_us);
        let label_width = Style::for_class("note").width(&label);
        items.push(path_item("percentile", line_path((x, y - 10.0), (x, base))));
        items.push(if x + 5.0 + label_width <= width {
            text_item("note east", x + 5.0, y, label)
        } else {
            text_item("note west", x - 5.0, y, label)
        });
    }
    Histogram { items, dots, radius: size * 0.44 }
}
