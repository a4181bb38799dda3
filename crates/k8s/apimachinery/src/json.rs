//! JSON as Go's `encoding/json` writes it: HTML's characters escaped, floats without needless digits.
//! Keys are in order of bytes, as those of a Go map.

use golang::json::push_string;
use golang::number::format_json_float;
use serde_json::{Number, Value};

/// In one line, as `json.Marshal`.
pub fn marshal(value: &Value) -> String {
    let mut text = String::new();
    write_value(value, None, 0, &mut text);
    text
}

/// Over several lines, as `json.MarshalIndent` with four blanks.
pub fn marshal_indent(value: &Value) -> String {
    let mut text = String::new();
    write_value(value, Some("    "), 0, &mut text);
    text
}

/// A number as Go writes it.
pub fn format_number(number: &Number) -> String {
    match number.as_f64() {
        Some(float) if number.is_f64() => format_json_float(float),
        _ => number.to_string(),
    }
}

fn write_value(value: &Value, indent: Option<&str>, depth: usize, text: &mut String) {
    let line = |depth: usize, text: &mut String| {
        if let Some(indent) = indent {
            text.push('\n');
            text.push_str(&indent.repeat(depth));
        }
    };
    match value {
        Value::Null => text.push_str("null"),
        Value::Bool(value) => text.push_str(if *value { "true" } else { "false" }),
        Value::Number(value) => text.push_str(&format_number(value)),
        Value::String(value) => push_string(text, value),
        Value::Array(items) if items.is_empty() => text.push_str("[]"),
        Value::Array(items) => {
            for (at, item) in items.iter().enumerate() {
                text.push(if at == 0 { '[' } else { ',' });
                line(depth + 1, text);
                write_value(item, indent, depth + 1, text);
            }
            line(depth, text);
            text.push(']');
        }
        Value::Object(fields) if fields.is_empty() => text.push_str("{}"),
        Value::Object(fields) => {
            for (at, (name, item)) in fields.iter().enumerate() {
                text.push(if at == 0 { '{' } else { ',' });
                line(depth + 1, text);
                push_string(text, name);
                text.push_str(if indent.is_some() { ": " } else { ":" });
                write_value(item, indent, depth + 1, text);
            }
            line(depth, text);
            text.push('}');
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn values_are_written_as_go_writes_them() {
        let value = json!({"b": [1, 1.0, 2.5], "a": {"x": "<&>"}, "c": {}, "d": []});
        assert_eq!(
            marshal(&value),
            r#"{"a":{"x":"\u003c\u0026\u003e"},"b":[1,1,2.5],"c":{},"d":[]}"#
        );
        assert_eq!(
            marshal_indent(&json!({"a": [true], "b": {}})),
            "{\n    \"a\": [\n        true\n    ],\n    \"b\": {}\n}"
        );
    }
}
