//! Converts between YAML trees and jq's values, keeping comments, quotes and key order.

use golang::unmarshal::Value;
use posix::limits;
use yaml_tree::{Document, Error, Node, Scalar, ScalarStyle, load_with_comments};

/// Resolves the type by YAML 1.2's core schema.
fn resolve(scalar: &Scalar) -> Value {
    let text = scalar.text.as_str();
    let radix = |prefix, radix| i128::from_str_radix(text.strip_prefix(prefix)?, radix).ok();
    let integer = text.parse().ok().or(radix("0x", 16)).or(radix("0o", 8));
    match (text, integer, text.parse::<f64>()) {
        _ if scalar.style != ScalarStyle::Plain => Value::Text(text.into()),
        ("" | "~" | "null" | "Null" | "NULL", ..) => Value::Null,
        ("true" | "True" | "TRUE", ..) => Value::Bool(true),
        ("false" | "False" | "FALSE", ..) => Value::Bool(false),
        (_, Some(integer), _) => Value::Number(integer.to_string()),
        (.., Ok(float)) if float.is_finite() => Value::Number(format!("{float:?}")),
        _ => Value::Text(text.into()),
    }
}

/// yq's operations on a tree.
pub(super) trait NodeExt {
    fn value(&self) -> Value;
    fn find(&self, value: &Value) -> Option<&Node>;
    fn has(&self, value: &Value) -> bool;
    fn styled(value: &Value, old: Option<&Node>) -> Node;
    fn prettify(&mut self);
}

impl NodeExt for Node {
    fn value(&self) -> Value {
        match self {
            Node::Scalar(scalar) => resolve(scalar),
            Node::List(items, _) => Value::Array(items.iter().map(Node::value).collect()),
            Node::Map(pairs, _) => Value::Object(
                pairs.iter().map(|(key, it)| (key.text.clone(), it.value())).collect(),
            ),
        }
    }

    /// The first node in this tree that has the value.
    fn find(&self, value: &Value) -> Option<&Node> {
        match self {
            _ if self.has(value) => Some(self),
            Node::Scalar(_) => None,
            Node::List(items, _) => items.iter().find_map(|item| item.find(value)),
            Node::Map(pairs, _) => pairs.iter().find_map(|(_, node)| node.find(value)),
        }
    }

    fn has(&self, value: &Value) -> bool {
        match (self, value) {
            (Node::Scalar(scalar), _) => resolve(scalar) == *value,
            (Node::List(items, _), Value::Array(values)) => {
                items.len() == values.len() && items.iter().zip(values).all(|(a, b)| a.has(b))
            }
            (Node::Map(pairs, _), Value::Object(values)) => {
                pairs.len() == values.len()
                    && pairs.iter().zip(values).all(|(a, b)| a.0.text == b.0 && a.1.has(&b.1))
            }
            _ => false,
        }
    }

    /// The tree for a value that jq returned, with the styles and comments of the corresponding
    /// parts of `old`.
    fn styled(value: &Value, old: Option<&Node>) -> Node {
        let plain = |text: &str| Scalar::new(text, ScalarStyle::Plain);
        let scalar = match (value, old) {
            (_, Some(old)) if old.has(value) => return old.clone(),
            (Value::Array(values), Some(Node::List(items, is_flow))) => {
                // An item corresponds to an equal one, or else to the one that it replaced.
                let mut unused: Vec<_> = items.iter().map(Some).collect();
                let mut equal = Vec::new();
                for value in values {
                    let found = unused.iter_mut().find(|it| it.is_some_and(|item| item.has(value)));
                    equal.push(found.and_then(Option::take));
                }
                let mut unused = unused.into_iter().flatten();
                let nodes = values.iter().zip(equal);
                let nodes =
                    nodes.map(|(value, old)| Node::styled(value, old.or_else(|| unused.next())));
                return Node::List(nodes.collect(), *is_flow && !items.is_empty());
            }
            (Value::Array(values), _) => {
                return Node::List(values.iter().map(|it| Node::styled(it, None)).collect(), false);
            }
            (Value::Object(values), _) => {
                let (pairs, is_flow) = match old {
                    Some(Node::Map(pairs, is_flow)) => (&pairs[..], *is_flow && !pairs.is_empty()),
                    _ => (&[][..], false),
                };
                let pair = |(name, value): &(String, Value)| match pairs
                    .iter()
                    .find(|(key, _)| key.text == *name)
                {
                    Some((key, old)) => (key.clone(), Node::styled(value, Some(old))),
                    None => (Scalar::new(name, style_for_string(name)), Node::styled(value, None)),
                };
                return Node::Map(values.iter().map(pair).collect(), is_flow);
            }
            (Value::Text(text), Some(Node::Scalar(old))) if old.style != ScalarStyle::Plain => {
                Scalar::new(text, old.style)
            }
            (Value::Text(text), _) => Scalar::new(text, style_for_string(text)),
            (Value::Number(text), _) => plain(text),
            (Value::Bool(flag), _) => plain(&flag.to_string()),
            (Value::Null, _) => plain("null"),
        };
        Node::Scalar(match old {
            Some(Node::Scalar(old)) => {
                Scalar { text: scalar.text, style: scalar.style, ..old.clone() }
            }
            _ => scalar,
        })
    }

    /// Resets all styles to the defaults, for `--prettyPrint`.
    fn prettify(&mut self) {
        let reset = |scalar: &mut Scalar| {
            // Kubernetes reads YAML 1.1, in which these words are booleans.
            let is_boolean =
                ["y", "yes", "n", "no", "on", "off"].contains(&&*scalar.text.to_lowercase());
            if scalar.style != ScalarStyle::Plain && !is_boolean {
                scalar.style = style_for_string(&scalar.text);
            }
        };
        match self {
            Node::Scalar(scalar) => reset(scalar),
            Node::List(items, is_flow) => {
                *is_flow = false;
                items.iter_mut().for_each(Node::prettify);
            }
            Node::Map(pairs, is_flow) => {
                *is_flow = false;
                for (key, node) in pairs {
                    reset(key);
                    node.prettify();
                }
            }
        }
    }
}

/// The style in which go-yaml writes a new string.
fn style_for_string(text: &str) -> ScalarStyle {
    let is_text = matches!(resolve(&Scalar::new(text, ScalarStyle::Plain)), Value::Text(_));
    let is_date = matches!(
        text.as_bytes(),
        [b'0'..=b'9', _, _, _, b'-', _, _, b'-', _, b'0'..=b'9']
            | [b'0'..=b'9', _, _, _, b'-', _, _, b'-', _, _, b'T', ..]
    );
    let spaced = format!("{text} ");
    let has_indicator = text.starts_with(|c| "#,[]{}&*!|>'\"%@` ".contains(c))
        || ["- ", "? ", "---", "..."].iter().any(|start| spaced.starts_with(start))
        || [": ", " #"].iter().any(|inner| spaced.contains(inner))
        || text.ends_with(' ');
    match text {
        _ if text.contains('\n') => ScalarStyle::Literal,
        _ if !is_text || is_date || text.contains(char::is_control) => ScalarStyle::DoubleQuoted,
        _ if has_indicator => ScalarStyle::SingleQuoted,
        _ => ScalarStyle::Plain,
    }
}

/// Parses all documents of a file.
pub(super) fn parse(text: &str) -> Result<Vec<Document>, String> {
    let documents = load_with_comments(text, limits::YAML_NESTING.max, limits::LINES.max);
    documents.map_err(|error| match error {
        Error::Syntax(error) => {
            let line = error.marker().line();
            let column = error.marker().col() + 1;
            format!("yaml: line {line}, column {column}: {}", error.info())
        }
        Error::TooDeep => limits::YAML_NESTING.exceeded_error(),
        Error::TooLarge => limits::LINES.exceeded_error(),
        Error::ComplexKey => "a key that is not a scalar: not in this lab".into(),
        Error::Anchor => "anchors, aliases and tags: not in this lab".into(),
    })
}
