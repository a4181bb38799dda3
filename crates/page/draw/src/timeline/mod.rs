//! The timeline's layout: a bar of leaders for each branch, with markers above it.
//!
//! The time before the first fork is one bar, the trunk. At most [`LANES_MAX`] branches follow it,
//! one below the other. Coordinates are pixels.

mod axis;
mod branch;
mod markers;

pub use axis::Axis;
pub use branch::{Branch, ForkPoint, last_common_moment, title, visible_command};
pub use markers::{Event, Marker, branch_events};

use primitives::{Language, Micros};
use session_input::Moment;
use timeline::overview::LeaderSpan;

use crate::measure::Style;
use crate::wording::format_time;
use crate::{Item, format_coordinate, path_item, text_item};

pub const LANES_MAX: usize = 3;
/// The height of a lane: its markers and its bar.
pub const LANE_HEIGHT: f64 = 32.0;
const BAR_HEIGHT: f64 = 17.0;
/// The shortest time that the axis shows.
const END_US_MIN: Micros = 1_000_000;

/// Shapes with a tooltip.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct TooltipGroup {
    pub tooltip: String,
    pub items: Vec<Item>,
}

/// The row of one branch.
#[derive(Clone, Debug, PartialEq)]
pub struct Lane {
    pub branch: usize,
    /// Empty while there is only one branch.
    pub title: String,
    /// The left end of the lane, including its title.
    pub left: f64,
    pub top: f64,
    /// The title, the curve from the parent, and an outline if it is the current branch.
    pub items: Vec<Item>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Layout {
    pub axis: Axis,
    pub spans: Vec<TooltipGroup>,
    pub lanes: Vec<Lane>,
    pub markers: Vec<Marker>,
}

/// The trunk, or the part of a lane after its fork.
struct Bar<'a> {
    /// `None` for the trunk.
    branch: Option<usize>,
    data: &'a Branch<'a>,
    title: &'a str,
    from: Moment,
    until: Option<Moment>,
    top: f64,
    right: f64,
}

impl Layout {
    /// Lays out the `current` branch, and either the one that it is `compared` with or others while
    /// there is room: its parent, then the newest. Compared with itself, it is alone.
    pub fn new(
        branches: &[Branch],
        current: usize,
        compared: Option<usize>,
        width: f64,
        language: &Language,
    ) -> Layout {
        let shown = visible_branches(branches, current, compared);
        let origins: Vec<ForkPoint> = branches.iter().map(|branch| branch.origin).collect();
        // Each lane but the first leaves the lane above it with which it shares the most.
        let fork = |row: usize| {
            let shared =
                |above: usize| (last_common_moment(&origins, shown[above], shown[row]), above);
            (0..row).rev().map(shared).max_by_key(|(moment, _)| *moment)
        };
        let forks = || (1..shown.len()).filter_map(fork).map(|(moment, _)| moment);
        let first_fork = forks().min();
        let end_us = shown.iter().map(|at| branches[*at].end_us).fold(END_US_MIN, Micros::max);
        let fork_times = first_fork.zip(forks().max()).map(|(a, b)| (a.time_us, b.time_us));
        let axis = Axis::new(end_us, fork_times, width);
        let mut layout = Layout { axis: axis.clone(), ..Layout::default() };
        let bar_top = |row: f64| (row + 1.0) * LANE_HEIGHT - BAR_HEIGHT - 1.0;
        let trunk_top = bar_top((shown.len() - 1) as f64 / 2.0);
        if first_fork.is_some() {
            let known = shown.iter().map(|at| &branches[*at]).max_by_key(|it| it.known_us);
            let data = known.unwrap_or(&branches[current]);
            let from = Moment::default();
            let until = first_fork;
            let top = trunk_top;
            let right = axis.trunk_right;
            layout.add_bar(
                &Bar { branch: None, data, title: "", from, until, top, right },
                0.0,
                language,
            );
        }
        for (row, &branch) in shown.iter().enumerate() {
            let data = &branches[branch];
            let top = bar_top(row as f64);
            let from = fork(row).map(|(moment, _)| moment).or(first_fork).unwrap_or_default();
            let left = axis.x(from.time_us);
            let right = axis.x(data.end_us).max(left + 4.0);
            let lane_top = row as f64 * LANE_HEIGHT;
            let mut lane =
                Lane { branch, title: String::new(), left, top: lane_top, items: vec![] };
            let mut text_left = left;
            if first_fork.is_some() {
                let parent = fork(row).filter(|_| left > axis.branches_left);
                let start = parent.map_or((axis.trunk_right, trunk_top + BAR_HEIGHT / 2.0), |it| {
                    (left - 16.0, bar_top(it.1 as f64) + BAR_HEIGHT)
                });
                lane.items.push(draw_fork_curve(
                    start,
                    (left, top + BAR_HEIGHT / 2.0),
                    parent.is_some(),
                ));
                if branch == current {
                    lane.items.push(path_item("current-branch", bar_path(left, right, top)));
                }
                let first_own = data.origin.map_or(from, |(_, moment)| moment).inputs;
                lane.title = title(&data.name, data.log, first_own);
                text_left = lane.place_title(right, top, width);
            }
            let title = &lane.title;
            let bar = Bar { branch: Some(branch), data, title, from, until: None, top, right };
            layout.add_bar(&bar, text_left, language);
            layout.lanes.push(lane);
        }
        layout
    }

    /// The marker at a position. `reach` is the distance that still counts as a hit.
    pub fn marker_at(&self, x: f64, y: f64, reach: f64) -> Option<&Marker> {
        let is_near = |it: &&Marker| (it.x - x).abs() <= reach && (it.y - y).abs() <= 7.0;
        self.markers.iter().filter(is_near).min_by_key(|it| ((it.x - x).abs() * 16.0) as u32)
    }

    /// The branch whose lane is at a position. The trunk belongs to none.
    pub fn branch_at(&self, x: f64, y: f64) -> Option<usize> {
        let lane = self.lanes.iter().rfind(|lane| y >= lane.top).or(self.lanes.first())?;
        (x >= lane.left).then_some(lane.branch)
    }

    /// Adds a bar's spans and markers. Labels start at `text_left` or later.
    fn add_bar(&mut self, bar: &Bar, text_left: f64, language: &Language) {
        let x = |time_us: Micros| self.axis.x(time_us.max(bar.from.time_us)).min(bar.right);
        let end_us = bar.until.map_or(bar.data.end_us, |until| until.time_us);
        let known_us = bar.data.known_us.min(end_us);
        let known_right = if known_us == end_us { bar.right } else { x(known_us) };
        // Machines have no spans until their first member starts.
        let no_members = [LeaderSpan::default()];
        let spans = &bar.data.overview.spans[..];
        let spans = if spans.is_empty() && known_us > 0 { &no_members } else { spans };
        let start_us = |first: &LeaderSpan| if first.leader.is_empty() { 0 } else { first.from_us };
        let mut drawn_right = x(spans.first().map_or(0, start_us));
        let unknown = |left: f64, right: f64| TooltipGroup {
            tooltip: language.fill("Go to this time to see its leaders and faults", &[]),
            items: vec![path_item("period unknown", bar_path(left, right, bar.top))],
        };
        let mut parts = Vec::new();
        if drawn_right > x(0) + 1.0 {
            parts.push(unknown(x(0), drawn_right));
        }
        for (at, span) in spans.iter().enumerate().take_while(|(_, it)| it.from_us <= known_us) {
            let next_us = spans.get(at + 1).map_or(Micros::MAX, |next| next.from_us);
            if next_us <= bar.from.time_us {
                continue;
            }
            // An outage stays visible however short it is.
            let right_min = if span.has_quorum { 0.0 } else { x(span.from_us) + 3.0 };
            let right = x(next_us).max(right_min).min(known_right);
            if right - drawn_right >= 1.0 {
                let area = SpanArea { left: drawn_right, right, top: bar.top };
                parts.push(draw_span(span, at == 0, area, text_left, language));
                drawn_right = right;
            }
        }
        if bar.right > drawn_right + 1.0 {
            parts.push(unknown(drawn_right, bar.right));
        }
        self.spans.extend(parts);
        self.markers.extend(markers::layout_markers(bar, &self.axis, language));
    }
}

impl Lane {
    /// Writes the title on the bar or, if the bar is too short, beside it. Returns the
    /// position from which the bar is free for other labels.
    fn place_title(&mut self, right: f64, top: f64, width: f64) -> f64 {
        let style = Style::for_class("role");
        let y = top + 12.5;
        let needed = style.width(&self.title) + 8.0;
        if right - self.left < needed && width - right >= needed {
            self.items.push(text_item("role branch-title east", right + 8.0, y, &self.title));
            return right;
        }
        let after = width - self.left - 6.0;
        let before = self.left - 22.0;
        let is_before = style.width(&self.title) > after && before > after;
        let available_width = if is_before { before } else { after };
        let Some(title) = style.fit_or_truncate(available_width, std::slice::from_ref(&self.title))
        else {
            return self.left;
        };
        let left = self.left;
        let title_width = style.width(&title);
        if is_before {
            self.items.push(text_item("role branch-title west", left - 20.0, y, title));
            self.left -= 20.0 + title_width;
            return left;
        }
        self.items.push(text_item("role branch-title east", left + 6.0, y, title));
        left + title_width + 4.0
    }
}

fn visible_branches(branches: &[Branch], current: usize, compared: Option<usize>) -> Vec<usize> {
    if let Some(other) = compared {
        let mut both = vec![current.min(other), current.max(other)];
        both.dedup();
        return both;
    }
    let parent = branches[current].origin.map(|(parent, _)| parent);
    let wanted = [Some(current), parent].into_iter().flatten();
    let mut shown = Vec::new();
    for branch in wanted.chain((0..branches.len()).rev()) {
        if shown.len() < LANES_MAX && !shown.contains(&branch) {
            shown.insert(shown.partition_point(|other| *other < branch), branch);
        }
    }
    shown
}

/// The edges of a span within its bar.
#[derive(Debug, Clone, Copy)]
struct SpanArea {
    left: f64,
    right: f64,
    top: f64,
}

fn draw_span(
    span: &LeaderSpan,
    is_first: bool,
    area: SpanArea,
    text_left: f64,
    language: &Language,
) -> TooltipGroup {
    let SpanArea { left, right, top } = area;
    let leader = &span.leader;
    let (class, labels) = match (leader.is_empty(), span.has_quorum) {
        (true, _) => {
            let class = if is_first { "period starting" } else { "period outage" };
            (class, vec![language.fill("no leader", &[])])
        }
        (false, false) => {
            let long = language.fill("{0} has no quorum", &[leader]);
            ("period outage", vec![long, language.fill("no quorum", &[])])
        }
        // Not a sentence: the headline may name a later leader.
        (false, true) => {
            ("period led", vec![language.fill("leader {0}", &[leader]), leader.clone()])
        }
    };
    let since = format_time(span.from_us);
    let tooltip = match span.term {
        0 => language.fill("{0}, from {1}", &[&labels[0], &since]),
        term => language.fill("{0}, term {1}, from {2}", &[&labels[0], &term, &since]),
    };
    let mut items = vec![path_item(class, bar_path(left, right, top))];
    let x = left.max(text_left) + 6.0;
    let label = Style::for_class("note").first_fitting(right - x - 3.0, &labels);
    items.extend(label.map(|label| text_item("note east", x, top + 12.5, label)));
    TooltipGroup { tooltip, items }
}

/// A piece of a bar, with rounded corners.
fn bar_path(left: f64, right: f64, top: f64) -> String {
    let radius = ((right - left) / 2.0).min(3.0);
    let r = format_coordinate(radius);
    let w = format_coordinate(right - left - 2.0 * radius);
    let h = format_coordinate(BAR_HEIGHT - 2.0 * radius);
    let x = format_coordinate(left + radius);
    let y = format_coordinate(top);
    format!("M{x} {y}h{w}q{r} 0 {r} {r}v{h}q0 {r}-{r} {r}h-{w}q-{r} 0-{r}-{r}v-{h}q0-{r} {r}-{r}z")
}

/// The line to the start of a lane, from the end of the trunk or from the underside of a lane.
fn draw_fork_curve((x0, y0): (f64, f64), (x1, y1): (f64, f64), leaves_downwards: bool) -> Item {
    let middle = format_coordinate((x0 + x1) / 2.0);
    let bend = format_coordinate(y1 - 10.0);
    let [x0, y0, x1, y1] = [x0, y0, x1, y1].map(format_coordinate);
    let path = if leaves_downwards {
        format!("M{x0} {y0}V{bend}Q{x0} {y1} {x1} {y1}")
    } else {
        format!("M{x0} {y0}C{middle} {y0} {middle} {y1} {x1} {y1}")
    };
    path_item("fork", path)
}
