//! Encodes objects normalised by `kinds::typed` as protobuf.

use golang::base64::decode_padded;
use serde_json::{Map, Value};

use super::wire::{put_bytes_field, put_varint_field};
use super::{PREFIX, json};
use crate::ResourceExt;
use crate::kinds::{FieldType, Kind, Type, time};

/// `runtime.Unknown` around the object.
pub(super) fn encode_object(kind: &Kind, typed: &Value) -> Vec<u8> {
    let mut type_meta = Vec::new();
    put_bytes_field(&mut type_meta, 1, kind.stored_as.as_bytes());
    put_bytes_field(&mut type_meta, 2, kind.name.as_bytes());
    let mut out = PREFIX.to_vec();
    put_bytes_field(&mut out, 1, &type_meta);
    put_bytes_field(&mut out, 2, &encode_message(kind.struct_type(), typed.as_object()));
    // Encoding and type of the content, which are empty.
    put_bytes_field(&mut out, 3, b"");
    put_bytes_field(&mut out, 4, b"");
    out
}

fn encode_message(of: &Type, fields: Option<&Map<String, Value>>) -> Vec<u8> {
    let mut out = Vec::new();
    for field in of.fields_by_number() {
        match (field.name, &field.shape) {
            ("", FieldType::Struct(inline)) => {
                put_bytes_field(&mut out, field.number, &encode_message(inline.resolve(), fields));
            }
            (name, shape) => {
                let value = fields.and_then(|fields| fields.get(name)).unwrap_or(&Value::Null);
                encode_field(&mut out, field.number, shape, value);
            }
        }
    }
    out
}

fn encode_field(out: &mut Vec<u8>, number: u32, shape: &FieldType, value: &Value) {
    let text = value.text();
    match shape {
        FieldType::Text(_) => put_bytes_field(out, number, text.as_bytes()),
        FieldType::Bool => {
            put_varint_field(out, number, value.as_bool().unwrap_or_default().into())
        }
        FieldType::Int32(_) | FieldType::Int64(_) => {
            put_varint_field(out, number, value.int());
        }
        FieldType::Pointer(_) | FieldType::Bytes if value.is_null() => {}
        FieldType::Pointer(of) => encode_field(out, number, of, value),
        FieldType::Bytes => put_bytes_field(out, number, &decode_padded(text).unwrap_or_default()),
        FieldType::List(of) => {
            for item in value.items() {
                encode_field(out, number, of, item);
            }
        }
        FieldType::Map(of) => {
            for (name, value) in value.as_object().into_iter().flatten() {
                let mut entry = Vec::new();
                put_bytes_field(&mut entry, 1, name.as_bytes());
                encode_field(&mut entry, 2, of, value);
                put_bytes_field(out, number, &entry);
            }
        }
        shape => put_bytes_field(out, number, &encode_nested(shape, value)),
    }
}

/// The types that are messages.
fn encode_nested(shape: &FieldType, value: &Value) -> Vec<u8> {
    let mut out = Vec::new();
    let text = value.text();
    let mut moment = |moment: Result<time::Timestamp, String>| {
        if let Ok((seconds, nanos)) = moment {
            put_varint_field(&mut out, 1, seconds);
            put_varint_field(&mut out, 2, nanos.into());
        }
    };
    match shape {
        // The JSON form has no fractional seconds, so none are stored.
        FieldType::Time => moment(time::parse(text).map(|(seconds, _)| (seconds, 0))),
        FieldType::MicroTime => moment(time::parse_micro(text)),
        FieldType::Duration => {
            put_varint_field(&mut out, 1, golang::duration::parse_ns(text).unwrap_or_default());
        }
        FieldType::Quantity => put_bytes_field(&mut out, 1, text.as_bytes()),
        FieldType::IntOrString => {
            put_varint_field(&mut out, 1, value.is_string().into());
            put_varint_field(&mut out, 2, value.int());
            put_bytes_field(&mut out, 3, text.as_bytes());
        }
        FieldType::Fields | FieldType::Raw if value.is_null() => {}
        FieldType::Fields => {
            put_bytes_field(&mut out, 1, json::marshal_managed_fields(value).as_bytes())
        }
        FieldType::Raw => put_bytes_field(&mut out, 1, json::marshal(value).as_bytes()),
        FieldType::Wrapped(of) => encode_field(&mut out, 1, &FieldType::List(of.clone()), value),
        FieldType::Struct(of) => return encode_message(of.resolve(), value.as_object()),
        // Only CRDs have the other shapes, and they are stored as JSON.
        _ => {}
    }
    out
}
