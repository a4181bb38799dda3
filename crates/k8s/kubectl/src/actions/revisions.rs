//! Rollout history: the replica sets of a deployment, or the `ControllerRevision`s (stored as
//! patches) of a daemon set or stateful set.

use std::collections::BTreeMap;

use apimachinery::{ResourceExt, Value, kinds, strategic};
use golang::url::query_escape;

use crate::context::Context;
use crate::describe::{Describer, format_selector, is_controlled_by};
use crate::failure::{Failure, Outcome};
use crate::targets::Target;

const REVISION: &str = "deployment.kubernetes.io/revision";
pub(super) const CAUSE: &str = "kubernetes.io/change-cause";

pub(super) struct Revision {
    /// Holds this revision's pod template: a replica set, or the workload at that revision.
    pub(super) object: Value,
    /// The change cause. Empty if there is none.
    pub(super) cause: String,
    /// The patch that restores this revision, for a `ControllerRevision`.
    pub(super) patch: Option<Value>,
}

fn change_cause(object: &Value) -> String {
    object.annotations()[CAUSE].text().into()
}

/// An object's revisions, by revision number.
pub(super) async fn list_revisions(
    context: &Context,
    target: &Target,
) -> Outcome<BTreeMap<i64, Revision>> {
    let api = context.client().await?;
    let describer = Describer { api, now_s: 0, shows_events: false, chunk_size: 0 };
    let kind = &target.resource.kind[..];
    let name = &target.name;
    let object = &target.object;
    match kind {
        "Deployment" => {
            let (old, new) = describer.replica_sets(object).await.map_err(|failure| {
                let why = failure.text();
                format!("failed to retrieve replica sets from deployment {name}: {why}")
            })?;
            let numbered = old.into_iter().chain(new).filter_map(|set| {
                let revision = match &set["metadata"]["annotations"][REVISION] {
                    Value::Null => 0,
                    revision => revision.as_str()?.parse().ok()?,
                };
                Some((revision, Revision { cause: change_cause(&set), object: set, patch: None }))
            });
            Ok(numbered.collect())
        }
        "DaemonSet" | "StatefulSet" => {
            let path = format!("/apis/apps/v1/namespaces/{}/controllerrevisions", target.namespace);
            let terms = query_escape(&format_selector(&object["spec"]["selector"]));
            let kept = describer.list(&path, &format!("labelSelector={terms}")).await;
            let kept = kept.map_err(|failure| {
                let why = failure.text();
                format!("unable to find history controlled by {kind} {name}: {why}")
            })?;
            let mut found = BTreeMap::new();
            for one in kept.iter().filter(|one| is_controlled_by(one, object)) {
                let patch = one["data"].clone();
                let then = match kinds::find_kind("apps/v1", kind) {
                    Some(kind) => strategic::apply(kind, object, &patch)?,
                    None => object.clone(),
                };
                let revision = one["revision"].int();
                let one = Revision { object: then, cause: change_cause(one), patch: Some(patch) };
                found.insert(revision, one);
            }
            Ok(found)
        }
        _ => {
            let group = &target.resource.group[..];
            let full = if group.is_empty() { kind.into() } else { format!("{kind}.{group}") };
            let (noun, handler_name) = if context.path.ends_with(" undo") {
                ("rollbacker", "rollbacker")
            } else {
                ("history", "history viewer")
            };
            let is_workload =
                ["Job", "Pod", "ReplicaSet", "ReplicationController", "CronJob"].contains(&kind);
            Err(Failure::Text(if is_workload {
                format!("no {handler_name} has been implemented for \"{full}\"")
            } else {
                format!(
                    "error retrieving {noun} for \"{full}\", no visitor method exists for {{{group} {kind}}}"
                )
            }))
        }
    }
}
