//! Connects lessons to the browser: fetches them, chooses their session, and follows the URL.

use super::Controller;
use super::address::leave_for;
use super::address::{push_history_entry, update_url};
use super::effects::{notify, send};
use super::exam::{on_exam_task_shown, replay_exam_task};
use super::input_queue::{discard_queued_input, has_queued_input};
use super::scenario::{download_catalogue, fetch_scenario};
use super::second_module::with_second_module;
use super::sessions::Presence;
use super::switch::{
    Hooks, claim_unused_session, end_activity, notify_activities, presence_of, show_activity,
    start_activity,
};
use crate::activity::ActivityKind;
use crate::activity::learner::progress::Progress;
use crate::activity::lesson::rewind::step_index;
use crate::activity::lesson::update::LessonEvent;
use crate::activity::lesson::{
    IndexState, LearningState, Phase, highlighted_prefix, library_category, localised_card_text,
    missing_step_notice, timed,
};
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::activity::workbench::{Event, settings};
use crate::app::library::open_section;
use crate::browser::dom::focus_title;
use crate::browser::fetch::fetch;
use crate::browser::language;
use crate::browser::language::fill;
use crate::browser::storage::Stores;
use crate::session::params::{LessonLink, Params};
use crate::session::section::Section;
use crate::session::{HOST, params};
use crate::views::{Tab, View};
use frame::{HighlightTarget, Lesson, LessonIndex};
use js_sys::Uint8Array;
use std::rc::Rc;

pub(crate) static HOOKS: Hooks = Hooks {
    add_to_link: |state, id, params| {
        let place = state.activities.learning.shown_place().filter(|(lesson, _)| lesson == id);
        params.lesson = Some(LessonLink { lesson: id.into(), step: place.map(|(_, step)| step) });
    },
    can_suspend: |state| {
        state.session.seeking.is_none() && !state.activities.learning.run.is_recorded
    },
    on_transition: on_lesson_transition,
};

/// Loads the saved progress and opens the lesson named in the URL, or the one last open.
pub(crate) fn open_lesson_from_url(controller: &Rc<Controller>) {
    let progress = Progress::load(&Stores::of_browser());
    let keeping = settings::detect_retention();
    update_learning(controller, |learning| {
        learning.edit_learner().progress = progress.unwrap_or_default();
        learning.edit_learner().retention = keeping;
    });
    if controller.state().session.is_opening {
        return;
    }
    let (link, is_front_page) = {
        let params = Rc::clone(&controller.state().session.params);
        (params.lesson.clone(), params.is_front_page)
    };
    match link {
        Some(link) => open_lesson_at(controller, link.lesson, link.step),
        None if is_front_page => {
            let place =
                controller.state().activities.learning.learner.progress.last_position.clone();
            if let Some((lesson, step)) = place {
                open_lesson_at(controller, lesson, Some(step));
            } else if !controller.state().session.params.course.is_empty() {
                open_section(controller, Section::Lessons);
            }
        }
        None => {}
    }
}

/// Follows the browser's Back and Forward between steps. A step that the learner has reached is
/// shown without touching the session.
pub(super) fn follow_lesson_link(controller: &Rc<Controller>, link: LessonLink) {
    let learning = Rc::clone(&controller.state().activities.learning);
    let step = link.step.as_deref().filter(|id| !id.is_empty());
    let running = learning.lesson.as_ref().filter(|lesson| lesson.id == link.lesson);
    let step = running.and_then(|lesson| step.map_or(Some(0), |id| step_index(lesson, id)));
    match step.filter(|step| *step <= learning.run_to_render().step_index) {
        Some(step) => {
            show_activity(controller, ActivityKind::Lesson);
            controller.dispatch(Event::Show(Pane::Lesson));
            if !params::is_scenario(&link.lesson) {
                send(controller, LessonEvent::Read(step));
            }
        }
        None => open_lesson_at(controller, link.lesson, link.step),
    }
}

fn on_lesson_transition(controller: &Rc<Controller>, presence: Presence) {
    let learning = Rc::clone(&controller.state().activities.learning);
    if presence == Presence::Shown {
        update_learning(controller, |learning| (learning.open, learning.loading_id) = (true, None));
        let code = controller.lazy_functions.get();
        return code
            .into_iter()
            .for_each(|code| (code.on_lesson_shown)(controller, !learning.open));
    }
    if learning.open {
        update_learning(controller, |learning| {
            (learning.open, learning.loading_id) = (false, None)
        });
        controller.dispatch(Event::KeyPrefix(None));
        if controller.state().page.pane == Pane::Lesson {
            controller.dispatch(Event::Show(Pane::Cluster));
        }
    }
    if presence == Presence::Absent && learning.lesson.is_some() {
        update_learning(controller, LearningState::leave);
        send(controller, LessonEvent::SavePlace);
    }
}

/// Called whenever the lesson's session is shown, for the first time or again.
pub(crate) fn on_lesson_shown(controller: &Rc<Controller>, was_suspended: bool) {
    on_exam_task_shown(controller);
    if was_suspended {
        controller.dispatch(Event::Show(Pane::Lesson));
        restore_key_filter(controller);
        send(controller, LessonEvent::Resume);
    }
}

/// Starts a lesson that the learner has picked. A path becomes the one that decides the next lesson.
pub(crate) fn choose_lesson(controller: &Rc<Controller>, id: String, path: Option<String>) {
    path.into_iter().for_each(|path| send(controller, LessonEvent::ChoosePath(path)));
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
        let progress = &state.activities.learning.learner.progress;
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

/// Shows the error in the list, where the user can choose again.
pub(crate) fn report_lesson_load_failure(controller: &Rc<Controller>, text: String) {
    let category = library_category(controller.state().activities.learning.loading_id.as_deref());
    notify_activities(controller);
    update_learning(controller, |learning| learning.load_error = Some(text));
    controller.dispatch(Event::Show(Pane::Cluster));
    open_section(controller, Section::listing(category));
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
    download_lesson_index(controller, then);
}

fn download_lesson_index(
    controller: &Rc<Controller>,
    then: impl Fn(Result<Rc<LessonIndex>, String>) + Clone + 'static,
) {
    let controller = Rc::clone(controller);
    fetch("fetchLessons", None, move |bytes| {
        let index = bytes.and_then(|bytes| frame::decode(&Uint8Array::new(&bytes).to_vec()));
        let index: Result<Rc<LessonIndex>, String> = index.map(Rc::new);
        update_learning(&controller, |learning| match &index {
            Ok(index) => learning.index = IndexState::Loaded(Rc::clone(index)),
            Err(_) if matches!(learning.index, IndexState::Loaded(_)) => {}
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

/// Downloads the index and any loaded catalogue again, since they have only one translation. Then
/// switches the open lesson.
pub(crate) fn switch_course_language(controller: &Rc<Controller>) {
    let handle = Rc::clone(controller);
    download_lesson_index(controller, move |_| {
        if handle.state().activities.learning.practice.catalogue().is_none() {
            return switch_lesson_language(&handle);
        }
        let controller = Rc::clone(&handle);
        download_catalogue(&handle, move |_| switch_lesson_language(&controller));
    });
}

/// Switches the open lesson to the page language, if it is translated. The position is kept;
/// the reasons for unmet goals switch with the next step.
fn switch_lesson_language(controller: &Rc<Controller>) {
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
        fetch_translation(controller, &lesson.id);
    }
}

fn fetch_translation(controller: &Rc<Controller>, id: &str) {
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
        controller.show_notice(missing_step_notice(step.unwrap_or_default()));
    }
    if presence_of(controller, ActivityKind::Lesson) == Presence::Shown {
        notify(controller, LessonEvent::FastForward(false));
    }
    update_learning(controller, |learning| learning.load(lesson));
    start_lesson_session(controller, target.unwrap_or(0));
}

/// Starts the lesson's session and goes to a step. It takes over an unused playground that has
/// the lesson's options.
pub(crate) fn start_lesson_session(controller: &Rc<Controller>, target: usize) {
    let Some(lesson) = controller.state().activities.learning.lesson.clone() else { return };
    update_learning(controller, |learning| learning.begin_run(0, target, false));
    let owner = ActivityKind::Lesson.with_id(&lesson.id);
    let params = (*controller.state().session.params).clone();
    let is_timed = timed::is_timed(&lesson);
    let fits =
        target == 0 && !is_timed && params.options == lesson.options && params.scene.is_none();
    let is_claimed = fits && claim_unused_session(controller, owner.clone());
    let started = if is_claimed {
        Ok(controller.connection.session_number())
    } else {
        start_activity(
            controller,
            owner,
            Params { options: lesson.options.clone(), scene: None, ..params },
        )
    };
    if is_timed && started.is_ok() {
        let messages = timed::approach(&lesson, 0, controller.connection.next_call_id());
        messages.iter().for_each(|message| controller.connection.send(message));
    }
    update_learning(controller, |learning| match started {
        Ok(number) => learning.run.session = number,
        Err(text) => learning.run.phase = Phase::Failed(text),
    });
    if is_claimed && controller.state().session.ready {
        send(controller, LessonEvent::Begin);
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
    update_learning(controller, |learning| {
        learning.open = true;
        learning.load(lesson);
        learning.begin_run(controller.connection.session_number(), target, true);
    });
    controller.dispatch(Event::Show(Pane::Lesson));
}

pub(super) fn open_next_lesson(controller: &Rc<Controller>) {
    let state = controller.state().clone();
    match state.following_lesson() {
        _ if state.activities.learning.assigned_item().is_some() => {
            controller.dispatch(PageEvent::Open(Dialog::Assignment))
        }
        Some(card) => begin_lesson(controller, card.id.clone()),
        None => exit_to_library(controller),
    }
}

/// Ends the lesson, and shows the section that lists it.
pub(crate) fn exit_to_library(controller: &Rc<Controller>) {
    let section = controller.state().activities.learning.section();
    leave_for(controller, section, leave_lesson);
}

/// Ends the lesson's session, and shows the playground.
pub(crate) fn leave_lesson(controller: &Rc<Controller>) {
    end_activity(controller, ActivityKind::Lesson, ActivityKind::Playground);
}

/// Plays a line at its recorded time, if it is a timed lesson's next command. Returns whether it is.
pub(crate) fn follow_script(controller: &Rc<Controller>, line: &str) -> bool {
    let is_next = !has_queued_input(controller) && {
        let state = controller.state();
        state.activities.learning.is_next_in_script(&state, line)
    };
    if is_next {
        notify(controller, LessonEvent::FollowScript);
    }
    is_next
}

/// Enters the lines of a block, as pasted.
pub(crate) fn run_lesson_lines(controller: &Rc<Controller>, lines: &[String]) {
    controller.run_line(HOST, lines.join("\n"));
    // A small screen shows only one pane, and the output is in the terminal.
    controller.dispatch(Event::Show(Pane::Console));
}

/// Opens the tab that a step or a scene is about.
pub(crate) fn open_highlighted_tab(controller: &Rc<Controller>, highlights: &[HighlightTarget]) {
    controller.dispatch(PageEvent::View(View::for_highlights(highlights)));
    if let Some(picture) = highlights.iter().find_map(crate::views::key_picture_of) {
        controller.dispatch(PageEvent::KeyPicture(picture));
    }
    if let Some(HighlightTarget::History(prefix)) =
        highlights.iter().find(|it| matches!(it, HighlightTarget::History(_)))
    {
        controller.change_state(|it| it.session.subjects.history_prefix = prefix.clone().into());
        controller.dispatch(Event::Tab(Some(Tab::History)));
    } else if let Some(HighlightTarget::Inside(member)) =
        highlights.iter().find(|it| matches!(it, HighlightTarget::Inside(_)))
    {
        controller.change_state(|state| state.session.subjects.member.clone_from(member));
        controller.dispatch(Event::Tab(Some(Tab::Inside)));
    } else if let Some(prefix) = highlighted_prefix(highlights) {
        controller.dispatch(Event::KeyPrefix(Some(prefix.into())));
        controller.dispatch(Event::Tab(Some(Tab::Keys)));
    } else if highlights.contains(&HighlightTarget::Membership) {
        controller.dispatch(Event::Select(None));
        controller.dispatch(Event::Tab(Some(Tab::Members)));
    } else if highlights.contains(&HighlightTarget::Log) {
        controller.dispatch(Event::Tab(Some(Tab::Log)));
    } else {
        controller.dispatch(Event::Tab(
            highlights.contains(&HighlightTarget::Metrics).then_some(Tab::Metrics),
        ));
    }
}

/// Applies the open step's key filter again, which the library had cleared.
pub(crate) fn restore_key_filter(controller: &Rc<Controller>) {
    let prefix = controller.state().activities.learning.key_prefix();
    controller.dispatch(Event::KeyPrefix(prefix));
}

pub(crate) fn update_learning(
    controller: &Rc<Controller>,
    change: impl FnOnce(&mut LearningState),
) {
    controller.change_state(|state| change(Rc::make_mut(&mut state.activities.learning)));
}
