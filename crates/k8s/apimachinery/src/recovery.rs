//! Reads objects out of a backup, for the snapshot explorer and `etcd-lab inspect`.
//!
//! An API server drops the fields that it does not know, but a backup may come from a newer release.
//! So unknown JSON fields are kept, and unknown protobuf fields, which have no names, are listed.

use std::fmt::Write;

use golang::base64::encode_padded;
use serde_json::Value;

use crate::protobuf::{self, UndecodedField};
use crate::yaml;

/// The start of a value that is encrypted at rest: `k8s:enc:PROVIDER:VERSION:KEY:`.
pub const ENCRYPTED_PREFIX: &[u8] = b"k8s:enc:";
/// It is not valid base64, so the API server rejects a masked Secret instead of storing this.
const MASK: &str = "<masked>";
/// The fields of `metadata` that a masked Secret shows. Tools copy the data into `annotations`.
const IDENTITY: [&str; 13] = [
    "creationTimestamp",
    "deletionGracePeriodSeconds",
    "deletionTimestamp",
    "finalizers",
    "generateName",
    "generation",
    "labels",
    "managedFields",
    "name",
    "namespace",
    "ownerReferences",
    "resourceVersion",
    "uid",
];

/// A stored object.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recovered {
    pub object: Value,
    /// The stored data that `object` lacks. A masked Secret has only the paths.
    pub undecoded: Vec<UndecodedField>,
}

impl Recovered {
    /// Decodes a built-in kind or a custom resource.
    ///
    /// # Errors
    /// The API server's error for a built-in kind.
    pub fn decode(value: &[u8]) -> Result<Recovered, String> {
        let (object, undecoded) = protobuf::decode_whole(value).or_else(|error| {
            let custom = protobuf::decode_custom(value).ok();
            custom.filter(|it| it["apiVersion"].is_string()).map(|it| (it, Vec::new())).ok_or(error)
        })?;
        Ok(Recovered { object, undecoded })
    }

    /// Masks everything but the type and the identity.
    pub fn mask(&mut self) {
        fn mask_all(value: &mut Value) {
            match value {
                Value::Object(fields) => fields.values_mut().for_each(|it| *it = MASK.into()),
                _ => *value = MASK.into(),
            }
        }
        for (name, value) in self.object.as_object_mut().into_iter().flatten() {
            match (name.as_str(), value) {
                ("apiVersion" | "kind" | "type" | "immutable", _) => {}
                ("metadata", Value::Object(fields)) => fields
                    .iter_mut()
                    .filter(|(name, _)| !IDENTITY.contains(&name.as_str()))
                    .for_each(|(_, it)| mask_all(it)),
                (_, value) => mask_all(value),
            }
        }
        self.undecoded.iter_mut().for_each(|it| it.bytes.clear());
    }

    /// The object, after a comment with its undecoded fields.
    pub fn to_yaml(&self) -> String {
        let mut text = String::new();
        if !self.undecoded.is_empty() {
            text +=
                "# INCOMPLETE: the lab cannot decode these stored fields (protobuf, in base64).\n";
        }
        for UndecodedField { path, bytes } in &self.undecoded {
            let bytes = if bytes.is_empty() { MASK.into() } else { encode_padded(bytes) };
            // Writing to a string does not fail.
            let _ = writeln!(text, "#   {path}: {bytes}");
        }
        text + &yaml::write(&self.object)
    }
}

/// Whether a value is a Secret in the clear or contains one, under any key and even if it is damaged.
pub fn is_secret(key: &[u8], value: &[u8]) -> bool {
    if value.starts_with(ENCRYPTED_PREFIX) {
        return false;
    }
    if contains(key, b"/secrets/") {
        return true;
    }
    contains(value, b"Secret")
        && match Recovered::decode(value) {
            Ok(Recovered { object, .. }) => {
                let items = object["items"].as_array().into_iter().flatten();
                object["kind"] == "SecretList"
                    || items.chain([&object]).any(|it| it["kind"] == "Secret")
            }
            // The kind in a protobuf envelope, or in JSON or YAML of any layout.
            Err(_) => {
                let is_layout = |byte: &u8| byte.is_ascii_whitespace() || b"\"'\\".contains(byte);
                let bare = Vec::from_iter(value.iter().copied().filter(|it| !is_layout(it)));
                contains(value, b"\x12\x06Secret") || contains(&bare, b"kind:Secret")
            }
        }
}

fn contains(bytes: &[u8], part: &[u8]) -> bool {
    bytes.windows(part.len()).any(|window| window == part)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn message(number: u8, content: &[u8]) -> Vec<u8> {
        [&[number << 3 | 2, content.len() as u8], content].concat()
    }

    /// A value of a kind in `v1`.
    fn stored(kind: &str, object: &[u8]) -> Vec<u8> {
        let type_meta = [message(1, b"v1"), message(2, kind.as_bytes())].concat();
        [protobuf::PREFIX, &message(1, &type_meta), &message(2, object)].concat()
    }

    /// Field 100 with the text `new`.
    const NEW_FIELD: &[u8] = b"\xa2\x06\x03new";

    #[test]
    fn protobuf_fields_that_the_object_lacks_are_listed_with_their_bytes() {
        let metadata = message(1, &[message(1, b"web"), message(15, b"")].concat());
        let containers = [message(2, b""), message(2, NEW_FIELD)].concat();
        let selector = message(7, &[message(1, b"disk"), message(2, b"\xff")].concat());
        let spec = message(2, &[containers, selector].concat());
        let pod = Recovered::decode(&stored("Pod", &[&metadata, &spec, NEW_FIELD].concat()));
        let yaml = pod.unwrap().to_yaml();
        let listed = "#   spec.containers[1].#100: ogYDbmV3\n#   spec.nodeSelector.disk: EgH/\n\
                      #   #100: ogYDbmV3\napiVersion: v1\n";
        assert!(yaml.starts_with("# INCOMPLETE") && yaml.contains(listed), "{yaml}");
        assert_eq!(Recovered::decode(&stored("Pod", &metadata)).unwrap().undecoded, []);
    }

    #[test]
    fn unknown_json_fields_are_kept() {
        let recover = |object: &Value| Recovered::decode(object.to_string().as_bytes()).unwrap();
        let map = json!({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"a": 1}, "b": [2]});
        assert_eq!(recover(&map).object, map);

        let definition = json!({
            "apiVersion": "apiextensions.k8s.io/v1beta1", "kind": "CustomResourceDefinition",
            "spec": {
                "version": "v1", "versions": [{"name": "v1", "a": 1}], "b": 2,
                "validation": {"openAPIV3Schema": {"x-new": 3}},
            },
        });
        let served = recover(&definition).object;
        let version = json!({"name": "v1", "a": 1, "schema": {"openAPIV3Schema": {"x-new": 3}}});
        assert_eq!(served["spec"], json!({"versions": [version], "b": 2}));
        assert_eq!(served["apiVersion"], "apiextensions.k8s.io/v1");
    }

    #[test]
    fn a_secret_is_recognised_in_every_form_and_no_part_of_it_is_shown() {
        let data = message(2, &[message(1, b"pin"), message(2, b"new")].concat());
        let secret = json!({
            "apiVersion": "v1", "kind": "Secret", "stringData": {"pin": "new"}, "copy": "new",
            "metadata": {"annotations": {"last-applied": "new"}, "copy": "new"},
        });
        let list = json!({"apiVersion": "v1", "kind": "List", "items": [secret]});
        for value in [
            stored("Secret", &[&data, NEW_FIELD].concat()),
            secret.to_string().into(),
            list.to_string().into(),
        ] {
            assert!(is_secret(b"/elsewhere", &value));
            let mut recovered = Recovered::decode(&value).unwrap();
            let leaks = |it: &Recovered| ["new", "bmV3"].iter().any(|s| it.to_yaml().contains(s));
            assert!(leaks(&recovered));
            recovered.mask();
            assert!(!leaks(&recovered), "{}", recovered.to_yaml());
        }
        for damaged in ["{ \"kind\" : \"Secret\", \"data\"", "kind: 'Secret'\ndata: {}"] {
            assert!(is_secret(b"a", damaged.as_bytes()), "{damaged}");
        }
        let reference = br#"{"apiVersion":"x.io/v1","kind":"Oven","from":{"kind":"Secret"}}"#;
        assert!(!is_secret(b"a", reference) && is_secret(b"/other/secrets/a/b", b"text"));
        assert!(!is_secret(b"/registry/secrets/a/b", b"k8s:enc:aescbc:v1:key1:"));
    }
}
