//! Decodes protobuf into objects. The input is untrusted: any etcd client can write arbitrary
//! bytes.

use golang::base64::encode_padded;
use serde_json::{Map, Value};

use super::wire::{BYTES, VARINT, WireField, read_bytes, read_field, read_varint, skip_field};
use super::{is_crd, json, not_registered_error};
use crate::kinds::{self, Field, FieldType, Type, time};

/// Decodes the `runtime.Unknown` after the prefix.
pub(super) fn decode_object(mut body: &[u8]) -> Result<Value, String> {
    if body.is_empty() {
        return Err("empty body".to_string());
    }
    let mut api_version = String::new();
    let mut name = String::new();
    let mut raw = &[][..];
    while let Some(mut part) = read_field("Unknown", &mut body)? {
        match part.number {
            1 => {
                let mut bytes = part.read_bytes("TypeMeta")?;
                while let Some(mut part) = self::read_field("TypeMeta", &mut bytes)? {
                    match part.number {
                        1 => api_version = part.read_string("APIVersion")?,
                        2 => name = part.read_string("Kind")?,
                        _ => skip_field(part.wire_type, &mut part.rest)?,
                    }
                    bytes = part.rest;
                }
            }
            2 => raw = part.read_bytes("Raw")?,
            3 => drop(part.read_bytes("ContentEncoding")?),
            4 => drop(part.read_bytes("ContentType")?),
            _ => skip_field(part.wire_type, &mut part.rest)?,
        }
        body = part.rest;
    }
    for (missing, given) in [("Kind", &name), ("apiVersion", &api_version)] {
        if given.is_empty() {
            let meta = format!("runtime.TypeMeta{{APIVersion:\"{api_version}\", Kind:\"{name}\"}}");
            return Err(format!("Object '{missing}' is missing in '{meta}'"));
        }
    }
    // CRDs are never stored as protobuf, and their schemas could nest without bound.
    let kind = kinds::find_stored_kind(&api_version, &name).filter(|kind| !is_crd(kind));
    let kind = kind.ok_or_else(|| not_registered_error(&api_version, &name))?;
    kinds::into_typed(kind, Value::Object(decode_message(kind.struct_type(), raw)?))
}

/// Decodes only the fields that are present; `into_typed` adds the others.
fn decode_message(of: &Type, mut bytes: &[u8]) -> Result<Map<String, Value>, String> {
    let mut fields = Map::new();
    while let Some(mut part) = read_field(of.name, &mut bytes)? {
        match of.fields.iter().find(|field| field.number == part.number) {
            Some(Field { name: "", shape: FieldType::Struct(inline), .. }) => {
                fields.extend(decode_message(
                    inline.resolve(),
                    part.read_bytes(inline.resolve().name)?,
                )?);
            }
            Some(field) => {
                let slot = fields.entry(field.name).or_insert(Value::Null);
                decode_field(&mut part, &field.shape, &|| field.go_name(), slot)?;
            }
            None => skip_field(part.wire_type, &mut part.rest)?,
        }
        bytes = part.rest;
    }
    Ok(fields)
}

fn decode_field(
    part: &mut WireField<'_>,
    shape: &FieldType,
    name: &dyn Fn() -> String,
    slot: &mut Value,
) -> Result<(), String> {
    match shape {
        FieldType::Pointer(of) => return decode_field(part, of, name, slot),
        FieldType::List(of) => {
            if !slot.is_array() {
                *slot = Value::Array(Vec::new());
            }
            let Value::Array(items) = slot else { return Ok(()) };
            let mut item = Value::Null;
            let is_number =
                matches!(**of, FieldType::Bool | FieldType::Int32(_) | FieldType::Int64(_));
            if !is_number || part.wire_type != BYTES {
                decode_field(part, of, name, &mut item)?;
                items.push(item);
                return Ok(());
            }
            // Repeated numbers may be packed.
            let mut packed =
                WireField { number: part.number, wire_type: VARINT, rest: part.read_bytes("")? };
            while !packed.rest.is_empty() {
                decode_field(&mut packed, of, name, &mut item)?;
                items.push(item.take());
            }
        }
        FieldType::Map(of) => {
            let mut key = String::new();
            let mut value = Value::Null;
            let mut entry = part.expect_bytes(name)?;
            while let Some(mut part) = self::read_field("map", &mut entry)? {
                match part.number {
                    1 => key = part.read_string("Key")?,
                    2 => decode_field(&mut part, of, name, &mut value)?,
                    _ => skip_field(part.wire_type, &mut part.rest)?,
                }
                entry = part.rest;
            }
            if !slot.is_object() {
                *slot = Value::Object(Map::new());
            }
            slot[key] = value;
        }
        FieldType::Bool => *slot = (part.read_varint(name)? != 0).into(),
        FieldType::Int32(_) => *slot = (part.read_varint(name)? as i32).into(),
        FieldType::Int64(_) => *slot = (part.read_varint(name)? as i64).into(),
        FieldType::Text(_) => *slot = lossy_string(part.expect_bytes(name)?),
        FieldType::Bytes => *slot = encode_padded(part.expect_bytes(name)?).into(),
        shape => *slot = decode_nested(shape, part.expect_bytes(name)?)?,
    }
    Ok(())
}

/// The types that are messages.
fn decode_nested(shape: &FieldType, bytes: &[u8]) -> Result<Value, String> {
    let mut numbers = [0i64; 3];
    let mut texts = [&[][..]; 4];
    match shape {
        FieldType::Struct(of) => return Ok(Value::Object(decode_message(of.resolve(), bytes)?)),
        FieldType::Wrapped(of) => {
            let mut rest = bytes;
            let mut items = Value::Array(Vec::new());
            while let Some(mut part) = read_field("items", &mut rest)? {
                decode_field(
                    &mut part,
                    &FieldType::List(of.clone()),
                    &|| "Items".into(),
                    &mut items,
                )?;
                rest = part.rest;
            }
            return Ok(items);
        }
        _ => {}
    }
    let name = message_name(shape);
    let mut rest = bytes;
    while let Some(mut part) = read_field(name, &mut rest)? {
        let at = part.number as usize;
        match part.wire_type {
            VARINT if at < numbers.len() => numbers[at] = read_varint(&mut part.rest)? as i64,
            BYTES if at < texts.len() => texts[at] = read_bytes(&mut part.rest)?,
            wire => skip_field(wire, &mut part.rest)?,
        }
        rest = part.rest;
    }
    Ok(match shape {
        FieldType::Time | FieldType::MicroTime if bytes.is_empty() => Value::Null,
        FieldType::Time => time::format(clamp_seconds(numbers[1])).into(),
        FieldType::MicroTime => {
            let nanos = numbers[2].clamp(0, 999_999_999) as i32;
            time::format_micro((clamp_seconds(numbers[1]), nanos)).into()
        }
        FieldType::Duration => golang::duration::format_ns(numbers[1]).into(),
        FieldType::Quantity => lossy_string(texts[1]),
        FieldType::IntOrString if numbers[1] == 0 => (numbers[2] as i32).into(),
        FieldType::IntOrString => lossy_string(texts[3]),
        _ if texts[1].is_empty() => Value::Null,
        _ => json::parse(texts[1])?,
    })
}

fn message_name(shape: &FieldType) -> &'static str {
    match shape {
        FieldType::Time | FieldType::MicroTime => "Timestamp",
        FieldType::Duration => "Duration",
        FieldType::Quantity => "Quantity",
        FieldType::IntOrString => "IntOrString",
        FieldType::Fields => "FieldsV1",
        _ => "RawExtension",
    }
}

/// Clamps to four-digit years, the range of the JSON format.
fn clamp_seconds(seconds: i64) -> i64 {
    const LAST_S: i64 = 253_402_300_799;
    seconds.clamp(time::ZERO_S, LAST_S)
}

fn lossy_string(bytes: &[u8]) -> Value {
    String::from_utf8_lossy(bytes).into()
}

impl<'b> WireField<'b> {
    fn wire_type_error(&self, name: &str) -> String {
        format!("proto: wrong wireType = {} for field {name}", self.wire_type)
    }

    fn read_varint(&mut self, name: &dyn Fn() -> String) -> Result<u64, String> {
        if self.wire_type == VARINT {
            read_varint(&mut self.rest)
        } else {
            Err(self.wire_type_error(&name()))
        }
    }

    fn expect_bytes(&mut self, name: &dyn Fn() -> String) -> Result<&'b [u8], String> {
        if self.wire_type == BYTES {
            read_bytes(&mut self.rest)
        } else {
            Err(self.wire_type_error(&name()))
        }
    }

    fn read_bytes(&mut self, name: &str) -> Result<&'b [u8], String> {
        self.expect_bytes(&|| name.to_string())
    }

    fn read_string(&mut self, name: &str) -> Result<String, String> {
        Ok(String::from_utf8_lossy(self.read_bytes(name)?).into_owned())
    }
}
