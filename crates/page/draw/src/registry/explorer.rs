//! The state that links the key tree, the treemap and the value inspector: the keys, the filter,
//! the columns, the zoom and the selection.
//!
//! It does not know where the keys come from. A source feeds it with [`Explorer::replace_range`],
//! or with [`Explorer::load_all`] if it is not limited to `/registry`.

use super::ROOT;
use super::index::{Entry, KeyIndex, Totals};
use super::paths::{Column, Route, columns};
use super::resources::has_subdirectories;
use primitives::{Language, texts};
use std::collections::BTreeMap;
use world_view::kubernetes::WriteKind;

/// The rows that Page Up and Page Down move by.
const PAGE_ROWS: usize = 10;

/// A key or directory, by its path.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Node {
    pub path: Vec<u8>,
    pub is_directory: bool,
}

impl Node {
    pub fn directory(path: &[u8]) -> Node {
        Node { path: path.into(), is_directory: true }
    }

    pub fn key(path: &[u8]) -> Node {
        Node { path: path.into(), is_directory: false }
    }

    /// Whether `other` is this node or in it.
    pub fn contains(&self, other: &Node) -> bool {
        self == other || self.is_directory && other.path.starts_with(&self.path)
    }

    /// The path of the directory that it is in.
    pub fn parent(&self) -> &[u8] {
        let own = &self.path[..self.path.len().saturating_sub(usize::from(self.is_directory))];
        &own[..own.iter().rposition(|byte| *byte == b'/').map_or(0, |at| at + 1)]
    }

    /// The name with its leading slash, if it is the first segment of an absolute path.
    pub fn label(&self, language: &Language) -> String {
        match self.parent() {
            _ if self.path.is_empty() => language.fill("All keys", &[]),
            b"/" => format!("/{}", self.name()),
            _ => self.name(),
        }
    }

    /// The last segment of the path.
    pub fn name(&self) -> String {
        let name = String::from_utf8_lossy(&self.path[self.parent().len()..]);
        match name.trim_end_matches('/') {
            "" => "\"\"".into(),
            name => name.into(),
        }
    }
}

/// What the area of a tile shows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Metric {
    #[default]
    Keys,
    Bytes,
    Revisions,
}

impl Metric {
    pub fn value_in(self, totals: Totals) -> u64 {
        match self {
            Metric::Keys => totals.keys,
            Metric::Bytes => totals.bytes,
            Metric::Revisions => totals.versions,
        }
    }

    pub fn explanation(self) -> &'static str {
        texts(match self {
            Metric::Keys => "Area shows the number of keys.",
            Metric::Bytes => "Area shows the size of keys and values.",
            Metric::Revisions => "Area shows how often the current keys were written.",
        })
    }
}

/// Something that the user does in the tree or the treemap.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    Filter(String),
    SizeBy(Metric),
    /// Like `Select`, but a key's value opens only in the place of another.
    Cursor(Node),
    /// Lists all resources.
    Unfold,
    /// Selects a node and makes it visible in the tree and the treemap.
    Select(Node),
    Deselect,
    /// Selects a directory and fills the treemap with it.
    Zoom(Node),
    /// Zooms into the merged tile, by leaving out these tiles.
    ZoomPast(Vec<Node>),
}

#[derive(Clone, Debug, Default)]
pub struct Explorer {
    all: KeyIndex,
    /// Whether the root is the empty prefix rather than `/registry/`.
    has_all_keys: bool,
    /// The keys that match the filter, while there is one.
    matches: Option<KeyIndex>,
    pub filter: String,
    pub metric: Metric,
    pub selected: Option<Node>,
    /// The end of the columns, once the user has chosen one. It outlasts the selection.
    cursor: Option<Node>,
    /// The treemap's directory, if it is not the root.
    zoom: Option<Node>,
    /// The children of that directory that the treemap leaves out.
    pub skipped: Vec<Node>,
    is_unfolded: bool,
    /// The keys that the last command has written, and the first of them.
    marks: BTreeMap<Vec<u8>, WriteKind>,
    first_mark: Option<Node>,
    columns: Vec<Column>,
    /// Increases with every change.
    pub version: u64,
    /// Increases when the treemap's contents change.
    pub map_version: u64,
}

impl Explorer {
    /// All keys, regardless of the filter.
    pub fn all_keys(&self) -> &KeyIndex {
        &self.all
    }

    /// The keys that match the filter.
    pub fn matching_keys(&self) -> &KeyIndex {
        self.matches.as_ref().unwrap_or(&self.all)
    }

    /// Replaces a range of keys, as [`KeyIndex::replace_range`] does. Call [`Explorer::refresh`]
    /// after the last range of an update.
    pub fn replace_range(&mut self, from: &[u8], to: &[u8], entries: Vec<Entry>) {
        if let Some(matches) = &mut self.matches {
            let own = entries.iter().filter(|entry| is_match(entry, &self.filter));
            matches.replace_range(from, to, own.cloned().collect());
        }
        self.all.replace_range(from, to, entries);
        self.columns.clear();
        self.map_version += 1;
    }

    /// Replaces all keys with these sorted ones, and makes the empty prefix the root.
    pub fn load_all(&mut self, entries: Vec<Entry>) {
        (self.all, self.has_all_keys) = (KeyIndex::new(entries), true);
        self.apply_filter();
        self.map_version += 1;

        self.refresh();
    }

    pub fn has_all_keys(&self) -> bool {
        self.has_all_keys
    }

    fn root(&self) -> &'static [u8] {
        if self.has_all_keys { b"" } else { ROOT.as_bytes() }
    }

    fn apply_filter(&mut self) {
        let filter = &self.filter;
        self.matches = (!filter.is_empty()).then(|| self.all.filtered(|it| is_match(it, filter)));
    }

    /// Rebuilds the columns, and leaves a directory that no longer has keys.
    pub fn refresh(&mut self) {
        if self.matching_keys().entries_with_prefix(self.zoomed_dir()).is_empty() {
            self.zoom_to(self.root());
        }
        let pods = Node::directory(b"/registry/pods/");
        let has_filter = !self.filter.is_empty();
        let root = Node::directory(self.root());
        let usual = if has_filter { &root } else { self.first_mark.as_ref().unwrap_or(&pods) };
        let is_unfolded = |path: &[u8]| {
            self.is_unfolded || has_filter || self.mark(&Node::directory(path)).is_some()
        };
        let route = Route {
            root: self.root(),
            target: self.cursor.as_ref().unwrap_or(usual),
            opens_all: has_filter,
            is_unfolded: &is_unfolded,
        };
        self.columns = columns(self.matching_keys(), &route);
        self.version += 1;
    }

    /// Marks the keys of the last command's writes, which come in their order.
    pub fn set_marks<'w>(&mut self, writes: impl Iterator<Item = (&'w [u8], WriteKind)>) {
        (self.marks, self.first_mark) = Default::default();
        for (key, kind) in writes {
            self.first_mark.get_or_insert_with(|| Node::directory(Node::key(key).parent()));
            self.marks.entry(key.into()).or_insert(kind);
        }
        self.refresh();
    }

    /// The last command's first write of this key, or of the first such key in this directory.
    pub fn mark(&self, node: &Node) -> Option<WriteKind> {
        let (key, kind) = self.marks.range(node.path.clone()..).next()?;
        node.contains(&Node::key(key)).then_some(*kind)
    }

    pub fn reduce(&mut self, action: Action) {
        if matches!(action, Action::Filter(_) | Action::SizeBy(_) | Action::ZoomPast(_)) {
            self.map_version += 1;
        }
        match action {
            Action::Filter(filter) => {
                self.filter = filter;
                self.apply_filter();

                self.skipped.clear();
                self.cursor = None;
                self.selected.take_if(|it| it.is_directory);
            }
            Action::SizeBy(metric) => {
                self.metric = metric;
                self.skipped.clear();
            }
            Action::Cursor(node) => {
                let has_value = self.selected.as_ref().is_some_and(|it| !it.is_directory);
                self.selected = (node.is_directory || has_value).then(|| node.clone());
                self.cursor = Some(node);
            }
            Action::Unfold => self.is_unfolded = true,
            Action::Select(node) => {
                let is_skipped = self.skipped.iter().any(|it| it.contains(&node));
                if is_skipped || !node.path.starts_with(self.zoomed_dir()) {
                    self.zoom_to(self.root());
                }
                (self.cursor, self.selected) = (Some(node.clone()), Some(node));
            }
            Action::Deselect => self.selected = None,
            Action::Zoom(node) => {
                self.zoom_to(&node.path);

                (self.cursor, self.selected) = (Some(node.clone()), Some(node));
            }
            Action::ZoomPast(nodes) => self.skipped.extend(nodes),
        }
        self.refresh();
    }

    fn zoom_to(&mut self, path: &[u8]) {
        self.zoom = (path != self.root()).then(|| Node::directory(path));
        self.map_version += 1;
        self.skipped.clear();
    }

    pub fn columns(&self) -> &[Column] {
        &self.columns
    }

    pub fn node(&self, column: usize, row: usize) -> Option<Node> {
        let child = *self.columns.get(column)?.rows.get(row)?;
        Some(Node {
            path: self.matching_keys().path(child).into(),
            is_directory: child.is_directory,
        })
    }

    /// The directory of the last column.
    pub fn open_directory(&self) -> Node {
        Node::directory(self.columns.last().map_or(self.root(), |it| &it.directory))
    }

    /// The next or previous column that has rows.
    pub fn neighbour_column(&self, column: usize, step: isize) -> Option<usize> {
        let next = column.checked_add_signed(step)?;
        if self.columns.get(next)?.rows.is_empty() {
            self.neighbour_column(next, step)
        } else {
            Some(next)
        }
    }

    pub fn cursor_column(&self) -> usize {
        let open = |at: usize| self.node(at, self.columns[at].open?);
        (0..self.columns.len()).find(|at| open(*at) == self.cursor).unwrap_or(0)
    }

    /// What a key does in a column, and the column that has the focus afterwards.
    pub fn action_for_key(&self, column: usize, key: &str) -> Option<(usize, Action)> {
        let Column { rows, open, folded, .. } = self.columns.get(column)?;
        let at = open.unwrap_or(0);
        let row = match key {
            "Enter" | " " => return Some((column, Action::Select(self.node(column, at)?))),
            "ArrowLeft" | "ArrowRight" => {
                let next =
                    self.neighbour_column(column, if key == "ArrowLeft" { -1 } else { 1 })?;
                let node = self.node(next, self.columns[next].open.unwrap_or(0))?;
                return Some((next, Action::Cursor(node)));
            }
            "ArrowDown" if at + 1 == rows.len() && folded.is_some() => {
                return Some((column, Action::Unfold));
            }
            "ArrowDown" => open.map_or(0, |at| at + 1),
            "ArrowUp" => at.saturating_sub(1),
            "PageDown" => at + PAGE_ROWS,
            "PageUp" => at.saturating_sub(PAGE_ROWS),
            "Home" => 0,
            "End" => usize::MAX,
            _ => return None,
        };
        Some((column, Action::Cursor(self.node(column, row.min(rows.len().checked_sub(1)?))?)))
    }

    /// The directory that the treemap shows.
    pub fn zoomed_dir(&self) -> &[u8] {
        self.zoom.as_ref().map_or(self.root(), |node| &node.path)
    }

    /// Whether the treemap shows only the contents of a merged tile.
    pub fn is_in_merged_tile(&self) -> bool {
        !self.skipped.is_empty()
    }

    /// The directories from the root to the zoomed one.
    pub fn breadcrumb(&self) -> Vec<Node> {
        let zoom = self.zoomed_dir();
        let ends = (self.root().len().max(1)..zoom.len()).filter(|at| zoom[*at] == b'/');
        let paths = std::iter::once(self.root()).chain(ends.map(|end| &zoom[..=end]));
        paths.map(Node::directory).collect()
    }

    /// The placeholders for the rest of the keys in a directory, such as `namespace` and `name`.
    pub fn key_placeholders(&self, directory: &[u8]) -> &'static [&'static str] {
        const PARTS: [&str; 3] = texts(["resource", "namespace", "name"]);
        const CLUSTER_SCOPED: [&str; 2] = texts(["resource", "name"]);
        let first =
            self.all.entries_with_prefix(directory).first().map(|it| &it.key[directory.len()..]);
        let depth = first.map_or(0, |rest| rest.iter().filter(|byte| **byte == b'/').count());
        let below = String::from_utf8_lossy(directory.get(ROOT.len()..).unwrap_or_default());
        let is_group =
            below.strip_suffix('/').is_some_and(|it| !it.contains('/') && has_subdirectories(it));
        match depth {
            _ if !directory.starts_with(ROOT.as_bytes()) => &[],
            _ if below.is_empty() => &PARTS,
            1 if is_group => &CLUSTER_SCOPED,
            _ if is_group => &PARTS,
            0 => &PARTS[2..],
            _ => &PARTS[1..],
        }
    }
}

/// Whether the key contains the text. `nodes` also finds the directory `minions`.
fn is_match(entry: &Entry, filter: &str) -> bool {
    let Ok(key) = std::str::from_utf8(&entry.key) else {
        return String::from_utf8_lossy(&entry.key).contains(filter);
    };
    key.contains(filter)
        || matches!(filter, "node" | "nodes") && key.starts_with("/registry/minions/")
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    /// An explorer of these paths below `/registry/`.
    pub(in crate::registry) fn explorer<S: AsRef<str>>(
        paths: impl IntoIterator<Item = S>,
    ) -> Explorer {
        let entry = |path: S| Entry::new(format!("{ROOT}{}", path.as_ref()).as_bytes(), 100, 1, 1);
        let mut entries: Vec<Entry> = paths.into_iter().map(entry).collect();
        entries.sort_by_key(|entry| entry.key.clone());
        let mut explorer = Explorer::default();
        explorer.replace_range(ROOT.as_bytes(), b"/registry0", entries);
        explorer.refresh();
        explorer
    }

    fn sample() -> Explorer {
        explorer(["minions/n1", "pods/a/x", "pods/a/y", "pods/b/z", "secrets/a/db"])
    }

    /// Each column's rows, with a star for the open one.
    fn rows(explorer: &Explorer) -> String {
        let column = |(at, column): (usize, &Column)| {
            let row = |row| {
                let path = explorer.node(at, row).expect("a row").path;
                let star = if column.open == Some(row) { "*" } else { "" };
                format!("{star}{}", String::from_utf8_lossy(&path[column.directory.len()..]))
            };
            let folded = column.folded.map(|(resources, _)| format!("+{resources}"));
            Vec::from_iter((0..column.rows.len()).map(row).chain(folded)).join(" ")
        };
        Vec::from_iter(explorer.columns.iter().enumerate().map(column)).join(" | ")
    }

    #[test]
    fn zooming_opens_the_directory_in_the_tree_and_selecting_elsewhere_zooms_out() {
        let mut explorer = sample();
        assert_eq!(rows(&explorer), "minions/ *pods/ secrets/ | *a/ b/ | x y");
        explorer.reduce(Action::Zoom(Node::directory(b"/registry/pods/b/")));
        assert_eq!(rows(&explorer), "minions/ *pods/ secrets/ | a/ *b/ | z");
        let names: Vec<String> = explorer.breadcrumb().iter().map(Node::name).collect();
        assert_eq!(names, ["registry", "pods", "b"]);
        explorer.reduce(Action::Select(Node::key(b"/registry/minions/n1")));
        assert_eq!(explorer.zoomed_dir(), ROOT.as_bytes());
        assert_eq!(rows(&explorer), "*minions/ pods/ secrets/ |  | *n1");
    }

    #[test]
    fn all_keys_form_one_tree_with_or_without_a_leading_slash() {
        let keys = ["/", "/app/a", "/registry/pods/x", "/top", "dir/b", "plain"];
        let mut explorer = Explorer::default();
        explorer.load_all(keys.map(|key| Entry::new(key.as_bytes(), 1, 1, 2)).into());
        explorer.reduce(Action::Zoom(Node::directory(b"/app/")));
        assert_eq!(rows(&explorer), "/ */app/ /registry/ /top dir/ plain | a");
        let labels = explorer.breadcrumb().into_iter().map(|node| node.label(&Language::ENGLISH));
        assert!(labels.eq(["All keys", "/app"]));
        assert!(explorer.key_placeholders(b"/app/").is_empty());
    }

    #[test]
    fn a_filter_opens_its_first_match_and_follows_updates() {
        let mut explorer = sample();
        explorer.reduce(Action::Filter("db".into()));
        assert_eq!(rows(&explorer), "*secrets/ | *a/ | db");
        let entries = ["/registry/pods/b/db", "/registry/pods/b/web"];
        let entries = entries.map(|key| Entry::new(key.as_bytes(), 1, 1, 2));
        explorer.replace_range(b"/registry/pods/", b"/registry/pods0", entries.into());
        explorer.refresh();
        assert_eq!(rows(&explorer), "*pods/ secrets/ | *b/ | db");
        explorer.reduce(Action::Filter("nodes".into()));
        assert_eq!(rows(&explorer), "*minions/ |  | n1");
        explorer.reduce(Action::Filter("nothing".into()));
        assert_eq!(rows(&explorer), "");
    }

    #[test]
    fn the_keyboard_reaches_every_resource_and_opens_a_value() {
        let mut explorer = explorer(["minions/n1", "minions/n2", "pods/a/x", "roles/a/r"]);
        let mut column = 0;
        let mut press = |keys: &[&str]| {
            for key in keys {
                let action;
                (column, action) = explorer.action_for_key(column, key).expect(key);
                explorer.reduce(action);
            }
            (rows(&explorer), explorer.selected.as_ref().map(Node::name))
        };
        let name = |it: &str| Some(it.to_string());
        assert_eq!(press(&["Home", "ArrowRight"]), ("*minions/ pods/ +1 |  | *n1 n2".into(), None));
        assert_eq!(press(&["Enter", "ArrowDown"]).1, name("n2"));
        let last = press(&["ArrowLeft", "End", "ArrowDown", "ArrowDown"]);
        assert_eq!(last, ("minions/ pods/ *roles/ | *a/ | r".into(), name("roles")));
    }

    #[test]
    fn the_last_command_marks_and_opens_its_keys_until_the_user_has_chosen_others() {
        let mut explorer = explorer(["pods/a/x", "roles/a/r", "roles/b/r", "roles/b/s"]);
        let writes =
            [WriteKind::Create, WriteKind::Update].map(|it| (&b"/registry/roles/b/r"[..], it));
        explorer.set_marks(writes.into_iter());
        assert_eq!(rows(&explorer), "pods/ *roles/ | a/ *b/ | r s");
        let marks = [(0, 0), (0, 1), (1, 0), (2, 0), (2, 1)]
            .map(|(column, row)| explorer.mark(&explorer.node(column, row).expect("a row")));
        assert_eq!(marks, [None, Some(WriteKind::Create), None, Some(WriteKind::Create), None]);
        explorer.reduce(Action::Select(Node::directory(b"/registry/pods/")));
        explorer.set_marks(writes.into_iter());
        assert_eq!(rows(&explorer), "*pods/ roles/ | *a/ | x");
    }

    #[test]
    fn the_pattern_shows_whether_a_resource_has_namespaces() {
        let explorer = explorer(["minions/n1", "pods/a/x", "x.io/ovens/o"]);
        assert_eq!(explorer.key_placeholders(b"/registry/minions/"), ["name"]);
        assert_eq!(explorer.key_placeholders(b"/registry/pods/"), ["namespace", "name"]);
        assert_eq!(explorer.key_placeholders(b"/registry/x.io/"), ["resource", "name"]);
    }

    #[test]
    fn a_key_may_end_with_a_slash_or_have_empty_segments() {
        let mut explorer = explorer(["a/", "a//b"]);
        explorer.reduce(Action::Select(Node::key(b"/registry/a//b")));
        assert_eq!(rows(&explorer), "*a/ |  */ | *b");
    }
}
