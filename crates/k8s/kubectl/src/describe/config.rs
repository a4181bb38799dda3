//! Describes config maps, secrets, service accounts, namespaces, quotas and limit ranges.

use std::collections::BTreeSet;

use apimachinery::{ResourceExt, Value};
use golang::base64::decode_padded;

use super::description::Description;
use super::related::Describer;
use super::resources::format_quantity;
use super::time::format_date;
use super::value::{format_or, sorted_fields, string_list};
use crate::client::Failure;
use crate::quantity::Quantity;

/// Name, namespace, labels and annotations, as most descriptions begin.
pub(super) fn namespaced_header(object: &Value) -> Description {
    let metadata = &object["metadata"];
    let mut page = Description::default();
    page.write_field(0, "Name", metadata["name"].text());
    page.write_field(0, "Namespace", metadata["namespace"].text());
    page.write_labels("Labels", &metadata["labels"]);
    page.write_annotations("Annotations", &metadata["annotations"]);
    page
}

/// The same for objects without a namespace.
pub(super) fn cluster_header(object: &Value) -> Description {
    let metadata = &object["metadata"];
    let mut page = Description::default();
    page.write_field(0, "Name", metadata["name"].text());
    page.write_labels("Labels", &metadata["labels"]);
    page.write_annotations("Annotations", &metadata["annotations"]);
    page
}

fn decode_base64(value: &Value) -> Vec<u8> {
    decode_padded(value.text()).unwrap_or_default()
}

pub(super) async fn config_map(describer: &Describer<'_>, map: &Value) -> Description {
    let events = describer.events(map).await;
    let mut page = namespaced_header(map);
    page.write_line(0, "\nData\n====");
    for (key, value) in sorted_fields(&map["data"]) {
        page.write_line(0, format!("{key}:\n----"));
        page.write_line(0, value.text());
        page.write_line(0, "");
    }
    page.write_line(0, "\nBinaryData\n====");
    for (key, value) in sorted_fields(&map["binaryData"]) {
        page.write_line(0, format!("{key}: {} bytes", decode_base64(value).len()));
    }
    page.write_line(0, "");
    describer.write_events(&mut page, events);
    page
}

pub(super) fn secret(secret: &Value) -> Description {
    let mut page = namespaced_header(secret);
    page.write_line(0, "");
    page.write_field(0, "Type", secret["type"].text());
    page.write_line(0, "\nData\n====");
    for (key, value) in sorted_fields(&secret["data"]) {
        let bytes = decode_base64(value);
        if key == "token" && secret["type"] == "kubernetes.io/service-account-token" {
            page.write_field(0, key, String::from_utf8_lossy(&bytes));
        } else {
            page.write_field(0, key, format!("{} bytes", bytes.len()));
        }
    }
    page
}

pub(super) async fn service_account(describer: &Describer<'_>, account: &Value) -> Description {
    const HEADER: &str = "Image pull secrets:";
    let events = describer.events(account).await;
    let mut page = namespaced_header(account);
    let secrets = account["imagePullSecrets"].items();
    if secrets.is_empty() {
        page.write_line(0, format!("{HEADER}\t<none>"));
    }
    for (index, secret) in secrets.iter().enumerate() {
        let header = if index == 0 { HEADER } else { "" };
        page.write_line(0, format!("{header}\t{}", secret["name"].text()));
    }
    describer.write_events(&mut page, events);
    page
}

pub(super) async fn namespace(
    describer: &Describer<'_>,
    namespace: &Value,
) -> Result<Description, Failure> {
    let name = namespace.name();
    let quotas =
        ignore_not_found(describer.list_in_namespace("/api/v1", "resourcequotas", name, "").await)?;
    let ranges =
        ignore_not_found(describer.list_in_namespace("/api/v1", "limitranges", name, "").await)?;
    let mut page = cluster_header(namespace);
    page.write_field(0, "Status", namespace["status"]["phase"].text());
    write_conditions(&mut page, namespace);
    if let Some(quotas) = quotas {
        page.write_line(0, "");
        write_quotas(&mut page, quotas);
    }
    if let Some(ranges) = ranges {
        page.write_line(0, "");
        if ranges.is_empty() {
            page.write_line(0, "No LimitRange resource.");
        } else {
            page.write_line(0, "Resource Limits");
            write_limit_headers(&mut page, " ");
            ranges.iter().for_each(|range| write_limits(&mut page, range, " "));
        }
    }
    Ok(page)
}

/// Maps `NotFound` to `None`, for servers that do not serve the resource.
fn ignore_not_found(list: Result<Vec<Value>, Failure>) -> Result<Option<Vec<Value>>, Failure> {
    match list {
        Ok(list) => Ok(Some(list)),
        Err(Failure::Status(status)) if status.reason == "NotFound" => Ok(None),
        Err(failure) => Err(failure),
    }
}

pub(super) fn write_conditions(page: &mut Description, object: &Value) {
    let conditions = object["status"]["conditions"].items();
    if !conditions.is_empty() {
        page.write_line(0, "Conditions:");
        page.write_headers(1, &["Type", "Status", "LastTransitionTime", "Reason", "Message"]);
    }
    for condition in conditions {
        let [kind, status, reason, message] =
            ["type", "status", "reason", "message"].map(|field| condition[field].text());
        let time = format_date(&condition["lastTransitionTime"]);
        page.write_line(1, format!("{kind}\t{status}\t{time}\t{reason}\t{message}"));
    }
}

fn write_quotas(page: &mut Description, mut quotas: Vec<Value>) {
    if quotas.is_empty() {
        page.write_line(0, "No resource quota.");
        return;
    }
    quotas.sort_by_key(|quota| quota.name().to_string());
    page.write_line(0, "Resource Quotas");
    for quota in &quotas {
        page.write_field(1, "Name", quota.name());
        write_scopes(page, quota, 1, "* ");
        page.write_line(1, "Resource\tUsed\tHard\n  --------\t---\t---");
        write_quota_usage(page, quota, 1);
    }
}

fn write_scopes(page: &mut Description, quota: &Value, level: usize, bullet: &str) {
    let mut scopes = string_list(&quota["spec"]["scopes"]);
    scopes.sort_unstable();
    if !scopes.is_empty() {
        page.write_field(level, "Scopes", scopes.join(", "));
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
        page.write_line(level, format!("{bullet}{help}"));
    }
}

fn write_quota_usage(page: &mut Description, quota: &Value, level: usize) {
    for (resource, hard) in sorted_fields(&quota["status"]["hard"]) {
        let of = |amount: &Value| Quantity::parse(amount.text()).unwrap_or_default();
        let mut used = of(&quota["status"]["used"][resource]);
        let hard = of(hard);
        // Within a namespace's description, usage is not converted to the limit's units.
        if level == 0 {
            used = used.in_units_of(&hard);
        }
        page.write_line(level, format!("{resource}\t{used}\t{hard}"));
    }
}

pub(super) fn quota(quota: &Value) -> Description {
    let mut page = Description::default();
    page.write_field(0, "Name", quota.name());
    page.write_field(0, "Namespace", quota.namespace());
    write_scopes(&mut page, quota, 0, " * ");
    page.write_headers(0, &["Resource", "Used", "Hard"]);
    write_quota_usage(&mut page, quota, 0);
    page
}

pub(super) fn limit_range(range: &Value) -> Description {
    let mut page = Description::default();
    page.write_field(0, "Name", range.name());
    page.write_field(0, "Namespace", range.namespace());
    write_limit_headers(&mut page, "");
    write_limits(&mut page, range, "");
    page
}

fn write_limit_headers(page: &mut Description, indent: &str) {
    let heads = "Type\tResource\tMin\tMax\tDefault Request\tDefault Limit\tMax Limit/Request Ratio";
    let rules = "----\t--------\t---\t---\t---------------\t-------------\t-----------------------";
    page.write_line(0, format!("{indent}{heads}"));
    page.write_line(0, format!("{indent}{rules}"));
}

fn write_limits(page: &mut Description, range: &Value, indent: &str) {
    const FIELDS: [&str; 5] = ["min", "max", "defaultRequest", "default", "maxLimitRequestRatio"];
    for limit in range["spec"]["limits"].items() {
        let resources: BTreeSet<&String> = FIELDS
            .iter()
            .flat_map(|field| sorted_fields(&limit[field]).map(|(name, _)| name))
            .collect();
        for resource in resources {
            let amounts = FIELDS.map(|field| match &limit[field][resource] {
                Value::Null => "-".into(),
                amount => format_quantity(amount),
            });
            let kind = format_or(&limit["type"], "");
            page.write_line(0, format!("{indent}{kind}\t{resource}\t{}", amounts.join("\t")));
        }
    }
}
