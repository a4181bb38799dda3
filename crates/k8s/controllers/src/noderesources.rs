//! Checks a pod's requests against a node's allocatable resources
//! (`pkg/scheduler/framework/plugins/noderesources`).
//!
//! Left out: resources other than CPU and memory, pod-level requests and overhead, and preemption.

use apimachinery::kinds::quantity;
use apimachinery::{ResourceExt, Value};

/// The reasons why a pod does not fit beside those that are on a node.
pub(crate) fn insufficient_resources(
    node: &Value,
    node_pods: &[&Value],
    pod: &Value,
) -> Vec<String> {
    let is_insufficient = |resource: &&str| {
        let wanted = requested_nanos(pod, resource);
        let with_others = || {
            node_pods
                .iter()
                .map(|pod| requested_nanos(pod, resource))
                .fold(wanted, i128::saturating_add)
        };
        wanted > 0 && with_others() > quantity_nanos(&node["status"]["allocatable"][resource])
    };
    ["cpu", "memory"]
        .into_iter()
        .filter(is_insufficient)
        .map(|it| format!("Insufficient {it}"))
        .collect()
}

/// The pod's peak request: init containers run one at a time, and sidecars keep running.
fn requested_nanos(pod: &Value, resource: &str) -> i128 {
    let mut running = 0_i128;
    let mut peak = 0;
    for list in ["initContainers", "containers"] {
        for container in pod["spec"][list].items() {
            let with = running
                .saturating_add(quantity_nanos(&container["resources"]["requests"][resource]));
            peak = with.max(peak);
            if list == "containers" || container["restartPolicy"] == "Always" {
                running = with;
            }
        }
    }
    peak
}

fn quantity_nanos(amount: &Value) -> i128 {
    match amount.as_str().map(quantity::parse) {
        Some(Ok(amount)) => amount.map_or(i128::MAX, |amount| amount.nanos),
        _ => 0,
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn init_containers_count_one_at_a_time_and_sidecars_all_along() {
        let of = |cpu: &str| json!({"resources": {"requests": {"cpu": cpu}}});
        let mut sidecar = of("500m");
        sidecar["restartPolicy"] = json!("Always");
        let node = json!({"status": {"allocatable": {"cpu": "2"}}});
        for (first, then, fits) in [
            (json!([of("2"), of("2")]), "2", true),
            (json!([of("2001m")]), "1", false),
            (json!([of("2"), sidecar]), "1500m", true),
            (json!([sidecar, of("2")]), "1", false),
            (json!([sidecar]), "1501m", false),
        ] {
            let pod = json!({"spec": {"initContainers": first, "containers": [of(then)]}});
            assert_eq!(insufficient_resources(&node, &[], &pod).is_empty(), fits, "{pod}");
        }
    }
}
