//! Opens activities, and starts, suspends, resumes and ends their sessions.
//!
//! An activity that is opened owns a session at once, which waits without a cluster until the activity
//! has loaded what it needs. A suspended session is paused but keeps its worker and state. Its messages
//! still update that state, and its promises still settle.

use super::Controller;
use super::address::{follow_section, update_url};
use super::effects::notify;
use super::input_queue::{discard_queued_input, poll_setup, start_setup_watchdog};
use super::new_cluster::start_playground;
use super::seek::Opening;
use crate::activity::Activity;
use crate::activity::event::Signal;
use crate::activity::link::Link;
use crate::activity::state::State;
use crate::activity::workbench::Event;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::app::share::save::{offer_last_playground, save_session};
use crate::browser::storage::Stores;
use crate::session::conductor::{self, Conductor};
use crate::session::connection::Session;
use crate::session::params::Params;
use crate::session::stored::{self, Claim, Summary};
use crate::terminal::line_editor::History;
use frame::{FromLab, OpeningScript, ToLab};
use gloo::timers::callback::Timeout;
use lesson_data::Scene;
use session_input::{Action, SessionOptions};
use std::cell::{Cell, RefCell};
use std::rc::Rc;

#[derive(Default)]
pub(crate) struct Switcher {
    /// Oldest first, and at most one of each kind.
    suspended: RefCell<Vec<SuspendedSession>>,
    /// The cluster of the last playground, for the next one.
    pub(super) playground: RefCell<(SessionOptions, Option<Rc<Scene>>)>,
    /// Until the user has seen one, the playground behind a section only stands in.
    pub(super) has_shown_playground: Cell<bool>,
    /// The conductor that `boot.js` has started, until a session takes it.
    pub(super) boot_worker: RefCell<Option<web_sys::Worker>>,
    /// The recording for which the shown activity is loading.
    pub(super) opening: RefCell<Option<Opening>>,
}

struct SuspendedSession {
    session: Session,
    state: State,
    /// It was running, so it is unpaused when restored.
    was_running: bool,
}

pub(super) fn running_activities(controller: &Controller) -> Vec<Activity> {
    let suspended = controller.switcher.suspended.borrow();
    let activities = suspended.iter().map(|it| it.state.activity.clone());
    activities.chain([controller.state().activity.clone()]).collect()
}

pub(super) fn is_shown(controller: &Controller, link: &Link) -> bool {
    let state = controller.state();
    state.activity.continues(link, &state.page.learner)
}

/// Shows the activity that a link names. It continues if it is running.
pub(crate) fn open(controller: &Rc<Controller>, link: Link) {
    if matches!(
        controller.state().page.dialog,
        Dialog::ExamResult | Dialog::PastResult | Dialog::Work
    ) {
        controller.dispatch(PageEvent::Open(Dialog::None));
    }
    if is_shown(controller, &link) {
        controller.change_state(State::show_activity);
        notify(controller, Signal::Revisited(link));
        return follow_section(controller);
    }
    if controller.refuse_if_attached() {
        return;
    }
    discard_queued_input(controller);

    let learner = Rc::clone(&controller.state().page.learner);

    let has_resumed = resume(controller, |it| it.activity.continues(&link, &learner));
    if has_resumed {
        mark_as_last(controller);
    }
    let params = Params { is_front_page: false, ..(*controller.state().session.params).clone() };
    match link {
        link if has_resumed => notify(controller, Signal::Revisited(link)),
        Link::Playground => show_playground(controller),
        link => return begin(controller, State::waiting(link, &params), None),
    }
    controller.change_state(State::show_activity);
    update_url(controller);
}

/// Shows an activity that waits for its cluster, and tells it to load.
pub(super) fn begin(controller: &Rc<Controller>, waiting: State, opening: Option<Opening>) {
    let number = controller.next_session_number();
    exchange(controller, waiting, Session::new(number, None));
    controller.change_state(State::show_activity);
    controller.switcher.opening.replace(opening);
    notify(controller, Signal::Start);
}

/// Shows the newest suspended session of an activity that `is_wanted` accepts, if there is one.
fn resume(controller: &Rc<Controller>, is_wanted: impl Fn(&State) -> bool) -> bool {
    let mut suspended = controller.switcher.suspended.borrow_mut();
    let Some(at) = suspended.iter().rposition(|it| is_wanted(&it.state)) else {
        return false;
    };
    let SuspendedSession { session, state, was_running } = suspended.remove(at);

    drop(suspended);

    exchange(controller, state, session);
    if was_running {
        controller.act_without_echo(Action::Play);
    }
    notify(controller, Signal::Resumed);
    poll_setup(controller);
    controller.request_frame();
    save_session(controller);
    true
}

/// Shows the session that is stored under this key, if it is running in this page.
pub(crate) fn show_running(controller: &Rc<Controller>, key: &str) -> bool {
    let is_its = |state: &State| state.session.claim.key() == Some(key);
    let is_shown = is_its(&controller.state());
    let is_running = is_shown || resume(controller, is_its);
    if is_running {
        mark_as_last(controller);
        controller.change_state(State::show_activity);
        update_url(controller);
    }
    is_running
}

/// The user has chosen the shown session, so the front page is to continue it.
fn mark_as_last(controller: &Rc<Controller>) {
    controller.change_state(|it| Rc::make_mut(&mut it.session.claim).is_marked = false);
    save_session(controller);
}

/// Shows the playground of this page, or else the one that was stored last.
pub(crate) fn open_playground(controller: &Rc<Controller>) {
    let is_first = !controller.switcher.has_shown_playground.replace(true);
    let stored = is_first.then(|| {
        stored::summaries(&Stores::of_browser(), "").into_iter().find(Summary::is_playground)
    });
    super::address::open_link(controller, Link::Playground);
    if let Some(summary) =
        stored.flatten().filter(|_| controller.state().session.claim.key().is_none())
    {
        crate::app::share::save::resume_stored_session(controller, &summary.key);
    }
}

fn show_playground(controller: &Rc<Controller>) {
    if !resume(controller, |it| it.activity.is_playground()) {
        let (options, scene) = controller.switcher.playground.borrow().clone();
        let params = (*controller.state().session.params).clone();
        start_playground(controller, Params { options, scene, is_front_page: false, ..params });
        offer_last_playground(controller);
    }
}

/// Ends the shown session. The one before it follows if `goes_back`, and otherwise the playground.
pub(super) fn leave(controller: &Rc<Controller>, goes_back: bool) {
    let number = controller.connection.session_number();
    discard_queued_input(controller);
    if !(goes_back && resume(controller, |_| true)) {
        show_playground(controller);
    }
    end_suspended(controller, |it| it.session.number == number);
    controller.prepared.take();
}

/// Ends the sessions of the activities that these links name.
pub(super) fn end_activities(controller: &Rc<Controller>, links: &[Link]) {
    let is_named = |activity: &Activity| links.iter().any(|link| activity.is_named_by(link));
    if is_named(&controller.state().activity) {
        leave(controller, false);
        update_url(controller);
    }
    end_suspended(controller, |it| is_named(&it.state.activity));
}

/// Ends the sessions that were stored under these keys.
pub(super) fn end_stored(controller: &Rc<Controller>, keys: &[String]) {
    let is_named = |state: &State| keys.iter().any(|key| state.session.claim.key() == Some(key));
    end_suspended(controller, |it| is_named(&it.state));
    if is_named(&controller.state()) {
        let section = controller.state().page.library.section;
        leave(controller, false);
        controller.change_state(|it| Rc::make_mut(&mut it.page.library).section = section);
        update_url(controller);
        save_session(controller);
    }
}

/// An attempt at an assignment has its own history.
fn follow_owner(state: &mut State) {
    let owner = &state.session.claim.owner;
    if !state.page.history.is_of(owner) {
        let visit = format!("{}-{}", crate::browser::now_ms(), crate::browser::random_seed());
        state.page.history = Rc::new(History::load(&Stores::of_browser(), owner, &visit));
    }
}

/// A new session of the shown activity, without any input yet.
pub(super) fn next_state(controller: &Controller, options: SessionOptions) -> State {
    let state = controller.state();
    let params = Params { options, ..(*state.session.params).clone() };
    let mut next = State { activity: state.activity.clone(), ..State::new(params) };
    next.session.claim = Rc::new(Claim::new(state.session.claim.owner.clone(), None));
    next
}

/// Shows a state with a new conductor, which waits for its first message. Returns false, with a
/// fatal error, if there is no worker for it.
pub(super) fn attach_conductor(controller: &Rc<Controller>, state: State) -> bool {
    let number = controller.next_session_number();
    let boot_worker = controller.switcher.boot_worker.take();
    if boot_worker.is_some() {
        controller.boot_session.set(number);
    }
    let worker = boot_worker.map_or_else(|| conductor::spawn("conductor"), Ok);
    let listener = Rc::clone(controller);
    let conductor = worker.clone().ok().map(|worker| {
        Conductor::new(worker, move |message| match message {
            Ok(message) => listener.handle_message(number, message),
            Err(text) => listener.fail_session(number, text),
        })
    });

    exchange(controller, state, Session::new(number, conductor));
    worker.map_err(|text| controller.fail_session(number, text)).is_ok()
}

/// Starts a new cluster. Returns the call of its opening script.
pub(super) fn start_cluster(
    controller: &Rc<Controller>,
    state: State,
    script: Option<String>,
) -> u64 {
    let Params { options, workers, .. } = (*state.session.params).clone();
    let call = controller.connection.next_call_id();
    if attach_conductor(controller, state) {
        let opening = script.map(|script| OpeningScript { call, script });
        controller.connection.send(&ToLab::Start { options, workers, opening });
        controller.request_frame();
    }
    call
}

/// Puts the shown session away, and shows another.
pub(super) fn exchange(controller: &Rc<Controller>, incoming: State, session: Session) {
    save_session(controller);
    if let Some(opening) = controller.switcher.opening.take() {
        opening.arrival.reject("the session has ended");
    }
    let outgoing = controller.state().clone();
    let is_playground = outgoing.activity.is_playground();
    if is_playground && !outgoing.session.is_waiting {
        let params = &outgoing.session.params;
        controller.switcher.playground.replace((params.options.clone(), params.scene.clone()));
    }

    // An empty playground is as quickly started again. A drill is short, and returns to it.
    let is_spare = is_playground
        && !(matches!(incoming.activity.link(), Link::Drill(_)) && outgoing.session.ready)
        && !outgoing.session.is_manual()
        && outgoing.consoles().all(|console| console.blocks.is_empty());
    let is_kept = outgoing.can_suspend() && !is_spare;
    let was_running = !outgoing.session.is_paused();
    if is_kept && was_running {
        controller.act_without_echo(Action::Hold);
    }

    let state = controller.replace_state(incoming.with_page_state(&outgoing));
    controller.change_state(follow_owner);
    match controller.connection.session.replace(Some(session)) {
        Some(session) if is_kept => controller
            .switcher
            .suspended
            .borrow_mut()
            .push(SuspendedSession { session, state, was_running }),
        Some(session) => end_session(controller, session),
        None => {}
    }
    // An activity that cannot be loaded goes back to the one before it, so that one stays until now.
    let shown = controller.state().clone();
    end_suspended(controller, |it| {
        !shown.session.is_waiting && it.state.activity.has_kind_of(&shown.activity)
    });
    start_setup_watchdog(controller);
    controller.schedule_redraw();
}

fn end_suspended(controller: &Rc<Controller>, is_over: impl Fn(&SuspendedSession) -> bool) {
    let (ended, kept) = controller.switcher.suspended.take().into_iter().partition(is_over);
    controller.switcher.suspended.replace(kept);
    for SuspendedSession { session, .. } in ended {
        end_session(controller, session);
    }
}

/// Handles a message from a suspended session.
pub(crate) fn handle_suspended_message(controller: &Rc<Controller>, number: u64, message: FromLab) {
    update_suspended(controller, number, move |suspended| {
        if let FromLab::Frame(_) = message {
            suspended.session.is_frame_pending = false;
        }
        suspended.state.reduce(Event::FromLab(message));
    });
}

/// Records a fatal error in a suspended session. Sessions that have ended are ignored.
pub(crate) fn fail_suspended(controller: &Rc<Controller>, number: u64, text: String) {
    update_suspended(controller, number, move |suspended| {
        suspended.state.reduce(Event::Fatal(text))
    });
}

fn update_suspended(
    controller: &Controller,
    number: u64,
    change: impl FnOnce(&mut SuspendedSession),
) {
    let mut suspended = controller.switcher.suspended.borrow_mut();
    suspended.iter_mut().find(|it| it.session.number == number).map(change);
}

fn end_session(controller: &Rc<Controller>, session: Session) {
    controller.reject_session_calls(session.number, "the session has ended");
    controller.seeker.cancel_next("the session has ended");
    // Deferred, because a listener must not be freed while it runs.
    Timeout::new(0, move || drop(session.conductor)).forget();
}
