//! The navigation between the four places.

use crate::activity::ActivityKind;
use crate::app::controller::Controller;
use crate::app::controller::address::{follow_section, push_history_entry};
use crate::app::controller::handle::{ControllerHandle, click_callback};
use crate::app::controller::puzzle::{is_teachers, shown_puzzle};
use crate::app::controller::switch::{current_activity, show_activity};
use crate::app::library::{close_library, open_section};
use crate::app::state::State;
use crate::browser::language::say;
use crate::session::section::{Place, Section};
use std::rc::Rc;
use yew::prelude::*;

/// The place of the shown section or activity.
pub(crate) fn shown_place(controller: &Controller, state: &State) -> Place {
    let activities = &state.activities;
    match (state.page.library.section, shown_puzzle(controller)) {
        (Some(section), _) => section.place(),
        (_, Some(id)) if is_teachers(&id) => Place::Teach,
        (_, Some(_)) => Place::Practice,
        _ if activities.drill.open => Place::Practice,
        _ if activities.learning.open => activities.learning.section().place(),
        _ => Place::Playground,
    }
}

pub(crate) fn render_nav(controller: &ControllerHandle, current: Place) -> Html {
    let entry = |text, testid: &'static str, section: Option<Section>| {
        let place = section.map_or(Place::Playground, Section::place);
        let onclick = click_callback(controller, move |controller| match section {
            Some(section) => open_section(controller, section),
            None => open_playground(controller),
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

fn open_playground(controller: &Rc<Controller>) {
    if current_activity(controller).kind != ActivityKind::Playground {
        push_history_entry();
    }
    close_library(controller);
    show_activity(controller, ActivityKind::Playground);
    follow_section(controller);
}
