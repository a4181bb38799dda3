//! CPU and memory totals and percentages, after `component-helpers/resource`, and
//! `resourceFieldRef` values.
//!
//! Left out: resources already allocated by an in-place resize in progress.

use std::collections::BTreeMap;

use apimachinery::{ResourceExt, Value};

use super::value::sorted_fields;
use crate::quantity::Quantity;

pub(super) type ResourceList = BTreeMap<String, Quantity>;

/// A quantity in canonical form. Unparsable text is returned unchanged.
pub(super) fn format_quantity(amount: &Value) -> String {
    let amount = super::value::format_value(amount);
    Quantity::parse(&amount).map_or(amount, |quantity| quantity.to_string())
}

pub(super) fn parse_resource_list(list: &Value) -> ResourceList {
    let amounts = sorted_fields(list).filter_map(|(name, amount)| {
        Some((name.clone(), Quantity::parse(&super::value::format_value(amount)).ok()?))
    });
    amounts.collect()
}

pub(super) fn add_resource_list(sum: &mut ResourceList, more: &ResourceList) {
    for (name, amount) in more {
        match sum.get_mut(name) {
            Some(sum) => sum.add(amount),
            None => {
                sum.insert(name.clone(), amount.clone());
            }
        }
    }
}

fn max_resource_list(peak: &mut ResourceList, other: &ResourceList) {
    for (name, amount) in other {
        if peak.get(name).is_none_or(|known| amount.is_more_than(known)) {
            peak.insert(name.clone(), amount.clone());
        }
    }
}

/// A pod's effective `requests` or `limits`: the sum over its containers, or the peak of its init
/// containers if that is higher.
pub(super) fn pod_totals(pod: &Value, field: &str) -> ResourceList {
    let spec = &pod["spec"];
    let mut sum = ResourceList::new();
    for container in spec["containers"].items() {
        add_resource_list(&mut sum, &parse_resource_list(&container["resources"][field]));
    }
    let mut staying = ResourceList::new();
    let mut peak = ResourceList::new();
    for container in spec["initContainers"].items() {
        let own = parse_resource_list(&container["resources"][field]);
        if container["restartPolicy"] == "Always" {
            add_resource_list(&mut sum, &own);
            add_resource_list(&mut staying, &own);
            max_resource_list(&mut peak, &staying);
        } else {
            let mut now = own;
            add_resource_list(&mut now, &staying);
            max_resource_list(&mut peak, &now);
        }
    }
    max_resource_list(&mut sum, &peak);
    for (name, amount) in parse_resource_list(&spec["resources"][field]) {
        if matches!(&name[..], "cpu" | "memory") || name.starts_with("hugepages-") {
            sum.insert(name, amount);
        }
    }
    let mut overhead = parse_resource_list(&spec["overhead"]);
    if field == "limits" {
        overhead.retain(|name, _| sum.get(name).is_some_and(|limit| !limit.is_zero()));
    }
    add_resource_list(&mut sum, &overhead);
    sum
}

/// `part / whole * 100`, truncated, with the rounding of Go's `float64`: 29 of 100 is 28%.
pub(super) fn percent(part: i128, whole: i128) -> i64 {
    if whole <= 0 || part < 0 {
        return i64::MIN;
    }
    if part == 0 {
        return 0;
    }
    // Both numbers are exact floats, far below 2^53. Their quotient, rounded to 53 bits, is q / 2^shift.
    let [part, whole] = [part, whole].map(|one| one.min(i64::MAX.into()).unsigned_abs());
    let mut shift = 0;
    while (part << shift) / whole < 1 << 52 {
        shift += 1;
    }
    let quotient = divide_rounded(part << shift, whole);
    // The product has up to seven more bits, so round it to 53 bits again.
    let mut product = quotient * 100;
    let mut lost = 0;
    while product >> lost >= 1 << 53 {
        lost += 1;
    }
    product = divide_rounded(product, 1 << lost) << lost;
    i64::try_from(product >> shift).unwrap_or(i64::MIN)
}

/// Divides, rounding to nearest with ties to even.
fn divide_rounded(part: u128, whole: u128) -> u128 {
    let quotient = part / whole;
    let rest = part % whole;
    let is_up = rest * 2 > whole || (rest * 2 == whole && quotient % 2 == 1);
    quotient + u128::from(is_up)
}

/// The value of a `resourceFieldRef`, in units of its divisor, rounded up.
pub(super) fn resource_field_value(container: &Value, reference: &Value) -> String {
    let resource = reference["resource"].text();
    let Some((field, name)) = resource.split_once('.') else { return String::new() };
    let is_known =
        ["cpu", "memory", "ephemeral-storage"].contains(&name) || name.starts_with("hugepages-");
    if !is_known {
        return String::new();
    }
    let amount =
        parse_resource_list(&container["resources"][field]).remove(name).unwrap_or_default();
    let divisor =
        Quantity::parse(&super::value::format_value(&reference["divisor"])).unwrap_or_default();
    let (amount, divisor) = match name {
        "cpu" => (amount.milli(), if divisor.is_zero() { 1_000 } else { divisor.milli() }),
        _ => (amount.value(), if divisor.is_zero() { 1 } else { divisor.value() }),
    };
    let whole = amount / divisor + i128::from(amount % divisor != 0);
    match whole {
        0 if matches!(resource, "limits.cpu" | "limits.memory") => "node allocatable".into(),
        whole => whole.to_string(),
    }
}

/// `qos.GetPodQOS`
pub(super) fn pod_qos_class(pod: &Value) -> String {
    let known = pod["status"]["qosClass"].text();
    if !known.is_empty() {
        return known.into();
    }
    let spec = &pod["spec"];
    let containers = spec["initContainers"].items().iter().chain(spec["containers"].items());
    let mut classes: Vec<&str> =
        containers.map(|container| qos_class_of(&container["resources"])).collect();
    classes.dedup();
    match classes[..] {
        [] => "BestEffort".into(),
        [class] => class.into(),
        _ => "Burstable".into(),
    }
}

fn qos_class_of(requirements: &Value) -> &'static str {
    let [requests, limits] =
        ["requests", "limits"].map(|field| parse_resource_list(&requirements[field]));
    if requests.is_empty() && limits.is_empty() {
        return "BestEffort";
    }
    let classes = ["cpu", "memory"].map(|name| {
        let [request, limit] =
            [&requests, &limits].map(|amounts| amounts.get(name).cloned().unwrap_or_default());
        if request.is_more_than(&limit) || limit.is_more_than(&request) {
            "Burstable"
        } else if request.is_zero() {
            "BestEffort"
        } else {
            "Guaranteed"
        }
    });
    if classes[0] == classes[1] { classes[0] } else { "Burstable" }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn percentages_round_as_floats_do() {
        for (part, whole, expected) in [
            (29, 100, 28),
            (57, 100, 56),
            (100, 3900, 2),
            (1, 3, 33),
            (1, 1, 100),
            (0, 7, 0),
            (3, 2, 150),
        ] {
            assert_eq!(percent(part, whole), expected, "{part}/{whole}");
        }
        assert_eq!(percent(1, 0), i64::MIN);
    }

    #[test]
    fn init_containers_count_if_they_request_more() {
        let of = |cpu: &str| json!({"resources": {"requests": {"cpu": cpu}}});
        let mut sidecar = of("50m");
        sidecar["restartPolicy"] = json!("Always");
        let pod = json!({"spec": {
            "initContainers": [sidecar, of("200m")],
            "containers": [of("100m")],
        }});
        assert_eq!(pod_totals(&pod, "requests")["cpu"].to_string(), "250m");
        assert_eq!(pod_qos_class(&pod), "Burstable");
    }
}
