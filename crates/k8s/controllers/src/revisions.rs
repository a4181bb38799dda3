//! ControllerRevisions: the template history of a set, for rollbacks (`pkg/controller/history`).

use apimachinery::{ResourceExt, Value};
use client_go::Api;
use serde_json::json;

use crate::manager::Stores;
use crate::replicasets::{is_owned, owner_references};

/// The label that identifies the revision of a pod or ControllerRevision.
pub(crate) const HASH: &str = "controller-revision-hash";

/// Makes the set's template, with that hash, the newest of its revisions.
pub(crate) async fn sync_history(api: &Api, stores: &Stores, set: &Value, hash: &str) {
    let own: Vec<_> = stores.revisions.all().into_iter().filter(|it| is_owned(it, set)).collect();
    let last = own.iter().filter_map(|it| it["revision"].as_u64()).max().unwrap_or(0);
    if let Some(known) = own.iter().find(|it| it["metadata"]["labels"][HASH] == hash) {
        if known["revision"] != last {
            let mut known = (**known).clone();
            known["revision"] = (last + 1).into();
            stores.revisions.replace(api, &known).await;
        }
        return;
    }
    let mut labels = set["spec"]["template"]["metadata"]["labels"].clone();
    labels[HASH] = hash.into();
    let mut template = set["spec"]["template"].clone();
    template["$patch"] = "replace".into();
    let revision = json!({
        "apiVersion": "apps/v1",
        "kind": "ControllerRevision",
        "metadata": {
            "name": format!("{}-{hash}", set.name()),
            "namespace": set.namespace(),
            "labels": labels,
            "ownerReferences": owner_references(set),
        },
        "data": { "spec": { "template": template } },
        "revision": last + 1,
    });
    stores.revisions.create(api, &revision).await;
}
