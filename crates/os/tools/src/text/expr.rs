//! `expr`: evaluates its arguments as an expression. It has no options.

use posix::regex::{Dialect, compile};
use posix::{Options, Process, ToolResult};

pub(super) const EXPR: Options = Options::new(&[]).with_status(2);

/// Operators by how tightly they bind.
const PRECEDENCE_LEVELS: [&[&str]; 5] =
    [&["|"], &["&"], &["<", "<=", "=", "==", "!=", ">=", ">"], &["+", "-"], &["*", "/", "%"]];

struct Evaluator {
    words: Vec<String>,
    at: usize,
    depth: u32,
}

type Value = Result<String, String>;

pub(super) async fn expr(process: Process) -> ToolResult {
    let mut words = process.text_arguments();
    if words.first().is_some_and(|word| word == "--") {
        words.remove(0);
    }
    if words.len() == 1 && ["--help", "--version"].contains(&words[0].as_str()) {
        return process.fail(2, format!("{}: not in this lab", words[0])).await;
    }
    if words.is_empty() {
        process.eprint("expr: missing operand\nTry 'expr --help' for more information.\n").await?;
        return Ok(2);
    }
    let mut reader = Evaluator { words, at: 0, depth: 0 };
    let value = reader.eval_binary(0).and_then(|value| match reader.words.get(reader.at) {
        None => Ok(value),
        Some(word) => Err(format!("syntax error: unexpected argument ‘{word}’")),
    });
    match value {
        Ok(value) => {
            process.print(format!("{value}\n")).await?;
            Ok(i32::from(is_null(&value)))
        }
        Err(error) => process.fail(2, error).await,
    }
}

fn is_null(value: &str) -> bool {
    value.is_empty()
        || value.trim_start_matches('-').bytes().all(|byte| byte == b'0') && value != "-"
}

fn bool_value(holds: bool) -> Value {
    Ok(u8::from(holds).to_string())
}

impl Evaluator {
    fn eat_any(&mut self, words: &[&str]) -> Option<String> {
        let word = self.words.get(self.at).filter(|word| words.contains(&word.as_str())).cloned();
        self.at += usize::from(word.is_some());
        word
    }

    fn eval_binary(&mut self, level: usize) -> Value {
        let Some(operators) = PRECEDENCE_LEVELS.get(level) else { return self.eval_match() };
        let mut left = self.eval_binary(level + 1)?;
        while let Some(operator) = self.eat_any(operators) {
            let right = self.eval_binary(level + 1)?;
            left = apply_operator(&left, &operator, &right)?;
        }
        Ok(left)
    }

    /// `TEXT : REGEX`.
    fn eval_match(&mut self) -> Value {
        let mut left = self.eval_primary()?;
        while self.eat_any(&[":"]).is_some() {
            let right = self.eval_primary()?;
            left = match_regex(&left, &right)?;
        }
        Ok(left)
    }

    fn eval_primary(&mut self) -> Value {
        self.depth += 1;
        if self.depth > 100 {
            return Err("syntax error".into());
        }
        let Some(word) = self.words.get(self.at).cloned() else {
            let last = self.words.last().cloned().unwrap_or_default();
            return Err(format!("syntax error: missing argument after ‘{last}’"));
        };
        self.at += 1;
        let value = match word.as_str() {
            "(" => {
                let value = self.eval_binary(0)?;
                match self.eat_any(&[")"]) {
                    Some(_) => Ok(value),
                    None => Err("syntax error: expecting ')'".into()),
                }
            }
            "+" => self
                .words
                .get(self.at)
                .cloned()
                .ok_or("syntax error".into())
                .inspect(|_| self.at += 1),
            "length" => Ok(self.eval_primary()?.chars().count().to_string()),
            "match" => {
                let text = self.eval_primary()?;
                match_regex(&text, &self.eval_primary()?)
            }
            "index" => {
                let text = self.eval_primary()?;
                let set = self.eval_primary()?;
                let at = text.chars().position(|c| set.contains(c));
                Ok(at.map_or(0, |at| at + 1).to_string())
            }
            "substr" => {
                let text = self.eval_primary()?;
                let from = self.eval_primary()?;
                let length = self.eval_primary()?;
                let number = |text: &str| text.parse::<usize>().unwrap_or(0);
                let from = number(&from);
                let length = number(&length);
                let rest = text.chars().skip(from.saturating_sub(1));
                Ok(rest.take(if from == 0 { 0 } else { length }).collect())
            }
            ")" => Err("syntax error: unexpected ')'".into()),
            _ => Ok(word),
        };
        self.depth -= 1;
        value
    }
}

/// The first capture group, or the length of the match if the pattern has no group.
fn match_regex(text: &str, expression: &str) -> Value {
    let regex =
        compile(&format!("^{}", expression.trim_start_matches('^')), Dialect::Basic, false)?;
    let found = regex.captures(text);
    if regex.captures_len() > 1 {
        let group = found.as_ref().and_then(|found| found.get(1));
        return Ok(group.map_or("", |group| group.as_str()).into());
    }
    let found = found.as_ref().and_then(|found| found.get(0));
    Ok(found.map_or(0, |found| found.as_str().chars().count()).to_string())
}

fn apply_operator(left: &str, operator: &str, right: &str) -> Value {
    let numbers = (left.parse::<i128>(), right.parse::<i128>());
    let order = match &numbers {
        (Ok(left), Ok(right)) => left.cmp(right),
        _ => left.cmp(right),
    };
    match operator {
        "|" => {
            return Ok(
                if is_null(left) { if is_null(right) { "0" } else { right } } else { left }.into()
            );
        }
        "&" => return Ok(if is_null(left) || is_null(right) { "0" } else { left }.into()),
        "<" => return bool_value(order.is_lt()),
        "<=" => return bool_value(order.is_le()),
        "=" | "==" => return bool_value(order.is_eq()),
        "!=" => return bool_value(order.is_ne()),
        ">=" => return bool_value(order.is_ge()),
        ">" => return bool_value(order.is_gt()),
        _ => {}
    }
    let (Ok(left), Ok(right)) = numbers else { return Err("non-integer argument".into()) };
    let value = match operator {
        "+" => left.checked_add(right),
        "-" => left.checked_sub(right),
        "*" => left.checked_mul(right),
        _ if right == 0 => return Err("division by zero".into()),
        "/" => left.checked_div(right),
        _ => left.checked_rem(right),
    };
    value.map(|value| value.to_string()).ok_or("Numerical result out of range".into())
}
