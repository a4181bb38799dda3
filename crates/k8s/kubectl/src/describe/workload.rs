//! Deployments, replica sets, replication controllers, daemon sets and stateful sets.

use apimachinery::{ResourceExt, Value};

use super::page::Page;
use super::pod::{controlled_by, controller_conditions, number, template};
use super::related::Describer;
use super::resources::canonical;
use super::storage::storage_class;
use super::time::date;
use super::value::{joined, label_set, selector, selector_or_none, show, show_or};
use crate::client::Failure;

pub(super) async fn deployment(describer: &Describer<'_>, deployment: &Value) -> Page {
    let events = describer.events(deployment).await;
    let sets = describer.replica_sets(deployment).await;
    let (metadata, spec, status) =
        (&deployment["metadata"], &deployment["spec"], &deployment["status"]);
    let mut page = Page::default();
    page.field(0, "Name", metadata["name"].text());
    page.field(0, "Namespace", metadata["namespace"].text());
    page.field(0, "CreationTimestamp", date(&metadata["creationTimestamp"]));
    page.labels("Labels", &metadata["labels"]);
    page.annotations("Annotations", &metadata["annotations"]);
    page.field(0, "Selector", selector(&spec["selector"]));
    let replicas = format!(
        "{} desired | {} updated | {} total | {} available | {} unavailable",
        spec["replicas"].int(),
        status["updatedReplicas"].int(),
        status["replicas"].int(),
        status["availableReplicas"].int(),
        status["unavailableReplicas"].int(),
    );
    page.field(0, "Replicas", replicas);
    page.field(0, "StrategyType", spec["strategy"]["type"].text());
    page.field(0, "MinReadySeconds", spec["minReadySeconds"].int());
    let rolling = &spec["strategy"]["rollingUpdate"];
    if !rolling.is_null() {
        let [unavailable, surge] =
            ["maxUnavailable", "maxSurge"].map(|field| show_or(&rolling[field], "<nil>"));
        let strategy = format!("{unavailable} max unavailable, {surge} max surge");
        page.field(0, "RollingUpdateStrategy", strategy);
    }
    template(&mut page, &spec["template"]);
    controller_conditions(&mut page, deployment);
    if let Ok((old, new)) = sets
        && (!old.is_empty() || new.is_some())
    {
        page.field(0, "OldReplicaSets", set_names(&old));
        page.field(0, "NewReplicaSet", set_names(new.as_slice()));
    }
    describer.show_events(&mut page, events);
    page
}

fn set_names(sets: &[Value]) -> String {
    let names = sets.iter().map(|set| {
        let (there, wanted) = (set["status"]["replicas"].int(), set["spec"]["replicas"].int());
        format!("{} ({there}/{wanted} replicas created)", set.name())
    });
    match names.collect::<Vec<_>>() {
        names if names.is_empty() => "<none>".into(),
        names => names.join(", "),
    }
}

pub(super) async fn replica_set(describer: &Describer<'_>, set: &Value) -> Page {
    let (metadata, spec) = (&set["metadata"], &set["spec"]);
    let pods = describer.pods(set, &selector(&spec["selector"])).await;
    let events = describer.events(set).await;
    let mut page = Page::default();
    page.field(0, "Name", metadata["name"].text());
    page.field(0, "Namespace", metadata["namespace"].text());
    page.field(0, "Selector", selector_or_none(&spec["selector"]));
    page.labels("Labels", &metadata["labels"]);
    page.annotations("Annotations", &metadata["annotations"]);
    controlled_by(&mut page, set);
    replicas(&mut page, set);
    match pods {
        Ok(counts) => page.field(0, "Pods Status", counts),
        Err(failure) => {
            let why = failure.text();
            page.field(0, "Pods Status", format!("error in fetching pods: {why}"));
        }
    }
    template(&mut page, &spec["template"]);
    controller_conditions(&mut page, set);
    describer.show_events(&mut page, events);
    page
}

fn replicas(page: &mut Page, set: &Value) {
    let (there, wanted) = (set["status"]["replicas"].int(), set["spec"]["replicas"].int());
    page.field(0, "Replicas", format!("{there} current / {wanted} desired"));
}

pub(super) async fn replication_controller(
    describer: &Describer<'_>,
    controller: &Value,
) -> Result<Page, Failure> {
    let (metadata, spec) = (&controller["metadata"], &controller["spec"]);
    let labels = label_set(&spec["selector"]);
    let terms = if labels == "<none>" { "" } else { &labels };
    let pods = describer.pods(controller, terms).await?;
    let events = describer.events(controller).await;
    let mut page = Page::default();
    page.field(0, "Name", metadata["name"].text());
    page.field(0, "Namespace", metadata["namespace"].text());
    page.field(0, "Selector", &labels);
    page.labels("Labels", &metadata["labels"]);
    page.annotations("Annotations", &metadata["annotations"]);
    replicas(&mut page, controller);
    page.field(0, "Pods Status", pods);
    template(&mut page, &spec["template"]);
    controller_conditions(&mut page, controller);
    describer.show_events(&mut page, events);
    Ok(page)
}

pub(super) async fn daemon_set(describer: &Describer<'_>, set: &Value) -> Result<Page, Failure> {
    let (metadata, spec, status) = (&set["metadata"], &set["spec"], &set["status"]);
    let terms = selector(&spec["selector"]);
    let pods = describer.pods(set, &terms).await?;
    let events = describer.events(set).await;
    let mut page = Page::default();
    page.field(0, "Name", metadata["name"].text());
    page.field(0, "Namespace", metadata["namespace"].text());
    page.field(0, "Selector", terms);
    page.field(0, "Node-Selector", label_set(&spec["template"]["spec"]["nodeSelector"]));
    page.labels("Labels", &metadata["labels"]);
    page.annotations("Annotations", &metadata["annotations"]);
    for (title, field) in [
        ("Desired Number of Nodes Scheduled", "desiredNumberScheduled"),
        ("Current Number of Nodes Scheduled", "currentNumberScheduled"),
        ("Number of Nodes Scheduled with Up-to-date Pods", "updatedNumberScheduled"),
        ("Number of Nodes Scheduled with Available Pods", "numberAvailable"),
        ("Number of Nodes Misscheduled", "numberMisscheduled"),
    ] {
        page.line(0, format!("{title}: {}", status[field].int()));
    }
    page.field(0, "Pods Status", pods);
    template(&mut page, &spec["template"]);
    describer.show_events(&mut page, events);
    Ok(page)
}

pub(super) async fn stateful_set(describer: &Describer<'_>, set: &Value) -> Result<Page, Failure> {
    let (metadata, spec, status) = (&set["metadata"], &set["spec"], &set["status"]);
    let terms = selector(&spec["selector"]);
    let pods = describer.pods(set, &terms).await?;
    let events = describer.events(set).await;
    let mut page = Page::default();
    page.field(0, "Name", metadata["name"].text());
    page.field(0, "Namespace", metadata["namespace"].text());
    page.field(0, "CreationTimestamp", date(&metadata["creationTimestamp"]));
    page.field(0, "Selector", terms);
    page.labels("Labels", &metadata["labels"]);
    page.annotations("Annotations", &metadata["annotations"]);
    for (title, field) in
        [("Service Name", "serviceName"), ("Pod Management Policy", "podManagementPolicy")]
    {
        if !spec[field].text().is_empty() {
            page.field(0, title, spec[field].text());
        }
    }
    let (wanted, there) = (number(&spec["replicas"]), status["replicas"].int());
    page.field(0, "Replicas", format!("{wanted} desired | {there} total"));
    page.field(0, "Update Strategy", spec["updateStrategy"]["type"].text());
    let rolling = &spec["updateStrategy"]["rollingUpdate"];
    if !rolling["partition"].is_null() {
        page.field(1, "Partition", show(&rolling["partition"]));
        page.field_if(1, "MaxUnavailable", &rolling["maxUnavailable"]);
    }
    let retention = &spec["persistentVolumeClaimRetentionPolicy"];
    if !retention.is_null() {
        page.line(0, "Persistent Volume Claim Retention Policy:");
        page.field(1, "WhenDeleted", retention["whenDeleted"].text());
        page.field(1, "WhenScaled", retention["whenScaled"].text());
    }
    page.field(0, "Pods Status", pods);
    template(&mut page, &spec["template"]);
    match spec["volumeClaimTemplates"].items() {
        [] => page.field(0, "Volume Claims", "<none>"),
        claims => {
            page.line(0, "Volume Claims:");
            claims.iter().for_each(|claim| claim_template(&mut page, claim));
        }
    }
    describer.show_events(&mut page, events);
    Ok(page)
}

fn claim_template(page: &mut Page, claim: &Value) {
    let (metadata, spec) = (&claim["metadata"], &claim["spec"]);
    page.field(1, "Name", metadata["name"].text());
    page.field(1, "StorageClass", storage_class(claim));
    page.labels("  Labels", &metadata["labels"]);
    page.labels("  Annotations", &metadata["annotations"]);
    let capacity = &spec["resources"]["requests"]["storage"];
    let capacity = if capacity.is_null() { "<default>".into() } else { canonical(capacity) };
    page.field(1, "Capacity", capacity);
    page.field(1, "Access Modes", format!("[{}]", joined(&spec["accessModes"], " ", "")));
}
