//! The checks at the end of a run, on etcd's keys and on the objects that `kubectl` lists.

use std::collections::{BTreeMap, BTreeSet};

/// `etcdctl` arguments that list every key with its mod revision.
pub(super) const LIST_KEYS_ARGS: &str =
    "get /registry/ --prefix --keys-only -w fields | grep -e '^\"Key\"' -e '^\"ModRevision\"'";
/// Key prefixes that are written continuously.
const VOLATILE_PREFIXES: [&str; 4] = [
    "/registry/leases/",
    "/registry/events/",
    "/registry/masterleases/",
    "/registry/peerserverleases/",
];

/// Keys, and when each was written last.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct KeyRevisions(BTreeMap<String, String>);

impl KeyRevisions {
    pub(super) fn parse(text: &str) -> KeyRevisions {
        let value = |line: &str| {
            let value = line.split_once(" : ").map_or("", |(_, value)| value);
            value.trim_matches('"').to_string()
        };
        let lines: Vec<&str> = text.lines().collect();
        let keys =
            lines.chunks(2).filter_map(|pair| Some((value(pair.first()?), value(pair.get(1)?))));
        KeyRevisions(
            keys.filter(|(key, _)| !VOLATILE_PREFIXES.iter().any(|it| key.starts_with(it)))
                .collect(),
        )
    }

    /// Lists up to five keys that have changed.
    pub(super) fn describe_changes(&self, before: &KeyRevisions) -> String {
        let all: BTreeSet<&String> = self.0.keys().chain(before.0.keys()).collect();
        let changed = all.into_iter().filter(|key| self.0.get(*key) != before.0.get(*key));
        let changed: Vec<&str> = changed.take(5).map(String::as_str).collect();
        changed.join(", ")
    }
}

/// An object as the server lists it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Object {
    pub(super) kind: String,
    pub(super) namespace: String,
    pub(super) name: String,
    pub(super) uid: String,
    /// The uid of its owner.
    pub(super) owner: String,
    pub(super) phase: String,
    /// The field that the simulated users change.
    pub(super) value: String,
    pub(super) is_terminating: bool,
}

const COLUMNS: [&str; 8] = [
    ".kind",
    ".metadata.namespace",
    ".metadata.name",
    ".metadata.uid",
    ".metadata.ownerReferences[0].uid",
    ".status.phase",
    "",
    ".metadata.deletionTimestamp",
];

/// The JSONPath of that field for a resource.
pub(super) fn value_json_path(resource: &str) -> &'static str {
    match resource {
        "configmap" => ".data.value",
        "service" => ".spec.ports[0].port",
        _ => ".spec.replicas",
    }
}

/// The command that lists the users' objects, the objects that controllers derive from them, and
/// the owners of system pods.
pub(super) fn list_command() -> String {
    let resources = [
        "namespace",
        "configmap",
        "service",
        "deployment",
        "replicaset",
        "pod",
        "endpointslice",
        "node",
        "daemonset",
    ];
    let lines = resources.map(|resource| {
        let columns: Vec<String> = COLUMNS
            .iter()
            .enumerate()
            .map(|(at, path)| {
                format!("C{at}:{}", if path.is_empty() { value_json_path(resource) } else { path })
            })
            .collect();
        format!("kubectl get {resource} -A --no-headers -o custom-columns='{}'", columns.join(","))
    });
    lines.join(" && ")
}

pub(super) fn parse_objects(text: &str) -> Vec<Object> {
    let object = |line: &str| {
        let mut words = line.split_whitespace().map(|word| match word {
            "<none>" => String::new(),
            word => word.to_string(),
        });
        let mut next = || words.next().unwrap_or_default();
        Object {
            kind: next(),
            namespace: next(),
            name: next(),
            uid: next(),
            owner: next(),
            phase: next(),
            value: next(),
            is_terminating: !next().is_empty(),
        }
    };
    text.lines().map(object).collect()
}

/// Differences between the desired state and the state that the controllers produced.
pub(super) fn find_unreconciled(objects: &[Object]) -> Vec<String> {
    let mut found = Vec::new();
    let uids: BTreeSet<&str> = objects.iter().map(|object| &*object.uid).collect();
    let namespaces: BTreeSet<&str> =
        objects.iter().filter(|it| it.kind == "Namespace").map(|it| &*it.name).collect();
    for object in objects {
        let Object { kind, namespace, name, .. } = object;
        if object.is_terminating {
            found.push(format!("controllers: {kind} {namespace}/{name} does not end"));
        }
        if !object.owner.is_empty() && !uids.contains(&*object.owner) {
            found.push(format!("controllers: {kind} {namespace}/{name} has outlived its owner"));
        }
        if !namespace.is_empty() && !namespaces.contains(&**namespace) {
            found
                .push(format!("controllers: {kind} {namespace}/{name} has outlived its namespace"));
        }
    }
    for deployment in objects.iter().filter(|it| it.kind == "Deployment") {
        let sets: BTreeSet<&str> =
            objects.iter().filter(|it| it.owner == deployment.uid).map(|it| &*it.uid).collect();
        let pods = objects.iter().filter(|it| it.kind == "Pod" && sets.contains(&*it.owner));
        let phases: Vec<&str> = pods.map(|pod| &*pod.phase).collect();
        let wanted: usize = deployment.value.parse().unwrap_or(usize::MAX);
        if phases.len() != wanted || phases.iter().any(|phase| *phase != "Running") {
            found.push(format!(
                "controllers: Deployment {}/{} wants {wanted} pods and has {phases:?}",
                deployment.namespace, deployment.name
            ));
        }
    }
    found
}
