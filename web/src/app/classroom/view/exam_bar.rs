//! A bar that leads back to a running exam while the page shows something else.

use crate::activity::lesson::exam::view::Clock;
use crate::app::classroom::has_assigned_attempt;
use crate::app::controller::exam::{open_exam, shown_exam_task};
use crate::app::controller::handle::{ControllerHandle, click_callback};
use crate::app::state::State;
use crate::browser::language::say;
use crate::browser::now_ms;
use yew::prelude::*;

pub(crate) fn render_exam_bar(controller: &ControllerHandle, state: &State) -> Html {
    let learning = &state.activities.learning;
    let is_covered = state.page.library.is_open()
        || shown_exam_task(controller).is_none() && !learning.is_loading();
    // An assignment has its own bar.
    let is_due = is_covered && !has_assigned_attempt(controller);
    let attempt = learning.exam.attempt.clone();
    let Some(attempt) = attempt.filter(|it| is_due && it.is_running() && !it.is_over(now_ms()))
    else {
        return html! { <span hidden=true /> };
    };
    let resume = {
        let attempt = attempt.clone();
        click_callback(controller, move |controller| {
            open_exam(controller, attempt.exam.clone(), Some(attempt.seed))
        })
    };
    html! {
        <section class="assignment-bar" aria-label={say("Exam")} data-testid="exam-bar">
            <b>{ say("Your exam is still running") }</b>
            <Clock page={controller.activity()} {attempt} hands_in=false is_unsettled=false />
            <button data-testid="exam-resume" onclick={resume}>{ say("Back to the exam") }</button>
        </section>
    }
}
