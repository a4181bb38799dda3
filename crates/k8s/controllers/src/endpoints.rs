//! The Endpoints controller (`pkg/controller/endpoint`). See [`crate::endpointslices`] for the
//! newer API.

use std::cell::RefCell;
use std::collections::BTreeSet;
use std::rc::Rc;

use apimachinery::selector::Selector;
use apimachinery::{ResourceExt, Value};
use client_go::Api;
use serde_json::json;

use crate::endpointslices;
use crate::manager::Stores;
use crate::replicasets::{is_active, is_ready};

const NAME: &str = "endpoint-controller";
/// Marks an Endpoints object that is a leader election lock and has no service.
const LOCK: &str = "control-plane.alpha.kubernetes.io/leader";

/// The services seen, by namespace and name, so that their Endpoints are deleted with them.
/// Initially taken from all Endpoints, since a service may have been deleted while there was no
/// leader.
#[derive(Default)]
pub(crate) struct KnownServices(RefCell<Option<BTreeSet<(String, String)>>>);

pub(crate) async fn reconcile(api: &Api, stores: &Stores) {
    let own = api.for_component(NAME);
    for service in stores.services.all().into_iter().filter(|it| has_selector(it)) {
        stores
            .state
            .retries
            .run_with_backoff(&own, NAME, &service, sync_service(&own, stores, &service))
            .await;
    }
    delete_orphaned(&own, stores).await;
    endpointslices::reconcile(api, stores).await;
}

/// The endpoints of a service without a selector are managed externally.
pub(crate) fn has_selector(service: &Value) -> bool {
    service["spec"]["selector"].as_object().is_some_and(|selector| !selector.is_empty())
}

async fn sync_service(api: &Api, stores: &Stores, service: &Value) {
    let name = service.name();
    let namespace = service.namespace();
    let mut wanted = json!({
        "apiVersion": "v1",
        "kind": "Endpoints",
        "metadata": {
            "name": name,
            "namespace": namespace,
            "labels": { "endpoints.kubernetes.io/managed-by": "endpoint-controller" },
        },
    });
    let address = |pod: &Rc<Value>| {
        json!({
            "ip": pod["status"]["podIP"], "nodeName": pod["spec"]["nodeName"], "targetRef": target_ref(pod),
        })
    };
    let has_ports = service["spec"]["ports"].as_array().is_some_and(|ports| !ports.is_empty());
    let mut subsets = Vec::new();
    for Subset { mut ports, pods } in ready_subsets(stores, service) {
        if ports.is_empty() && has_ports {
            continue;
        }
        // Endpoints omit an empty port name.
        for port in ports.iter_mut().filter_map(Value::as_object_mut) {
            port.retain(|_, value| value != "");
        }
        let addresses: Vec<Value> = pods.iter().map(address).collect();
        subsets.push(json!({ "addresses": addresses, "ports": ports }));
    }
    if !subsets.is_empty() {
        wanted["subsets"] = subsets.into();
    }
    match stores.endpoints.get(namespace, name) {
        None => drop(stores.endpoints.create(api, &wanted).await),
        Some(existing) if existing["subsets"] != wanted["subsets"] => {
            let mut next = (*existing).clone();
            next["subsets"] = wanted["subsets"].clone();
            stores.endpoints.replace(api, &next).await;
        }
        Some(_) => {}
    }
}

/// Deletes the Endpoints of deleted services.
async fn delete_orphaned(api: &Api, stores: &Stores) {
    let names = |all: Vec<Rc<Value>>| -> BTreeSet<(String, String)> {
        let name = |it: &Rc<Value>| (it.namespace().into(), it.name().into());
        all.iter().map(name).collect()
    };
    let existing = names(stores.services.all());
    let served = &stores.state.known_services.0;
    let known = served.take().unwrap_or_else(|| {
        let all = stores.endpoints.all().into_iter();
        names(all.filter(|it| it["metadata"]["annotations"][LOCK].is_null()).collect())
    });
    let mut left = existing.clone();
    for (namespace, name) in known.difference(&existing) {
        let Some(endpoints) = stores.endpoints.get(namespace, name) else { continue };
        let work = async {
            // The service cache may be stale, so ask the server.
            let service = api.get(&stores.services.resource.url_path(namespace, name)).await;
            if service.is_err_and(|status| status.code == 404) {
                stores.endpoints.delete(api, &endpoints, &json!({})).await;
            }
        };
        stores.state.retries.run_with_backoff(api, NAME, &endpoints, work).await;
        left.insert((namespace.clone(), name.clone()));
    }
    served.replace(Some(left));
}

pub(crate) fn target_ref(pod: &Value) -> Value {
    json!({ "kind": "Pod", "name": pod.name(), "namespace": pod.namespace(), "uid": pod.uid() })
}

/// Ready pods that serve a service on the same ports.
pub(crate) struct Subset {
    /// Each has a name, which may be empty.
    pub(crate) ports: Vec<Value>,
    pub(crate) pods: Vec<Rc<Value>>,
}

/// A service's ready pods, grouped by ports, since a named port may differ between pods.
pub(crate) fn ready_subsets(stores: &Stores, service: &Value) -> Vec<Subset> {
    let labels = json!({ "matchLabels": service["spec"]["selector"] });
    let Ok(selector) = Selector::from_label_selector(&labels) else { return Vec::new() };
    let is_endpoint = |pod: &Rc<Value>| {
        pod.namespace() == service.namespace()
            && selector.matches(pod.labels())
            && is_active(pod)
            && is_ready(pod)
            && !pod["status"]["podIP"].is_null()
    };
    let mut all: Vec<Subset> = Vec::new();
    for pod in stores.pods.all().into_iter().filter(is_endpoint) {
        let ports = resolve_ports(service, &pod);
        match all.iter_mut().find(|reached| reached.ports == ports) {
            Some(reached) => reached.pods.push(pod),
            None => all.push(Subset { ports, pods: vec![pod] }),
        }
    }
    all
}

fn resolve_ports(service: &Value, pod: &Value) -> Vec<Value> {
    let all = service["spec"]["ports"].items().iter();
    let port = |port: &Value| {
        let name = port["name"].text();
        let number = find_port(port, pod)?;
        Some(json!({ "name": name, "port": number, "protocol": port["protocol"] }))
    };
    all.filter_map(port).collect()
}

/// Resolves a service port's target on a pod; `None` if no container has the named port
/// (`FindPort`).
fn find_port(port: &Value, pod: &Value) -> Option<u64> {
    let Some(name) = port["targetPort"].as_str() else {
        return port["targetPort"].as_u64().or_else(|| port["port"].as_u64());
    };
    let list = |name: &str| pod["spec"][name].items().iter();
    let helpers = list("initContainers").filter(|it| it["restartPolicy"] == "Always");
    let ports = list("containers").chain(helpers).filter_map(|it| it["ports"].as_array()).flatten();
    let protocol = |port: &Value| port["protocol"].as_str().unwrap_or("TCP").to_string();
    let mut fitting = ports.filter(|it| it["name"] == name && protocol(it) == protocol(port));
    fitting.next()?["containerPort"].as_u64()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_port_is_found_by_its_name() {
        let pod = json!({ "spec": {
            "containers": [
                { "ports": [{ "name": "dns", "containerPort": 53, "protocol": "UDP" }] },
                { "ports": [{ "name": "http", "containerPort": 8080 }, { "name": "dns", "containerPort": 5353 }] },
            ],
            "initContainers": [
                { "ports": [{ "name": "once", "containerPort": 1 }] },
                { "restartPolicy": "Always", "ports": [{ "name": "proxy", "containerPort": 15001 }] },
            ],
        }});
        for (target, protocol, expected) in [
            (json!(null), "TCP", Some(80)),
            (json!(8443), "TCP", Some(8443)),
            (json!("http"), "TCP", Some(8080)),
            (json!("http"), "UDP", None),
            (json!("dns"), "UDP", Some(53)),
            (json!("dns"), "TCP", Some(5353)),
            (json!("once"), "TCP", None),
            (json!("proxy"), "TCP", Some(15001)),
            (json!("nope"), "TCP", None),
        ] {
            let port = json!({ "port": 80, "targetPort": target, "protocol": protocol });
            assert_eq!(find_port(&port, &pod), expected, "{port}");
        }
    }
}
