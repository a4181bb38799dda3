//! The welcome strip: what etcd-lab is, and three ways to start.

use super::ControllerHandle;
use super::goals::click_callback;
use super::icons::{Icon, render_icon, render_icon_button, render_logo};
use crate::controller::Controller;
use crate::language::{self, fill, say};
use crate::lesson::{IndexState, LearningState, localised_card_text};
use draw::library::{Category, TEACHER_AUDIENCE};
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) lab: ControllerHandle,
    pub(crate) learning: Rc<LearningState>,
    /// Hidden while the user is busy with something else.
    pub(crate) hidden: bool,
}

#[component]
pub(crate) fn Welcome(props: &Props) -> Html {
    let Props { lab, learning, .. } = props;
    if props.hidden || learning.open || learning.progress.is_welcome_dismissed {
        return html! { <section class="welcome" hidden=true></section> };
    }
    html! {
        <section class="welcome" aria-label={say("Welcome")} data-testid="welcome">
            <div class="welcome-text">
                <h2>{ say("An etcd cluster in your browser") }</h2>
                <p>{ say("etcd is the database behind Kubernetes. Break it, fix it, and see why.") }</p>
            </div>
            <div class="welcome-cards">
                { render_lesson_card(props) }
                { render_card(
                    Some("welcome-kubernetes"),
                    render_icon(Icon::Terminal),
                    say("etcd in Kubernetes"),
                    say("Backup, restore, CKA").into(),
                    click_callback(lab, |lab| lab.open_library(Category::Lessons, Some("cka"))),
                ) }
                { render_card(
                    Some("welcome-teach"),
                    render_icon(Icon::Present),
                    say("Teach a class"),
                    say("Live demonstrations").into(),
                    click_callback(lab, |lab| lab.open_library(Category::Lessons, Some(TEACHER_AUDIENCE))),
                ) }
            </div>
            { render_icon_button(Icon::Close, say("Close the welcome message"), "invite-close", click_callback(lab, Controller::dismiss_welcome)) }
        </section>
    }
}

/// Starts the first lesson, or the next one for a returning learner.
fn render_lesson_card(props: &Props) -> Html {
    let Props { lab, learning, .. } = props;
    let next = match &learning.index {
        IndexState::Loaded(index) => learning.progress.next_lesson(index),
        _ => None,
    };
    let title = say("Learn etcd and Raft");
    // The index is still loading, or every lesson is done.
    let Some(lesson) = next else {
        return render_card(
            None,
            render_logo(),
            title,
            say("All lessons").into(),
            click_callback(lab, Controller::toggle_lesson_list),
        );
    };
    let about = match localised_card_text(lesson, &language::current_code()) {
        Some(text) if !learning.progress.is_empty() => fill("Next: {0}", &[&text.title]),
        _ => fill("First lesson: {0} minutes", &[&lesson.minutes]),
    };
    let id = lesson.id.clone();
    render_card(
        Some("invite"),
        render_logo(),
        title,
        about.into(),
        click_callback(lab, move |lab| lab.begin_lesson(id.clone())),
    )
}

fn render_card(
    testid: Option<&'static str>,
    icon: Html,
    title: AttrValue,
    about: Html,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! {
        <button class="welcome-card" data-testid={testid} {onclick}>
            <span class="welcome-icon">{ icon }</span>
            <b>{ title }</b>
            <span>{ about }</span>
        </button>
    }
}
