//! Moves the session to another moment or branch, and opens a recorded session.

use super::Controller;
use super::effects::notify;
use super::idle::record_activity;
use super::new_cluster::with_named_scene;
use super::switch::{attach_conductor, begin, next_state};
use super::timeline::refresh_overview;
use crate::activity::event::Signal;
use crate::activity::link::Link;
use crate::activity::state::State;
use crate::activity::workbench::Event;
use crate::app::share::save::PendingRestore;
use crate::browser::language::fill;
use crate::browser::promise::Deferred;
use crate::session::branches::{BranchEvent, PendingSeek, Recording, SeekTarget};
use crate::session::conductor::NO_DOWNLOAD;
use crate::session::params::Params;
use crate::session::stored::Claim;
use frame::session::Seek;
use frame::{FromLab, ToLab, session};
use primitives::Micros;
use session_input::{Action, Moment, RecordedInput, SessionInput};
use std::cell::RefCell;
use std::rc::Rc;

/// A recording whose activity is still loading.
pub(crate) struct Opening {
    pub(crate) recording: Recording,
    pub(crate) restore: PendingRestore,
    /// It resolves when the replay has arrived.
    pub(crate) arrival: Deferred,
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
    let is_refused = state.is_scripted() || state.is_showing_solution();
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

/// Replaces the page's session with a recorded one. `params` name its activity or its scene.
pub(crate) fn open_recording(controller: &Rc<Controller>, params: Params, opening: Opening) {
    let link = Link::from_params(&params);
    let mut waiting = State::waiting(link.clone(), &params);
    waiting.session.is_opening = true;
    waiting.session.claim = Rc::new(Claim::new(opening.restore.claim.owner.clone(), None));
    controller.switcher.has_shown_playground.update(|it| it || link == Link::Playground);
    begin(controller, waiting, Some(opening));

    // The cluster still opens if its scene is gone or cannot be loaded.
    if link == Link::Playground {
        with_named_scene(controller, params, |controller, params, _| {
            controller.change_state(|it| Rc::make_mut(&mut it.session.params).scene = params.scene);
            replay_opening(controller);
        });
    }
}

/// Gives the shown activity, which has loaded, a recording.
pub(crate) fn continue_recording(controller: &Rc<Controller>, opening: Opening) {
    controller.switcher.opening.replace(Some(opening));
    replay_opening(controller);
}

pub(super) fn replay_as_playground(controller: &Rc<Controller>) {
    controller.change_state(|state| {
        let claim = Rc::clone(&state.session.claim);
        *state = State::waiting(Link::Playground, &state.session.params).with_page_state(state);
        state.session.claim = claim;
        state.session.is_opening = true;
    });
    replay_opening(controller);
}

pub(super) fn replay_opening(controller: &Rc<Controller>) {
    let Some(Opening { recording, restore, arrival }) = controller.switcher.opening.take() else {
        return;
    };
    arrival.resolve(&replay(controller, recording).promise);
    controller.change_state(|it| {
        Rc::make_mut(&mut it.session.claim).stored.clone_from(&restore.claim.stored)
    });
    controller
        .sharing
        .saver
        .restoring
        .replace(Some((controller.connection.session_number(), restore)));
}

/// Gives the shown activity a recorded session. The promise resolves when the replay has arrived.
pub(super) fn replay(
    controller: &Rc<Controller>,
    Recording { branches, target }: Recording,
) -> Deferred {
    let mut state = next_state(controller, branches.log().options.clone());
    state.session.branches = Rc::new(branches);
    let Params { options, workers, .. } = (*state.session.params).clone();
    let is_attached = attach_conductor(controller, state);

    let (call, deferred) = controller.register_call();
    if is_attached {
        let seek = begin_seek(controller, call, target);
        controller.connection.send(&ToLab::Resume { options, workers, seek });
        notify(controller, Signal::Started { setup_call: None });
    }
    deferred
}

/// Continues after the reducer has handled an arrival.
pub(crate) fn on_seek_finished(controller: &Rc<Controller>, seeking: &PendingSeek) {
    controller.reject_calls_before(seeking.call, "the session was rewound");
    if super::input_queue::has_queued_input(controller) {
        controller.sharing.saver.keep_shown_terminal();
    }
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
    controller.show_notice(notice);
    fork(controller, branch, Moment { time_us: input.time_us, inputs: *index });
}
