//! Starts, suspends, resumes and ends the sessions of activities.
//!
//! A suspended session is paused but keeps its worker and state. Its messages still update that
//! state, and its promises still settle.

use super::Controller;
use super::address::update_url;
use super::input_queue::{discard_queued_input, poll_setup, start_setup_watchdog};
use super::sessions::{Outgoing, Presence, Sessions};
use crate::activity::workbench::Event;
use crate::activity::workbench::page::PageEvent;
use crate::activity::{Activity, ActivityKind};
use crate::app::share::save::{offer_last_playground, save_outgoing_session, save_session};
use crate::app::state::State;
use crate::session::conductor;
use crate::session::connection::Session;
use crate::session::params::Params;
use frame::{Action, FromLab, Scene, SessionOptions};
use gloo::timers::callback::Timeout;
use std::cell::RefCell;
use std::rc::Rc;

#[derive(Default)]
pub(crate) struct Switcher {
    sessions: RefCell<Sessions<SuspendedSession>>,
    /// The cluster of the last playground, for the next one.
    playground: RefCell<(SessionOptions, Option<Rc<Scene>>)>,
}

struct SuspendedSession {
    session: Session,
    state: State,
    /// It was running, so it is unpaused when restored.
    was_running: bool,
}

/// The owner of the shown session.
pub(crate) fn current_activity(controller: &Controller) -> Activity {
    controller.switcher.sessions.borrow().owner().clone()
}

pub(crate) fn session_owner(controller: &Controller, kind: ActivityKind) -> Option<Activity> {
    controller.switcher.sessions.borrow().owner_of(kind).cloned()
}

pub(crate) fn presence_of(controller: &Controller, kind: ActivityKind) -> Presence {
    controller.switcher.sessions.borrow().presence(kind)
}

/// Starts a new cluster for an activity, and returns the session's number.
pub(crate) fn start_activity(
    controller: &Rc<Controller>,
    owner: Activity,
    params: Params,
) -> Result<u64, String> {
    let number = replace_session(controller, owner, State::new(params), None)?;
    controller.start_cluster();
    notify_activities(controller);
    Ok(number)
}

/// Shows a session that was started out of sight for an activity.
pub(crate) fn adopt_session(
    controller: &Rc<Controller>,
    owner: Activity,
    state: State,
    session: Session,
) {
    exchange(controller, owner, state);
    controller.set_session(session);
    start_setup_watchdog(controller);
    notify_activities(controller);
    controller.redraw_after_switch();
}

/// Gives the shown session to an activity, if it is a playground without any input yet.
pub(crate) fn claim_unused_session(controller: &Rc<Controller>, owner: Activity) -> bool {
    let is_unused = {
        let state = controller.state();
        state.session.branches.log().inputs.is_empty()
            && state.terminal.console.blocks.is_empty()
            && state.session.fatal.is_none()
    };
    let can_claim = is_unused && current_activity(controller).kind == ActivityKind::Playground;
    if can_claim {
        remember_playground(controller);
        enter(controller, owner, None);
        notify_activities(controller);
    }
    can_claim
}

/// Replaces the state and the conductor, which then waits for its first message. A worker is
/// started unless one is given. The caller ends with `notify_activities`.
pub(crate) fn replace_session(
    controller: &Rc<Controller>,
    owner: Activity,
    fresh: State,
    worker: Option<web_sys::Worker>,
) -> Result<u64, String> {
    let worker = worker.map_or_else(|| conductor::spawn("conductor"), Ok)?;
    exchange(controller, owner, fresh);
    start_setup_watchdog(controller);
    Ok(controller.attach_worker(worker))
}

/// Shows an activity's session again. Without one, it shows a new playground.
pub(crate) fn show_activity(controller: &Rc<Controller>, kind: ActivityKind) {
    controller.change_state(|it| it.activities.loading_puzzle = None);
    if presence_of(controller, kind) == Presence::Shown {
        return notify_activities(controller);
    }
    let suspended = controller.switcher.sessions.borrow_mut().take(kind);
    match suspended {
        Some((owner, SuspendedSession { session, state, was_running })) => {
            // Input that arrived while the lesson was loading is meant for it.
            if kind != ActivityKind::Lesson || !controller.state().activities.learning.is_loading()
            {
                discard_queued_input(controller);
            }
            exchange(controller, owner, state);
            controller.set_session(session);
            if was_running {
                controller.act_without_echo(Action::Play);
            }
            notify_activities(controller);
            poll_setup(controller);
            controller.redraw_after_switch();
        }
        None if kind == ActivityKind::Playground => start_playground(controller),
        None => return show_activity(controller, ActivityKind::Playground),
    }
    update_url(controller);
    save_session(controller);
}

/// Ends an activity's session, and shows another activity.
pub(crate) fn end_activity(controller: &Rc<Controller>, kind: ActivityKind, next: ActivityKind) {
    show_activity(controller, next);
    let suspended = controller.switcher.sessions.borrow_mut().take(kind);
    suspended.into_iter().for_each(|(_, suspended)| end_session(controller, suspended.session));
    notify_activities(controller);
}

/// Tells every activity whether its session is shown.
pub(crate) fn notify_activities(controller: &Rc<Controller>) {
    for kind in ActivityKind::ALL {
        (kind.hooks().on_transition)(controller, presence_of(controller, kind));
    }
}

/// The parameters of the link that starts the shown session's activity.
pub(crate) fn activity_params(controller: &Controller) -> Params {
    let state = controller.state();
    let Activity { kind, id } = current_activity(controller);
    let mut params = Params {
        lesson: None,
        drill: None,
        story: None,
        puzzle: None,
        section: None,
        is_in_set: state.activities.drill.is_in_set(),
        ..(*state.session.params).clone()
    };
    (kind.hooks().add_to_link)(&state, &id, &mut params);
    params
}

fn start_playground(controller: &Rc<Controller>) {
    discard_queued_input(controller);
    let (options, scene) = controller.switcher.playground.borrow().clone();
    let params = Params {
        options,
        scene,

        is_front_page: false,
        ..(*controller.state().session.params).clone()
    };
    if let Err(text) = start_activity(controller, Activity::default(), params) {
        controller.dispatch(PageEvent::Notice(text));
    }
    offer_last_playground(controller);
}

fn remember_playground(controller: &Controller) {
    let params = &controller.state().session.params;
    *controller.switcher.playground.borrow_mut() = (params.options.clone(), params.scene.clone());
}

/// Puts the shown session away, and shows `incoming` for its owner.
fn exchange(controller: &Rc<Controller>, owner: Activity, incoming: State) {
    save_outgoing_session(controller);
    controller.change_state(|it| it.activities.loading_puzzle = None);
    let previous = current_activity(controller).kind;
    if previous == ActivityKind::Playground && controller.connection.session_number() != 0 {
        remember_playground(controller);
    }
    let (can_suspend, was_running) = {
        let state = controller.state();
        // A lesson may run for long, and an empty playground is as quickly started again.
        let is_spare = previous == ActivityKind::Playground
            && match owner.kind {
                ActivityKind::Playground => false,
                ActivityKind::Drill => !state.session.ready,
                ActivityKind::Lesson | ActivityKind::Story | ActivityKind::Puzzle => true,
            }
            && !state.session.is_manual()
            && state.consoles().all(|console| console.blocks.is_empty());
        let can_continue = state.session.fatal.is_none() && (previous.hooks().can_suspend)(&state);
        (can_continue && !is_spare, !state.session.is_paused())
    };
    if can_suspend && was_running {
        controller.act_without_echo(Action::Hold);
    }
    let incoming = incoming.with_page_state(&controller.state());
    let mut state = controller.replace_state(incoming);
    state.session.is_opening = false;
    let outgoing = controller.take_session().map(|session| Outgoing {
        session: SuspendedSession { session, state, was_running },
        can_suspend,
    });
    enter(controller, owner, outgoing);
}

fn enter(
    controller: &Rc<Controller>,
    owner: Activity,
    outgoing: Option<Outgoing<SuspendedSession>>,
) {
    let ended = controller.switcher.sessions.borrow_mut().enter(owner, outgoing);
    ended.into_iter().for_each(|ended| end_session(controller, ended.session));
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
    let mut sessions = controller.switcher.sessions.borrow_mut();
    let found = sessions.suspended_mut().find(|it| it.session.number == number);
    found.map(change);
}

fn end_session(controller: &Rc<Controller>, session: Session) {
    controller.reject_session_calls(session.number, "the session has ended");
    controller.seeker.cancel_next("the session has ended");
    // Deferred, because a listener must not be freed while it runs.
    Timeout::new(0, move || drop(session.conductor)).forget();
}

/// How the page drives an activity.
pub(crate) struct Hooks {
    /// Adds the activity with this id to a link.
    pub(crate) add_to_link: fn(&State, &str, &mut Params),
    /// Whether its session can continue after missing messages. Otherwise leaving ends it.
    pub(crate) can_suspend: fn(&State) -> bool,
    /// Called after every transition, with what has become of its session.
    pub(crate) on_transition: fn(&Rc<Controller>, Presence),
}

const PLAYGROUND: Hooks =
    Hooks { add_to_link: |_, _, _| {}, can_suspend: |_| true, on_transition: |_, _| {} };

impl ActivityKind {
    pub(crate) fn hooks(self) -> &'static Hooks {
        match self {
            ActivityKind::Playground => &PLAYGROUND,
            ActivityKind::Lesson => &super::lesson::HOOKS,
            ActivityKind::Drill => &super::drill::HOOKS,
            ActivityKind::Story => &super::story::HOOKS,
            ActivityKind::Puzzle => &super::puzzle::HOOKS,
        }
    }
}
