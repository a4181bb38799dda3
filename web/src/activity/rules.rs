//! Passes each event to the rules of the shown activity, or to those of the learner. Pure.

use super::event::{ActivityEvent, Signal};
use super::learner::assignment::request_help;
use super::state::State;
use super::update::{Effect, Environment, Update};
use super::workbench::Event;
use super::workbench::layout::Pane;
use super::{Activity, drill, explanation, learner, lesson, puzzle, slides};
use std::rc::Rc;

pub(crate) fn update(
    state: &mut State,
    env: &Environment<'_>,
    event: ActivityEvent,
) -> Vec<Effect> {
    let mut effects = Vec::new();
    let is_help = match &event {
        ActivityEvent::Why(_) if !state.offers_explanations() => return effects,
        ActivityEvent::Signal(Signal::Attempt(line)) => explanation::asks_why(line),
        other => matches!(other, ActivityEvent::Why(_) | ActivityEvent::Help),
    };
    let State { workbench: state, activity } = state;
    let mut page = Update { state, own: &mut (), env, effects: &mut effects };
    if !matches!(event, ActivityEvent::Session(_)) {
        learner::clock::follow_date(&mut page);
    }

    match activity {
        Activity::Lesson(own) if is_help => lesson::update::count_explanation(&mut page.with(own)),
        Activity::Drill(own) if is_help => drill::update::count_look(&mut page.with(own)),
        _ => {}
    }
    match (event, activity) {
        (ActivityEvent::Learner(event), _) => learner::update(&mut page, event),
        (ActivityEvent::Assignment(event), _) => learner::joining::update(&mut page, event),
        (ActivityEvent::Why(question), _) => {
            page.open_explanation(question);
            page.state.reduce(Event::Show(Pane::Cluster));
        }
        (ActivityEvent::LookedUp, Activity::Lesson(own)) => {
            lesson::update::count_look_up(&mut page.with(own))
        }
        (ActivityEvent::LookedUp, Activity::Drill(own)) => _ = request_help(&mut page.with(own)),
        (event, Activity::Lesson(own)) => lesson::update::handle(&mut page.with(own), event),
        (event, Activity::Drill(own)) => drill::update::handle(&mut page.with(own), event),
        (event, Activity::Slides(own)) => {
            slides::update::handle(&mut page.with(Rc::make_mut(own)), event)
        }
        (event, Activity::Puzzle(own)) => puzzle::update::handle(&mut page.with(own), event),
        (_, Activity::Playground) => {}
    }
    effects
}
