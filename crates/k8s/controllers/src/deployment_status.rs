//! A Deployment's status: replica counts and rollout conditions (`deployment/progress.go`).
//!
//! A rollout without progress for `progressDeadlineSeconds` is marked as failed but continues. The
//! controller detects this on its periodic resync.

use apimachinery::age::parse_time;
use apimachinery::{ResourceExt, Value};
use client_go::{Api, format_timestamp};
use serde_json::json;

use crate::deployments::{HASH, count_or_zero, owned_replica_sets, resolve_percent};
use crate::manager::Stores;

const PROGRESSING: &str = "Progressing";
const ROLLED_OUT: &str = "NewReplicaSetAvailable";
const PAUSED: &str = "DeploymentPaused";
const TIMED_OUT: &str = "ProgressDeadlineExceeded";
/// This value disables the deadline.
const NO_DEADLINE_S: u64 = i32::MAX as u64;

/// A condition without its times.
#[derive(Debug, PartialEq, Eq)]
struct Condition {
    kind: &'static str,
    status: &'static str,
    reason: &'static str,
    message: String,
}

/// Updates the status. `has_begun` means that the newest template's ReplicaSet was just created.
pub(crate) async fn sync_status(
    api: &Api,
    stores: &Stores,
    deployment: &Value,
    hash: &str,
    has_begun: bool,
) {
    let name = deployment.name();
    let namespace = deployment.namespace();
    let Some(deployment) = stores.deployments.get(namespace, name) else { return };
    let sets = owned_replica_sets(stores, &deployment);
    let wanted = deployment["spec"]["replicas"].as_u64().unwrap_or(1);
    let sum =
        |field: &str| sets.iter().map(|set| count_or_zero(&set["status"][field])).sum::<u64>();
    let available = sum("availableReplicas");
    let new = sets.iter().find(|set| set["spec"]["template"]["metadata"]["labels"][HASH] == hash);
    let updated = new.map_or(0, |set| count_or_zero(&set["status"]["replicas"]));
    let mut status = json!({ "observedGeneration": deployment["metadata"]["generation"] });
    for (field, number) in [
        ("replicas", sum("replicas")),
        ("updatedReplicas", updated),
        ("readyReplicas", sum("readyReplicas")),
        ("availableReplicas", available),
        ("unavailableReplicas", wanted.saturating_sub(available)),
    ] {
        if number > 0 {
            status[field] = number.into();
        }
    }
    let max_unavailable = resolve_percent(
        &deployment["spec"]["strategy"]["rollingUpdate"]["maxUnavailable"],
        wanted,
        false,
    );
    let (is_so, reason, text) = if available >= wanted.saturating_sub(max_unavailable) {
        ("True", "MinimumReplicasAvailable", "Deployment has minimum availability.")
    } else {
        ("False", "MinimumReplicasUnavailable", "Deployment does not have minimum availability.")
    };
    let wall_us = api.kernel.wall_us();
    let old = deployment["status"]["conditions"].as_array();
    let now = format_timestamp(wall_us);
    let mut conditions = old.cloned().unwrap_or_default();
    let availability = Condition { kind: "Available", status: is_so, reason, message: text.into() };
    set_condition(&mut conditions, availability, &now);
    if deadline_s(&deployment).is_none() {
        conditions.retain(|it| it["type"] != PROGRESSING);
    }
    let set_name = new.map(|set| set.name());
    let progress = progressing_condition(&deployment, &status, set_name, has_begun, wall_us);
    if let Some(progress) = progress {
        set_condition(&mut conditions, progress, &now);
    }
    status["conditions"] = conditions.into();
    stores.deployments.set_status(api, &deployment, status).await;
}

fn deadline_s(deployment: &Value) -> Option<u64> {
    deployment["spec"]["progressDeadlineSeconds"].as_u64().filter(|it| *it != NO_DEADLINE_S)
}

/// Whether the rollout has made progress (`DeploymentProgressing`).
fn has_progressed(old: &Value, new: &Value) -> bool {
    let outdated = |status: &Value| {
        count_or_zero(&status["replicas"]).saturating_sub(count_or_zero(&status["updatedReplicas"]))
    };
    let has_more = |field: &&str| count_or_zero(&new[*field]) > count_or_zero(&old[*field]);
    outdated(new) < outdated(old)
        || ["updatedReplicas", "readyReplicas", "availableReplicas"].iter().any(has_more)
}

/// The new `Progressing` condition, if it changes (`syncRolloutStatus`, `checkPausedConditions`).
fn progressing_condition(
    deployment: &Value,
    status: &Value,
    set: Option<&str>,
    has_begun: bool,
    wall_us: u64,
) -> Option<Condition> {
    let deadline_s = deadline_s(deployment)?;
    let new_condition =
        |status, reason, message| Some(Condition { kind: PROGRESSING, status, reason, message });
    let of_set = |text: &str| match set {
        Some(name) => format!("ReplicaSet {name:?} {text}."),
        None => format!("Deployment {:?} {text}.", deployment.name()),
    };
    let name = set.unwrap_or_default();
    let conditions = deployment["status"]["conditions"].items().iter();
    let known = conditions.clone().find(|it| it["type"] == PROGRESSING);
    let reason = known.and_then(|it| it["reason"].as_str()).unwrap_or_default();
    if has_begun {
        return new_condition(
            "True",
            "NewReplicaSetCreated",
            format!("Created new replica set {name:?}"),
        );
    }
    if deployment["spec"]["paused"] == true {
        // Pausing does not overwrite an exceeded deadline.
        let is_news = ![PAUSED, TIMED_OUT].contains(&reason);
        return is_news.then(|| new_condition("Unknown", PAUSED, "Deployment is paused".into()))?;
    }
    let wanted = deployment["spec"]["replicas"].as_u64().unwrap_or(1);
    let is = |field: &str, number: u64| count_or_zero(&status[field]) == number;
    // Scaling a completed Deployment does not start a new rollout.
    if reason == ROLLED_OUT && is("replicas", count_or_zero(&status["updatedReplicas"])) {
        return None;
    }
    if ["replicas", "updatedReplicas", "availableReplicas"].iter().all(|field| is(field, wanted)) {
        return new_condition("True", ROLLED_OUT, of_set("has successfully progressed"));
    }
    if has_progressed(&deployment["status"], status) {
        return new_condition("True", "ReplicaSetUpdated", of_set("is progressing"));
    }
    if reason == PAUSED {
        return new_condition("Unknown", "DeploymentResumed", "Deployment is resumed".into());
    }
    let Some(known) = known else {
        set?;
        return new_condition(
            "True",
            "FoundNewReplicaSet",
            format!("Found new replica set {name:?}"),
        );
    };
    let moved_s = known["lastUpdateTime"].as_str().and_then(parse_time)?;
    let until_s = u64::try_from(moved_s).unwrap_or(0) + deadline_s;
    let is_late = reason != ROLLED_OUT && wall_us > until_s * 1_000_000;
    is_late.then(|| new_condition("False", TIMED_OUT, of_set("has timed out progressing")))?
}

/// Sets a condition, moving it to the end if it changed (`util.SetDeploymentCondition`).
/// `ReplicaSetUpdated` always refreshes its update time.
fn set_condition(conditions: &mut Vec<Value>, condition: Condition, now: &str) {
    let Condition { kind, status, reason, message } = condition;
    let mut since = Value::from(now);
    if let Some(at) = conditions.iter().position(|it| it["type"] == kind) {
        let old = &conditions[at];
        if old["status"] == status && old["reason"] == reason && reason != "ReplicaSetUpdated" {
            return;
        }
        if old["status"] == status {
            since = old["lastTransitionTime"].clone();
        }
        conditions.remove(at);
    }
    conditions.push(json!({
        "type": kind, "status": status, "reason": reason, "message": message, "lastUpdateTime": now,
        "lastTransitionTime": since,
    }));
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Ten minutes after the Unix epoch.
    const LATE_US: u64 = 600_000_000;

    fn deployment(reason: &str, replicas: u64, updated: u64) -> Value {
        json!({
            "metadata": { "name": "web" },
            "spec": { "replicas": 2, "progressDeadlineSeconds": 600 },
            "status": {
                "replicas": replicas, "updatedReplicas": updated,
                "conditions": [{ "type": PROGRESSING, "reason": reason, "lastUpdateTime": "1970-01-01T00:00:00Z" }],
            },
        })
    }

    fn reason(deployment: &Value, status: &Value, wall_us: u64) -> Option<&'static str> {
        progressing_condition(deployment, status, Some("web-1"), false, wall_us).map(|it| it.reason)
    }

    #[test]
    fn a_rollout_that_does_not_move_fails_at_its_deadline_and_not_before() {
        let stuck = deployment("ReplicaSetUpdated", 3, 1);
        assert_eq!(reason(&stuck, &stuck["status"], LATE_US), None);
        let late =
            progressing_condition(&stuck, &stuck["status"], Some("web-1"), false, LATE_US + 1);
        let late = late.expect("it has failed");
        assert_eq!((late.status, late.reason), ("False", TIMED_OUT));
        assert_eq!(late.message, "ReplicaSet \"web-1\" has timed out progressing.");
        // Progress at the last moment prevents the timeout.
        let moved = json!({ "replicas": 3, "updatedReplicas": 1, "readyReplicas": 1 });
        assert_eq!(reason(&stuck, &moved, LATE_US + 1), Some("ReplicaSetUpdated"));
        let mut patient = stuck.clone();
        patient["spec"]["progressDeadlineSeconds"] = i32::MAX.into();
        assert_eq!(reason(&patient, &moved, LATE_US + 1), None);
    }

    #[test]
    fn a_completed_rollout_does_not_time_out_later() {
        let done = deployment(ROLLED_OUT, 2, 2);
        assert_eq!(reason(&done, &done["status"], LATE_US * 2), None);
        // One of its pods is gone.
        assert_eq!(
            reason(&done, &json!({ "replicas": 1, "updatedReplicas": 1 }), LATE_US * 2),
            None
        );
    }

    #[test]
    fn a_pause_stops_the_clock() {
        let mut paused = deployment("ReplicaSetUpdated", 3, 1);
        paused["spec"]["paused"] = true.into();
        assert_eq!(reason(&paused, &paused["status"], LATE_US * 2), Some(PAUSED));
        let mut resumed = deployment(PAUSED, 3, 1);
        assert_eq!(reason(&resumed, &resumed["status"], LATE_US * 2), Some("DeploymentResumed"));
        resumed["spec"]["paused"] = true.into();
        assert_eq!(reason(&resumed, &resumed["status"], LATE_US * 2), None);
    }
}
