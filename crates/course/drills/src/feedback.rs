//! Chooses the one sentence that a learner gets about an attempt.
//!
//! Every check of a step reports the present values of its saved expressions. A drill adds some of
//! its own, which show what else has happened beside the unmet goals.

use host_query::{GoalView, ReasonKind, StepEvaluation, Value};
use primitives::{Sentence, fill};

use crate::Pattern;

/// Begins the names of these saves, so that they differ from an author's.
const PREFIX: &str = "feedback-";

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Feedback {
    /// The index of the unmet goal that it is shown with.
    pub goal: usize,
    pub sentence: Sentence,
    /// The learner has destroyed something that the task needs.
    pub needs_reset: bool,
    /// It names no difference between the attempt and the task.
    pub is_vague: bool,
}

impl Pattern {
    /// The saves that [`Pattern::feedback`] reads, with placeholders.
    pub(crate) fn feedback_saves(&self) -> Vec<(String, String)> {
        let flag =
            |name: String, check: &str| (format!("{PREFIX}{name}"), format!("({check}) && true"));
        // Only a step that asks about requests gets them, and a reason may name the last one.
        let mut saves = vec![(format!("{PREFIX}requests"), "received(*)".into())];
        for (at, mistake) in self.mistakes.iter().enumerate() {
            saves.push(flag(format!("mistake-{at}"), &mistake.check));
        }
        // A drill's only goal never holds at the start.
        for (at, goal) in self.goals.iter().enumerate().filter(|_| self.goals.len() > 1) {
            saves.push(flag(format!("met-{at}"), &goal.check));
            saves.push(flag(format!("was-met-{at}"), &format!("saved({PREFIX}met-{at})")));
        }
        if let Some(first) = self.first_step() {
            let check = format!("etcdctl({first})==1 && etcdctl(*)==1 && !ran(/./, rc!=0)");
            saves.push(flag("first-step".into(), &check));
        }
        saves
    }

    /// The drill's command, if the solution begins with it and ends with another.
    fn first_step(&self) -> Option<&str> {
        let command = self.commands.first()?;
        let mut runs = self.solution.lines().filter_map(|it| Some(it.split_once("etcdctl ")?.1));
        let first = runs.next()?;
        let last = runs.next_back()?;
        let is_plain = command.chars().all(|it| it.is_ascii_lowercase() || " -".contains(it));
        let is_first = first.starts_with(command) && !last.contains(command);
        (is_plain && is_first && !self.is_lookup()).then_some(command)
    }

    /// `None` if all goals are met, or if the learner has only taken a right first step.
    pub fn feedback(&self, seed: u64, evaluation: &StepEvaluation) -> Option<Feedback> {
        let values = self.values(seed);
        let holds = |name: &str| {
            let mut saves = evaluation.saves.iter();
            saves.any(|it| it.0.strip_prefix(PREFIX) == Some(name) && it.1 == Value::Flag(true))
        };
        let find = |is_wanted: &dyn Fn(usize, &GoalView) -> bool| {
            let mut goals = evaluation.goals.iter().enumerate();
            goals.position(|(at, goal)| !goal.met && is_wanted(at, goal))
        };
        let first_unmet = find(&|_, _| true)?;
        let undone = find(&|at, _| holds(&format!("was-met-{at}")));

        let mut mistakes = self.mistakes.iter().enumerate();
        if let Some((_, mistake)) = mistakes.find(|(at, _)| holds(&format!("mistake-{at}"))) {
            return Some(Feedback {
                goal: undone.unwrap_or(first_unmet),
                sentence: values.sentence(&mistake.feedback),
                needs_reset: mistake.needs_reset || undone.is_some(),
                is_vague: false,
            });
        }

        let near_miss = || find(&|_, goal| goal.kind == Some(ReasonKind::NearMiss));
        let other = || find(&|_, goal| goal.kind != Some(ReasonKind::Vague)).unwrap_or(first_unmet);
        let at = undone.or_else(near_miss).or_else(|| (!holds("first-step")).then(other))?;
        let goal = &evaluation.goals[at];
        let own = self.goals.get(at).map(|it| &it.feedback);
        // The judge expands `{why}` and `{is}`, but only in English.
        let own = own.map(|it| values.sentence(it)).filter(|it| it.to_string() == goal.reason);
        let sentence = own.or_else(|| goal.sentence.clone());
        Some(Feedback {
            goal: at,
            sentence: sentence.unwrap_or_else(|| Sentence::verbatim(&goal.reason)),
            needs_reset: undone.is_some(),
            is_vague: goal.kind == Some(ReasonKind::Vague),
        })
    }
}

impl Feedback {
    /// The sentence, and the offer of a reset if one is needed.
    pub fn text(&self) -> Sentence {
        if !self.needs_reset {
            return self.sentence.clone();
        }
        fill("{reason}. Reset the drill to start again", &[]).with("reason", self.sentence.clone())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::built_in_patterns;

    /// The feedback on `lease-put`, whose goals give these reasons while these saves hold.
    fn feedback(reasons: [Option<Sentence>; 2], holding: &[&str]) -> Option<String> {
        let pattern = built_in_patterns().into_iter().find(|it| it.id == "lease-put").unwrap();
        let goal = |sentence: Option<Sentence>| GoalView {
            met: sentence.is_none(),
            kind: (sentence == Some("near b".into())).then_some(ReasonKind::NearMiss),
            reason: sentence.as_ref().map(ToString::to_string).unwrap_or_default(),
            sentence,
            ..GoalView::default()
        };
        let save = |(name, _): (String, String)| {
            let holds = holding.iter().any(|it| name == format!("{PREFIX}{it}"));
            (name, Value::Flag(holds))
        };
        let saves = pattern.feedback_saves().into_iter().map(save).collect();
        let evaluation = StepEvaluation { goals: reasons.map(goal).into(), saves };
        pattern.feedback(1, &evaluation).map(|it| it.text().to_string())
    }

    #[test]
    fn the_most_telling_reason_is_chosen_and_a_right_first_step_gets_none() {
        let plain = || [Some("a".into()), Some("b".into())];
        let near = || [Some("a".into()), Some("near b".into())];
        assert_eq!(feedback([None, None], &["mistake-0"]), None);
        assert_eq!(feedback(plain(), &[]).unwrap(), "a");
        assert_eq!(feedback(plain(), &["first-step"]), None);
        assert_eq!(feedback(near(), &["first-step"]).unwrap(), "near b");
        assert_eq!(feedback(plain(), &["was-met-1"]).unwrap(), "b. Reset the drill to start again");
        assert!(feedback(near(), &["mistake-0"]).unwrap().starts_with("the lease exists"));
    }
}
