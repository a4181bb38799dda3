//! Persistent volumes, their claims, and storage classes.

use apimachinery::{ResourceExt, Value};

use super::config::cluster_head;
use super::page::Page;
use super::related::Describer;
use super::resources::canonical;
use super::time::{age, date};
use super::value::{joined, label_set, show, show_or, texts, truth};
use super::volumes::{access_modes, source};
use crate::client::Failure;

/// The storage class. The deprecated beta annotation takes precedence.
pub(super) fn storage_class(object: &Value) -> &str {
    match &object["metadata"]["annotations"]["volume.beta.kubernetes.io/storage-class"] {
        Value::String(class) => class,
        _ => object["spec"]["storageClassName"].text(),
    }
}

fn status(page: &mut Page, object: &Value, now_s: i64) {
    match &object["metadata"]["deletionTimestamp"] {
        Value::Null => page.field(0, "Status", object["status"]["phase"].text()),
        time => page.field(0, "Status", format!("Terminating (lasts {})", age(time, now_s))),
    }
}

fn finalizers(object: &Value) -> String {
    format!("[{}]", joined(&object["metadata"]["finalizers"], " ", ""))
}

pub(super) async fn volume(describer: &Describer<'_>, volume: &Value) -> Page {
    let events = describer.events(volume).await;
    let spec = &volume["spec"];
    let mut page = cluster_head(volume);
    page.field(0, "Finalizers", finalizers(volume));
    page.field(0, "StorageClass", storage_class(volume));
    status(&mut page, volume, describer.now_s);
    let claim = match &spec["claimRef"] {
        Value::Null => String::new(),
        claim => format!("{}/{}", claim["namespace"].text(), claim["name"].text()),
    };
    page.field(0, "Claim", claim);
    page.field(0, "Reclaim Policy", spec["persistentVolumeReclaimPolicy"].text());
    page.field(0, "Access Modes", access_modes(&spec["accessModes"]));
    page.field_if(0, "VolumeMode", &spec["volumeMode"]);
    page.field(0, "Capacity", amount(&spec["capacity"]["storage"]));
    affinity(&mut page, &spec["nodeAffinity"]["required"]);
    page.field(0, "Message", volume["status"]["message"].text());
    page.line(0, "Source:");
    source(&mut page, spec);
    describer.show_events(&mut page, events);
    page
}

fn amount(amount: &Value) -> String {
    if amount.is_null() { "0".into() } else { canonical(amount) }
}

fn affinity(page: &mut Page, required: &Value) {
    if required.is_null() {
        page.field(0, "Node Affinity", "<none>");
        return;
    }
    page.field(0, "Node Affinity", "");
    let terms = required["nodeSelectorTerms"].items();
    page.field(1, "Required Terms", if terms.is_empty() { "<none>" } else { "" });
    for (index, term) in terms.iter().enumerate() {
        let requirements = term["matchExpressions"].items().iter().map(|requirement| {
            let operator = requirement["operator"].text().to_lowercase();
            let values = match joined(&requirement["values"], ", ", "") {
                values if values.is_empty() => values,
                values => format!(" [{values}]"),
            };
            format!("{} {operator}{values}", requirement["key"].text())
        });
        page.list(&format!("    Term {index}"), requirements);
    }
}

pub(super) async fn persistent_claim(
    describer: &Describer<'_>,
    object: &Value,
) -> Result<Page, Failure> {
    let metadata = &object["metadata"];
    let pods = describer.in_namespace("/api/v1", "pods", metadata["namespace"].text(), "").await?;
    let uses = |pod: &&Value| {
        let volumes = pod["spec"]["volumes"].items().iter();
        let owners = metadata["ownerReferences"].items().iter();
        volumes
            .map(|one| &one["persistentVolumeClaim"]["claimName"])
            .any(|name| name == &metadata["name"])
            || owners.filter(|it| it["kind"] == "Pod").any(|it| it["uid"] == pod["metadata"]["uid"])
    };
    let mut users: Vec<String> =
        pods.iter().filter(uses).map(|pod| pod.name().to_string()).collect();
    users.sort_unstable();
    let events = describer.events(object).await;
    let mut page = Page::default();
    page.field(0, "Name", metadata["name"].text());
    page.field(0, "Namespace", metadata["namespace"].text());
    page.field(0, "StorageClass", storage_class(object));
    status(&mut page, object, describer.now_s);
    claim_body(&mut page, object, 0, true);
    page.list("Used By", users);
    let conditions = object["status"]["conditions"].items();
    if !conditions.is_empty() {
        page.line(0, "Conditions:");
        page.line(1, "Type\tStatus\tLastProbeTime\tLastTransitionTime\tReason\tMessage");
        page.line(1, "----\t------\t-----------------\t------------------\t------\t-------");
    }
    for condition in conditions {
        let [kind, status, reason, message] =
            ["type", "status", "reason", "message"].map(|field| condition[field].text());
        let [probe, change] =
            ["lastProbeTime", "lastTransitionTime"].map(|field| date(&condition[field]));
        page.line(1, format!("{kind} \t{status} \t{probe} \t{change} \t{reason} \t{message}"));
    }
    describer.show_events(&mut page, events);
    Ok(page)
}

/// A claim template embedded in a pod.
pub(super) fn claim(page: &mut Page, claim: &Value, level: usize) {
    page.field(level, "StorageClass", storage_class(claim));
    claim_body(page, claim, level, false);
}

fn claim_body(page: &mut Page, claim: &Value, level: usize, is_whole: bool) {
    let (metadata, spec, status) = (&claim["metadata"], &claim["spec"], &claim["status"]);
    page.field(level, "Volume", spec["volumeName"].text());
    page.nested = level;
    page.labels("Labels", &metadata["labels"]);
    page.annotations("Annotations", &metadata["annotations"]);
    page.nested = 0;
    if is_whole {
        page.field(0, "Finalizers", finalizers(claim));
    }
    // Only a bound claim has a capacity and access modes.
    let (capacity, modes) = match spec["volumeName"].text() {
        "" => (String::new(), String::new()),
        _ => (amount(&status["capacity"]["storage"]), access_modes(&status["accessModes"])),
    };
    page.field(level, "Capacity", capacity);
    page.field(level, "Access Modes", modes);
    page.field_if(level, "VolumeMode", &spec["volumeMode"]);
    let source = &spec["dataSource"];
    if !source.is_null() {
        page.line(level, "DataSource:");
        page.field_if(level + 1, "APIGroup", &source["apiGroup"]);
        page.field(level + 1, "Kind", source["kind"].text());
        page.field(level + 1, "Name", source["name"].text());
    }
}

pub(super) async fn class(describer: &Describer<'_>, class: &Value) -> Page {
    let events = describer.events(class).await;
    let annotations = class.annotations();
    let is_default = ["storageclass", "storageclass.beta"]
        .iter()
        .any(|name| annotations[format!("{name}.kubernetes.io/is-default-class")] == "true");
    let mut page = Page::default();
    page.field(0, "Name", class.name());
    page.field(0, "IsDefaultClass", if is_default { "Yes" } else { "No" });
    page.field(0, "Annotations", label_set(annotations));
    page.field(0, "Provisioner", class["provisioner"].text());
    page.field(0, "Parameters", label_set(&class["parameters"]));
    let expands = &class["allowVolumeExpansion"];
    page.field(
        0,
        "AllowVolumeExpansion",
        if expands.is_null() { "<unset>" } else { truth(expands) },
    );
    match texts(&class["mountOptions"]) {
        options if options.is_empty() => page.field(0, "MountOptions", "<none>"),
        options => {
            page.line(0, "MountOptions:");
            options.iter().for_each(|option| page.line(1, option));
        }
    }
    page.field_if(0, "ReclaimPolicy", &class["reclaimPolicy"]);
    page.field_if(0, "VolumeBindingMode", &class["volumeBindingMode"]);
    if let Some(terms) = class["allowedTopologies"].as_array() {
        page.field(0, "AllowedTopologies", if terms.is_empty() { "<none>" } else { "" });
        for (index, term) in terms.iter().enumerate() {
            let requirements = term["matchLabelExpressions"].items().iter().map(|requirement| {
                let values = joined(&requirement["values"], ", ", "");
                format!("{} in [{values}]", requirement["key"].text())
            });
            page.list(&format!("  Term {index}"), requirements);
        }
    }
    describer.show_events(&mut page, events);
    page
}

pub(super) async fn attributes_class(describer: &Describer<'_>, class: &Value) -> Page {
    let events = describer.events(class).await;
    let mut page = Page::default();
    page.field(0, "Name", class.name());
    page.field(0, "Annotations", label_set(class.annotations()));
    page.field(0, "DriverName", class["driverName"].text());
    page.field(0, "Parameters", label_set(&class["parameters"]));
    describer.show_events(&mut page, events);
    page
}

pub(super) async fn csi_node(describer: &Describer<'_>, node: &Value) -> Page {
    let events = describer.events(node).await;
    let mut page = cluster_head(node);
    page.field(0, "CreationTimestamp", date(&node["metadata"]["creationTimestamp"]));
    page.line(0, "Spec:");
    if !node["spec"]["drivers"].is_null() {
        page.line(1, "Drivers:");
    }
    for driver in node["spec"]["drivers"].items() {
        page.line(2, format!("{}:", driver["name"].text()));
        page.field(3, "Node ID", driver["nodeID"].text());
        if !driver["allocatable"]["count"].is_null() {
            page.line(3, "Allocatables:");
            page.field(4, "Count", show(&driver["allocatable"]["count"]));
        }
        page.field_if(3, "Topology Keys", &driver["topologyKeys"]);
    }
    describer.show_events(&mut page, events);
    page
}

/// `PriorityClass`, which has no namespace either.
pub(super) async fn priority_class(describer: &Describer<'_>, class: &Value) -> Page {
    let events = describer.events(class).await;
    let mut page = Page::default();
    page.field(0, "Name", class.name());
    page.field(0, "Value", show_or(&class["value"], "0"));
    page.field(0, "GlobalDefault", class["globalDefault"] == true);
    page.field(0, "PreemptionPolicy", class["preemptionPolicy"].text());
    page.field(0, "Description", class["description"].text());
    page.field(0, "Annotations", label_set(class.annotations()));
    describer.show_events(&mut page, events);
    page
}
