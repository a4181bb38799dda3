//! The welcome strip: what etcd-lab is, and how to start. The simple view has one first step, the
//! story, and the full view has four.

use super::{open_lessons, open_library};
use crate::activity::lesson::update::LessonEvent;
use crate::app::controller::Controller;
use crate::app::controller::effects::send;
use crate::app::controller::handle::{ControllerHandle, click_callback, render_button};
use crate::app::controller::lesson::update_learning;
use crate::app::controller::second_module::with_second_module;
use crate::app::controller::story::begin_story;
use crate::browser::language::say;
use crate::widgets::icons::{Icon, render_icon, render_icon_button, render_logo};
use draw::library::{Category, TEACHER_AUDIENCE};
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) is_shown: bool,
    pub(crate) is_simple: bool,
    pub(crate) has_progress: bool,
    /// Words about the next lesson, from the second module.
    pub(crate) next_lesson: Html,
    /// The button for today's review, from the second module.
    pub(crate) review: Html,
}

#[component]
pub(crate) fn Welcome(props: &Props) -> Html {
    let controller = &props.controller;
    if !props.is_shown {
        return html! { <section class="welcome" hidden=true /> };
    }
    html! {
        <section class="welcome" aria-label={say("Welcome")} data-testid="welcome">
            <div class="welcome-text">
                <h2>{ say("An etcd cluster in your browser") }</h2>
                <p>{ say("etcd is the database behind Kubernetes. Break it and fix it.") }</p>
            </div>
            { props.review.clone() }
            if props.is_simple {
                <div key="simple" class="welcome-start">
                    { render_button(
                        controller,
                        say("See how it works, in 5 minutes"),
                        "primary",
                        "welcome-story",
                        begin_story,
                    ) }
                    if props.has_progress {
                        <button
                            data-testid="invite"
                            onclick={click_callback(controller, continue_learning)}
                        >
                            { props.next_lesson.clone() }
                        </button>
                    } else {
                        { render_button(controller, say("Lessons"), "", "welcome-lessons", open_lessons) }
                    }
                    { render_button(controller, say("Playground"), "", "welcome-playground", dismiss) }
                </div>
            } else {
                { render_cards(props) }
            }
            { render_icon_button(
                Icon::Close,
                say("Close the welcome message"),
                "invite-close",
                click_callback(controller, dismiss),
            ) }
        </section>
    }
}

fn continue_learning(controller: &Rc<Controller>) {
    with_second_module(controller, |it, code| (code.continue_learning)(it));
}

fn dismiss(controller: &Rc<Controller>) {
    update_learning(controller, |learning| {
        learning.edit_learner().progress.is_welcome_dismissed = true
    });
    send(controller, LessonEvent::SavePlace);
}

fn render_cards(props: &Props) -> Html {
    let controller = &props.controller;
    html! {
        <div key="full" class="welcome-cards">
            { render_card(
                "welcome-story",
                render_logo(),
                say("How etcd works"),
                say("5 minutes, no typing").into(),
                click_callback(controller, begin_story),
            ) }
            { render_card(
                "invite",
                render_icon(Icon::Book),
                say("Lessons"),
                props.next_lesson.clone(),
                click_callback(controller, continue_learning),
            ) }
            { render_card(
                "welcome-kubernetes",
                render_icon(Icon::Terminal),
                say("etcd in Kubernetes"),
                say("Backup, restore, CKA").into(),
                click_callback(controller, |controller| open_library(controller, Category::Lessons, Some("cka"))),
            ) }
            { render_card(
                "welcome-teach",
                render_icon(Icon::Present),
                say("Teach a class"),
                say("Demonstrations").into(),
                click_callback(controller, |controller| {
                    open_library(controller, Category::Lessons, Some(TEACHER_AUDIENCE));
                }),
            ) }
        </div>
    }
}

fn render_card(
    testid: &'static str,
    icon: Html,
    title: AttrValue,
    about: Html,
    onclick: Callback<MouseEvent>,
) -> Html {
    let class = classes!("welcome-card", (testid == "welcome-story").then_some("primary"));
    html! {
        <button {class} data-testid={testid} {onclick}>
            <span class="welcome-icon">{ icon }</span>
            <b>{ title }</b>
            <span>{ about }</span>
        </button>
    }
}
