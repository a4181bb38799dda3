//! Passes each event to the rules of its activity, with that activity's part of the state. Pure.

use super::{Activities, State, explanation, progress_file};
use crate::activity::drill::update::DrillUpdate;
use crate::activity::event::ActivityEvent;
use crate::activity::lesson::update::{LessonEvent, LessonUpdate};
use crate::activity::puzzle::update::Solver;
use crate::activity::update::{Effect, Environment, Update};
use crate::activity::{drill, lesson, puzzle, story};
use std::rc::Rc;

/// One call of [`update`], which can enter the rules of any activity.
pub(crate) type Rules<'u> = Update<'u, Activities>;

impl Rules<'_> {
    fn part<A>(&mut self, own: fn(&mut Activities) -> &mut A) -> Update<'_, A> {
        Update { state: self.state, own: own(self.own), env: self.env, effects: self.effects }
    }

    pub(crate) fn lesson(&mut self) -> LessonUpdate<'_> {
        self.part(|it| &mut it.learning)
    }

    pub(crate) fn drill(&mut self) -> DrillUpdate<'_> {
        self.part(|it| &mut it.drill)
    }
}

pub(crate) fn update(
    state: &mut State,
    env: &Environment<'_>,
    event: ActivityEvent,
) -> Vec<Effect> {
    let mut effects = Vec::new();
    let offers_explanations = state.offers_explanations();
    let State { workbench, activities } = state;
    let mut rules = Rules { state: workbench, own: activities, env, effects: &mut effects };
    match event {
        ActivityEvent::Session(event) => {
            drill::update::on_session_event(&mut rules.drill(), &event);
            lesson::play::on_session_event(&mut rules.lesson(), &event);
        }
        ActivityEvent::Lesson(event) => {
            if matches!(&event, LessonEvent::Attempt(line) if explanation::asks_why(line)) {
                explanation::count_as_help(&mut rules);
            }
            lesson::update::update(&mut rules.lesson(), event);
        }
        ActivityEvent::Drill(event) => drill::update::update(&mut rules.drill(), event),
        ActivityEvent::Story(event) => {
            story::update::update(&mut rules.part(|it| &mut it.story), event)
        }
        ActivityEvent::Puzzle(event) => {
            let Update { state, own, env, effects } = rules;
            let learner = &mut Rc::make_mut(&mut own.learning).learner;
            let own = &mut Solver { puzzle: &mut own.puzzle, learner, id: &env.owner.id };
            puzzle::update::update(&mut Update { state, own, env, effects }, event);
        }
        ActivityEvent::Assignment(event) => {
            crate::app::classroom::update::update(&mut rules.lesson(), event)
        }
        ActivityEvent::Import(text) => progress_file::import(&mut rules, &text),
        ActivityEvent::Why(question) if offers_explanations => {
            explanation::ask(&mut rules, question)
        }
        ActivityEvent::Why(_) => {}
        ActivityEvent::Help => {
            explanation::count_as_help(&mut rules);
            lesson::sequence::join_following(&mut rules.lesson());
        }
    }
    effects
}
