//! Evicts pods that do not tolerate their node's `NoExecute` taints, or whose toleration has
//! expired (`pkg/controller/tainteviction`).

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use apimachinery::{ResourceExt, Value};
use client_go::{Api, format_timestamp, record_event};
use serde_json::json;

use crate::manager::Stores;

const NAME: &str = "taint-eviction-controller";
/// It shares the node controller's service account.
const ACCOUNT: &str = "node-controller";
const REASON: &str = "TaintManagerEviction";

/// When each pod's time-limited toleration began, by UID.
#[derive(Default)]
pub(crate) struct TolerationTimers(RefCell<BTreeMap<String, u64>>);

pub(crate) async fn reconcile(program: &Api, stores: &Stores) {
    let api = program.for_component(ACCOUNT);
    let memory = &stores.state;
    let pods = stores.pods.all();
    let existing: BTreeSet<&str> = pods.iter().map(|pod| pod.uid()).collect();
    memory.timers.0.borrow_mut().retain(|uid, _| existing.contains(uid.as_str()));
    for pod in pods.iter().filter(|pod| pod["metadata"]["deletionTimestamp"].is_null()) {
        let node = pod["spec"]["nodeName"].as_str().and_then(|name| stores.nodes.get("", name));
        let Some(node) = node else { continue };
        let uid = pod.uid();
        let full_name = format!("{}/{}", pod.namespace(), pod.name());
        let Some(timeout_s) = toleration_s(&node["spec"]["taints"], &pod["spec"]["tolerations"])
        else {
            let had_timer = memory.timers.0.borrow_mut().remove(uid).is_some();
            if had_timer {
                let text = format!("Cancelling deletion of Pod {full_name}");
                record_event(&api, pod, NAME, REASON, &text).await;
            }
            continue;
        };
        let now_us = api.kernel.now_us();
        let since_us = *memory.timers.0.borrow_mut().entry(uid.into()).or_insert(now_us);
        if now_us >= since_us.saturating_add(timeout_s.saturating_mul(1_000_000)) {
            memory
                .retries
                .run_with_backoff(&api, NAME, pod, evict(&api, stores, pod, &full_name))
                .await;
        }
    }
}

/// How long a pod tolerates its node's taints. `None` means indefinitely.
fn toleration_s(taints: &Value, tolerations: &Value) -> Option<u64> {
    let taints = taints.items();
    let tolerations = tolerations.items();
    let taints = taints.iter().filter(|taint| taint["effect"] == "NoExecute");
    let of_each =
        taints.filter_map(|taint| match tolerations.iter().find(|it| tolerates_taint(it, taint)) {
            None => Some(0),
            Some(it) => {
                it["tolerationSeconds"].as_i64().map(|seconds| u64::try_from(seconds).unwrap_or(0))
            }
        });
    of_each.min()
}

/// `ToleratesTaint`.
pub(crate) fn tolerates_taint(toleration: &Value, taint: &Value) -> bool {
    let fits = |field: &str| {
        toleration[field].as_str().is_none_or(|own| own.is_empty() || taint[field] == own)
    };
    let has_value = toleration["value"].string() == taint["value"].string();
    fits("effect") && fits("key") && (toleration["operator"] == "Exists" || has_value)
}

async fn evict(api: &Api, stores: &Stores, pod: &Value, full_name: &str) {
    let text = "Taint manager: deleting due to NoExecute taint";
    if !mark_disruption_target(api, stores, pod, Some(("DeletionByTaintManager", text)), None).await
    {
        return;
    }
    stores.pods.delete(api, pod, &json!({})).await;
    let left = stores.pods.get(pod.namespace(), pod.name());
    // Record no event if the deletion failed.
    if left.is_none_or(|left| !left["metadata"]["deletionTimestamp"].is_null()) {
        stores.state.timers.0.borrow_mut().remove(pod.uid());
        let text = format!("Marking for deletion Pod {full_name}");
        record_event(api, pod, NAME, REASON, &text).await;
    }
}

/// Sets a pod's `DisruptionTarget` condition (reason and message) and optionally its phase. Returns
/// whether the write succeeded.
pub(crate) async fn mark_disruption_target(
    api: &Api,
    stores: &Stores,
    pod: &Value,
    why: Option<(&str, &str)>,
    phase: Option<&str>,
) -> bool {
    let mut status = json!({});
    if let Some((reason, message)) = why {
        let conditions = pod["status"]["conditions"].items().to_vec();
        let is_own = |it: &Value| it["type"] == "DisruptionTarget";
        if !conditions.iter().any(|it| is_own(it) && it["reason"] == reason) {
            let now = format_timestamp(api.kernel.wall_us());
            let condition = json!({
                "type": "DisruptionTarget", "status": "True", "reason": reason, "message": message,
                "lastProbeTime": null, "lastTransitionTime": now,
            });
            let others = conditions.into_iter().filter(|it| !is_own(it));
            status["conditions"] = others.chain([condition]).collect();
        }
    }
    if let Some(phase) = phase {
        status["phase"] = phase.into();
    }
    if status == json!({}) {
        return true;
    }
    let path = format!("{}/status", stores.pods.path(pod));
    let patch = json!({ "metadata": { "uid": pod.uid() }, "status": status });
    let patched = api.merge_patch(&path, &patch).await;
    patched.is_ok_and(|pod| {
        stores.pods.cache_object(pod);
        true
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_shortest_toleration_decides_when_a_pod_is_evicted() {
        let taint = |key: &str, value: &str, effect: &str| json!({ "key": key, "value": value, "effect": effect });
        let own = taint("x", "y", "NoExecute");
        let lost = taint("lost", "", "NoExecute");
        let for_a_while = json!({ "key": "lost", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 300 });
        let always = json!({ "operator": "Exists" });
        let equal = json!({ "key": "x", "value": "y", "tolerationSeconds": -1 });
        let other = json!({ "key": "x", "operator": "Equal", "value": "z" });
        for (taints, tolerations, expected) in [
            (json!(null), json!(null), None),
            (json!([taint("x", "y", "NoSchedule")]), json!(null), None),
            (json!([own]), json!(null), Some(0)),
            (json!([own]), json!([other]), Some(0)),
            (json!([own]), json!([other, always]), None),
            (json!([lost]), json!([for_a_while]), Some(300)),
            (json!([lost, own]), json!([for_a_while]), Some(0)),
            (json!([lost, own]), json!([for_a_while, always]), Some(300)),
            (json!([own, lost]), json!([equal, always]), Some(0)),
        ] {
            assert_eq!(toleration_s(&taints, &tolerations), expected, "{taints} {tolerations}");
        }
    }
}
