//! Presenter mode: the same page, larger and with fewer controls, for a projector.
//!
//! A presentation remote has two keys. "Next" follows a classroom demonstration: after the class
//! has made its prediction, it runs the step's commands, then replays them slowly, then moves to
//! the next step.

use crate::controller::Controller;
use crate::keyboard;
use crate::lesson::Phase;
use crate::state::Event;
use crate::storage::Stores;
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

impl Controller {
    /// Returns to presenter mode after a reload, and prepares for the next one.
    pub(crate) fn restore_presentation(self: &Rc<Self>) {
        let Some(window) = web_sys::window() else { return };
        let storage = Stores::of_browser().tab;
        if storage.read(PRESENTING_KEY).is_some() && crate::share::save::is_reload(&window) {
            self.dispatch(Event::Present(true));
            crate::components::teaching::presenter::reattach_window(self);
        }
        storage.remove(PRESENTING_KEY);
        let lab = Rc::clone(self);
        EventListener::new(&window, "pagehide", move |_| {
            if lab.state().is_presenting {
                storage.write(PRESENTING_KEY, "1");
            }
        })
        .forget();
    }

    pub(crate) fn set_presenting(self: &Rc<Self>, on: bool) {
        self.dispatch(Event::Present(on));
        // The remote's keys only work outside the console's input field.
        keyboard::focus_diagram(None);
    }

    pub(crate) fn next_presenter_action(&self) -> NextAction {
        let state = self.state();
        let learning = &state.activities.learning;
        let run = learning.active_run();
        let has_replay = state.replays.last.is_some();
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
    pub(crate) fn advance_presentation(self: &Rc<Self>) {
        let next = self.next_presenter_action();
        match next {
            NextAction::PlaySolution => self.play_step_solution(),
            NextAction::Replay => {
                self.mark_step_replayed();
                self.repeat_replay();
            }
            NextAction::Step => self.go_to_next_step(),
            NextAction::Message => {
                drop(self.submit_action(Action::Step { what: StepTarget::Message }))
            }
            NextAction::Nothing => {}
        }
    }
}
