//! Lays out one chart: its axes, a line or a band for each member, and its limit.

use timeline::metrics::{AlertRule, Metrics, Sample, Series};

use super::{Chart, Values, colour_class, leadership_label};
use crate::geometry::{Rect, rounded_rect_path};
use crate::measure::Style;
use crate::{Item, fitted_text, format_coordinate, path_item, text_item, wording};
use primitives::{Language, texts};

/// The class of all text, which selects its size.
const TEXT_CLASS: &str = "band-text";
const TOP: f64 = 7.0;
const RIGHT: f64 = 3.0;
/// The height of the time labels.
const BOTTOM: f64 = 17.0;
/// The shortest time axis, in seconds.
const SPAN_S_MIN: u64 = 10;
/// Members mostly report equal values, so their lines are this far apart, and at most `SPREAD_MAX`
/// in all.
const LINE_OFFSET: f64 = 1.8;
const SPREAD_MAX: f64 = 7.0;
/// A quota is drawn once the database has reached this fraction of it. Before that, it would
/// flatten the lines.
const QUOTA_DIVISOR: u64 = 10;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Plot {
    pub items: Vec<Item>,
    pub axis: TimeAxis,
}

/// The horizontal axis, in pixels and seconds of the session.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct TimeAxis {
    left: f64,
    right: f64,
    bottom: f64,
    pub start_s: u64,
    end_s: u64,
}

impl TimeAxis {
    fn new(metrics: &Metrics, left: f64, width: f64, height: f64) -> TimeAxis {
        // A scene's first member may start long after its session.
        let longest = metrics.members.iter().map(|series| series.samples.len()).max();
        let first_s = metrics.sample_end_s(longest.unwrap_or(1).saturating_sub(1));
        let start_s = first_s.max(metrics.end_s.saturating_sub(metrics.range.seconds()));
        let end_s = metrics.end_s.max(start_s + SPAN_S_MIN);
        TimeAxis { left, right: width - RIGHT, bottom: height - BOTTOM, start_s, end_s }
    }

    fn x(&self, second: u64) -> f64 {
        let part = second.saturating_sub(self.start_s) as f64 / (self.end_s - self.start_s) as f64;
        self.left + part * (self.right - self.left)
    }

    /// The second nearest to `x`.
    pub fn second_at(&self, x: f64) -> u64 {
        let part = ((x - self.left) / (self.right - self.left)).clamp(0.0, 1.0);
        self.start_s + (part * (self.end_s - self.start_s) as f64).round() as u64
    }

    /// The path of a vertical line at a second.
    pub fn cursor_path(&self, second: u64) -> String {
        format!("M{} 0V{}", format_coordinate(self.x(second)), format_coordinate(self.bottom))
    }

    /// Whether a second is in the left half.
    pub fn is_in_left_half(&self, second: u64) -> bool {
        2 * second < self.start_s + self.end_s
    }

    fn draw_labels(&self, items: &mut Vec<Item>) {
        // The outer labels move inwards by up to half their width.
        let spacing =
            1.5 * Style::for_class(TEXT_CLASS).width(&wording::format_minutes(self.end_s)) + 4.0;
        // Every axis has at least this width, so charts of one size get the same labels.
        let per_second = 0.62 * self.right / (self.end_s - self.start_s) as f64;
        let is_wide = |step: &u64| *step as f64 * per_second >= spacing;
        let steps = [5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600];
        let step = steps.into_iter().find(is_wide).unwrap_or(7_200);
        for second in (self.start_s.next_multiple_of(step)..=self.end_s).step_by(step as usize) {
            let x = self.x(second);
            let label = wording::format_minutes(second);
            let half = Style::for_class(TEXT_CLASS).width(&label) / 2.0;
            items.push(path_item(
                "grid",
                format!("M{} {}v4", format_coordinate(x), format_coordinate(self.bottom)),
            ));
            let x = x.min(self.right + RIGHT - half).max(self.left - 4.0 + half);
            items.push(text_item(&format!("{TEXT_CLASS} axis"), x, self.bottom + 14.0, label));
        }
    }
}

/// Draws a chart into an area of this size. An area that is too small stays empty.
pub fn plot(metrics: &Metrics, chart: Chart, width: f64, height: f64, language: &Language) -> Plot {
    if width < 120.0 || height < 40.0 {
        return Plot::default();
    }
    let mut plot = match chart {
        Chart::Leader => plot_leadership(metrics, width, height, language),
        _ => plot_lines(metrics, chart, width, height, language),
    };
    plot.axis.draw_labels(&mut plot.items);
    plot
}

fn plot_lines(
    metrics: &Metrics,
    chart: Chart,
    width: f64,
    height: f64,
    language: &Language,
) -> Plot {
    let values_of = |series: &Series| {
        let samples = series.samples.iter().enumerate();
        samples.map(|(index, sample)| chart.values(metrics, series, index, sample)).collect()
    };
    let members: Vec<Vec<Values>> = metrics.members.iter().map(values_of).collect();
    let highest = members.iter().flatten().flatten().flatten().copied().max();
    let limit = threshold(metrics, chart, highest.unwrap_or(0));
    let top = match (chart, limit) {
        (Chart::Database, Some((quota, _))) if highest <= Some(quota) => quota,
        _ => round_up(chart, highest.unwrap_or(0)),
    };
    let has_middle = height >= 110.0 && top.is_multiple_of(2);
    let ticks = [Some(0), has_middle.then_some(top / 2), Some(top)].into_iter().flatten();
    let label = |tick| if tick == 0 { "0".into() } else { chart.format_value(Some(tick)) };
    let left = ticks
        .clone()
        .map(|tick| Style::for_class(TEXT_CLASS).width(&label(tick)))
        .fold(14.0, f64::max);
    let axis = TimeAxis::new(metrics, left + 6.0, width, height);
    let count = members.len() as f64;
    let offset = LINE_OFFSET.min(SPREAD_MAX / count);
    let zero = axis.bottom - offset * count / 2.0;
    let y = |value: u64| zero - (zero - TOP) * value as f64 / top as f64;
    let across = |value| {
        format!(
            "M{} {}H{}",
            format_coordinate(axis.left),
            format_coordinate(y(value)),
            format_coordinate(axis.right)
        )
    };

    let mut items = Vec::new();
    for tick in ticks {
        items.push(path_item("grid", across(tick)));
        items.push(text_item(
            &format!("{TEXT_CLASS} axis west"),
            left + 1.0,
            y(tick) + 3.5,
            label(tick),
        ));
    }
    for (index, values) in members.iter().enumerate() {
        let shift = (index as f64 - (count - 1.0) / 2.0) * offset;
        for (line, class) in ["line", "line dashed"].into_iter().enumerate() {
            let point = |(at, values): (usize, &Values)| {
                let second = metrics.sample_end_s(members[index].len() - 1 - at);
                Some((axis.x(second), y(values[line]?) + shift))
            };
            let path = polyline(values.iter().enumerate().map(point));
            if !path.is_empty() {
                items.push(path_item(format!("{class} {}", colour_class(index)), path));
            }
        }
    }
    if let Some((value, name)) = limit.filter(|(value, _)| *value <= top) {
        items.push(path_item("limit", across(value)));
        let y = if y(value) < 16.0 { y(value) + 12.0 } else { y(value) - 4.0 };
        items.push(text_item(
            &format!("{TEXT_CLASS} limit-name east"),
            axis.left + 3.0,
            y,
            language.say(name),
        ));
    }
    if highest.is_none() && chart == Chart::Fsync {
        let x = (axis.left + axis.right) / 2.0;
        let note = language.say("No writes in this period");
        let class = format!("{TEXT_CLASS} axis");
        items.extend(fitted_text(
            &class,
            x,
            y(top / 4 * 3) + 8.0,
            axis.right - axis.left,
            &[note.into()],
        ));
    }
    Plot { items, axis }
}

/// The value that a chart's lines should stay below, and its English name.
fn threshold(metrics: &Metrics, chart: Chart, highest: u64) -> Option<(u64, &'static str)> {
    match chart {
        Chart::Fsync => Some((AlertRule::SlowFsync.definition().threshold, texts("alert"))),
        Chart::Database => {
            let scraped = metrics.members.iter().filter(|it| it.latest != Sample::Absent);
            let last = scraped.filter_map(|it| {
                it.latest.point().or_else(|| it.samples.iter().rev().find_map(Sample::point))
            });
            let quota = last.map(|point| point.quota_bytes).filter(|quota| *quota > 0).min()?;
            (highest >= quota / QUOTA_DIVISOR).then_some((quota, texts("quota")))
        }
        _ => None,
    }
}

/// The top of a value axis: a round number that is at least `value`.
fn round_up(chart: Chart, value: u64) -> u64 {
    let value = value.max(match chart {
        Chart::Database => 32 << 10,
        Chart::Fsync => 10_000,
        Chart::Committed => 1_000,
        _ => 2,
    });
    if chart == Chart::Database {
        return value.next_multiple_of(value.next_power_of_two() / 4);
    }
    let unit = 10u64.pow(value.ilog10());
    [1, 2, 4, 6].into_iter().map(|it| it * unit).find(|it| *it >= value).unwrap_or(10 * unit)
}

/// A path through the points, interrupted where one is missing. A lone point is a dot.
fn polyline(points: impl Iterator<Item = Option<(f64, f64)>>) -> String {
    let mut path = String::new();
    let mut is_drawing = false;
    for point in points {
        match (point, is_drawing) {
            (Some((x, y)), true) => {
                path += &format!("L{} {}", format_coordinate(x), format_coordinate(y))
            }
            (Some((x, y)), false) => {
                path += &format!("M{} {}h0", format_coordinate(x), format_coordinate(y))
            }
            (None, _) => {}
        }
        is_drawing = point.is_some();
    }
    path
}

/// A row for each member, with a band for each period in which it led, followed or had no leader.
fn plot_leadership(metrics: &Metrics, width: f64, height: f64, language: &Language) -> Plot {
    let style = Style::for_class(TEXT_CLASS);
    let names = metrics.members.iter().map(|series| style.width(&series.name));
    let left = names.fold(14.0, f64::max).min(width / 3.0);
    let axis = TimeAxis::new(metrics, left + 6.0, width, height);
    let row = (axis.bottom - 2.0) / metrics.members.len().max(1) as f64;
    let band = (row - 1.5).min(30.0);
    let has_text = row >= 12.0;
    let state = |sample: &Sample| match sample {
        Sample::Absent => None,
        Sample::Down => Some(("down", texts("down"))),
        Sample::Up(point) => Some(leadership_label(point)),
    };
    let mut items = Vec::new();
    for (index, series) in metrics.members.iter().enumerate() {
        let middle = 2.0 + row * (index as f64 + 0.5);
        if has_text {
            let class = format!("{TEXT_CLASS} member-name {} west", colour_class(index));
            let name = std::slice::from_ref(&series.name);
            items.extend(fitted_text(&class, left + 1.0, middle + 3.8, left, name));
        }
        let mut newer = series.samples.len();
        for run in series.samples.chunk_by(|one, other| state(one) == state(other)) {
            let x = axis.x(metrics.sample_end_s(newer));
            newer -= run.len();
            let Some((class, word)) = state(&run[0]) else { continue };
            let width = (axis.x(metrics.sample_end_s(newer)) - x).max(1.0);
            let cell = Rect { x, y: middle - band / 2.0, width, height: band };
            items.push(path_item(format!("band {class}"), rounded_rect_path(cell, 2.0)));
            let word = language.say(word);
            if has_text && style.width(word) + 4.0 <= width {
                items.push(text_item(
                    &format!("{TEXT_CLASS} on-{class}"),
                    x + width / 2.0,
                    middle + 3.8,
                    word,
                ));
            }
        }
    }
    Plot { items, axis }
}
