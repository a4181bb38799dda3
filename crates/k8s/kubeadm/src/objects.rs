//! The objects that kubeadm creates in a new cluster, from manifest templates.

use apimachinery::yaml::Documents;
use apimachinery::{ResourceExt, Value, yaml};
use golang::base64::encode_padded;
use serde_json::json;
use sha2::{Digest, Sha256};

use crate::config::Config;

const RBAC: &str = include_str!("data/access.yaml");
const COREDNS: &str = include_str!("data/coredns.yaml");
const KUBE_PROXY: &str = include_str!("data/kube-proxy-addon.yaml");

/// Parses an embedded manifest.
pub(crate) fn parse_manifest(text: &str) -> Vec<Value> {
    Documents::new(text)
        .map(|document| document.expect("a manifest in this program is YAML"))
        .collect()
}

/// The roles and bindings of that name.
pub(crate) fn rbac_objects(name: &str) -> Vec<Value> {
    let all = parse_manifest(RBAC).into_iter();
    all.filter(|object| object["metadata"]["name"] == name).collect()
}

/// Fills placeholders such as `$(IMAGE)`.
fn fill_placeholders(text: &str, gaps: &[(&str, &str)]) -> String {
    let filled = gaps
        .iter()
        .fold(text.to_string(), |text, (name, value)| text.replace(&format!("$({name})"), value));
    // Drop the attribution header before the first document.
    filled.find("---\n").map_or(filled.clone(), |at| filled[at..].into())
}

/// As `kubeadm init phase addon coredns --print-manifest` prints it.
pub(crate) fn coredns_manifest(config: &Config) -> String {
    let image = config.image("coredns");
    let address = config.service_address(10);
    let domain = config.networking_field("dnsDomain");
    fill_placeholders(COREDNS, &[("IMAGE", &image), ("ADDRESS", &address), ("DOMAIN", &domain)])
}

/// The kube-proxy add-on's manifest.
pub(crate) fn kube_proxy_manifest(config: &Config) -> String {
    let indented: String =
        yaml::write(&config.proxy).lines().map(|line| format!("    {line}\n")).collect();
    let image = config.image("kube-proxy");
    let gaps = [("IMAGE", &*image), ("SERVER", &config.control_plane_url()), ("CONFIG", &indented)];
    fill_placeholders(KUBE_PROXY, &gaps)
}

/// A ConfigMap with one entry.
pub(crate) fn config_map(namespace: &str, name: &str, key: &str, text: &str) -> Value {
    let mut map = json!({
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": { "name": name, "namespace": namespace },
    });
    map["data"][key] = text.into();
    map
}

/// Marks a configuration as kubeadm's own, so that an upgrade may change it (`componentconfigs/checksums.go`).
pub(crate) fn add_checksum(map: &mut Value) {
    let mut digest = Sha256::new();
    let data = map["data"].as_object().cloned().unwrap_or_default();
    for text in data.values() {
        digest.update(text.text());
    }
    let hash: String = digest.finalize().iter().map(|byte| format!("{byte:02x}")).collect();
    map["metadata"]["annotations"]["kubeadm.kubernetes.io/component-config.hash"] =
        format!("sha256:{hash}").into();
}

/// The Secret of a bootstrap token created at `now_s`.
pub(crate) fn token_secret(token: &Value, now_s: i64) -> Value {
    let text = |field: &str| token[field].string();
    let whole = text("token");
    let (id, secret) = whole.split_once('.').unwrap_or_default();
    let mut data = json!({
        "token-id": encode_padded(id.as_bytes()),
        "token-secret": encode_padded(secret.as_bytes()),
    });
    let mut add = |key: &str, value: &str| data[key] = encode_padded(value.as_bytes()).into();
    if !text("description").is_empty() {
        add("description", &text("description"));
    }
    let ttl_s = golang::duration::parse_ns(&text("ttl")).unwrap_or(0) / 1_000_000_000;
    if !text("expires").is_empty() {
        add("expiration", &text("expires"));
    } else if ttl_s > 0 {
        let end_us = (now_s + ttl_s).saturating_mul(1_000_000);
        add("expiration", &posix::format_time(end_us, "%Y-%m-%dT%H:%M:%SZ"));
    }
    for usage in crate::config::string_list(&token["usages"]) {
        add(&format!("usage-bootstrap-{usage}"), "true");
    }
    let groups = crate::config::string_list(&token["groups"]);
    if !groups.is_empty() {
        add("auth-extra-groups", &groups.join(","));
    }
    json!({
        "apiVersion": "v1",
        "data": data,
        "kind": "Secret",
        "metadata": { "name": format!("bootstrap-token-{id}"), "namespace": "kube-system" },
        "type": "bootstrap.kubernetes.io/token",
    })
}

/// Formats an object for `--output`.
pub(crate) fn format_output(object: &Value, output: &str) -> Result<String, String> {
    match output {
        "json" => Ok(apimachinery::json::marshal_indent(object) + "\n"),
        "yaml" => Ok(yaml::write(object)),
        other => Err(format!(
            "could not construct output printer: unable to match a printer suitable for the output \
             format \"{other}\", allowed formats are: \
             go-template,go-template-file,json,jsonpath,jsonpath-as-json,jsonpath-file,template,templatefile,text,yaml"
        )),
    }
}
