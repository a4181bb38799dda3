//! Messages as arrows, with the names that the Raft paper and etcd's API give them.

use super::labels::Labels;
use super::lanes::{BAND_HEIGHT, has_band, partition_ys};
use super::{Arrow, Grid};
use crate::geometry::{Point, Rect, cross_path, polyline_path};
use crate::{path_item, wording};
use primitives::{Language, MessageKind as K, Micros, plural};
use timeline::sequence::{Message, Sequence};

/// The sequence's messages, each with the number of equal ones that were sent at the same instant.
pub(super) fn distinct_messages(sequence: &Sequence) -> Vec<(&Message, u32)> {
    let mut distinct: Vec<(&Message, u32)> = Vec::new();
    for message in &sequence.messages {
        let key = |it: &Message| (it.from, it.to, it.kind, it.is_rejected, it.is_streamed);
        let mut simultaneous =
            distinct.iter_mut().rev().take_while(|it| it.0.sent_us == message.sent_us);
        match simultaneous.find(|(it, _)| key(it) == key(message) && it.method == message.method) {
            Some(same) if message.entries > same.0.entries => *same = (message, same.1 + 1),
            Some(same) => same.1 += 1,
            None => distinct.push((message, 1)),
        }
    }
    distinct
}

pub(super) fn draw(grid: &Grid, messages: &[(&Message, u32)], labels: &mut Labels) -> Vec<Arrow> {
    let visible = messages.iter().filter(|(message, _)| message.sent_us >= grid.axis.start_us());
    let mut drawn: Vec<(&Message, Point, Point)> = Vec::new();
    let mut arrows = Vec::new();
    for &(message, count) in visible {
        let Some((left, right)) = x_range(grid, message, messages) else { continue };
        let (from, to) = endpoints(grid, message, left, right);
        let Style { tone, .. } = style(message);
        let has_arrived = message.arrives_us <= grid.sequence.end_us;
        let line = polyline_path(&[from, to], false);
        let mut items =
            vec![path_item("target", line.clone()), path_item(format!("shaft {tone}"), line)];
        items.push(if message.is_lost && has_arrived {
            path_item("lost", cross_path(to, if message.kind.is_heartbeat() { 2.5 } else { 3.5 }))
        } else {
            path_item(format!("head {tone}"), arrowhead_path(from, to, message.kind.is_heartbeat()))
        });
        labels.avoid_line(from, to, if message.kind.is_heartbeat() { 1 } else { 3 });
        if message.is_lost {
            labels.avoid_area(Rect { x: to.x - 3.0, y: to.y - 3.0, width: 6.0, height: 6.0 });
        }
        drawn.push((message, from, to));
        let sent_us = &message.sent_us;
        let number = drawn.iter().rev().take_while(|it| it.0.sent_us == *sent_us).count();
        arrows.push(Arrow {
            id: format!("{sent_us}-{number}"),
            name: message_name(message, grid.language),
            details: describe_message(grid, message, count),
            time_us: if has_arrived { message.arrives_us } else { *sent_us },
            is_lost: message.is_lost,
            items,
        });
    }
    add_labels(grid, &drawn, labels);
    arrows
}

/// The positions of a message's sending and arrival. An idle stretch has room for two rounds of
/// heartbeats without their responses, and spreads them out evenly.
fn x_range(grid: &Grid, message: &Message, all: &[(&Message, u32)]) -> Option<(f64, f64)> {
    let stretch = grid.axis.interval_at(message.sent_us);
    if !stretch.is_idle {
        let left = grid.axis.x(message.sent_us);
        let right = grid.axis.x(message.arrives_us);
        // A heartbeat that only coincides with other events has no stretch of its own.
        return grid.axis.has_event(message).then_some((left, right));
    }
    let is_round = |it: &&Message| {
        it.kind == K::Heartbeat && (stretch.start_us..=message.sent_us).contains(&it.sent_us)
    };
    let mut rounds: Vec<Micros> =
        all.iter().map(|it| it.0).filter(is_round).map(|it| it.sent_us).collect();
    rounds.dedup();
    let width = stretch.right - stretch.left;
    let left = stretch.left + width * (rounds.len() as f64 * 0.4 - 0.18);
    (message.kind == K::Heartbeat && rounds.len() <= 2).then_some((left, left + width * 0.16))
}

/// The ends of an arrow. It stops at a lane's band, at a partition, or where it is at the present.
fn endpoints(grid: &Grid, message: &Message, left: f64, right: f64) -> (Point, Point) {
    let Message { from, to, sent_us, arrives_us, .. } = *message;
    let sign = (grid.y(to) - grid.y(from)).signum();
    let clearance = |lane, time_us: Micros| {
        let states =
            [time_us.saturating_sub(1), time_us].map(|it| grid.sequence.state_at(lane, it));
        if states.into_iter().flatten().any(has_band) { BAND_HEIGHT / 2.0 } else { 0.0 }
    };
    let start = Point { x: left, y: grid.y(from) + sign * clearance(from, sent_us) };
    let end_y = grid.y(to) - sign * clearance(to, arrives_us);
    let at = |y: f64| Point { x: left + (right - left) * (y - start.y) / (end_y - start.y), y };
    if arrives_us > grid.sequence.end_us {
        let progress = (grid.sequence.end_us - sent_us) as f64 / (arrives_us - sent_us) as f64;
        let y = start.y + (end_y - start.y) * progress.max(0.3);
        return (start, Point { x: right.max(left + 6.0), y });
    }
    if !message.is_lost {
        return (start, at(end_y));
    }
    let blocked = grid.sequence.blocked_links_at(arrives_us.saturating_sub(1));
    let bands = if blocked.contains(&(from, to)) { partition_ys(grid, blocked) } else { vec![] };
    let on_the_way = bands.into_iter().filter(|y| (y - start.y) * (y - end_y) < 0.0);
    let first = on_the_way.min_by(|one, other| (one * sign).total_cmp(&(other * sign)));
    // The messages of one broadcast share a cross on the partition.
    let on_partition = first.map(|y| Point { x: (left + right) / 2.0, y });
    (start, on_partition.unwrap_or_else(|| at(end_y - sign * (grid.pitch * 0.2).min(9.0))))
}

fn arrowhead_path(from: Point, to: Point, is_small: bool) -> String {
    let size = if is_small { 4.5 } else { 7.0 } / from.distance(to).max(1.0);
    let x = (to.x - from.x) * size;
    let y = (to.y - from.y) * size;
    let corner = |side: f64| Point { x: to.x - x + side * y, y: to.y - y - side * x };
    polyline_path(&[to, corner(0.42), corner(-0.42)], true)
}

/// Gives one label to the messages of the same name that were sent at the same instant.
fn add_labels(grid: &Grid, drawn: &[(&Message, Point, Point)], labels: &mut Labels) {
    let key = |it: &Message| (it.sent_us, message_name(it, grid.language));
    let mut has_heartbeat = false;
    for (at, (message, ..)) in drawn.iter().enumerate() {
        let own = key(message);
        let Style { tone, rank } = style(message);
        let is_same =
            |other: &&(&Message, Point, Point)| other.0.sent_us == own.0 && key(other.0) == own;
        let is_repeated =
            message.kind == K::Heartbeat && std::mem::replace(&mut has_heartbeat, true);
        if is_repeated
            || message.kind == K::HeartbeatReply
            || drawn[..at].iter().any(|it| is_same(&it))
        {
            continue;
        }
        let mut points = Vec::new();
        let mut same: Vec<_> = drawn[at..].iter().filter(is_same).collect();
        same.sort_by_key(|it| it.0.is_lost);
        for (_, from, to) in same {
            let gaps = grid.ys.iter().map(|y| y + grid.pitch / 2.0);
            let is_on_arrow = |y: &f64| (y - from.y) * (y - to.y) < 0.0;
            let ys: Vec<f64> = gaps.filter(is_on_arrow).chain([(from.y + to.y) / 2.0]).collect();
            let shifts: &[f64] = if grid.pitch >= 44.0 {
                &[0.0, -7.0, 7.0, -14.0, 14.0, -21.0, 21.0]
            } else {
                &[0.0]
            };
            let x = |y: f64| {
                from.x + (to.x - from.x) * ((y - from.y) / (to.y - from.y)).clamp(0.0, 1.0)
            };
            let ys = shifts.iter().flat_map(|shift| ys.iter().map(move |y| y + shift));
            points.extend(ys.filter(is_on_arrow).map(|y| Point { x: x(y), y }));
        }
        let mut texts = vec![own.1.clone()];
        match message.kind {
            K::Call if !message.key.is_empty() => texts.push(message.method.clone()),
            K::Append if message.entries > 0 => texts.push("Append".into()),
            _ => {}
        }
        labels.add_beside(rank, &format!("note {tone}"), texts, points);
    }
}

/// A message's colour, and the rank of its label.
struct Style {
    tone: &'static str,
    rank: u8,
}

fn style(message: &Message) -> Style {
    let (tone, rank) = match message.kind {
        _ if message.is_rejected => ("refused", 5),
        K::Vote | K::TimeoutNow => ("vote", 4),
        K::PreVote => ("vote", 5),
        K::VoteReply => ("reply", 4),
        K::PreVoteReply | K::Reply => ("reply", 6),
        K::Call | K::Snapshot => ("request", 5),
        K::Append if message.entries == 0 => ("request minor", 9),
        K::Append | K::Propose | K::ReadIndex => ("request", 7),
        K::AppendReply | K::ReadIndexReply => ("reply minor", 10),
        K::Heartbeat | K::HeartbeatReply | K::LinkHeartbeat | K::Other => ("faint", 11),
    };
    Style { tone, rank }
}

fn message_name(message: &Message, language: &Language) -> String {
    let name = match message.kind {
        K::PreVoteReply | K::VoteReply if message.is_rejected => language.say("refused"),
        K::PreVoteReply | K::VoteReply => language.say("granted"),
        K::AppendReply if message.is_rejected => language.say("rejected"),
        K::AppendReply | K::ReadIndexReply | K::HeartbeatReply => "ack",
        K::Append if message.entries == 0 => "commit",
        K::Call if !message.key.is_empty() => return format!("{} {}", message.method, message.key),
        K::Reply if message.is_rejected => language.say("error"),
        K::Reply if !message.is_streamed => "OK",
        _ => return full_name(message, language),
    };
    name.into()
}

fn full_name(message: &Message, language: &Language) -> String {
    let (request, is_response) = match message.kind {
        K::PreVote => ("PreVote", false),
        K::PreVoteReply => ("PreVote", true),
        K::Vote => ("RequestVote", false),
        K::VoteReply => ("RequestVote", true),
        K::Append => ("AppendEntries", false),
        K::AppendReply => ("AppendEntries", true),
        K::Heartbeat | K::LinkHeartbeat => ("heartbeat", false),
        K::HeartbeatReply => ("heartbeat", true),
        K::ReadIndex => ("ReadIndex", false),
        K::ReadIndexReply => ("ReadIndex", true),
        K::Snapshot => ("InstallSnapshot", false),
        K::TimeoutNow => ("TimeoutNow", false),
        K::Propose => ("Propose", false),
        K::Call => (message.method.as_str(), false),
        K::Reply => (message.method.as_str(), true),
        K::Other => (language.say("peer message"), false),
    };
    if is_response { language.fill("{0} response", &[&request]) } else { request.into() }
}

fn describe_message(grid: &Grid, message: &Message, count: u32) -> String {
    let Message { term, index, entries, .. } = message;
    let language = grid.language;
    let from = grid.lane_name(message.from);
    let to = grid.lane_name(message.to);
    let mut facts = vec![format!("{from} \u{2192} {to}: {}", full_name(message, language))];
    match message.kind {
        K::Call if !message.key.is_empty() => facts.push(language.fill("key {0}", &[&message.key])),
        K::Reply if message.is_streamed => {}
        K::PreVoteReply | K::VoteReply | K::Reply => facts.push(message_name(message, language)),
        K::PreVote | K::Vote => facts.push(language.fill("last index {0}", &[index])),
        K::Append if *entries == 0 => facts.push(language.say("only the commit index").into()),
        K::Append => facts.push(language.fill(
            plural((*entries).into(), "{0} entry after index {1}", "{0} entries after index {1}"),
            &[entries, index],
        )),
        K::AppendReply if message.is_rejected => facts.push(message_name(message, language)),
        K::AppendReply => facts.push(language.fill("has index {0}", &[index])),
        _ => {}
    }
    if *term > 0 {
        facts.push(language.fill("term {0}", &[term]));
    }
    if count > 1 {
        facts.push(language.fill("{0} such messages", &[&count]));
    }
    facts.push(language.fill("sent at {0}", &[&wording::format_time(message.sent_us)]));
    if message.is_lost {
        facts.push(language.say("not delivered").into());
    }
    facts.join(", ")
}
