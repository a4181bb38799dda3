//! Downloads the modules of the lesson that comes next, while the learner is busy with the present
//! lesson or the story.

use super::with_library;
use crate::activity::Activity;
use crate::activity::handle::ActivityHandle;
use crate::activity::learner::next::Course;
use crate::activity::lesson::Phase;
use crate::activity::state::State;
use crate::browser::fetch::fetch;
use yew::prelude::*;

pub(crate) fn render(page: &ActivityHandle, state: &State) -> Html {
    let is_usable = match &state.activity {
        Activity::Lesson(it) => {
            it.is_guiding() && matches!(it.active_run().phase, Phase::Open | Phase::Passed)
        }
        Activity::Slides(slides) => slides.is_story() && state.session.started,
        _ => false,
    };
    html! { if is_usable { <FetchAhead key={page.session().epoch()} page={page.clone()} /> } }
}

#[derive(Properties, PartialEq)]
struct Props {
    page: ActivityHandle,
}

#[component]
fn FetchAhead(Props { page }: &Props) -> Html {
    let page = page.clone();
    use_effect_with((), move |()| {
        fetch("mayFetchAhead", None, move |answer| {
            if answer.is_ok_and(|it| it.is_truthy()) {
                with_library(&page, fetch_next_lesson);
            }
        });
    });
    Html::default()
}

fn fetch_next_lesson(page: &ActivityHandle) {
    let state = page.state().clone();
    let next = Course::of(&state.page).and_then(|course| match &state.activity {
        Activity::Slides(slides) => {
            slides.deck.as_ref()?.next_lesson.as_ref().map_or(course.next(), |id| course.card(id))
        }
        _ => course.after(course.card(&state.lesson()?.link.lesson)?),
    });
    if let Some(card) = next {
        fetch("fetchAhead", Some(&format!("lesson={}", card.id)), drop);
    }
}
