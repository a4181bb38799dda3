//! The bar at the bottom of presentation mode: the current step, the keys and **Next**.

use super::window::render_open_button;
use super::{NextAction, advance_presentation, next_presenter_action, set_presenting};
use crate::activity::lesson::view::format_step_position;
use crate::app::controller::handle::{ControllerHandle, click_callback, render_button};
use crate::app::state::State;
use crate::browser::language::say;
use yew::prelude::*;

pub(crate) fn render_present_bar(controller: &ControllerHandle, state: &State) -> Html {
    if !state.page.is_presenting {
        return html! { <div class="present-bar" hidden=true /> };
    }
    let learning = &state.activities.learning;
    let lesson = learning.lesson.as_ref().filter(|_| learning.open && !state.activities.drill.open);
    let position = lesson.map(|lesson| {
        let at = learning.reading.unwrap_or(learning.run_to_render().step_index);
        let is_summary = at >= lesson.steps.len() && learning.run.is_replayed;
        html! {
            <>
                <b>{ if is_summary { say("Summary") } else { format_step_position(lesson, at).into() } }</b>
                <span lang={lesson.language.clone()}>{ &lesson.title }</span>
                <span class="chip warn" hidden={learning.reading.is_none()}>
                    { say("Only the text has gone back") }
                </span>
            </>
        }
    });
    let is_replaying = state.shows_diagram() && state.session.diagram.replays.is_paused();
    let key = |key: &'static str, effect: AttrValue| {
        html! { <li><kbd translate="no">{ key }</kbd>{ effect }</li> }
    };
    html! {
        <section class="present-bar" aria-label={say("Presentation")} data-testid="present-bar">
            <p>{ position }</p>
            if state.shows_board(controller) {
                { render_button(controller, say("Exit"), "", "present-exit", |it| set_presenting(it, false)) }
            } else {
                { render_open_button(controller) }
            }
            <ul>
                { key("\u{2192}", say("next")) }
                { key("\u{2190}", say("back")) }
                { key("Esc", say(if is_replaying { "skip" } else { "exit" })) }
            </ul>
            if !state.shows_board(controller) && !state.covers_panes() && state.activities.story.is_none() {
                <button
                    class="primary present-next"
                    disabled={next_presenter_action(controller) == NextAction::Wait}
                    title={say("Next (\u{2192})")}
                    data-testid="present-next"
                    onclick={click_callback(controller, advance_presentation)}
                >
                    { say("Next") }
                </button>
            }
        </section>
    }
}
