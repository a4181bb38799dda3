//! **Why?**: the rules for asking a question. Pure.
//!
//! The facts are fetched once, so the answer describes the moment at which it was asked for.

use super::State;
use super::rules::Rules;
use crate::activity::learner::assignment::request_help;
use crate::activity::lesson::Phase;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::session::params::is_scenario;
use why::Question;

impl State {
    /// An exam has no explanations. Nor has an incident, or a step without help, until it is solved.
    pub(crate) fn offers_explanations(&self) -> bool {
        let learning = &self.activities.learning;
        let Some(lesson) = learning.shown_lesson() else { return true };
        let is_solved = learning.run.phase == Phase::Passed || learning.current_step().is_none();
        if is_scenario(&lesson.id) {
            is_solved && lesson.id.starts_with("incident.")
        } else {
            is_solved || learning.allows_help()
        }
    }
}

/// Whether a console line asks for an explanation.
pub(crate) fn asks_why(line: &str) -> bool {
    let words = || line.split([' ', '\t', '\n', ';', '&', '|', '(']).filter(|it| !it.is_empty());
    words().zip(words().skip(1)).any(|pair| pair == ("lab", "why"))
}

/// In an assignment or a look-up drill, an explanation counts as a hint.
pub(super) fn count_as_help(rules: &mut Rules<'_>) {
    crate::activity::drill::update::count_look(&mut rules.drill());
    let learning = &rules.own.learning;
    if learning.open && learning.run.phase == Phase::Open && learning.current_step().is_some() {
        request_help(&mut rules.lesson());
    }
}

/// Answers the user's question.
pub(super) fn ask(rules: &mut Rules<'_>, question: Question) {
    count_as_help(rules);
    rules.open_explanation(question);
    rules.state.reduce(Event::Show(Pane::Cluster));
}
