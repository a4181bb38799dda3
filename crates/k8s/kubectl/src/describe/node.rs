//! Describes nodes and the resources allocated to their pods.
//!
//! Left out: devices (`ResourceSlice`).

use apimachinery::{ResourceExt, Value};
use golang::url::query_escape;

use super::page::Page;
use super::related::Describer;
use super::resources::{Amounts, add, amounts, canonical, of_pod, percent};
use super::time::{age, date};
use super::value::{fields, joined};
use crate::client::Failure;
use crate::quantity::Quantity;

pub(super) async fn node(describer: &Describer<'_>, node: &Value) -> Result<Page, Failure> {
    let (metadata, spec, status) = (&node["metadata"], &node["spec"], &node["status"]);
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
        (&mut events, describer.events_about("Node", metadata, name).await)
    {
        events.extend(more);
    }
    let lease = format!("/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/{name}");
    let lease = describer.api.get(&lease).await;

    let mut page = Page::default();
    page.field(0, "Name", name);
    let roles = roles(node);
    page.field(0, "Roles", if roles.is_empty() { "<none>".into() } else { roles.join(",") });
    page.labels("Labels", &metadata["labels"]);
    page.annotations("Annotations", &metadata["annotations"]);
    page.field(0, "CreationTimestamp", date(&metadata["creationTimestamp"]));
    page.taints(&spec["taints"]);
    page.field(0, "Unschedulable", spec["unschedulable"] == true);
    match lease {
        Ok(lease) => show_lease(&mut page, &lease["spec"]),
        Err(failure) => {
            let why = failure.text();
            page.field(0, "Lease", format!("Failed to get lease: {why}"));
        }
    }
    conditions(&mut page, status["conditions"].items());
    page.line(0, "Addresses:");
    for address in status["addresses"].items() {
        page.field(1, address["type"].text(), address["address"].text());
    }
    for (title, field) in [("Capacity", "capacity"), ("Allocatable", "allocatable")] {
        if fields(&status[field]).next().is_some() {
            page.line(0, format!("{title}:"));
        }
        fields(&status[field]).for_each(|(name, amount)| page.field(1, name, canonical(amount)));
    }
    page.line(0, "System Info:");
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
        page.field(1, title, status["nodeInfo"][field].text());
    }
    if !spec["podCIDR"].text().is_empty() {
        page.field(0, "PodCIDR", spec["podCIDR"].text());
    }
    if !spec["podCIDRs"].items().is_empty() {
        page.field(0, "PodCIDRs", joined(&spec["podCIDRs"], ",", ""));
    }
    if !spec["providerID"].text().is_empty() {
        page.field(0, "ProviderID", spec["providerID"].text());
    }
    match pods {
        Some(pods) => show_pods(&mut page, status, &pods, describer.now_s),
        None => page.field(0, "Pods", "not authorized"),
    }
    describer.show_events(&mut page, events);
    Ok(page)
}

/// A node's roles, from its labels.
pub(crate) fn roles(node: &Value) -> Vec<&str> {
    let labels = fields(node.labels()).filter_map(|(key, value)| {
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

fn show_lease(page: &mut Page, spec: &Value) {
    page.line(0, "Lease:");
    let time = |field: &str| match &spec[field] {
        Value::Null => "<unset>".into(),
        time => date(time),
    };
    let holder =
        if spec["holderIdentity"].is_null() { "<unset>" } else { spec["holderIdentity"].text() };
    page.field(1, "HolderIdentity", holder);
    page.field(1, "AcquireTime", time("acquireTime"));
    page.field(1, "RenewTime", time("renewTime"));
}

fn conditions(page: &mut Page, conditions: &[Value]) {
    if !conditions.is_empty() {
        page.line(0, "Conditions:");
        let heads =
            ["Type", "Status", "LastHeartbeatTime", "LastTransitionTime", "Reason", "Message"];
        page.heads(1, &heads);
    }
    for condition in conditions {
        let [kind, status, reason, message] =
            ["type", "status", "reason", "message"].map(|field| condition[field].text());
        let [beat, change] =
            ["lastHeartbeatTime", "lastTransitionTime"].map(|field| date(&condition[field]));
        page.line(1, format!("{kind} \t{status} \t{beat} \t{change} \t{reason} \t{message}"));
    }
}

fn show_pods(page: &mut Page, status: &Value, pods: &[Value], now_s: i64) {
    let there = match amounts(&status["allocatable"]) {
        there if there.is_empty() => amounts(&status["capacity"]),
        there => there,
    };
    page.field(0, "Non-terminated Pods", format!("({} in total)", pods.len()));
    page.line(
        1,
        "Namespace\tName\t\tCPU Requests\tCPU Limits\tMemory Requests\tMemory Limits\tAge",
    );
    page.line(
        1,
        "---------\t----\t\t------------\t----------\t---------------\t-------------\t---",
    );
    let [mut requests, mut limits] = [Amounts::new(), Amounts::new()];
    for pod in pods {
        let [request, limit] = ["requests", "limits"].map(|field| of_pod(pod, field));
        let cells = ["cpu", "memory"]
            .map(|name| [&request, &limit].map(|amounts| share(amounts, &there, name)).join("\t"));
        let metadata = &pod["metadata"];
        let (namespace, name) = (metadata["namespace"].text(), metadata["name"].text());
        let age = age(&metadata["creationTimestamp"], now_s);
        page.line(1, format!("{namespace}\t{name}\t\t{}\t{age}", cells.join("\t")));
        add(&mut requests, &request);
        add(&mut limits, &limit);
    }
    page.line(0, "Allocated resources:");
    page.line(1, "(Total limits may be over 100 percent, i.e., overcommitted.)");
    page.heads(1, &["Resource", "Requests", "Limits"]);
    let huge = there.keys().filter(|name| name.starts_with("hugepages-"));
    for name in ["cpu", "memory", "ephemeral-storage"].into_iter().chain(huge.map(String::as_str)) {
        let is_there = there.get(name).is_some_and(|amount| !amount.is_zero());
        let [request, limit] = [&requests, &limits].map(|amounts| match is_there {
            true => share(amounts, &there, name),
            false => format!("{} (0%)", amounts.get(name).cloned().unwrap_or_default()),
        });
        page.line(1, format!("{name}\t{request}\t{limit}"));
    }
    let is_usual = |name: &str| {
        ["cpu", "memory", "ephemeral-storage", "pods"].contains(&name)
            || name.starts_with("hugepages-")
    };
    for name in there.keys().filter(|name| !is_usual(name)) {
        let [request, limit] =
            [&requests, &limits].map(|amounts| amounts.get(name).cloned().unwrap_or_default());
        page.line(1, format!("{name}\t{request}\t{limit}"));
    }
}

/// `100m (2%)`
fn share(taken: &Amounts, there: &Amounts, name: &str) -> String {
    let [taken, there] =
        [taken, there].map(|amounts| amounts.get(name).cloned().unwrap_or_default());
    let count = |amount: &Quantity| if name == "cpu" { amount.milli() } else { amount.value() };
    format!("{taken} ({}%)", percent(count(&taken), count(&there)))
}
