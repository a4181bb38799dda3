//! The main navigation in the header.

use super::ControllerHandle;
use super::goals::click_callback;
use crate::activity::ActivityKind;
use crate::controller::Controller;
use crate::language::say;
use crate::state::{Dialog, Event, State};
use draw::library::{Category, TEACHER_AUDIENCE};
use std::rc::Rc;
use yew::prelude::*;

/// An entry of the navigation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Section {
    Playground,
    Lessons,
    Incidents,
    Practice,
    Teach,
}

impl Section {
    pub(crate) fn from_state(state: &State) -> Section {
        let category = match (state.activities.drill.open, state.activities.learning.open) {
            _ if state.library.shows_lessons_for(Some(TEACHER_AUDIENCE)) => return Section::Teach,
            _ if state.library.open => state.library.category,
            (true, _) => Category::Drills,
            (false, true) => state.activities.learning.category(),
            (false, false) => return Section::Playground,
        };
        match category {
            Category::Lessons | Category::Scenes => Section::Lessons,
            Category::Incidents => Section::Incidents,
            Category::Drills | Category::Exams => Section::Practice,
        }
    }
}

pub(super) fn render_nav(lab: &ControllerHandle, current: Section) -> Html {
    let entry = |section: Section,
                 text: AttrValue,
                 testid: &'static str,
                 go: fn(&Rc<Controller>)| {
        let current = (section == current).then_some("page");
        html! { <button aria-current={current} data-testid={testid} onclick={click_callback(lab, go)}>{ text }</button> }
    };
    html! {
        <nav aria-label={say("Main")}>
            { entry(Section::Playground, say("Playground"), "playground-button", open_playground) }
            { entry(Section::Lessons, say("Lessons"), "lessons-button", Controller::toggle_lesson_list) }
            { entry(Section::Practice, say("Practice"), "drills-button", Controller::open_drill_panel) }
            { entry(Section::Incidents, say("Incidents"), "incidents-button", |lab| lab.open_library(Category::Incidents, None)) }
            { entry(Section::Teach, say("Teach"), "teach-button", open_teach_page) }
            <button title={say("See what fills a real etcd snapshot")} data-testid="snapshot-button" onclick={lab.event_callback(Event::Open(Dialog::Snapshot))}>
                { say("Snapshots") }
            </button>
        </nav>
    }
}

fn open_teach_page(lab: &Rc<Controller>) {
    lab.open_library(Category::Lessons, Some(TEACHER_AUDIENCE));
}

fn open_playground(lab: &Rc<Controller>) {
    lab.close_library();
    lab.show_activity(ActivityKind::Playground);
}
