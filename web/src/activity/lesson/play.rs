//! Plays solutions and checks the goals of steps.
//!
//! Goals are checked after every command and once per second of virtual time, as in drills. To
//! start in the middle (after a link to a step, a reset or "show me"), the solutions of the earlier
//! steps run invisibly and fast, each until its goals are met. The learner's accidental changes
//! therefore do not carry over. The same happens if a skipped step's solution fails because of
//! earlier changes.

use super::hold::{release_hold, set_hold, solution_lines};
use super::rewind::{END_STEP_ID, step_index, sync_lesson_after_seek, sync_step_with_log};
use super::run::{
    fetch_lesson_index, report_lesson_load_failure, report_missing_step, restart_lesson_at,
    restart_step, restore_lost_focus, update_learning, update_progress, update_url,
};
use super::{ConsoleStatus, Phase, Player, Run, progress_id};
use crate::activity::event::{EVALUATION_INTERVAL_US, LessonEvent};
use crate::activity::exam::run::record_exam_task;
use crate::classroom::{record_assigned_step, start_assignment_clock};
use crate::editor::close_first_editor;
use crate::history::show_history;
use crate::keys::KeysEvent;
use crate::keys::run::show_keys_tab;
use crate::page::PageEvent;
use crate::page::language::fill;
use crate::page::layout::{Pane, Tab, View};
use crate::session::controller::Controller;
use crate::session::input_queue::{Input, queued_commands};
use crate::state::{Event, HOST, State};
use crate::terminal::TerminalEvent;
use crate::timeline::seek::record_step_passed;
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
/// How much output is shown beside a marked prediction.
const EVIDENCE_LINES_MAX: usize = 4;
/// Lets the cluster settle after the first election, before any lines are played.
const SETTLE_COMMAND: &str = "sleep 1";

/// Advances the lesson in response to a message from the lab.
pub(crate) fn handle_lesson_event(controller: &Rc<Controller>, event: &LessonEvent) {
    if matches!(event, LessonEvent::Ready) {
        // The lesson invitation needs the index. Fetch it only after the first election.
        fetch_lesson_index(controller);
    }
    // No lesson is open before the second module has loaded.
    if let Some(code) = controller.sharing.lazy_functions.get() {
        (code.advance_lesson)(controller, event);
    }
}

pub(crate) fn advance_lesson(controller: &Rc<Controller>, event: &LessonEvent) {
    let learning = Rc::clone(&controller.state().activities.learning);
    let run = learning.active_run();
    let has_failed = matches!(run.phase, Phase::Failed(_));
    if learning.lesson.is_none() || run.session != controller.session_number() || has_failed {
        return;
    }
    // Replies from before a seek describe another moment.
    if controller.state().seeking.is_some() {
        return;
    }
    match event {
        LessonEvent::Ready if run.is_recorded => resume_recorded_lesson(controller),
        LessonEvent::Ready => play_lesson_setup(controller),
        _ if run.is_recorded => {}
        LessonEvent::SeekFinished => sync_lesson_after_seek(controller),
        LessonEvent::InputRecorded => record_exam_task(controller, None),
        LessonEvent::StepReplayed => sync_step_with_log(controller),
        LessonEvent::LineUnfinished => update_player(controller, Player::mark_unfinished),
        LessonEvent::LineConsumed(call) => {
            update_player(controller, |player| player.mark_consumed(*call))
        }
        LessonEvent::CommandFinished(_) | LessonEvent::ActionFinished => {
            if let LessonEvent::CommandFinished(_) = event {
                update_player(controller, Player::mark_ended);
            }
            if run.phase == Phase::Open && run.evaluation_call == 0 {
                request_lesson_evaluation(controller);
            }
        }
        LessonEvent::Frame(now_us) => {
            if run.is_playing() {
                advance_player(controller);
            }
            // The simulation may have paused at the very moment that a goal is about.
            let pause_us = if controller.state().frame.held { 1 } else { EVALUATION_INTERVAL_US };
            let is_due = *now_us >= run.evaluated_us + pause_us;
            if run.phase == Phase::Open && run.evaluation_call == 0 && is_due {
                request_lesson_evaluation(controller);
            }
            restart_if_skip_stalled(controller, run, *now_us);
        }
        LessonEvent::Evaluation(call, evaluation) if *call == run.evaluation_call => {
            handle_lesson_evaluation(controller, evaluation.clone());
        }
        _ => {}
    }
}

/// Continues a recorded lesson. One that was saved during its set-up goes on with that.
fn resume_recorded_lesson(controller: &Rc<Controller>) {
    let target = controller.state().activities.learning.run.target;
    update_learning(controller, |learning| learning.run.is_recorded = false);
    let missing = {
        let state = controller.state();
        let recorded = state.branches.current_step().zip(state.activities.learning.lesson.as_ref());
        let missing = recorded.filter(|((id, _), lesson)| step_index(lesson, id).is_none());
        missing.map(|((id, _), _)| id.to_string())
    };
    if let Some(id) = missing {
        report_missing_step(controller, &id);
        return restart_lesson_at(controller, 0);
    }
    sync_step_with_log(controller);
    let has_begun = controller.state().branches.current_step().is_some();
    let is_short = !has_begun || controller.state().activities.learning.run.step_index < target;
    if is_short && !controller.state().is_in_the_past() {
        return restart_lesson_at(controller, target);
    }
    let step = controller.state().activities.learning.current_step().cloned();
    step.iter().for_each(|step| open_highlighted_tab(controller, &step.highlights));
}

/// Speeds up time while steps are played invisibly.
pub(crate) fn speed_up(controller: &Rc<Controller>) {
    controller.act_without_echo(Action::Speed { value: Speed::Ppm(FAST_FORWARD_PPM) });
    update_learning(controller, |learning| learning.active_run_mut().is_fast = true);
}

/// Once the session is ready, plays the setup and the steps before the learner's.
pub(super) fn play_lesson_setup(controller: &Rc<Controller>) {
    let Some(lesson) = controller.state().activities.learning.lesson.clone() else { return };
    let plays = {
        let state = controller.state();
        let run = state.activities.learning.active_run();
        run.target > 0 || run.shows_solution || !lesson.start.is_empty()
    };
    if !plays {
        return begin_lesson_step(controller, 0);
    }
    speed_up(controller);
    let lines: Vec<String> =
        std::iter::once(&SETTLE_COMMAND.to_string()).chain(&lesson.start).cloned().collect();
    update_learning(controller, |learning| {
        learning.active_run_mut().player = Player::new(&lines, true)
    });
    advance_player(controller);
}

/// Enters the next line if it is due, and moves on once all lines have finished.
pub(super) fn advance_player(controller: &Rc<Controller>) {
    let moment = console_status(controller);
    let mut next = None;
    let mut is_quiet = false;
    let mut is_over = false;
    update_learning(controller, |learning| {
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
        Some(line) if is_quiet => enter_player_line(controller, &line, true),
        Some(line) => {
            // Delay a visible line, so that the previous output can be read.
            update_learning(controller, |learning| {
                learning.active_run_mut().player.mark_scheduled()
            });
            let epoch = controller.epoch();
            let handle = Rc::clone(controller);
            Timeout::new(LINE_DELAY_MS, move || {
                if handle.epoch() == epoch && handle.state().seeking.is_none() {
                    enter_player_line(&handle, &line, false);
                }
            })
            .forget();
        }
        None if is_over => on_player_finished(controller),
        None => {}
    }
}

fn enter_player_line(controller: &Rc<Controller>, line: &str, is_quiet: bool) {
    close_first_editor(controller);
    release_hold(controller);
    if controller.state().is_paused() {
        controller.act_without_echo(Action::Play);
    }
    let moment = console_status(controller);
    let mut call = 0;
    match line {
        CTRL_C => drop(controller.perform_input(Input::Interrupt { host: HOST.into() })),
        CTRL_D => drop(controller.perform_input(Input::EndOfFile { host: HOST.into() })),
        line if is_quiet => {
            call = controller.next_call_id();
            let input = SessionInput::HiddenExec { host: HOST.into(), line: line.into() };
            controller.send(&ToLab::Input { call, input });
        }
        line => {
            controller.perform_input(Input::Line { host: HOST.into(), line: line.into() });
            call = controller.last_call_id();
        }
    }
    update_learning(controller, |learning| {
        learning.active_run_mut().player.mark_entered(call, moment)
    });
}

fn console_status(controller: &Controller) -> ConsoleStatus {
    let state = controller.state();
    let host = state.frame.hosts.first();
    ConsoleStatus {
        now_us: state.frame.time_us,
        is_busy: host.is_some_and(|host| host.busy),
        is_reading: host.is_some_and(|host| host.reading),
    }
}

/// Called when all lines have finished.
fn on_player_finished(controller: &Rc<Controller>) {
    let (phase, judging) = {
        let state = controller.state();
        let run = state.activities.learning.active_run();
        (run.phase.clone(), run.evaluation_call)
    };
    match phase {
        // The lesson's setup has finished.
        Phase::Preparing if judging == 0 => begin_lesson_step(controller, 0),
        Phase::Open if judging == 0 => request_lesson_evaluation(controller),
        _ => {}
    }
}

/// Restarts from a clean state if a skipped step's solution does not pass because of earlier changes.
fn restart_if_skip_stalled(controller: &Rc<Controller>, run: &Run, now_us: u64) {
    let is_late = run.phase == Phase::Open
        && run.is_skipped
        && run.played_us > 0
        && now_us > run.played_us + SETTLE_US;
    if is_late {
        restart_lesson_at(controller, run.step_index + 1);
    }
}

/// Begins a step, or shows the lesson's end.
pub(super) fn begin_lesson_step(controller: &Rc<Controller>, at: usize) {
    let lesson = controller.state().activities.learning.lesson.clone();
    let step = lesson.as_ref().and_then(|lesson| lesson.steps.get(at));
    show_lesson_step(controller, at, Some(step.map_or(END_STEP_ID, |step| &step.id)));
}

/// Shows a step. With an id it begins now; without one, the session is already at its beginning.
pub(super) fn show_lesson_step(controller: &Rc<Controller>, at: usize, id: Option<&str>) {
    let step = {
        let state = controller.state();
        let lesson = state.activities.learning.lesson.as_ref();
        lesson.and_then(|lesson| lesson.steps.get(at)).map(|step| step.step.clone())
    };
    // Clear the previous step's key filter.
    controller.dispatch(Event::Keys(KeysEvent::LessonPrefix(None)));
    controller.dispatch(Event::StepChanged);
    // The previous step may have paused the simulation, which would block all commands.
    if controller.state().is_paused() {
        controller.act_without_echo(Action::Play);
    }
    let call = controller.next_call_id();
    update_learning(controller, |learning| {
        let run = learning.active_run_mut();
        run.go_to_step(at);
        run.evaluation_call = call;
    });
    match (step, id.map(String::from)) {
        (Some(step), Some(id)) => {
            controller.send(&ToLab::NamedStep { call, id, step: step.into() })
        }
        (Some(_), None) => controller.send(&ToLab::EvaluateStep { call }),
        (None, id) => {
            if let Some(id) = id {
                controller.send(&ToLab::Input { call, input: SessionInput::StepBegins { id } });
            }
            update_learning(controller, |learning| {
                let run = learning.active_run_mut();
                (run.evaluation_call, run.phase) = (0, Phase::Open);
            });
            restore_speed(controller);
            // During a set-up the end was already shown, and the learner may have left its pane.
            let was_set_up = controller.state().activities.learning.active_run().target >= at;
            if !was_set_up && !controller.state().page.library.open {
                controller.dispatch(Event::Show(Pane::Lesson));
            }
        }
    }
    update_progress(controller, |_| {});
    update_url(controller);
}

/// Restores normal speed once invisible playback reaches the learner's step.
pub(crate) fn restore_speed(controller: &Rc<Controller>) {
    let mut was_fast = false;
    update_learning(controller, |learning| {
        was_fast = std::mem::take(&mut learning.active_run_mut().is_fast);
    });
    // Otherwise keep the speed that the learner chose.
    if was_fast {
        controller.act_without_echo(Action::Speed { value: Speed::default() });
    }
}

/// Stops the lesson with an error, until the learner resets the step.
pub(crate) fn fail_lesson(controller: &Rc<Controller>, text: String) {
    if controller.state().activities.learning.is_loading() {
        return report_lesson_load_failure(controller, text);
    }
    if controller.state().activities.learning.active_run().is_playing() {
        controller.perform_input(Input::Interrupt { host: HOST.into() });
    }
    restore_speed(controller);
    update_learning(controller, |learning| {
        let run = learning.active_run_mut();
        (run.phase, run.player) = (Phase::Failed(text), Player::default());
    });
}

/// Continues after the lesson's session was suspended, during which it missed all messages.
pub(super) fn resume_lesson(controller: &Rc<Controller>) {
    let learning = Rc::clone(&controller.state().activities.learning);
    let run = learning.active_run();
    if learning.lesson.is_none() || run.session != controller.session_number() {
        return;
    }
    if run.phase == Phase::Preparing || run.step_index < run.target || run.is_playing() {
        return restart_step(controller);
    }
    restore_speed(controller);
    update_learning(controller, |learning| learning.active_run_mut().evaluation_call = 0);
}

fn request_lesson_evaluation(controller: &Rc<Controller>) {
    // The user may have rewound into the set-up, or the lesson is over.
    if controller.state().branches.current_step().is_none()
        || controller.state().activities.learning.current_step().is_none()
    {
        return;
    }
    let call = controller.next_call_id();
    update_learning(controller, |learning| learning.active_run_mut().evaluation_call = call);
    controller.send(&ToLab::EvaluateStep { call });
}

fn handle_lesson_evaluation(
    controller: &Rc<Controller>,
    evaluation: Result<StepEvaluation, String>,
) {
    let evaluation = match evaluation {
        Ok(evaluation) => evaluation,
        Err(text) => return fail_lesson(controller, text),
    };
    let now_us = controller.state().frame.time_us;
    let mut has_begun = false;
    let mut passed = false;
    // An exam grades the final state, so its tasks are never passed while they are open.
    let is_exam = controller.state().activities.learning.category() == Category::Exams;
    let goals = evaluation.goals.clone();
    update_learning(controller, |learning| {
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
        on_step_ready(controller);
    }
    if passed {
        on_step_passed(controller);
    }
    record_exam_task(controller, Some(&goals));
}

/// Called once a step is set up. Hands over to the learner or plays the solution.
fn on_step_ready(controller: &Rc<Controller>) {
    let Some(step) = controller.state().activities.learning.current_step().cloned() else { return };
    let (at, target, shows_solution) = {
        let state = controller.state();
        let run = state.activities.learning.active_run();
        (run.step_index, run.target, run.shows_solution)
    };
    if at >= target {
        start_assignment_clock(controller);
        restore_speed(controller);
        restore_lost_focus("[data-testid=lesson-title]".into());
        open_highlighted_tab(controller, &step.highlights);
        if step.holds_time && !shows_solution && queued_commands(controller).is_empty() {
            set_hold(controller, true);
        }
    }
    if at < target || shows_solution {
        let is_quiet = at < target;
        update_learning(controller, |learning| {
            learning.active_run_mut().player = Player::new(&solution_lines(&step), is_quiet);
        });
        advance_player(controller);
    }
}

/// Opens the tab that a step or a scene is about.
pub(crate) fn open_highlighted_tab(controller: &Rc<Controller>, highlights: &[HighlightTarget]) {
    controller.dispatch(PageEvent::View(View::for_highlights(highlights)));
    if let Some(HighlightTarget::History(prefix)) =
        highlights.iter().find(|it| matches!(it, HighlightTarget::History(_)))
    {
        show_history(controller, prefix);
    } else if let Some(prefix) = highlights.iter().find_map(highlighted_prefix) {
        show_keys_tab(controller, prefix);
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
    let learning = Rc::clone(&controller.state().activities.learning);
    let step = learning.current_step().filter(|_| learning.open);
    let prefix = step.and_then(|step| step.highlights.iter().find_map(highlighted_prefix));
    controller.dispatch(Event::Keys(KeysEvent::LessonPrefix(prefix.map(Into::into))));
}

fn on_step_passed(controller: &Rc<Controller>) {
    let (run, is_copy, lesson) = {
        let state = controller.state();
        let learning = &state.activities.learning;
        (learning.active_run().clone(), learning.demo_run.is_some(), learning.lesson.clone())
    };
    let Some(lesson) = lesson else { return };
    if run.step_index < run.target {
        return begin_lesson_step(controller, run.step_index + 1);
    }
    record_step_passed(controller);
    let evidence = last_output(&controller.state(), &run);
    update_learning(controller, |learning| learning.active_run_mut().evidence = evidence);
    explain_after_replay(controller, run.session, run.step_index);
    if is_copy {
        return;
    }
    if run.is_skipped {
        return begin_lesson_step(controller, run.step_index + 1);
    }
    if let Some(step) = lesson.steps.get(run.step_index) {
        let done = run.step_outcome(step);
        update_progress(controller, |progress| {
            progress.record_step(progress_id(&lesson.id), &step.id, done)
        });
        record_assigned_step(controller, done);
    }
    controller.dispatch(TerminalEvent::Announce(fill("Step complete.", &[])));
}

/// The command that has passed the step, with the end of its output.
fn last_output(state: &State, run: &Run) -> Option<Rc<str>> {
    let last = state.terminal.console.blocks.last().filter(|_| !run.attempts.is_empty());
    let block = last.filter(|block| !block.output.is_empty())?;
    let output = block.output.text();
    // etcdctl logs a long line of JSON before its error.
    let lines =
        output.lines().filter(|line| !line.trim().is_empty() && !line.starts_with("{\"level\""));
    let lines: Vec<&str> = lines.collect();
    let first = lines.len().saturating_sub(EVIDENCE_LINES_MAX);
    let prompt = format!("$ {}", block.line.lines().last().unwrap_or_default());
    let shown = [prompt.as_str()]
        .into_iter()
        .chain((first > 0).then_some("\u{2026}"))
        .chain(lines[first..].iter().copied());
    Some(
        shown.map(|line| draw::wording::ellipsise(line, 100)).collect::<Vec<_>>().join("\n").into(),
    )
}

/// Shows a passed step's explanation once the diagram has caught up. The first check is
/// delayed too, because a replay only starts with the frame after its command.
fn explain_after_replay(controller: &Rc<Controller>, session: u64, at: usize) {
    let controller = Rc::clone(controller);
    Timeout::new(REPLAY_POLL_MS, move || {
        let is_behind = !Rc::ptr_eq(
            &controller.state().diagram_frame(),
            &controller.state().diagram.shown_frame,
        );
        let is_behind = is_behind && !controller.state().diagram.replays.is_paused;
        if is_behind && controller.session_number() == session {
            return explain_after_replay(&controller, session, at);
        }
        update_learning(&controller, |learning| {
            let runs = learning.demo_run.iter_mut().chain([&mut learning.run]);
            for run in runs.filter(|run| (run.session, run.step_index) == (session, at)) {
                run.is_explained = true;
            }
        });
    })
    .forget();
}

fn update_player(controller: &Rc<Controller>, change: impl FnOnce(&mut Player)) {
    if controller.state().activities.learning.active_run().is_playing() {
        update_learning(controller, |learning| change(&mut learning.active_run_mut().player));
    }
}

fn highlighted_prefix(spot: &HighlightTarget) -> Option<&str> {
    match spot {
        HighlightTarget::Keys(prefix) => Some(prefix),
        _ => None,
    }
}
