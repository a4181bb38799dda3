//! Decodes and re-encodes values written by real API servers.

use std::collections::BTreeMap;
use std::io::Write;
use std::process::{Command, Stdio};

use apimachinery::protobuf::{self, convert_event, decode, decode_custom, encode};
use apimachinery::recovery::Recovered;
use apimachinery::yaml;
use golang::base64::decode_padded;
use proptest::prelude::*;
use proptest::sample::Index;
use serde_json::{Value, json};

/// Every key and value that a real control plane stored.
const RECORDED: &str = "data/registry-dump.jsonl";

/// Keys and values, a pair a line.
fn parse_rows(text: &str) -> Vec<(String, Vec<u8>)> {
    let row = |line| {
        let row: Value = serde_json::from_str(line).expect("rows are JSON");
        let text = |name: &str| row[name].as_str().expect("rows have texts");
        (text("key").to_string(), decode_padded(text("value_b64")).expect("rows are base64"))
    };
    text.lines().map(row).collect()
}

/// Asserts that every value round-trips. Returns the numbers of protobuf and JSON values.
fn assert_round_trips(rows: Vec<(String, Vec<u8>)>) -> (usize, usize) {
    let mut protobuf = 0;
    let mut json = 0;
    let mut wrong = Vec::new();
    for (key, mut value) in rows {
        if value.starts_with(b"k8s:enc:") || key == "compact_rev_key" {
            continue;
        }
        *if value.starts_with(b"{") { &mut json } else { &mut protobuf } += 1;
        let is_custom = key.starts_with("/registry/stable.example.com/");
        let object = if is_custom { decode_custom(&value) } else { decode(&value) };
        let again = object.and_then(|object| encode(&object)).unwrap_or_else(String::into_bytes);
        if key.starts_with("/registry/csinodes/") {
            // The values are of Kubernetes 1.36; 1.37 added a status, which is empty here.
            let end = value.len() - 4;
            value.splice(end..end, *b"\x1a\0");
            value[35] += 2;
        }
        if again != value {
            wrong.push(format!("{key}:\n{}\n{}", value.escape_ascii(), again.escape_ascii()));
        }
    }
    assert!(wrong.is_empty(), "{} differ\n{}", wrong.len(), wrong.join("\n"));
    (protobuf, json)
}

#[test]
fn sample_values_round_trip_byte_for_byte() {
    assert_eq!(assert_round_trips(parse_rows(include_str!("data/stored.jsonl"))), (14, 2));
}

#[test]
fn all_measured_values_come_back_byte_for_byte() {
    assert_eq!(assert_round_trips(parse_rows(&test_support::read_recording(RECORDED))), (464, 24));
}

#[test]
fn garbage_is_rejected_with_the_api_servers_errors() {
    for line in include_str!("data/garbage.jsonl").lines() {
        let [value, error]: [String; 2] = serde_json::from_str(line).unwrap();
        let value = decode_padded(&value).unwrap();
        assert_eq!(decode(&value).err(), Some(error), "{}", value.escape_ascii());
    }
    let text = "invalid character 'o' in literal null (expecting 'u')";
    assert_eq!(decode_custom(b"no json at all"), Err(text.to_string()));
}

#[test]
fn secrets_are_bytes_and_revisions_are_not_stored() {
    let mut secret = json!({
        "apiVersion": "v1",
        "kind": "Secret",
        "metadata": {"name": "s", "namespace": "default", "resourceVersion": "7"},
        "data": {"password": "czNjcjN0"},
        "type": "Opaque",
    });
    let bytes = encode(&secret).unwrap();
    let tail = b"\x12\x12\n\x08password\x12\x06s3cr3t\x1a\x06Opaque\x1a\x00\"\x00";
    assert!(bytes.ends_with(tail), "{}", bytes.escape_ascii());
    secret["metadata"].as_object_mut().unwrap().remove("resourceVersion");
    assert_eq!(decode(&bytes), Ok(secret));
}

#[test]
fn both_forms_of_an_event_are_stored_alike() {
    let rows = parse_rows(include_str!("data/stored.jsonl"));
    let (_, stored) = rows.iter().find(|(key, _)| key.starts_with("/registry/events/")).unwrap();
    let event = decode(stored).unwrap();
    let new = convert_event("events.k8s.io/v1", event.clone());
    assert_eq!((&new["note"], &new["message"]), (&event["message"], &Value::Null));
    assert_eq!(encode(&new).as_ref(), Ok(stored));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(32))]

    /// A real value with some bytes changed, cut anywhere.
    #[test]
    fn damaged_values_never_panic(row: Index, end: Index, damage: Vec<(Index, u8)>) {
        let rows = parse_rows(include_str!("data/stored.jsonl"));
        let mut value = row.get(&rows).1.clone();
        for (at, byte) in damage {
            let at = at.index(value.len());
            value[at] = byte;
        }
        value.truncate(end.index(value.len() + 1).max(8));
        if let Ok(object) = decode(&value) {
            let again = encode(&object).unwrap();
            prop_assert_eq!(decode(&again), Ok(object));
        }
    }

    #[test]
    fn decoding_never_panics(bytes: Vec<u8>) {
        let _ = (decode(&bytes), decode(&[b"k8s\0", &bytes[..]].concat()), decode_custom(&bytes));
    }

    #[test]
    fn config_maps_round_trip(data: BTreeMap<String, String>, name: String, generation: i64) {
        let mut object = json!({
            "apiVersion": "v1", "kind": "ConfigMap", "data": data,
            "metadata": {"name": name, "generation": generation},
        });
        if data.is_empty() {
            object.as_object_mut().unwrap().remove("data");
        }
        let metadata = object["metadata"].as_object_mut().unwrap();
        metadata.retain(|_, value| *value != "" && *value != 0);
        prop_assert_eq!(decode(&encode(&object).unwrap()), Ok(object));
    }
}

/// `auger` (`github.com/etcd-io/auger`) decodes to the same YAML and encodes to the same bytes.
#[test]
#[ignore = "needs auger"]
fn the_real_auger_reads_and_writes_the_same() {
    let auger = |command: &str, input: &[u8]| {
        let mut child = Command::new("auger")
            .arg(command)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .ok()?;
        child.stdin.take()?.write_all(input).ok()?;
        Some(child.wait_with_output().ok()?.stdout)
    };

    let all = test_support::read_recording(RECORDED);
    let rows = parse_rows(include_str!("data/stored.jsonl")).into_iter().chain(parse_rows(&all));
    let mut compared = 0;
    // auger passes JSON through unchanged, and 1.37 added a status to CSINodes.
    let is_compared = |(key, value): &(String, Vec<u8>)| {
        value.starts_with(protobuf::PREFIX) && !key.starts_with("/registry/csinodes/")
    };
    for (key, value) in rows.filter(is_compared).step_by(5) {
        let own = yaml::write(&decode(&value).expect("it was stored"));
        let real = auger("decode", &value).unwrap_or_default();
        assert_eq!(String::from_utf8_lossy(&real), own, "{key}");
        assert_eq!(auger("encode", own.as_bytes()).unwrap_or_default(), value, "{key}");
        compared += 1;
    }
    assert!(compared >= 90, "only {compared} values were compared");
}

#[test]
fn a_real_value_is_recovered_without_undecoded_fields() {
    for (key, value) in parse_rows(&test_support::read_recording(RECORDED)) {
        if let Ok(object) = decode(&value) {
            let whole = Recovered { object, undecoded: Vec::new() };
            assert_eq!(Recovered::decode(&value), Ok(whole), "{key}");
        }
    }
}
