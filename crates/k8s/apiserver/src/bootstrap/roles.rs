//! Parses the bootstrap objects from their compact form in `data/bootstrap.txt`.
//!
//! A role has `VERBS GROUPS RESOURCES NAMES` or `VERBS URLS` for each rule, with `-` for the core
//! group, `+LABEL` for a role it aggregates to, and `@LABEL` for the roles it aggregates. A binding
//! lists its role and subjects. An empty binding binds the role of the same name to the service
//! account named by the last part of that name.

use apimachinery::Value;
use serde_json::json;

const TEXT: &str = include_str!("../../data/bootstrap.txt");
const GROUP: &str = "rbac.authorization.k8s.io";

/// The objects of a kind, in their order.
pub(super) fn objects_of_kind(kind: &str) -> Vec<Value> {
    let begins = format!("# {kind}");
    let lines = TEXT.lines().skip_while(|line| *line != begins).skip(1);
    lines.take_while(|line| !line.starts_with("# ")).map(|line| parse_object(kind, line)).collect()
}

fn parse_object(kind: &str, line: &str) -> Value {
    let (name, rest) = line.split_once(' ').unwrap_or((line, ""));
    let (namespace, name) =
        name.split_once('/').map_or((None, name), |(space, name)| (Some(space), name));
    let mut object = match kind {
        "Role" | "ClusterRole" => parse_role(rest),
        "RoleBinding" | "ClusterRoleBinding" => parse_binding(kind, name, rest),
        _ => {
            let spec: Value = serde_json::from_str(rest).unwrap_or_default();
            return json!({
                "apiVersion": "flowcontrol.apiserver.k8s.io/v1",
                "kind": kind,
                "metadata": { "name": name, "annotations": { "apf.kubernetes.io/autoupdate-spec": "true" } },
                "spec": spec,
            });
        }
    };
    object["apiVersion"] = format!("{GROUP}/v1").into();
    object["kind"] = kind.into();
    let meta = &mut object["metadata"];
    meta["name"] = name.into();
    if let Some(namespace) = namespace {
        meta["namespace"] = namespace.into();
    }
    meta["annotations"]["rbac.authorization.kubernetes.io/autoupdate"] = "true".into();
    meta["labels"]["kubernetes.io/bootstrapping"] = "rbac-defaults".into();
    object
}

fn parse_role(text: &str) -> Value {
    let list = |words: &str| -> Value {
        let words = words.split(',').map(|word| if word == "-" { "" } else { word });
        words.collect()
    };
    let mut role = json!({});
    let mut rules = Vec::new();
    for part in text.split("; ").filter(|part| !part.is_empty()) {
        if let Some(label) = part.strip_prefix('+') {
            role["metadata"]["labels"][format!("{GROUP}/{label}")] = "true".into();
        } else if let Some(label) = part.strip_prefix('@') {
            let chosen = json!({ "matchLabels": { format!("{GROUP}/{label}"): "true" } });
            role["aggregationRule"] = json!({ "clusterRoleSelectors": [chosen] });
        } else {
            let fields: Vec<Value> = part.split(' ').map(list).collect();
            rules.push(match &fields[..] {
                [verbs, urls] => json!({ "verbs": verbs, "nonResourceURLs": urls }),
                [verbs, groups, resources] => {
                    json!({ "verbs": verbs, "apiGroups": groups, "resources": resources })
                }
                [verbs, groups, resources, names, ..] => json!({
                    "verbs": verbs, "apiGroups": groups, "resources": resources, "resourceNames": names,
                }),
                _ => continue,
            });
        }
    }
    if !rules.is_empty() {
        role["rules"] = rules.into();
    }
    role
}

fn parse_binding(kind: &str, name: &str, text: &str) -> Value {
    let fallback = {
        let account = name.rsplit(':').next().unwrap_or_default();
        format!("{}/{name} ServiceAccount:kube-system/{account}", kind.trim_end_matches("Binding"))
    };
    let text = if text.is_empty() { &fallback } else { text };
    let mut words = text.split(' ');
    let (of, role) = words.next().and_then(|word| word.split_once('/')).unwrap_or_default();
    let subject = |word: &str| {
        let (kind, name) = word.split_once(':').unwrap_or_default();
        match name.split_once('/').unwrap_or_default() {
            ("", name) => json!({ "kind": kind, "apiGroup": GROUP, "name": name }),
            (namespace, name) => json!({ "kind": kind, "name": name, "namespace": namespace }),
        }
    };
    let subjects: Vec<Value> = words.map(subject).collect();
    let mut binding = json!({ "roleRef": { "apiGroup": GROUP, "kind": of, "name": role } });
    if !subjects.is_empty() {
        binding["subjects"] = subjects.into();
    }
    binding
}
