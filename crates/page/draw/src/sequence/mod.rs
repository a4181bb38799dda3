//! The sequence diagram: a lane per member and client, with time running to the right.
//!
//! It ends at the sequence's last moment and shows as much of the time before as fits. The layout
//! is a function of the [`Sequence`] and the [`View`].

mod arrows;
mod axis;
pub mod elections;
mod labels;
mod lanes;

pub use axis::Axis;

use crate::geometry::{Point, Rect, polyline_path, rounded_rect_path};
use crate::measure::Style;
use crate::{Item, path_item, wording};
use labels::Labels;
use primitives::{Language, MessageKind as K, Micros};
use timeline::sequence::Sequence;

/// The range of [`View::zoom`].
pub const ZOOMS: std::ops::RangeInclusive<i8> = -4..=3;

/// The heights of the row of terms above the lanes, and of the row of times below them.
const TERMS_HEIGHT: f64 = 20.0;
const TIMES_HEIGHT: f64 = 18.0;
/// The distance between two lanes. A diagram grows taller than its view to keep the minimum.
const PITCH_MIN: f64 = 24.0;
const PITCH_MAX: f64 = 140.0;
/// Several clients share one lane if their own lanes would be closer than this.
const PITCH_WITH_CLIENTS_MIN: f64 = 36.0;
const MARGIN: f64 = 12.0;

/// The display options set by the page.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct View {
    /// The available size in pixels.
    pub width: f64,
    pub height: f64,
    /// 0 tries to fit everything since the last fault or election. Each step is 1.4 times as wide.
    pub zoom: i8,
    pub language: Language,
}

/// A laid-out diagram, in its own coordinates.
#[derive(Clone, Debug, PartialEq)]
pub struct Diagram {
    pub width: f64,
    pub height: f64,
    /// The pixels per unit. A large view gets larger text and lines.
    pub scale: f64,
    pub axis: Axis,
    /// Lanes, partitions and the time axis.
    pub background: Vec<Item>,
    /// In order of sending.
    pub arrows: Vec<Arrow>,
    /// Labels, markers, and the bands of terms and roles.
    pub foreground: Vec<Item>,
}

/// One message.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrow {
    /// Identifies the message in later diagrams of the same run.
    pub id: String,
    /// Its label, even if there was no room to draw it.
    pub name: String,
    /// A sentence with all of its fields.
    pub details: String,
    /// The time of its arrival, or of its sending while it is in flight.
    pub time_us: Micros,
    pub is_lost: bool,
    pub items: Vec<Item>,
}

/// The positions that every part of the diagram is drawn from.
struct Grid<'a> {
    sequence: &'a Sequence,
    language: &'a Language,
    axis: Axis,
    /// The height of each of the sequence's lanes.
    ys: Vec<f64>,
    /// Whether the clients have lanes.
    has_clients: bool,
    pitch: f64,
    top: f64,
    bottom: f64,
}

impl Grid<'_> {
    fn y(&self, lane: u16) -> f64 {
        self.ys[usize::from(lane)]
    }

    fn lane_name(&self, lane: u16) -> &str {
        &self.sequence.lanes[usize::from(lane)].name
    }

    /// The members' lanes, from top to bottom.
    fn member_lanes(&self) -> Vec<u16> {
        let lanes = (0..).zip(&self.sequence.lanes).filter(|(_, lane)| lane.is_member);
        let mut members: Vec<u16> = lanes.map(|(at, _)| at).collect();
        members.sort_by(|one, other| self.y(*one).total_cmp(&self.y(*other)));
        members
    }
}

/// Lays out the end of a sequence.
pub fn layout(sequence: &Sequence, view: &View) -> Diagram {
    let last_call = sequence.messages.iter().rfind(|it| matches!(it.kind, K::Call | K::Reply));
    let last_call_us = last_call.map(|call| call.sent_us);
    // Clients get no lanes if none of their messages would be visible.
    let diagram = build_diagram(sequence, view, false);
    if last_call_us >= Some(diagram.axis.start_us()) {
        build_diagram(sequence, view, true)
    } else {
        diagram
    }
}

fn build_diagram(sequence: &Sequence, view: &View, has_clients: bool) -> Diagram {
    let language = &view.language;
    let tall_enough = view.height / (sequence.lanes.len() as f64 * 60.0 + 60.0);
    let scale = (view.width / 800.0).min(tall_enough).clamp(1.0, 1.5);
    let width = (view.width / scale).max(240.0);
    let height = view.height / scale;
    let free = height - TERMS_HEIGHT - TIMES_HEIGHT - 6.0;
    let mut rows = lane_rows(sequence, free, language);
    rows.retain(|(_, lanes)| has_clients || sequence.lanes[lanes[0]].is_member);
    let count = rows.len().max(1) as f64;
    // The outer lanes need less room on their outer sides than between them.
    let pitch = ((free - PITCH_MIN - 6.0) / (count - 1.0).max(1.0)).clamp(PITCH_MIN, PITCH_MAX);
    let lanes_height = (pitch * count).min(free).max(pitch * (count - 1.0) + PITCH_MIN);
    let top = ((free - lanes_height) / 2.0).max(0.0) + 4.0;
    let bottom = top + TERMS_HEIGHT + lanes_height;
    let first_y = top + TERMS_HEIGHT + (lanes_height - pitch * (count - 1.0)) / 2.0;

    let style = Style::for_class("client-name");
    let name_width = rows.iter().map(|(name, _)| style.width(name)).fold(0.0, f64::max);
    let name_width = name_width.min(width * 0.27);
    let left = MARGIN + name_width + 8.0;
    let right = width - MARGIN;
    let mut background = Vec::new();
    let mut ys = vec![0.0; sequence.lanes.len()];
    let mut lines = String::new();
    for (row, (name, lanes)) in rows.iter().enumerate() {
        let y = first_y + row as f64 * pitch;
        lanes.iter().for_each(|lane| ys[*lane] = y);
        let name = elide_middle(name, name_width);
        background.push(crate::text_item("client-name east", MARGIN, y + 4.5, name));
        lines += &line_path((left, y), (right, y));
    }
    let messages = arrows::distinct_messages(sequence);
    let axis = Axis::new(sequence, &messages, left, right, view.zoom);
    let grid = Grid { sequence, language, axis, ys, has_clients, pitch, top, bottom };
    let mut labels = Labels::new(Rect {
        x: left - 4.0,
        y: top,
        width: width - left,
        height: bottom - top + TIMES_HEIGHT,
    });
    draw_time_axis(&grid, &mut background, &mut labels);
    background.push(path_item("lane", lines));
    let arrows = arrows::draw(&grid, &messages, &mut labels);
    lanes::draw(&grid, &mut background, &mut labels);
    let height = height.max(bottom + TIMES_HEIGHT + 2.0);
    Diagram {
        width,
        height,
        scale,
        axis: grid.axis,
        background,
        arrows,
        foreground: labels.place(),
    }
}

/// The rows from top to bottom, each with its name and lanes: clients, then members by name.
fn lane_rows(sequence: &Sequence, height: f64, language: &Language) -> Vec<(String, Vec<usize>)> {
    let lanes = &sequence.lanes;
    let mut order: Vec<usize> = (0..lanes.len()).collect();
    order.sort_by_key(|at| (lanes[*at].is_member, lanes[*at].name.len(), &lanes[*at].name));
    let (clients, members) = order.split_at(lanes.iter().filter(|lane| !lane.is_member).count());
    let own_row = |at: &usize| (lanes[*at].name.clone(), vec![*at]);
    let is_ambiguous = |at: &usize| members.iter().any(|it| lanes[*it].name == lanes[*at].name);
    let is_crowded = height / (lanes.len() as f64) < PITCH_WITH_CLIENTS_MIN;
    let client_row = |at: &usize| {
        if is_ambiguous(at) {
            (language.fill("client on {0}", &[&lanes[*at].name]), vec![*at])
        } else {
            own_row(at)
        }
    };
    let mut rows: Vec<_> = if clients.len() > 1 && is_crowded {
        vec![(language.say("clients").into(), clients.to_vec())]
    } else {
        clients.iter().map(client_row).collect()
    };
    rows.extend(members.iter().map(own_row));
    rows
}

/// Leaves out the middle of a long name, because names such as `controller-1` differ at their end.
fn elide_middle(name: &str, width: f64) -> String {
    let chars: Vec<char> = name.chars().collect();
    let end: String = chars[chars.len().saturating_sub(2)..].iter().collect();
    let start = |kept: usize| chars[..kept].iter().collect::<String>();
    let shorter = (1..chars.len().saturating_sub(3)).rev();
    let mut texts = std::iter::once(name.to_string())
        .chain(shorter.map(|it| format!("{}\u{2026}{end}", start(it))));
    texts.find(|text| Style::for_class("client-name").width(text) <= width).unwrap_or(end.clone())
}

/// Shades the compressed stretches, and writes their durations and the times between them.
fn draw_time_axis(grid: &Grid, background: &mut Vec<Item>, labels: &mut Labels) {
    let y = grid.bottom + TIMES_HEIGHT / 2.0;
    let top = grid.top + TERMS_HEIGHT;
    let axis = &grid.axis;
    let now = wording::format_time(axis.end_us());
    let x = axis.right() - Style::for_class("note").width(&now) / 2.0;
    labels.add(0, "note time", vec![now], vec![Point { x, y }]);
    let mut was_idle = true;
    for stretch in axis.intervals() {
        let left = stretch.left;
        let right = stretch.right;
        if stretch.is_idle {
            let cell = Rect {
                x: left + 3.0,
                y: top,
                width: right - left - 6.0,
                height: grid.bottom - top,
            };
            background.push(path_item("idle", rounded_rect_path(cell, 4.0)));
            let text = format!("+{}", wording::format_duration(stretch.end_us - stretch.start_us));
            labels.add(1, "note time", vec![text], vec![Point { x: (left + right) / 2.0, y }]);
        } else if was_idle {
            let text = wording::format_time(stretch.start_us);
            let x = left + Style::for_class("note").width(&text) / 2.0 + 4.0;
            labels.add(2, "note time", vec![text], vec![Point { x, y }]);
        }
        was_idle = stretch.is_idle;
    }
}

fn line_path(from: (f64, f64), to: (f64, f64)) -> String {
    polyline_path(&[from, to].map(|(x, y)| Point { x, y }), false)
}
