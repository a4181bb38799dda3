//! Runs lessons: fetching them, choosing their session, handling the learner's actions and saving
//! progress.

use super::rewind::step_index;
use super::{
    IndexState, LearningState, Phase, Player, Progress, Run, StepOutcome, localised_card_text,
    progress_id,
};
use crate::activity::sessions::Presence;
use crate::activity::{ActivityKind, Hooks};
use crate::controller::Controller;
use crate::fetch::fetch;
use crate::keyboard;
use crate::keyspace::KeysEvent;
use crate::language::{self, fill};
use crate::layout::Pane;
use crate::params::{self, LessonLink, Params};
use crate::settings;
use crate::state::{Event, HOST};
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
    on_transition: Controller::on_lesson_transition,
    on_event: Controller::handle_lesson_event,
};

impl Controller {
    /// Loads the saved progress and opens the lesson named in the URL, or the one last open.
    pub(crate) fn open_lesson_from_url(self: &Rc<Self>) {
        let progress = settings::read(PROGRESS_KEY).and_then(|text| Progress::parse(&text).ok());
        let keeping = settings::detect_retention();
        self.update_learning(|learning| {
            learning.progress = progress.unwrap_or_default();
            learning.retention = keeping;
        });
        if self.state().is_opening {
            return;
        }
        let (link, is_bare) = {
            let params = Rc::clone(&self.state().params);
            (params.lesson.clone(), params.is_bare)
        };
        match link {
            Some(link) => self.open_lesson_at(link.lesson, link.step),
            None if is_bare => {
                let place = self.state().activities.learning.progress.last_position.clone();
                if let Some((lesson, step)) = place {
                    self.open_lesson_at(lesson, Some(step));
                }
            }
            None => {}
        }
    }

    /// Follows the browser's Back and Forward between steps. The step restarts from its beginning;
    /// if the URL names no lesson, the lesson is left.
    pub(crate) fn sync_lesson_with_url(self: &Rc<Self>) {
        let search = web_sys::window().and_then(|window| window.location().search().ok());
        let link = params::parse(&search.unwrap_or_default()).lesson;
        let place = self.state().activities.learning.lesson_and_step();
        match link {
            Some(link)
                if place != Some((link.lesson.clone(), link.step.clone().unwrap_or_default())) =>
            {
                self.open_lesson_at(link.lesson, link.step);
            }
            None if place.is_some() => self.exit_to_library(),
            _ => {}
        }
    }

    fn on_lesson_transition(self: &Rc<Self>, presence: Presence) {
        let learning = Rc::clone(&self.state().activities.learning);
        if presence == Presence::Shown {
            self.update_learning(|learning| (learning.open, learning.loading_id) = (true, None));
            let code = self.sharing.lazy_functions.get();
            return code.into_iter().for_each(|code| (code.on_lesson_shown)(self, !learning.open));
        }
        if learning.open {
            self.update_learning(|learning| (learning.open, learning.loading_id) = (false, None));
            self.dispatch(Event::Keys(KeysEvent::LessonPrefix(None)));
            if self.state().pane == Pane::Lesson {
                self.dispatch(Event::Show(Pane::Cluster));
            }
        }
        if presence == Presence::Absent && learning.lesson.is_some() {
            self.update_learning(LearningState::leave);
            self.update_progress(|_| {});
        }
    }

    /// Called whenever the lesson's session is shown, for the first time or again.
    pub(crate) fn on_lesson_shown(self: &Rc<Self>, was_suspended: bool) {
        self.on_exam_task_shown();
        if was_suspended {
            self.dispatch(Event::Show(Pane::Lesson));
            self.restore_key_filter();
            self.resume_lesson();
        }
    }

    /// Starts a lesson as part of a path, which then decides the next lesson.
    pub(crate) fn begin_lesson_on_path(self: &Rc<Self>, id: String, path: Option<String>) {
        self.update_learning(|learning| learning.path = path);
        self.begin_lesson(id);
    }

    /// Opens a lesson at its first step, or where the learner left it.
    pub(crate) fn begin_lesson(self: &Rc<Self>, id: String) {
        if self.state().activities.learning.lesson.as_ref().is_some_and(|lesson| lesson.id == id) {
            // It is still running, so keep its session.
            self.show_activity(ActivityKind::Lesson);
            self.dispatch(Event::Show(Pane::Lesson));
            self.restore_key_filter();
            focus_title();
            return self.update_url();
        }
        let step = {
            let state = self.state();
            let LearningState { progress, .. } = &*state.activities.learning;
            let card = state.activities.learning.cards().iter().find(|card| card.id == id);
            card.filter(|card| !progress.is_finished(card)).and_then(|card| {
                card.steps.iter().find(|step| progress.step_outcome(&id, step).is_none()).cloned()
            })
        };
        push_history_entry();
        self.open_lesson_at(id, step);
    }

    /// Opens a lesson at a step, whatever the learner's progress is.
    pub(crate) fn begin_lesson_at(self: &Rc<Self>, id: String, step: String) {
        push_history_entry();
        self.open_lesson_at(id, Some(step));
    }

    fn open_lesson_at(self: &Rc<Self>, id: String, step: Option<String>) {
        if self.state().activities.drill.open {
            self.show_activity(ActivityKind::Playground);
        }
        self.update_learning(|learning| {
            learning.open = true;
            (learning.loading_id, learning.load_error) = (Some(id), None);
        });
        self.dispatch(Event::Show(Pane::Lesson));
        self.with_second_module(|lab, code| (code.fetch_awaited_lesson)(lab, step));
    }

    /// Shows the error in the library, where the user can choose again.
    pub(super) fn report_lesson_load_failure(self: &Rc<Self>, text: String) {
        let category = library_category(self.state().activities.learning.loading_id.as_deref());
        self.notify_activities();
        self.update_learning(|learning| learning.load_error = Some(text));
        self.dispatch(Event::Show(Pane::Cluster));
        self.open_library(category, None);
    }

    /// Fetches the lesson index. Called once the cluster runs, so that it does not delay start-up.
    pub(crate) fn fetch_lesson_index(self: &Rc<Self>) {
        // The library shows any error.
        self.with_lesson_index(drop);
    }

    /// Calls `then` with the index once it has loaded, or with the error.
    pub(crate) fn with_lesson_index(
        self: &Rc<Self>,
        then: impl Fn(Result<Rc<LessonIndex>, String>) + Clone + 'static,
    ) {
        let index = self.state().activities.learning.index.clone();
        if let IndexState::Loaded(index) = index {
            return then(Ok(index));
        }
        self.update_learning(|learning| learning.index = IndexState::Loading);
        let lab = Rc::clone(self);
        fetch("fetchLessons", None, move |bytes| {
            let index = bytes.and_then(|bytes| frame::decode(&Uint8Array::new(&bytes).to_vec()));
            let index: Result<Rc<LessonIndex>, String> = index.map(Rc::new);
            lab.update_learning(|learning| match &index {
                Ok(index) => learning.index = IndexState::Loaded(Rc::clone(index)),
                Err(text) => learning.index = IndexState::Failed(text.clone()),
            });
            then(index);
        });
    }

    /// Calls `then` with a lesson in the page's language, or with the error for the user.
    pub(crate) fn fetch_lesson(
        self: &Rc<Self>,
        id: String,
        then: impl Fn(Result<Lesson, String>) + Clone + 'static,
    ) {
        if let Some(reference) = practice::Reference::parse(&id) {
            return self.fetch_scenario(reference, then);
        }
        let failed = |text: String| fill("The lesson could not be loaded: {0}", &[&text]);
        let lab = Rc::clone(self);
        self.with_lesson_index(move |index| {
            let file = index.map_err(failed).and_then(|index| {
                let card = index.lessons.iter().find(|card| card.id == id);
                let text =
                    card.and_then(|card| localised_card_text(card, &language::current_code()));
                let unknown = || fill("There is no lesson {0}. Choose one below.", &[&id]);
                text.map(|text| text.file.clone()).ok_or_else(unknown)
            });
            let (lab, then) = (Rc::clone(&lab), then.clone());
            match file {
                Ok(file) => fetch("fetchLessons", Some(&file), move |bytes| {
                    let decode = |bytes| frame::decode(&Uint8Array::new(&bytes).to_vec());
                    then(
                        bytes
                            .and_then(decode)
                            .map_err(failed)
                            .map(|(lesson, steps)| lab.store_guidance(lesson, steps)),
                    );
                }),
                Err(text) => then(Err(text)),
            }
        });
    }

    /// Stores the guidance from a lesson's file, and returns the lesson.
    pub(crate) fn store_guidance(
        self: &Rc<Self>,
        lesson: Lesson,
        steps: Vec<practice::Guidance>,
    ) -> Lesson {
        self.update_learning(|learning| learning.add_guidance(&lesson, steps));
        lesson
    }

    pub(crate) fn fetch_awaited_lesson(self: &Rc<Self>, step: Option<String>) {
        let Some(awaited) = self.state().activities.learning.loading_id.clone() else { return };
        let lab = Rc::clone(self);
        self.fetch_lesson(awaited.clone(), move |lesson| {
            // The user may have chosen another lesson meanwhile.
            if lab.state().activities.learning.loading_id.as_deref() != Some(awaited.as_str()) {
                return;
            }
            match lesson {
                Ok(lesson) if !lab.is_running(&lesson) && lab.replay_exam_task(&lesson.id) => {}
                Ok(lesson) => lab.on_lesson_loaded(lesson, step.as_deref()),
                Err(text) => lab.report_lesson_load_failure(text),
            }
        });
    }

    /// Switches the open lesson to the page language, if it is translated. The position is kept;
    /// the reasons for unmet goals switch with the next step.
    pub(crate) fn switch_lesson_language(self: &Rc<Self>) {
        let Some(lesson) = self.state().activities.learning.lesson.clone() else { return };
        let card = self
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
            self.with_second_module(move |lab, code| (code.fetch_translation)(lab, &lesson.id));
        }
    }

    pub(crate) fn fetch_translation(self: &Rc<Self>, id: &str) {
        let lab = Rc::clone(self);
        self.fetch_lesson(id.into(), move |lesson| match lesson {
            Ok(lesson) if lab.is_running(&lesson) => {
                lab.update_learning(|learning| learning.lesson = Some(Rc::new(lesson)));
            }
            Ok(_) => {}
            Err(text) => lab.show_notice(text),
        });
    }

    /// Whether this lesson has a session, shown or suspended.
    fn is_running(&self, lesson: &Lesson) -> bool {
        self.state()
            .activities
            .learning
            .lesson
            .as_ref()
            .is_some_and(|running| running.id == lesson.id)
    }

    fn on_lesson_loaded(self: &Rc<Self>, lesson: Lesson, step: Option<&str>) {
        // A link to an exam names no task, so only now is it known to be the running one.
        if params::is_scenario(&lesson.id) && self.is_running(&lesson) {
            return self.show_activity(ActivityKind::Lesson);
        }
        let target = step.map_or(Some(0), |id| step_index(&lesson, id));
        if target.is_none() {
            self.report_missing_step(step.unwrap_or_default());
        }
        if self.presence_of(ActivityKind::Lesson) == Presence::Shown {
            self.restore_speed();
        }
        let quiz = lesson.quiz.len();
        self.update_learning(|learning| {
            learning.lesson = Some(Rc::new(lesson));
            learning.loading_id = None;
            learning.answers = vec![None; quiz];
        });
        self.start_lesson_session(target.unwrap_or(0));
    }

    pub(super) fn report_missing_step(self: &Rc<Self>, id: &str) {
        self.show_notice(fill(
            "This lesson no longer has the step \u{2018}{0}\u{2019}, so it starts at its first step.",
            &[&id],
        ));
    }

    /// Starts the lesson's session and goes to a step. It takes over an unused playground that has
    /// the lesson's options.
    pub(crate) fn start_lesson_session(self: &Rc<Self>, target: usize) {
        let Some(lesson) = self.state().activities.learning.lesson.clone() else { return };
        self.update_learning(|learning| {
            (learning.demo_run, learning.return_target, learning.spare_branch) = (None, None, None);
            learning.run = Run::new(0, target, false);
        });
        let owner = ActivityKind::Lesson.with_id(&lesson.id);
        let params = (*self.state().params).clone();
        let fits = target == 0 && params.options == lesson.options && params.scene.is_none();
        let is_claimed = fits && self.claim_unused_session(owner.clone());
        let started = if is_claimed {
            Ok(self.session_number())
        } else {
            self.start_activity(
                owner,
                Params { options: lesson.options.clone(), scene: None, ..params },
            )
        };
        self.update_learning(|learning| match started {
            Ok(number) => learning.run.session = number,
            Err(text) => learning.run.phase = Phase::Failed(text),
        });
        if is_claimed && self.state().ready {
            self.play_lesson_setup();
        }
        self.update_url();
    }

    /// Opens a lesson on the active session, which is about to be replayed from a recording.
    pub(crate) fn adopt_lesson_session(self: &Rc<Self>, lesson: Lesson, step: Option<&str>) {
        let target = step.and_then(|id| step_index(&lesson, id)).unwrap_or(0);
        let run = Run {
            step_index: target,
            is_recorded: true,
            ..Run::new(self.session_number(), target, false)
        };
        self.update_learning(|learning| {
            (learning.open, learning.answers) = (true, vec![None; lesson.quiz.len()]);
            (learning.demo_run, learning.return_target, learning.spare_branch) = (None, None, None);
            (learning.lesson, learning.run) = (Some(Rc::new(lesson)), run);
        });
        self.dispatch(Event::Show(Pane::Lesson));
    }

    /// Plays the solution in the learner's session and moves to the next step.
    pub(crate) fn skip_step(self: &Rc<Self>) {
        let Some(step) = self.state().activities.learning.current_step().cloned() else { return };
        let Some(id) =
            self.state().activities.learning.lesson.as_ref().map(|lesson| lesson.id.clone())
        else {
            return;
        };
        if !self.request_help() {
            return;
        }
        push_history_entry();
        self.update_progress(|progress| {
            progress.record_step(progress_id(&id), &step.id, StepOutcome::Skipped)
        });
        self.record_assigned_step(StepOutcome::Skipped);
        self.update_learning(|learning| {
            let run = &mut learning.run;
            (run.is_skipped, run.played_us) = (true, 0);
            run.player = Player::new(&step.solution, false);
        });
        self.advance_player();
    }

    /// Plays the step's solution in the current session, so that a presenter need not type.
    pub(crate) fn play_step_solution(self: &Rc<Self>) {
        let Some(step) = self.state().activities.learning.current_step().cloned() else { return };
        self.update_learning(|learning| {
            let run = &mut learning.run;
            run.is_helped = true;
            run.player = Player::new(&step.solution, false);
        });
        self.advance_player();
    }

    /// Records that the step was replayed, and reveals the answer to its prediction.
    pub(crate) fn mark_step_replayed(self: &Rc<Self>) {
        self.update_learning(|learning| {
            let right = learning
                .current_step()
                .and_then(|step| step.prediction.as_ref())
                .map(|q| q.correct_option);
            learning.run.is_replayed = true;
            learning.run.predicted = learning.run.predicted.or(right);
        });
    }

    pub(crate) fn go_to_next_step(self: &Rc<Self>) {
        let can = {
            let state = self.state();
            let learning = &state.activities.learning;
            learning.demo_run.is_none() && learning.run.phase == Phase::Passed
        } && self.state().activities.learning.run.session == self.session_number();
        if can {
            push_history_entry();
            let at = self.state().activities.learning.run.step_index + 1;
            self.begin_lesson_step(at);
            focus_title();
        }
    }

    /// Records that the learner entered a line or clicked an action.
    pub(crate) fn record_step_attempt(self: &Rc<Self>, command: &str) {
        let is_open = {
            let state = self.state();
            let run = state.activities.learning.active_run();
            run.session == self.session_number() && run.phase == Phase::Open
        };
        if is_open {
            self.update_learning(|learning| {
                let run = learning.active_run_mut();
                Rc::make_mut(&mut run.attempts).push(command.into());
                run.is_hint_new = false;
            });
        }
    }

    /// Restarts the current step at the learner's request.
    pub(crate) fn reset_step(self: &Rc<Self>) {
        self.reset_exam_task();
        self.restart_step();
    }

    pub(super) fn restart_step(self: &Rc<Self>) {
        let run = self.state().activities.learning.run.clone();
        // During set-up, `step_index` is still one of the earlier steps.
        self.restart_lesson_at(run.step_index.max(run.target));
    }

    pub(crate) fn reset_lesson(self: &Rc<Self>) {
        let quiz = self.state().activities.learning.answers.len();
        self.update_learning(|learning| learning.answers = vec![None; quiz]);
        self.restart_lesson_at(0);
    }

    pub(super) fn restart_lesson_at(self: &Rc<Self>, target: usize) {
        self.discard_solution_demo();
        match self.branch_for_step(target, false) {
            Some(run) => self.update_learning(|learning| learning.run = run),
            None => self.start_lesson_session(target),
        }
    }

    /// Ends the lesson and shows the library.
    pub(crate) fn exit_to_library(self: &Rc<Self>) {
        let audience = self.state().library.audience;
        let category = library_category(
            self.state().activities.learning.lesson.as_ref().map(|it| it.id.as_str()),
        );
        self.leave_lesson();
        self.open_library(category, audience);
    }

    /// Ends the lesson's session, and shows the playground.
    pub(crate) fn leave_lesson(self: &Rc<Self>) {
        self.end_activity(ActivityKind::Lesson, ActivityKind::Playground);
    }

    pub(crate) fn show_lesson_hint(self: &Rc<Self>) {
        if !self.request_help() {
            return;
        }
        self.update_learning(|learning| {
            let run = learning.active_run_mut();
            (run.hints, run.is_hint_new) = (run.hints + 1, true);
        });
    }

    pub(crate) fn record_prediction(self: &Rc<Self>, option: u8) {
        self.update_learning(|learning| learning.active_run_mut().predicted = Some(option));
        restore_lost_focus("[data-testid=predict-why]".into());
    }

    pub(crate) fn record_quiz_answer(self: &Rc<Self>, question: usize, option: u8) {
        self.update_learning(|learning| {
            if let Some(answer) = learning.answers.get_mut(question) {
                answer.get_or_insert(option);
            }
        });
        self.record_assigned_answers();
        // After the last answer, focusing its reason would scroll the finish card out of view.
        restore_lost_focus(if self.state().activities.learning.is_quiz_answered() {
            "[data-testid=lesson-finish]".into()
        } else {
            format!(".predict:nth-of-type({}) [data-testid=quiz-why]", question + 1)
        });
        let (id, right, of) = {
            let state = self.state();
            let learning = &state.activities.learning;
            let Some(lesson) = &learning.lesson else { return };
            if !learning.is_quiz_answered() {
                return;
            }
            let pairs = lesson.quiz.iter().zip(&learning.answers);
            let right = pairs
                .filter(|(question, answer)| Some(question.correct_option) == **answer)
                .count();
            (lesson.id.clone(), right as u8, lesson.quiz.len() as u8)
        };
        self.update_progress(|progress| progress.record_quiz(&id, right, of));
    }

    /// Enters the lines of a block, as pasted.
    pub(crate) fn run_lesson_lines(self: &Rc<Self>, lines: &[String]) {
        self.exec(HOST, lines.join("\n"));
        // A small screen shows only one pane, and the output is in the terminal.
        self.dispatch(Event::Show(Pane::Console));
    }

    pub(crate) fn dismiss_welcome(self: &Rc<Self>) {
        self.update_progress(|progress| progress.is_welcome_dismissed = true);
    }

    pub(crate) fn progress_text(&self) -> String {
        self.state().activities.learning.progress.to_text()
    }

    /// Imports a progress file.
    pub(crate) fn import_progress(self: &Rc<Self>, text: &str) {
        match Progress::parse(text) {
            Ok(other) => {
                self.update_progress(|progress| progress.merge(other));
                self.update_learning(|learning| learning.load_error = None);
                self.dispatch(Event::Announce(fill("Progress loaded.", &[])));
            }
            Err(text) => self.update_learning(|learning| learning.load_error = Some(text)),
        }
    }

    /// Updates the URL to the current session and step.
    pub(crate) fn update_url(self: &Rc<Self>) {
        let _ = web_sys::window().and_then(|window| window.history().ok()).map(|history| {
            let link = self.session_url();
            history.replace_state_with_url(&wasm_bindgen::JsValue::NULL, "", Some(&link))
        });
    }

    pub(super) fn update_progress(self: &Rc<Self>, change: impl FnOnce(&mut Progress)) {
        let stored = settings::read(PROGRESS_KEY).and_then(|text| Progress::parse(&text).ok());
        self.update_learning(|learning| {
            // Another tab may have stored progress meanwhile.
            learning.progress.merge(stored.unwrap_or_default());
            change(&mut learning.progress);
            if let Some(place) = learning.lesson_and_step() {
                learning.progress.last_position = Some(place);
            }
        });
        settings::write(PROGRESS_KEY, &self.progress_text());
    }

    pub(crate) fn update_learning(self: &Rc<Self>, change: impl FnOnce(&mut LearningState)) {
        let mut learning = (*self.state().activities.learning).clone();
        change(&mut learning);
        self.dispatch(Event::Learning(Box::new(learning)));
    }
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
fn push_history_entry() {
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
