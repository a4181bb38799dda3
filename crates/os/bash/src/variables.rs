//! Variables: strings, indexed and associative arrays, attributes and local scopes.
//!
//! Left out: name references (`declare -n`).

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::arith;
use crate::flags::ALLEXPORT;
use crate::quote;
use crate::shell::Shell;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) enum Value {
    /// Declared, without a value.
    #[default]
    Unset,
    Text(String),
    List(BTreeMap<i64, String>),
    Map(AssocArray),
}

pub(crate) const BAD_SUBSCRIPT: &str = "bad array subscript";

/// An associative array.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct AssocArray {
    /// Each value with its insertion order.
    values: BTreeMap<String, (u32, String)>,
    next: u32,
}

impl AssocArray {
    fn insert(&mut self, key: String, value: String) {
        let number = self.next;
        self.next += 1;
        self.values.entry(key).or_insert((number, String::new())).1 = value;
    }

    /// In the order in which bash shows them: by the bucket of its hash table, the newest first.
    fn entries_in_bash_order(&self) -> Vec<(&String, &String)> {
        let bucket = |key: &String| {
            let step = |hash: u32, byte: u8| hash.wrapping_mul(16_777_619) ^ u32::from(byte);
            key.bytes().fold(2_166_136_261, step) & 1023
        };
        let mut all: Vec<_> = self.values.iter().collect();
        all.sort_by_key(|(key, (number, _))| (bucket(key), Reverse(*number)));
        all.into_iter().map(|(key, (_, value))| (key, value)).collect()
    }
}

/// Case conversion on assignment (`declare -l` and `-u`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CaseConversion {
    Lower,
    Upper,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Variable {
    pub(crate) value: Value,
    pub(crate) exported: bool,
    pub(crate) readonly: bool,
    pub(crate) integer: bool,
    pub(crate) case_conversion: Option<CaseConversion>,
    /// An array that was declared but never assigned, which `set -u` treats as unset.
    pub(crate) is_unassigned: bool,
}

impl Variable {
    pub(crate) fn from_text(text: impl Into<String>, exported: bool) -> Variable {
        Variable { value: Value::Text(text.into()), exported, ..Variable::default() }
    }

    pub(crate) fn empty_list() -> Variable {
        Variable { value: Value::List(BTreeMap::new()), ..Variable::default() }
    }

    /// The value of `$name`.
    pub(crate) fn text(&self) -> Option<&str> {
        match &self.value {
            Value::Unset => None,
            Value::Text(text) => Some(text),
            Value::List(list) => list.get(&0).map(String::as_str),
            Value::Map(map) => map.values.get("0").map(|(_, value)| value.as_str()),
        }
    }

    /// The approximate memory that it uses.
    pub(crate) fn memory_bytes(&self) -> usize {
        let cost = |text: &String| text.len() + posix::limits::VALUE_OVERHEAD_BYTES;
        match &self.value {
            Value::Unset => 0,
            Value::Text(text) => cost(text),
            Value::List(list) => list.values().map(cost).sum(),
            Value::Map(map) => map.values.iter().map(|(key, (_, it))| key.len() + cost(it)).sum(),
        }
    }

    /// The variable as `declare -p` prints it, without the leading `declare`.
    pub(crate) fn format_declaration(&self, name: &str) -> String {
        let mut letters = String::new();
        let marks = [
            ('a', matches!(self.value, Value::List(_))),
            ('A', matches!(self.value, Value::Map(_))),
            ('i', self.integer),
            ('l', self.case_conversion == Some(CaseConversion::Lower)),
            ('r', self.readonly),
            ('u', self.case_conversion == Some(CaseConversion::Upper)),
            ('x', self.exported),
        ];
        letters.extend(marks.into_iter().filter(|(_, on)| *on).map(|(letter, _)| letter));
        if letters.is_empty() {
            letters.push('-');
        }
        match self.quoted_value() {
            None => format!("-{letters} {name}"),
            Some(value) => format!("-{letters} {name}={value}"),
        }
    }

    /// The value as it can be assigned again, in double quotes.
    pub(crate) fn quoted_value(&self) -> Option<String> {
        if self.is_unassigned {
            return None;
        }
        Some(match &self.value {
            Value::Unset => return None,
            Value::Text(text) => quote::double_quote(text),
            Value::List(list) => {
                let one =
                    |(at, value): (&i64, &String)| format!("[{at}]={}", quote::double_quote(value));
                format!("({})", list.iter().map(one).collect::<Vec<_>>().join(" "))
            }
            Value::Map(map) => {
                let one = |(key, value): (&String, &String)| {
                    format!("[{}]={} ", quote::quote_array_key(key), quote::double_quote(value))
                };
                format!(
                    "({})",
                    map.entries_in_bash_order().into_iter().map(one).collect::<String>()
                )
            }
        })
    }
}

/// One value of an array that is being assigned.
#[derive(Clone, Debug)]
pub(crate) struct ArrayItem {
    /// As typed, expanded.
    pub(crate) index: Option<String>,
    pub(crate) append: bool,
    pub(crate) value: String,
}

impl Shell {
    pub(crate) fn var(&self, name: &str) -> Option<&str> {
        self.vars.get(name).and_then(Variable::text)
    }

    /// Sets a variable that the shell maintains, ignoring its attributes.
    pub(crate) fn set_var(&mut self, name: &str, value: impl Into<String>) {
        let exports = self.options.has(ALLEXPORT);
        let variable = self.vars.entry(name.to_string()).or_default();
        variable.value = Value::Text(value.into());
        variable.exported |= exports;
    }

    /// Sets an array that the shell maintains.
    pub(crate) fn set_list(&mut self, name: &str, values: impl IntoIterator<Item: Into<String>>) {
        let list = (0..).zip(values.into_iter().map(Into::into)).collect();
        self.vars.entry(name.into()).or_default().value = Value::List(list);
    }

    /// All indices of an array with their values; a text is an array of one.
    pub(crate) fn array_entries(&self, name: &str) -> Vec<(String, String)> {
        match self.vars.get(name).map(|variable| &variable.value) {
            None | Some(Value::Unset) => Vec::new(),
            Some(Value::Text(text)) => vec![("0".into(), text.clone())],
            Some(Value::List(list)) => {
                list.iter().map(|(at, value)| (at.to_string(), value.clone())).collect()
            }
            Some(Value::Map(map)) => map
                .entries_in_bash_order()
                .into_iter()
                .map(|(key, value)| (key.clone(), value.clone()))
                .collect(),
        }
    }

    /// `name[index]`; the error is bash's text.
    pub(crate) fn array_element(
        &mut self,
        name: &str,
        index: &str,
    ) -> Result<Option<String>, String> {
        if let Some(Variable { value: Value::Map(map), .. }) = self.vars.get(name) {
            return Ok(map.values.get(index).map(|(_, value)| value.clone()));
        }
        let at = self.eval_index(name, index)?;
        Ok(match self.vars.get(name).map(|variable| &variable.value) {
            Some(Value::List(list)) => list.get(&at).cloned(),
            Some(Value::Text(text)) if at == 0 => Some(text.clone()),
            _ => None,
        })
    }

    /// Evaluates an array index. Negative indices count from the end.
    fn eval_index(&mut self, name: &str, index: &str) -> Result<i64, String> {
        let bad = || format!("{name}[{index}]: {BAD_SUBSCRIPT}");
        if index.is_empty() {
            return Err(bad());
        }
        let at = arith::evaluate(index, self)?;
        if at >= 0 {
            return Ok(at);
        }
        let end = match self.vars.get(name).map(|variable| &variable.value) {
            Some(Value::List(list)) => {
                list.last_key_value().map_or(0, |(last, _)| last.saturating_add(1))
            }
            _ => 0,
        };
        Some(end + at).filter(|at| *at >= 0).ok_or_else(bad)
    }

    /// `name=value`, `name+=value` and the same with an index; the error is bash's text.
    pub(crate) fn assign(
        &mut self,
        name: &str,
        index: Option<&str>,
        value: String,
        append: bool,
    ) -> Result<(), String> {
        if name == "SECONDS" {
            let seconds: i64 = value.parse().unwrap_or(0);
            let now_us = self.kernel.now_us() as i64;
            self.started_us = now_us.saturating_sub(seconds.saturating_mul(1_000_000));
        }
        if name == "RANDOM" || name == "SECONDS" {
            return Ok(());
        }
        let is_map = matches!(self.vars.get(name), Some(Variable { value: Value::Map(_), .. }));
        if is_map && index == Some("") {
            return Err(format!("{name}[]: {BAD_SUBSCRIPT}"));
        }
        let at = match index {
            Some(index) if !is_map => Some(self.eval_index(name, index)?),
            _ => None,
        };
        let old = match (append, index) {
            (false, _) => None,
            (true, Some(index)) => self.array_element(name, index)?,
            (true, None) => self.var(name).map(String::from),
        };
        let value = self.apply_attributes(name, value, old)?;
        self.charged_bytes += index.filter(|_| is_map).map_or(0, str::len);
        self.charge_memory(&value, index.is_some()).map_err(|error| format!("{name}: {error}"))?;
        let exports = self.options.has(ALLEXPORT);
        let variable = self.vars.entry(name.to_string()).or_default();
        variable.exported |= exports;
        variable.is_unassigned = false;
        match (&mut variable.value, index, at) {
            (Value::Map(map), index, _) => map.insert(index.unwrap_or("0").into(), value),
            (Value::List(list), _, at) => drop(list.insert(at.unwrap_or(0), value)),
            (other, _, Some(at)) => {
                let mut list = BTreeMap::new();
                if let Value::Text(first) = std::mem::take(other) {
                    list.insert(0, first);
                }
                list.insert(at, value);
                *other = Value::List(list);
            }
            (other, _, None) => *other = Value::Text(value),
        }
        Ok(())
    }

    /// Applies the variable's attributes to a new value.
    fn apply_attributes(
        &mut self,
        name: &str,
        value: String,
        old: Option<String>,
    ) -> Result<String, String> {
        let Some(variable) = self.vars.get(name) else {
            return Ok(old.unwrap_or_default() + &value);
        };
        if variable.readonly {
            return Err(format!("{name}: readonly variable"));
        }
        let letters = variable.case_conversion;
        if variable.integer {
            let old = old.map_or(Ok(0), |old| arith::evaluate(&old, self))?;
            return Ok(old.wrapping_add(arith::evaluate(&value, self)?).to_string());
        }
        let value = old.unwrap_or_default() + &value;
        Ok(match letters {
            None => value,
            Some(CaseConversion::Lower) => value.to_lowercase(),
            Some(CaseConversion::Upper) => value.to_uppercase(),
        })
    }

    /// `name=(...)`.
    pub(crate) fn assign_list(
        &mut self,
        name: &str,
        items: Vec<ArrayItem>,
        append: bool,
    ) -> Result<(), String> {
        let exports = self.options.has(ALLEXPORT);
        let variable = self.vars.entry(name.to_string()).or_default();
        if variable.readonly {
            return Err(format!("{name}: readonly variable"));
        }
        variable.exported |= exports;
        variable.is_unassigned = false;
        let is_map = matches!(variable.value, Value::Map(_));
        variable.value = match std::mem::take(&mut variable.value) {
            Value::Map(map) if append => Value::Map(map),
            Value::Map(_) => Value::Map(AssocArray::default()),
            Value::List(list) if append => Value::List(list),
            Value::Text(text) if append => Value::List(BTreeMap::from([(0, text)])),
            _ => Value::List(BTreeMap::new()),
        };
        let mut next = match &variable.value {
            Value::List(list) => {
                list.last_key_value().map_or(0, |(last, _)| last.saturating_add(1))
            }
            _ => 0,
        };
        let mut items = items.into_iter();
        while let Some(item) = items.next() {
            if is_map {
                // Without an index the words are indices and values in turn.
                let (key, value) = match item.index {
                    Some(index) => (index, item.value),
                    None => (item.value, items.next().map(|item| item.value).unwrap_or_default()),
                };
                self.assign(name, Some(&key), value, item.append)?;
                continue;
            }
            if let Some(index) = &item.index {
                next = self.eval_index(name, index)?;
            }
            self.assign(name, Some(&next.to_string()), item.value, item.append)?;
            next = next.saturating_add(1);
        }
        Ok(())
    }

    /// Forgets a variable or one value of an array.
    pub(crate) fn unset(&mut self, name: &str, index: Option<&str>) -> Result<bool, String> {
        match self.vars.get(name) {
            None => return Ok(false),
            Some(variable) if variable.readonly => {
                return Err(format!("{name}: cannot unset: readonly variable"));
            }
            Some(_) => {}
        }
        let Some(index) = index else { return Ok(self.vars.remove(name).is_some()) };
        let is_map = matches!(self.vars.get(name), Some(Variable { value: Value::Map(_), .. }));
        let at = if is_map { 0 } else { self.eval_index(name, index)? };
        match self.vars.get_mut(name).map(|variable| &mut variable.value) {
            Some(Value::Map(map)) => drop(map.values.remove(index)),
            Some(Value::List(list)) => drop(list.remove(&at)),
            _ if at == 0 => drop(self.vars.remove(name)),
            _ => {}
        }
        Ok(true)
    }

    /// Makes a variable local to the current function. Returns false outside a function.
    pub(crate) fn make_local(&mut self, name: &str) -> bool {
        let Some(scope) = self.locals.last_mut() else { return false };
        if !scope.contains_key(name) {
            scope.insert(name.to_string(), self.vars.remove(name));
        }
        true
    }

    /// Opens a function's scope.
    pub(crate) fn enter_scope(&mut self) {
        self.locals.push(BTreeMap::new());
    }

    /// Closes a function's scope and restores the variables that it shadowed.
    pub(crate) fn leave_scope(&mut self) {
        for (name, variable) in self.locals.pop().unwrap_or_default() {
            self.restore_variable(name, variable);
        }
    }

    pub(crate) fn restore_variable(&mut self, name: String, variable: Option<Variable>) {
        match variable {
            Some(variable) => drop(self.vars.insert(name, variable)),
            None => drop(self.vars.remove(&name)),
        }
    }
}
