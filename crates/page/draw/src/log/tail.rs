//! The newest entries of a member beside its disc, where the diagram has no room for a grid.

use std::ops::RangeInclusive;

use super::cluster::cell_of;
use super::{Content, EntryState, cell_path, draw_entry, draw_term};
use crate::cluster::Cluster;
use crate::geometry::Rect;
use crate::layout::Layout;
use crate::measure::Style;
use crate::ring::Slot;
use crate::{Highlights, Item, path_item};
use world_view::MemberView;

const CELLS_MAX: u64 = 5;
const HEIGHT: f64 = 20.0;
const GAP: f64 = 3.0;

/// The indexes in a cluster's tails, and the width of a cell. They are the same for all members, so a
/// position means one index.
pub(crate) struct Window {
    pub(crate) indexes: RangeInclusive<u64>,
    cell_width: f64,
}

/// The newest indexes, or those around the one that a step marks.
pub(crate) fn window(cluster: &Cluster, layout: &Layout, highlights: &Highlights) -> Window {
    let terms = cluster.members.iter().filter_map(|it| Some(it.cells.last()?.term));
    let digits = "0".repeat(terms.max().unwrap_or(0).to_string().len());
    let cell_width = f64::max(HEIGHT, Style::for_class("cell-term").width(&digits) + 5.0);

    let narrowest = layout.slots.iter().map(|(_, slot)| slot.details.width).fold(140.0, f64::min);
    let fitting = |room: f64| (((room + GAP) / (cell_width + GAP)) as u64).min(CELLS_MAX);
    // Small members stand so close that their logs would read as one row.
    let margin = if layout.size.is_small() { 12.0 } else { 0.0 };
    let count = fitting(narrowest - margin).max(fitting(narrowest).min(3)).max(1);

    let ends = cluster.members.iter().map(|it| it.last_index);
    let newest = ends.chain(highlights.marked_indexes()).max().unwrap_or(0);
    let oldest_marked = highlights.marked_indexes().min();
    let end = oldest_marked.map_or(newest, |it| newest.min(it + count - 1)).max(count);
    Window { indexes: end + 1 - count..=end, cell_width }
}

pub(crate) fn draw(
    member: &MemberView,
    window: &Window,
    slot: Slot,
    highlights: &Highlights,
) -> Vec<Item> {
    let pitch = window.cell_width + GAP;
    let left = slot.left_edge(window.indexes.clone().count() as f64 * pitch - GAP);
    let mut items = Vec::new();
    for (at, index) in window.indexes.clone().enumerate().filter(|_| member.last_index > 0) {
        let x = left + at as f64 * pitch;
        let area = Rect { x, y: slot.details.y, width: window.cell_width, height: HEIGHT };
        let cell = cell_of(member, index, highlights);
        match cell.content {
            Content::Entry(entry) => items.extend(draw_term(entry.term, entry.state, area)),
            Content::Unknown => items.push(path_item("cell unknown", cell_path(area))),
            _ => items.push(path_item("cell missing", cell_path(area))),
        }
        items.extend(cell.mark.map(|it| it.draw(area.inset(-1.0), 5.0)));
    }
    items
}

/// The key and the value of the member's newest write, in place of its log. The box is empty until
/// there is one.
pub(crate) fn draw_newest_value(member: &MemberView, slot: Slot) -> Vec<Item> {
    let newest = member.cells.last().and_then(|it| Some((it, it.label.strip_prefix("put ")?)));
    let style = Style::for_class("cell-term");
    let text = newest.and_then(|(_, pair)| {
        let (key, value) = pair.split_once('=')?;
        style.fit_or_truncate(slot.details.width - 12.0, &[format!("{key}: {value}"), value.into()])
    });
    let width = text.as_ref().map_or(2.0 * HEIGHT, |it| style.width(it) + 10.0);
    let cell = Rect { x: slot.left_edge(width), y: slot.details.y, width, height: HEIGHT };
    match newest.zip(text) {
        Some(((entry, _), text)) => {
            let state = EntryState::new(entry.index <= member.commit);
            draw_entry("value", state, text, cell, cell.centre().y + 4.0).into()
        }
        None => vec![path_item("cell missing", cell_path(cell))],
    }
}
