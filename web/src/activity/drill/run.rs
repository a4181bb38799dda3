//! Connects drills to the browser. Each has a separate session.

use super::results::Results;
use super::update::DrillEvent;
use super::{DrillState, Phase, Topic};
use crate::activity::controller::Controller;
use crate::activity::controller::input_queue::discard_queued_input;
use crate::activity::controller::requests::focus_console;
use crate::activity::effects::send;
use crate::activity::lesson::run::update_url;
use crate::activity::sessions::Presence;
use crate::activity::state::Event;
use crate::activity::state::layout::Pane;
use crate::activity::switch::{
    current_activity, end_activity, presence_of, show_activity, start_activity,
};
use crate::activity::{ActivityKind, Hooks};
use crate::browser::storage::Stores;
use crate::session::branches::SeekTarget;
use crate::session::params::Params;
use std::rc::Rc;

/// Keeps drill seeds short enough to read aloud.
const SEED_RANGE: f64 = 1_000_000.0;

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

/// Opens the panel, and requests a drill from the shown session.
fn request_drill(
    controller: &Rc<Controller>,
    id: Option<String>,
    seed: u64,
    profile: Option<String>,
) {
    let before = Rc::clone(&controller.state().activities.drill);
    let owner = current_activity(controller).kind;
    if before.has_session && controller.state().session.fatal.is_some() {
        end_activity(controller, ActivityKind::Drill, ActivityKind::Playground);
    } else if presence_of(controller, ActivityKind::Drill) == Presence::Suspended {
        end_activity(controller, ActivityKind::Drill, owner);
    }
    controller.dispatch(Event::Show(Pane::Console));
    update_drill(controller, |drill_state| {
        drill_state.returns_to_lesson =
            if before.open { before.returns_to_lesson } else { owner == ActivityKind::Lesson };
        drill_state.topic.clone_from(&before.topic);
        drill_state.review.clone_from(&before.review);
        drill_state.profile = profile;
        (drill_state.open, drill_state.phase) = (true, Phase::Preparing);
    });
    send(controller, DrillEvent::Request(id, seed));
}

/// Loads the stored results and starts the drill named in the URL, if any.
pub(crate) fn start_drill_from_url(controller: &Rc<Controller>) {
    update_drill(controller, |state| state.results = Results::load(&Stores::of_browser()));
    let (id, seed) = {
        let params = Rc::clone(&controller.state().session.params);
        (params.drill.clone(), params.options.seed)
    };
    if id.as_deref() == Some(crate::activity::drill::LINEARIZABILITY) {
        controller.dispatch(crate::activity::state::page::PageEvent::Open(
            crate::activity::state::page::Dialog::Linearizability,
        ));
    } else if let Some(id) = id.filter(|_| !controller.state().session.is_opening) {
        request_drill(controller, Some(id), seed, None);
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
    send(controller, DrillEvent::ListRepeats);
}

/// Starts a series of drills on one topic, or on all topics.
pub(crate) fn start_drill_series(controller: &Rc<Controller>, topic: Option<Topic>) {
    update_drill(controller, |state| (state.topic, state.review) = (topic, None));
    start_next_drill(controller);
}

/// Starts the drills of a review, one after the other.
pub(crate) fn start_review(controller: &Rc<Controller>, mut drills: Vec<(String, Option<String>)>) {
    drills.reverse();
    update_drill(controller, |state| (state.topic, state.review) = (None, Some(drills)));
    start_next_drill(controller);
}

/// Starts the review's next drill, or one that is chosen from the learner's lessons and results.
pub(crate) fn start_next_drill(controller: &Rc<Controller>) {
    let mut next = None;
    update_drill(controller, |state| next = state.review.as_mut().map(Vec::pop));
    let topic = controller.state().activities.drill.topic.clone();
    match next {
        Some(Some((id, profile))) => request_drill(controller, Some(id), random_seed(), profile),
        Some(None) => {
            leave_drill(controller);
            crate::activity::library::open_lessons(controller);
        }
        None => request_drill(controller, None, random_seed(), topic.and_then(|it| it.profile)),
    }
}

/// Starts a drill with new values, on the given release or else the session's.
pub(crate) fn start_drill(controller: &Rc<Controller>, id: String, profile: Option<String>) {
    update_drill(controller, |state| (state.topic, state.review) = (None, None));
    request_drill(controller, Some(id), random_seed(), profile);
}

/// Opens a drill on the active session, which is about to be replayed from a recording.
pub(crate) fn adopt_drill_session(controller: &Rc<Controller>, id: String, target: SeekTarget) {
    controller.dispatch(Event::Show(Pane::Console));
    update_drill(controller, |drill_state| {
        *drill_state = drill_state.with_new_drill(frame::Drill { id, ..Default::default() });
        drill_state.resume_target = Some(target);
    });
}

/// Ends the drill, and returns to the activity from which its panel was opened.
pub(crate) fn leave_drill(controller: &Rc<Controller>) {
    let returns_to_lesson = controller.state().activities.drill.returns_to_lesson;
    let next = if returns_to_lesson { ActivityKind::Lesson } else { ActivityKind::Playground };
    discard_queued_input(controller);
    end_activity(controller, ActivityKind::Drill, next);
}

pub(crate) fn start_drill_session(controller: &Rc<Controller>, drill: frame::Drill) {
    let profile = controller.state().activities.drill.profile.clone();
    let profile =
        profile.unwrap_or_else(|| controller.state().session.params.options.profile.clone());
    let options = drill.session_options(&profile);
    // The learner's next step is to type a command.
    focus_console(controller);
    let params = Params { options, scene: None, ..(*controller.state().session.params).clone() };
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

fn update_drill(controller: &Rc<Controller>, change: impl FnOnce(&mut DrillState)) {
    let mut drill_state = (*controller.state().activities.drill).clone();
    change(&mut drill_state);
    controller.dispatch(Event::Drill(drill_state));
}

pub(crate) fn random_seed() -> u64 {
    (js_sys::Math::random() * SEED_RANGE) as u64 + 1
}
