//! The row of one key: its versions, its tombstones, and the versions that compaction removed.

use store_report::mvcc::{Key, Version};

use super::axis::Axis;
use super::{KeyRow, VersionBar, rectangle_path};
use crate::byte_text::{display_bytes, truncate_line};
use crate::geometry::{Point, Rect, cross_path, rounded_rect_path};
use crate::measure::Style;
use crate::{Item, fitted_text, path_item, text_item, wording};
use primitives::Language;

pub(super) fn draw_row(
    key: &Key,
    name: &str,
    top: f64,
    height: f64,
    axis: &Axis<'_>,
    language: &Language,
) -> KeyRow {
    let middle = top + height / 2.0;
    let cell = |left: f64, right: f64| Rect {
        x: left + 1.5,
        y: top + 3.0,
        width: (right - left - 3.0).max(1.0),
        height: height - 6.0,
    };
    let mut items = vec![super::draw_name(name, middle, axis)];
    if let Some(first) =
        key.versions.first().filter(|first| !axis.is_before_window(first.mod_revision))
        && key.removed > 0
    {
        let left = axis.revision_left(first.create_revision);
        let right = axis.revision_left(first.mod_revision);
        // With no column between the two revisions, the removed versions take the previous one.
        let left = left.min((right - axis.column_width).max(axis.left));
        items.extend(draw_compacted_versions(key.removed, cell(left, right), language));
    }
    let mut bars = Vec::new();
    for (index, version) in key.versions.iter().enumerate() {
        let left = axis.revision_left(version.mod_revision);
        let next = key.versions.get(index + 1);
        let right = match next {
            _ if version.is_tombstone() => left + axis.column_width,
            Some(next) => axis.revision_left(next.mod_revision),
            None => axis.right(),
        };
        let mut items = vec![path_item("target", rectangle_path(left, top, right, top + height))];
        items.extend(if version.is_tombstone() {
            draw_tombstone(cell(left, right), language)
        } else {
            let is_current = next.is_none() && axis.report.later.is_none();
            draw_version(
                version,
                cell(left, right),
                is_current,
                !axis.is_before_window(version.mod_revision),
            )
        });
        let Version { mod_revision, version, .. } = *version;
        bars.push(VersionBar { mod_revision, version, left, right, items });
    }
    if let Some(left_s) = key.lease_left_s.filter(|_| axis.report.later.is_none()) {
        let forms = [
            format!("{left_s} s"),
            format!("{} min", left_s / 60),
            format!("{} h", left_s / 3600),
            format!("{} d", left_s / 86_400),
        ];
        let label = Style::for_class("note").first_fitting(axis.edge - axis.right() - 4.0, &forms);
        let x = axis.right() + 4.0;
        let y = middle + 4.0;
        items.extend(label.map(|label| text_item("note caution east", x, y, label)));
    }
    KeyRow { key: key.key.clone(), top, height, items, bars }
}

fn draw_compacted_versions(count: i64, cell: Rect, language: &Language) -> Vec<Item> {
    let versions = if count == 1 { "v1".into() } else { format!("v1\u{2013}{count}") };
    let forms = [language.fill("{0} removed", &[&versions]), versions];
    let label = Style::for_class("note").first_fitting(cell.width - 2.0, &forms);
    let Point { x, y } = cell.centre();
    let label = label.map(|label| text_item("note faint", x, y + 4.0, label));
    [path_item("removed", rounded_rect_path(cell, 4.0))].into_iter().chain(label).collect()
}

fn draw_tombstone(cell: Rect, language: &Language) -> Vec<Item> {
    let label =
        Style::for_class("note").first_fitting(cell.width - 24.0, &[language.fill("deleted", &[])]);
    let mut at = cell.centre();
    if label.is_some() {
        at.x = cell.x + 11.0;
    }
    let mut items = vec![
        path_item("box tombstone", rounded_rect_path(cell, 4.0)),
        path_item("cross", cross_path(at, 4.0)),
    ];
    items.extend(label.map(|label| text_item("note deleted east", at.x + 10.0, at.y + 4.0, label)));
    items
}

/// `starts_here` is false for a version that was written before the first column.
fn draw_version(version: &Version, cell: Rect, is_current: bool, starts_here: bool) -> Vec<Item> {
    let age = if is_current { "current" } else { "old" };
    let lease = if version.lease == 0 { "" } else { " leased" };
    let mut items = vec![path_item(format!("box {age}{lease}"), rounded_rect_path(cell, 4.0))];
    if starts_here {
        let mark = rounded_rect_path(Rect { width: 3.0, ..cell }, 1.5);
        items.push(path_item(format!("write {age}{lease}"), mark));
    }
    let mut x = cell.x + 6.0;
    let y = cell.centre().y + 4.0;
    let number = format!("v{}", version.version);
    let width = Style::for_class("address").width(&number);
    if x + width > cell.right() {
        return items;
    }
    items.push(text_item("address east", x, y, number));
    x += width + 4.0;
    let available_width = cell.right() - x - 1.0;
    match display_bytes(&version.value, version.is_truncated()) {
        (_, true) => {
            let size = Style::for_class("note")
                .first_fitting(available_width, &[wording::format_bytes(version.value_bytes)]);
            items.extend(size.map(|size| text_item("note faint east", x, y, size)));
        }
        (value, false) => {
            let value = truncate_line(&value, usize::MAX, version.is_truncated());
            items.extend(fitted_text("payload east", x, y, available_width, &[value]));
        }
    }
    items
}
