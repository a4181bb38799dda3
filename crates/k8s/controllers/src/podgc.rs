//! Deletes pods that no kubelet will clean up (`pkg/controller/podgc`): their node is gone or out
//! of service, or they were never scheduled.
//!
//! Left out: deleting terminated pods once there are 12500.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use apimachinery::{ResourceExt, Value};
use client_go::Api;
use serde_json::json;

use crate::manager::Stores;
use crate::replicasets::is_ready;
use crate::tainteviction::mark_disruption_target;

const NAME: &str = "pod-garbage-collector";
/// The interval between passes.
const PERIOD_US: u64 = 20_000_000;
/// How long a node must be missing from the cache before the server is asked to confirm it is gone.
const QUARANTINE_US: u64 = 40_000_000;
const OUT_OF_SERVICE: &str = "node.kubernetes.io/out-of-service";

/// Missing nodes that pods refer to, and since when.
#[derive(Default)]
pub(crate) struct MissingNodes {
    since_us: RefCell<BTreeMap<String, u64>>,
    next_us: Cell<u64>,
}

impl MissingNodes {
    /// The nodes that have been missing for the whole quarantine.
    fn past_quarantine(&self, stores: &Stores, now_us: u64) -> Vec<String> {
        let pods = stores.pods.all();
        let names = pods.iter().filter_map(|pod| pod["spec"]["nodeName"].as_str());
        let known = self.since_us.take();
        let missed: BTreeMap<String, u64> = names
            .filter(|name| !name.is_empty() && stores.nodes.get("", name).is_none())
            .map(|name| (name.to_string(), known.get(name).copied().unwrap_or(now_us)))
            .collect();
        let is_overdue = |(_, since_us): &(&String, &u64)| **since_us + QUARANTINE_US <= now_us;
        let overdue = missed.iter().filter(is_overdue).map(|(name, _)| name.clone()).collect();
        self.since_us.replace(missed);
        overdue
    }
}

pub(crate) async fn reconcile(api: &Api, stores: &Stores) {
    let api = api.for_component(NAME);
    let orphans = &stores.state.missing_nodes;
    let now_us = api.kernel.now_us();
    if now_us < orphans.next_us.get() {
        return;
    }
    orphans.next_us.set(now_us + PERIOD_US);
    let mut gone = Vec::new();
    for name in orphans.past_quarantine(stores, now_us) {
        let answer = api.get(&stores.nodes.resource.url_path("", &name)).await;
        if answer.is_err_and(|status| status.code == 404) {
            gone.push(name);
        }
    }
    for pod in stores.pods.all() {
        let node = pod["spec"]["nodeName"].text();
        let is_ending = !pod["metadata"]["deletionTimestamp"].is_null();
        let why = match gone.iter().any(|name| name == node) {
            true => Some(("DeletionByPodGC", "PodGC: node no longer exists")),
            false if is_ending && (node.is_empty() || is_out_of_service(stores, node)) => None,
            false => continue,
        };
        stores
            .state
            .retries
            .run_with_backoff(&api, NAME, &pod, force_delete_pod(&api, stores, &pod, why))
            .await;
    }
}

fn is_out_of_service(stores: &Stores, node: &str) -> bool {
    stores.nodes.get("", node).is_some_and(|node| {
        let mut taints = node["spec"]["taints"].items().iter();
        !is_ready(&node) && taints.any(|taint| taint["key"] == OUT_OF_SERVICE)
    })
}

/// Force-deletes a pod, since no kubelet will confirm that its containers have stopped.
async fn force_delete_pod(api: &Api, stores: &Stores, pod: &Value, why: Option<(&str, &str)>) {
    let has_ended = pod["status"]["phase"] == "Succeeded" || pod["status"]["phase"] == "Failed";
    if has_ended || mark_disruption_target(api, stores, pod, why, Some("Failed")).await {
        stores.pods.delete(api, pod, &json!({ "gracePeriodSeconds": 0 })).await;
    }
}
