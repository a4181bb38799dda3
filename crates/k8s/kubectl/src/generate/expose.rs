//! `kubectl expose`: generates a service for an existing object, which the caller has fetched.

use std::collections::BTreeMap;

use apimachinery::{ResourceExt, Value};
use cobra::pflag::{Kind, Spec};
use golang::quote::quote;
use serde_json::json;

use super::object::{int_or_string, metadata_with_labels, parse_labels, set_unless_empty};
use super::{GeneratorArgs, overrides};
use apimachinery::field_path::get_or_insert;

/// Its own flags, without those that all generators share and those that name files.
pub(crate) const FLAGS: &[Spec] = &[
    Spec::new("name", Kind::Text, "", "The service's name, if it is not the object's."),
    Spec::new("port", Kind::Text, "", "The service's port, if it is not the object's."),
    Spec::new("target-port", Kind::Text, "", "The pods' port, by number or name."),
    Spec::new("protocol", Kind::Text, "", "The network protocol, TCP if nothing says otherwise."),
    Spec::new("type", Kind::Text, "", "ClusterIP, NodePort, LoadBalancer or ExternalName."),
    Spec::new("selector", Kind::Text, "", "Labels of the pods, if they are not the object's."),
    Spec::new("labels", Kind::Text, "", "Labels of the service, if they are not the object's.")
        .short('l'),
    Spec::new("external-ip", Kind::Text, "", "One more address that leads to the service."),
    Spec::new("load-balancer-ip", Kind::Text, "", "The load balancer's address."),
    Spec::new("session-affinity", Kind::Text, "", "None or ClientIP."),
    Spec::new("cluster-ip", Kind::Text, "", "The service's own address, or None for no address."),
    overrides::OVERRIDES,
    overrides::OVERRIDE_TYPE,
];

/// The service for `target`.
pub(crate) fn service(target: &Value, args: &GeneratorArgs<'_>) -> Result<Value, String> {
    let flags = args.flags;
    let target = Target::new(target)?;
    let selector = match flags.text("selector") {
        "" => target.selector().map_err(|why| {
            format!("couldn't retrieve selectors via --selector flag or introspection: {why}")
        })?,
        spec => parse_labels(spec)?,
    };
    let offered = target.ports();
    let ports: Vec<String> = match flags.text("port") {
        "" => offered.iter().map(|(port, _)| port.clone()).collect(),
        ports => ports.split(',').map(Into::into).collect(),
    };
    if ports.is_empty() && flags.text("cluster-ip") != "None" {
        return Err("couldn't find port via --port flag or introspection".into());
    }
    if selector.is_empty() {
        return Err("selector must be specified".into());
    }
    let labels = match flags.text("labels") {
        "" => string_map(target.object.labels()),
        spec => parse_labels(spec)?,
    };
    let own_name = target.object.name();
    let name = match flags.text("name") {
        "" => own_name.get(..63).unwrap_or(own_name),
        name => name,
    };
    let mut spec = json!({"selector": selector});
    set_unless_empty(&mut spec, "ports", json!(service_ports(&ports, &offered, args)?));
    let kind = flags.text("type");
    for (field, value) in [("type", kind), ("clusterIP", flags.text("cluster-ip"))] {
        set_unless_empty(&mut spec, field, json!(value));
    }
    if kind == "LoadBalancer" {
        set_unless_empty(&mut spec, "loadBalancerIP", json!(flags.text("load-balancer-ip")));
    }
    match flags.text("external-ip") {
        "" => {}
        address => spec["externalIPs"] = json!([address]),
    }
    match flags.text("session-affinity") {
        "" => {}
        affinity @ ("None" | "ClientIP") => spec["sessionAffinity"] = json!(affinity),
        other => return Err(format!("unknown session affinity: {other}")),
    }
    let service = json!({
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": metadata_with_labels(name, None, &labels),
        "spec": spec,
        "status": {"loadBalancer": {}},
    });
    let mut service = overrides::apply(service, flags)?;
    if let Some(namespace) = args.namespace {
        *get_or_insert(&mut service, &["metadata", "namespace"]) = json!(namespace);
    }
    Ok(service)
}

/// A port and its protocols.
type PortProtocols = (String, Vec<String>);

fn service_ports(
    ports: &[String],
    offered: &[PortProtocols],
    args: &GeneratorArgs<'_>,
) -> Result<Vec<Value>, String> {
    let protocol = args.flags.text("protocol");
    let mut entries = Vec::new();
    for (index, text) in ports.iter().enumerate() {
        let port = golang::number::parse_int(text, 10).map_err(|_| {
            format!("strconv.Atoi: parsing {}: invalid syntax", quote(text.as_bytes()))
        })?;
        let mut add = |name: String, protocol: &str| {
            let target = match args.flags.text("target-port") {
                "" => json!(port),
                target => int_or_string(target),
            };
            let mut entry = json!({"port": port, "protocol": protocol, "targetPort": target});
            set_unless_empty(&mut entry, "name", json!(name));
            entries.push(entry);
        };
        let name = match ports.len() {
            1 => String::new(),
            _ => format!("port-{}", index + 1),
        };
        let known = offered.iter().find(|(port, _)| port == text).map_or(&[][..], |(_, all)| all);
        match known {
            _ if !protocol.is_empty() => add(name, protocol),
            [] => add(name, "TCP"),
            [protocol] => add(name, protocol),
            several => several.iter().for_each(|protocol| {
                add(format!("port-{}-{}", index + 1, protocol.to_lowercase()), protocol);
            }),
        }
    }
    Ok(entries)
}

/// The object to expose.
struct Target<'a> {
    object: &'a Value,
    kind: &'a str,
}

impl<'a> Target<'a> {
    fn new(object: &'a Value) -> Result<Target<'a>, String> {
        let kind = object["kind"].text();
        let group = match object["apiVersion"].as_str().and_then(|version| version.split_once('/'))
        {
            Some((group, _)) => group,
            None => "",
        };
        match (group, kind) {
            ("", "ReplicationController" | "Service" | "Pod")
            | ("apps" | "extensions", "Deployment" | "ReplicaSet") => Ok(Target { object, kind }),
            ("", kind) => Err(format!("cannot expose a {kind}")),
            (group, kind) => Err(format!("cannot expose a {kind}.{group}")),
        }
    }

    /// The selector for its pods.
    fn selector(&self) -> Result<BTreeMap<String, String>, String> {
        let (labels, fault) = match self.kind {
            "Pod" => {
                (self.object.labels(), "the pod has no labels and cannot be exposed".to_string())
            }
            "Service" => (
                &self.object["spec"]["selector"],
                "the service has no pod selector set".to_string(),
            ),
            "ReplicationController" => (&self.object["spec"]["selector"], String::new()),
            kind => {
                let selector = &self.object["spec"]["selector"];
                if selector["matchExpressions"].as_array().is_some_and(|all| !all.is_empty()) {
                    return Err("couldn't convert expressions to map-based selector format".into());
                }
                let kind = kind.to_lowercase();
                let fault = format!("invalid {kind}: no selectors, therefore cannot be exposed");
                (&selector["matchLabels"], fault)
            }
        };
        match string_map(labels) {
            labels if labels.is_empty() && !fault.is_empty() => Err(fault),
            labels => Ok(labels),
        }
    }

    /// Its ports, in order of first appearance.
    fn ports(&self) -> Vec<PortProtocols> {
        let spec = &self.object["spec"];
        let (entries, field): (Vec<&Value>, _) = match self.kind {
            "Service" => (spec["ports"].items().iter().collect(), "port"),
            kind => {
                let pod = if kind == "Pod" { spec } else { &spec["template"]["spec"] };
                let containers = pod["containers"].items().iter();
                (containers.flat_map(|one| one["ports"].items()).collect(), "containerPort")
            }
        };
        let mut ports: Vec<PortProtocols> = Vec::new();
        for entry in entries {
            let port = entry[field].to_string();
            let protocol = entry["protocol"].as_str().unwrap_or("TCP").to_string();
            match ports.iter_mut().find(|(known, _)| *known == port) {
                Some((_, protocols)) => protocols.push(protocol),
                None => ports.push((port, vec![protocol])),
            }
        }
        ports
    }
}

fn string_map(value: &Value) -> BTreeMap<String, String> {
    let fields = value.as_object().into_iter().flatten();
    fields.map(|(key, value)| (key.clone(), value.text().into())).collect()
}
