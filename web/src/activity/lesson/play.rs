//! Plays solutions and checks the goals of steps. Pure.
//!
//! To start in the middle (after a link to a step, a reset or "show me"), the solutions of the earlier
//! steps run invisibly and fast, each until its goals are met. The learner's accidental changes
//! therefore do not carry over. The same happens if a skipped step's solution fails because the
//! learner has waited for too long.

use super::rewind::{
    END_STEP_ID, restart_at, restart_step, step_index, sync_after_seek, sync_step_with_log,
};
use super::sequence::Watching;
use super::update::{
    LessonEvent, LessonUpdate, record_outcome, save_answers, save_attempt, save_progress,
};
use super::{ConsoleStatus, Phase, Player, Run, exam, hold, missing_step_notice, sequence, timed};
use crate::activity::event::SessionEvent;
use crate::activity::guide::player::{SETTLE_COMMAND, is_timed, join_held_lines};
use crate::activity::guide::step::Checks;
use crate::activity::learner::assignment::start_assignment_clock;
use crate::activity::learner::progress::Attempt;
use crate::activity::update::{Effect, Input};
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::PageEvent;
use crate::activity::workbench::terminal::TerminalEvent;
use crate::browser::language::fill;
use crate::session::HOST;
use frame::ToLab;
use host_query::StepEvaluation;
use lesson_data::library::Category;
use lesson_data::{CTRL_C, CTRL_D, HighlightTarget};
use practice::Experiment;
use session_input::{Action, SessionInput, Speed};
use std::rc::Rc;

/// The wall-clock delay before each visibly played line, so that the previous output can be read.
const LINE_DELAY_MS: u32 = 900;
/// A solution that has not passed this long after its last line is rerun in a fresh session.
const SETTLE_US: u64 = 40_000_000;
/// After this much of that wait, the rest runs fast.
const PATIENCE_US: u64 = 3_000_000;
/// A set-up waits this long for an earlier step to pass: the longest `settle_s` that a step can have.
const EARLIER_STEP_US_MAX: u64 = 600_000_000;

pub(crate) fn on_session_event(update: &mut LessonUpdate<'_>, event: &SessionEvent) {
    let learning = Rc::clone(update.own);
    let run = learning.active_run();

    // Replies from before a seek describe another moment.
    if learning.lesson.is_none()
        || matches!(run.phase, Phase::Failed(_))
        || update.state.session.seeking.is_some()
    {
        return;
    }
    // A timed step is over when its time is, even if its goals are met earlier.
    let can_evaluate = run.checks.pending_call.is_none()
        && !run.is_playing_script()
        && !timed::awaits_command(update)
        && (run.phase == Phase::Open || learning.pending_experiment(run).is_some());
    match event {
        SessionEvent::Ready if run.is_recorded => resume_recorded(update),
        SessionEvent::Ready => play_setup(update),
        _ if run.is_recorded => {}
        SessionEvent::SeekFinished => sync_after_seek(update),
        SessionEvent::InputRecorded => exam::update::record_task(update, None),
        SessionEvent::StepReplayed => sync_step_with_log(update),
        SessionEvent::LineUnfinished if run.is_playing() => {
            update.run_mut().player.mark_unfinished()
        }
        SessionEvent::LineConsumed(call) if run.is_playing() => {
            update.run_mut().player.mark_consumed(*call)
        }
        SessionEvent::CommandFinished(..) | SessionEvent::ActionFinished(_) => {
            if let SessionEvent::CommandFinished(_, code) = event {
                update.run_mut().has_failed = *code != 0;
            }
            match event {
                SessionEvent::ActionFinished(call) => hold::on_action_finished(update, *call),
                _ if run.is_playing() => update.run_mut().player.mark_ended(),
                _ => {}
            }
            if can_evaluate {
                request_evaluation(update);
            }
        }
        SessionEvent::Frame(now_us) => {
            if run.is_playing() {
                advance_player(update);
            }
            if can_evaluate && update.run().checks.is_due(&update.state.session.frame) {
                request_evaluation(update);
            }
            if run.phase == Phase::Open && run.played_us > 0 {
                wait_for_solution(update, run, now_us.saturating_sub(run.played_us));
            }
        }
        SessionEvent::Evaluation(call, evaluation) if Some(*call) == run.checks.pending_call => {
            match evaluation {
                Ok(evaluation) => apply_evaluation(update, evaluation),
                Err(text) => fail(update, text.clone()),
            }
        }
        _ => {}
    }
}

/// A played solution has not passed yet. That of a skipped step may fail because a lease has expired.
fn wait_for_solution(update: &mut LessonUpdate<'_>, run: &Run, waited_us: u64) {
    if run.is_skipped && waited_us > SETTLE_US {
        restart_at(update, run.step_index + 1);
    } else if run.is_skipped && waited_us > PATIENCE_US {
        speed_up(update);
    } else if run.step_index < run.target && waited_us > EARLIER_STEP_US_MAX {
        let number = run.step_index + 1;
        fail(
            update,
            fill("This step cannot be set up: the solution of step {0} fails.", &[&number]),
        );
    }
}

/// Continues a recorded lesson. One that was saved during its set-up goes on with that.
fn resume_recorded(update: &mut LessonUpdate<'_>) {
    update.learning_mut().run.is_recorded = false;
    let target = update.learning().run.target;
    let recorded = update.state.session.branches.current_step().map(|(id, _)| id.to_string());
    let lesson = update.learning().lesson.as_ref();
    let is_missing = |id: &&String| lesson.is_some_and(|lesson| step_index(lesson, id).is_none());
    if let Some(id) = recorded.as_ref().filter(is_missing) {
        update.state.reduce(PageEvent::Notice(missing_step_notice(id)));
        return restart_at(update, 0);
    }
    sync_step_with_log(update);
    let is_short = recorded.is_none() || update.learning().run.step_index < target;
    if is_short && !update.state.session.is_in_the_past() {
        return restart_at(update, target);
    }
    if let Some(step) = update.learning().current_step() {
        update.state.show_highlights(&opening_highlights(step));
    }
    hold::restore(update);
}

/// Runs time at full speed, until [`restore_speed`].
pub(super) fn speed_up(update: &mut LessonUpdate<'_>) {
    update.run_mut().is_fast = true;
}

/// Also undoes a speed that a played line has set. Otherwise the learner's own stays.
pub(super) fn restore_speed(update: &mut LessonUpdate<'_>) {
    if std::mem::take(&mut update.run_mut().is_fast) {
        update.act(Action::Speed { value: Speed::default() });
    }
}

/// Once the session is ready, plays the setup and the steps before the learner's.
pub(super) fn play_setup(update: &mut LessonUpdate<'_>) {
    let Some(lesson) = update.learning().lesson.clone() else { return };
    // The set-up of a timed lesson is its session's opening, and the time until its first command.
    if is_timed(&lesson) {
        speed_up(update);
        return timed::play(update, 0, true);
    }
    let is_first = update.run().target == 0 && !update.run().shows_solution;
    if is_first && lesson.start.is_empty() {
        return begin_step(update, 0);
    }
    speed_up(update);
    let lines = [&[SETTLE_COMMAND.into()], &lesson.start[..]].concat();
    update.run_mut().player = Player::new(&lines, true);
    advance_player(update);
}

/// Enters the next line if it is due, and moves on once all lines have finished.
pub(super) fn advance_player(update: &mut LessonUpdate<'_>) {
    if update.run().is_playing_script() {
        match timed::advance(update) {
            true if update.run().phase == Phase::Preparing => begin_step(update, 0),
            true if update.run().has_passed_earlier_step() => begin_next_step(update),
            true if update.run().is_played => request_evaluation(update),
            _ => {}
        }
        return;
    }

    let status = ConsoleStatus::of(&update.state.session.frame);
    let run = update.run_mut();
    let was_playing = run.is_playing();
    match run.player.next_line(status) {
        Some(line) if run.player.is_quiet => enter_player_line(update, line, true),
        Some(line) => {
            run.player.mark_scheduled();
            let due = LessonEvent::PlayerLineDue(update.state.session.seek_count, line);
            update.push(Effect::After(LINE_DELAY_MS, due.into()));
        }
        None if was_playing && run.player.is_done() => {
            run.played_us = status.now_us.max(1);
            match run.phase {
                _ if run.has_passed_earlier_step() => begin_next_step(update),
                _ if run.checks.pending_call.is_some() => {}
                // The lesson's setup has finished.
                Phase::Preparing => begin_step(update, 0),
                Phase::Open => request_evaluation(update),
                _ => {}
            }
        }
        None => {}
    }
}

pub(super) fn enter_player_line(update: &mut LessonUpdate<'_>, line: String, is_quiet: bool) {
    update.push(Effect::CloseEditor);
    hold::release(update);
    update.resume_time();
    let host = HOST.into();
    let mut call = 0;
    match line.as_str() {
        CTRL_C => update.push(Effect::Input(Input::Interrupt { host })),
        CTRL_D => update.push(Effect::Input(Input::EndOfFile { host })),
        _ if is_quiet => {
            call = update.next_call();
            update.send(ToLab::Input { call, input: SessionInput::setup(host, line) });
        }
        _ => {
            return update
                .push(Effect::EnterLine(line, |it| LessonEvent::PlayerLineEntered(it).into()));
        }
    }
    mark_line_entered(update, call);
}

pub(super) fn mark_line_entered(update: &mut LessonUpdate<'_>, call: u64) {
    let status = ConsoleStatus::of(&update.state.session.frame);
    update.run_mut().player.mark_entered(call, status);
}

/// Begins a step, or shows the lesson's end.
pub(super) fn begin_step(update: &mut LessonUpdate<'_>, at: usize) {
    let step = update.learning().lesson.as_ref().and_then(|lesson| lesson.steps.get(at));
    let id = step.map_or(END_STEP_ID, |step| &step.id).to_string();
    show_step(update, at, Some(id));
}

fn begin_next_step(update: &mut LessonUpdate<'_>) {
    begin_step(update, update.run().step_index + 1);
}

/// Shows a step. With an id it begins now; without one, the session is already at its beginning.
pub(super) fn show_step(update: &mut LessonUpdate<'_>, at: usize, id: Option<String>) {
    // Clear the previous step's key filter.
    update.state.reduce(Event::KeyPrefix(None));
    update.state.reduce(Event::StepChanged);
    // The previous step may have paused the simulation, which would block all commands.
    timed::prepare_step(update, at);
    let learner = Rc::clone(&update.state.page.learner);
    update.learning_mut().go_to_step(at, &learner);
    match (update.learning().current_step().map(|step| step.step.clone()), id) {
        (Some(step), Some(id)) => update.begin_checks(id, step),
        (Some(_), None) => update.check_goals(),
        (None, id) => {
            if let Some(id) = id {
                update.send(ToLab::Input {
                    call: update.next_call(),
                    input: SessionInput::StepBegins { id },
                });
            }
            update.run_mut().phase = Phase::Open;
            restore_speed(update);
            // During a set-up the end was already shown, and the learner may have left its pane.
            if update.run().target < at && !update.state.page.library.is_open() {
                update.state.reduce(Event::Show(Pane::Lesson));
            }
            if update.run().target < at {
                save_answers(update);
            }
        }
    }
    save_progress(update, |_| {});
    update.push(Effect::UpdateUrl);
}

/// Stops the lesson with an error, until the learner resets the step.
pub(super) fn fail(update: &mut LessonUpdate<'_>, text: String) {
    if update.learning().lesson.is_none() {
        return super::open::abandon(update, text);
    }
    if update.run().is_playing() {
        update.push(Effect::Input(Input::Interrupt { host: HOST.into() }));
    }
    restore_speed(update);
    let run = update.run_mut();
    (run.phase, run.player) = (Phase::Failed(text), Player::default());
}

/// Continues after the lesson's session was suspended, during which it missed all messages.
pub(super) fn resume(update: &mut LessonUpdate<'_>) {
    let run = update.run();

    if run.phase == Phase::Preparing || run.step_index < run.target || run.is_playing() {
        return restart_step(update);
    }
    restore_speed(update);
    update.run_mut().checks.pending_call = None;
}

fn request_evaluation(update: &mut LessonUpdate<'_>) {
    if update.learning().current_step().is_some() {
        update.check_goals();
    }
}

fn apply_evaluation(update: &mut LessonUpdate<'_>, evaluation: &StepEvaluation) {
    let checks = Checks::answered(&update.state.session.frame);
    // An exam grades the final state, so its tasks are never passed while they are open.
    let is_exam = update.learning().category() == Category::Exams;
    let is_open = !is_exam && update.learning().current_step().is_some();
    let run = update.run_mut();
    let was_marked = run.has_result();
    run.checks = checks;
    run.observed = Rc::new(evaluation.saves.clone());
    run.fresh_saves = evaluation.fresh_saves.as_slice().into();
    run.attempt.clone_from(&evaluation.attempt);
    // A check may hold only for a moment, so its result stays.
    run.evidence = Experiment::evidence(&evaluation.saves).map(Rc::from).or(run.evidence.take());
    let has_begun = run.phase == Phase::Preparing;
    if has_begun {
        run.phase = Phase::Open;
    }
    let has_passed = is_open && run.apply_evaluation(evaluation.goals.clone());
    let is_result_new = run.has_result() && !was_marked;
    let was_awaited = is_result_new && run.watching == Watching::Ahead;
    if is_result_new && run.step_index >= run.target && run.predicted.is_some() {
        save_attempt(update, |attempt| attempt.is_marked = true);
    }
    if has_begun {
        on_step_ready(update);
    }
    if has_passed {
        on_step_passed(update);
    } else if was_awaited {
        sequence::on_result(update);
    }
    exam::update::record_task(update, Some(&evaluation.goals));
}

/// Called once a step is set up. Hands over to the learner or plays the solution.
fn on_step_ready(update: &mut LessonUpdate<'_>) {
    let Some(step) = update.learning().current_step().cloned() else { return };
    let is_earlier = update.run().step_index < update.run().target;
    let shows_solution = update.run().shows_solution;
    if !is_earlier {
        let is_own = update.learning().demo_run.is_none();
        if is_own && update.run().evidence.is_none() {
            save_attempt(update, Attempt::forget_marked_bet);
        }
        start_assignment_clock(update);
        restore_speed(update);
        update.push(Effect::RestoreFocus("[data-testid=lesson-title]".into()));
        update.state.show_highlights(&opening_highlights(&step));
        // A small screen shows only one pane, and the solution runs in the terminal.
        if shows_solution && !update.state.page.library.is_open() {
            update.state.reduce(Event::Show(Pane::Console));
        }
        if step.holds_time && is_own && !update.env.has_queued_input {
            hold::set(update, true);
        }
        // Input from during the set-up is performed next.
        if update.env.has_queued_input && !shows_solution {
            timed::leave(update);
        }
    }
    if !is_earlier && std::mem::take(&mut update.run_mut().skips_target) {
        update.run_mut().is_skipped = true;
    }
    if is_earlier || shows_solution || update.run().is_skipped {
        play_solution(update, &step, is_earlier);
    } else if let count @ 1.. = std::mem::take(&mut update.run_mut().commands_when_ready) {
        update.learning_mut().has_returned = false;
        timed::play(update, count, false);
    }
}

pub(super) fn play_solution(
    update: &mut LessonUpdate<'_>,
    step: &lesson_data::LessonStep,
    is_quiet: bool,
) {
    if timed::is_open(update) {
        return timed::play(update, timed::ALL_COMMANDS, is_quiet);
    }
    update.run_mut().player = Player::new(&join_held_lines(step), is_quiet);
    advance_player(update);
}

/// The membership view previews each change, which would give a prediction away. So there it opens
/// only once the step has passed.
fn opening_highlights(step: &lesson_data::LessonStep) -> Vec<HighlightTarget> {
    let is_shown =
        |it: &&HighlightTarget| **it != HighlightTarget::Membership || step.prediction.is_none();
    step.highlights.iter().filter(is_shown).cloned().collect()
}

pub(super) fn on_step_passed(update: &mut LessonUpdate<'_>) {
    let run = update.run().clone();
    if run.step_index < run.target {
        // The later steps may need the rest of the solution.
        if !run.is_playing() {
            begin_next_step(update);
        }
        return;
    }
    update.record_step_passed();
    sequence::on_result(update);
    if update.learning().demo_run.is_some() {
        return;
    }
    if run.is_skipped {
        return begin_next_step(update);
    }
    record_outcome(update, run.step_outcome());
    update.state.reduce(TerminalEvent::Announce(fill("Step complete.", &[])));
}
