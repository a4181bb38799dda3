//! The Deployment controller, after Kubernetes' `pkg/controller/deployment`.
//!
//! Keeps one ReplicaSet per pod template and moves replicas from old sets to the newest, within
//! `maxSurge` and `maxUnavailable`.
//!
//! The `pod-template-hash` differs from upstream's, which hashes a dump of Go structs.

use client_go::{Api, record_event};
use std::rc::Rc;

use apimachinery::json::marshal;
use apimachinery::{ResourceExt, Value};
use serde_json::json;

use crate::deployment_status::sync_status;
use crate::manager::Stores;
use crate::replicasets::{is_owned, owner_references};

const NAME: &str = "deployment-controller";
const REVISION: &str = "deployment.kubernetes.io/revision";
const DESIRED_REPLICAS: &str = "deployment.kubernetes.io/desired-replicas";
const MAX_REPLICAS: &str = "deployment.kubernetes.io/max-replicas";
pub(crate) const HASH: &str = "pod-template-hash";
/// The hash alphabet. It has no vowels, to avoid forming words.
const LETTERS: &[u8] = b"bcdfghjklmnpqrstvwxz2456789";

pub(crate) async fn reconcile(api: &Api, stores: &Stores) {
    let api = api.for_component(NAME);
    for deployment in stores.deployments.all() {
        if deployment["metadata"]["deletionTimestamp"].is_null() {
            let work = sync_deployment(&api, stores, &deployment);
            stores.state.retries.run_with_backoff(&api, NAME, &deployment, work).await;
        }
    }
}

pub(crate) fn count_or_zero(value: &Value) -> u64 {
    value.as_u64().unwrap_or(0)
}

/// The FNV-1a hash of the template, encoded with `LETTERS`.
pub(crate) fn template_hash(template: &Value) -> String {
    let mut template = template.clone();
    if let Some(labels) = template["metadata"]["labels"].as_object_mut() {
        labels.remove(HASH);
    }
    let hash = primitives::fnv1a_32(marshal(&template).bytes());
    hash.to_string()
        .bytes()
        .map(|digit| char::from(LETTERS[usize::from(digit) % LETTERS.len()]))
        .collect()
}

/// Resolves a number or a percentage such as `25%`.
pub(crate) fn resolve_percent(value: &Value, of: u64, rounds_up: bool) -> u64 {
    let percent = value
        .as_str()
        .and_then(|text| text.strip_suffix('%'))
        .and_then(|text| text.parse::<u64>().ok());
    match percent {
        Some(percent) if rounds_up => (of * percent).div_ceil(100),
        Some(percent) => of * percent / 100,
        None => count_or_zero(value),
    }
}

fn revision(set: &Value) -> u64 {
    set.annotations()[REVISION].as_str().and_then(|text| text.parse().ok()).unwrap_or(0)
}

async fn sync_deployment(api: &Api, stores: &Stores, deployment: &Value) {
    let spec = &deployment["spec"];
    let sets = owned_replica_sets(stores, deployment);
    let wanted = spec["replicas"].as_u64().unwrap_or(1);
    let hash = template_hash(&spec["template"]);
    let is_new =
        |set: &&Rc<Value>| set["spec"]["template"]["metadata"]["labels"][HASH] == hash.as_str();
    let newest = sets.iter().map(|set| revision(set)).max().unwrap_or(0);
    let rolling = &spec["strategy"]["rollingUpdate"];
    let is_recreated = spec["strategy"]["type"] == "Recreate";
    let (surge, max_unavailable) = if is_recreated {
        (0, wanted)
    } else {
        (
            resolve_percent(&rolling["maxSurge"], wanted, true),
            resolve_percent(&rolling["maxUnavailable"], wanted, false),
        )
    };
    // If maxSurge and maxUnavailable are both 0 the rollout could never progress, so allow one
    // unavailable pod.
    let max_unavailable = if surge == 0 { max_unavailable.max(1) } else { max_unavailable };
    let others = || sets.iter().filter(|set| !is_new(set));
    let total: u64 = sets.iter().map(|set| count_or_zero(&set["spec"]["replicas"])).sum();
    let old: u64 = others().map(|set| count_or_zero(&set["spec"]["replicas"])).sum();
    let max_replicas = wanted + surge;
    // Take one step per reconcile, so that each sees the result of the last.
    let mut has_begun = false;
    let has_changed = match sets.iter().find(is_new) {
        None if spec["paused"] == true => false,
        None => {
            let first =
                if old == 0 { wanted } else { max_replicas.saturating_sub(total).min(wanted) };
            let first = if is_recreated && old > 0 { 0 } else { first };
            has_begun =
                create_replica_set(api, stores, deployment, &hash, newest + 1, first, max_replicas)
                    .await;
            true
        }
        Some(set) => {
            let number = if revision(set) < newest { newest + 1 } else { revision(set) };
            let now = count_or_zero(&set["spec"]["replicas"]);
            let next = match old {
                0 => wanted,
                _ if is_recreated => now,
                _ => (now + max_replicas.saturating_sub(total)).min(wanted).max(now.min(wanted)),
            };
            scale_replica_set(api, stores, deployment, set, next, Some(number), max_replicas).await
        }
    };
    if has_changed {
        return sync_status(api, stores, deployment, &hash, has_begun).await;
    }
    if spec["paused"] != true {
        let min_available = if is_recreated { 0 } else { wanted.saturating_sub(max_unavailable) };
        for (set, replicas) in scale_down_old_sets(&sets, &hash, min_available) {
            scale_replica_set(api, stores, deployment, set, replicas, None, max_replicas).await;
        }
    }
    sync_status(api, stores, deployment, &hash, false).await;
}

/// The new sizes of the old sets, keeping `min_available` pods available
/// (`reconcileOldReplicaSets`). Unready pods are removed first, within a budget that allows for the
/// new set's unavailable pods.
fn scale_down_old_sets<'s>(
    sets: &'s [Rc<Value>],
    hash: &str,
    min_available: u64,
) -> Vec<(&'s Rc<Value>, u64)> {
    let replicas = |set: &Rc<Value>| count_or_zero(&set["spec"]["replicas"]);
    let available = |set: &Rc<Value>| count_or_zero(&set["status"]["availableReplicas"]);
    let unavailable = |set: &Rc<Value>| replicas(set).saturating_sub(available(set));
    let (new, mut old): (Vec<_>, Vec<_>) =
        sets.iter().partition(|set| set["spec"]["template"]["metadata"]["labels"][HASH] == hash);
    old.sort_by_key(|set| set.meta_text("creationTimestamp"));
    let total: u64 = sets.iter().map(replicas).sum();
    let missing: u64 = new.into_iter().map(unavailable).sum();
    let mut idle = total.saturating_sub(min_available + missing);
    if idle == 0 {
        return Vec::new();
    }
    let mut spare = sets.iter().map(available).sum::<u64>().saturating_sub(min_available);
    let mut kept = Vec::new();
    for set in old {
        let unready = unavailable(set).min(idle);
        idle -= unready;
        let ready = (replicas(set) - unready).min(spare);
        spare -= ready;
        if unready + ready > 0 {
            kept.push((set, replicas(set) - unready - ready));
        }
    }
    kept
}

pub(crate) fn owned_replica_sets(stores: &Stores, deployment: &Value) -> Vec<Rc<Value>> {
    let all = stores.replicasets.all().into_iter();
    all.filter(|set| is_owned(set, deployment)).collect()
}

/// Creates the ReplicaSet for the template. Returns whether it now exists.
async fn create_replica_set(
    api: &Api,
    stores: &Stores,
    deployment: &Value,
    hash: &str,
    revision: u64,
    replicas: u64,
    max_replicas: u64,
) -> bool {
    let spec = &deployment["spec"];
    let mut template = spec["template"].clone();
    let mut selector = spec["selector"].clone();
    template["metadata"]["labels"][HASH] = hash.into();
    selector["matchLabels"][HASH] = hash.into();
    let name = format!("{}-{hash}", deployment.name());
    let set = json!({
        "apiVersion": "apps/v1",
        "kind": "ReplicaSet",
        "metadata": {
            "name": name,
            "namespace": deployment.namespace(),
            "labels": template["metadata"]["labels"],
            "annotations": {
                REVISION: revision.to_string(),
                DESIRED_REPLICAS: spec["replicas"].as_u64().unwrap_or(1).to_string(),
                MAX_REPLICAS: max_replicas.to_string(),
            },
            "ownerReferences": owner_references(deployment),
        },
        "spec": { "replicas": replicas, "selector": selector, "template": template },
    });
    if !stores.replicasets.create(api, &set).await {
        return false;
    }
    if replicas > 0 {
        let text = format!("Scaled up replica set {name} from 0 to {replicas}");
        record_event(api, deployment, NAME, "ScalingReplicaSet", &text).await;
    }
    set_revision(api, stores, deployment, revision).await;
    true
}

/// Sets the Deployment's revision annotation.
async fn set_revision(api: &Api, stores: &Stores, deployment: &Value, revision: u64) {
    let known = stores.deployments.get(deployment.namespace(), deployment.name());
    let Some(known) =
        known.filter(|it| it["metadata"]["annotations"][REVISION] != *revision.to_string())
    else {
        return;
    };
    let mut next = (*known).clone();
    next["metadata"]["annotations"][REVISION] = revision.to_string().into();
    stores.deployments.replace(api, &next).await;
}

/// Scales a ReplicaSet. Returns whether its size changed.
async fn scale_replica_set(
    api: &Api,
    stores: &Stores,
    deployment: &Value,
    set: &Rc<Value>,
    replicas: u64,
    revision: Option<u64>,
    max_replicas: u64,
) -> bool {
    let now = count_or_zero(&set["spec"]["replicas"]);
    let mut next = (**set).clone();
    next["spec"]["replicas"] = replicas.into();
    let notes = &mut next["metadata"]["annotations"];
    notes[DESIRED_REPLICAS] =
        deployment["spec"]["replicas"].as_u64().unwrap_or(1).to_string().into();
    notes[MAX_REPLICAS] = max_replicas.to_string().into();
    if let Some(revision) = revision {
        notes[REVISION] = revision.to_string().into();
        set_revision(api, stores, deployment, revision).await;
    }
    if next == **set || !stores.replicasets.replace(api, &next).await || now == replicas {
        return false;
    }
    let way = if replicas > now { "up" } else { "down" };
    let text = format!("Scaled {way} replica set {} from {now} to {replicas}", set.name());
    record_event(api, deployment, NAME, "ScalingReplicaSet", &text).await;
    true
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn percentages_round_up_or_down_as_requested() {
        assert_eq!(resolve_percent(&json!("25%"), 3, true), 1);
        assert_eq!(resolve_percent(&json!("25%"), 3, false), 0);
        assert_eq!(resolve_percent(&json!(2), 3, false), 2);
    }

    #[test]
    fn old_sets_scale_down_while_enough_pods_are_available() {
        let set = |hash: &str, replicas: u64, available: u64| {
            Rc::new(json!({
                "metadata": { "name": hash, "creationTimestamp": hash },
                "spec": { "replicas": replicas, "template": { "metadata": { "labels": { HASH: hash } } } },
                "status": { "availableReplicas": available },
            }))
        };
        let kept = |old: [(u64, u64); 2], new: (u64, u64), min_available: u64| -> Vec<u64> {
            let sets = [
                set("a", old[0].0, old[0].1),
                set("b", old[1].0, old[1].1),
                set("c", new.0, new.1),
            ];
            scale_down_old_sets(&sets, "c", min_available)
                .into_iter()
                .map(|(_, replicas)| replicas)
                .collect()
        };
        // Just scaled from two to four: one unready pod may be removed.
        assert_eq!(kept([(4, 2), (0, 0)], (1, 0), 3), [3]);
        assert!(kept([(3, 3), (0, 0)], (2, 0), 3).is_empty());
        assert_eq!(kept([(3, 3), (0, 0)], (2, 2), 3), [1]);
        // The oldest goes first.
        assert_eq!(kept([(1, 1), (2, 2)], (2, 2), 3), [0, 1]);
        assert_eq!(kept([(4, 4), (0, 0)], (0, 0), 0), [0]);
    }

    #[test]
    fn a_template_has_one_hash_with_and_without_its_label() {
        let template =
            |labels: Value| json!({ "metadata": { "labels": labels }, "spec": { "a": 1 } });
        assert_eq!(
            template_hash(&template(json!({ "app": "a" }))),
            template_hash(&template(json!({ "app": "a", HASH: "x" })))
        );
        assert_ne!(
            template_hash(&template(json!({ "app": "a" }))),
            template_hash(&template(json!({ "app": "b" })))
        );
    }
}
