//! An informer cache for one kind (`client-go/tools/cache`): a list followed by a watch.
//!
//! The program's own writes enter the cache immediately, so a controller never repeats an action
//! because of a stale read.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use apimachinery::resources::{Resource, find_by_kind};
use apimachinery::{ResourceExt, Value};
use posix::{CallResult, Kernel, Notify};
use prost::Message;
use proto::http::Response;
use proto::tls::closed;

use crate::api::Api;

/// Between two attempts to reach the server.
const RETRY_US: u64 = 200_000;
/// A watch that ends sooner than this without any event counts as failed.
const SHORT_WATCH_US: u64 = 1_000_000;
/// With more objects than this, [`Store::throttle`] pauses for [`PACE_US`] for each further one.
const UNPACED_MAX: usize = 32;
const PACE_US: u64 = 4_000;

pub struct Store {
    pub resource: &'static Resource,
    /// `fieldSelector=…`, or empty for all objects.
    selector: String,
    /// By namespace and name.
    objects: RefCell<BTreeMap<(String, String), Rc<Value>>>,
    /// The UIDs of deleted objects, so that delayed events cannot bring them back, each with the
    /// list count at its deletion.
    tombstones: RefCell<BTreeMap<String, u64>>,
    lists: Cell<u64>,
    is_ready: Cell<bool>,
    changes: Cell<u64>,
    /// Rings whenever something has changed.
    notify: Rc<Notify>,
}

fn revision(object: &Value) -> u64 {
    object.meta_text("resourceVersion").parse().unwrap_or(0)
}

fn key(object: &Value) -> (String, String) {
    (object.namespace().into(), object.name().into())
}

impl Store {
    /// # Panics
    /// If the kind is unknown.
    pub fn new(api_version: &str, kind: &str, notify: &Rc<Notify>) -> Rc<Store> {
        Store::with_field_selector(api_version, kind, "", notify)
    }

    /// A store restricted by a field selector such as `spec.nodeName=node01`.
    ///
    /// # Panics
    /// If the kind is unknown.
    pub fn with_field_selector(
        api_version: &str,
        kind: &str,
        field: &str,
        notify: &Rc<Notify>,
    ) -> Rc<Store> {
        let selector = match field {
            "" => String::new(),
            field => format!("fieldSelector={}", field.replace('=', "%3D")),
        };
        Rc::new(Store {
            resource: find_by_kind(api_version, kind).expect("a built-in kind"),
            selector,
            objects: RefCell::default(),
            tombstones: RefCell::default(),
            lists: Cell::default(),
            is_ready: Cell::default(),
            changes: Cell::default(),
            notify: notify.clone(),
        })
    }

    /// A change counter. A controller that has reconciled everything can skip work until it grows.
    pub fn change_count(&self) -> u64 {
        self.changes.get()
    }

    fn notify_change(&self) {
        self.changes.set(self.changes.get() + 1);
        self.notify.notify_all();
    }

    pub fn is_ready(&self) -> bool {
        self.is_ready.get()
    }

    pub fn all(&self) -> Vec<Rc<Value>> {
        self.objects.borrow().values().cloned().collect()
    }

    /// Pauses a loop that reads every object, for longer the more there are. Changes then arrive in
    /// batches, so the work grows with the number of objects and not with its square.
    pub async fn throttle(&self, kernel: &dyn Kernel) {
        let surplus = self.objects.borrow().len().saturating_sub(UNPACED_MAX);
        if surplus > 0 {
            kernel.sleep_us(surplus as u64 * PACE_US).await;
        }
    }

    pub fn get(&self, namespace: &str, name: &str) -> Option<Rc<Value>> {
        self.objects.borrow().get(&(namespace.into(), name.into())).cloned()
    }

    /// The path of an object in the API.
    pub fn path(&self, object: &Value) -> String {
        self.resource.url_path(object.namespace(), object.name())
    }

    /// Caches an object, unless a newer version or its deletion is already known.
    pub fn cache_object(&self, mut object: Value) {
        // List items have no `kind` or `apiVersion`.
        if object["kind"].is_null() {
            object["apiVersion"] = self.resource.api_version().into();
            object["kind"] = self.resource.kind.as_str().into();
        }
        if self.tombstones.borrow().contains_key(object.uid()) {
            return;
        }
        let mut objects = self.objects.borrow_mut();
        let is_newer =
            objects.get(&key(&object)).is_none_or(|known| revision(known) < revision(&object));
        if is_newer {
            objects.insert(key(&object), Rc::new(object));
            drop(objects);
            self.notify_change();
        }
    }

    pub fn mark_deleted(&self, object: &Value) {
        self.tombstones.borrow_mut().insert(object.uid().into(), self.lists.get());
        let mut objects = self.objects.borrow_mut();
        if objects.get(&key(object)).is_some_and(|known| known.uid() == object.uid()) {
            objects.remove(&key(object));
            drop(objects);
            self.notify_change();
        }
    }

    pub async fn create(&self, api: &Api, object: &Value) -> bool {
        let path = self.resource.url_path(object.namespace(), "");
        let created = api.create(&path, object).await;
        created.is_ok_and(|object| {
            self.cache_object(object);
            true
        })
    }

    pub async fn replace(&self, api: &Api, object: &Value) -> bool {
        let updated = api.replace(&self.path(object), object).await;
        updated.is_ok_and(|object| {
            self.cache_object(object);
            true
        })
    }

    /// Writes the status if it differs from the cached one.
    pub async fn set_status(&self, api: &Api, object: &Value, status: Value) {
        if object["status"] == status {
            return;
        }
        let mut object = object.clone();
        object["status"] = status;
        if let Ok(object) = api.replace(&format!("{}/status", self.path(&object)), &object).await {
            self.cache_object(object);
        }
    }

    pub async fn delete(&self, api: &Api, object: &Value, options: &Value) {
        match api.delete(&self.path(object), options).await {
            // An object with a grace period or finalizer still exists.
            Ok(left) if left["kind"] == self.resource.kind.as_str() => self.cache_object(left),
            Ok(_) => self.mark_deleted(object),
            Err(status) if status.code == 404 => self.mark_deleted(object),
            Err(_) => {}
        }
    }

    /// Lists and watches for as long as it is polled (`Reflector`).
    ///
    /// After a lost connection it resumes from the last revision seen. If etcd was restored to an
    /// older revision meanwhile, the watch receives nothing until etcd catches up.
    pub async fn list_and_watch(self: Rc<Self>, api: Rc<Api>) {
        let path = self.resource.url_path("", "");
        let listed_at = match self.selector.as_str() {
            "" => path.clone(),
            selector => format!("{path}?{selector}"),
        };
        let mut seen = 0;
        loop {
            let number = self.lists.get() + 1;
            self.lists.set(number);
            if let Ok(mut list) = api.get(&listed_at).await {
                let listed = revision(&list);
                if listed < seen {
                    // etcd's revision went backwards, so the cached objects are invalid.
                    self.objects.borrow_mut().clear();
                }
                seen = listed;
                // Objects deleted before this list may exist again, for example after a restore.
                self.tombstones.borrow_mut().retain(|_, at| *at >= number);
                let items = match list.get_mut("items").map(Value::take) {
                    Some(Value::Array(items)) => items,
                    _ => Vec::new(),
                };
                let existing: BTreeSet<_> = items.iter().map(key).collect();
                // Only our own writes since the list outrank it. After a restore with a revision bump,
                // the listed objects are older than the cached ones.
                let is_kept =
                    |key: &_, known: &Value| existing.contains(key) && revision(known) > listed;
                self.objects.borrow_mut().retain(|key, known| is_kept(key, known));
                items.into_iter().for_each(|object| self.cache_object(object));
                self.is_ready.set(true);
                self.notify_change();
                while self.watch(&api, &path, &mut seen).await {
                    while api.connect().await.is_err() {
                        api.kernel.sleep_us(RETRY_US).await;
                    }
                }
            }
            api.kernel.sleep_us(RETRY_US).await;
        }
    }

    /// Watches from `seen` and advances it. Returns whether the watch can be resumed; if not, a
    /// relist is needed.
    async fn watch(&self, api: &Api, path: &str, seen: &mut u64) -> bool {
        let began_us = api.kernel.now_us();
        let mut query = format!("watch=1&allowWatchBookmarks=true&resourceVersion={seen}");
        if !self.selector.is_empty() {
            query = format!("{}&{query}", self.selector);
        }
        let stream = api.watch(&format!("{path}?{query}"));
        match stream.next().await {
            Ok(head) if Response::decode(head.clone()).is_ok_and(|head| head.status == 200) => {}
            Err(CallResult::Refused | CallResult::ConnectionLost) => return true,
            // The connection belonged to a server process that has exited.
            Err(CallResult::Reply(Err(status))) if status == closed() => {
                api.disconnect();
                return true;
            }
            _ => return false,
        }
        let mut rest = Vec::new();
        let mut has_heard = false;
        while let Ok(piece) = stream.next().await {
            rest.extend_from_slice(&piece);
            while let Some(end) = rest.iter().position(|byte| *byte == b'\n') {
                let line: Vec<u8> = rest.drain(..=end).collect();
                let mut event: Value = serde_json::from_slice(&line).unwrap_or_default();
                let object = event.get_mut("object").map(Value::take).unwrap_or_default();
                let revision = revision(&object);
                match event["type"].as_str() {
                    Some("ADDED" | "MODIFIED") => self.cache_object(object),
                    Some("DELETED") => self.mark_deleted(&object),
                    // Only advances the revision.
                    Some("BOOKMARK") => {}
                    _ => return false,
                }
                *seen = revision;
                has_heard = true;
            }
        }
        // Relist after a watch that ended immediately.
        has_heard || api.kernel.now_us() >= began_us + SHORT_WATCH_US
    }
}
