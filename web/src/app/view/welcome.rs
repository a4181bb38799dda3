//! The welcome strip: what etcd-lab is, and how to start.

use crate::activity::learner::LearnerEvent;
use crate::activity::link::Link;
use crate::app::controller::Controller;
use crate::app::controller::address::{open_link, open_section};
use crate::app::controller::effects::send;
use crate::app::controller::handle::ControllerHandle;
use crate::browser::language::say;
use crate::session::section::Section;
use crate::widgets::button::{Button, button};
use crate::widgets::icons::{Icon, render_icon_button};
use crate::widgets::render_if;
use std::rc::Rc;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    /// Later on, the strip only leads to the next lesson.
    pub(crate) is_front_page: bool,
    /// It fills a phone's screen.
    pub(crate) is_cover: bool,
    pub(crate) has_progress: bool,
    /// Words about the next lesson, from the second module.
    pub(crate) next_lesson: Html,
    /// The button for today's review, from the second module.
    pub(crate) review: Html,
}

#[component]
pub(crate) fn Welcome(props: &Props) -> Html {
    let controller = &props.controller;
    let offer = |is_shown, button: Button, action: fn(&Rc<Controller>)| {
        render_if(is_shown, || button.on_click(controller.on_click(action)))
    };
    let story = button("welcome-story", say("See how it works, in 5 minutes")).class("primary");
    let lessons = button("welcome-lessons", say("Lessons"));
    let is_first = props.is_front_page;
    html! {
        <section
            class={classes!("welcome", props.is_cover.then_some("cover"))}
            aria-label={say("Welcome")}
            data-testid="welcome"
        >
            <div class="welcome-text">
                <h2>{ say("An etcd cluster in your browser") }</h2>
                <p>{ say("etcd is the database behind Kubernetes. Break it and fix it.") }</p>
            </div>
            <div class="welcome-start">
                { props.review.clone() }
                { offer(is_first, story, |it| open_link(it, Link::story(0))) }
                if props.has_progress {
                    { button("invite", props.next_lesson.clone())
                        .on_click(controller.on_click(|it| send(it, LearnerEvent::Continue))) }
                } else {
                    { offer(is_first, lessons, |it| open_section(it, Section::Lessons)) }
                }
                { offer(props.is_cover, button("welcome-playground", say("Playground")), dismiss) }
            </div>
            { render_if(!props.is_cover, || render_icon_button(
                Icon::Close,
                say("Close the welcome message"),
                "invite-close",
                controller.on_click(dismiss),
            )) }
        </section>
    }
}

fn dismiss(controller: &Rc<Controller>) {
    // The rules may still be loading.
    controller
        .change_state(|it| Rc::make_mut(&mut it.page.learner).progress.is_welcome_dismissed = true);
    send(controller, LearnerEvent::DismissWelcome);
}
