//! The banner that suggests a lesson: the first for a new visitor, the next for a returning one.

use super::LabHandle;
use super::goals::does;
use crate::lab::Lab;
use crate::language::{self, fill, say};
use crate::lesson::{Index, Learning, text_in};
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) lab: LabHandle,
    pub(crate) learning: Rc<Learning>,
    /// Hidden while the learner is busy with something else.
    pub(crate) hidden: bool,
}

#[component]
pub(crate) fn Invite(props: &Props) -> Html {
    let learning = &props.learning;
    let progress = &learning.progress;
    let next = match &learning.index {
        Index::Read(index) => progress.next(index),
        _ => None,
    };
    let language = language::code();
    let text = next.and_then(|card| Some((card, text_in(card, &language)?)));
    // Reserve the row while the index loads, so that the diagram does not shift down later.
    let is_awaited = matches!(learning.index, Index::Unread | Index::Loading);
    let has_nothing = text.is_none() && !is_awaited;
    let is_hidden = props.hidden || learning.open || progress.is_settled || has_nothing;
    let body = match text.filter(|_| !is_hidden) {
        Some((card, text)) => {
            let (question, verb) = match progress.is_empty() {
                true => (say("New to etcd?"), fill("Start \u{2018}{0}\u{2019}", &[&text.title])),
                false => (say("Go on?"), text.title.clone()),
            };
            // Only the title is in the lesson's language.
            let lang = (!progress.is_empty()).then(|| text.language.clone());
            let id = card.id.clone();
            let begin = does(&props.lab, move |lab| lab.lesson_begin(id.clone()));
            html! {
                <div key="invite" class="title-row">
                    <b>{ question }</b>
                    <button class="primary" {lang} data-testid="invite" onclick={begin}>{ verb }</button>
                    <span class="hint wide">{ fill("{0} minutes", &[&card.minutes]) }</span>
                    <button class="quiet wide" onclick={does(&props.lab, Lab::lessons_toggle)}>{ say("All lessons") }</button>
                    <button class="quiet" data-testid="invite-close" onclick={does(&props.lab, Lab::settle_in)}>
                        { say("Just play") }
                    </button>
                </div>
            }
        }
        None => html! { <div key="none" class="title-row"></div> },
    };
    html! { <section class="invite" aria-label={say("Invitation")} hidden={is_hidden}>{ body }</section> }
}
