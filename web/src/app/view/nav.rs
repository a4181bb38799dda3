//! The main navigation in the header.

use super::cheat_sheet::open_cheat_sheet;
use super::language_select::render_language_select;
use crate::activity::ActivityKind;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::app::controller::Controller;
use crate::app::controller::drill::open_drill_panel;
use crate::app::controller::handle::{ControllerHandle, click_callback};
use crate::app::controller::lesson::{push_history_entry, update_url};
use crate::app::controller::puzzle::shown_puzzle;
use crate::app::controller::sessions::Presence;
use crate::app::controller::story::{begin_story, begin_story_number};
use crate::app::controller::switch::{presence_of, show_activity};
use crate::app::library::{close_library, open_library, toggle_lesson_list};
use crate::app::state::State;
use crate::browser::language::say;
use crate::session::params::WHITEBOARD;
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
    pub(crate) fn new(controller: &Controller, state: &State) -> Section {
        let category = match (state.activities.drill.open, state.activities.learning.open) {
            _ if state.page.library.shows_lessons_for(Some(TEACHER_AUDIENCE)) => {
                return Section::Teach;
            }
            _ if state.page.library.open => state.page.library.category,
            _ if shown_puzzle(controller)
                .is_some_and(|id| id == WHITEBOARD || id.starts_with("logs-classic-")) =>
            {
                return Section::Teach;
            }
            _ if shown_puzzle(controller).is_some() => Category::Puzzles,
            (true, _) => Category::Drills,
            (false, true) => state.activities.learning.category(),
            (false, false) => return Section::Playground,
        };
        match category {
            Category::Lessons | Category::Scenes => Section::Lessons,
            Category::Incidents => Section::Incidents,
            Category::Drills | Category::Exams | Category::Puzzles => Section::Practice,
        }
    }
}

fn render_link(
    controller: &ControllerHandle,
    (text, title): (AttrValue, Option<AttrValue>),
    testid: &'static str,
    is_current: bool,
    go: fn(&Rc<Controller>),
) -> Html {
    let current = is_current.then_some("page");
    html! {
        <button
            class="borderless"
            {title}
            aria-current={current}
            data-testid={testid}
            onclick={click_callback(controller, go)}
        >
            { text }
        </button>
    }
}

pub(crate) fn render_nav(controller: &ControllerHandle, current: Section) -> Html {
    let entry = |section, text, testid, go| {
        render_link(controller, (text, None), testid, section == current, go)
    };
    html! {
        <nav aria-label={say("Main")}>
            { entry(Section::Playground, say("Playground"), "playground-button", open_playground) }
            { entry(Section::Lessons, say("Lessons"), "lessons-button", toggle_lesson_list) }
            { entry(Section::Practice, say("Practice"), "drills-button", open_drill_panel) }
            { entry(Section::Teach, say("Teach"), "teach-button", open_teach_page) }
        </nav>
    }
}

/// The links that the simple view keeps in a menu.
pub(crate) fn render_other_links(
    controller: &ControllerHandle,
    current: Section,
    is_simple: bool,
) -> Html {
    let link =
        |text, title, testid, go| render_link(controller, (text, Some(title)), testid, false, go);
    html! {
        <>
            {
                for is_simple.then(|| {
                    render_link(
                        controller,
                        (say("How etcd works"), None),
                        "story-button",
                        false,
                        begin_story,
                    )
                })
            }
            {
                for is_simple.then(|| {
                    render_link(
                        controller,
                        (say("Growing and repairing a cluster"), None),
                        "story-membership-button",
                        false,
                        |it| begin_story_number(it, 1),
                    )
                })
            }
            {
                for is_simple.then(|| {
                    render_link(
                        controller,
                        (say("What Kubernetes keeps in etcd"), None),
                        "story-registry-button",
                        false,
                        |it| begin_story_number(it, 2),
                    )
                })
            }
            {
                for is_simple.then(|| {
                    render_link(controller, (say("Puzzles"), None), "puzzles-button", false, |it| {
                        open_library(it, Category::Puzzles, None)
                    })
                })
            }
            { render_link(
                controller,
                (say("Incidents"), None),
                "incidents-button",
                current == Section::Incidents,
                |it| open_library(it, Category::Incidents, None),
            ) }
            { link(
                say("Snapshots"),
                say("See what fills a real etcd snapshot"),
                "snapshot-button",
                |it| it.dispatch(PageEvent::Open(Dialog::Snapshot)),
            ) }
            { link(
                say("Cheat sheet"),
                say("etcdctl v2, v3 and etcdutl side by side (e)"),
                "cheats-button",
                open_cheat_sheet,
            ) }
            { link(
                say("What is real"),
                say("Which parts are real and which are simulated"),
                "honest-button",
                |it| it.dispatch(PageEvent::Open(Dialog::WhatIsReal)),
            ) }
            { render_language_select(controller, "language") }
            { for is_simple.then(|| render_view_switch(controller, true)) }
        </>
    }
}

/// The button that leaves or enters the simple view.
pub(crate) fn render_view_switch(controller: &ControllerHandle, is_simple: bool) -> Html {
    let switch = click_callback(controller, move |controller| {
        controller.dispatch(PageEvent::Simple(!is_simple));
        update_url(controller);
    });
    let text = say(if is_simple { "Show all controls" } else { "Show fewer controls" });
    html! { <button data-testid="view-switch" onclick={switch}>{ text }</button> }
}

fn open_teach_page(controller: &Rc<Controller>) {
    open_library(controller, Category::Lessons, Some(TEACHER_AUDIENCE));
}

fn open_playground(controller: &Rc<Controller>) {
    close_library(controller);
    if presence_of(controller, ActivityKind::Lesson) == Presence::Shown
        || shown_puzzle(controller).is_some()
    {
        push_history_entry();
    }
    show_activity(controller, ActivityKind::Playground);
}
