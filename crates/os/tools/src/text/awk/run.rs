//! awk's values and interpreter.

use std::collections::BTreeMap;
use std::future::Future;
use std::pin::Pin;
use std::rc::Rc;

use posix::escape::{Style, unescape};
use posix::regex::{Dialect, compile, decode_escapes};
use posix::{Exit, Process, Spec, limits};
use regex_lite::Regex;

use super::parser::{Expr, Pattern, Statement};
use crate::text::sed::substitute;

/// Where control goes after a statement.
pub(super) enum Flow {
    Normal,
    NextRecord,
    Exit(i32),
    Break,
    Continue,
    /// Writing the output failed.
    Abort(Exit),
}

/// A text from input that looks like a number compares as one.
#[derive(Clone, Debug)]
enum Value {
    Number(f64),
    Text(String),
    Input(String),
    Unset,
}

type EvalResult<T> = Result<T, String>;

pub(super) struct Awk {
    vars: BTreeMap<String, Value>,
    arrays: BTreeMap<String, BTreeMap<String, Value>>,
    /// `$0`, `$1` and so on.
    fields: Vec<String>,
    record_number: f64,
    /// `FNR`.
    pub(super) number_in_file: f64,
    /// An upper bound on the memory that variables and arrays use. It is recounted at the limit.
    charged_bytes: usize,
    regexes: BTreeMap<String, Rc<Regex>>,
    /// Buffered output.
    pub(super) out: Vec<u8>,
}

/// A loop writes its output whenever it has buffered this much.
const FLUSH_BYTES: usize = 4 << 10;
const CACHED_REGEXES: usize = 64;

fn format_number(number: f64) -> String {
    if number == number.trunc() && number.abs() < 1e16 {
        return format!("{}", number as i64);
    }
    format_general(number, 6)
}

/// C's `%.6g`.
fn format_general(number: f64, digits: usize) -> String {
    if !number.is_finite() {
        return number.to_string().to_lowercase();
    }
    let digits = digits.max(1);
    let scientific = format!("{number:.*e}", digits - 1);
    let (mantissa, exponent) = scientific.split_once('e').unwrap_or((&scientific, "0"));
    let exponent: i32 = exponent.parse().unwrap_or(0);
    let trim = |text: &str| {
        if text.contains('.') {
            text.trim_end_matches('0').trim_end_matches('.').to_string()
        } else {
            text.to_string()
        }
    };
    if exponent < -4 || exponent >= digits as i32 {
        let sign = if exponent < 0 { '-' } else { '+' };
        return format!("{}e{sign}{:02}", trim(mantissa), exponent.abs());
    }
    trim(&format!("{number:.*}", (digits as i32 - 1 - exponent).max(0) as usize))
}

/// The number that a text begins with.
fn parse_leading_number(text: &str) -> (f64, bool) {
    let trimmed = text.trim();
    let bytes = trimmed.as_bytes();
    let mut end = usize::from(trimmed.starts_with(['-', '+']));
    let digits = |from: usize| bytes[from..].iter().take_while(|b| b.is_ascii_digit()).count();
    end += digits(end);
    if bytes.get(end) == Some(&b'.') {
        end += 1 + digits(end + 1);
    }
    if matches!(bytes.get(end), Some(b'e' | b'E')) {
        let sign = usize::from(matches!(bytes.get(end + 1), Some(b'-' | b'+')));
        let exponent = digits((end + 1 + sign).min(bytes.len()));
        if exponent > 0 {
            end += 1 + sign + exponent;
        }
    }
    let number = trimmed[..end].parse().ok();
    (number.unwrap_or(0.0), number.is_some() && end == bytes.len())
}

impl Value {
    fn to_text(&self) -> String {
        match self {
            Value::Number(number) => format_number(*number),
            Value::Text(text) | Value::Input(text) => text.clone(),
            Value::Unset => String::new(),
        }
    }

    fn len(&self) -> usize {
        match self {
            Value::Text(text) | Value::Input(text) => text.len(),
            Value::Number(_) | Value::Unset => 0,
        }
    }

    fn to_number(&self) -> f64 {
        match self {
            Value::Number(number) => *number,
            Value::Text(text) | Value::Input(text) => parse_leading_number(text).0,
            Value::Unset => 0.0,
        }
    }

    fn is_truthy(&self) -> bool {
        match self {
            Value::Number(number) => *number != 0.0,
            Value::Text(text) => !text.is_empty(),
            Value::Input(text) => match parse_leading_number(text) {
                (number, true) => number != 0.0,
                _ => !text.is_empty(),
            },
            Value::Unset => false,
        }
    }

    fn is_numeric(&self) -> bool {
        match self {
            Value::Number(_) | Value::Unset => true,
            Value::Text(_) => false,
            Value::Input(text) => parse_leading_number(text).1,
        }
    }
}

impl Awk {
    pub(super) fn new(env: BTreeMap<String, String>) -> Awk {
        let mut awk = Awk {
            vars: BTreeMap::new(),
            arrays: BTreeMap::new(),
            fields: vec![String::new()],
            record_number: 0.0,
            number_in_file: 0.0,
            charged_bytes: 0,
            regexes: BTreeMap::new(),
            out: Vec::new(),
        };
        for (name, value) in
            [("FS", " "), ("RS", "\n"), ("OFS", " "), ("ORS", "\n"), ("SUBSEP", "\u{1c}")]
        {
            awk.set_var(name, value);
        }
        let environ = env.into_iter().map(|(name, value)| (name, Value::Input(value)));
        awk.arrays.insert("ENVIRON".into(), environ.collect());
        awk
    }

    pub(super) fn set_var(&mut self, name: &str, value: &str) {
        let value = unescape(value, Style::Format).bytes;
        let value = String::from_utf8_lossy(&value).into_owned();
        self.vars.insert(name.to_string(), Value::Input(value));
    }

    pub(super) fn text_var(&self, name: &str) -> String {
        self.vars.get(name).map(Value::to_text).unwrap_or_default()
    }

    /// Takes the next input line.
    pub(super) fn load_record(&mut self, line: &str) -> EvalResult<()> {
        self.record_number += 1.0;
        self.number_in_file += 1.0;
        self.split_record(line)
    }

    fn compile_regex(&mut self, text: &str) -> EvalResult<Rc<Regex>> {
        if let Some(regex) = self.regexes.get(text) {
            return Ok(regex.clone());
        }
        let regex = Rc::new(compile(&decode_escapes(text), Dialect::Extended, false)?);
        if self.regexes.len() < CACHED_REGEXES {
            self.regexes.insert(text.into(), regex.clone());
        }
        Ok(regex)
    }

    /// Accounts for a key or value of this length that is about to be stored.
    fn charge_memory(&mut self, length: usize) -> EvalResult<()> {
        limits::STRING.check(length)?;
        self.charged_bytes += length + limits::VALUE_OVERHEAD_BYTES;
        if self.charged_bytes > 2 * limits::VARIABLES.max {
            let cost = |(key, value): (&String, &Value)| {
                key.len() + value.len() + limits::VALUE_OVERHEAD_BYTES
            };
            let values = self.arrays.values().flatten().chain(&self.vars);
            self.charged_bytes = values.map(cost).sum();
            limits::VARIABLES.check(self.charged_bytes)?;
        }
        Ok(())
    }

    fn split_record(&mut self, line: &str) -> EvalResult<()> {
        let separator = self.text_var("FS");
        self.fields = vec![line.to_string()];
        let fields = self.split_fields(line, &separator)?;
        self.fields.extend(fields);
        Ok(())
    }

    pub(super) fn matches_pattern(&mut self, pattern: &Pattern) -> EvalResult<bool> {
        match pattern {
            Pattern::Always => Ok(true),
            Pattern::When(expr) => Ok(self.eval(expr)?.is_truthy()),
            Pattern::Range(from, to, is_open) => {
                let applies = is_open.get() || self.eval(from)?.is_truthy();
                is_open.set(applies && !self.eval(to)?.is_truthy());
                Ok(applies)
            }
            Pattern::Begin | Pattern::End => Ok(false),
        }
    }

    pub(super) fn run_block<'a>(
        &'a mut self,
        body: &'a [Statement],
        process: &'a Process,
    ) -> Pin<Box<dyn Future<Output = EvalResult<Flow>> + 'a>> {
        Box::pin(async move {
            for statement in body {
                if self.out.len() > FLUSH_BYTES
                    && let Err(exit) = process.print(std::mem::take(&mut self.out)).await
                {
                    return Ok(Flow::Abort(exit));
                }
                match self.run_statement(statement, process).await? {
                    Flow::Normal => {}
                    next => return Ok(next),
                }
            }
            Ok(Flow::Normal)
        })
    }

    async fn run_statement(
        &mut self,
        statement: &Statement,
        process: &Process,
    ) -> EvalResult<Flow> {
        match statement {
            Statement::Expr(expr) => {
                self.eval(expr)?;
            }
            Statement::Print(args) => self.print(args)?,
            Statement::Printf(args) => {
                let text = self.sprintf(args)?;
                self.out.extend(text);
            }
            Statement::Block(body) => return self.run_block(body, process).await,
            Statement::If(condition, yes, no) => {
                let body = if self.eval(condition)?.is_truthy() { yes } else { no };
                return self.run_block(body, process).await;
            }
            Statement::While(condition, body) => {
                return self.run_loop(Some(condition), None, body, process).await;
            }
            Statement::For(first, condition, step, body) => {
                if let Some(first) = first {
                    self.run_block(std::slice::from_ref(first), process).await?;
                }
                return self.run_loop(condition.as_ref(), step.as_deref(), body, process).await;
            }
            Statement::ForIn(name, array, body) => {
                // Iterate in byte order of the keys. Real awks use an unspecified hash order.
                let keys: Vec<String> =
                    self.arrays.get(array).map(|a| a.keys().cloned().collect()).unwrap_or_default();
                for key in keys {
                    process.kernel.charge_step().await;
                    self.vars.insert(name.clone(), Value::Input(key));
                    match self.run_block(body, process).await? {
                        Flow::Break => break,
                        Flow::Normal | Flow::Continue => {}
                        next => return Ok(next),
                    }
                }
            }
            Statement::Next => return Ok(Flow::NextRecord),
            Statement::Break => return Ok(Flow::Break),
            Statement::Continue => return Ok(Flow::Continue),
            Statement::Exit(status) => {
                let status = match status {
                    Some(expr) => self.eval(expr)?.to_number(),
                    None => 0.0,
                };
                return Ok(Flow::Exit(status as i32 & 255));
            }
            Statement::Delete(array, index) => {
                let key = index.as_ref().map(|index| self.eval(index)).transpose()?;
                let array = self.arrays.entry(array.clone()).or_default();
                match key {
                    Some(key) => drop(array.remove(&key.to_text())),
                    None => array.clear(),
                }
            }
        }
        Ok(Flow::Normal)
    }

    async fn run_loop(
        &mut self,
        condition: Option<&Expr>,
        step: Option<&Statement>,
        body: &[Statement],
        process: &Process,
    ) -> EvalResult<Flow> {
        loop {
            process.kernel.charge_step().await;
            if let Some(condition) = condition
                && !self.eval(condition)?.is_truthy()
            {
                return Ok(Flow::Normal);
            }
            match self.run_block(body, process).await? {
                Flow::Break => return Ok(Flow::Normal),
                Flow::Normal | Flow::Continue => {}
                next => return Ok(next),
            }
            if let Some(step) = step {
                self.run_block(std::slice::from_ref(step), process).await?;
            }
        }
    }

    fn print(&mut self, args: &[Expr]) -> EvalResult<()> {
        let mut texts = Vec::new();
        for arg in args {
            texts.push(self.eval(arg)?.to_text());
        }
        if args.is_empty() {
            texts.push(self.fields[0].clone());
        }
        let line = texts.join(&self.text_var("OFS")) + &self.text_var("ORS");
        self.out.extend(line.into_bytes());
        Ok(())
    }

    fn sprintf(&mut self, args: &[Expr]) -> EvalResult<Vec<u8>> {
        let mut values = Vec::new();
        for arg in args {
            values.push(self.eval(arg)?);
        }
        let Some((format, values)) = values.split_first() else {
            return Err("no arguments in call to printf".into());
        };
        let format = format.to_text();
        let mut values = values.iter();
        let mut out = Vec::new();
        let mut rest = format.as_str();
        while let Some(at) = rest.find('%') {
            out.extend(rest[..at].bytes());
            rest = &rest[at + 1..];
            let mut spec = Spec::default();
            let mut none: &[String] = &[];
            rest = spec.parse(rest, &mut none);
            let Some(conversion) = rest.chars().next() else { break };
            rest = &rest[conversion.len_utf8()..];
            if conversion == '%' {
                out.push(b'%');
                continue;
            }
            let value = values.next().cloned().unwrap_or(Value::Unset);
            match conversion {
                'x' | 'X' | 'o' | 'u' if value.to_number() > 0.0 => {
                    spec.write_integer(conversion, value.to_number() as u64 as i64, &mut out);
                }
                'd' | 'i' | 'x' | 'X' | 'o' | 'u' => {
                    spec.write_integer(conversion, value.to_number() as i64, &mut out);
                }
                'f' | 'F' | 'e' | 'E' | 'g' | 'G' => {
                    spec.write_float(conversion, value.to_number(), &mut out);
                }
                'c' => {
                    let text: String = match value {
                        Value::Number(n) => char::from_u32(n as u32).into_iter().collect(),
                        value => value.to_text().chars().take(1).collect(),
                    };
                    spec.write_text(text.as_bytes(), &mut out);
                }
                _ => spec.write_text(value.to_text().as_bytes(), &mut out),
            }
            limits::STRING.check(out.len())?;
        }
        out.extend(rest.bytes());
        Ok(out)
    }

    fn eval(&mut self, expr: &Expr) -> EvalResult<Value> {
        Ok(match expr {
            Expr::Number(number) => Value::Number(*number),
            Expr::Text(text) => Value::Text(text.clone()),
            Expr::Regex(text) => {
                let regex = self.compile_regex(text)?;
                bool_value(regex.is_match(&self.fields[0]))
            }
            Expr::Var(name) => match name.as_str() {
                "NF" => Value::Number((self.fields.len() - 1) as f64),
                "NR" => Value::Number(self.record_number),
                "FNR" => Value::Number(self.number_in_file),
                name => self.vars.get(name).cloned().unwrap_or(Value::Unset),
            },
            Expr::Field(index) => {
                let index = self.eval(index)?.to_number();
                self.fields.get(index as usize).cloned().map_or(Value::Unset, Value::Input)
            }
            Expr::Index(array, index) => {
                let key = self.eval(index)?.to_text();
                self.charge_memory(key.len())?;
                let array = self.arrays.entry(array.clone()).or_default();
                array.entry(key).or_insert(Value::Unset).clone()
            }
            Expr::In(index, array) => {
                let key = self.eval(index)?.to_text();
                bool_value(self.arrays.get(array).is_some_and(|array| array.contains_key(&key)))
            }
            Expr::Assign(target, op, value) => {
                let mut value = self.eval(value)?;
                if let Some(op) = op {
                    let old = self.eval(target)?.to_number();
                    value = Value::Number(apply_arithmetic(op, old, value.to_number())?);
                }
                self.assign(target, value.clone())?;
                value
            }
            Expr::Increment { target, by, prefix } => {
                let old = self.eval(target)?.to_number();
                self.assign(target, Value::Number(old + by))?;
                Value::Number(if *prefix { old + by } else { old })
            }
            Expr::Unary(sign, inner) => {
                let value = self.eval(inner)?;
                match sign {
                    '(' => value,
                    '!' => bool_value(!value.is_truthy()),
                    '-' => Value::Number(-value.to_number()),
                    _ => Value::Number(value.to_number()),
                }
            }
            Expr::Conditional(condition, yes, no) => {
                let chosen = if self.eval(condition)?.is_truthy() { yes } else { no };
                self.eval(chosen)?
            }
            Expr::Binary(op, left, right) => self.eval_binary(op, left, right)?,
            Expr::Call(name, args) => self.eval_call(name, args)?,
        })
    }

    fn eval_binary(&mut self, op: &str, left: &Expr, right: &Expr) -> EvalResult<Value> {
        if op == "&&" || op == "||" {
            let first = self.eval(left)?.is_truthy();
            let decided = first == (op == "||");
            return Ok(bool_value(if decided { first } else { self.eval(right)?.is_truthy() }));
        }
        if op == "~" || op == "!~" {
            let text = self.eval(left)?.to_text();
            let pattern = self.regex_source(right)?;
            let regex = self.compile_regex(&pattern)?;
            return Ok(bool_value(regex.is_match(&text) == (op == "~")));
        }
        let left = self.eval(left)?;
        let right = self.eval(right)?;
        if op.is_empty() {
            limits::STRING.check(left.len() + right.len())?;
            return Ok(Value::Text(left.to_text() + &right.to_text()));
        }
        if !["==", "!=", "<", ">", "<=", ">="].contains(&op) {
            return Ok(Value::Number(apply_arithmetic(op, left.to_number(), right.to_number())?));
        }
        let order = if left.is_numeric() && right.is_numeric() {
            left.to_number().partial_cmp(&right.to_number())
        } else {
            Some(left.to_text().cmp(&right.to_text()))
        };
        Ok(bool_value(order.is_some_and(|order| match op {
            "==" => order.is_eq(),
            "!=" => order.is_ne(),
            "<" => order.is_lt(),
            ">" => order.is_gt(),
            "<=" => order.is_le(),
            _ => order.is_ge(),
        })))
    }

    /// The source of a regex literal, or any other expression evaluated as a string.
    fn regex_source(&mut self, expr: &Expr) -> EvalResult<String> {
        match expr {
            Expr::Regex(text) => Ok(text.clone()),
            expr => Ok(self.eval(expr)?.to_text()),
        }
    }

    fn assign(&mut self, target: &Expr, value: Value) -> EvalResult<()> {
        self.charge_memory(value.len())?;
        match target {
            Expr::Var(name) if name == "NF" => {
                let count = value.to_number() as usize;
                limits::AWK_FIELDS.check(count)?;
                self.fields.resize(count + 1, String::new());
                self.join_record()?;
            }
            Expr::Var(name) if name == "NR" => self.record_number = value.to_number(),
            Expr::Var(name) => {
                self.vars.insert(name.clone(), value);
            }
            Expr::Index(array, index) => {
                let key = self.eval(index)?.to_text();
                self.charged_bytes += key.len();
                self.arrays.entry(array.clone()).or_default().insert(key, value);
            }
            Expr::Field(index) => match self.eval(index)?.to_number() as usize {
                0 => self.split_record(&value.to_text())?,
                index => {
                    limits::AWK_FIELDS.check(index)?;
                    if self.fields.len() <= index {
                        self.fields.resize(index + 1, String::new());
                    }
                    self.fields[index] = value.to_text();
                    self.join_record()?;
                }
            },
            _ => return Err("assignment to something that is not a variable".into()),
        }
        Ok(())
    }

    fn join_record(&mut self) -> EvalResult<()> {
        let separator = self.text_var("OFS");
        limits::STRING.check(separator.len().saturating_mul(self.fields.len()))?;
        self.fields[0] = self.fields[1..].join(&separator);
        limits::STRING.check(self.fields[0].len())
    }

    fn eval_call(&mut self, name: &str, args: &[Expr]) -> EvalResult<Value> {
        if name == "length"
            && let [Expr::Var(array)] = args
            && let Some(array) = self.arrays.get(array)
        {
            return Ok(Value::Number(array.len() as f64));
        }
        if let ("sub" | "gsub", [pattern, with, rest @ ..]) = (name, args) {
            let whole = Expr::Field(Box::new(Expr::Number(0.0)));
            let target = rest.first().unwrap_or(&whole);
            let pattern = self.regex_source(pattern)?;
            let regex = self.compile_regex(&pattern)?;
            let text = self.eval(target)?.to_text();
            let with = self.eval(with)?.to_text();
            let count = if name == "gsub" {
                regex.find_iter(&text).count()
            } else {
                usize::from(regex.is_match(&text))
            };
            let (text, changed) = substitute(&regex, &text, &with, name == "gsub", 1);
            if changed {
                self.assign(target, Value::Text(text))?;
            }
            return Ok(Value::Number(count as f64));
        }
        if let ("split", [text, Expr::Var(array), rest @ ..]) = (name, args) {
            let text = self.eval(text)?.to_text();
            let separator = match rest.first() {
                Some(separator) => self.regex_source(separator)?,
                None => self.text_var("FS"),
            };
            let parts = self.split_fields(&text, &separator)?;
            self.charge_memory(text.len())?;
            let count = parts.len();
            let numbered = parts.into_iter().enumerate();
            let map = numbered.map(|(at, part)| ((at + 1).to_string(), Value::Input(part)));
            self.arrays.insert(array.clone(), map.collect());
            return Ok(Value::Number(count as f64));
        }
        if name == "sprintf" {
            return Ok(Value::Text(String::from_utf8_lossy(&self.sprintf(args)?).into_owned()));
        }
        let mut values = Vec::new();
        if name == "match" && args.len() == 2 {
            values.push(self.eval(&args[0])?);
            values.push(Value::Text(self.regex_source(&args[1])?));
        } else {
            for arg in args {
                values.push(self.eval(arg)?);
            }
        }
        self.call_builtin(name, &values)
    }

    fn call_builtin(&mut self, name: &str, values: &[Value]) -> EvalResult<Value> {
        let text = |at: usize| values.get(at).map(Value::to_text).unwrap_or_default();
        let number = |at: usize| values.get(at).map_or(0.0, Value::to_number);
        Ok(match (name, values.len()) {
            ("length", 0) => Value::Number(self.fields[0].chars().count() as f64),
            ("length", 1) => Value::Number(text(0).chars().count() as f64),
            ("substr", 2 | 3) => {
                let first = number(1).round();
                let end = if values.len() == 3 { first + number(2).round() } else { f64::INFINITY };
                let chars = text(0);
                let picked = chars.chars().enumerate().filter(|(at, _)| {
                    let at = *at as f64 + 1.0;
                    at >= first && at < end
                });
                Value::Text(picked.map(|(_, c)| c).collect())
            }
            ("index", 2) => {
                let whole = text(0);
                let found = whole.find(&text(1)).map_or(0, |at| whole[..at].chars().count() + 1);
                Value::Number(found as f64)
            }
            ("match", 2) => {
                let whole = text(0);
                let regex = self.compile_regex(&text(1))?;
                let (start, length) = regex.find(&whole).map_or((0, -1.0), |m| {
                    (whole[..m.start()].chars().count() + 1, m.as_str().chars().count() as f64)
                });
                self.vars.insert("RSTART".into(), Value::Number(start as f64));
                self.vars.insert("RLENGTH".into(), Value::Number(length));
                Value::Number(start as f64)
            }
            ("tolower", 1) => Value::Text(text(0).to_lowercase()),
            ("toupper", 1) => Value::Text(text(0).to_uppercase()),
            ("int", 1) => Value::Number(number(0).trunc()),
            ("sqrt", 1) => Value::Number(number(0).sqrt()),
            ("", _) => {
                let keys: Vec<String> = values.iter().map(Value::to_text).collect();
                Value::Text(keys.join(&self.text_var("SUBSEP")))
            }
            _ => return Err(format!("line 1: function {name} never defined")),
        })
    }

    /// Splits a text into fields: on blanks for a single space, literally for one character, else
    /// by regex.
    fn split_fields(&mut self, text: &str, separator: &str) -> EvalResult<Vec<String>> {
        let fields_max = limits::AWK_FIELDS.max + 1;
        let fields: Vec<String> = match separator {
            _ if text.is_empty() => Vec::new(),
            " " => {
                let words = text.split([' ', '\t', '\n']).filter(|word| !word.is_empty());
                words.take(fields_max).map(String::from).collect()
            }
            "" => text.chars().take(fields_max).map(String::from).collect(),
            _ => match separator.chars().nth(1).map(|_| self.compile_regex(separator)) {
                Some(Ok(regex)) => regex.split(text).take(fields_max).map(String::from).collect(),
                _ => text.split(separator).take(fields_max).map(String::from).collect(),
            },
        };
        limits::AWK_FIELDS.check(fields.len())?;
        Ok(fields)
    }
}

fn bool_value(value: bool) -> Value {
    Value::Number(if value { 1.0 } else { 0.0 })
}

fn apply_arithmetic(op: &str, left: f64, right: f64) -> EvalResult<f64> {
    Ok(match op {
        "+" => left + right,
        "-" => left - right,
        "*" => left * right,
        "/" if right == 0.0 => return Err("division by zero".into()),
        "/" => left / right,
        "%" if right == 0.0 => return Err("division by zero in %".into()),
        "%" => left % right,
        // Repeated multiplication: `powf` may differ between platforms.
        _ if right == right.trunc() && right.abs() <= 1024.0 => {
            let power = (0..right.abs() as u32).fold(1.0, |power, _| power * left);
            if right < 0.0 { 1.0 / power } else { power }
        }
        _ => left.powf(right),
    })
}
