//! The scheduler's filters other than resources: `NodeUnschedulable`, `TaintToleration` and
//! `NodeAffinity`. The DaemonSet controller also uses them.

use apimachinery::{ResourceExt, Value};
use serde_json::json;

use crate::nodes::NOT_READY;
use crate::replicasets::is_ready;
use crate::tainteviction::tolerates_taint;

/// Why a node does not take a new pod: the first reason, in the order of the plugins.
pub(crate) fn rejection_reason(node: &Value, pod: &Value) -> Option<&'static str> {
    let minds = |key: &str| !tolerates(pod, &json!({ "key": key, "effect": "NoSchedule" }));
    if node["spec"]["unschedulable"] == true && minds("node.kubernetes.io/unschedulable") {
        return Some("node(s) were unschedulable");
    }
    let is_taint_on_its_way =
        !is_ready(node) && taints_with_effect(node, "NoExecute").next().is_none();
    let mut all =
        taints_with_effect(node, "NoSchedule").chain(taints_with_effect(node, "NoExecute"));
    if (is_taint_on_its_way && minds(NOT_READY)) || all.any(|taint| !tolerates(pod, taint)) {
        return Some("node(s) had untolerated taint(s)");
    }
    (!matches_selector_and_affinity(node, pod))
        .then_some("node(s) didn't match Pod's node affinity/selector")
}

/// Whether a daemon's pod that is there may stay.
pub(crate) fn should_keep_running(node: &Value, pod: &Value) -> bool {
    matches_selector_and_affinity(node, pod)
        && taints_with_effect(node, "NoExecute").all(|taint| tolerates(pod, taint))
}

fn taints_with_effect<'a>(node: &'a Value, effect: &'a str) -> impl Iterator<Item = &'a Value> {
    node["spec"]["taints"].items().iter().filter(move |it| it["effect"] == effect)
}

fn tolerates(pod: &Value, taint: &Value) -> bool {
    pod["spec"]["tolerations"].items().iter().any(|it| tolerates_taint(it, taint))
}

fn matches_selector_and_affinity(node: &Value, pod: &Value) -> bool {
    let mut wanted = pod["spec"]["nodeSelector"].as_object().into_iter().flatten();
    wanted.all(|(name, value)| node["metadata"]["labels"][name] == *value)
        && matches_node_affinity(node, pod)
}

/// Whether a node fits one of the terms that a pod's affinity asks for.
fn matches_node_affinity(node: &Value, pod: &Value) -> bool {
    let wanted =
        &pod["spec"]["affinity"]["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"];
    let Some(terms) = wanted["nodeSelectorTerms"].as_array() else { return true };
    let satisfies = |requirement: &Value, value: &Value| {
        let mut values = requirement["values"].items().iter();
        let number = |text: &Value| text.as_str()?.parse::<i64>().ok();
        let numbers = number(value).zip(number(&requirement["values"][0]));
        match requirement["operator"].as_str() {
            Some("In") => values.any(|it| it == value),
            Some("NotIn") => !values.any(|it| it == value),
            Some("Exists") => !value.is_null(),
            Some("DoesNotExist") => value.is_null(),
            Some("Gt") => numbers.is_some_and(|(label, bound)| label > bound),
            Some("Lt") => numbers.is_some_and(|(label, bound)| label < bound),
            _ => false,
        }
    };
    terms.iter().any(|term| {
        let list = |field: &str| term[field].items().to_vec();
        let labels = node.labels();
        let named = |requirement: &Value| satisfies(requirement, &node["metadata"]["name"]);
        let labelled =
            |requirement: &Value| satisfies(requirement, &labels[requirement["key"].text()]);
        list("matchFields").iter().all(named) && list("matchExpressions").iter().all(labelled)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_are_compared_as_numbers() {
        for (label, operator, fits) in [
            ("10", "Gt", true),
            ("9", "Gt", false),
            ("10", "Lt", false),
            ("8", "Lt", true),
            ("x", "Lt", false),
        ] {
            let requirement = json!({"key": "cores", "operator": operator, "values": ["9"]});
            let pod = json!({"spec": {"affinity": {"nodeAffinity": {
                "requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [{"matchExpressions": [requirement]}]},
            }}}});
            let node = json!({"metadata": {"labels": {"cores": label}}});
            assert_eq!(should_keep_running(&node, &pod), fits, "{label} {operator} 9");
        }
    }
}
