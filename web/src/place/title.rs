//! Keeps the document's title on the open lesson, drill or scene, for tabs, history and bookmarks.

use crate::activity::Activity;
use crate::activity::state::State;
use crate::browser::language::{fill, translate};
use crate::place::library::view::cards::scene_text;
use gloo::utils::document;
use yew::prelude::*;

pub(crate) fn render_title(state: &State) -> Html {
    let subject = match (state.page.library.section, &state.activity) {
        (Some(section), _) => Some(section.title().to_string()),
        (_, Activity::Puzzle(it)) => it.puzzle.as_ref().map(|it| it.text.title.clone()),
        (_, Activity::Drill(it)) => it.drill.as_ref().map(|it| translate(&it.title)),
        (_, Activity::Lesson(it)) => it.lesson.as_ref().map(|it| it.title.clone()),
        (_, Activity::Slides(it)) => {
            it.deck.as_ref().map(|it| it.title.clone()).filter(|it| !it.is_empty())
        }
        _ => state.session.params.scene.as_deref().and_then(scene_text).map(|it| it.title.clone()),
    };
    let title = match subject {
        Some(subject) => format!("{subject} \u{b7} etcd-lab"),
        None => fill("etcd-lab: an etcd cluster in your browser", &[]),
    };
    html! { <DocumentTitle {title} /> }
}

#[derive(Properties, PartialEq)]
struct Props {
    title: String,
}

#[component]
fn DocumentTitle(Props { title }: &Props) -> Html {
    use_effect_with(title.clone(), |title| document().set_title(title));
    html! { <span hidden=true /> }
}
