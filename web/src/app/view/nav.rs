//! The navigation between the four places.

use crate::app::controller::address::open_section;
use crate::app::controller::handle::ControllerHandle;
use crate::browser::language::say;
use crate::session::section::{Place, Section};
use crate::widgets::button::button;
use yew::prelude::*;

pub(crate) fn render_nav(controller: &ControllerHandle, current: Place) -> Html {
    let entry = |text, testid: &'static str, section: Option<Section>| {
        let place = section.map_or(Place::Playground, Section::place);
        let onclick = controller.on_click(move |controller| match section {
            Some(section) => open_section(controller, section),
            None => crate::app::controller::switch::open_playground(controller),
        });
        button(testid, text)
            .class("borderless")
            .with("aria-current", (place == current).then_some("page"))
            .on_click(onclick)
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
