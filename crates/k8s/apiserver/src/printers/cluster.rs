//! Rows of nodes, events, and plain data kinds such as ConfigMaps.

use std::collections::BTreeSet;

use apimachinery::{ResourceExt, Value};

use super::{NONE, RowSource, UNKNOWN, count_items, join_texts, text_or};

pub(super) fn cells(kind: &str, of: &RowSource<'_>) -> Option<Vec<Value>> {
    let RowSource { object, spec, status, .. } = *of;
    let cells = match kind {
        "Node" => node_cells(of),
        "ComponentStatus" => {
            let condition = &object["conditions"][0];
            let is = if condition["status"] == "True" { "Healthy" } else { "Unhealthy" };
            vec![is.into(), condition["message"].clone(), condition["error"].text().into()]
        }
        "Namespace" => vec![status["phase"].text().into(), of.age()],
        "ConfigMap" => {
            vec![
                (count_items(&object["data"]) + count_items(&object["binaryData"])).into(),
                of.age(),
            ]
        }
        "Secret" => vec![object["type"].clone(), count_items(&object["data"]).into(), of.age()],
        "ServiceAccount" | "DeviceClass" | "ResourceClaimTemplate" => vec![of.age()],
        "Lease" => vec![spec["holderIdentity"].text().into(), of.age()],
        "RuntimeClass" => vec![object["handler"].text().into(), of.age()],
        "PriorityClass" => {
            let is_global = object["globalDefault"] == true;
            let policy = object["preemptionPolicy"].text();
            vec![object["value"].int().into(), is_global.into(), of.age(), policy.into()]
        }
        "ResourceQuota" => {
            let mut requests = Vec::new();
            let mut limits = Vec::new();
            for (name, hard) in status["hard"].as_object().into_iter().flatten() {
                let used = text_or(&status["used"][name], "0");
                let list = if name.starts_with("limits.") { &mut limits } else { &mut requests };
                list.push(format!("{name}: {used}/{}", hard.text()));
            }
            vec![requests.join(", ").into(), limits.join(", ").into(), of.age()]
        }
        "APIService" => {
            let service = &spec["service"];
            let name = if service.is_null() {
                "Local".into()
            } else {
                format!("{}/{}", service["namespace"].text(), service["name"].text())
            };
            let conditions = status["conditions"].items();
            let condition = conditions.iter().find(|own| own["type"] == "Available");
            let condition = condition.unwrap_or(&Value::Null);
            let is = text_or(&condition["status"], "Unknown");
            let available = match condition["reason"].text() {
                why if is != "True" && !why.is_empty() => format!("{is} ({why})"),
                _ => is.into(),
            };
            vec![name.into(), available.into(), of.age()]
        }
        "ResourceClaim" => vec![resource_claim_state(of).into(), of.age()],
        "ResourceSlice" => {
            let pool = spec["pool"]["name"].text();
            vec![spec["nodeName"].text().into(), spec["driver"].clone(), pool.into(), of.age()]
        }
        "DeviceTaintRule" => {
            let taint = &spec["taint"];
            let added = &taint["timeAdded"];
            let added = if added.is_null() { String::new() } else { of.time_since(added) };
            let texts = ["key", "value", "effect"].map(|field| taint[field].text().into());
            texts.into_iter().chain([added.into(), of.age()]).collect()
        }
        "StorageVersionMigration" => {
            let resource = &spec["resource"];
            let name = match resource["group"].text() {
                "" => resource["resource"].text().into(),
                group => format!("{}.{group}", resource["resource"].text()),
            };
            let known = ["Running", "Failed", "Succeeded"];
            let is_true =
                |own: &&Value| own["status"] == "True" && known.contains(&own["type"].text());
            let last = status["conditions"].items().iter().rfind(is_true);
            vec![name.into(), last.map_or("Unknown", |own| own["type"].text()).into()]
        }
        _ => return None,
    };
    Some(cells)
}

fn node_cells(of: &RowSource<'_>) -> Vec<Value> {
    let info = &of.status["nodeInfo"];
    let conditions = of.status["conditions"].items();
    let ready = match conditions.iter().rfind(|own| own["type"] == "Ready") {
        None => "Unknown",
        Some(ready) if ready["status"] == "True" => "Ready",
        Some(_) => "NotReady",
    };
    let cordoned = (of.spec["unschedulable"] == true).then_some("SchedulingDisabled");
    let mut roles = BTreeSet::new();
    for (label, value) in of.object["metadata"]["labels"].as_object().into_iter().flatten() {
        let role = match label.strip_prefix("node-role.kubernetes.io/") {
            None if label == "kubernetes.io/role" => value.text(),
            role => role.unwrap_or_default(),
        };
        roles.extend(Some(role).filter(|role| !role.is_empty()));
    }
    let roles = if roles.is_empty() { NONE.into() } else { join_texts(roles, ",") };
    let address = |kind: &str| -> Value {
        let own = of.status["addresses"].items().iter().find(|own| own["type"] == kind);
        own.map_or(NONE, |own| own["address"].text()).into()
    };
    let kernel = text_or(&info["kernelVersion"], UNKNOWN);
    let kernel = match info["architecture"].text() {
        "" => kernel.into(),
        architecture => format!("{kernel} ({architecture})"),
    };
    vec![
        join_texts([ready].into_iter().chain(cordoned), ",").into(),
        roles.into(),
        of.age(),
        info["kubeletVersion"].text().into(),
        address("InternalIP"),
        address("ExternalIP"),
        text_or(&info["osImage"], UNKNOWN).into(),
        kernel.into(),
        text_or(&info["containerRuntimeVersion"], UNKNOWN).into(),
    ]
}

/// All of an event's row, which does not begin with its name.
pub(super) fn event_cells(of: &RowSource<'_>) -> Vec<Value> {
    let all = of.object;
    let series = &of.object["series"];
    let first = if all["firstTimestamp"].is_null() {
        of.time_since(&all["eventTime"])
    } else {
        of.time_since(&all["firstTimestamp"])
    };
    let last = if !series.is_null() {
        of.time_since(&series["lastObservedTime"])
    } else if all["lastTimestamp"].is_null() {
        first.clone()
    } else {
        of.time_since(&all["lastTimestamp"])
    };
    let count = if series.is_null() { all["count"].int().max(1) } else { series["count"].int() };
    let about = &all["involvedObject"];
    let kind = about["kind"].text().to_lowercase();
    let target = match about["name"].text() {
        "" => kind,
        name => format!("{kind}/{name}"),
    };
    let source = &all["source"];
    let component = text_or(&source["component"], all["reportingComponent"].text());
    let host = text_or(&source["host"], all["reportingInstance"].text());
    let source = [component].into_iter().chain(Some(host).filter(|host| !host.is_empty()));
    vec![
        last.into(),
        all["type"].text().into(),
        all["reason"].text().into(),
        target.into(),
        about["fieldPath"].text().into(),
        join_texts(source, ", ").into(),
        all["message"].text().trim().into(),
        first.into(),
        count.into(),
        all["metadata"]["name"].clone(),
    ]
}

/// The state of a ResourceClaim.
fn resource_claim_state(of: &RowSource<'_>) -> String {
    let is_allocated = !of.status["allocation"].is_null();
    let is_reserved = is_allocated && !of.status["reservedFor"].items().is_empty();
    let states = [
        ("deleted", of.is_terminating()),
        ("pending", !is_allocated && !of.is_terminating()),
        ("allocated", is_allocated),
        ("reserved", is_reserved),
    ];
    join_texts(states.into_iter().filter(|(_, is)| *is).map(|(word, _)| word), ",")
}
