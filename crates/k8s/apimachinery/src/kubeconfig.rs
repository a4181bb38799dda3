//! Decodes a kubeconfig file for kubectl and the components, with the errors of Go's decoder
//! (`client-go/tools/clientcmd/api/v1`).

use serde_json::Value;

use crate::field_path::get_or_insert;
use crate::{ResourceExt, yaml};

/// Each list's key, its item's key, and the item's Go type.
const LISTS: [(&str, &str, &str); 3] = [
    ("clusters", "cluster", "Cluster"),
    ("contexts", "context", "Context"),
    ("users", "user", "AuthInfo"),
];

/// The name of a value's type in the errors of Go's `encoding/json`.
pub fn json_type(value: &Value) -> &'static str {
    match value {
        Value::Null => "null",
        Value::Bool(_) => "bool",
        Value::Number(_) => "number",
        Value::String(_) => "string",
        Value::Array(_) => "array",
        Value::Object(_) => "object",
    }
}

/// Fails unless a value is null or of the `wanted` JSON type.
fn expect_type(value: &Value, wanted: &str, field: &str, go_type: &str) -> Result<(), String> {
    match json_type(value) {
        given if given == "null" || given == wanted => Ok(()),
        given => Err(format!(
            "json: cannot unmarshal {given} into Go struct field {field} of type {go_type}"
        )),
    }
}

/// Parses a file. The result, its lists and their entries are of the right type, or null.
///
/// # Errors
/// The text after `error loading config file "NAME": `.
pub fn parse(bytes: &[u8]) -> Result<Value, String> {
    const VERSION_KIND_ERROR: &str = "couldn't get version/kind; json parse error";
    let config = yaml::read_file(bytes)?;
    if !config.is_object() && !config.is_null() {
        return Err(format!(
            "{VERSION_KIND_ERROR}: json: cannot unmarshal {} into Go value of type struct {{ APIVersion string \
             \"json:\\\"apiVersion,omitempty\\\"\"; Kind string \"json:\\\"kind,omitempty\\\"\" }}",
            json_type(&config)
        ));
    }
    let named = |field: &str, fallback: &'static str| {
        let typed = expect_type(&config[field], "string", &format!(".{field}"), "string");
        typed.map_err(|why| format!("{VERSION_KIND_ERROR}: {why}"))?;
        Ok::<_, String>(config[field].as_str().filter(|own| !own.is_empty()).unwrap_or(fallback))
    };
    let version = named("apiVersion", "v1")?;
    let kind = named("kind", "Config")?;
    if (version, kind) != ("v1", "Config") {
        return Err(format!(
            "no kind \"{kind}\" is registered for version \"{version}\" in scheme \
             \"k8s.io/client-go/tools/clientcmd/api/latest/latest.go:50\""
        ));
    }
    expect_type(&config["current-context"], "string", "Config.current-context", "string")?;
    for (list, item, of) in LISTS {
        let field = format!("Config.{list}");
        expect_type(&config[list], "array", &field, &format!("[]v1.Named{of}"))?;
        for entry in config[list].items() {
            expect_type(entry, "object", &field, &format!("v1.Named{of}"))?;
            expect_type(&entry["name"], "string", &format!("{field}.name"), "string")?;
            expect_type(&entry[item], "object", &format!("{field}.{item}"), &format!("v1.{of}"))?;
        }
    }
    Ok(config)
}

/// The credentials of the first user, who is added if there is none.
pub fn first_user(config: &mut Value) -> &mut Value {
    let users = get_or_insert(config, &["users"]);
    if users.items().is_empty() {
        *users = vec![Value::Null].into();
    }
    get_or_insert(&mut users[0], &["user"])
}
