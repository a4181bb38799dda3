//! Reports the state of a machine's API server to the page and to goal checks, without any effect on
//! the server.

use std::cell::{Cell, RefCell};
use std::rc::{Rc, Weak};

use apimachinery::{ResourceExt, Value, yaml};
use posix::{ByteString, Kernel};
use world_view::kubernetes::control_plane::{ApiServerReport, Connection};
use world_view::kubernetes::storage::{CachedObject, StorageReport};

use crate::audit::Audit;
use crate::cache::Cache;
use crate::encryption::Encryption;
use crate::inspect::decode_value;
use crate::serve::Server;

/// The machine's newest API server.
#[derive(Default)]
struct CurrentServer(RefCell<Weak<Server>>);

pub(crate) fn register(server: &Rc<Server>) {
    server.kernel.extensions().get_or_default::<CurrentServer>().0.replace(Rc::downgrade(server));
}

/// Called when the server's process exits.
pub(crate) fn unregister(server: &Rc<Server>) {
    let newest = server.kernel.extensions().get_or_default::<CurrentServer>();
    if newest.0.borrow().as_ptr() == Rc::as_ptr(server) {
        newest.0.take();
    }
}

/// Detects that etcd's revision has gone backwards, as it does after a restore or on an empty data
/// directory.
#[derive(Default)]
pub(crate) struct RevisionHistory {
    latest: Cell<i64>,
    /// When the revision went backwards, and the revision before that.
    rollback: Cell<Option<(u64, i64)>>,
    /// The client's connection count at the latest response.
    connections: Cell<usize>,
}

impl RevisionHistory {
    pub(crate) fn latest(&self) -> i64 {
        self.latest.get()
    }

    /// Records the revision of a linearizable read, which was sent when [`Self::latest`] was
    /// `known`.
    pub(crate) fn record(&self, known: i64, revision: i64, connections: usize, now_us: u64) {
        let has_reconnected = self.connections.replace(connections) != connections;
        let rollback = self.rollback.get();
        if revision < known {
            self.rollback.set(Some((now_us, rollback.map_or(known, |(_, from)| from.max(known)))));
            self.latest.set(revision);
            return;
        }
        // A jump back to the old revision means that etcd runs on its old data again. Reaching it
        // write by write does not repair the caches.
        if has_reconnected && rollback.is_some_and(|(_, from)| known < from && revision >= from) {
            self.rollback.set(None);
        }
        self.latest.set(self.latest.get().max(revision));
    }

    fn has_rolled_back_since(&self, time_us: u64) -> bool {
        self.rollback.get().is_some_and(|(at_us, _)| time_us < at_us)
    }
}

/// The state of the API server on this machine and of its connection to etcd, if one is serving.
pub fn report(kernel: &dyn Kernel) -> Option<(ApiServerReport, Connection)> {
    let server = kernel.extensions().get::<CurrentServer>()?.0.borrow().upgrade()?;
    let cache = |plural| {
        let resource = server.registry.get("", "v1", plural)?;
        (resource.cache.revision() > 0).then(|| resource.cache.clone())
    };
    let nodes = cache("nodes");
    let pods = cache("pods");
    let is_stale =
        |cache: &Rc<Cache>| server.etcd.revisions.has_rolled_back_since(cache.listed_us());
    let is_unscheduled = |pod: &Value| pod["spec"]["nodeName"].text().is_empty().then_some(());
    let report = ApiServerReport {
        is_cache_stale: server.etcd.settings.has_cache && nodes.iter().chain(&pods).any(is_stale),
        nodes: nodes.map(|cache| {
            filter_map_cached(&cache, |node| Some((node.name().into(), is_ready(node))))
        }),
        unscheduled_pods: pods
            .map_or(0, |cache| filter_map_cached(&cache, is_unscheduled).len() as u32),
    };
    Some((report, server.etcd.client_for_key(b"").connection_state()))
}

/// The keys that this machine's API servers have been asked for, have written, and have in their caches.
pub fn storage_report(kernel: &dyn Kernel) -> StorageReport {
    let audit = kernel.extensions().get::<Audit>().unwrap_or_default();
    let mut report = StorageReport {
        lookups: audit.lookups.borrow().clone().into(),
        events: audit.key_events.borrow().clone().into(),
        ..StorageReport::default()
    };
    let Some(ServerView(server)) = ServerView::for_machine(kernel) else { return report };
    for resource in server.registry.all().into_iter().filter(|it| it.cache.revision() > 0) {
        report.caches.push(format!("{}{}/", server.prefix, resource.dir));
        report.cached.extend(resource.cache.objects().iter().map(|stored| {
            let has_readiness = ["/pods", "/minions"].contains(&&*resource.dir);
            let object = has_readiness.then(|| stored.object().as_ref().ok()).flatten();
            let unready = object.filter(|it| !is_ready(it) && it["status"]["phase"] != "Succeeded");
            let unready_on = unready.map(|it| match &*resource.dir {
                "/pods" => it["spec"]["nodeName"].text().into(),
                _ => it.name().into(),
            });
            CachedObject { key: stored.key.clone(), unready_on }
        }));
    }
    report
}

/// A machine's API server as goal checks see it.
pub struct ServerView(Rc<Server>);

impl ServerView {
    pub fn for_machine(kernel: &dyn Kernel) -> Option<ServerView> {
        kernel.extensions().get::<CurrentServer>()?.0.borrow().upgrade().map(ServerView)
    }

    /// Whether it has started, and etcd has answered it since a virtual time and still does.
    pub fn is_ready(&self, since_us: u64) -> bool {
        let client = self.0.etcd.client_for_key(b"");
        self.0.health.is_bootstrapped.get()
            && client.answered_us.get() >= since_us
            && !client.connection_state().is_broken
    }

    /// The path of `--encryption-provider-config` in its container.
    pub fn encryption_path(&self) -> Option<ByteString> {
        self.0.encryption_path.borrow().clone()
    }

    /// The prefix and the key with which it writes Secrets, if a restart would not change them.
    pub fn secrets_key(&self) -> Option<(String, Vec<u8>)> {
        let key = format!("{}/secrets/", self.0.prefix);
        let after_restart = self.encryption_after_restart()?.write_key(&key)?;
        self.0.etcd.encryption().write_key(&key).filter(|now| *now == after_restart)
    }

    /// The YAML of a stored value, if it can read the value both now and after a restart.
    pub fn read_object(&self, key: &str, stored: &[u8]) -> Option<String> {
        let stored = bytes::Bytes::copy_from_slice(stored);
        let now = self.0.etcd.encryption().decrypt(key, &stored).ok()?.value;
        let after_restart = self.encryption_after_restart()?.decrypt(key, &stored).ok()?.value;
        Some(decode_value(&now).yaml).filter(|yaml| now == after_restart && !yaml.is_empty())
    }

    /// `None` if the file would keep it from starting.
    fn encryption_after_restart(&self) -> Option<Encryption> {
        let Some(path) = self.encryption_path() else { return Some(Encryption::default()) };
        let bytes = self.0.kernel.files().read(&path).ok()?;
        Encryption::new(&self.0.prefix, &path.text(), &yaml::decode_lossy(&bytes)).ok()
    }
}

fn filter_map_cached<T>(cache: &Cache, pick: impl Fn(&Value) -> Option<T>) -> Vec<T> {
    cache.objects().iter().filter_map(|stored| pick(stored.object().as_ref().ok()?)).collect()
}

fn is_ready(node: &Value) -> bool {
    let conditions = node["status"]["conditions"].items();
    conditions.iter().any(|it| it["type"] == "Ready" && it["status"] == "True")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Records reads as (revision, connection count), one per microsecond.
    fn history(reads: &[(i64, usize)]) -> RevisionHistory {
        let history = RevisionHistory::default();
        for (now_us, (revision, connections)) in (1..).zip(reads) {
            history.record(history.latest(), *revision, *connections, now_us);
        }
        history
    }

    #[test]
    fn a_cache_is_stale_until_it_relists_or_the_old_data_returns() {
        assert!(!history(&[(500, 0), (501, 1)]).has_rolled_back_since(0));
        let caught_up = history(&[(500, 0), (400, 1), (499, 1), (501, 1)]);
        assert!(caught_up.has_rolled_back_since(1));
        assert!(!caught_up.has_rolled_back_since(3));
        assert!(!history(&[(500, 0), (2, 1), (502, 2)]).has_rolled_back_since(1));
    }
}
