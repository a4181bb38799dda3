//! The objects that an API server creates at startup (`pkg/controlplane`, `bootstrappolicy`,
//! `flowcontrol/bootstrap`).
//!
//! Upstream's post-start hooks run concurrently, so their writes interleave; here several workers
//! share one queue. Existing objects are left unchanged, and failed writes are retried. Left out:
//! reconciling objects that were modified.

mod api_services;
mod master_leases;
mod roles;

use std::cell::RefCell;
use std::collections::VecDeque;
use std::rc::Rc;
use std::task::Poll;

use apimachinery::resources::find_by_kind;
use apimachinery::{ResourceExt, Value};
use golang::time::format_iso8601_ms;
use posix::{Kernel, LocalFuture};
use proto::http::{self, Header};
use serde_json::json;
use sha2::{Digest, Sha256};

pub(crate) use api_services::{register, unregister};
pub(crate) use master_leases::run as stay;

use crate::built_in;
use crate::meta;
use crate::objects::ObjectRef;
use crate::request::Request;
use crate::serve::Server;

const APISERVER_MANAGER: &str = "kube-apiserver";
const FLOW_MANAGER: &str = "api-priority-and-fairness-config-producer-v1";
const FLOW_STATUS_MANAGER: &str = "api-priority-and-fairness-config-consumer-v1";
const CIDR_STATUS_MANAGER: &str = "kubernetes-service-cidr-controller";
const NAMESPACES: [&str; 4] = ["kube-system", "kube-public", "default", "kube-node-lease"];
const NAMESPACES_INTERVAL_US: u64 = 60_000_000;
/// The number of concurrent writes.
const CONCURRENCY: usize = 24;
/// The cluster IP of the `kubernetes` service.
const ADDRESS: &str = "10.96.0.1";
/// The delay before a failed write is retried.
const RETRY_US: u64 = 1_000_000;

/// A field manager and the object it writes.
type BootstrapObject = (&'static str, Value);

/// A bootstrap ClusterRole by name.
pub(crate) fn find_cluster_role(name: &str) -> Option<Value> {
    roles::objects_of_kind("ClusterRole").into_iter().find(|role| role["metadata"]["name"] == name)
}

/// Creates the missing objects. `trusted` is the authentication data for extension API servers.
pub(crate) async fn ensure_objects(server: &Rc<Server>, port: u16, trusted: Value) {
    while built_in::rebuild_port_bitmap(server).await.is_err() {
        server.kernel.sleep_us(RETRY_US).await;
    }
    let range = json!({
        "apiVersion": "networking.k8s.io/v1",
        "kind": "ServiceCIDR",
        "metadata": { "name": "kubernetes" },
        "spec": { "cidrs": [built_in::RANGE] },
    });
    let namespaces = NAMESPACES.map(|name| (APISERVER_MANAGER, namespace_object(name)));
    let levels = roles::objects_of_kind("PriorityLevelConfiguration")
        .into_iter()
        .map(|it| (FLOW_MANAGER, it));
    let first = interleave([
        vec![(APISERVER_MANAGER, range)],
        levels.collect(),
        namespaces.into(),
        api_services::built_in_services(),
    ]);
    create_all(server, first).await;
    let flows =
        roles::objects_of_kind("FlowSchema").into_iter().map(|object| (FLOW_MANAGER, object));
    create_all(server, flows.collect()).await;
    let kinds = ["ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"];
    let rules = kinds
        .into_iter()
        .flat_map(roles::objects_of_kind)
        .map(|object| (APISERVER_MANAGER, object));
    let rest = priority_classes()
        .into_iter()
        .chain([token_tracking_config(server)])
        .chain(extension_auth_config(trusted))
        .chain(rules);
    create_all(server, rest.collect()).await;
    create_all(server, identity_objects(server, port)).await;
}

fn namespace_object(name: &str) -> Value {
    json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": name } })
}

/// Creates missing system namespaces every minute (`controller/systemnamespaces`).
pub(crate) async fn keep_system_namespaces(server: Rc<Server>) {
    loop {
        server.kernel.sleep_us(NAMESPACES_INTERVAL_US).await;
        let Some(resource) = server.registry.get("", "v1", "namespaces") else { return };
        for name in NAMESPACES {
            let place = ObjectRef {
                server: &server,
                resource: &resource,
                namespace: None,
                name,
                subresource: "",
            };
            let is_cached = resource.cache.get(&place.key()).is_some();
            if !is_cached && place.get().await.is_err_and(|status| status.code == 404) {
                create(&server, APISERVER_MANAGER, namespace_object(name)).await;
            }
        }
    }
}

/// Interleaves the lists.
fn interleave(lists: [Vec<BootstrapObject>; 4]) -> Vec<BootstrapObject> {
    let mut lists = lists.map(Vec::into_iter);
    let mut mixed = Vec::new();
    loop {
        let before = mixed.len();
        mixed.extend(lists.iter_mut().filter_map(Iterator::next));
        if mixed.len() == before {
            return mixed;
        }
    }
}

/// Creates objects concurrently and returns when all exist.
async fn create_all(server: &Rc<Server>, jobs: Vec<BootstrapObject>) {
    let queue = RefCell::new(VecDeque::from(jobs));
    let lane = || async {
        loop {
            let next = queue.borrow_mut().pop_front();
            let Some((manager, object)) = next else { return };
            create(server, manager, object).await;
        }
    };
    let mut lanes: Vec<LocalFuture<'_, ()>> = Vec::new();
    lanes.resize_with(CONCURRENCY, || Box::pin(lane()));
    std::future::poll_fn(|cx| {
        lanes.retain_mut(|lane| lane.as_mut().poll(cx).is_pending());
        if lanes.is_empty() { Poll::Ready(()) } else { Poll::Pending }
    })
    .await;
}

async fn create(server: &Rc<Server>, manager: &str, object: Value) {
    let kind = object["kind"].string();
    let meta = &object["metadata"];
    let Some(of) = find_by_kind(object["apiVersion"].text(), &kind) else { return };
    let Some(resource) = server.registry.get(&of.group, &of.version, &of.plural) else { return };
    let name = meta["name"].string();
    let namespace = meta["namespace"].as_str().map(String::from);
    let place = |subresource| ObjectRef {
        server,
        resource: &resource,
        namespace: namespace.as_deref(),
        name: &name,
        subresource,
    };
    let (by, conditions) = match kind.as_str() {
        "FlowSchema" => {
            let level = object["spec"]["priorityLevelConfiguration"]["name"].string();
            let message = format!(
                "This FlowSchema references the PriorityLevelConfiguration object named \"{level}\" and it exists"
            );
            (
                FLOW_STATUS_MANAGER,
                json!({ "type": "Dangling", "status": "False", "reason": "Found", "message": message }),
            )
        }
        "ServiceCIDR" => {
            let message = "Kubernetes default Service CIDR is ready";
            (
                CIDR_STATUS_MANAGER,
                json!({ "type": "Ready", "status": "True", "reason": "", "message": message }),
            )
        }
        _ => ("", Value::Null),
    };
    let api_version = object["apiVersion"].clone();
    let mut is_new = false;
    loop {
        match place("").create(&internal_request(manager, "", &Value::Null), object.clone()).await {
            Ok(_) => is_new = true,
            // The write may have succeeded despite the error.
            Err(status) if status.code >= 500 => {
                is_new = true;
                if place("").get().await.is_err() {
                    server.kernel.sleep_us(RETRY_US).await;
                    continue;
                }
            }
            // Another server has already created it.
            Err(_) => {}
        }
        break;
    }
    if !is_new || by.is_empty() {
        return;
    }
    let mut condition = conditions;
    condition["lastTransitionTime"] = meta::now(&server.kernel).into();
    let status = json!({
        "apiVersion": api_version,
        "kind": kind,
        "metadata": { "name": name },
        "status": { "conditions": [condition] },
    });
    let status = internal_request(by, "application/apply-patch+yaml", &status);
    while place("status").patch(&status).await.is_err_and(|why| why.code >= 500) {
        server.kernel.sleep_us(RETRY_US).await;
    }
}

/// An internal request with the given field manager.
fn internal_request(manager: &str, content: &str, body: &Value) -> Request {
    let headers =
        vec![Header::new("User-Agent", APISERVER_MANAGER), Header::new("Content-Type", content)];
    let target = format!("/?fieldManager={manager}&force=true");
    let body = if body.is_null() { String::new() } else { body.to_string() };
    Request::new(http::Request { target, headers, body: body.into(), ..http::Request::default() })
}

fn priority_classes() -> [BootstrapObject; 2] {
    [
        (
            "system-node-critical",
            2_000_001_000_i64,
            "Used for system critical pods that must not be moved from their current node.",
        ),
        (
            "system-cluster-critical",
            2_000_000_000,
            "Used for system critical pods that must run in the cluster, but can be moved to another node if necessary.",
        ),
    ]
    .map(|(name, value, description)| {
        let object = json!({
            "apiVersion": "scheduling.k8s.io/v1",
            "kind": "PriorityClass",
            "metadata": { "name": name },
            "value": value,
            "description": description,
        });
        (APISERVER_MANAGER, object)
    })
}

/// The ConfigMap that records when tracking of legacy service account tokens began.
fn token_tracking_config(server: &Server) -> BootstrapObject {
    let today = &format_iso8601_ms(server.kernel.wall_us())[..10];
    let object = json!({
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {
            "name": "kube-apiserver-legacy-service-account-token-tracking",
            "namespace": "kube-system",
        },
        "data": { "since": today },
    });
    (APISERVER_MANAGER, object)
}

/// The authentication settings for extension API servers (`controller/clusterauthenticationtrust`).
fn extension_auth_config(trusted: Value) -> Option<BootstrapObject> {
    let object = json!({
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": { "name": "extension-apiserver-authentication", "namespace": "kube-system" },
        "data": trusted,
    });
    let is_empty = object["data"].as_object().is_none_or(serde_json::Map::is_empty);
    (!is_empty).then_some((APISERVER_MANAGER, object))
}

/// This server's advertised address.
fn advertise_address(kernel: &Rc<dyn Kernel>) -> String {
    kernel.resolve(kernel.name()).unwrap_or_else(|| "127.0.0.1".into())
}

/// The `kubernetes` service, its endpoints, and this server's identity Lease.
fn identity_objects(server: &Server, port: u16) -> Vec<BootstrapObject> {
    let kernel = &server.kernel;
    let address = advertise_address(kernel);
    let behind = json!([{ "name": "https", "port": port, "protocol": "TCP" }]);
    let identity = identity(kernel.name());
    let service = json!({
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {
            "name": "kubernetes",
            "namespace": "default",
            "labels": { "component": "apiserver", "provider": "kubernetes" },
        },
        "spec": {
            "type": "ClusterIP",
            "clusterIP": ADDRESS,
            "ipFamilyPolicy": "SingleStack",
            "ports": [{ "name": "https", "port": 443, "protocol": "TCP", "targetPort": port }],
        },
    });
    let endpoints = json!({
        "apiVersion": "v1",
        "kind": "Endpoints",
        "metadata": {
            "name": "kubernetes",
            "namespace": "default",
            "labels": { "endpointslice.kubernetes.io/skip-mirror": "true" },
        },
        "subsets": [{ "addresses": [{ "ip": address }], "ports": behind }],
    });
    let slice = json!({
        "apiVersion": "discovery.k8s.io/v1",
        "kind": "EndpointSlice",
        "metadata": {
            "name": "kubernetes",
            "namespace": "default",
            "labels": { "kubernetes.io/service-name": "kubernetes" },
        },
        "addressType": "IPv4",
        "endpoints": [{ "addresses": [address], "conditions": { "ready": true } }],
        "ports": behind,
    });
    let lease = json!({
        "apiVersion": "coordination.k8s.io/v1",
        "kind": "Lease",
        "metadata": {
            "name": identity,
            "namespace": "kube-system",
            "labels": {
                "apiserver.kubernetes.io/identity": APISERVER_MANAGER,
                "kubernetes.io/hostname": kernel.name(),
            },
            "annotations": { "kubernetes.io/peer-advertise-address": format!("{address}:{port}") },
        },
        "spec": {
            "holderIdentity": format!("{identity}_{}", meta::new_uid(kernel)),
            "leaseDurationSeconds": 3600,
            "renewTime": format!("{}000Z", &format_iso8601_ms(kernel.wall_us())[..23]),
        },
    });
    [lease, service, endpoints, slice].map(|object| (APISERVER_MANAGER, object)).into()
}

/// The API server's identity: a hash of its host name.
fn identity(host: &str) -> String {
    const LETTERS: &[u8; 32] = b"abcdefghijklmnopqrstuvwxyz234567";
    let mut text = Vec::new();
    for part in [host, APISERVER_MANAGER] {
        text.extend(u16::try_from(part.len()).unwrap_or(u16::MAX).to_be_bytes());
        text.extend(part.as_bytes());
    }
    let hash = Sha256::digest(text);
    let bit = |at: usize| hash.get(at / 8).map_or(0, |byte| byte >> (7 - at % 8) & 1);
    let letter = |at: usize| {
        let bits = (0..5).map(|step| if at * 5 + step < 128 { bit(at * 5 + step) } else { 0 });
        let letter = bits.fold(0, |letter, bit| letter << 1 | bit);
        char::from(LETTERS[usize::from(letter)])
    };
    format!("apiserver-{}", (0..26).map(letter).collect::<String>())
}

#[cfg(test)]
mod tests;
