//! The parts of a step that react to the learner: answer fields, state hints, dead ends and the
//! experiment of a prediction.
//!
//! A lesson's file holds `(Lesson, Vec<Guidance>)`, with one [`Guidance`] for each step. A
//! condition's check is one of the step's saved expressions, so every goal check reports its value.

use host_query::{AttemptOutcome, GoalView, ReasonOrigin, Value};
use lesson_data::Block;
use primitives::{Sentence, fill};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Guidance {
    /// The index of a goal, and a name that its check passes to `answer`. Each name occurs once.
    pub answers: Vec<(usize, String)>,
    pub conditions: Vec<Condition>,
    pub experiment: Option<Experiment>,
    /// The words after `lab why`, of the question that is answered once the step is passed.
    pub question: Option<String>,
    /// On slides, this many lines of the solution run before the prediction is asked.
    pub lead_lines: Option<usize>,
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

/// A condition that the learner sees.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ShownCondition<'c> {
    pub condition: &'c Condition,
    /// An earlier attempt has made it hold, so the latest one gets a reason too.
    pub is_from_earlier: bool,
}

impl Guidance {
    /// A dead end that holds, or else a hint about the latest attempt, or else one that still holds.
    pub fn shown_condition(
        &self,
        values: &[(String, Value)],
        fresh_saves: &[String],
        attempt: &AttemptOutcome,
    ) -> Option<ShownCondition<'_>> {
        let is_fresh =
            |it: &Condition| *attempt == AttemptOutcome::NotMade || fresh_saves.contains(&it.name);
        let holding = self
            .conditions
            .iter()
            .filter(|it| it.is_met(values) || (!it.is_dead_end && fresh_saves.contains(&it.name)));
        let condition = holding.min_by_key(|it| (!it.is_dead_end, !is_fresh(it)))?;
        Some(ShownCondition {
            condition,
            is_from_earlier: !condition.is_dead_end && !is_fresh(condition),
        })
    }
}

/// The index of the unmet goal whose reason a learner sees, and that reason, after the error of a
/// command that has failed.
pub fn choose_reason(goals: &[GoalView], attempt: &AttemptOutcome) -> Option<(usize, Sentence)> {
    let unmet = goals.iter().enumerate().filter(|(_, goal)| !goal.met && !goal.reason.is_empty());
    let first = unmet.clone().next()?;
    let latest = unmet.clone().find(|(_, goal)| goal.origin == ReasonOrigin::LatestAttempt);
    let (at, goal) =
        latest.filter(|_| first.1.origin == ReasonOrigin::EarlierAttempt).unwrap_or(first);

    let mut reason = goal.sentence.clone().unwrap_or_else(|| goal.reason.clone().into());
    if goal.origin == ReasonOrigin::EarlierAttempt {
        reason = fill("from an earlier attempt: {reason}", &[]).with("reason", reason);
    }
    if let Some(trouble) = attempt.trouble().filter(|it| !goal.reason.contains(&it.to_string())) {
        reason = fill("{first}; {rest}", &[]).with("first", trouble.clone()).with("rest", reason);
    }
    Some((at, reason))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_dead_end_replaces_the_hints_and_a_fresh_hint_an_earlier_one() {
        let condition =
            |name: &str| Condition { name: name.into(), is_dead_end: name == "c", text: vec![] };
        let guidance =
            Guidance { conditions: ["a", "b", "c"].map(condition).into(), ..Guidance::default() };
        let shown = |holding: &str, fresh: &str| {
            let values = ["a", "b", "c"].map(|it| (it.into(), Value::Flag(holding.contains(it))));
            let shown = guidance.shown_condition(&values, &[fresh.into()], &AttemptOutcome::Ended);
            shown.map(|it| (it.condition.name.as_str(), it.is_from_earlier))
        };
        assert_eq!(shown("", ""), None);
        assert_eq!(shown("ab", "b"), Some(("b", false)));
        assert_eq!(shown("ab", ""), Some(("a", true)));
        assert_eq!(shown("abc", "b"), Some(("c", false)));
    }
}
