//! Presenting: the page as slides, each with one sentence and one picture, question or output.
//!
//! A remote has two keys, which move by one slide. [`crate::activity::lesson::slides`] lists those of a
//! lesson's step. Without a lesson, they move through the replay of the last command.

pub(crate) mod bar;
pub(crate) mod slide;
pub(crate) mod window;

use super::controller::Controller;
use super::controller::effects::notify;
use super::controller::replay::repeat_replay;
use super::state::State;
use crate::activity::lesson::slides::Slide;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::lesson::{Phase, timed};
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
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
    /// Show the passed step's next slide.
    Slide(Slide),
    /// Undo an aside after the step's outcome.
    Return,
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
    if !on {
        notify(controller, LessonEvent::ReleaseHold);
    }
    controller.dispatch(PageEvent::Present(on));
    notify(controller, LessonEvent::BeginPresenting);
    put_terminal_away(controller);
    // The remote's keys only work outside the console's input field.
    focus_diagram(None);
}

fn put_terminal_away(controller: &Rc<Controller>) {
    if !controller.state().has_small_screen() {
        controller.dispatch(Event::Show(Pane::Cluster));
    }
}

pub(crate) fn next_presenter_action(state: &State) -> NextAction {
    let learning = &state.activities.learning;
    let run = learning.active_run();
    let has_replay = state.shows_diagram() && state.session.diagram.replays.last.is_some();
    // A step that was interrupted begins again.
    let can_play = !run.has_played()
        || state.has_left_script()
        || learning.lesson.as_deref().is_some_and(timed::is_timed);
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
        _ if run.is_playing() || run.step_index < run.target || run.is_showing_solution() => {
            NextAction::Wait
        }
        Phase::Open if can_play && learning.allows_help() => NextAction::PlaySolution,
        Phase::Passed if !learning.is_presented(state) => NextAction::Step,
        Phase::Passed if learning.find_aside_after_outcome(state).is_some() => NextAction::Return,
        Phase::Passed if run.presentation.replay.is_some() => {
            learning.neighbouring_slide(state, 1).map_or(NextAction::Step, NextAction::Slide)
        }
        _ => NextAction::Wait,
    }
}

/// Whether the keys go to the visible player first. The diagram's belongs to a lesson's slides.
fn has_own_player(state: &State) -> bool {
    let learning = &state.activities.learning;
    !learning.is_presented(state) || !matches!(learning.slide(state), Slide::Replay(_))
}

/// Handles the "next" key.
pub(crate) fn advance_presentation(controller: &Rc<Controller>) {
    let next = next_presenter_action(&controller.state());
    let state = controller.state().clone();
    let learning = &state.activities.learning;
    put_terminal_away(controller);
    let has_steps =
        has_own_player(&state) && !matches!(next, NextAction::Return | NextAction::PlaySolution);
    if (has_steps || state.session.is_explaining()) && player::press(Command::Next) {
        return;
    }
    if state.session.is_explaining() {
        return controller.dispatch(Event::CloseExplanation);
    }
    if !learning.is_presented(&state) && player::start() {
        return;
    }

    if next != NextAction::Wait && has_own_player(&state) {
        player::press(Command::Close);
    }
    match next {
        NextAction::PlaySolution => notify(controller, LessonEvent::PlaySolution),
        NextAction::Slide(slide) => show_slide(controller, slide, 1),
        NextAction::Return => notify(controller, LessonEvent::ReturnToScript),
        NextAction::Replay => repeat_replay(controller),
        NextAction::Conclude => notify(controller, LessonEvent::Conclude),
        NextAction::Step if learning.is_showing_solution() => {
            notify(controller, LessonEvent::PreviewNextStep)
        }
        NextAction::Step => {
            notify(
                controller,
                learning.reading.map_or(LessonEvent::NextStep, |at| LessonEvent::Read(at + 1)),
            );
        }
        NextAction::Message => {
            drop(controller.submit_action(Action::Step { what: StepTarget::Message }))
        }
        NextAction::Wait | NextAction::Nothing => {}
    }
}

/// A view that has no player is passed over, in the direction of `offset`.
fn show_slide(controller: &Rc<Controller>, slide: Slide, offset: isize) {
    notify(controller, LessonEvent::ShowSlide(slide));
    let has_begun = || if offset > 0 { player::start() } else { player::start_at_end() };
    if slide == Slide::Player && !has_begun() {
        let state = controller.state().clone();
        let next = state.activities.learning.neighbouring_slide(&state, offset);
        next.into_iter().for_each(|it| notify(controller, LessonEvent::ShowSlide(it)));
    }
}

/// Handles the "back" key.
pub(crate) fn rewind_presentation(controller: &Rc<Controller>) {
    let next = next_presenter_action(&controller.state());
    let state = controller.state().clone();
    let learning = &state.activities.learning;
    put_terminal_away(controller);
    if has_own_player(&state) && player::press(Command::Back) {
        return;
    }
    let has_closed = has_own_player(&state) && player::press(Command::Close);

    let replays = &state.session.diagram.replays;
    let is_passed = learning.active_run().phase == Phase::Passed;
    match learning.neighbouring_slide(&state, -1).filter(|_| is_passed) {
        _ if has_closed && learning.slide(&state) != Slide::Player => {}
        _ if !learning.is_presented(&state) => {
            if !replays.is_playing() && state.shows_diagram() && replays.last.is_some() {
                controller.dispatch(Event::Replay(ReplayEvent::Step(-1)));
            }
        }
        _ if next == NextAction::Return => notify(controller, LessonEvent::ReturnToScript),
        _ if next == NextAction::Wait && is_passed => {}
        Some(slide) => show_slide(controller, slide, -1),
        None => notify(controller, LessonEvent::PreviousSlide),
    }
}
