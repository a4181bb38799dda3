//! Presenting: the page as slides, each with one sentence and one picture, question or output.
//!
//! A remote has two keys, which move by one slide. [`crate::activity::lesson::slides`] lists those of a
//! lesson's step. Without a lesson, they move through the replay of the last command.

pub(crate) mod bar;
pub(crate) mod slide;
pub(crate) mod window;

use crate::activity::handle::ActivityHandle;
use crate::activity::lesson::slides::Slide;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::lesson::{Phase, timed};
use crate::activity::state::State;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::PageEvent;
use crate::browser::dom::focus_diagram;
use crate::browser::site::is_reload;
use crate::browser::storage::Stores;
use crate::session::handle::Request;
use crate::session::replay::ReplayEvent;
use crate::widgets::player;
use crate::widgets::player::Command;
use gloo::events::EventListener;
use gloo::utils::window;
use lesson_data::library::Category;
use session_input::{Action, StepTarget};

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
pub(crate) fn restore_presentation(page: &ActivityHandle) {
    let storage = Stores::of_browser().tab;
    if storage.read(PRESENTING_KEY).is_some() && is_reload() {
        page.send(PageEvent::Present(true));
        crate::place::presenting::window::reattach_window(page);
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

pub(crate) fn set_presenting(page: &ActivityHandle, on: bool) {
    if !on {
        page.send(LessonEvent::Present(false));
    }
    page.send(PageEvent::Present(on));
    page.send(LessonEvent::Present(true));
    put_terminal_away(page);
    // The remote's keys only work outside the console's input field.
    focus_diagram(None);
}

fn put_terminal_away(page: &ActivityHandle) {
    if !page.state().has_small_screen() {
        page.send(Event::Show(Pane::Cluster));
    }
}

pub(crate) fn next_presenter_action(state: &State) -> NextAction {
    if state.session.seeking.is_some() {
        return NextAction::Wait;
    }
    let has_replay = state.shows_diagram() && state.session.diagram.replays.last.is_some();
    let without_steps = match state.session.frame.held {
        true => NextAction::Message,
        false if has_replay => NextAction::Replay,
        false => NextAction::Nothing,
    };
    let Some(learning) = state.lesson() else { return without_steps };

    let run = learning.active_run();
    // A step that was interrupted begins again.
    let can_play = !run.has_played()
        || learning.has_left_script(state)
        || learning.lesson.as_deref().is_some_and(timed::is_timed);
    match run.phase {
        _ if learning.reading.is_some() => NextAction::Step,
        _ if learning.is_at_end() && learning.can_conclude() => NextAction::Conclude,
        _ if learning.is_at_end() => NextAction::Nothing,
        _ if learning.current_step().is_none() || learning.category() == Category::Exams => {
            without_steps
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
    state.presented_lesson().is_none_or(|it| !matches!(it.slide(state), Slide::Replay(_)))
}

/// Handles the "next" key.
pub(crate) fn advance_presentation(page: &ActivityHandle) {
    let next = next_presenter_action(&page.state());
    let state = page.state().clone();
    put_terminal_away(page);
    let has_steps =
        has_own_player(&state) && !matches!(next, NextAction::Return | NextAction::PlaySolution);
    if (has_steps || state.session.is_explaining()) && player::press(Command::Next) {
        return;
    }
    if state.session.is_explaining() {
        return page.send(Event::CloseExplanation);
    }
    if !state.has_lesson_slides() && player::start() {
        return;
    }

    if next != NextAction::Wait && has_own_player(&state) {
        player::press(Command::Close);
    }
    match next {
        NextAction::PlaySolution => page.send(LessonEvent::PlaySolution),
        NextAction::Slide(slide) => show_slide(page, slide, 1),
        NextAction::Return => page.send(LessonEvent::ReturnToScript),
        NextAction::Replay => page.send(Event::Replay(ReplayEvent::Repeat)),
        NextAction::Conclude => page.send(LessonEvent::Conclude),
        NextAction::Step if state.is_showing_solution() => page.send(LessonEvent::PreviewNextStep),
        NextAction::Step => {
            page.send(
                state
                    .lesson()
                    .and_then(|it| it.reading)
                    .map_or(LessonEvent::NextStep, |at| LessonEvent::Read(at + 1)),
            );
        }
        NextAction::Message => page.send(Request::Act(Action::Step { what: StepTarget::Message })),
        NextAction::Wait | NextAction::Nothing => {}
    }
}

/// A view that has no player is passed over, in the direction of `offset`.
fn show_slide(page: &ActivityHandle, slide: Slide, offset: isize) {
    page.send(LessonEvent::ShowSlide(slide));
    let has_begun = || if offset > 0 { player::start() } else { player::start_at_end() };
    if slide == Slide::Player && !has_begun() {
        let state = page.state().clone();
        let next = state.lesson().and_then(|it| it.neighbouring_slide(&state, offset));
        next.into_iter().for_each(|it| page.send(LessonEvent::ShowSlide(it)));
    }
}

/// Handles the "back" key.
pub(crate) fn rewind_presentation(page: &ActivityHandle) {
    let next = next_presenter_action(&page.state());
    let state = page.state().clone();
    put_terminal_away(page);
    if has_own_player(&state) && player::press(Command::Back) {
        return;
    }
    let has_closed = has_own_player(&state) && player::press(Command::Close);

    let replays = &state.session.diagram.replays;
    let passed = state.lesson().filter(|it| it.active_run().phase == Phase::Passed);
    let is_passed = passed.is_some();
    match passed.and_then(|it| it.neighbouring_slide(&state, -1)) {
        _ if has_closed && state.lesson().is_none_or(|it| it.slide(&state) != Slide::Player) => {}
        _ if !state.has_lesson_slides() => {
            if !replays.is_playing() && state.shows_diagram() && replays.last.is_some() {
                page.send(Event::Replay(ReplayEvent::Step(-1)));
            }
        }
        _ if next == NextAction::Return => page.send(LessonEvent::ReturnToScript),
        _ if next == NextAction::Wait && is_passed => {}
        Some(slide) => show_slide(page, slide, -1),
        None => page.send(LessonEvent::PreviousSlide),
    }
}
