//! The volumes of a pod, template or persistent volume.
//!
//! Left out: cloud and storage-system sources whose descriptions contain nested objects (shown as
//! `<not in this lab>`).

use apimachinery::{ResourceExt, Value};

use super::page::{Page, cut};
use super::resources::canonical;
use super::storage;
use super::value::{fields, show_or, texts};

/// A volume source with scalar fields: its name in the spec, its type description, and its (title,
/// field) pairs. `field|text` gives the text to show if the field is missing.
type Plain = (&'static str, &'static str, &'static [(&'static str, &'static str)]);

const READ_ONLY: (&str, &str) = ("ReadOnly", "readOnly|false");

const PLAIN: &[Plain] = &[
    (
        "hostPath",
        "HostPath (bare host directory volume)",
        &[("Path", "path"), ("HostPathType", "type|<none>")],
    ),
    (
        "gcePersistentDisk",
        "GCEPersistentDisk (a Persistent Disk resource in Google Compute Engine)",
        &[("PDName", "pdName"), ("FSType", "fsType"), ("Partition", "partition|0"), READ_ONLY],
    ),
    (
        "awsElasticBlockStore",
        "AWSElasticBlockStore (a Persistent Disk resource in AWS)",
        &[("VolumeID", "volumeID"), ("FSType", "fsType"), ("Partition", "partition|0"), READ_ONLY],
    ),
    (
        "gitRepo",
        "GitRepo (a volume that is pulled from git when the pod is created)",
        &[("Repository", "repository"), ("Revision", "revision")],
    ),
    (
        "secret",
        "Secret (a volume populated by a Secret)",
        &[("SecretName", "secretName"), ("Optional", "optional|false")],
    ),
    (
        "configMap",
        "ConfigMap (a volume populated by a ConfigMap)",
        &[("Name", "name"), ("Optional", "optional|false")],
    ),
    (
        "nfs",
        "NFS (an NFS mount that lasts the lifetime of a pod)",
        &[("Server", "server"), ("Path", "path"), READ_ONLY],
    ),
    (
        "glusterfs",
        "Glusterfs (a Glusterfs mount on the host that shares a pod's lifetime)",
        &[("EndpointsName", "endpoints"), ("Path", "path"), READ_ONLY],
    ),
    (
        "persistentVolumeClaim",
        "PersistentVolumeClaim (a reference to a PersistentVolumeClaim in the same namespace)",
        &[("ClaimName", "claimName"), READ_ONLY],
    ),
    (
        "quobyte",
        "Quobyte (a Quobyte mount on the host that shares a pod's lifetime)",
        &[("Registry", "registry"), ("Volume", "volume"), READ_ONLY],
    ),
    (
        "vsphereVolume",
        "vSphereVolume (a Persistent Disk resource in vSphere)",
        &[
            ("VolumePath", "volumePath"),
            ("FSType", "fsType"),
            ("StoragePolicyName", "storagePolicyName"),
        ],
    ),
    (
        "photonPersistentDisk",
        "PhotonPersistentDisk (a Persistent Disk resource in photon platform)",
        &[("PdID", "pdID"), ("FSType", "fsType")],
    ),
    ("portworxVolume", "PortworxVolume (a Portworx Volume resource)", &[("VolumeID", "volumeID")]),
    (
        "flocker",
        "Flocker (a Flocker volume mounted by the Flocker agent)",
        &[("DatasetName", "datasetName"), ("DatasetUUID", "datasetUUID")],
    ),
    (
        "local",
        "LocalVolume (a persistent volume backed by local storage on a node)",
        &[("Path", "path")],
    ),
    (
        "image",
        "Image (a container image or OCI artifact)",
        &[("Reference", "reference"), ("PullPolicy", "pullPolicy")],
    ),
];

/// Volume sources that are not described.
const ABSENT: [&str; 10] = [
    "iscsi",
    "rbd",
    "azureDisk",
    "azureFile",
    "cinder",
    "scaleIO",
    "cephfs",
    "storageos",
    "fc",
    "flexVolume",
];

pub(super) fn describe(page: &mut Page, volumes: &Value, space: &str) {
    let volumes = volumes.items();
    if volumes.is_empty() {
        page.line(0, format!("{space}Volumes:\t<none>"));
        return;
    }
    page.line(0, format!("{space}Volumes:"));
    let indent = if space.is_empty() { "" } else { " " };
    for volume in volumes {
        page.line(1, format!("{indent}{}:", volume["name"].text()));
        source(page, volume);
    }
}

/// Describes the source field of `volume`.
pub(super) fn source(page: &mut Page, volume: &Value) {
    let plain = PLAIN.iter().find(|(field, ..)| !volume[field].is_null());
    if let Some((field, kind, shown)) = plain {
        page.field(2, "Type", kind);
        for (title, name) in *shown {
            let (name, missing) = name.split_once('|').unwrap_or((name, ""));
            page.field(2, title, show_or(&volume[field][name], missing));
        }
        return;
    }
    let (empty, projected) = (&volume["emptyDir"], &volume["projected"]);
    let (downward, csi) = (&volume["downwardAPI"], &volume["csi"]);
    if !empty.is_null() {
        page.field(2, "Type", "EmptyDir (a temporary directory that shares a pod's lifetime)");
        page.field(2, "Medium", empty["medium"].text());
        let limit = match canonical(&empty["sizeLimit"]) {
            limit if empty["sizeLimit"].is_null() || limit == "0" => "<unset>".into(),
            limit => limit,
        };
        page.field(2, "SizeLimit", limit);
    } else if !projected.is_null() {
        self::projected(page, projected);
    } else if !downward.is_null() {
        page.field(2, "Type", "DownwardAPI (a volume populated by information about the pod)");
        page.line(2, "Items:");
        for item in downward["items"].items() {
            for from in [&item["fieldRef"]["fieldPath"], &item["resourceFieldRef"]["resource"]] {
                if !from.is_null() {
                    page.line(3, format!("{} -> {}", from.text(), item["path"].text()));
                }
            }
        }
    } else if !csi.is_null() {
        page.field(2, "Type", "CSI (a Container Storage Interface (CSI) volume source)");
        page.field(2, "Driver", csi["driver"].text());
        page.field(2, "FSType", csi["fsType"].text());
        page.field_if(2, "VolumeHandle", &csi["volumeHandle"]);
        page.field(2, "ReadOnly", csi["readOnly"] == true);
        attributes(page, &csi["volumeAttributes"]);
    } else if !volume["ephemeral"].is_null() {
        let kind = "EphemeralVolume (an inline specification for a volume that gets created and deleted with \
                    the pod)";
        page.field(2, "Type", kind);
        let template = &volume["ephemeral"]["volumeClaimTemplate"];
        if !template.is_null() {
            storage::claim(page, template, 2);
        }
    } else if ABSENT.iter().any(|field| !volume[field].is_null()) {
        page.line(1, "<not in this lab>");
    } else {
        page.line(1, "<unknown>");
    }
}

fn projected(page: &mut Page, projected: &Value) {
    let kind = "Projected (a volume that contains injected data from multiple sources)";
    page.field(2, "Type", kind);
    for source in projected["sources"].items() {
        let [secret, map] = ["secret", "configMap"].map(|field| &source[field]);
        let mut named = |title: &str, from: &Value| {
            page.field(2, title, from["name"].text());
            page.field(2, "Optional", from["optional"] == true);
        };
        if !secret.is_null() {
            named("SecretName", secret);
        } else if !source["downwardAPI"].is_null() {
            page.field(2, "DownwardAPI", true);
        } else if !map.is_null() {
            named("ConfigMapName", map);
        } else if !source["serviceAccountToken"].is_null() {
            let seconds = &source["serviceAccountToken"]["expirationSeconds"];
            page.field(2, "TokenExpirationSeconds", show_or(seconds, "0"));
        }
    }
}

fn attributes(page: &mut Page, attributes: &Value) {
    let lines: Vec<String> = fields(attributes)
        .map(|(key, value)| format!("{key}={}", value.text()))
        .map(|line| if line.len() > 140 { format!("{}...", cut(&line, 140)) } else { line })
        .collect();
    match &lines[..] {
        [] => page.line(2, "VolumeAttributes:\t<none>"),
        [first, rest @ ..] => {
            page.line(2, format!("VolumeAttributes:\t    {first}"));
            // Like the real kubectl, indent each line again after its tab.
            rest.iter().for_each(|line| page.line(2, format!("    \t    {line}")));
        }
    }
}

/// Abbreviated access modes, such as `RWO,ROX`.
pub(super) fn access_modes(modes: &Value) -> String {
    let modes = texts(modes);
    let short = [
        ("ReadWriteOnce", "RWO"),
        ("ReadOnlyMany", "ROX"),
        ("ReadWriteMany", "RWX"),
        ("ReadWriteOncePod", "RWOP"),
    ];
    let there = short.iter().filter(|(mode, _)| modes.contains(mode));
    there.map(|(_, short)| *short).collect::<Vec<_>>().join(",")
}
