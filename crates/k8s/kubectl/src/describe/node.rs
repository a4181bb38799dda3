//! Describes nodes and the resources allocated to their pods.
//!
//! Left out: devices (`ResourceSlice`).

use apimachinery::{ResourceExt, Value};
use golang::url::query_escape;

use super::description::Description;
use super::related::Describer;
use super::resources::{
    ResourceList, add_resource_list, format_quantity, parse_resource_list, percent, pod_totals,
};
use super::time::{format_age, format_date};
use super::value::{join_or, sorted_fields};
use crate::client::Failure;
use crate::quantity::Quantity;

pub(super) async fn node(describer: &Describer<'_>, node: &Value) -> Result<Description, Failure> {
    let metadata = &node["metadata"];
    let spec = &node["spec"];
    let status = &node["status"];
    let name = metadata["name"].text();
    let terms = format!("spec.nodeName={name},status.phase!=Failed,status.phase!=Succeeded");
    let pods =
        describer.list("/api/v1/pods", &format!("fieldSelector={}", query_escape(&terms))).await;
    let pods = match pods {
        Ok(pods) => Some(pods),
        Err(Failure::Status(status)) if status.reason == "Forbidden" => None,
        Err(failure) => return Err(failure),
    };
    // Some components refer to a node in events by UID, others by name.
    let mut events = describer.events(node).await;
    if let (Some(events), Some(more)) =
        (&mut events, describer.search_events("Node", metadata, name).await)
    {
        events.extend(more);
    }
    let lease = format!("/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/{name}");
    let lease = describer.api.get(&lease).await;

    let mut page = Description::default();
    page.write_field(0, "Name", name);
    let roles = roles(node);
    page.write_field(0, "Roles", if roles.is_empty() { "<none>".into() } else { roles.join(",") });
    page.write_labels("Labels", &metadata["labels"]);
    page.write_annotations("Annotations", &metadata["annotations"]);
    page.write_field(0, "CreationTimestamp", format_date(&metadata["creationTimestamp"]));
    page.write_taints(&spec["taints"]);
    page.write_field(0, "Unschedulable", spec["unschedulable"] == true);
    match lease {
        Ok(lease) => write_lease(&mut page, &lease["spec"]),
        Err(failure) => {
            let why = failure.text();
            page.write_field(0, "Lease", format!("Failed to get lease: {why}"));
        }
    }
    write_conditions(&mut page, status["conditions"].items());
    page.write_line(0, "Addresses:");
    for address in status["addresses"].items() {
        page.write_field(1, address["type"].text(), address["address"].text());
    }
    for (title, field) in [("Capacity", "capacity"), ("Allocatable", "allocatable")] {
        if sorted_fields(&status[field]).next().is_some() {
            page.write_line(0, format!("{title}:"));
        }
        sorted_fields(&status[field])
            .for_each(|(name, amount)| page.write_field(1, name, format_quantity(amount)));
    }
    page.write_line(0, "System Info:");
    for (title, field) in [
        ("Machine ID", "machineID"),
        ("System UUID", "systemUUID"),
        ("Boot ID", "bootID"),
        ("Kernel Version", "kernelVersion"),
        ("OS Image", "osImage"),
        ("Operating System", "operatingSystem"),
        ("Architecture", "architecture"),
        ("Container Runtime Version", "containerRuntimeVersion"),
        ("Kubelet Version", "kubeletVersion"),
    ] {
        page.write_field(1, title, status["nodeInfo"][field].text());
    }
    if !spec["podCIDR"].text().is_empty() {
        page.write_field(0, "PodCIDR", spec["podCIDR"].text());
    }
    if !spec["podCIDRs"].items().is_empty() {
        page.write_field(0, "PodCIDRs", join_or(&spec["podCIDRs"], ",", ""));
    }
    if !spec["providerID"].text().is_empty() {
        page.write_field(0, "ProviderID", spec["providerID"].text());
    }
    match pods {
        Some(pods) => write_pods(&mut page, status, &pods, describer.now_s),
        None => page.write_field(0, "Pods", "not authorized"),
    }
    describer.write_events(&mut page, events);
    Ok(page)
}

/// A node's roles, from its labels.
pub(crate) fn roles(node: &Value) -> Vec<&str> {
    let labels = sorted_fields(node.labels()).filter_map(|(key, value)| {
        match key.strip_prefix("node-role.kubernetes.io/") {
            Some(role) => Some(role),
            None => (key == "kubernetes.io/role").then_some(value.text()),
        }
    });
    let mut roles: Vec<&str> = labels.filter(|role| !role.is_empty()).collect();
    roles.sort_unstable();
    roles.dedup();
    roles
}

fn write_lease(page: &mut Description, spec: &Value) {
    page.write_line(0, "Lease:");
    let time = |field: &str| match &spec[field] {
        Value::Null => "<unset>".into(),
        time => format_date(time),
    };
    let holder =
        if spec["holderIdentity"].is_null() { "<unset>" } else { spec["holderIdentity"].text() };
    page.write_field(1, "HolderIdentity", holder);
    page.write_field(1, "AcquireTime", time("acquireTime"));
    page.write_field(1, "RenewTime", time("renewTime"));
}

fn write_conditions(page: &mut Description, conditions: &[Value]) {
    if !conditions.is_empty() {
        page.write_line(0, "Conditions:");
        let heads =
            ["Type", "Status", "LastHeartbeatTime", "LastTransitionTime", "Reason", "Message"];
        page.write_headers(1, &heads);
    }
    for condition in conditions {
        let [kind, status, reason, message] =
            ["type", "status", "reason", "message"].map(|field| condition[field].text());
        let [beat, change] =
            ["lastHeartbeatTime", "lastTransitionTime"].map(|field| format_date(&condition[field]));
        page.write_line(1, format!("{kind} \t{status} \t{beat} \t{change} \t{reason} \t{message}"));
    }
}

fn write_pods(page: &mut Description, status: &Value, pods: &[Value], now_s: i64) {
    let allocatable = match parse_resource_list(&status["allocatable"]) {
        allocatable if allocatable.is_empty() => parse_resource_list(&status["capacity"]),
        allocatable => allocatable,
    };
    page.write_field(0, "Non-terminated Pods", format!("({} in total)", pods.len()));
    page.write_line(
        1,
        "Namespace\tName\t\tCPU Requests\tCPU Limits\tMemory Requests\tMemory Limits\tAge",
    );
    page.write_line(
        1,
        "---------\t----\t\t------------\t----------\t---------------\t-------------\t---",
    );
    let [mut requests, mut limits] = [ResourceList::new(), ResourceList::new()];
    for pod in pods {
        let [request, limit] = ["requests", "limits"].map(|field| pod_totals(pod, field));
        let cells = ["cpu", "memory"].map(|name| {
            [&request, &limit].map(|amounts| format_usage(amounts, &allocatable, name)).join("\t")
        });
        let metadata = &pod["metadata"];
        let namespace = metadata["namespace"].text();
        let name = metadata["name"].text();
        let age = format_age(&metadata["creationTimestamp"], now_s);
        page.write_line(1, format!("{namespace}\t{name}\t\t{}\t{age}", cells.join("\t")));
        add_resource_list(&mut requests, &request);
        add_resource_list(&mut limits, &limit);
    }
    page.write_line(0, "Allocated resources:");
    page.write_line(1, "(Total limits may be over 100 percent, i.e., overcommitted.)");
    page.write_headers(1, &["Resource", "Requests", "Limits"]);
    let huge = allocatable.keys().filter(|name| name.starts_with("hugepages-"));
    for name in ["cpu", "memory", "ephemeral-storage"].into_iter().chain(huge.map(String::as_str)) {
        let is_there = allocatable.get(name).is_some_and(|amount| !amount.is_zero());
        let [request, limit] = [&requests, &limits].map(|amounts| {
            if is_there {
                format_usage(amounts, &allocatable, name)
            } else {
                format!("{} (0%)", amounts.get(name).cloned().unwrap_or_default())
            }
        });
        page.write_line(1, format!("{name}\t{request}\t{limit}"));
    }
    let is_usual = |name: &str| {
        ["cpu", "memory", "ephemeral-storage", "pods"].contains(&name)
            || name.starts_with("hugepages-")
    };
    for name in allocatable.keys().filter(|name| !is_usual(name)) {
        let [request, limit] =
            [&requests, &limits].map(|amounts| amounts.get(name).cloned().unwrap_or_default());
        page.write_line(1, format!("{name}\t{request}\t{limit}"));
    }
}

/// `100m (2%)`
fn format_usage(taken: &ResourceList, allocatable: &ResourceList, name: &str) -> String {
    let [taken, allocatable] =
        [taken, allocatable].map(|amounts| amounts.get(name).cloned().unwrap_or_default());
    let count = |amount: &Quantity| if name == "cpu" { amount.milli() } else { amount.value() };
    format!("{taken} ({}%)", percent(count(&taken), count(&allocatable)))
}
