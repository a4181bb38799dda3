//! Reads the gateway's requests, with the errors of Go's `encoding/json`, jsonpb and protojson.

use bytes::Bytes;
use proto::Profile;
use proto::json::{self, BadValue};
use serde_json::Value;

/// Removes the first JSON value from `body` and encodes it as the message `input`. `None` at the end.
#[cold]
pub(super) fn take_message(
    profile: Profile,
    input: &str,
    body: &mut &[u8],
) -> Result<Option<Bytes>, String> {
    let all = body.trim_ascii_start();
    let mut values = serde_json::Deserializer::from_slice(all).into_iter::<Value>();
    let Some(value) = values.next() else { return Ok(None) };
    let value = value.map_err(|error| syntax_error(all, &error))?;
    let (text, rest) = all.split_at(values.byte_offset());
    *body = rest;
    // protojson replaced jsonpb in 3.6.
    let is_jsonpb = profile < Profile::V3_6;
    let message = if value.is_object() || value.is_null() && is_jsonpb {
        json::to_bytes(input, &value, is_jsonpb)
    } else {
        Err(BadValue {
            field: String::new(),
            kind: "message",
            value: value.to_string(),
            is_base64: false,
            of: None,
        })
    };
    let message =
        message.map_err(|bad| bad_value_error(profile, &String::from_utf8_lossy(text), &bad))?;
    Ok(Some(message.into()))
}

/// The error for an invalid field value: jsonpb's message, or protojson's since 3.6.
fn bad_value_error(profile: Profile, text: &str, bad: &BadValue) -> String {
    if profile < Profile::V3_6 {
        return match (bad.of, profile) {
            _ if bad.is_base64 => {
                let text = bad.value.trim_matches('"');
                let at =
                    text.bytes().position(|it| !it.is_ascii_alphanumeric() && !b"+/".contains(&it));
                format!("illegal base64 data at input byte {}", at.unwrap_or(text.len() / 4 * 4))
            }
            (Some(of), Profile::V3_5) => {
                format!("unknown value {} for enum {of}", v2store::json_string(&bad.value))
            }
            (Some(of), _) => {
                // Go joins the names of a message and its nested type with an underscore.
                let (package, name) = of.split_once('.').unwrap_or(("", of));
                format!("unknown value {} for enum {package}.{}", bad.value, name.replace('.', "_"))
            }
            // A 64-bit number may be quoted, so the string's content is parsed as a number.
            (None, _) if bad.kind.ends_with("64") && bad.value.starts_with('"') => {
                let c = bad.value.chars().nth(1).unwrap_or('"');
                format!("invalid character '{c}' looking for beginning of value")
            }
            (None, _) => {
                let json_type = match bad.value.as_bytes().first() {
                    Some(b'"') => "string".into(),
                    Some(b'{') => "object".into(),
                    Some(b'[') => "array".into(),
                    Some(b't' | b'f') => "bool".into(),
                    _ if bad.kind.ends_with("64") => format!("number {}", bad.value),
                    _ => "number".into(),
                };
                let kind = match bad.kind {
                    "bytes" => "[]uint8",
                    "message" => "map[string]json.RawMessage",
                    "list" => "[]json.RawMessage",
                    kind => kind,
                };
                format!("json: cannot unmarshal {json_type} into Go value of type {kind}")
            }
        };
    }
    let token = if bad.value.starts_with(['{', '[']) { &bad.value[..1] } else { &bad.value };
    let at = text.find(&bad.value).unwrap_or(0);
    let line = text[..at].matches('\n').count() + 1;
    let column = at - text[..at].rfind('\n').map_or(0, |newline| newline + 1) + 1;
    if matches!(bad.kind, "message" | "list") {
        return format!("proto: syntax error (line {line}:{column}): unexpected token {token}");
    }
    format!(
        "proto: (line {line}:{column}): invalid value for {} field {}: {token}",
        bad.kind, bad.field
    )
}

/// Go's error message for invalid JSON. serde_json exposes the kind of an error only in its text.
fn syntax_error(text: &[u8], error: &serde_json::Error) -> String {
    if error.is_eof() {
        return "unexpected EOF".into();
    }
    let lines = text.split_inclusive(|byte| *byte == b'\n').take(error.line().saturating_sub(1));
    let at = (lines.map(<[u8]>::len).sum::<usize>() + error.column()).saturating_sub(1);
    let (before, rest) = text.split_at(at.min(text.len()));
    let found = rest.first().map_or(' ', |byte| char::from(*byte));
    let kind = error.to_string();
    let word = before.rsplit(|byte| !byte.is_ascii_lowercase()).next().unwrap_or_default();
    let place = match kind.split(" at ").next().unwrap_or_default() {
        "expected ident" => {
            let literal = ["true", "false"]
                .into_iter()
                .find(|it| it.as_bytes().starts_with(word))
                .unwrap_or("null");
            let expected = literal.chars().nth(word.len()).unwrap_or(' ');
            &format!("in literal {literal} (expecting '{expected}')")
        }
        "expected `:`" => "after object key",
        "expected `,` or `}`" => "after object key:value pair",
        "expected `,` or `]`" => "after array element",
        "invalid number" => "in numeric literal",
        "invalid escape" => "in string escape code",
        "trailing comma" if found == ']' => "looking for beginning of value",
        "trailing comma" | "key must be a string" => "looking for beginning of object key string",
        kind if kind.starts_with("control") => "in string literal",
        _ => "looking for beginning of value",
    };
    format!("invalid character {found:?} {place}")
}
