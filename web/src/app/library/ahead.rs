//! Downloads the modules of the lesson that comes next, while the learner is busy with the present
//! lesson or the story.

use super::with_library;
use crate::activity::lesson::Phase;
use crate::app::controller::Controller;
use crate::app::controller::handle::ControllerHandle;
use crate::app::state::State;
use crate::browser::fetch::fetch;
use draw::story::STORIES;
use std::rc::Rc;
use yew::prelude::*;

pub(crate) fn render(controller: &ControllerHandle, state: &State) -> Html {
    let learning = &state.activities.learning;
    let is_lesson_usable =
        learning.is_guiding() && matches!(learning.active_run().phase, Phase::Open | Phase::Passed);
    let is_usable = is_lesson_usable || (state.activities.story.is_some() && state.session.started);
    html! { if is_usable { <FetchAhead key={controller.session().epoch()} controller={controller.clone()} /> } }
}

#[derive(Properties, PartialEq)]
struct Props {
    controller: ControllerHandle,
}

#[component]
fn FetchAhead(Props { controller }: &Props) -> Html {
    let controller = Rc::clone(controller);
    use_effect_with((), move |()| {
        fetch("mayFetchAhead", None, move |answer| {
            if answer.is_ok_and(|it| it.is_truthy()) {
                with_library(&controller, fetch_next_lesson);
            }
        });
    });
    Html::default()
}

fn fetch_next_lesson(controller: &Rc<Controller>) {
    let state = controller.state().clone();
    let learning = &state.activities.learning;
    let next =
        state.page.library.course(learning).and_then(|course| match state.activities.story {
            Some(story) => {
                STORIES[story.place.story].lesson.map_or(course.next(), |id| course.card(id))
            }
            None => course.after(course.card(&learning.shown_lesson()?.id)?),
        });
    if let Some(card) = next {
        fetch("fetchAhead", Some(&format!("lesson={}", card.id)), drop);
    }
}
