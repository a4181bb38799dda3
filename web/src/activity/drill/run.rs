//! Runs drills. Each has a separate session, and its goals are checked after every command and once
//! per second of virtual time.

use super::{DrillState, Phase, Progress, Topic};
use crate::activity::event::{EVALUATION_INTERVAL_US, LessonEvent};
use crate::activity::lesson::run::update_url;
use crate::activity::sessions::Presence;
use crate::activity::switch::{
    current_activity, end_activity, presence_of, show_activity, start_activity,
};
use crate::activity::{ActivityKind, Hooks};
use crate::page::language::fill;
use crate::page::layout::Pane;
use crate::page::{keyboard, settings};
use crate::session::controller::Controller;
use crate::session::input_queue::{Input, discard_queued_input};
use crate::session::params::Params;
use crate::state::{Event, HOST};
use crate::terminal::TerminalEvent;
use crate::timeline::branches::SeekTarget;
use crate::timeline::seek::{fork, record_step_passed, seek_now};
use frame::session::{Moment, RecordedInput, SessionInput};
use frame::{
    Action, DrillOutcome, DrillPreferences, DrillQuery, DrillReply, Speed, StepEvaluation, ToLab,
};
use std::rc::Rc;

const PROGRESS_KEY: &str = "etcd-lab.drills";
/// Keeps drill seeds short enough to read aloud.
const SEED_RANGE: f64 = 1_000_000.0;

pub(crate) static HOOKS: Hooks = Hooks {
    parameters: &["drill"],
    add_to_link: |_, id, params| params.drill = Some(id.into()),
    can_suspend: |state| {
        state.seeking.is_none()
            && matches!(state.activities.drill.phase, Phase::Open | Phase::Passed)
    },
    on_transition: on_drill_transition,
    on_event: handle_drill_event,
};

fn on_drill_transition(controller: &Rc<Controller>, presence: Presence) {
    let is_shown = presence == Presence::Shown;
    update_drill(controller, |drill_state| {
        if presence == Presence::Absent {
            *drill_state = drill_state.without_drill();
        } else if !is_shown {
            // The replies go to the suspended session.
            (drill_state.request_call, drill_state.evaluation_call) = (0, 0);
        }
        (drill_state.open, drill_state.has_session) = (is_shown, is_shown);
    });
}

/// Opens the panel for a drill that is about to be requested from the shown session.
fn prepare_drill_panel(controller: &Rc<Controller>, profile: Option<String>) {
    let before = Rc::clone(&controller.state().activities.drill);
    let owner = current_activity(controller).kind;
    if before.has_session && controller.state().fatal.is_some() {
        end_activity(controller, ActivityKind::Drill, ActivityKind::Playground);
    } else if presence_of(controller, ActivityKind::Drill) == Presence::Suspended {
        end_activity(controller, ActivityKind::Drill, owner);
    }
    controller.dispatch(Event::Show(Pane::Console));
    update_drill(controller, |drill_state| {
        drill_state.returns_to_lesson =
            if before.open { before.returns_to_lesson } else { owner == ActivityKind::Lesson };
        drill_state.topic.clone_from(&before.topic);
        drill_state.profile = profile;
        (drill_state.open, drill_state.phase) = (true, Phase::Preparing);
    });
}

/// Loads the stored results and starts the drill named in the URL, if any.
pub(crate) fn start_drill_from_url(controller: &Rc<Controller>) {
    let progress = settings::read(PROGRESS_KEY).map(|text| Progress::parse(&text));
    update_drill(controller, |drill_state| drill_state.progress = progress.unwrap_or_default());
    let (id, seed) = {
        let params = Rc::clone(&controller.state().params);
        (params.drill.clone(), params.options.seed)
    };
    if id.as_deref() == Some(super::LINEARIZABILITY) {
        controller.dispatch(crate::page::PageEvent::Open(crate::page::Dialog::Linearizability));
    } else if let Some(id) = id.filter(|_| !controller.state().is_opening) {
        start_seeded_drill(controller, id, seed, None);
    }
}

/// Opens the panel. It does not toggle: only the panel's own button ends a drill.
pub(crate) fn open_drill_panel(controller: &Rc<Controller>) {
    if controller.refuse_if_attached() {
        return;
    }
    if controller.state().activities.drill.open {
        return controller.dispatch(Event::Show(Pane::Console));
    }
    let returns_to_lesson = current_activity(controller).kind == ActivityKind::Lesson;
    // Without a drill, the panel stands beside the playground.
    show_activity(controller, ActivityKind::Drill);
    controller.dispatch(Event::Show(Pane::Console));
    update_drill(controller, |drill_state| {
        (drill_state.open, drill_state.returns_to_lesson) = (true, returns_to_lesson);
    });
    send_drill_request(controller, |criteria| DrillQuery::Repeat { wish: criteria });
}

/// Starts a series of drills on one topic, or on all topics.
pub(crate) fn start_drill_series(controller: &Rc<Controller>, topic: Option<Topic>) {
    update_drill(controller, |drill_state| drill_state.topic = topic);
    start_next_drill(controller);
}

/// Starts the next drill, chosen from the learner's lessons and results.
pub(crate) fn start_next_drill(controller: &Rc<Controller>) {
    let seed = random_seed();
    let topic = controller.state().activities.drill.topic.clone();
    let profile = topic.as_ref().and_then(|topic| topic.profile.clone());
    prepare_drill_panel(controller, profile.clone());
    send_drill_request(controller, |mut criteria| match topic {
        Some(topic) => {
            criteria.profile = profile.unwrap_or(criteria.profile);
            DrillQuery::NextOfTopic { wish: criteria, seed, topic: topic.name }
        }
        None => {
            let lessons = controller.state().activities.learning.progress.started_lessons();
            DrillQuery::NextAfterLessons { wish: criteria, seed, lessons }
        }
    });
}

/// Starts a drill with new values, on the given release or else the session's.
pub(crate) fn start_drill(controller: &Rc<Controller>, id: String, profile: Option<String>) {
    update_drill(controller, |drill_state| drill_state.topic = None);
    start_seeded_drill(controller, id, random_seed(), profile);
}

fn start_seeded_drill(controller: &Rc<Controller>, id: String, seed: u64, profile: Option<String>) {
    prepare_drill_panel(controller, profile.clone());
    send_drill_request(controller, |criteria| DrillQuery::Named {
        id,
        seed,
        profile: profile.unwrap_or(criteria.profile),
    });
}

pub(crate) fn show_drill_hint(controller: &Rc<Controller>) {
    update_drill(controller, |drill_state| drill_state.shows_hint = true);
}

/// Shows the solution; the drill counts as failed and can still be done.
pub(crate) fn show_drill_solution(controller: &Rc<Controller>) {
    update_drill(controller, |drill_state| drill_state.shows_solution = true);
    record_drill_outcome(controller, DrillOutcome::Failed);
}

pub(crate) fn skip_drill(controller: &Rc<Controller>) {
    record_drill_outcome(controller, DrillOutcome::Failed);
    start_next_drill(controller);
}

/// Restarts the drill with the same values.
pub(crate) fn reset_drill(controller: &Rc<Controller>) {
    let drill = controller.state().activities.drill.drill.clone();
    if let Some(drill) = drill {
        let recorded = controller.state().activities.drill.recorded;
        let start = {
            let state = controller.state();
            let log = state.branches.log();
            let begins =
                |input: &RecordedInput| matches!(input.what, SessionInput::StepBegins { .. });
            let count = log.inputs.iter().position(begins).filter(|_| state.fatal.is_none());
            let moment = count.and_then(|index| log.moment_before(index as u32));
            moment.map(|it| (state.branches.current, Moment { inputs: it.inputs + 1, ..it }))
        };
        match start {
            Some((branch, moment)) => {
                update_drill(controller, |drill_state| {
                    *drill_state = drill_state.with_new_drill((*drill).clone())
                });
                fork(controller, branch, moment);
                keyboard::focus_console(controller);
            }
            None => start_drill_session(controller, (*drill).clone()),
        }
        // A retry does not replace the outcome of the first attempt.
        update_drill(controller, |drill_state| drill_state.recorded = recorded);
    }
}

/// Opens a drill on the active session, which is about to be replayed from a recording.
pub(crate) fn adopt_drill_session(controller: &Rc<Controller>, id: String, target: SeekTarget) {
    controller.dispatch(Event::Show(Pane::Console));
    update_drill(controller, |drill_state| {
        *drill_state = drill_state.with_new_drill(frame::Drill { id, ..Default::default() });
        drill_state.resume_target = Some(target);
    });
}

/// Checks the goals at the moment that a seek has reached.
fn sync_drill_after_seek(controller: &Rc<Controller>) {
    if controller.state().activities.drill.drill.is_none() {
        return;
    }
    let Some(is_passed) =
        controller.state().branches.current_step().map(|(_, is_passed)| is_passed)
    else {
        // A recording that ends during the set-up starts again.
        if controller.state().activities.drill.phase == Phase::Preparing {
            reset_drill(controller);
        }
        return;
    };
    update_drill(controller, |drill_state| {
        drill_state.phase = if is_passed { Phase::Passed } else { Phase::Open };
        drill_state.recorded |= is_passed;
    });
    request_drill_evaluation(controller);
}

/// Ends the drill, and returns to the activity from which its panel was opened.
pub(crate) fn leave_drill(controller: &Rc<Controller>) {
    let returns_to_lesson = controller.state().activities.drill.returns_to_lesson;
    let next = if returns_to_lesson { ActivityKind::Lesson } else { ActivityKind::Playground };
    discard_queued_input(controller);
    end_activity(controller, ActivityKind::Drill, next);
}

/// Stops the drill's set-up with an error.
pub(crate) fn fail_drill(controller: &Rc<Controller>, text: String) {
    if controller.state().activities.drill.setup_call != 0 {
        controller.perform_input(Input::Interrupt { host: HOST.into() });
        controller.act_without_echo(Action::Speed { value: Speed::default() });
    }
    update_drill(controller, |drill_state| {
        (drill_state.request_call, drill_state.setup_call, drill_state.evaluation_call) = (0, 0, 0);
        drill_state.phase = Phase::Failed(text);
    });
}

pub(crate) fn set_drill_api(controller: &Rc<Controller>, api: u8) {
    update_drill(controller, |drill_state| drill_state.api = api);
    send_drill_request(controller, |criteria| DrillQuery::Repeat { wish: criteria });
}

/// Sends a drill request to the active session's console.
fn send_drill_request(
    controller: &Rc<Controller>,
    build_request: impl FnOnce(DrillPreferences) -> DrillQuery,
) {
    let call = controller.next_call_id();
    let criteria = {
        let state = controller.state();
        let profile = state.params.options.profile.clone();
        DrillPreferences {
            api: state.activities.drill.api,
            profile,
            results: state.activities.drill.progress.results(),
        }
    };
    update_drill(controller, |drill_state| drill_state.request_call = call);
    controller.send(&ToLab::Drill { call, query: build_request(criteria) });
}

fn start_drill_session(controller: &Rc<Controller>, drill: frame::Drill) {
    let profile = controller.state().activities.drill.profile.clone();
    let profile = profile.unwrap_or_else(|| controller.state().params.options.profile.clone());
    let options = drill.session_options(&profile);
    // The learner's next step is to type a command.
    keyboard::focus_console(controller);
    let params = Params { options, scene: None, ..(*controller.state().params).clone() };
    let owner = ActivityKind::Drill.with_id(&drill.id);
    let had_session = controller.state().activities.drill.has_session;
    update_drill(controller, |drill_state| *drill_state = drill_state.with_new_drill(drill));
    if let Err(text) = start_activity(controller, owner, params) {
        update_drill(controller, |drill_state| {
            (drill_state.phase, drill_state.has_session) = (Phase::Failed(text), had_session);
        });
    }
    update_url(controller);
}

/// Advances the drill in response to a message from the lab.
pub(crate) fn handle_drill_event(controller: &Rc<Controller>, event: &LessonEvent) {
    let drill_state = Rc::clone(&controller.state().activities.drill);
    let is_seeking = controller.state().seeking.is_some();
    match event {
        LessonEvent::DrillReply(call, reply) if *call == drill_state.request_call => {
            handle_drill_reply(controller, reply.clone())
        }
        LessonEvent::Ready if drill_state.resume_target.is_some() => {
            let id = drill_state.drill.as_ref().map(|drill| drill.id.clone()).unwrap_or_default();
            let seed = controller.state().params.options.seed;
            send_drill_request(controller, |criteria| DrillQuery::Named {
                id,
                seed,
                profile: criteria.profile,
            });
        }
        _ if is_seeking || drill_state.resume_target.is_some() || !drill_state.has_session => {}
        LessonEvent::SeekFinished if drill_state.has_session => sync_drill_after_seek(controller),
        LessonEvent::Ready if drill_state.phase == Phase::Preparing && drill_state.has_session => {
            run_drill_setup(controller, &drill_state);
        }
        LessonEvent::CommandFinished(call) if *call == drill_state.setup_call && *call != 0 => {
            controller.act_without_echo(Action::Speed { value: Speed::default() });
            let frame::Drill { id, step, .. } =
                drill_state.drill.as_deref().cloned().unwrap_or_default();
            let call = controller.next_call_id();
            update_drill(controller, |drill_state| {
                (drill_state.setup_call, drill_state.evaluation_call) = (0, call)
            });
            controller.send(&ToLab::NamedStep { call, id, step: Box::new(step) });
        }
        LessonEvent::CommandFinished(_) | LessonEvent::ActionFinished
            if drill_state.phase == Phase::Open =>
        {
            update_drill(controller, |drill_state| drill_state.tries += 1);
            request_drill_evaluation(controller);
        }
        LessonEvent::Frame(now_us)
            if drill_state.phase == Phase::Open
                && drill_state.evaluation_call == 0
                && *now_us >= drill_state.evaluated_us + EVALUATION_INTERVAL_US =>
        {
            request_drill_evaluation(controller);
        }
        LessonEvent::Evaluation(call, evaluation) if *call == drill_state.evaluation_call => {
            handle_drill_evaluation(controller, evaluation.clone());
        }
        _ => {}
    }
}

fn handle_drill_reply(controller: &Rc<Controller>, reply: Result<Box<DrillReply>, String>) {
    update_drill(controller, |drill_state| drill_state.request_call = 0);
    let resumes = controller.state().activities.drill.resume_target;
    if let Some(target) = resumes {
        // The cluster still opens if this build no longer has the drill.
        let drill = reply.ok().and_then(|reply| reply.drill);
        update_drill(controller, |drill_state| match drill {
            Some(drill) => *drill_state = drill_state.with_new_drill(drill),
            None => {
                drill_state.resume_target = None;
                drill_state.drill = None;
                drill_state.phase = Phase::Failed(fill("This drill no longer exists.", &[]));
            }
        });
        return drop(seek_now(controller, target));
    }
    match reply {
        Ok(reply) => {
            let DrillReply { drill, repeat, total } = *reply;
            // The reply for a named drill has no list of drills to repeat.
            if total > 0 {
                update_drill(controller, |drill_state| drill_state.to_repeat = repeat);
            }
            match drill {
                Some(drill) => start_drill_session(controller, drill),
                None if controller.state().activities.drill.phase == Phase::Preparing => {
                    let text = fill("This etcd release has no drills for that API.", &[]);
                    update_drill(controller, |drill_state| drill_state.phase = Phase::Failed(text));
                }
                None => {}
            }
        }
        Err(text) => {
            update_drill(controller, |drill_state| drill_state.phase = Phase::Failed(text))
        }
    }
}

/// Runs the drill's setup at full speed, without showing it.
fn run_drill_setup(controller: &Rc<Controller>, drill_state: &DrillState) {
    let Some(drill) = &drill_state.drill else { return };
    controller.act_without_echo(Action::Speed { value: Speed::Max });
    let call = controller.next_call_id();
    update_drill(controller, |drill_state| drill_state.setup_call = call);
    let input = SessionInput::HiddenExec { host: HOST.into(), line: drill.setup.clone() };
    controller.send(&ToLab::Input { call, input });
}

fn request_drill_evaluation(controller: &Rc<Controller>) {
    // The user may have rewound into the set-up.
    if controller.state().branches.current_step().is_none() {
        return;
    }
    let call = controller.next_call_id();
    update_drill(controller, |drill_state| drill_state.evaluation_call = call);
    controller.send(&ToLab::EvaluateStep { call });
}

fn handle_drill_evaluation(
    controller: &Rc<Controller>,
    evaluation: Result<StepEvaluation, String>,
) {
    let now_us = controller.state().frame.time_us;
    let evaluation = match evaluation {
        Ok(evaluation) => evaluation,
        Err(text) => {
            return update_drill(controller, |drill_state| drill_state.phase = Phase::Failed(text));
        }
    };
    let mut passed = false;
    update_drill(controller, |drill_state| {
        (drill_state.evaluation_call, drill_state.evaluated_us) = (0, now_us);
        if drill_state.phase == Phase::Preparing {
            drill_state.phase = Phase::Open;
        }
        passed = drill_state.apply_evaluation(evaluation.goals);
    });
    if passed {
        record_step_passed(controller);
        let hinted = controller.state().activities.drill.shows_hint;
        record_drill_outcome(
            controller,
            if hinted { DrillOutcome::Hinted } else { DrillOutcome::Clean },
        );
        controller.dispatch(TerminalEvent::Announce(fill("Drill passed.", &[])));
    }
}

fn record_drill_outcome(controller: &Rc<Controller>, outcome: DrillOutcome) {
    let mut is_new = false;
    update_drill(controller, |drill_state| {
        // Another tab may have stored results meanwhile.
        let stored = settings::read(PROGRESS_KEY).map(|text| Progress::parse(&text));
        let is_newer = |it: &Progress| it.results.len() >= drill_state.progress.results.len();
        if let Some(stored) = stored.filter(is_newer) {
            drill_state.progress = stored;
        }
        is_new = drill_state.record_outcome(outcome, today());
    });
    if is_new {
        settings::write(PROGRESS_KEY, &controller.state().activities.drill.progress.to_text());
        send_drill_request(controller, |criteria| DrillQuery::Repeat { wish: criteria });
    }
}

fn update_drill(controller: &Rc<Controller>, change: impl FnOnce(&mut DrillState)) {
    let mut drill_state = (*controller.state().activities.drill).clone();
    change(&mut drill_state);
    controller.dispatch(Event::Drill(drill_state));
}

/// Days since 1970 in the local time zone.
pub(crate) fn today() -> u32 {
    let now = js_sys::Date::new_0();
    let local_ms = now.get_time() - now.get_timezone_offset() * 60_000.0;
    (local_ms / 86_400_000.0) as u32
}

pub(crate) fn random_seed() -> u64 {
    (js_sys::Math::random() * SEED_RANGE) as u64 + 1
}
