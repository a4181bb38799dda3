//! The editor of demonstrations, the page Assignments and the presenter window. Learners need none of
//! them, so their code is in `inside.wasm`.

use crate::activity::handle::ActivityHandle;
use crate::activity::state::State;
use crate::browser::language::say;
use crate::widgets::on_demand::split_point;
use session_format::demonstration::Draft;
use std::cell::Cell;
use yew::platform::spawn_local;
use yew::prelude::*;

#[derive(Clone, Copy)]
pub(crate) struct TeacherTools {
    pub(crate) render_editor: fn(ActivityHandle, &State) -> Html,
    pub(crate) present_draft: fn(&ActivityHandle, &Draft),
    pub(crate) render_assign_page: fn(ActivityHandle, &State, bool) -> Html,
    pub(crate) render_presenter_window: fn(ActivityHandle, &State) -> Html,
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
            render_editor: crate::place::demonstration::view::render,
            present_draft: crate::place::demonstration::view::present_draft,
            render_assign_page: crate::place::classroom::view::render_assign_page,
            render_presenter_window: crate::place::presenting::window::render,
        }
    }
}

split_point! {
    fn load_teacher_tools() -> TeacherTools { TeacherTools::new() }
}

#[derive(Properties, PartialEq)]
pub(crate) struct DownloadProps {
    pub(crate) page: ActivityHandle,
}

/// Loads the tools, and says so meanwhile.
#[component]
pub(crate) fn Download(props: &DownloadProps) -> Html {
    let page = props.page.clone();
    use_effect_with((), move |()| {
        spawn_local(async move {
            TOOLS.set(Some(load_teacher_tools().await));
            page.send(crate::session::handle::Request::Redraw);
        });
    });
    html! { <p class="inside-download" role="status">{ say("Loading the view…") }</p> }
}
