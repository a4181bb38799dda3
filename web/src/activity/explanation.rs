//! Whether the shown activity answers **Why?**. Pure.

use super::guide::step::Phase;
use super::state::State;
use crate::session::params::is_scenario;

impl State {
    /// An exam has no explanations. Nor has an incident, or a step without help, until it is solved.
    pub(crate) fn offers_explanations(&self) -> bool {
        let Some(learning) = self.lesson() else { return true };
        let Some(lesson) = &learning.lesson else { return true };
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
