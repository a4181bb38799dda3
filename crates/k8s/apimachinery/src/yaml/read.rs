//! One document, as JSON.

use golang::number::{format_float, format_json_float};
use serde_json::{Map, Number, Value};
use yaml_tree::{Node, ScalarStyle, load_first};

use super::scalar::{Scalar, resolve};
use super::{decode, errors};

/// The first document of a text. The error is that of `yaml.YAMLToJSON`.
pub fn read(text: &str) -> Result<Value, String> {
    if text
        .contains(|character: char| character.is_control() && !"\t\n\r\u{85}".contains(character))
    {
        return Err("yaml: control characters are not allowed".into());
    }
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    let (root, late_error) =
        load_first(text).map_err(|error| error.go_message(errors::go_yaml_message))?;
    let value = to_json(&root)?;
    match (root, late_error.as_ref().map(errors::go_yaml_message)) {
        // A plain scalar can span lines, so a first key without its blank fails only later.
        (Node::Scalar(_), Some(why)) if !why.contains("did not find") => Err(why),
        _ => Ok(value),
    }
}

/// Like [`read`], for a file in any encoding that go-yaml detects.
pub fn read_file(bytes: &[u8]) -> Result<Value, String> {
    read(&decode(bytes)?)
}

fn to_json(node: &Node) -> Result<Value, String> {
    match node {
        Node::Scalar(node) => scalar_to_json(&node.text, node.style, node.tag.as_deref()),
        Node::List(items, _) => items.iter().map(to_json).collect(),
        Node::Map(pairs, _) => {
            let mut fields = Map::new();
            for (name, value) in pairs {
                match (name.text.as_str(), name.style, name.tag.as_deref()) {
                    ("<<", ScalarStyle::Plain, None) => {
                        apply_merge_key(&mut fields, to_json(value)?)?
                    }
                    (text, style, tag) => {
                        fields.insert(key_to_string(text, style, tag)?, to_json(value)?);
                    }
                }
            }
            Ok(Value::Object(fields))
        }
    }
}

/// `<<`: merges one mapping, or several with the first taking precedence.
fn apply_merge_key(fields: &mut Map<String, Value>, value: Value) -> Result<(), String> {
    let wrong = || Err("yaml: map merge requires map or sequence of maps as the value".to_string());
    match value {
        Value::Object(more) => fields.extend(more),
        Value::Array(items) => {
            for item in items.into_iter().rev() {
                let Value::Object(more) = item else { return wrong() };
                fields.extend(more);
            }
        }
        _ => return wrong(),
    }
    Ok(())
}

/// Resolves a scalar, taking its style and tag into account.
fn resolve_scalar(text: &str, style: ScalarStyle, tag: Option<&str>) -> Scalar {
    match tag {
        Some("str" | "binary") => Scalar::Text,
        None if style != ScalarStyle::Plain => Scalar::Text,
        _ => resolve(text),
    }
}

fn scalar_to_json(text: &str, style: ScalarStyle, tag: Option<&str>) -> Result<Value, String> {
    Ok(match resolve_scalar(text, style, tag) {
        Scalar::Null => Value::Null,
        Scalar::Bool(value) => Value::Bool(value),
        Scalar::Int(value) => Value::from(value),
        Scalar::Uint(value) => Value::from(value),
        Scalar::Float(value) => float_to_json(value)?,
        Scalar::Timestamp | Scalar::Merge | Scalar::Text => Value::String(text.to_string()),
    })
}

/// Converts a float as a JSON round trip would: a whole number becomes an integer.
fn float_to_json(value: f64) -> Result<Value, String> {
    let Some(number) = Number::from_f64(value) else {
        let shown = match value {
            f64::INFINITY => "+Inf",
            f64::NEG_INFINITY => "-Inf",
            _ => "NaN",
        };
        return Err(format!("json: unsupported value: {shown}"));
    };
    Ok(match format_json_float(value).parse::<i64>() {
        Ok(whole) => Value::from(whole),
        Err(_) => Value::Number(number),
    })
}

/// Converts a key of any type to a string.
fn key_to_string(text: &str, style: ScalarStyle, tag: Option<&str>) -> Result<String, String> {
    Ok(match resolve_scalar(text, style, tag) {
        Scalar::Bool(value) => value.to_string(),
        Scalar::Int(value) => value.to_string(),
        Scalar::Uint(value) => value.to_string(),
        Scalar::Float(value) if value.is_finite() => format_float(value),
        Scalar::Null => return Err("unsupported map key of type: %!s(<nil>), key: <nil>".into()),
        _ => text.to_string(),
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn documents_become_json() {
        let text = "a: &x {b: 1.0, c: [yes, '1', ~]}\ny: 2\n1: *x\nd:\n  <<: *x\n  e: 2026-03-01\n";
        let x = json!({"b": 1, "c": [true, "1", null]});
        let d = json!({"b": 1, "c": [true, "1", null], "e": "2026-03-01"});
        assert_eq!(read(text), Ok(json!({"a": x, "true": 2, "1": x, "d": d})));
        assert_eq!(read("# nothing\n"), Ok(Value::Null));
        assert_eq!(read("just words\n"), Ok(json!("just words")));
    }

    #[test]
    fn errors_are_those_of_go_yaml() {
        for (text, error) in [
            (
                "kind: A\nmetadata:\n\tname: tea\n",
                "yaml: line 3: found character that cannot start any token",
            ),
            ("a: b\nc:\n  d: e\n f: g\n", "yaml: line 3: did not find expected key"),
            ("a:\u{a0}b\nc: d\n", "yaml: line 2: mapping values are not allowed in this context"),
            ("a\0:\0 \0b\0", "yaml: control characters are not allowed"),
            ("a: b: c\n", "yaml: mapping values are not allowed in this context"),
            ("a: b\nc: d: e\n", "yaml: line 2: mapping values are not allowed in this context"),
        ] {
            assert_eq!(read(text), Err(error.to_string()), "{text}");
        }
    }

    #[test]
    fn files_may_have_byte_order_marks_and_crlf() {
        let text = "\u{feff}a: é\r\nb: |\r\n  c\r\n";
        let little = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        let big = text.encode_utf16().flat_map(u16::to_be_bytes).collect();
        for bytes in [text.as_bytes().to_vec(), little, big] {
            assert_eq!(read_file(&bytes), Ok(json!({"a": "é", "b": "c\n"})));
        }
        assert_eq!(read_file(b"# caf\xe9 x\n"), Err("yaml: invalid trailing UTF-8 octet".into()));
    }

    #[test]
    fn aliases_cannot_grow_without_bound() {
        let mut text = String::from("a0: &a0 [x, x, x, x, x, x, x, x]\n");
        for n in 1..8 {
            let last = n - 1;
            let copies = vec![format!("*a{last}"); 8].join(", ");
            text.push_str(&format!("a{n}: &a{n} [{copies}]\n"));
        }
        assert_eq!(read(&text), Err("yaml: document contains excessive aliasing".into()));
    }
}
