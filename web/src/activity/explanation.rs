//! Whether the shown activity answers **Why?** and the search. Pure.

use super::guide::step::Phase;
use super::learner::Coursework;
use super::state::State;
use crate::session::params::is_scenario;

/// Which answers the search may give. It always explains flags.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LookUp {
    Free,
    CountsAsHint,
    FlagsOnly,
}

impl State {
    pub(crate) fn look_up(&self) -> LookUp {
        let learner = &self.page.learner;
        let rule = |work: &dyn Coursework, is_incident| match () {
            () if !work.may_help(learner) => LookUp::FlagsOnly,
            () if is_incident || work.assigned_step(learner).is_some() => LookUp::CountsAsHint,
            () => LookUp::Free,
        };
        match (self.lesson(), self.drill()) {
            _ if self.is_exam() => LookUp::FlagsOnly,
            (Some(it), _) if it.run.phase != Phase::Passed && it.current_step().is_some() => {
                rule(it, !self.offers_explanations())
            }
            (_, Some(it)) if it.phase != Phase::Passed => rule(it, false),
            _ => LookUp::Free,
        }
    }

    /// An exam has no explanations, and a case has its debrief instead. An incident, or a step
    /// without help, has none until it is solved.
    pub(crate) fn offers_explanations(&self) -> bool {
        let Some(learning) = self.lesson() else { return true };
        let Some(lesson) = &learning.lesson else { return true };
        let is_solved = learning.run.phase == Phase::Passed || learning.current_step().is_none();
        if is_scenario(&lesson.id) {
            is_solved && lesson.id.starts_with("incident.") && learning.search.is_none()
        } else {
            is_solved || learning.allows_help()
        }
    }
    /// Whether a console line would give the task away.
    pub(crate) fn refuses(&self, line: &str) -> bool {
        let hides_cluster = self.lesson().is_some_and(|it| it.hides_cause());
        (asks_why(line) && !self.offers_explanations())
            || (hides_cluster && calls_lab(line, "status"))
    }
}

/// Whether a console line asks for an explanation.
pub(crate) fn asks_why(line: &str) -> bool {
    calls_lab(line, "why")
}

fn calls_lab(line: &str, command: &str) -> bool {
    let words = || {
        line.split([' ', '\t', '\n', ';', '&', '|', '(', ')', '\'', '"'])
            .filter(|it| !it.is_empty())
    };
    words().zip(words().skip(1)).any(|pair| pair == ("lab", command))
}
