//! `create service` with its four types.

use apimachinery::Value;
use apimachinery::selector::names::validate_dns_subdomain;
use cobra::pflag::{Kind, Spec};
use golang::{number, quote};
use serde_json::json;

use super::object::{metadata, required_name, set_unless_empty};
use super::{Generator, GeneratorArgs, validation};

const TCP: Spec = Spec::new("tcp", Kind::Slice, "", "A port, or port:targetPort.");

pub(super) const CLUSTER_IP: Generator = Generator {
    name: "service clusterip",
    aliases: &[],
    usage: "clusterip NAME [--tcp=<port>:<targetPort>] [--dry-run=server|client|none]",
    flags: &[
        TCP,
        Spec::new("clusterip", Kind::Text, "", "An address of your own, or None for no address."),
    ],
    generate: |input| service(input, "ClusterIP"),
};

pub(super) const NODE_PORT: Generator = Generator {
    name: "service nodeport",
    aliases: &[],
    usage: "nodeport NAME [--tcp=port:targetPort] [--dry-run=server|client|none]",
    flags: &[TCP, Spec::new("node-port", Kind::Int, "0", "The port on every node.")],
    generate: |input| service(input, "NodePort"),
};

pub(super) const LOAD_BALANCER: Generator = Generator {
    name: "service loadbalancer",
    aliases: &[],
    usage: "loadbalancer NAME [--tcp=port:targetPort] [--dry-run=server|client|none]",
    flags: &[TCP],
    generate: |input| service(input, "LoadBalancer"),
};

pub(super) const EXTERNAL_NAME: Generator = Generator {
    name: "service externalname",
    aliases: &[],
    usage: "externalname NAME --external-name external.name [--dry-run=server|client|none]",
    flags: &[
        TCP,
        Spec::new("external-name", Kind::Text, "", "What the service's name leads to.").required(),
    ],
    generate: |input| service(input, "ExternalName"),
};

fn service(args: &GeneratorArgs<'_>, kind: &str) -> Result<Vec<Value>, String> {
    let name = required_name(args, &format!("service {}", kind.to_lowercase()))?;
    let cluster_ip = args.flags.text("clusterip");
    let external = args.flags.text("external-name");
    let pairs = args.flags.slice("tcp");
    if pairs.is_empty() && cluster_ip != "None" && kind != "ExternalName" {
        return Err("at least one tcp port specifier must be provided".into());
    }
    if kind == "ExternalName" && !validate_dns_subdomain(external).is_empty() {
        return Err(format!("invalid service external name {external}"));
    }
    let mut ports = Vec::new();
    for pair in &pairs {
        let (port, target) = parse_port_pair(pair)?;
        let mut entry = json!({
            "name": pair.replace(':', "-"),
            "port": port,
            "protocol": "TCP",
            "targetPort": target,
        });
        set_unless_empty(&mut entry, "nodePort", json!(args.flags.int("node-port")));
        ports.push(entry);
    }
    let labels = json!({"app": name});
    let mut metadata = metadata(name, args.namespace);
    metadata["labels"] = labels.clone();
    let mut spec = json!({"selector": labels, "type": kind});
    set_unless_empty(&mut spec, "ports", json!(ports));
    set_unless_empty(&mut spec, "clusterIP", json!(cluster_ip));
    set_unless_empty(&mut spec, "externalName", json!(external));
    Ok(vec![json!({
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": metadata,
        "spec": spec,
        "status": {"loadBalancer": {}},
    })])
}

/// Port and target port of `80`, `80:8080` or `80:http`.
fn parse_port_pair(pair: &str) -> Result<(u16, Value), String> {
    let mut parts = pair.split(':');
    let port = parts.next().unwrap_or_default();
    let port = number::parse_uint(port, 10).and_then(|number| {
        u16::try_from(number).map_err(|_| {
            format!(
                "strconv.ParseUint: parsing {}: value out of range",
                quote::quote(port.as_bytes())
            )
        })
    })?;
    let Some(target) = parts.next() else { return Ok((port, json!(port))) };
    match number::parse_int(target, 10) {
        Ok(number) if (1..=65535).contains(&number) => Ok((port, json!(number))),
        Ok(_) => Err("must be between 1 and 65535, inclusive".into()),
        Err(_) => match validation::validate_port_name(target) {
            faults if faults.is_empty() => Ok((port, json!(target))),
            faults => Err(faults.join(",")),
        },
    }
}
