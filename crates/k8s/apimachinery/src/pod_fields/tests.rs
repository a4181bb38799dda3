//! Every pod field is obeyed, has no effect for a stated reason, or causes a warning.

use serde_json::json;

use super::*;
use crate::kinds::FieldType;

/// The script that shows the effect of each obeyed field.
const SCRIPT: &str = include_str!("../../../../../tests/procedures/kubernetes/pod-fields.sh");

const OBEYED: &[(&str, &str)] = &[
    (
        "PodSpec",
        "affinity automountServiceAccountToken containers hostNetwork hostname initContainers nodeName \
         nodeSelector preemptionPolicy priority priorityClassName restartPolicy schedulerName \
         securityContext serviceAccount serviceAccountName terminationGracePeriodSeconds tolerations \
         volumes",
    ),
    ("Affinity", "nodeAffinity"),
    ("NodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution"),
    ("PodSecurityContext", "fsGroup runAsGroup runAsNonRoot runAsUser supplementalGroups"),
    ("SecurityContext", "capabilities readOnlyRootFilesystem runAsGroup runAsNonRoot runAsUser"),
    (
        "Container",
        "args command env envFrom image imagePullPolicy livenessProbe name ports readinessProbe \
         resources securityContext startupProbe volumeMounts workingDir",
    ),
    ("ContainerPort", "containerPort name"),
    ("ResourceRequirements", "requests"),
    ("EnvVar", "name value valueFrom"),
    ("EnvVarSource", "configMapKeyRef fieldRef secretKeyRef"),
    (
        "Probe",
        "exec failureThreshold httpGet initialDelaySeconds periodSeconds tcpSocket timeoutSeconds",
    ),
    ("VolumeMount", "mountPath name readOnly subPath subPathExpr"),
    ("Volume", "configMap downwardAPI emptyDir hostPath name projected secret"),
    ("VolumeProjection", "configMap downwardAPI secret serviceAccountToken"),
    ("HostPathVolumeSource", "path type"),
    ("EmptyDirVolumeSource", "mode"),
    ("ConfigMapVolumeSource", "defaultMode items name optional"),
    ("DownwardAPIVolumeSource", "defaultMode items"),
    ("ProjectedVolumeSource", "defaultMode sources"),
    ("SecretVolumeSource", "defaultMode items optional secretName"),
    ("DownwardAPIVolumeFile", "fieldRef mode path"),
    ("KeyToPath", "key mode path"),
];

const NO_MODULES: &str = "the machines run Linux without SELinux or AppArmor";
const NO_CALLS: &str = "simulated programs make no system calls and use no devices";
const NO_SERVICES: &str = "there is no cluster DNS, and nothing routes a service's address";
const NO_USAGE: &str = "simulated programs use no CPU time, memory or devices";

/// Fields without an observable effect, with the reason.
const NO_EFFECT: &[(&str, &str, &str)] = &[
    ("PodSpec", "dnsPolicy enableServiceLinks subdomain", NO_SERVICES),
    ("PodSpec", "hostIPC", NO_CALLS),
    ("PodSpec", "imagePullSecrets", "no registry asks for credentials"),
    (
        "PodSecurityContext",
        "appArmorProfile seLinuxChangePolicy seLinuxOptions windowsOptions",
        NO_MODULES,
    ),
    ("PodSecurityContext", "seccompProfile", NO_CALLS),
    ("PodSecurityContext", "fsGroupChangePolicy", "it applies only to persistent volumes"),
    ("PodSecurityContext", "supplementalGroupsPolicy", "no image defines groups"),
    ("SecurityContext", "appArmorProfile seLinuxOptions windowsOptions", NO_MODULES),
    ("SecurityContext", "privileged procMount seccompProfile", NO_CALLS),
    ("SecurityContext", "allowPrivilegeEscalation", "no image has a setuid program"),
    ("Capabilities", "add", NO_CALLS),
    ("Container", "resizePolicy", "the resize subresource is refused"),
    ("ContainerPort", "protocol", "it only describes the port"),
    ("ResourceRequirements", "claims limits", NO_USAGE),
    ("VolumeMount", "mountPropagation recursiveReadOnly", "nothing is mounted below a volume"),
    ("EmptyDirVolumeSource", "medium", NO_USAGE),
];

/// All listed fields, as type and name.
fn listed_fields() -> Vec<(&'static str, &'static str)> {
    let others = UNSUPPORTED.iter().chain(NO_EFFECT).map(|(of, fields, _)| (*of, *fields));
    let rows = OBEYED.iter().copied().chain(others);
    let name = |field: &'static str| field.split('=').next().unwrap();
    rows.flat_map(|(of, fields)| fields.split(' ').map(move |field| (of, name(field)))).collect()
}

/// Adds the fields of a type, and those of the listed types below it.
fn collect_fields(
    outer: &'static str,
    of: &'static Type,
    all: &mut Vec<(&'static str, &'static str)>,
) {
    for field in &of.fields {
        if let ("", FieldType::Struct(inline)) = (field.name, &field.shape) {
            collect_fields(outer, inline.resolve(), all);
            continue;
        }
        all.push((outer, field.name));
        let is_listed = |inner: &&Type| listed_fields().iter().any(|(name, _)| *name == inner.name);
        if let Some(inner) = field.element_type().filter(is_listed) {
            collect_fields(inner.name, inner, all);
        }
    }
}

#[test]
fn every_field_of_the_type_table_is_listed_once() {
    let spec = kinds::find_kind("v1", "Pod")
        .unwrap()
        .struct_type()
        .field("spec")
        .unwrap()
        .element_type()
        .unwrap();
    let mut real = Vec::new();
    let mut listed = listed_fields();
    collect_fields(spec.name, spec, &mut real);
    real.sort_unstable();
    real.dedup();
    listed.sort_unstable();
    assert_eq!(listed, real);
}

#[test]
fn every_obeyed_field_is_in_the_script() {
    for (of, fields) in OBEYED {
        for field in fields.split(' ') {
            assert!(SCRIPT.contains(&format!("{field}:")), "{of}.{field}");
        }
    }
}

#[test]
fn every_unsupported_field_is_found() {
    let pod = kinds::find_kind("v1", "Pod").unwrap().struct_type();
    let mut pending = vec![(pod.field("spec").unwrap().element_type().unwrap(), vec!["spec"])];
    let mut reached = Vec::new();
    while let Some((of, path)) = pending.pop() {
        for (_, name) in listed_fields().into_iter().filter(|(own, _)| *own == of.name) {
            let path = [&path[..], &[name]].concat();
            if find_unsupported_rule(of.name, name).is_none() {
                pending.extend(of.field(name).unwrap().element_type().map(|inner| (inner, path)));
                continue;
            }
            let mut object = json!({ "apiVersion": "v1", "kind": "Pod" });
            *crate::field_path::get_or_insert(&mut object, &path) = json!(7);
            assert_eq!(unsupported_features(&object).len(), 1, "{path:?}");
            reached.push((of.name, name));
        }
    }
    let is_missed =
        |it: &(&str, &str)| find_unsupported_rule(it.0, it.1).is_some() && !reached.contains(it);
    assert_eq!(listed_fields().into_iter().find(is_missed), None);
}

#[test]
fn accepted_values_cause_no_warning() {
    let port = json!({ "containerPort": 80, "hostPort": 80 });
    let container = json!({ "ports": [port], "terminationMessagePolicy": "File", "tty": true });
    let spec = json!({ "containers": [container], "hostNetwork": true, "hostUsers": true });
    let job = json!({ "apiVersion": "batch/v1", "kind": "Job", "spec": { "template": { "spec": spec } } });
    assert_eq!(unsupported_features(&job), ["spec.template.spec.containers[0].tty"]);
}
