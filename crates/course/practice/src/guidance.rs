//! The parts of a step that react to the learner: answer fields, state hints, dead ends and the
//! experiment of a prediction.
//!
//! A lesson's file holds `(Lesson, Vec<Guidance>)`, with one [`Guidance`] for each step. A
//! condition's check is one of the step's saved expressions, so every goal check reports its value.

use host_query::Value;
use lesson_data::Block;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Guidance {
    /// The index of a goal, and a name that its check passes to `answer`. Each name occurs once.
    pub answers: Vec<(usize, String)>,
    pub conditions: Vec<Condition>,
    pub experiment: Option<Experiment>,
    /// The words after `lab why`, of the question that is answered once the step is passed.
    pub question: Option<String>,
    /// Once the step is passed, the Inside view follows the learner's request.
    pub follows: bool,
    /// The verdict only offers that explanation or request, instead of waiting for it.
    pub is_on_request: bool,
}

/// What decides a step's prediction. Its expression is saved under [`Experiment::SAVED_NAME`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Experiment {
    /// The lines that are offered to a learner who has passed the step without it. May be empty.
    pub offer: Vec<String>,
}

impl Experiment {
    pub const SAVED_NAME: &str = "the experiment";

    /// `None` until it has run. Then its command and output, which are empty for a check.
    pub fn evidence(values: &[(String, Value)]) -> Option<&str> {
        match &values.iter().find(|(name, _)| name == Experiment::SAVED_NAME)?.1 {
            Value::Text(quote) => Some(quote),
            Value::Flag(true) => Some(""),
            _ => None,
        }
    }
}

/// A text that is shown while a check holds.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Condition {
    /// The name of the saved expression, such as `dead end compacted`.
    pub name: String,
    /// Whether the step can no longer be finished. Otherwise the text is a hint.
    pub is_dead_end: bool,
    pub text: Vec<Block>,
}

impl Condition {
    /// `values` are the current values of the step's saved expressions.
    pub fn is_met(&self, values: &[(String, Value)]) -> bool {
        values.iter().any(|(name, value)| *name == self.name && matches!(value, Value::Flag(true)))
    }
}

impl Guidance {
    /// The conditions to show: the first dead end that holds, or else all hints that hold.
    pub fn visible_conditions(&self, values: &[(String, Value)]) -> Vec<&Condition> {
        let holding = self.conditions.iter().filter(|condition| condition.is_met(values));
        match holding.clone().find(|condition| condition.is_dead_end) {
            Some(dead_end) => vec![dead_end],
            None => holding.collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_dead_end_replaces_the_hints() {
        let condition =
            |name: &str| Condition { name: name.into(), is_dead_end: name == "c", text: vec![] };
        let guidance =
            Guidance { conditions: ["a", "b", "c"].map(condition).into(), ..Guidance::default() };
        let shown = |holding: &str| -> String {
            let value = |name: &str| (name.to_string(), Value::Flag(holding.contains(name)));
            guidance
                .visible_conditions(&["a", "b", "c"].map(value))
                .iter()
                .map(|it| &*it.name)
                .collect()
        };
        assert_eq!(["", "b", "ab", "abc"].map(shown), ["", "b", "ab", "c"]);
    }
}
