//! Runs lessons: fetching them, choosing their session, handling the learner's actions and saving
//! progress.

use super::rewind::step_index;
use super::{Done, Index, Learning, Phase, Player, Progress, Run, progress_id, text_in};
use crate::fetch::fetch;
use crate::keys;
use crate::keyspace::KeysEvent;
use crate::lab::Lab;
use crate::language::{self, fill};
use crate::layout::Pane;
use crate::params::{self, LessonLink, Params};
use crate::settings;
use crate::state::{Event, HOST};
use crate::swap::Before;
use draw::library::Category;
use frame::{Lesson, LessonIndex};
use gloo::timers::callback::Timeout;
use js_sys::Uint8Array;
use std::rc::Rc;
use wasm_bindgen::JsCast;

const PROGRESS: &str = "etcd-lab.lessons";

impl Lab {
    /// Loads the saved progress and opens the lesson named in the URL, or the one last open.
    pub(crate) fn lesson_from_address(self: &Rc<Self>) {
        let progress = settings::read(PROGRESS).and_then(|text| Progress::parse(&text).ok());
        let keeping = settings::keeping();
        self.learning(|learning| {
            learning.progress = progress.unwrap_or_default();
            learning.keeping = keeping;
        });
        if self.state().is_opening {
            return;
        }
        let (link, is_bare) = {
            let params = Rc::clone(&self.state().params);
            (params.lesson.clone(), params.is_bare)
        };
        match link {
            Some(link) => self.lesson_open_at(link.lesson, link.step),
            None if is_bare => {
                let place = self.state().learning.progress.place.clone();
                if let Some((lesson, step)) = place {
                    self.lesson_open_at(lesson, Some(step));
                }
            }
            None => {}
        }
    }

    /// Follows the browser's Back and Forward between steps. The step restarts from its beginning;
    /// if the URL names no lesson, the lesson is left.
    pub(crate) fn lesson_follow_address(self: &Rc<Self>) {
        let search = web_sys::window().and_then(|window| window.location().search().ok());
        let link = params::parse(&search.unwrap_or_default()).lesson;
        let place = self.state().learning.place();
        match link {
            Some(link)
                if place != Some((link.lesson.clone(), link.step.clone().unwrap_or_default())) =>
            {
                self.lesson_open_at(link.lesson, link.step);
            }
            None if place.is_some() => self.lesson_to_library(),
            _ => {}
        }
    }

    /// Hides the pane. The lesson's session keeps running, and the library can resume it.
    pub(crate) fn lesson_hide(self: &Rc<Self>) {
        self.learning(|learning| learning.open = false);
        self.dispatch(Event::Show(Pane::Cluster));
        self.dispatch(Event::Keys(KeysEvent::Lent(None)));
        self.tell_place();
    }

    /// Starts a lesson as part of a path, which then decides the next lesson.
    pub(crate) fn lesson_begin_on(self: &Rc<Self>, id: String, path: Option<String>) {
        self.learning(|learning| learning.path = path);
        self.lesson_begin(id);
    }

    /// Opens a lesson at its first step, or where the learner left it.
    pub(crate) fn lesson_begin(self: &Rc<Self>, id: String) {
        if self.state().drill.open {
            self.drill_leave();
        }
        if self.state().learning.lesson.as_ref().is_some_and(|lesson| lesson.id == id) {
            // It is still running, so keep its session.
            self.learning(|learning| (learning.open, learning.awaited) = (true, None));
            self.dispatch(Event::Show(Pane::Lesson));
            self.restore_key_filter();
            focus_title();
            return self.tell_place();
        }
        let step = {
            let state = self.state();
            let Learning { progress, .. } = &*state.learning;
            let card = state.learning.cards().iter().find(|card| card.id == id);
            card.filter(|card| !progress.is_finished(card)).and_then(|card| {
                card.steps.iter().find(|step| progress.step(&id, step).is_none()).cloned()
            })
        };
        remember_place();
        self.lesson_open_at(id, step);
    }

    /// Opens a lesson at a step, whatever the learner's progress is.
    pub(crate) fn lesson_begin_at(self: &Rc<Self>, id: String, step: String) {
        if self.state().drill.open {
            self.drill_leave();
        }
        remember_place();
        self.lesson_open_at(id, Some(step));
    }

    fn lesson_open_at(self: &Rc<Self>, id: String, step: Option<String>) {
        self.learning(|learning| {
            learning.open = true;
            (learning.awaited, learning.failed) = (Some(id), None);
        });
        self.dispatch(Event::Show(Pane::Lesson));
        self.with_second_module(|lab, code| (code.fetch_awaited_lesson)(lab, step));
    }

    /// Shows the error in the library, where the user can choose again.
    pub(super) fn lesson_not_loaded(self: &Rc<Self>, text: String) {
        let category = category(self.state().learning.awaited.as_deref());
        self.learning(|learning| {
            (learning.awaited, learning.failed) = (None, Some(text));
            learning.open = learning.lesson.is_some();
        });
        self.dispatch(Event::Show(Pane::Cluster));
        self.library_open(category, None);
    }

    /// Fetches the lesson index. Called once the cluster runs, so that it does not delay start-up.
    pub(crate) fn fetch_index(self: &Rc<Self>) {
        // The library shows any error.
        self.read_index(drop);
    }

    /// Calls `then` with the index once it has loaded, or with the error.
    pub(crate) fn read_index(
        self: &Rc<Self>,
        then: impl Fn(Result<Rc<LessonIndex>, String>) + Clone + 'static,
    ) {
        let index = self.state().learning.index.clone();
        if let Index::Read(index) = index {
            return then(Ok(index));
        }
        self.learning(|learning| learning.index = Index::Loading);
        let lab = Rc::clone(self);
        fetch("fetchLessons", None, move |bytes| {
            let index = bytes.and_then(|bytes| frame::decode(&Uint8Array::new(&bytes).to_vec()));
            let index: Result<Rc<LessonIndex>, String> = index.map(Rc::new);
            lab.learning(|learning| match &index {
                Ok(index) => learning.index = Index::Read(Rc::clone(index)),
                Err(text) => learning.index = Index::Failed(text.clone()),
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
        self.read_index(move |index| {
            let file = index.map_err(failed).and_then(|index| {
                let card = index.lessons.iter().find(|card| card.id == id);
                let text = card.and_then(|card| text_in(card, &language::code()));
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
                            .map(|(lesson, steps)| lab.keep_guidance(lesson, steps)),
                    );
                }),
                Err(text) => then(Err(text)),
            }
        });
    }

    /// Stores the guidance from a lesson's file, and returns the lesson.
    pub(crate) fn keep_guidance(
        self: &Rc<Self>,
        lesson: Lesson,
        steps: Vec<practice::Guidance>,
    ) -> Lesson {
        self.learning(|learning| learning.add_guidance(&lesson, steps));
        lesson
    }

    pub(crate) fn fetch_awaited_lesson(self: &Rc<Self>, step: Option<String>) {
        let Some(awaited) = self.state().learning.awaited.clone() else { return };
        let lab = Rc::clone(self);
        self.fetch_lesson(awaited.clone(), move |lesson| {
            // The user may have chosen another lesson meanwhile.
            if lab.state().learning.awaited.as_deref() != Some(awaited.as_str()) {
                return;
            }
            match lesson {
                Ok(lesson) if lab.resume_exam_task(&lesson) => {}
                Ok(lesson) => lab.lesson_take(lesson, step.as_deref()),
                Err(text) => lab.lesson_not_loaded(text),
            }
        });
    }

    /// Switches the open lesson to the page language, if it is translated. The position is kept;
    /// the reasons for unmet goals switch with the next step.
    pub(crate) fn lesson_in_other_words(self: &Rc<Self>) {
        let Some(lesson) = self.state().learning.lesson.clone() else { return };
        let card = self.state().learning.cards().iter().find(|card| card.id == lesson.id).cloned();
        let has_other = card
            .as_ref()
            .and_then(|card| text_in(card, &language::code()))
            .is_some_and(|text| text.language != lesson.language);
        if has_other || params::is_scenario(&lesson.id) {
            self.learning(|learning| learning.awaited = Some(lesson.id.clone()));
            self.with_second_module(|lab, code| (code.fetch_awaited_lesson)(lab, None));
        }
    }

    fn lesson_take(self: &Rc<Self>, lesson: Lesson, step: Option<&str>) {
        let open = self.state().learning.lesson.clone();
        // A scenario is fetched again for every language, whether or not it has a translation.
        let is_translated = |open: &Rc<Lesson>| {
            open.id == lesson.id
                && (open.language != lesson.language || params::is_scenario(&open.id))
        };
        if open.as_ref().is_some_and(is_translated) {
            return self.learning(|learning| {
                (learning.lesson, learning.awaited) = (Some(Rc::new(lesson)), None);
            });
        }
        let target = step.and_then(|id| step_index(&lesson, id)).unwrap_or(0);
        self.forget_copy();
        let had_lesson = open.is_some();
        let quiz = lesson.quiz.len();
        self.learning(|learning| {
            learning.lesson = Some(Rc::new(lesson));
            learning.awaited = None;
            learning.answers = vec![None; quiz];
        });
        self.lesson_start(target, had_lesson);
    }

    /// Starts the lesson's session and goes to a step. The page's session is reused if it is unused
    /// and has the lesson's options; otherwise it is suspended.
    fn lesson_start(self: &Rc<Self>, target: usize, is_lessons: bool) {
        let Some(lesson) = self.state().learning.lesson.clone() else { return };
        self.learning(|learning| learning.spare = None);
        let (params, is_fresh) = {
            let state = self.state();
            let link = LessonLink { lesson: lesson.id.clone(), step: None };
            let params = Params {
                options: lesson.options.clone(),
                drill: None,
                scene: None,
                lesson: Some(link),
                ..(*state.params).clone()
            };
            let is_same = state.params.options == lesson.options;
            (params, is_same && state.branches.log().inputs.is_empty() && state.fatal.is_none())
        };
        if is_fresh && !is_lessons && target == 0 && self.asides.borrow().is_empty() {
            let number = self.number();
            self.learning(|learning| learning.run = Run::new(number, target, false));
            if self.state().ready {
                self.lesson_ready();
            }
            return self.tell_place();
        }
        let is_used = !self.state().console.blocks.is_empty();
        let before = if is_used && !is_lessons { Before::Waits } else { Before::Ends };
        match self.start_another(params, before) {
            Ok(number) => {
                self.learning(|learning| learning.run = Run::new(number, target, false));
            }
            Err(text) => self.learning(|learning| learning.run.phase = Phase::Failed(text)),
        }
        self.tell_place();
    }

    /// Opens a lesson on the active session, which is about to be replayed from a recording.
    pub(crate) fn lesson_adopt_session(self: &Rc<Self>, lesson: Lesson, step: Option<&str>) {
        let target = step.and_then(|id| step_index(&lesson, id)).unwrap_or(0);
        let run = Run { at: target, is_recorded: true, ..Run::new(self.number(), target, false) };
        self.learning(|learning| {
            (learning.open, learning.answers) = (true, vec![None; lesson.quiz.len()]);
            learning.awaited = None;
            (learning.lesson, learning.run) = (Some(Rc::new(lesson)), run);
        });
        self.dispatch(Event::Show(Pane::Lesson));
    }

    /// Plays the solution in the learner's session and moves to the next step.
    pub(crate) fn lesson_skip(self: &Rc<Self>) {
        let Some(step) = self.state().learning.step().cloned() else { return };
        let Some(id) = self.state().learning.lesson.as_ref().map(|lesson| lesson.id.clone()) else {
            return;
        };
        if !self.request_help() {
            return;
        }
        remember_place();
        self.keep(|progress| progress.add(progress_id(&id), &step.id, Done::Skipped));
        self.record_assigned_step(Done::Skipped);
        self.learning(|learning| {
            let run = &mut learning.run;
            (run.is_skipped, run.played_us) = (true, 0);
            run.player = Player::new(&step.solution, false);
        });
        self.play();
    }

    /// Plays the step's solution in the current session, so that a presenter need not type.
    pub(crate) fn lesson_run_step(self: &Rc<Self>) {
        let Some(step) = self.state().learning.step().cloned() else { return };
        self.learning(|learning| {
            let run = &mut learning.run;
            run.is_helped = true;
            run.player = Player::new(&step.solution, false);
        });
        self.play();
    }

    /// Records that the step was replayed, and reveals the answer to its prediction.
    pub(crate) fn lesson_replayed(self: &Rc<Self>) {
        self.learning(|learning| {
            let right = learning.step().and_then(|step| step.prediction.as_ref()).map(|q| q.right);
            learning.run.is_replayed = true;
            learning.run.predicted = learning.run.predicted.or(right);
        });
    }

    pub(crate) fn lesson_next(self: &Rc<Self>) {
        let can = {
            let state = self.state();
            let learning = &state.learning;
            learning.copy.is_none() && learning.run.phase == Phase::Passed
        } && self.state().learning.run.session == self.number();
        if can {
            remember_place();
            let at = self.state().learning.run.at + 1;
            self.lesson_go_to(at);
            focus_title();
        }
    }

    /// Records that the learner entered a line or clicked an action.
    pub(crate) fn lesson_tried(self: &Rc<Self>, command: &str) {
        let is_open = {
            let state = self.state();
            let run = state.learning.shown();
            run.session == self.number() && run.phase == Phase::Open
        };
        if is_open {
            self.learning(|learning| {
                let run = learning.shown_mut();
                Rc::make_mut(&mut run.attempts).push(command.into());
                run.is_hint_new = false;
            });
        }
    }

    /// Restarts the current step.
    pub(crate) fn lesson_reset_step(self: &Rc<Self>) {
        let run = self.state().learning.run.clone();
        // During set-up, `at` is still one of the earlier steps.
        self.lesson_restart(run.at.max(run.target));
    }

    pub(crate) fn lesson_reset(self: &Rc<Self>) {
        let quiz = self.state().learning.answers.len();
        self.learning(|learning| learning.answers = vec![None; quiz]);
        self.lesson_restart(0);
    }

    pub(super) fn lesson_restart(self: &Rc<Self>, target: usize) {
        self.forget_copy();
        match self.branch_for_step(target, false) {
            Some(run) => self.learning(|learning| learning.run = run),
            None => self.lesson_start(target, true),
        }
    }

    /// Ends the lesson and shows the library.
    pub(crate) fn lesson_to_library(self: &Rc<Self>) {
        let audience = self.state().library.audience;
        let category = category(self.state().learning.lesson.as_ref().map(|it| it.id.as_str()));
        self.lesson_leave();
        self.library_open(category, audience);
    }

    /// Ends the lesson. A suspended session is resumed; otherwise the lesson's session stays.
    pub(crate) fn lesson_leave(self: &Rc<Self>) {
        self.discard_queued_input();
        self.lesson_show_ends();
        self.learning(Learning::leave);
        self.dispatch(Event::Show(Pane::Cluster));
        self.dispatch(Event::Keys(KeysEvent::Lent(None)));
        let mut params = (*self.state().params).clone();
        params.lesson = None;
        self.dispatch(Event::Params(params));
        self.bring_back();
        self.keep(|_| {});
        self.tell_place();
    }

    pub(crate) fn lesson_hint(self: &Rc<Self>) {
        if !self.request_help() {
            return;
        }
        self.learning(|learning| {
            let run = learning.shown_mut();
            (run.hints, run.is_hint_new) = (run.hints + 1, true);
        });
    }

    pub(crate) fn lesson_predict(self: &Rc<Self>, option: u8) {
        self.learning(|learning| learning.shown_mut().predicted = Some(option));
        catch_focus("[data-testid=predict-why]".into());
    }

    pub(crate) fn lesson_answer(self: &Rc<Self>, question: usize, option: u8) {
        self.learning(|learning| {
            if let Some(answer) = learning.answers.get_mut(question) {
                answer.get_or_insert(option);
            }
        });
        self.record_assigned_answers();
        // After the last answer, focusing its reason would scroll the finish card out of view.
        catch_focus(match self.state().learning.is_quiz_answered() {
            true => "[data-testid=lesson-finish]".into(),
            false => format!(".predict:nth-of-type({}) [data-testid=quiz-why]", question + 1),
        });
        let (id, right, of) = {
            let state = self.state();
            let learning = &state.learning;
            let Some(lesson) = &learning.lesson else { return };
            if !learning.is_quiz_answered() {
                return;
            }
            let pairs = lesson.quiz.iter().zip(&learning.answers);
            let right = pairs.filter(|(question, answer)| Some(question.right) == **answer).count();
            (lesson.id.clone(), right as u8, lesson.quiz.len() as u8)
        };
        self.keep(|progress| progress.add_quiz(&id, right, of));
    }

    /// Enters the lines of a block, as pasted.
    pub(crate) fn lesson_run(self: &Rc<Self>, lines: &[String]) {
        self.exec(HOST, lines.join("\n"));
        // A small screen shows only one pane, and the output is in the terminal.
        self.dispatch(Event::Show(Pane::Console));
    }

    pub(crate) fn settle_in(self: &Rc<Self>) {
        self.keep(|progress| progress.is_settled = true);
    }

    pub(crate) fn progress_text(&self) -> String {
        self.state().learning.progress.to_text()
    }

    /// Imports a progress file.
    pub(crate) fn import_progress(self: &Rc<Self>, text: &str) {
        match Progress::parse(text) {
            Ok(other) => {
                self.keep(|progress| progress.merge(other));
                self.learning(|learning| learning.failed = None);
                self.dispatch(Event::Say(fill("Progress loaded.", &[])));
            }
            Err(text) => self.learning(|learning| learning.failed = Some(text)),
        }
    }

    /// Updates the URL to the current session and step.
    pub(crate) fn tell_place(self: &Rc<Self>) {
        let _ = web_sys::window().and_then(|window| window.history().ok()).map(|history| {
            let link = self.link();
            history.replace_state_with_url(&wasm_bindgen::JsValue::NULL, "", Some(&link))
        });
    }

    pub(super) fn keep(self: &Rc<Self>, change: impl FnOnce(&mut Progress)) {
        self.learning(|learning| {
            change(&mut learning.progress);
            if let Some(place) = learning.place() {
                learning.progress.place = Some(place);
            }
        });
        settings::write(PROGRESS, &self.progress_text());
    }

    pub(crate) fn learning(self: &Rc<Self>, change: impl FnOnce(&mut Learning)) {
        let mut learning = (*self.state().learning).clone();
        change(&mut learning);
        self.dispatch(Event::Learning(Box::new(learning)));
    }
}

/// The part of the library that lists a lesson or a scenario.
pub(crate) fn category(id: Option<&str>) -> Category {
    match id.and_then(|id| id.split_once('.')) {
        Some(("incident", _)) => Category::Incidents,
        Some(_) => Category::Exams,
        None => Category::Lessons,
    }
}

/// How long to wait for a change to be rendered, in wall time.
const DRAWN_MS: u32 = 50;

/// Pushes a history entry, so that the current URL survives the next `tell_place`.
fn remember_place() {
    let history = web_sys::window().and_then(|window| window.history().ok());
    let _ = history.map(|history| history.push_state(&wasm_bindgen::JsValue::NULL, ""));
}

/// If a click removed the focused element, focuses the element matching `css` instead.
pub(super) fn catch_focus(css: String) {
    Timeout::new(DRAWN_MS, move || {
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
    Timeout::new(DRAWN_MS, || {
        if let Some(title) = keys::element("lesson-title") {
            // On a small screen it may not be shown.
            let _ = title.focus();
        }
    })
    .forget();
}
