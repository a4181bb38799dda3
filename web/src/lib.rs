//! `ui.wasm`: the page.
//!
//! It renders [`frame::Frame`]s and sends the user's input; it contains none of the simulation's
//! code. `boot.js` starts the conductor's worker while this module is still being compiled. State
//! lives in [`state`] and changes only in its reducer; components read snapshots of it. At most one
//! frame is fetched per animation frame.
//!
//! Visitors wait for this module, and it is close to its size budget. It therefore avoids float
//! formatting and non-ASCII case conversion: [`render_component`] formats coordinates by hand, and
//! searches ignore case only for ASCII.

#![deny(clippy::unwrap_used)]

mod activity;
mod api;
mod assignment;
mod benchmark;
mod branches;
mod cheat_sheet;
mod completion;
mod components;
mod conductor;
mod console;
mod consoles;
mod control_plane;
mod controller;
mod drill;
mod exam;
mod experiment;
mod fetch;
mod files;
mod idle;
mod key_history;
mod keyboard;
mod keyspace;
mod language;
mod layout;
mod lesson;
mod lesson_event;
mod library;
mod line_editor;
mod menus;
mod new_session;
mod open_files;
mod params;
mod presenter_mode;
mod promise;
mod registry;
mod replay;
mod restore;
mod scenario;
mod seek;
mod sequence;
mod settings;
mod settlement;
mod setup;
mod share;
mod snapshot;
mod stable_frame;
mod state;
mod storage;
mod throttle;
mod timeline;

use gloo::events::EventListener;
use std::rc::Rc;
use wasm_bindgen::prelude::*;

/// Runs when the module is instantiated: starts the session, installs the page API, draws.
#[wasm_bindgen(start)]
pub fn start() {
    let Some(window) = web_sys::window() else { return };
    conductor::initial_translations().iter().for_each(language::install_translations);
    let attached = conductor::attached_options();
    let is_attached = attached.is_some();
    let search = attached.unwrap_or_else(|| share::url_query(&window));
    let params = params::Params { is_attached, ..params::parse(&search) };
    let remembered = (settings::Settings::load(), settings::load_history());
    let lab = controller::Controller::new(params.with_profile(remembered.0.profile));
    lab.dispatch(state::Event::SettingsLoaded(remembered.0, remembered.1));
    api::install(&lab);
    menus::install();
    files::refuse_stray_drops(&window);
    keyboard::install(&lab);
    keyboard::follow_browser_history(&lab);
    idle::install(&lab);
    replay::install(&lab);
    share::install(&lab);
    watch_reduced_motion(&window, &lab);
    lab.connect();
    lab.start_drill_from_url();
    lab.open_lesson_from_url();
    let root = window.document().and_then(|d| d.get_element_by_id("app"));
    if let Some(root) = root {
        let props = components::app::AppProps { lab: components::ControllerHandle::new(&lab) };
        yew::Renderer::<components::app::App>::with_root_and_props(root, props).render();
    }
}

/// Tracks the `prefers-reduced-motion` setting.
fn watch_reduced_motion(window: &web_sys::Window, lab: &Rc<controller::Controller>) {
    let media_query = window.match_media("(prefers-reduced-motion: reduce)").ok().flatten();
    let Some(media_query) = media_query else { return };
    lab.dispatch(state::Event::ReducedMotion(media_query.matches()));
    let (target, lab) = (media_query.clone(), Rc::clone(lab));
    EventListener::new(&target, "change", move |_| {
        lab.dispatch(state::Event::ReducedMotion(media_query.matches()));
    })
    .forget();
}
