//! `ui.wasm`: the page.
//!
//! It renders [`frame::Frame`]s and sends the user's input; it contains none of the simulation's
//! code. `boot.js` starts the conductor's worker while this module is still being compiled. State
//! lives in [`state`] and changes only in its reducer; components read snapshots of it. At most one
//! frame is fetched per animation frame.
//!
//! Visitors wait for this module, and it is close to its size budget. It therefore avoids float
//! formatting and non-ASCII case conversion: [`draw`] formats coordinates by hand, and searches
//! ignore case only for ASCII.

#![deny(clippy::unwrap_used)]

mod answer;
mod api;
mod assignment;
mod branches;
mod cheats;
mod completion;
mod components;
mod conductor;
mod console;
mod control_plane;
mod desks;
mod door;
mod drill;
mod edits;
mod experiment;
mod facts;
mod fetch;
mod files;
mod heard;
mod key_history;
mod keys;
mod keyspace;
mod lab;
mod language;
mod layout;
mod lesson;
mod library;
mod line;
mod measure;
mod menus;
mod pace;
mod params;
mod present;
mod promise;
mod registry;
mod replay;
mod rest;
mod restore;
mod scenario;
mod seek;
mod sequence;
mod settings;
mod setup;
mod share;
mod snapshot;
mod state;
mod swap;
mod timeline;

use gloo::events::EventListener;
use std::rc::Rc;
use wasm_bindgen::prelude::*;

/// Runs when the module is instantiated: starts the session, installs the page API, draws.
#[wasm_bindgen(start)]
pub fn start() {
    let Some(window) = web_sys::window() else { return };
    conductor::first_words().iter().for_each(language::take);
    let attached = conductor::attached();
    let is_attached = attached.is_some();
    let search = attached.unwrap_or_else(|| share::address_query(&window));
    let params = params::Params { is_attached, ..params::parse(&search) };
    let remembered = (settings::Settings::load(), settings::load_history());
    let lab = lab::Lab::new(params.with_profile(remembered.0.profile));
    lab.dispatch(state::Event::Remembered(remembered.0, remembered.1));
    api::install(&lab);
    menus::install();
    files::refuse_stray_drops(&window);
    keys::install(&lab);
    keys::follow_history(&lab);
    rest::install(&lab);
    replay::install(&lab);
    share::install(&lab);
    watch_motion(&window, &lab);
    lab.connect();
    lab.drill_from_address();
    lab.lesson_from_address();
    let root = window.document().and_then(|d| d.get_element_by_id("app"));
    if let Some(root) = root {
        let props = components::app::AppProps { lab: components::LabHandle::new(&lab) };
        yew::Renderer::<components::app::App>::with_root_and_props(root, props).render();
    }
}

/// Tracks the `prefers-reduced-motion` setting.
fn watch_motion(window: &web_sys::Window, lab: &Rc<lab::Lab>) {
    let wish = window.match_media("(prefers-reduced-motion: reduce)").ok().flatten();
    let Some(wish) = wish else { return };
    lab.dispatch(state::Event::ReducedMotion(wish.matches()));
    let (target, lab) = (wish.clone(), Rc::clone(lab));
    EventListener::new(&target, "change", move |_| {
        lab.dispatch(state::Event::ReducedMotion(wish.matches()));
    })
    .forget();
}
