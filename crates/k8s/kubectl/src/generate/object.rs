//! Helpers shared by generators: names, labels and Go's `omitempty`.

use std::collections::BTreeMap;

use apimachinery::Value;
use apimachinery::selector::{Operator, Selector};
use serde_json::json;

use super::GeneratorArgs;

/// The single, required NAME argument of `kubectl create COMMAND`.
pub(super) fn required_name<'a>(
    args: &GeneratorArgs<'a>,
    command: &str,
) -> Result<&'a str, String> {
    match args.positional {
        [name] => Ok(name),
        words => Err(format!(
            "exactly one NAME is required, got {}\nSee 'kubectl create {command} -h' for help and examples",
            words.len()
        )),
    }
}

/// Metadata with `name` and, if given, `namespace`.
pub(super) fn metadata(name: &str, namespace: Option<&str>) -> Value {
    match namespace {
        Some(namespace) => json!({"name": name, "namespace": namespace}),
        None => json!({"name": name}),
    }
}

/// The same with `labels`, which are left out when there are none.
pub(super) fn metadata_with_labels(
    name: &str,
    namespace: Option<&str>,
    labels: &BTreeMap<String, String>,
) -> Value {
    let mut metadata = metadata(name, namespace);
    set_unless_empty(&mut metadata, "labels", json!(labels));
    metadata
}

/// Go's `omitempty`: sets a field unless the value is empty.
pub(super) fn set_unless_empty(object: &mut Value, field: &str, value: Value) {
    let is_empty = match &value {
        Value::Null | Value::Bool(false) => true,
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(fields) => fields.is_empty(),
        Value::Number(number) => number.as_i64() == Some(0),
        Value::Bool(true) => false,
    };
    if !is_empty {
        object[field] = value;
    }
}

/// `intstr.Parse`: a number if the text is a 32-bit integer, otherwise a string.
pub(super) fn int_or_string(text: &str) -> Value {
    match golang::number::parse_int(text, 10).map(i32::try_from) {
        Ok(Ok(number)) => json!(number),
        _ => json!(text),
    }
}

/// `a=b,c=d` as `run` and `expose` read labels.
pub(super) fn parse_labels(spec: &str) -> Result<BTreeMap<String, String>, String> {
    let mut labels = BTreeMap::new();
    for pair in spec.split(',') {
        match pair.split('=').collect::<Vec<_>>()[..] {
            ["", _] => return Err("unexpected empty label key".into()),
            [key, value] => labels.insert(key.to_string(), value.to_string()),
            _ => return Err(format!("unexpected label spec: {pair}")),
        };
    }
    Ok(labels)
}

/// `metav1.ParseToLabelSelector`: converts `-l` syntax to a `LabelSelector`.
pub(crate) fn parse_label_selector(text: &str) -> Result<Value, String> {
    let selector = Selector::parse(text)
        .map_err(|why| format!("couldn't parse the selector string \"{text}\": {why}"))?;
    let mut labels = BTreeMap::new();
    let mut expressions = Vec::new();
    for requirement in selector.requirements().unwrap_or_default() {
        let key = &requirement.key;
        let values = &requirement.values;
        let operator = match requirement.operator {
            Operator::Equals | Operator::DoubleEquals => {
                labels.insert(key, values.first());
                continue;
            }
            Operator::In => "In",
            Operator::NotIn => "NotIn",
            Operator::Exists => "Exists",
            Operator::DoesNotExist => "DoesNotExist",
            Operator::NotEquals => {
                return Err("\"!=\" is not a valid label selector operator".into());
            }
            Operator::Greater => return Err("\"gt\" isn't supported in label selectors".into()),
            Operator::Less => return Err("\"lt\" isn't supported in label selectors".into()),
        };
        let mut expression = json!({"key": key, "operator": operator});
        set_unless_empty(&mut expression, "values", json!(values));
        expressions.push(expression);
    }
    let mut object = json!({});
    set_unless_empty(&mut object, "matchLabels", json!(labels));
    set_unless_empty(&mut object, "matchExpressions", json!(expressions));
    Ok(object)
}
