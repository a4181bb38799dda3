//! Calls into the second wasm module, which has the activities' rules. It is loaded once the cluster
//! runs or the user opens something that needs it.

use super::Controller;
use super::effects::notify;
use crate::activity::event::Signal;
use crate::activity::handle::ActivityHandle;
use crate::activity::learner::LearnerEvent;
use crate::activity::state::State;
use crate::activity::workbench::library::{self, Resource};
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
    pub(crate) open: fn(&Rc<Controller>, Source, bool) -> Deferred,
    pub(crate) encode_link: fn(&session_format::Session) -> String,
    pub(super) run_events: fn(&Rc<Controller>),
    pub(super) continue_last: fn(&Rc<Controller>),
    pub(crate) switch_course_language: fn(&Rc<Controller>),
    pub(super) is_next_in_script: fn(&State, &str) -> bool,
    /// The handle through which the places act.
    pub(crate) activity: fn(&Rc<Controller>) -> ActivityHandle,
    pub(crate) set_manual_mode: fn(&Rc<Controller>, bool),
    /// Restores what was active at the last page load.
    restore: fn(&Rc<Controller>),
    pub(crate) build_replay: fn(&SessionState) -> Option<draw::Replay>,
    pub(crate) draw_attached: fn(&world_view::Frame, &draw::View) -> draw::Drawing,
}

impl LazyFunctions {
    /// Only the second module may call this, or the functions move into the first.
    pub(crate) fn new() -> LazyFunctions {
        LazyFunctions {
            open: crate::app::share::open::open,
            encode_link: session_format::link::encode,
            run_events: super::effects::run_events,
            continue_last: super::address::continue_last,
            switch_course_language,
            is_next_in_script: State::is_next_in_script,
            activity: Controller::activity,
            set_manual_mode: crate::app::controller::manual::set_manual_mode,
            restore: |controller| {
                let page = &controller.activity();
                page.send(LearnerEvent::Restore);
                crate::place::classroom::restore_assignment(page);
                crate::place::presenting::restore_presentation(page);
                crate::place::demonstration::restore_editor(page);
            },
            build_replay: crate::session::replay::build_replay,
            draw_attached: draw::external_clients::draw,
        }
    }
}

/// Downloads the index and the other loaded lists again, since they have only one translation.
fn switch_course_language(controller: &Rc<Controller>) {
    controller.load(Resource { is_loaded: |_| false, ..library::INDEX }, |controller| {
        let catalogue = Resource { is_loaded: |it| it.catalogue().is_none(), ..library::CATALOGUE };
        controller.load(catalogue, |controller| {
            let is_loaded = |it: &library::Library| it.presentations().is_empty();
            let presentations = Resource { is_loaded, ..library::PRESENTATIONS };
            controller
                .load(presentations, |controller| notify(controller, Signal::LanguageChanged));
        });
    });
}

/// Calls one of the second module's functions with the page's handle.
pub(crate) fn with_handle(
    controller: &Rc<Controller>,
    then: impl FnOnce(&ActivityHandle) + 'static,
) {
    with_second_module(controller, |controller, code| then(&(code.activity)(controller)));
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
        super::effects::send_first(controller, || (code.restore)(controller));
    }
    controller.dispatch(PageEvent::SecondModuleLoaded);
    save_session(controller);
    code
}
