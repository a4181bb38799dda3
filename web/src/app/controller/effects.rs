//! Passes events to the activities' rules, and carries out their effects in the browser.
//!
//! The rules are in the second wasm module. Only [`send`] and [`notify`] are in the first.

use super::address::{push_history_entry, update_url};
use super::input_queue::queued_commands;
use super::lesson::{
    leave_lesson, open_highlighted_tab, report_lesson_load_failure, run_lesson_lines,
    start_lesson_session,
};
use super::second_module::with_second_module;
use super::seek::{fork, seek_now};
use super::switch::current_activity;
use super::{Controller, drill, exam, puzzle, story};
use crate::activity::event::ActivityEvent;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::update::{Effect, Environment, Input};
use crate::activity::workbench::terminal::TerminalEvent;
use crate::app::state::rules::update;
use crate::browser::dom::{element_by_selector, focus_title, restore_lost_focus};
use crate::browser::storage::Stores;
use crate::browser::{random_seed, today};
use crate::session::HOST;
use gloo::timers::callback::Timeout;
use std::rc::Rc;

/// Passes an event to the rules, once they have loaded.
pub(crate) fn send(controller: &Rc<Controller>, event: impl Into<ActivityEvent>) {
    send_event(controller, event.into());
}

fn send_event(controller: &Rc<Controller>, event: ActivityEvent) {
    with_second_module(controller, |controller, code| (code.handle_event)(controller, event));
}

/// Passes on an event that only matters to a running activity. None runs before the rules load.
pub(crate) fn notify(controller: &Rc<Controller>, event: impl Into<ActivityEvent>) {
    if let Some(code) = controller.lazy_functions.get() {
        (code.handle_event)(controller, event.into());
    }
}

pub(crate) fn handle_event(controller: &Rc<Controller>, event: ActivityEvent) {
    let env = Environment {
        stores: Stores::of_browser(),
        session: controller.connection.session_number(),
        owner: current_activity(controller),
        last_call: &controller.connection.last_call,
        has_queued_input: !queued_commands(controller).is_empty(),
        learner: Rc::clone(&controller.state().activities.learning.learner),
        index: controller.state().activities.learning.known_index(),
        shows_diagram: controller.state().shows_diagram()
            && element_by_selector("main").is_some_and(|main| {
                main.get_attribute("data-slots").is_some_and(|slots| slots.contains("stage"))
            }),
        now_ms: crate::browser::now_ms(),
        today: today(),
    };
    let effects = controller.change_state(|state| update(state, &env, event));
    effects.into_iter().for_each(|effect| perform(controller, effect));
}

fn perform(controller: &Rc<Controller>, effect: Effect) {
    match effect {
        Effect::Send(message) => controller.connection.send(&message),
        Effect::Input(input) => drop(controller.perform_input(input)),
        Effect::Press(action) => controller.submit_button_action(action),
        Effect::EnterPlayerLine(line) => {
            controller.dispatch(TerminalEvent::SwitchConsole(HOST.into()));
            controller.perform_input(Input::Line { host: HOST.into(), line });
            let call = controller.connection.last_call.get();
            handle_event(controller, LessonEvent::PlayerLineEntered(call).into());
        }
        Effect::RunLines(lines) => run_lesson_lines(controller, &lines),
        Effect::Seek(target) => drop(seek_now(controller, target)),
        Effect::Fork(branch, moment) => drop(fork(controller, branch, moment)),
        Effect::After(delay_ms, event) => {
            let controller = Rc::clone(controller);
            Timeout::new(delay_ms, move || handle_event(&controller, event.into())).forget();
        }
        Effect::UpdateUrl => update_url(controller),
        Effect::PushHistory => push_history_entry(),
        Effect::FocusTitle => focus_title(),
        Effect::FocusConsole => crate::app::controller::requests::focus_console(controller),
        Effect::RestoreFocus(selector) => restore_lost_focus(selector),
        Effect::Highlight(parts) => open_highlighted_tab(controller, &parts),
        Effect::CloseEditor => crate::app::controller::requests::close_first_editor(controller),
        Effect::StartLesson(step) => start_lesson_session(controller, step),
        Effect::AbandonLessonLoad(text) => report_lesson_load_failure(controller, text),
        Effect::LeaveLesson => leave_lesson(controller),
        Effect::RecordExamTask(goals) => exam::record_exam_task(controller, goals.as_deref()),
        Effect::ResetExamTask => exam::reset_exam_task(controller),
        Effect::StartDrill(drill) => drill::start_drill_session(controller, *drill),
        Effect::PrepareDrill(drill) => drill::prepare_drill_session(controller, *drill),
        Effect::OpenDrill(id, seed) => drill::request_drill(controller, Some(id), seed),
        Effect::StartNextDrill => drill::request_drill(controller, None, random_seed()),
        Effect::FinishSet => drill::finish_set(controller),
        Effect::LoadDrills => drill::load_patterns(controller),
        Effect::ShowStory => story::show_story_moment(controller),
        Effect::FinishStory => story::start_lessons(controller),
        Effect::KeepMoves(key) => puzzle::keep_moves(controller, &key),
        Effect::LeavePuzzle => puzzle::leave_puzzle(controller),
        Effect::WarnAboutWorkInTab => crate::app::share::save::warn_about_work_in_tab(controller),
    }
}
