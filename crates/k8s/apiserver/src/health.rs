//! `/healthz`, `/livez` and `/readyz`, and their individual checks (`pkg/server/healthz`).
//!
//! The check names are those of this release as kubeadm configures it. Only etcd, the initial
//! informer sync and the bootstrap writes are really checked. The other checks always pass.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use golang::quote::quote;
use proto::http::{Header, Response};

use crate::lists::ListScope;
use crate::request::Request;
use crate::responses::{ResourceName, text_response};
use crate::serve::Server;
use crate::storage::StoredObject;

/// The condition that a check tests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum CheckKind {
    /// Always passes.
    Ping,
    /// etcd answers within `--etcd-healthcheck-timeout`.
    Etcd,
    /// etcd answers within `--etcd-readycheck-timeout`.
    EtcdReadiness,
    /// The initial list of CRDs has completed.
    Definitions,
    /// Every object of the kinds that the server itself needs has been read once.
    Informers,
    /// The bootstrap objects have been written.
    Bootstrap,
}

const ALL: [&str; 3] = ["healthz", "livez", "readyz"];
const LIVENESS: [&str; 2] = ["healthz", "livez"];
const READINESS: [&str; 1] = ["readyz"];

/// The checks in output order, each with the endpoints that include it.
const CHECKS: &[(&str, &[&str], CheckKind)] = &[
    ("ping", &ALL, CheckKind::Ping),
    ("log", &ALL, CheckKind::Ping),
    ("loopback-serving-certificate", &LIVENESS, CheckKind::Ping),
    ("etcd", &ALL, CheckKind::Etcd),
    ("etcd-readiness", &READINESS, CheckKind::EtcdReadiness),
    ("informer-sync", &READINESS, CheckKind::Informers),
    ("poststarthook/start-apiserver-admission-initializer", &ALL, CheckKind::Ping),
    ("poststarthook/generic-apiserver-start-informers", &ALL, CheckKind::Ping),
    ("poststarthook/priority-and-fairness-config-consumer", &ALL, CheckKind::Ping),
    ("poststarthook/priority-and-fairness-filter", &ALL, CheckKind::Ping),
    ("poststarthook/storage-object-count-tracker-hook", &ALL, CheckKind::Ping),
    ("poststarthook/start-apiextensions-informers", &ALL, CheckKind::Ping),
    ("poststarthook/start-apiextensions-controllers", &ALL, CheckKind::Ping),
    ("poststarthook/crd-informer-synced", &ALL, CheckKind::Definitions),
    ("poststarthook/start-system-namespaces-controller", &ALL, CheckKind::Ping),
    ("poststarthook/peer-endpoint-reconciler-controller", &ALL, CheckKind::Ping),
    ("poststarthook/start-cluster-authentication-info-controller", &ALL, CheckKind::Ping),
    ("poststarthook/start-kube-apiserver-identity-lease-controller", &ALL, CheckKind::Ping),
    ("poststarthook/start-kube-apiserver-identity-lease-garbage-collector", &ALL, CheckKind::Ping),
    ("poststarthook/start-legacy-token-tracking-controller", &ALL, CheckKind::Ping),
    ("poststarthook/start-service-ip-repair-controllers", &ALL, CheckKind::Ping),
    ("poststarthook/rbac/bootstrap-roles", &ALL, CheckKind::Bootstrap),
    ("poststarthook/scheduling/bootstrap-system-priority-classes", &ALL, CheckKind::Bootstrap),
    ("poststarthook/priority-and-fairness-config-producer", &ALL, CheckKind::Bootstrap),
    ("poststarthook/bootstrap-controller", &ALL, CheckKind::Ping),
    ("poststarthook/start-kubernetes-service-cidr-controller", &ALL, CheckKind::Ping),
    ("poststarthook/aggregator-reload-proxy-client-cert", &ALL, CheckKind::Ping),
    ("poststarthook/start-kube-aggregator-informers", &ALL, CheckKind::Ping),
    ("poststarthook/apiservice-status-local-available-controller", &ALL, CheckKind::Ping),
    ("poststarthook/apiservice-status-remote-available-controller", &ALL, CheckKind::Ping),
    ("poststarthook/apiservice-registration-controller", &ALL, CheckKind::Ping),
    ("poststarthook/apiservice-discovery-controller", &ALL, CheckKind::Ping),
    ("poststarthook/kube-apiserver-autoregistration", &ALL, CheckKind::Ping),
    ("autoregister-completion", &ALL, CheckKind::Bootstrap),
    ("poststarthook/apiservice-openapi-controller", &ALL, CheckKind::Ping),
    ("poststarthook/apiservice-openapiv3-controller", &ALL, CheckKind::Ping),
    ("shutdown", &READINESS, CheckKind::Ping),
];

/// The core kinds that the server lists for its own admission and authorization.
const INFORMERS: [&str; 6] = ["Namespace", "Node", "Pod", "Secret", "Service", "ServiceAccount"];

/// Lists each of [`INFORMERS`] until that succeeds. One value that cannot be decrypted or decoded
/// fails a list, and so keeps a newly started server from becoming ready.
pub(crate) async fn sync_informers(server: Rc<Server>) {
    let unsynced = &server.health.unsynced;
    let mut pause_us = 1_000_000;
    while !unsynced.borrow().is_empty() {
        for resource in &server.registry.all() {
            let ResourceName { group, plural, kind } = &resource.name;
            if !group.is_empty() || !unsynced.borrow().contains(&kind.as_str()) {
                continue;
            }
            let scope = ListScope { server: &server, resource, namespace: None };
            let Ok((objects, _)) = scope.list_from_etcd(0).await else { continue };
            let damage = |it: &Rc<StoredObject>| {
                Some(scope.corrupt_object_error(it, it.object().as_ref().err()?))
            };
            let Some(status) = objects.iter().find_map(damage) else {
                unsynced.borrow_mut().retain(|other| other != kind);
                continue;
            };
            let text = format!(
                "cacher ({plural}): unexpected ListAndWatch error: failed to list *core.{kind}: {}; \
                 reinitializing...",
                status.message
            );
            server.etcd.settings.log.write_line('E', "cacher.go:500", &text).await;
        }
        server.kernel.sleep_us(pause_us).await;
        pause_us = (pause_us * 2).min(8_000_000);
    }
}

/// The state behind the checks.
pub(crate) struct Health {
    /// The bootstrap objects have been written.
    pub(crate) is_bootstrapped: Cell<bool>,
    /// The kinds of [`INFORMERS`] that have not been listed yet.
    pub(crate) unsynced: RefCell<Vec<&'static str>>,
    etcd: Probe,
    readiness: Probe,
}

/// An etcd probe, limited to two per timeout period. More frequent callers get the last result.
struct Probe {
    timeout_us: u64,
    next_us: Cell<u64>,
    last: RefCell<Result<(), String>>,
}

impl Probe {
    fn new(timeout_us: u64) -> Probe {
        Probe { timeout_us, next_us: Cell::new(0), last: RefCell::new(Ok(())) }
    }

    async fn check(&self, server: &Server) -> Result<(), String> {
        let now_us = server.kernel.now_us();
        if now_us < self.next_us.get() {
            return self.last.borrow().clone();
        }
        self.next_us.set(now_us + self.timeout_us / 2);
        let key = format!("{}/health", server.prefix);
        let found = server.etcd.probe(&key, self.timeout_us).await;
        let found = found.map_err(|why| format!("error getting data from etcd: {why}"));
        self.last.borrow_mut().clone_from(&found);
        found
    }
}

impl Health {
    /// Takes the etcd timeouts for the health and readiness checks.
    pub(crate) fn new(health_us: u64, ready_us: u64) -> Health {
        let etcd = Probe::new(health_us);
        let readiness = Probe::new(ready_us);
        Health {
            is_bootstrapped: Cell::new(false),
            unsynced: RefCell::new(INFORMERS.into()),
            etcd,
            readiness,
        }
    }

    /// etcd's current health.
    pub(crate) async fn check_etcd(&self, server: &Server) -> Result<(), String> {
        self.etcd.check(server).await
    }

    async fn check(&self, server: &Rc<Server>, looks: CheckKind) -> Result<(), String> {
        let is_so = |is_so: bool, why: &str| if is_so { Ok(()) } else { Err(why.to_string()) };
        match looks {
            CheckKind::Ping => Ok(()),
            CheckKind::Etcd => self.etcd.check(server).await,
            CheckKind::EtcdReadiness => self.readiness.check(server).await,
            CheckKind::Informers => {
                let left = self.unsynced.borrow();
                let types: Vec<String> = left.iter().map(|kind| format!("*v1.{kind}")).collect();
                let why =
                    format!("{} informers not started yet: [{}]", left.len(), types.join(" "));
                is_so(left.is_empty(), &why)
            }
            CheckKind::Definitions => {
                let all = server.registry.all();
                let own = all.iter().find(|resource| resource.is_crd());
                let is_there = own.is_some_and(|own| own.cache.revision() > 0);
                is_so(is_there, "informers not started yet")
            }
            CheckKind::Bootstrap => is_so(self.is_bootstrapped.get(), "not finished"),
        }
    }
}

/// An answer, if the path is one of these.
pub(crate) async fn handle(server: &Rc<Server>, request: &Request) -> Option<Response> {
    let path = request.path.strip_prefix('/')?;
    let (root, name) = path.split_once('/').map_or((path, None), |(root, name)| (root, Some(name)));
    if !ALL.contains(&root) {
        return None;
    }
    let own = CHECKS.iter().filter(|(_, paths, _)| paths.contains(&root));
    let Some(name) = name else { return Some(run_all_checks(server, request, root, own).await) };
    let Some((_, _, looks)) = own.clone().find(|(own, _, _)| *own == name) else {
        return Some(text_response(404, "404 page not found\n"));
    };
    Some(match server.health.check(server, *looks).await {
        Ok(()) => text_response(200, "ok"),
        Err(why) => text_response(500, &format!("internal server error: {why}\n")),
    })
}

async fn run_all_checks(
    server: &Rc<Server>,
    request: &Request,
    root: &str,
    checks: impl Iterator<Item = &(&'static str, &'static [&'static str], CheckKind)>,
) -> Response {
    let excluded: Vec<&str> = request.query_values("exclude").collect();
    let mut text = String::new();
    let mut has_failed = false;
    let mut known = Vec::new();
    for (name, _, looks) in checks {
        if excluded.contains(name) {
            known.push(*name);
            text.push_str(&format!("[+]{name} excluded: ok\n"));
            continue;
        }
        match server.health.check(server, *looks).await {
            Ok(()) => text.push_str(&format!("[+]{name} ok\n")),
            // This endpoint is public, so only the individual check reveals the reason.
            Err(_) => {
                has_failed = true;
                text.push_str(&format!("[-]{name} failed: reason withheld\n"));
            }
        }
    }
    let mut unknown: Vec<&str> =
        excluded.into_iter().filter(|name| !known.contains(name)).collect();
    unknown.sort_unstable();
    unknown.dedup();
    if !unknown.is_empty() {
        let names: Vec<String> = unknown.iter().map(|name| quote(name.as_bytes())).collect();
        let names = names.join(",");
        text.push_str(&format!(
            "warn: some health checks cannot be excluded: no matches for {names}\n"
        ));
    }
    let mut response = match (has_failed, request.query_values("verbose").next()) {
        (true, _) => text_response(500, &format!("{text}{root} check failed\n")),
        (false, None) => text_response(200, "ok"),
        (false, Some(_)) => text_response(200, &format!("{text}{root} check passed\n")),
    };
    response.headers.push(Header::new("X-Content-Type-Options", "nosniff"));
    response
}
