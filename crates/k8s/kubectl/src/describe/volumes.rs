//! The volumes of a pod, template or persistent volume.
//!
//! Left out: cloud and storage-system sources whose descriptions contain nested objects (shown as
//! `<not in this lab>`).

use apimachinery::{ResourceExt, Value};

use super::description::{Description, truncate};
use super::resources::format_quantity;
use super::storage;
use super::value::{format_or, sorted_fields, string_list};

/// A volume source with scalar fields: its name in the spec, its type description, and its (title,
/// field) pairs. `field|text` gives the text to show if the field is missing.
type SimpleSource = (&'static str, &'static str, &'static [(&'static str, &'static str)]);

const READ_ONLY: (&str, &str) = ("ReadOnly", "readOnly|false");

const SIMPLE_SOURCES: &[SimpleSource] = &[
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
const UNSUPPORTED: [&str; 10] = [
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

pub(super) fn describe(page: &mut Description, volumes: &Value, space: &str) {
    let volumes = volumes.items();
    if volumes.is_empty() {
        page.write_line(0, format!("{space}Volumes:\t<none>"));
        return;
    }
    page.write_line(0, format!("{space}Volumes:"));
    let indent = if space.is_empty() { "" } else { " " };
    for volume in volumes {
        page.write_line(1, format!("{indent}{}:", volume["name"].text()));
        write_source(page, volume);
    }
}

/// Describes the source field of `volume`.
pub(super) fn write_source(page: &mut Description, volume: &Value) {
    let plain = SIMPLE_SOURCES.iter().find(|(field, ..)| !volume[field].is_null());
    if let Some((field, kind, shown)) = plain {
        page.write_field(2, "Type", kind);
        for (title, name) in *shown {
            let (name, missing) = name.split_once('|').unwrap_or((name, ""));
            page.write_field(2, title, format_or(&volume[field][name], missing));
        }
        return;
    }
    let empty = &volume["emptyDir"];
    let projected = &volume["projected"];
    let downward = &volume["downwardAPI"];
    let csi = &volume["csi"];
    if !empty.is_null() {
        page.write_field(
            2,
            "Type",
            "EmptyDir (a temporary directory that shares a pod's lifetime)",
        );
        page.write_field(2, "Medium", empty["medium"].text());
        let limit = match format_quantity(&empty["sizeLimit"]) {
            limit if empty["sizeLimit"].is_null() || limit == "0" => "<unset>".into(),
            limit => limit,
        };
        page.write_field(2, "SizeLimit", limit);
    } else if !projected.is_null() {
        self::write_projected(page, projected);
    } else if !downward.is_null() {
        page.write_field(
            2,
            "Type",
            "DownwardAPI (a volume populated by information about the pod)",
        );
        page.write_line(2, "Items:");
        for item in downward["items"].items() {
            for from in [&item["fieldRef"]["fieldPath"], &item["resourceFieldRef"]["resource"]] {
                if !from.is_null() {
                    page.write_line(3, format!("{} -> {}", from.text(), item["path"].text()));
                }
            }
        }
    } else if !csi.is_null() {
        page.write_field(2, "Type", "CSI (a Container Storage Interface (CSI) volume source)");
        page.write_field(2, "Driver", csi["driver"].text());
        page.write_field(2, "FSType", csi["fsType"].text());
        page.write_optional_field(2, "VolumeHandle", &csi["volumeHandle"]);
        page.write_field(2, "ReadOnly", csi["readOnly"] == true);
        write_attributes(page, &csi["volumeAttributes"]);
    } else if !volume["ephemeral"].is_null() {
        let kind = "EphemeralVolume (an inline specification for a volume that gets created and deleted with \
                    the pod)";
        page.write_field(2, "Type", kind);
        let template = &volume["ephemeral"]["volumeClaimTemplate"];
        if !template.is_null() {
            storage::write_claim_template(page, template, 2);
        }
    } else if UNSUPPORTED.iter().any(|field| !volume[field].is_null()) {
        page.write_line(1, "<not in this lab>");
    } else {
        page.write_line(1, "<unknown>");
    }
}

fn write_projected(page: &mut Description, projected: &Value) {
    let kind = "Projected (a volume that contains injected data from multiple sources)";
    page.write_field(2, "Type", kind);
    for source in projected["sources"].items() {
        let [secret, map] = ["secret", "configMap"].map(|field| &source[field]);
        let mut named = |title: &str, from: &Value| {
            page.write_field(2, title, from["name"].text());
            page.write_field(2, "Optional", from["optional"] == true);
        };
        if !secret.is_null() {
            named("SecretName", secret);
        } else if !source["downwardAPI"].is_null() {
            page.write_field(2, "DownwardAPI", true);
        } else if !map.is_null() {
            named("ConfigMapName", map);
        } else if !source["serviceAccountToken"].is_null() {
            let seconds = &source["serviceAccountToken"]["expirationSeconds"];
            page.write_field(2, "TokenExpirationSeconds", format_or(seconds, "0"));
        }
    }
}

fn write_attributes(page: &mut Description, attributes: &Value) {
    let lines: Vec<String> = sorted_fields(attributes)
        .map(|(key, value)| format!("{key}={}", value.text()))
        .map(|line| if line.len() > 140 { format!("{}...", truncate(&line, 140)) } else { line })
        .collect();
    match &lines[..] {
        [] => page.write_line(2, "VolumeAttributes:\t<none>"),
        [first, rest @ ..] => {
            page.write_line(2, format!("VolumeAttributes:\t    {first}"));
            // Like the real kubectl, indent each line again after its tab.
            rest.iter().for_each(|line| page.write_line(2, format!("    \t    {line}")));
        }
    }
}

/// Abbreviated access modes, such as `RWO,ROX`.
pub(super) fn format_access_modes(modes: &Value) -> String {
    let modes = string_list(modes);
    let short = [
        ("ReadWriteOnce", "RWO"),
        ("ReadOnlyMany", "ROX"),
        ("ReadWriteMany", "RWX"),
        ("ReadWriteOncePod", "RWOP"),
    ];
    let existing = short.iter().filter(|(mode, _)| modes.contains(mode));
    existing.map(|(_, short)| *short).collect::<Vec<_>>().join(",")
}
