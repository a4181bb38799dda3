//! Serves watches (`storage/cacher/cache_watcher.go`).

use std::convert::Infallible;
use std::rc::Rc;

use apimachinery::Value;
use apimachinery::json::marshal;
use bytes::Bytes;
use posix::IncomingCall;
use proto::mvccpb::KeyValue;
use proto::mvccpb::event::EventType;
use serde_json::json;

use crate::cache::Change;
use crate::etcd::{Watch, WatchError, with_deadline};
use crate::lists::{ListScope, Selectors, check_options, wants_table};
use crate::request::Request;
use crate::responses::{Outcome, expired_error, internal_error, serialise_status};
use crate::storage::{StoredObject, with_revision};
use crate::table::object_table;

const WATCH_TOO_OLD: &str = "The resourceVersion for the provided watch is too old.";
/// The longest watch.
const WATCH_US: u64 = 86_400_000_000;
/// The interval between bookmarks, which report the current revision on an idle watch.
const BOOKMARK_US: u64 = 60_000_000;

impl ListScope<'_> {
    /// Streams events until the client disconnects or the watch times out.
    pub(crate) async fn watch(&self, request: &Request, caller: &dyn IncomingCall) -> Outcome<()> {
        let selectors = Selectors::from_request(request, self.resource)?;
        check_options(request, true)?;
        let revision = Self::requested_revision(request)?;
        let seconds = request.query_number("timeoutSeconds")?.filter(|seconds| *seconds > 0);
        let begins_at = revision.filter(|revision| *revision > 0);
        let begins_at = match request.query("sendInitialEvents") {
            None => begins_at,
            Some(_) => self.streaming_start(request, revision).await?,
        };
        caller.send(crate::serve::stream_head(200));
        let kernel = &self.server.kernel;
        let lasts_us = seconds.unwrap_or(1_800).saturating_mul(1_000_000);
        let until_us = kernel.now_us() + lasts_us.min(WATCH_US);
        if self.has_cache() {
            with_deadline(
                kernel,
                until_us,
                self.stream_from_cache(request, caller, &selectors, begins_at),
            )
            .await
        } else {
            let sent = self.stream_from_etcd(request, caller, &selectors, begins_at);
            with_deadline(kernel, until_us, sent).await.map(|Err(why)| {
                caller.send(encode_event("ERROR", &serialise_status(&why)));
            })
        };
        Ok(())
    }

    /// Where a watch with `sendInitialEvents` starts: after a revision, or with the current objects.
    async fn streaming_start(
        &self,
        request: &Request,
        min_revision: Option<i64>,
    ) -> Outcome<Option<i64>> {
        let is_listing = request.is_query_set("sendInitialEvents");
        if !is_listing && min_revision.is_some_and(|min_revision| min_revision > 0) {
            return Ok(min_revision);
        }
        let now = match min_revision {
            Some(min_revision) if self.has_cache() => {
                self.wait_for_revision(request, min_revision).await?;
                self.resource.cache.revision()
            }
            _ => self
                .server
                .etcd
                .revision(&(self.prefix() + "/"))
                .await
                .map_err(|error| error.to_status())?,
        };
        if is_listing && self.has_cache() && self.server.etcd.supports_progress() {
            self.wait_for_revision(request, now).await?;
        }
        Ok((!is_listing).then_some(now))
    }

    async fn stream_from_cache(
        &self,
        request: &Request,
        caller: &dyn IncomingCall,
        selectors: &Selectors,
        begins_at: Option<i64>,
    ) {
        let cache = &self.resource.cache;
        let prefix = self.prefix() + "/";
        cache.wait_until_ready().await;
        let mut seen = match begins_at {
            Some(revision) => revision,
            None => {
                self.send_initial_events(
                    request,
                    caller,
                    selectors,
                    &cache.objects(),
                    cache.revision(),
                );
                cache.revision()
            }
        };
        let kernel = &self.server.kernel;
        let pause_us =
            if request.is_query_set("allowWatchBookmarks") { BOOKMARK_US } else { WATCH_US };
        let mut bookmark_us = kernel.now_us() + pause_us;
        loop {
            if seen < cache.oldest_revision() {
                let message =
                    format!("too old resource version: {seen} ({})", cache.oldest_revision());
                caller.send(encode_event("ERROR", &serialise_status(&expired_error(message))));
                return;
            }
            for change in cache.changes_after(seen) {
                seen = change.revision;
                if change.key.starts_with(&prefix)
                    && let Some((kind, stored)) = event_for_change(&change, selectors)
                {
                    self.send_event(request, caller, kind, stored, seen);
                }
            }
            if with_deadline(kernel, bookmark_us, cache.wait_for_change()).await.is_some() {
                continue;
            }
            bookmark_us = kernel.now_us() + pause_us;
            if seen < cache.revision() {
                seen = cache.revision();
                self.send_bookmark(caller, json!({}), seen);
            }
        }
    }

    /// Streams events without the cache, from a dedicated etcd watch.
    async fn stream_from_etcd(
        &self,
        request: &Request,
        caller: &dyn IncomingCall,
        selectors: &Selectors,
        begins_at: Option<i64>,
    ) -> Outcome<Infallible> {
        let etcd = &self.server.etcd;
        let after = match begins_at {
            Some(revision) => revision,
            None => {
                let (existing, now) =
                    self.list_from_etcd(0).await.map_err(|error| error.to_status())?;
                self.send_initial_events(request, caller, selectors, &existing, now);
                now
            }
        };
        let watch = Watch::new(self.prefix() + "/", after);
        let stored = |kv: &KeyValue| {
            Rc::new(StoredObject::decode(etcd.encryption(), kv, self.resource.encoding))
        };
        loop {
            let response = watch.next(etcd).await.map_err(|over| match over {
                WatchError::Compacted => expired_error(WATCH_TOO_OLD),
                WatchError::Failed(why) => internal_error(why),
            })?;
            for event in &response.events {
                let Some(kv) = &event.kv else { continue };
                let change = Change {
                    revision: kv.mod_revision,
                    key: String::from_utf8_lossy(&kv.key).into_owned(),
                    before: event.prev_kv.as_ref().map(stored),
                    after: (event.r#type() == EventType::Put).then(|| stored(kv)),
                };
                if let Some((kind, stored)) = event_for_change(&change, selectors) {
                    self.send_event(request, caller, kind, stored, change.revision);
                }
            }
        }
    }

    fn send_bookmark(&self, caller: &dyn IncomingCall, metadata: Value, revision: i64) {
        let mark = json!({ "kind": self.resource.name.kind, "metadata": metadata });
        caller.send(encode_event(
            "BOOKMARK",
            &marshal(&self.to_served_version(with_revision(mark, revision))),
        ));
    }

    /// Sends the objects at a revision as initial `ADDED` events.
    fn send_initial_events(
        &self,
        request: &Request,
        caller: &dyn IncomingCall,
        selectors: &Selectors,
        existing: &[Rc<StoredObject>],
        revision: i64,
    ) {
        let prefix = self.prefix() + "/";
        for stored in existing.iter().filter(|it| it.key.starts_with(&prefix)) {
            if let Ok(object) = stored.object()
                && selectors.match_object(object)
            {
                self.send_event(request, caller, "ADDED", stored, stored.revision);
            }
        }
        if request.is_query_set("sendInitialEvents") && request.is_query_set("allowWatchBookmarks")
        {
            let end = json!({ "annotations": { "k8s.io/initial-events-end": "true" } });
            self.send_bookmark(caller, end, revision);
        }
    }

    /// Sends an event that happened at that revision.
    fn send_event(
        &self,
        request: &Request,
        caller: &dyn IncomingCall,
        kind: &str,
        stored: &StoredObject,
        revision: i64,
    ) {
        let Ok(object) = stored.object() else { return };
        let include = wants_table(request);
        let is_as_kept =
            revision == stored.revision && object["apiVersion"] == self.resource.api_version();
        if include.is_none() && is_as_kept {
            caller.send(encode_event(kind, stored.json_text()));
            return;
        }
        let object = self.to_served_version(with_revision(object.clone(), revision));
        let object = match include {
            Some(include) => {
                let meta = json!({ "resourceVersion": object["metadata"]["resourceVersion"] });
                object_table(self.resource, &[object], meta, include, &self.server.kernel)
            }
            None => object,
        };
        caller.send(encode_event(kind, &marshal(&object)));
    }
}

fn encode_event(kind: &str, object: &str) -> Bytes {
    format!("{{\"type\":\"{kind}\",\"object\":{object}}}\n").into()
}

/// The event that a change produces for a watcher with these selectors.
fn event_for_change<'c>(
    change: &'c Change,
    selectors: &Selectors,
) -> Option<(&'static str, &'c StoredObject)> {
    let selected = |stored: &'c Option<Rc<StoredObject>>| {
        let is_selected = |it: &&StoredObject| {
            it.object().as_ref().is_ok_and(|object| selectors.match_object(object))
        };
        stored.as_deref().filter(is_selected)
    };
    match (selected(&change.before), selected(&change.after)) {
        (None, None) => None,
        (None, Some(after)) => Some(("ADDED", after)),
        (Some(_), Some(after)) => Some(("MODIFIED", after)),
        (Some(before), None) => Some(("DELETED", before)),
    }
}
