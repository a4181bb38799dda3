//! The key panel's rows: flattens the tree or sorted list, highlights recent writes, and tracks the
//! active row across updates.

use super::KeyResults;
use std::rc::Rc;
use store_report::{KeyQueryRange, PairView, PairsView};

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Row {
    pub(crate) kind: Kind,
    /// The depth in the tree, from 1.
    pub(crate) level: usize,
    pub(crate) pair: Rc<PairView>,
    /// The number of leading key bytes omitted from the row's label.
    pub(crate) label_offset: usize,
    /// Alternates between 1 and 2 with each observed write; 0 before the first.
    pub(crate) flash: u8,
}

/// Rows with equal keys sort in the order of these variants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    Prefix,
    Key,
    /// A placeholder for the rows under this prefix that exceed the tree's limit.
    More,
}

impl Row {
    /// The row's identity. Rows are sorted by it, except for `More` rows.
    fn id(&self) -> (&[u8], Kind) {
        (&self.pair.key, self.kind)
    }
}

/// Adds the rows of one range. The recursion ends because each open prefix is longer than its
/// parent.
pub(super) fn add_range_rows(
    rows: &mut Vec<Row>,
    question: &[KeyQueryRange],
    views: &[PairsView],
    range: &KeyQueryRange,
    level: usize,
    label_offset: usize,
) {
    let at = question.iter().position(|look| look.key == range.key);
    let Some(view) = at.and_then(|at| views.get(at)) else { return };
    for pair in &view.pairs {
        let kind = if pair.below > 0 { Kind::Prefix } else { Kind::Key };
        rows.push(Row { kind, level, pair: Rc::new(pair.clone()), label_offset, flash: 0 });
        if kind == Kind::Prefix
            && let Some(open) = question.iter().find(|look| look.key == pair.key)
        {
            add_range_rows(rows, question, views, open, level + 1, open.key.len());
        }
    }
    let below = view.pair_count.saturating_sub(view.pairs.len() as u64);
    if range.as_tree && below > 0 {
        let pair = Rc::new(PairView { key: range.key.clone(), below, ..PairView::default() });
        rows.push(Row { kind: Kind::More, level, pair, label_offset: 0, flash: 0 });
    }
}

/// The offset at which row labels start: after the last `/` of the prefix. If the prefix ends
/// within a path segment, the whole segment is shown. A leading `/` alone stays, as part of the name.
pub(super) fn label_offset(range: &KeyQueryRange) -> usize {
    range.key.iter().rposition(|byte| *byte == b'/').filter(|at| *at > 0).map_or(0, |at| at + 1)
}

/// Highlights the rows written after revision `since` and keeps the highlights of the others. Both
/// lists must be sorted.
pub(super) fn highlight_writes(before: &[Row], rows: &mut [Row], since: i64) {
    let mut before = before.iter().filter(|row| row.kind != Kind::More).peekable();
    for row in rows.iter_mut().filter(|row| row.kind != Kind::More) {
        while before.next_if(|old| old.id() < row.id()).is_some() {}
        let old = before.next_if(|old| old.id() == row.id());
        let was = old.map_or(0, |old| old.flash);
        let is_same = old.is_some_and(|old| old.pair.mod_revision == row.pair.mod_revision);
        row.flash = match row.pair.mod_revision > since && !is_same {
            true if was == 1 => 2,
            true => 1,
            false => was,
        };
    }
}

/// The new index of the row that was at `place`, or `place` if it is no longer among the rows.
pub(super) fn relocate_row(place: usize, before: &KeyResults, now: &KeyResults) -> usize {
    let at =
        before.row(place).and_then(|row| now.rows.iter().position(|other| other.id() == row.id()));
    at.map_or(place, |at| now.first_row + at)
}
