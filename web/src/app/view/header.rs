//! The page header: the four places, the search field, Share and the menu.

use super::language_select::render_language_select;
use super::nav::render_nav;
use crate::activity::link::Link;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::app::controller::address::open_link;
use crate::app::controller::handle::ControllerHandle;
use crate::app::controller::new_cluster::switch_profile;
use crate::app::share::open_share;
use crate::app::share::resume::{render_resume_chip, render_way_back};
use crate::browser::dom::field_value;
use crate::browser::fetch::fetch;
use crate::browser::language::{fill, say};
use crate::session::section::Place;
use crate::session::stored::Summary;
use crate::widgets::button::button;
use crate::widgets::icons::render_logo;
use crate::widgets::menu::render_menu;
use crate::widgets::text::{PRODUCT_NAME, group_digits};
use crate::widgets::{callback, render_if};
use primitives::{plural, texts};
use std::rc::Rc;
use web_sys::HtmlSelectElement;
use world_view::Frame;
use yew::prelude::*;

/// The test id and the title of each of [`lesson_data::presentation::STORIES`].
const STORIES: [(&str, &str); 3] = [
    ("story-button", texts("How etcd works")),
    ("story-membership-button", texts("Growing and repairing a cluster")),
    ("story-registry-button", texts("What Kubernetes keeps in etcd")),
];

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) is_hidden: bool,
    pub(crate) place: Place,
    pub(crate) query: String,
    pub(crate) release: String,
    /// The cluster runs in `etcd-lab up`, so the page cannot start another.
    pub(crate) is_attached: bool,
    /// The stage has no button for a new cluster.
    pub(crate) offers_new_cluster: bool,
    pub(crate) resumable: Option<Summary>,
    pub(crate) has_way_back: bool,
}

#[component]
pub(crate) fn Header(props: &Props) -> Html {
    let controller = &props.controller;
    let release = use_node_ref();
    use_effect_with(props.release.clone(), {
        let release = release.clone();
        // Once a `select` has been drawn, Firefox ignores its options' `selected` attribute.
        move |profile| {
            release.cast::<HtmlSelectElement>().iter().for_each(|it| it.set_value(profile))
        }
    });
    let is_simulated = !props.is_attached;
    html! {
        <header hidden={props.is_hidden}>
            <h1 translate="no">{ render_logo() }{ PRODUCT_NAME }</h1>
            { render_if(is_simulated, || render_nav(controller, props.place)) }
            if props.has_way_back {
                { render_way_back(controller) }
            } else {
                { render_resume_chip(controller, props.resumable.as_ref()) }
            }
            <div class="header-tools">
                { render_if(is_simulated, || render_search_field(props)) }
                { render_if(is_simulated, || button("share-button", say("Share"))
                    .title(say("Copy a link to this moment, or save the session"))
                    .on_click(controller.on_click(open_share))) }
                { render_menu("header-more", say("Menu"), say("More options"), render_items(props, &release)) }
            </div>
        </header>
    }
}

fn render_search_field(props: &Props) -> Html {
    let controller = props.controller.clone();
    let search = Callback::from(move |query| {
        controller.change_state(|it| Rc::make_mut(&mut it.page.library).query = query);
    });
    let oninput = search.reform(|event: InputEvent| {
        // Of a pasted file it shows the first line.
        event.target_unchecked_into::<web_sys::Element>().set_scroll_top(0);
        field_value(&event)
    });
    let onkeydown = move |event: KeyboardEvent| match event.key().as_str() {
        _ if event.is_composing() => {}
        "Enter" if !event.shift_key() => event.prevent_default(),
        "Escape" => search.emit(String::new()),
        _ => {}
    };
    html! {
        <div role="search">
            <textarea
                rows="1"
                wrap="off"
                enterkeyhint="search"
                autocapitalize="off"
                spellcheck="false"
                aria-label={say("Search for an error, a flag or a topic, or paste a file")}
                placeholder={say("Error, flag, topic or file")}
                value={props.query.clone()}
                data-testid="library-search"
                {oninput}
                {onkeydown}
            />
        </div>
    }
}

fn render_items(props: &Props, release: &NodeRef) -> Html {
    let controller = &props.controller;
    let open = |testid, text, dialog| {
        button(testid, text).on_click(controller.event_callback(PageEvent::Open(dialog)))
    };
    let story = |(number, (testid, title)): (usize, (&'static str, &'static str))| {
        button(testid, say(title))
            .on_click(controller.on_click(move |it| open_link(it, Link::story(number))))
    };
    html! {
        <>
            { render_if(!props.is_attached, || html! {
                <div class="menu-group">
                    { render_if(props.offers_new_cluster, || open("door-button", say("New cluster"), Dialog::Start)) }
                    <label>{ say("etcd release") }{ render_release_select(props, release) }</label>
                    { open("work-button", say("Your work"), Dialog::Work) }
                    { open("snapshot-button", say("Explore a snapshot"), Dialog::Snapshot) }
                </div>
            }) }
            { render_if(!props.is_attached, || html! {
                <div class="menu-group">
                    <p>{ say("Stories") }</p>
                    <>{ for STORIES.into_iter().enumerate().map(story) }</>
                </div>
            }) }
            <div class="menu-group">
                { open("cheats-button", say("Cheat sheet"), Dialog::CheatSheet) }
                { button("flags-button", say("Explain the flags"))
                    .on_click(|_| fetch("explainFlags", None, drop)) }
                { open("honest-button", say("What is real"), Dialog::WhatIsReal) }
                { open("help-button", say("Help"), Dialog::Help) }
                <label>{ say("Language") }{ render_language_select(controller, "language") }</label>
            </div>
        </>
    }
}

/// The etcd release selector. Changing it starts a new session with the same seed.
fn render_release_select(props: &Props, node: &NodeRef) -> Html {
    let present = &props.release;
    let onchange = callback!([controller = props.controller, present], move |event: Event| {
        if let Some(select) = event.target_dyn_into::<HtmlSelectElement>()
            && !switch_profile(&controller, &select.value())
        {
            select.set_value(&present);
        }
    });
    let option = |profile: &&'static str| {
        html! {
            <option key={*profile} translate="no" value={*profile} selected={profile == present}>
                { *profile }
            </option>
        }
    };
    html! {
        <select
            ref={node}
            title={say("Changing the release starts a new cluster")}
            data-testid="profile"
            {onchange}
        >
            { for session_input::PROFILES.iter().map(option) }
        </select>
    }
}

/// The checkers' result. It is visible only after a violation; the cluster menu always has it.
pub(crate) fn render_violations(frame: &Frame) -> Html {
    let class = if frame.violations.is_empty() { "unseen" } else { "notice fatal" };
    let title = frame.violations.join("\n");
    html! { <p {class} {title} data-testid="invariants">{ format_check_summary(frame) }</p> }
}

pub(crate) fn format_check_summary(frame: &Frame) -> String {
    let count = frame.violations.len();
    let text = plural(count as u64, "{0} violation in {1} events", "{0} violations in {1} events");
    fill(text, &[&count, &group_digits(frame.events)])
}
