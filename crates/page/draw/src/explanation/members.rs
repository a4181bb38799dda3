//! The members of a step, each with its term, timer and log tail, and the client.

use frame::Role;
use why::{Mark, MemberState, ProcessState};

use super::layout::{Node, Slot};
use super::{Context, translate};
use crate::geometry::{Point, Rect, rounded_rect_path};
use crate::measure::Style;
use crate::member::{Appearance, draw_disc, draw_timer, initials};
use crate::{Item, fitted_text, path_item, text_item};

const CELL_HEIGHT: f64 = 22.0;
/// A full ring stands for the longest default timeout.
const RING_US: u64 = 2_000_000;

fn state_of<'c>(context: &Context<'c>, member: u16) -> Option<&'c MemberState> {
    context.step.state.members.get(usize::from(member))
}

fn appearance(context: &Context, member: &MemberState) -> Appearance {
    let is_successor = |other: &MemberState| {
        other.role == Role::Leader
            && other.cluster_id == member.cluster_id
            && other.term > member.term
    };
    match (member.process, member.role) {
        (ProcessState::Removed, _) => Appearance::Removed,
        (ProcessState::Stopped | ProcessState::Killed, _) => Appearance::Stopped,
        (ProcessState::Crashed, _) => Appearance::Crashed,
        (ProcessState::Paused, _) => Appearance::Paused,
        (_, Role::Leader) if context.step.state.members.iter().any(is_successor) => {
            Appearance::StaleLeader
        }
        (_, Role::Leader) => Appearance::Leader,
        (_, Role::Candidate) => Appearance::Candidate,
        (_, Role::PreCandidate) => Appearance::PreCandidate,
        (_, Role::Learner) => Appearance::Learner,
        (_, Role::Follower) => Appearance::Follower,
    }
}

pub(super) fn describe(context: &Context) -> String {
    let sentences = (0..).zip(&context.step.state.members).map(|(at, member)| {
        let role = appearance(context, member).label(context.language);
        context.language.fill(
            "{0}: {1}, term {2}, last entry {3}.",
            &[&context.name(at), &role, &member.term, &member.last_index],
        )
    });
    Vec::from_iter(sentences).join(" ")
}

/// One group for each node. `taken` gets the areas that labels must avoid.
pub(super) fn draw(context: &Context, taken: &mut Vec<Rect>) -> Vec<Vec<Item>> {
    let mut groups = Vec::new();
    for slot in &context.layout.slots {
        let Node::Member(at) = slot.node else {
            taken.push(context.layout.client_box(slot.at));
            groups.push(draw_client(context, slot.at));
            continue;
        };
        let Some(member) = state_of(context, at) else { continue };
        let diameter = 2.0 * context.layout.size.outer_radius();
        taken.push(Rect::from_centre(slot.at, diameter, diameter));
        groups.push(draw_member(context, at, member, slot.at));
        groups.push(draw_tail(context, at, member, slot, taken));
    }
    groups
}

fn draw_client(context: &Context, at: Point) -> Vec<Item> {
    let mut marks = context.step.marks.iter();
    let Some(Mark::Client { program, request, .. }) =
        marks.find(|it| matches!(it, Mark::Client { .. }))
    else {
        return Vec::new();
    };
    let area = context.layout.client_box(at);
    let mut items = vec![
        path_item("client-box", rounded_rect_path(area, 10.0)),
        text_item("client-name", at.x, at.y - 4.0, *program),
    ];
    let request = std::slice::from_ref(request);
    items.extend(fitted_text("payload request", at.x, at.y + 14.0, area.width - 8.0, request));
    items
}

fn draw_member(context: &Context, index: u16, member: &MemberState, at: Point) -> Vec<Item> {
    let size = context.layout.size;
    let look = appearance(context, member);
    let mut items = Vec::new();
    if let Some(timer) = member.timer.filter(|_| look.has_timer()) {
        let left_us = timer.due_us.saturating_sub(context.step.state.time_us);
        items.extend(draw_timer(at, size, left_us as f64 / timer.timeout_us.max(RING_US) as f64));
    }
    items.extend(draw_disc(look, at, size, 0, 0));
    let name = context.name(index);
    let names = [name.into(), initials(name)];
    let terms = [context.language.fill("term {0}", &[&member.term]), format!("t{}", member.term)];
    let line = |class, down: f64, width: f64, texts: &[String]| {
        fitted_text(class, at.x, at.y + down, width * size.radius, texts)
    };
    if size.is_small() {
        items.extend(line("short-name", 4.0, 1.9, &names));
        items.extend(line("disc-role", 17.0, 1.55, &terms));
    } else {
        items.extend(line("name", 0.0, 1.9, &names));
        items.extend(line("disc-role", 15.0, 1.8, &[look.label(context.language).into()]));
        items.extend(line("disc-role term", 29.0, 1.4, &terms));
    }
    items
}

/// The last entries of a log. All members show the same indexes, unless that would hide the end of
/// the log or a marked entry.
fn draw_tail(
    context: &Context,
    index: u16,
    member: &MemberState,
    slot: &Slot,
    taken: &mut Vec<Rect>,
) -> Vec<Item> {
    let peers =
        || context.step.state.members.iter().filter(|it| it.cluster_id == member.cluster_id);
    let marked = context.step.marks.iter().find_map(|mark| match mark {
        Mark::Entry { member, index: entry, note } if *member == index => Some((*entry, note)),
        _ => None,
    });
    let newest = peers().map(|it| it.last_index).max().unwrap_or(0);
    let style = Style::for_class("index");
    let pitch = f64::max(CELL_HEIGHT, style.width(&newest.to_string()) + 8.0) + 3.0;
    let count = ((context.layout.column_width - 8.0) / pitch).clamp(1.0, 3.0) as u64;
    let last = match marked {
        Some((entry, _)) => newest.min(entry + count - 1).max(entry),
        None => newest.min(member.last_index + count - 1),
    };
    let first = last.saturating_sub(count - 1).max(1);
    let leader = peers().filter(|it| it.role == Role::Leader).max_by_key(|it| it.term);
    let outward = if slot.is_top { -1.0 } else { 1.0 };
    let y = slot.at.y + outward * (context.layout.size.outer_radius() + 4.0 + CELL_HEIGHT / 2.0);
    let mut items = Vec::new();
    for entry in first..=last {
        let x = slot.at.x + (entry as f64 - (first + last) as f64 / 2.0) * pitch;
        let cell = Rect::from_centre(Point { x, y }, pitch - 3.0, CELL_HEIGHT);
        let terms = leader.and_then(|it| it.term_at(entry)).zip(member.term_at(entry));
        let class = match terms {
            _ if entry > member.last_index => "missing",
            _ if entry <= member.commit => "committed",
            Some((wanted, own)) if wanted > own => "conflict",
            _ => "pending",
        };
        taken.push(cell);
        items.push(path_item(format!("cell {class}"), rounded_rect_path(cell, 5.0)));
        if entry <= member.last_index {
            items.push(text_item(&format!("index {class}"), x, y + 4.0, entry.to_string()));
        }
        let Some((_, note)) = marked.filter(|it| it.0 == entry) else { continue };
        items.push(path_item("marked", rounded_rect_path(cell.inset(-2.0), 7.0)));
        let note = Vec::from_iter(note.iter().map(|it| translate(it, context.language)));
        let half = Style::for_class("role").width(note.first().map_or("", |it| it)) / 2.0;
        let slack = (context.layout.column_width / 2.0 - half - 2.0).max(0.0);
        let x = x.max(slot.at.x - slack).min(slot.at.x + slack);
        let width = context.layout.column_width - 4.0;
        items.extend(fitted_text("role warn", x, y + 4.0 + outward * 22.0, width, &note));
    }
    items
}
