//! `--config-file`: YAML keyed by flag names, plus two blocks of TLS settings (`embed.configYAML`).
//!
//! Unknown keys are ignored, as in etcd. That includes flags that have no key, and TLS settings
//! outside their block.

use std::collections::BTreeMap;

use golang::unmarshal::Value;
use proto::{Profile, Release};
use yaml_tree::{Node, ScalarStyle, ScanError, load_first};

use super::raw_flags::FlagError;
use super::table;
use super::values::{Kind, parse_integer, parse_urls};

type Values = BTreeMap<String, String>;

fn json_type(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "bool",
        Value::Number(_) => "number",
        Value::Text(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    }
}

/// Types a scalar as the conversion to JSON does.
fn resolve(text: &str, style: ScalarStyle) -> Value {
    if style != ScalarStyle::Plain {
        return Value::Text(text.to_string());
    }
    match text {
        "" | "~" | "null" | "Null" | "NULL" => Value::Null,
        "true" | "True" | "TRUE" | "y" | "Y" | "yes" | "Yes" | "YES" | "on" | "On" | "ON" => {
            Value::Bool(true)
        }
        "false" | "False" | "FALSE" | "n" | "N" | "no" | "No" | "NO" | "off" | "Off" | "OFF" => {
            Value::Bool(false)
        }
        _ => match parse_integer(text).filter(|number| *number != i128::MIN) {
            Some(number) => Value::Number(number.to_string()),
            None if is_number(text) => {
                Value::Number(text.parse::<f64>().unwrap_or_default().to_string())
            }
            None => Value::Text(text.to_string()),
        },
    }
}

/// The keys of a block of TLS settings, with the client and peer flags that they set.
const SECURITY_KEYS: [(&str, &str, &str); 11] = [
    ("allowed-cn", "", "peer-cert-allowed-cn"),
    ("allowed-hostname", "client-cert-allowed-hostname", "peer-cert-allowed-hostname"),
    ("auto-tls", "auto-tls", "peer-auto-tls"),
    ("ca-file", "ca-file", "peer-ca-file"),
    ("cert-file", "cert-file", "peer-cert-file"),
    ("client-cert-auth", "client-cert-auth", "peer-client-cert-auth"),
    ("client-cert-file", "client-cert-file", "peer-client-cert-file"),
    ("client-key-file", "client-key-file", "peer-client-key-file"),
    ("key-file", "key-file", "peer-key-file"),
    ("skip-client-san-verification", "", "peer-skip-client-san-verification"),
    ("trusted-ca-file", "trusted-ca-file", "peer-trusted-ca-file"),
];

/// Other flags that are not top-level keys.
const FLAGS_ONLY: [&str; 9] = [
    "client-crl-file",
    "config-file",
    "experimental-snapshot-catchup-entries",
    "peer-crl-file",
    "raft-read-timeout",
    "raft-write-timeout",
    "socket-reuse-address",
    "socket-reuse-port",
    "version",
];

/// Parses a configuration file into flag values.
pub(crate) fn read(release: Release, bytes: &[u8]) -> Result<Values, FlagError> {
    let text = String::from_utf8_lossy(bytes);
    let (root, _) = load_first(text.trim_start_matches('\u{feff}')).map_err(|error| {
        let why = error.go_message(syntax_error);
        FlagError::EarlyConfig(format!("error converting YAML to JSON: {why}"))
    })?;
    let pairs = match to_json(&root) {
        Value::Object(pairs) => pairs,
        Value::Null | Value::Array(_) => Vec::new(),
        other => return Err(type_error(json_type(&other), "value", "embed.configYAML")),
    };
    let mut values = Values::new();
    for (key, node) in &pairs {
        // Go matches the names of fields without regard to case.
        let key = key.to_ascii_lowercase();
        let block = match node {
            Value::Object(pairs) => &pairs[..],
            Value::Null => continue,
            _ if key.ends_with("-transport-security") => {
                let place = go_field_name(release.profile, &key);
                return Err(type_error(json_type(node), &place, "embed.securityConfig"));
            }
            _ => &[],
        };
        set_flag(release, &mut values, &key, top_level_flag(&key), node)?;
        for (name, node) in block {
            let flag = nested_flag(release, &key, &name.to_ascii_lowercase());
            set_flag(release, &mut values, &format!("{key}.{name}"), flag, node)?;
        }
    }
    // An empty string leaves these at their defaults.
    values.retain(|name, value| !value.is_empty() || !name.ends_with("-urls"));
    for name in [
        "listen-peer-urls",
        "listen-client-urls",
        "listen-client-http-urls",
        "initial-advertise-peer-urls",
        "advertise-client-urls",
        "listen-metrics-urls",
    ] {
        check_urls(&values, name)?;
    }
    if let Some(gates) = values.get("feature-gates") {
        Kind::Gates.check(release.profile, gates).map_err(FlagError::EarlyConfig)?;
    }
    if let Some(state) = values.get("initial-cluster-state")
        && !["", "new", "existing"].contains(&state.as_str())
    {
        return Err(FlagError::EarlyConfig(format!("unexpected clusterState {state:?}")));
    }
    Ok(values)
}

/// The flag that a top-level key sets; empty for none.
fn top_level_flag(key: &str) -> &str {
    let is_in_block = SECURITY_KEYS.iter().any(|(_, client, peer)| [*client, *peer].contains(&key));
    match key {
        "experimental-snapshot-catch-up-entries" => "experimental-snapshot-catchup-entries",
        "discovery-endpoints" => "",
        _ if is_in_block || FLAGS_ONLY.contains(&key) => "",
        key => key,
    }
}

/// The flag that a key within a block sets; empty for none.
fn nested_flag(release: Release, block: &str, key: &str) -> &'static str {
    let has_allowed_names = release >= Release { profile: Profile::V3_5, patch: 15 };
    let security = SECURITY_KEYS.iter().find(|(name, ..)| *name == key);
    let security = security.filter(|_| has_allowed_names || !key.starts_with("allowed-"));
    match (block, key, security) {
        ("client-transport-security", _, Some((_, flag, _))) => flag,
        ("peer-transport-security", _, Some((.., flag))) => flag,
        ("socket-options", "reuse-address", _) => "socket-reuse-address",
        ("socket-options", "reuse-port", _) => "socket-reuse-port",
        ("discovery-config", "endpoints", _) => "discovery-endpoints",
        _ => "",
    }
}

fn check_urls(values: &Values, name: &str) -> Result<(), FlagError> {
    let Some(text) = values.get(name).filter(|text| !text.is_empty()) else { return Ok(()) };
    // etcd's message names the wrong flag for `advertise-client-urls`.
    let reported_flag = if name == "advertise-client-urls" { "advertise-peer-urls" } else { name };
    let setup_error =
        |why| FlagError::Plain(format!("unexpected error setting up {reported_flag}: {why}\n"));
    parse_urls(text).map(drop).map_err(setup_error)
}

/// Checks the type of a key's value, and stores it as the value of `flag`.
fn set_flag(
    release: Release,
    values: &mut Values,
    key: &str,
    flag: &str,
    node: &Value,
) -> Result<(), FlagError> {
    let Some(found) = table::find_flag(release, flag) else { return Ok(()) };
    let go_type = go_type(release.profile, found);
    let wrong = |found_type: &str, go_type: &str| {
        type_error(found_type, &go_field_name(release.profile, key), go_type)
    };
    let value = match (go_type, node) {
        (_, Value::Null) => return Ok(()),
        ("bool", Value::Bool(on)) => on.to_string(),
        ("string", Value::Text(text)) => text.clone(),
        ("[]string", Value::Array(items)) => {
            let texts = items.iter().map(|item| match item {
                Value::Text(text) => Ok(text.as_str()),
                Value::Null => Ok(""),
                other => Err(wrong(json_type(other), "string")),
            });
            texts.collect::<Result<Vec<_>, _>>()?.join(",")
        }
        ("bool" | "string" | "[]string", other) => return Err(wrong(json_type(other), go_type)),
        (_, Value::Number(number)) => {
            let unit = if found.kind == Kind::Duration { "ns" } else { "" };
            let value = format!("{number}{unit}");
            if number.contains('.') || found.kind.check(release.profile, &value).is_err() {
                return Err(wrong(&format!("number {number}"), go_type));
            }
            value
        }
        (_, other) => return Err(wrong(json_type(other), go_type)),
    };
    values.insert(flag.to_string(), value);
    Ok(())
}

fn go_type(profile: Profile, flag: table::Flag) -> &'static str {
    match (flag.name, flag.kind) {
        ("log-output", _) if profile == Profile::V3_3 => "string",
        ("log-output" | "log-outputs" | "cipher-suites" | "discovery-endpoints", _) => "[]string",
        (name, _) if name.contains("-allowed-") => "[]string",
        (name, _) if name.contains("snapshot-c") => "uint64",
        ("quota-backend-bytes", _) => "int64",
        (_, Kind::Bool) => "bool",
        (_, Kind::Unsigned) => "uint",
        (_, Kind::Signed) => "int",
        (_, Kind::Streams) => "uint32",
        (_, Kind::Duration) => "time.Duration",
        _ => "string",
    }
}

/// The name of the Go struct field in error messages. From 3.6 it includes the embedded struct.
fn go_field_name(profile: Profile, key: &str) -> String {
    let is_text = key.ends_with("-urls") && key != "listen-metrics-urls"
        || key.contains("-transport-security")
        || ["cors", "host-whitelist", "feature-gates"].contains(&key);
    let within = match profile >= Profile::V3_6 {
        true if is_text => "configJSON.",
        true => "Config.",
        false => "",
    };
    let owner = if key.contains("-security.") { "securityConfig" } else { "configYAML" };
    format!("struct field {owner}.{within}{key}")
}

fn type_error(kind: &str, place: &str, go_type: &str) -> FlagError {
    FlagError::EarlyConfig(format!(
        "error unmarshaling JSON: while decoding JSON: json: cannot unmarshal {kind} into Go {place} \
         of type {go_type}"
    ))
}

/// go-yaml counts lines from 0, adds 1 for scanner errors, and omits the number for the first line.
fn syntax_error(error: &ScanError) -> String {
    let why = error.info().rsplit(", ").next().unwrap_or_default();
    let scanned = usize::from(!error.info().starts_with("while parsing"));
    match error.marker().line().saturating_sub(1) {
        0 => format!("yaml: {why}"),
        line => format!("yaml: line {}: {why}", line + scanned),
    }
}

fn to_json(node: &Node) -> Value {
    match node {
        Node::Scalar(scalar) => resolve(&scalar.text, scalar.style),
        Node::List(items, _) => Value::Array(items.iter().map(to_json).collect()),
        Node::Map(pairs, _) => {
            let mut fields: Vec<(String, Value)> = Vec::new();
            for (key, value) in pairs {
                match to_json(value) {
                    Value::Object(mut merged) if key.text == "<<" => {
                        merged.retain(|(name, _)| fields.iter().all(|(own, _)| own != name));
                        fields.extend(merged);
                    }
                    value => fields.push((key.text.clone(), value)),
                }
            }
            Value::Object(fields)
        }
    }
}

/// Whether the text is a decimal number with an optional sign, point and exponent.
fn is_number(text: &str) -> bool {
    let unsigned = text.strip_prefix(['-', '+']).unwrap_or(text);
    let (digits, exponent) = unsigned.split_once(['e', 'E']).unwrap_or((unsigned, "0"));
    let exponent = exponent.strip_prefix(['-', '+']).unwrap_or(exponent);
    let (whole, part) = digits.split_once('.').unwrap_or((digits, ""));
    let is_all = |text: &str| text.bytes().all(|byte| byte.is_ascii_digit());
    let has_digits = !whole.is_empty() || !part.is_empty();
    has_digits && !exponent.is_empty() && [whole, part, exponent].into_iter().all(is_all)
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn error_message(text: &str) -> String {
        match read(Profile::V3_4.release(), text.as_bytes()) {
            Ok(values) => format!("{values:?}"),
            Err(FlagError::EarlyConfig(why) | FlagError::Plain(why)) => why,
            Err(other) => format!("{other:?}"),
        }
    }

    /// The expected results are those of etcd 3.4.23 for the same files.
    #[test]
    fn files_are_read_as_etcd_reads_them() {
        let json = "error unmarshaling JSON: while decoding JSON: json: cannot unmarshal";
        let yaml = "error converting YAML to JSON: yaml:";
        for (text, expected) in [
            ("name: a # the first\nname: b\nnosuch: 1\n", r#"{"name": "b"}"#.to_string()),
            ("snapshot-count: 10\npre-vote: true", r#"{"pre-vote": "true", "snapshot-count": "10"}"#.into()),
            (
                "client-transport-security:\n  cert-file: a.crt\n  client-cert-auth: true\npeer-transport-security:\n  key-file: \"p.key\"\n",
                r#"{"cert-file": "a.crt", "client-cert-auth": "true", "peer-key-file": "p.key"}"#.into(),
            ),
            ("cert-file: a.crt\nclient-transport-security:\n  name: a\n", "{}".into()),
            ("Name: &a x\ndata-dir: *a\nmax-wals: 0x10\n", r#"{"data-dir": "x", "max-wals": "16", "name": "x"}"#.into()),
            ("log-outputs: [stderr, a.log]\n", r#"{"log-outputs": "stderr,a.log"}"#.into()),
            ("log-outputs: a\n", format!("{json} string into Go struct field configYAML.log-outputs of type []string")),
            ("cipher-suites: [1]\n", format!("{json} number into Go struct field configYAML.cipher-suites of type string")),
            ("snapshot-count: -1\n", format!("{json} number -1 into Go struct field configYAML.snapshot-count of type uint64")),
            (
                "quota-backend-bytes: 1.5\n",
                format!("{json} number 1.5 into Go struct field configYAML.quota-backend-bytes of type int64"),
            ),
            ("- a\n", "{}".into()),
            ("", "{}".into()),
            ("name: 12\n", format!("{json} number into Go struct field configYAML.name of type string")),
            (
                "heartbeat-interval: \"100\"\n",
                format!("{json} string into Go struct field configYAML.heartbeat-interval of type uint"),
            ),
            ("a\n", format!("{json} string into Go value of type embed.configYAML")),
            ("name: [\n", format!("{yaml} line 1: did not find expected node content")),
            ("name: a\n b: c\n", format!("{yaml} line 2: mapping values are not allowed in this context")),
            (
                "listen-client-urls: http://a:1x\n",
                "unexpected error setting up listen-client-urls: parse \"http://a:1x\": invalid port \":1x\" after host\n".into(),
            ),
        ] {
            assert_eq!(error_message(text), expected, "{text}");
        }
    }

    #[test]
    fn the_table_of_flags_names_the_key_that_sets_each() {
        let flags = flag_table::parse(flag_table::TEXT, flag_table::Program::Etcd);
        // The lab has no discovery, and so does not read its nested settings.
        for flag in flags.iter().filter(|it| !it.name.starts_with("discovery-")) {
            let minor = flag.releases().pop().expect("a release");
            let release = Release::latest(Profile::parse(&minor).expect("a release"));
            let own = table::find_flag(release, flag.name).expect("a flag");
            let value = match (flag.name, go_type(release.profile, own)) {
                ("initial-cluster-state", _) => "new",
                ("feature-gates", _) => "AllAlpha=true",
                (_, "bool") => "true",
                (_, "string") => "http://a:1",
                (_, "[]string") => "[a]",
                _ => "1",
            };
            let key = flag.config_key().unwrap_or(flag.name).replace('.', ":\n  ");
            let values = read(release, format!("{key}: {value}").as_bytes()).expect(flag.name);
            assert_eq!(values.contains_key(flag.name), flag.config_key().is_some(), "{key}");
        }
    }

    #[test]
    fn a_damaged_file_gives_flags_or_an_error() {
        let valid = b"name: 'one'\ndata-dir:\nsnapshot-count: 10000\nquota-backend-bytes: 0\n\
            listen-client-urls: http://localhost:2379\ninitial-cluster-state: 'new'\n\
            corrupt-check-time: 5000000000\nfeature-gates: CompactHashCheck=true\n\
            client-transport-security: &tls\n  cert-file: a.crt\n  client-cert-auth: false\n\
            peer-transport-security:\n  <<: *tls\n  allowed-cn: [a, b]\n\
            log-outputs: [stderr]\nlog-level: debug\nauto-compaction-retention: \"1\"\n\
            cipher-suites: [\n  TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256\n  ]\ntls-min-version: 'TLS1.2'\n";
        let parse = |profile, file: &[u8]| {
            let words = ["--config-file=etcd.yml".to_string()];
            super::super::EtcdFlags::parse(profile, &words, &[], &|_| Ok(file.to_vec()))
        };
        let flags = parse(Profile::V3_7, valid).expect("a valid file");
        assert_eq!((&*flags.peer_tls.cert_file, &*flags.peer_tls.allowed_cn), ("a.crt", "a,b"));
        for (file, profile) in
            test_support::mutations(valid, 1_000).zip(Profile::ALL.iter().cycle())
        {
            let _ = parse(*profile, &file);
        }
    }

    proptest! {
        #[test]
        fn no_file_makes_it_panic(text in "([a-z:'\"\\[\\]{}#&*|>-]|\\n| ){0,60}") {
            let _ = read(Profile::V3_7.release(), text.as_bytes());
        }
    }
}
