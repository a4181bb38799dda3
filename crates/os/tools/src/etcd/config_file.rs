//! `--config-file`: YAML keyed by flag names, plus two blocks of TLS settings (`embed.configYAML`).
//!
//! Unknown keys are ignored, as in etcd. Left out: anchors and the `discovery-config` block.

use std::collections::BTreeMap;

use proto::Profile;
use saphyr_parser::{Event, Parser, ScalarStyle};

use super::given::FlagError;
use super::table;
use super::values::{Kind, urls};

type Values = BTreeMap<String, String>;

/// A YAML value, typed as after conversion to JSON.
#[derive(Clone, Debug, PartialEq)]
enum Node {
    Null,
    Bool(bool),
    Number(String),
    Text(String),
    List,
    Map(Vec<(String, Node)>),
}

impl Node {
    fn kind(&self) -> &'static str {
        match self {
            Node::Null => "null",
            Node::Bool(_) => "bool",
            Node::Number(_) => "number",
            Node::Text(_) => "string",
            Node::List => "array",
            Node::Map(_) => "object",
        }
    }

    fn of(text: &str, style: ScalarStyle) -> Node {
        if style != ScalarStyle::Plain {
            return Node::Text(text.to_string());
        }
        match text {
            "" | "~" | "null" | "Null" | "NULL" => Node::Null,
            "true" | "True" | "TRUE" | "yes" | "on" => Node::Bool(true),
            "false" | "False" | "FALSE" | "no" | "off" => Node::Bool(false),
            _ if is_number(text) => Node::Number(text.to_string()),
            _ => Node::Text(text.to_string()),
        }
    }
}

/// Parses a configuration file into flag values.
pub(super) fn read(profile: Profile, bytes: &[u8]) -> Result<Values, FlagError> {
    let text = String::from_utf8_lossy(bytes);
    let node = parse(&text)
        .map_err(|why| FlagError::Early(format!("error converting YAML to JSON: yaml: {why}")))?;
    let pairs = match node {
        Node::Map(pairs) => pairs,
        Node::Null | Node::List => Vec::new(),
        other => return Err(mistyped(&other, "value", "embed.configYAML")),
    };
    let mut values = Values::new();
    for (key, node) in pairs {
        match key.as_str() {
            "client-transport-security" => add_security(profile, &mut values, "", &node)?,
            "peer-transport-security" => add_security(profile, &mut values, "peer-", &node)?,
            _ => add(profile, &mut values, &key, &key, &node)?,
        }
    }
    for name in ["listen-peer-urls", "listen-client-urls", "initial-advertise-peer-urls"] {
        check_urls(&values, name)?;
    }
    check_urls(&values, "advertise-client-urls")?;
    if let Some(state) = values.get("initial-cluster-state")
        && !["", "new", "existing"].contains(&state.as_str())
    {
        return Err(FlagError::Early(format!("unexpected clusterState {state:?}")));
    }
    Ok(values)
}

fn check_urls(values: &Values, name: &str) -> Result<(), FlagError> {
    let Some(text) = values.get(name).filter(|text| !text.is_empty()) else { return Ok(()) };
    // etcd's message names the wrong flag for `advertise-client-urls`.
    let told = if name == "advertise-client-urls" { "advertise-peer-urls" } else { name };
    let said = |why| FlagError::Plain(format!("unexpected error setting up {told}: {why}\n"));
    urls(text).map(drop).map_err(said)
}

/// Reads a block of TLS settings. Most of its keys are named after the flags.
fn add_security(
    profile: Profile,
    values: &mut Values,
    prefix: &str,
    node: &Node,
) -> Result<(), FlagError> {
    let key =
        if prefix.is_empty() { "client-transport-security" } else { "peer-transport-security" };
    let pairs = match node {
        Node::Map(pairs) => pairs,
        Node::Null => return Ok(()),
        other => return Err(mistyped(other, &field(profile, key), "embed.securityConfig")),
    };
    for (name, node) in pairs {
        let flag = match (prefix, name.as_str()) {
            ("", "allowed-hostname") => "client-cert-allowed-hostname".to_string(),
            ("peer-", "allowed-cn") => "peer-cert-allowed-cn".to_string(),
            ("peer-", "allowed-hostname") => "peer-cert-allowed-hostname".to_string(),
            _ => format!("{prefix}{name}"),
        };
        add(profile, values, &format!("{key}.{name}"), &flag, node)?;
    }
    Ok(())
}

fn add(
    profile: Profile,
    values: &mut Values,
    key: &str,
    flag: &str,
    node: &Node,
) -> Result<(), FlagError> {
    let Some(found) = table::find(profile, flag) else { return Ok(()) };
    let value = match (found.kind, node) {
        (_, Node::Null) => return Ok(()),
        (Kind::Bool, Node::Bool(on)) => on.to_string(),
        (Kind::Unsigned | Kind::Signed | Kind::Streams, Node::Number(number)) => number.clone(),
        (Kind::Duration, Node::Number(ns)) => format!("{ns}ns"),
        (Kind::Bool | Kind::Unsigned | Kind::Signed | Kind::Streams | Kind::Duration, other) => {
            return Err(mistyped(other, &field(profile, key), go_type(found.kind)));
        }
        (_, Node::Text(text)) => text.clone(),
        (_, other) => return Err(mistyped(other, &field(profile, key), "string")),
    };
    values.insert(flag.to_string(), value);
    Ok(())
}

fn go_type(kind: Kind) -> &'static str {
    match kind {
        Kind::Bool => "bool",
        Kind::Unsigned => "uint",
        Kind::Signed => "int",
        Kind::Streams => "uint32",
        Kind::Duration => "time.Duration",
        _ => "string",
    }
}

/// The name of the Go struct field in error messages. From 3.6 it includes the embedded struct.
fn field(profile: Profile, key: &str) -> String {
    let is_text = key.ends_with("-urls")
        || key.contains("-transport-security")
        || ["cors", "host-whitelist", "feature-gates"].contains(&key);
    let within = match profile >= Profile::V3_6 {
        true if is_text => "configJSON.",
        true => "Config.",
        false => "",
    };
    format!("struct field configYAML.{within}{key}")
}

fn mistyped(node: &Node, place: &str, go_type: &str) -> FlagError {
    let kind = node.kind();
    FlagError::Early(format!(
        "error unmarshaling JSON: while decoding JSON: json: cannot unmarshal {kind} into Go {place} \
         of type {go_type}"
    ))
}

/// The first document. The error is go-yaml's.
fn parse(text: &str) -> Result<Node, String> {
    let mut events = Parser::new_from_str(text);
    let mut next = || -> Result<Option<Event<'_>>, String> {
        match events.next() {
            None => Ok(None),
            Some(Ok((event, _))) => Ok(Some(event)),
            Some(Err(error)) => {
                let why = error.info().rsplit(", ").next().unwrap_or_default();
                // go-yaml counts lines from 0, adds 1 for scanner errors, and omits the number for
                // the first line.
                let line = error.marker().line().saturating_sub(1);
                let scanned = usize::from(!error.info().starts_with("while parsing"));
                Err(match line {
                    0 => why.to_string(),
                    line => format!("line {}: {why}", line + scanned),
                })
            }
        }
    };
    // Maps and lists that are open, each with the key that waits for a value.
    let mut open: Vec<(Node, Option<String>)> = Vec::new();
    loop {
        let Some(event) = next()? else { return Ok(Node::Null) };
        let done = match event {
            Event::Scalar(text, style, ..) => match open.last_mut() {
                Some((Node::Map(_), key @ None)) => {
                    *key = Some(text.to_string());
                    continue;
                }
                _ => Node::of(&text, style),
            },
            Event::MappingStart(..) => {
                open.push((Node::Map(Vec::new()), None));
                continue;
            }
            Event::SequenceStart(..) => {
                open.push((Node::List, None));
                continue;
            }
            Event::MappingEnd | Event::SequenceEnd => match open.pop() {
                Some((node, _)) => node,
                None => return Ok(Node::Null),
            },
            Event::Alias(_) => Node::Null,
            Event::DocumentEnd | Event::StreamEnd => return Ok(Node::Null),
            _ => continue,
        };
        match open.last_mut() {
            None => return Ok(done),
            Some((Node::Map(pairs), key)) => pairs.push((key.take().unwrap_or_default(), done)),
            Some(_) => {}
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

    fn told(text: &str) -> String {
        match read(Profile::V3_4, text.as_bytes()) {
            Ok(values) => format!("{values:?}"),
            Err(FlagError::Early(why) | FlagError::Plain(why)) => why,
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
            assert_eq!(told(text), expected, "{text}");
        }
    }

    proptest! {
        #[test]
        fn no_file_makes_it_panic(text in "([a-z:'\"\\[\\]{}#&*|>-]|\\n| ){0,60}") {
            let _ = read(Profile::V3_7, text.as_bytes());
        }
    }
}
