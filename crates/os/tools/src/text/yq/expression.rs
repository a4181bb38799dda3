//! Translates a yq expression to a jq program.
//!
//! The languages look alike but differ in detail: yq's keys may contain dashes, its operators have
//! other precedences, `==` matches patterns, and indexing a scalar yields nothing instead of an
//! error. Only the operators listed here are accepted.

use posix::{Env, limits};

use super::print;
use super::yaml::{self, NodeExt};
use crate::text::jq::quote_json;

/// Definitions that the translated program uses.
pub(super) const PRELUDE: &str = r#"
def _equals($b): if type == "string" and ($b | type) == "string" and ($b | contains("*"))
  then test("^" + ($b | gsub("(?<c>[.+?^$(){}|\\[\\]\\\\])"; "\\" + .c) | gsub("\\*"; ".*")) + "$")
  else tostring == ($b | tostring) end;
def _add($b): if type == "array" and ($b | type) != "array" then . + [$b]
  elif type == "string" then . + ($b | tostring) else . + $b end;
def _at($p; f): if $p == [] then f else (if . != null then .
  elif ($p[0] | type) == "string" then {} else [] end)
  | if type == "array" and $p[0] == length then . + [null] else . end
  | .[$p[0]] |= _at($p[1:]; f) end;
def _update(paths; f): reduce path(paths) as $p (.; _at($p; [., f][-1]));
def _tag: {string: "!!str", array: "!!seq", object: "!!map", boolean: "!!bool", "null": "!!null"}[type]
  // if . == floor then "!!int" else "!!float" end;
"#;

/// Binary operators with their precedence, longest first. All associate to the right.
const OPERATORS: [(&str, u8); 20] = [
    ("and", 20),
    ("or", 20),
    ("|=", 40),
    ("+=", 40),
    ("-=", 40),
    ("*=", 40),
    ("==", 40),
    ("!=", 40),
    ("<=", 40),
    (">=", 40),
    ("//", 42),
    ("=", 40),
    ("<", 40),
    (">", 40),
    ("+", 42),
    ("-", 42),
    ("*", 42),
    ("/", 42),
    ("|", 30),
    (",", 10),
];
/// The precedence at which an argument or an object's value ends at a comma.
const ABOVE_COMMA: u8 = 11;

/// Functions that are the same in jq, with their number of arguments.
const JQ_FUNCTIONS: [(&str, usize); 21] = [
    ("true", 0),
    ("false", 0),
    ("null", 0),
    ("not", 0),
    ("any", 0),
    ("all", 0),
    ("sort", 0),
    ("reverse", 0),
    ("flatten", 0),
    ("min", 0),
    ("max", 0),
    ("to_entries", 0),
    ("from_entries", 0),
    ("trim", 0),
    ("with_entries", 1),
    ("map_values", 1),
    ("sort_by", 1),
    ("split", 1),
    ("has", 1),
    ("del", 1),
    ("contains", 1),
];

struct Translator<'a> {
    rest: &'a str,
    env: &'a Env,
    operators: usize,
    depth: usize,
}

type Translation = Result<String, String>;

pub(super) fn translate(text: &str, env: &Env) -> Translation {
    let mut translator = Translator { rest: text, env, operators: 0, depth: 0 };
    let program =
        if translator.is_at_end() { ".".into() } else { translator.translate_expression(0)? };
    if translator.is_at_end() { Ok(program) } else { Err(translator.syntax_error()) }
}

impl<'a> Translator<'a> {
    fn is_at_end(&mut self) -> bool {
        self.rest = self.rest.trim_start();
        while self.rest.starts_with('#') {
            self.rest = self.rest.trim_start_matches(|c| c != '\n').trim_start();
        }
        self.rest.is_empty()
    }

    fn syntax_error(&self) -> String {
        format!("lexer: invalid input text {}", quote_json(self.rest))
    }

    fn eat(&mut self, token: &str) -> bool {
        !self.is_at_end() && self.rest.strip_prefix(token).map(|rest| self.rest = rest).is_some()
    }

    fn expect(&mut self, token: &str) -> Result<(), String> {
        self.eat(token)
            .then_some(())
            .ok_or(format!("bad expression, could not find matching `{token}`"))
    }

    fn take_while(&mut self, is_part: fn(char) -> bool) -> &'a str {
        let (taken, rest) =
            self.rest.split_at(self.rest.find(|c| !is_part(c)).unwrap_or(self.rest.len()));
        self.rest = rest;
        taken
    }

    fn take_name(&mut self) -> &'a str {
        self.take_while(|c| c.is_ascii_alphanumeric() || "_@$".contains(c))
    }

    fn translate_expression(&mut self, precedence_min: u8) -> Translation {
        self.operators += 1;
        limits::OPERATORS.check(self.operators)?;
        self.depth += 1;
        limits::SYNTAX_NESTING.check(self.depth)?;
        let mut left = self.translate_term()?;
        self.depth -= 1;
        if self.eat("as ") && !self.is_at_end() {
            let name = self.take_name();
            self.expect("|")?;
            return Ok(format!(
                "({left} as {name} | {})",
                self.translate_expression(precedence_min)?
            ));
        }
        while !self.is_at_end()
            && let Some((sign, level)) =
                OPERATORS.into_iter().find(|it| self.rest.starts_with(it.0))
            && level >= precedence_min
        {
            self.eat(sign);
            if sign == "*" && self.rest.starts_with(['+', '?', 'd', 'n', 'c']) {
                return Err("options of the merge operator: not in this lab".into());
            }
            let right = self.translate_expression(level)?;
            let update = |filter: &str| format!("([{right}] as $_v | _update({left}; {filter}))");
            left = match sign {
                "=" => update("$_v[]"),
                "+=" => update("_add($_v[])"),
                "-=" | "*=" => update(&format!(". {} $_v[]", &sign[..1])),
                "|=" => format!("_update({left}; {right})"),
                "+" => format!("({right} as $_v | {left} | _add($_v))"),
                "==" => format!("({right} as $_v | {left} | _equals($_v))"),
                "!=" => format!("({right} as $_v | {left} | _equals($_v) | not)"),
                _ => format!("({left} {sign} {right})"),
            };
        }
        Ok(left)
    }

    /// A value with the keys and indices that follow it.
    fn translate_term(&mut self) -> Translation {
        let mut term = if self.eat("..") {
            "(..)".into()
        } else if self.rest.starts_with('.') {
            "(.)".into()
        } else {
            self.translate_value()?
        };
        loop {
            if self.eat("[") {
                let mut index = String::new();
                while !self.eat("]") {
                    match self.eat(":") {
                        true => index.push(':'),
                        false if self.is_at_end() => self.expect("]")?,
                        false => index += &self.translate_expression(0)?,
                    }
                }
                term += &format!("[{index}]?");
            } else if self.eat(".") {
                let key = if self.rest.starts_with('"') {
                    self.translate_value()?
                } else {
                    match self.take_while(|c| !c.is_whitespace() && !";}{:[],|.()=!?".contains(c)) {
                        "" => continue,
                        "*" => String::new(),
                        key if key.contains('*') => return Err(format!("{key}: not in this lab")),
                        key if key.parse::<u32>().is_ok() => {
                            format!("if type == \"array\" then {key} else \"{key}\" end")
                        }
                        key => quote_json(key),
                    }
                };
                term += &if key.starts_with("if ") {
                    format!(" | .[{key}]?")
                } else {
                    format!("[{key}]?")
                };
            } else if !self.eat("?") {
                return Ok(format!("({term})"));
            }
        }
    }

    fn translate_value(&mut self) -> Translation {
        if self.eat("(") {
            let inner = self.translate_expression(0)?;
            return self.expect(")").map(|()| inner);
        }
        if self.eat("[") {
            if self.eat("]") {
                return Ok("[]".into());
            }
            let items = self.translate_expression(0)?;
            return self.expect("]").map(|()| format!("[{items}]"));
        }
        if self.eat("{") {
            let mut pairs = Vec::new();
            while !self.eat("}") {
                let key = self.translate_expression(ABOVE_COMMA)?;
                self.expect(":")?;
                pairs.push(format!("({key}): ({})", self.translate_expression(ABOVE_COMMA)?));
                self.eat(",");
            }
            return Ok(format!("{{{}}}", pairs.join(",")));
        }
        if self.eat("\"") {
            return self.translate_string();
        }
        if self.rest.starts_with(|c: char| c.is_ascii_digit() || c == '-') {
            let sign = if self.eat("-") { "-" } else { "" };
            return Ok(format!("({sign}{})", self.take_while(|c| c.is_ascii_digit() || c == '.')));
        }
        self.translate_call()
    }

    /// The rest of a string literal. Unknown escapes, as in `"\d"`, keep their backslash.
    fn translate_string(&mut self) -> Translation {
        let mut out = String::from("\"");
        loop {
            let plain = quote_json(self.take_while(|c| !"\"\\".contains(c)));
            out.push_str(&plain[1..plain.len() - 1]);
            let first = self.rest.chars().next();
            let second = self.rest.chars().nth(1);
            self.rest = self.rest.get(1..).unwrap_or_default();
            match (first, second) {
                (None, _) => return Err("lexer: unterminated string".into()),
                (Some('"'), _) => return Ok(out + "\""),
                (_, Some('(')) => out.push_str(&format!("\\({})", self.translate_value()?)),
                (_, Some(c @ ('"' | '\\' | 'n' | 't' | 'r'))) => {
                    out.extend(['\\', c]);
                    self.rest = &self.rest[1..];
                }
                _ => out.push_str("\\\\"),
            }
        }
    }

    fn translate_call(&mut self) -> Translation {
        let name = self.take_name();
        if name.is_empty() {
            return Err(self.syntax_error());
        }
        if ["env", "strenv"].contains(&name) && self.eat("(") {
            let variable = self.take_name();
            self.expect(")")?;
            let text = self.env.get(variable).map(|value| value.text()).unwrap_or_default();
            return match yaml::parse(&text) {
                _ if name == "strenv" => Ok(quote_json(&text)),
                _ if text.is_empty() => {
                    Err(format!("value for env variable '{variable}' not provided in env()"))
                }
                documents => Ok(print::format_json(&documents?[0].root.value(), 0)),
            };
        }
        let mut arguments = Vec::new();
        if self.eat("(") {
            while arguments.is_empty() || self.eat(";") || self.eat(",") {
                arguments.push(self.translate_expression(if name == "sub" {
                    ABOVE_COMMA
                } else {
                    0
                })?);
            }
            self.expect(")")?;
        }
        Ok(match (name, &arguments[..]) {
            (_, []) if name.starts_with('$') || JQ_FUNCTIONS.contains(&(name, 0)) => name.into(),
            (_, [argument]) if JQ_FUNCTIONS.contains(&(name, 1)) => format!("{name}({argument})"),
            ("select", [test]) => format!("select(any({test}; .))"),
            ("map", [each]) => format!("[.[]? | {each}]"),
            ("test", [regex]) => format!("(tostring | test({regex}))"),
            ("join", [gap]) => format!("(map(. // \"\" | tostring) | join({gap}))"),
            ("any_c", [test]) => format!("any({test})"),
            ("all_c", [test]) => format!("all({test})"),
            ("with", [paths, update]) => format!("_update({paths}; {update})"),
            ("sub", [regex, with]) if !with.contains('$') || with.starts_with("($") => {
                format!("({with} as $_v | gsub({regex}; $_v))")
            }
            ("length", []) => "(if type == \"number\" then tostring else . end | length)".into(),
            ("keys", []) => "keys_unsorted".into(),
            ("unique", []) => {
                "(reduce .[] as $_v ([]; if any(. == $_v) then . else . + [$_v] end))".into()
            }
            ("tag" | "type", []) => "_tag".into(),
            ("upcase", []) => "ascii_upcase".into(),
            ("downcase", []) => "ascii_downcase".into(),
            ("to_string" | "tostring", []) => "tostring".into(),
            ("to_number" | "tonumber", []) => "tonumber".into(),
            ("@json", []) => "tojson".into(),
            ("from_json" | "fromjson", []) => "fromjson".into(),
            ("@base64" | "@base64d" | "@tsv", []) => format!("({name})"),
            ("di" | "documentIndex" | "document_index", []) => "$_index".into(),
            _ => return Err(format!("{name}: not in this lab")),
        })
    }
}
