//! A bar that leads back to a running exam while the page shows something else.

use super::Clock;
use crate::components::ControllerHandle;
use crate::components::goals::click_callback;
use crate::exam::now_ms;
use crate::language::say;
use crate::state::State;
use yew::prelude::*;

pub(crate) fn render_exam_bar(lab: &ControllerHandle, state: &State) -> Html {
    let learning = &state.activities.learning;
    let is_covered =
        state.library.open || lab.0.shown_exam_task().is_none() && !learning.is_loading();
    // An assignment has its own bar.
    let is_due = is_covered && !lab.0.has_assigned_attempt();
    let attempt = learning.exam.attempt.clone();
    let Some(attempt) = attempt.filter(|it| is_due && it.is_running() && !it.is_over(now_ms()))
    else {
        return html! { <span hidden=true></span> };
    };
    let resume = {
        let attempt = attempt.clone();
        click_callback(lab, move |lab| lab.open_exam(attempt.exam.clone(), Some(attempt.seed)))
    };
    html! {
        <section class="assignment-bar" aria-label={say("Exam")} data-testid="exam-bar">
            <b>{ say("Your exam is still running") }</b>
            <Clock lab={lab.clone()} {attempt} hands_in=false is_unsettled=false />
            <button data-testid="exam-resume" onclick={resume}>{ say("Back to the exam") }</button>
        </section>
    }
}
