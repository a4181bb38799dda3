//! Messages in flight, positioned between sender and receiver by virtual time.
//!
//! At real speed a 5 ms message is too brief to see, so its flight is stretched over the window for
//! which frames keep it, as the legend notes. When time is paused or slow enough, the position is
//! exact.

use crate::cluster::Cluster;
use crate::glyph::{self, Turned};
use crate::place::{Place, Point, path};
use crate::{Group, Item, Shape, Sign, View, item, term_class};
use frame::{FLIGHT_LINGER_WALL_MS, Flight, Frame, MemberView, MessageKind, Micros, Speed};
use std::f64::consts::PI;

/// Only this many of the newest are drawn. At high speed more would be a blur.
const FLIGHTS_MAX: usize = 72;
/// How long an arrived message takes to fade, in virtual time.
const GLOW_US: Micros = 4_000;
/// The fraction of its path at which a lost message breaks up.
const BREAK_AT: f64 = 0.55;

pub(crate) fn draw(frame: &Frame, clusters: &[Cluster], place: &Place, view: &View) -> Vec<Group> {
    let is_shown = |f: &&Flight| match f.kind {
        MessageKind::LinkHeartbeat => view.keepalives,
        kind => !view.hides_heartbeats || !kind.is_heartbeat(),
    };
    // The partition line already shows that heartbeats do not cross it.
    let is_told = |f: &&Flight| f.kind.is_heartbeat() && place.are_partitioned(&f.from, &f.to);
    let shown = frame.flights.iter().filter(is_shown).filter(|f| !is_told(f));
    // Static heartbeats on a lane overlap, so draw only one.
    let mut standing: Vec<(&str, &str)> = Vec::new();
    let shown = shown.rev().filter(|f| !stands(f, frame, view) || is_first(&mut standing, f));
    let terms: Vec<(&Cluster, u64)> = clusters.iter().map(|c| (c, c.term())).collect();
    let mut groups: Vec<Group> =
        shown.filter_map(|f| one(f, (frame, &terms), place, view)).collect();
    groups.truncate(FLIGHTS_MAX);
    groups.reverse();
    groups
}

/// Marks the flight's lane as occupied, and returns whether it was free.
fn is_first<'f>(standing: &mut Vec<(&'f str, &'f str)>, flight: &'f Flight) -> bool {
    let lane = (flight.from.as_str(), flight.to.as_str());
    let is_free = !standing.contains(&lane);
    if is_free {
        standing.push(lane);
    }
    is_free
}

/// Whether a heartbeat is drawn static at the midpoint. At slow speeds it has its real position.
fn stands(flight: &Flight, frame: &Frame, view: &View) -> bool {
    let is_fast = !frame.held && frame.rate_us >= 1_000_000;
    view.still && is_fast && flight.kind.is_heartbeat() && !flight.lost
}

fn one(
    flight: &Flight,
    (frame, terms): (&Frame, &[(&Cluster, u64)]),
    place: &Place,
    view: &View,
) -> Option<Group> {
    let language = &view.language;
    let (start, end) = place.lane(&flight.from, &flight.to)?;
    let phase = match stands(flight, frame, view) {
        true => Phase::Under(0.5),
        false => phase(flight, frame)?,
    };
    let angle = start.angle_to(end);
    let reach = if flight.lost { BREAK_AT } else { 1.0 };
    let (part, opacity, broken) = match phase {
        Phase::Under(part) => (part * reach, 1.0, 0.0),
        Phase::Over(fade) => (reach, 1.0 - fade, if flight.lost { fade } else { 0.0 }),
    };
    let at = start.toward(end, part);
    let is_end = |m: &&MemberView| m.name == flight.from || m.name == flight.to;
    let home = terms.iter().find(|(cluster, _)| cluster.members.iter().any(is_end));
    let now = home.map_or(0, |(_, term)| *term);
    let mut class = format!("{} {}", glyph::class(flight), term_class(flight.term, now));
    // A lost message turns red on the last third of its path.
    if flight.lost && (broken > 0.0 || matches!(phase, Phase::Under(p) if p > 0.66)) {
        class += " lost";
    }
    let items = if broken > 0.0 {
        fragments(at, angle, broken)
    } else {
        glyph::shapes(flight, &class, Turned { at, angle })
    };
    let Flight { from, to, text, .. } = flight;
    let title = if text.is_empty() {
        let name = glyph::name(flight.kind, language);
        language.fill("{0} from {1} to {2}", &[&name, from, to])
    } else {
        language.fill("{0} to {1}: {2}", &[from, to, text])
    };
    let sign = Sign::Flight { id: flight.id, kind: flight.kind };
    Some(Group { sign, title, opacity: (opacity * 100.0).round() / 100.0, items })
}

enum Phase {
    /// The fraction of the path covered, 0 to 1.
    Under(f64),
    /// Arrived or broken; how far faded, 0 to 1.
    Over(f64),
}

fn phase(flight: &Flight, frame: &Frame) -> Option<Phase> {
    let since = frame.time_us.checked_sub(flight.sent_us)?;
    // At automatic speed, time slows down for events, so flights need no stretching.
    let is_exact = frame.held || frame.speed == Speed::Auto;
    let stretch =
        if is_exact { 0 } else { frame.rate_us.saturating_mul(FLIGHT_LINGER_WALL_MS) / 1000 };
    let glow = GLOW_US.max(stretch / 4);
    // A lost message must finish breaking up before its frame window ends.
    let window = if flight.lost { stretch.saturating_sub(glow) } else { stretch };
    let whole = flight.arrives_us.saturating_sub(flight.sent_us).max(window).max(1);
    if since <= whole {
        return Some(Phase::Under(since as f64 / whole as f64));
    }
    let after = since - whole;
    (after < glow).then(|| Phase::Over(after as f64 / glow as f64))
}

/// Pieces that drift apart where the message was lost.
fn fragments(at: Point, angle: f64, fade: f64) -> Vec<Item> {
    let mut items = Vec::new();
    for (turn, length) in [(0.5, 5.0), (1.9, 4.0), (3.3, 5.0), (4.8, 4.0)] {
        let from = at.along(angle + turn, 3.0 + 9.0 * fade);
        let to = from.along(angle + turn + PI / 3.0, length);
        items.push(item("fragment", Shape::Path(path(&[from, to], false))));
    }
    items
}
