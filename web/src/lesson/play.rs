//! Plays solutions and checks the goals of steps.
//!
//! Goals are checked after every command and once per second of virtual time, as in drills. To
//! start in the middle (after a link to a step, a reset or "show me"), the solutions of the earlier
//! steps run invisibly and fast, each until its goals are met. The learner's accidental changes
//! therefore do not carry over. The same happens if a skipped step's solution fails because of
//! earlier changes.

use super::rewind::{END_STEP_ID, step_index};
use super::run::restore_lost_focus;
use super::{ConsoleStatus, Phase, Player, Run, progress_id};
use crate::controller::Controller;
use crate::keyspace::KeysEvent;
use crate::language::fill;
use crate::layout::{Pane, Tab, View};
use crate::lesson_event::{EVALUATION_INTERVAL_US, LessonEvent};
use crate::setup::Input;
use crate::state::{Event, HOST};
use draw::library::Category;
use frame::session::SessionInput;
use frame::{Action, CTRL_C, CTRL_D, HighlightTarget, Speed, StepEvaluation, ToLab};
use gloo::timers::callback::Timeout;
use std::rc::Rc;

/// The speed while steps are played invisibly. It is limited, since time also passes between lines.
const FAST_FORWARD_PPM: u64 = 20_000_000;
/// The wall-clock delay before each visibly played line.
const LINE_DELAY_MS: u32 = 900;
/// A solution that has not passed this long after its last line is rerun in a fresh session.
const SETTLE_US: u64 = 40_000_000;
/// How often a passed step checks whether its replay has ended.
const REPLAY_POLL_MS: u32 = 100;
/// Lets the cluster settle after the first election, before any lines are played.
const SETTLE_COMMAND: &str = "sleep 1";

impl Controller {
    /// Advances the lesson in response to a message from the lab.
    pub(crate) fn handle_lesson_event(self: &Rc<Self>, event: &LessonEvent) {
        if matches!(event, LessonEvent::Ready) {
            // The lesson invitation needs the index. Fetch it only after the first election.
            self.fetch_lesson_index();
        }
        // No lesson is open before the second module has loaded.
        if let Some(code) = self.sharing.lazy_functions.get() {
            (code.advance_lesson)(self, event);
        }
    }

    pub(crate) fn advance_lesson(self: &Rc<Self>, event: &LessonEvent) {
        let learning = Rc::clone(&self.state().activities.learning);
        let run = learning.active_run();
        let has_failed = matches!(run.phase, Phase::Failed(_));
        if learning.lesson.is_none() || run.session != self.session_number() || has_failed {
            return;
        }
        // Replies from before a seek describe another moment.
        if self.state().seeking.is_some() {
            return;
        }
        match event {
            LessonEvent::Ready if run.is_recorded => self.resume_recorded_lesson(),
            LessonEvent::Ready => self.play_lesson_setup(),
            _ if run.is_recorded => {}
            LessonEvent::SeekFinished => self.sync_lesson_after_seek(),
            LessonEvent::InputRecorded => self.record_exam_task(None),
            LessonEvent::StepReplayed => self.sync_step_with_log(),
            LessonEvent::LineUnfinished => self.update_player(Player::mark_unfinished),
            LessonEvent::LineConsumed(call) => {
                self.update_player(|player| player.mark_consumed(*call))
            }
            LessonEvent::CommandFinished(_) | LessonEvent::ActionFinished => {
                if let LessonEvent::CommandFinished(_) = event {
                    self.update_player(Player::mark_ended);
                }
                if run.phase == Phase::Open && run.evaluation_call == 0 {
                    self.request_lesson_evaluation();
                }
            }
            LessonEvent::Frame(now_us) => {
                if run.is_playing() {
                    self.advance_player();
                }
                // The simulation may have paused at the very moment that a goal is about.
                let pause_us = if self.state().frame.held { 1 } else { EVALUATION_INTERVAL_US };
                let is_due = *now_us >= run.evaluated_us + pause_us;
                if run.phase == Phase::Open && run.evaluation_call == 0 && is_due {
                    self.request_lesson_evaluation();
                }
                self.restart_if_skip_stalled(run, *now_us);
            }
            LessonEvent::Evaluation(call, evaluation) if *call == run.evaluation_call => {
                self.handle_lesson_evaluation(evaluation.clone());
            }
            _ => {}
        }
    }

    /// Continues a recorded lesson. One that was saved during its set-up goes on with that.
    fn resume_recorded_lesson(self: &Rc<Self>) {
        let target = self.state().activities.learning.run.target;
        self.update_learning(|learning| learning.run.is_recorded = false);
        let missing = {
            let state = self.state();
            let recorded =
                state.branches.current_step().zip(state.activities.learning.lesson.as_ref());
            let missing = recorded.filter(|((id, _), lesson)| step_index(lesson, id).is_none());
            missing.map(|((id, _), _)| id.to_string())
        };
        if let Some(id) = missing {
            self.report_missing_step(&id);
            return self.restart_lesson_at(0);
        }
        self.sync_step_with_log();
        let has_begun = self.state().branches.current_step().is_some();
        let is_short = !has_begun || self.state().activities.learning.run.step_index < target;
        if is_short && !self.state().is_in_the_past() {
            return self.restart_lesson_at(target);
        }
        let step = self.state().activities.learning.current_step().cloned();
        step.iter().for_each(|step| self.open_highlighted_tab(&step.highlights));
    }

    /// Speeds up time while steps are played invisibly.
    pub(crate) fn speed_up(self: &Rc<Self>) {
        self.act_without_echo(Action::Speed { value: Speed::Ppm(FAST_FORWARD_PPM) });
        self.update_learning(|learning| learning.active_run_mut().is_fast = true);
    }

    /// Once the session is ready, plays the setup and the steps before the learner's.
    pub(super) fn play_lesson_setup(self: &Rc<Self>) {
        let Some(lesson) = self.state().activities.learning.lesson.clone() else { return };
        let plays = {
            let state = self.state();
            let run = state.activities.learning.active_run();
            run.target > 0 || run.shows_solution || !lesson.start.is_empty()
        };
        if !plays {
            return self.begin_lesson_step(0);
        }
        self.speed_up();
        let lines: Vec<String> =
            std::iter::once(&SETTLE_COMMAND.to_string()).chain(&lesson.start).cloned().collect();
        self.update_learning(|learning| {
            learning.active_run_mut().player = Player::new(&lines, true)
        });
        self.advance_player();
    }

    /// Enters the next line if it is due, and moves on once all lines have finished.
    pub(super) fn advance_player(self: &Rc<Self>) {
        let moment = self.console_status();
        let (mut next, mut is_quiet, mut is_over) = (None, false, false);
        self.update_learning(|learning| {
            let run = learning.active_run_mut();
            let was_playing = run.is_playing();
            next = run.player.next_line(moment);
            is_quiet = run.player.is_quiet;
            is_over = was_playing && run.player.is_done() && next.is_none();
            if is_over {
                run.played_us = moment.now_us.max(1);
            }
        });
        match next {
            Some(line) if is_quiet => self.enter_player_line(&line, true),
            Some(line) => {
                // Delay a visible line, so that the previous output can be read.
                self.update_learning(|learning| learning.active_run_mut().player.mark_scheduled());
                let epoch = self.epoch();
                let lab = Rc::clone(self);
                Timeout::new(LINE_DELAY_MS, move || {
                    if lab.epoch() == epoch && lab.state().seeking.is_none() {
                        lab.enter_player_line(&line, false);
                    }
                })
                .forget();
            }
            None if is_over => self.on_player_finished(),
            None => {}
        }
    }

    fn enter_player_line(self: &Rc<Self>, line: &str, is_quiet: bool) {
        self.close_first_editor();
        let held = self.state().frame.held;
        if held {
            self.act_without_echo(Action::Play);
        }
        let moment = self.console_status();
        let mut call = 0;
        match line {
            CTRL_C => drop(self.perform_input(Input::Interrupt { host: HOST.into() })),
            CTRL_D => drop(self.perform_input(Input::EndOfFile { host: HOST.into() })),
            line if is_quiet => {
                call = self.next_call_id();
                let input = SessionInput::HiddenExec { host: HOST.into(), line: line.into() };
                self.send(&ToLab::Input { call, input });
            }
            line => {
                self.perform_input(Input::Line { host: HOST.into(), line: line.into() });
                call = self.last_call_id();
            }
        }
        self.update_learning(|learning| {
            learning.active_run_mut().player.mark_entered(call, moment)
        });
    }

    fn console_status(&self) -> ConsoleStatus {
        let state = self.state();
        let host = state.frame.hosts.first();
        ConsoleStatus {
            now_us: state.frame.time_us,
            is_busy: host.is_some_and(|host| host.busy),
            is_reading: host.is_some_and(|host| host.reading),
        }
    }

    /// Called when all lines have finished.
    fn on_player_finished(self: &Rc<Self>) {
        let (phase, judging) = {
            let state = self.state();
            let run = state.activities.learning.active_run();
            (run.phase.clone(), run.evaluation_call)
        };
        match phase {
            // The lesson's setup has finished.
            Phase::Preparing if judging == 0 => self.begin_lesson_step(0),
            Phase::Open if judging == 0 => self.request_lesson_evaluation(),
            _ => {}
        }
    }

    /// Restarts from a clean state if a skipped step's solution does not pass because of earlier changes.
    fn restart_if_skip_stalled(self: &Rc<Self>, run: &Run, now_us: u64) {
        let is_late = run.phase == Phase::Open
            && run.is_skipped
            && run.played_us > 0
            && now_us > run.played_us + SETTLE_US;
        if is_late {
            self.restart_lesson_at(run.step_index + 1);
        }
    }

    /// Begins a step, or shows the lesson's end.
    pub(super) fn begin_lesson_step(self: &Rc<Self>, at: usize) {
        let lesson = self.state().activities.learning.lesson.clone();
        let step = lesson.as_ref().and_then(|lesson| lesson.steps.get(at));
        self.show_lesson_step(at, Some(step.map_or(END_STEP_ID, |step| &step.id)));
    }

    /// Shows a step. With an id it begins now; without one, the session is already at its beginning.
    pub(super) fn show_lesson_step(self: &Rc<Self>, at: usize, id: Option<&str>) {
        let step = {
            let state = self.state();
            let lesson = state.activities.learning.lesson.as_ref();
            lesson.and_then(|lesson| lesson.steps.get(at)).map(|step| step.step.clone())
        };
        // Clear the previous step's key filter.
        self.dispatch(Event::Keys(KeysEvent::LessonPrefix(None)));
        self.dispatch(Event::StepChanged);
        // The previous step may have paused the simulation, which would block all commands.
        if self.state().frame.held {
            self.act_without_echo(Action::Play);
        }
        let call = self.next_call_id();
        self.update_learning(|learning| {
            let run = learning.active_run_mut();
            run.go_to_step(at);
            run.evaluation_call = call;
        });
        match (step, id.map(String::from)) {
            (Some(step), Some(id)) => self.send(&ToLab::NamedStep { call, id, step: step.into() }),
            (Some(_), None) => self.send(&ToLab::EvaluateStep { call }),
            (None, id) => {
                if let Some(id) = id {
                    self.send(&ToLab::Input { call, input: SessionInput::StepBegins { id } });
                }
                self.update_learning(|learning| {
                    let run = learning.active_run_mut();
                    (run.evaluation_call, run.phase) = (0, Phase::Open);
                });
                self.restore_speed();
                // During a set-up the end was already shown, and the learner may have left its pane.
                let was_set_up = self.state().activities.learning.active_run().target >= at;
                if !was_set_up && !self.state().library.open {
                    self.dispatch(Event::Show(Pane::Lesson));
                }
            }
        }
        self.update_progress(|_| {});
        self.update_url();
    }

    /// Restores normal speed once invisible playback reaches the learner's step.
    pub(crate) fn restore_speed(self: &Rc<Self>) {
        let mut was_fast = false;
        self.update_learning(|learning| {
            was_fast = std::mem::take(&mut learning.active_run_mut().is_fast);
        });
        // Otherwise keep the speed that the learner chose.
        if was_fast {
            self.act_without_echo(Action::Speed { value: Speed::default() });
        }
    }

    /// Stops the lesson with an error, until the learner resets the step.
    pub(crate) fn fail_lesson(self: &Rc<Self>, text: String) {
        if self.state().activities.learning.is_loading() {
            return self.report_lesson_load_failure(text);
        }
        if self.state().activities.learning.active_run().is_playing() {
            self.perform_input(Input::Interrupt { host: HOST.into() });
        }
        self.restore_speed();
        self.update_learning(|learning| {
            let run = learning.active_run_mut();
            (run.phase, run.player) = (Phase::Failed(text), Player::default());
        });
    }

    /// Continues after the lesson's session was suspended, during which it missed all messages.
    pub(super) fn resume_lesson(self: &Rc<Self>) {
        let learning = Rc::clone(&self.state().activities.learning);
        let run = learning.active_run();
        if learning.lesson.is_none() || run.session != self.session_number() {
            return;
        }
        if run.phase == Phase::Preparing || run.step_index < run.target || run.is_playing() {
            return self.restart_step();
        }
        self.restore_speed();
        self.update_learning(|learning| learning.active_run_mut().evaluation_call = 0);
    }

    fn request_lesson_evaluation(self: &Rc<Self>) {
        // The user may have rewound into the set-up, or the lesson is over.
        if self.state().branches.current_step().is_none()
            || self.state().activities.learning.current_step().is_none()
        {
            return;
        }
        let call = self.next_call_id();
        self.update_learning(|learning| learning.active_run_mut().evaluation_call = call);
        self.send(&ToLab::EvaluateStep { call });
    }

    fn handle_lesson_evaluation(self: &Rc<Self>, evaluation: Result<StepEvaluation, String>) {
        let evaluation = match evaluation {
            Ok(evaluation) => evaluation,
            Err(text) => return self.fail_lesson(text),
        };
        let now_us = self.state().frame.time_us;
        let (mut has_begun, mut passed) = (false, false);
        // An exam grades the final state, so its tasks are never passed while they are open.
        let is_exam = self.state().activities.learning.category() == Category::Exams;
        let goals = evaluation.goals.clone();
        self.update_learning(|learning| {
            let run = learning.active_run_mut();
            (run.evaluation_call, run.evaluated_us) = (0, now_us);
            run.observed = Rc::new(evaluation.saves);
            has_begun = run.phase == Phase::Preparing;
            if has_begun {
                run.phase = Phase::Open;
            }
            passed = !is_exam && run.apply_evaluation(evaluation.goals);
        });
        if has_begun {
            self.on_step_ready();
        }
        if passed {
            self.on_step_passed();
        }
        self.record_exam_task(Some(&goals));
    }

    /// Called once a step is set up. Hands over to the learner or plays the solution.
    fn on_step_ready(self: &Rc<Self>) {
        let Some(step) = self.state().activities.learning.current_step().cloned() else { return };
        let (at, target, shows_solution) = {
            let state = self.state();
            let run = state.activities.learning.active_run();
            (run.step_index, run.target, run.shows_solution)
        };
        if at >= target {
            self.start_assignment_clock();
            self.restore_speed();
            restore_lost_focus("[data-testid=lesson-title]".into());
            self.open_highlighted_tab(&step.highlights);
        }
        if at < target || shows_solution {
            let is_quiet = at < target;
            self.update_learning(|learning| {
                learning.active_run_mut().player = Player::new(&step.solution, is_quiet);
            });
            self.advance_player();
        }
    }

    /// Opens the tab that a step or a scene is about.
    pub(crate) fn open_highlighted_tab(self: &Rc<Self>, highlights: &[HighlightTarget]) {
        self.dispatch(Event::View(View::for_highlights(highlights)));
        if let Some(HighlightTarget::History(prefix)) =
            highlights.iter().find(|it| matches!(it, HighlightTarget::History(_)))
        {
            self.show_history(prefix);
        } else if let Some(prefix) = highlights.iter().find_map(highlighted_prefix) {
            self.show_keys_tab(prefix);
        } else if highlights.contains(&HighlightTarget::Log) {
            self.dispatch(Event::Tab(Some(Tab::Log)));
        } else {
            self.dispatch(Event::Tab(
                highlights.contains(&HighlightTarget::Metrics).then_some(Tab::Metrics),
            ));
        }
    }

    /// Applies the open step's key filter again, which the library had cleared.
    pub(crate) fn restore_key_filter(self: &Rc<Self>) {
        let learning = Rc::clone(&self.state().activities.learning);
        let step = learning.current_step().filter(|_| learning.open);
        let prefix = step.and_then(|step| step.highlights.iter().find_map(highlighted_prefix));
        self.dispatch(Event::Keys(KeysEvent::LessonPrefix(prefix.map(Into::into))));
    }

    fn on_step_passed(self: &Rc<Self>) {
        let (run, is_copy, lesson) = {
            let state = self.state();
            let learning = &state.activities.learning;
            (learning.active_run().clone(), learning.demo_run.is_some(), learning.lesson.clone())
        };
        let Some(lesson) = lesson else { return };
        if run.step_index < run.target {
            return self.begin_lesson_step(run.step_index + 1);
        }
        self.record_step_passed();
        self.explain_after_replay(run.session, run.step_index);
        if is_copy {
            return;
        }
        if run.is_skipped {
            return self.begin_lesson_step(run.step_index + 1);
        }
        if let Some(step) = lesson.steps.get(run.step_index) {
            let done = run.step_outcome(step);
            self.update_progress(|progress| {
                progress.record_step(progress_id(&lesson.id), &step.id, done)
            });
            self.record_assigned_step(done);
        }
        self.dispatch(Event::Announce(fill("Step complete.", &[])));
    }

    /// Shows a passed step's explanation once the diagram has caught up. The first check is
    /// delayed too, because a replay only starts with the frame after its command.
    fn explain_after_replay(self: &Rc<Self>, session: u64, at: usize) {
        let lab = Rc::clone(self);
        Timeout::new(REPLAY_POLL_MS, move || {
            let is_behind = !Rc::ptr_eq(&lab.state().diagram_frame(), &lab.state().shown_frame);
            if is_behind && lab.session_number() == session {
                return lab.explain_after_replay(session, at);
            }
            lab.update_learning(|learning| {
                let runs = learning.demo_run.iter_mut().chain([&mut learning.run]);
                for run in runs.filter(|run| (run.session, run.step_index) == (session, at)) {
                    run.is_explained = true;
                }
            });
        })
        .forget();
    }

    fn update_player(self: &Rc<Self>, change: impl FnOnce(&mut Player)) {
        if self.state().activities.learning.active_run().is_playing() {
            self.update_learning(|learning| change(&mut learning.active_run_mut().player));
        }
    }
}

fn highlighted_prefix(spot: &HighlightTarget) -> Option<&str> {
    match spot {
        HighlightTarget::Keys(prefix) => Some(prefix),
        _ => None,
    }
}
