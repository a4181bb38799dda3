//! Serves OpenAPI v3, one document per group version (`kube-openapi`).
//!
//! Built-in types come from the type table, with descriptions only where a real server's were
//! recorded. Left out: operation parameters and responses, and `/openapi/v2`.

use apimachinery::Value;
use apimachinery::kinds::{self, FieldType, Type};
use serde_json::{Map, json};

use crate::registry::Resource;
use crate::serve::Server;

/// The prefix of type names in references.
const TYPES: &str = "io.k8s.types.";
const API_VERSION: &str = "APIVersion defines the versioned schema of this representation of an object. Servers should \
    convert recognized schemas to the latest internal value, and may reject unrecognized values. More info: \
    https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources";
const KIND: &str = "Kind is a string value representing the REST resource this object represents. Servers may infer this \
    from the endpoint the client submits requests to. Cannot be updated. In CamelCase. More info: \
    https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds";
const METADATA: &str = "Standard object's metadata. More info: \
    https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#metadata";

/// Descriptions of built-in kinds.
const DESCRIPTIONS: [(&str, &str); 1] = [("Lease", "Lease defines a lease concept.")];

/// The version of a group as its path names it: `apis/apps/v1`.
fn document_path(resource: &Resource) -> String {
    if resource.name.group.is_empty() {
        format!("api/{}", resource.version)
    } else {
        format!("apis/{}", resource.api_version())
    }
}

/// Which documents there are.
pub(crate) fn index(server: &Server) -> Value {
    let entry = |resource: &std::rc::Rc<Resource>| {
        let path = document_path(resource);
        let url = json!({ "serverRelativeURL": format!("/openapi/v3/{path}") });
        (path, url)
    };
    let paths: Map<String, Value> = server.registry.all().iter().map(entry).collect();
    json!({ "paths": paths })
}

/// The document at a path such as `apis/apps/v1`.
pub(crate) fn document(server: &Server, wanted: &str) -> Option<Value> {
    let all: Vec<_> =
        server.registry.all().into_iter().filter(|it| document_path(it) == wanted).collect();
    let mut paths = Map::new();
    let mut schemas = Map::new();
    for resource in &all {
        let named = &resource.name;
        let kind = json!({ "group": named.group, "kind": named.kind, "version": resource.version });
        let inside = if resource.is_namespaced { "namespaces/{namespace}/" } else { "" };
        let get = json!({ "get": { "x-kubernetes-group-version-kind": kind } });
        paths.insert(format!("/{wanted}/{inside}{}/{{name}}", named.plural), get);
        let mut schema = match resource.kind() {
            Some(kind) => {
                let mut schema = struct_schema(kind.struct_type(), &mut schemas);
                if let Some((_, text)) = DESCRIPTIONS.iter().find(|(kind, _)| *kind == named.kind) {
                    schema["description"] = (*text).into();
                }
                schema
            }
            None => {
                field_schema(&FieldType::Struct(metadata_type()?), &mut schemas);
                resource.schema.clone()
            }
        };
        schema["properties"]["apiVersion"] =
            json!({ "type": "string", "description": API_VERSION });
        schema["properties"]["kind"] = json!({ "type": "string", "description": KIND });
        let reference = json!([{ "$ref": schema_ref("ObjectMeta") }]);
        schema["properties"]["metadata"] = json!({ "allOf": reference, "description": METADATA });
        schema["x-kubernetes-group-version-kind"] = json!([kind]);
        schemas
            .insert(format!("{}.{}", resource.api_version().replace('/', "."), named.kind), schema);
    }
    let document =
        json!({ "openapi": "3.0.0", "paths": paths, "components": { "schemas": schemas } });
    (!all.is_empty()).then_some(document)
}

/// The type that all metadata has.
fn metadata_type() -> Option<kinds::TypeRef> {
    match kinds::find_kind("v1", "ConfigMap")?.struct_type().field("metadata")?.shape {
        FieldType::Struct(of) => Some(of),
        _ => None,
    }
}

fn schema_ref(name: &str) -> String {
    format!("#/components/schemas/{TYPES}{name}")
}

fn struct_schema(of: &Type, schemas: &mut Map<String, Value>) -> Value {
    let mut properties = Map::new();
    let mut required = Vec::new();
    for field in &of.fields {
        match (&field.shape, field.name) {
            (FieldType::Struct(inline), "") => {
                let inline = struct_schema(inline.resolve(), schemas);
                properties.extend(inline["properties"].as_object().cloned().unwrap_or_default());
            }
            (shape, name) => {
                properties.insert(name.into(), field_schema(shape, schemas));
                if !field.omit_empty && !field.omit_zero {
                    required.push(name);
                }
            }
        }
    }
    let mut schema = json!({ "type": "object", "properties": properties });
    if !required.is_empty() {
        schema["required"] = json!(required);
    }
    schema
}

/// The schema of a field; structs are named, and described once.
fn field_schema(shape: &FieldType, schemas: &mut Map<String, Value>) -> Value {
    let plain = |name: &str, of: Value, schemas: &mut Map<String, Value>| {
        schemas.entry(format!("{TYPES}{name}")).or_insert(of);
        json!({ "allOf": [{ "$ref": schema_ref(name) }] })
    };
    match shape {
        FieldType::Text(_) | FieldType::Duration => json!({ "type": "string" }),
        FieldType::Bytes => json!({ "type": "string", "format": "byte" }),
        FieldType::Bool => json!({ "type": "boolean" }),
        FieldType::Int32(_) | FieldType::Int64(_) => json!({ "type": "integer" }),
        FieldType::Double => json!({ "type": "number" }),
        FieldType::Time => {
            plain("Time", json!({ "type": "string", "format": "date-time" }), schemas)
        }
        FieldType::MicroTime => {
            plain("MicroTime", json!({ "type": "string", "format": "date-time" }), schemas)
        }
        FieldType::Quantity => plain("Quantity", json!({ "type": "string" }), schemas),
        FieldType::IntOrString => plain("IntOrString", json!({ "type": "string" }), schemas),
        FieldType::Fields => plain("FieldsV1", json!({ "type": "object" }), schemas),
        FieldType::Raw => plain("RawExtension", json!({ "type": "object" }), schemas),
        FieldType::Json => plain("JSON", json!({}), schemas),
        FieldType::Struct(of) | FieldType::Either(of) => {
            let of = of.resolve();
            let name = format!("{TYPES}{}", of.name);
            if !schemas.contains_key(&name) {
                // Insert a placeholder first, since types may be recursive.
                schemas.insert(name.clone(), Value::Null);
                let schema = struct_schema(of, schemas);
                schemas.insert(name, schema);
            }
            json!({ "allOf": [{ "$ref": schema_ref(of.name) }] })
        }
        FieldType::Pointer(of) => field_schema(of, schemas),
        FieldType::List(of) | FieldType::Wrapped(of) => {
            json!({ "type": "array", "items": field_schema(of, schemas) })
        }
        FieldType::Map(of) => {
            json!({ "type": "object", "additionalProperties": field_schema(of, schemas) })
        }
    }
}
