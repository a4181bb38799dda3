//! The one drawing of Raft logs, as in the Raft paper: aligned rows, the term in each cell, a colour
//! for each term, and solid cells for committed entries.
//!
//! A [`LogGrid`] is plain data, which the diagram, the Raft log tab, the board and the whiteboard each
//! fill in. Where the diagram has no room for one, each member has a [`tail`] of the same cells.

mod cluster;
mod grid;
pub(crate) mod tail;

pub use cluster::Placed;
pub(crate) use cluster::Room;
pub use grid::{Area, GridDrawing, Part, Target};

use crate::geometry::{Rect, rounded_rect_path};
use crate::{Item, path_item, text_item};
use primitives::Language;

/// The number of colours for terms in the style sheet.
const TERM_COLOURS: u64 = 8;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct LogGrid {
    /// The index of each column, ascending. There may be gaps.
    pub indexes: Vec<u64>,
    pub rows: Vec<Row>,
    /// The cells are wide, and show what their entries contain.
    pub shows_contents: bool,
    /// The line below the grid, which the content of the entry under the pointer replaces.
    pub caption: Option<String>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Row {
    pub name: String,
    pub look: RowLook,
    pub mark: Option<Mark>,
    /// One for each column.
    pub cells: Vec<Cell>,
    pub next_index: Option<NextIndex>,
    /// Up to two lines after the cells, each with its CSS class.
    pub notes: Vec<(&'static str, String)>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum RowLook {
    #[default]
    Plain,
    Leader,
    Down,
}

/// The index of the entry that the leader sends to a follower next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NextIndex {
    pub index: u64,
    /// Where a rejection has just moved it from.
    pub earlier: Option<u64>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Cell {
    pub content: Content,
    pub mark: Option<Mark>,
    /// The term of the entry that was here until just now.
    pub replaced_term: Option<u64>,
    pub is_shaded: bool,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub enum Content {
    /// The log ends before it.
    #[default]
    None,
    Entry(Entry),
    /// An entry that is too old for a frame to carry.
    Unknown,
    /// On the whiteboard: a gap in a log, and the place where an entry can be added.
    Hole,
    Addable,
}

#[derive(Clone, Debug, PartialEq)]
pub struct Entry {
    pub term: u64,
    /// Such as `put a=1`, or empty.
    pub label: String,
    pub state: EntryState,
}

/// What the member itself knows about an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntryState {
    Committed,
    Pending,
    Unsynced,
}

impl EntryState {
    pub fn new(is_committed: bool) -> EntryState {
        if is_committed { EntryState::Committed } else { EntryState::Pending }
    }

    fn class(self) -> &'static str {
        match self {
            EntryState::Committed => "committed",
            EntryState::Pending => "pending",
            EntryState::Unsynced => "unsynced",
        }
    }

    fn describe(self, language: &Language) -> &'static str {
        language.say(match self {
            EntryState::Committed => "committed",
            EntryState::Pending => "not committed",
            EntryState::Unsynced => "not on disk",
        })
    }
}

/// An outline around a cell or a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mark {
    /// The step is about it.
    Subject,
    /// It fails a comparison with the other marked cell, or violates an invariant.
    Conflict,
    Selected,
}

impl Mark {
    fn draw(self, around: Rect, radius: f64) -> Item {
        let class = match self {
            Mark::Subject => "marked",
            Mark::Conflict => "marked conflict",
            Mark::Selected => "marked selected",
        };
        path_item(class, rounded_rect_path(around, radius))
    }
}

fn term_class(term: u64) -> String {
    format!("term-{}", term % TERM_COLOURS)
}

/// The box of an entry, and its text at the baseline `y`.
pub(crate) fn draw_entry(
    colour: &str,
    state: EntryState,
    text: String,
    cell: Rect,
    y: f64,
) -> [Item; 2] {
    let look = format!("{colour} {}", state.class());
    [
        path_item(format!("cell {look}"), cell_path(cell)),
        text_item(&format!("cell-term {look}"), cell.centre().x, y, text),
    ]
}

/// A small cell with its term.
pub(crate) fn draw_term(term: u64, state: EntryState, cell: Rect) -> [Item; 2] {
    draw_entry(&term_class(term), state, term.to_string(), cell, cell.centre().y + 4.0)
}

fn cell_path(cell: Rect) -> String {
    rounded_rect_path(cell.inset(0.75), cell.height / 6.0)
}
