//! Keeps the document's title on the open lesson, drill or scene, for tabs, history and bookmarks.

use crate::activity::drill::DrillState;
use crate::activity::lesson::LearningState;
use crate::app::controller::handle::ControllerHandle;
use crate::app::library::view::cards::scene_text;
use crate::browser::language::{current_code, fill};
use crate::session::params::Params;
use crate::session::section::Section;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    /// Makes the title follow the language.
    pub(crate) controller: ControllerHandle,
    pub(crate) learning: Rc<LearningState>,
    pub(crate) drill: Rc<DrillState>,
    pub(crate) params: Rc<Params>,
    pub(crate) puzzle: Option<String>,
    pub(crate) section: Option<Section>,
}

#[component]
pub(crate) fn DocumentTitle(props: &Props) -> Html {
    let lesson = props.learning.shown_lesson();
    let puzzle = props.puzzle.as_ref().and_then(|id| {
        if let Some(puzzle) = crate::activity::puzzle::whiteboard::find_puzzle(id) {
            return Some(puzzle.text.title);
        }
        let card = props.learning.practice.catalogue()?.puzzle(id)?;
        Some(card.text(&current_code())?.title.clone())
    });
    let subject = match (&props.drill.drill, lesson, &props.params.scene) {
        _ if props.section.is_some() => props.section.map(|it| it.title().to_string()),
        _ if puzzle.is_some() => puzzle,
        (Some(drill), ..) => Some(crate::browser::language::translate(&drill.title)),
        (_, Some(lesson), _) => Some(lesson.title.clone()),
        (.., scene) => scene.as_deref().and_then(scene_text).map(|text| text.title.clone()),
    };
    let title = match subject {
        Some(subject) => format!("{subject} \u{b7} etcd-lab"),
        None => fill("etcd-lab: an etcd cluster in your browser", &[]),
    };
    use_effect_with(title, |title| {
        if let Some(document) = web_sys::window().and_then(|window| window.document()) {
            document.set_title(title);
        }
    });
    html! { <span hidden=true /> }
}
