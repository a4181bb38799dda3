//! The shapes of a [`LogGrid`], at its natural size. The page scales them with a view box.

use super::{
    Cell, Content, Entry, LogGrid, NextIndex, Row, RowLook, cell_path, draw_entry, term_class,
};
use crate::board::entry_label;
use crate::geometry::{Rect, rounded_rect_path};
use crate::measure::Style;
use crate::{Item, fitted_text, format_coordinate, path_item, text_item};
use primitives::Language;

/// The label of the entry without content that every new leader appends.
const EMPTY_LABEL: &str = "empty";
const CELL: f64 = 38.0;
const WIDE_CELL: f64 = 78.0;
const COLUMN_GAP: f64 = 5.0;
/// The room for the marker of the next index.
const ROW_GAP: f64 = 15.0;
/// The further distance between two columns whose indexes do not follow each other.
const SKIP: f64 = 16.0;
const HEADER: f64 = 22.0;
const CAPTION: f64 = 18.0;

#[derive(Clone, Debug, PartialEq)]
pub struct GridDrawing {
    pub width: f64,
    pub height: f64,
    pub parts: Vec<Part>,
    /// The left edge of the first column.
    cells_x: f64,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Part {
    pub target: Target,
    /// The tooltip and the accessible name.
    pub title: String,
    pub items: Vec<Item>,
}

/// What a part shows. A row is a position in [`LogGrid::rows`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    Index(u64),
    Name {
        row: usize,
    },
    Cell {
        row: usize,
        index: u64,
    },
    /// The marker and the notes.
    Remarks {
        row: usize,
    },
    Caption,
}

impl Target {
    pub fn row(self) -> Option<usize> {
        match self {
            Target::Name { row } | Target::Cell { row, .. } | Target::Remarks { row } => Some(row),
            Target::Index(_) | Target::Caption => None,
        }
    }
}

/// Its left edge, top edge, width and height.
pub type Area = [f64; 4];

impl GridDrawing {
    /// The cells of a row, or else the indexes, for a page that puts its own things between the rows.
    pub fn band(&self, row: Option<usize>) -> Area {
        let x = self.cells_x - 3.0;
        match row {
            Some(row) => [x, row_y(row) - 3.0, self.width - x, CELL + ROW_GAP],
            None => [x, 0.0, self.width - x, HEADER - 3.0],
        }
    }
}

fn row_y(row: usize) -> f64 {
    HEADER + row as f64 * (CELL + ROW_GAP)
}

/// The natural height of a grid with a caption.
pub(super) fn height_of(rows: usize) -> f64 {
    row_y(rows) + CAPTION
}

/// The width of the column of names.
fn names_width<'n>(names: impl Iterator<Item = &'n str>) -> f64 {
    names.map(|it| Style::for_class("short-name").width(it)).fold(24.0, f64::max) + 26.0
}

/// The number of columns that fit into a width, with one skip.
pub(super) fn columns_in<'n>(
    width: f64,
    names: impl Iterator<Item = &'n str>,
    shows_contents: bool,
) -> usize {
    let cell = if shows_contents { WIDE_CELL } else { CELL };
    ((width - names_width(names) - SKIP) / (cell + COLUMN_GAP)) as usize
}

impl LogGrid {
    pub fn draw(&self, language: &Language) -> GridDrawing {
        let cells_x = names_width(self.rows.iter().map(|it| it.name.as_str()));
        let cell_width = if self.shows_contents { WIDE_CELL } else { CELL };
        let mut right = cells_x;
        let mut lefts = Vec::new();
        let mut parts = Vec::new();
        for (at, index) in self.indexes.iter().enumerate() {
            let mut items = Vec::new();
            if at > 0 && self.indexes[at - 1] + 1 < *index {
                let x = right + (SKIP - COLUMN_GAP) / 2.0;
                items.push(text_item("log-index", x, HEADER - 8.0, "\u{2026}"));
                right += SKIP;
            }
            let area = Rect { x: right, y: 0.0, width: cell_width, height: HEADER };
            items.push(path_item("target", rounded_rect_path(area, 0.0)));
            items.push(text_item("log-index", area.centre().x, HEADER - 8.0, index.to_string()));
            let title = language.fill("index {0}", &[index]);
            parts.push(Part { target: Target::Index(*index), title, items });
            lefts.push(right);
            right += cell_width + COLUMN_GAP;
        }

        let notes = self.rows.iter().flat_map(|it| &it.notes);
        let notes_width = notes.map(|it| Style::for_class("note").width(&it.1) + 8.0);
        let width = right + notes_width.fold(0.0, f64::max);
        let bottom = row_y(self.rows.len());
        let painter = Painter { grid: self, language, lefts, cell_width, width, bottom };
        for (at, row) in self.rows.iter().enumerate() {
            parts.push(draw_name(at, row, cells_x, language));
            parts.extend(row.cells.iter().enumerate().map(|it| painter.draw_cell(at, it)));
            parts.push(painter.draw_remarks(at, right));
        }
        parts.extend(self.caption.iter().map(|text| Part {
            target: Target::Caption,
            title: text.clone(),
            items: Vec::from_iter(painter.draw_caption("note", text)),
        }));

        let height = bottom + if self.caption.is_some() { CAPTION } else { 0.0 };
        GridDrawing { width, height, parts, cells_x }
    }
}

fn draw_name(at: usize, row: &Row, cells_x: f64, language: &Language) -> Part {
    let pill = Rect { x: 3.0, y: row_y(at) + 5.0, width: cells_x - 12.0, height: CELL - 10.0 };
    let look = match row.look {
        RowLook::Plain => "plain",
        RowLook::Leader => "leader",
        RowLook::Down => "down",
    };
    let centre = pill.centre();
    let mut items = vec![
        path_item(format!("disc {look}"), rounded_rect_path(pill, pill.height / 2.0)),
        text_item("short-name", centre.x, centre.y + 5.0, &row.name),
    ];
    items.extend(row.mark.map(|it| it.draw(pill.inset(-2.0), pill.height / 2.0 + 2.0)));
    let title = language.fill("Raft log of {0}", &[&row.name]);
    Part { target: Target::Name { row: at }, title, items }
}

struct Painter<'g> {
    grid: &'g LogGrid,
    language: &'g Language,
    /// The left edge of each column.
    lefts: Vec<f64>,
    cell_width: f64,
    width: f64,
    /// The lower edge of the last row's gap.
    bottom: f64,
}

impl Painter<'_> {
    fn draw_cell(&self, row: usize, (column, cell): (usize, &Cell)) -> Part {
        let Painter { grid, language, .. } = self;
        let name = &grid.rows[row].name;
        let index = grid.indexes[column];
        let area =
            Rect { x: self.lefts[column], y: row_y(row), width: self.cell_width, height: CELL };
        let centre = area.centre();
        let mut items = Vec::new();
        if cell.is_shaded {
            let width = area.width + COLUMN_GAP;
            let height = CELL + ROW_GAP;
            let shade = Rect { x: area.x - COLUMN_GAP / 2.0, y: area.y - 4.0, width, height };
            items.push(path_item("shade", rounded_rect_path(shade, 0.0)));
        }

        let mut draw_blank = |class: &str, sign: &str, title: String| {
            items.push(path_item(class, cell_path(area)));
            let sign = Some(sign).filter(|it| !it.is_empty());
            items.extend(sign.map(|it| text_item("log-index", centre.x, centre.y + 5.0, it)));
            title
        };
        let missing = || language.fill("{0}, entry {1} is missing", &[name, &index]);
        let mut title = match &cell.content {
            Content::None => draw_blank("cell missing", "", missing()),
            Content::Hole => draw_blank("cell hole", "", missing()),
            Content::Addable => {
                draw_blank("cell hole add", "+", language.fill("Add an entry to {0}", &[name]))
            }
            Content::Unknown => {
                let title = language.fill("{0} has had entry {1} for some time", &[name, &index]);
                draw_blank("cell unknown", "\u{2026}", title)
            }
            Content::Entry(entry) => self.draw_entry((name, index), entry, area, &mut items),
        };

        items.extend(cell.mark.map(|it| it.draw(area.inset(-1.5), 8.0)));
        if let Some(term) = cell.replaced_term {
            items.extend(draw_replaced(term, area));
            title += ". ";
            title += &language.fill("{0} has lost entry {1} of term {2}", &[name, &index, &term]);
        }
        Part { target: Target::Cell { row, index }, title, items }
    }

    /// Returns the entry in words.
    fn draw_entry(
        &self,
        (name, index): (&String, u64),
        Entry { term, label, state }: &Entry,
        area: Rect,
        items: &mut Vec<Item>,
    ) -> String {
        let Painter { grid, language, .. } = self;
        let centre = area.centre();
        let colour = term_class(*term);
        let y = centre.y + if grid.shows_contents { -1.0 } else { 6.0 };
        items.extend(draw_entry(&colour, *state, term.to_string(), area, y));
        if label.is_empty() {
            return language.fill("{0}, entry {1}, term {2}", &[name, &index, term]);
        }

        if grid.shows_contents {
            let class = format!("cell-content {colour} {}", state.class());
            let text = [entry_label(label, language)];
            items.extend(fitted_text(&class, centre.x, y + 14.0, area.width - 4.0, &text));
        }
        let state = state.describe(language);
        let title = language
            .fill("Entry {1} on {0}, term {2}: {3} ({4})", &[name, &index, term, label, &state]);
        if grid.caption.is_some() {
            items.extend(self.draw_caption("note pointed", &describe(index, label, language)));
        }
        title
    }

    fn draw_caption(&self, class: &str, text: &str) -> Option<Item> {
        fitted_text(class, self.width / 2.0, self.bottom + 14.0, self.width, &[text.into()])
    }

    /// `right` is where the notes begin.
    fn draw_remarks(&self, at: usize, right: f64) -> Part {
        let row = &self.grid.rows[at];
        let top = row_y(at) + if row.notes.len() > 1 { 15.0 } else { 23.0 };
        let note = |(line, (class, text)): (usize, &(&str, String))| {
            text_item(&format!("{class} east"), right + 6.0, top + 16.0 * line as f64, text)
        };
        let mut items = Vec::from_iter(row.notes.iter().enumerate().map(note));
        items.extend(row.next_index.iter().flat_map(|it| self.draw_marker(at, *it)).flatten());
        let title = row.next_index.map(|it| {
            self.language.fill("The leader's next index for {0} is {1}", &[&row.name, &it.index])
        });
        Part { target: Target::Remarks { row: at }, title: title.unwrap_or_default(), items }
    }

    fn centre_of(&self, index: u64) -> Option<f64> {
        let column = self.grid.indexes.iter().position(|it| *it == index)?;
        Some(self.lefts[column] + self.cell_width / 2.0)
    }

    /// A triangle below the cell, and a line from where it was. The label takes the free side.
    fn draw_marker(&self, row: usize, next: NextIndex) -> Option<Vec<Item>> {
        let x = self.centre_of(next.index)?;
        let top = row_y(row) + CELL + 3.0;
        let triangle =
            |x: f64| format!("M{} {}l6 9h-12z", format_coordinate(x), format_coordinate(top));
        let mut items = vec![path_item("next-index", triangle(x))];
        let earlier_x = next.earlier.and_then(|it| self.centre_of(it));
        if let Some(earlier_x) = earlier_x {
            let [from, y, to] = [earlier_x - 7.0, top + 6.0, x + 8.0].map(format_coordinate);
            items.push(path_item("next-index earlier", triangle(earlier_x)));
            items.push(path_item("next-index earlier", format!("M{from} {y}H{to}")));
        }

        let label = self.language.fill("next index for {0}", &[&self.grid.rows[row].name]);
        let width = Style::for_class("marker-label").width(&label);
        let end_x = earlier_x.unwrap_or(x) + 10.0;
        let has_room_before = x - 10.0 - width >= 0.0;
        if has_room_before || end_x + width <= self.width {
            let (class, x) = if has_room_before {
                ("marker-label west", x - 10.0)
            } else {
                ("marker-label east", end_x)
            };
            items.push(text_item(class, x, top + 9.5, label));
        }
        Some(items)
    }
}

/// The old term, struck out, over the cell's corner.
fn draw_replaced(term: u64, cell: Rect) -> [Item; 3] {
    let text = term.to_string();
    let width = Style::for_class("cell-term").width(&text) * 1.25 + 10.0;
    let badge = Rect { x: cell.right() + 4.0 - width, y: cell.y - 4.0, width, height: 19.0 };
    let [left, top, right, bottom] =
        [badge.x + 2.0, badge.y + 2.0, badge.right() - 2.0, badge.bottom() - 2.0]
            .map(format_coordinate);
    [
        path_item("replaced", rounded_rect_path(badge, 4.0)),
        text_item("replaced-term", badge.centre().x, badge.y + 14.5, text),
        path_item("replaced", format!("M{left} {bottom}L{right} {top}")),
    ]
}

/// Such as `Entry 14: put a=1`.
pub(super) fn describe(index: u64, label: &str, language: &Language) -> String {
    match label {
        EMPTY_LABEL => language.fill("Entry {0}: a new leader's first entry", &[&index]),
        _ => language.fill("Entry {0}: {1}", &[&index, &label]),
    }
}
