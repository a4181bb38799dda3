//! The app: start-up, the layout, the header and dialogs, the keyboard and the page API. It gives each
//! view and the terminal their data.

pub(crate) mod api;
pub(crate) mod benchmark;
pub(crate) mod comparison;
pub(crate) mod controller;
pub(crate) mod focus;
pub(crate) mod frame_links;
pub(crate) mod grid;
pub(crate) mod keyboard;
pub(crate) mod lazy;
pub(crate) mod menus;
pub(crate) mod share;
pub(crate) mod snapshot;
pub(crate) mod timeline;
pub(crate) mod view;

use crate::activity::learner::Learner;
use crate::activity::workbench::page::PageEvent;
use crate::browser::storage::Stores;
use gloo::events::EventListener;
use gloo::utils::window;
use std::rc::Rc;
use wasm_bindgen::prelude::*;

/// Runs when the module is instantiated: starts the session, installs the page API, draws.
#[wasm_bindgen(start)]
fn start() {
    crate::browser::language::install_translations(&crate::browser::boot::get("words"));
    let attached = crate::session::conductor::attached_options();
    let is_attached = attached.is_some();
    let search = attached.unwrap_or_else(crate::app::share::url_query);
    let params =
        crate::session::params::Params { is_attached, ..crate::session::params::parse(&search) };

    let settings = crate::activity::workbench::settings::Settings::load();
    let controller = crate::app::controller::Controller::new(
        params.with_profile(settings.profile),
        lazy::LOADER,
    );
    controller.dispatch(PageEvent::Settings(settings));
    let learner = Learner::load(
        &Stores::of_browser(),
        crate::activity::workbench::settings::detect_retention(),
    );
    controller.change_state(|it| it.page.learner = Rc::new(learner));
    controller.dispatch(PageEvent::WindowResized(crate::widgets::size::window_size()));
    if is_attached {
        controller
            .dispatch(crate::activity::workbench::Event::Tab(Some(crate::views::Tab::Requests)));
    }
    crate::app::api::install(&controller);
    crate::app::menus::install();
    crate::app::focus::install();
    frame_links::install(&controller);
    crate::browser::files::refuse_stray_drops(&window());
    crate::app::keyboard::install(&controller);
    crate::app::keyboard::follow_browser_history(&controller);
    crate::app::controller::idle::install(&controller);
    crate::app::controller::replay::install(&controller);
    crate::app::share::install(&controller);
    watch_reduced_motion(&window(), &controller);
    controller.connect();
    if let Some(query) = crate::browser::boot::get("lookUp").as_string().filter(|_| !is_attached) {
        controller.change_state(|it| Rc::make_mut(&mut it.page.library).query = query);
    }
    let root = window().document().and_then(|d| d.get_element_by_id("app"));
    if let Some(root) = root {
        let props = crate::app::view::AppProps {
            controller: crate::app::controller::handle::ControllerHandle::new(&controller),
        };
        yew::Renderer::<crate::app::view::App>::with_root_and_props(root, props).render();
    }
}

/// Tracks the `prefers-reduced-motion` setting.
fn watch_reduced_motion(
    window: &web_sys::Window,
    controller: &Rc<crate::app::controller::Controller>,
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

#[cfg(test)]
mod tests;
