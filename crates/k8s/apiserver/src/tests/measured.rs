//! Test data recorded from a real API server. It is outside the repository and may be missing.

use apimachinery::{Value, protobuf};
use golang::base64::decode_padded;

/// Built-in objects of a whole cluster, by key, without a volume that only one vendor's server adds.
pub(crate) fn objects() -> Vec<(String, Value)> {
    let text = test_support::read_recording("data/registry-dump.jsonl");
    let row = |line: &str| {
        let row: Value = serde_json::from_str(line).expect("rows are JSON");
        let text = |name: &str| row[name].as_str().expect("rows have texts").to_string();
        let value = decode_padded(&text("value_b64")).expect("rows are base64");
        let mut object = protobuf::decode(&value).ok()?;
        let volumes = object["spec"].get_mut("volumes").and_then(Value::as_array_mut);
        for volume in volumes.into_iter().flatten() {
            if let Some(sources) =
                volume.pointer_mut("/projected/sources").and_then(Value::as_array_mut)
            {
                sources.retain(|source| source["configMap"]["name"] != "openshift-service-ca.crt");
            }
        }
        Some((text("key"), object))
    };
    text.lines().filter_map(row).collect()
}

/// Collects the differences between two objects as path, real value and our value. Ignores
/// timestamps, UIDs and resource versions.
pub(crate) fn collect_differences(real: &Value, own: &Value, path: &str, found: &mut Vec<String>) {
    const VOLATILE_FIELDS: [&str; 5] =
        ["creationTimestamp", "uid", "time", "lastTransitionTime", "resourceVersion"];
    match (real, own) {
        (Value::Object(one), Value::Object(other)) => {
            let names: std::collections::BTreeSet<&String> =
                one.keys().chain(other.keys()).collect();
            for name in names.into_iter().filter(|name| !VOLATILE_FIELDS.contains(&name.as_str())) {
                collect_differences(&real[name], &own[name], &format!("{path}.{name}"), found);
            }
        }
        (Value::Array(one), Value::Array(other)) if one.len() == other.len() => {
            for (at, (one, other)) in one.iter().zip(other).enumerate() {
                collect_differences(one, other, &format!("{path}[{at}]"), found);
            }
        }
        _ if real == own => {}
        _ => found.push(format!("{path} : {real} is {own}")),
    }
}
