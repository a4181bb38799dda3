//! The row of one watcher: an arrow from its start revision to the revision that it has reached.

use store_report::mvcc::Watcher;

use super::axis::Axis;
use crate::geometry::{Point, cross_path};
use crate::measure::Style;
use crate::{Item, format_coordinate, path_item, text_item};
use primitives::{Language, texts};

pub(super) fn draw_row(
    watcher: &Watcher,
    range: &str,
    middle: f64,
    axis: &Axis<'_>,
    language: &Language,
) -> Vec<Item> {
    let next = watcher.reached.saturating_add(1);
    let (tone, forms) = match watcher {
        Watcher { is_cancelled: true, .. } => (
            "cancelled",
            texts([
                "{0} cancelled it: revision {2} is compacted",
                "cancelled: {2} is compacted",
                "cancelled",
            ]),
        ),
        _ if watcher.start > next => {
            ("waiting", texts(["on {0}, waiting for revision {3}", "{0}: waits for {3}", "{0}"]))
        }
        _ if watcher.reached < axis.report.revision => {
            ("behind", texts(["on {0}, behind at revision {1}", "{0}: behind at {1}", "{0}"]))
        }
        _ => ("synced", texts(["on {0}, up to date at revision {1}", "{0}: at {1}", "{0}"])),
    };
    let labels = forms.map(|form| {
        language.fill(form, &[&watcher.member, &watcher.reached, &next, &watcher.start])
    });
    let tip = axis.revision_left(next).max(axis.left + 10.0);
    let tail = axis.revision_left(watcher.start).min(tip - 10.0);
    let mut items = vec![super::draw_name(range, middle, axis)];

    // The label is beside the arrow if its long form fits there, and otherwise in the widest place.
    let style = Style::for_class("note");
    let places = [(tip + 6.0, axis.edge), (axis.left, tail - 6.0), (tail + 10.0, tip - 16.0)];
    let placed = labels.iter().find_map(|label| {
        let width = style.width(label);
        let place = places.iter().position(|(left, right)| right - left >= width)?;
        let left = if place == 0 { places[0].0 } else { places[place].1 - width };
        Some((label, left, width, place == 2))
    });
    let y = format_coordinate(middle);
    let shaft = match placed {
        Some((_, left, width, true)) => {
            let gap = format_coordinate(left - 4.0);
            let after = format_coordinate(left + width + 3.0);
            format!(
                "M{} {y}H{gap}M{after} {y}H{}",
                format_coordinate(tail),
                format_coordinate(tip - 6.0)
            )
        }
        _ => format!("M{} {y}H{}", format_coordinate(tail), format_coordinate(tip - 6.0)),
    };
    if watcher.is_cancelled {
        items.push(path_item("cross", cross_path(Point { x: tip - 5.0, y: middle }, 4.0)));
    } else {
        items.push(path_item(format!("shaft {tone}"), shaft));
        items.push(path_item(
            format!("head {tone}"),
            format!("M{} {y}l-8 -5v10Z", format_coordinate(tip)),
        ));
    }
    let class = format!("note {tone} east");
    items.extend(
        placed.map(|(label, left, ..)| text_item(&class, left, middle + 4.0, label.clone())),
    );
    items
}
