//! Rows of networking kinds.

use apimachinery::{ResourceExt, Value};

use super::{
    NONE, RowSource, UNSET, format_labels, format_selector, join_texts, join_truncated,
    load_balancer_addresses, text_or,
};

/// The number of endpoints listed before the rest are summarised.
const SHOWN_MAX: usize = 3;

pub(super) fn cells(kind: &str, of: &RowSource<'_>) -> Option<Vec<Value>> {
    let RowSource { object, spec, .. } = *of;
    let cells = match kind {
        "Service" => service_cells(of),
        "Endpoints" => vec![format_endpoints(object).into(), of.age()],
        "EndpointSlice" => {
            let port = |port: &Value| match port["port"].as_i64() {
                Some(port) => port.to_string(),
                None => port["name"].as_str().unwrap_or("*").into(),
            };
            let ports: Vec<String> = object["ports"].items().iter().map(port).collect();
            let addresses =
                object["endpoints"].items().iter().flat_map(|own| own["addresses"].items());
            let addresses: Vec<String> = addresses.map(|own| own.text().into()).collect();
            let shown = |texts: &[String]| match join_truncated(texts, SHOWN_MAX, ",") {
                nothing if nothing.is_empty() => UNSET.into(),
                shown => shown,
            };
            vec![
                object["addressType"].clone(),
                shown(&ports).into(),
                shown(&addresses).into(),
                of.age(),
            ]
        }
        "Ingress" => {
            let ports = if spec["tls"].items().is_empty() { "80" } else { "80, 443" };
            vec![
                spec["ingressClassName"].as_str().unwrap_or(NONE).into(),
                format_hosts(spec["rules"].items()).into(),
                load_balancer_addresses(of.status).into(),
                ports.into(),
                of.age(),
            ]
        }
        "IngressClass" => {
            let more = &spec["parameters"];
            let group = more["apiGroup"].as_str().map(|group| format!(".{group}"));
            let group = group.unwrap_or_default();
            let parameters = if more.is_null() {
                NONE.into()
            } else {
                format!("{}{group}/{}", more["kind"].text(), more["name"].text())
            };
            vec![spec["controller"].text().into(), parameters.into(), of.age()]
        }
        "NetworkPolicy" => {
            let chosen = if spec["podSelector"].is_null() {
                NONE.into()
            } else {
                format_selector(&spec["podSelector"])
            };
            vec![chosen.into(), of.age()]
        }
        "ServiceCIDR" => {
            vec![join_texts(spec["cidrs"].items().iter().map(Value::text), ",").into(), of.age()]
        }
        // The row includes the age although there is no column for it.
        "IPAddress" => vec![format_parent_ref(&spec["parentRef"]).into(), of.age()],
        _ => return None,
    };
    Some(cells)
}

pub(super) fn is_default_class(object: &Value) -> bool {
    object["metadata"]["annotations"]["ingressclass.kubernetes.io/is-default-class"] == "true"
}

fn service_cells(of: &RowSource<'_>) -> Vec<Value> {
    let spec = of.spec;
    let fixed = spec["externalIPs"].items().iter().map(Value::text);
    let outside = match spec["type"].text() {
        "ExternalName" => spec["externalName"].text().into(),
        "LoadBalancer" => {
            let balanced = load_balancer_addresses(of.status);
            let own = Some(balanced.as_str()).filter(|own| !own.is_empty());
            match join_texts(own.into_iter().chain(fixed), ",") {
                nothing if nothing.is_empty() => "<pending>".into(),
                outside => outside,
            }
        }
        "ClusterIP" | "NodePort" => match join_texts(fixed, ",") {
            nothing if nothing.is_empty() => NONE.into(),
            outside => outside,
        },
        _ => super::UNKNOWN.into(),
    };
    let port = |port: &Value| {
        let node = Some(port["nodePort"].int()).filter(|node| *node > 0);
        let node = node.map(|node| format!(":{node}")).unwrap_or_default();
        format!("{}{node}/{}", port["port"].int(), port["protocol"].text())
    };
    let ports: Vec<String> = spec["ports"].items().iter().map(port).collect();
    let ports = if ports.is_empty() { NONE.into() } else { ports.join(",") };
    vec![
        spec["type"].clone(),
        text_or(&spec["clusterIPs"][0], text_or(&spec["clusterIP"], NONE)).into(),
        outside.into(),
        ports.into(),
        of.age(),
        format_labels(&spec["selector"]).into(),
    ]
}

fn format_endpoints(object: &Value) -> String {
    let subsets = object["subsets"].items();
    if subsets.is_empty() {
        return NONE.into();
    }
    let mut all = Vec::new();
    for subset in subsets {
        let addresses = subset["addresses"].items().iter().map(|own| own["ip"].text());
        let ports = subset["ports"].items();
        if ports.is_empty() {
            all.extend(addresses.clone().map(ToString::to_string));
        }
        for port in ports {
            let port = port["port"].int();
            all.extend(addresses.clone().map(|address| {
                if address.contains(':') {
                    format!("[{address}]:{port}")
                } else {
                    format!("{address}:{port}")
                }
            }));
        }
    }
    join_truncated(&all, SHOWN_MAX, ",")
}

/// A fourth rule makes it a summary, even if it names no host.
fn format_hosts(rules: &[Value]) -> String {
    let mut named: Vec<&str> = Vec::new();
    for rule in rules {
        if named.len() == SHOWN_MAX {
            return format!("{} + {} more...", named.join(","), rules.len() - SHOWN_MAX);
        }
        named.extend(Some(rule["host"].text()).filter(|host| !host.is_empty()));
    }
    if named.is_empty() { "*".into() } else { named.join(",") }
}

/// `services/default/nginx`.
fn format_parent_ref(parent: &Value) -> String {
    if parent.is_null() {
        return NONE.into();
    }
    let mut name = parent["resource"].text().to_lowercase();
    for (between, field) in [(".", "group"), ("/", "namespace")] {
        if let Some(part) = parent[field].as_str().filter(|part| !part.is_empty()) {
            name = format!("{name}{between}{part}");
        }
    }
    format!("{name}/{}", parent["name"].text())
}
