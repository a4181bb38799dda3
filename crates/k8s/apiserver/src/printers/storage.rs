//! Rows of volumes, storage classes and CSI kinds.

use std::cmp::Reverse;

use apimachinery::{ResourceExt, Value};

use super::{RowSource, UNSET, count_items, join_texts, text_or};

pub(super) fn cells(kind: &str, of: &RowSource<'_>) -> Option<Vec<Value>> {
    let RowSource { object, spec, status, .. } = *of;
    let phase = if of.is_terminating() { "Terminating" } else { status["phase"].text() };
    // An older way to name the class still counts.
    let class = &object["metadata"]["annotations"]["volume.beta.kubernetes.io/storage-class"];
    let class = class.as_str().unwrap_or(spec["storageClassName"].text());
    let attributes = spec["volumeAttributesClassName"].as_str().unwrap_or(UNSET);
    let mode = spec["volumeMode"].as_str().unwrap_or(UNSET);
    let is = |value: &Value, default: bool| value.as_bool().unwrap_or(default).into();
    let cells = match kind {
        "PersistentVolume" => {
            let claim = &spec["claimRef"];
            let claim = if claim.is_null() {
                String::new()
            } else {
                format!("{}/{}", claim["namespace"].text(), claim["name"].text())
            };
            vec![
                text_or(&spec["capacity"]["storage"], "0").into(),
                format_access_modes(&spec["accessModes"]).into(),
                spec["persistentVolumeReclaimPolicy"].text().into(),
                phase.into(),
                claim.into(),
                class.into(),
                attributes.into(),
                status["reason"].text().into(),
                of.age(),
                mode.into(),
            ]
        }
        "PersistentVolumeClaim" => {
            let volume = spec["volumeName"].text();
            let (capacity, modes) = if volume.is_empty() {
                ("", String::new())
            } else {
                let capacity = text_or(&status["capacity"]["storage"], "0");
                (capacity, format_access_modes(&status["accessModes"]))
            };
            vec![
                phase.into(),
                volume.into(),
                capacity.into(),
                modes.into(),
                class.into(),
                attributes.into(),
                of.age(),
                mode.into(),
            ]
        }
        "StorageClass" => vec![
            object["provisioner"].text().into(),
            text_or(&object["reclaimPolicy"], "Delete").into(),
            text_or(&object["volumeBindingMode"], "Immediate").into(),
            is(&object["allowVolumeExpansion"], false),
            of.age(),
        ],
        "VolumeAttributesClass" => vec![object["driverName"].text().into(), of.age()],
        "VolumeAttachment" => {
            let volume = spec["source"]["persistentVolumeName"].text();
            let texts = [spec["attacher"].text(), volume, spec["nodeName"].text()];
            let texts = texts.into_iter().map(Value::from);
            texts.chain([is(&status["attached"], false), of.age()]).collect()
        }
        "CSINode" => vec![count_items(&spec["drivers"]).into(), of.age()],
        "CSIDriver" => {
            let tokens = &spec["tokenRequests"];
            let audiences = tokens.items().iter().map(|own| own["audience"].text());
            let tokens = if tokens.is_null() { UNSET.into() } else { join_texts(audiences, ",") };
            let modes =
                join_texts(spec["volumeLifecycleModes"].items().iter().map(Value::text), ",");
            vec![
                is(&spec["attachRequired"], true),
                is(&spec["podInfoOnMount"], false),
                is(&spec["storageCapacity"], false),
                tokens.into(),
                is(&spec["requiresRepublish"], false),
                if modes.is_empty() { super::NONE.into() } else { modes.into() },
                of.age(),
            ]
        }
        "CSIStorageCapacity" => {
            vec![
                object["storageClassName"].text().into(),
                text_or(&object["capacity"], UNSET).into(),
            ]
        }
        _ => return None,
    };
    Some(cells)
}

fn format_access_modes(modes: &Value) -> String {
    let known = [
        ("ReadWriteOnce", "RWO"),
        ("ReadOnlyMany", "ROX"),
        ("ReadWriteMany", "RWX"),
        ("ReadWriteOncePod", "RWOP"),
    ];
    let given = known.into_iter().filter(|(mode, _)| modes.items().iter().any(|own| own == mode));
    join_texts(given.map(|(_, short)| short), ",")
}

/// The name of the class that a claim without one gets: of several the newest, then the first by name.
pub(super) fn default_class<'v>(objects: &[&'v Value]) -> Option<&'v Value> {
    let is_default = |object: &&&Value| {
        let annotations = object.annotations();
        [
            "storageclass.kubernetes.io/is-default-class",
            "storageclass.beta.kubernetes.io/is-default-class",
        ]
        .iter()
        .any(|name| annotations[*name] == "true")
    };
    let age = |object: &&&Value| {
        let meta = &object["metadata"];
        (meta["creationTimestamp"].text().to_string(), Reverse(meta["name"].text().to_string()))
    };
    objects.iter().filter(is_default).max_by_key(age).map(|object| &object["metadata"]["name"])
}
