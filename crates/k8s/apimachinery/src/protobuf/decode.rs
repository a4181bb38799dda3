//! Decodes protobuf into objects. The input is untrusted: any etcd client can write arbitrary
//! bytes.

use golang::base64::encode_padded;
use serde_json::{Map, Value};

use super::wire::{BYTES, Part, VARINT, block, part, skip, varint};
use super::{is_definition, json, not_registered};
use crate::kinds::{self, Field, Shape, Type, time};

/// Decodes the `runtime.Unknown` after the prefix.
pub(super) fn object(mut body: &[u8]) -> Result<Value, String> {
    if body.is_empty() {
        return Err("empty body".to_string());
    }
    let (mut api_version, mut name, mut raw) = (String::new(), String::new(), &[][..]);
    while let Some(mut part) = part("Unknown", &mut body)? {
        match part.number {
            1 => {
                let mut bytes = part.block("TypeMeta")?;
                while let Some(mut part) = self::part("TypeMeta", &mut bytes)? {
                    match part.number {
                        1 => api_version = part.text("APIVersion")?,
                        2 => name = part.text("Kind")?,
                        _ => skip(part.wire, &mut part.rest)?,
                    }
                    bytes = part.rest;
                }
            }
            2 => raw = part.block("Raw")?,
            3 => drop(part.block("ContentEncoding")?),
            4 => drop(part.block("ContentType")?),
            _ => skip(part.wire, &mut part.rest)?,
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
    let kind = kinds::stored_kind(&api_version, &name).filter(|kind| !is_definition(kind));
    let kind = kind.ok_or_else(|| not_registered(&api_version, &name))?;
    kinds::into_typed(kind, Value::Object(message(kind.get(), raw)?))
}

/// Decodes only the fields that are present; `into_typed` adds the others.
fn message(of: &Type, mut bytes: &[u8]) -> Result<Map<String, Value>, String> {
    let mut fields = Map::new();
    while let Some(mut part) = part(of.name, &mut bytes)? {
        match of.fields.iter().find(|field| field.number == part.number) {
            Some(Field { name: "", shape: Shape::Struct(inline), .. }) => {
                fields.extend(message(inline.get(), part.block(inline.get().name)?)?);
            }
            Some(field) => {
                let slot = fields.entry(field.name).or_insert(Value::Null);
                read(&mut part, &field.shape, &|| field.go_name(), slot)?;
            }
            None => skip(part.wire, &mut part.rest)?,
        }
        bytes = part.rest;
    }
    Ok(fields)
}

fn read(
    part: &mut Part<'_>,
    shape: &Shape,
    name: &dyn Fn() -> String,
    slot: &mut Value,
) -> Result<(), String> {
    match shape {
        Shape::Pointer(of) => return read(part, of, name, slot),
        Shape::List(of) => {
            if !slot.is_array() {
                *slot = Value::Array(Vec::new());
            }
            let Value::Array(items) = slot else { return Ok(()) };
            let mut item = Value::Null;
            let is_number = matches!(**of, Shape::Bool | Shape::Int32(_) | Shape::Int64(_));
            if !is_number || part.wire != BYTES {
                read(part, of, name, &mut item)?;
                items.push(item);
                return Ok(());
            }
            // Repeated numbers may be packed.
            let mut packed = Part { number: part.number, wire: VARINT, rest: part.block("")? };
            while !packed.rest.is_empty() {
                read(&mut packed, of, name, &mut item)?;
                items.push(item.take());
            }
        }
        Shape::Map(of) => {
            let (mut key, mut value) = (String::new(), Value::Null);
            let mut entry = part.expect_block(name)?;
            while let Some(mut part) = self::part("map", &mut entry)? {
                match part.number {
                    1 => key = part.text("Key")?,
                    2 => read(&mut part, of, name, &mut value)?,
                    _ => skip(part.wire, &mut part.rest)?,
                }
                entry = part.rest;
            }
            if !slot.is_object() {
                *slot = Value::Object(Map::new());
            }
            slot[key] = value;
        }
        Shape::Bool => *slot = (part.number(name)? != 0).into(),
        Shape::Int32(_) => *slot = (part.number(name)? as i32).into(),
        Shape::Int64(_) => *slot = (part.number(name)? as i64).into(),
        Shape::Text(_) => *slot = lossy(part.expect_block(name)?),
        Shape::Bytes => *slot = encode_padded(part.expect_block(name)?).into(),
        shape => *slot = special(shape, part.expect_block(name)?)?,
    }
    Ok(())
}

/// The types that are messages.
fn special(shape: &Shape, bytes: &[u8]) -> Result<Value, String> {
    let (mut numbers, mut texts) = ([0i64; 3], [&[][..]; 4]);
    match shape {
        Shape::Struct(of) => return Ok(Value::Object(message(of.get(), bytes)?)),
        Shape::Wrapped(of) => {
            let (mut rest, mut items) = (bytes, Value::Array(Vec::new()));
            while let Some(mut part) = part("items", &mut rest)? {
                read(&mut part, &Shape::List(of.clone()), &|| "Items".into(), &mut items)?;
                rest = part.rest;
            }
            return Ok(items);
        }
        _ => {}
    }
    let (name, mut rest) = (message_name(shape), bytes);
    while let Some(mut part) = part(name, &mut rest)? {
        let at = part.number as usize;
        match part.wire {
            VARINT if at < numbers.len() => numbers[at] = varint(&mut part.rest)? as i64,
            BYTES if at < texts.len() => texts[at] = block(&mut part.rest)?,
            wire => skip(wire, &mut part.rest)?,
        }
        rest = part.rest;
    }
    Ok(match shape {
        Shape::Time | Shape::MicroTime if bytes.is_empty() => Value::Null,
        Shape::Time => time::format(seconds(numbers[1])).into(),
        Shape::MicroTime => {
            let nanos = numbers[2].clamp(0, 999_999_999) as i32;
            time::format_micro((seconds(numbers[1]), nanos)).into()
        }
        Shape::Duration => golang::duration::format_ns(numbers[1]).into(),
        Shape::Quantity => lossy(texts[1]),
        Shape::IntOrString if numbers[1] == 0 => (numbers[2] as i32).into(),
        Shape::IntOrString => lossy(texts[3]),
        _ if texts[1].is_empty() => Value::Null,
        _ => json::parse(texts[1])?,
    })
}

fn message_name(shape: &Shape) -> &'static str {
    match shape {
        Shape::Time | Shape::MicroTime => "Timestamp",
        Shape::Duration => "Duration",
        Shape::Quantity => "Quantity",
        Shape::IntOrString => "IntOrString",
        Shape::Fields => "FieldsV1",
        _ => "RawExtension",
    }
}

/// Clamps to four-digit years, the range of the JSON format.
fn seconds(seconds: i64) -> i64 {
    const LAST_S: i64 = 253_402_300_799;
    seconds.clamp(time::ZERO_S, LAST_S)
}

fn lossy(bytes: &[u8]) -> Value {
    String::from_utf8_lossy(bytes).into()
}

impl<'b> Part<'b> {
    fn misfit(&self, name: &str) -> String {
        format!("proto: wrong wireType = {} for field {name}", self.wire)
    }

    fn number(&mut self, name: &dyn Fn() -> String) -> Result<u64, String> {
        if self.wire == VARINT { varint(&mut self.rest) } else { Err(self.misfit(&name())) }
    }

    fn expect_block(&mut self, name: &dyn Fn() -> String) -> Result<&'b [u8], String> {
        if self.wire == BYTES { block(&mut self.rest) } else { Err(self.misfit(&name())) }
    }

    fn block(&mut self, name: &str) -> Result<&'b [u8], String> {
        self.expect_block(&|| name.to_string())
    }

    fn text(&mut self, name: &str) -> Result<String, String> {
        Ok(String::from_utf8_lossy(self.block(name)?).into_owned())
    }
}
