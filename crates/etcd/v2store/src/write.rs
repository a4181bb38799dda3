//! Writes to the tree. Each takes the next index and produces one event.

use std::sync::Arc;

use crate::node::{Kind, Node};
use crate::path::{self, PARTS_MAX};
use crate::stats::Stat;
use crate::{Action, Code, Error, Event, Store, TtlOptionSet};

/// Expiry times before 2000 mean "permanent": etcd assumes that they are JavaScript's zero time.
const EXPIRE_NS_MIN: i64 = 946_684_800 * 1_000_000_000;

/// The contents of a node to be created.
struct NewNode<'v> {
    dir: bool,
    value: &'v str,
    expire_ns: Option<i64>,
}

/// The state that a file must have for a compare-and-swap or compare-and-delete to succeed.
#[derive(Debug, Clone, Copy)]
pub struct Precondition<'a> {
    /// The expected value. An empty value is not compared.
    pub prev_value: &'a str,
    /// The expected modification index. An index of 0 is not compared.
    pub prev_index: u64,
}

impl Store {
    /// Creates a node. With `unique`, creates a child of `path` named after the index.
    ///
    /// # Errors
    /// 105 when it already exists, 104 when an ancestor is a file.
    pub fn create(
        &mut self,
        path: &str,
        dir: bool,
        value: &str,
        unique: bool,
        ttl: TtlOptionSet,
        now_ns: i64,
    ) -> Result<Arc<Event>, Error> {
        let name = if unique { format!("/{:020}", self.current_index + 1) } else { String::new() };
        let path = path::clean(&format!("{path}{name}"));
        let draft = NewNode { dir, value, expire_ns: ttl.expire_ns };
        let created = self.add_node(Action::Create, path, draft, false, now_ns);
        self.stats.record(&created, Stat::CreateSuccess, Stat::CreateFail, &[]);
        Ok(self.commit(Arc::new(created?)))
    }

    /// Creates a node or replaces a file. A refresh keeps the file's value.
    ///
    /// # Errors
    /// 102 when it is a directory, 104 when an ancestor is a file, 100 for a refresh of a missing
    /// key.
    pub fn set(
        &mut self,
        path: &str,
        dir: bool,
        value: &str,
        ttl: TtlOptionSet,
        now_ns: i64,
    ) -> Result<Arc<Event>, Error> {
        let set = self.set_node(path::clean(path), dir, value, ttl, now_ns);
        self.stats.record(&set, Stat::SetSuccess, Stat::SetFail, &[]);
        Ok(self.commit(Arc::new(set?)))
    }

    fn set_node(
        &mut self,
        path: String,
        dir: bool,
        value: &str,
        ttl: TtlOptionSet,
        now_ns: i64,
    ) -> Result<Event, Error> {
        let kept = match self.find(&path) {
            Ok(node) => Some(node.value().to_owned()),
            Err(error) if error.code == Code::KeyNotFound && !ttl.refresh => None,
            Err(error) => return Err(error),
        };
        let value = kept.as_deref().filter(|_| ttl.refresh).unwrap_or(value);
        let draft = NewNode { dir, value, expire_ns: ttl.expire_ns };
        let event = self.add_node(Action::Set, path, draft, true, now_ns)?;
        Ok(Event { refresh: ttl.refresh, ..event })
    }

    /// Updates a file's value and TTL, or a directory's TTL.
    ///
    /// # Errors
    /// 100 when it does not exist, 102 for a value on a directory, 107 for the root.
    pub fn update(
        &mut self,
        path: &str,
        value: &str,
        ttl: TtlOptionSet,
        now_ns: i64,
    ) -> Result<Arc<Event>, Error> {
        let path = path::clean(path);
        let check = |node: &Node| match value {
            "" => None,
            _ => node.is_dir().then(|| (Code::NotFile, path.clone())),
        };
        let updated = self.update_node(Action::Update, &path, check, value, ttl, now_ns);
        let passed = [Code::RootReadOnly, Code::NotFile];
        self.stats.record(&updated, Stat::UpdateSuccess, Stat::UpdateFail, &passed);
        Ok(self.commit(Arc::new(updated?)))
    }

    /// Updates a file if it has this value and index. An empty value and an index of 0 are not
    /// compared.
    ///
    /// # Errors
    /// 101 on a mismatch, 100 when it does not exist, 102 for a directory, 107 for the root.
    pub fn compare_and_swap(
        &mut self,
        path: &str,
        precondition: Precondition<'_>,
        value: &str,
        ttl: TtlOptionSet,
        now_ns: i64,
    ) -> Result<Arc<Event>, Error> {
        let Precondition { prev_value, prev_index } = precondition;
        let path = path::clean(path);
        let check = |node: &Node| compare_error(node, &path, prev_value, prev_index);
        let swapped = self.update_node(Action::CompareAndSwap, &path, check, value, ttl, now_ns);
        let success = Stat::CompareAndSwapSuccess;
        let fail = Stat::CompareAndSwapFail;
        self.stats.record(&swapped, success, fail, &[Code::RootReadOnly]);
        Ok(self.commit(Arc::new(swapped?)))
    }

    /// Deletes a node. A directory needs `dir`; a non-empty one needs `recursive`, which implies
    /// `dir`.
    ///
    /// # Errors
    /// 100 when it does not exist, 102 and 108 for a directory, 107 for the root.
    pub fn delete(
        &mut self,
        path: &str,
        dir: bool,
        recursive: bool,
        now_ns: i64,
    ) -> Result<Arc<Event>, Error> {
        let path = path::clean(path);
        let deleted = self.check_writable(&path).and_then(|()| {
            let node = self.find(&path)?;
            let children = node.children().map_or(0, |children| children.len());
            let refused = match (node.is_dir(), children) {
                (true, _) if !dir && !recursive => Some(Code::NotFile),
                (true, 1..) if !recursive => Some(Code::DirNotEmpty),
                _ => None,
            };
            match refused {
                Some(code) => Err(Error::new(code, path, self.current_index)),
                None => Ok(self.removal_event(Action::Delete, path, node, now_ns)),
            }
        });
        let passed = [Code::RootReadOnly];
        self.stats.record(&deleted, Stat::DeleteSuccess, Stat::DeleteFail, &passed);
        Ok(self.remove(deleted?))
    }

    /// Deletes a file if it has this value and index, compared as in [`Store::compare_and_swap`].
    ///
    /// # Errors
    /// 101 on a mismatch, 100 when it does not exist, 102 for a directory.
    pub fn compare_and_delete(
        &mut self,
        path: &str,
        precondition: Precondition<'_>,
        now_ns: i64,
    ) -> Result<Arc<Event>, Error> {
        let Precondition { prev_value, prev_index } = precondition;
        let path = path::clean(path);
        let deleted = self.find(&path).and_then(|node| {
            match compare_error(node, &path, prev_value, prev_index) {
                Some((code, cause)) => Err(Error::new(code, cause, self.current_index)),
                None => Ok(self.removal_event(Action::CompareAndDelete, path, node, now_ns)),
            }
        });
        let success = Stat::CompareAndDeleteSuccess;
        let fail = Stat::CompareAndDeleteFail;
        self.stats.record(&deleted, success, fail, &[Code::NotFile, Code::TestFailed]);
        Ok(self.remove(deleted?))
    }

    /// Deletes the nodes that expired by `cutoff_ns`, the time in the leader's SYNC, in expiry
    /// order. Each deletion is an event with an index. An expired directory is deleted with its
    /// contents.
    pub fn delete_expired_keys(&mut self, cutoff_ns: i64, now_ns: i64) {
        while let Some((expire_ns, _, path)) = self.ttl_keys.first() {
            if *expire_ns > cutoff_ns {
                return;
            }
            let path = path.clone();
            let Ok(node) = self.find(&path) else {
                // Every entry should have a node; drop one that does not.
                self.ttl_keys.pop_first();
                continue;
            };
            let event = self.removal_event(Action::Expire, path, node, now_ns);
            self.stats.increment(Stat::ExpireCount);
            self.remove(event);
        }
    }

    /// Creates a node and its parent directories and returns the event to pass to
    /// [`Store::commit`].
    fn add_node(
        &mut self,
        action: Action,
        path: String,
        draft: NewNode<'_>,
        replace: bool,
        now_ns: i64,
    ) -> Result<Event, Error> {
        self.check_writable(&path)?;
        if path::parts(&path).count() > PARTS_MAX {
            let cause = format!("more than {PARTS_MAX} parts");
            return Err(Error::new(Code::InvalidForm, cause, self.current_index));
        }
        let prev_node = match self.find(&path) {
            Ok(_) if !replace => {
                return Err(Error::new(Code::NodeExist, path, self.current_index));
            }
            Ok(node) if node.is_dir() => {
                return Err(Error::new(Code::NotFile, path, self.current_index));
            }
            Ok(node) => Some(node.repr(&path, false, now_ns)),
            Err(error) if error.code == Code::KeyNotFound => None,
            Err(error) => {
                // etcd counts this as a failed set, whatever the operation was.
                self.stats.increment(Stat::SetFail);
                return Err(error);
            }
        };
        if let Some(prev) = &prev_node {
            self.remove_ttl_key(prev.expiration_ns, prev.created_index, &path);
        }
        let index = self.current_index + 1;
        let expire_ns = draft.expire_ns.filter(|expire_ns| *expire_ns >= EXPIRE_NS_MIN);
        let node = if draft.dir {
            Node::dir(index, expire_ns)
        } else {
            Node::file(draft.value.to_owned(), index, expire_ns)
        };
        let mut event = Event::new(action, path, index, index);
        node.fill_event(&mut event, now_ns);
        event.prev_node = prev_node;
        self.insert_node(&event.node.key, node, index);
        Ok(event)
    }

    /// Puts a node into the tree, with the directories above it that are missing.
    fn insert_node(&mut self, path: &str, node: Node, index: u64) {
        if let Some(expire_ns) = node.expire_ns {
            self.ttl_keys.insert((expire_ns, index, path.to_owned()));
        }
        let (dir, name) = path::split(path);
        let mut at = &mut self.root;
        for part in path::parts(dir) {
            let Some(children) = at.children_mut() else { return };
            at = children.entry(part.to_owned()).or_insert_with(|| Node::dir(index, None));
        }
        if let Some(children) = at.children_mut() {
            children.insert(name.to_owned(), node);
        }
    }

    /// Updates a node's value and TTL in place, unless `check` returns an error.
    fn update_node(
        &mut self,
        action: Action,
        path: &str,
        check: impl Fn(&Node) -> Option<(Code, String)>,
        value: &str,
        ttl: TtlOptionSet,
        now_ns: i64,
    ) -> Result<Event, Error> {
        self.check_writable(path)?;
        let node = self.find(path)?;
        if let Some((code, cause)) = check(node) {
            return Err(Error::new(code, cause, self.current_index));
        }
        let index = self.current_index + 1;
        let prev = node.repr(path, false, now_ns);
        let mut event = Event::new(action, path.to_owned(), index, node.created_index);
        self.remove_ttl_key(prev.expiration_ns, prev.created_index, path);
        if let Some(expire_ns) = ttl.expire_ns {
            self.ttl_keys.insert((expire_ns, prev.created_index, path.to_owned()));
        }
        if let Some(node) = self.find_mut(path) {
            node.expire_ns = ttl.expire_ns;
            if let Kind::File(kept) = &mut node.kind {
                node.modified_index = index;
                if !ttl.refresh {
                    value.clone_into(kept);
                }
            }
            node.fill_event(&mut event, now_ns);
        }
        (event.prev_node, event.refresh) = (Some(prev), ttl.refresh);
        Ok(event)
    }

    /// The event for removing a node.
    fn removal_event(&self, action: Action, path: String, node: &Node, now_ns: i64) -> Event {
        let prev_node = Some(node.repr(&path, false, now_ns));
        let mut event = Event::new(action, path, self.current_index + 1, node.created_index);
        event.node.dir = node.is_dir();
        Event { prev_node, ..event }
    }

    /// Removes the event's node and its descendants, and notifies their watchers.
    fn remove(&mut self, event: Event) -> Arc<Event> {
        let event = Arc::new(event);
        let (dir, name) = path::split(&event.node.key);
        let dir = self.find_mut(dir).and_then(Node::children_mut);
        let removed = dir.and_then(|children| children.remove(name));
        let ttl_keys = &mut self.ttl_keys;
        let hub = &mut self.hub;
        if let Some(node) = removed {
            node.walk_post_order(event.node.key.clone(), &mut |path, node| {
                if let Some(expire_ns) = node.expire_ns {
                    ttl_keys.remove(&(expire_ns, node.created_index, path.to_owned()));
                }
                hub.notify_at(&event, path, true);
            });
        }
        self.commit(event)
    }

    /// Completes a change: advances the index, adds the event to the history and notifies watchers.
    fn commit(&mut self, event: Arc<Event>) -> Arc<Event> {
        self.current_index = event.index();
        self.history.add(event.clone());
        if !event.refresh {
            self.hub.notify(&event);
        }
        event
    }

    fn check_writable(&self, path: &str) -> Result<(), Error> {
        if self.read_only.contains(path) {
            Err(Error::new(Code::RootReadOnly, "/", self.current_index))
        } else {
            Ok(())
        }
    }

    fn remove_ttl_key(&mut self, expire_ns: Option<i64>, created_index: u64, path: &str) {
        if let Some(expire_ns) = expire_ns {
            self.ttl_keys.remove(&(expire_ns, created_index, path.to_owned()));
        }
    }

    fn find_mut(&mut self, path: &str) -> Option<&mut Node> {
        let mut parts = path::parts(path);
        parts.try_fold(&mut self.root, |node, name| node.children_mut()?.get_mut(name))
    }
}

/// Why a node cannot be swapped or deleted by comparison.
fn compare_error(
    node: &Node,
    path: &str,
    prev_value: &str,
    prev_index: u64,
) -> Option<(Code, String)> {
    if node.is_dir() {
        return Some((Code::NotFile, path.to_owned()));
    }
    Some((Code::TestFailed, node.compare(prev_value, prev_index)?))
}
