//! Decodes an etcd value for the value inspector: its byte layout and the object in it.

use apimachinery::{json, kinds, protobuf, yaml};
use store_report::{DecodedValue, ValueSegment};
use world_view::kubernetes::ObjectSummary;

use crate::encryption::provider_prefix_len;

/// Decodes a value as far as is possible without the encryption keys.
pub(crate) fn decode_value(value: &[u8]) -> DecodedValue {
    if let Some(prefix) = provider_prefix_len(value) {
        let segments = byte_layout([
            (ValueSegment::Cipher, prefix),
            (ValueSegment::Ciphertext, value.len() - prefix),
        ]);
        return DecodedValue { segments, ..DecodedValue::default() };
    }
    let (yaml, error) = match protobuf::decode(value) {
        Ok(object) => (yaml::write(&object), String::new()),
        // An unknown kind may be a custom resource.
        Err(error) => match protobuf::decode_custom(value) {
            Ok(object) => (yaml::write(&object), String::new()),
            Err(_) => (String::new(), error),
        },
    };
    let all = value.len();
    let segments = match protobuf::object_range(value) {
        Some(object) => byte_layout([
            (ValueSegment::Magic, protobuf::PREFIX.len()),
            (ValueSegment::Kind, object.start - protobuf::PREFIX.len()),
            (ValueSegment::Object, object.len()),
            (ValueSegment::Unknown, all - object.end),
        ]),
        None if error.is_empty() => byte_layout([(ValueSegment::Object, all)]),
        None => byte_layout([(ValueSegment::Unknown, all)]),
    };
    DecodedValue { segments, yaml, error }
}

/// The text to store for an edited object: the YAML for `auger`, or else JSON. `auger` and the API
/// server would drop a misspelt field without a word, so that is an error too.
pub(crate) fn check_edit(text: String, is_protobuf: bool) -> Result<String, String> {
    let object = yaml::read(&text)?;
    let [version, name] =
        ["apiVersion", "kind"].map(|field| object[field].as_str().unwrap_or_default());
    if version.is_empty() || name.is_empty() || !object["metadata"]["name"].is_string() {
        return Err("apiVersion, kind and metadata.name are required".into());
    }
    match kinds::find_kind(version, name) {
        Some(kind) => {
            if let Some(path) = kinds::unknown_fields(kind, &object).first() {
                return Err(format!("unknown field \"{path}\""));
            }
            protobuf::encode(&object)?;
        }
        None if is_protobuf => {
            return Err(format!("no kind \"{name}\" is registered for version \"{version}\""));
        }
        None => {}
    }
    Ok(if is_protobuf { text } else { json::marshal(&object) })
}

/// Empty if the value cannot be decoded.
pub(crate) fn summarise(value: &[u8]) -> ObjectSummary {
    let Ok(object) = protobuf::decode(value).or_else(|_| protobuf::decode_custom(value)) else {
        return ObjectSummary::default();
    };
    let owner = &object["metadata"]["ownerReferences"][0];
    let owner = owner["kind"].as_str().zip(owner["name"].as_str());
    let mut conditions = object["status"]["conditions"].as_array().into_iter().flatten();
    ObjectSummary {
        owner: owner.map(|(kind, name)| (kind.into(), name.into())),
        node: object["spec"]["nodeName"].as_str().unwrap_or_default().into(),
        is_ready: conditions.find(|it| it["type"] == "Ready").map(|it| it["status"] == "True"),
        is_terminating: object["metadata"]["deletionTimestamp"].is_string(),
        replicas: object["spec"]["replicas"].as_i64(),
    }
}

fn byte_layout(all: impl IntoIterator<Item = (ValueSegment, usize)>) -> Vec<(ValueSegment, u32)> {
    let length = |(piece, length)| (piece, u32::try_from(length).unwrap_or(u32::MAX));
    all.into_iter().filter(|(_, length)| *length > 0).map(length).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_edit_is_stored_in_the_values_encoding_or_refused() {
        let map = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n  colour: green\n";
        assert_eq!(check_edit(map.into(), true).as_deref(), Ok(map));
        for (from, to, error) in [
            ("green", "\"blue", "line"),
            ("data:\n  colour", "dta:\n  colour", "unknown field \"dta\""),
            ("green", "[1]", "cannot unmarshal"),
            ("ConfigMap", "ConfigMop", "no kind"),
            (map, "", "required"),
        ] {
            let refusal = check_edit(map.replace(from, to), true).unwrap_err();
            assert!(refusal.contains(error), "{to}: {refusal}");
        }
        let custom = "apiVersion: shop/v1\nkind: Till\nmetadata:\n  name: a\n";
        let stored = check_edit(custom.into(), false).unwrap();
        assert_eq!(decode_value(stored.as_bytes()).yaml, custom);
    }

    #[test]
    fn a_value_is_decoded_as_far_as_possible() {
        let secret = apimachinery::yaml::read(
            "apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\ndata:\n  password: czNjcjN0\n",
        );
        let stored = protobuf::encode(&secret.unwrap()).unwrap();
        let decoded = decode_value(&stored);
        let kinds: Vec<ValueSegment> = decoded.segments.iter().map(|(piece, _)| *piece).collect();
        assert_eq!(
            kinds,
            [ValueSegment::Magic, ValueSegment::Kind, ValueSegment::Object, ValueSegment::Unknown]
        );
        assert_eq!(
            decoded.segments.iter().map(|(_, bytes)| *bytes as usize).sum::<usize>(),
            stored.len()
        );
        assert!(decoded.yaml.contains("password: czNjcjN0"), "{}", decoded.yaml);

        let sealed = decode_value(b"k8s:enc:aescbc:v1:key1:\x01\x02\x03");
        assert_eq!(sealed.segments, [(ValueSegment::Cipher, 23), (ValueSegment::Ciphertext, 3)]);
        assert_eq!((sealed.yaml.as_str(), sealed.error.as_str()), ("", ""));

        let custom = decode_value(
            b"{\"apiVersion\":\"x.y/v1\",\"kind\":\"Oven\",\"metadata\":{\"name\":\"a\"}}\n",
        );
        assert_eq!((custom.segments.len(), custom.error.as_str()), (1, ""));
        assert!(custom.yaml.contains("kind: Oven"), "{}", custom.yaml);

        for garbage in [&b"hello"[..], b"k8s\0", b"k8s\0\x0a\xff", b"", b"{"] {
            let decoded = decode_value(garbage);
            assert!(
                decoded.yaml.is_empty() && !decoded.error.is_empty(),
                "{garbage:?}: {decoded:?}"
            );
        }
    }
}
