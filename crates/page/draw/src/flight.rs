//! Messages in flight: labelled pills, and small dots for heartbeats.
//!
//! At real speed a 5 ms message is too brief to see, so its flight is stretched over the window for
//! which frames keep it, as the legend notes. When time is paused or slow enough, the position is
//! exact.

use crate::client::etcdctl_verb;
use crate::geometry::{Point, Rect, Route, cross_path, dot_path, rounded_rect_path};
use crate::link::is_across_partition;
use crate::measure::Style;
use crate::{
    Context, Entity, Group, Item, group, is_slow_motion, path_item, plural, text_item, texts,
    wording,
};
use frame::{FLIGHT_LINGER_WALL_MS, Flight, Frame, MessageKind as K, Micros, Speed};

/// Only this many of the newest messages are drawn. At high speed more would be a blur.
const FLIGHTS_MAX: usize = 32;
/// How long an arrived message takes to fade, in virtual time.
pub(crate) const FADE_US: Micros = 4_000;
/// The fraction of its route at which a lost message ends.
const LOST_AT: f64 = 0.5;
const PILL_HEIGHT: f64 = 21.0;

/// All heartbeats as one path, so that a frame of a quiet cluster changes a single attribute.
pub(crate) fn draw_heartbeats(context: &Context) -> Option<Group> {
    let Context { frame, view, .. } = context;
    let is_shown = |flight: &&Flight| match flight.kind {
        K::LinkHeartbeat => view.keepalives,
        kind => kind.is_heartbeat() && !view.hides_heartbeats && !view.replaying,
    };
    let mut dots = String::new();
    for link in &frame.links {
        let is_on_link = |flight: &&Flight| flight.from == link.from && flight.to == link.to;
        let mut flights = frame.flights.iter().filter(is_shown).filter(is_on_link).peekable();
        // The partition line already shows that heartbeats do not cross it.
        if flights.peek().is_none() || is_across_partition(&link.from, &link.to, context) {
            continue;
        }
        let Some(route) = context.layout.route(Some(&link.from), Some(&link.to)) else { continue };
        if view.still && !is_slow_motion(frame) {
            dots += &dot_path(route.point_at(0.35));
            continue;
        }
        for flight in flights {
            if let Some(Phase::Moving(part)) = phase(flight, frame) {
                dots += &dot_path(route.point_at(if flight.lost { part * LOST_AT } else { part }));
            }
        }
    }
    let title = context.language.say("Heartbeats").into();
    (!dots.is_empty()).then(|| group(Entity::Heartbeats, title, vec![path_item("beat", dots)]))
}

/// All other messages. One whose pill would cover another pill is drawn as a dot.
pub(crate) fn draw(context: &Context) -> Vec<Group> {
    let is_shown = |flight: &&Flight| context.view.replaying || !flight.kind.is_heartbeat();
    let flights: Vec<&Flight> = context.frame.flights.iter().filter(is_shown).collect();
    let newest = &flights[flights.len().saturating_sub(FLIGHTS_MAX)..];
    let mut pills = Vec::new();
    let groups =
        newest.iter().filter_map(|flight| draw_message(flight, newest, &mut pills, context));
    // Dots go behind pills.
    let (mut dots, pills): (Vec<Group>, _) = groups.partition(|group| group.items.len() == 1);
    dots.extend(pills);
    dots
}

fn route(flight: &Flight, context: &Context) -> Option<Route> {
    let Flight { from, to, .. } = flight;
    let is_client = |name: &String| context.frame.hosts.first().is_some_and(|h| h.name == *name);
    match flight.kind {
        K::Call if is_client(from) => context.layout.route(None, Some(to)),
        K::Reply if is_client(to) => context.layout.route(Some(from), None),
        K::Call | K::Reply => None,
        _ => context.layout.route(Some(from), Some(to)),
    }
}

fn draw_message(
    flight: &Flight,
    all: &[&Flight],
    pills: &mut Vec<Rect>,
    context: &Context,
) -> Option<Group> {
    let Context { frame, language, layout, .. } = context;
    let (part, opacity) = match phase(flight, frame)? {
        Phase::Moving(part) => (part, 1.0),
        Phase::Fading(faded) => (1.0, 1.0 - faded),
    };
    let route = route(flight, context)?;
    let (tone, label_class, label) = label(flight, context);
    let tone = if flight.rejected || (flight.lost && part > 0.6) { "refused" } else { tone };
    let label = match label_class {
        // On a short route, only the verb or the key is left of a request.
        "payload" => {
            let start = label.split([' ', '=']).next().unwrap_or_default().to_string();
            let space = f64::max(route.from.distance(route.to), 44.0);
            Style::for_class(label_class)
                .fit_or_truncate(space, &[wording::ellipsise(&label, 18), start])
                .unwrap_or_default()
        }
        _ => label,
    };
    let width = Style::for_class(label_class).width(&label) + 16.0;
    // A pill starts and ends next to a disc instead of on it.
    let (sin, cos) = route.angle().sin_cos();
    let clearance = (width / 2.0 * cos.abs() + PILL_HEIGHT / 2.0 * sin.abs()) + 6.0;
    let margin = (clearance / route.from.distance(route.to)).min(0.42);
    let end = if flight.lost { LOST_AT } else { 1.0 - margin };
    let part = margin + (end - margin) * part;
    let is_oncoming = |other: &&Flight| {
        other.from == flight.to
            && other.to == flight.from
            && other.sent_us < flight.arrives_us
            && flight.sent_us < other.arrives_us
    };
    let at = route.shifted(if all.iter().any(is_oncoming) { 12.0 } else { 0.0 }).point_at(part);
    let inside = Rect::from_centre(
        layout.pane.centre(),
        layout.pane.width - width,
        layout.pane.height - PILL_HEIGHT,
    );
    let cell = Rect::from_centre(inside.nearest_point(at), width, PILL_HEIGHT);
    // Stretched flights overlap in time, so routine ones would crowd out those that matter.
    let is_stretched = !has_exact_timing(frame) && !is_slow_motion(frame);
    let is_empty =
        matches!(flight.kind, K::AppendReply | K::Append | K::Reply) && flight.entries == 0;
    let is_routine = is_stretched && (is_empty || flight.lost);
    let mut items = Vec::new();
    if flight.lost && opacity < 1.0 {
        items.push(path_item("cut-mark", cross_path(at, 6.0)));
    } else if is_routine || pills.iter().any(|other| other.overlaps(cell.inset(-4.0))) {
        items.push(path_item(format!("dot {tone}"), dot_path(at)));
    } else {
        // A fading pill gives way to the message that it has caused.
        pills.extend((opacity == 1.0).then_some(cell));
        items.extend(
            (!is_stretched).then(|| path_item(format!("trail {tone}"), route.svg_path(part))),
        );
        items.extend(draw_pill(tone, label_class, &label, cell.centre()));
    }
    let text = if flight.text.is_empty() { &label } else { &flight.text };
    let title = language.fill("{0} to {1}: {2}", &[&flight.from, &flight.to, text]);
    let entity = Entity::Flight { id: flight.id, kind: flight.kind };
    Some(Group { entity, title, opacity: (opacity * 100.0).round() / 100.0, items })
}

pub(crate) fn draw_pill(tone: &str, class: &str, label: &str, at: Point) -> [Item; 2] {
    let cell = Rect::from_centre(at, Style::for_class(class).width(label) + 16.0, PILL_HEIGHT);
    [
        path_item(format!("pill {tone}"), rounded_rect_path(cell, PILL_HEIGHT)),
        text_item(class, at.x, at.y + 4.0, label),
    ]
}

/// The pill's colour, the class of its text, and the text.
fn label(flight: &Flight, context: &Context) -> (&'static str, &'static str, String) {
    let Context { frame, language, .. } = context;
    let data = match flight.kind {
        // In a replay, a message's text is the data that it carries.
        _ if context.view.replaying => Some(entry_name(&flight.text)).filter(|it| !it.is_empty()),
        K::Append if flight.entries == 1 => entry_label(flight, frame),
        K::Call => frame.hosts.first().and_then(|h| h.last_call.as_ref()).map(etcdctl_verb),
        _ => None,
    };
    if let Some(data) = data {
        let pair =
            data.strip_prefix("put ").filter(|pair| flight.kind == K::Append && pair.contains('='));
        // A request reads as it is typed, and an entry as the pair that it stores.
        return ("request", "payload", pair.map_or_else(|| data.replacen('=', " ", 1), Into::into));
    }
    let (tone, text) = match flight.kind {
        K::PreVote => ("vote", texts("pre-vote?")),
        K::Vote => ("vote", texts("vote?")),
        K::PreVoteReply | K::VoteReply => {
            ("reply", texts(if flight.rejected { "no" } else { "yes" }))
        }
        K::Append if flight.entries == 0 => ("request", texts("commit")),
        K::Append => ("request", plural(flight.entries.into(), "{0} entry", "{0} entries")),
        K::AppendReply if flight.rejected => ("reply", texts("reject")),
        K::AppendReply | K::HeartbeatReply => ("reply", texts("ack")),
        K::Heartbeat | K::LinkHeartbeat => ("request", texts("heartbeat")),
        K::ReadIndex => ("request", texts("read index?")),
        K::ReadIndexReply => ("reply", texts("read index")),
        K::Snapshot => ("request", texts("snapshot")),
        K::TimeoutNow => ("vote", texts("take over")),
        K::Propose => ("request", texts("proposal")),
        K::Call | K::Other => ("request", texts("request")),
        K::Reply => ("reply", texts(if flight.rejected { "error" } else { "OK" })),
    };
    (tone, "label", language.fill(text, &[&flight.entries]))
}

/// The index of the first entry of an append, whose text is `MsgApp term 2 after index 8 …`.
fn first_index(append: &Flight) -> Option<u64> {
    let (_, rest) = append.text.split_once("after index ")?;
    Some(rest.split(' ').next()?.parse::<u64>().ok()? + 1)
}

/// The label of the first entry of an append, if its sender's log tail still has that entry.
pub(crate) fn entry_label<'f>(append: &Flight, frame: &'f Frame) -> Option<&'f str> {
    let index = first_index(append)?;
    let sender = frame.members.iter().find(|m| m.name == append.from)?;
    Some(entry_name(&sender.cells.iter().find(|cell| cell.index == index)?.label))
}

/// A new leader's first entry has no data. Raft calls it a no-op.
fn entry_name(label: &str) -> &str {
    if label == "empty" { "no-op" } else { label }
}

/// Whether flights take their real time. At automatic speed, time slows down for them.
fn has_exact_timing(frame: &Frame) -> bool {
    frame.held || frame.speed == Speed::Auto
}

enum Phase {
    /// The fraction of the path covered, 0 to 1.
    Moving(f64),
    /// Arrived or lost; how far faded, 0 to 1.
    Fading(f64),
}

fn phase(flight: &Flight, frame: &Frame) -> Option<Phase> {
    let since = frame.time_us.checked_sub(flight.sent_us)?;
    let stretch = if has_exact_timing(frame) {
        0
    } else {
        frame.rate_us.saturating_mul(FLIGHT_LINGER_WALL_MS) / 1000
    };
    let fade = FADE_US.max(stretch / 4);
    // A lost message must finish fading before its frame window ends.
    let window = if flight.lost { stretch.saturating_sub(fade) } else { stretch };
    let whole = flight.arrives_us.saturating_sub(flight.sent_us).max(window).max(1);
    if since <= whole {
        return Some(Phase::Moving(since as f64 / whole as f64));
    }
    let after = since - whole;
    (after < fade).then(|| Phase::Fading(after as f64 / fade as f64))
}
