//! The rules of an exam: recording the open task, switching between tasks, and handing in. Pure.

use super::{TaskRef, unsettled_task};
use crate::activity::event::ActivityEvent;
use crate::activity::learner::add_drill_result;
use crate::activity::learner::assignment::change_work;
use crate::activity::learner::drill_results::Outcome;
use crate::activity::learner::exam_store::AttemptPlace;
use session_input::{Action, RecordedInput, SessionInput, Speed};

use crate::activity::lesson::update::{LessonEvent, LessonUpdate};
use crate::activity::lesson::{Phase, open};
use crate::activity::link::Link;
use crate::activity::update::Effect;
use crate::activity::workbench::Workbench;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::language::fill;
use crate::session::params::{Params, parse, to_query_string};
use crate::session::query::Membership;
use crate::widgets::ByIdentity;
use host_query::GoalView;
use practice::{Attempt, InputsHash, Observation, TaskVersion, Verdict};
use primitives::Micros;
use session_format::{DecodeOutcome, Session, link};
use std::rc::Rc;

const POLL_MS: u32 = 100;
/// The polls must not miss the end of the time that a task has to settle.
const SETTLING_SPEED: Speed = Speed::Ppm(20_000_000);
/// A task that has not settled after this many polls is graded when the exam is handed in.
const SWITCH_POLLS_MAX: u32 = 150;
/// Handing in waits this long for a task's replay, and again for its cluster to settle.
const HAND_IN_POLLS_MAX: u32 = 1_200;
/// A command that runs for longer, such as a watch or an editor, counts as ended.
const COMMAND_US_MAX: Micros = 120_000_000;

/// Goals are checked once a second, so this guarantees a check at the end of the time to settle.
const CHECK_US: Micros = 1_000_000;

#[derive(Clone, Copy, Debug)]
pub(crate) enum ExamEvent {
    Start,
    SwitchTask(usize),
    Flag,
    UndoReset,
    /// The candidate hands in, with this many tasks flagged or not started.
    HandIn(usize),
    /// Hands in without asking.
    TimeUp,
    /// Grading goes on, if it can.
    Poll,
    /// The conductor has recorded all inputs that were sent before.
    Flushed,
}

impl From<ExamEvent> for ActivityEvent {
    fn from(event: ExamEvent) -> ActivityEvent {
        LessonEvent::Exam(event).into()
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Grading {
    next: Next,
    stage: Stage,
    /// How often the stage has been polled.
    polls: u32,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Next {
    Task(usize),
    /// The exam has ended at this time.
    Result(u64),
}

/// What grading waits for.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Stage {
    /// The commands that were typed during the task's set-up.
    Queue,
    Flush,
    /// The first check of the task's goals.
    Check,
    Settle,
}

pub(crate) fn update(update: &mut LessonUpdate<'_>, event: ExamEvent) {
    let Some(task) = update.learning().exam.task.clone() else { return };
    let now_ms = update.env.now_ms;
    match event {
        ExamEvent::Start => {
            update_attempt(update, &task, &mut |it| _ = it.started_ms.get_or_insert(now_ms));

            update.push(Effect::FocusConsole);
        }
        ExamEvent::SwitchTask(at) if at != task.position && at < task.exam.tasks.len() => {
            begin_grading(update, &task, Next::Task(at))
        }
        ExamEvent::SwitchTask(_) => {}
        ExamEvent::Flag => {
            update_attempt(update, &task, &mut |it| it.tasks[task.position].is_flagged ^= true);
        }
        ExamEvent::UndoReset => undo_reset(update, &task),
        ExamEvent::HandIn(unfinished) => confirm_hand_in(update, unfinished),
        ExamEvent::TimeUp => begin_grading(update, &task, Next::Result(now_ms)),
        ExamEvent::Poll => grade(update, &task),
        ExamEvent::Flushed => set_stage(update, Stage::Check),
    }
}

/// Asks first if tasks are unfinished, or a file is open.
fn confirm_hand_in(update: &mut LessonUpdate<'_>, unfinished: usize) {
    let question = fill(
        "Hand in now? This ends the exam. Tasks that are flagged or not started: {0}.",
        &[&unfinished],
    );
    let is_editing = !update.state.terminal.open_files.is_empty();
    let warning = fill("A file is still open in an editor. Only saved text counts.", &[]);
    let event = ExamEvent::TimeUp.into();
    update.push(match (is_editing, unfinished) {
        (true, _) => Effect::Confirm(format!("{warning}\n\n{question}"), event),
        (false, 0) => Effect::Emit(event),
        (false, _) => Effect::Confirm(question, event),
    });
}

fn place<'t>(update: &LessonUpdate<'_>, task: &'t TaskRef) -> AttemptPlace<'t> {
    update.learner().attempt_place(&update.env.stores, &task.exam, task.seed)
}

fn update_attempt(
    update: &mut LessonUpdate<'_>,
    task: &TaskRef,
    change: &mut dyn FnMut(&mut Attempt),
) -> Rc<Attempt> {
    let attempt = place(update, task).update(change);
    if let Some(known) = update.learner().exam.attempt.clone().filter(|known| **known == attempt) {
        return known.0;
    }

    let attempt = Rc::new(attempt);
    update.learner_mut().exam.attempt = Some(ByIdentity(Rc::clone(&attempt)));
    if attempt.started_ms.is_some() && update.learner().has_assigned_attempt() {
        change_work(update, |work| {
            (work.limit_s, work.started_ms) = (Some(attempt.limit_s), attempt.started_ms);
            work.ended_ms = work.ended_ms.or(attempt.ended_ms);
        });
    }
    attempt
}

/// Loads the attempt, if the lesson is a task.
pub(crate) fn on_shown(update: &mut LessonUpdate<'_>) {
    let Some(task) = update.learning().exam.task.clone() else { return };
    let attempt = update_attempt(update, &task, &mut |it| it.open_task = Some(task.id().into()));
    let is_ungraded = |_: &u64| unsettled_task(&attempt, &task.exam).is_some();
    if let Some(ended_ms) = attempt.ended_ms.filter(is_ungraded) {
        begin_grading(update, &task, Next::Result(ended_ms));
    }
}

pub(crate) fn on_started(update: &mut LessonUpdate<'_>) {
    update.learning_mut().exam.observed = None;
    // The timer has ended with the previous session.
    if update.learning().is_grading() {
        update.push(Effect::After(POLL_MS, ExamEvent::Poll.into()));
    }
    on_shown(update);
}

/// Replays the task's recorded session. Returns false if it has none.
fn replay_task(update: &mut LessonUpdate<'_>) -> bool {
    let Some(task) = update.learning().exam.task.clone() else { return false };
    let attempt = place(update, &task).load();
    let Some(recording) = attempt.tasks[task.position].session.clone() else { return false };
    let DecodeOutcome { session: Some(mut session), problem: None } =
        session_format::decode(&recording)
    else {
        discard_recording(update, &task);
        return false;
    };

    session.view.push(("plays".into(), "1".into()));
    update.learner_mut().exam.replayed = Some(recording.as_str().into());
    update.push(Effect::OpenRecording(Link::lesson(task.lesson_id()), session));
    true
}

/// Like [`replay_task`], but prefers a stored session with the recorded inputs, because that has the
/// uploads and the panes.
pub(crate) fn continue_task(update: &mut LessonUpdate<'_>) -> bool {
    let Some(task) = update.learning().exam.task.clone() else { return false };
    let recording = place(update, &task).load().tasks[task.position].session.clone();
    let recording = recording.and_then(|it| session_format::decode(&it).session);
    let recorded = recording.and_then(|it| hash_prefixes(&it.branches[0].log.inputs).last());
    let has_them = |(_, it): &(_, Session)| {
        hash_prefixes(&it.branches[it.current].log.inputs).any(|it| Some(it) == recorded)
    };
    let is_its = |it: &Params| it.lesson.as_ref().is_some_and(|it| it.lesson == task.lesson_id());
    let stored = update.stored_sessions(is_its).find(has_them);
    let Some((summary, _)) = stored else { return replay_task(update) };

    let learner = Rc::clone(&update.state.page.learner);
    update.learning_mut().begin_run(0, true, &learner);
    update.push(Effect::Continue(summary.key));
    true
}

/// A recording that cannot be replayed must not lock the candidate out of the task.
fn discard_recording(update: &mut LessonUpdate<'_>, task: &TaskRef) {
    update_attempt(update, task, &mut |attempt| attempt.tasks[task.position].discard_session());
    update.show_notice(fill(
        "Your earlier commands in this task could not be restored, so its cluster starts afresh. You keep its points.",
        &[],
    ));
}

/// The inputs after the task's set-up, with their indexes.
fn own_inputs(inputs: &[RecordedInput]) -> impl Iterator<Item = (u32, &RecordedInput)> {
    let is_set_up =
        |(_, it): &(u32, &RecordedInput)| !matches!(it.what, SessionInput::StepBegins { .. });
    (0..).zip(inputs).skip_while(is_set_up).skip(1)
}

/// The hash of each prefix of the candidate's inputs.
fn hash_prefixes(inputs: &[RecordedInput]) -> impl Iterator<Item = InputsHash> {
    own_inputs(inputs).scan(InputsHash::default(), |hash, (_, input)| {
        *hash = hash.then(input.time_us, &input.what.command().unwrap_or_default());
        Some(*hash)
    })
}

/// Whether the last command has ended, and the goals are met or have had `settle_us` since.
fn is_settled(state: &Workbench, goals: &[GoalView], settle_us: Micros) -> bool {
    let log = state.session.branches.log();
    let last_input_us = log.inputs.last().map_or(0, |input| input.time_us);
    let ends = own_inputs(&log.inputs).filter_map(|(at, _)| log.results.get(&at));
    let is_running = state.consoles().any(|console| console.running_count() > 0);
    let ended_us = if is_running {
        last_input_us + COMMAND_US_MAX
    } else {
        ends.map(|result| result.ended_us).fold(last_input_us, Micros::max)
    };
    let is_solved = !is_running && goals.iter().all(|goal| goal.met);
    is_solved || state.session.frame.time_us >= ended_us + settle_us + CHECK_US
}

/// Records the task's inputs, and its goals if they have just been checked.
pub(crate) fn record_task(update: &mut LessonUpdate<'_>, goals: Option<&[GoalView]>) {
    let learning = Rc::clone(update.own);
    let Some((task, lesson)) = learning.exam.task.as_ref().zip(learning.lesson.as_ref()) else {
        return;
    };
    let state = update.state.clone();
    let is_moving = state.session.seeking.is_some() || state.session.is_in_the_past();
    if is_moving || (goals.is_none() && learning.exam.observed.is_none()) {
        return;
    }

    let inputs = hash_prefixes(&state.session.branches.log().inputs).last().unwrap_or_default();
    let branches = state.session.branches.all.iter();
    let history: Vec<_> = branches.flat_map(|it| hash_prefixes(&it.log.inputs)).collect();
    let settle_us = Micros::from(task.exam.tasks[task.position].scenario.settle_s) * 1_000_000;
    let recording = || {
        let query = to_query_string(&Link::lesson(&lesson.id).to_params(&parse("")));
        let session = Session::from_log(query[1..].into(), state.session.log_until_now());
        format!("#{}", link::encode_stored(&session))
    };
    let now_ms = update.env.now_ms;
    let mut verdict = None;
    let attempt = update_attempt(update, task, &mut |attempt| {
        let seen = Observation {
            version: TaskVersion::of(lesson, attempt.variant(&task.exam, task.position)),
            inputs,
            history: &history,
            previous_inputs: learning.exam.observed,
            goals,
            time_us: state.session.frame.time_us,
            is_settled: goals.is_some_and(|goals| is_settled(&state, goals, settle_us)),
            is_over: attempt.is_over(now_ms),
            recording: &recording,
        };
        verdict = Some(attempt.tasks[task.position].observe(&seen));
    });
    if learning.exam.observed != Some(inputs) {
        update.learning_mut().exam.observed = Some(inputs);
    }
    let replayed = update.learner().exam.replayed.clone();
    if replayed.is_some() {
        update.learner_mut().exam.replayed = None;
    }

    match verdict {
        Some(Verdict::Changed) => update.show_notice(fill(
            "An update of this site has changed this task. You keep the points that you had earned in it.",
            &[],
        )),
        Some(Verdict::Outdated) => {
            if replayed.is_some() && replayed.as_deref() == attempt.tasks[task.position].session.as_deref() {
                discard_recording(update, task);
            } else {
                update.show_notice(fill(
                    "This task has newer work from another tab, which this tab now shows.",
                    &[],
                ));
            }
            if !replay_task(update) {
                open::start(update, 0);
            }
        }
        _ => {}
    }
}

/// Discards the work on the task, if the lesson is one and the exam is not over.
pub(crate) fn reset_task(update: &mut LessonUpdate<'_>) {
    let Some(task) = update.learning().exam.task.clone() else { return };
    let now_ms = update.env.now_ms;
    let mut work = None;
    update_attempt(update, &task, &mut |attempt| {
        if !attempt.is_over(now_ms) {
            work = Some(attempt.tasks[task.position].clone()).filter(|it| it.session.is_some());
            attempt.tasks[task.position].reset();
        }
    });
    if let Some(work) = work {
        update.learner_mut().exam.before_reset =
            Some(ByIdentity(Rc::new((task.lesson_id(), work))));
    }
}

/// Brings back the work that Reset task has discarded, unless there is newer work.
fn undo_reset(update: &mut LessonUpdate<'_>, task: &TaskRef) {
    let before = update.learner().exam.before_reset.clone();
    let Some(before) = before.filter(|it| it.0.0 == task.lesson_id()) else { return };
    let now_ms = update.env.now_ms;
    update_attempt(update, task, &mut |attempt| {
        if !attempt.is_over(now_ms) && attempt.tasks[task.position].session.is_none() {
            attempt.tasks[task.position] = before.1.clone();
        }
    });
    continue_task(update);
}

/// Lets the cluster settle first, so that a correct solution also counts if it needs time.
fn begin_grading(update: &mut LessonUpdate<'_>, task: &TaskRef, next: Next) {
    if update.learning().is_grading() {
        return;
    }
    if matches!(next, Next::Task(_)) {
        update.push(Effect::HoldLines);
    }
    update.learning_mut().exam.grading = Some(Grading { next, stage: Stage::Queue, polls: 0 });
    grade(update, task);
}

fn set_stage(update: &mut LessonUpdate<'_>, stage: Stage) {
    if let Some(grading) = &mut update.learning_mut().exam.grading {
        (grading.stage, grading.polls) = (stage, 0);
    }
}

fn grade(update: &mut LessonUpdate<'_>, task: &TaskRef) {
    let Some(Grading { next, stage, polls }) = update.learning().exam.grading else { return };
    let has_failed =
        update.state.session.fatal.is_some() || matches!(update.run().phase, Phase::Failed(_));
    let is_checked =
        update.learning().exam.observed.is_some() && update.run().phase != Phase::Preparing;
    let polls_max =
        if matches!(next, Next::Task(_)) { SWITCH_POLLS_MAX } else { HAND_IN_POLLS_MAX };
    let can_wait = !has_failed && polls < polls_max;
    let is_settling = |attempt: &Attempt| attempt.tasks[task.position].is_settling;

    match (stage, next) {
        // The set-up's watchdog ends this wait if it stalls.
        (Stage::Queue, _) if update.env.has_queued_input => {}
        (Stage::Queue, _) if polls > 0 => {
            // The conductor records inputs in order, so its answer follows them.
            update.ask(Membership, |_| ExamEvent::Flushed);
            set_stage(update, Stage::Flush);
        }
        (Stage::Flush, _) if can_wait => {}
        (Stage::Queue | Stage::Flush | Stage::Check, _) => {
            let attempt = update_attempt(update, task, &mut |_| {});
            if let Next::Result(ended_ms) = next {
                update.learner_mut().exam.owes_drills |= attempt.is_running();
                update_attempt(update, task, &mut |it| _ = it.ended_ms.get_or_insert(ended_ms));
            }
            match is_settling(&attempt) && can_wait {
                true if is_checked => {
                    update.act(Action::Speed { value: SETTLING_SPEED });
                    update.act(Action::Play);
                    set_stage(update, Stage::Settle);
                }
                true if matches!(next, Next::Result(_)) && stage == Stage::Check => {}
                true if matches!(next, Next::Result(_)) => set_stage(update, Stage::Check),
                _ => return finish_grading(update, task, next),
            }
        }
        (Stage::Settle, _) => {
            if !can_wait || !update.learner().exam.attempt.as_deref().is_some_and(is_settling) {
                update.act(Action::Speed { value: Speed::default() });
                return finish_grading(update, task, next);
            }
        }
    }
    if let Some(grading) = &mut update.learning_mut().exam.grading {
        grading.polls += 1;
    }
    update.push(Effect::After(POLL_MS, ExamEvent::Poll.into()));
}

/// After handing in, each task that was left before it had settled is opened and graded in turn.
fn finish_grading(update: &mut LessonUpdate<'_>, task: &TaskRef, next: Next) {
    update.learning_mut().exam.grading = None;
    let link = |position| Link::lesson(TaskRef { position, ..task.clone() }.lesson_id());
    if let Next::Task(position) = next {
        return update.push(Effect::OpenForHeldLines(link(position)));
    }

    let attempt =
        update_attempt(update, task, &mut |it| it.tasks[task.position].is_settling = false);
    if let Some(position) = unsettled_task(&attempt, &task.exam) {
        return update.open(link(position));
    }
    if std::mem::take(&mut update.learner_mut().exam.owes_drills) {
        for id in attempt.missed_drills(&task.exam) {
            add_drill_result(update, &id, Outcome::Failed);
        }
    }
    let is_assigned = update.learner().has_assigned_attempt();
    update.state.reduce(PageEvent::Open(if is_assigned {
        Dialog::Assignment
    } else {
        Dialog::ExamResult
    }));
}
