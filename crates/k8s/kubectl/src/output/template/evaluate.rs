//! Evaluates a template against an object.

use std::cmp::Ordering;

use apimachinery::Value;
use apimachinery::jsonpath::go_text;

use super::{Branch, GoTemplate, Node, Operand, Pipeline};

/// Go's built-in functions, plus kubectl's `exists` and `base64decode`.
pub(super) const FUNCTIONS: &[&str] = &[
    "and",
    "base64decode",
    "eq",
    "exists",
    "ge",
    "gt",
    "html",
    "index",
    "js",
    "le",
    "len",
    "lt",
    "ne",
    "not",
    "or",
    "print",
    "printf",
    "println",
    "slice",
    "urlquery",
];

pub(super) fn run(template: &GoTemplate, object: &Value) -> Result<String, String> {
    let mut run = Evaluator {
        allows_missing: template.allows_missing,
        variables: vec![(String::new(), Some(object.clone()))],
        text: String::new(),
    };
    run.eval_list(&template.nodes, &Some(object.clone()))?;
    Ok(run.text)
}

/// A value, or `None` for a missing one.
type MaybeValue = Option<Value>;

enum Flow {
    Normal,
    Break,
    Continue,
}

struct Evaluator {
    allows_missing: bool,
    variables: Vec<(String, MaybeValue)>,
    text: String,
}

fn exec_error(text: impl std::fmt::Display) -> String {
    format!("template: output:1: {text}")
}

impl Evaluator {
    fn eval_list(&mut self, nodes: &[Node], dot: &MaybeValue) -> Result<Flow, String> {
        for node in nodes {
            let flow = match node {
                Node::Text(text) => {
                    self.text.push_str(text);
                    Flow::Normal
                }
                Node::Action(pipe) => {
                    let value = self.eval_pipeline(pipe, dot)?;
                    if pipe.variables.is_empty() {
                        self.text.push_str(&format_value(&value));
                    } else {
                        self.assign(pipe, value);
                    }
                    Flow::Normal
                }
                Node::If(branch) | Node::With(branch) => {
                    let depth = self.variables.len();
                    let value = self.eval_pipeline(&branch.pipe, dot)?;
                    self.assign(&branch.pipe, value.clone());
                    let is_with = matches!(node, Node::With(_));
                    let flow = match is_true(&value) {
                        true if is_with => self.eval_list(&branch.then, &value)?,
                        true => self.eval_list(&branch.then, dot)?,
                        false => self.eval_list(&branch.otherwise, dot)?,
                    };
                    self.variables.truncate(depth);
                    flow
                }
                Node::Range(branch) => self.eval_range(branch, dot)?,
                Node::Break => Flow::Break,
                Node::Continue => Flow::Continue,
            };
            if !matches!(flow, Flow::Normal) {
                return Ok(flow);
            }
        }
        Ok(Flow::Normal)
    }

    fn assign(&mut self, pipe: &Pipeline, value: MaybeValue) {
        let Some(name) = pipe.variables.first() else { return };
        match self.variables.iter_mut().rev().find(|(other, _)| other == name) {
            Some(slot) if !pipe.declares => slot.1 = value,
            _ => self.variables.push((name.clone(), value)),
        }
    }

    fn eval_range(&mut self, branch: &Branch, dot: &MaybeValue) -> Result<Flow, String> {
        let value = self.eval_pipeline(&branch.pipe, dot)?;
        let pairs: Vec<(Value, Value)> = match value {
            Some(Value::Array(items)) => {
                items.into_iter().enumerate().map(|(at, item)| (at.into(), item)).collect()
            }
            Some(Value::Object(fields)) => {
                fields.iter().map(|(name, item)| (name.as_str().into(), item.clone())).collect()
            }
            None | Some(Value::Null) => Vec::new(),
            Some(other) => {
                return Err(exec_error(format!("range can't iterate over {}", go_text(&other))));
            }
        };
        if pairs.is_empty() {
            return self.eval_list(&branch.otherwise, dot);
        }
        let depth = self.variables.len();
        for (key, item) in pairs {
            match &branch.pipe.variables[..] {
                [] => {}
                [value] => self.variables.push((value.clone(), Some(item.clone()))),
                [index, value, ..] => {
                    self.variables.push((index.clone(), Some(key)));
                    self.variables.push((value.clone(), Some(item.clone())));
                }
            }
            let flow = self.eval_list(&branch.then, &Some(item))?;
            self.variables.truncate(depth);
            if matches!(flow, Flow::Break) {
                break;
            }
        }
        Ok(Flow::Normal)
    }

    fn eval_pipeline(&mut self, pipe: &Pipeline, dot: &MaybeValue) -> Result<MaybeValue, String> {
        let mut last: Option<MaybeValue> = None;
        for command in &pipe.commands {
            let (first, rest) = match command.split_first() {
                Some(parts) => parts,
                None => return Ok(None),
            };
            let mut arguments = Vec::new();
            for operand in rest {
                arguments.push(self.eval_operand(operand, dot)?);
            }
            arguments.extend(last.take());
            last = Some(match first {
                Operand::Function(name) => call_function(name, arguments)?,
                other if arguments.is_empty() => self.eval_operand(other, dot)?,
                _ => return Err(exec_error("can't give argument to non-function")),
            });
        }
        Ok(last.flatten())
    }

    fn eval_operand(&mut self, operand: &Operand, dot: &MaybeValue) -> Result<MaybeValue, String> {
        match operand {
            Operand::Dot => Ok(dot.clone()),
            Operand::Constant(value) => Ok(Some(value.clone())),
            Operand::Variable(name) => {
                let found = self.variables.iter().rev().find(|(other, _)| other == name);
                let found = found.map(|(_, value)| value.clone());
                found.ok_or_else(|| exec_error(format!("undefined variable \"${name}\"")))
            }
            Operand::Function(name) => call_function(name, Vec::new()),
            Operand::Pipe(pipe) => self.eval_pipeline(pipe, dot),
            Operand::Fields(of, names) => {
                let mut value = self.eval_operand(of, dot)?;
                for name in names {
                    value = match value {
                        Some(Value::Object(mut fields)) => fields.remove(name),
                        None | Some(Value::Null) => None,
                        Some(other) => {
                            let kind = match other {
                                Value::String(_) => "string",
                                Value::Bool(_) => "bool",
                                Value::Number(_) => "float64",
                                _ => "[]interface {}",
                            };
                            return Err(exec_error(format!(
                                "can't evaluate field {name} in type {kind}"
                            )));
                        }
                    };
                    if value.is_none() && !self.allows_missing {
                        return Err(exec_error(format!("map has no entry for key \"{name}\"")));
                    }
                }
                Ok(value)
            }
        }
    }
}

/// Formats a value as an action prints it.
fn format_value(value: &MaybeValue) -> String {
    match value {
        None | Some(Value::Null) => "<no value>".into(),
        Some(value) => go_text(value),
    }
}

fn is_true(value: &MaybeValue) -> bool {
    match value {
        None | Some(Value::Null) => false,
        Some(Value::Bool(value)) => *value,
        Some(Value::Number(number)) => number.as_f64() != Some(0.0),
        Some(Value::String(text)) => !text.is_empty(),
        Some(Value::Array(items)) => !items.is_empty(),
        Some(Value::Object(fields)) => !fields.is_empty(),
    }
}

fn call_function(name: &str, arguments: Vec<MaybeValue>) -> Result<MaybeValue, String> {
    let wrong = |why: String| exec_error(format!("error calling {name}: {why}"));
    let count = arguments.len();
    let first = arguments.first().cloned().flatten();
    let text = || first.as_ref().map(go_text).unwrap_or_default();
    Ok(Some(match name {
        "and" => {
            return Ok(arguments
                .iter()
                .find(|value| !is_true(value))
                .or(arguments.last())
                .cloned()
                .flatten());
        }
        "or" => {
            return Ok(arguments
                .iter()
                .find(|value| is_true(value))
                .or(arguments.last())
                .cloned()
                .flatten());
        }
        "not" => (!is_true(&first)).into(),
        "len" => match &first {
            Some(Value::Array(items)) => items.len().into(),
            Some(Value::Object(fields)) => fields.len().into(),
            Some(Value::String(text)) => text.len().into(),
            _ => return Err(wrong("len of nil pointer".into())),
        },
        "index" => return builtin_index(arguments).map_err(wrong),
        "exists" => builtin_index(arguments).is_ok_and(|value| value.is_some()).into(),
        "slice" => {
            let at = |place: usize, other: usize| {
                let given = arguments.get(place).and_then(|value| value.as_ref()?.as_u64());
                given.and_then(|value| usize::try_from(value).ok()).unwrap_or(other)
            };
            match &first {
                Some(Value::String(text)) => {
                    let range = at(1, 0)..at(2, text.len());
                    text.get(range).ok_or_else(|| wrong("index out of range".into()))?.into()
                }
                Some(Value::Array(items)) => {
                    let range = at(1, 0)..at(2, items.len());
                    items
                        .get(range)
                        .ok_or_else(|| wrong("index out of range".into()))?
                        .to_vec()
                        .into()
                }
                _ => return Err(wrong("can't slice item".into())),
            }
        }
        "eq" | "ne" | "lt" | "le" | "gt" | "ge" if count < 2 => {
            return Err(wrong("missing argument for comparison".into()));
        }
        "eq" => {
            let mut others = arguments[1..].iter();
            others.any(|other| compare(&first, other) == Some(Ordering::Equal)).into()
        }
        "ne" => (compare(&first, &arguments[1]) != Some(Ordering::Equal)).into(),
        "lt" | "le" | "gt" | "ge" => {
            let Some(order) = compare(&first, &arguments[1]) else {
                return Err(wrong("incompatible types for comparison".into()));
            };
            match name {
                "lt" => order.is_lt(),
                "le" => order.is_le(),
                "gt" => order.is_gt(),
                _ => order.is_ge(),
            }
            .into()
        }
        "print" => {
            let mut printed = String::new();
            let is_text = |value: &MaybeValue| matches!(value, Some(Value::String(_)));
            for (at, value) in arguments.iter().enumerate() {
                // Go adds a space between operands if neither is a string.
                if at > 0 && !is_text(value) && !is_text(&arguments[at - 1]) {
                    printed.push(' ');
                }
                printed.push_str(&value.as_ref().map_or("<nil>".into(), go_text));
            }
            printed.into()
        }
        "println" => {
            let texts: Vec<String> = arguments
                .iter()
                .map(|value| value.as_ref().map_or("<nil>".into(), go_text))
                .collect();
            (texts.join(" ") + "\n").into()
        }
        "printf" => sprintf(&text(), &arguments[1.min(count)..]).into(),
        "base64decode" => match golang::base64::decode_padded(&text()) {
            Some(bytes) => String::from_utf8_lossy(&bytes).into_owned().into(),
            None => {
                let why = "base64 decode failed: illegal base64 data at input byte 0";
                return Err(wrong(why.into()));
            }
        },
        "html" => {
            let pairs =
                [('&', "&amp;"), ('<', "&lt;"), ('>', "&gt;"), ('"', "&#34;"), ('\'', "&#39;")];
            let plain = text();
            let escaped = plain.chars().map(|c| {
                let pair = pairs.iter().find(|(plain, _)| *plain == c);
                pair.map_or_else(|| c.to_string(), |(_, escaped)| escaped.to_string())
            });
            escaped.collect::<String>().into()
        }
        "urlquery" => crate::client::encode_query(&[("", &text())]).trim_start_matches("?=").into(),
        _ => return Err(format!("{name} in a template is not in this lab")),
    }))
}

fn builtin_index(arguments: Vec<MaybeValue>) -> Result<MaybeValue, String> {
    let mut arguments = arguments.into_iter();
    let mut value = arguments.next().flatten();
    for key in arguments {
        value = match (value, key) {
            (Some(Value::Object(mut fields)), Some(Value::String(name))) => fields.remove(&name),
            (Some(Value::Array(mut items)), Some(Value::Number(at))) => {
                let at = at.as_u64().and_then(|at| usize::try_from(at).ok());
                match at.filter(|at| *at < items.len()) {
                    Some(at) => Some(items.swap_remove(at)),
                    None => return Err(format!("index out of range: {}", at.unwrap_or_default())),
                }
            }
            (None | Some(Value::Null), _) => return Err("index of untyped nil".into()),
            (Some(other), _) => return Err(format!("can't index item of {}", go_text(&other))),
        };
    }
    Ok(value)
}

fn compare(a: &MaybeValue, b: &MaybeValue) -> Option<Ordering> {
    match (a.as_ref()?, b.as_ref()?) {
        (Value::String(a), Value::String(b)) => Some(a.cmp(b)),
        (Value::Bool(a), Value::Bool(b)) => Some(a.cmp(b)),
        (Value::Number(a), Value::Number(b)) => a.as_f64().partial_cmp(&b.as_f64()),
        _ => None,
    }
}

/// `%s`, `%v`, `%d`, `%q` and `%%`, with widths.
fn sprintf(format: &str, arguments: &[MaybeValue]) -> String {
    let mut text = String::new();
    let mut given = arguments.iter();
    let mut rest = format;
    while let Some(at) = rest.find('%') {
        text.push_str(&rest[..at]);
        rest = &rest[at + 1..];
        let end = rest.find(|c: char| !(c.is_ascii_digit() || c == '-')).unwrap_or(rest.len());
        let width = &rest[..end];
        let Some(verb) = rest[end..].chars().next() else {
            text.push_str("%!(NOVERB)");
            return text;
        };
        rest = &rest[end + verb.len_utf8()..];
        if verb == '%' {
            text.push('%');
            continue;
        }
        let Some(value) = given.next() else {
            text.push_str(&format!("%!{verb}(MISSING)"));
            continue;
        };
        let plain = value.as_ref().map_or("<nil>".into(), go_text);
        let shown = if verb == 'q' { golang::quote::quote(plain.as_bytes()) } else { plain };
        let columns = width.trim_start_matches('-').parse().unwrap_or(0);
        if width.starts_with('-') {
            text.push_str(&format!("{shown:<columns$}"))
        } else {
            text.push_str(&format!("{shown:>columns$}"))
        }
    }
    text + rest
}
