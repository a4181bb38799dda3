//! Runs lessons: fetching them, choosing their session, handling the learner's actions and saving
//! progress.

use super::hold::solution_lines;
use super::play::{
    advance_player, begin_lesson_step, handle_lesson_event, play_lesson_setup, restore_key_filter,
    restore_speed, resume_lesson,
};
use super::rewind::{branch_for_step, discard_solution_demo, step_index};
use super::scenario::fetch_scenario;
use super::{
    IndexState, LearningState, Phase, Player, Progress, Run, StepOutcome, localised_card_text,
    progress_id,
};
use crate::activity::exam::run::{on_exam_task_shown, replay_exam_task, reset_exam_task};
use crate::activity::sessions::Presence;
use crate::activity::story::open_story;
use crate::activity::switch::{
    claim_unused_session, end_activity, notify_activities, presence_of, show_activity,
    start_activity,
};
use crate::activity::{ActivityKind, Hooks};
use crate::browser::fetch::fetch;
use crate::classroom::{record_assigned_answers, record_assigned_step, request_help};
use crate::keys::KeysEvent;
use crate::library::open_library;
use crate::page::language::fill;
use crate::page::layout::Pane;
use crate::page::{keyboard, language, settings};
use crate::session::controller::Controller;
use crate::session::input_queue::discard_queued_input;
use crate::session::params;
use crate::session::params::{LessonLink, Params};
use crate::share::with_second_module;
use crate::state::{Event, HOST};
use crate::terminal::TerminalEvent;
use draw::library::Category;
use frame::{Lesson, LessonIndex};
use gloo::timers::callback::Timeout;
use js_sys::Uint8Array;
use std::rc::Rc;
use wasm_bindgen::JsCast;

const PROGRESS_KEY: &str = "etcd-lab.lessons";

pub(crate) static HOOKS: Hooks = Hooks {
    parameters: &["lesson", "incident", "exam"],
    add_to_link: |state, id, params| {
        let place = state.activities.learning.lesson_and_step().filter(|(lesson, _)| lesson == id);
        params.lesson = Some(LessonLink { lesson: id.into(), step: place.map(|(_, step)| step) });
    },
    can_suspend: |state| state.seeking.is_none() && !state.activities.learning.run.is_recorded,
    on_transition: on_lesson_transition,
    on_event: handle_lesson_event,
};

/// Loads the saved progress and opens the lesson named in the URL, or the one last open.
pub(crate) fn open_lesson_from_url(controller: &Rc<Controller>) {
    let progress = settings::read(PROGRESS_KEY).and_then(|text| Progress::parse(&text).ok());
    let keeping = settings::detect_retention();
    update_learning(controller, |learning| {
        learning.progress = progress.unwrap_or_default();
        learning.retention = keeping;
    });
    if controller.state().is_opening {
        return;
    }
    let (link, is_bare) = {
        let params = Rc::clone(&controller.state().params);
        (params.lesson.clone(), params.is_bare)
    };
    match link {
        Some(link) => open_lesson_at(controller, link.lesson, link.step),
        None if is_bare => {
            let place = controller.state().activities.learning.progress.last_position.clone();
            if let Some((lesson, step)) = place {
                open_lesson_at(controller, lesson, Some(step));
            } else if !controller.state().params.course.is_empty() {
                crate::library::open_library(controller, Category::Lessons, None);
            }
        }
        None => {}
    }
}

/// Follows the browser's Back and Forward between steps. The step restarts from its beginning;
/// if the URL names no lesson, the lesson is left.
pub(crate) fn sync_lesson_with_url(controller: &Rc<Controller>) {
    let search = web_sys::window().and_then(|window| window.location().search().ok());
    let Params { lesson: link, story, puzzle, .. } = params::parse(&search.unwrap_or_default());
    if let Some(scene) = story {
        return open_story(controller, scene);
    }
    if controller.state().activities.story.is_some() {
        controller.dispatch(Event::Story(None));
        show_activity(controller, ActivityKind::Playground);
    }
    match (puzzle, crate::activity::puzzle::shown_puzzle(controller)) {
        (Some(id), _) => return crate::activity::puzzle::open_puzzle(controller, id),
        (None, Some(_)) if link.is_none() => {
            show_activity(controller, ActivityKind::Playground);
            return crate::library::open_library(controller, Category::Puzzles, None);
        }
        _ => {}
    }
    let place = controller.state().activities.learning.lesson_and_step();
    let suspended =
        controller.state().activities.learning.lesson.clone().filter(|_| place.is_none());
    match link {
        Some(link) if suspended.is_some_and(|lesson| lesson.id == link.lesson) => {
            show_activity(controller, ActivityKind::Lesson);
        }
        Some(link)
            if place != Some((link.lesson.clone(), link.step.clone().unwrap_or_default())) =>
        {
            open_lesson_at(controller, link.lesson, link.step);
        }
        None if place.is_some() => exit_to_library(controller),
        _ => {}
    }
}

fn on_lesson_transition(controller: &Rc<Controller>, presence: Presence) {
    let learning = Rc::clone(&controller.state().activities.learning);
    if presence == Presence::Shown {
        update_learning(controller, |learning| (learning.open, learning.loading_id) = (true, None));
        let code = controller.sharing.lazy_functions.get();
        return code
            .into_iter()
            .for_each(|code| (code.on_lesson_shown)(controller, !learning.open));
    }
    if learning.open {
        update_learning(controller, |learning| {
            (learning.open, learning.loading_id) = (false, None)
        });
        controller.dispatch(Event::Keys(KeysEvent::LessonPrefix(None)));
        if controller.state().page.pane == Pane::Lesson {
            controller.dispatch(Event::Show(Pane::Cluster));
        }
    }
    if presence == Presence::Absent && learning.lesson.is_some() {
        update_learning(controller, LearningState::leave);
        update_progress(controller, |_| {});
    }
}

/// Called whenever the lesson's session is shown, for the first time or again.
pub(crate) fn on_lesson_shown(controller: &Rc<Controller>, was_suspended: bool) {
    on_exam_task_shown(controller);
    if was_suspended {
        controller.dispatch(Event::Show(Pane::Lesson));
        restore_key_filter(controller);
        resume_lesson(controller);
    }
}

/// Starts a lesson as part of a path, which then decides the next lesson.
pub(crate) fn begin_lesson_on_path(controller: &Rc<Controller>, id: String, path: Option<String>) {
    update_learning(controller, |learning| learning.path = path);
    if !params::is_scenario(&id) {
        controller.dispatch(crate::page::PageEvent::OfferSimple);
    }
    begin_lesson(controller, id);
}

/// Opens a lesson at its first step, or where the learner left it.
pub(crate) fn begin_lesson(controller: &Rc<Controller>, id: String) {
    if controller.state().activities.learning.lesson.as_ref().is_some_and(|lesson| lesson.id == id)
    {
        // It is still running, so keep its session.
        show_activity(controller, ActivityKind::Lesson);
        controller.dispatch(Event::Show(Pane::Lesson));
        restore_key_filter(controller);
        focus_title();
        return update_url(controller);
    }
    let step = {
        let state = controller.state();
        let LearningState { progress, .. } = &*state.activities.learning;
        let card = state.activities.learning.cards().iter().find(|card| card.id == id);
        card.filter(|card| !progress.is_finished(card)).and_then(|card| {
            card.steps.iter().find(|step| progress.step_outcome(&id, step).is_none()).cloned()
        })
    };
    push_history_entry();
    open_lesson_at(controller, id, step);
}

/// Opens a lesson at a step, whatever the learner's progress is.
pub(crate) fn begin_lesson_at(controller: &Rc<Controller>, id: String, step: String) {
    push_history_entry();
    open_lesson_at(controller, id, Some(step));
}

fn open_lesson_at(controller: &Rc<Controller>, id: String, step: Option<String>) {
    discard_queued_input(controller);
    if controller.state().activities.drill.open {
        show_activity(controller, ActivityKind::Playground);
    }
    update_learning(controller, |learning| {
        learning.open = true;
        (learning.loading_id, learning.load_error) = (Some(id), None);
    });
    controller.dispatch(Event::Show(Pane::Lesson));
    with_second_module(controller, |controller, code| {
        (code.fetch_awaited_lesson)(controller, step)
    });
}

/// Shows the error in the library, where the user can choose again.
pub(super) fn report_lesson_load_failure(controller: &Rc<Controller>, text: String) {
    let category = library_category(controller.state().activities.learning.loading_id.as_deref());
    notify_activities(controller);
    update_learning(controller, |learning| learning.load_error = Some(text));
    controller.dispatch(Event::Show(Pane::Cluster));
    open_library(controller, category, None);
}

/// Fetches the lesson index. Called once the cluster runs, so that it does not delay start-up.
pub(crate) fn fetch_lesson_index(controller: &Rc<Controller>) {
    // The library shows any error.
    with_lesson_index(controller, drop);
}

/// Calls `then` with the index once it has loaded, or with the error.
pub(crate) fn with_lesson_index(
    controller: &Rc<Controller>,
    then: impl Fn(Result<Rc<LessonIndex>, String>) + Clone + 'static,
) {
    let index = controller.state().activities.learning.index.clone();
    if let IndexState::Loaded(index) = index {
        return then(Ok(index));
    }
    update_learning(controller, |learning| learning.index = IndexState::Loading);
    let controller = Rc::clone(controller);
    fetch("fetchLessons", None, move |bytes| {
        let index = bytes.and_then(|bytes| frame::decode(&Uint8Array::new(&bytes).to_vec()));
        let index: Result<Rc<LessonIndex>, String> = index.map(Rc::new);
        update_learning(&controller, |learning| match &index {
            Ok(index) => learning.index = IndexState::Loaded(Rc::clone(index)),
            Err(text) => learning.index = IndexState::Failed(text.clone()),
        });
        then(index);
    });
}

/// Calls `then` with a lesson in the page's language, or with the error for the user.
pub(crate) fn fetch_lesson(
    controller: &Rc<Controller>,
    id: String,
    then: impl Fn(Result<Lesson, String>) + Clone + 'static,
) {
    if let Some(reference) = practice::Reference::parse(&id) {
        return fetch_scenario(controller, reference, then);
    }
    let failed = |text: String| fill("The lesson could not be loaded: {0}", &[&text]);
    let handle = Rc::clone(controller);
    with_lesson_index(controller, move |index| {
        let file = index.map_err(failed).and_then(|index| {
            let card = index.lessons.iter().find(|card| card.id == id);
            let text = card.and_then(|card| localised_card_text(card, &language::current_code()));
            let unknown = || fill("There is no lesson {0}. Choose one below.", &[&id]);
            text.map(|text| text.file.clone()).ok_or_else(unknown)
        });
        let handle = Rc::clone(&handle);
        let then = then.clone();
        match file {
            Ok(file) => fetch("fetchLessons", Some(&file), move |bytes| {
                let decode = |bytes| frame::decode(&Uint8Array::new(&bytes).to_vec());
                then(
                    bytes
                        .and_then(decode)
                        .map_err(failed)
                        .map(|(lesson, steps)| store_guidance(&handle, lesson, steps)),
                );
            }),
            Err(text) => then(Err(text)),
        }
    });
}

/// Stores the guidance from a lesson's file, and returns the lesson.
pub(crate) fn store_guidance(
    controller: &Rc<Controller>,
    lesson: Lesson,
    steps: Vec<practice::Guidance>,
) -> Lesson {
    update_learning(controller, |learning| learning.add_guidance(&lesson, steps));
    lesson
}

pub(crate) fn fetch_awaited_lesson(controller: &Rc<Controller>, step: Option<String>) {
    let Some(awaited) = controller.state().activities.learning.loading_id.clone() else { return };
    let handle = Rc::clone(controller);
    fetch_lesson(controller, awaited.clone(), move |lesson| {
        // The user may have chosen another lesson meanwhile.
        if handle.state().activities.learning.loading_id.as_deref() != Some(awaited.as_str()) {
            return;
        }
        match lesson {
            Ok(lesson)
                if !is_running(&handle, &lesson) && replay_exam_task(&handle, &lesson.id) => {}
            Ok(lesson) => on_lesson_loaded(&handle, lesson, step.as_deref()),
            Err(text) => report_lesson_load_failure(&handle, text),
        }
    });
}

/// Switches the open lesson to the page language, if it is translated. The position is kept;
/// the reasons for unmet goals switch with the next step.
pub(crate) fn switch_lesson_language(controller: &Rc<Controller>) {
    let Some(lesson) = controller.state().activities.learning.lesson.clone() else { return };
    let card = controller
        .state()
        .activities
        .learning
        .cards()
        .iter()
        .find(|card| card.id == lesson.id)
        .cloned();
    let has_other = card
        .as_ref()
        .and_then(|card| localised_card_text(card, &language::current_code()))
        .is_some_and(|text| text.language != lesson.language);
    if has_other || params::is_scenario(&lesson.id) {
        with_second_module(controller, move |controller, code| {
            (code.fetch_translation)(controller, &lesson.id)
        });
    }
}

pub(crate) fn fetch_translation(controller: &Rc<Controller>, id: &str) {
    let handle = Rc::clone(controller);
    fetch_lesson(controller, id.into(), move |lesson| match lesson {
        Ok(lesson) if is_running(&handle, &lesson) => {
            update_learning(&handle, |learning| learning.lesson = Some(Rc::new(lesson)));
        }
        Ok(_) => {}
        Err(text) => handle.show_notice(text),
    });
}

/// Whether this lesson has a session, shown or suspended.
fn is_running(controller: &Controller, lesson: &Lesson) -> bool {
    controller
        .state()
        .activities
        .learning
        .lesson
        .as_ref()
        .is_some_and(|running| running.id == lesson.id)
}

fn on_lesson_loaded(controller: &Rc<Controller>, lesson: Lesson, step: Option<&str>) {
    // A link to an exam names no task, so only now is it known to be the running one.
    if params::is_scenario(&lesson.id) && is_running(controller, &lesson) {
        return show_activity(controller, ActivityKind::Lesson);
    }
    let target = step.map_or(Some(0), |id| step_index(&lesson, id));
    if target.is_none() {
        report_missing_step(controller, step.unwrap_or_default());
    }
    if presence_of(controller, ActivityKind::Lesson) == Presence::Shown {
        restore_speed(controller);
    }
    let quiz = lesson.quiz.len();
    update_learning(controller, |learning| {
        learning.lesson = Some(Rc::new(lesson));
        learning.loading_id = None;
        learning.answers = vec![None; quiz];
    });
    start_lesson_session(controller, target.unwrap_or(0));
}

pub(super) fn report_missing_step(controller: &Rc<Controller>, id: &str) {
    controller.show_notice(fill(
        "This lesson no longer has the step \u{2018}{0}\u{2019}, so it starts at its first step.",
        &[&id],
    ));
}

/// Starts the lesson's session and goes to a step. It takes over an unused playground that has
/// the lesson's options.
pub(crate) fn start_lesson_session(controller: &Rc<Controller>, target: usize) {
    let Some(lesson) = controller.state().activities.learning.lesson.clone() else { return };
    update_learning(controller, |learning| {
        (learning.demo_run, learning.return_target, learning.spare_branch) = (None, None, None);
        learning.run = Run::new(0, target, false);
    });
    let owner = ActivityKind::Lesson.with_id(&lesson.id);
    let params = (*controller.state().params).clone();
    let fits = target == 0 && params.options == lesson.options && params.scene.is_none();
    let is_claimed = fits && claim_unused_session(controller, owner.clone());
    let started = if is_claimed {
        Ok(controller.session_number())
    } else {
        start_activity(
            controller,
            owner,
            Params { options: lesson.options.clone(), scene: None, ..params },
        )
    };
    update_learning(controller, |learning| match started {
        Ok(number) => learning.run.session = number,
        Err(text) => learning.run.phase = Phase::Failed(text),
    });
    if is_claimed && controller.state().ready {
        play_lesson_setup(controller);
    }
    update_url(controller);
}

/// Opens a lesson on the active session, which is about to be replayed from a recording.
pub(crate) fn adopt_lesson_session(
    controller: &Rc<Controller>,
    lesson: Lesson,
    step: Option<&str>,
) {
    let target = step.and_then(|id| step_index(&lesson, id)).unwrap_or(0);
    let run = Run {
        step_index: target,
        is_recorded: true,
        ..Run::new(controller.session_number(), target, false)
    };
    update_learning(controller, |learning| {
        (learning.open, learning.answers) = (true, vec![None; lesson.quiz.len()]);
        (learning.demo_run, learning.return_target, learning.spare_branch) = (None, None, None);
        (learning.lesson, learning.run) = (Some(Rc::new(lesson)), run);
    });
    controller.dispatch(Event::Show(Pane::Lesson));
}

/// Plays the solution in the learner's session and moves to the next step.
pub(crate) fn skip_step(controller: &Rc<Controller>) {
    let Some(step) = controller.state().activities.learning.current_step().cloned() else { return };
    let Some(id) =
        controller.state().activities.learning.lesson.as_ref().map(|lesson| lesson.id.clone())
    else {
        return;
    };
    if !request_help(controller) {
        return;
    }
    push_history_entry();
    update_progress(controller, |progress| {
        progress.record_step(progress_id(&id), &step.id, StepOutcome::Skipped)
    });
    record_assigned_step(controller, StepOutcome::Skipped);
    update_learning(controller, |learning| {
        let run = &mut learning.run;
        (run.is_skipped, run.played_us) = (true, 0);
        run.player = Player::new(&solution_lines(&step), false);
    });
    advance_player(controller);
}

/// Plays the step's solution in the current session, so that a presenter need not type.
pub(crate) fn play_step_solution(controller: &Rc<Controller>) {
    let Some(step) = controller.state().activities.learning.current_step().cloned() else { return };
    update_learning(controller, |learning| {
        let run = &mut learning.run;
        run.is_helped = true;
        run.player = Player::new(&solution_lines(&step), false);
    });
    advance_player(controller);
}

/// Records that the step was replayed, and reveals the answer to its prediction.
pub(crate) fn mark_step_replayed(controller: &Rc<Controller>) {
    update_learning(controller, |learning| {
        learning.run.is_replayed = true;
    });
}

pub(crate) fn go_to_next_step(controller: &Rc<Controller>) {
    let code = controller.sharing.lazy_functions.get();
    code.into_iter().for_each(|code| (code.adopt_solution_demo)(controller));
    let can = {
        let state = controller.state();
        let learning = &state.activities.learning;
        learning.demo_run.is_none() && learning.run.phase == Phase::Passed
    } && controller.state().activities.learning.run.session
        == controller.session_number();
    if can {
        push_history_entry();
        let at = controller.state().activities.learning.run.step_index + 1;
        begin_lesson_step(controller, at);
        focus_title();
    }
}

/// Records that the learner entered a line or clicked an action.
pub(crate) fn record_step_attempt(controller: &Rc<Controller>, command: &str) {
    let is_open = {
        let state = controller.state();
        let run = state.activities.learning.active_run();
        run.session == controller.session_number() && run.phase == Phase::Open
    };
    if is_open {
        update_learning(controller, |learning| {
            let run = learning.active_run_mut();
            Rc::make_mut(&mut run.attempts).push(command.into());
            run.is_hint_new = false;
        });
    }
}

/// Restarts the current step at the learner's request.
pub(crate) fn reset_step(controller: &Rc<Controller>) {
    reset_exam_task(controller);
    restart_step(controller);
}

pub(super) fn restart_step(controller: &Rc<Controller>) {
    let run = controller.state().activities.learning.run.clone();
    // During set-up, `step_index` is still one of the earlier steps.
    restart_lesson_at(controller, run.step_index.max(run.target));
}

pub(crate) fn reset_lesson(controller: &Rc<Controller>) {
    let quiz = controller.state().activities.learning.answers.len();
    update_learning(controller, |learning| learning.answers = vec![None; quiz]);
    restart_lesson_at(controller, 0);
}

pub(super) fn restart_lesson_at(controller: &Rc<Controller>, target: usize) {
    discard_solution_demo(controller);
    match branch_for_step(controller, target, false) {
        Some(run) => update_learning(controller, |learning| learning.run = run),
        None => start_lesson_session(controller, target),
    }
}

/// Ends the lesson and shows the library.
pub(crate) fn exit_to_library(controller: &Rc<Controller>) {
    let audience = controller.state().page.library.audience;
    let category = library_category(
        controller.state().activities.learning.lesson.as_ref().map(|it| it.id.as_str()),
    );
    leave_lesson(controller);
    open_library(controller, category, audience);
}

/// Ends the lesson's session, and shows the playground.
pub(crate) fn leave_lesson(controller: &Rc<Controller>) {
    end_activity(controller, ActivityKind::Lesson, ActivityKind::Playground);
}

pub(crate) fn show_lesson_hint(controller: &Rc<Controller>) {
    if !request_help(controller) {
        return;
    }
    update_learning(controller, |learning| {
        let run = learning.active_run_mut();
        (run.hints, run.is_hint_new) = (run.hints + 1, true);
    });
}

pub(crate) fn record_prediction(controller: &Rc<Controller>, option: u8) {
    update_learning(controller, |learning| learning.active_run_mut().predicted = Some(option));
}

pub(crate) fn record_quiz_answer(controller: &Rc<Controller>, question: usize, option: u8) {
    update_learning(controller, |learning| {
        if let Some(answer) = learning.answers.get_mut(question) {
            answer.get_or_insert(option);
        }
    });
    record_assigned_answers(controller);
    // After the last answer, focusing its reason would scroll the finish card out of view.
    restore_lost_focus(if controller.state().activities.learning.is_quiz_answered() {
        "[data-testid=lesson-finish]".into()
    } else {
        format!(".predict:nth-of-type({}) [data-testid=quiz-why]", question + 1)
    });
    let (id, right, of) = {
        let state = controller.state();
        let learning = &state.activities.learning;
        let Some(lesson) = &learning.lesson else { return };
        if !learning.is_quiz_answered() {
            return;
        }
        let pairs = lesson.quiz.iter().zip(&learning.answers);
        let right =
            pairs.filter(|(question, answer)| Some(question.correct_option) == **answer).count();
        (lesson.id.clone(), right as u8, lesson.quiz.len() as u8)
    };
    update_progress(controller, |progress| progress.record_quiz(&id, right, of));
}

/// Enters the lines of a block, as pasted.
pub(crate) fn run_lesson_lines(controller: &Rc<Controller>, lines: &[String]) {
    controller.exec(HOST, lines.join("\n"));
    // A small screen shows only one pane, and the output is in the terminal.
    controller.dispatch(Event::Show(Pane::Console));
}

pub(crate) fn dismiss_welcome(controller: &Rc<Controller>) {
    update_progress(controller, |progress| progress.is_welcome_dismissed = true);
}

pub(crate) fn progress_text(controller: &Controller) -> String {
    controller.state().activities.learning.progress.to_text()
}

/// Imports a progress file.
pub(crate) fn import_progress(controller: &Rc<Controller>, text: &str) {
    match Progress::parse(text) {
        Ok(other) => {
            update_progress(controller, |progress| progress.merge(other));
            update_learning(controller, |learning| learning.load_error = None);
            controller.dispatch(TerminalEvent::Announce(fill("Progress loaded.", &[])));
        }
        Err(text) => update_learning(controller, |learning| learning.load_error = Some(text)),
    }
}

/// Updates the URL to the current session and step.
pub(crate) fn update_url(controller: &Rc<Controller>) {
    let _ = web_sys::window().and_then(|window| window.history().ok()).map(|history| {
        let link = controller.session_url();
        history.replace_state_with_url(&wasm_bindgen::JsValue::NULL, "", Some(&link))
    });
}

pub(crate) fn update_progress(controller: &Rc<Controller>, change: impl FnOnce(&mut Progress)) {
    let stored = settings::read(PROGRESS_KEY).and_then(|text| Progress::parse(&text).ok());
    update_learning(controller, |learning| {
        // Another tab may have stored progress meanwhile.
        learning.progress.merge(stored.unwrap_or_default());
        change(&mut learning.progress);
        if let Some(place) = learning.lesson_and_step() {
            learning.progress.last_position = Some(place);
        }
    });
    settings::write(PROGRESS_KEY, &progress_text(controller));
}

pub(crate) fn update_learning(
    controller: &Rc<Controller>,
    change: impl FnOnce(&mut LearningState),
) {
    let mut learning = (*controller.state().activities.learning).clone();
    change(&mut learning);
    controller.dispatch(Event::Learning(Box::new(learning)));
}

/// The part of the library that lists a lesson or a scenario.
pub(crate) fn library_category(id: Option<&str>) -> Category {
    match id.and_then(|id| id.split_once('.')) {
        Some(("incident", _)) => Category::Incidents,
        Some(_) => Category::Exams,
        None => Category::Lessons,
    }
}

/// How long to wait for a change to be rendered, in wall time.
const RENDER_DELAY_MS: u32 = 50;

/// Pushes a history entry, so that the current URL survives the next `update_url`.
pub(crate) fn push_history_entry() {
    let history = web_sys::window().and_then(|window| window.history().ok());
    let _ = history.map(|history| history.push_state(&wasm_bindgen::JsValue::NULL, ""));
}

/// If a click removed the focused element, focuses the element matching `css` instead.
pub(super) fn restore_lost_focus(css: String) {
    Timeout::new(RENDER_DELAY_MS, move || {
        let Some(document) = web_sys::window().and_then(|window| window.document()) else { return };
        let active = document.active_element();
        let is_lost =
            active.is_none_or(|active| !active.closest(HOLDS_FOCUS).is_ok_and(|at| at.is_some()));
        let found = document.query_selector(&css).ok().flatten().filter(|_| is_lost);
        if let Some(found) = found.and_then(|found| found.dyn_into::<web_sys::HtmlElement>().ok()) {
            let _ = found.focus();
        }
    })
    .forget();
}

/// Elements that may keep the focus. A disabled button may not.
const HOLDS_FOCUS: &str =
    "input, textarea, select, button:enabled, .picture, .lesson-body [tabindex]";

/// Puts the focus on the step's title, so that its text is read from there and keys work.
fn focus_title() {
    Timeout::new(RENDER_DELAY_MS, || {
        if let Some(title) = keyboard::element_by_testid("lesson-title") {
            // On a small screen it may not be shown.
            let _ = title.focus();
        }
    })
    .forget();
}
