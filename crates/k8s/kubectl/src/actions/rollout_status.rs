//! The `rollout status` messages for deployments, daemon sets and stateful sets
//! (`polymorphichelpers`).

use apimachinery::{ResourceExt, Value};

const REVISION: &str = "deployment.kubernetes.io/revision";

/// A rollout's status message, and whether the rollout is complete.
pub(super) fn status_message(object: &Value, revision: i64) -> Result<(String, bool), String> {
    let metadata = &object["metadata"];
    let spec = &object["spec"];
    let status = &object["status"];
    let name = metadata["name"].text();
    let count = |field: &str| status[field].int();
    let is_seen = metadata["generation"].int() <= count("observedGeneration");
    let waits = |text: String| Ok((format!("Waiting for {text}...\n"), false));
    match object["kind"].text() {
        "Deployment" => {
            let running = metadata["annotations"][REVISION].text().parse().unwrap_or(0);
            if revision > 0 && revision != running {
                return Err(format!(
                    "desired revision ({revision}) is different from the running revision ({running})"
                ));
            }
            if !is_seen {
                return waits("deployment spec update to be observed".into());
            }
            let conditions = status["conditions"].items().iter();
            let mut progressing = conditions.filter(|one| one["type"] == "Progressing");
            if progressing.next().is_some_and(|one| one["reason"] == "ProgressDeadlineExceeded") {
                return Err(format!("deployment \"{name}\" exceeded its progress deadline"));
            }
            let updated = count("updatedReplicas");
            let all = count("replicas");
            let available = count("availableReplicas");
            let wanted = spec["replicas"].as_i64().unwrap_or(updated);
            let rest = if updated < wanted {
                format!("{updated} out of {wanted} new replicas have been updated")
            } else if all > updated {
                format!("{} old replicas are pending termination", all - updated)
            } else if available < updated {
                format!("{available} of {updated} updated replicas are available")
            } else {
                return Ok((format!("deployment \"{name}\" successfully rolled out\n"), true));
            };
            waits(format!("deployment \"{name}\" rollout to finish: {rest}"))
        }
        "DaemonSet" | "StatefulSet" if spec["updateStrategy"]["type"] != "RollingUpdate" => {
            Err("rollout status is only available for RollingUpdate strategy type".into())
        }
        "DaemonSet" => {
            let updated = count("updatedNumberScheduled");
            let wanted = count("desiredNumberScheduled");
            let available = count("numberAvailable");
            let rest = if !is_seen {
                return waits("daemon set spec update to be observed".into());
            } else if updated < wanted {
                format!("{updated} out of {wanted} new pods have been updated")
            } else if available < wanted {
                format!("{available} of {wanted} updated pods are available")
            } else {
                return Ok((format!("daemon set \"{name}\" successfully rolled out\n"), true));
            };
            waits(format!("daemon set \"{name}\" rollout to finish: {rest}"))
        }
        "StatefulSet" => {
            if !is_seen || count("observedGeneration") == 0 {
                return waits("statefulset spec update to be observed".into());
            }
            let ready = count("readyReplicas");
            let updated = count("updatedReplicas");
            let wanted = spec["replicas"].as_i64().unwrap_or(ready);
            if ready < wanted {
                return waits(format!("{} pods to be ready", wanted - ready));
            }
            let now = status["currentRevision"].text();
            let new = status["updateRevision"].text();
            let rolling = &spec["updateStrategy"]["rollingUpdate"];
            let left = wanted - rolling["partition"].int();
            if !rolling.is_null() {
                return if updated < left && !rolling["partition"].is_null() {
                    waits(format!(
                        "partitioned roll out to finish: {updated} out of {left} new pods have been updated"
                    ))
                } else {
                    Ok((
                        format!(
                            "partitioned roll out complete: {updated} new pods have been updated...\n"
                        ),
                        true,
                    ))
                };
            }
            let pods = if now == new { count("currentReplicas") } else { updated };
            let text = if now == new {
                format!("statefulset rolling update complete {pods} pods at revision {now}...\n")
            } else {
                format!(
                    "waiting for statefulset rolling update to complete {pods} pods at revision {new}...\n"
                )
            };
            Ok((text, now == new))
        }
        kind => {
            let version = object["apiVersion"].text();
            let group =
                version.split_once('/').map_or(String::new(), |(group, _)| format!(".{group}"));
            Err(format!("no status viewer has been implemented for {kind}{group}"))
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn stateful_sets_report_rollout_progress() {
        let mut set = json!({
            "kind": "StatefulSet",
            "metadata": {"name": "db", "generation": 2},
            "spec": {"replicas": 3, "updateStrategy": {"type": "RollingUpdate"}},
            "status": {"observedGeneration": 1},
        });
        let message = |set: &Value| status_message(set, 0).map(|(text, _)| text);
        let waits = |detail: &str| Ok(format!("Waiting for {detail}...\n"));
        assert_eq!(message(&set), waits("statefulset spec update to be observed"));
        set["status"] = json!({"observedGeneration": 2, "readyReplicas": 1});
        assert_eq!(message(&set), waits("2 pods to be ready"));
        set["status"]["readyReplicas"] = json!(3);
        set["spec"]["updateStrategy"]["rollingUpdate"] = json!({"partition": 1});
        let rest = "partitioned roll out to finish: 0 out of 2 new pods have been updated";
        assert_eq!(message(&set), waits(rest));
        set["spec"]["updateStrategy"]["type"] = json!("OnDelete");
        let why = "rollout status is only available for RollingUpdate strategy type";
        assert_eq!(message(&set), Err(why.into()));
    }
}
