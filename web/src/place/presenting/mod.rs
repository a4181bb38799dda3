//! Presenting: the page as slides, each with one sentence and one picture, question, output or text.
//!
//! A [`Remote`] moves through the list of [`crate::activity::slides`]. In the playground it moves through
//! the replay of the last command, and on the whiteboard through its answers.

pub(crate) mod bar;
pub(crate) mod describe;
pub(crate) mod overview;
pub(crate) mod slide;
pub(crate) mod window;

use super::teacher_tools::TeacherTools;
use crate::activity::handle::ActivityHandle;
use crate::activity::link::Link;
use crate::activity::screen::Page;
use crate::activity::slides::update::SlidesEvent;
use crate::activity::state::State;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::PageEvent;
use crate::browser::dom::{element_by_testid, focus_diagram};
use crate::browser::site::is_reload;
use crate::browser::storage::Stores;
use crate::session::handle::Request;
use crate::session::params::{Entry, SlidesLink, Source};
use crate::session::replay::ReplayEvent;
use crate::widgets::player::{self, Command};
use crate::widgets::text::render_code_spans;
use gloo::events::EventListener;
use gloo::utils::window;
use lesson_data::library::Category;
use session_input::{Action, StepTarget};
use wasm_bindgen::JsCast;
use yew::prelude::*;

/// In `sessionStorage`, while the page goes away in presenter mode.
const PRESENTING_KEY: &str = "etcd-lab.presenting";
/// A longer sentence is set in smaller type.
const SHORT_TITLE_CHARS: usize = 100;

/// The keys of a slide program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Remote {
    Next,
    Back,
    Blank,
}

impl Remote {
    pub(crate) fn for_key(key: &str) -> Option<Remote> {
        match key {
            "ArrowRight" | "ArrowDown" | "PageDown" | " " => Some(Remote::Next),
            "ArrowLeft" | "ArrowUp" | "PageUp" => Some(Remote::Back),
            "b" | "." => Some(Remote::Blank),
            _ => None,
        }
    }

    pub(crate) fn perform(self, page: &ActivityHandle) {
        let state = page.state().clone();
        page.send(PageEvent::Blank(self == Remote::Blank && !state.page.is_blank));
        let command = match self {
            Remote::Next => Command::Next,
            Remote::Back => Command::Back,
            Remote::Blank => return,
        };

        put_terminal_away(page);
        let is_explaining = state.session.is_explaining();
        if (is_explaining || state.slides().is_none()) && player::press(command) {
            return;
        }
        match (state.slides(), command) {
            _ if is_explaining => page.send(Event::CloseExplanation),
            (Some(_), Command::Next) => page.send(SlidesEvent::Forward),
            (Some(_), _) => page.send(SlidesEvent::Back),
            (None, Command::Next) if player::start() => {}
            (None, _) if state.main_page() == Page::Panes => step_cluster(page, &state, command),
            _ => {}
        }
    }
}

/// Without slides, Next delivers a message of a paused cluster, or else replays the last command.
fn step_cluster(page: &ActivityHandle, state: &State, command: Command) {
    let has_closed = player::press(Command::Close);
    let replays = &state.session.diagram.replays;
    let has_replay = state.shows_diagram() && replays.last.is_some();
    match command {
        _ if state.session.seeking.is_some() => {}
        Command::Next if state.session.frame.held => {
            page.send(Request::Act(Action::Step { what: StepTarget::Message }))
        }
        Command::Next if has_replay => page.send(Event::Replay(ReplayEvent::Repeat)),
        Command::Back if has_replay && !has_closed && !replays.is_playing() => {
            page.send(Event::Replay(ReplayEvent::Step(-1)))
        }
        _ => {}
    }
}

/// Returns to presenter mode after a reload, and prepares for the next one.
pub(crate) fn restore_presentation(page: &ActivityHandle) {
    let storage = Stores::of_browser().tab;
    if storage.read(PRESENTING_KEY).is_some() && is_reload() {
        page.send(PageEvent::Present(true));
        window::reattach_window(page);
    }
    storage.remove(PRESENTING_KEY);
    let page = page.clone();
    EventListener::new(&window(), "pagehide", move |_| {
        if page.state().page.is_presenting {
            storage.write(PRESENTING_KEY, "1");
        }
    })
    .forget();
}

/// A lesson is presented as slides, from the step that is open.
pub(crate) fn set_presenting(page: &ActivityHandle, on: bool) {
    let lesson =
        page.state().lesson().filter(|it| on && it.category() == Category::Lessons).cloned();
    if let Some(lesson) = lesson {
        let entry = lesson.current_step().map(|it| Entry::Step(it.id.clone()));
        let source = Source::Lesson(lesson.link.lesson.clone());
        page.send(Link::Slides(SlidesLink { entry, ..SlidesLink::new(source) }));
    } else {
        page.send(PageEvent::Present(on));
        put_terminal_away(page);
        page.send(SlidesEvent::Presenting);
    }
    // The remote's keys only work outside the console's input field.
    if !page.state().is_editing_slide() {
        focus_diagram(None);
    }
}

/// Ends a blank screen, or else an aside, or else the presentation.
pub(crate) fn escape(page: &ActivityHandle) {
    let state = page.state().clone();
    match state.slides() {
        _ if state.page.is_blank => page.send(PageEvent::Blank(false)),
        Some(slides) if slides.is_aside(&state) => return_to_slide(page),
        _ => set_presenting(page, false),
    }
}

fn return_to_slide(page: &ActivityHandle) {
    put_terminal_away(page);
    page.send(SlidesEvent::Return);
    focus_diagram(None);
}

/// Half a line must not become the beginning of the next aside.
fn put_terminal_away(page: &ActivityHandle) {
    if page.state().slide().is_none() {
        return;
    }
    let field = element_by_testid("console-input")
        .map(JsCast::unchecked_into::<web_sys::HtmlTextAreaElement>);
    if let Some(field) =
        field.filter(|it| !it.value().is_empty() && page.state().slides().is_some())
    {
        field.set_value("");
        let init = web_sys::EventInit::new();
        init.set_bubbles(true);
        _ = web_sys::Event::new_with_event_init_dict("input", &init)
            .map(|it| field.dispatch_event(&it));
    }
    page.send(Event::Show(Pane::Cluster));
}

/// The slide's sentence and the remark below it, for the head of the stage.
pub(crate) fn render_title(page: ActivityHandle, state: &State) -> Html {
    if let Some(tools) = TeacherTools::get().filter(|_| state.is_editing_slide()) {
        return (tools.render_title_field)(page, state);
    }
    let slides = state.slides().filter(|_| state.slide().is_some_and(|it| it.has_title));
    let title = slides.map(|it| it.sentence());
    let lang = slides
        .and_then(|it| it.part())
        .map(|it| it.script.language.clone())
        .filter(|it| !it.is_empty());
    let detail = match slides {
        Some(slides) => slides.remark(),
        None => {
            let caption = state.session.diagram.replays.caption(&state.session.frame);
            caption.filter(|_| state.shows_diagram()).map(|it| it.detail).unwrap_or_default()
        }
    };
    let is_long = title.as_ref().is_some_and(|it| it.len() > SHORT_TITLE_CHARS);
    html! {
        <div class="slide-head" {lang} aria-live="polite">
            <h1
                class={classes!("slide-title", is_long.then_some("long-text"))}
                hidden={title.is_none()}
                data-testid="slide-title"
            >
                { title.as_deref().map(render_code_spans) }
            </h1>
            <p class="slide-detail" hidden={detail.is_empty()}>{ render_code_spans(&detail) }</p>
        </div>
    }
}
