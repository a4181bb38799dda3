//! Moves the session to another moment or branch, and opens a recorded session.

use super::Controller;
use super::drill::adopt_drill_session;
use super::idle::record_activity;
use super::lesson::{adopt_lesson_session, fetch_lesson, with_lesson_index};
use super::switch::{notify_activities, replace_session};
use super::timeline::refresh_overview;
use crate::activity::workbench::Event;
use crate::activity::workbench::library::Library;
use crate::activity::workbench::page::PageEvent;
use crate::activity::{Activity, ActivityKind};
use crate::app::state::State;
use crate::browser::language::fill;
use crate::browser::promise::Deferred;
use crate::session::branches::{BranchEvent, Branches, PendingSeek, SeekTarget};
use crate::session::conductor::NO_DOWNLOAD;
use crate::session::params::Params;
use frame::session::{Moment, RecordedInput, Seek, SessionInput};
use frame::{Action, FromLab, Micros, ToLab, session};
use std::cell::RefCell;
use std::rc::Rc;

/// A recorded session and the moment at which to open it.
#[derive(Clone)]
pub(crate) struct Recording {
    /// Names its scene, lesson or drill. The session's options come from the log.
    pub(crate) params: Params,
    pub(crate) branches: Branches,
    pub(crate) target: SeekTarget,
    /// The story or a puzzle, which `params` do not name.
    pub(crate) owner: Option<Activity>,
}

impl State {
    /// The goals of the session's drill or of its lesson's steps, by id.
    pub(crate) fn step_goals(&self) -> Vec<(String, frame::Step)> {
        if let Some(drill) =
            self.activities.drill.drill.as_ref().filter(|_| self.activities.drill.has_session)
        {
            return vec![(drill.id.clone(), drill.step.clone())];
        }
        let steps =
            self.activities.learning.shown_lesson().into_iter().flat_map(|lesson| &lesson.steps);
        steps.map(|step| (step.id.clone(), step.step.clone())).collect()
    }
}

#[derive(Default)]
pub(crate) struct Seeker {
    /// The seek that waits for the running one.
    next: RefCell<Option<(SeekTarget, Deferred)>>,
}

impl Seeker {
    pub(crate) fn next_target(&self) -> Option<SeekTarget> {
        self.next.borrow().as_ref().map(|(target, _)| *target)
    }

    pub(crate) fn cancel_next(&self, reason: &str) {
        self.next.take().iter().for_each(|(_, deferred)| deferred.reject(reason));
    }
}

/// Goes to a time of a branch, by default the current one, and pauses. A time after the branch's end
/// extends it.
pub(crate) fn seek_time(
    controller: &Rc<Controller>,
    branch: Option<usize>,
    time_us: Micros,
) -> Deferred {
    let branch = branch.unwrap_or(controller.state().session.branches.current);
    let log = controller.state().session.branch_log(branch);
    let moment = log.moment_at(time_us);
    seek(controller, SeekTarget { branch, moment, plays: false })
}

/// Goes to a moment. While another seek is running, only the newest request is kept, so a drag
/// can call this for every movement. The promise resolves when the page has stopped seeking.
pub(crate) fn seek(controller: &Rc<Controller>, target: SeekTarget) -> Deferred {
    if !can_seek(controller) {
        let text = "the timeline is locked while a set-up or a solution is running";
        return Deferred::rejected(text);
    }
    seek_now(controller, target)
}

pub(crate) fn can_seek(controller: &Controller) -> bool {
    let state = controller.state();
    let is_refused = state.is_scripted() || state.activities.learning.is_showing_solution();
    !is_refused && (state.session.ready || state.session.seek_count > 0)
}

/// Asks a question at earlier times, and returns to the present. The page shows none of those moments,
/// and takes all of it for one seek.
pub(crate) fn visit(controller: &Rc<Controller>, times_us: &[Micros], ask: &dyn Fn()) {
    let branch = controller.state().session.branches.current;
    let log = controller.state().session.branch_log(branch);
    let moments = Vec::from_iter(times_us.iter().map(|time_us| (branch, log.moment_at(*time_us))));
    visit_moments(controller, &moments, ask);
}

/// Like [`visit`], for moments of any branch.
pub(super) fn visit_moments(
    controller: &Rc<Controller>,
    moments: &[(usize, Moment)],
    ask: &dyn Fn(),
) {
    let state = controller.state();
    let present = state.session.present();
    let branches = Rc::clone(&state.session.branches);
    let steps = state.step_goals();
    drop(state);
    refresh_overview(controller);
    controller.change_state(|state| state.session.visits_left = moments.len());
    for &(branch, to) in moments {
        controller.connection.send(&ToLab::Seek(Box::new(Seek {
            call: controller.connection.next_call_id(),
            inputs: branches.all[branch].log.inputs.clone(),
            to,
            steps: steps.clone(),
        })));
        ask();
    }
    seek_now(controller, present);
}

impl State {
    /// Whether a message is about a moment of a [`visit`], and therefore not for the page.
    pub(crate) fn skips_visit(&mut self, message: &FromLab) -> bool {
        let has_arrived = matches!(message, FromLab::Session(session::Event::Arrived(_)));
        let is_skipped =
            self.session.visits_left > 0 && (has_arrived || matches!(message, FromLab::Frame(_)));
        self.session.visits_left -= usize::from(is_skipped && has_arrived);
        is_skipped
    }
}

/// Like `seek`, but also while a lesson is in control of the session.
pub(crate) fn seek_now(controller: &Rc<Controller>, target: SeekTarget) -> Deferred {
    if controller.state().session.params.is_attached {
        return Deferred::rejected(crate::session::conductor::NOT_WHEN_ATTACHED);
    }
    let Some(seeking) = controller.state().session.seeking.clone() else {
        refresh_overview(controller);
        let (call, deferred) = controller.register_call();
        controller.connection.send(&ToLab::Seek(begin_seek(controller, call, target)));
        return deferred;
    };
    if seeking.progress.is_some() {
        cancel_seek(controller);
    }
    let mut next = controller.seeker.next.borrow_mut();
    let deferred = next.take().map_or_else(Deferred::new, |(_, deferred)| deferred);
    *next = Some((target, deferred.clone()));
    deferred
}

/// Starts a branch at this moment, and plays on from there.
pub(crate) fn fork(controller: &Rc<Controller>, branch: usize, moment: Moment) -> Deferred {
    let fork = controller.state().session.branches.fork(branch, moment);
    controller.dispatch(Event::Branches(BranchEvent::Add(fork)));
    let branch = controller.state().session.branches.all.len() - 1;
    seek_now(controller, SeekTarget { branch, moment, plays: true })
}

/// Ends a long seek at the moment that it has reached.
pub(crate) fn cancel_seek(controller: &Controller) {
    controller.connection.send(&ToLab::CancelSeek);
}

fn begin_seek(controller: &Rc<Controller>, call: u64, target: SeekTarget) -> Box<Seek> {
    record_activity(controller);
    let inputs = controller.state().session.branches.all[target.branch].log.inputs.clone();
    let seeking = PendingSeek { call, target, inputs_sent: inputs.len(), progress: None };
    controller.dispatch(Event::Branches(BranchEvent::SeekStarted(seeking)));
    Box::new(Seek { call, inputs, to: target.moment, steps: controller.state().step_goals() })
}

/// Replaces the page's session with a recorded one. `worker` is the unused conductor at start-up.
/// The promise resolves when the replay has arrived.
pub(crate) fn open_recording(
    controller: &Rc<Controller>,
    recording: Recording,
    worker: Option<web_sys::Worker>,
) -> Deferred {
    let handle = Rc::clone(controller);
    let deferred = Deferred::new();
    let scene = recording.params.scene.clone();
    let lesson = recording.params.lesson.clone();
    let result = deferred.clone();
    // The cluster still opens if its scene or lesson is gone or cannot be loaded.
    let open = move |scene: Option<Rc<frame::Scene>>, lesson: Option<frame::Lesson>| {
        let mut recording = recording.clone();
        recording.params.scene = scene;
        result.resolve(&replay_recording(&handle, recording, lesson, worker.clone()).promise);
    };
    match (lesson, scene) {
        (Some(link), _) => fetch_lesson(controller, link.lesson, move |it| open(None, it.ok())),
        (None, Some(scene)) => with_lesson_index(controller, move |index| {
            let mut scenes = index.iter().flat_map(|index| &index.scenes);
            open(scenes.find(|it| it.name == scene.name).cloned().map(Rc::new), None);
        }),
        (None, None) => open(None, None),
    }
    deferred
}

fn replay_recording(
    controller: &Rc<Controller>,
    recording: Recording,
    lesson: Option<frame::Lesson>,
    worker: Option<web_sys::Worker>,
) -> Deferred {
    let Recording { params, branches, mut target, owner } = recording;
    let step = params.lesson.clone().and_then(|it| it.step);
    let drill = params.drill.clone();
    let options = branches.log().options.clone();
    let params = Params { options, is_front_page: false, ..params };
    let mut state = State::new(params);
    state.session.branches = Rc::new(branches);
    let owner = match (&lesson, &drill) {
        (Some(lesson), _) => ActivityKind::Lesson.with_id(&lesson.id),
        (None, Some(id)) => ActivityKind::Drill.with_id(id),
        (None, None) => owner.unwrap_or_default(),
    };
    // A section outlasts the session that a reload restores behind it.
    let library = worker.is_some().then(|| Library::clone(&controller.state().page.library));
    let started = replace_session(controller, owner, state, worker);
    let (call, deferred) = controller.register_call();
    match started {
        Ok(_) => {
            if let Some(lesson) = lesson {
                adopt_lesson_session(controller, lesson, step.as_deref());
            } else if let Some(id) = drill {
                // The replay needs the drill's goals, and so waits for the patterns.
                adopt_drill_session(controller, id, target);
                target = SeekTarget { moment: Moment::default(), plays: false, ..target };
            }
            notify_activities(controller);
            library.into_iter().for_each(|it| controller.dispatch(PageEvent::Library(it)));
            let seek = begin_seek(controller, call, target);
            let Params { options, workers, .. } = (*controller.state().session.params).clone();
            controller.connection.send(&ToLab::Resume { options, workers, seek });
        }
        Err(text) => deferred.reject(&text),
    }
    deferred
}

/// Continues after the reducer has handled an arrival.
pub(crate) fn on_seek_finished(controller: &Rc<Controller>, seeking: &PendingSeek) {
    controller.reject_calls_before(seeking.call, "the session was rewound");
    // An input may have been on its way when the seek was sent.
    let branches = Rc::clone(&controller.state().session.branches);
    let is_stale = branches.log().inputs.len() != seeking.inputs_sent || branches.is_rewritten;
    let next = controller.seeker.next.take();
    if let Some((target, deferred)) = next {
        return deferred.resolve(&seek_now(controller, target).promise);
    }
    if is_stale {
        return drop(seek_now(controller, seeking.target));
    }
    if seeking.target.plays {
        controller.act_without_echo(Action::Play);
    }
    if controller.state().session.ready {
        controller.ready.resolve(&wasm_bindgen::JsValue::UNDEFINED);
    }
}

/// After a trap on a machine, goes back to just before the command that was running.
pub(crate) fn recover_from_trap(controller: &Rc<Controller>, text: Option<&str>) {
    let (branch, log) = {
        let state = controller.state();
        (state.session.branches.current, state.session.branch_log(state.session.branches.current))
    };
    let applied = (0..controller.state().session.branches.applied).zip(&log.inputs);
    let commands: Vec<_> = applied.filter(|(_, input)| input.what.command().is_some()).collect();
    let is_running = |(index, input): &&(u32, &RecordedInput)| {
        !matches!(input.what, SessionInput::Act(_)) && !log.results.contains_key(index)
    };
    let Some((index, input)) = commands.iter().rfind(is_running).or(commands.last()) else {
        return controller.dispatch(Event::Fatal(fill(
            "The simulation crashed: {0}",
            &[&text.unwrap_or(NO_DOWNLOAD)],
        )));
    };
    let command = draw::wording::ellipsise(&input.what.command().unwrap_or_default(), 60);
    let notice = match text {
        None => fill(
            "The command \u{2018}{0}\u{2019} needs programs that could not be downloaded. The \
             session is back at the moment before it.",
            &[&command],
        ),
        Some(text) => fill(
            "A bug in the lab crashed the command \u{2018}{0}\u{2019} ({1}). The session is back \
             at the moment before it.",
            &[&command, &text],
        ),
    };
    controller.dispatch(PageEvent::Notice(notice));
    fork(controller, branch, Moment { time_us: input.time_us, inputs: *index });
}
