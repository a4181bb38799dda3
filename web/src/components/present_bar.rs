//! The bar at the bottom of presentation mode: the current step and the keys.

use super::ControllerHandle;
use super::lesson::format_step_position;
use super::teaching::presenter_button;
use crate::language::say;
use crate::state::State;
use yew::prelude::*;

pub(super) fn render_present_bar(lab: &ControllerHandle, state: &State) -> Html {
    if !state.is_presenting {
        return html! { <div class="present-bar" hidden=true></div> };
    }
    let learning = &state.activities.learning;
    let lesson = learning.lesson.as_ref().filter(|_| learning.open && !state.activities.drill.open);
    let position = lesson.map(|lesson| {
        html! {
            <>
                <b>{ format_step_position(lesson, learning.run_to_render().step_index) }</b>
                <span lang={lesson.language.clone()}>{ &lesson.title }</span>
            </>
        }
    });
    let key = |key: &'static str, effect: AttrValue| {
        html! { <li><kbd translate="no">{ key }</kbd>{ effect }</li> }
    };
    html! {
        <section class="present-bar" aria-label={say("Presentation")} data-testid="present-bar">
            <p>{ position }</p>
            { presenter_button(lab) }
            <ul>
                { key("\u{2192}", say("next")) }
                { key("\u{2190}", say("replay")) }
                { key("Esc", say("exit")) }
            </ul>
        </section>
    }
}
