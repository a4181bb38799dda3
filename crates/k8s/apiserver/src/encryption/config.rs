//! Parses and validates an `EncryptionConfiguration`, with upstream's errors
//! (`server/options/encryptionconfig`).
//!
//! Left out: `kms`, which needs an external plugin and is reported as unsupported.

use apimachinery::{ResourceExt, Value, yaml};
use golang::base64::decode_padded;
use golang::json::{Object, encode_array, encode_string};
use golang::quote::quote;

use super::ciphers::Cipher;
use crate::responses::FieldError;

/// The keys of one provider.
#[derive(Debug, PartialEq)]
pub(super) struct Keys {
    pub(super) cipher: Cipher,
    /// `k8s:enc:aescbc:v1:`.
    pub(super) prefix: String,
    /// The named keys. The first is used for writing.
    pub(super) all: Vec<(String, Vec<u8>)>,
}

#[derive(Debug, PartialEq)]
pub(super) enum Provider {
    /// No encryption.
    Identity,
    Keys(Keys),
}

/// The providers for some resources. The first is used for writing, all for reading.
#[derive(Debug, PartialEq)]
pub(super) struct Rule {
    /// Group and resource, either of which may be `*`.
    pub(super) resources: Vec<(String, String)>,
    pub(super) providers: Vec<Provider>,
}

/// A provider's YAML field, its name in Go's struct, and its cipher with the valid key lengths.
type ProviderSpec = (&'static str, &'static str, Option<(Cipher, &'static [usize])>);

const PROVIDERS: [ProviderSpec; 5] = [
    ("aesgcm", "AESGCM", Some((Cipher::Gcm, &[16, 24, 32]))),
    ("aescbc", "AESCBC", Some((Cipher::Cbc, &[16, 24, 32]))),
    ("secretbox", "Secretbox", Some((Cipher::Secretbox, &[32]))),
    ("identity", "Identity", None),
    ("kms", "KMS", None),
];

/// Parses a file. The caller prefixes errors with `error while `.
pub(super) fn parse(name: &str, text: &str) -> Result<Vec<Rule>, String> {
    let name = quote(name.as_bytes());
    let parsing = |why: String| format!("parsing file: {why}");
    if text.is_empty() {
        let why = format!(
            "error while loading file: encryption provider configuration file {name} is empty"
        );
        return Err(parsing(why));
    }
    let undecodable = |why: String| {
        parsing(format!("error decoding encryption provider configuration file {name}: {why}"))
    };
    let config = yaml::read(text).map_err(undecodable)?;
    check_type(&config, text).map_err(undecodable)?;
    let unknown = unknown_fields(&config);
    if !unknown.is_empty() {
        let unknown: Vec<String> =
            unknown.iter().map(|path| format!("unknown field \"{path}\"")).collect();
        return Err(undecodable(format!("strict decoding error: {}", unknown.join(", "))));
    }
    let wrong: Vec<String> = validate(&config).iter().map(FieldError::text).collect();
    match &wrong[..] {
        [] => {}
        [one] => return Err(parsing(one.clone())),
        all => return Err(parsing(format!("[{}]", all.join(", ")))),
    }
    let building = |why: String| format!("building transformers: {why}");
    build_rules(&config).map_err(building)
}

fn check_type(config: &Value, whole: &str) -> Result<(), String> {
    if !config.is_object() && !config.is_null() {
        let kind = match config {
            Value::Array(_) => "array",
            Value::Bool(_) => "bool",
            Value::Number(_) => "number",
            _ => "string",
        };
        return Err(format!(
            "couldn't get version/kind; json parse error: json: cannot unmarshal {kind} into Go value of type struct \
             {{ APIVersion string \"json:\\\"apiVersion,omitempty\\\"\"; Kind string \
             \"json:\\\"kind,omitempty\\\"\" }}"
        ));
    }
    let kind = config["kind"].text();
    let version = config["apiVersion"].text();
    match (kind, version) {
        ("EncryptionConfiguration", "apiserver.config.k8s.io/v1") | ("EncryptionConfig", "v1") => {}
        ("", _) => return Err(format!("Object 'Kind' is missing in '{whole}'")),
        _ => {
            return Err(format!(
                "no kind \"{kind}\" is registered for version \"{version}\" in scheme \
                 \"pkg/server/options/encryptionconfig/config.go:142\""
            ));
        }
    }
    for entry in config["resources"].items() {
        for (field, kind) in
            [("resources", "[]string"), ("providers", "[]v1.ProviderConfiguration")]
        {
            if entry[field].is_string() {
                return Err(format!(
                    "json: cannot unmarshal string into Go struct field ResourceConfiguration.resources.{field} of type {kind}"
                ));
            }
        }
    }
    Ok(())
}

/// The paths of unknown fields.
fn unknown_fields(config: &Value) -> Vec<String> {
    let mut unknown = Vec::new();
    let mut look = |value: &Value, path: &str, known: &[&str]| {
        let fields = value.as_object().into_iter().flatten().map(|(name, _)| name);
        let fields = fields.filter(|name| !known.contains(&name.as_str()));
        unknown.extend(fields.map(|name| format!("{path}{name}")));
    };
    look(config, "", &["apiVersion", "kind", "resources"]);
    for (at, entry) in config["resources"].items().iter().enumerate() {
        let path = format!("resources[{at}].");
        look(entry, &path, &["resources", "providers"]);
        for (at, provider) in entry["providers"].items().iter().enumerate() {
            let path = format!("{path}providers[{at}].");
            look(provider, &path, &PROVIDERS.map(|(name, _, _)| name));
            for (name, _, _) in PROVIDERS.iter().filter(|(_, _, keys)| keys.is_some()) {
                let path = format!("{path}{name}.");
                look(&provider[*name], &path, &["keys"]);
                for (at, key) in provider[*name]["keys"].items().iter().enumerate() {
                    look(key, &format!("{path}keys[{at}]."), &["name", "secret"]);
                }
            }
        }
    }
    unknown
}

/// `ValidateEncryptionConfiguration`.
fn validate(config: &Value) -> Vec<FieldError> {
    let mut causes = Vec::new();
    let missing = |field: &str, noun: &str| {
        FieldError::required(field, &format!("at least one {noun} is required"))
    };
    if config["resources"].items().is_empty() {
        return vec![missing("resources", "resources")];
    }
    for (at, entry) in config["resources"].items().iter().enumerate() {
        let resources = format!("resources[{at}].resources");
        let providers = format!("resources[{at}].providers");
        let names: Vec<&str> = entry["resources"].items().iter().map(Value::text).collect();
        if names.is_empty() {
            causes.push(missing(&resources, &resources));
        }
        causes.extend(check_names(&names, &resources));
        if entry["providers"].items().is_empty() {
            causes.push(missing(&providers, &providers));
        }
        for (at, provider) in entry["providers"].items().iter().enumerate() {
            causes.extend(check_provider(provider, &format!("{providers}[{at}]")));
        }
    }
    causes
}

fn check_names(names: &[&str], field: &str) -> Vec<FieldError> {
    let mut causes = Vec::new();
    let all = encode_array(names.iter().map(|name| encode_string(name)).collect());
    let parsed: Vec<(String, String)> = names.iter().map(|name| parse_resource(name)).collect();
    let pairs = || {
        let others = |at| parsed.iter().skip(at + 1).map(move |other| (at, other));
        (0..parsed.len()).flat_map(others).map(|(at, other)| (&parsed[at], other))
    };
    if pairs().any(|(one, other)| one == other) {
        let why = "the same resource cannot be specified multiple times";
        causes.push(FieldError::invalid(field, &all, why));
    }
    let overlap = |one: &(String, String), other: &(String, String)| {
        let is_all = |it: &(String, String)| it.0 == "*" && it.1 == "*";
        let same_group = one.0 == other.0 && (one.1 == "*" || other.1 == "*");
        one != other && (is_all(one) || is_all(other) || same_group)
    };
    if pairs().any(|(one, other)| overlap(one, other)) {
        let why = "using overlapping resources such as 'secrets' and '*.' in the same resource list is not allowed as \
                   they will be masked";
        causes.push(FieldError::invalid(field, &all, why));
    }
    for (at, (name, (group, resource))) in names.iter().zip(&parsed).enumerate() {
        let why = match (*name, group.as_str()) {
            _ if name.to_lowercase() != **name => {
                "resource name should not contain capital letters"
            }
            ("*", _) => {
                "use '*.' to encrypt all the resources from core API group or *.* to encrypt all resources"
            }
            ("apiserveripinfo" | "serviceipallocations" | "servicenodeportallocations", _) => {
                "resources which do not have REST API/s cannot be encrypted"
            }
            (_, "events.k8s.io") => {
                "'*.events.k8s.io' objects are stored using the 'events' API group in etcd. Use 'events' instead in \
                 the config file"
            }
            (_, "extensions") => {
                "'extensions' group has been removed and cannot be used for encryption"
            }
            (_, "*") if resource != "*" => {
                "encrypting the same resource across groups is not supported"
            }
            _ => continue,
        };
        causes.push(FieldError::invalid(&format!("{field}[{at}]"), &encode_string(name), why));
    }
    causes
}

fn check_provider(provider: &Value, field: &str) -> Vec<FieldError> {
    let given: Vec<_> =
        PROVIDERS.iter().filter(|(name, _, _)| !provider[*name].is_null()).collect();
    let (name, cipher) = match given[..] {
        [(name, _, cipher)] => (name, cipher),
        [] => {
            let why = "provider does not contain any of the expected providers: KMS, AESGCM, AESCBC, Secretbox, Identity";
            return vec![FieldError::invalid(field, &format_provider(provider), why)];
        }
        _ => {
            let why = "more than one provider specified in a single element, should split into different list elements";
            return vec![FieldError::invalid(field, &format_provider(provider), why)];
        }
    };
    let Some((_, lengths)) = cipher else { return Vec::new() };
    let keys = &provider[*name]["keys"];
    let field = format!("{field}.{name}.keys");
    if keys.items().is_empty() {
        return vec![FieldError::required(&field, "at least one keys is required")];
    }
    let each = keys.items().iter().enumerate();
    each.flat_map(|(at, key)| check_key(key, &format!("{field}[{at}]"), lengths)).collect()
}

fn check_key(key: &Value, field: &str, lengths: &[usize]) -> Vec<FieldError> {
    let mut causes = Vec::new();
    let name = key["name"].text();
    let secret = key["secret"].text();
    if name.is_empty() {
        let field = format!("{field}.name");
        causes.push(FieldError::required(&field, "name is a mandatory field for a key"));
    }
    let field = format!("{field}.secret");
    let redacted = |why: &str| FieldError::invalid(&field, "\"REDACTED\"", why);
    match decode_padded(secret) {
        _ if secret.is_empty() => {
            causes.push(FieldError::required(&field, "secret is a mandatory field for a key"));
        }
        None => causes.push(redacted("secrets must be base64 encoded")),
        Some(bytes) if !lengths.contains(&bytes.len()) => {
            let known: Vec<String> = lengths.iter().map(ToString::to_string).collect();
            causes.push(redacted(&format!(
                "secret is not of the expected length, got {}, expected one of [{}]",
                bytes.len(),
                known.join(" ")
            )));
        }
        Some(_) => {}
    }
    causes
}

/// A provider as Go's struct prints itself.
fn format_provider(provider: &Value) -> String {
    let shown = PROVIDERS.iter().fold(Object::new(), |shown, (name, field, cipher)| {
        let given = &provider[*name];
        let value = match cipher {
            _ if given.is_null() => "null".to_string(),
            None => "{}".into(),
            Some(_) => {
                let key = |key: &Value| {
                    let named = Object::new().string("Name", key["name"].text());
                    named.string("Secret", key["secret"].text()).finish()
                };
                Object::new()
                    .raw("Keys", encode_array(given["keys"].items().iter().map(key).collect()))
                    .finish()
            }
        };
        shown.raw(field, value)
    });
    shown.finish()
}

/// `leases.coordination.k8s.io`, `secrets`, `*.apps`, `*.`.
fn parse_resource(name: &str) -> (String, String) {
    let (resource, group) = name.split_once('.').unwrap_or((name, ""));
    (group.into(), resource.into())
}

/// Builds the rules from a validated configuration.
fn build_rules(config: &Value) -> Result<Vec<Rule>, String> {
    let mut rules: Vec<Rule> = Vec::new();
    for entry in config["resources"].items() {
        let resources: Vec<_> =
            entry["resources"].items().iter().map(|name| parse_resource(name.text())).collect();
        for (own, name) in resources.iter().zip(entry["resources"].items()) {
            let earlier = rules.iter().flat_map(|rule| &rule.resources);
            let masks = |it: &&(String, String)| it.1 == "*" && (it.0 == own.0 || it.0 == "*");
            if let Some((group, _)) = earlier.clone().find(masks) {
                let name = name.text();
                return Err(format!("resource \"{name}\" is masked by earlier rule \"*.{group}\""));
            }
        }
        let providers =
            entry["providers"].items().iter().map(build_provider).collect::<Result<_, _>>()?;
        rules.push(Rule { resources, providers });
    }
    Ok(rules)
}

fn build_provider(provider: &Value) -> Result<Provider, String> {
    let given = PROVIDERS.iter().find(|(name, _, _)| !provider[*name].is_null());
    match given {
        Some((name, _, Some((cipher, _)))) => {
            let key = |key: &Value| {
                let secret = decode_padded(key["secret"].text()).unwrap_or_default();
                (key["name"].text().to_string(), secret)
            };
            let all = provider[*name]["keys"].items().iter().map(key).collect();
            Ok(Provider::Keys(Keys { cipher: *cipher, prefix: format!("k8s:enc:{name}:v1:"), all }))
        }
        Some(("kms", ..)) => Err("kms is not in this lab".into()),
        _ => Ok(Provider::Identity),
    }
}
