//! Pods and their templates.

use apimachinery::{ResourceExt, Value};

use super::containers::{self, Setting, requirements};
use super::page::Page;
use super::related::Describer;
use super::time::{age, date};
use super::value::{controller, selector_or_none, show};
use super::{resources, volumes};

pub(super) async fn pod(describer: &Describer<'_>, pod: &Value) -> Page {
    let (metadata, spec, status) = (&pod["metadata"], &pod["spec"], &pod["status"]);
    // The kubelet's events about a static pod use its config hash as the UID.
    let uid = match &metadata["annotations"]["kubernetes.io/config.mirror"] {
        Value::String(hash) => hash,
        _ => metadata["uid"].text(),
    };
    let events = describer.events_about("", metadata, uid).await;
    let mut page = Page::default();
    page.field(0, "Name", metadata["name"].text());
    page.field(0, "Namespace", metadata["namespace"].text());
    page.field_if(0, "Priority", &spec["priority"]);
    for (title, field) in [
        ("Priority Class Name", "priorityClassName"),
        ("Runtime Class Name", "runtimeClassName"),
        ("Service Account", "serviceAccountName"),
    ] {
        filled(&mut page, title, &spec[field]);
    }
    match spec["nodeName"].text() {
        "" => page.field(0, "Node", "<none>"),
        node => page.field(0, "Node", format!("{node}/{}", status["hostIP"].text())),
    }
    if !status["startTime"].is_null() {
        page.field(0, "Start Time", date(&status["startTime"]));
    }
    page.labels("Labels", &metadata["labels"]);
    page.annotations("Annotations", &metadata["annotations"]);
    let phase = status["phase"].text();
    let deleted = &metadata["deletionTimestamp"];
    if deleted.is_null() || matches!(phase, "Failed" | "Succeeded") {
        page.field(0, "Status", phase);
    } else {
        let age = age(deleted, describer.now_s);
        page.field(0, "Status", format!("Terminating (lasts {age})"));
        let grace = metadata["deletionGracePeriodSeconds"].int();
        page.field(0, "Termination Grace Period", format!("{grace}s"));
    }
    filled(&mut page, "Reason", &status["reason"]);
    filled(&mut page, "Message", &status["message"]);
    let profile = &spec["securityContext"]["seccompProfile"];
    filled(&mut page, "SeccompProfile", &profile["type"]);
    filled(&mut page, "LocalhostProfile", &profile["localhostProfile"]);
    page.field(0, "IP", status["podIP"].text());
    match status["podIPs"].items() {
        [] => page.field(0, "IPs", "<none>"),
        addresses => {
            page.line(0, "IPs:");
            addresses.iter().for_each(|address| page.field(1, "IP", address["ip"].text()));
        }
    }
    controlled_by(&mut page, pod);
    filled(&mut page, "NominatedNodeName", &status["nominatedNodeName"]);
    if !spec["resources"].is_null() {
        page.line(0, "Resources:");
        requirements(&mut page, 1, &spec["resources"]);
    }
    for (title, field, statuses) in [
        ("Init Containers", "initContainers", "initContainerStatuses"),
        ("Containers", "containers", "containerStatuses"),
        ("Ephemeral Containers", "ephemeralContainers", "ephemeralContainerStatuses"),
    ] {
        if field == "containers" || !spec[field].items().is_empty() {
            let setting = Setting { pod: Some(pod), statuses: &status[statuses], space: "" };
            containers::describe(&mut page, title, &spec[field], &setting);
        }
    }
    conditions(&mut page, pod);
    volumes::describe(&mut page, &spec["volumes"], "");
    page.field(0, "QoS Class", resources::quality(pod));
    placement(&mut page, spec, "");
    describer.show_events(&mut page, events);
    page
}

/// Prints a field only if it is non-empty.
fn filled(page: &mut Page, title: &str, value: &Value) {
    if !value.text().is_empty() {
        page.field(0, title, value.text());
    }
}

pub(super) fn controlled_by(page: &mut Page, object: &Value) {
    if let Some(owner) = controller(object) {
        let owner = format!("{}/{}", owner["kind"].text(), owner["name"].text());
        page.field(0, "Controlled By", owner);
    }
}

fn conditions(page: &mut Page, pod: &Value) {
    let conditions = pod["status"]["conditions"].items();
    let gates = pod["spec"]["readinessGates"].items();
    if !gates.is_empty() {
        page.line(0, "Readiness Gates:\n  Type\tStatus");
    }
    for gate in gates {
        let kind = gate["conditionType"].text();
        let status = conditions.iter().find(|condition| condition["type"] == kind);
        let status = status.map_or("<none>", |condition| condition["status"].text());
        page.line(1, format!("{kind} \t{status} "));
    }
    if !conditions.is_empty() {
        page.line(0, "Conditions:\n  Type\tStatus");
    }
    for condition in conditions {
        page.line(1, format!("{} \t{} ", condition["type"].text(), condition["status"].text()));
    }
}

/// Prints scheduling constraints.
fn placement(page: &mut Page, spec: &Value, space: &str) {
    let is_template = !space.is_empty();
    // Topology spread constraints come first for a template and last for a pod.
    if is_template {
        spread(page, spec, space);
        let class = spec["priorityClassName"].text();
        if !class.is_empty() {
            page.field(1, "Priority Class Name", class);
        }
    }
    page.labels(&format!("{space}Node-Selectors"), &spec["nodeSelector"]);
    page.tolerations(&format!("{space}Tolerations"), &spec["tolerations"]);
    if !is_template {
        spread(page, spec, space);
    }
    let group = &spec["schedulingGroup"];
    if !group.is_null() {
        page.line(0, format!("{space}SchedulingGroup:"));
        page.field(1, "PodGroupName", group["podGroupName"].text());
    }
}

fn spread(page: &mut Page, spec: &Value, space: &str) {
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
            let selector = selector_or_none(&constraint["labelSelector"]);
            page.write(&format!(" for selector {selector}"));
        }
        page.write("\n");
    }
}

/// Prints a controller's pod template.
pub(crate) fn template(page: &mut Page, template: &Value) {
    page.line(0, "Pod Template:");
    let (metadata, spec) = (&template["metadata"], &template["spec"]);
    page.labels("  Labels", &metadata["labels"]);
    if super::value::fields(&metadata["annotations"]).next().is_some() {
        page.annotations("  Annotations", &metadata["annotations"]);
    }
    let account = spec["serviceAccountName"].text();
    if !account.is_empty() {
        page.field(1, "Service Account", account);
    }
    for (title, field) in [("Init Containers", "initContainers"), ("Containers", "containers")] {
        if field == "containers" || !spec[field].items().is_empty() {
            let setting = Setting { pod: None, statuses: &Value::Null, space: "  " };
            containers::describe(page, title, &spec[field], &setting);
        }
    }
    volumes::describe(page, &spec["volumes"], "  ");
    placement(page, spec, "  ");
}

/// `Type`, `Status` and `Reason` of a controller's conditions.
pub(super) fn controller_conditions(page: &mut Page, object: &Value) {
    let conditions = object["status"]["conditions"].items();
    if !conditions.is_empty() {
        page.line(0, "Conditions:");
        page.heads(1, &["Type", "Status", "Reason"]);
    }
    for condition in conditions {
        let [kind, status, reason] =
            ["type", "status", "reason"].map(|field| condition[field].text());
        page.line(1, format!("{kind} \t{status}\t{reason}"));
    }
}

/// Formats a number, or 0 if the API server has not defaulted it.
pub(super) fn number(value: &Value) -> String {
    if value.is_null() { "0".into() } else { show(value) }
}
