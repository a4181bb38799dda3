//! Starts a different cluster or a scene, from the URL or the start dialog.
//!
//! A scene is a cluster prepared by a script. The script runs before the cluster is shown and
//! appears as the console's first block, so the user can see how it was set up.

use super::Controller;
use super::address::update_url;
use super::input_queue::discard_queued_input;
use super::switch::start_cluster;
use crate::activity::link::Link;
use crate::activity::state::State;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::library::{self, downloaded};
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::activity::workbench::terminal::TerminalEvent;
use crate::app::share::save::{offer_last_playground, offer_way_back};
use crate::browser::dom::element_by_selector;
use crate::browser::language::fill;
use crate::session::params;
use crate::session::params::Params;
use gloo::dialogs::confirm;
use gloo::utils::window;
use lesson_data::{HighlightTarget, Scene};
use primitives::texts;
use std::rc::Rc;

const PAPER_SCRIPT: &str = "lab rule off pre-vote; lab rule off check-quorum";

/// Calls `then` with the parameters and their scene, of which they have only the name. Without such a
/// scene, it gets the error too. It is not called if another session is shown by then.
pub(super) fn with_named_scene(
    controller: &Rc<Controller>,
    params: Params,
    then: impl Fn(&Rc<Controller>, Params, Option<String>) + 'static,
) {
    let Some(name) = params.scene.as_ref().map(|it| it.name.clone()) else {
        return then(controller, params, None);
    };
    let session = controller.connection.session_number();
    controller.load(library::INDEX, move |controller| {
        let library = Rc::clone(&controller.state().page.library);
        let scene = downloaded(&library.index).and_then(|index| {
            let names: Vec<&str> = index.scenes.iter().map(|s| s.name.as_str()).collect();
            let text = texts("There is no scene {0}. The scenes are: {1}.");
            let unknown = fill(text, &[&name, &names.join(", ")]);
            index.scenes.iter().find(|scene| scene.name == name).cloned().ok_or(unknown)
        });
        match scene {
            _ if controller.connection.session_number() != session => {}
            Ok(scene) => then(controller, scene_params(params.clone(), scene), None),
            Err(text) => then(controller, Params { scene: None, ..params.clone() }, Some(text)),
        }
    });
}

/// Starts the playground of a URL, or the default one if its scene cannot be loaded.
pub(super) fn start_named_playground(controller: &Rc<Controller>, params: Params) {
    with_named_scene(controller, params, |controller, params, error| {
        start_playground(controller, params);
        if let Some(text) = error {
            controller.show_notice(text);
        }
    });
}

/// The console's first block is the script of the scene.
pub(super) fn start_playground(controller: &Rc<Controller>, params: Params) {
    let names = Vec::from_iter((1..=params.options.members).map(|it| format!("m{it}")));
    let zones = (params.zones > 0).then(|| draw::members::spread_command(&names, params.zones));
    let lines = params.is_paper.then(|| PAPER_SCRIPT.to_string()).into_iter().chain(zones);
    let own = lines.reduce(|one, other| format!("{one}; {other}"));
    let scene: Option<Rc<Scene>> =
        params.scene.clone().or(own.map(|script| Scene { script, ..Scene::default() }.into()));
    let script = scene.as_ref().and_then(|it| it.opening());
    let line = scene.filter(|_| script.is_some()).map(|it| it.script.clone());

    let call = start_cluster(controller, State::new(Link::Playground.to_params(&params)), script);
    if let Some(line) = line {
        controller.dispatch(TerminalEvent::ActionSent { call, line });
    }
}

/// Once the session is ready, shows the tab and member that the scene is about.
pub(crate) fn show_scene_highlights(controller: &Rc<Controller>) {
    let Some(scene) = controller.state().session.params.scene.clone() else { return };
    let is_typing = element_by_selector("#console-input:focus").is_some();
    controller.change_state(|state| state.show_highlights(&scene.picture));
    // On a small screen, the tab would take the terminal's place.
    if is_typing && controller.state().has_small_screen() {
        controller.dispatch(Event::Show(Pane::Console));
    }
    for spot in &scene.picture {
        if let HighlightTarget::Member(name) = spot {
            controller.dispatch(Event::Select(Some(name.clone())));
        }
    }
}

/// Whether the session may end: it is unused, or the user confirms.
pub(crate) fn confirm_end_session(controller: &Controller, question: &str) -> bool {
    let is_used = {
        let state = controller.state();
        // The scene's own block does not count as use.
        let opening = state.session.params.is_paper
            || state.session.params.zones > 0
            || state.session.params.scene.as_ref().is_some_and(|scene| !scene.script.is_empty());
        state.terminal.console.blocks.len() > usize::from(opening)
    };
    let leaves_exam = fill(
        "Leave the exam for a new cluster? Your work in the exam is kept, and its clock keeps running.",
        &[],
    );
    let is_exam = controller.state().is_exam();
    let question = if is_exam { &leaves_exam } else { question };
    !is_used || confirm(question)
}

/// Replaces this cluster with a scene.
pub(crate) fn start_scene(controller: &Rc<Controller>, scene: &Scene) {
    let params = (*controller.state().session.params).clone();
    confirm_and_replace_cluster(controller, scene_params(params, scene.clone()));
}

/// Replaces this cluster with one whose members, release and seed come from a query string.
pub(crate) fn start_from_query(controller: &Rc<Controller>, query: &str) {
    let requested = params::parse(query);
    for text in requested.warnings {
        controller.show_notice(text);
    }
    let params = (*controller.state().session.params).clone();
    confirm_and_replace_cluster(
        controller,
        Params {
            options: requested.options,
            is_paper: requested.is_paper,
            zones: requested.zones,
            scene: None,
            ..params
        },
    );
}

/// Restarts the same cluster. It does not ask first, since discarding the state is the point.
pub(crate) fn restart_cluster(controller: &Rc<Controller>) {
    let params = (*controller.state().session.params).clone();
    replace_cluster(controller, params);
}

pub(crate) fn confirm_and_replace_cluster(controller: &Rc<Controller>, params: Params) {
    if confirm_end_session(
        controller,
        &fill("Start a new cluster? The current one is kept under Your work.", &[]),
    ) {
        replace_cluster(controller, params);
    }
}

pub(super) fn replace_cluster(controller: &Rc<Controller>, params: Params) {
    offer_way_back(controller, None);
    controller.switcher.has_shown_playground.set(true);
    controller.dispatch(PageEvent::Open(Dialog::None));
    discard_queued_input(controller);
    start_playground(controller, Params { is_front_page: false, ..params });
    controller.change_state(State::show_activity);
    update_url(controller);
    offer_last_playground(controller);
}

pub(super) fn scene_params(params: Params, scene: Scene) -> Params {
    Params {
        options: scene.options.clone(),
        scene: Some(Rc::new(scene)),
        is_paper: false,
        zones: 0,
        ..params
    }
}

/// Reloads the page with another etcd release. Returns false if the user keeps a used session.
pub(crate) fn switch_profile(controller: &Rc<Controller>, profile: &str) -> bool {
    let is_confirmed = confirm_end_session(
        controller,
        &fill(
            "Start a new cluster with etcd {0}? The current one is kept under Your work.",
            &[&profile],
        ),
    );
    if is_confirmed {
        reload_with_profile(controller, profile);
    }
    is_confirmed
}

pub(crate) fn reload_with_profile(controller: &Controller, profile: &str) {
    controller.state().page.settings.with_profile(profile).save();
    let mut params = controller.state().params();
    params.options.profile = profile.into();
    // Lessons and scenes fix their profile, so switching leaves them.
    (params.lesson, params.scene) = (None, None);

    // The browser reports a failed navigation itself.
    let _ = window().location().set_search(&params::to_query_string(&params));
}
