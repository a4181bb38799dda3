//! Emulates a round trip through an object's Go type: unknown fields are dropped, values are
//! canonicalised, and fields that Go always writes are added. Errors are `encoding/json`'s.

use golang::base64::{decode_padded, encode_padded};
use serde_json::{Map, Value};

use super::{Field, FieldType, Kind, TABLE, Type, quantity, time};

/// The object as the API server would give it back.
pub fn to_typed(kind: &Kind, object: &Value) -> Result<Value, String> {
    into_typed(kind, object.clone())
}

/// Like [`to_typed`], but consumes the object to avoid copying.
pub fn into_typed(kind: &Kind, mut object: Value) -> Result<Value, String> {
    let mut reader = Normaliser { owner: kind.name, path: Vec::new() };
    let mut fields = reader.normalise_struct(kind.struct_type(), &mut object)?;
    fields.insert("apiVersion".into(), kind.api_version.into());
    fields.insert("kind".into(), kind.name.into());
    Ok(Value::Object(fields))
}

/// Like [`to_typed`] for any struct, by its Go name. Adds no `apiVersion` or `kind`.
pub fn to_typed_struct(name: &str, value: &Value) -> Result<Value, String> {
    let of = TABLE.types.iter().find(|of| of.name == name);
    let of = of.ok_or_else(|| format!("no type {name} is known"))?;
    Normaliser { owner: of.name, path: Vec::new() }
        .normalise_struct(of, &mut value.clone())
        .map(Value::Object)
}

struct Normaliser {
    /// The struct that is being read, and the fields that lead to the value: errors name both.
    owner: &'static str,
    path: Vec<&'static Field>,
}

impl Normaliser {
    fn normalise_struct(
        &mut self,
        of: &'static Type,
        value: &mut Value,
    ) -> Result<Map<String, Value>, String> {
        if !value.is_object() && !value.is_null() {
            return Err(self.type_error(value, &format!("v1.{}", of.name)));
        }
        let outer = std::mem::replace(&mut self.owner, of.name);
        let mut fields = Map::new();
        for field in &of.fields {
            self.path.push(field);
            if let ("", FieldType::Struct(inline)) = (field.name, &field.shape) {
                fields.extend(self.normalise_struct(inline.resolve(), value)?);
            } else {
                let given = value.get_mut(field.name).map(Value::take).unwrap_or_default();
                let typed = self.normalise_value(&field.shape, given)?;
                if !is_omitted(field, &typed) {
                    fields.insert(field.name.to_string(), typed);
                }
            }
            self.path.pop();
        }
        self.owner = outer;
        Ok(fields)
    }

    fn normalise_value(&mut self, shape: &FieldType, mut value: Value) -> Result<Value, String> {
        Ok(match (shape, &mut value) {
            (FieldType::Text(_), Value::Null) => "".into(),
            (FieldType::Text(_), Value::String(_)) => value,
            (FieldType::Bool, Value::Null) => false.into(),
            (FieldType::Bool, Value::Bool(_)) => value,
            (FieldType::Int32(_) | FieldType::Int64(_) | FieldType::Double, Value::Null) => {
                0.into()
            }
            (FieldType::Double, Value::Number(_)) => value,
            (FieldType::Int32(_), Value::Number(number))
                if is_in_range(number, i32::MIN.into(), i32::MAX.into()) =>
            {
                value
            }
            (FieldType::Int64(_), Value::Number(number))
                if is_in_range(number, i64::MIN, i64::MAX) =>
            {
                value
            }
            (FieldType::Bytes, Value::String(text)) => {
                match decode_padded(&text.replace(['\n', '\r'], "")) {
                    Some(bytes) => encode_padded(&bytes).into(),
                    None => return Err(base64_error(text.as_bytes())),
                }
            }
            (FieldType::Time, Value::String(text)) => {
                time_or_null(time::parse(text)?, |at| time::format(at.0))
            }
            (FieldType::MicroTime, Value::String(text)) => {
                time_or_null(time::parse_micro(text)?, time::format_micro)
            }
            (FieldType::Duration, Value::String(text)) => {
                golang::duration::format_ns(golang::duration::parse_ns(text)?).into()
            }
            (FieldType::Duration, Value::Null) => "0s".into(),
            (FieldType::Quantity, Value::Null) => "0".into(),
            (FieldType::Quantity, Value::String(text)) => {
                quantity::canonicalise(text.trim())?.into()
            }
            (FieldType::Quantity, other) => quantity::canonicalise(&other.to_string())?.into(),
            (FieldType::IntOrString, Value::String(_)) => value,
            (FieldType::IntOrString, _) => {
                self.normalise_value(&FieldType::Int32("int32"), value)?
            }
            (FieldType::Fields | FieldType::Raw | FieldType::Json, _) => value,
            (FieldType::Struct(of), _) => {
                Value::Object(self.normalise_struct(of.resolve(), &mut value)?)
            }
            (FieldType::Either(of), Value::Object(_)) => {
                Value::Object(self.normalise_struct(of.resolve(), &mut value)?)
            }
            (FieldType::Either(_), Value::Array(items)) => Value::Array(
                items
                    .drain(..)
                    .map(|item| self.normalise_value(shape, item))
                    .collect::<Result<_, _>>()?,
            ),
            (FieldType::Either(_), _) => value,
            (
                FieldType::Pointer(_)
                | FieldType::List(_)
                | FieldType::Wrapped(_)
                | FieldType::Map(_),
                Value::Null,
            ) => Value::Null,
            (FieldType::Bytes | FieldType::Time | FieldType::MicroTime, Value::Null) => Value::Null,
            (FieldType::Pointer(of), _) => self.normalise_value(of, value)?,
            (FieldType::List(of) | FieldType::Wrapped(of), Value::Array(items)) => Value::Array(
                items
                    .drain(..)
                    .map(|item| self.normalise_value(of, item))
                    .collect::<Result<_, _>>()?,
            ),
            (FieldType::Map(of), Value::Object(entries)) => {
                for entry in entries.values_mut() {
                    *entry = self.normalise_value(of, entry.take())?;
                }
                value
            }
            (shape, other) => return Err(self.type_error(other, &go_type(shape))),
        })
    }

    fn type_error(&self, value: &Value, wanted: &str) -> String {
        let found_type = match value {
            Value::Null => "null".to_string(),
            Value::Bool(_) => "bool".to_string(),
            Value::Number(number) if wanted.starts_with("int") => format!("number {number}"),
            Value::Number(_) => "number".to_string(),
            Value::String(_) => "string".to_string(),
            Value::Array(_) => "array".to_string(),
            Value::Object(_) => "object".to_string(),
        };
        let name = |field: &&Field| match field.name {
            "" => field.go_name(),
            name => name.to_string(),
        };
        let owner = self.owner;
        let path = self.path.iter().map(name).collect::<Vec<_>>().join(".");
        format!(
            "json: cannot unmarshal {found_type} into Go struct field {owner}.{path} of type {wanted}"
        )
    }
}

fn is_in_range(number: &serde_json::Number, min: i64, max: i64) -> bool {
    number.as_i64().is_some_and(|number| (min..=max).contains(&number))
}

fn time_or_null(at: time::Timestamp, text: impl Fn(time::Timestamp) -> String) -> Value {
    if at == (time::ZERO_S, 0) { Value::Null } else { text(at).into() }
}

/// `omitempty` and `omitzero`. A struct is never empty, whatever it holds.
fn is_omitted(field: &Field, value: &Value) -> bool {
    match (&field.shape, value) {
        (FieldType::Time, Value::Null) => field.omit_zero,
        (
            FieldType::MicroTime
            | FieldType::Fields
            | FieldType::Raw
            | FieldType::Json
            | FieldType::Struct(_),
            _,
        ) => false,
        (FieldType::Duration | FieldType::Quantity | FieldType::IntOrString, _) => false,
        (FieldType::Pointer(_), value) => field.omit_empty && value.is_null(),
        (_, Value::Null | Value::Bool(false)) => field.omit_empty,
        (_, Value::String(text)) => field.omit_empty && text.is_empty(),
        (_, Value::Number(number)) => field.omit_empty && number.as_i64() == Some(0),
        (_, Value::Array(items)) => field.omit_empty && items.is_empty(),
        (_, Value::Object(entries)) => field.omit_empty && entries.is_empty(),
        (_, Value::Bool(true)) => false,
    }
}

fn go_type(shape: &FieldType) -> String {
    match shape {
        FieldType::Text(name) | FieldType::Int32(name) | FieldType::Int64(name) => match *name {
            "string" | "int32" | "int64" => name.to_string(),
            own => format!("v1.{own}"),
        },
        FieldType::Bool => "bool".into(),
        FieldType::Double => "float64".into(),
        FieldType::Bytes => "[]uint8".into(),
        FieldType::IntOrString => "int32".into(),
        FieldType::Struct(of) | FieldType::Either(of) => format!("v1.{}", of.resolve().name),
        FieldType::Pointer(of) => go_type(of),
        FieldType::List(of) | FieldType::Wrapped(of) => format!("[]{}", go_type(of)),
        FieldType::Map(of) if **of == FieldType::Quantity => "v1.ResourceList".into(),
        FieldType::Map(of) => format!("map[string]{}", go_type(of)),
        // The unmarshallers of these types expect a string.
        _ => "string".into(),
    }
}

/// The error that `encoding/base64` reports for this input.
pub(crate) fn base64_error(text: &[u8]) -> String {
    let mut at = 0;
    let position = loop {
        match scan_base64_quantum(text, at) {
            Ok(next) if next < text.len() => at = next,
            Ok(_) => break text.len(),
            Err(position) => break position,
        }
    };
    format!("illegal base64 data at input byte {position}")
}

/// Reads four characters from `at`. Returns the next offset, or that of the first invalid one.
fn scan_base64_quantum(text: &[u8], mut at: usize) -> Result<usize, usize> {
    let mut letters = 0;
    let blank = |at: usize| matches!(text.get(at), Some(b'\n' | b'\r'));
    while letters < 4 {
        match text.get(at) {
            None if letters == 0 => return Ok(at),
            None => return Err(at - letters),
            Some(b'\n' | b'\r') => {}
            Some(character) if character.is_ascii_alphanumeric() || b"+/".contains(character) => {
                letters += 1
            }
            Some(b'=') if letters == 3 => {
                at += 1;
                while blank(at) {
                    at += 1;
                }
                return if at < text.len() { Err(at) } else { Ok(at) };
            }
            Some(b'=') if letters == 2 => {
                at += 1;
                while blank(at) {
                    at += 1;
                }
                match text.get(at) {
                    None => return Err(text.len()),
                    Some(b'=') => letters = 3,
                    Some(_) => return Err(at - 1),
                }
                continue;
            }
            Some(_) => return Err(at),
        }
        at += 1;
    }
    Ok(at)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The fixture pairs objects with the errors of Go's decoder.
    #[test]
    fn type_errors_match_go() {
        for line in include_str!("../../tests/data/misfits.jsonl").lines() {
            let (object, error): (Value, String) = serde_json::from_str(line).unwrap();
            let text = |name: &str| object[name].as_str().unwrap();
            let kind = super::super::find_kind(text("apiVersion"), text("kind")).unwrap();
            assert_eq!(to_typed(kind, &object).err().unwrap_or_default(), error, "{line}");
        }
    }

    #[test]
    fn fields_without_omitempty_are_added() {
        let kind = super::super::find_kind("apps/v1", "Deployment").unwrap();
        let object =
            serde_json::json!({"metadata": {"name": "a", "nonsense": 1}, "spec": {"replicas": 0}});
        let expected = serde_json::json!({
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"name": "a"},
            "spec": {
                "replicas": 0,
                "selector": null,
                "strategy": {},
                "template": {"metadata": {}, "spec": {"containers": null}},
            },
            "status": {},
        });
        assert_eq!(to_typed(kind, &object), Ok(expected));
    }
}
