//! The main navigation in the header.

use crate::activity::ActivityKind;
use crate::activity::drill::run::open_drill_panel;
use crate::activity::lesson::run::push_history_entry;
use crate::activity::sessions::Presence;
use crate::activity::switch::{presence_of, show_activity};
use crate::library::{close_library, open_library, toggle_lesson_list};
use crate::page::language::say;
use crate::page::{Dialog, PageEvent};
use crate::session::controller::Controller;
use crate::state::State;
use crate::widgets::ControllerHandle;
use crate::widgets::goals::click_callback;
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
            _ if state.page.library.shows_lessons_for(Some(TEACHER_AUDIENCE)) => {
                return Section::Teach;
            }
            _ if state.page.library.open => state.page.library.category,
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

pub(crate) fn render_nav(controller: &ControllerHandle, current: Section) -> Html {
    let entry = |section: Section,
                 text: AttrValue,
                 testid: &'static str,
                 go: fn(&Rc<Controller>)| {
        let current = (section == current).then_some("page");
        html! { <button aria-current={current} data-testid={testid} onclick={click_callback(controller, go)}>{ text }</button> }
    };
    html! {
        <nav aria-label={say("Main")}>
            { entry(Section::Playground, say("Playground"), "playground-button", open_playground) }
            { entry(Section::Lessons, say("Lessons"), "lessons-button", toggle_lesson_list) }
            { entry(Section::Practice, say("Practice"), "drills-button", open_drill_panel) }
            { entry(Section::Incidents, say("Incidents"), "incidents-button", |controller| open_library(controller, Category::Incidents, None)) }
            { entry(Section::Teach, say("Teach"), "teach-button", open_teach_page) }
            <button title={say("See what fills a real etcd snapshot")} data-testid="snapshot-button" onclick={controller.event_callback(PageEvent::Open(Dialog::Snapshot))}>
                { say("Snapshots") }
            </button>
        </nav>
    }
}

fn open_teach_page(controller: &Rc<Controller>) {
    open_library(controller, Category::Lessons, Some(TEACHER_AUDIENCE));
}

fn open_playground(controller: &Rc<Controller>) {
    close_library(controller);
    if presence_of(controller, ActivityKind::Lesson) == Presence::Shown {
        push_history_entry();
    }
    show_activity(controller, ActivityKind::Playground);
}
