//! Table columns and rows of the built-in kinds (`pkg/printers/internalversion/printers.go`).
//!
//! The server always includes the `-o wide` columns, and the client selects. Left out: column
//! descriptions, which no output shows, and row conditions.

mod autoscaling;
mod cluster;
mod network;
mod pods;
mod policy;
mod storage;
mod workloads;

use std::collections::BTreeSet;

use apimachinery::age::{human_duration, parse_time};
use apimachinery::{ResourceExt, Value};

use crate::registry::Column;

/// One line per kind, with the columns that follow the name. `_` is a space, `#` an integer, `?` a
/// boolean, and `+` a column that only `-o wide` shows.
const COLUMNS: &str = "\
APIService Service Available Age
CSIDriver AttachRequired? PodInfoOnMount? StorageCapacity? TokenRequests RequiresRepublish? Modes Age
CSINode Drivers# Age
CSIStorageCapacity StorageClassName Capacity
CertificateSigningRequest Age SignerName Requestor RequestedDuration Condition
ClusterRoleBinding Role Age Users+ Groups+ ServiceAccounts+
ClusterTrustBundle SignerName
ComponentStatus Status Message Error
ConfigMap Data Age
ControllerRevision Controller Revision Age
CronJob Schedule Timezone Suspend? Active# Last_Schedule Age Containers+ Images+ Selector+
DaemonSet Desired# Current# Ready# Up-to-date# Available# Node_Selector Age Containers+ Images+ Selector+
Deployment Ready Up-to-date Available Age Containers+ Images+ Selector+
DeviceClass Age
DeviceTaintRule Key Value Effect TimeAdded Age
EndpointSlice AddressType Ports Endpoints Age
Endpoints Endpoints Age
Event Last_Seen Type Reason Object Subobject+ Source+ Message First_Seen+ Count+ Name+
FlowSchema PriorityLevel MatchingPrecedence DistinguisherMethod Age MissingPL
HorizontalPodAutoscaler Reference Targets MinPods MaxPods Replicas Age
IPAddress ParentRef
Ingress Class Hosts Address Ports Age
IngressClass Controller Parameters Age
Job Status Completions Duration Age Containers+ Images+ Selector+
Lease Holder Age
MutatingAdmissionPolicy Mutations# ParamKind Age
MutatingAdmissionPolicyBinding PolicyName ParamRef Age
MutatingWebhookConfiguration Webhooks# Age
Namespace Status Age
NetworkPolicy Pod-Selector Age
Node Status Roles Age Version Internal-IP+ External-IP+ OS-Image+ Kernel-Version+ Container-Runtime+
PersistentVolume Capacity Access_Modes Reclaim_Policy Status Claim StorageClass VolumeAttributesClass Reason Age VolumeMode+
PersistentVolumeClaim Status Volume Capacity Access_Modes StorageClass VolumeAttributesClass Age VolumeMode+
Pod Ready Status Restarts Age IP+ Node+ Nominated_Node+ Readiness_Gates+
PodCertificateRequest PodName ServiceAccountName NodeName SignerName State UnverifiedUserAnnotations
PodDisruptionBudget Min_Available Max_Unavailable Allowed_Disruptions# Age
PodTemplate Containers Images Pod_Labels
PriorityClass Value# Global-Default? Age PreemptionPolicy
PriorityLevelConfiguration Type NominalConcurrencyShares Queues HandSize QueueLengthLimit Age
ReplicaSet Desired# Current# Ready# Age Containers+ Images+ Selector+
ReplicationController Desired# Current# Ready# Age Containers+ Images+ Selector+
ResourceClaim State Age
ResourceClaimTemplate Age
ResourceQuota Request Limit Age
ResourceSlice Node Driver Pool Age
RoleBinding Role Age Users+ Groups+ ServiceAccounts+
RuntimeClass Handler Age
Secret Type Data Age
Service Type Cluster-IP External-IP Port(s) Age Selector+
ServiceAccount Age
ServiceCIDR CIDRs Age
StatefulSet Ready Age Containers+ Images+
StorageClass Provisioner ReclaimPolicy VolumeBindingMode AllowVolumeExpansion Age
StorageVersionMigration Resource Status
ValidatingAdmissionPolicy Validations# ParamKind Age
ValidatingAdmissionPolicyBinding PolicyName ParamRef Age
ValidatingWebhookConfiguration Webhooks# Age
VolumeAttachment Attacher PV Node Attached? Age
VolumeAttributesClass DriverName Age";

const NONE: &str = "<none>";
const UNKNOWN: &str = "<unknown>";
const UNSET: &str = "<unset>";

/// The columns of a kind, with the name.
pub(crate) fn columns(kind: &str) -> Vec<Column> {
    let column = |name: &str, kind: &str, priority| Column {
        name: name.replace('_', " "),
        kind: kind.into(),
        path: String::new(),
        priority,
        description: String::new(),
    };
    let read = |word: &str| {
        let name = word.trim_end_matches('+');
        let priority = i64::from(name.len() < word.len());
        match (name.strip_suffix('#'), name.strip_suffix('?')) {
            (Some(name), _) => column(name, "integer", priority),
            (_, Some(name)) => column(name, "boolean", priority),
            _ => column(name, "string", priority),
        }
    };
    let line = COLUMNS.lines().find_map(|line| line.strip_prefix(kind)?.strip_prefix(' '));
    let Some(line) = line else {
        return vec![column("Name", "string", 0), column("Created At", "date", 0)];
    };
    // For events the name is the last column.
    let name = (kind != "Event").then(|| column("Name", "string", 0));
    name.into_iter().chain(line.split(' ').map(read)).collect()
}

/// The rows of objects of one kind, with the name, in the order in which they are shown.
pub(crate) fn rows(objects: &[Value], is_list: bool, now_s: i64) -> Vec<(&Value, Vec<Value>)> {
    let mut objects: Vec<&Value> = objects.iter().collect();
    if objects.first().is_some_and(|object| object["kind"] == "FlowSchema") {
        objects.sort_by_key(|object| object["spec"]["matchingPrecedence"].int());
    }
    let default = storage::default_class(&objects).filter(|_| is_list);
    let row = |object: &'_ Value| {
        let mut cells = cells(object, now_s);
        let name = &object["metadata"]["name"];
        let is_default = match object["kind"].text() {
            "StorageClass" => default.is_some_and(|default| default == name),
            "IngressClass" => network::is_default_class(object),
            _ => false,
        };
        if is_default {
            cells[0] = format!("{} (default)", name.text()).into();
        }
        cells
    };
    objects.into_iter().map(|object| (object, row(object))).collect()
}

fn cells(object: &Value, now_s: i64) -> Vec<Value> {
    let of = RowSource { object, spec: &object["spec"], status: &object["status"], now_s };
    let kind = object["kind"].text();
    if kind == "Event" {
        return cluster::event_cells(&of);
    }
    let cells = match kind {
        "Pod" => Some(pods::pod_cells(&of)),
        "HorizontalPodAutoscaler" => Some(autoscaling::autoscaler_cells(&of)),
        _ => None,
    };
    let cells = cells
        .or_else(|| workloads::cells(kind, &of))
        .or_else(|| network::cells(kind, &of))
        .or_else(|| cluster::cells(kind, &of))
        .or_else(|| policy::cells(kind, &of))
        .or_else(|| storage::cells(kind, &of))
        .unwrap_or_else(|| vec![object["metadata"]["creationTimestamp"].clone()]);
    [object["metadata"]["name"].clone()].into_iter().chain(cells).collect()
}

/// An object whose row is made.
struct RowSource<'v> {
    object: &'v Value,
    spec: &'v Value,
    status: &'v Value,
    now_s: i64,
}

impl RowSource<'_> {
    fn age(&self) -> Value {
        self.time_since(&self.object["metadata"]["creationTimestamp"]).into()
    }

    /// How long ago that was.
    fn time_since(&self, time: &Value) -> String {
        match time.as_str().map(parse_time) {
            None => UNKNOWN.into(),
            Some(None) => "<invalid>".into(),
            Some(Some(then_s)) => human_duration(self.now_s - then_s),
        }
    }

    fn is_terminating(&self) -> bool {
        !self.object["metadata"]["deletionTimestamp"].is_null()
    }
}

fn text_or<'v>(value: &'v Value, other: &'v str) -> &'v str {
    value.as_str().filter(|text| !text.is_empty()).unwrap_or(other)
}

fn count_items(value: &Value) -> usize {
    value.as_array().map(Vec::len).or(value.as_object().map(serde_json::Map::len)).unwrap_or(0)
}

/// A number or a text such as `25%`.
fn format_int_or_string(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), ToString::to_string)
}

fn join_texts<'v>(texts: impl IntoIterator<Item = &'v str>, between: &str) -> String {
    texts.into_iter().collect::<Vec<_>>().join(between)
}

/// `a=b,c=d`.
fn format_labels(map: &Value) -> String {
    let pair = |(key, value): (&String, &Value)| format!("{key}={}", value.text());
    let pairs: Vec<String> = map.as_object().into_iter().flatten().map(pair).collect();
    if pairs.is_empty() { NONE.into() } else { pairs.join(",") }
}

/// A `LabelSelector` in the syntax of `-l`.
fn format_selector(selector: &Value) -> String {
    match apimachinery::selector::Selector::from_label_selector(selector)
        .map(|selector| selector.to_string())
    {
        Ok(text) if text.is_empty() => NONE.into(),
        Ok(text) => text,
        Err(_) => "<error>".into(),
    }
}

/// The first ones, and how many more there are.
fn join_truncated(texts: &[String], max: usize, between: &str) -> String {
    match texts.len().saturating_sub(max) {
        0 => texts.join(between),
        more => format!("{} + {more} more...", texts[..max].join(between)),
    }
}

/// The external addresses of a load balancer.
fn load_balancer_addresses(status: &Value) -> String {
    let outside = status["loadBalancer"]["ingress"].items().iter();
    let outside = outside.map(|own| text_or(&own["ip"], own["hostname"].text()));
    join_texts(outside.filter(|own| !own.is_empty()).collect::<BTreeSet<_>>(), ",")
}

#[cfg(test)]
mod tests;
