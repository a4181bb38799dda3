//! Pods and their templates.

use apimachinery::{ResourceExt, Value};

use super::containers::{self, DescribeOptions, write_resources};
use super::description::Description;
use super::related::Describer;
use super::time::{format_age, format_date};
use super::value::{controller_ref, format_selector_or_none, format_value};
use super::{resources, volumes};

pub(super) async fn pod(describer: &Describer<'_>, pod: &Value) -> Description {
    let metadata = &pod["metadata"];
    let spec = &pod["spec"];
    let status = &pod["status"];
    // The kubelet's events about a static pod use its config hash as the UID.
    let uid = match &metadata["annotations"]["kubernetes.io/config.mirror"] {
        Value::String(hash) => hash,
        _ => metadata["uid"].text(),
    };
    let events = describer.search_events("", metadata, uid).await;
    let mut page = Description::default();
    page.write_field(0, "Name", metadata["name"].text());
    page.write_field(0, "Namespace", metadata["namespace"].text());
    page.write_optional_field(0, "Priority", &spec["priority"]);
    for (title, field) in [
        ("Priority Class Name", "priorityClassName"),
        ("Runtime Class Name", "runtimeClassName"),
        ("Service Account", "serviceAccountName"),
    ] {
        write_non_empty(&mut page, title, &spec[field]);
    }
    match spec["nodeName"].text() {
        "" => page.write_field(0, "Node", "<none>"),
        node => page.write_field(0, "Node", format!("{node}/{}", status["hostIP"].text())),
    }
    if !status["startTime"].is_null() {
        page.write_field(0, "Start Time", format_date(&status["startTime"]));
    }
    page.write_labels("Labels", &metadata["labels"]);
    page.write_annotations("Annotations", &metadata["annotations"]);
    let phase = status["phase"].text();
    let deleted = &metadata["deletionTimestamp"];
    if deleted.is_null() || matches!(phase, "Failed" | "Succeeded") {
        page.write_field(0, "Status", phase);
    } else {
        let age = format_age(deleted, describer.now_s);
        page.write_field(0, "Status", format!("Terminating (lasts {age})"));
        let grace = metadata["deletionGracePeriodSeconds"].int();
        page.write_field(0, "Termination Grace Period", format!("{grace}s"));
    }
    write_non_empty(&mut page, "Reason", &status["reason"]);
    write_non_empty(&mut page, "Message", &status["message"]);
    let profile = &spec["securityContext"]["seccompProfile"];
    write_non_empty(&mut page, "SeccompProfile", &profile["type"]);
    write_non_empty(&mut page, "LocalhostProfile", &profile["localhostProfile"]);
    page.write_field(0, "IP", status["podIP"].text());
    match status["podIPs"].items() {
        [] => page.write_field(0, "IPs", "<none>"),
        addresses => {
            page.write_line(0, "IPs:");
            addresses.iter().for_each(|address| page.write_field(1, "IP", address["ip"].text()));
        }
    }
    write_controlled_by(&mut page, pod);
    write_non_empty(&mut page, "NominatedNodeName", &status["nominatedNodeName"]);
    if !spec["resources"].is_null() {
        page.write_line(0, "Resources:");
        write_resources(&mut page, 1, &spec["resources"]);
    }
    for (title, field, statuses) in [
        ("Init Containers", "initContainers", "initContainerStatuses"),
        ("Containers", "containers", "containerStatuses"),
        ("Ephemeral Containers", "ephemeralContainers", "ephemeralContainerStatuses"),
    ] {
        if field == "containers" || !spec[field].items().is_empty() {
            let setting =
                DescribeOptions { pod: Some(pod), statuses: &status[statuses], indent: "" };
            containers::describe(&mut page, title, &spec[field], &setting);
        }
    }
    write_conditions(&mut page, pod);
    volumes::describe(&mut page, &spec["volumes"], "");
    page.write_field(0, "QoS Class", resources::pod_qos_class(pod));
    write_scheduling(&mut page, spec, "");
    describer.write_events(&mut page, events);
    page
}

/// Prints a field only if it is non-empty.
fn write_non_empty(page: &mut Description, title: &str, value: &Value) {
    if !value.text().is_empty() {
        page.write_field(0, title, value.text());
    }
}

pub(super) fn write_controlled_by(page: &mut Description, object: &Value) {
    if let Some(owner) = controller_ref(object) {
        let owner = format!("{}/{}", owner["kind"].text(), owner["name"].text());
        page.write_field(0, "Controlled By", owner);
    }
}

fn write_conditions(page: &mut Description, pod: &Value) {
    let conditions = pod["status"]["conditions"].items();
    let gates = pod["spec"]["readinessGates"].items();
    if !gates.is_empty() {
        page.write_line(0, "Readiness Gates:\n  Type\tStatus");
    }
    for gate in gates {
        let kind = gate["conditionType"].text();
        let status = conditions.iter().find(|condition| condition["type"] == kind);
        let status = status.map_or("<none>", |condition| condition["status"].text());
        page.write_line(1, format!("{kind} \t{status} "));
    }
    if !conditions.is_empty() {
        page.write_line(0, "Conditions:\n  Type\tStatus");
    }
    for condition in conditions {
        page.write_line(
            1,
            format!("{} \t{} ", condition["type"].text(), condition["status"].text()),
        );
    }
}

/// Prints scheduling constraints.
fn write_scheduling(page: &mut Description, spec: &Value, space: &str) {
    let is_template = !space.is_empty();
    // Topology spread constraints come first for a template and last for a pod.
    if is_template {
        write_topology_spread(page, spec, space);
        let class = spec["priorityClassName"].text();
        if !class.is_empty() {
            page.write_field(1, "Priority Class Name", class);
        }
    }
    page.write_labels(&format!("{space}Node-Selectors"), &spec["nodeSelector"]);
    page.write_tolerations(&format!("{space}Tolerations"), &spec["tolerations"]);
    if !is_template {
        write_topology_spread(page, spec, space);
    }
    let group = &spec["schedulingGroup"];
    if !group.is_null() {
        page.write_line(0, format!("{space}SchedulingGroup:"));
        page.write_field(1, "PodGroupName", group["podGroupName"].text());
    }
}

fn write_topology_spread(page: &mut Description, spec: &Value, space: &str) {
    let mut constraints: Vec<&Value> = spec["topologySpreadConstraints"].items().iter().collect();
    constraints.sort_by_key(|constraint| constraint["topologyKey"].text());
    if constraints.is_empty() {
        return;
    }
    page.write(&format!("{space}Topology Spread Constraints:\t"));
    for (index, constraint) in constraints.into_iter().enumerate() {
        if index > 0 {
            page.write(&format!("{space}\t"));
        }
        let [key, action] =
            ["topologyKey", "whenUnsatisfiable"].map(|field| constraint[field].text());
        let skew = constraint["maxSkew"].int();
        page.write(&format!("{key}:{action} when max skew {skew} is exceeded"));
        if !constraint["labelSelector"].is_null() {
            let selector = format_selector_or_none(&constraint["labelSelector"]);
            page.write(&format!(" for selector {selector}"));
        }
        page.write("\n");
    }
}

/// Prints a controller's pod template.
pub(crate) fn write_template(page: &mut Description, template: &Value) {
    page.write_line(0, "Pod Template:");
    let metadata = &template["metadata"];
    let spec = &template["spec"];
    page.write_labels("  Labels", &metadata["labels"]);
    if super::value::sorted_fields(&metadata["annotations"]).next().is_some() {
        page.write_annotations("  Annotations", &metadata["annotations"]);
    }
    let account = spec["serviceAccountName"].text();
    if !account.is_empty() {
        page.write_field(1, "Service Account", account);
    }
    for (title, field) in [("Init Containers", "initContainers"), ("Containers", "containers")] {
        if field == "containers" || !spec[field].items().is_empty() {
            let setting = DescribeOptions { pod: None, statuses: &Value::Null, indent: "  " };
            containers::describe(page, title, &spec[field], &setting);
        }
    }
    volumes::describe(page, &spec["volumes"], "  ");
    write_scheduling(page, spec, "  ");
}

/// `Type`, `Status` and `Reason` of a controller's conditions.
pub(super) fn write_controller_conditions(page: &mut Description, object: &Value) {
    let conditions = object["status"]["conditions"].items();
    if !conditions.is_empty() {
        page.write_line(0, "Conditions:");
        page.write_headers(1, &["Type", "Status", "Reason"]);
    }
    for condition in conditions {
        let [kind, status, reason] =
            ["type", "status", "reason"].map(|field| condition[field].text());
        page.write_line(1, format!("{kind} \t{status}\t{reason}"));
    }
}

/// Formats a number, or 0 if the API server has not defaulted it.
pub(super) fn format_number(value: &Value) -> String {
    if value.is_null() { "0".into() } else { format_value(value) }
}
