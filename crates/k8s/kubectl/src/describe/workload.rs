//! Deployments, replica sets, replication controllers, daemon sets and stateful sets.

use apimachinery::{ResourceExt, Value};

use super::description::Description;
use super::pod::{format_number, write_controlled_by, write_controller_conditions, write_template};
use super::related::Describer;
use super::resources::format_quantity;
use super::storage::storage_class_name;
use super::time::format_date;
use super::value::{
    format_labels, format_or, format_selector, format_selector_or_none, format_value, join_or,
};
use crate::client::Failure;

pub(super) async fn deployment(describer: &Describer<'_>, deployment: &Value) -> Description {
    let events = describer.events(deployment).await;
    let sets = describer.replica_sets(deployment).await;
    let metadata = &deployment["metadata"];
    let spec = &deployment["spec"];
    let status = &deployment["status"];
    let mut page = Description::default();
    page.write_field(0, "Name", metadata["name"].text());
    page.write_field(0, "Namespace", metadata["namespace"].text());
    page.write_field(0, "CreationTimestamp", format_date(&metadata["creationTimestamp"]));
    page.write_labels("Labels", &metadata["labels"]);
    page.write_annotations("Annotations", &metadata["annotations"]);
    page.write_field(0, "Selector", format_selector(&spec["selector"]));
    let replicas = format!(
        "{} desired | {} updated | {} total | {} available | {} unavailable",
        spec["replicas"].int(),
        status["updatedReplicas"].int(),
        status["replicas"].int(),
        status["availableReplicas"].int(),
        status["unavailableReplicas"].int(),
    );
    page.write_field(0, "Replicas", replicas);
    page.write_field(0, "StrategyType", spec["strategy"]["type"].text());
    page.write_field(0, "MinReadySeconds", spec["minReadySeconds"].int());
    let rolling = &spec["strategy"]["rollingUpdate"];
    if !rolling.is_null() {
        let [unavailable, surge] =
            ["maxUnavailable", "maxSurge"].map(|field| format_or(&rolling[field], "<nil>"));
        let strategy = format!("{unavailable} max unavailable, {surge} max surge");
        page.write_field(0, "RollingUpdateStrategy", strategy);
    }
    write_template(&mut page, &spec["template"]);
    write_controller_conditions(&mut page, deployment);
    if let Ok((old, new)) = sets
        && (!old.is_empty() || new.is_some())
    {
        page.write_field(0, "OldReplicaSets", format_replica_sets(&old));
        page.write_field(0, "NewReplicaSet", format_replica_sets(new.as_slice()));
    }
    describer.write_events(&mut page, events);
    page
}

fn format_replica_sets(sets: &[Value]) -> String {
    let names = sets.iter().map(|set| {
        let current = set["status"]["replicas"].int();
        let wanted = set["spec"]["replicas"].int();
        format!("{} ({current}/{wanted} replicas created)", set.name())
    });
    match names.collect::<Vec<_>>() {
        names if names.is_empty() => "<none>".into(),
        names => names.join(", "),
    }
}

pub(super) async fn replica_set(describer: &Describer<'_>, set: &Value) -> Description {
    let metadata = &set["metadata"];
    let spec = &set["spec"];
    let pods = describer.count_pods(set, &format_selector(&spec["selector"])).await;
    let events = describer.events(set).await;
    let mut page = Description::default();
    page.write_field(0, "Name", metadata["name"].text());
    page.write_field(0, "Namespace", metadata["namespace"].text());
    page.write_field(0, "Selector", format_selector_or_none(&spec["selector"]));
    page.write_labels("Labels", &metadata["labels"]);
    page.write_annotations("Annotations", &metadata["annotations"]);
    write_controlled_by(&mut page, set);
    write_replicas(&mut page, set);
    match pods {
        Ok(counts) => page.write_field(0, "Pods Status", counts),
        Err(failure) => {
            let why = failure.text();
            page.write_field(0, "Pods Status", format!("error in fetching pods: {why}"));
        }
    }
    write_template(&mut page, &spec["template"]);
    write_controller_conditions(&mut page, set);
    describer.write_events(&mut page, events);
    page
}

fn write_replicas(page: &mut Description, set: &Value) {
    let current = set["status"]["replicas"].int();
    let wanted = set["spec"]["replicas"].int();
    page.write_field(0, "Replicas", format!("{current} current / {wanted} desired"));
}

pub(super) async fn replication_controller(
    describer: &Describer<'_>,
    controller: &Value,
) -> Result<Description, Failure> {
    let metadata = &controller["metadata"];
    let spec = &controller["spec"];
    let labels = format_labels(&spec["selector"]);
    let terms = if labels == "<none>" { "" } else { &labels };
    let pods = describer.count_pods(controller, terms).await?;
    let events = describer.events(controller).await;
    let mut page = Description::default();
    page.write_field(0, "Name", metadata["name"].text());
    page.write_field(0, "Namespace", metadata["namespace"].text());
    page.write_field(0, "Selector", &labels);
    page.write_labels("Labels", &metadata["labels"]);
    page.write_annotations("Annotations", &metadata["annotations"]);
    write_replicas(&mut page, controller);
    page.write_field(0, "Pods Status", pods);
    write_template(&mut page, &spec["template"]);
    write_controller_conditions(&mut page, controller);
    describer.write_events(&mut page, events);
    Ok(page)
}

pub(super) async fn daemon_set(
    describer: &Describer<'_>,
    set: &Value,
) -> Result<Description, Failure> {
    let metadata = &set["metadata"];
    let spec = &set["spec"];
    let status = &set["status"];
    let terms = format_selector(&spec["selector"]);
    let pods = describer.count_pods(set, &terms).await?;
    let events = describer.events(set).await;
    let mut page = Description::default();
    page.write_field(0, "Name", metadata["name"].text());
    page.write_field(0, "Namespace", metadata["namespace"].text());
    page.write_field(0, "Selector", terms);
    page.write_field(0, "Node-Selector", format_labels(&spec["template"]["spec"]["nodeSelector"]));
    page.write_labels("Labels", &metadata["labels"]);
    page.write_annotations("Annotations", &metadata["annotations"]);
    for (title, field) in [
        ("Desired Number of Nodes Scheduled", "desiredNumberScheduled"),
        ("Current Number of Nodes Scheduled", "currentNumberScheduled"),
        ("Number of Nodes Scheduled with Up-to-date Pods", "updatedNumberScheduled"),
        ("Number of Nodes Scheduled with Available Pods", "numberAvailable"),
        ("Number of Nodes Misscheduled", "numberMisscheduled"),
    ] {
        page.write_line(0, format!("{title}: {}", status[field].int()));
    }
    page.write_field(0, "Pods Status", pods);
    write_template(&mut page, &spec["template"]);
    describer.write_events(&mut page, events);
    Ok(page)
}

pub(super) async fn stateful_set(
    describer: &Describer<'_>,
    set: &Value,
) -> Result<Description, Failure> {
    let metadata = &set["metadata"];
    let spec = &set["spec"];
    let status = &set["status"];
    let terms = format_selector(&spec["selector"]);
    let pods = describer.count_pods(set, &terms).await?;
    let events = describer.events(set).await;
    let mut page = Description::default();
    page.write_field(0, "Name", metadata["name"].text());
    page.write_field(0, "Namespace", metadata["namespace"].text());
    page.write_field(0, "CreationTimestamp", format_date(&metadata["creationTimestamp"]));
    page.write_field(0, "Selector", terms);
    page.write_labels("Labels", &metadata["labels"]);
    page.write_annotations("Annotations", &metadata["annotations"]);
    for (title, field) in
        [("Service Name", "serviceName"), ("Pod Management Policy", "podManagementPolicy")]
    {
        if !spec[field].text().is_empty() {
            page.write_field(0, title, spec[field].text());
        }
    }
    let wanted = format_number(&spec["replicas"]);
    let current = status["replicas"].int();
    page.write_field(0, "Replicas", format!("{wanted} desired | {current} total"));
    page.write_field(0, "Update Strategy", spec["updateStrategy"]["type"].text());
    let rolling = &spec["updateStrategy"]["rollingUpdate"];
    if !rolling["partition"].is_null() {
        page.write_field(1, "Partition", format_value(&rolling["partition"]));
        page.write_optional_field(1, "MaxUnavailable", &rolling["maxUnavailable"]);
    }
    let retention = &spec["persistentVolumeClaimRetentionPolicy"];
    if !retention.is_null() {
        page.write_line(0, "Persistent Volume Claim Retention Policy:");
        page.write_field(1, "WhenDeleted", retention["whenDeleted"].text());
        page.write_field(1, "WhenScaled", retention["whenScaled"].text());
    }
    page.write_field(0, "Pods Status", pods);
    write_template(&mut page, &spec["template"]);
    match spec["volumeClaimTemplates"].items() {
        [] => page.write_field(0, "Volume Claims", "<none>"),
        claims => {
            page.write_line(0, "Volume Claims:");
            claims.iter().for_each(|claim| write_volume_claim(&mut page, claim));
        }
    }
    describer.write_events(&mut page, events);
    Ok(page)
}

fn write_volume_claim(page: &mut Description, claim: &Value) {
    let metadata = &claim["metadata"];
    let spec = &claim["spec"];
    page.write_field(1, "Name", metadata["name"].text());
    page.write_field(1, "StorageClass", storage_class_name(claim));
    page.write_labels("  Labels", &metadata["labels"]);
    page.write_labels("  Annotations", &metadata["annotations"]);
    let capacity = &spec["resources"]["requests"]["storage"];
    let capacity = if capacity.is_null() { "<default>".into() } else { format_quantity(capacity) };
    page.write_field(1, "Capacity", capacity);
    page.write_field(1, "Access Modes", format!("[{}]", join_or(&spec["accessModes"], " ", "")));
}
