//! The pod fields that the lab stores but does not obey. The API server and the kubelet warn the
//! user about them.
//!
//! The tests list all other fields, either as obeyed or with the reason why they have no effect.

#[cfg(test)]
mod tests;

use serde_json::Value;

use crate::kinds::{self, Type};
use crate::{ResourceExt, json};

/// The location of the pod spec in pods and workloads.
const POD_SPECS: [&str; 4] =
    ["spec", "template.spec", "spec.template.spec", "spec.jobTemplate.spec.template.spec"];

/// A type, its unsupported fields, and the feature's name if the field's path does not serve as
/// one. `field=JSON` accepts that one value, which is how the lab behaves.
const UNSUPPORTED: &[(&str, &str, &str)] = &[
    (
        "PodSpec",
        "activeDeadlineSeconds dnsConfig ephemeralContainers evictionResponders hostAliases hostPID \
         hostUsers=true hostnameOverride os={\"name\":\"linux\"} overhead readinessGates resourceClaims \
         resources runtimeClassName schedulingGroup setHostnameAsFQDN=false shareProcessNamespace=false",
        "",
    ),
    ("PodSpec", "schedulingGates", "waiting at scheduling gates"),
    ("PodSpec", "topologySpreadConstraints", "spreading by topology"),
    ("Affinity", "podAffinity", "pod affinity"),
    ("Affinity", "podAntiAffinity", "pod anti-affinity"),
    ("NodeAffinity", "preferredDuringSchedulingIgnoredDuringExecution", "preferred node affinity"),
    ("PodSecurityContext", "sysctls", ""),
    ("Capabilities", "drop", ""),
    (
        "Container",
        "lifecycle restartPolicy restartPolicyRules stdin stdinOnce tty volumeDevices \
         terminationMessagePath=\"/dev/termination-log\" terminationMessagePolicy=\"File\"",
        "",
    ),
    ("ContainerPort", "hostIP hostPort", ""),
    ("EnvVarSource", "fileKeyRef resourceFieldRef", ""),
    ("Probe", "grpc successThreshold=1 terminationGracePeriodSeconds", ""),
    ("VolumeMount", "bindMountOptions", ""),
    (
        "Volume",
        "awsElasticBlockStore azureDisk azureFile cephfs cinder csi ephemeral fc flexVolume flocker \
         gcePersistentDisk gitRepo glusterfs image iscsi nfs persistentVolumeClaim photonPersistentDisk \
         portworxVolume quobyte rbd scaleIO storageos vsphereVolume",
        "",
    ),
    ("VolumeProjection", "clusterTrustBundle podCertificate", ""),
    ("EmptyDirVolumeSource", "sizeLimit", ""),
    ("ConfigMapVolumeSource", "defaultUser", ""),
    ("DownwardAPIVolumeSource", "defaultUser", ""),
    ("ProjectedVolumeSource", "defaultUser", ""),
    ("SecretVolumeSource", "defaultUser", ""),
    ("DownwardAPIVolumeFile", "resourceFieldRef user", ""),
    ("KeyToPath", "user", ""),
];

/// The unsupported features that a pod or workload uses, each as a path or a name. The object must
/// have been through [`kinds::to_typed`], which drops empty fields.
pub fn unsupported_features(object: &Value) -> Vec<String> {
    let mut found = Vec::new();
    let Some(kind) = kinds::find_kind(object["apiVersion"].text(), object["kind"].text()) else {
        return found;
    };
    for path in POD_SPECS {
        let spec = path.split('.').try_fold((kind.struct_type(), object), |(of, value), name| {
            Some((of.field(name)?.element_type()?, value.get(name)?))
        });
        if let Some((of, spec)) = spec.filter(|(of, _)| of.name == "PodSpec") {
            collect_unsupported(of, spec, path, spec["hostNetwork"] == true, &mut found);
        }
    }
    found
}

/// A field's accepted value, which is empty if there is none, and its feature's name.
fn find_unsupported_rule(of: &str, name: &str) -> Option<(&'static str, &'static str)> {
    UNSUPPORTED.iter().filter(|(own, ..)| *own == of).find_map(|(_, fields, feature)| {
        let mut rules = fields.split(' ').map(|field| field.split_once('=').unwrap_or((field, "")));
        rules.find(|(own, _)| *own == name).map(|(_, accepted)| (accepted, *feature))
    })
}

fn collect_unsupported(
    of: &Type,
    value: &Value,
    path: &str,
    is_on_host: bool,
    found: &mut Vec<String>,
) {
    for (name, value) in value.as_object().into_iter().flatten() {
        // With `hostNetwork` a container's port is the machine's.
        if value.is_null() || is_on_host && name == "hostPort" {
            continue;
        }
        match (
            find_unsupported_rule(of.name, name),
            of.field(name).and_then(kinds::Field::element_type),
        ) {
            (Some((accepted, _)), _) if json::marshal(value) == accepted => {}
            (Some((_, "")), _) => found.push(format!("{path}.{name}")),
            (Some((_, feature)), _) => found.push(feature.into()),
            (None, Some(inner)) => {
                collect_unsupported(inner, value, &format!("{path}.{name}"), is_on_host, found);
                for (at, item) in value.items().iter().enumerate() {
                    collect_unsupported(
                        inner,
                        item,
                        &format!("{path}.{name}[{at}]"),
                        is_on_host,
                        found,
                    );
                }
            }
            (None, None) => {}
        }
    }
}
