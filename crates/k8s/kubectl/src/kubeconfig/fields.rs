//! The fields of kubeconfig clusters, users and contexts: their types, and which are secret.

use apimachinery::Value;
use apimachinery::kubeconfig::json_type;
use serde_json::Map;

/// A field's type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FieldType {
    Text,
    Bool,
    /// In base64.
    Bytes,
    /// A list or an object.
    Other,
}

#[derive(Debug)]
pub(crate) struct Field {
    pub(crate) name: &'static str,
    pub(crate) shape: FieldType,
    /// It is written even if it is empty.
    pub(crate) is_always_written: bool,
    pub(crate) is_secret: bool,
}

const fn field(name: &'static str, shape: FieldType) -> Field {
    Field { name, shape, is_always_written: false, is_secret: false }
}

const fn secret_field(name: &'static str, shape: FieldType) -> Field {
    Field { name, shape, is_always_written: false, is_secret: true }
}

const fn always_written_field(name: &'static str) -> Field {
    Field { name, shape: FieldType::Text, is_always_written: true, is_secret: false }
}

pub(crate) const CLUSTER: &[Field] = &[
    always_written_field("server"),
    field("tls-server-name", FieldType::Text),
    field("insecure-skip-tls-verify", FieldType::Bool),
    field("certificate-authority", FieldType::Text),
    field("certificate-authority-data", FieldType::Bytes),
    field("proxy-url", FieldType::Text),
    field("disable-compression", FieldType::Bool),
    field("extensions", FieldType::Other),
];

pub(crate) const AUTH: &[Field] = &[
    field("client-certificate", FieldType::Text),
    field("client-certificate-data", FieldType::Bytes),
    field("client-key", FieldType::Text),
    secret_field("client-key-data", FieldType::Bytes),
    secret_field("token", FieldType::Text),
    field("tokenFile", FieldType::Text),
    field("as", FieldType::Text),
    field("as-uid", FieldType::Text),
    field("as-groups", FieldType::Other),
    field("as-user-extra", FieldType::Other),
    field("username", FieldType::Text),
    secret_field("password", FieldType::Text),
    field("auth-provider", FieldType::Other),
    field("exec", FieldType::Other),
    field("extensions", FieldType::Other),
];

pub(crate) const CONTEXT: &[Field] = &[
    always_written_field("cluster"),
    always_written_field("user"),
    field("namespace", FieldType::Text),
    field("extensions", FieldType::Other),
];

pub(super) fn go_list_type(list: &str) -> &'static str {
    match list {
        "clusters" => "[]v1.NamedCluster",
        "contexts" => "[]v1.NamedContext",
        _ => "[]v1.NamedAuthInfo",
    }
}

pub(super) fn go_map_type(list: &str) -> &'static str {
    match list {
        "clusters" => "map[string]*api.Cluster",
        "contexts" => "map[string]*api.Context",
        _ => "map[string]*api.AuthInfo",
    }
}

/// Type-checks the known fields. Unknown fields are dropped, as in Go.
pub(super) fn check_types(
    mut given: Map<String, Value>,
    known: &[Field],
    list: &str,
    item: &str,
) -> Result<Map<String, Value>, String> {
    let mut fields = Map::new();
    for field in known {
        let Some(value) = given.remove(field.name) else { continue };
        let fits = match field.shape {
            FieldType::Text | FieldType::Bytes => value.is_string(),
            FieldType::Bool => value.is_boolean(),
            FieldType::Other => field.name != "exec" || value.is_object(),
        };
        if !fits && !value.is_null() {
            let wanted = match field.shape {
                FieldType::Bytes => "[]uint8",
                FieldType::Bool => "bool",
                FieldType::Other => "v1.ExecConfig",
                FieldType::Text => "string",
            };
            return Err(format!(
                "json: cannot unmarshal {} into Go struct field Config.{list}.{item}.{} of type {wanted}",
                json_type(&value),
                field.name
            ));
        }
        let text = value.as_str().unwrap_or("x");
        if !(value.is_null() || text.is_empty() || value == Value::Bool(false)) {
            fields.insert(field.name.into(), value);
        }
    }
    Ok(fields)
}
