//! Rows of nodes, events, and plain data kinds such as ConfigMaps.

use std::collections::BTreeSet;

use apimachinery::Value;

use super::{NONE, Object, UNKNOWN, count, int, items, joined, text, text_or};

pub(super) fn cells(kind: &str, of: &Object<'_>) -> Option<Vec<Value>> {
    let Object { all, spec, status, .. } = *of;
    let cells = match kind {
        "Node" => node(of),
        "ComponentStatus" => {
            let condition = &all["conditions"][0];
            let is = if condition["status"] == "True" { "Healthy" } else { "Unhealthy" };
            vec![is.into(), condition["message"].clone(), text(&condition["error"]).into()]
        }
        "Namespace" => vec![text(&status["phase"]).into(), of.age()],
        "ConfigMap" => {
            vec![(count(&all["data"]) + count(&all["binaryData"])).into(), of.age()]
        }
        "Secret" => vec![all["type"].clone(), count(&all["data"]).into(), of.age()],
        "ServiceAccount" | "DeviceClass" | "ResourceClaimTemplate" => vec![of.age()],
        "Lease" => vec![text(&spec["holderIdentity"]).into(), of.age()],
        "RuntimeClass" => vec![text(&all["handler"]).into(), of.age()],
        "PriorityClass" => {
            let is_global = all["globalDefault"] == true;
            let policy = text(&all["preemptionPolicy"]);
            vec![int(&all["value"]).into(), is_global.into(), of.age(), policy.into()]
        }
        "ResourceQuota" => {
            let (mut requests, mut limits) = (Vec::new(), Vec::new());
            for (name, hard) in status["hard"].as_object().into_iter().flatten() {
                let used = text_or(&status["used"][name], "0");
                let list = if name.starts_with("limits.") { &mut limits } else { &mut requests };
                list.push(format!("{name}: {used}/{}", text(hard)));
            }
            vec![requests.join(", ").into(), limits.join(", ").into(), of.age()]
        }
        "APIService" => {
            let service = &spec["service"];
            let name = match service.is_null() {
                true => "Local".into(),
                false => format!("{}/{}", text(&service["namespace"]), text(&service["name"])),
            };
            let conditions = items(&status["conditions"]);
            let condition = conditions.iter().find(|own| own["type"] == "Available");
            let condition = condition.unwrap_or(&Value::Null);
            let is = text_or(&condition["status"], "Unknown");
            let available = match text(&condition["reason"]) {
                why if is != "True" && !why.is_empty() => format!("{is} ({why})"),
                _ => is.into(),
            };
            vec![name.into(), available.into(), of.age()]
        }
        "ResourceClaim" => vec![claim(of).into(), of.age()],
        "ResourceSlice" => {
            let pool = text(&spec["pool"]["name"]);
            vec![text(&spec["nodeName"]).into(), spec["driver"].clone(), pool.into(), of.age()]
        }
        "DeviceTaintRule" => {
            let taint = &spec["taint"];
            let added = &taint["timeAdded"];
            let added = if added.is_null() { String::new() } else { of.since(added) };
            let texts = ["key", "value", "effect"].map(|field| text(&taint[field]).into());
            texts.into_iter().chain([added.into(), of.age()]).collect()
        }
        "StorageVersionMigration" => {
            let resource = &spec["resource"];
            let name = match text(&resource["group"]) {
                "" => text(&resource["resource"]).into(),
                group => format!("{}.{group}", text(&resource["resource"])),
            };
            let known = ["Running", "Failed", "Succeeded"];
            let is_true =
                |own: &&Value| own["status"] == "True" && known.contains(&text(&own["type"]));
            let last = items(&status["conditions"]).iter().rfind(is_true);
            vec![name.into(), last.map_or("Unknown", |own| text(&own["type"])).into()]
        }
        _ => return None,
    };
    Some(cells)
}

fn node(of: &Object<'_>) -> Vec<Value> {
    let (info, conditions) = (&of.status["nodeInfo"], items(&of.status["conditions"]));
    let ready = match conditions.iter().rfind(|own| own["type"] == "Ready") {
        None => "Unknown",
        Some(ready) if ready["status"] == "True" => "Ready",
        Some(_) => "NotReady",
    };
    let cordoned = (of.spec["unschedulable"] == true).then_some("SchedulingDisabled");
    let mut roles = BTreeSet::new();
    for (label, value) in of.all["metadata"]["labels"].as_object().into_iter().flatten() {
        let role = match label.strip_prefix("node-role.kubernetes.io/") {
            None if label == "kubernetes.io/role" => text(value),
            role => role.unwrap_or_default(),
        };
        roles.extend(Some(role).filter(|role| !role.is_empty()));
    }
    let roles = if roles.is_empty() { NONE.into() } else { joined(roles, ",") };
    let address = |kind: &str| -> Value {
        let own = items(&of.status["addresses"]).iter().find(|own| own["type"] == kind);
        own.map_or(NONE, |own| text(&own["address"])).into()
    };
    let kernel = text_or(&info["kernelVersion"], UNKNOWN);
    let kernel = match text(&info["architecture"]) {
        "" => kernel.into(),
        architecture => format!("{kernel} ({architecture})"),
    };
    vec![
        joined([ready].into_iter().chain(cordoned), ",").into(),
        roles.into(),
        of.age(),
        text(&info["kubeletVersion"]).into(),
        address("InternalIP"),
        address("ExternalIP"),
        text_or(&info["osImage"], UNKNOWN).into(),
        kernel.into(),
        text_or(&info["containerRuntimeVersion"], UNKNOWN).into(),
    ]
}

/// All of an event's row, which does not begin with its name.
pub(super) fn event(of: &Object<'_>) -> Vec<Value> {
    let (all, series) = (of.all, &of.all["series"]);
    let first = match all["firstTimestamp"].is_null() {
        true => of.since(&all["eventTime"]),
        false => of.since(&all["firstTimestamp"]),
    };
    let last = if !series.is_null() {
        of.since(&series["lastObservedTime"])
    } else if all["lastTimestamp"].is_null() {
        first.clone()
    } else {
        of.since(&all["lastTimestamp"])
    };
    let count = if series.is_null() { int(&all["count"]).max(1) } else { int(&series["count"]) };
    let about = &all["involvedObject"];
    let kind = text(&about["kind"]).to_lowercase();
    let target = match text(&about["name"]) {
        "" => kind,
        name => format!("{kind}/{name}"),
    };
    let source = &all["source"];
    let component = text_or(&source["component"], text(&all["reportingComponent"]));
    let host = text_or(&source["host"], text(&all["reportingInstance"]));
    let source = [component].into_iter().chain(Some(host).filter(|host| !host.is_empty()));
    vec![
        last.into(),
        text(&all["type"]).into(),
        text(&all["reason"]).into(),
        target.into(),
        text(&about["fieldPath"]).into(),
        joined(source, ", ").into(),
        text(&all["message"]).trim().into(),
        first.into(),
        count.into(),
        all["metadata"]["name"].clone(),
    ]
}

/// The state of a ResourceClaim.
fn claim(of: &Object<'_>) -> String {
    let is_allocated = !of.status["allocation"].is_null();
    let is_reserved = is_allocated && !items(&of.status["reservedFor"]).is_empty();
    let states = [
        ("deleted", of.is_terminating()),
        ("pending", !is_allocated && !of.is_terminating()),
        ("allocated", is_allocated),
        ("reserved", is_reserved),
    ];
    joined(states.into_iter().filter(|(_, is)| *is).map(|(word, _)| word), ",")
}
