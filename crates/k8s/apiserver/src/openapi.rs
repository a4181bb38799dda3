//! Serves OpenAPI v3, one document per group version (`kube-openapi`).
//!
//! Built-in types come from the type table, with descriptions only where a real server's were
//! recorded. Left out: operation parameters and responses, and `/openapi/v2`.

use apimachinery::Value;
use apimachinery::kinds::{self, Shape, Type};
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
fn path(resource: &Resource) -> String {
    match resource.named.group.is_empty() {
        true => format!("api/{}", resource.version),
        false => format!("apis/{}", resource.api_version()),
    }
}

/// Which documents there are.
pub(crate) fn index(server: &Server) -> Value {
    let entry = |resource: &std::rc::Rc<Resource>| {
        let path = path(resource);
        let url = json!({ "serverRelativeURL": format!("/openapi/v3/{path}") });
        (path, url)
    };
    let paths: Map<String, Value> = server.registry.all().iter().map(entry).collect();
    json!({ "paths": paths })
}

/// The document at a path such as `apis/apps/v1`.
pub(crate) fn document(server: &Server, wanted: &str) -> Option<Value> {
    let all: Vec<_> = server.registry.all().into_iter().filter(|it| path(it) == wanted).collect();
    let (mut paths, mut schemas) = (Map::new(), Map::new());
    for resource in &all {
        let named = &resource.named;
        let kind = json!({ "group": named.group, "kind": named.kind, "version": resource.version });
        let inside = if resource.is_namespaced { "namespaces/{namespace}/" } else { "" };
        let get = json!({ "get": { "x-kubernetes-group-version-kind": kind } });
        paths.insert(format!("/{wanted}/{inside}{}/{{name}}", named.plural), get);
        let mut schema = match resource.kind() {
            Some(kind) => {
                let mut schema = of_type(kind.get(), &mut schemas);
                if let Some((_, text)) = DESCRIPTIONS.iter().find(|(kind, _)| *kind == named.kind) {
                    schema["description"] = (*text).into();
                }
                schema
            }
            None => {
                refer(&Shape::Struct(metadata()?), &mut schemas);
                resource.schema.clone()
            }
        };
        schema["properties"]["apiVersion"] =
            json!({ "type": "string", "description": API_VERSION });
        schema["properties"]["kind"] = json!({ "type": "string", "description": KIND });
        let reference = json!([{ "$ref": reference("ObjectMeta") }]);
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
fn metadata() -> Option<kinds::Ref> {
    match kinds::kind("v1", "ConfigMap")?.get().field("metadata")?.shape {
        Shape::Struct(of) => Some(of),
        _ => None,
    }
}

fn reference(name: &str) -> String {
    format!("#/components/schemas/{TYPES}{name}")
}

fn of_type(of: &Type, schemas: &mut Map<String, Value>) -> Value {
    let (mut properties, mut required) = (Map::new(), Vec::new());
    for field in &of.fields {
        match (&field.shape, field.name) {
            (Shape::Struct(inline), "") => {
                let inline = of_type(inline.get(), schemas);
                properties.extend(inline["properties"].as_object().cloned().unwrap_or_default());
            }
            (shape, name) => {
                properties.insert(name.into(), refer(shape, schemas));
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
fn refer(shape: &Shape, schemas: &mut Map<String, Value>) -> Value {
    let plain = |name: &str, of: Value, schemas: &mut Map<String, Value>| {
        schemas.entry(format!("{TYPES}{name}")).or_insert(of);
        json!({ "allOf": [{ "$ref": reference(name) }] })
    };
    match shape {
        Shape::Text(_) | Shape::Duration => json!({ "type": "string" }),
        Shape::Bytes => json!({ "type": "string", "format": "byte" }),
        Shape::Bool => json!({ "type": "boolean" }),
        Shape::Int32(_) | Shape::Int64(_) => json!({ "type": "integer" }),
        Shape::Double => json!({ "type": "number" }),
        Shape::Time => plain("Time", json!({ "type": "string", "format": "date-time" }), schemas),
        Shape::MicroTime => {
            plain("MicroTime", json!({ "type": "string", "format": "date-time" }), schemas)
        }
        Shape::Quantity => plain("Quantity", json!({ "type": "string" }), schemas),
        Shape::IntOrString => plain("IntOrString", json!({ "type": "string" }), schemas),
        Shape::Fields => plain("FieldsV1", json!({ "type": "object" }), schemas),
        Shape::Raw => plain("RawExtension", json!({ "type": "object" }), schemas),
        Shape::Json => plain("JSON", json!({}), schemas),
        Shape::Struct(of) | Shape::Either(of) => {
            let of = of.get();
            let name = format!("{TYPES}{}", of.name);
            if !schemas.contains_key(&name) {
                // Insert a placeholder first, since types may be recursive.
                schemas.insert(name.clone(), Value::Null);
                let schema = of_type(of, schemas);
                schemas.insert(name, schema);
            }
            json!({ "allOf": [{ "$ref": reference(of.name) }] })
        }
        Shape::Pointer(of) => refer(of, schemas),
        Shape::List(of) | Shape::Wrapped(of) => {
            json!({ "type": "array", "items": refer(of, schemas) })
        }
        Shape::Map(of) => {
            json!({ "type": "object", "additionalProperties": refer(of, schemas) })
        }
    }
}
