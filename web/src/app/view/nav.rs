//! The navigation between the four places.

use crate::app::controller::address::open_section;
use crate::app::controller::handle::{ControllerHandle, click_callback};
use crate::browser::language::say;
use crate::session::section::{Place, Section};
use yew::prelude::*;

pub(crate) fn render_nav(controller: &ControllerHandle, current: Place) -> Html {
    let entry = |text, testid: &'static str, section: Option<Section>| {
        let place = section.map_or(Place::Playground, Section::place);
        let onclick = click_callback(controller, move |controller| match section {
            Some(section) => open_section(controller, section),
            None => crate::app::controller::switch::open_playground(controller),
        });
        html! {
            <button
                class="borderless"
                aria-current={(place == current).then_some("page")}
                data-testid={testid}
                {onclick}
            >
                { text }
            </button>
        }
    };
    html! {
        <nav class="places" aria-label={say("Main")}>
            { entry(say("Playground"), "playground-button", None) }
            { entry(say("Lessons"), "lessons-button", Some(Section::Lessons)) }
            { entry(say("Practice"), "drills-button", Some(Section::Commands)) }
            { entry(say("Teach"), "teach-button", Some(Section::Demonstrations)) }
        </nav>
    }
}
