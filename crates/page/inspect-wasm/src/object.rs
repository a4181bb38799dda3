//! Decodes a stored value for display and download, and masks Secrets.

use apimachinery::recovery::{ENCRYPTED_PREFIX, Recovered, is_secret};
use apimachinery::{Value, protobuf};
use inspect::Pair;
use store_report::PairView;
use store_report::snapshot::messages::DecodedObject;
use store_report::{DecodedValue, ValueSegment};

/// Those of `k8s:enc:PROVIDER:VERSION:KEY:`.
const ENCRYPTED_PREFIX_PARTS: usize = 5;

/// The fields of `metadata` that the API server sets.
const SERVER_METADATA: [&str; 8] = [
    "creationTimestamp",
    "deletionGracePeriodSeconds",
    "deletionTimestamp",
    "generation",
    "managedFields",
    "resourceVersion",
    "selfLink",
    "uid",
];
const JOB_UID_LABELS: [&str; 2] = ["controller-uid", "batch.kubernetes.io/controller-uid"];

pub(crate) fn decode(key: &[u8], pair: Pair, reveals: bool) -> DecodedObject {
    let Pair { mut value, create_revision, mod_revision, version, lease, lease_ttl_s } = pair;
    let value_bytes = value.len() as u64;
    let (segments, parsed) = parse(key, &value);
    let is_secret = is_secret(key, &value);
    let is_masked = is_secret && !reveals;
    let mut decoded = DecodedValue { segments, ..Default::default() };
    let mut manifest = String::new();
    let is_incomplete = parsed.as_ref().is_ok_and(|it| !it.undecoded.is_empty());
    match parsed {
        Ok(mut recovered) => {
            if is_masked {
                recovered.mask();
            }
            let object = strip_server_fields(recovered.object.clone());
            manifest = Recovered { object, undecoded: recovered.undecoded.clone() }.to_yaml();
            let metadata = recovered.object.get_mut("metadata");
            if let Some(metadata) = metadata.and_then(Value::as_object_mut) {
                // As in `kubectl get`, which would otherwise bury the object.
                metadata.remove("managedFields");
                metadata.insert("resourceVersion".into(), mod_revision.to_string().into());
            }
            decoded.yaml = recovered.to_yaml();
        }
        // An error may quote the value.
        Err(_) if is_masked => {}
        Err(why) => {
            let is_text =
                |text: &&str| !text.chars().any(|it| it.is_control() && !it.is_whitespace());
            let text = std::str::from_utf8(&value).ok().filter(is_text);
            decoded.yaml =
                text.filter(|_| !value.starts_with(ENCRYPTED_PREFIX)).unwrap_or_default().into();
            decoded.error = why.chars().take(300).collect();
        }
    }
    if is_masked {
        value.clear();
    }
    let key = key.into();
    let pair = PairView {
        key,
        value,
        create_revision,
        mod_revision,
        version,
        lease,
        lease_ttl_s,
        value_bytes,
        below: 0,
    };
    DecodedObject { pair, decoded, is_secret, manifest, is_incomplete }
}

/// The segments of a value, and its object. The error is empty unless an object was expected.
fn parse(key: &[u8], value: &[u8]) -> (Vec<(ValueSegment, u32)>, Result<Recovered, String>) {
    let length = value.len() as u32;
    if value.starts_with(ENCRYPTED_PREFIX) {
        let parts = value.split_inclusive(|byte| *byte == b':').take(ENCRYPTED_PREFIX_PARTS);
        let prefix = parts.map(|part| part.len() as u32).sum();
        return (
            vec![(ValueSegment::Cipher, prefix), (ValueSegment::Ciphertext, length - prefix)],
            Err(String::new()),
        );
    }
    let is_expected = value.starts_with(protobuf::PREFIX) || key.starts_with(b"/registry/");
    let parsed =
        Recovered::decode(value).map_err(|it| if is_expected { it } else { String::new() });
    let pieces = match protobuf::object_range(value) {
        _ if parsed.is_err() => vec![(ValueSegment::Unknown, length)],
        Some(object) => vec![
            (ValueSegment::Magic, protobuf::PREFIX.len() as u32),
            (ValueSegment::Kind, (object.start - protobuf::PREFIX.len()) as u32),
            (ValueSegment::Object, object.len() as u32),
        ],
        None => vec![(ValueSegment::Object, length)],
    };
    (pieces, parsed)
}

/// Removes what the cluster assigned, so that `kubectl apply` can create the object again.
fn strip_server_fields(mut object: Value) -> Value {
    fn remove(object: &mut Value, path: &str, names: &[&str]) {
        if let Some(fields) = object.pointer_mut(path).and_then(Value::as_object_mut) {
            fields.retain(|name, _| !names.contains(&name.as_str()));
        }
    }
    remove(&mut object, "", &["status"]);
    remove(&mut object, "/metadata", &SERVER_METADATA);
    let is = |api_version: &str, kind: &str| {
        object["apiVersion"] == api_version && object["kind"] == kind
    };
    if is("v1", "Service") && object["spec"]["clusterIP"] != "None" {
        remove(&mut object, "/spec", &["clusterIP", "clusterIPs"]);
    } else if is("batch/v1", "Job") && object["spec"]["manualSelector"] != true {
        remove(&mut object, "/spec", &["selector"]);
        remove(&mut object, "/metadata/labels", &JOB_UID_LABELS);
        remove(&mut object, "/spec/template/metadata/labels", &JOB_UID_LABELS);
    }
    object
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECRET: &str = r#"{"apiVersion":"v1","kind":"Secret","data":{"password":"aHVudGVyMg=="},
        "metadata":{"name":"db","uid":"u1","annotations":{
        "kubectl.kubernetes.io/last-applied-configuration":"{\"password\":\"hunter2\"}"}}}"#;

    fn decoded(key: &str, value: &[u8], reveals: bool) -> DecodedObject {
        decode(key.as_bytes(), Pair { value: value.into(), ..Pair::default() }, reveals)
    }

    fn contains(bytes: &[u8], part: &[u8]) -> bool {
        bytes.windows(part.len()).any(|window| window == part)
    }

    #[test]
    fn a_download_names_the_fields_that_it_lacks() {
        let value = b"k8s\0\x0a\x0f\x0a\x02v1\x12\x09ConfigMap\x12\x02\x78\x01";
        let DecodedObject { manifest, is_incomplete, .. } = decoded("a", value, false);
        assert!(is_incomplete && manifest.contains("#   #15: eAE=\n"), "{manifest}");
    }

    #[test]
    fn no_part_of_a_masked_secret_leaves_the_worker() {
        let object = protobuf::decode(SECRET.as_bytes()).unwrap();
        let stored = protobuf::encode(&object).unwrap();
        let values =
            [&stored, SECRET.as_bytes(), &stored[..stored.len() - 9], &SECRET.as_bytes()[..200]];
        for key in ["/registry/secrets/a/db", "/elsewhere"] {
            for value in values {
                let leaks = |reveals| {
                    let sent = primitives::encode(&decoded(key, value, reveals));
                    contains(&sent, b"hunter2") || contains(&sent, b"aHVudGVyMg")
                };
                assert!(!leaks(false) && leaks(true), "{key}");
            }
        }
        let manifest = decoded("/registry/secrets/a/db", &stored, false).manifest;
        assert!(manifest.contains("password: <masked>") && !manifest.contains("uid"), "{manifest}");
    }

    #[test]
    fn custom_resources_text_and_ciphertext_are_told_apart() {
        let custom =
            br#"{"apiVersion":"x.io/v1","kind":"Oven","metadata":{"name":"o"},"status":{}}"#;
        let manifest = decoded("/registry/x.io/ovens/o", custom, false).manifest;
        assert_eq!(manifest, "apiVersion: x.io/v1\nkind: Oven\nmetadata:\n  name: o\n");
        let text = decoded("greeting", b"hello", false);
        assert_eq!((&*text.decoded.yaml, &*text.decoded.error, &*text.manifest), ("hello", "", ""));
        let sealed = decoded("/registry/secrets/a/b", b"k8s:enc:aescbc:v1:key1:\x01:", false);
        assert_eq!(
            sealed.decoded.segments,
            [(ValueSegment::Cipher, 23), (ValueSegment::Ciphertext, 2)]
        );
        assert!(!sealed.is_secret && sealed.decoded.yaml.is_empty());
    }
}
