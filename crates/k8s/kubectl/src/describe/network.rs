//! Describes services, endpoints, ingresses and ingress classes.

use apimachinery::{ResourceExt, Value};
use golang::url::query_escape;

use super::config::{cluster_header, namespaced_header};
use super::description::Description;
use super::related::Describer;
use super::value::{format_labels, format_or, format_value, join_or};
use crate::client::Failure;

pub(super) async fn service(describer: &Describer<'_>, service: &Value) -> Description {
    let metadata = &service["metadata"];
    let spec = &service["spec"];
    let slices =
        list_endpoint_slices(describer, metadata["namespace"].text(), metadata["name"].text())
            .await
            .unwrap_or_default();
    let events = describer.events(service).await;
    let mut page = namespaced_header(service);
    page.write_field(0, "Selector", format_labels(&spec["selector"]));
    page.write_field(0, "Type", spec["type"].text());
    page.write_optional_field(0, "IP Family Policy", &spec["ipFamilyPolicy"]);
    page.write_field(0, "IP Families", join_or(&spec["ipFamilies"], ",", "<none>"));
    page.write_field(0, "IP", spec["clusterIP"].text());
    page.write_field(0, "IPs", join_or(&spec["clusterIPs"], ",", "<none>"));
    if !spec["externalIPs"].items().is_empty() {
        page.write_field(0, "External IPs", join_or(&spec["externalIPs"], ",", ""));
    }
    for (title, field) in
        [("Desired LoadBalancer IP", "loadBalancerIP"), ("External Name", "externalName")]
    {
        if !spec[field].text().is_empty() {
            page.write_field(0, title, spec[field].text());
        }
    }
    let balancers = service["status"]["loadBalancer"]["ingress"].items().iter().map(|balancer| {
        match (balancer["ip"].text(), balancer["ipMode"].text()) {
            ("", _) => balancer["hostname"].text().to_string(),
            (ip, "") => ip.to_string(),
            (ip, mode) => format!("{ip} ({mode})"),
        }
    });
    let balancers: Vec<String> = balancers.collect();
    if !balancers.is_empty() {
        page.write_field(0, "LoadBalancer Ingress", balancers.join(", "));
    }
    for port in spec["ports"].items() {
        let name = format_or(&port["name"], "<unset>");
        let protocol = port["protocol"].text();
        page.write_field(0, "Port", format!("{name}\t{}/{protocol}", port["port"].int()));
        page.write_field(
            0,
            "TargetPort",
            format!("{}/{protocol}", format_or(&port["targetPort"], "0")),
        );
        page.write_optional_field(0, "AppProtocol", &port["appProtocol"]);
        if port["nodePort"].int() != 0 {
            page.write_field(
                0,
                "NodePort",
                format!("{name}\t{}/{protocol}", port["nodePort"].int()),
            );
        }
        page.write_field(0, "Endpoints", format_endpoints(&slices, port["name"].text()));
    }
    page.write_field(0, "Session Affinity", spec["sessionAffinity"].text());
    page.write_optional_field(0, "External Traffic Policy", &spec["externalTrafficPolicy"]);
    page.write_optional_field(0, "Internal Traffic Policy", &spec["internalTrafficPolicy"]);
    page.write_optional_field(0, "HealthCheck NodePort", &spec["healthCheckNodePort"]);
    if !spec["loadBalancerSourceRanges"].items().is_empty() {
        let ranges = join_or(&spec["loadBalancerSourceRanges"], ",", "");
        page.write_field(0, "LoadBalancer Source Ranges", ranges);
    }
    page.write_optional_field(0, "Traffic Distribution", &spec["trafficDistribution"]);
    describer.write_events(&mut page, events);
    page
}

async fn list_endpoint_slices(
    describer: &Describer<'_>,
    namespace: &str,
    service: &str,
) -> Result<Vec<Value>, Failure> {
    let label = query_escape(&format!("kubernetes.io/service-name={service}"));
    let path = format!("/apis/discovery.k8s.io/v1/namespaces/{namespace}/endpointslices");
    describer.list(&path, &format!("labelSelector={label}")).await
}

/// The first three ready addresses behind a port, and how many more there are.
fn format_endpoints(slices: &[Value], port: &str) -> String {
    const SHOWN_MAX: usize = 3;
    if slices.is_empty() {
        return "<none>".into();
    }
    let mut shown: Vec<String> = Vec::new();
    let mut count = 0;
    let mut is_more = false;
    for slice in slices {
        let ports: Vec<Option<String>> = match slice["ports"].items() {
            [] => vec![None],
            ports => {
                let named = ports.iter().filter(|one| one["name"].text() == port);
                named.map(|one| Some(format_value(&one["port"]))).collect()
            }
        };
        for port in ports {
            for endpoint in slice["endpoints"].items() {
                // As upstream, check the limit before readiness.
                is_more |= shown.len() == SHOWN_MAX;
                if endpoint["conditions"]["ready"] == false {
                    continue;
                }
                count += 1;
                if is_more {
                    continue;
                }
                let address = endpoint["addresses"][0].text();
                shown.push(match &port {
                    None => address.to_string(),
                    Some(port) if address.contains(':') => format!("[{address}]:{port}"),
                    Some(port) => format!("{address}:{port}"),
                });
            }
        }
    }
    let shown = shown.join(",");
    // As upstream, the count can be zero or negative.
    if is_more { format!("{shown} + {} more...", count - SHOWN_MAX as i64) } else { shown }
}

pub(super) async fn endpoints(describer: &Describer<'_>, endpoints: &Value) -> Description {
    let events = describer.events(endpoints).await;
    let mut page = namespaced_header(endpoints);
    page.write_line(0, "Subsets:");
    for subset in endpoints["subsets"].items() {
        for (title, field) in
            [("Addresses", "addresses"), ("NotReadyAddresses", "notReadyAddresses")]
        {
            let addresses: Vec<&str> =
                subset[field].items().iter().map(|address| address["ip"].text()).collect();
            let none = addresses.is_empty();
            page.write_field(1, title, if none { "<none>".into() } else { addresses.join(",") });
        }
        write_ports(&mut page, 2, &subset["ports"]);
        page.write_line(0, "");
    }
    describer.write_events(&mut page, events);
    page
}

fn write_ports(page: &mut Description, level: usize, ports: &Value) {
    if !ports.items().is_empty() {
        page.write_line(level - 1, "Ports:");
        page.write_headers(level, &["Name", "Port", "Protocol"]);
    }
    for port in ports.items() {
        let [name, number] = ["name", "port"].map(|field| format_or(&port[field], "<unset>"));
        page.write_line(level, format!("{name}\t{number}\t{}", port["protocol"].text()));
    }
}

pub(super) async fn endpoint_slice(describer: &Describer<'_>, slice: &Value) -> Description {
    let events = describer.events(slice).await;
    let mut page = namespaced_header(slice);
    page.write_field(0, "AddressType", slice["addressType"].text());
    match slice["ports"].items() {
        [] => page.write_line(0, "Ports: <unset>"),
        _ => write_ports(&mut page, 1, &slice["ports"]),
    }
    let endpoints = slice["endpoints"].items();
    page.write_line(0, if endpoints.is_empty() { "Endpoints: <none>" } else { "Endpoints:" });
    for endpoint in endpoints {
        page.write_field(1, "- Addresses", join_or(&endpoint["addresses"], ", ", "<none>"));
        page.write_line(2, "Conditions:");
        page.write_field(3, "Ready", format_or(&endpoint["conditions"]["ready"], "<unset>"));
        page.write_field(2, "Hostname", format_or(&endpoint["hostname"], "<unset>"));
        let target = &endpoint["targetRef"];
        if !target.is_null() {
            let target = format!("{}/{}", target["kind"].text(), target["name"].text());
            page.write_field(2, "TargetRef", target);
        }
        page.write_field(2, "NodeName", format_or(&endpoint["nodeName"], "<unset>"));
        page.write_field(2, "Zone", format_or(&endpoint["zone"], "<unset>"));
    }
    describer.write_events(&mut page, events);
    page
}

pub(super) async fn ingress(describer: &Describer<'_>, ingress: &Value) -> Description {
    let events = describer.events(ingress).await;
    let metadata = &ingress["metadata"];
    let spec = &ingress["spec"];
    let namespace = metadata["namespace"].text();
    let mut page = Description::default();
    page.write_field(0, "Name", metadata["name"].text());
    page.write_labels("Labels", &metadata["labels"]);
    page.write_field(0, "Namespace", namespace);
    let balancers = ingress["status"]["loadBalancer"]["ingress"].items().iter();
    let mut addresses: Vec<&str> =
        balancers
            .map(|one| {
                if one["ip"].text().is_empty() { one["hostname"].text() } else { one["ip"].text() }
            })
            .filter(|address| !address.is_empty())
            .collect();
    addresses.sort_unstable();
    addresses.dedup();
    page.write_field(0, "Address", addresses.join(","));
    page.write_field(0, "Ingress Class", format_or(&spec["ingressClassName"], "<none>"));
    let fallback = match &spec["defaultBackend"] {
        Value::Null => "<default>".into(),
        fallback => format_backend(describer, namespace, fallback).await,
    };
    page.write_field(0, "Default backend", &fallback);
    if !spec["tls"].items().is_empty() {
        page.write_line(0, "TLS:");
    }
    for tls in spec["tls"].items() {
        let hosts = join_or(&tls["hosts"], ",", "");
        match tls["secretName"].text() {
            "" => page.write_line(1, format!("SNI routes {hosts}")),
            secret => page.write_line(1, format!("{secret} terminates {hosts}")),
        }
    }
    page.write_line(0, "Rules:");
    page.write_headers(1, &["Host", "Path", "Backends"]);
    let rules: Vec<&Value> =
        spec["rules"].items().iter().filter(|rule| !rule["http"].is_null()).collect();
    if rules.is_empty() {
        page.write_line(1, format!("*\t*\t{fallback}"));
    }
    for rule in rules {
        page.write_line(1, format!("{}\t", format_or(&rule["host"], "*")));
        for path in rule["http"]["paths"].items() {
            let backend = format_backend(describer, namespace, &path["backend"]).await;
            page.write_line(2, format!("\t{} \t{backend}", path["path"].text()));
        }
    }
    page.write_annotations("Annotations", &metadata["annotations"]);
    describer.write_events(&mut page, events);
    page
}

async fn format_backend(describer: &Describer<'_>, namespace: &str, backend: &Value) -> String {
    let service = &backend["service"];
    let resource = &backend["resource"];
    if service.is_null() {
        return match resource {
            Value::Null => String::new(),
            resource => format!(
                "APIGroup: {}, Kind: {}, Name: {}",
                format_or(&resource["apiGroup"], "<none>"),
                resource["kind"].text(),
                resource["name"].text(),
            ),
        };
    }
    let name = service["name"].text();
    let port = &service["port"];
    let number = port["number"].int();
    let shown = match number {
        0 => format!("{name}:{}", port["name"].text()),
        number => format!("{name}:{number}"),
    };
    let path = format!("/api/v1/namespaces/{namespace}/services/{name}");
    let known = match list_endpoint_slices(describer, namespace, name).await {
        Ok(slices) => describer.api.get(&path).await.map(|service| (slices, service)),
        Err(failure) => Err(failure),
    };
    let (slices, service) = match known {
        Ok(known) => known,
        Err(failure) => return format!("{shown} (<error: {}>)", failure.text()),
    };
    let is_meant = |one: &&Value| match number {
        0 => !port["name"].text().is_empty() && one["name"] == port["name"],
        number => one["port"].int() == number,
    };
    let matching_port = service["spec"]["ports"].items().iter().rfind(is_meant);
    let port = matching_port.map_or("", |port| port["name"].text());
    format!("{shown} ({})", format_endpoints(&slices, port))
}

pub(super) async fn ingress_class(describer: &Describer<'_>, class: &Value) -> Description {
    let events = describer.events(class).await;
    let spec = &class["spec"];
    let parameters = &class["spec"]["parameters"];
    let mut page = cluster_header(class);
    page.write_field(0, "Controller", spec["controller"].text());
    if !parameters.is_null() {
        page.write_line(0, "Parameters:");
        page.write_optional_field(1, "APIGroup", &parameters["apiGroup"]);
        page.write_field(1, "Kind", parameters["kind"].text());
        page.write_field(1, "Name", parameters["name"].text());
    }
    describer.write_events(&mut page, events);
    page
}
