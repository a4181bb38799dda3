//! The garbage collector, which deletes objects whose owners are gone
//! (`pkg/controller/garbagecollector`).

use std::collections::BTreeSet;
use std::rc::Rc;

use apimachinery::resources::find_by_kind;
use apimachinery::{ResourceExt, Value};
use client_go::{Api, Store};
use serde_json::json;

use crate::manager::Stores;
use crate::replicasets::is_owned;

const NAME: &str = "generic-garbage-collector";
/// The finalizers for foreground and orphaning deletion.
const FOREGROUND: &str = "foregroundDeletion";
const ORPHAN: &str = "orphan";

/// The stores of kinds that can be owners.
fn owner_stores(stores: &Stores) -> [&Rc<Store>; 9] {
    [
        &stores.cronjobs,
        &stores.daemonsets,
        &stores.deployments,
        &stores.jobs,
        &stores.nodes,
        &stores.replicasets,
        &stores.secrets,
        &stores.services,
        &stores.statefulsets,
    ]
}

/// The stores of kinds that can be dependents.
fn dependent_stores(stores: &Stores) -> [&Rc<Store>; 8] {
    [
        &stores.replicasets,
        &stores.jobs,
        &stores.pods,
        &stores.revisions,
        &stores.secrets,
        &stores.slices,
        &stores.leases,
        &stores.csi_nodes,
    ]
}

pub(crate) async fn reconcile(api: &Api, stores: &Stores) {
    let api = api.for_component(NAME);
    let owners = owner_stores(stores);
    for store in owners {
        for owner in store.all() {
            if !owner["metadata"]["deletionTimestamp"].is_null() {
                let work = finalize_owner(&api, stores, store, &owner);
                stores.state.retries.run_with_backoff(&api, NAME, &owner, work).await;
            }
        }
    }
    let existing: BTreeSet<String> =
        owners.iter().flat_map(|store| store.all()).map(|owner| owner.uid().to_string()).collect();
    let known = owners.map(|store| store.resource.kind.as_str());
    for store in dependent_stores(stores) {
        for object in store.all() {
            if !object["metadata"]["deletionTimestamp"].is_null() {
                continue;
            }
            let owners = object["metadata"]["ownerReferences"].items();
            let is_known = |owner: &Value| {
                let text = |field: &str| owner[field].text();
                !known.contains(&text("kind")) || existing.contains(text("uid"))
            };
            if owners.is_empty() || owners.iter().any(is_known) {
                continue;
            }
            let work = async {
                if confirm_owners_gone(&api, object.namespace(), owners).await {
                    let options = json!({ "propagationPolicy": "Background" });
                    store.delete(&api, &object, &options).await;
                }
            };
            stores.state.retries.run_with_backoff(&api, NAME, &object, work).await;
        }
    }
}

/// Confirms with the server that the owners are gone, since the caches may be stale.
async fn confirm_owners_gone(api: &Api, namespace: &str, owners: &[Value]) -> bool {
    for owner in owners {
        let text = |field: &str| owner[field].text();
        let Some(resource) = find_by_kind(text("apiVersion"), text("kind")) else { return false };
        let is_gone = match api.get(&resource.url_path(namespace, text("name"))).await {
            Ok(existing) => existing.uid() != text("uid"),
            Err(status) => status.code == 404,
        };
        if !is_gone {
            return false;
        }
    }
    true
}

/// Handles the foreground or orphan finalizer of a terminating owner.
async fn finalize_owner(api: &Api, stores: &Stores, store: &Store, owner: &Value) {
    let finalizers = owner["metadata"]["finalizers"].items().to_vec();
    let foreground = finalizers.contains(&FOREGROUND.into());
    let orphan = finalizers.contains(&ORPHAN.into());
    if !foreground && !orphan {
        return;
    }
    let mut is_left = false;
    for dependents in dependent_stores(stores) {
        for object in dependents.all().into_iter().filter(|object| is_owned(object, owner)) {
            if orphan {
                let mut object = (*object).clone();
                object["metadata"]["ownerReferences"] = json!([]);
                is_left |= !dependents.replace(api, &object).await;
            } else {
                is_left = true;
                if object["metadata"]["deletionTimestamp"].is_null() {
                    dependents
                        .delete(api, &object, &json!({ "propagationPolicy": "Background" }))
                        .await;
                }
            }
        }
    }
    if is_left {
        return;
    }
    let left = finalizers.into_iter().filter(|it| it != FOREGROUND && it != ORPHAN);
    let patch = json!({ "metadata": { "finalizers": left.collect::<Vec<Value>>() } });
    if api.merge_patch(&store.path(owner), &patch).await.is_ok() {
        store.mark_deleted(owner);
    }
}
