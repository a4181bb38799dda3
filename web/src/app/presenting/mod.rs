//! Presenter mode: the same page, larger and with fewer controls, for a projector.
//!
//! A presentation remote has two keys. "Next" follows a classroom demonstration: after the class
//! has made its prediction, it runs the step's commands, reveals the answer, walks through the steps
//! of the view's player, and moves to the lesson's next step. At the end it answers the quiz and shows
//! the summary. "Back" walks the same way in reverse.

pub(crate) mod bar;
pub(crate) mod window;

use super::controller::Controller;
use super::controller::effects::notify;
use super::controller::replay::repeat_replay;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::lesson::{Phase, timed};
use crate::activity::workbench::Event;
use crate::activity::workbench::page::PageEvent;
use crate::browser::dom::focus_diagram;
use crate::browser::storage::Stores;
use crate::session::replay::ReplayEvent;
use crate::widgets::player;
use crate::widgets::player::Command;
use draw::library::Category;
use frame::{Action, StepTarget};
use gloo::events::EventListener;
use std::rc::Rc;

/// The effect of the "next" key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NextAction {
    /// Play the step's solution visibly.
    PlaySolution,
    /// Reveal the answer to the step's question, and replay its effects step by step.
    Reveal,
    /// Outside a lesson: replay the last command.
    Replay,
    Step,
    /// At the lesson's end: reveal a question's answer, or after the last one the summary.
    Conclude,
    /// The simulation is paused: step to the next message.
    Message,
    /// A solution or a seek is running.
    Wait,
    Nothing,
}

/// In `sessionStorage`, while the page goes away in presenter mode.
const PRESENTING_KEY: &str = "etcd-lab.presenting";

/// Returns to presenter mode after a reload, and prepares for the next one.
pub(crate) fn restore_presentation(controller: &Rc<Controller>) {
    let Some(window) = web_sys::window() else { return };
    let storage = Stores::of_browser().tab;
    if storage.read(PRESENTING_KEY).is_some() && crate::app::share::save::is_reload(&window) {
        controller.dispatch(PageEvent::Present(true));
        crate::app::presenting::window::reattach_window(controller);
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
    focus_diagram(None);
}

pub(crate) fn next_presenter_action(controller: &Controller) -> NextAction {
    let state = controller.state();
    let learning = &state.activities.learning;
    let run = learning.active_run();
    let has_replay = state.shows_diagram() && state.session.diagram.replays.last.is_some();
    let has_question = learning.current_step().is_some_and(|step| step.prediction.is_some());
    // A timed step that was interrupted begins again.
    let can_play = !run.has_played() || learning.lesson.as_deref().is_some_and(timed::is_timed);
    match run.phase {
        _ if state.session.seeking.is_some() => NextAction::Wait,
        _ if learning.open && learning.reading.is_some() => NextAction::Step,
        _ if learning.is_at_end() && learning.can_conclude() => NextAction::Conclude,
        _ if learning.is_at_end() => NextAction::Nothing,
        _ if learning.current_step().is_none()
            || !learning.open
            || learning.category() == Category::Exams =>
        {
            match state.session.frame.held {
                true => NextAction::Message,
                false if has_replay => NextAction::Replay,
                false => NextAction::Nothing,
            }
        }
        _ if run.is_playing() || learning.demo_run.is_some() => NextAction::Wait,
        Phase::Open if can_play && learning.allows_help() => NextAction::PlaySolution,
        Phase::Passed if (has_replay || has_question) && !run.is_replayed => NextAction::Reveal,
        Phase::Passed => NextAction::Step,
        _ => NextAction::Wait,
    }
}

/// Handles the "next" key.
pub(crate) fn advance_presentation(controller: &Rc<Controller>) {
    let next = next_presenter_action(controller);
    let state = controller.state().clone();
    if next == NextAction::Step && state.activities.learning.reading.is_some() {
        return perform_next_action(controller);
    }

    // Revealing repeats the replay that has started by itself, so its steps would come twice.
    let repeats_replay = next == NextAction::Reveal && state.session.diagram.replays.is_playing();
    if !repeats_replay && player::press(Command::Next) {
        return;
    }
    if state.session.is_explaining() {
        return controller.dispatch(Event::CloseExplanation);
    }

    let comes_first = state.activities.learning.is_at_end()
        || state.screen().is_about_output
        || matches!(next, NextAction::Wait | NextAction::PlaySolution | NextAction::Reveal);
    if comes_first || !player::start() {
        perform_next_action(controller);
    }
}

/// Goes on without the player's remaining steps.
fn perform_next_action(controller: &Rc<Controller>) {
    let reading = controller.state().activities.learning.reading;
    match next_presenter_action(controller) {
        NextAction::PlaySolution => notify(controller, LessonEvent::PlaySolution),
        NextAction::Reveal => {
            notify(controller, LessonEvent::Replay);
            repeat_replay(controller);
        }
        NextAction::Replay => repeat_replay(controller),
        NextAction::Conclude => notify(controller, LessonEvent::Conclude),
        NextAction::Step => {
            player::press(Command::Close);
            notify(
                controller,
                reading.map_or(LessonEvent::NextStep, |at| LessonEvent::Read(at + 1)),
            );
        }
        NextAction::Message => {
            drop(controller.submit_action(Action::Step { what: StepTarget::Message }))
        }
        NextAction::Wait | NextAction::Nothing => {}
    }
}

/// Handles the "back" key.
pub(crate) fn rewind_presentation(controller: &Rc<Controller>) {
    let is_replaying = controller.state().session.diagram.replays.is_playing();
    if player::press(Command::Back) || (!is_replaying && player::press(Command::Close)) {
        return;
    }
    let state = controller.state().clone();
    if !is_replaying && state.shows_diagram() && state.session.diagram.replays.last.is_some() {
        controller.dispatch(Event::Replay(ReplayEvent::Step(-1)));
    } else {
        notify(controller, LessonEvent::PreviousSlide);
    }
}
