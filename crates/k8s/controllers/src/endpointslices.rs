//! The EndpointSlice controller (`pkg/controller/endpointslice`, `endpointslice/reconciler`): the
//! data of [`crate::endpoints`] in the form that proxies read.
//!
//! A slice holds the pods that serve the same ports. Left out: splitting slices at 100 endpoints.

use std::rc::Rc;

use apimachinery::{ResourceExt, Value};
use client_go::Api;
use serde_json::json;

use crate::endpoints::{has_selector, ready_subsets, target_ref};
use crate::manager::Stores;
use crate::replicasets::owner_references;

const NAME: &str = "endpointslice-controller";
const SERVICE: &str = "kubernetes.io/service-name";
const MANAGED_BY_LABEL: &str = "endpointslice.kubernetes.io/managed-by";
const MANAGED_BY_VALUE: &str = "endpointslice-controller.k8s.io";

/// Ports and endpoints of a slice.
type SliceContents = (Vec<Value>, Vec<Value>);

pub(crate) async fn reconcile(api: &Api, stores: &Stores) {
    let api = api.for_component(NAME);
    for service in stores.services.all().into_iter().filter(|it| has_selector(it)) {
        stores
            .state
            .retries
            .run_with_backoff(&api, NAME, &service, sync_service(&api, stores, &service))
            .await;
    }
}

async fn sync_service(api: &Api, stores: &Stores, service: &Value) {
    let endpoint = |pod: &Rc<Value>| {
        json!({
            "addresses": [pod["status"]["podIP"]],
            "conditions": { "ready": true, "serving": true, "terminating": false },
            "nodeName": pod["spec"]["nodeName"],
            "targetRef": target_ref(pod),
        })
    };
    let reached = ready_subsets(stores, service).into_iter();
    let mut wanted: Vec<SliceContents> =
        reached.map(|it| (it.ports, it.pods.iter().map(endpoint).collect())).collect();
    // An empty placeholder slice shows that the service has been reconciled.
    if wanted.is_empty() {
        wanted.push(SliceContents::default());
    }
    let is_own = |slice: &Rc<Value>| {
        let labels = slice.labels();
        slice.namespace() == service.namespace()
            && labels[SERVICE] == service.name()
            && labels[MANAGED_BY_LABEL] == MANAGED_BY_VALUE
            && slice["metadata"]["deletionTimestamp"].is_null()
    };
    let mut existing: Vec<Rc<Value>> = stores.slices.all().into_iter().filter(is_own).collect();
    // Reuse the slice that already has these ports.
    let mut changes = Vec::new();
    wanted.retain(|contents| {
        let Some(at) =
            existing.iter().position(|slice| slice["ports"].items().to_vec() == contents.0)
        else {
            return true;
        };
        changes.push((existing.remove(at), contents.clone()));
        false
    });
    for contents in wanted {
        match existing.pop() {
            Some(slice) => changes.push((slice, contents)),
            None => drop(stores.slices.create(api, &build_slice(service, contents)).await),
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
    for slice in existing {
        stores.slices.delete(api, &slice, &json!({})).await;
    }
}

fn build_slice(service: &Value, (ports, endpoints): SliceContents) -> Value {
    let name = service.name();
    json!({
        "apiVersion": "discovery.k8s.io/v1",
        "kind": "EndpointSlice",
        "metadata": {
            "generateName": format!("{name}-"),
            "namespace": service.namespace(),
            "labels": { SERVICE: name, MANAGED_BY_LABEL: MANAGED_BY_VALUE },
            "ownerReferences": owner_references(service),
        },
        "addressType": "IPv4",
        "endpoints": endpoints,
        "ports": ports,
    })
}
