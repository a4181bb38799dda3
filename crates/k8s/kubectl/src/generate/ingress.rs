//! `create ingress`, whose rules read `host/path=service:port[,tls[=secret]]`.

use apimachinery::Value;
use cobra::pflag::{Kind, Spec};
use serde_json::{Map, json};

use super::object::{int_or_string, metadata, required_name, set_unless_empty};
use super::{Generator, GeneratorArgs, LIST};

pub(super) const INGRESS: Generator = Generator {
    name: "ingress",
    aliases: &["ing"],
    usage: "ingress NAME --rule=host/path=service:port[,tls[=secret]] ",
    flags: &[
        Spec::new("class", Kind::Text, "", "The ingress class."),
        Spec::new(
            "rule",
            LIST,
            "",
            "host/path=service:port[,tls[=secret]]; a path that ends in * is a prefix.",
        ),
        Spec::new("default-backend", Kind::Text, "", "Who gets what no rule fits: service:port."),
        Spec::new("annotation", LIST, "", "An annotation, key=value."),
    ],
    generate: ingress,
};

fn ingress(args: &GeneratorArgs<'_>) -> Result<Vec<Value>, String> {
    let name = required_name(args, INGRESS.name)?;
    let rules = args.flags.slice("rule");
    let fallback = args.flags.text("default-backend");
    if rules.is_empty() && fallback.is_empty() {
        return Err("not enough information provided: every ingress has to either specify a default-backend \
                    (which catches all traffic) or a list of rules (which catch specific paths)"
            .into());
    }
    let rules: Vec<Rule<'_>> =
        rules.iter().map(|rule| Rule::parse(rule)).collect::<Result<_, _>>()?;
    let mut annotations = Map::new();
    for annotation in args.flags.slice("annotation") {
        let Some((key, value)) = annotation.split_once('=') else {
            return Err(format!(
                "annotation {annotation} is invalid and should be in format key=[value]"
            ));
        };
        annotations.insert(key.into(), json!(value));
    }
    let mut spec = json!({});
    set_unless_empty(&mut spec, "ingressClassName", json!(args.flags.text("class")));
    if !fallback.is_empty() {
        match fallback.split(':').collect::<Vec<_>>()[..] {
            [service, port] => spec["defaultBackend"] = build_backend(service, port),
            _ => {
                return Err("default-backend should be in format servicename:serviceport".into());
            }
        }
    }
    set_unless_empty(&mut spec, "rules", json!(group_by_host(&rules)));
    set_unless_empty(&mut spec, "tls", json!(tls_entries(&rules)));
    let mut metadata = metadata(name, args.namespace);
    set_unless_empty(&mut metadata, "annotations", Value::Object(annotations));
    Ok(vec![json!({
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        "metadata": metadata,
        "spec": spec,
        "status": {"loadBalancer": {}},
    })])
}

struct Rule<'a> {
    host: &'a str,
    path: String,
    service: &'a str,
    port: &'a str,
    /// The secret's name, which may be empty; none without `tls`.
    tls: Option<&'a str>,
}

impl<'a> Rule<'a> {
    fn parse(rule: &'a str) -> Result<Rule<'a>, String> {
        let fault = || {
            format!(
                "rule {rule} is invalid and should be in format host/path=svcname:svcport[,tls[=secret]]"
            )
        };
        let is_word = |byte: u8| byte.is_ascii_alphanumeric() || b"_-".contains(&byte);
        let is_name = |text: &str| !text.is_empty() && text.bytes().all(is_word);
        let mut parts = rule.split(',');
        let route = parts.next().unwrap_or_default();
        let tls = parts.next();
        // Like the real kubectl, ignore the options if there is more than one comma.
        let tls = tls.filter(|_| parts.next().is_none());
        let (host, rest) = route.split_once('/').ok_or_else(fault)?;
        let (path, backend) = rest.split_once('=').ok_or_else(fault)?;
        let (service, port) = backend.split_once(':').ok_or_else(fault)?;
        let is_host = host.bytes().all(|byte| is_word(byte) || b"*.".contains(&byte));
        if !is_host || !is_name(service) || !port.bytes().next().is_some_and(is_word) {
            return Err(fault());
        }
        let tls = tls.map(|tls| tls.split('=').nth(1).unwrap_or_default());
        Ok(Rule { host, path: format!("/{path}"), service, port, tls })
    }
}

fn build_backend(service: &str, port: &str) -> Value {
    let port = match int_or_string(port) {
        Value::String(name) => json!({"name": name}),
        number => json!({"number": number}),
    };
    json!({"service": {"name": service, "port": port}})
}

/// Groups rules by host, in order of first appearance.
fn group_by_host(rules: &[Rule<'_>]) -> Vec<Value> {
    let mut hosts: Vec<(&str, Vec<Value>)> = Vec::new();
    for rule in rules {
        let (path, kind) = match rule.path.strip_suffix('*') {
            Some(prefix) => (prefix, "Prefix"),
            None => (&rule.path[..], "Exact"),
        };
        let mut entry =
            json!({"backend": build_backend(rule.service, rule.port), "pathType": kind});
        set_unless_empty(&mut entry, "path", json!(path));
        match hosts.iter_mut().find(|(host, _)| *host == rule.host) {
            Some((_, paths)) => paths.push(entry),
            None => hosts.push((rule.host, vec![entry])),
        }
    }
    let entries = hosts.into_iter().map(|(host, paths)| {
        let mut entry = json!({"http": {"paths": paths}});
        set_unless_empty(&mut entry, "host", json!(host));
        entry
    });
    entries.collect()
}

/// Groups TLS hosts by secret. Only a host's first TLS rule counts.
fn tls_entries(rules: &[Rule<'_>]) -> Vec<Value> {
    let mut seen: Vec<&str> = Vec::new();
    let mut secrets: Vec<(&str, Vec<&str>)> = Vec::new();
    for rule in rules {
        let Some(secret) = rule.tls.filter(|_| !seen.contains(&rule.host)) else { continue };
        seen.push(rule.host);
        match secrets.iter_mut().find(|(name, _)| *name == secret) {
            Some((_, hosts)) => hosts.push(rule.host),
            None if secret.is_empty() && rule.host.is_empty() => {}
            None if rule.host.is_empty() => secrets.push((secret, Vec::new())),
            None => secrets.push((secret, vec![rule.host])),
        }
    }
    let entries = secrets.into_iter().map(|(secret, hosts)| {
        let mut entry = json!({});
        set_unless_empty(&mut entry, "hosts", json!(hosts));
        set_unless_empty(&mut entry, "secretName", json!(secret));
        entry
    });
    entries.collect()
}
