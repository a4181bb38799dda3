//! Messages in flight: labelled pills, and small dots for heartbeats.
//!
//! At real speed a 5 ms message is too brief to see, so its flight is stretched over the window for
//! which frames keep it, as the legend notes. When time is paused or slow enough, the position is
//! exact.

use crate::client::etcdctl_verb;
use crate::geometry::{Point, Rect, Route, cross_path, dot_path, polyline_path, rounded_rect_path};
use crate::link::is_across_partition;
use crate::measure::Style;
use crate::{Context, Entity, Group, Item, group, is_slow_motion, path_item, text_item, wording};
use primitives::{Language, MessageKind as K, Micros, Status, plural, texts};
use std::f64::consts::FRAC_PI_2;

use session_input::Speed;
use world_view::{FLIGHT_LINGER_WALL_MS, Flight, Frame};

/// Only this many of the newest messages are drawn. At high speed more would be a blur.
const FLIGHTS_MAX: usize = 32;
/// How long an arrived message takes to fade, in virtual time.
const FADE_US: Micros = 4_000;
/// The fraction of its route at which a cut link has its cross.
const LOST_AT: f64 = 0.5;
/// In a replay the arrow goes on to the receiver, and the label stays at one of these places.
const RESTS: [f64; 5] = [0.5, 0.65, 0.35, 0.8, 0.2];
/// How far from its arrow a pill rests if it does not fit on it.
const BESIDE: f64 = 36.0;
const PILL_HEIGHT: f64 = 21.0;

/// All heartbeats as one path, so that a frame of a quiet cluster changes a single attribute.
pub(crate) fn draw_heartbeats(context: &Context) -> Option<Group> {
    let Context { frame, view, .. } = context;
    let is_shown = |flight: &&Flight| match flight.kind {
        K::LinkHeartbeat => view.keepalives,
        kind => kind.is_heartbeat() && !view.hides_heartbeats && !view.replaying && !view.is_plain,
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
                dots += &dot_path(route.point_at(if flight.lost {
                    part * lost_at(flight, route, context)
                } else {
                    part
                }));
            }
        }
    }
    let title = context.language.say("Heartbeats").into();
    (!dots.is_empty()).then(|| group(Entity::Heartbeats, title, vec![path_item("beat", dots)]))
}

/// All other messages, and heartbeats while they can be clicked. One whose pill would cover another pill is drawn as a dot.
pub(crate) fn draw(context: &Context) -> (Vec<Group>, Vec<Group>) {
    let Context { frame, view, .. } = context;
    let is_shown = |flight: &&Flight| match flight.kind {
        K::HeartbeatReply | K::PreVote | K::PreVoteReply if view.is_plain => false,
        K::Heartbeat | K::HeartbeatReply if !view.replaying && !view.is_plain => {
            frame.held && !view.hides_heartbeats && !flight.lost
        }
        K::LinkHeartbeat => false,
        // An answer takes the place of the message that it answers.
        _ if frame.held
            && !view.replaying
            && frame.flights.iter().any(|it| {
                (&it.from, &it.to) == (&flight.to, &flight.from)
                    && (flight.arrives_us..=frame.time_us).contains(&it.sent_us)
            }) =>
        {
            false
        }
        // While members glide, the partition is not yet between them.
        _ => !flight.lost || view.glide.is_none(),
    };
    let flights: Vec<&Flight> = context.frame.flights.iter().filter(is_shown).collect();
    let newest = &flights[flights.len().saturating_sub(FLIGHTS_MAX)..];
    let mut pills = Vec::new();
    let groups =
        newest.iter().filter_map(|flight| draw_message(flight, newest, &mut pills, context));
    // Dots and bare arrows go behind pills.

    groups.partition(|group| group.items.iter().all(|it| it.text_box().is_none()))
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

/// The part of its route at which a message was lost: where the user dropped it, at the partition, at
/// the cross of a cut link, or at a receiver that is down.
fn lost_at(flight: &Flight, route: Route, context: &Context) -> f64 {
    let is_beyond = |at: Point, [one, other]: &[Point; 2]| {
        if one.x == other.x { at.x > one.x } else { at.y > one.y }
    };
    let has_crossed = |part: &f64| {
        context
            .walls
            .iter()
            .any(|it| is_beyond(route.from, it) != is_beyond(route.point_at(*part), it))
    };
    let is_cut = context.clusters.iter().any(|it| it.is_cut(&flight.from, &flight.to));
    let is_down =
        context.frame.members.iter().any(|it| it.name == flight.to && it.status != Status::Running);
    match flight.dropped_percent {
        Some(percent) => 0.2 + 0.006 * f64::from(percent),
        None if is_cut => {
            (1..128).map(|it| f64::from(it) / 128.0).find(has_crossed).unwrap_or(LOST_AT)
        }
        None if is_down => (1.0 - 14.0 / route.from.distance(route.to)).max(LOST_AT),
        None => LOST_AT,
    }
}

/// The label that fits a route. A replay has a longer one, such as the reason for a refusal.
fn fitted_label(
    flight: &Flight,
    route: Route,
    context: &Context,
) -> (&'static str, &'static str, String) {
    let (tone, class, label) = label(flight, context);
    let style = Style::for_class(class);
    let length = route.from.distance(route.to);
    let fitted = if class == "payload" {
        // On a short route, only the verb or the key is left of a request.
        let start = label.split([' ', '=']).next().unwrap_or_default().to_string();
        style.fit_or_truncate(length.max(44.0), &[wording::ellipsise(&label, 18), start])
    } else {
        let own = context.view.highlights.labels.iter().find(|it| it.0 == flight.id);
        let reason = || {
            refusal_reason(flight, context.frame)
                .filter(|_| is_slow_motion(context.frame) && !context.view.is_plain)
                .map(|it| context.language.say(it).into())
        };
        own.map(|it| context.language.translate(&it.1))
            .or_else(reason)
            .and_then(|it| style.first_fitting(length - 30.0, &[it]))
    };
    (if flight.rejected { "refused" } else { tone }, class, fitted.unwrap_or(label))
}

fn draw_message(
    flight: &Flight,
    all: &[&Flight],
    pills: &mut Vec<Rect>,
    context: &Context,
) -> Option<Group> {
    let Context { frame, language, layout, view, .. } = context;
    let (progress, opacity) = match phase(flight, frame)? {
        Phase::Moving(part) => (part, 1.0),
        Phase::Fading(faded) => (1.0, 1.0 - faded),
    };
    let is_oncoming = |other: &&Flight| {
        other.from == flight.to
            && other.to == flight.from
            && other.sent_us < flight.arrives_us
            && flight.sent_us < other.arrives_us
    };
    let is_beat = flight.kind.is_heartbeat() && !view.replaying && !view.is_plain;
    let route = route(flight, context)?.shifted(if !is_beat && all.iter().any(is_oncoming) {
        13.0
    } else {
        0.0
    });
    let (tone, label_class, label) = fitted_label(flight, route, context);

    // A pill starts and ends next to a disc instead of on it.
    let width = Style::for_class(label_class).width(&label) + 16.0;
    let (sin, cos) = route.angle().sin_cos();
    let clearance = (width / 2.0 * cos.abs() + PILL_HEIGHT / 2.0 * sin.abs()) + 6.0;
    let margin = if is_beat { 0.0 } else { (clearance / route.from.distance(route.to)).min(0.42) };
    let end = match () {
        () if flight.lost => lost_at(flight, route, context),
        () if view.replaying => 1.0,
        () => 1.0 - margin,
    };
    let part = margin.min(end) + (end - margin).max(0.0) * progress;
    let at = route.point_at(part);

    let inside = Rect::from_centre(
        layout.pane.centre(),
        layout.pane.width - width,
        layout.pane.height - PILL_HEIGHT,
    );
    let cell_at =
        |part| Rect::from_centre(inside.nearest_point(route.point_at(part)), width, PILL_HEIGHT);
    let is_apart = |cell: &Rect| !pills.iter().any(|other| other.overlaps(cell.inset(-2.0)));
    // Stretched flights overlap in time, so routine ones would crowd out those that matter.
    let is_stretched = !has_exact_timing(frame) && !is_slow_motion(frame);
    let is_empty =
        matches!(flight.kind, K::AppendReply | K::Append | K::Reply) && flight.entries == 0;
    let cell = if view.replaying {
        // On a route that is shorter than the pill, it rests beside the arrow.
        let beside = |part, side: f64| {
            let at = route.point_at(part).offset_polar(route.angle() + FRAC_PI_2, side * BESIDE);
            Rect::from_centre(inside.nearest_point(at), width, PILL_HEIGHT)
        };
        let mut rests =
            RESTS.into_iter().map(|it| (it, 0.0)).chain([-1.0, 1.0, -1.5, 1.5].map(|it| (0.5, it)));
        let rest = rests.find(|&(at, side)| {
            let cell = beside(at, side);
            !flight.lost && is_apart(&cell) && layout.is_free(cell.inset(1.0))
        });
        pills.extend(rest.map(|(at, side)| beside(at, side)));
        rest.map(|(at, side)| beside(at.min(part), side))
    } else {
        let cell = Some(cell_at(part)).filter(|it| {
            !(is_beat
                || is_stretched
                    && (is_empty || flight.lost || width > route.from.distance(route.to)))
                && is_apart(it)
        });
        // A fading pill gives way to the message that it has caused.
        pills.extend(cell.filter(|_| progress < 1.0));
        cell
    };

    let mut items = Vec::new();
    if view.replaying || (cell.is_some() && !is_stretched) {
        items.push(path_item(
            format!("trail {tone}{}", if flight.lost { " lost" } else { "" }),
            route.svg_path(part),
        ));
    }
    if flight.lost && progress == 1.0 {
        items.push(path_item("cut-mark", cross_path(at, 6.0)));
    } else {
        if view.replaying {
            let barb =
                |side: f64| at.offset_polar(at.angle_to(route.point_at(part - 0.05)) + side, 12.0);
            items.push(path_item(
                format!("arrowhead {tone}"),
                polyline_path(&[at, barb(0.45), barb(-0.45)], true),
            ));
        } else if cell.is_none() {
            items.push(path_item(format!("dot {tone}"), dot_path(at)));
        }
        items.extend(cell.iter().flat_map(|it| draw_pill(tone, label_class, &label, it.centre())));
    }

    let text = if flight.text.is_empty() { &label } else { &flight.text };
    let title = language.fill("{0} to {1}: {2}", &[&flight.from, &flight.to, text]);
    let can_be_clicked = is_slow_motion(frame) && !view.replaying;
    Some(Group {
        entity: Entity::Flight { id: flight.id, kind: flight.kind },
        title,
        opacity: (opacity * 100.0).round() / 100.0,
        items,
        target: can_be_clicked.then_some((at.x, at.y, 14.0)),
    })
}

/// A difference between a voter and the candidate that rules its vote out.
fn refusal_reason(reply: &Flight, frame: &Frame) -> Option<&'static str> {
    let member = |name: &String| frame.members.iter().find(|it| it.name == *name);
    let is_refusal = reply.rejected && matches!(reply.kind, K::PreVoteReply | K::VoteReply);
    let (voter, candidate) = member(&reply.from)
        .zip(member(&reply.to))
        .filter(|_| is_refusal && frame.time_us <= reply.arrives_us)?;
    let [own, other] =
        [voter, candidate].map(|it| it.cells.last().map(|cell| (cell.term, cell.index)));
    Some(texts(match () {
        () if own > other => "No: my log is newer",
        () if voter.term > candidate.term => "No: your term is old",
        () if reply.kind == K::VoteReply && !voter.vote.is_empty() => "No: I have voted",
        () => return None,
    }))
}

/// A message's content in words, and what becomes of it.
pub fn describe_message(flight: &Flight, frame: &Frame, language: &Language) -> String {
    let has_leader = |it: &world_view::MemberView| {
        it.name == flight.to
            && it.status == Status::Running
            && !it.leader.is_empty()
            && it.term < flight.term
    };
    let is_ignored =
        matches!(flight.kind, K::PreVote | K::Vote) && frame.members.iter().any(has_leader);
    let more = texts(match refusal_reason(flight, frame) {
        _ if flight.lost => "It does not arrive",
        Some(reason) => {
            return format!("{} ({})", describe_content(flight, language), language.say(reason));
        }
        None if is_ignored => {
            "A member that has recently heard from a leader ignores such a request"
        }
        None if frame.time_us >= flight.arrives_us => "It has arrived",
        None => return describe_content(flight, language),
    });
    format!(
        "{} {}",
        describe_content(flight, language),
        language.fill("{0}.", &[&language.say(more)])
    )
}

fn describe_content(flight: &Flight, language: &Language) -> String {
    let Flight { from, to, term, entries, log_position: (index, log_term), .. } = flight;
    let text = texts(match (flight.kind, flight.rejected) {
        (K::PreVote, _) => {
            "{0} asks {1} for a pre-vote for term {2}. Its last entry is {3}, of term {4}."
        }
        (K::Vote, _) => {
            "{0} asks {1} for its vote in term {2}. Its last entry is {3}, of term {4}."
        }
        (K::PreVoteReply, false) => "{0} would vote for {1} in term {2}.",
        (K::PreVoteReply, true) => "{0} would not vote for {1}.",
        (K::VoteReply, false) => "{0} votes for {1} in term {2}.",
        (K::VoteReply, true) => "{0} refuses to vote for {1} in term {2}.",
        (K::Append, _) if *entries > 0 => "{0} sends {1} its log after index {3}, up to index {5}.",
        (K::AppendReply, false) if *index > 0 => {
            "{0} tells {1} that it has stored the log up to index {3}."
        }
        (K::AppendReply, true) => "{0} tells {1} that their logs differ at index {3}.",
        (K::Heartbeat, _) => "{0} sends {1} a heartbeat as the leader of term {2}.",
        (K::HeartbeatReply, _) => "{0} answers a heartbeat of {1}.",
        _ => return language.fill("{0} to {1}: {2}", &[from, to, &flight.text]),
    });
    language.fill(text, &[from, to, term, index, log_term, &(index + u64::from(*entries))])
}

pub(crate) fn draw_pill(tone: &str, class: &str, label: &str, at: Point) -> [Item; 2] {
    let cell = Rect::from_centre(at, Style::for_class(class).width(label) + 16.0, PILL_HEIGHT);
    [
        path_item(format!("pill {tone}"), rounded_rect_path(cell, PILL_HEIGHT)),
        text_item(if tone == "pre-vote" { "label votes" } else { class }, at.x, at.y + 4.0, label),
    ]
}

/// The pill's colour, the class of its text, and the text.
fn label(flight: &Flight, context: &Context) -> (&'static str, &'static str, String) {
    let Context { frame, language, .. } = context;
    if let (K::Reply, Some(caveat)) = (flight.kind, &context.view.highlights.caveat) {
        return ("caveat", "label", language.translate(caveat));
    }

    let data = match flight.kind {
        // In a replay, a message's text is the data that it carries.
        _ if context.view.replaying => Some(entry_name(&flight.text)).filter(|it| !it.is_empty()),
        K::Append if context.view.is_plain => {
            entry_label(flight, frame).filter(|it| flight.entries > 0 && it.contains('='))
        }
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
        K::PreVote => ("pre-vote", texts("pre-vote?")),
        K::Vote => ("vote", texts("vote?")),
        K::PreVoteReply if !flight.rejected => ("pre-vote", texts("yes")),
        K::PreVoteReply | K::VoteReply => {
            ("reply", texts(if flight.rejected { "no" } else { "yes" }))
        }
        K::Append if flight.entries == 0 => ("request", texts("commit")),
        K::Append if context.view.is_plain => ("request", texts("log")),
        K::Append => ("request", plural(flight.entries.into(), "{0} entry", "{0} entries")),
        K::AppendReply if flight.rejected => ("reply", texts("reject")),
        K::AppendReply if context.view.is_plain || context.view.replaying => {
            ("reply", texts("stored"))
        }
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

/// The label of the first entry of an append, if its sender's log tail still has that entry.
fn entry_label<'f>(append: &Flight, frame: &'f Frame) -> Option<&'f str> {
    let index = append.log_position.0 + 1;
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
