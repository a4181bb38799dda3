//! Orders the steps so that no picture shows a change before the step that states it.

use timeline::facts::{ClusterState, MemberIndex, MemberState};

use crate::Sentence;
use crate::draft::Draft;
use why_data::Step;

/// Whether a state shows a change.
pub(crate) type Shows = Box<dyn Fn(&ClusterState) -> bool>;

impl Draft<'_> {
    /// Keeps the step with this sentence ahead of every picture that shows its change.
    pub(crate) fn states_change(
        &mut self,
        text: &Sentence,
        member: MemberIndex,
        is_shown: impl Fn(&MemberState) -> bool + 'static,
    ) {
        self.changes.push((text.clone(), Box::new(move |it| is_shown(&it.members[member]))));
    }

    /// Moves each step to the time of its change, if an earlier step's picture already shows it.
    pub(crate) fn tell_changes_in_time(&self, steps: &mut Vec<Step>) {
        for (text, is_shown) in &self.changes {
            let Some(own) = steps.iter().position(|it| it.text == *text) else { continue };
            let Some(last) = steps[..own].iter().rposition(|it| !is_shown(&it.state)) else {
                continue;
            };
            if last + 1 == own {
                continue;
            }

            let next_us = steps[last + 1].state.time_us;
            let change_us = self.first_time(steps[last].state.time_us + 1, next_us, is_shown);
            // If another step has the same instant, its picture and its sentence are about that.
            let step = steps.remove(own);
            if change_us < next_us {
                let [before, state] = [change_us - 1, change_us].map(|it| self.state_at(it));
                steps.insert(last + 1, Step { before, state, ..step });
            }
        }
    }
}
