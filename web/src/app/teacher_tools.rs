//! The editor of demonstrations, the page Assignments and the presenter window. Learners need none of
//! them, so their code is in `inside.wasm`.

use super::controller::handle::ControllerHandle;
use super::state::State;
use crate::browser::language::say;
use crate::widgets::on_demand::split_point;
use session_format::demonstration::Draft;
use std::cell::Cell;
use std::rc::Rc;
use yew::platform::spawn_local;
use yew::prelude::*;

#[derive(Clone, Copy)]
pub(crate) struct TeacherTools {
    pub(crate) render_editor: fn(ControllerHandle, &State) -> Html,
    pub(crate) present_draft: fn(&ControllerHandle, &Draft),
    pub(crate) render_assign_page: fn(ControllerHandle, &State, bool) -> Html,
    pub(crate) render_presenter_window: fn(ControllerHandle, &State) -> Html,
}

thread_local! {
    static TOOLS: Cell<Option<TeacherTools>> = const { Cell::new(None) };
}

impl TeacherTools {
    /// `None` until a [`Download`] has been shown and has finished.
    pub(crate) fn get() -> Option<TeacherTools> {
        TOOLS.get()
    }

    /// Only `inside.wasm` may call this, or the tools move out of it.
    fn new() -> TeacherTools {
        TeacherTools {
            render_editor: crate::app::demonstration::view::render,
            present_draft: crate::app::demonstration::view::present_draft,
            render_assign_page: crate::app::classroom::view::render_assign_page,
            render_presenter_window: crate::app::presenting::window::render,
        }
    }
}

split_point! {
    fn load_teacher_tools() -> TeacherTools { TeacherTools::new() }
}

#[derive(Properties, PartialEq)]
pub(crate) struct DownloadProps {
    pub(crate) controller: ControllerHandle,
}

/// Loads the tools, and says so meanwhile.
#[component]
pub(crate) fn Download(props: &DownloadProps) -> Html {
    let controller = Rc::clone(&props.controller);
    use_effect_with((), move |()| {
        spawn_local(async move {
            TOOLS.set(Some(load_teacher_tools().await));
            controller.change_state(|_| {});
        });
    });
    html! { <p class="inside-download" role="status">{ say("Loading the view…") }</p> }
}
