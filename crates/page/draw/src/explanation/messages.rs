//! The arrows of a step's messages, their labels, and the links that are cut.

use std::f64::consts::PI;

use why::{Mark, Tone};

use super::layout::{Layout, Node, Slot};
use super::{Context, translate};
use crate::geometry::{Point, Rect, Route, cross_path, polyline_path, rounded_rect_path};
use crate::measure::Style;
use crate::{Item, path_item, text_item};

const PILL_HEIGHT: f64 = 24.0;
const LOST_PART: f64 = 0.7;

fn tone_class(tone: Tone) -> &'static str {
    match tone {
        Tone::Request => "request",
        Tone::Reply => "reply",
        Tone::Vote => "vote",
        Tone::Refused | Tone::Lost => "refused",
    }
}

fn pill_width(label: &str) -> f64 {
    Style::for_class("role").width(label) + 22.0
}

/// From rim to rim. Within a row it bends towards the middle, to pass other nodes or to make room
/// for a label of this width.
fn route(layout: &Layout, from: &Slot, to: &Slot, label_width: f64) -> Route {
    let mut via = from.at.lerp(to.at, 0.5);
    let distance = from.at.distance(to.at);
    let gap = distance - 2.0 * layout.size.outer_radius();
    let is_between = |other: &Slot| {
        let radius = layout.size.outer_radius();
        let is_near =
            |part: u8| from.at.lerp(to.at, f64::from(part) / 16.0).distance(other.at) < radius;
        other.node != from.node && other.node != to.node && (1..16).any(is_near)
    };
    let is_level = (from.at.y - to.at.y).abs() < 1.0;
    let bends = layout.slots.iter().any(is_between)
        || (is_level && label_width > 0.0 && gap < label_width + 24.0);
    if bends {
        via.y = 2.0 * layout.middle_y - via.y;
    }
    let rim = |slot: &Slot| match slot.node {
        Node::Client => layout.client_box(slot.at).nearest_point(via),
        Node::Member(_) => slot.at.offset_polar(slot.at.angle_to(via), layout.size.radius + 3.0),
    };
    let [from, to] = [from, to].map(rim);
    Route { from, via: if bends { via } else { from.lerp(to, 0.5) }, to }
}

/// A lost message ends at the partition, at a height of its own, or else part of the way.
fn lost_route(context: &Context, route: Route, (from, to): (Node, Node)) -> (Route, f64) {
    let sides = if context.is_partitioned() { &context.layout.sides[..] } else { &[] };
    let own = sides.iter().find(|side| side.touches_circle(route.from, 1.0));
    let Some(own) = own.filter(|side| !side.touches_circle(route.to, 1.0)) else {
        return (route, LOST_PART);
    };
    let beyond = context.layout.slots.iter().filter(|slot| !own.touches_circle(slot.at, 1.0));
    let place = beyond.clone().position(|slot| slot.node == to).unwrap_or(0) as f64;
    let pitch = 0.6 * context.layout.size.radius;
    let y = context.layout.middle_y + (place - (beyond.count() as f64 - 1.0) / 2.0) * pitch;
    let to = own.inset(6.0).nearest_point(Point { y, ..route.to });
    let rim =
        |slot: &Slot| slot.at.offset_polar(slot.at.angle_to(to), context.layout.size.radius + 3.0);
    let from = context.layout.slot(from).filter(|_| from != Node::Client).map_or(route.from, rim);
    (Route { from, via: from.lerp(to, 0.5), to }, 1.0)
}

fn draw_arrow(context: &Context, route: Route, ends: (Node, Node), tone: Tone) -> [Item; 2] {
    if tone == Tone::Lost {
        let (route, part) = lost_route(context, route, ends);
        let cross = path_item("cut-mark", cross_path(route.point_at(part), 5.0));
        return [path_item("arrow lost", route.svg_path(part)), cross];
    }
    let class = tone_class(tone);
    let back = route.to.angle_to(route.via);
    let barb = |side: f64| route.to.offset_polar(back + side * PI / 7.0, 13.0);
    let shaft = Route { to: route.to.offset_polar(back, 8.0), ..route };
    [
        path_item(format!("arrow {class}"), shaft.svg_path(1.0)),
        path_item(format!("pill {class}"), polyline_path(&[route.to, barb(1.0), barb(-1.0)], true)),
    ]
}

/// A free place on the route, or else between the rows.
fn place_label(layout: &Layout, route: Route, width: f64, taken: &[Rect]) -> Option<Rect> {
    let on_route = [0.5, 0.6, 0.4, 0.7, 0.3].map(|part| route.point_at(part));
    let between_rows = Point { x: on_route[0].x, y: layout.middle_y };
    let pane = Rect { x: 0.0, y: 0.0, width: layout.width, height: layout.band.y };
    let pills = on_route.into_iter().chain([between_rows]).map(|at| {
        let x = at.x.max(width / 2.0 + 2.0).min(layout.width - width / 2.0 - 2.0);
        Rect::from_centre(Point { x, ..at }, width, PILL_HEIGHT)
    });
    pills
        .into_iter()
        .find(|pill| pane.contains(*pill) && !taken.iter().any(|it| it.overlaps(*pill)))
}

/// The arrows, which go behind the members, and the labels. A label that finds no room is left out,
/// because the step's sentence says the same.
pub(super) fn draw(context: &Context, taken: &mut Vec<Rect>) -> (Vec<Item>, Vec<Item>) {
    let layout = context.layout;
    let route_between =
        |from, to, width| Some(route(layout, layout.slot(from)?, layout.slot(to)?, width));
    let mut arrows = Vec::new();
    let mut labels = Vec::new();
    let cuts = if context.is_partitioned() { &[][..] } else { &context.step.state.cuts };
    // With more members, the working links would hide the messages.
    if let (members @ [_, _, _], []) = (&layout.members()[..], &context.step.state.cuts[..]) {
        let pairs = members.iter().zip(members.iter().cycle().skip(1));
        let links = pairs
            .filter_map(|(from, to)| route_between(Node::Member(*from), Node::Member(*to), 0.0));
        arrows.extend(links.map(|route| path_item("lane", route.svg_path(1.0))));
    }
    for (from, to) in cuts {
        let cut = route_between(Node::Member(*from), Node::Member(*to), 0.0);
        arrows.extend(cut.map(|route| path_item("lane cut", route.svg_path(0.5))));
        arrows.extend(cut.map(|route| path_item("cut-mark", cross_path(route.point_at(0.5), 4.0))));
    }
    let mut written: Vec<String> = Vec::new();
    for mark in &context.step.marks {
        let (from, to, tone, label) = match mark {
            Mark::Message { from, to, is_lost: true, .. } => {
                (Node::Member(*from), Node::Member(*to), Tone::Lost, None)
            }
            Mark::Message { from, to, message, .. } => {
                (Node::Member(*from), Node::Member(*to), message.tone(), Some(message.label()))
            }
            Mark::Client {
                member: Some(member),
                tone: tone @ (Tone::Reply | Tone::Refused),
                ..
            } => (Node::Member(*member), Node::Client, *tone, None),
            Mark::Client { member: Some(member), tone, .. } => {
                (Node::Client, Node::Member(*member), *tone, None)
            }
            _ => continue,
        };
        // The same words on more than two arrows would only crowd the picture.
        let label = label.map(|it| translate(&it, context.language));
        let label = label.filter(|label| written.iter().filter(|it| *it == label).count() < 2);
        let width = label.as_deref().map_or(0.0, pill_width);
        let Some(route) = route_between(from, to, width) else { continue };
        arrows.extend(draw_arrow(context, route, (from, to), tone));
        let Some((label, pill)) = label.zip(place_label(layout, route, width, taken)) else {
            continue;
        };
        let Point { x, y } = pill.centre();
        labels.push(path_item(format!("pill {}", tone_class(tone)), rounded_rect_path(pill, 12.0)));
        labels.push(text_item("role on-pill", x, y + 4.5, &label));
        taken.push(pill.inset(-2.0));
        written.push(label);
    }
    (arrows, labels)
}
