//! The headline above the diagram: a one-sentence status and a line of detail.

use super::LabHandle;
use crate::language::{fill, present};
use draw::Headline as Said;
use frame::Frame;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    /// Only used to re-render when the language changes.
    pub(crate) lab: LabHandle,
    pub(crate) frame: Rc<Frame>,
    pub(crate) started: bool,
    /// A scene's setup commands are still running.
    pub(crate) sets_up: bool,
}

#[component]
pub(crate) fn Headline(props: &Props) -> Html {
    let said = match props.started {
        true if props.sets_up => Said {
            text: fill("Being set up", &[]),
            detail: fill("The console shows by which commands", &[]),
            ..Said::default()
        },
        true => draw::headline(&props.frame, &present()),
        false => Said { text: fill("Starting", &[]), ..Said::default() },
    };
    let class = classes!("headline", said.is_bad.then_some("bad"));
    html! {
        <div {class} data-testid="headline">
            <p class="headline-text">{ said.text }</p>
            <p class="headline-detail">{ said.detail }</p>
        </div>
    }
}
