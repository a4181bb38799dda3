//! The key panel's state: the ranges to query, and the results.
//!
//! Only visible rows are queried. The lab groups the keys for the tree and counts each prefix.

mod history;
mod rows;
pub(crate) mod view;

pub(super) use view::render;

pub(crate) use rows::{Kind, Row};

use primitives::{Role, Status};
use std::rc::Rc;
use store_report::{KeyQueryRange, KeyReply, PairView, PairsView};
use world_view::{Frame, MemberView};

/// The number of value bytes fetched for a row, and for a key's details.
const ROW_VALUE_BYTES: u32 = 160;
const DETAIL_VALUE_BYTES: u32 = 16 * 1024;
/// The maximum rows under one prefix in the tree. The sorted view shows the rest.
const TREE_ROWS_MAX: u32 = 200;
/// Prefixes that can be open at once.
const OPEN_MAX: usize = 64;
/// The page size of the sorted view, in rows.
const PAGE_ROWS: usize = 50;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Keyspace {
    /// Show a sorted list instead of a tree.
    pub(crate) is_sorted: bool,
    /// Show only keys with this prefix.
    pub(crate) prefix: String,
    /// A lesson step set the prefix, and it is cleared when the step ends.
    is_lesson_prefix: bool,
    open_prefixes: Vec<Vec<u8>>,
    pub(crate) viewport: Viewport,
    /// The row that the keyboard acts on.
    pub(crate) active_row: usize,
    /// The key whose details are shown.
    pub(crate) detail: Option<Vec<u8>>,
    pub(crate) results: Option<Rc<KeyResults>>,
    /// No member is running, so none can be queried.
    pub(crate) all_members_down: bool,
    /// The ranges of the last reply.
    answered: Vec<KeyQueryRange>,
}

/// The range of visible rows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Viewport {
    pub(crate) first: usize,
    pub(crate) count: usize,
    /// Height of a row in CSS pixels; 0 until one was drawn.
    pub(crate) row_px: i32,
}

/// The results of the latest queries.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct KeyResults {
    /// The prefix that `rows` were fetched for, and whether they are for the sorted view.
    pub(crate) fetched_for: (String, bool),
    /// The name of the member that was read, and whether it was the leader.
    pub(crate) member: String,
    pub(crate) is_leader: bool,
    pub(crate) revision: i64,
    /// The revision that was shown before it; 0 for none.
    pub(crate) earlier_revision: i64,
    pub(crate) key_count: u64,
    /// The key count without the prefix filter.
    pub(crate) unfiltered_count: u64,
    /// The total number of rows.
    pub(crate) row_count: usize,
    /// The index of `rows[0]` among all rows.
    pub(crate) first_row: usize,
    pub(crate) rows: Vec<Row>,
    /// The selected key; `None` if it no longer exists.
    pub(crate) detail: Option<PairView>,
}

/// An event that changes the panel.
#[derive(Clone, Debug)]
pub(crate) enum KeysEvent {
    /// The session has changed or been rewound. The settings stay.
    DropResults,
    Sorted(bool),
    Prefix(String),
    /// Sets the prefix for a lesson step, or clears it with `None` when the step ends.
    LessonPrefix(Option<String>),
    /// Opens or closes a prefix of the tree.
    Toggle(Vec<u8>),
    Viewport(Viewport),
    Active(usize),
    Detail(Option<Vec<u8>>),
}

impl Keyspace {
    pub(crate) fn reduce(&mut self, event: KeysEvent) {
        match event {
            KeysEvent::DropResults => {
                (self.results, self.answered, self.detail) = Default::default()
            }
            KeysEvent::Sorted(is_sorted) => {
                self.is_sorted = is_sorted;
                self.reset_position();
            }
            KeysEvent::Prefix(prefix) => self.set_prefix(prefix, false),
            KeysEvent::LessonPrefix(Some(prefix)) => self.set_prefix(prefix, true),
            KeysEvent::LessonPrefix(None) if self.is_lesson_prefix => {
                self.set_prefix(String::new(), false)
            }
            KeysEvent::LessonPrefix(None) => {}
            KeysEvent::Toggle(prefix) => self.toggle_prefix(prefix),
            KeysEvent::Viewport(viewport) => {
                self.viewport = viewport;
                self.clear_highlights();
            }
            KeysEvent::Active(row) => self.active_row = row,
            KeysEvent::Detail(key) => self.detail = key,
        }
    }

    fn set_prefix(&mut self, prefix: String, is_lent: bool) {
        (self.prefix, self.is_lesson_prefix) = (prefix, is_lent);
        self.reset_position();
    }

    /// Resets the position for a new set of rows. The old rows stay until the new ones arrive.
    fn reset_position(&mut self) {
        (self.viewport.first, self.active_row, self.detail) = (0, 0, None);
        self.clear_highlights();
    }

    /// Clears the highlights, so that a row does not flash again when it scrolls back into view.
    fn clear_highlights(&mut self) {
        if let Some(seen) =
            self.results.as_mut().filter(|seen| seen.rows.iter().any(|row| row.flash > 0))
        {
            Rc::make_mut(seen).rows.iter_mut().for_each(|row| row.flash = 0);
        }
    }

    fn toggle_prefix(&mut self, prefix: Vec<u8>) {
        if self.is_open(&prefix) {
            self.open_prefixes.retain(|open| !open.starts_with(&prefix));
            return;
        }
        if self.open_prefixes.len() >= OPEN_MAX {
            self.open_prefixes.remove(0);
        }
        self.open_prefixes.push(prefix);
    }

    pub(crate) fn is_open(&self, prefix: &[u8]) -> bool {
        self.open_prefixes.iter().any(|open| open == prefix)
    }

    /// True until the results match the current query.
    pub(crate) fn is_stale(&self) -> bool {
        self.answered != self.query_ranges()
    }

    fn query_ranges(&self) -> Vec<KeyQueryRange> {
        let range = |prefix: &[u8], skip, limit, value_bytes_max| KeyQueryRange {
            keys_only: false,
            skip,
            value_bytes_max,
            as_tree: !self.is_sorted,
            ..KeyQueryRange::prefix(prefix, limit)
        };
        let prefix = &draw::history::parse_prefix(&self.prefix)[..];
        if let Some(key) = &self.detail {
            // A key sorts first among the keys that have it as a prefix.
            let first = range(key, 0, 1, DETAIL_VALUE_BYTES);
            return vec![KeyQueryRange { as_tree: false, ..first }];
        }
        if self.is_sorted {
            let skip = (self.viewport.first / PAGE_ROWS).saturating_sub(1) * PAGE_ROWS;
            let limit = (self.viewport.count / PAGE_ROWS + 4) * PAGE_ROWS;
            return vec![range(prefix, skip as u32, limit as u32, ROW_VALUE_BYTES)];
        }
        let mut ranges = vec![range(prefix, 0, TREE_ROWS_MAX, ROW_VALUE_BYTES)];
        for open in &self.open_prefixes {
            if open != prefix && open.starts_with(prefix) {
                ranges.push(range(open, 0, TREE_ROWS_MAX, ROW_VALUE_BYTES));
            }
        }
        ranges
    }

    /// Handles a query response.
    pub(crate) fn receive_reply(
        &mut self,
        ranges: &[KeyQueryRange],
        key_reply: Option<&KeyReply>,
        frame: &Frame,
    ) {
        self.answered = ranges.into();
        self.all_members_down = key_reply.is_none();
        let Some((key_reply, first)) =
            key_reply.and_then(|key_reply| Some((key_reply, key_reply.ranges.first()?)))
        else {
            return;
        };
        if view_identity(ranges) != view_identity(&self.query_ranges()) {
            // The user has switched views meanwhile; a new query follows.
            return;
        }
        let before = self.results.take().unwrap_or_default();
        let mut seen = KeyResults { detail: None, ..(*before).clone() };
        let member = frame.members.iter().find(|member| member.id == key_reply.member_id);
        seen.member = member.map(|member| member.name.clone()).unwrap_or_default();
        seen.is_leader = member.is_some_and(|member| member.role == Role::Leader);
        if let Some(key) = &self.detail {
            seen.detail = first.pairs.first().filter(|pair| pair.key == *key).cloned();
        } else {
            seen.rebuild_rows(ranges, &key_reply.ranges, first);
            seen.unfiltered_count = member.map_or(0, |member| member.keys).max(seen.key_count);
            // Highlight nothing in the first response.
            let since = if before.revision == 0 { i64::MAX } else { before.revision };
            seen.revision = key_reply.revision;
            if seen.revision != before.revision {
                seen.earlier_revision = before.revision;
            }
            rows::highlight_writes(&before.rows, &mut seen.rows, since);
            seen.fetched_for = (self.prefix.clone(), self.is_sorted);
            if seen.fetched_for == before.fetched_for {
                self.active_row = rows::relocate_row(self.active_row, &before, &seen);
            }
            self.active_row = self.active_row.min(seen.row_count.max(1) - 1);
            self.open_lone_directories(
                &key_reply.ranges,
                &before,
                seen.fetched_for == before.fetched_for,
            );
        }
        self.results = Some(Rc::new(seen));
    }

    /// Opens each directory that is the only row of its parent. One that was already shown stays as
    /// it is, because the user may have closed it.
    fn open_lone_directories(
        &mut self,
        views: &[PairsView],
        before: &KeyResults,
        is_same_view: bool,
    ) {
        for view in views {
            if let [only] = view.pairs.as_slice()
                && only.below > 0
                && !self.is_open(&only.key)
                && !(is_same_view && before.rows.iter().any(|row| row.pair.key == only.key))
            {
                self.toggle_prefix(only.key.clone());
            }
        }
    }
}

impl KeyResults {
    fn rebuild_rows(&mut self, question: &[KeyQueryRange], views: &[PairsView], first: &PairsView) {
        let Some(root) = question.first() else { return };
        let named_from = rows::label_offset(root);
        self.key_count = first.count;
        self.rows.clear();
        rows::add_range_rows(&mut self.rows, question, views, root, 1, named_from);
        (self.first_row, self.row_count) = if root.as_tree {
            (0, self.rows.len())
        } else {
            (root.skip as usize, first.pair_count as usize)
        };
    }

    /// The row at this overall index, if it has been fetched.
    pub(crate) fn row(&self, place: usize) -> Option<&Row> {
        self.rows.get(place.checked_sub(self.first_row)?)
    }
}

/// Identifies the view that a query is for.
fn view_identity(question: &[KeyQueryRange]) -> Option<(&[u8], bool, bool)> {
    question.first().map(|look| (look.key.as_slice(), look.as_tree, look.limit == 1))
}

/// The id and progress of the member that would be asked: the leader of the highest term or, without
/// one, the running one that applied most. While they are unchanged, so are the keys.
fn store_version(frame: &Frame) -> [u64; 2] {
    let running = frame.members.iter().filter(|member| member.status == Status::Running);
    let rank = |member: &&MemberView| (member.role == Role::Leader, member.term, member.applied);
    // A v2 write changes only the applied index.
    running.max_by_key(rank).map_or([0, 0], |best| [best.id, best.revision as u64 + best.applied])
}

#[cfg(test)]
mod tests;
