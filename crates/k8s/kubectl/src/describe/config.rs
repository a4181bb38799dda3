//! Describes config maps, secrets, service accounts, namespaces, quotas and limit ranges.

use std::collections::BTreeSet;

use apimachinery::{ResourceExt, Value};
use golang::base64::decode_padded;

use super::page::Page;
use super::related::Describer;
use super::resources::canonical;
use super::time::date;
use super::value::{fields, show_or, texts};
use crate::client::Failure;
use crate::quantity::Quantity;

/// Name, namespace, labels and annotations, as most descriptions begin.
pub(super) fn head(object: &Value) -> Page {
    let metadata = &object["metadata"];
    let mut page = Page::default();
    page.field(0, "Name", metadata["name"].text());
    page.field(0, "Namespace", metadata["namespace"].text());
    page.labels("Labels", &metadata["labels"]);
    page.annotations("Annotations", &metadata["annotations"]);
    page
}

/// The same for objects without a namespace.
pub(super) fn cluster_head(object: &Value) -> Page {
    let metadata = &object["metadata"];
    let mut page = Page::default();
    page.field(0, "Name", metadata["name"].text());
    page.labels("Labels", &metadata["labels"]);
    page.annotations("Annotations", &metadata["annotations"]);
    page
}

fn decoded(value: &Value) -> Vec<u8> {
    decode_padded(value.text()).unwrap_or_default()
}

pub(super) async fn config_map(describer: &Describer<'_>, map: &Value) -> Page {
    let events = describer.events(map).await;
    let mut page = head(map);
    page.line(0, "\nData\n====");
    for (key, value) in fields(&map["data"]) {
        page.line(0, format!("{key}:\n----"));
        page.line(0, value.text());
        page.line(0, "");
    }
    page.line(0, "\nBinaryData\n====");
    for (key, value) in fields(&map["binaryData"]) {
        page.line(0, format!("{key}: {} bytes", decoded(value).len()));
    }
    page.line(0, "");
    describer.show_events(&mut page, events);
    page
}

pub(super) fn secret(secret: &Value) -> Page {
    let mut page = head(secret);
    page.line(0, "");
    page.field(0, "Type", secret["type"].text());
    page.line(0, "\nData\n====");
    for (key, value) in fields(&secret["data"]) {
        let bytes = decoded(value);
        if key == "token" && secret["type"] == "kubernetes.io/service-account-token" {
            page.field(0, key, String::from_utf8_lossy(&bytes));
        } else {
            page.field(0, key, format!("{} bytes", bytes.len()));
        }
    }
    page
}

pub(super) async fn service_account(describer: &Describer<'_>, account: &Value) -> Page {
    const HEADER: &str = "Image pull secrets:";
    let events = describer.events(account).await;
    let mut page = head(account);
    let secrets = account["imagePullSecrets"].items();
    if secrets.is_empty() {
        page.line(0, format!("{HEADER}\t<none>"));
    }
    for (index, secret) in secrets.iter().enumerate() {
        let header = if index == 0 { HEADER } else { "" };
        page.line(0, format!("{header}\t{}", secret["name"].text()));
    }
    describer.show_events(&mut page, events);
    page
}

pub(super) async fn namespace(
    describer: &Describer<'_>,
    namespace: &Value,
) -> Result<Page, Failure> {
    let name = namespace.name();
    let quotas = optional(describer.in_namespace("/api/v1", "resourcequotas", name, "").await)?;
    let ranges = optional(describer.in_namespace("/api/v1", "limitranges", name, "").await)?;
    let mut page = cluster_head(namespace);
    page.field(0, "Status", namespace["status"]["phase"].text());
    conditions(&mut page, namespace);
    if let Some(quotas) = quotas {
        page.line(0, "");
        show_quotas(&mut page, quotas);
    }
    if let Some(ranges) = ranges {
        page.line(0, "");
        if ranges.is_empty() {
            page.line(0, "No LimitRange resource.");
        } else {
            page.line(0, "Resource Limits");
            range_heads(&mut page, " ");
            ranges.iter().for_each(|range| limits(&mut page, range, " "));
        }
    }
    Ok(page)
}

/// Maps `NotFound` to `None`, for servers that do not serve the resource.
fn optional(list: Result<Vec<Value>, Failure>) -> Result<Option<Vec<Value>>, Failure> {
    match list {
        Ok(list) => Ok(Some(list)),
        Err(Failure::Status(status)) if status.reason == "NotFound" => Ok(None),
        Err(failure) => Err(failure),
    }
}

pub(super) fn conditions(page: &mut Page, object: &Value) {
    let conditions = object["status"]["conditions"].items();
    if !conditions.is_empty() {
        page.line(0, "Conditions:");
        page.heads(1, &["Type", "Status", "LastTransitionTime", "Reason", "Message"]);
    }
    for condition in conditions {
        let [kind, status, reason, message] =
            ["type", "status", "reason", "message"].map(|field| condition[field].text());
        let time = date(&condition["lastTransitionTime"]);
        page.line(1, format!("{kind}\t{status}\t{time}\t{reason}\t{message}"));
    }
}

fn show_quotas(page: &mut Page, mut quotas: Vec<Value>) {
    if quotas.is_empty() {
        page.line(0, "No resource quota.");
        return;
    }
    quotas.sort_by_key(|quota| quota.name().to_string());
    page.line(0, "Resource Quotas");
    for quota in &quotas {
        page.field(1, "Name", quota.name());
        scopes(page, quota, 1, "* ");
        page.line(1, "Resource\tUsed\tHard\n  --------\t---\t---");
        used(page, quota, 1);
    }
}

fn scopes(page: &mut Page, quota: &Value, level: usize, bullet: &str) {
    let mut scopes = texts(&quota["spec"]["scopes"]);
    scopes.sort_unstable();
    if !scopes.is_empty() {
        page.field(level, "Scopes", scopes.join(", "));
    }
    for scope in scopes {
        let help = match scope {
            "Terminating" => {
                "Matches all pods that have an active deadline. These pods have a limited lifespan on a node \
                 before being actively terminated by the system."
            }
            "NotTerminating" => {
                "Matches all pods that do not have an active deadline. These pods usually include long running \
                 pods whose container command is not expected to terminate."
            }
            "BestEffort" => {
                "Matches all pods that do not have resource requirements set. These pods have a best effort \
                 quality of service."
            }
            "NotBestEffort" => {
                "Matches all pods that have at least one resource requirement set. These pods have a burstable \
                 or guaranteed quality of service."
            }
            _ => continue,
        };
        page.line(level, format!("{bullet}{help}"));
    }
}

fn used(page: &mut Page, quota: &Value, level: usize) {
    for (resource, hard) in fields(&quota["status"]["hard"]) {
        let of = |amount: &Value| Quantity::parse(amount.text()).unwrap_or_default();
        let (mut used, hard) = (of(&quota["status"]["used"][resource]), of(hard));
        // Within a namespace's description, usage is not converted to the limit's units.
        if level == 0 {
            used = used.like(&hard);
        }
        page.line(level, format!("{resource}\t{used}\t{hard}"));
    }
}

pub(super) fn quota(quota: &Value) -> Page {
    let mut page = Page::default();
    page.field(0, "Name", quota.name());
    page.field(0, "Namespace", quota.namespace());
    scopes(&mut page, quota, 0, " * ");
    page.heads(0, &["Resource", "Used", "Hard"]);
    used(&mut page, quota, 0);
    page
}

pub(super) fn limit_range(range: &Value) -> Page {
    let mut page = Page::default();
    page.field(0, "Name", range.name());
    page.field(0, "Namespace", range.namespace());
    range_heads(&mut page, "");
    limits(&mut page, range, "");
    page
}

fn range_heads(page: &mut Page, indent: &str) {
    let heads = "Type\tResource\tMin\tMax\tDefault Request\tDefault Limit\tMax Limit/Request Ratio";
    let rules = "----\t--------\t---\t---\t---------------\t-------------\t-----------------------";
    page.line(0, format!("{indent}{heads}"));
    page.line(0, format!("{indent}{rules}"));
}

fn limits(page: &mut Page, range: &Value, indent: &str) {
    const FIELDS: [&str; 5] = ["min", "max", "defaultRequest", "default", "maxLimitRequestRatio"];
    for limit in range["spec"]["limits"].items() {
        let resources: BTreeSet<&String> =
            FIELDS.iter().flat_map(|field| fields(&limit[field]).map(|(name, _)| name)).collect();
        for resource in resources {
            let amounts = FIELDS.map(|field| match &limit[field][resource] {
                Value::Null => "-".into(),
                amount => canonical(amount),
            });
            let kind = show_or(&limit["type"], "");
            page.line(0, format!("{indent}{kind}\t{resource}\t{}", amounts.join("\t")));
        }
    }
}
