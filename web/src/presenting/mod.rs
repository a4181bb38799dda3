//! Presenter mode: the same page, larger and with fewer controls, for a projector.
//!
//! A presentation remote has two keys. "Next" follows a classroom demonstration: after the class
//! has made its prediction, it runs the step's commands, then replays them slowly, then moves to
//! the next step.

pub(crate) mod bar;
pub(crate) mod window;

use crate::activity::effects::notify;
use crate::activity::lesson::Phase;
use crate::activity::lesson::update::LessonEvent;
use crate::browser::storage::Stores;
use crate::diagram::replay::repeat_replay;
use crate::page::{PageEvent, keyboard};
use crate::session::controller::Controller;
use draw::library::Category;
use frame::{Action, StepTarget};
use gloo::events::EventListener;
use std::rc::Rc;

/// The effect of the "next" key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NextAction {
    /// Play the step's solution visibly.
    PlaySolution,
    /// Reveal the answer to the step's question, and replay its effects slowly.
    Replay,
    Step,
    /// The simulation is paused: step to the next message.
    Message,
    /// Playback is in progress, or there is nothing left to do.
    Nothing,
}

/// In `sessionStorage`, while the page goes away in presenter mode.
const PRESENTING_KEY: &str = "etcd-lab.presenting";

/// Returns to presenter mode after a reload, and prepares for the next one.
pub(crate) fn restore_presentation(controller: &Rc<Controller>) {
    let Some(window) = web_sys::window() else { return };
    let storage = Stores::of_browser().tab;
    if storage.read(PRESENTING_KEY).is_some() && crate::share::save::is_reload(&window) {
        controller.dispatch(PageEvent::Present(true));
        crate::presenting::window::reattach_window(controller);
    }
    storage.remove(PRESENTING_KEY);
    let controller = Rc::clone(controller);
    EventListener::new(&window, "pagehide", move |_| {
        if controller.state().page.is_presenting {
            storage.write(PRESENTING_KEY, "1");
        }
    })
    .forget();
}

pub(crate) fn set_presenting(controller: &Rc<Controller>, on: bool) {
    controller.dispatch(PageEvent::Present(on));
    // The remote's keys only work outside the console's input field.
    keyboard::focus_diagram(None);
}

pub(crate) fn next_presenter_action(controller: &Controller) -> NextAction {
    let state = controller.state();
    let learning = &state.activities.learning;
    let run = learning.active_run();
    let has_replay = state.diagram.replays.last.is_some();
    let has_question = learning.current_step().is_some_and(|step| step.prediction.is_some());
    match run.phase {
        _ if learning.current_step().is_none()
            || !learning.open
            || learning.category() == Category::Exams =>
        {
            match state.frame.held {
                true => NextAction::Message,
                false if has_replay => NextAction::Replay,
                false => NextAction::Nothing,
            }
        }
        _ if run.is_playing() || learning.demo_run.is_some() => NextAction::Nothing,
        Phase::Open if !run.is_helped && learning.allows_help() => NextAction::PlaySolution,
        Phase::Passed if (has_replay || has_question) && !run.is_replayed => NextAction::Replay,
        Phase::Passed => NextAction::Step,
        _ => NextAction::Nothing,
    }
}

/// Handles the "next" key.
pub(crate) fn advance_presentation(controller: &Rc<Controller>) {
    let next = next_presenter_action(controller);
    match next {
        NextAction::PlaySolution => notify(controller, LessonEvent::PlaySolution),
        NextAction::Replay => {
            notify(controller, LessonEvent::Replay);
            repeat_replay(controller);
        }
        NextAction::Step => notify(controller, LessonEvent::NextStep),
        NextAction::Message => {
            drop(controller.submit_action(Action::Step { what: StepTarget::Message }))
        }
        NextAction::Nothing => {}
    }
}
