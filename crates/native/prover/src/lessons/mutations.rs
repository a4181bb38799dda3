//! Runs the [mutations](crate::mutations) of a step's solution.

use std::collections::BTreeMap;

use etcdctl::outline::Api;
use lab::InProcess;
use lesson::Problem;

use super::{Verifier, format_unmet_goals};
use crate::mutations::{Setting, mutate};

impl Verifier<'_> {
    /// Checks the mutations of a solution that runs etcdctl. An entry that the step does not need only
    /// shows something, so its changes are left out.
    pub(super) fn check_mutations(&self, session: &mut InProcess, at: usize) -> Vec<Problem> {
        let solution = self.lesson.steps[at].solution.join("\n");
        if !solution.contains("etcdctl ") && !solution.contains("etcdutl ") {
            return Vec::new();
        }
        let options = &self.lesson.options;
        let profile = proto::Profile::parse(&options.profile).expect("the session has started");
        let earlier = self.lesson.steps[..at].iter().flat_map(|step| &step.solution);
        let earlier =
            String::from_iter(self.lesson.start.iter().chain(earlier).map(String::as_str));
        let uses_v2 = earlier
            .rsplit_once("export ETCDCTL_API=")
            .map_or(options.profile == "3.3", |it| it.1.starts_with('2'));
        let setting = Setting {
            profile,
            api: if uses_v2 { Api::V2 } else { Api::V3 },
            has_other_endpoint: false,
        };

        // A failure is a problem with its reasons.
        let mut feedback = |text: &str| {
            let lines = Vec::from_iter(text.lines().map(String::from));
            let failure = |copy: &mut InProcess| match self.attempt_step(copy, at, &lines) {
                Ok(outcome) if outcome.passed => None,
                Ok(outcome) => {
                    Some(self.step_problem(at, &format_unmet_goals(&outcome.evaluation)))
                }
                Err(text) => Some(self.step_problem(at, &text)),
            };
            self.check_on_copy(session, at, failure).pop()
        };

        let mut problems = Vec::new();
        let mut is_needed = BTreeMap::new();
        for mutation in mutate(&solution, setting) {
            let name = &mutation.name;
            let is_illustration = mutation.without_entry.is_some_and(|text| {
                !*is_needed.entry(text).or_insert_with_key(|text| feedback(text).is_some())
            });
            if is_illustration || self.ways[at].excuses.contains(name) {
                continue;
            }
            match (feedback(&mutation.text), mutation.is_equivalent) {
                (Some(failure), true) => {
                    let text = format!(
                        "{} (after the equivalent {name:?}: {:?})",
                        failure.text, mutation.text
                    );
                    problems.push(Problem { text, ..failure });
                }
                (None, false) => {
                    problems.push(self.step_problem(at, &format!("the change {name:?} passes")))
                }
                _ => {}
            }
        }
        problems
    }
}
