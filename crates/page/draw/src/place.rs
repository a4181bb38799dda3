//! Layout: each camp is a ring in its own cell, with the client outside.
//!
//! Text must never overlap, for any number of members in any state, so its width is estimated
//! ([`crate::measure`]). The diagram is scaled up in a large pane and down in one too small for its
//! text. The layout is computed for a pane with the same aspect ratio, and the page's view box
//! scales it to the real one.

use crate::View;
use crate::camp::Camp;
use crate::caption_space::{self, CaptionSpace, Captions, PETALS, TIMER};
use std::f64::consts::PI;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Point {
    pub(crate) x: f64,
    pub(crate) y: f64,
}

impl Point {
    pub(crate) fn along(self, angle: f64, distance: f64) -> Point {
        let (sin, cos) = sin_cos(angle);
        Point { x: self.x + cos * distance, y: self.y + sin * distance }
    }

    pub(crate) fn angle_to(self, other: Point) -> f64 {
        (other.y - self.y).atan2(other.x - self.x)
    }

    pub(crate) fn toward(self, other: Point, part: f64) -> Point {
        Point { x: self.x + (other.x - self.x) * part, y: self.y + (other.y - self.y) * part }
    }
}

/// A part of the pane.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Cell {
    pub(crate) x: f64,
    pub(crate) y: f64,
    pub(crate) width: f64,
    pub(crate) height: f64,
}

impl Cell {
    pub(crate) fn right(self) -> f64 {
        self.x + self.width
    }

    pub(crate) fn bottom(self) -> f64 {
        self.y + self.height
    }
}

/// The layout of one diagram.
pub(crate) struct Place {
    pub(crate) width: f64,
    pub(crate) height: f64,
    /// Radius of a member's disc.
    pub(crate) radius: f64,
    /// One for each camp, in their order.
    pub(crate) grounds: Vec<GroupLayout>,
    pub(crate) dividers: Vec<Divider>,
    /// The width for the second caption line. It is the same for all members, so that all or none
    /// show it.
    pub(crate) indexes: f64,
    /// The start point and available width of the caption for the client's last call.
    pub(crate) call: (Point, f64),
    /// How well the cells fit their camps. Higher is better.
    fit: f64,
    /// Keyed by name. There are few, and a map would add 6 KB of code.
    spots: Vec<(String, Spot)>,
    client: Point,
}

/// The layout of one camp.
pub(crate) struct GroupLayout {
    pub(crate) cell: Cell,
    pub(crate) ring: Ring,
}

/// A line between cells.
pub(crate) struct Divider {
    pub(crate) from: Point,
    pub(crate) to: Point,
    /// Whether it separates two sides of a partition of one cluster.
    pub(crate) is_cut: bool,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Ring {
    pub(crate) cell: Cell,
    pub(crate) center: Point,
    pub(crate) rx: f64,
    pub(crate) ry: f64,
    /// The number of members on the ring.
    pub(crate) count: u32,
    /// There is no space for a ring, so the members are in a row.
    pub(crate) is_row: bool,
}

/// The position of one member.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Spot {
    pub(crate) at: Point,
    /// Its direction from the middle of its ring.
    pub(crate) angle: f64,
    pub(crate) captions: Captions,
    /// How far beyond its disc its petals reach.
    pub(crate) petals: f64,
    /// The indexes of its camp and cluster.
    camp: (usize, usize),
}

/// The space above the top disc for its crown, and below the bottom one for a caption line.
const ABOVE: f64 = 32.0;
const BELOW: f64 = 34.0;
/// The space below the ring itself.
const EDGE: f64 = 8.0;
/// The offset of each of a link's two lanes from its centre line.
pub(crate) const LANE: f64 = 5.0;
/// A link ends this far from a disc, outside the election timer.
const GAP: f64 = 15.0;
/// The line height of a camp's captions.
pub(crate) const CAMP_LINE: f64 = 20.0;
/// The padding inside a camp's cell.
pub(crate) const INSET: f64 = 6.0;

/// A pane of this size is drawn at scale 1. Larger panes are scaled up.
const PLAIN: (f64, f64) = (560.0, 380.0);
/// The minimum pane size for layout.
const LEAST: (f64, f64) = (240.0, 112.0);
/// The factors by which the layout may exceed the pane, smallest first.
const SCALES: [f64; 11] = [1.0, 1.08, 1.16, 1.25, 1.4, 1.6, 1.9, 2.3, 2.8, 3.5, 4.4];
/// The number of `SCALES` that keep text comfortably readable.
const GOOD: usize = 4;
/// The aspect ratios allowed for a ring, smallest first. A flat pane flattens the ring before it
/// shrinks the text.
const STRETCHES: [f64; 3] = [1.7, 2.3, 3.0];

/// The parameters of one layout attempt.
#[derive(Clone, Copy)]
struct Try {
    /// The size of the pane to lay out.
    size: (f64, f64),
    stretch: f64,
    /// The number of columns of camps.
    columns: usize,
    /// Its `radius` is computed later.
    room: CaptionSpace,
}

impl Place {
    /// The first layout that fits all the usual captions. Before shrinking text, it drops the index
    /// line below members and moves petals closer.
    pub(crate) fn new(camps: &[Camp], view: &View) -> Place {
        let (width, height) = (view.width.max(LEAST.0), view.height.max(LEAST.1));
        let zoom = (width / PLAIN.0).min(height / PLAIN.1).max(1.0);
        let words = [1, 2].map(|lines| caption_space::usual(lines, &view.language));
        let good = &SCALES[..GOOD];
        // With up to three members, only the top one is in the upper half.
        let has_more = camps.iter().any(|camp| camp.names.len() > 3);
        let widths: &[bool] = if has_more { &[true, false] } else { &[false] };
        for (scales, lines) in [(good, 2), (good, 1), (&SCALES[GOOD..], 1)] {
            for scale in scales {
                let size = (width / zoom * scale, height / zoom * scale);
                let words = words[lines as usize - 1];
                for petals in [PETALS, TIMER] {
                    for is_wide in widths.iter().copied() {
                        let room = CaptionSpace { radius: 0.0, petals, words, lines, is_wide };
                        if let Some(place) = Place::stretched(camps, size, room) {
                            return place;
                        }
                    }
                }
            }
        }
        let scale = SCALES[SCALES.len() - 1] / zoom;
        let room =
            CaptionSpace { radius: 0.0, petals: TIMER, words: words[0], lines: 1, is_wide: false };
        let size = (width * scale, height * scale);
        let columns = if width > height { camps.len() } else { 1 };
        Place::laid_out(camps, Try { size, stretch: STRETCHES[0], columns, room }).0
    }

    /// The best layout that fits, with the least stretch.
    fn stretched(camps: &[Camp], size: (f64, f64), room: CaptionSpace) -> Option<Place> {
        for stretch in STRETCHES {
            let at = |columns| Place::laid_out(camps, Try { size, stretch, columns, room });
            let all: Vec<(Place, bool)> = (1..=camps.len()).rev().map(at).collect();
            let is_full = |ring: &Ring| ring.rx < ring.ry * stretch;
            let could_grow =
                all.iter().any(|(place, _)| !place.grounds.iter().all(|g| is_full(&g.ring)));
            let roomy = all.into_iter().filter_map(|(place, fits)| fits.then_some(place));
            let best = roomy.max_by(|a, b| a.fit.total_cmp(&b.fit));
            if best.is_some() || !could_grow {
                return best;
            }
        }
        None
    }

    /// A layout, and whether everything in it fits.
    fn laid_out(camps: &[Camp], shape: Try) -> (Place, bool) {
        let Try { size: (width, height), stretch, columns, mut room } = shape;
        let pane = Cell { x: 0.0, y: 0.0, width, height };
        let (cells, dividers) = grid(pane, camps, columns);
        let count = |camp: &Camp| camp.names.len() as u32;
        let inner = |(cell, camp): (&Cell, &Camp)| {
            let words = CAMP_LINE * camp.words.len() as f64;
            let edge = if camp.words.is_empty() { 0.0 } else { INSET };
            Cell { height: cell.height - words - 2.0 * edge, y: cell.y + edge, ..*cell }
        };
        let inner: Vec<Cell> = cells.iter().zip(camps).map(inner).collect();
        let each = || inner.iter().zip(camps);
        let fit = each().map(|(cell, camp)| fit(*cell, count(camp))).fold(f64::INFINITY, f64::min);
        let fair = each().map(|(cell, camp)| radius(*cell, count(camp), room.lines));
        room.radius = fair.fold(46.0, f64::min).max(20.0);
        let (mut grounds, mut spots, mut fits) = (Vec::new(), Vec::new(), true);
        for (number, ((inner, camp), cell)) in each().zip(&cells).enumerate() {
            let ring = Ring::new(*inner, count(camp), room, stretch);
            fits &= caption_space::fits(&ring, room);
            for (index, name) in (0..).zip(&camp.names) {
                let captions = caption_space::captions(&ring, index, room);
                let (at, angle) = (ring.at(index), ring.angle(index));
                let (petals, camp) = (room.petals, (number, camp.cluster));
                let spot = Spot { at, angle, captions, petals, camp };
                spots.push((name.clone(), spot));
            }
            grounds.push(GroupLayout { cell: *cell, ring });
        }
        let widths = spots.iter().map(|(_, spot)| spot.captions.width);
        let indexes = if room.lines < 2 { 0.0 } else { widths.fold(f64::INFINITY, f64::min) };
        let call = caption_space::call(pane, room.radius, &spots);
        let client = Point { x: 46.0, y: 42.0 };
        let radius = room.radius;
        let place =
            Place { width, height, radius, grounds, dividers, indexes, call, fit, spots, client };
        (place, fits)
    }

    pub(crate) fn spot(&self, name: &str) -> Option<&Spot> {
        self.spots.iter().find(|(of, _)| of == name).map(|(_, spot)| spot)
    }

    pub(crate) fn member(&self, name: &str) -> Option<Point> {
        self.spot(name).map(|spot| spot.at)
    }

    /// Whether two members of one cluster are on different sides of a partition.
    pub(crate) fn are_partitioned(&self, from: &str, to: &str) -> bool {
        let camps = self.spot(from).zip(self.spot(to)).map(|(a, b)| (a.camp, b.camp));
        camps.is_some_and(|(a, b)| a.0 != b.0 && a.1 == b.1)
    }

    pub(crate) fn client(&self) -> Point {
        self.client
    }

    /// The lane for messages from `from` to `to`, on the right of the direction of travel.
    pub(crate) fn lane(&self, from: &str, to: &str) -> Option<(Point, Point)> {
        let is_member = |name: &str| self.spot(name).is_some();
        let (a, b) = (self.end(from)?, self.end(to)?);
        let angle = a.angle_to(b);
        let gap = |name: &str| if is_member(name) { self.radius + GAP } else { 26.0 };
        let side = angle + PI / 2.0;
        let start = a.along(angle, gap(from)).along(side, LANE);
        let end = b.along(angle + PI, gap(to)).along(side, LANE);
        Some((start, end))
    }

    /// Non-members are drawn at the client's position.
    fn end(&self, name: &str) -> Option<Point> {
        if name.is_empty() { None } else { Some(self.member(name).unwrap_or(self.client)) }
    }
}

impl Ring {
    /// The ring of `count` discs that fills a cell, with an aspect ratio of at most `stretch`.
    fn new(cell: Cell, count: u32, room: CaptionSpace, stretch: f64) -> Ring {
        let CaptionSpace { radius, words, lines, is_wide, .. } = room;
        let many = f64::from(count.max(1));
        let below = if lines < 2 { BELOW } else { BELOW + caption_space::LINE };
        let free = (cell.height - 2.0 * radius - ABOVE - below).max(0.0);
        let is_row = count == 2 || (count > 2 && free < 1.5 * radius);
        // The lowest members of an odd ring are above the ring's lowest point.
        let lowest = if count % 2 == 1 && count > 1 { sin_cos(PI / many).1 } else { 1.0 };
        // The ring itself stays within the cell, too.
        let whole = (cell.height - radius - ABOVE - EDGE) / 2.0;
        let ry = if is_row { 0.0 } else { (free / (1.0 + lowest)).min(whole) };
        let side = match is_wide && count > 3 {
            true => radius + TIMER + words + 10.0,
            false => (radius + PETALS).max(words / 2.0 + 5.0),
        };
        let rx = (cell.width / 2.0 - side).min(ry * stretch).max(40.0);
        // Limit the ring's height in a narrow pane, and centre it vertically.
        let (full, ry) = (ry, ry.min(rx * 1.35));
        let slack = (full - ry) * (1.0 + lowest) / 2.0;
        let down = if is_row || count == 1 { free / 2.0 } else { ry + slack };
        let center = Point { x: cell.x + cell.width / 2.0, y: cell.y + ABOVE + radius + down };
        Ring { cell, center, rx, ry, count, is_row }
    }

    /// The angle of a member on the ring; the first is on top, the others follow clockwise.
    pub(crate) fn angle(&self, index: u32) -> f64 {
        2.0 * PI * f64::from(index) / f64::from(self.count.max(1)) - PI / 2.0
    }

    /// The unit vector of that angle.
    pub(crate) fn out(&self, index: u32) -> Point {
        let (sin, cos) = sin_cos(self.angle(index));
        Point { x: cos, y: sin }
    }

    pub(crate) fn at(&self, index: u32) -> Point {
        // A single member is centred, since a ring of one is meaningless.
        if self.count <= 1 {
            return self.center;
        }
        if self.is_row {
            // Shift the row to the right of the client if they would overlap.
            let Cell { x, width, .. } = self.cell;
            let taken = if x < 84.0 && self.center.y < 130.0 { 84.0 - x } else { 0.0 };
            let part = (f64::from(index) + 0.5) / f64::from(self.count);
            return Point { x: x + taken + (width - taken) * part, y: self.center.y };
        }
        let out = self.out(index);
        Point { x: self.center.x + out.x * self.rx, y: self.center.y + out.y * self.ry }
    }
}

fn radius(cell: Cell, count: u32, lines: u32) -> f64 {
    let part = match count {
        0 | 1 => 0.2,
        2 | 3 => 0.115,
        4 | 5 => 0.1,
        _ => 0.08,
    };
    let least = cell.width.min(cell.height);
    // A low pane shows the members in a row.
    let row = (cell.height - ABOVE - BELOW - caption_space::LINE * f64::from(lines - 1)) / 2.0;
    (least * part).max(row.min(26.0))
}

fn fit(cell: Cell, count: u32) -> f64 {
    match count {
        1 => (cell.width / 130.0).min(cell.height / 140.0),
        _ => (cell.width / 300.0).min(cell.height / 290.0),
    }
}

/// Divides the pane among camps, into cells and the lines between them.
fn grid(pane: Cell, camps: &[Camp], columns: usize) -> (Vec<Cell>, Vec<Divider>) {
    let weight = |camp: &Camp| match camp.names.len() {
        0 | 1 => 1.0,
        2 => 1.5,
        _ => 2.1,
    };
    if camps.len() < 2 {
        return (vec![pane], Vec::new());
    }
    let rows: Vec<&[Camp]> = camps.chunks(columns).collect();
    let tall = |row: &&[Camp]| row.iter().map(weight).fold(0.0, f64::max);
    let all: f64 = rows.iter().map(tall).sum();
    let (mut cells, mut dividers, mut y) = (Vec::new(), Vec::new(), pane.y);
    let mut before: Option<usize> = None;
    for row in &rows {
        let height = pane.height * tall(row) / all;
        let wide: f64 = row.iter().map(weight).sum();
        let mut x = pane.x;
        for camp in *row {
            let width = pane.width * weight(camp) / wide;
            let is_cut = before == Some(camp.cluster);
            let edge = match (x > pane.x, y > pane.y) {
                (true, _) => Some(((x, y + INSET), (x, y + height - INSET))),
                (false, true) => Some(((INSET, y), (pane.right() - INSET, y))),
                _ => None,
            };
            dividers.extend(edge.map(|(from, to)| Divider {
                from: Point { x: from.0, y: from.1 },
                to: Point { x: to.0, y: to.1 },
                is_cut,
            }));
            before = Some(camp.cluster);
            cells.push(Cell { x, y, width, height });
            x += width;
        }
        y += height;
    }
    (cells, dividers)
}

/// Sine and cosine by Taylor series on [-π, π], accurate to far less than a pixel. The standard
/// library's versions add 7 KB of tables for large angles.
fn sin_cos(angle: f64) -> (f64, f64) {
    let angle = angle - 2.0 * PI * (angle / (2.0 * PI)).round();
    let (mut sin, mut cos, mut term) = (0.0, 0.0, 1.0);
    for power in 0..24 {
        match power % 4 {
            0 => cos += term,
            1 => sin += term,
            2 => cos -= term,
            _ => sin -= term,
        }
        term *= angle / f64::from(power + 1);
    }
    (sin, cos)
}

/// Formats a coordinate with at most one decimal. Avoids the float formatter, which is large and
/// otherwise unused in the page (`docs/figures.md`, sizes).
pub fn num(value: f64) -> String {
    let tenths = (value * 10.0).round() as i64;
    let sign = if tenths < 0 { "-" } else { "" };
    let (whole, tenth) = (tenths.unsigned_abs() / 10, tenths.unsigned_abs() % 10);
    if tenth == 0 { format!("{sign}{whole}") } else { format!("{sign}{whole}.{tenth}") }
}

/// A closed or open path through points.
pub(crate) fn path(points: &[Point], close: bool) -> String {
    let mut text = String::new();
    for (index, point) in points.iter().enumerate() {
        text += if index == 0 { "M" } else { "L" };
        text += &format!("{} {}", num(point.x), num(point.y));
    }
    if close {
        text.push('Z');
    }
    text
}

/// An arc of an ellipse, clockwise from `start` over `part` of the whole (0 to 1).
pub(crate) fn arc(center: Point, rx: f64, ry: f64, start: f64, part: f64) -> String {
    let part = part.clamp(0.0, 1.0);
    let at = |angle: f64| {
        let (sin, cos) = sin_cos(angle);
        Point { x: center.x + cos * rx, y: center.y + sin * ry }
    };
    // Two halves, since an arc whose ends meet draws nothing.
    let (a, b, c) = (at(start), at(start + PI * part), at(start + 2.0 * PI * part));
    let leg = |to: Point| format!("A{} {} 0 0 1 {} {}", num(rx), num(ry), num(to.x), num(to.y));
    format!("M{} {}{}{}", num(a.x), num(a.y), leg(b), leg(c))
}

/// A rounded rectangle, slightly inset in a cell.
pub(crate) fn hull(cell: Cell) -> String {
    let Cell { x, y, width, height } = cell;
    let inset = INSET / 2.0;
    // A low cell has smaller corners.
    let r = f64::min(14.0, (f64::min(width, height) / 2.0 - inset).max(0.0));
    let (wide, high) = (width - 2.0 * (inset + r), height - 2.0 * (inset + r));
    let [left, top, r, wide, high] = [x + inset + r, y + inset, r, wide, high].map(num);
    format!(
        "M{left} {top}h{wide}a{r} {r} 0 0 1 {r} {r}v{high}a{r} {r} 0 0 1 -{r} {r}h-{wide}\
         a{r} {r} 0 0 1 -{r} -{r}v-{high}a{r} {r} 0 0 1 {r} -{r}Z"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sine_and_cosine_are_accurate_at_all_angles_in_use() {
        for tenth in -200..200 {
            let angle = f64::from(tenth) / 10.0;
            let (sin, cos) = sin_cos(angle);
            let off = (sin - angle.sin()).abs().max((cos - angle.cos()).abs());
            assert!(off < 1e-9, "{angle}: {off}");
        }
    }
}
