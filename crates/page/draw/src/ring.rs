//! Arranges a group of members in a rectangle, as a ring, a column or a row.
//!
//! Each member gets a [`Slot`]: a disc, and a rectangle for its log tail and notes. Slots depend
//! only on sizes and the number of members, so nothing moves when a text changes.

use crate::geometry::{Point, Rect};
use std::f64::consts::PI;

/// The height of the log tail with the gap below it, and of one line of notes.
pub(crate) const LOG_HEIGHT: f64 = 23.0;
pub(crate) const LINE_HEIGHT: f64 = 15.0;

/// The dimensions of a member at one level of detail.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MemberSize {
    pub(crate) radius: f64,
    /// The minimum width of the log tail and notes.
    pub(crate) width: f64,
    /// The number of lines of notes.
    pub(crate) lines: u32,
    /// Whether the log tail is drawn.
    pub(crate) has_log: bool,
    pub(crate) has_client: bool,
}

impl MemberSize {
    /// A roomy one has a log tail and a client.
    pub(crate) const fn new(radius: f64, width: f64, lines: u32, is_roomy: bool) -> MemberSize {
        MemberSize { radius, width, lines, has_log: is_roomy, has_client: is_roomy }
    }

    /// A small disc holds only the name; the role is then a note.
    pub(crate) fn is_small(self) -> bool {
        self.radius < 30.0
    }

    /// The radius including the election timeout ring.
    pub(crate) fn outer_radius(self) -> f64 {
        self.radius + if self.is_small() { 6.0 } else { 9.0 }
    }

    fn details_height(self) -> f64 {
        f64::from(self.lines) * LINE_HEIGHT + if self.has_log { LOG_HEIGHT } else { 0.0 }
    }

    /// The gap between a member's ring and its details.
    fn gap(self) -> f64 {
        if self.is_small() { 3.0 } else { 5.0 }
    }

    /// The height of the details below a disc, including the gap.
    fn height_below(self) -> f64 {
        self.gap() + self.details_height()
    }
}

/// The position of a member's details relative to its disc.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DetailsSide {
    Below,
    Left,
    Right,
}

/// The place of one member.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Slot {
    pub(crate) at: Point,
    pub(crate) details_side: DetailsSide,
    pub(crate) details: Rect,
}

impl Slot {
    fn new(at: Point, details_side: DetailsSide, size: MemberSize) -> Slot {
        let width = size.width;
        let height = size.details_height();
        let reach = size.outer_radius() + size.gap();
        // Beside a disc, the log is level with the disc's centre if the notes then still fit.
        let level = at.y - f64::max(10.0, height - size.outer_radius());
        let (x, y) = match details_side {
            DetailsSide::Below => (at.x - width / 2.0, at.y + reach),
            DetailsSide::Left => (at.x - reach - 3.0 - width, level),
            DetailsSide::Right => (at.x + reach + 3.0, level),
        };
        Slot { at, details_side, details: Rect { x, y, width, height } }
    }

    /// Where something of this width begins in the details, next to the disc or centred below it.
    pub(crate) fn left_edge(self, width: f64) -> f64 {
        match self.details_side {
            DetailsSide::Below => self.details.centre().x - width / 2.0,
            DetailsSide::Left => self.details.right() - width,
            DetailsSide::Right => self.details.x,
        }
    }

    fn widened(mut self, by: f64) -> Slot {
        self.details.width += by;
        self.details.x -= match self.details_side {
            DetailsSide::Below => by / 2.0,
            DetailsSide::Left => by,
            DetailsSide::Right => 0.0,
        };
        self
    }
}

/// The space for one group of members.
#[derive(Clone, Copy)]
pub(crate) struct GroupArea {
    pub(crate) cell: Rect,
    pub(crate) size: MemberSize,
    /// A rectangle to keep clear.
    pub(crate) client: Option<Rect>,
    /// The side for the details of the top member: the one that the client's line does not cross.
    pub(crate) side: DetailsSide,
}

impl GroupArea {
    /// The slots of the first kind of ring that fits.
    pub(crate) fn place_ring(self, count: usize) -> Option<Vec<Slot>> {
        // Details go below the members whose direction from the centre points down at least this
        // much, and beside the others. Beside is better, because no link passes there.
        let thresholds: &[f64] =
            if self.size.is_small() { &[0.45, 2.0, -0.9] } else { &[0.45, 2.0] };
        thresholds
            .iter()
            .find_map(|below_from| self.fit_slots(self.place_ellipse(count, *below_from)?))
    }

    fn place_ellipse(self, count: usize, below_from: f64) -> Option<Vec<Slot>> {
        let GroupArea { cell, size, .. } = self;
        let direction = |index: usize| {
            let (y, x) = (2.0 * PI * index as f64 / count as f64 - PI / 2.0).sin_cos();
            let details_side = match y >= below_from {
                true => DetailsSide::Below,
                false if index == 0 => self.side,
                false if x < -0.1 || (x < 0.1 && y > 0.0) => DetailsSide::Left,
                false => DetailsSide::Right,
            };
            (Point { x, y }, details_side)
        };
        let mut rx = f64::MAX;
        let mut ry = f64::MAX;
        let mut lowest = 0.0_f64;
        for (out, details_side) in (1..count).map(direction) {
            let details = Slot::new(Point { x: 0.0, y: 0.0 }, details_side, size).details;
            let wide = details.right().max(-details.x).max(size.outer_radius());
            rx = rx.min((cell.width / 2.0 - wide) / out.x.abs().max(0.01));
            let high = size.outer_radius() + details.bottom().max(size.outer_radius());
            ry = ry.min((cell.height - high) / (1.0 + out.y));
            lowest = lowest.max(out.y);
        }
        // In a flatter ring, links would run through the top member's details.
        if ry * (1.0 + lowest) < 3.0 * size.outer_radius() {
            return None;
        }
        rx = rx.min(ry * if count > 3 { 2.2 } else { 1.65 });
        let slack = (ry - rx * 1.35).max(0.0);
        ry -= slack;
        let y = cell.y + size.outer_radius() + ry + slack * (1.0 + lowest) / 2.0;
        let slot = |(out, details_side): (Point, DetailsSide)| {
            Slot::new(
                Point { x: cell.centre().x + out.x * rx, y: y + out.y * ry },
                details_side,
                size,
            )
        };
        let mut slots: Vec<Slot> = (0..count).map(direction).map(slot).collect();
        if count > 3 {
            // The top member's links leave it sideways, so its details move up.
            let label = if size.lines > 1 { LINE_HEIGHT + 2.0 } else { 0.0 };
            slots[0].details.y = slots[0].at.y - size.outer_radius() + label;
        }
        Some(slots)
    }

    /// Two members above each other.
    pub(crate) fn place_column(self) -> Option<Vec<Slot>> {
        let GroupArea { cell, size, .. } = self;
        let Point { x, y } = cell.centre();
        let half = (cell.height / 2.0 - size.outer_radius()).min(100.0);
        let shift =
            (size.width / 2.0 + 4.0) * if self.side == DetailsSide::Left { 1.0 } else { -1.0 };
        let slot = |y| Slot::new(Point { x: x + shift, y }, self.side, size);
        self.fit_slots(vec![slot(y - half), slot(y + half)])
    }

    /// Members side by side. `has_arcs` leaves space above them for links that skip a member.
    pub(crate) fn place_row(self, count: usize, has_arcs: bool) -> Option<Vec<Slot>> {
        let GroupArea { cell, size, .. } = self;
        let spare = cell.height - 2.0 * size.outer_radius() - size.height_below();
        let arcs = if has_arcs { f64::min(spare * 0.6, 50.0) } else { 0.0 };
        let y = cell.y + arcs + (spare - arcs).max(0.0) / 2.0 + size.outer_radius();
        let pitch = (cell.width / count as f64).min(280.0);
        let slot = |index: usize| {
            let x = cell.centre().x + (index as f64 - (count as f64 - 1.0) / 2.0) * pitch;
            Slot::new(Point { x, y }, DetailsSide::Below, size)
        };
        self.fit_slots((0..count).map(slot).collect())
    }

    /// Two rows in clockwise order. The details are on the outside, and the links between the rows.
    pub(crate) fn place_two_rows(self, count: usize) -> Option<Vec<Slot>> {
        let half = Rect {
            y: self.cell.centre().y + 4.0,
            height: self.cell.height / 2.0 - 4.0,
            ..self.cell
        };
        let row = |count| GroupArea { cell: half, ..self }.place_row(count, true);
        let mirror = |y: f64| 2.0 * self.cell.centre().y - y;

        let mut slots = row(count / 2)?;
        for slot in &mut slots {
            slot.at.y = mirror(slot.at.y);
            slot.details.y = mirror(slot.details.bottom());
        }
        slots.extend(row(count.div_ceil(2))?.into_iter().rev());
        Some(slots)
    }

    /// The slots with their details as wide as possible, or `None` if they do not fit.
    fn fit_slots(self, mut slots: Vec<Slot>) -> Option<Vec<Slot>> {
        if !(0..slots.len()).all(|index| self.is_clear(&slots, index)) {
            return None;
        }
        for _ in 0..8 {
            for index in 0..slots.len() {
                let before = slots[index];
                slots[index] = before.widened(12.0);
                if !self.is_clear(&slots, index) {
                    slots[index] = before;
                }
            }
        }
        Some(slots)
    }

    /// Whether a slot is inside the cell and keeps its distance from everything else.
    fn is_clear(self, slots: &[Slot], index: usize) -> bool {
        let Slot { at, details, .. } = slots[index];
        let outer = self.size.outer_radius();
        let padded = details.inset(-3.0);
        let link = if self.size.is_small() { 8.0 } else { 40.0 };
        let is_apart = |(other_index, other): (usize, &Slot)| {
            other_index == index
                || (at.distance(other.at) >= 2.0 * outer + link
                    && !padded.overlaps(other.details)
                    && !padded.touches_circle(other.at, outer))
        };
        let collides =
            |client: Rect| padded.overlaps(client) || client.touches_circle(at, outer + 8.0);
        self.cell.contains(details)
            && self.cell.contains(Rect::from_centre(at, 2.0 * outer, 2.0 * outer))
            && !self.client.is_some_and(collides)
            && slots.iter().enumerate().all(is_apart)
    }
}
