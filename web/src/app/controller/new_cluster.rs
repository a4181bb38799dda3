//! Starts a different cluster or a scene, from the URL or the start dialog.
//!
//! A scene is a cluster prepared by a script. The script runs before the cluster is shown and
//! appears as the console's first block, so the user can see how it was set up.

use super::Controller;
use super::address::update_url;
use super::input_queue::discard_queued_input;
use super::lesson::{open_highlighted_tab, with_lesson_index};
use super::switch::{activity_params, current_activity, start_activity};
use crate::activity::lesson::timed::is_timed;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::activity::workbench::terminal::TerminalEvent;
use crate::activity::{Activity, ActivityKind};
use crate::app::share::save::{offer_last_playground, offer_way_back};
use crate::app::state::State;
use crate::browser::dom::element_by_selector;
use crate::browser::language::fill;
use crate::session::params;
use crate::session::params::Params;
use draw::texts;
use frame::{HighlightTarget, OpeningScript, Scene};
use std::rc::Rc;

const PAPER_SCRIPT: &str = "lab rule off pre-vote; lab rule off check-quorum";

/// Loads the scene named in the URL and starts its session, or the default session if that
/// fails.
pub(crate) fn start_named_scene(
    controller: &Rc<Controller>,
    name: String,
    worker: web_sys::Worker,
) {
    let handle = Rc::clone(controller);
    with_lesson_index(controller, move |index| {
        let scene = index.and_then(|index| {
            let names: Vec<&str> = index.scenes.iter().map(|s| s.name.as_str()).collect();
            let text = texts("There is no scene {0}. The scenes are: {1}.");
            let unknown = fill(text, &[&name, &names.join(", ")]);
            index.scenes.iter().find(|scene| scene.name == name).cloned().ok_or(unknown)
        });
        let params = (*handle.state().session.params).clone();
        let (params, warning) = match scene {
            Ok(scene) => (scene_params(params, scene), None),
            Err(text) => (Params { scene: None, ..params }, Some(text)),
        };
        let state = State::new(params).with_page_state(&handle.state());
        handle.replace_state(state);
        warning.into_iter().for_each(|text| handle.dispatch(PageEvent::Notice(text)));
        handle.start_session(worker.clone());
    });
}

/// The script to run at session start. Its console block is added immediately.
pub(crate) fn prepare_startup_script(controller: &Rc<Controller>) -> Option<OpeningScript> {
    // A timed lesson must begin just like the scene in which it was recorded.
    let lesson = controller.state().activities.learning.lesson.clone().filter(|it| is_timed(it));
    if let Some(lesson) =
        lesson.filter(|_| current_activity(controller).kind == ActivityKind::Lesson)
    {
        let script = Scene { script: lesson.start.join("\n"), ..Scene::default() }.opening()?;
        return Some(OpeningScript { call: controller.connection.next_call_id(), script });
    }

    let params = Rc::clone(&controller.state().session.params);
    let is_paper = params.is_paper && current_activity(controller).kind == ActivityKind::Playground;
    let paper = is_paper.then(|| Scene { script: PAPER_SCRIPT.into(), ..Scene::default() }.into());
    let scene = params.scene.clone().or(paper)?;
    let script = scene.opening()?;
    let call = controller.connection.next_call_id();
    controller.dispatch(TerminalEvent::ActionSent { call, line: scene.script.clone() });
    Some(OpeningScript { call, script })
}

/// Once the session is ready, shows the tab and member that the scene is about.
pub(crate) fn show_scene_highlights(controller: &Rc<Controller>) {
    let Some(scene) = controller.state().session.params.scene.clone() else { return };
    let is_typing = element_by_selector("#console-input:focus").is_some();
    open_highlighted_tab(controller, &scene.picture);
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
            || state.session.params.scene.as_ref().is_some_and(|scene| !scene.script.is_empty());
        state.terminal.console.blocks.len() > usize::from(opening)
    };
    let leaves_exam = fill(
        "Leave the exam for a new cluster? Your work in the exam is kept, and its clock keeps running.",
        &[],
    );
    let is_exam = controller
        .state()
        .activities
        .learning
        .lesson_and_step()
        .is_some_and(|it| it.0.starts_with("exam."));
    let question = if is_exam { &leaves_exam } else { question };
    let agrees = |w: web_sys::Window| w.confirm_with_message(question).unwrap_or(true);
    !is_used || web_sys::window().is_some_and(agrees)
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
        controller.dispatch(PageEvent::Notice(text));
    }
    let params = (*controller.state().session.params).clone();
    confirm_and_replace_cluster(
        controller,
        Params { options: requested.options, is_paper: requested.is_paper, scene: None, ..params },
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
        &fill("Start a new cluster? You can resume the current one under Share.", &[]),
    ) {
        replace_cluster(controller, params);
    }
}

pub(super) fn replace_cluster(controller: &Rc<Controller>, params: Params) {
    offer_way_back(controller, None);
    controller.dispatch(PageEvent::Open(Dialog::None));
    discard_queued_input(controller);
    match start_activity(controller, Activity::default(), Params { is_front_page: false, ..params })
    {
        Ok(_) => update_url(controller),
        Err(text) => controller.dispatch(PageEvent::Notice(text)),
    }
    offer_last_playground(controller);
}

pub(super) fn scene_params(params: Params, scene: Scene) -> Params {
    Params {
        options: scene.options.clone(),
        scene: Some(Rc::new(scene)),
        is_paper: false,
        ..params
    }
}

/// Reloads the page with another etcd release. Returns false if the user keeps a used session.
pub(crate) fn switch_profile(controller: &Rc<Controller>, profile: &str) -> bool {
    let is_confirmed = confirm_end_session(
        controller,
        &fill(
            "Start a new cluster with etcd {0}? You can resume the current one under Share.",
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
    let mut params = activity_params(controller);
    params.options.profile = profile.into();
    // Lessons and scenes fix their profile, so switching leaves them.
    (params.lesson, params.scene) = (None, None);
    let location = web_sys::window().map(|w| w.location());
    // The browser reports a failed navigation itself.
    let _ = location.map(|l| l.set_search(&params::to_query_string(&params)));
}
