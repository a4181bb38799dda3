//! The state that links the key tree, the treemap and the value inspector: the keys, the filter,
//! the open directories, the zoom and the selection.
//!
//! It does not know where the keys come from. A source feeds it with [`Explorer::replace_range`],
//! or with [`Explorer::load_all`] if it is not limited to `/registry`.

use super::ROOT;
use super::index::{Child, Entry, KeyIndex, Totals};
use super::resources::has_subdirectories;
use crate::{Language, texts};

/// With at most this many matches, a filter opens all directories.
const MATCHES_OPENED: usize = 200;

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

/// A row of the tree.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    pub node: Node,
    /// The depth, from 1.
    pub level: usize,
    pub keys: usize,
    pub is_open: bool,
}

/// Something that the user does in the tree or the treemap.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    Filter(String),
    SizeBy(Metric),
    /// Moves the tree's keyboard cursor.
    Cursor(Node),
    /// Opens or closes a directory of the tree.
    Toggle(Node),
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
    pub cursor: Node,
    /// The treemap's directory, if it is not the root.
    zoom: Option<Node>,
    /// The children of that directory that the treemap leaves out.
    pub skipped: Vec<Node>,
    /// The directories that the user has opened or closed.
    toggled: Vec<(Vec<u8>, bool)>,
    /// The visible rows with their depth.
    rows: Vec<(Child, usize)>,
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
        self.rows.clear();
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

    /// Rebuilds the tree's rows, and leaves a directory that no longer has keys.
    pub fn refresh(&mut self) {
        let root = self.matching_keys().directory(self.root());
        if self.matching_keys().entries_with_prefix(self.zoomed_dir()).is_empty() {
            self.zoom_to(self.root());
        }
        let mut rows = Vec::new();
        // An explicit stack, because a key may have any number of segments.
        let mut stack = vec![vec![root; root.keys.min(1)].into_iter()];
        while let Some(siblings) = stack.last_mut() {
            let Some(child) = siblings.next() else {
                stack.pop();
                continue;
            };
            rows.push((child, stack.len()));
            if child.is_directory && self.is_open(self.matching_keys().path(child)) {
                stack.push(
                    self.matching_keys().children(self.matching_keys().path(child)).into_iter(),
                );
            }
        }
        self.rows = rows;
        self.version += 1;
    }

    pub fn reduce(&mut self, action: Action) {
        if matches!(action, Action::Filter(_) | Action::SizeBy(_) | Action::ZoomPast(_)) {
            self.map_version += 1;
        }
        match action {
            Action::Filter(filter) => {
                self.filter = filter;
                self.apply_filter();
                self.toggled.clear();
                self.skipped.clear();
                self.cursor = Node::default();
            }
            Action::SizeBy(metric) => {
                self.metric = metric;
                self.skipped.clear();
            }
            Action::Cursor(node) => {
                // The rows stay the same.
                (self.cursor, self.version) = (node, self.version + 1);
                return;
            }
            Action::Toggle(node) => self.set_open(&node.path, !self.is_open(&node.path)),
            Action::Select(node) => {
                let is_skipped = self.skipped.iter().any(|it| it.contains(&node));
                if is_skipped || !node.path.starts_with(self.zoomed_dir()) {
                    self.zoom_to(self.root());
                }
                self.select(node);
            }
            Action::Deselect => self.selected = None,
            Action::Zoom(node) => {
                self.zoom_to(&node.path);
                self.set_open(&node.path, true);
                self.select(node);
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

    fn select(&mut self, node: Node) {
        for end in (0..node.parent().len()).filter(|at| node.path[*at] == b'/') {
            self.set_open(&node.path[..=end], true);
        }
        self.cursor = node.clone();
        self.selected = Some(node);
    }

    fn is_open(&self, path: &[u8]) -> bool {
        let toggled = self.toggled.iter().find(|(own, _)| own == path);
        let are_few = |matches: &KeyIndex| matches.entries_with_prefix(&[]).len() <= MATCHES_OPENED;
        let by_default = || {
            path == self.root()
                || path == ROOT.as_bytes()
                || self.matches.as_ref().is_some_and(are_few)
        };
        toggled.map_or_else(by_default, |(_, is_open)| *is_open)
    }

    fn set_open(&mut self, path: &[u8], is_open: bool) {
        self.toggled.retain(|(own, _)| own != path);
        self.toggled.push((path.into(), is_open));
    }

    pub fn row_count(&self) -> usize {
        self.rows.len()
    }

    pub fn row(&self, at: usize) -> Option<Row> {
        let (child, level) = *self.rows.get(at)?;
        let node = Node {
            path: self.matching_keys().path(child).into(),
            is_directory: child.is_directory,
        };
        let is_open = child.is_directory && self.is_open(&node.path);
        Some(Row { node, level, keys: child.keys, is_open })
    }

    /// The row of a node, or else the row that follows its place.
    pub fn row_of(&self, node: &Node) -> usize {
        let wanted = (node.path.as_slice(), !node.is_directory);
        let at = self
            .rows
            .partition_point(|(it, _)| (self.matching_keys().path(*it), !it.is_directory) < wanted);
        at.min(self.rows.len().saturating_sub(1))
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

    fn rows(explorer: &Explorer) -> String {
        let rows = (0..explorer.row_count()).filter_map(|at| explorer.row(at));
        rows.map(|row| format!("{}:{} ", row.node.name(), row.keys)).collect()
    }

    #[test]
    fn zooming_opens_the_directory_in_the_tree_and_selecting_elsewhere_zooms_out() {
        let mut explorer = sample();
        assert_eq!(rows(&explorer), "registry:5 minions:1 pods:3 secrets:1 ");
        explorer.reduce(Action::Zoom(Node::directory(b"/registry/pods/a/")));
        assert_eq!(rows(&explorer), "registry:5 minions:1 pods:3 a:2 x:1 y:1 b:1 secrets:1 ");
        assert_eq!(explorer.row_of(&explorer.cursor), 3);
        let names: Vec<String> = explorer.breadcrumb().iter().map(Node::name).collect();
        assert_eq!(names, ["registry", "pods", "a"]);
        explorer.reduce(Action::Select(Node::key(b"/registry/secrets/a/db")));
        assert_eq!(explorer.zoomed_dir(), ROOT.as_bytes());
        assert!(rows(&explorer).ends_with("secrets:1 a:1 db:1 "));
    }

    #[test]
    fn all_keys_form_one_tree_with_or_without_a_leading_slash() {
        let keys = ["/", "/app/a", "/registry/pods/x", "/top", "dir/b", "plain"];
        let mut explorer = Explorer::default();
        explorer.load_all(keys.map(|key| Entry::new(key.as_bytes(), 1, 1, 2)).into());
        explorer.reduce(Action::Zoom(Node::directory(b"/app/")));
        let labels = |nodes: Vec<Node>| -> Vec<String> {
            nodes.iter().map(|node| node.label(&Language::ENGLISH)).collect()
        };
        let rows = (0..explorer.row_count()).filter_map(|at| Some(explorer.row(at)?.node));
        assert_eq!(
            labels(rows.collect()),
            ["All keys", "/\"\"", "/app", "a", "/registry", "pods", "/top", "dir", "plain"]
        );
        assert_eq!(labels(explorer.breadcrumb()), ["All keys", "/app"]);
        assert!(explorer.key_placeholders(b"/app/").is_empty());
    }

    #[test]
    fn a_filter_opens_its_matches_and_follows_updates() {
        let mut explorer = sample();
        explorer.reduce(Action::Filter("db".into()));
        assert_eq!(rows(&explorer), "registry:1 secrets:1 a:1 db:1 ");
        let entries = ["/registry/pods/b/db", "/registry/pods/b/web"];
        let entries = entries.map(|key| Entry::new(key.as_bytes(), 1, 1, 2));
        explorer.replace_range(b"/registry/pods/", b"/registry/pods0", entries.into());
        explorer.refresh();
        assert_eq!(rows(&explorer), "registry:2 pods:1 b:1 db:1 secrets:1 a:1 db:1 ");
        explorer.reduce(Action::Filter("nodes".into()));
        assert_eq!(rows(&explorer), "registry:1 minions:1 n1:1 ");
        explorer.reduce(Action::Filter("nothing".into()));
        assert_eq!(rows(&explorer), "");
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
        assert_eq!(rows(&explorer), "registry:2 a:2 \"\":1 \"\":1 b:1 ");
        assert_eq!(explorer.row_of(&Node::key(b"/registry/a/")), 2);
    }
}
