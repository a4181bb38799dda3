//! The lease endpoint reconciler (`pkg/controlplane/reconcilers/lease.go`). Each API server keeps a
//! key under `masterleases` alive, and the servers with such a key are the endpoints of the
//! `kubernetes` service. `peerserverleases` does the same for proxying between servers.
//!
//! Left out: deleting the key on graceful shutdown. It expires, as if the server had been killed.

use std::collections::BTreeSet;

use apimachinery::status::Status;
use apimachinery::{ResourceExt, Value};
use bytes::Bytes;
use proto::etcdserverpb::RangeRequest;
use serde_json::json;

use super::{OWN, address, create, identity, itself, request};
use crate::answer::{Outcome, internal};
use crate::etcd::{Failure, prefix_end};
use crate::objects::ObjectRef;
use crate::serve::Server;
use crate::storage::{self, Form, Stored};

/// How long a server's key outlives its last renewal.
const TTL_S: i64 = 15;
const INTERVAL_US: u64 = 10_000_000;

/// Keeps this server registered for as long as it is polled.
pub(crate) async fn run(server: &std::rc::Rc<Server>, port: u16) {
    loop {
        // A failure is retried in the next round.
        let _ = reconcile(server, port).await;
        server.kernel.sleep_us(INTERVAL_US).await;
        let _ = reconcile_identity(server, port).await;
    }
}

/// Recreates the `kubernetes` service and the identity Lease if they were deleted, and renews the
/// Lease (`controller/kubernetesservice`, `controlplane/controller/leaderelection`).
async fn reconcile_identity(server: &std::rc::Rc<Server>, port: u16) -> Outcome<()> {
    for (manager, object) in itself(server, port) {
        let (group, plural) = match object["kind"].as_str() {
            Some("Lease") => ("coordination.k8s.io", "leases"),
            Some("Service") => ("", "services"),
            _ => continue,
        };
        let meta = |field: &str| object.meta_text(field);
        let Some(resource) = server.registry.get(group, "v1", plural) else { continue };
        let place = ObjectRef {
            server,
            resource: &resource,
            namespace: Some(meta("namespace")),
            name: meta("name"),
            subresource: "",
        };
        match place.get().await {
            Ok(_) if plural == "leases" => {
                let patch = json!({ "spec": { "renewTime": object["spec"]["renewTime"] } });
                place.patch(&request(OWN, "application/merge-patch+json", &patch)).await?;
            }
            Ok(_) => {}
            Err(status) if status.code == 404 => create(server, manager, object.clone()).await,
            Err(status) => return Err(status),
        }
    }
    Ok(())
}

async fn reconcile(server: &std::rc::Rc<Server>, port: u16) -> Outcome<()> {
    let own = address(&server.kernel);
    let subset = json!({ "addresses": [{ "ip": own }] });
    renew(server, "masterleases", &own, json!({}), subset.clone()).await?;
    let all = addresses(server).await.map_err(|error| error.told())?;
    for (manager, object) in itself(server, port) {
        let group = if object["kind"] == "EndpointSlice" { "discovery.k8s.io" } else { "" };
        let (plural, changed) = match object["kind"].as_str() {
            Some("Endpoints") => ("endpoints", "subsets"),
            Some("EndpointSlice") => ("endpointslices", "endpoints"),
            _ => continue,
        };
        let Some(resource) = server.registry.get(group, "v1", plural) else { continue };
        let place = ObjectRef {
            server,
            resource: &resource,
            namespace: Some("default"),
            name: "kubernetes",
            subresource: "",
        };
        let there = match place.get().await {
            Ok(there) => there,
            Err(status) if status.code == 404 => {
                create(server, manager, object.clone()).await;
                place.get().await?
            }
            Err(status) => return Err(status),
        };
        let wanted = match changed {
            "subsets" => {
                // Keep the ports that the first server wrote.
                let ports = match &there["subsets"][0]["ports"] {
                    Value::Null => &object["subsets"][0]["ports"],
                    ports => ports,
                };
                let addresses: Vec<Value> = all.iter().map(|ip| json!({ "ip": ip })).collect();
                json!([{ "addresses": addresses, "ports": ports }])
            }
            _ => all
                .iter()
                .map(|ip| json!({ "addresses": [ip], "conditions": { "ready": true } }))
                .collect(),
        };
        if there[changed] != wanted {
            let patch = json!({ changed: wanted });
            place.patch(&request(OWN, "application/merge-patch+json", &patch)).await?;
        }
    }
    // Since 1.36, peers use this address to proxy requests that they cannot serve.
    let identity = identity(server.kernel.name());
    let mut subset = subset;
    subset["ports"] = json!([{ "name": "https", "port": port, "protocol": "TCP" }]);
    renew(server, "peerserverleases", &identity, json!({ "apiserverIdentity": identity }), subset)
        .await?;
    Ok(())
}

/// Rewrites one of this server's keys with a new lease.
async fn renew(
    server: &Server,
    dir: &str,
    name: &str,
    labels: Value,
    subset: Value,
) -> Result<(), Status> {
    let etcd = &server.etcd;
    let key = format!("{}/{dir}/{name}", server.prefix);
    let told = |error: Failure| error.told();
    let there = storage::get(etcd, &key, Form::BuiltIn).await.map_err(told)?;
    let generation = there.as_ref().and_then(|it| it.object.as_ref().ok());
    let generation = generation.and_then(|it| it["metadata"]["generation"].as_i64()).unwrap_or(0);
    let object = json!({
        "apiVersion": "v1",
        "kind": "Endpoints",
        // Without a change nothing would be written.
        "metadata": { "generation": generation + 1, "labels": labels },
        "subsets": [subset],
    });
    let bytes = storage::bytes_of(etcd, &object).map_err(internal)?;
    let lease = etcd.lease(&key, TTL_S).await.map_err(told)?;
    let revision = there.map_or(0, |there| there.revision);
    storage::put(etcd, &key, bytes, revision, lease).await.map(drop).map_err(told)
}

/// The addresses of the servers that have a key.
async fn addresses(server: &Server) -> Result<BTreeSet<String>, Failure> {
    let prefix = format!("{}/masterleases/", server.prefix);
    let range_end = prefix_end(&prefix);
    let all = RangeRequest { key: Bytes::from(prefix), range_end, ..RangeRequest::default() };
    let answer = server.etcd.range(&all).await?;
    let address = |kv| {
        let object = Stored::of(server.etcd.encryption(), kv, Form::BuiltIn).object.ok()?;
        object["subsets"][0]["addresses"][0]["ip"].as_str().map(String::from)
    };
    Ok(answer.kvs.iter().filter_map(address).collect())
}
