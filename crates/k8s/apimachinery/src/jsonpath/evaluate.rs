//! Evaluates a parsed template against an object.

use std::borrow::Cow;
use std::cmp::Ordering;

use serde_json::Value;

use super::go_format::{go_text, type_name};
use super::parse::parse;
use super::{Node, SliceParam};
use crate::ResourceExt;
use crate::json;

/// The results of one step: parts of the object, or literals from the template.
pub type Matches<'v> = Vec<Cow<'v, Value>>;

/// A parsed template.
#[derive(Clone, Debug, PartialEq)]
pub struct Template {
    nodes: Vec<Node>,
    allows_missing: bool,
}

impl Template {
    /// The error is client-go's, such as `unterminated array`.
    pub fn parse(text: &str) -> Result<Template, String> {
        Ok(Template { nodes: parse(text)?, allows_missing: false })
    }

    /// Makes missing fields yield no result instead of an error.
    pub fn allow_missing(self, allows_missing: bool) -> Template {
        Template { allows_missing, ..self }
    }

    /// The results of each part of the template.
    pub fn find_results<'v>(&self, object: &'v Value) -> Result<Vec<Matches<'v>>, String> {
        let mut run =
            Evaluator { template: self, begin_range: 0, in_range: 0, end_range: 0, last_end: 0 };
        run.eval_from(0, Cow::Borrowed(object))
    }

    /// The filled template.
    pub fn execute(&self, object: &Value) -> Result<String, String> {
        let mut text = String::new();
        for found in self.find_results(object)? {
            let texts: Vec<String> = found.iter().map(|value| result_text(value)).collect();
            text.push_str(&texts.join(" "));
        }
        Ok(text)
    }

    /// The results as JSON, one array for each part of the template.
    pub fn execute_as_json(&self, object: &Value) -> Result<String, String> {
        let mut text = String::new();
        for found in self.find_results(object)? {
            let found = found.into_iter().map(Cow::into_owned).collect();
            text.push_str(&json::marshal_indent(&Value::Array(found)));
            text.push('\n');
        }
        Ok(text)
    }
}

/// A result as it is printed: text as it is, objects and lists as JSON.
fn result_text(value: &Value) -> String {
    match value {
        Value::Null => "null".into(),
        Value::Array(_) | Value::Object(_) => json::marshal(value),
        other => go_text(other),
    }
}

struct Evaluator<'t> {
    template: &'t Template,
    /// `range`s that have been seen but not yet entered.
    begin_range: u32,
    in_range: u32,
    end_range: u32,
    /// The index of the last `end`.
    last_end: usize,
}

impl<'t> Evaluator<'t> {
    fn eval_from<'v>(
        &mut self,
        first: usize,
        object: Cow<'v, Value>,
    ) -> Result<Vec<Matches<'v>>, String> {
        let nodes: &'t [Node] = &self.template.nodes;
        let mut all = Vec::new();
        let mut at = first;
        while at < nodes.len() {
            let found = self.walk(vec![object.clone()], &nodes[at])?;
            if self.end_range > 0 && self.end_range <= self.in_range {
                self.end_range -= 1;
                self.last_end = at;
                break;
            }
            if self.begin_range > 0 {
                self.begin_range -= 1;
                self.in_range += 1;
                if found.is_empty() {
                    // Even an empty range has to be walked to find its `end`.
                    self.eval_from(at + 1, Cow::Owned(Value::Null))?;
                }
                for value in found {
                    all.extend(self.eval_from(at + 1, value)?);
                }
                self.in_range -= 1;
                if self.last_end > at {
                    at = self.last_end;
                }
            } else {
                all.push(found);
            }
            at += 1;
        }
        Ok(all)
    }

    fn eval_list<'v>(
        &mut self,
        mut found: Matches<'v>,
        nodes: &[Node],
    ) -> Result<Matches<'v>, String> {
        for node in nodes {
            found = self.walk(found, node)?;
        }
        Ok(found)
    }

    fn walk<'v>(&mut self, input: Matches<'v>, node: &Node) -> Result<Matches<'v>, String> {
        let same = |value: Value| Ok(input.iter().map(|_| Cow::Owned(value.clone())).collect());
        match node {
            Node::Text(text) => Ok(vec![Cow::Owned(Value::String(text.clone()))]),
            Node::List(nodes) => self.eval_list(input, nodes),
            Node::Field(name) => self.eval_field(input, name),
            Node::Array(params) => eval_array(input, *params),
            Node::Filter { left, operator, right } => {
                self.eval_filter(input, left, operator, right)
            }
            Node::Int(value) => same(Value::from(*value)),
            Node::Float(value) => same(Value::from(*value)),
            Node::Bool(value) => same(Value::from(*value)),
            Node::Wildcard => Ok(input.into_iter().flat_map(children).collect()),
            Node::Recursive => Ok(eval_recursive(input)),
            Node::Union(lists) => {
                let mut all = Vec::new();
                for nodes in lists {
                    all.extend(self.eval_list(input.clone(), nodes)?);
                }
                Ok(all)
            }
            Node::Identifier(name) => match name.as_str() {
                "range" => {
                    self.begin_range += 1;
                    Ok(input)
                }
                "end" if self.in_range > 0 => {
                    self.end_range += 1;
                    Ok(Vec::new())
                }
                "end" => Err("not in range, nothing to end".into()),
                other => Err(format!("unrecognized identifier {other}")),
            },
        }
    }

    fn eval_field<'v>(&self, input: Matches<'v>, name: &str) -> Result<Matches<'v>, String> {
        if input.is_empty() {
            return Ok(input);
        }
        let found: Matches<'v> = input
            .into_iter()
            .filter_map(|value| match value {
                Cow::Borrowed(value) => value.as_object()?.get(name).map(Cow::Borrowed),
                Cow::Owned(value) => value.as_object()?.get(name).cloned().map(Cow::Owned),
            })
            .collect();
        if found.is_empty() && !self.template.allows_missing {
            Err(format!("{name} is not found"))
        } else {
            Ok(found)
        }
    }

    fn eval_filter<'v>(
        &mut self,
        input: Matches<'v>,
        left: &[Node],
        operator: &str,
        right: &[Node],
    ) -> Result<Matches<'v>, String> {
        let mut all = Vec::new();
        for value in input {
            if !value.is_array() {
                let shown = go_text(&value);
                return Err(format!("{shown} is not array or slice and cannot be filtered"));
            }
            for item in children(value) {
                let lefts = self.eval_list(vec![item.clone()], left);
                if operator == "exists" {
                    if lefts.is_ok_and(|lefts| !lefts.is_empty()) {
                        all.push(item);
                    }
                    continue;
                }
                let Some(left) = single_match(lefts?)? else { continue };
                let Some(right) = single_match(self.eval_list(vec![item.clone()], right)?)? else {
                    continue;
                };
                if compare(&left, operator, &right)? {
                    all.push(item);
                }
            }
        }
        Ok(all)
    }
}

/// The items of a list, the values of an object or the bytes of a string.
fn children(value: Cow<'_, Value>) -> Matches<'_> {
    match value {
        Cow::Borrowed(Value::Array(items)) => items.iter().map(Cow::Borrowed).collect(),
        Cow::Borrowed(Value::Object(fields)) => fields.values().map(Cow::Borrowed).collect(),
        Cow::Owned(Value::Array(items)) => items.into_iter().map(Cow::Owned).collect(),
        Cow::Owned(Value::Object(fields)) => {
            fields.into_iter().map(|(_, v)| Cow::Owned(v)).collect()
        }
        value => {
            let text = value.text();
            text.bytes().map(|byte| Cow::Owned(Value::from(byte))).collect()
        }
    }
}

/// `..`: every value that has children, in pre-order.
fn eval_recursive(input: Matches<'_>) -> Matches<'_> {
    let mut all = Vec::new();
    for value in input {
        let below = children(value.clone());
        if !below.is_empty() {
            all.push(value);
            all.extend(eval_recursive(below));
        }
    }
    all
}

fn eval_array(input: Matches<'_>, params: [SliceParam; 3]) -> Result<Matches<'_>, String> {
    let mut all = Vec::new();
    for value in input {
        if value.is_null() {
            continue;
        }
        if !value.is_array() {
            return Err(format!("{} is not array or slice", type_name(&value)));
        }
        let items = children(value);
        let length = i64::try_from(items.len()).unwrap_or(i64::MAX);
        let wrap =
            |value: i64, wraps: bool| if wraps { value.saturating_add(length) } else { value };
        let start = params[0].value.unwrap_or(0);
        let start = wrap(start, start < 0);
        let end = params[1].value.unwrap_or(length);
        let end = wrap(end, end < 0 || end == 0 && params[1].is_derived);
        if start == end {
            return Ok(all);
        }
        let outside =
            |index: i64| Err(format!("array index out of bounds: index {index}, length {length}"));
        if start >= length || start < 0 {
            return outside(start);
        }
        if end > length || end < 0 {
            return outside(end.saturating_sub(1));
        }
        if start > end {
            return Err(format!("starting index {start} is greater than ending index {end}"));
        }
        let step = params[2].value.unwrap_or(1);
        let Some(step) = usize::try_from(step).ok().filter(|step| *step > 0) else {
            return Err("step must be > 0".into());
        };
        let start = usize::try_from(start);
        let end = usize::try_from(end);
        let (Ok(start), Ok(end)) = (start, end) else { continue };
        all.extend(items.into_iter().take(end).skip(start).step_by(step));
    }
    Ok(all)
}

fn single_match(mut found: Matches<'_>) -> Result<Option<Cow<'_, Value>>, String> {
    match found.len() {
        0 | 1 => Ok(found.pop()),
        _ => Err("can only compare one element at a time".into()),
    }
}

fn compare(left: &Value, operator: &str, right: &Value) -> Result<bool, String> {
    let is_less_known = !matches!((left, right), (Value::Bool(_), Value::Bool(_)));
    let order = match (left, right) {
        (Value::Bool(left), Value::Bool(right)) => left.cmp(right),
        (Value::String(left), Value::String(right)) => left.cmp(right),
        (Value::Number(a), Value::Number(b)) if a.is_f64() == b.is_f64() => {
            if a.is_f64() {
                a.as_f64().partial_cmp(&b.as_f64()).unwrap_or(Ordering::Less)
            } else {
                let whole = |n: &serde_json::Number| n.as_i128().unwrap_or_default();
                whole(a).cmp(&whole(b))
            }
        }
        (Value::Array(_) | Value::Object(_) | Value::Null, _)
        | (_, Value::Array(_) | Value::Object(_) | Value::Null) => {
            return Err("invalid type for comparison".into());
        }
        _ => return Err("incompatible types for comparison".into()),
    };
    match operator {
        "==" => Ok(order.is_eq()),
        "!=" => Ok(order.is_ne()),
        "<" | ">" | "<=" | ">=" if !is_less_known => Err("invalid type for comparison".into()),
        "<" => Ok(order.is_lt()),
        ">" => Ok(order.is_gt()),
        "<=" => Ok(order.is_le()),
        ">=" => Ok(order.is_ge()),
        _ => Err(format!("unrecognized filter operator {operator}")),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn run(template: &str) -> Result<String, String> {
        let object = json!({"kind": "List", "items": [
            {"name": "attic", "heat": 90, "racks": ["a", "b"], "on": true},
            {"name": "deck", "heat": 180, "labels": {"a.b": "x"}},
            {"name": "stone", "heat": 250, "ratio": 1.5},
        ]});
        Template::parse(template)?.allow_missing(true).execute(&object)
    }

    #[test]
    fn templates_select_the_named_fields() {
        for (template, text) in [
            ("{.kind}", "List"),
            ("a {.kind} b", "a List b"),
            (
                "{range .items[*]}{.name}{\"\\t\"}{.heat}{\"\\n\"}{end}.",
                "attic\t90\ndeck\t180\nstone\t250\n.",
            ),
            ("{range .items[*]}{range .racks[*]}<{}>{end}{.name} {end}", "<a><b>attic deck stone "),
            ("{range .none[*]}{.x}{end}after", "after"),
            ("{.items[?(@.heat>100)].name}", "deck stone"),
            ("{.items[?(@.name=='deck')].labels}", "{\"a.b\":\"x\"}"),
            ("{.items[?(@.name==\"deck\")].labels.a\\.b}", "x"),
            ("{.items[?(@.racks)].name}", "attic"),
            ("{.items[-1].name} {.items[0:2].heat} {.items[::2].name}", "stone 90 180 attic stone"),
            ("{..name}", "attic deck stone"),
            ("{.items[0]['name','heat']}", "attic 90"),
            ("{.items[2].ratio}{.items[0].on}{.items[0].none}", "1.5true"),
            ("{.items[0].racks}", "[\"a\",\"b\"]"),
            ("{'it\\'s'}", "it's"),
        ] {
            assert_eq!(run(template).as_deref(), Ok(text), "{template}");
        }
    }

    #[test]
    fn errors_are_those_of_client_go() {
        for (template, error) in [
            ("{.items[0", "unterminated array"),
            ("{.items", "unclosed action"),
            ("{.items[9]}", "array index out of bounds: index 9, length 3"),
            ("{.items[x]}", "invalid array index x"),
            ("{end}", "not in range, nothing to end"),
            ("{kind}", "unrecognized identifier kind"),
            ("{.kind[0]}", "string is not array or slice"),
            ("{.items[?(@.heat=='x')]}", "incompatible types for comparison"),
            ("{\"a}", "unterminated quoted string"),
            ("{!}", "unrecognized character in action: U+0021 '!'"),
        ] {
            assert_eq!(run(template), Err(error.to_string()), "{template}");
        }
    }
}
