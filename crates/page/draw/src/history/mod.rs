//! The revisions of the Keys view: keys against revisions.
//!
//! Each revision is a column and each key a row, so a cell shows what `etcdctl get --rev` returns.
//! A version is a bar from its mod revision to the key's next change. Revisions that changed
//! nothing under the prefix have no column. Watchers are arrows on the same axis.

mod axis;
mod keys;
mod text;
mod transaction;
mod watchers;

pub use text::{
    LeaseText, VersionDetails, describe_version, footnotes, get_command, headline, is_pointed_at,
    lease_text, parse_prefix, range_text,
};

pub use transaction::{ComparisonRow, Transaction};

use store_report::mvcc::{REVISIONS_MAX, Report};

use crate::measure::Style;
use crate::{Item, format_coordinate};
use axis::Axis;
use primitives::Language;

/// The height of the row of revision numbers.
pub const HEADER_HEIGHT: f64 = 36.0;
const MARGIN: f64 = 12.0;
/// The class of key names and watched ranges.
const NAME_CLASS: &str = "payload key east";

#[derive(Clone, Debug, Default, PartialEq)]
pub struct View {
    pub width: f64,
    /// The height that the rows may fill. More rows make the diagram taller than this.
    pub height: f64,
    pub language: Language,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Diagram {
    /// The height below the header.
    pub height: f64,
    /// The revision numbers, which stay in place while the rows scroll.
    pub header: Vec<Item>,
    pub background: Vec<Item>,
    pub keys: Vec<KeyRow>,
    /// One row for each of the report's watchers.
    pub watchers: Vec<Vec<Item>>,
}

#[derive(Clone, Debug, PartialEq)]
pub struct KeyRow {
    pub key: Vec<u8>,
    pub top: f64,
    pub height: f64,
    /// The key's name, its removed versions and its lease.
    pub items: Vec<Item>,
    pub bars: Vec<VersionBar>,
}

/// A version or a tombstone, which the user can select.
#[derive(Clone, Debug, PartialEq)]
pub struct VersionBar {
    pub mod_revision: i64,
    /// 0 for a tombstone.
    pub version: i64,
    pub left: f64,
    pub right: f64,
    pub items: Vec<Item>,
}

/// A direction in which the arrow keys move the selection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Direction {
    Left,
    Right,
    Up,
    Down,
}

impl Diagram {
    /// The row and the bar of a version.
    pub fn find_version(&self, key: &[u8], mod_revision: i64) -> Option<(usize, usize)> {
        let row = self.keys.iter().position(|row| row.key == key)?;
        Some((row, self.keys[row].bars.iter().position(|bar| bar.mod_revision == mod_revision)?))
    }

    /// The key and mod revision of the next version in a direction. Without a selection, that is
    /// the first key's newest version.
    pub fn neighbour(&self, from: Option<(usize, usize)>, to: Direction) -> Option<(Vec<u8>, i64)> {
        let Some((row, bar)) = from else {
            let first = self.keys.first()?;
            return Some((first.key.clone(), first.bars.last()?.mod_revision));
        };
        let left = self.keys.get(row)?.bars.get(bar)?.left;
        let row = self.keys.get(match to {
            Direction::Up => row.checked_sub(1)?,
            Direction::Down => row + 1,
            Direction::Left | Direction::Right => row,
        })?;
        let bar = match to {
            Direction::Left => bar.checked_sub(1)?,
            Direction::Right => bar + 1,
            _ => row.bars.iter().rposition(|bar| bar.left <= left).unwrap_or(0),
        };
        Some((row.key.clone(), row.bars.get(bar)?.mod_revision))
    }
}

/// The most that key names may take of a diagram's width.
fn names_width_max(width: f64) -> f64 {
    (width * 0.36).min(380.0)
}

/// The number of revisions to query for a diagram of this width. The width of the names is not
/// known yet, so it assumes typical ones.
pub fn revisions_for_width(width: f64) -> u32 {
    let columns = (width * 0.72 - 2.0 * MARGIN) / if width < 480.0 { 46.0 } else { 54.0 };
    (columns as u32).clamp(3, REVISIONS_MAX as u32)
}

pub fn layout(report: &Report, view: &View) -> Diagram {
    let style = Style::for_class(NAME_CLASS);
    let language = &view.language;
    let names = text::key_names(report, names_width_max(view.width));
    let ranges: Vec<String> =
        report.watchers.iter().map(|watcher| range_text(watcher, language)).collect();
    let widest = names.iter().chain(&ranges).map(|name| style.width(name)).fold(56.0, f64::max);
    let axis = Axis::new(report, MARGIN + widest.min(names_width_max(view.width)) + 8.0, view);

    let heading = if report.watchers.is_empty() { 0.0 } else { 24.0 };
    let count = (report.keys.len() + report.watchers.len()).max(1) as f64;
    let row_height = ((view.height - heading - 4.0) / count).floor().clamp(26.0, 36.0);
    let keys_height = report.keys.len() as f64 * row_height;
    let height = count * row_height + heading + 4.0;
    let top = |index: usize| 2.0 + index as f64 * row_height;
    let keys: Vec<KeyRow> = (report.keys.iter().zip(names).enumerate())
        .map(|(index, (key, name))| {
            keys::draw_row(key, &name, top(index), row_height, &axis, language)
        })
        .collect();
    let watchers = (report.watchers.iter().zip(ranges).enumerate())
        .map(|(index, (watcher, range))| {
            let middle = keys_height + heading + top(index) + row_height / 2.0;
            watchers::draw_row(watcher, &range, middle, &axis, language)
        })
        .collect();
    let mut background = axis.draw_background(keys_height + 4.0, height);
    background.extend(axis.compaction_line(0.0, height));
    if heading > 0.0 {
        let title = language.say(primitives::texts("Watchers"));
        background.push(crate::text_item("note faint east", MARGIN, keys_height + 22.0, title));
    }
    Diagram { height, header: axis.draw_header(language), background, keys, watchers }
}

/// A name in the left column, shortened in the middle if necessary.
fn draw_name(name: &str, middle: f64, axis: &Axis<'_>) -> Item {
    crate::text_item(
        NAME_CLASS,
        MARGIN,
        middle + 4.0,
        text::elide_middle(name, axis.left - MARGIN - 8.0),
    )
}

fn rectangle_path(left: f64, top: f64, right: f64, bottom: f64) -> String {
    format!(
        "M{} {}H{}V{}H{}Z",
        format_coordinate(left),
        format_coordinate(top),
        format_coordinate(right),
        format_coordinate(bottom),
        format_coordinate(left)
    )
}
