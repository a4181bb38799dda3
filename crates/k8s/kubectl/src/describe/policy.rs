//! Autoscalers, disruption budgets and network policies.

use apimachinery::{ResourceExt, Value};

use super::config::head;
use super::page::Page;
use super::related::Describer;
use super::resources::canonical;
use super::time::date;
use super::value::{joined, selector_or_none, show, show_or};

pub(super) async fn autoscaler(describer: &Describer<'_>, scaler: &Value) -> Page {
    let events = describer.events(scaler).await;
    let (spec, status) = (&scaler["spec"], &scaler["status"]);
    let target = &spec["scaleTargetRef"];
    let mut page = head(scaler);
    page.field(0, "CreationTimestamp", date(&scaler["metadata"]["creationTimestamp"]));
    page.field(0, "Reference", format!("{}/{}", target["kind"].text(), target["name"].text()));
    page.field(0, "Metrics", "( current / target )");
    for (index, metric) in spec["metrics"].items().iter().enumerate() {
        let line = metric_line(metric, &status["currentMetrics"][index]);
        page.line(1, line);
    }
    page.field(0, "Min replicas", show_or(&spec["minReplicas"], "<unset>"));
    page.field(0, "Max replicas", spec["maxReplicas"].int());
    if !spec["behavior"].is_null() {
        page.line(0, "Behavior:");
        behavior(&mut page, "Scale Up", &spec["behavior"]["scaleUp"]);
        behavior(&mut page, "Scale Down", &spec["behavior"]["scaleDown"]);
    }
    let [current, desired] =
        ["currentReplicas", "desiredReplicas"].map(|field| status[field].int());
    let pods = format!("{current} current / {desired} desired");
    page.field(0, &format!("{} pods", target["kind"].text()), pods);
    let conditions = status["conditions"].items();
    if !conditions.is_empty() {
        page.line(0, "Conditions:");
        page.heads(1, &["Type", "Status", "Reason", "Message"]);
    }
    for condition in conditions {
        let cells = ["type", "status", "reason", "message"].map(|field| condition[field].text());
        page.line(1, cells.join("\t"));
    }
    describer.show_events(&mut page, events);
    page
}

/// A metric's name with its current and target values.
fn metric_line(metric: &Value, current: &Value) -> String {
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
    let (wanted, now) = (&metric[field], &current[field]["current"]);
    let (name, target) = (wanted["metric"]["name"].text(), &wanted["target"]);
    let amounts = |field: &str| {
        let now = if now[field].is_null() { "<unknown>".into() } else { canonical(&now[field]) };
        format!("{now} / {}", canonical(&target[field]))
    };
    let is_average = !target["averageValue"].is_null();
    let value = match is_average {
        true => format!("(target average value):\t{}", amounts("averageValue")),
        false => format!("(target value):\t{}", amounts("value")),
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
                .map(|percent| format!("{percent} ({})", canonical(&now["averageValue"])));
            let now = now.as_deref().unwrap_or("<unknown>").to_string();
            let target = percent(&target["averageUtilization"]).unwrap_or_else(|| "<auto>".into());
            format!("{resource}  (as a percentage of request):\t{now} / {target}")
        }
    }
}

fn behavior(page: &mut Page, title: &str, rules: &Value) {
    if rules.is_null() {
        return;
    }
    page.line(1, format!("{title}:"));
    if let Some(seconds) = rules["stabilizationWindowSeconds"].as_i64() {
        page.line(2, format!("Stabilization Window: {seconds} seconds"));
    }
    let policies = rules["policies"].items();
    if !policies.is_empty() {
        page.line(2, format!("Select Policy: {}", show_or(&rules["selectPolicy"], "Max")));
        page.line(2, "Policies:");
    }
    for policy in policies {
        let (kind, value) = (policy["type"].text(), policy["value"].int());
        let period = policy["periodSeconds"].int();
        page.line(3, format!("- Type: {kind}\tValue: {value}\tPeriod: {period} seconds"));
    }
}

pub(super) async fn disruption_budget(describer: &Describer<'_>, budget: &Value) -> Page {
    let events = describer.events(budget).await;
    let (spec, status) = (&budget["spec"], &budget["status"]);
    let mut page = Page::default();
    page.field(0, "Name", budget.name());
    page.field(0, "Namespace", budget.namespace());
    match (&spec["minAvailable"], &spec["maxUnavailable"]) {
        (Value::Null, most) => page.field_if(0, "Max unavailable", most),
        (least, _) => page.field(0, "Min available", show(least)),
    }
    match &spec["selector"] {
        Value::Null => page.field(0, "Selector", "<unset>"),
        selector => page.field(0, "Selector", selector_or_none(selector)),
    }
    page.line(0, "Status:");
    for (title, field) in [
        ("Allowed disruptions", "disruptionsAllowed"),
        ("Current", "currentHealthy"),
        ("Desired", "desiredHealthy"),
        ("Total", "expectedPods"),
    ] {
        page.field(2, title, status[field].int());
    }
    describer.show_events(&mut page, events);
    page
}

pub(super) fn network_policy(policy: &Value) -> Page {
    let (metadata, spec) = (&policy["metadata"], &policy["spec"]);
    let mut page = Page::default();
    page.field(0, "Name", metadata["name"].text());
    page.field(0, "Namespace", metadata["namespace"].text());
    // Go's default time format.
    let created = metadata["creationTimestamp"].text().replace('T', " ").replace('Z', " +0000 UTC");
    page.field(0, "Created on", created);
    page.labels("Labels", &metadata["labels"]);
    page.annotations("Annotations", &metadata["annotations"]);
    page.line(0, "Spec:");
    let pods = match selector_or_none(&spec["podSelector"]) {
        none if none == "<none>" => {
            "<none> (Allowing the specific traffic to all pods in this namespace)".into()
        }
        selector => selector,
    };
    page.line(1, format!("PodSelector:     {pods}"));
    let types = joined(&spec["policyTypes"], ", ", "<none>");
    for (way, title, from, source) in
        [("ingress", "Ingress", "From", "source"), ("egress", "Egress", "To", "destination")]
    {
        if !types.contains(title) {
            page.line(1, format!("Not affecting {way} traffic"));
            continue;
        }
        page.line(1, format!("Allowing {way} traffic:"));
        let rules = spec[way].items();
        if rules.is_empty() {
            page.line(2, format!("<none> (Selected pods are isolated for {way} connectivity)"));
        }
        for (index, rule) in rules.iter().enumerate() {
            if index > 0 {
                page.line(2, "----------");
            }
            traffic(&mut page, rule, from, source);
        }
    }
    page.line(1, format!("Policy Types: {types}"));
    page
}

fn traffic(page: &mut Page, rule: &Value, from: &str, source: &str) {
    let ports = rule["ports"].items();
    if ports.is_empty() {
        page.line(2, "To Port: <any> (traffic allowed to all ports)");
    }
    for port in ports {
        let (number, protocol) = (show(&port["port"]), show_or(&port["protocol"], "TCP"));
        match &port["endPort"] {
            Value::Null => page.line(2, format!("To Port: {number}/{protocol}")),
            end => page.line(2, format!("To Port Range: {number}-{}/{protocol}", show(end))),
        }
    }
    let peers = rule[from.to_lowercase()].items();
    if peers.is_empty() {
        page.line(2, format!("{from}: <any> (traffic not restricted by {source})"));
    }
    for peer in peers {
        page.line(2, format!("{from}:"));
        for (title, field) in
            [("NamespaceSelector", "namespaceSelector"), ("PodSelector", "podSelector")]
        {
            if !peer[field].is_null() {
                page.line(3, format!("{title}: {}", selector_or_none(&peer[field])));
            }
        }
        let block = &peer["ipBlock"];
        if !block.is_null() {
            page.line(3, "IPBlock:");
            page.line(4, format!("CIDR: {}", block["cidr"].text()));
            page.line(4, format!("Except: {}", joined(&block["except"], ", ", "")));
        }
    }
}
