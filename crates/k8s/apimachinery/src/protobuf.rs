//! The storage encoding: `k8s\0` and protobuf for built-in kinds, one line of JSON for
//! `APIService`s, CRDs and custom resources.
//!
//! Mirrors `runtime/serializer` and the generated code of `k8s.io/api`. Non-pointer fields are
//! written even when empty, so the bytes equal a real API server's. `resourceVersion` is not
//! stored; the reader fills it in from the key's revision.
//!
//! Left out: YAML and base64 values, which a real server would still read, and encryption at rest.

mod crd;
mod decode;
mod encode;
mod envelope;
mod event;
mod json;
mod undecoded;
mod wire;

pub use envelope::object_range;
pub use event::convert_event;
pub use undecoded::UndecodedField;

use golang::base64::decode_padded;
use serde_json::Value;

use crate::kinds::{self, Kind};

/// The magic prefix of a protobuf value.
pub const PREFIX: &[u8] = b"k8s\0";
/// Where the API server's kinds are registered, which its errors name.
const SCHEME: &str = "pkg/api/legacyscheme/scheme.go:30";

/// The bytes that a create or update puts into etcd. Unknown kinds are treated as custom resources.
pub fn encode(object: &Value) -> Result<Vec<u8>, String> {
    encode_as(object, false)
}

/// Like [`encode()`], for a server run with `--storage-media-type=application/json`.
pub fn encode_json(object: &Value) -> Result<Vec<u8>, String> {
    encode_as(object, true)
}

fn encode_as(object: &Value, is_json: bool) -> Result<Vec<u8>, String> {
    let mut object = object.clone();
    if object["apiVersion"] == "events.k8s.io/v1" {
        object = convert_event("v1", object);
    }
    if let Some(metadata) = object.get_mut("metadata").and_then(Value::as_object_mut) {
        metadata.remove("resourceVersion");
        metadata.remove("selfLink");
    }
    let Some(kind) = kind_of(&object) else {
        return Ok(json::encode_untyped(&object));
    };
    if is_crd(kind) {
        return Ok(json::encode_typed(crd::stored_kind(), &crd::to_stored(&object)?));
    }
    let typed = kinds::into_typed(kind, object)?;
    if is_json || kind.name == "APIService" {
        return Ok(json::encode_typed(kind, &typed));
    }
    Ok(encode::encode_object(kind, &typed))
}

/// The object in a value of etcd, in its served version, and without a `resourceVersion`. The errors are the
/// API server's for a built-in kind.
pub fn decode(bytes: &[u8]) -> Result<Value, String> {
    match bytes.strip_prefix(PREFIX) {
        Some(body) => decode::decode_object(body),
        None if bytes.trim_ascii_start().starts_with(b"{") => decode_json(bytes),
        None => Err(unknown_format_error(bytes)),
    }
}

/// Like [`decode()`], but keeps the unknown fields of JSON, and lists those of protobuf.
pub(crate) fn decode_whole(bytes: &[u8]) -> Result<(Value, Vec<UndecodedField>), String> {
    let typed = decode(bytes)?;
    if bytes.starts_with(PREFIX) {
        let undecoded = kind_of(&typed).map(|kind| undecoded::undecoded_fields(kind, bytes));
        return Ok((typed, undecoded.unwrap_or_default()));
    }
    let stored = json::parse(bytes)?;
    let Some(kind) = kind_of(&stored).or(kind_of(&typed)) else { return Ok((stored, Vec::new())) };
    let object = if kinds::unknown_fields(kind, &stored).is_empty() {
        typed
    } else if is_crd(kind) {
        crd::to_served_layout(stored)
    } else {
        stored
    };
    Ok((object, Vec::new()))
}

/// Like [`decode()`] for a custom resource, which is always JSON.
pub fn decode_custom(bytes: &[u8]) -> Result<Value, String> {
    let object = json::parse(bytes)?;
    match object["kind"].as_str() {
        Some(kind) if !kind.is_empty() => Ok(object),
        _ => Err(format!("Object 'Kind' is missing in '{}'", String::from_utf8_lossy(bytes))),
    }
}

fn decode_json(bytes: &[u8]) -> Result<Value, String> {
    let unread = |error| format!("couldn't get version/kind; json parse error: {error}");
    let object = json::parse(bytes).map_err(unread)?;
    let text = |name: &str| match &object[name] {
        Value::Null => Ok(""),
        Value::String(text) => Ok(text.as_str()),
        other => {
            let found_type = if other.is_number() { "number" } else { "object" };
            let error = format!(
                "json: cannot unmarshal {found_type} into Go struct field .{name} of type string"
            );
            Err(unread(error))
        }
    };
    let api_version = text("apiVersion")?;
    let name = text("kind")?;
    if api_version.matches('/').count() > 1 {
        return Err(format!("unexpected GroupVersion string: {api_version}"));
    }
    for (missing, name) in [("Kind", name), ("apiVersion", api_version)] {
        if name.is_empty() {
            let text = String::from_utf8_lossy(bytes);
            return Err(format!("Object '{missing}' is missing in '{text}'"));
        }
    }
    let kind = kinds::find_stored_kind(api_version, name);
    match kind.ok_or_else(|| not_registered_error(api_version, name))? {
        kind if is_crd(kind) => crd::from_stored(&object),
        kind => kinds::into_typed(kind, object),
    }
}

/// The error of the last fallback decoder, for a value in no known format.
fn unknown_format_error(bytes: &[u8]) -> String {
    let Some(decoded) = std::str::from_utf8(bytes).ok().and_then(decode_padded) else {
        return kinds::base64_error(bytes);
    };
    // The decoded bytes are then read as YAML.
    let Err(error) = std::str::from_utf8(&decoded) else {
        return "couldn't get version/kind; json parse error: json: cannot unmarshal string into Go value \
                of type struct { APIVersion string \"json:\\\"apiVersion,omitempty\\\"\"; Kind string \
                \"json:\\\"kind,omitempty\\\"\" }"
            .to_string();
    };
    let reason = match decoded.get(error.valid_up_to()) {
        Some(0xc0..=0xf7) if error.error_len().is_none() => "incomplete UTF-8 octet sequence",
        Some(0xc0..=0xf7) => "invalid trailing UTF-8 octet",
        _ => "invalid leading UTF-8 octet",
    };
    format!("yaml: {reason}")
}

fn not_registered_error(api_version: &str, name: &str) -> String {
    format!("no kind \"{name}\" is registered for version \"{api_version}\" in scheme \"{SCHEME}\"")
}

fn kind_of(object: &Value) -> Option<&'static Kind> {
    kinds::find_kind(object["apiVersion"].as_str()?, object["kind"].as_str()?)
}

fn is_crd(kind: &Kind) -> bool {
    kind.name == "CustomResourceDefinition"
}
