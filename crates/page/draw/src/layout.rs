//! The layout of the whole diagram: members, the client, and regions or machines.
//!
//! It tries ever smaller members until everything fits without overlap, and only then shrinks the
//! text. A large pane is drawn enlarged. In both cases the layout is computed for a pane with the
//! same aspect ratio, and the page's view box scales it to the real one.

use crate::View;
use crate::geometry::{Point, Rect, Route};
use crate::machines::Machine;
use crate::region::Region;
use crate::ring::{DetailsSide, GroupArea, MemberSize, Slot};
use std::f64::consts::PI;

/// The levels of detail, largest first. The last two are only for very low panes and crowded diagrams.
const SIZES: [MemberSize; 8] = [
    MemberSize::new(42.0, 112.0, 2, true),
    MemberSize::new(35.0, 104.0, 2, true),
    MemberSize::new(35.0, 104.0, 1, true),
    MemberSize::new(26.0, 96.0, 2, true),
    MemberSize::new(22.0, 92.0, 1, true),
    MemberSize::new(19.0, 65.0, 1, true),
    MemberSize::new(17.0, 58.0, 1, false),
    MemberSize::new(15.0, 42.0, 1, false),
];
/// Panes larger than this in both directions are drawn enlarged.
const UNSCALED: (f64, f64) = (560.0, 380.0);
/// Panes at least this high show three or more members as a ring if possible.
const RING_HEIGHT: f64 = 205.0;
/// The box of a story's reader, and the width of a member's value there.
const READER_SIZE: (f64, f64) = (172.0, 52.0);
const VALUE_WIDTH: f64 = 136.0;
/// The height of one caption of a region.
pub(crate) const CAPTION_HEIGHT: f64 = 19.0;
/// The height of one line at the bottom of a machine's box.
pub(crate) const FOOTER_LINE: f64 = 17.0;

/// Where the members are in a drawing.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Places {
    /// The members of each region. When that changes, members have new places.
    pub regions: Vec<Vec<String>>,
    /// Each centre as a part of the pane's width and height.
    centres: Vec<(String, Point)>,
}

#[derive(Clone)]
pub(crate) struct Layout {
    pub(crate) pane: Rect,
    pub(crate) size: MemberSize,
    /// One rectangle per machine or, without machines, per region.
    pub(crate) cells: Vec<Rect>,
    pub(crate) client: Option<Rect>,
    /// Whether the left edge is kept free for a column of clients, in place of the one client.
    pub(crate) has_column: bool,
    /// The size of the client in a story, which is zero if it has none.
    pub(crate) reader_size: Option<(f64, f64)>,
    /// Keyed by member name. There are few, and a map would add 6 KB of code.
    pub(crate) slots: Vec<(String, Slot)>,
}

impl Layout {
    pub(crate) fn new(
        regions: &[Region],
        machines: &[Machine],
        view: &View,
        (width, height): (f64, f64),
        has_tails: bool,
        has_extras: bool,
    ) -> Layout {
        let has_column = has_extras && !view.is_plain;
        let reader_size =
            view.is_plain.then_some(if has_extras { READER_SIZE } else { (0.0, 0.0) });
        let width = width.max(200.0);
        let height = height.max(60.0);
        let mut scale = 1.0 / (width / UNSCALED.0).min(height / UNSCALED.1).max(1.0);
        let empty = |pane, size| Layout {
            pane,
            size,
            cells: vec![],
            client: None,
            has_column,
            reader_size,
            slots: vec![],
        };
        loop {
            let pane = Rect { x: 0.0, y: 0.0, width: width * scale, height: height * scale };
            let is_tight = pane.height < 150.0 || scale >= 1.0;
            let wants_ring = machines.is_empty() && pane.height >= RING_HEIGHT;
            // A row is a poor substitute for a ring, so first try rings at every size.
            for rows in [false, true].into_iter().filter(|rows| *rows || wants_ring) {
                for size in SIZES.into_iter().filter(|size| size.has_client || (is_tight && rows)) {
                    let size = match (view.is_plain, has_extras) {
                        (false, _) if has_tails || !size.has_client => size,
                        // A line of notes takes the tail's place.
                        (false, _) => MemberSize { lines: 2, has_log: false, ..size },
                        (true, true) => MemberSize {
                            width: VALUE_WIDTH,
                            lines: 2,
                            has_log: true,
                            has_client: true,
                            ..size
                        },
                        (true, false) => MemberSize {
                            width: 0.0,
                            lines: 0,
                            has_log: false,
                            has_client: false,
                            ..size
                        },
                    };
                    let mut layout = empty(pane, size);
                    let fits = if machines.is_empty() {
                        layout.place_regions(regions, rows)
                    } else {
                        layout.place_machines(machines)
                    };
                    if fits.is_some() {
                        return layout;
                    }
                }
            }
            if scale > 20.0 {
                return empty(pane, SIZES[0]);
            }
            scale *= 1.08;
        }
    }

    fn client_size(&self) -> (f64, f64) {
        self.reader_size.unwrap_or(if self.size.is_small() { (66.0, 36.0) } else { (104.0, 44.0) })
    }

    pub(crate) fn column_width(&self) -> f64 {
        if self.size.is_small() { 104.0 } else { 132.0 }
    }

    fn place_regions(&mut self, regions: &[Region], rows: bool) -> Option<()> {
        let size = self.size;
        let (width, height) = self.client_size();
        let is_low = self.pane.height < RING_HEIGHT;
        let mut free = self.pane.inset(if is_low { 2.0 } else { 8.0 });
        let margin = if self.pane.width > 560.0 { 16.0 } else { 4.0 };
        let mut client =
            Rect { x: margin, y: free.y + size.outer_radius() - height / 2.0, width, height };
        let is_ring = !rows && matches!(regions, [only] if only.names.len() > 2);
        // A story's reader is too wide to stand beside a member on a phone.
        let is_above = if regions.len() > 1 {
            self.pane.width < 2.2 * self.pane.height
        } else {
            self.pane.width < 2.6 * width && self.reader_size.is_some()
        };
        if self.has_column {
            (free.x, free.width) = (self.column_width(), free.right() - self.column_width());
            client.x = -width;
        } else if size.has_client && is_above {
            // Above the partition line, since the client reaches both sides.
            client = Rect { x: free.centre().x - width / 2.0, y: 4.0, width, height };
            let top = client.bottom() + 8.0;
            (free.y, free.height) = (top, free.bottom() - top);
        } else if size.has_client && !is_ring {
            let left = client.right() + margin;
            (free.x, free.width) = (left, free.right() - left);
        }
        let is_stacked = free.height > free.width;
        let weight = |region: &Region| match region.names.len() {
            count if is_low || rows => count as f64 + 0.4,
            0 | 1 => 1.0,
            2 => 1.35,
            _ => 2.1,
        };
        let weights: Vec<f64> = regions.iter().map(weight).collect();
        self.cells = divide_rect(free, &weights, is_stacked, 14.0);
        if is_above && regions.len() > 1 && !is_stacked && !self.has_column {
            client.x = self.cells[0].right() + 7.0 - width / 2.0;
        }
        for (region, cell) in regions.iter().zip(self.cells.clone()) {
            let mut cell =
                if regions.len() > 1 { cell.inset(if is_low { 2.0 } else { 7.0 }) } else { cell };
            cell.height -= CAPTION_HEIGHT * region.captions.len() as f64;
            let is_left = is_above && cell.centre().x < client.x + width / 2.0 - 1.0;
            let side = if is_left { DetailsSide::Left } else { DetailsSide::Right };
            let space = GroupArea { cell, size, client: is_ring.then_some(client), side };
            let slots = match region.names.len() {
                count if count > 2 && !rows => space.place_ring(count),
                2 if cell.height > cell.width => {
                    space.place_column().or_else(|| space.place_row(2, true))
                }
                count if count > 4 && size.radius < 20.0 => {
                    space.place_row(count, true).or_else(|| space.place_two_rows(count))
                }
                count => space.place_row(count, count > 1 || regions.len() > 1),
            };
            self.slots.extend(region.names.iter().cloned().zip(slots?));
        }
        if let Some((_, first)) = self.slots.first().filter(|_| !is_above) {
            client.y = first.at.y - height / 2.0;
        }
        let has_client = size.has_client && !self.has_column;
        let is_clear = !has_client || !is_ring || self.is_free(client);
        self.client = has_client.then_some(client);
        is_clear.then_some(())
    }

    /// The height of the name and service state at the bottom of a machine's box.
    pub(crate) fn footer_height(&self) -> f64 {
        let is_wide = self.cells.last().is_some_and(|cell| cell.width >= 215.0);
        if self.size.has_client && !is_wide { 2.0 * FOOTER_LINE } else { FOOTER_LINE + 3.0 }
    }

    /// Machines are always in one row and in the same order, whatever happens to their members.
    fn place_machines(&mut self, machines: &[Machine]) -> Option<()> {
        let weights: Vec<f64> = machines.iter().map(Machine::relative_width).collect();
        let total: f64 = weights.iter().sum();
        let is_crowded = machines.iter().any(|machine| machine.relative_width() > 2.0);
        let margin = if self.pane.width > 520.0 { 16.0 } else { 4.0 };
        let width = (self.pane.width - 2.0 * margin).min(350.0 * total);
        let top = if self.pane.height < 150.0 { 2.0 } else { 11.0 };
        let height = (self.pane.height - top - 5.0).min(if is_crowded { 400.0 } else { 250.0 });
        let mut row = Rect::from_centre(self.pane.centre(), width, height);
        row.y += (top - 5.0) / 2.0;
        self.cells = divide_rect(row, &weights, false, margin * 0.75);
        for (machine, cell) in machines.iter().zip(self.cells.clone()) {
            let height = cell.height - self.footer_height() - 3.0;
            let cell = Rect { x: cell.x + 3.0, y: cell.y + 3.0, width: cell.width - 6.0, height };
            let space = GroupArea { cell, size: self.size, client: None, side: DetailsSide::Right };
            let count = machine.members.len();
            let ring = (count > 2).then(|| space.place_ring(count)).flatten();
            // An empty machine must have space for a member too, or starting one would move it.
            let slots = if machine.is_client() {
                Vec::new()
            } else {
                ring.or_else(|| space.place_row(count.max(1), true))?
            };
            self.slots.extend(machine.members.iter().cloned().zip(slots));
            // After a login on another machine, the requests no longer start here.
            if machine.is_client() && machine.host.at == machine.host.name {
                let (width, height) = self.client_size();
                self.client = Some(Rect::from_centre(cell.centre(), width.min(cell.width), height));
            }
        }
        if let (Some(client), Some((_, first))) = (&mut self.client, self.slots.first()) {
            client.y = first.at.y - client.height / 2.0;
        }
        Some(())
    }

    /// Moves the members back towards their earlier places, and returns where they then are.
    pub(crate) fn glide(&mut self, regions: &[Region], glide: Option<&(Places, f64)>) -> Places {
        let Rect { width, height, .. } = self.pane;
        let mut centres = Vec::new();
        for (name, slot) in &mut self.slots {
            if let Some((earlier, part)) = glide
                && let Some((_, from)) = earlier.centres.iter().find(|it| it.0 == *name)
            {
                let eased = part * part * (3.0 - 2.0 * part);
                let at = Point { x: from.x * width, y: from.y * height }.lerp(slot.at, eased);
                slot.details.x += at.x - slot.at.x;
                slot.details.y += at.y - slot.at.y;
                slot.at = at;
            }
            centres.push((name.clone(), Point { x: slot.at.x / width, y: slot.at.y / height }));
        }
        Places { regions: regions.iter().map(|it| it.names.clone()).collect(), centres }
    }

    pub(crate) fn slot(&self, name: &str) -> Option<Slot> {
        self.slots.iter().find(|(of, _)| of == name).map(|(_, slot)| *slot)
    }

    /// Whether a rectangle is inside the pane and covers neither a member nor the client.
    pub(crate) fn is_free(&self, cell: Rect) -> bool {
        let covers = |(_, slot): &(String, Slot)| {
            cell.overlaps(slot.details) || cell.touches_circle(slot.at, self.size.outer_radius())
        };
        self.pane.contains(cell)
            && !self.slots.iter().any(covers)
            && !self.client.is_some_and(|client| client.overlaps(cell))
    }

    /// The route between two members. `None` at either end stands for the client.
    pub(crate) fn route(&self, from: Option<&str>, to: Option<&str>) -> Option<Route> {
        let centre = |end: Option<&str>| match end {
            Some(name) => self.slot(name).map(|slot| slot.at),
            None => self.client.map(Rect::centre),
        };
        let a = centre(from)?;
        let b = centre(to)?;
        let is_between = |(_, slot): &&(String, Slot)| {
            let Point { x, y } = slot.at;
            (y - a.y).abs() + (y - b.y).abs() < 2.0 && (x - a.x) * (x - b.x) < -1.0
        };
        // In a row, a route arcs over the members between its ends.
        let skipped = self.slots.iter().filter(is_between).count();
        let edge = |end: Option<&str>, own: Point, other: Point| match (end, self.client) {
            (None, Some(client)) if skipped > 0 => client.nearest_point(Point { y: 0.0, ..own }),
            (None, Some(client)) => {
                client.nearest_point(own.lerp(other, 60.0 / own.distance(other)))
            }
            _ if skipped == 0 => own.offset_polar(own.angle_to(other), self.size.radius),
            _ => own.offset_polar(PI * if other.x > own.x { -0.3 } else { -0.7 }, self.size.radius),
        };
        let from = edge(from, a, b);
        let to = edge(to, b, a);
        let mut via = from.lerp(to, 0.5);
        if skipped > 0 {
            let apex = (a.y - self.size.outer_radius() - 6.0 - 12.0 * skipped as f64).max(2.0);
            via.y = 2.0 * apex - via.y;
        }
        Some(Route { from, via, to })
    }
}

/// Divides a rectangle into columns, or rows if `is_stacked`, in proportion to `weights`.
fn divide_rect(whole: Rect, weights: &[f64], is_stacked: bool, gap: f64) -> Vec<Rect> {
    let length = if is_stacked { whole.height } else { whole.width };
    let unit = (length - gap * (weights.len() as f64 - 1.0)) / weights.iter().sum::<f64>();
    let mut offset = 0.0;
    let part = |weight: &f64| {
        let start = offset;
        let length = weight * unit;
        offset += length + gap;
        if is_stacked {
            Rect { y: whole.y + start, height: length, ..whole }
        } else {
            Rect { x: whole.x + start, width: length, ..whole }
        }
    };
    weights.iter().map(part).collect()
}
