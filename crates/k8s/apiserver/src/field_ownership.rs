//! Determines which parts of an object can be owned separately, as `structured-merge-diff` derives
//! from the types.
//!
//! A value is viewed as a tree with the names of `fieldsV1`: `f:spec`, `k:{"name":"web"}` for an
//! item of a keyed list, `v:"x"` for a member of a set. Atomic values are leaves. The table is
//! taken from `client-go/applyconfigurations/internal` for the types in use. Left out: list types
//! of custom resources, whose lists are atomic.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use apimachinery::Value;
use apimachinery::kinds::{Field, FieldType, Type};
use serde_json::{Map, json};

/// A type, then its list fields with their keys. `=` marks a set, and `!` an atomic map.
const MERGE_RULES: &str = "\
APIServiceStatus conditions:type
CSIDriverSpec volumeLifecycleModes:=
CSINodeSpec drivers:name
CSINodeStatus storageHealth:name
CertificateSigningRequestStatus conditions:type
Container env:name ports:containerPort,protocol volumeDevices:devicePath volumeMounts:mountPath
ContainerRestartRuleOnExitCodes values:=
ContainerStatus allocatedResourcesStatus:name volumeMounts:mountPath
DaemonSetStatus conditions:type
DeploymentStatus conditions:type
DeviceTaintRuleStatus conditions:type
Endpoint addresses:=
EphemeralContainer env:name ports:containerPort,protocol volumeDevices:devicePath volumeMounts:mountPath
FlowSchemaStatus conditions:type
HorizontalPodAutoscalerStatus conditions:type
MutatingAdmissionPolicySpec matchConditions:name
MutatingWebhook matchConditions:name
MutatingWebhookConfiguration webhooks:name
NamespaceStatus conditions:type
NodeSpec podCIDRs:=
NodeStatus addresses:type conditions:type
NonResourcePolicyRule nonResourceURLs:= verbs:=
ObjectMeta finalizers:= ownerReferences:uid
PersistentVolumeClaimStatus conditions:type
PodCertificateRequestStatus conditions:type
PodDisruptionBudgetStatus conditions:type
PodFailurePolicyOnExitCodesRequirement values:=
PodSpec containers:name ephemeralContainers:name evictionResponders:name hostAliases:ip imagePullSecrets:name initContainers:name nodeSelector:! resourceClaims:name schedulingGates:name topologySpreadConstraints:topologyKey,whenUnsatisfiable volumes:name
PodStatus conditions:type nodeAllocatableResourceClaimStatuses:resourceClaimName podIPs:ip resourceClaimStatuses:name volumeHealth:name
PriorityLevelConfigurationStatus conditions:type
ReplicaSetStatus conditions:type
ReplicationControllerSpec selector:!
ReplicationControllerStatus conditions:type
ResourceClaimStatus devices:driver,device,pool,shareID reservedFor:uid
ResourcePolicyRule apiGroups:= namespaces:= resources:= verbs:=
ResourceRequirements claims:name
ResourceSliceSpec skipNodeOperations:=
ServiceAccount secrets:name
ServiceCIDRStatus conditions:type
ServiceSpec ports:port,protocol selector:!
ServiceStatus conditions:type
StatefulSetStatus conditions:type
StorageVersionMigrationStatus conditions:type
UncountedTerminatedPods failed:= succeeded:=
ValidatingAdmissionPolicyBindingSpec validationActions:=
ValidatingAdmissionPolicySpec matchConditions:name variables:name
ValidatingAdmissionPolicyStatus conditions:type
ValidatingWebhook matchConditions:name
ValidatingWebhookConfiguration webhooks:name
VolumeMount bindMountOptions:=";

/// Atomic types.
const ATOMIC_TYPES: &str = "\
ConfigMapKeySelector CrossVersionObjectReference EndpointAddress EndpointPort EvictionResponder
FileKeySelector LabelSelector LocalObjectReference MatchResources NamedRuleWithOperations NodeSelector
NodeSelectorTerm ObjectFieldSelector ObjectReference OwnerReference ParamKind ParamRef ResourceFieldSelector
RoleRef ScopeSelector SecretKeySelector SecretReference ServiceBackendPort Subject TopologySelectorTerm
TypedLocalObjectReference Variable";

/// The merge rule of a type's field: its list keys, `=` or `!`.
fn merge_rule(of: &Type, field: &str) -> Option<&'static str> {
    static RULES: LazyLock<BTreeMap<(&str, &str), &str>> = LazyLock::new(|| {
        let fields = |line: &'static str| {
            let (name, fields) = line.split_once(' ').unwrap_or_default();
            fields.split(' ').filter_map(move |field| {
                let (field, rule) = field.split_once(':')?;
                Some(((name, field), rule))
            })
        };
        MERGE_RULES.lines().flat_map(fields).collect()
    });
    RULES.get(&(of.name, field)).copied()
}

/// The keys of a list whose items are merged one by one.
pub(crate) fn list_keys(of: &Type, field: &str) -> Option<impl Iterator<Item = &'static str>> {
    merge_rule(of, field).filter(|rule| !["=", "!"].contains(rule)).map(|rule| rule.split(','))
}

/// An item's name in its list.
pub(crate) fn item_key(item: &Value, keys: impl Iterator<Item = &'static str>) -> Value {
    let value = |name: &'static str| match &item[name] {
        Value::Null if name == "protocol" => Some((name.to_string(), json!("TCP"))),
        Value::Null => None,
        value => Some((name.to_string(), value.clone())),
    };
    keys.filter_map(value).collect::<Map<_, _>>().into()
}

/// An object of that type as a tree of ownable fields.
pub(crate) fn ownable_tree(value: &Value, of: Option<&'static Type>) -> Value {
    let Some(fields) = value.as_object() else { return value.clone() };
    if of.is_some_and(|of| ATOMIC_TYPES.split_ascii_whitespace().any(|name| name == of.name)) {
        return make_atomic(value);
    }
    let below = |(name, value): (&String, &Value)| {
        let field = of.and_then(|of| Some((of, of.field(name)?)));
        let value = match field {
            Some((of, field)) => ownable_field(value, field, &field.shape, merge_rule(of, name)),
            None => ownable_tree(value, None),
        };
        (format!("f:{name}"), value)
    };
    fields.iter().map(below).collect::<Map<_, _>>().into()
}

fn ownable_field(
    value: &Value,
    field: &Field,
    shape: &FieldType,
    rule: Option<&'static str>,
) -> Value {
    match (shape, value, rule) {
        (_, _, Some("!")) => make_atomic(value),
        (FieldType::Pointer(of), _, _) => ownable_field(value, field, of, rule),
        (FieldType::Struct(of), _, _) => ownable_tree(value, Some(of.resolve())),
        (FieldType::Map(_), Value::Object(entries), _) => {
            let entry =
                |(name, value): (&String, &Value)| (format!("f:{name}"), make_atomic(value));
            entries.iter().map(entry).collect::<Map<_, _>>().into()
        }
        (FieldType::List(_), Value::Array(items), Some("=")) => items
            .iter()
            .map(|item| (format!("v:{item}"), item.clone()))
            .collect::<Map<_, _>>()
            .into(),
        (FieldType::List(_), Value::Array(items), Some(keys)) => {
            let item = |item: &Value| {
                (
                    format!("k:{}", item_key(item, keys.split(','))),
                    ownable_tree(item, field.element_type()),
                )
            };
            items.iter().map(item).collect::<Map<_, _>>().into()
        }
        _ => make_atomic(value),
    }
}

/// Makes a value atomic. An object is wrapped in a list so that it is not traversed.
fn make_atomic(value: &Value) -> Value {
    if value.is_object() { json!([value]) } else { value.clone() }
}

/// The index of the list item that a `k:` or `v:` name refers to.
pub(crate) fn find_item(items: &[Value], name: &str) -> Option<usize> {
    let (kind, text) = name.split_at_checked(2)?;
    let wanted: Value = serde_json::from_str(text).ok()?;
    items.iter().position(|item| match &wanted {
        Value::Object(keys) if kind == "k:" => {
            keys.iter().all(|(name, value)| item[name] == *value)
        }
        wanted => kind == "v:" && item == wanted,
    })
}

/// `.spec`, `[name="web"]`.
pub(crate) fn format_path_element(name: &str) -> String {
    let shown = |text: &str| match serde_json::from_str(text) {
        Ok(Value::Object(keys)) => {
            let keys: Vec<String> =
                keys.iter().map(|(name, value)| format!("{name}={value}")).collect();
            format!("[{}]", keys.join(","))
        }
        _ => format!("[={text}]"),
    };
    match name.split_at_checked(2) {
        Some(("k:" | "v:", text)) => shown(text),
        Some(("f:", name)) => format!(".{name}"),
        _ => format!(".{name}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::managed_fields::{Manager, server_side_apply};

    fn manager(name: &str) -> Manager {
        Manager {
            name: name.into(),
            api_version: "v1".into(),
            subresource: String::new(),
            claimed_path: None,
            time: "1".into(),
        }
    }

    #[test]
    fn keyed_list_items_are_owned_separately() {
        let pod = |containers: Value| json!({ "apiVersion": "v1", "kind": "Pod", "metadata": { "name": "p" }, "spec": { "containers": containers } });
        let web = pod(json!([{ "name": "web", "image": "nginx" }]));
        let bare = json!({ "metadata": {} });
        let live = server_side_apply(&bare, &web, &manager("one"), false).unwrap();
        let proxy = pod(json!([{ "name": "proxy", "image": "envoy" }]));
        let both = server_side_apply(&live, &proxy, &manager("two"), false).unwrap();
        assert_eq!(both["spec"]["containers"].as_array().map(Vec::len), Some(2));
        let own = r#"{"f:spec":{"f:containers":{"k:{\"name\":\"proxy\"}":{".":{},"f:image":{},"f:name":{}}}}}"#;
        assert_eq!(both["metadata"]["managedFields"][1]["fieldsV1"].to_string(), own);

        let other = pod(json!([{ "name": "web", "image": "httpd" }]));
        let refused = server_side_apply(&both, &other, &manager("two"), false).unwrap_err();
        let path = "conflict with \"one\": .spec.containers[name=\"web\"].image";
        assert_eq!(refused.message, format!("Apply failed with 1 conflict: {path}"));
        let left = server_side_apply(&both, &pod(json!([])), &manager("two"), false).unwrap();
        assert_eq!(left["spec"]["containers"], web["spec"]["containers"]);
    }
}
