//! The store: the tree, its index, reads and watches.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::history::EventHistory;
use crate::hub::WatcherHub;
use crate::node::Node;
use crate::path;
use crate::stats::{Stat, Stats};
use crate::{Action, Code, Error, Event, NodeExtern, Notification, Watch};

/// The TTL options of a write.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TtlOptionSet {
    /// Nanoseconds since 1970; none is permanent.
    pub expire_ns: Option<i64>,
    /// Updates only the TTL, without notifying watchers.
    pub refresh: bool,
}

/// One member's v2 tree. See the crate documentation.
#[derive(Clone, Debug)]
pub struct Store {
    pub(crate) root: Node,
    /// The index of the last change anywhere in the tree.
    pub(crate) current_index: u64,
    pub(crate) history: EventHistory,
    pub(crate) hub: WatcherHub,
    pub(crate) stats: Stats,
    /// Expiring nodes as (expiry, created index, path). etcd's heap orders by expiry only; the
    /// other fields break ties identically on every member, even after a restart.
    pub(crate) ttl_keys: BTreeSet<(i64, u64, String)>,
    /// The read-only paths.
    pub(crate) read_only: BTreeSet<String>,
}

impl Store {
    /// An empty tree with these directories in its root, which are read only as the root is.
    pub fn new(namespaces: &[&str]) -> Store {
        let dirs =
            namespaces.iter().map(|path| (path::split(path).1.to_owned(), Node::dir(0, None)));
        Store {
            root: Node::dir_with_children(primitives::collect_ordered(dirs)),
            current_index: 0,
            history: EventHistory::default(),
            hub: WatcherHub::default(),
            stats: Stats::default(),
            ttl_keys: BTreeSet::new(),
            read_only: primitives::collect_ordered(
                namespaces.iter().chain(&["/"]).map(|path| (*path).to_owned()),
            ),
        }
    }

    /// The index of the last change.
    pub fn index(&self) -> u64 {
        self.current_index
    }

    /// Reads a node. A directory includes its children, or all descendants when `recursive`.
    ///
    /// # Errors
    /// 100 when it does not exist, 104 when an ancestor is a file.
    pub fn get(&mut self, path: &str, recursive: bool, now_ns: i64) -> Result<Event, Error> {
        let found = self.get_uncounted(path, recursive, now_ns);
        self.stats.record(&found, Stat::GetSuccess, Stat::GetFail, &[]);
        found
    }

    fn get_uncounted(&self, path: &str, recursive: bool, now_ns: i64) -> Result<Event, Error> {
        let path = path::clean(path);
        let node = self.find(&path)?;
        let nodes = node.list(&path, recursive, now_ns);
        let mut event = Event::new(Action::Get, path, node.modified_index, node.created_index);
        event.etcd_index = self.current_index;
        node.fill_event(&mut event, now_ns);
        event.node.nodes = nodes;
        Ok(event)
    }

    /// The value of a file, for internal use. Not counted in the stats.
    pub fn value(&self, path: &str) -> Option<&str> {
        self.find(path).ok().filter(|node| !node.is_dir()).map(Node::value)
    }

    /// Whether `path` is a directory. Not counted in the stats.
    pub fn is_dir(&self, path: &str) -> bool {
        self.find(path).is_ok_and(Node::is_dir)
    }

    /// The names in a directory, hidden ones too; none when it is not there. Not counted.
    pub fn child_names(&self, path: &str) -> impl Iterator<Item = &str> {
        let found = self.find(path).ok().and_then(Node::children);
        found.into_iter().flat_map(BTreeMap::keys).map(String::as_str)
    }

    /// All descendants of a directory in pre-order, including hidden ones, with keys relative to
    /// it. Not counted in the stats.
    pub fn descendants(&self, path: &str) -> Vec<(String, NodeExtern)> {
        let mut found = Vec::new();
        if let Ok(node) = self.find(path) {
            node.walk_pre_order("", &mut |key, node| {
                found.push((key.to_string(), node.repr(key, false, 0)))
            });
        }
        found
    }

    /// Watches for the first change from `since_index` on (0 for the next), or for all if `stream`.
    ///
    /// # Errors
    /// 401 when the history does not go back that far.
    pub fn watch(
        &mut self,
        path: &str,
        recursive: bool,
        stream: bool,
        since_index: u64,
    ) -> Result<Watch, Error> {
        let path = path::clean(path);
        let start_index = self.current_index;
        let since = if since_index == 0 { start_index + 1 } else { since_index };
        let found = self.history.scan(&path, recursive, since);
        let found = found.map_err(|error| Error { index: start_index, ..error })?;
        if let Some(event) = found {
            let event = Arc::new(Event { etcd_index: start_index, ..Event::clone(&event) });
            return Ok(Watch { start_index, event: Some(event), watcher: None });
        }
        let watcher = Some(self.hub.watch(&path, recursive, stream, since));
        Ok(Watch { start_index, event: None, watcher })
    }

    /// Cancels a watcher.
    pub fn remove_watcher(&mut self, id: u64) {
        self.hub.remove(id);
    }

    /// Takes the pending watch notifications, in order.
    pub fn take_notifications(&mut self) -> Vec<Notification> {
        self.hub.take_notifications()
    }

    /// Takes over the watchers of the store that this one replaces. As in etcd, they survive a
    /// snapshot from the leader but miss the events that it skips.
    pub fn adopt_watchers(&mut self, before: &mut Store) {
        self.hub = std::mem::take(&mut before.hub);
    }

    /// Whether any key has a TTL, so that SYNC entries are needed.
    pub fn has_ttl_keys(&self) -> bool {
        !self.ttl_keys.is_empty()
    }

    /// The object of `/v2/stats/store`.
    pub fn stats_json(&self) -> String {
        self.stats.to_json(self.hub.count())
    }

    /// The node at a clean path.
    pub(crate) fn find(&self, path: &str) -> Result<&Node, Error> {
        let mut node = &self.root;
        let mut at = String::from("/");
        for name in path::parts(path) {
            let Some(children) = node.children() else {
                return Err(Error::new(Code::NotDir, at, self.current_index));
            };
            at = path::join(&at, name);
            let Some(child) = children.get(name) else {
                return Err(Error::new(Code::KeyNotFound, at, self.current_index));
            };
            node = child;
        }
        Ok(node)
    }
}
