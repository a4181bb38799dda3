//! Runs an exam: recording the open task, switching between tasks, and handing in.

use super::Controller;
use super::effects::send;
use super::input_queue::{has_queued_input, hold_lines, release_lines};
use super::lesson::{begin_lesson, leave_lesson, start_lesson_session, update_learning};
use super::switch::current_activity;
use crate::activity::ActivityKind;
use crate::activity::drill::update::DrillEvent;
use crate::activity::handle::ExamRequest;
use crate::activity::learner::exam_store;
use crate::activity::learner::exam_store::AttemptPlace;
use crate::activity::lesson::Phase;
use crate::activity::lesson::exam::{ExamState, TaskRef, unsettled_task};
use crate::activity::lesson::update::LessonEvent;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::app::classroom::{
    assigned_attempt_place, has_assigned_attempt, record_assigned_attempt,
};
use crate::app::share::save::warn_about_work_in_tab;
use crate::app::share::{Source, open_session, session_until_now};
use crate::app::state::State;
use crate::browser::fetch::when_settled;
use crate::browser::language::fill;
use crate::browser::now_ms;
use crate::browser::storage::Stores;
use crate::widgets::ByIdentity;
use frame::session::{RecordedInput, SessionInput};
use frame::{Action, GoalView, Micros};
use practice::{Attempt, Exam, InputsHash, Observation, Reference, TaskVersion, Verdict};
use session_format::link;
use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;
use yew::platform::spawn_local;
use yew::platform::time::sleep;

const POLL: Duration = Duration::from_millis(100);
/// A task that has not settled after this many polls is graded when the exam is handed in.
const SWITCH_POLLS_MAX: usize = 150;
/// Handing in waits this long for a task's replay, and again for its cluster to settle.
const HAND_IN_POLLS_MAX: usize = 1_200;
/// A command that runs for longer, such as a watch or an editor, counts as ended.
const COMMAND_US_MAX: Micros = 120_000_000;
/// Goals are checked once a second, so this guarantees a check at the end of the time to settle.
const CHECK_US: Micros = 1_000_000;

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
fn is_settled(state: &State, goals: &[GoalView], settle_us: Micros) -> bool {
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

pub(crate) fn attempt_place<'a>(
    controller: &Controller,
    exam: &'a Exam,
    seed: u64,
) -> AttemptPlace<'a> {
    let assigned = assigned_attempt_place(controller, &exam.id, seed);
    AttemptPlace { stores: Stores::of_browser(), exam, seed, assigned }
}

/// The task that owns the shown session.
pub(crate) fn shown_exam_task(controller: &Controller) -> Option<TaskRef> {
    let activity =
        Some(current_activity(controller)).filter(|it| it.kind == ActivityKind::Lesson)?;
    controller.state().activities.learning.exam_task(&activity.id)
}

/// Remembers an attempt that is running, so that the page can lead back to it.
pub(crate) fn find_running_exam(controller: &Rc<Controller>) {
    let running = exam_store::latest(&Stores::of_browser(), &|it| !it.is_over(now_ms()));
    if let Some(attempt) = running {
        update_exam(controller, |exam| {
            _ = exam.attempt.get_or_insert(ByIdentity(Rc::new(attempt)))
        });
    }
}

/// Loads the attempt of the task that is shown now, if it is one.
pub(crate) fn on_exam_task_shown(controller: &Rc<Controller>) {
    if let Some(task) = shown_exam_task(controller) {
        update_attempt(controller, &task, &mut |attempt| {
            attempt.open_task = Some(task.id().into())
        });
    }
}

/// Replays the recorded session of the task with this lesson id. Returns false if it has none.
pub(crate) fn replay_exam_task(controller: &Rc<Controller>, lesson: &str) -> bool {
    let Some(task) = controller.state().activities.learning.exam_task(lesson) else { return false };
    let attempt = attempt_place(controller, &task.exam, task.seed).load();
    let Some(recording) = attempt.tasks[task.position].session.clone() else { return false };
    if session_format::decode(&recording).problem.is_some() {
        discard_recording(controller, &task);
        return false;
    }
    update_exam(controller, |exam| exam.replayed = Some(recording.as_str().into()));
    let opened = open_session(controller, Source::Task { recording, lesson: lesson.into() }, None);
    let controller = Rc::clone(controller);
    when_settled(&opened.promise, move |result| {
        if result.is_ok() {
            controller.act_without_echo(Action::Play);
        }
    });
    true
}

/// A recording that cannot be replayed must not lock the candidate out of the task.
fn discard_recording(controller: &Rc<Controller>, task: &TaskRef) {
    update_attempt(controller, task, &mut |attempt| attempt.tasks[task.position].discard_session());
    controller.show_notice(fill(
        "Your earlier commands in this task could not be restored, so its cluster starts afresh. You keep its points.",
        &[],
    ));
}

/// Records the shown task's inputs, and its goals if they have just been checked.
pub(crate) fn record_exam_task(controller: &Rc<Controller>, goals: Option<&[GoalView]>) {
    let Some(task) = shown_exam_task(controller) else { return };
    let state = controller.state().clone();
    let learning = &state.activities.learning;
    let session = controller.connection.session_number();
    let observed = learning.exam.observed.filter(|(number, _)| *number == session);
    let is_moving = state.session.seeking.is_some()
        || state.session.is_opening
        || state.session.is_in_the_past();
    let lesson = learning.lesson.as_ref().filter(|it| it.id == task.lesson_id());
    let Some(lesson) = lesson.filter(|_| !is_moving && (goals.is_some() || observed.is_some()))
    else {
        return;
    };
    let inputs = hash_prefixes(&state.session.branches.log().inputs).last().unwrap_or_default();
    let branches = state.session.branches.all.iter();
    let history: Vec<_> = branches.flat_map(|it| hash_prefixes(&it.log.inputs)).collect();
    let settle_us = Micros::from(task.exam.tasks[task.position].scenario.settle_s) * 1_000_000;
    let mut verdict = None;
    let attempt = update_attempt(controller, &task, &mut |attempt| {
        let seen = Observation {
            version: TaskVersion::of(lesson, attempt.variant(&task.exam, task.position)),
            inputs,
            history: &history,
            previous_inputs: observed.map(|(_, inputs)| inputs),
            goals,
            time_us: state.session.frame.time_us,
            is_settled: goals.is_some_and(|goals| is_settled(&state, goals, settle_us)),
            is_over: attempt.is_over(now_ms()),
            recording: &|| format!("#{}", link::encode_stored(&session_until_now(controller))),
        };
        verdict = Some(attempt.tasks[task.position].observe(&seen));
    });
    update_exam(controller, |exam| {
        (exam.observed, exam.replayed) = (Some((session, inputs)), None)
    });
    let recorded = &attempt.tasks[task.position];
    match verdict {
        Some(Verdict::Changed) => controller.show_notice(fill(
            "An update of this site has changed this task. You keep the points that you had earned in it.",
            &[],
        )),
        Some(Verdict::Outdated) => {
            let replayed = learning.exam.replayed.as_deref();
            if replayed.is_some() && replayed == recorded.session.as_deref() {
                discard_recording(controller, &task);
            } else {
                controller.show_notice(fill(
                    "This task has newer work from another tab, which this tab now shows.",
                    &[],
                ));
            }
            if !replay_exam_task(controller, &lesson.id) {
                start_lesson_session(controller, 0);
            }
        }
        _ => {}
    }
}

/// Discards the work on the shown task, if it is one and the exam is not over.
pub(crate) fn reset_exam_task(controller: &Rc<Controller>) {
    let Some(task) = shown_exam_task(controller) else { return };
    let mut work = None;
    update_attempt(controller, &task, &mut |attempt| {
        if !attempt.is_over(now_ms()) {
            work = Some(attempt.tasks[task.position].clone()).filter(|it| it.session.is_some());
            attempt.tasks[task.position].reset();
        }
    });
    if let Some(work) = work {
        update_exam(controller, |exam| {
            exam.before_reset = Some(ByIdentity(Rc::new((task.lesson_id(), work))))
        });
    }
}

/// Brings back the work that Reset task has discarded, unless there is newer work.
pub(crate) fn undo_exam_reset(controller: &Rc<Controller>) {
    let before = controller.state().activities.learning.exam.before_reset.clone();
    let pair = shown_exam_task(controller).zip(before);
    let Some((task, before)) = pair.filter(|(task, before)| before.0.0 == task.lesson_id()) else {
        return;
    };
    update_attempt(controller, &task, &mut |attempt| {
        if !attempt.is_over(now_ms()) && attempt.tasks[task.position].session.is_none() {
            attempt.tasks[task.position] = before.1.clone();
        }
    });
    replay_exam_task(controller, &task.lesson_id());
}

/// Opens an exam with this seed, or with new details.
pub(crate) fn open_exam(controller: &Rc<Controller>, id: String, seed: Option<u64>) {
    let seed = seed.unwrap_or_else(|| practice::drawing_seed(crate::browser::random_seed()));
    begin_lesson(controller, Reference::Exam { id, seed, task: None }.to_string());
}

pub(crate) fn start_exam(controller: &Rc<Controller>) {
    let Some(task) = shown_exam_task(controller) else { return };
    update_attempt(controller, &task, &mut |attempt| {
        _ = attempt.started_ms.get_or_insert(now_ms())
    });
    crate::activity::workbench::settings::request_persistence();
    crate::app::controller::requests::focus_console(controller);
}

/// Discards the attempt and opens the same tasks again.
pub(crate) fn retake_exam(controller: &Rc<Controller>) {
    let Some(task) = shown_exam_task(controller) else { return };
    controller.dispatch(PageEvent::Open(Dialog::None));
    leave_lesson(controller);
    attempt_place(controller, &task.exam, task.seed).delete();
    open_exam(controller, task.exam.id, Some(task.seed));
}

pub(crate) fn toggle_exam_flag(controller: &Rc<Controller>) {
    let Some(task) = shown_exam_task(controller) else { return };
    update_attempt(controller, &task, &mut |attempt| {
        attempt.tasks[task.position].is_flagged ^= true
    });
}

/// Lets the cluster settle first, so that a correct solution also counts if it needs time.
pub(crate) fn switch_exam_task(controller: &Rc<Controller>, position: usize) {
    let Some(task) = shown_exam_task(controller) else { return };
    if task.position == position || position >= task.exam.tasks.len() || !begin_grading(controller)
    {
        return;
    }
    hold_lines(controller);
    let controller = Rc::clone(controller);
    spawn_local(async move {
        run_queued_input(&controller, &task).await;
        let is_shown = settle(&controller, &task, SWITCH_POLLS_MAX).await;
        update_exam(&controller, |exam| exam.is_grading = false);
        if is_shown {
            begin_lesson(&controller, TaskRef { position, ..task }.lesson_id());
        }
        release_lines(&controller, is_shown);
    });
}

/// Ends the exam, grades the tasks that were left before they had settled, and shows the result.
pub(crate) fn hand_in_exam(controller: &Rc<Controller>) {
    let Some(task) = shown_exam_task(controller).filter(|_| begin_grading(controller)) else {
        return;
    };
    let controller = Rc::clone(controller);
    let ended_ms = now_ms();
    spawn_local(async move {
        run_queued_input(&controller, &task).await;
        let was_running = attempt_place(&controller, &task.exam, task.seed).load().is_running();
        update_attempt(&controller, &task, &mut |attempt| {
            _ = attempt.ended_ms.get_or_insert(ended_ms)
        });
        let is_shown = settle_all(&controller, task.clone()).await;
        if was_running {
            let attempt = attempt_place(&controller, &task.exam, task.seed).load();
            send(&controller, DrillEvent::Missed(attempt.missed_drills(&task.exam)));
        }
        update_exam(&controller, |exam| exam.is_grading = false);
        if is_shown {
            let is_assigned = has_assigned_attempt(&controller);
            let dialog = if is_assigned { Dialog::Assignment } else { Dialog::ExamResult };
            controller.dispatch(PageEvent::Open(dialog));
        }
    });
}

/// Returns false if grading is already under way.
fn begin_grading(controller: &Rc<Controller>) -> bool {
    let was_grading = controller.state().activities.learning.exam.is_grading;
    update_exam(controller, |exam| exam.is_grading = true);
    !was_grading
}

fn update_attempt(
    controller: &Rc<Controller>,
    task: &TaskRef,
    change: &mut dyn FnMut(&mut Attempt),
) -> Rc<Attempt> {
    let (attempt, is_durable) = attempt_place(controller, &task.exam, task.seed).update(change);
    let known = controller.state().activities.learning.exam.attempt.clone();
    if let Some(known) = known.filter(|known| **known == attempt) {
        return known.0;
    }
    if !is_durable {
        warn_about_work_in_tab(controller);
    }
    let attempt = Rc::new(attempt);
    update_exam(controller, |exam| exam.attempt = Some(ByIdentity(Rc::clone(&attempt))));
    record_assigned_attempt(controller, &attempt);
    attempt
}

pub(crate) fn update_exam(controller: &Rc<Controller>, change: impl FnOnce(&mut ExamState)) {
    update_learning(controller, |learning| change(&mut learning.exam));
}

/// Whether the task owns the shown session, and no other lesson is about to replace it.
fn is_task_shown(controller: &Controller, task: &TaskRef) -> bool {
    current_activity(controller).id == task.lesson_id()
        && !controller.state().activities.learning.is_loading()
}

/// Whether the shown session's goals are being checked.
fn is_task_observed(controller: &Controller) -> bool {
    let state = controller.state();
    let observed = state.activities.learning.exam.observed;
    observed.is_some_and(|(session, _)| session == controller.connection.session_number())
        && !state.should_queue_input()
}

/// Waits until the commands that were typed during the task's set-up have been entered and recorded.
async fn run_queued_input(controller: &Rc<Controller>, task: &TaskRef) {
    let mut has_waited = false;
    // The set-up's watchdog ends the wait if it stalls.
    while is_task_shown(controller, task) && has_queued_input(controller) {
        has_waited = true;
        sleep(POLL).await;
    }
    if has_waited {
        // The conductor records inputs in order, so this answer follows them.
        let is_pending = Rc::new(Cell::new(true));
        let flag = Rc::clone(&is_pending);
        when_settled(&controller.trace_hash().promise, move |_| flag.set(false));
        while is_pending.get() {
            sleep(POLL).await;
        }
    }
}

/// Runs the task's cluster fast until it has settled. Returns false if the candidate has left it.
async fn settle(controller: &Rc<Controller>, task: &TaskRef, polls_max: usize) -> bool {
    let is_settling = || {
        let attempt = controller.state().activities.learning.exam.attempt.clone();
        let is_due = attempt.is_some_and(|it| it.task(task.id()).is_some_and(|it| it.is_settling));
        is_due
            && is_task_shown(controller, task)
            && is_task_observed(controller)
            && controller.state().session.fatal.is_none()
    };
    if is_settling() {
        send(controller, LessonEvent::FastForward(true));
        controller.act_without_echo(Action::Play);
        for _ in 0..polls_max {
            sleep(POLL).await;
            if !is_settling() {
                break;
            }
        }
        if is_task_shown(controller, task) {
            send(controller, LessonEvent::FastForward(false));
        }
    }
    is_task_shown(controller, task)
}

/// Settles each task that needs it, the shown one first. Returns false if the candidate has left.
async fn settle_all(controller: &Rc<Controller>, mut task: TaskRef) -> bool {
    loop {
        let attempt = attempt_place(controller, &task.exam, task.seed).load();
        if !attempt.tasks[task.position].is_settling {
            let Some(position) = unsettled_task(&attempt, &task.exam) else { return true };
            task.position = position;
            begin_lesson(controller, task.lesson_id());
        }
        for _ in 0..HAND_IN_POLLS_MAX {
            let is_loading = controller.state().activities.learning.is_loading();
            let has_failed = controller.state().session.fatal.is_some()
                || matches!(controller.state().activities.learning.run.phase, Phase::Failed(_));
            if !is_loading
                && (!is_task_shown(controller, &task) || is_task_observed(controller) || has_failed)
            {
                break;
            }
            sleep(POLL).await;
        }
        if !settle(controller, &task, HAND_IN_POLLS_MAX).await {
            return false;
        }
        update_attempt(controller, &task, &mut |attempt| {
            attempt.tasks[task.position].is_settling = false
        });
    }
}

pub(crate) fn handle_request(controller: &Rc<Controller>, request: ExamRequest) {
    match request {
        ExamRequest::Start => start_exam(controller),
        ExamRequest::SwitchTask(position) => switch_exam_task(controller, position),
        ExamRequest::Flag => toggle_exam_flag(controller),
        ExamRequest::UndoReset => undo_exam_reset(controller),
        ExamRequest::HandIn(unfinished) if !confirm_hand_in(controller, unfinished) => {}
        ExamRequest::HandIn(_) | ExamRequest::TimeUp => hand_in_exam(controller),
        ExamRequest::Retake => retake_exam(controller),
    }
}

/// Asks first if tasks are unfinished, or a file is open.
fn confirm_hand_in(controller: &Controller, unfinished: usize) -> bool {
    let question = fill(
        "Hand in now? This ends the exam. Tasks that are flagged or not started: {0}.",
        &[&unfinished],
    );
    let is_editing = !controller.state().terminal.open_files.is_empty();
    let warning = fill("A file is still open in an editor. Only saved text counts.", &[]);
    let question = if is_editing { format!("{warning}\n\n{question}") } else { question };
    let confirm = |window: web_sys::Window| window.confirm_with_message(&question).unwrap_or(true);
    (unfinished == 0 && !is_editing) || web_sys::window().is_none_or(confirm)
}
