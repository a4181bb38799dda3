//! Encodes objects normalised by `kinds::typed` as protobuf.

use golang::base64::decode_padded;
use serde_json::{Map, Value};

use super::wire::{put_block, put_number};
use super::{PREFIX, json};
use crate::ResourceExt;
use crate::kinds::{Kind, Shape, Type, time};

/// `runtime.Unknown` around the object.
pub(super) fn object(kind: &Kind, typed: &Value) -> Vec<u8> {
    let mut type_meta = Vec::new();
    put_block(&mut type_meta, 1, kind.stored_as.as_bytes());
    put_block(&mut type_meta, 2, kind.name.as_bytes());
    let mut out = PREFIX.to_vec();
    put_block(&mut out, 1, &type_meta);
    put_block(&mut out, 2, &message(kind.get(), typed.as_object()));
    // Encoding and type of the content, which are empty.
    put_block(&mut out, 3, b"");
    put_block(&mut out, 4, b"");
    out
}

fn message(of: &Type, fields: Option<&Map<String, Value>>) -> Vec<u8> {
    let mut out = Vec::new();
    for field in of.by_number() {
        match (field.name, &field.shape) {
            ("", Shape::Struct(inline)) => {
                put_block(&mut out, field.number, &message(inline.get(), fields));
            }
            (name, shape) => {
                let value = fields.and_then(|fields| fields.get(name)).unwrap_or(&Value::Null);
                put(&mut out, field.number, shape, value);
            }
        }
    }
    out
}

fn put(out: &mut Vec<u8>, number: u32, shape: &Shape, value: &Value) {
    let text = value.text();
    match shape {
        Shape::Text(_) => put_block(out, number, text.as_bytes()),
        Shape::Bool => put_number(out, number, value.as_bool().unwrap_or_default().into()),
        Shape::Int32(_) | Shape::Int64(_) => {
            put_number(out, number, value.int());
        }
        Shape::Pointer(_) | Shape::Bytes if value.is_null() => {}
        Shape::Pointer(of) => put(out, number, of, value),
        Shape::Bytes => put_block(out, number, &decode_padded(text).unwrap_or_default()),
        Shape::List(of) => {
            for item in value.items() {
                put(out, number, of, item);
            }
        }
        Shape::Map(of) => {
            for (name, value) in value.as_object().into_iter().flatten() {
                let mut entry = Vec::new();
                put_block(&mut entry, 1, name.as_bytes());
                put(&mut entry, 2, of, value);
                put_block(out, number, &entry);
            }
        }
        shape => put_block(out, number, &block(shape, value)),
    }
}

/// The types that are messages.
fn block(shape: &Shape, value: &Value) -> Vec<u8> {
    let mut out = Vec::new();
    let text = value.text();
    let mut moment = |moment: Result<time::Moment, String>| {
        if let Ok((seconds, nanos)) = moment {
            put_number(&mut out, 1, seconds);
            put_number(&mut out, 2, nanos.into());
        }
    };
    match shape {
        // The JSON form has no fractional seconds, so none are stored.
        Shape::Time => moment(time::parse(text).map(|(seconds, _)| (seconds, 0))),
        Shape::MicroTime => moment(time::parse_micro(text)),
        Shape::Duration => {
            put_number(&mut out, 1, golang::duration::parse_ns(text).unwrap_or_default());
        }
        Shape::Quantity => put_block(&mut out, 1, text.as_bytes()),
        Shape::IntOrString => {
            put_number(&mut out, 1, value.is_string().into());
            put_number(&mut out, 2, value.int());
            put_block(&mut out, 3, text.as_bytes());
        }
        Shape::Fields | Shape::Raw if value.is_null() => {}
        Shape::Fields => put_block(&mut out, 1, json::managed_fields(value).as_bytes()),
        Shape::Raw => put_block(&mut out, 1, json::text(value).as_bytes()),
        Shape::Wrapped(of) => put(&mut out, 1, &Shape::List(of.clone()), value),
        Shape::Struct(of) => return message(of.get(), value.as_object()),
        // Only CRDs have the other shapes, and they are stored as JSON.
        _ => {}
    }
    out
}
