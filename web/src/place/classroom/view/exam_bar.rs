//! A bar that leads back to a running exam while the page shows something else.

use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::exam::view::Clock;
use crate::activity::link::Link;
use crate::activity::state::State;
use crate::browser::language::say;
use crate::browser::now_ms;
use crate::widgets::button::button;
use yew::prelude::*;

pub(crate) fn render_exam_bar(page: &ActivityHandle, state: &State) -> Html {
    // An assignment has its own bar.
    let is_due = (state.page.library.is_open() || !state.is_exam())
        && !state.page.learner.has_assigned_attempt();
    let attempt = state.page.learner.exam.attempt.clone();
    let Some(attempt) = attempt.filter(|it| is_due && it.is_running() && !it.is_over(now_ms()))
    else {
        return html! { <span hidden=true /> };
    };
    let resume = page.callback(Link::exam(attempt.exam.clone(), attempt.seed));
    html! {
        <section class="assignment-bar" aria-label={say("Exam")} data-testid="exam-bar">
            <b>{ say("Your exam is still running") }</b>
            <Clock page={page.clone()} {attempt} hands_in=false is_unsettled=false />
            { button("exam-resume", say("Back to the exam")).on_click(resume) }
        </section>
    }
}
