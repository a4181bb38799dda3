//! Label and field selectors, with the messages of `labels.Parse`, `metav1.LabelSelectorAsSelector`
//! and `fields.ParseSelector`, and name validation ([`names`]).
//!
//! The API server, not this module, decides which fields of a resource are selectable.

pub mod fields;
pub mod names;
mod parse;

use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::fmt;

use serde_json::Value;

use crate::ResourceExt;

/// Requirements that labels must meet, all of them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Selector {
    /// Sorted by key. `None` selects nothing.
    requirements: Option<Vec<Requirement>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Requirement {
    pub key: String,
    pub operator: Operator,
    pub values: BTreeSet<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operator {
    In,
    NotIn,
    Equals,
    /// `==`, which is the same and stays as it was written.
    DoubleEquals,
    NotEquals,
    Exists,
    DoesNotExist,
    Greater,
    Less,
}

impl Selector {
    /// Parses the argument of `-l`, for example `a=b,c!=d,e in (f,g),!h`. An empty selector selects
    /// everything.
    pub fn parse(text: &str) -> Result<Selector, String> {
        Ok(Selector::new(parse::parse_requirements(text)?))
    }

    /// A `LabelSelector` of an object's spec. Null selects nothing, an empty one everything.
    pub fn from_label_selector(object: &Value) -> Result<Selector, String> {
        if object.is_null() {
            return Ok(Selector { requirements: None });
        }
        let mut requirements = Vec::new();
        for (key, value) in object["matchLabels"].as_object().into_iter().flatten() {
            let values = BTreeSet::from([value.string()]);
            requirements.push(Requirement::new(key, Operator::Equals, values)?);
        }
        for expression in object["matchExpressions"].items() {
            let operator = match expression["operator"].text() {
                "In" => Operator::In,
                "NotIn" => Operator::NotIn,
                "Exists" => Operator::Exists,
                "DoesNotExist" => Operator::DoesNotExist,
                other => {
                    let other = golang::quote::quote(other.as_bytes());
                    return Err(format!("{other} is not a valid label selector operator"));
                }
            };
            let values = expression["values"].items().iter().map(Value::string).collect();
            requirements.push(Requirement::new(expression["key"].text(), operator, values)?);
        }
        Ok(Selector::new(requirements))
    }

    fn new(mut requirements: Vec<Requirement>) -> Selector {
        requirements.sort_by(|one, other| one.key.cmp(&other.key));
        Selector { requirements: Some(requirements) }
    }

    pub fn is_everything(&self) -> bool {
        self.requirements().is_some_and(<[_]>::is_empty)
    }

    /// Sorted by key; `None` if nothing is selected.
    pub fn requirements(&self) -> Option<&[Requirement]> {
        self.requirements.as_deref()
    }

    /// Whether an object with these `metadata.labels` is selected.
    pub fn matches(&self, labels: &Value) -> bool {
        self.requirements().is_some_and(|all| all.iter().all(|own| own.matches(labels)))
    }
}

impl Requirement {
    /// Validates a requirement from either a string or a `LabelSelector`.
    fn new(key: &str, operator: Operator, values: BTreeSet<String>) -> Result<Requirement, String> {
        let mut errors = Vec::new();
        let shown = |text: &str| golang::quote::quote(text.as_bytes());
        let mut check = |path: String, value: &str, errors_of: Vec<String>| {
            if !errors_of.is_empty() {
                let value = shown(value);
                let text = errors_of.join("; ");
                errors.push(format!("{path}: Invalid value: {value}: {text}"));
            }
        };
        check("key".into(), key, names::validate_label_key(key));
        let all = match values.len() {
            0 => "null".to_string(),
            _ => format!(
                "[{}]",
                values.iter().map(|value| shown(value)).collect::<Vec<_>>().join(",")
            ),
        };
        let misfit = match operator {
            Operator::In | Operator::NotIn if values.is_empty() => {
                Some("for 'in', 'notin' operators, values set can't be empty")
            }
            Operator::Exists | Operator::DoesNotExist if !values.is_empty() => {
                Some("values set must be empty for exists and does not exist")
            }
            _ => None,
        };
        let is_number = |value: &String| golang::number::parse_int(value, 10).is_ok();
        for (at, value) in values.iter().enumerate() {
            if matches!(operator, Operator::Greater | Operator::Less) && !is_number(value) {
                let text = "for 'Gt', 'Lt' operators, the value must be an integer";
                check(format!("values[{at}]"), value, vec![text.to_string()]);
            }
            check(format!("values[{at}][{key}]"), value, names::validate_label_value(value));
        }
        if let Some(text) = misfit {
            errors.insert(0, format!("values: Invalid value: {all}: {text}"));
        }
        match errors.len() {
            0 => Ok(Requirement { key: key.to_string(), operator, values }),
            1 => Err(errors.remove(0)),
            _ => Err(format!("[{}]", errors.join(", "))),
        }
    }

    pub fn matches(&self, labels: &Value) -> bool {
        let label = labels.get(&self.key).and_then(Value::as_str);
        let compared = |wanted: Ordering| {
            let number = |text: &str| golang::number::parse_int(text, 10).ok();
            let own = self.values.first().and_then(|own| number(own));
            let label = label.and_then(number);
            label.zip(own).is_some_and(|(label, own)| label.cmp(&own) == wanted)
        };
        match self.operator {
            Operator::In | Operator::Equals | Operator::DoubleEquals => {
                label.is_some_and(|label| self.values.contains(label))
            }
            Operator::NotIn | Operator::NotEquals => {
                !label.is_some_and(|label| self.values.contains(label))
            }
            Operator::Exists => label.is_some(),
            Operator::DoesNotExist => label.is_none(),
            Operator::Greater => compared(Ordering::Greater),
            Operator::Less => compared(Ordering::Less),
        }
    }
}

/// As `kubectl get -o wide` shows it.
impl fmt::Display for Selector {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (at, own) in self.requirements().unwrap_or_default().iter().enumerate() {
            write!(out, "{}{own}", if at > 0 { "," } else { "" })?;
        }
        Ok(())
    }
}

impl fmt::Display for Requirement {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let key = &self.key;
        let values = Vec::from_iter(self.values.iter().map(String::as_str)).join(",");
        match self.operator {
            Operator::In => write!(out, "{key} in ({values})"),
            Operator::NotIn => write!(out, "{key} notin ({values})"),
            Operator::Equals => write!(out, "{key}={values}"),
            Operator::DoubleEquals => write!(out, "{key}=={values}"),
            Operator::NotEquals => write!(out, "{key}!={values}"),
            Operator::Exists => write!(out, "{key}"),
            Operator::DoesNotExist => write!(out, "!{key}"),
            Operator::Greater => write!(out, "{key}>{values}"),
            Operator::Less => write!(out, "{key}<{values}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The labels that the rows of the table were matched with.
    const LABELS: [&str; 6] = [
        "{}",
        r#"{"a":"b"}"#,
        r#"{"a":"c","e":"f"}"#,
        r#"{"a":"","h":"1"}"#,
        r#"{"n":"5","e":"g","in":"in"}"#,
        r#"{"example.com/x":"y","n":"x"}"#,
    ];

    #[test]
    fn selectors_match_go() {
        let labels = LABELS.map(|text| serde_json::from_str::<Value>(text).unwrap());
        let mut compared = 0;
        for line in include_str!("../tests/data/selectors.jsonl").lines() {
            let row: Value = serde_json::from_str(line).unwrap();
            let found = if let Some(text) = row["labels"].as_str() {
                Selector::parse(text)
                    .map(|own| (own.to_string(), labels.each_ref().map(|of| own.matches(of))))
            } else if let Some(text) = row["fields"].as_str() {
                fields::Selector::parse(text).map(|own| {
                    let field = |of: &Value, name: &str| of[name].string();
                    (
                        own.to_string(),
                        labels.each_ref().map(|of| own.matches(|name| field(of, name))),
                    )
                })
            } else if let Some(object) = row.get("object") {
                Selector::from_label_selector(object)
                    .map(|own| (own.to_string(), labels.each_ref().map(|of| own.matches(of))))
            } else {
                continue;
            };
            let expected = match row["error"].as_str() {
                Some("") => Ok((row["text"].clone(), row["matches"].clone())),
                error => Err(error.unwrap_or_default().to_string()),
            };
            let found = found.map(|(text, matches)| (text.into(), Vec::from(matches).into()));
            assert_eq!(found, expected, "{line}");
            compared += 1;
        }
        assert_eq!(compared, 111);
    }

    proptest::proptest! {
        #[test]
        fn selectors_round_trip_through_display(text in "[ab!=,() inot<>1-]{0,12}") {
            if let Ok(selector) = Selector::parse(&text) {
                proptest::prop_assert_eq!(Selector::parse(&selector.to_string()), Ok(selector));
            }
        }

        #[test]
        fn parsing_never_panics(text: String) {
            let _ = (Selector::parse(&text), fields::Selector::parse(&text));
        }
    }
}
