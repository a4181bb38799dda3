//! Messages as JSON in the format of etcd's gRPC gateway: `.proto` field names, bytes in base64,
//! 64-bit integers as strings, and zero values omitted.
//!
//! Converts to and from protobuf bytes using the tables in `gen/fields.rs`. Left out: well-known
//! types and maps, which etcd's services do not use.

use bytes::Buf;
use prost::encoding::{WireType, decode_key, decode_varint, encode_key, encode_varint};
use serde_json::Value;

use crate::fields::{ENUMS, MESSAGES, METHODS};
use golang::base64::{decode_padded, encode_padded};

pub(crate) struct Message {
    pub(crate) name: &'static str,
    pub(crate) fields: &'static [Field],
}

pub(crate) struct Field {
    pub(crate) name: &'static str,
    pub(crate) number: u32,
    pub(crate) is_repeated: bool,
    pub(crate) kind: Kind,
}

#[derive(Clone, Copy)]
pub(crate) enum Kind {
    Bool,
    Int64,
    Uint32,
    Uint64,
    Text,
    Bytes,
    Enum(&'static str),
    Message(&'static str),
}

/// Deepest nesting of messages: transactions within transactions.
const DEPTH_MAX: u32 = 40;

/// A value that a field cannot have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BadValue {
    /// The field, as JSON names it.
    pub field: String,
    pub kind: &'static str,
    pub value: String,
    /// The value is a string that is not valid base64.
    pub is_base64: bool,
    /// The enum type, if the value is not one of its variants.
    pub of: Option<&'static str>,
}

/// The paths of all gRPC methods.
pub fn method_paths() -> impl Iterator<Item = &'static str> {
    METHODS.iter().map(|(path, ..)| *path)
}

/// The names of a method's request and response messages.
pub fn method(path: &str) -> Option<(&'static str, &'static str)> {
    METHODS.iter().find(|(known, ..)| *known == path).map(|(_, input, output)| (*input, *output))
}

fn message_fields(message: &str) -> &'static [Field] {
    MESSAGES.iter().find(|known| known.name == message).map_or(&[], |known| known.fields)
}

fn enum_values(of: &str) -> &'static [(&'static str, i32)] {
    ENUMS.iter().find(|(known, _)| *known == of).map_or(&[], |(_, values)| values)
}

/// Encodes JSON as a protobuf message. Like the gateway, it ignores unknown fields and, unless
/// `strict`, unknown enum names. `strict` also requires standard base64 with padding.
///
/// # Errors
/// The first value that is invalid for its field.
pub fn to_bytes(message: &str, json: &Value, strict: bool) -> Result<Vec<u8>, BadValue> {
    let mut out = Vec::new();
    ProtobufWriter { strict }.write_message(message, json, &mut out, 0)?;
    Ok(out)
}

/// `sort_order` is `sortOrder`, too.
fn matches_field_name(field: &Field, name: &str) -> bool {
    field.name == name || to_camel_case(field.name) == name
}

fn to_camel_case(name: &str) -> String {
    let mut camel = String::new();
    let mut upper = false;
    for c in name.chars() {
        if c == '_' {
            upper = true;
        } else if std::mem::take(&mut upper) {
            camel.extend(c.to_uppercase());
        } else {
            camel.push(c);
        }
    }
    camel
}

#[derive(Clone, Copy)]
struct ProtobufWriter {
    strict: bool,
}

impl ProtobufWriter {
    fn write_message(
        self,
        message: &str,
        json: &Value,
        out: &mut Vec<u8>,
        depth: u32,
    ) -> Result<(), BadValue> {
        let Value::Object(pairs) = json else { return Ok(()) };
        for field in message_fields(message).iter().filter(|_| depth < DEPTH_MAX) {
            let Some((_, value)) = pairs.iter().find(|(name, _)| matches_field_name(field, name))
            else {
                continue;
            };
            match value {
                Value::Null => {}
                Value::Array(items) if field.is_repeated => {
                    for item in items {
                        self.write_value(field, item, out, depth)?;
                    }
                }
                value if field.is_repeated => {
                    return Err(BadValue {
                        field: to_camel_case(field.name),
                        kind: "list",
                        value: value.to_string(),
                        is_base64: false,
                        of: None,
                    });
                }
                value => self.write_value(field, value, out, depth)?,
            }
        }
        Ok(())
    }

    fn write_value(
        self,
        field: &Field,
        value: &Value,
        out: &mut Vec<u8>,
        depth: u32,
    ) -> Result<(), BadValue> {
        let bad = |kind: &'static str| BadValue {
            field: to_camel_case(field.name),
            kind,
            value: value.to_string(),
            is_base64: kind == "bytes" && value.is_string(),
            of: match field.kind {
                Kind::Enum(of) => Some(of),
                _ => None,
            },
        };
        let text = value.as_str();
        // protojson also takes an integer that is written as `30.0` or `3e1`.
        let whole =
            || value.to_string().strip_suffix(".0").filter(|_| !self.strict)?.parse::<i64>().ok();
        let varint = |number: u64, out: &mut Vec<u8>| {
            encode_key(field.number, WireType::Varint, out);
            encode_varint(number, out);
        };
        let piece = |bytes: &[u8], out: &mut Vec<u8>| {
            encode_key(field.number, WireType::LengthDelimited, out);
            encode_varint(bytes.len() as u64, out);
            out.extend_from_slice(bytes);
        };
        match field.kind {
            Kind::Bool => varint(u64::from(value.as_bool().ok_or_else(|| bad("bool"))?), out),
            Kind::Int64 => {
                let number = value.as_i64().or_else(|| text?.parse().ok()).or_else(whole);
                varint(number.ok_or_else(|| bad("int64"))? as u64, out);
            }
            Kind::Uint32 | Kind::Uint64 => {
                let number = value
                    .as_u64()
                    .or_else(|| text?.parse().ok())
                    .or_else(|| whole()?.try_into().ok());
                varint(number.ok_or_else(|| bad("uint64"))?, out);
            }
            Kind::Text => piece(text.ok_or_else(|| bad("string"))?.as_bytes(), out),
            Kind::Bytes if self.strict => {
                piece(&text.and_then(decode_padded).ok_or_else(|| bad("bytes"))?, out)
            }
            Kind::Bytes => {
                // Both alphabets are read, with or without padding.
                let plain = text.ok_or_else(|| bad("bytes"))?.replace('-', "+").replace('_', "/");
                let plain = plain.trim_end_matches('=');
                let padded = format!("{plain}{}", "=".repeat((4 - plain.len() % 4) % 4));
                piece(&decode_padded(&padded).ok_or_else(|| bad("bytes"))?, out);
            }
            Kind::Enum(of) => {
                let named =
                    text.and_then(|text| enum_values(of).iter().find(|(name, _)| *name == text));
                let number = named.map(|(_, number)| i64::from(*number)).or(value.as_i64());
                match number {
                    Some(number) => varint(number as u64, out),
                    None if text.is_some() && !self.strict => {}
                    None => return Err(bad("enum")),
                }
            }
            Kind::Message(of) => {
                if !value.is_object() {
                    return Err(bad("message"));
                }
                let mut inner = Vec::new();
                self.write_message(of, value, &mut inner, depth + 1)?;
                piece(&inner, out);
            }
        }
        Ok(())
    }
}

/// Decodes a protobuf message to JSON; `None` if it is malformed.
pub fn from_bytes(message: &str, bytes: &[u8]) -> Option<String> {
    let mut out = String::new();
    message_to_json(message, bytes, &mut out, 0)?;
    Some(out)
}

fn message_to_json(message: &str, mut bytes: &[u8], out: &mut String, depth: u32) -> Option<()> {
    if depth > DEPTH_MAX {
        return None;
    }
    let fields = message_fields(message);
    // The rendered values of each field, in field order.
    let mut shown: Vec<Vec<String>> = vec![Vec::new(); fields.len()];
    while bytes.has_remaining() {
        let (number, wire) = decode_key(&mut bytes).ok()?;
        let place = fields.iter().position(|field| field.number == number);
        let (value, piece) = match wire {
            WireType::Varint => (decode_varint(&mut bytes).ok()?, &[][..]),
            WireType::LengthDelimited => {
                let length = usize::try_from(decode_varint(&mut bytes).ok()?).ok()?;
                let (piece, rest) = bytes.split_at_checked(length)?;
                bytes = rest;
                (0, piece)
            }
            WireType::SixtyFourBit => (bytes.try_get_u64_le().ok()?, &[][..]),
            WireType::ThirtyTwoBit => (u64::from(bytes.try_get_u32_le().ok()?), &[][..]),
            _ => return None,
        };
        let Some(place) = place else { continue };
        let field = &fields[place];
        let shown = &mut shown[place];
        let is_packed = wire == WireType::LengthDelimited
            && !matches!(field.kind, Kind::Text | Kind::Bytes | Kind::Message(_));
        if is_packed {
            let mut piece = piece;
            while piece.has_remaining() {
                shown.push(value_to_json(field, decode_varint(&mut piece).ok()?, &[], depth)?);
            }
            continue;
        }
        let text = value_to_json(field, value, piece, depth)?;
        if !field.is_repeated {
            shown.clear();
        }
        shown.push(text);
    }
    out.push('{');
    let mut is_first = true;
    for (field, shown) in fields.iter().zip(shown) {
        // Zero values are omitted, even if the encoding contains them.
        let is_zero = |text: &String| ["\"0\"", "0", "false", "\"\""].contains(&text.as_str());
        let Some(first) = shown.first().filter(|text| field.is_repeated || !is_zero(text)) else {
            continue;
        };
        if !std::mem::take(&mut is_first) {
            out.push(',');
        }
        out.push_str(&format!("\"{}\":", field.name));
        if field.is_repeated {
            out.push_str(&format!("[{}]", shown.join(",")))
        } else {
            out.push_str(first)
        }
    }
    out.push('}');
    Some(())
}

fn value_to_json(field: &Field, value: u64, piece: &[u8], depth: u32) -> Option<String> {
    Some(match field.kind {
        Kind::Bool => (value != 0).to_string(),
        Kind::Uint32 => (value as u32).to_string(),
        Kind::Int64 => format!("\"{}\"", value as i64),
        Kind::Uint64 => format!("\"{value}\""),
        Kind::Text => Value::from(String::from_utf8_lossy(piece)).to_string(),
        Kind::Bytes => format!("\"{}\"", encode_padded(piece)),
        Kind::Enum(of) => {
            match enum_values(of).iter().find(|(_, number)| *number == value as i32) {
                // Render the default variant as "0", so that it is omitted.
                Some((_, 0)) if !field.is_repeated => "0".into(),
                Some((name, _)) => format!("\"{name}\""),
                None => (value as i32).to_string(),
            }
        }
        Kind::Message(of) => {
            let mut out = String::new();
            message_to_json(of, piece, &mut out, depth + 1)?;
            out
        }
    })
}

#[cfg(test)]
mod tests {
    use prost::Message as _;

    use super::*;
    use crate::etcdserverpb::{HashKvResponse, PutRequest, RangeRequest, TxnRequest};

    #[test]
    fn json_round_trips_through_protobuf() {
        let json = r#"{"key":"Zm9v","limit":"5","sort_order":"DESCEND","keysOnly":true,"bogus":1}"#;
        let json: Value = serde_json::from_str(json).expect("JSON");
        let bytes = to_bytes("etcdserverpb.RangeRequest", &json, true).expect("a message");
        let request = RangeRequest::decode(&bytes[..]).expect("one of those");
        assert_eq!((&request.key[..], request.limit, request.sort_order), (&b"foo"[..], 5, 2));
        assert!(request.keys_only);
        let back = from_bytes("etcdserverpb.RangeRequest", &bytes);
        let expected = r#"{"key":"Zm9v","limit":"5","sort_order":"DESCEND","keys_only":true}"#;
        assert_eq!(back.as_deref(), Some(expected));
    }

    #[test]
    fn a_hash_is_an_unsigned_number() {
        let bytes = HashKvResponse { hash: u32::MAX, ..Default::default() }.encode_to_vec();
        let json = from_bytes("etcdserverpb.HashKVResponse", &bytes);
        assert_eq!(json.as_deref(), Some(r#"{"hash":4294967295}"#));
    }

    #[test]
    fn transactions_nest_and_wrong_values_are_named() {
        let json = r#"{"compare":[{"key":"YQ==","version":"1"}],"success":[{"requestPut":{"key":"YQ==","value":"Yg=="}}]}"#;
        let json: Value = serde_json::from_str(json).expect("JSON");
        let bytes = to_bytes("etcdserverpb.TxnRequest", &json, true).expect("a message");
        let txn = TxnRequest::decode(&bytes[..]).expect("one of those");
        assert_eq!((txn.compare.len(), txn.success.len()), (1, 1));
        let json: Value = serde_json::from_str(r#"{"key":"%%"}"#).expect("JSON");
        let bad = to_bytes("etcdserverpb.PutRequest", &json, true).expect_err("no base64");
        assert_eq!((&*bad.field, bad.value.as_str(), bad.is_base64), ("key", "\"%%\"", true));
        assert_eq!(
            from_bytes("etcdserverpb.PutRequest", &PutRequest::default().encode_to_vec())
                .as_deref(),
            Some("{}")
        );
        assert_eq!(from_bytes("etcdserverpb.PutRequest", b"\xff"), None);
    }
}
