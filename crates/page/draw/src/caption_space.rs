//! The position and maximum width of a member's captions.
//!
//! Captions go outside the ring, where no messages pass, or below a disc. Their placement depends
//! on sizes, names and the number of members but never on the current text, so nothing jumps when
//! the text changes. Text that does not fit is truncated.

use crate::Language;
use crate::measure::{Style, TextBox};
use crate::place::{Cell, Point, Ring, Spot};
use std::f64::consts::PI;

/// The line height.
pub(crate) const LINE: f64 = 16.0;
/// How far the election timer and the petals extend beyond a disc.
pub(crate) const TIMER: f64 = 16.0;
pub(crate) const PETALS: f64 = 27.0;
/// The gap between unrelated texts.
const APART: f64 = 4.0;
/// The client's figure and name, in the upper left corner.
const CLIENT: TextBox = TextBox { left: 0.0, top: 0.0, right: 84.0, bottom: 80.0 };

/// The position of captions relative to their disc.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Beside {
    Below,
    Left,
    Right,
}

/// Two lines of captions.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Captions {
    pub(crate) beside: Beside,
    /// Where the first line is anchored: at its start, its middle or its end.
    pub(crate) at: Point,
    pub(crate) width: f64,
}

/// The space that a layout reserves.
#[derive(Clone, Copy)]
pub(crate) struct CaptionSpace {
    /// Radius of the discs.
    pub(crate) radius: f64,
    /// How far beyond them petals reach.
    pub(crate) petals: f64,
    /// The width of the usual captions.
    pub(crate) words: f64,
    /// Lines of captions, one or two.
    pub(crate) lines: u32,
    /// Whether all upper members have side captions, not only the top one.
    pub(crate) is_wide: bool,
}

/// The width of the longest usual caption, including the gap.
pub(crate) fn usual(lines: u32, language: &Language) -> f64 {
    let role = Style::of("role").width(language.say("pre-candidate"));
    let indexes = Style::of("indexes").width(&language.fill("commit {0}", &[&1234]));
    APART + if lines < 2 { role } else { role.max(indexes) }
}

/// The side on which a ring member's captions go.
pub(crate) fn beside(ring: &Ring, index: u32, is_wide: bool) -> Beside {
    let out = ring.out(index);
    match (ring.count, index) {
        (0..=2, _) => Beside::Below,
        _ if ring.is_row => Beside::Below,
        (_, 0) => Beside::Right,
        _ if is_wide && out.y < 0.3 => match out.x < 0.0 {
            true => Beside::Left,
            false => Beside::Right,
        },
        _ => Beside::Below,
    }
}

/// The bounding box of a member's usual captions.
fn usual_box(ring: &Ring, index: u32, room: CaptionSpace) -> TextBox {
    let Point { x, y } = ring.at(index);
    let CaptionSpace { radius, words, lines, is_wide, .. } = room;
    let more = if lines < 2 { 0.0 } else { LINE };
    let side = radius + TIMER + APART;
    let of = |left: f64, top: f64, bottom: f64| TextBox { left, top, right: left + words, bottom };
    match beside(ring, index, is_wide) {
        Beside::Below => of(x - words / 2.0, y + radius + 12.0, y + radius + 29.0 + more),
        // Keep above the arc, which leaves the top disc sideways.
        Beside::Right if index == 0 => of(x + side, y - 22.0 - more, y - 6.0),
        Beside::Right => of(x + side, y - 16.0, y + more),
        Beside::Left => of(x - side - words, y - 16.0, y + more),
    }
}

/// Whether all the usual captions on a ring fit without overlapping anything.
pub(crate) fn fits(ring: &Ring, room: CaptionSpace) -> bool {
    let reach = room.radius + room.petals;
    let boxes: Vec<TextBox> = (0..ring.count).map(|index| usual_box(ring, index, room)).collect();
    let clear = |index: u32| {
        let (at, own) = (ring.at(index), boxes[index as usize]);
        let free = |other: u32| {
            let there = ring.at(other);
            let apart = (there.x - at.x).hypot(there.y - at.y) > 2.0 * reach;
            let meets = meets_disc(&own, there, reach) || own.overlaps(&boxes[other as usize]);
            apart && !meets
        };
        let Cell { x, y, .. } = ring.cell;
        let inside = own.left >= x + APART
            && own.right <= ring.cell.right() - APART
            && own.top >= y
            && own.bottom <= ring.cell.bottom();
        let apart = !meets_disc(&CLIENT, at, reach) && !own.overlaps(&CLIENT);
        inside && apart && (0..ring.count).filter(|other| *other != index).all(free)
    };
    (0..ring.count).all(clear)
}

/// A member's captions, as wide as possible without meeting neighbours that expand too.
pub(crate) fn captions(ring: &Ring, index: u32, room: CaptionSpace) -> Captions {
    let own = usual_box(ring, index, room);
    let middle = (own.left + own.right) / 2.0;
    let (mut left, mut right) =
        (own.left - ring.cell.x - APART, ring.cell.right() - APART - own.right);
    let mut meet = |from: f64, to: f64, part: f64| {
        if (from + to) / 2.0 > middle {
            right = right.min((from - own.right - APART) * part);
        } else {
            left = left.min((own.left - to - APART) * part);
        }
    };
    for other in (0..ring.count).filter(|other| *other != index) {
        let at = ring.at(other);
        let half = chord(at, room.radius + room.petals, own.top, own.bottom);
        if half > 0.0 {
            meet(at.x - half, at.x + half, 1.0);
        }
        let words = usual_box(ring, other, room);
        if words.top < own.bottom && own.top < words.bottom {
            // The other one grows too.
            meet(words.left, words.right, 0.5);
        }
    }
    if own.top < CLIENT.bottom {
        meet(CLIENT.left, CLIENT.right, 1.0);
    }
    // Keep the usual width despite a slight overlap with neighbours.
    let [left, right] =
        [left, right].map(|room| if room > -2.5 * APART { room.max(0.0) } else { room });
    let beside = beside(ring, index, room.is_wide);
    let (x, more) = match beside {
        Beside::Below => (middle, 2.0 * left.min(right)),
        Beside::Left => (own.right, left),
        Beside::Right => (own.left, right),
    };
    Captions { beside, at: Point { x, y: own.top + 12.0 }, width: (room.words + more).max(0.0) }
}

/// The centre angle of a member's captions, and half the angle that they cover at distance `reach`.
pub(crate) fn caption_angles(beside: Beside, radius: f64, reach: f64) -> (f64, f64) {
    match beside {
        Beside::Below => (PI / 2.0, PI / 2.0 - ((radius + 5.0) / reach).asin()),
        Beside::Left => (PI, (26.0 / reach).asin()),
        Beside::Right => (0.0, (26.0 / reach).asin()),
    }
}

fn meets_disc(words: &TextBox, at: Point, reach: f64) -> bool {
    // Avoid `clamp`, whose panic message would pull in the large float formatter.
    let dx = at.x - at.x.max(words.left).min(words.right);
    let dy = at.y - at.y.max(words.top).min(words.bottom);
    dx.hypot(dy) < reach
}

/// Half the width of a disc between `top` and `bottom`, or negative infinity if it is outside that
/// band.
fn chord(at: Point, radius: f64, top: f64, bottom: f64) -> f64 {
    let off = if at.y < top {
        top - at.y
    } else if at.y > bottom {
        at.y - bottom
    } else {
        0.0
    };
    if off >= radius { f64::NEG_INFINITY } else { (radius * radius - off * off).sqrt() + APART }
}

/// The position of the last call's caption: below or beside the client, whichever has more space.
pub(crate) fn call(pane: Cell, radius: f64, spots: &[(String, Spot)]) -> (Point, f64) {
    let free = |from: Point| {
        let (top, bottom) = (from.y - 11.0, from.y + 4.0);
        let mut width = pane.right() - from.x - 8.0;
        let mut meet = |left: f64, right: f64| {
            if right > from.x {
                width = width.min(left - from.x - 2.0 * APART);
            }
        };
        for (_, spot) in spots {
            let half = chord(spot.at, radius + PETALS, top, bottom);
            if half > 0.0 {
                meet(spot.at.x - half, spot.at.x + half);
            }
            let Captions { beside, at, width } = spot.captions;
            if at.y - 12.0 < bottom && top < at.y + LINE + 5.0 {
                match beside {
                    Beside::Below => meet(at.x - width / 2.0, at.x + width / 2.0),
                    Beside::Left => meet(at.x - width, at.x),
                    Beside::Right => meet(at.x, at.x + width),
                }
            }
        }
        (from, width.max(0.0))
    };
    let (under, beside) = (free(Point { x: 16.0, y: 92.0 }), free(Point { x: 76.0, y: 28.0 }));
    if under.1 >= beside.1 { under } else { beside }
}
