//! Links: one line per pair of members, with a separate click target for each direction.

use crate::cluster::{Cluster, ConfigRole};
use crate::geometry::{
    Point, Rect, Route, cross_path, dot_path, polyline_path, relative_path, rounded_rect_path,
};
use crate::measure::Style;
use crate::{Context, Entity, Group, Item, group, path_item, text_item};
use primitives::{Language, texts};
use std::f64::consts::PI;
use world_view::{LinkTls, LinkView};

/// The distance of each direction's click target from the line.
const LANE_OFFSET: f64 = 6.0;

/// Draws one direction of a link. Members of different clusters and removed members exchange no
/// messages, so their links are drawn only when cut, so that they can be healed.
pub(crate) fn draw(link: &LinkView, context: &Context) -> Option<Group> {
    let LinkView { from, to, cut, lock, .. } = link;
    let cluster = context.clusters.iter().find(|cluster| is_within_cluster(cluster, link));
    if !cut && cluster.is_none() {
        return None;
    }
    let route = context.layout.route(Some(from), Some(to))?;
    let mut items = vec![path_item("hit", route.shifted(LANE_OFFSET).svg_path(1.0))];
    let mut links = context.frame.links.iter();
    let is_reverse_cut = links.any(|back| back.cut && back.from == *to && back.to == *from);
    match (*cut, is_reverse_cut) {
        // The partition's red line stands for all the links that cross it.
        (true, true) if from > to || is_across_partition(from, to, context) => {}
        (true, true) => items.extend(draw_cut_marks(route, false)),
        (true, false) => items.extend(draw_cut_marks(route.shifted(LANE_OFFSET), true)),
        (false, false) if from > to => {}
        (false, _) => {
            items.push(path_item(
                if link.latency_ms.is_some() { "lane slow" } else { "lane" },
                route.svg_path(1.0),
            ));
            items.extend(draw_padlock(*lock, route.point_at(0.5)));
        }
    }
    let sign = Entity::Link { from: from.clone(), to: to.clone(), cut: *cut };
    Some(group(sign, title(link, context.language), items))
}

/// The button for a link's menu, which shows the latency if one is set. Among many links, only those
/// of the selected member have one.
pub(crate) fn draw_handle(link: &LinkView, context: &Context) -> Option<Group> {
    let Context { frame, view, language, .. } = context;
    let LinkView { from, to, latency_ms, .. } = link;
    let is_selected = |name: &String| view.selected.as_ref() == Some(name);
    let is_shortest_of_its_kind = || {
        let zone = |name: &String| {
            frame
                .members
                .iter()
                .find(|it| it.name == *name)
                .map(|it| if it.zone.is_empty() { &it.name } else { &it.zone })
        };
        let kind = |it: &LinkView| {
            (it.latency_ms, zone(&it.from).min(zone(&it.to)), zone(&it.from).max(zone(&it.to)))
        };
        let length = |it: &&LinkView| {
            context
                .layout
                .route(Some(&it.from), Some(&it.to))
                .map(|it| it.from.distance(it.to) as u32)
        };
        frame.links.iter().filter(|it| it.from < it.to && kind(it) == kind(link)).min_by_key(length)
            == Some(link)
    };
    let is_shown = (frame.members.len() <= 3 && latency_ms.is_none())
        || is_selected(from)
        || is_selected(to)
        || (latency_ms.is_some() && is_shortest_of_its_kind());
    let is_used = || {
        context.clusters.iter().any(|it| is_within_cluster(it, link))
            && !is_across_partition(from, to, context)
    };
    if from > to
        || !is_shown
        || view.is_plain
        || view.starting
        || (view.replaying && latency_ms.is_none())
        || !is_used()
    {
        return None;
    }

    // The middle stays free, because a click there cuts the link.
    let route = context.layout.route(Some(from), Some(to))?;
    let parts = if is_selected(from) { [0.7, 0.3, 0.5] } else { [0.3, 0.7, 0.5] };
    let label = latency_ms.map(|it| format!("{it} ms"));
    let width = label.as_ref().map_or(20.0, |it| Style::for_class("note").width(it) + 10.0);
    let is_free = |cell: &Rect| {
        context.layout.is_free(*cell)
            && (label.is_some() || cell.centre().distance(route.point_at(0.5)) > 18.0)
    };
    let cell = parts
        .map(|part| Rect::from_centre(route.point_at(part), width, 18.0))
        .into_iter()
        .find(is_free)?;
    let Point { x, y } = cell.centre();
    let outline = rounded_rect_path(cell, 9.0);
    let items = match label {
        Some(label) => {
            vec![path_item("handle slow", outline), text_item("note warn", x, y + 4.0, label)]
        }
        None => vec![
            path_item("handle", outline),
            path_item(
                "handle-dots",
                [-4.5, 0.0, 4.5].map(|dx| dot_path(Point { x: x + dx, y })).concat(),
            ),
        ],
    };
    let entity = Entity::LinkHandle { from: from.clone(), to: to.clone() };
    Some(Group {
        target: Some((x, y, 12.0)),
        ..group(entity, language.fill("Link between {0} and {1}", &[from, to]), items)
    })
}

fn is_within_cluster(cluster: &Cluster, link: &LinkView) -> bool {
    let is_member = |name: &String| {
        let mut members = cluster.members.iter();
        members.any(|m| m.name == *name && cluster.config_role(m) != ConfigRole::Removed)
    };
    is_member(&link.from) && is_member(&link.to)
}

/// Whether two members of one cluster are on different sides of a partition.
pub(crate) fn is_across_partition(from: &str, to: &str, context: &Context) -> bool {
    let separates = |cluster: &Cluster| {
        let sides = cluster.partition_sides();
        let side = |name| sides.iter().position(|side| side.members.iter().any(|m| m.name == name));
        side(from).zip(side(to)).is_some_and(|(one, other)| one != other)
    };
    context.clusters.iter().any(|cluster| cluster.is_cut(from, to) && separates(cluster))
}

/// A red dashed line with a cross. If only one direction is cut, an arrow runs into the cross.
pub(crate) fn draw_cut_marks(route: Route, is_one_way: bool) -> [Item; 2] {
    let middle = route.point_at(0.5);
    let angle = route.angle();
    let mut mark = cross_path(middle, 5.0);
    if is_one_way {
        let tip = middle.offset_polar(angle, -11.0);
        mark += &polyline_path(
            &[
                tip.offset_polar(angle + 0.8 * PI, 8.0),
                tip,
                tip.offset_polar(angle - 0.8 * PI, 8.0),
            ],
            false,
        );
    }
    [
        path_item("lane cut", route.svg_path(if is_one_way { 0.5 } else { 1.0 })),
        path_item("cut-mark", mark),
    ]
}

/// The padlock is closed if the two members accept each other's certificates.
pub(crate) fn draw_padlock(lock: LinkTls, at: Point) -> Vec<Item> {
    let (class, end) = match lock {
        LinkTls::None => return Vec::new(),
        LinkTls::Closed => ("lock", -1),
        LinkTls::Broken => ("lock broken", -5),
    };
    vec![
        path_item(
            format!("{class} bow"),
            relative_path(at, 0.9, &[(-4, -1), (-4, -7), (4, -7), (4, end)]),
        ),
        path_item(
            format!("{class} body"),
            relative_path(at, 0.9, &[(-6, -1), (6, -1), (6, 8), (-6, 8)]),
        ),
    ]
}

fn title(link: &LinkView, language: &Language) -> String {
    let LinkView { from, to, cut, lock, .. } = link;
    let text = texts(match cut {
        false if *lock == LinkTls::Broken => {
            "{0} and {1} reject each other's certificates. Their logs give the reason"
        }
        true => "The link from {0} to {1} is cut. Click to heal it",
        false => "Link from {0} to {1}. Click to cut it, or Shift-click to cut only this direction",
    });
    language.fill(text, &[from, to])
}
