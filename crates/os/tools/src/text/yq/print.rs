//! Writes YAML and JSON in yq's layout.

use golang::unmarshal::Value;
use yaml_tree::{Node, Scalar, ScalarStyle};

use crate::text::jq::quote_json;

/// JSON that is indented by `indent` spaces per level, or on one line for 0.
pub(super) fn format_json(value: &Value, indent: usize) -> String {
    let space = if indent > 0 { " " } else { "" };
    let (open, items, close): (_, Vec<String>, _) = match value {
        Value::Null => return "null".into(),
        Value::Bool(flag) => return flag.to_string(),
        Value::Number(text) => return text.clone(),
        Value::Text(text) => return quote_json(text),
        Value::Array(items) => {
            ('[', items.iter().map(|item| format_json(item, indent)).collect(), ']')
        }
        Value::Object(pairs) => {
            let pair = |(key, it): &(String, Value)| {
                format!("{}:{space}{}", quote_json(key), format_json(it, indent))
            };
            ('{', pairs.iter().map(pair).collect(), '}')
        }
    };
    if indent == 0 || items.is_empty() {
        return format!("{open}{}{close}", items.join(","));
    }
    let inner = format!("\n{}", items.join(",\n")).replace('\n', &format!("\n{:indent$}", ""));
    format!("{open}{inner}\n{close}")
}

pub(super) struct Printer {
    pub(super) out: String,
    pub(super) indent: usize,
}

impl Printer {
    /// Writes a node that starts a line.
    pub(super) fn write_node(&mut self, node: &Node, column: usize) {
        self.write_comments(&head_comments(node), column);
        self.out.push_str(&" ".repeat(column));
        self.write_node_body(node, column);
    }

    pub(super) fn write_comments(&mut self, lines: &[String], column: usize) {
        for line in lines {
            self.out.push_str(format!("{:column$}{line}", "").trim_end());
            self.out.push('\n');
        }
    }

    /// Writes a node from the current position, which is at `column`. Its [`head_comments`] are
    /// written.
    fn write_node_body(&mut self, node: &Node, column: usize) {
        let next_line = |printer: &mut Printer, at: usize, head: &[String]| {
            if at > 0 {
                printer.write_comments(head, column);
                printer.out.push_str(&" ".repeat(column));
            }
        };
        match node {
            Node::List(items, _) if !is_inline(node) => {
                for (at, item) in items.iter().enumerate() {
                    next_line(self, at, &head_comments(item));
                    self.out.push_str("- ");
                    self.write_node_body(item, column + 2);
                }
            }
            Node::Map(pairs, _) if !is_inline(node) => {
                for (at, (key, value)) in pairs.iter().enumerate() {
                    next_line(self, at, &pair_head_comments(key, value));
                    self.out.push_str(&format!("{}: ", format_scalar(key, false)));
                    if is_inline(value) {
                        self.write_inline(value, &key.line, column + self.indent);
                    } else {
                        self.end_line(&key.line);
                        self.write_node(value, column + self.indent);
                    }
                }
            }
            _ => self.write_inline(node, "", column.max(self.indent)),
        }
    }

    fn end_line(&mut self, comment: &str) {
        self.out.truncate(self.out.trim_end_matches(' ').len());
        self.out.extend([comment, "\n"]);
    }

    /// Writes a scalar or a flow collection. The lines of a block scalar go to `column`.
    fn write_inline(&mut self, node: &Node, key_comment: &str, column: usize) {
        let lines = collect_scalars(node).into_iter().map(|scalar| scalar.line.as_str());
        let comment: String = [key_comment].into_iter().chain(lines).collect();
        match node {
            Node::Scalar(Scalar {
                text,
                style: ScalarStyle::Literal | ScalarStyle::Folded,
                ..
            }) if text.starts_with(|c: char| !c.is_whitespace())
                && !text.contains(|c: char| c.is_control() && !"\n\t".contains(c)) =>
            {
                self.out.push_str(match text.strip_suffix('\n') {
                    None => "|-",
                    Some(rest) if rest.ends_with('\n') => "|+",
                    Some(_) => "|",
                });
                self.end_line(&comment);
                for line in text.lines() {
                    let column = if line.is_empty() { 0 } else { column };
                    self.out.push_str(&format!("{:column$}{line}\n", ""));
                }
            }
            _ => {
                self.out.push_str(&format_flow(node, false));
                self.end_line(&comment);
            }
        }
    }
}

fn is_inline(node: &Node) -> bool {
    match node {
        Node::Scalar(_) => true,
        Node::List(items, is_flow) => *is_flow || items.is_empty(),
        Node::Map(pairs, is_flow) => *is_flow || pairs.is_empty(),
    }
}

fn collect_scalars(node: &Node) -> Vec<&Scalar> {
    match node {
        Node::Scalar(scalar) => vec![scalar],
        Node::List(items, _) => items.iter().flat_map(collect_scalars).collect(),
        Node::Map(pairs, _) => pairs
            .iter()
            .flat_map(|(key, it)| [key].into_iter().chain(collect_scalars(it)))
            .collect(),
    }
}

/// The comments that go above the node's first line.
fn head_comments(node: &Node) -> Vec<String> {
    match node {
        Node::List(items, _) if !is_inline(node) => head_comments(&items[0]),
        Node::Map(pairs, _) if !is_inline(node) => pair_head_comments(&pairs[0].0, &pairs[0].1),
        _ => collect_scalars(node).into_iter().flat_map(|scalar| scalar.head.clone()).collect(),
    }
}

fn pair_head_comments(key: &Scalar, value: &Node) -> Vec<String> {
    [key.head.clone(), if is_inline(value) { head_comments(value) } else { Vec::new() }].concat()
}

fn format_flow(node: &Node, is_nested: bool) -> String {
    match node {
        Node::Scalar(scalar) => format_scalar(scalar, is_nested),
        Node::List(items, _) => {
            format!(
                "[{}]",
                items.iter().map(|it| format_flow(it, true)).collect::<Vec<_>>().join(", ")
            )
        }
        Node::Map(pairs, _) => {
            let pair = |(key, it): &(Scalar, Node)| {
                format!("{}: {}", format_scalar(key, true), format_flow(it, true))
            };
            format!("{{{}}}", pairs.iter().map(pair).collect::<Vec<_>>().join(", "))
        }
    }
}

/// A scalar on one line.
fn format_scalar(scalar: &Scalar, is_in_flow: bool) -> String {
    let text = &scalar.text;
    match scalar.style {
        _ if text.contains(char::is_control) => quote_json(text),
        ScalarStyle::Plain if is_in_flow && text.is_empty() => "null".into(),
        ScalarStyle::Plain if !is_in_flow || !text.contains([',', '[', ']', '{', '}', ':']) => {
            text.clone()
        }
        ScalarStyle::Plain | ScalarStyle::SingleQuoted => format!("'{}'", text.replace('\'', "''")),
        _ => quote_json(text),
    }
}
