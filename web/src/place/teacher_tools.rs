//! Slides, the editor of demonstrations, the pages Assignments and Results, and the presenter window.
//! Learners need none of them, so their code is in `inside.wasm`.

use super::demonstration::{self, Opening};
use super::presenting;
use crate::activity::event::ActivityEvent;
use crate::activity::handle::ActivityHandle;
use crate::activity::slides::rehearsal::{Description, Subject};
use crate::activity::slides::update::SlidesEvent;
use crate::activity::state::State;
use crate::browser::language::say;
use crate::session::handle::Request;
use crate::widgets::on_demand::split_point;
use std::cell::Cell;
use yew::platform::spawn_local;
use yew::prelude::*;

type Render = fn(ActivityHandle, &State) -> Html;
type Describe = fn(ActivityHandle, Subject, Box<dyn FnOnce(Description)>);

#[derive(Clone, Copy)]
pub(crate) struct TeacherTools {
    pub(crate) open_editor: fn(&ActivityHandle, Opening),
    pub(crate) render_editor: Render,
    pub(crate) render_title_field: Render,
    pub(crate) render_slide: Render,
    describe_step: Describe,
    pub(crate) render_pages:
        fn(ActivityHandle, &State, Option<crate::session::section::Section>) -> Html,
    pub(crate) render_presenter_window: Render,
}

thread_local! {
    static TOOLS: Cell<Option<TeacherTools>> = const { Cell::new(None) };
}

impl TeacherTools {
    /// `None` until they have been asked for, and have loaded.
    pub(crate) fn get() -> Option<TeacherTools> {
        TOOLS.get()
    }

    /// Only `inside.wasm` may call this, or the tools move out of it.
    fn new() -> TeacherTools {
        TeacherTools {
            open_editor: demonstration::view::open,
            render_editor: demonstration::view::render,
            render_title_field: demonstration::fields::render_title,
            render_slide: presenting::slide::render_slide,
            describe_step: presenting::describe::describe_step,
            render_pages: crate::place::classroom::view::render_pages,
            render_presenter_window: presenting::window::render,
        }
    }
}

split_point! {
    fn load_teacher_tools() -> TeacherTools { TeacherTools::new() }
}

pub(crate) fn with_tools(
    page: &ActivityHandle,
    then: impl FnOnce(TeacherTools, &ActivityHandle) + 'static,
) {
    let page = page.clone();
    spawn_local(async move {
        let tools = load_teacher_tools().await;
        if TOOLS.replace(Some(tools)).is_none() {
            page.send(Request::Redraw);
        }
        then(tools, &page);
    });
}

pub(crate) fn describe_step(
    page: &ActivityHandle,
    subject: Subject,
    answer: impl FnOnce(ActivityEvent) + 'static,
) {
    let then = Box::new(move |it: Description| answer(SlidesEvent::Described(it.into()).into()));
    with_tools(page, move |tools, page| (tools.describe_step)(page.clone(), subject, then));
}

/// Renders a tool, and loads them all if it `is_needed`.
pub(crate) fn render_tool(
    page: &ActivityHandle,
    state: &State,
    is_needed: bool,
    pick: fn(TeacherTools) -> Render,
) -> Html {
    match TeacherTools::get() {
        _ if !is_needed => html! { <span hidden=true /> },
        Some(tools) => pick(tools)(page.clone(), state),
        None => html! { <Download page={page.clone()} /> },
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct DownloadProps {
    pub(crate) page: ActivityHandle,
}

/// Loads the tools, and says so meanwhile.
#[component]
pub(crate) fn Download(props: &DownloadProps) -> Html {
    use_effect_with(props.page.clone(), |page| with_tools(page, |_, _| {}));
    html! { <p class="inside-download" role="status">{ say("Loading the view…") }</p> }
}
