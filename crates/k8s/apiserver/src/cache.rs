//! The watch cache (`storage/cacher`): one etcd list and watch per resource, shared by all clients.
//!
//! It keeps the latest objects and recent changes, and serves an older revision by undoing changes.
//! A read that needs a newer revision requests progress notifications and waits up to 3 seconds.
//! After etcd is restored from an older snapshot the cache is ahead of it: lists stay stale, and
//! only single-object reads see the restored data ([`Watch`]). Left out: a memory limit.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, VecDeque};
use std::rc::Rc;

use bytes::Bytes;
use posix::Notify;
use proto::etcdserverpb::{RangeRequest, WatchResponse};
use proto::mvccpb::KeyValue;
use proto::mvccpb::event::EventType;
use world_view::kubernetes::{WriteKind, WriteView};

use crate::etcd::{Etcd, Failure, Watch, WatchError, prefix_end, with_deadline};
use crate::storage::{Encoding, StoredObject};

/// Changes that are remembered.
const CHANGES_MAX: usize = 1_000;
/// The newest changes stay decoded for the watchers. Older ones are rarely read again.
const DECODED_CHANGES: usize = 8;
/// The delay between retries against etcd.
const RETRY_US: u64 = 200_000;
/// How long a read waits for a revision (`blockTimeout`).
pub(crate) const BLOCK_US: u64 = 3_000_000;
/// The interval between progress requests while a read waits.
const PROGRESS_US: u64 = 100_000;
/// A failing watch is retried for this long before the cache relists.
const RETRY_WINDOW_US: u64 = 30_000_000;
/// The retry window resets this long after its first failure.
const RETRY_RESET_US: u64 = 60_000_000;

/// One change to a key.
#[derive(Clone, Debug)]
pub(crate) struct Change {
    pub(crate) revision: i64,
    pub(crate) key: String,
    pub(crate) before: Option<Rc<StoredObject>>,
    pub(crate) after: Option<Rc<StoredObject>>,
}

type Objects = BTreeMap<String, Rc<StoredObject>>;

#[derive(Default)]
pub(crate) struct Cache {
    /// `/registry/pods/`.
    prefix: String,
    encoding: Encoding,
    objects: RefCell<Objects>,
    changes: RefCell<VecDeque<Rc<Change>>>,
    /// All changes after this revision are remembered.
    oldest_revision: Cell<i64>,
    /// The revision that the cache has reached; 0 before the first list.
    revision: Cell<i64>,
    /// When it was last filled from a list.
    listed_us: Cell<u64>,
    is_started: Cell<bool>,
    watch: RefCell<Option<Rc<Watch>>>,
    notify: Notify,
}

impl Cache {
    pub(crate) fn new(prefix: String, encoding: Encoding) -> Cache {
        Cache { prefix, encoding, ..Cache::default() }
    }

    /// True on the first call only.
    pub(crate) fn try_mark_started(&self) -> bool {
        !self.is_started.replace(true)
    }

    pub(crate) fn revision(&self) -> i64 {
        self.revision.get()
    }

    pub(crate) fn listed_us(&self) -> u64 {
        self.listed_us.get()
    }

    pub(crate) fn oldest_revision(&self) -> i64 {
        self.oldest_revision.get()
    }

    pub(crate) fn get(&self, key: &str) -> Option<Rc<StoredObject>> {
        self.objects.borrow().get(key).cloned()
    }

    pub(crate) fn count(&self) -> usize {
        self.objects.borrow().len()
    }

    pub(crate) fn objects(&self) -> Vec<Rc<StoredObject>> {
        self.objects.borrow().values().cloned().collect()
    }

    /// The objects at an older revision; `None` if that is outside the retained history.
    pub(crate) fn objects_at(&self, revision: i64) -> Option<Vec<Rc<StoredObject>>> {
        if revision < self.oldest_revision.get() || revision > self.revision.get() {
            return None;
        }
        let mut objects = self.objects.borrow().clone();
        for change in self.changes.borrow().iter().rev() {
            if change.revision <= revision {
                break;
            }
            match &change.before {
                Some(before) => objects.insert(change.key.clone(), before.clone()),
                None => objects.remove(&change.key),
            };
        }
        Some(objects.into_values().collect())
    }

    /// The changes after that revision.
    pub(crate) fn changes_after(&self, revision: i64) -> Vec<Rc<Change>> {
        let changes = self.changes.borrow();
        let first = changes.partition_point(|change| change.revision <= revision);
        changes.range(first..).cloned().collect()
    }

    /// Resolves when something may have changed.
    pub(crate) async fn wait_for_change(&self) {
        self.notify.notified().await;
    }

    /// Resolves once the first list is there.
    pub(crate) async fn wait_until_ready(&self) {
        while self.revision.get() == 0 {
            self.notify.notified().await;
        }
    }

    /// Waits until the cache has reached a revision. Returns false if it has not by `until_us`.
    pub(crate) async fn wait_for_revision(
        &self,
        etcd: &Etcd,
        revision: i64,
        until_us: u64,
    ) -> bool {
        while self.revision.get() < revision {
            let now_us = etcd.kernel.now_us();
            if now_us >= until_us {
                return false;
            }
            if let Some(watch) = self.watch.borrow().as_ref().filter(|_| etcd.supports_progress()) {
                watch.request_progress();
            }
            // etcd only answers progress requests for synced watchers, so keep asking.
            with_deadline(&etcd.kernel, until_us.min(now_us + PROGRESS_US), self.notify.notified())
                .await;
        }
        true
    }

    /// Waits for etcd's current revision. Returns false if the cache is too slow to reach it.
    pub(crate) async fn catch_up(&self, etcd: &Etcd) -> Result<bool, Failure> {
        let revision = etcd.revision(&self.prefix).await?;
        Ok(self.wait_for_revision(etcd, revision, etcd.kernel.now_us() + BLOCK_US).await)
    }

    /// Lists and watches for as long as it is polled.
    pub(crate) async fn run(&self, etcd: &Etcd) {
        loop {
            match self.relist(etcd).await {
                Ok(()) => self.watch_until_relist(etcd).await,
                Err(_) => etcd.kernel.sleep_us(RETRY_US).await,
            }
        }
    }

    async fn relist(&self, etcd: &Etcd) -> Result<(), Failure> {
        let all = RangeRequest {
            key: Bytes::from(self.prefix.clone()),
            range_end: prefix_end(&self.prefix),
            ..RangeRequest::default()
        };
        let answer = etcd.range(&all).await?;
        let revision = answer.header.map_or(0, |header| header.revision);
        let stored = |kv| {
            let stored = StoredObject::decode(etcd.encryption(), kv, self.encoding);
            (stored.key.clone(), Rc::new(stored))
        };
        let objects: Objects = answer.kvs.iter().map(stored).collect();
        self.objects.replace(objects);
        self.changes.borrow_mut().clear();
        self.oldest_revision.set(revision);
        self.listed_us.set(etcd.kernel.now_us());
        self.revision.set(revision);
        self.notify.notify_all();
        Ok(())
    }

    /// Watches until a relist is needed: the next revision is compacted, or the watch has been
    /// failing for too long (`cache.Reflector`).
    async fn watch_until_relist(&self, etcd: &Etcd) {
        let watch = Rc::new(Watch::new(self.prefix.clone(), self.revision.get()));
        self.watch.replace(Some(watch.clone()));
        let mut fails_since_us = None;
        loop {
            match watch.next(etcd).await {
                Ok(response) => self.apply_watch_response(etcd, &response),
                Err(WatchError::Compacted) => break,
                Err(WatchError::Failed(_)) => {
                    let now_us = etcd.kernel.now_us();
                    let since_us = fails_since_us.filter(|since| now_us < since + RETRY_RESET_US);
                    let since_us = *fails_since_us.insert(since_us.unwrap_or(now_us));
                    if now_us > since_us + RETRY_WINDOW_US {
                        break;
                    }
                    etcd.kernel.sleep_us(RETRY_US).await;
                }
            }
        }
        self.watch.replace(None);
    }

    fn apply_watch_response(&self, etcd: &Etcd, response: &WatchResponse) {
        for event in &response.events {
            if let Some(kv) = &event.kv {
                let is_put = event.r#type() == EventType::Put;
                etcd.record_watched_write(
                    unattributed_write(kv, is_put, etcd.kernel.now_us()),
                    kv.value.clone(),
                );
                self.apply_change(
                    String::from_utf8_lossy(&kv.key).into_owned(),
                    kv.mod_revision,
                    {
                        is_put.then(|| {
                            Rc::new(StoredObject::decode(etcd.encryption(), kv, self.encoding))
                        })
                    },
                );
            }
        }
        // Only progress notifications count. Other headers may be ahead of this watch.
        if !response.created && response.events.is_empty() {
            let known = response.header.map_or(0, |header| header.revision);
            self.revision.set(self.revision.get().max(known));
        }
        self.notify.notify_all();
    }

    fn apply_change(&self, key: String, revision: i64, after: Option<Rc<StoredObject>>) {
        let mut objects = self.objects.borrow_mut();
        let before = match &after {
            Some(after) => objects.insert(key.clone(), after.clone()),
            None => objects.remove(&key),
        };
        let mut changes = self.changes.borrow_mut();
        changes.push_back(Rc::new(Change { revision, key, before, after }));
        if let Some(Change { before, after, .. }) =
            changes.iter_mut().nth_back(DECODED_CHANGES).map(Rc::make_mut)
        {
            before.iter_mut().chain(after).for_each(|it| *it = Rc::new(it.undecoded()));
        }
        if changes.len() > CHANGES_MAX
            && let Some(oldest) = changes.pop_front()
        {
            self.oldest_revision.set(oldest.revision);
        }
        self.revision.set(self.revision.get().max(revision));
    }
}

/// The audit record of a write whose origin is unknown.
fn unattributed_write(kv: &KeyValue, is_put: bool, now_us: u64) -> WriteView {
    let write_kind = match (is_put, kv.version) {
        (false, _) => WriteKind::Delete,
        (true, 1) => WriteKind::Create,
        (true, _) => WriteKind::Update,
    };
    WriteView {
        revision: kv.mod_revision,
        key: String::from_utf8_lossy(&kv.key).into_owned(),
        kind: write_kind,
        bytes: kv.value.len() as u64,
        received_us: now_us,
        sent_us: now_us,
        written_us: now_us,
        ..WriteView::default()
    }
}
