//! Links: one lane per direction, with a bar across it if it is cut.

use crate::cluster::{Cluster, Standing};
use crate::place::{LANE, Place, Point, path};
use crate::{Group, Item, Language, Shape, Sign, item, texts};
use frame::{LinkView, Lock};
use std::f64::consts::PI;

/// Draws a link. Members of different clusters and removed members exchange no messages, so their
/// links are drawn only when cut, so that they can be healed.
pub(crate) fn draw(
    link: &LinkView,
    clusters: &[Cluster],
    place: &Place,
    language: &Language,
) -> Option<Group> {
    if !link.cut && !clusters.iter().any(|cluster| joins(cluster, link)) {
        return None;
    }
    let (start, end) = place.lane(&link.from, &link.to)?;
    let angle = start.angle_to(end);
    let line = path(&[start, end], false);
    // A full partition is drawn as one dividing line. Its links remain clickable.
    let is_across = place.are_partitioned(&link.from, &link.to);
    let lane = match link.cut {
        true if is_across => "lane across",
        true => "lane cut",
        false => "lane",
    };
    let mut items = vec![item("hit", Shape::Path(line.clone())), item(lane, Shape::Path(line))];
    let middle = start.toward(end, 0.5);
    let (inner, outer) =
        (middle.along(angle - PI / 2.0, LANE), middle.along(angle + PI / 2.0, LANE * 1.6));
    // The focus mark, seen only while the link has the focus.
    items.push(item("focus-mark", Shape::Circle { cx: inner.x, cy: inner.y, r: 14.0 }));
    if link.cut && !is_across {
        items.push(item("bar", Shape::Path(path(&[inner, outer], false))));
        items.push(item("bar-head", Shape::Path(head(middle, angle))));
    }
    // One padlock for both directions.
    if link.from < link.to && !link.cut {
        items.extend(padlock(link.lock, middle.along(angle - PI / 2.0, LANE)));
    }
    let title = title(link, language);
    let sign = Sign::Link { from: link.from.clone(), to: link.to.clone(), cut: link.cut };
    Some(Group { sign, title, opacity: 1.0, items })
}

fn joins(cluster: &Cluster, link: &LinkView) -> bool {
    let belongs = |name: &String| {
        let mut members = cluster.members.iter();
        members.any(|m| m.name == *name && cluster.standing(m) != Standing::Removed)
    };
    belongs(&link.from) && belongs(&link.to)
}

/// An arrowhead just before the bar, showing which direction is cut.
fn head(at: Point, angle: f64) -> String {
    let tip = at.along(angle, -4.0);
    let back = tip.along(angle, -8.0);
    path(&[tip, back.along(angle + PI / 2.0, 4.0), back.along(angle - PI / 2.0, 4.0)], true)
}

/// The padlock is closed if the two members accept each other's certificates.
fn padlock(lock: Lock, at: Point) -> Vec<Item> {
    let (x, y) = (at.x, at.y);
    let corner = |dx: f64, dy: f64| Point { x: x + dx, y: y + dy };
    let body = [corner(-6.0, -1.0), corner(6.0, -1.0), corner(6.0, 8.0), corner(-6.0, 8.0)];
    let bow =
        |to: f64| [corner(-4.0, -1.0), corner(-4.0, -7.0), corner(4.0, -7.0), corner(4.0, to)];
    let (class, end) = match lock {
        Lock::None => return Vec::new(),
        Lock::Closed => ("lock", -1.0),
        Lock::Broken => ("lock broken", -5.0),
    };
    vec![
        item(format!("{class} bow"), Shape::Path(path(&bow(end), false))),
        item(format!("{class} body"), Shape::Path(path(&body, true))),
    ]
}

fn title(link: &LinkView, language: &Language) -> String {
    let LinkView { from, to, cut, lock } = link;
    let text = texts(match cut {
        false if *lock == Lock::Broken => {
            "{0} and {1} do not take each other's certificates. Their logs say why"
        }
        true => "Link {0} to {1}: cut. Enter heals it",
        false => "Link {0} to {1}. Enter cuts both directions, Shift+Enter only this one",
    });
    language.fill(text, &[from, to])
}
