//! The EndpointSlice controller (`pkg/controller/endpointslice`, `endpointslice/reconciler`): the
//! data of [`crate::endpoints`] in the form that proxies read.
//!
//! A slice holds the pods that serve the same ports. Left out: splitting slices at 100 endpoints.

use std::rc::Rc;

use apimachinery::{ResourceExt, Value};
use client_go::Api;
use serde_json::json;

use crate::endpoints::{has_selector, reached, target};
use crate::manager::Stores;
use crate::replicasets::owner;

const NAME: &str = "endpointslice-controller";
const SERVICE: &str = "kubernetes.io/service-name";
const MANAGER: &str = "endpointslice.kubernetes.io/managed-by";
const MANAGED: &str = "endpointslice-controller.k8s.io";

/// Ports and endpoints of a slice.
type Contents = (Vec<Value>, Vec<Value>);

pub(crate) async fn reconcile(api: &Api, stores: &Stores) {
    let api = api.by(NAME);
    for service in stores.services.all().into_iter().filter(|it| has_selector(it)) {
        stores.memory.attempts.at(&api, NAME, &service, publish(&api, stores, &service)).await;
    }
}

async fn publish(api: &Api, stores: &Stores, service: &Value) {
    let endpoint = |pod: &Rc<Value>| {
        json!({
            "addresses": [pod["status"]["podIP"]],
            "conditions": { "ready": true, "serving": true, "terminating": false },
            "nodeName": pod["spec"]["nodeName"],
            "targetRef": target(pod),
        })
    };
    let reached = reached(stores, service).into_iter();
    let mut wanted: Vec<Contents> =
        reached.map(|it| (it.ports, it.pods.iter().map(endpoint).collect())).collect();
    // An empty placeholder slice shows that the service has been reconciled.
    if wanted.is_empty() {
        wanted.push(Contents::default());
    }
    let is_own = |slice: &Rc<Value>| {
        let labels = slice.labels();
        slice.namespace() == service.namespace()
            && labels[SERVICE] == service.name()
            && labels[MANAGER] == MANAGED
            && slice["metadata"]["deletionTimestamp"].is_null()
    };
    let mut there: Vec<Rc<Value>> = stores.slices.all().into_iter().filter(is_own).collect();
    // Reuse the slice that already has these ports.
    let mut changes = Vec::new();
    wanted.retain(|contents| {
        let Some(at) = there.iter().position(|slice| slice["ports"].items().to_vec() == contents.0)
        else {
            return true;
        };
        changes.push((there.remove(at), contents.clone()));
        false
    });
    for contents in wanted {
        match there.pop() {
            Some(slice) => changes.push((slice, contents)),
            None => drop(stores.slices.create(api, &slice(service, contents)).await),
        }
    }
    for (slice, (ports, endpoints)) in changes {
        if slice["ports"].items().to_vec() != ports
            || slice["endpoints"].items().to_vec() != endpoints
        {
            let mut next = (*slice).clone();
            next["ports"] = ports.into();
            next["endpoints"] = endpoints.into();
            stores.slices.replace(api, &next).await;
        }
    }
    for slice in there {
        stores.slices.delete(api, &slice, &json!({})).await;
    }
}

fn slice(service: &Value, (ports, endpoints): Contents) -> Value {
    let name = service.name();
    json!({
        "apiVersion": "discovery.k8s.io/v1",
        "kind": "EndpointSlice",
        "metadata": {
            "generateName": format!("{name}-"),
            "namespace": service.namespace(),
            "labels": { SERVICE: name, MANAGER: MANAGED },
            "ownerReferences": owner(service),
        },
        "addressType": "IPv4",
        "endpoints": endpoints,
        "ports": ports,
    })
}
