//! Connects drills to the browser. Each has a separate session.

use super::Controller;
use super::address::leave_for;
use super::address::update_url;
use super::effects::send;
use super::input_queue::discard_queued_input;
use super::requests::focus_console;
use super::sessions::Presence;
use super::switch::{
    Hooks, adopt_session, current_activity, end_activity, presence_of, show_activity,
    start_activity,
};
use crate::activity::ActivityKind;
use crate::activity::drill::results::Results;
use crate::activity::drill::set::{DrillSet, SET_KEY};
use crate::activity::drill::update::DrillEvent;
use crate::activity::drill::{DrillState, Phase};
use crate::activity::event::SessionEvent;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::browser::fetch::fetch;
use crate::browser::random_seed;
use crate::browser::storage::Stores;
use crate::session::branches::SeekTarget;
use crate::session::params::Params;
use crate::session::section::Section;
use crate::views::Tab;
use crate::widgets::ByIdentity;
use drills::View;
use frame::{Action, Drill};
use js_sys::Uint8Array;
use std::rc::Rc;

pub(crate) static HOOKS: Hooks = Hooks {
    add_to_link: |_, id, params| params.drill = Some(id.into()),
    can_suspend: |state| {
        state.session.seeking.is_none()
            && matches!(state.activities.drill.phase, Phase::Open | Phase::Passed)
    },
    on_transition: on_drill_transition,
};

fn on_drill_transition(controller: &Rc<Controller>, presence: Presence) {
    let is_shown = presence == Presence::Shown;
    let before = Rc::clone(&controller.state().activities.drill);
    adopt_playground_release(controller);
    update_drill(controller, |drill_state| {
        if presence == Presence::Absent {
            *drill_state = drill_state.without_drill();
        } else if !is_shown {
            // The replies go to the suspended session.
            (drill_state.waiting_request, drill_state.evaluation_call) = (None, 0);
        }
        (drill_state.open, drill_state.has_session) = (is_shown, is_shown);
    });

    if presence == Presence::Absent {
        controller.prepared.take();
    }
    if is_shown && before.set.is_some() {
        show_pattern_view(controller);
    } else if before.is_in_set() {
        controller.dispatch(Event::Tab(None));
    }
}

/// The release that a lesson or one drill needed does not carry over to the next drill.
fn adopt_playground_release(controller: &Rc<Controller>) {
    if presence_of(controller, ActivityKind::Playground) == Presence::Shown {
        let release = controller.state().session.params.options.profile.clone();
        update_drill(controller, |state| state.release = release);
    }
}

/// Opens the tab of the drill's pattern, and closes any other, which could show the answer.
fn show_pattern_view(controller: &Rc<Controller>) {
    let state = Rc::clone(&controller.state().activities.drill);
    let Some(pattern) = &state.pattern else { return };
    controller.dispatch(Event::Tab(match pattern.view {
        View::Keys => Some(Tab::Keys),
        View::Members => Some(Tab::Members),
        _ => None,
    }));
}

/// Opens the panel, and starts the drill with this id, or else one that suits the learner.
pub(crate) fn request_drill(controller: &Rc<Controller>, id: Option<String>, seed: u64) {
    let before = Rc::clone(&controller.state().activities.drill);
    let owner = current_activity(controller).kind;
    if before.has_session && controller.state().session.fatal.is_some() {
        end_activity(controller, ActivityKind::Drill, ActivityKind::Playground);
    } else if presence_of(controller, ActivityKind::Drill) == Presence::Suspended {
        end_activity(controller, ActivityKind::Drill, owner);
    }
    controller.dispatch(Event::Show(Pane::Console));
    adopt_playground_release(controller);
    update_drill(controller, |drill_state| {
        drill_state.returns_to_lesson =
            if before.open { before.returns_to_lesson } else { owner == ActivityKind::Lesson };
        drill_state.topic.clone_from(&before.topic);
        drill_state.set.clone_from(&before.set);
        (drill_state.open, drill_state.phase) = (true, Phase::Preparing);
    });
    send(controller, DrillEvent::Request(id, seed));
}

/// Loads the stored results, and opens the drill or the set that the URL names.
pub(crate) fn start_drill_from_url(controller: &Rc<Controller>) {
    update_drill(controller, |state| state.results = Results::load(&Stores::of_browser()));
    adopt_playground_release(controller);
    let params = Rc::clone(&controller.state().session.params);
    let seed = params.options.seed;

    match params.drill.clone() {
        Some(id) if id == crate::activity::drill::LINEARIZABILITY => {
            return controller.dispatch(PageEvent::Open(Dialog::Linearizability));
        }
        Some(id) if !controller.state().session.is_opening => {
            request_drill(controller, Some(id), seed);
        }
        _ => {}
    }
    if params.is_in_set || params.section == Some(Section::Commands) {
        send(controller, DrillEvent::RestoreSet(params.drill.clone().map(|id| (id, seed))));
    }
}

/// Returns to the drill that is running behind another page.
pub(crate) fn resume_drill(controller: &Rc<Controller>) {
    show_activity(controller, ActivityKind::Drill);
    controller.dispatch(Event::Show(Pane::Console));
}

/// Ends the drill and its set, and shows the grid of commands.
pub(crate) fn show_practice_page(controller: &Rc<Controller>) {
    leave_for(controller, Section::Commands, leave_drill);
}

pub(crate) fn finish_set(controller: &Rc<Controller>) {
    let set = controller.state().activities.drill.set.clone();
    if set.is_some_and(|it| it.is_review) {
        return leave_for(controller, Section::Lessons, leave_drill);
    }
    // The set stays, for its summary.
    leave_for(controller, Section::Commands, |controller| {
        discard_queued_input(controller);
        end_activity(controller, ActivityKind::Drill, ActivityKind::Playground);
    });
}

/// Drops the summary of a finished set.
pub(crate) fn forget_finished_set(controller: &Rc<Controller>) {
    if controller.state().activities.drill.set.as_ref().is_some_and(DrillSet::is_finished) {
        Stores::of_browser().remove_own(SET_KEY);
        update_drill(controller, |state| state.set = None);
    }
}

/// Downloads the patterns.
pub(crate) fn load_patterns(controller: &Rc<Controller>) {
    let controller = Rc::clone(controller);
    fetch("fetchDrills", None, move |bytes| {
        let patterns = bytes.and_then(|bytes| frame::decode(&Uint8Array::new(&bytes).to_vec()));
        send(&controller, DrillEvent::PatternsLoaded(patterns.map(|it| ByIdentity(Rc::new(it)))));
    });
}

/// Starts a series of drills on one topic, or on all topics.
pub(crate) fn start_drill_series(controller: &Rc<Controller>, topic: Option<String>) {
    update_drill(controller, |state| (state.topic, state.set) = (topic, None));
    request_drill(controller, None, random_seed());
}

/// Starts a drill with new values.
pub(crate) fn start_drill(controller: &Rc<Controller>, id: String) {
    update_drill(controller, |state| (state.topic, state.set) = (None, None));
    request_drill(controller, Some(id), random_seed());
}

/// Opens a drill on the active session, which is about to be replayed from a recording.
pub(crate) fn adopt_drill_session(controller: &Rc<Controller>, id: String, target: SeekTarget) {
    controller.dispatch(Event::Show(Pane::Console));
    let release = controller.state().session.params.options.profile.clone();
    update_drill(controller, |drill_state| {
        *drill_state = drill_state.with_new_drill(Drill { id, ..Drill::default() });
        drill_state.release = release;
        drill_state.resume_target = Some(target);
    });
}

/// Ends the drill, and returns to the activity from which its panel was opened.
pub(crate) fn leave_drill(controller: &Rc<Controller>) {
    let returns_to_lesson = controller.state().activities.drill.returns_to_lesson;
    let next = if returns_to_lesson { ActivityKind::Lesson } else { ActivityKind::Playground };
    Stores::of_browser().remove_own(SET_KEY);
    discard_queued_input(controller);
    end_activity(controller, ActivityKind::Drill, next);
}

fn session_params(controller: &Controller, drill: &Drill) -> Params {
    let state = controller.state();
    let options = drill.session_options(state.activities.drill.release_for(&drill.id));
    Params { options, scene: None, ..(*state.session.params).clone() }
}

pub(crate) fn prepare_drill_session(controller: &Rc<Controller>, drill: Drill) {
    let params = session_params(controller, &drill);
    let setup = drill.setup_in(&params.options.profile).into();
    controller.prepare_session(params, setup);
}

pub(crate) fn start_drill_session(controller: &Rc<Controller>, drill: Drill) {
    // The learner's next step is to type a command.
    focus_console(controller);
    let params = session_params(controller, &drill);
    let owner = ActivityKind::Drill.with_id(&drill.id);
    let prepared = controller.take_prepared(&params, drill.setup_in(&params.options.profile));
    let had_session = controller.state().activities.drill.has_session;
    update_drill(controller, |state| *state = state.with_drill_and_pattern(drill));
    show_pattern_view(controller);

    if let Some(prepared) = prepared {
        adopt_session(controller, owner, prepared.state, prepared.session);
        update_drill(controller, |state| state.setup_call = prepared.setup_call);
        if prepared.is_set_up {
            controller.act_without_echo(Action::Play);
            send(controller, SessionEvent::CommandFinished(prepared.setup_call, 0));
        }
    } else if let Err(text) = start_activity(controller, owner, params) {
        update_drill(controller, |drill_state| {
            (drill_state.phase, drill_state.has_session) = (Phase::Failed(text), had_session);
        });
    }
    update_url(controller);
}

fn update_drill(controller: &Rc<Controller>, change: impl FnOnce(&mut DrillState)) {
    controller.change_state(|state| change(Rc::make_mut(&mut state.activities.drill)));
}
