//! The watcher hub, which matches events to watchers.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::{Event, path};

/// An event to deliver to a watcher.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Notification {
    pub watcher: u64,
    pub event: Arc<Event>,
    /// The watcher was not a stream, so this is its only event.
    pub last: bool,
}

/// A watch that has begun.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Watch {
    /// The store's index when it began.
    pub start_index: u64,
    /// The event, when the history had one.
    pub event: Option<Arc<Event>>,
    /// The watcher's ID. `None` if the watch was answered from the history and gets no further
    /// events, which in etcd applies to streams too.
    pub watcher: Option<u64>,
}

#[derive(Clone, Debug)]
struct Watcher {
    id: u64,
    recursive: bool,
    stream: bool,
    since_index: u64,
}

/// The watchers of one member, by path, each path's in the order in which they came.
#[derive(Clone, Debug, Default)]
pub(crate) struct WatcherHub {
    watchers: BTreeMap<String, Vec<Watcher>>,
    last_id: u64,
    notifications: Vec<Notification>,
}

impl WatcherHub {
    pub(crate) fn watch(&mut self, key: &str, recursive: bool, stream: bool, since: u64) -> u64 {
        self.last_id += 1;
        let watcher = Watcher { id: self.last_id, recursive, stream, since_index: since };
        self.watchers.entry(key.to_owned()).or_default().push(watcher);
        self.last_id
    }

    pub(crate) fn remove(&mut self, id: u64) {
        self.watchers.retain(|_, watchers| {
            watchers.retain(|watcher| watcher.id != id);
            !watchers.is_empty()
        });
    }

    pub(crate) fn count(&self) -> u64 {
        self.watchers.values().map(|watchers| watchers.len() as u64).sum()
    }

    pub(crate) fn take_notifications(&mut self) -> Vec<Notification> {
        std::mem::take(&mut self.notifications)
    }

    /// Notifies the watchers of the event's key and of its ancestors.
    pub(crate) fn notify(&mut self, event: &Arc<Event>) {
        if self.watchers.is_empty() {
            return;
        }
        self.notify_at(event, "/", false);
        let mut at = String::new();
        for part in path::parts(&event.node.key) {
            at.push('/');
            at.push_str(part);
            self.notify_at(event, &at, false);
        }
    }

    /// Notifies the watchers of `path`. `deleted` means that `path` was removed by the event, which
    /// also notifies non-recursive watchers. As in etcd, a stream on the deleted path itself gets
    /// the event twice.
    pub(crate) fn notify_at(&mut self, event: &Arc<Event>, path: &str, deleted: bool) {
        let Some(watchers) = self.watchers.get_mut(path) else { return };
        let original = event.node.key == path;
        if !original && is_hidden(path, &event.node.key) {
            return;
        }
        let notices = &mut self.notifications;
        watchers.retain(|watcher| {
            let wanted = watcher.recursive || original || deleted;
            if !wanted || event.index() < watcher.since_index {
                return true;
            }
            let event = event.clone();
            let last = !watcher.stream;
            notices.push(Notification { watcher: watcher.id, event, last });
            watcher.stream
        });
        if watchers.is_empty() {
            self.watchers.remove(path);
        }
    }
}

/// Whether a change of `key` is hidden from a watcher of its ancestor `watch_path`. Nothing is
/// hidden from a watch below a deleted directory.
pub fn is_hidden(watch_path: &str, key: &str) -> bool {
    let Some(below) = key.get(watch_path.len()..) else { return false };
    path::clean(below).contains("/_")
}

#[cfg(test)]
mod tests {
    use super::is_hidden;

    #[test]
    fn names_starting_with_an_underscore_are_hidden() {
        for (watch_path, key, hidden) in [
            ("/", "/_foo", true),
            ("/", "/foo/_bar/baz", true),
            ("/", "/foo_", false),
            ("/foo", "/foo/_bar", true),
            ("/_foo", "/_foo/foo", false),
            ("/foo/bar", "/foo", false),
        ] {
            assert_eq!(is_hidden(watch_path, key), hidden, "{watch_path} {key}");
        }
    }
}
