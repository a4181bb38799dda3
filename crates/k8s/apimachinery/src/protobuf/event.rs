//! Events have two forms, `v1` and `events.k8s.io/v1`, and are stored in the first.

use serde_json::Value;

/// The names of the same fields in both.
const NAMES: [(&str, &str); 7] = [
    ("involvedObject", "regarding"),
    ("message", "note"),
    ("source", "deprecatedSource"),
    ("firstTimestamp", "deprecatedFirstTimestamp"),
    ("lastTimestamp", "deprecatedLastTimestamp"),
    ("count", "deprecatedCount"),
    ("reportingComponent", "reportingController"),
];
const EVENTS_V1: &str = "events.k8s.io/v1";

/// Converts an event to the given version. Other objects are returned unchanged.
pub fn convert_event(api_version: &str, mut object: Value) -> Value {
    if object["kind"] == "Event"
        && object["apiVersion"] != api_version
        && let Some(fields) = object.as_object_mut()
    {
        for (old, new) in NAMES {
            let (from, to) = if api_version == EVENTS_V1 { (old, new) } else { (new, old) };
            if let Some(value) = fields.remove(from) {
                fields.insert(to.to_string(), value);
            }
        }
        fields.insert("apiVersion".to_string(), api_version.into());
    }
    object
}
