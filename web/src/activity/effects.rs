//! Passes events to the activities' rules, and carries out their effects in the browser.
//!
//! The rules are in the second wasm module. Only [`send`] and [`notify`] are in the first.

use super::controller::Controller;
use super::controller::input_queue::{Input, queued_commands};
use super::controller::second_module::with_second_module;
use super::controller::seek::{fork, seek_now};
use super::lesson::run::{
    focus_title, leave_lesson, open_highlighted_tab, push_history_entry,
    report_lesson_load_failure, restore_lost_focus, run_lesson_lines, start_lesson_session,
    update_url,
};
use super::lesson::update::LessonEvent;
use super::state::terminal::TerminalEvent;
use super::switch::current_activity;
use super::update::{ActivityEvent, Effect, Environment, update};
use super::{drill, exam, puzzle, story};
use crate::browser::dom::element_by_selector;
use crate::browser::storage::Stores;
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
        shows_stage: element_by_selector("main").is_some_and(|main| {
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
        Effect::FocusConsole => crate::activity::controller::requests::focus_console(controller),
        Effect::RestoreFocus(selector) => restore_lost_focus(selector),
        Effect::Highlight(parts) => open_highlighted_tab(controller, &parts),
        Effect::CloseEditor => {
            crate::activity::controller::requests::close_first_editor(controller)
        }
        Effect::StartLesson(step) => start_lesson_session(controller, step),
        Effect::AbandonLessonLoad(text) => report_lesson_load_failure(controller, text),
        Effect::LeaveLesson => leave_lesson(controller),
        Effect::RecordExamTask(goals) => exam::run::record_exam_task(controller, goals.as_deref()),
        Effect::ResetExamTask => exam::run::reset_exam_task(controller),
        Effect::StartDrill(drill) => drill::run::start_drill_session(controller, *drill),
        Effect::PrepareDrill(drill) => drill::run::prepare_drill_session(controller, *drill),
        Effect::OpenDrill(id, seed) => drill::run::request_drill(controller, Some(id), seed),
        Effect::StartNextDrill => drill::run::request_drill(controller, None, drill::random_seed()),
        Effect::FinishSet => drill::run::finish_set(controller),
        Effect::LoadDrills => drill::run::load_patterns(controller),
        Effect::ShowStory => story::run::show_story_moment(controller),
        Effect::FinishStory => story::run::start_lessons(controller),
        Effect::KeepMoves(key) => puzzle::run::keep_moves(controller, &key),
        Effect::LeavePuzzle => puzzle::run::leave_puzzle(controller),
        Effect::WarnAboutWorkInTab => {
            crate::activity::share::save::warn_about_work_in_tab(controller)
        }
    }
}

/// Days since 1970 in the local time zone.
pub(crate) fn today() -> u32 {
    let now = js_sys::Date::new_0();
    let local_ms = now.get_time() - now.get_timezone_offset() * 60_000.0;
    (local_ms / 86_400_000.0) as u32
}
