//! `-o go-template`: Go's `text/template`, with kubectl's two additional functions.
//!
//! Supports fields, variables, pipelines, `if`, `with`, `range`, `else`, `break`, `continue`,
//! comments and whitespace trimming. Left out: `define`, `template` and `block`, methods, `call`,
//! complex numbers.

mod evaluate;
mod lex;
mod parse;

use apimachinery::Value;

/// A part of a template.
#[derive(Clone, Debug, PartialEq)]
enum Node {
    Text(String),
    /// Its value is printed, unless it only sets variables.
    Action(Pipeline),
    If(Branch),
    With(Branch),
    Range(Branch),
    Break,
    Continue,
}

#[derive(Clone, Debug, PartialEq)]
struct Branch {
    pipe: Pipeline,
    then: Vec<Node>,
    otherwise: Vec<Node>,
}

/// `$i, $x := a | b c`
#[derive(Clone, Debug, Default, PartialEq)]
struct Pipeline {
    variables: Vec<String>,
    /// `:=` and not `=`.
    declares: bool,
    /// Each command is a function or value, followed by its arguments.
    commands: Vec<Vec<Operand>>,
}

#[derive(Clone, Debug, PartialEq)]
enum Operand {
    /// `.`
    Dot,
    Constant(Value),
    /// `$x`, or `$` alone.
    Variable(String),
    Function(String),
    Pipe(Box<Pipeline>),
    /// A field chain such as `.a.b` on another operand.
    Fields(Box<Operand>, Vec<String>),
}

/// A parsed template.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct GoTemplate {
    nodes: Vec<Node>,
    /// `--allow-missing-template-keys`
    pub(crate) allows_missing: bool,
}

impl GoTemplate {
    /// Errors match Go's, including the template name.
    pub(crate) fn parse(text: &str) -> Result<GoTemplate, String> {
        let nodes = parse::parse(lex::lex(text)?)?;
        Ok(GoTemplate { nodes, allows_missing: true })
    }

    pub(crate) fn execute(&self, object: &Value) -> Result<String, String> {
        evaluate::run(self, object)
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn run(template: &str) -> Result<String, String> {
        let object = json!({
            "name": "web", "count": 3, "ratio": 1.5, "token": "aGk=", "empty": [], "labels": {"b": "2", "a": "1"},
            "items": [{"name": "a", "ok": true}, {"name": "b", "ok": false}], "a.b": "dotted",
        });
        GoTemplate::parse(template)?.execute(&object)
    }

    #[test]
    fn templates_evaluate_as_in_go() {
        for (template, text) in [
            ("{{.name}} {{ .count }}{{\"\\n\"}}", "web 3\n"),
            ("{{range .items}}{{.name}} {{end}}", "a b "),
            ("{{range $i, $x := .items}}{{$i}}={{$x.name}};{{end}}", "0=a;1=b;"),
            ("{{range $k, $v := .labels}}{{$k}}{{$v}}{{end}}", "a1b2"),
            ("{{range .empty}}x{{else}}none{{end}}", "none"),
            ("{{range .items}}{{if .ok}}{{.name}}{{else}}-{{end}}{{end}}", "a-"),
            ("{{if eq .name \"web\"}}yes{{else if true}}no{{end}}", "yes"),
            ("{{if and .ok .name}}yes{{else if gt .count 2}}many{{end}}", "many"),
            ("{{with .labels}}{{.a}}{{end}}{{with .none}}x{{end}}", "1"),
            ("{{.token | base64decode}} {{len .items}} {{index .items 1 \"name\"}}", "hi 2 b"),
            ("{{index . \"a.b\"}} {{printf \"%s-%d-%v\" .name 7 .ratio}}", "dotted web-7-1.5"),
            ("a {{- /* no */ -}} b", "ab"),
            ("{{$x := .name}}{{$x}}{{(index .items 0).name}}{{$.count}}", "weba3"),
            ("{{.none}} {{.labels}} {{.empty}}", "<no value> map[a:1 b:2] []"),
            ("{{range .items}}{{if .ok}}{{continue}}{{end}}{{.name}}{{end}}", "b"),
            (
                "{{not true}} {{or .none \"x\"}} {{html \"<a>\"}} {{print 1 2 \"a\"}}",
                "false x &lt;a&gt; 1 2a",
            ),
        ] {
            assert_eq!(run(template).as_deref(), Ok(text), "{template}");
        }
    }

    #[test]
    fn errors_are_those_of_go() {
        for (template, error) in [
            ("{{.name", "template: output:1: unclosed action"),
            ("{{range .items}}", "template: output:1: unexpected EOF"),
            ("{{nosuch}}", "template: output:1: function \"nosuch\" not defined"),
            ("{{end}}", "template: output:1: unexpected {{end}}"),
        ] {
            assert_eq!(run(template), Err(error.to_string()), "{template}");
        }
    }
}
