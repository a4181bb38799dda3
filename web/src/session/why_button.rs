//! The **Why?** button, which the terminal and several views have.

use super::handle::{Request, SessionHandle};
use crate::browser::language::say;
use crate::widgets::extras::{Extra, render_extra};
use why_data::Question;
use yew::prelude::*;

fn ask_callback(session: &SessionHandle, question: Question) -> Callback<MouseEvent> {
    let session = session.clone();
    Callback::from(move |event: MouseEvent| {
        // A click in the terminal would also focus its input.
        event.stop_propagation();
        session.request(Request::Why(question.clone()));
    })
}

/// The style sheet draws its label, so that the text around it can be copied and read by programs.
pub(crate) fn render_why_button(
    session: &SessionHandle,
    question: Question,
    testid: &'static str,
    is_tab_stop: bool,
) -> Html {
    let tabindex = (!is_tab_stop).then_some("-1");
    let onclick = ask_callback(session, question);
    let button = html! {
        <button class="ask-why" aria-label={say("Why?")} data-testid={testid} {tabindex} {onclick} />
    };
    render_extra(Extra::Why, button)
}
