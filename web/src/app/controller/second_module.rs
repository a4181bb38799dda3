//! Calls into the second wasm module, which has the activities' rules. It is loaded once the cluster
//! runs or the user opens something that needs it.

use super::Controller;
use crate::activity::event::ActivityEvent;
use crate::activity::workbench::page::PageEvent;
use crate::app::share::Source;
use crate::app::share::save::save_session;
use crate::browser::promise::Deferred;
use crate::session::state::SessionState;
use std::rc::Rc;
use yew::platform::spawn_local;

/// Downloads the module. The app supplies this, because it chooses the module's contents.
pub(crate) type Loader = fn() -> std::pin::Pin<Box<dyn Future<Output = LazyFunctions>>>;

/// The functions in the second module that the first one calls.
#[derive(Clone, Copy)]
pub(crate) struct LazyFunctions {
    pub(crate) open: fn(&Rc<Controller>, Source, Option<web_sys::Worker>) -> Deferred,
    pub(crate) encode_link: fn(&session_format::Session) -> String,
    pub(crate) handle_event: fn(&Rc<Controller>, ActivityEvent),
    pub(crate) fetch_awaited_lesson: fn(&Rc<Controller>, Option<String>),
    pub(crate) switch_course_language: fn(&Rc<Controller>),
    pub(crate) on_lesson_shown: fn(&Rc<Controller>, bool),
    pub(crate) follow_script: fn(&Rc<Controller>, &str) -> bool,
    pub(crate) press_primary: fn(&Rc<Controller>),
    pub(crate) continue_learning: fn(&Rc<Controller>),
    pub(crate) show_story_moment: fn(&Rc<Controller>),
    pub(crate) start_puzzle: fn(&Rc<Controller>),
    pub(crate) set_manual_mode: fn(&Rc<Controller>, bool),
    /// Restores what was active at the last page load.
    restore: fn(&Rc<Controller>),
    pub(crate) build_replay: fn(&SessionState) -> Option<draw::Replay>,
    pub(crate) draw_attached: fn(&frame::Frame, &draw::View) -> draw::Drawing,
}

impl LazyFunctions {
    /// Only the second module may call this, or the functions move into the first.
    pub(crate) fn new() -> LazyFunctions {
        LazyFunctions {
            open: crate::app::share::open::open,
            encode_link: session_format::link::encode,
            handle_event: super::effects::handle_event,
            fetch_awaited_lesson: super::lesson::fetch_awaited_lesson,
            switch_course_language: super::lesson::switch_course_language,
            on_lesson_shown: super::lesson::on_lesson_shown,
            follow_script: super::lesson::follow_script,
            press_primary: super::activities::press_primary,
            continue_learning: crate::app::library::continue_learning,
            show_story_moment: super::story::show_story_moment,
            start_puzzle: super::puzzle::start_puzzle,
            set_manual_mode: crate::app::controller::manual::set_manual_mode,
            restore: |controller| {
                crate::app::classroom::restore_assignment(controller);
                super::exam::find_running_exam(controller);
                crate::app::presenting::restore_presentation(controller);
                crate::app::demonstration::restore_editor(controller);
            },
            build_replay: crate::session::replay::build_replay,
            draw_attached: draw::external_clients::draw,
        }
    }
}

/// Calls `then` once the second module has loaded.
pub(crate) fn with_second_module(
    controller: &Rc<Controller>,
    then: impl FnOnce(&Rc<Controller>, LazyFunctions) + 'static,
) {
    if let Some(code) = controller.lazy_functions.get() {
        return then(controller, code);
    }
    let controller = Rc::clone(controller);
    spawn_local(async move { then(&controller, load_second_module(&controller).await) });
}

pub(crate) async fn load_second_module(controller: &Rc<Controller>) -> LazyFunctions {
    let code = (controller.load_second_module)().await;
    controller.lazy_functions.set(Some(code));
    if !controller.state().session.params.is_attached && !controller.state().page.has_second_module
    {
        (code.restore)(controller);
    }
    controller.dispatch(PageEvent::SecondModuleLoaded);
    save_session(controller);
    code
}
