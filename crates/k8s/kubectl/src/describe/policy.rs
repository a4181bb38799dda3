//! Autoscalers, disruption budgets and network policies.

use apimachinery::{ResourceExt, Value};

use super::config::namespaced_header;
use super::description::Description;
use super::related::Describer;
use super::resources::format_quantity;
use super::time::format_date;
use super::value::{format_or, format_selector_or_none, format_value, join_or};

pub(super) async fn autoscaler(describer: &Describer<'_>, scaler: &Value) -> Description {
    let events = describer.events(scaler).await;
    let spec = &scaler["spec"];
    let status = &scaler["status"];
    let target = &spec["scaleTargetRef"];
    let mut page = namespaced_header(scaler);
    page.write_field(0, "CreationTimestamp", format_date(&scaler["metadata"]["creationTimestamp"]));
    page.write_field(
        0,
        "Reference",
        format!("{}/{}", target["kind"].text(), target["name"].text()),
    );
    page.write_field(0, "Metrics", "( current / target )");
    for (index, metric) in spec["metrics"].items().iter().enumerate() {
        let line = format_metric(metric, &status["currentMetrics"][index]);
        page.write_line(1, line);
    }
    page.write_field(0, "Min replicas", format_or(&spec["minReplicas"], "<unset>"));
    page.write_field(0, "Max replicas", spec["maxReplicas"].int());
    if !spec["behavior"].is_null() {
        page.write_line(0, "Behavior:");
        write_scaling_behavior(&mut page, "Scale Up", &spec["behavior"]["scaleUp"]);
        write_scaling_behavior(&mut page, "Scale Down", &spec["behavior"]["scaleDown"]);
    }
    let [current, desired] =
        ["currentReplicas", "desiredReplicas"].map(|field| status[field].int());
    let pods = format!("{current} current / {desired} desired");
    page.write_field(0, &format!("{} pods", target["kind"].text()), pods);
    let conditions = status["conditions"].items();
    if !conditions.is_empty() {
        page.write_line(0, "Conditions:");
        page.write_headers(1, &["Type", "Status", "Reason", "Message"]);
    }
    for condition in conditions {
        let cells = ["type", "status", "reason", "message"].map(|field| condition[field].text());
        page.write_line(1, cells.join("\t"));
    }
    describer.write_events(&mut page, events);
    page
}

/// A metric's name with its current and target values.
fn format_metric(metric: &Value, current: &Value) -> String {
    let kind = metric["type"].text();
    let field = match kind {
        "External" => "external",
        "Pods" => "pods",
        "Object" => "object",
        "Resource" => "resource",
        "ContainerResource" => "containerResource",
        other => {
            return format!("<unknown metric type {}>", golang::quote::quote(other.as_bytes()));
        }
    };
    let wanted = &metric[field];
    let now = &current[field]["current"];
    let name = wanted["metric"]["name"].text();
    let target = &wanted["target"];
    let amounts = |field: &str| {
        let now =
            if now[field].is_null() { "<unknown>".into() } else { format_quantity(&now[field]) };
        format!("{now} / {}", format_quantity(&target[field]))
    };
    let is_average = !target["averageValue"].is_null();
    let value = if is_average {
        format!("(target average value):\t{}", amounts("averageValue"))
    } else {
        format!("(target value):\t{}", amounts("value"))
    };
    match kind {
        "External" => format!("\"{name}\" {value}"),
        "Pods" => format!("\"{name}\" on pods:\t{}", amounts("averageValue")),
        "Object" => {
            let object = &wanted["describedObject"];
            format!("\"{name}\" on {}/{} {value}", object["kind"].text(), object["name"].text())
        }
        _ => {
            let resource = match wanted["container"].text() {
                "" => format!("resource {} on pods", wanted["name"].text()),
                container => {
                    format!(
                        "resource {} of container \"{container}\" on pods",
                        wanted["name"].text()
                    )
                }
            };
            if is_average {
                return format!("{resource}:\t{}", amounts("averageValue"));
            }
            let percent = |value: &Value| value.as_i64().map(|percent| format!("{percent}%"));
            let now = percent(&now["averageUtilization"])
                .map(|percent| format!("{percent} ({})", format_quantity(&now["averageValue"])));
            let now = now.as_deref().unwrap_or("<unknown>").to_string();
            let target = percent(&target["averageUtilization"]).unwrap_or_else(|| "<auto>".into());
            format!("{resource}  (as a percentage of request):\t{now} / {target}")
        }
    }
}

fn write_scaling_behavior(page: &mut Description, title: &str, rules: &Value) {
    if rules.is_null() {
        return;
    }
    page.write_line(1, format!("{title}:"));
    if let Some(seconds) = rules["stabilizationWindowSeconds"].as_i64() {
        page.write_line(2, format!("Stabilization Window: {seconds} seconds"));
    }
    let policies = rules["policies"].items();
    if !policies.is_empty() {
        page.write_line(2, format!("Select Policy: {}", format_or(&rules["selectPolicy"], "Max")));
        page.write_line(2, "Policies:");
    }
    for policy in policies {
        let kind = policy["type"].text();
        let value = policy["value"].int();
        let period = policy["periodSeconds"].int();
        page.write_line(3, format!("- Type: {kind}\tValue: {value}\tPeriod: {period} seconds"));
    }
}

pub(super) async fn disruption_budget(describer: &Describer<'_>, budget: &Value) -> Description {
    let events = describer.events(budget).await;
    let spec = &budget["spec"];
    let status = &budget["status"];
    let mut page = Description::default();
    page.write_field(0, "Name", budget.name());
    page.write_field(0, "Namespace", budget.namespace());
    match (&spec["minAvailable"], &spec["maxUnavailable"]) {
        (Value::Null, max_unavailable) => {
            page.write_optional_field(0, "Max unavailable", max_unavailable)
        }
        (min_available, _) => page.write_field(0, "Min available", format_value(min_available)),
    }
    match &spec["selector"] {
        Value::Null => page.write_field(0, "Selector", "<unset>"),
        selector => page.write_field(0, "Selector", format_selector_or_none(selector)),
    }
    page.write_line(0, "Status:");
    for (title, field) in [
        ("Allowed disruptions", "disruptionsAllowed"),
        ("Current", "currentHealthy"),
        ("Desired", "desiredHealthy"),
        ("Total", "expectedPods"),
    ] {
        page.write_field(2, title, status[field].int());
    }
    describer.write_events(&mut page, events);
    page
}

pub(super) fn network_policy(policy: &Value) -> Description {
    let metadata = &policy["metadata"];
    let spec = &policy["spec"];
    let mut page = Description::default();
    page.write_field(0, "Name", metadata["name"].text());
    page.write_field(0, "Namespace", metadata["namespace"].text());
    // Go's default time format.
    let created = metadata["creationTimestamp"].text().replace('T', " ").replace('Z', " +0000 UTC");
    page.write_field(0, "Created on", created);
    page.write_labels("Labels", &metadata["labels"]);
    page.write_annotations("Annotations", &metadata["annotations"]);
    page.write_line(0, "Spec:");
    let pods = match format_selector_or_none(&spec["podSelector"]) {
        none if none == "<none>" => {
            "<none> (Allowing the specific traffic to all pods in this namespace)".into()
        }
        selector => selector,
    };
    page.write_line(1, format!("PodSelector:     {pods}"));
    let types = join_or(&spec["policyTypes"], ", ", "<none>");
    for (way, title, from, source) in
        [("ingress", "Ingress", "From", "source"), ("egress", "Egress", "To", "destination")]
    {
        if !types.contains(title) {
            page.write_line(1, format!("Not affecting {way} traffic"));
            continue;
        }
        page.write_line(1, format!("Allowing {way} traffic:"));
        let rules = spec[way].items();
        if rules.is_empty() {
            page.write_line(
                2,
                format!("<none> (Selected pods are isolated for {way} connectivity)"),
            );
        }
        for (index, rule) in rules.iter().enumerate() {
            if index > 0 {
                page.write_line(2, "----------");
            }
            write_traffic_rule(&mut page, rule, from, source);
        }
    }
    page.write_line(1, format!("Policy Types: {types}"));
    page
}

fn write_traffic_rule(page: &mut Description, rule: &Value, from: &str, source: &str) {
    let ports = rule["ports"].items();
    if ports.is_empty() {
        page.write_line(2, "To Port: <any> (traffic allowed to all ports)");
    }
    for port in ports {
        let number = format_value(&port["port"]);
        let protocol = format_or(&port["protocol"], "TCP");
        match &port["endPort"] {
            Value::Null => page.write_line(2, format!("To Port: {number}/{protocol}")),
            end => page
                .write_line(2, format!("To Port Range: {number}-{}/{protocol}", format_value(end))),
        }
    }
    let peers = rule[from.to_lowercase()].items();
    if peers.is_empty() {
        page.write_line(2, format!("{from}: <any> (traffic not restricted by {source})"));
    }
    for peer in peers {
        page.write_line(2, format!("{from}:"));
        for (title, field) in
            [("NamespaceSelector", "namespaceSelector"), ("PodSelector", "podSelector")]
        {
            if !peer[field].is_null() {
                page.write_line(3, format!("{title}: {}", format_selector_or_none(&peer[field])));
            }
        }
        let block = &peer["ipBlock"];
        if !block.is_null() {
            page.write_line(3, "IPBlock:");
            page.write_line(4, format!("CIDR: {}", block["cidr"].text()));
            page.write_line(4, format!("Except: {}", join_or(&block["except"], ", ", "")));
        }
    }
}
