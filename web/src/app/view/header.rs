//! The page header: the navigation, the reference dialogs, and the cluster's release and menu.

use super::nav::{Section, render_nav, render_other_links};
use super::release_offer::render_release_offer;
use super::tabs::render_reveal_button;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::app::controller::handle::{ControllerHandle, click_callback};
use crate::app::controller::new_cluster::switch_profile;
use crate::app::share::open_share;
use crate::app::share::resume::{render_resume_chip, render_way_back};
use crate::browser::language::{fill, say};
use crate::browser::stored::Summary;
use crate::widgets::icons::render_logo;
use crate::widgets::menu::render_menu;
use crate::widgets::text::{PRODUCT_NAME, group_digits};
use draw::plural;
use frame::Frame;
use std::rc::Rc;
use web_sys::HtmlSelectElement;
use yew::prelude::*;

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) controller: ControllerHandle,
    pub(crate) frame: Rc<Frame>,
    pub(crate) section: Section,
    /// The title of the session's scene, if it has one.
    pub(crate) scene: Option<AttrValue>,
    pub(crate) is_simple: bool,
    pub(crate) reveals_controls: bool,
    pub(crate) offers_release: bool,
    pub(crate) resumable: Option<Summary>,
    pub(crate) has_way_back: bool,
}

#[component]
pub(crate) fn Header(props: &Props) -> Html {
    let Props { controller, frame, .. } = props;
    let release = use_node_ref();
    use_effect_with(frame.profile.clone(), {
        let release = release.clone();
        // Once a `select` has been drawn, Firefox ignores its options' `selected` attribute.
        move |profile| {
            release.cast::<HtmlSelectElement>().iter().for_each(|it| it.set_value(profile))
        }
    });
    // Like the diagram, it counts the members that were added and have not started.
    let unstarted: usize =
        draw::clusters(frame).iter().map(|it| it.unstarted_peers().count()).sum();
    let count = (frame.members.len() + unstarted) as u64;
    let members = || match count {
        0 => say("Cluster"),
        _ => fill(plural(count, "{0} member", "{0} members"), &[&count]).into(),
    };
    let others = render_other_links(controller, props.section, props.is_simple);
    html! {
        <header class="bar">
            <h1 translate="no">{ render_logo() }{ PRODUCT_NAME }</h1>
            <div class="header-links">
                { render_nav(controller, props.section) }
                if props.is_simple {
                    <div key="menu" class="header-more quiet">
                        { render_menu("header-more", say("More"), say("More options"), others) }
                    </div>
                } else {
                    <div key="row" class="header-others quiet">{ others }</div>
                }
            </div>
            if props.has_way_back {
                { render_way_back(controller) }
            } else {
                { render_resume_chip(controller, props.resumable.as_ref()) }
            }
            <div class="header-cluster">
                if props.offers_release { { render_release_offer(controller, &frame.profile) } }
                <span class="group quiet">
                    { render_release_select(props, &release) }
                    <button
                        class="opens"
                        title={say("This cluster's seed and checks; start a new cluster or a scene")}
                        data-testid="door-button"
                        onclick={controller.event_callback(PageEvent::Open(Dialog::Start))}
                    >
                        <span>{ props.scene.clone().unwrap_or_else(members) }</span>
                    </button>
                </span>
                <button
                    title={say("Copy a link to this moment, or save the session")}
                    data-testid="share-button"
                    onclick={click_callback(controller, open_share)}
                >
                    { say("Share") }
                </button>
                <button
                    class="square"
                    title={say("Help and shortcuts (?)")}
                    aria-label={say("Help")}
                    data-testid="help-button"
                    onclick={controller.event_callback(PageEvent::Open(Dialog::Help))}
                >
                    { "?" }
                </button>
                { render_reveal_button(controller, props.reveals_controls, "controls-reveal") }
            </div>
        </header>
    }
}

/// The etcd release selector. Changing it starts a new session with the same seed.
fn render_release_select(props: &Props, node: &NodeRef) -> Html {
    let present = &props.frame.profile;
    let onchange = {
        let controller = props.controller.clone();
        let present = present.clone();
        Callback::from(move |event: Event| {
            if let Some(select) = event.target_dyn_into::<HtmlSelectElement>()
                && !switch_profile(&controller, &select.value())
            {
                select.set_value(&present);
            }
        })
    };
    let option = |profile: &&'static str| {
        html! {
            <option key={*profile} translate="no" value={*profile} selected={profile == present}>
                { format!("etcd {profile}") }
            </option>
        }
    };
    html! {
        <select
            ref={node}
            aria-label={say("etcd release")}
            title={say("Changing the release starts a new cluster")}
            data-testid="profile"
            {onchange}
        >
            { for frame::PROFILES.iter().map(option) }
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
