//! `ui.wasm`: the page.
//!
//! It renders [`frame::Frame`]s and sends the user's input; it contains none of the simulation's
//! code. `boot.js` starts the conductor's worker while this module is still being compiled. State
//! lives in [`state`], and components read snapshots of it. At most one
//! frame is fetched per animation frame.
//!
//! Each feature has a directory with its state, its logic and its `view`. The logic is functions that
//! take the session's [`session::controller::Controller`], except for the rules of activities, which
//! are pure: see [`activity::update`].
//!
//! Visitors wait for this module, so it avoids float formatting and non-ASCII case conversion:
//! [`widgets::shapes`] formats coordinates by hand, and searches ignore case only for ASCII.

#![deny(clippy::unwrap_used)]

mod activity;
mod browser;
mod classroom;
mod editor;
mod library;
mod page;
mod presenting;
mod session;
mod share;
mod state;
mod terminal;
mod timeline;
mod views;
mod whiteboard;
mod widgets;

use crate::activity::drill::run::start_drill_from_url;
use crate::activity::lesson::run::open_lesson_from_url;
use crate::page::PageEvent;
use gloo::events::EventListener;
use std::rc::Rc;
use wasm_bindgen::prelude::*;

/// Runs when the module is instantiated: starts the session, installs the page API, draws.
#[wasm_bindgen(start)]
pub fn start() {
    let Some(window) = web_sys::window() else { return };
    session::conductor::initial_translations()
        .iter()
        .for_each(page::language::install_translations);
    let attached = session::conductor::attached_options();
    let is_attached = attached.is_some();
    let search = attached.unwrap_or_else(|| share::url_query(&window));
    let params = session::params::Params { is_attached, ..session::params::parse(&search) };
    let story = params.story;
    let remembered = (page::settings::Settings::load(), page::settings::load_history());
    let controller =
        session::controller::Controller::new(params.with_profile(remembered.0.profile));
    controller.dispatch(PageEvent::SettingsLoaded(remembered.0, remembered.1));
    controller.dispatch(PageEvent::WindowResized(widgets::size::window_size()));
    if is_simple_by_default(&window) && remembered.0.is_simple != Some(false) {
        controller.dispatch(PageEvent::OfferSimple);
    }
    if is_attached {
        controller.dispatch(state::Event::Tab(Some(page::layout::Tab::Requests)));
    }
    page::api::install(&controller);
    page::menus::install();
    terminal::files::refuse_stray_drops(&window);
    page::keyboard::install(&controller);
    page::keyboard::follow_browser_history(&controller);
    page::idle::install(&controller);
    views::diagram::replay::install(&controller);
    share::install(&controller);
    watch_reduced_motion(&window, &controller);
    controller.connect();
    start_drill_from_url(&controller);
    open_lesson_from_url(&controller);
    activity::puzzle::open_puzzle_from_url(&controller);
    story.into_iter().for_each(|scene| activity::story::open_story(&controller, scene));
    let root = window.document().and_then(|d| d.get_element_by_id("app"));
    if let Some(root) = root {
        let props =
            page::view::AppProps { controller: widgets::ControllerHandle::new(&controller) };
        yew::Renderer::<page::view::App>::with_root_and_props(root, props).render();
    }
}

/// Whether the site was made with `etcd-lab export --view simple`.
fn is_simple_by_default(window: &web_sys::Window) -> bool {
    let root = window.document().and_then(|it| it.document_element());
    root.and_then(|it| it.get_attribute("data-default-view")).as_deref() == Some("simple")
}

/// Tracks the `prefers-reduced-motion` setting.
fn watch_reduced_motion(
    window: &web_sys::Window,
    controller: &Rc<session::controller::Controller>,
) {
    let media_query = window.match_media("(prefers-reduced-motion: reduce)").ok().flatten();
    let Some(media_query) = media_query else { return };
    controller.dispatch(PageEvent::ReducedMotion(media_query.matches()));
    let target = media_query.clone();
    let controller = Rc::clone(controller);
    EventListener::new(&target, "change", move |_| {
        controller.dispatch(PageEvent::ReducedMotion(media_query.matches()));
    })
    .forget();
}
