//! Places the members and the client in two rows, with the sides of a partition next to each other.
//!
//! Log tails are on the outside, so the space between the rows is free for messages.

use why::{ClusterState, Explanation, Mark, ProcessState};

use super::band;
use crate::geometry::{Point, Rect};
use crate::ring::MemberSize;

/// A log tail with its note and its gap.
pub(super) const TAIL_HEIGHT: f64 = 46.0;
const SIDE_GAP: f64 = 18.0;
const MARGIN: f64 = 8.0;
/// In a larger pane, everything is scaled up.
const NATURAL_SIZE: (f64, f64) = (820.0, 500.0);
const COLUMN_WIDTH_MAX: f64 = 400.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Node {
    Client,
    Member(u16),
}

pub(super) struct Slot {
    pub(super) node: Node,
    pub(super) at: Point,
    pub(super) is_top: bool,
}

pub(super) struct Layout {
    pub(super) width: f64,
    pub(super) height: f64,
    pub(super) size: MemberSize,
    pub(super) slots: Vec<Slot>,
    pub(super) sides: Vec<Rect>,
    /// The width that a node may take.
    pub(super) column_width: f64,
    /// Half way between the rows.
    pub(super) middle_y: f64,
    pub(super) band: Rect,
}

/// The groups of members between which no message passes.
pub(super) fn sides(state: &ClusterState, members: &[u16]) -> Vec<Vec<u16>> {
    let is_cut =
        |one, other| state.cuts.contains(&(one, other)) && state.cuts.contains(&(other, one));
    let mut sides: Vec<Vec<u16>> = Vec::new();
    for member in members {
        let is_linked = |side: &Vec<u16>| side.iter().any(|other| !is_cut(*member, *other));
        let first = sides.iter().position(is_linked).unwrap_or(sides.len());
        let (linked, apart): (Vec<_>, _) = sides.into_iter().partition(is_linked);
        sides = apart;
        sides.insert(first, [linked.concat(), vec![*member]].concat());
    }
    sides
}

/// The nodes of each side. The client is next to the member that it calls.
fn group_nodes(explanation: &Explanation) -> Vec<Vec<Node>> {
    let states = || explanation.steps.iter().map(|step| &step.state);
    let is_shown = |at: &u16| {
        let mut own = states().filter_map(|state| state.members.get(usize::from(*at)));
        own.any(|member| member.process != ProcessState::Removed)
    };
    let members: Vec<u16> = (0..explanation.names.len() as u16).filter(is_shown).collect();
    let sides = states().map(|state| sides(state, &members)).max_by_key(Vec::len);
    let nodes = |side: Vec<u16>| side.into_iter().map(Node::Member).collect();
    let mut groups: Vec<Vec<Node>> = sides.unwrap_or_default().into_iter().map(nodes).collect();
    let mut marks = explanation.steps.iter().rev().flat_map(|step| &step.marks);
    let Some(Mark::Client { member, .. }) = marks.find(|it| matches!(it, Mark::Client { .. }))
    else {
        return groups;
    };
    let called = member.map(Node::Member);
    if groups.is_empty() {
        groups.push(Vec::new());
    }
    let own = groups.iter().position(|side| side.iter().any(|it| Some(*it) == called)).unwrap_or(0);
    groups[..=own].rotate_right(1);
    let place = groups[0].iter().position(|it| Some(*it) == called);
    place.into_iter().for_each(|place| groups[0][..=place].rotate_right(1));
    groups[0].insert(0, Node::Client);
    groups
}

impl Layout {
    pub(super) fn new(explanation: &Explanation, (pane_width, pane_height): (f64, f64)) -> Layout {
        let groups = group_nodes(explanation);
        // Two nodes on their own look better in one row.
        let is_one_row = groups.len() == 1 && groups[0].len() <= 2;
        let columns =
            |side: &Vec<Node>| if is_one_row { side.len() } else { side.len().div_ceil(2) };
        let column_count = groups.iter().map(columns).sum::<usize>().max(1) as f64;
        let gaps = groups.len().saturating_sub(1) as f64 * SIDE_GAP + 2.0 * MARGIN;
        let band_height = explanation.steps.iter().map(band::height).fold(0.0, f64::max);
        let fit = |radius| {
            let size = MemberSize { radius, width: 0.0, lines: 0, has_log: true };
            let diameter = 2.0 * size.outer_radius();
            let width = f64::max(340.0, column_count * (diameter + 14.0) + gaps);
            let height = 2.0 * (diameter + TAIL_HEIGHT) + 1.3 * radius + band_height;
            (size, f64::min(pane_width / width, pane_height / height))
        };
        let (size, room) = Some(fit(44.0)).filter(|it| it.1 >= 1.0).unwrap_or_else(|| fit(29.0));
        let natural = f64::min(pane_width / NATURAL_SIZE.0, pane_height / NATURAL_SIZE.1);
        let scale = natural.max(1.0).min(room).max(0.1);
        let width = pane_width / scale;
        let height = pane_height / scale;

        let column_width = ((width - gaps) / column_count).min(COLUMN_WIDTH_MAX);
        let rows_height = (height - band_height).min(460.0);
        let top = (height - band_height - rows_height) / 2.0;
        let middle_y = top + rows_height / 2.0;
        let reach = rows_height / 2.0 - TAIL_HEIGHT - size.outer_radius();
        let mut x = (width - gaps - column_width * column_count) / 2.0 + MARGIN;
        let mut slots = Vec::new();
        let mut sides = Vec::new();
        for side in &groups {
            let side_width = column_width * columns(side) as f64;
            let (upper, lower) = side.split_at(if is_one_row { 0 } else { side.len() / 2 });
            let lower_y = if upper.is_empty() { middle_y } else { middle_y + reach };
            for (row, y, is_top) in [(upper, middle_y - reach, true), (lower, lower_y, false)] {
                let left = x + (side_width - column_width * row.len() as f64) / 2.0;
                // Without a partition, members are placed clockwise, as in the cluster diagram.
                let is_reversed = groups.len() == 1 && !is_top && !is_one_row;
                slots.extend(row.iter().enumerate().map(|(place, node)| {
                    let place = if is_reversed { row.len() - 1 - place } else { place };
                    let at = Point { x: left + column_width * (place as f64 + 0.5), y };
                    Slot { node: *node, at, is_top }
                }));
            }
            sides.push(Rect { x, y: top + 1.0, width: side_width, height: rows_height - 2.0 });
            x += side_width + SIDE_GAP;
        }
        let band = Rect { x: 16.0, y: top + rows_height, width: width - 32.0, height: band_height };
        Layout { width, height, size, slots, sides, column_width, middle_y, band }
    }

    pub(super) fn slot(&self, node: Node) -> Option<&Slot> {
        self.slots.iter().find(|slot| slot.node == node)
    }

    pub(super) fn members(&self) -> Vec<u16> {
        let member = |slot: &Slot| match slot.node {
            Node::Member(member) => Some(member),
            Node::Client => None,
        };
        self.slots.iter().filter_map(member).collect()
    }

    pub(super) fn client_box(&self, at: Point) -> Rect {
        Rect::from_centre(at, (self.column_width - 12.0).min(156.0), 50.0)
    }
}
