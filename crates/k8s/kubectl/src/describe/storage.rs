//! Persistent volumes, their claims, and storage classes.

use apimachinery::{ResourceExt, Value};

use super::config::cluster_header;
use super::description::Description;
use super::related::Describer;
use super::resources::format_quantity;
use super::time::{format_age, format_date};
use super::value::{format_bool, format_labels, format_or, format_value, join_or, string_list};
use super::volumes::{format_access_modes, write_source};
use crate::client::Failure;

/// The storage class. The deprecated beta annotation takes precedence.
pub(super) fn storage_class_name(object: &Value) -> &str {
    match &object["metadata"]["annotations"]["volume.beta.kubernetes.io/storage-class"] {
        Value::String(class) => class,
        _ => object["spec"]["storageClassName"].text(),
    }
}

fn write_status(page: &mut Description, object: &Value, now_s: i64) {
    match &object["metadata"]["deletionTimestamp"] {
        Value::Null => page.write_field(0, "Status", object["status"]["phase"].text()),
        time => page.write_field(
            0,
            "Status",
            format!("Terminating (lasts {})", format_age(time, now_s)),
        ),
    }
}

fn format_finalizers(object: &Value) -> String {
    format!("[{}]", join_or(&object["metadata"]["finalizers"], " ", ""))
}

pub(super) async fn persistent_volume(describer: &Describer<'_>, volume: &Value) -> Description {
    let events = describer.events(volume).await;
    let spec = &volume["spec"];
    let mut page = cluster_header(volume);
    page.write_field(0, "Finalizers", format_finalizers(volume));
    page.write_field(0, "StorageClass", storage_class_name(volume));
    write_status(&mut page, volume, describer.now_s);
    let claim = match &spec["claimRef"] {
        Value::Null => String::new(),
        claim => format!("{}/{}", claim["namespace"].text(), claim["name"].text()),
    };
    page.write_field(0, "Claim", claim);
    page.write_field(0, "Reclaim Policy", spec["persistentVolumeReclaimPolicy"].text());
    page.write_field(0, "Access Modes", format_access_modes(&spec["accessModes"]));
    page.write_optional_field(0, "VolumeMode", &spec["volumeMode"]);
    page.write_field(0, "Capacity", format_amount(&spec["capacity"]["storage"]));
    write_node_affinity(&mut page, &spec["nodeAffinity"]["required"]);
    page.write_field(0, "Message", volume["status"]["message"].text());
    page.write_line(0, "Source:");
    write_source(&mut page, spec);
    describer.write_events(&mut page, events);
    page
}

fn format_amount(amount: &Value) -> String {
    if amount.is_null() { "0".into() } else { format_quantity(amount) }
}

fn write_node_affinity(page: &mut Description, required: &Value) {
    if required.is_null() {
        page.write_field(0, "Node Affinity", "<none>");
        return;
    }
    page.write_field(0, "Node Affinity", "");
    let terms = required["nodeSelectorTerms"].items();
    page.write_field(1, "Required Terms", if terms.is_empty() { "<none>" } else { "" });
    for (index, term) in terms.iter().enumerate() {
        let requirements = term["matchExpressions"].items().iter().map(|requirement| {
            let operator = requirement["operator"].text().to_lowercase();
            let values = match join_or(&requirement["values"], ", ", "") {
                values if values.is_empty() => values,
                values => format!(" [{values}]"),
            };
            format!("{} {operator}{values}", requirement["key"].text())
        });
        page.write_list(&format!("    Term {index}"), requirements);
    }
}

pub(super) async fn persistent_claim(
    describer: &Describer<'_>,
    object: &Value,
) -> Result<Description, Failure> {
    let metadata = &object["metadata"];
    let pods =
        describer.list_in_namespace("/api/v1", "pods", metadata["namespace"].text(), "").await?;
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
    let mut page = Description::default();
    page.write_field(0, "Name", metadata["name"].text());
    page.write_field(0, "Namespace", metadata["namespace"].text());
    page.write_field(0, "StorageClass", storage_class_name(object));
    write_status(&mut page, object, describer.now_s);
    write_claim_body(&mut page, object, 0, true);
    page.write_list("Used By", users);
    let conditions = object["status"]["conditions"].items();
    if !conditions.is_empty() {
        page.write_line(0, "Conditions:");
        page.write_line(1, "Type\tStatus\tLastProbeTime\tLastTransitionTime\tReason\tMessage");
        page.write_line(1, "----\t------\t-----------------\t------------------\t------\t-------");
    }
    for condition in conditions {
        let [kind, status, reason, message] =
            ["type", "status", "reason", "message"].map(|field| condition[field].text());
        let [probe, change] =
            ["lastProbeTime", "lastTransitionTime"].map(|field| format_date(&condition[field]));
        page.write_line(
            1,
            format!("{kind} \t{status} \t{probe} \t{change} \t{reason} \t{message}"),
        );
    }
    describer.write_events(&mut page, events);
    Ok(page)
}

/// A claim template embedded in a pod.
pub(super) fn write_claim_template(page: &mut Description, claim: &Value, level: usize) {
    page.write_field(level, "StorageClass", storage_class_name(claim));
    write_claim_body(page, claim, level, false);
}

fn write_claim_body(page: &mut Description, claim: &Value, level: usize, is_whole: bool) {
    let metadata = &claim["metadata"];
    let spec = &claim["spec"];
    let status = &claim["status"];
    page.write_field(level, "Volume", spec["volumeName"].text());
    page.nested = level;
    page.write_labels("Labels", &metadata["labels"]);
    page.write_annotations("Annotations", &metadata["annotations"]);
    page.nested = 0;
    if is_whole {
        page.write_field(0, "Finalizers", format_finalizers(claim));
    }
    // Only a bound claim has a capacity and access modes.
    let (capacity, modes) = match spec["volumeName"].text() {
        "" => (String::new(), String::new()),
        _ => (
            format_amount(&status["capacity"]["storage"]),
            format_access_modes(&status["accessModes"]),
        ),
    };
    page.write_field(level, "Capacity", capacity);
    page.write_field(level, "Access Modes", modes);
    page.write_optional_field(level, "VolumeMode", &spec["volumeMode"]);
    let source = &spec["dataSource"];
    if !source.is_null() {
        page.write_line(level, "DataSource:");
        page.write_optional_field(level + 1, "APIGroup", &source["apiGroup"]);
        page.write_field(level + 1, "Kind", source["kind"].text());
        page.write_field(level + 1, "Name", source["name"].text());
    }
}

pub(super) async fn class(describer: &Describer<'_>, class: &Value) -> Description {
    let events = describer.events(class).await;
    let annotations = class.annotations();
    let is_default = ["storageclass", "storageclass.beta"]
        .iter()
        .any(|name| annotations[format!("{name}.kubernetes.io/is-default-class")] == "true");
    let mut page = Description::default();
    page.write_field(0, "Name", class.name());
    page.write_field(0, "IsDefaultClass", if is_default { "Yes" } else { "No" });
    page.write_field(0, "Annotations", format_labels(annotations));
    page.write_field(0, "Provisioner", class["provisioner"].text());
    page.write_field(0, "Parameters", format_labels(&class["parameters"]));
    let expands = &class["allowVolumeExpansion"];
    page.write_field(
        0,
        "AllowVolumeExpansion",
        if expands.is_null() { "<unset>" } else { format_bool(expands) },
    );
    match string_list(&class["mountOptions"]) {
        options if options.is_empty() => page.write_field(0, "MountOptions", "<none>"),
        options => {
            page.write_line(0, "MountOptions:");
            options.iter().for_each(|option| page.write_line(1, option));
        }
    }
    page.write_optional_field(0, "ReclaimPolicy", &class["reclaimPolicy"]);
    page.write_optional_field(0, "VolumeBindingMode", &class["volumeBindingMode"]);
    if let Some(terms) = class["allowedTopologies"].as_array() {
        page.write_field(0, "AllowedTopologies", if terms.is_empty() { "<none>" } else { "" });
        for (index, term) in terms.iter().enumerate() {
            let requirements = term["matchLabelExpressions"].items().iter().map(|requirement| {
                let values = join_or(&requirement["values"], ", ", "");
                format!("{} in [{values}]", requirement["key"].text())
            });
            page.write_list(&format!("  Term {index}"), requirements);
        }
    }
    describer.write_events(&mut page, events);
    page
}

pub(super) async fn attributes_class(describer: &Describer<'_>, class: &Value) -> Description {
    let events = describer.events(class).await;
    let mut page = Description::default();
    page.write_field(0, "Name", class.name());
    page.write_field(0, "Annotations", format_labels(class.annotations()));
    page.write_field(0, "DriverName", class["driverName"].text());
    page.write_field(0, "Parameters", format_labels(&class["parameters"]));
    describer.write_events(&mut page, events);
    page
}

pub(super) async fn csi_node(describer: &Describer<'_>, node: &Value) -> Description {
    let events = describer.events(node).await;
    let mut page = cluster_header(node);
    page.write_field(0, "CreationTimestamp", format_date(&node["metadata"]["creationTimestamp"]));
    page.write_line(0, "Spec:");
    if !node["spec"]["drivers"].is_null() {
        page.write_line(1, "Drivers:");
    }
    for driver in node["spec"]["drivers"].items() {
        page.write_line(2, format!("{}:", driver["name"].text()));
        page.write_field(3, "Node ID", driver["nodeID"].text());
        if !driver["allocatable"]["count"].is_null() {
            page.write_line(3, "Allocatables:");
            page.write_field(4, "Count", format_value(&driver["allocatable"]["count"]));
        }
        page.write_optional_field(3, "Topology Keys", &driver["topologyKeys"]);
    }
    describer.write_events(&mut page, events);
    page
}

/// `PriorityClass`, which has no namespace either.
pub(super) async fn priority_class(describer: &Describer<'_>, class: &Value) -> Description {
    let events = describer.events(class).await;
    let mut page = Description::default();
    page.write_field(0, "Name", class.name());
    page.write_field(0, "Value", format_or(&class["value"], "0"));
    page.write_field(0, "GlobalDefault", class["globalDefault"] == true);
    page.write_field(0, "PreemptionPolicy", class["preemptionPolicy"].text());
    page.write_field(0, "Description", class["description"].text());
    page.write_field(0, "Annotations", format_labels(class.annotations()));
    describer.write_events(&mut page, events);
    page
}
