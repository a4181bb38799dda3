//! Chooses the one sentence that a learner gets about an attempt.
//!
//! Every check of a step reports the present values of its saved expressions. A drill adds some of
//! its own, which show what else has happened beside the unmet goals.

use host_query::{AttemptOutcome, GoalView, ReasonKind, ReasonOrigin, StepEvaluation, Value};
use primitives::{Sentence, fill};

use crate::{Mistake, Pattern};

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
    /// It is not about the latest attempt, but about something that an earlier one has left.
    pub is_from_earlier: bool,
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

    /// `None` if all goals are met, if the attempt has only just begun, or if it is a right first step.
    pub fn feedback(&self, seed: u64, evaluation: &StepEvaluation) -> Option<Feedback> {
        let values = self.values(seed);
        let is_named = |save: &str, name: &str| save.strip_prefix(PREFIX) == Some(name);
        let holds = |name: &str| {
            evaluation.saves.iter().any(|it| is_named(&it.0, name) && it.1 == Value::Flag(true))
        };
        let is_fresh = |name: &str| evaluation.fresh_saves.iter().any(|it| is_named(it, name));
        let find = |is_wanted: &dyn Fn(usize, &GoalView) -> bool| {
            let mut goals = evaluation.goals.iter().enumerate();
            goals.position(|(at, goal)| !goal.met && is_wanted(at, goal))
        };
        let first_unmet = find(&|_, _| evaluation.attempt != AttemptOutcome::Running)?;
        let undone = find(&|at, _| holds(&format!("was-met-{at}")));

        let plain = |goal, sentence| Feedback {
            goal,
            sentence,
            needs_reset: undone.is_some(),
            is_vague: false,
            is_from_earlier: false,
        };
        let mistake = |is_wanted: &dyn Fn(&str, &Mistake) -> bool| {
            let mut all = self.mistakes.iter().zip((0..).map(|at| format!("mistake-{at}")));
            let (mistake, name) = all.find(|(mistake, name)| is_wanted(name, mistake))?;
            Some(Feedback {
                needs_reset: mistake.needs_reset || undone.is_some(),
                is_from_earlier: !is_fresh(&name),
                ..plain(undone.unwrap_or(first_unmet), values.sentence(&mistake.feedback))
            })
        };
        let reason = |at: usize| {
            let goal = &evaluation.goals[at];
            let own = self.goals.get(at).map(|it| values.sentence(&it.feedback));
            // The judge expands `{why}` and `{is}`, but only in English.
            let sentence = own.filter(|it| it.to_string() == goal.reason).or(goal.sentence.clone());
            Feedback {
                is_vague: goal.kind == Some(ReasonKind::Vague),
                is_from_earlier: goal.origin == ReasonOrigin::EarlierAttempt,
                ..plain(at, sentence.unwrap_or_else(|| Sentence::verbatim(&goal.reason)))
            }
        };
        let latest = |is_wanted: fn(Option<ReasonKind>) -> bool| {
            find(&|_, it| it.origin == ReasonOrigin::LatestAttempt && is_wanted(it.kind))
                .map(reason)
        };

        // Damage comes first, because no further attempt can pass while it stands.
        let urgent = mistake(&|name, it| it.needs_reset && is_fresh(name))
            .or_else(|| mistake(&|name, it| it.needs_reset && holds(name)))
            .or_else(|| {
                mistake(&|name, _| is_fresh(name)).filter(|_| {
                    undone.is_none_or(|at| {
                        evaluation.goals[at].origin != ReasonOrigin::EarlierAttempt
                    })
                })
            })
            .or_else(|| undone.map(reason))
            .or_else(|| latest(|kind| kind == Some(ReasonKind::NearMiss)))
            .or_else(|| Some(plain(first_unmet, evaluation.attempt.trouble()?.clone())));
        if urgent.is_some() || is_fresh("first-step") {
            return urgent;
        }
        latest(|kind| kind != Some(ReasonKind::Vague))
            .or_else(|| mistake(&|name, _| holds(name)))
            .or_else(|| find(&|_, goal| goal.kind != Some(ReasonKind::Vague)).map(reason))
            .or_else(|| Some(reason(first_unmet)))
    }
}

impl Feedback {
    /// The sentence, with its origin if that is an earlier attempt, and the offer of a reset.
    pub fn text(&self) -> Sentence {
        let mut text = self.sentence.clone();
        if self.is_from_earlier {
            text = fill("from an earlier attempt: {reason}", &[]).with("reason", text);
        }
        if self.needs_reset {
            text = fill("{reason}. Reset the drill to start again", &[]).with("reason", text);
        }
        text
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
            origin: ReasonOrigin::LatestAttempt,
            ..GoalView::default()
        };
        let save = |(name, _): (String, String)| {
            let holds = holding.iter().any(|it| name == format!("{PREFIX}{it}"));
            (name, Value::Flag(holds))
        };
        let saves = pattern.feedback_saves().into_iter().map(save).collect();
        let evaluation = StepEvaluation {
            goals: reasons.map(goal).into(),
            saves,
            fresh_saves: holding.iter().map(|it| format!("{PREFIX}{it}")).collect(),
            ..StepEvaluation::default()
        };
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
