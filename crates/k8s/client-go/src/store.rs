//! What a program knows of the objects of a kind (`client-go/tools/cache`): a list, and a watch from there on.
//!
//! What it writes itself it knows at once, so that it never does the same twice.

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use apimachinery::Value;
use apimachinery::resources::{Resource, of_kind};
use posix::{Bell, CallResult};
use prost::Message;
use proto::http::Response;
use proto::tls::closed;

use crate::api::Api;

/// Between two attempts to reach the server.
const PAUSE_US: u64 = 200_000;
/// A watch that hears nothing and ends sooner has not worked.
const SHORT_US: u64 = 1_000_000;

pub struct Store {
    pub resource: &'static Resource,
    /// Of which objects it hears: `fieldSelector=…`, or nothing for all.
    selector: String,
    /// By namespace and name.
    objects: RefCell<BTreeMap<(String, String), Rc<Value>>>,
    /// Uids of what is known to be deleted, also while older news is on its way; with the number of the list before.
    gone: RefCell<BTreeMap<String, u64>>,
    lists: Cell<u64>,
    is_ready: Cell<bool>,
    changes: Cell<u64>,
    /// Rings whenever something has changed.
    bell: Rc<Bell>,
}

/// A text of an object's metadata.
pub fn meta<'v>(object: &'v Value, field: &str) -> &'v str {
    object["metadata"][field].as_str().unwrap_or_default()
}

fn revision(object: &Value) -> u64 {
    meta(object, "resourceVersion").parse().unwrap_or(0)
}

fn key(object: &Value) -> (String, String) {
    (meta(object, "namespace").into(), meta(object, "name").into())
}

impl Store {
    /// # Panics
    /// For a kind that there is not.
    pub fn new(api_version: &str, kind: &str, bell: &Rc<Bell>) -> Rc<Store> {
        Store::selected(api_version, kind, "", bell)
    }

    /// Knows only objects with that field, as `spec.nodeName=node01`.
    ///
    /// # Panics
    /// For a kind that there is not.
    pub fn selected(api_version: &str, kind: &str, field: &str, bell: &Rc<Bell>) -> Rc<Store> {
        let selector = match field {
            "" => String::new(),
            field => format!("fieldSelector={}", field.replace('=', "%3D")),
        };
        Rc::new(Store {
            resource: of_kind(api_version, kind).expect("a built-in kind"),
            selector,
            objects: RefCell::default(),
            gone: RefCell::default(),
            lists: Cell::default(),
            is_ready: Cell::default(),
            changes: Cell::default(),
            bell: bell.clone(),
        })
    }

    /// How often an object has changed. Whoever has seen to all of them at that number has nothing to do until it grows.
    pub fn changes(&self) -> u64 {
        self.changes.get()
    }

    fn tell_change(&self) {
        self.changes.set(self.changes.get() + 1);
        self.bell.ring();
    }

    pub fn is_ready(&self) -> bool {
        self.is_ready.get()
    }

    pub fn all(&self) -> Vec<Rc<Value>> {
        self.objects.borrow().values().cloned().collect()
    }

    pub fn get(&self, namespace: &str, name: &str) -> Option<Rc<Value>> {
        self.objects.borrow().get(&(namespace.into(), name.into())).cloned()
    }

    /// The path of an object in the API.
    pub fn path(&self, object: &Value) -> String {
        self.resource.path(meta(object, "namespace"), meta(object, "name"))
    }

    /// The newest of an object that is known.
    pub fn keep(&self, mut object: Value) {
        // A list says once what its items are.
        if object["kind"].is_null() {
            object["apiVersion"] = self.resource.api_version().into();
            object["kind"] = self.resource.kind.as_str().into();
        }
        if self.gone.borrow().contains_key(meta(&object, "uid")) {
            return;
        }
        let mut objects = self.objects.borrow_mut();
        let is_newer =
            objects.get(&key(&object)).is_none_or(|known| revision(known) < revision(&object));
        if is_newer {
            objects.insert(key(&object), Rc::new(object));
            drop(objects);
            self.tell_change();
        }
    }

    pub fn forget(&self, object: &Value) {
        self.gone.borrow_mut().insert(meta(object, "uid").into(), self.lists.get());
        let mut objects = self.objects.borrow_mut();
        if objects.get(&key(object)).is_some_and(|known| meta(known, "uid") == meta(object, "uid"))
        {
            objects.remove(&key(object));
            drop(objects);
            self.tell_change();
        }
    }

    pub async fn create(&self, api: &Api, object: &Value) -> bool {
        let path = self.resource.path(meta(object, "namespace"), "");
        let made = api.create(&path, object).await;
        made.is_ok_and(|object| {
            self.keep(object);
            true
        })
    }

    pub async fn replace(&self, api: &Api, object: &Value) -> bool {
        let made = api.replace(&self.path(object), object).await;
        made.is_ok_and(|object| {
            self.keep(object);
            true
        })
    }

    /// Writes the status, if it is another than the one that is known.
    pub async fn set_status(&self, api: &Api, object: &Value, status: Value) {
        if object["status"] == status {
            return;
        }
        let mut object = object.clone();
        object["status"] = status;
        if let Ok(object) = api.replace(&format!("{}/status", self.path(&object)), &object).await {
            self.keep(object);
        }
    }

    pub async fn delete(&self, api: &Api, object: &Value, options: &Value) {
        match api.delete(&self.path(object), options).await {
            // What has a time to end or a finalizer is still there.
            Ok(left) if left["kind"] == self.resource.kind.as_str() => self.keep(left),
            Ok(_) => self.forget(object),
            Err(status) if status.code == 404 => self.forget(object),
            Err(_) => {}
        }
    }

    /// Lists and watches for as long as it is polled (`Reflector`).
    ///
    /// Who loses the connection goes on from the last revision that was heard of. Where the server has a younger etcd
    /// by then, that one is still to come, and nothing is heard until it has.
    pub async fn follow(self: Rc<Self>, api: Rc<Api>) {
        let path = self.resource.path("", "");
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
                    // Etcd has gone back in time, and what was newer is no more.
                    self.objects.borrow_mut().clear();
                }
                seen = listed;
                // What was gone before and is there is back: from a snapshot, say.
                self.gone.borrow_mut().retain(|_, at| *at >= number);
                let items = match list.get_mut("items").map(Value::take) {
                    Some(Value::Array(items)) => items,
                    _ => Vec::new(),
                };
                let there: BTreeSet<_> = items.iter().map(key).collect();
                self.objects.borrow_mut().retain(|key, _| there.contains(key));
                items.into_iter().for_each(|object| self.keep(object));
                self.is_ready.set(true);
                self.tell_change();
                while self.watch(&api, &path, &mut seen).await {
                    while api.connect().await.is_err() {
                        api.kernel.sleep_us(PAUSE_US).await;
                    }
                }
            }
            api.kernel.sleep_us(PAUSE_US).await;
        }
    }

    /// Hears what happens after a revision, and moves it on. In the end it tells whether another watch may go on from
    /// there; if not, only a list helps.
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
            // That connection was with a server which is no more.
            Err(CallResult::Reply(Err(status))) if status == closed() => {
                api.forget();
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
                    Some("ADDED" | "MODIFIED") => self.keep(object),
                    Some("DELETED") => self.forget(&object),
                    // Only the revision is news.
                    Some("BOOKMARK") => {}
                    _ => return false,
                }
                *seen = revision;
                has_heard = true;
            }
        }
        // One that ends at once is no use to go on with.
        has_heard || api.kernel.now_us() >= began_us + SHORT_US
    }
}
