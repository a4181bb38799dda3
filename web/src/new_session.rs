//! Starts a different cluster or a scene, from the URL or the start dialog.
//!
//! A scene is a cluster prepared by a script. The script runs before the cluster is shown and
//! appears as the console's first block, so the user can see how it was set up.

use crate::activity::Activity;
use crate::controller::Controller;
use crate::language::fill;
use crate::params::{self, Params};
use crate::state::{Dialog, Event, State};
use draw::texts;
use frame::{HighlightTarget, OpeningScript, Scene};
use std::rc::Rc;

impl Controller {
    /// Loads the scene named in the URL and starts its session, or the default session if that
    /// fails.
    pub(crate) fn start_named_scene(self: &Rc<Self>, name: String, worker: web_sys::Worker) {
        let lab = Rc::clone(self);
        self.with_lesson_index(move |index| {
            let scene = index.and_then(|index| {
                let names: Vec<&str> = index.scenes.iter().map(|s| s.name.as_str()).collect();
                let text = texts("There is no scene {0}. The scenes are: {1}.");
                let unknown = fill(text, &[&name, &names.join(", ")]);
                index.scenes.iter().find(|scene| scene.name == name).cloned().ok_or(unknown)
            });
            let params = (*lab.state().params).clone();
            let (params, warning) = match scene {
                Ok(scene) => (scene_params(params, scene), None),
                Err(text) => (Params { scene: None, ..params }, Some(text)),
            };
            let state = State::new(params).with_page_state(&lab.state());
            lab.replace_state(state);
            warning.into_iter().for_each(|text| lab.dispatch(Event::Notice(text)));
            lab.start_session(worker.clone());
        });
    }

    /// The script to run at session start. Its console block is added immediately.
    pub(crate) fn prepare_startup_script(self: &Rc<Self>) -> Option<OpeningScript> {
        let scene = self.state().params.scene.clone()?;
        let script = scene.opening()?;
        let call = self.next_call_id();
        self.dispatch(Event::ActionSent { call, line: scene.script.clone() });
        Some(OpeningScript { call, script })
    }

    /// Once the session is ready, shows the tab and member that the scene is about.
    pub(crate) fn show_scene_highlights(self: &Rc<Self>) {
        let Some(scene) = self.state().params.scene.clone() else { return };
        self.open_highlighted_tab(&scene.picture);
        for spot in &scene.picture {
            if let HighlightTarget::Member(name) = spot {
                self.dispatch(Event::Select(Some(name.clone())));
            }
        }
    }

    /// Whether the session may end: it is unused, or the user confirms.
    pub(crate) fn confirm_end_session(&self, question: &str) -> bool {
        let is_used = {
            let state = self.state();
            // The scene's own block does not count as use.
            let opening = state.params.scene.as_ref().is_some_and(|scene| !scene.script.is_empty());
            state.console.blocks.len() > usize::from(opening)
        };
        let agrees = |w: web_sys::Window| w.confirm_with_message(question).unwrap_or(true);
        !is_used || web_sys::window().is_some_and(agrees)
    }

    /// Replaces this cluster with a scene.
    pub(crate) fn start_scene(self: &Rc<Self>, scene: &Scene) {
        let params = (*self.state().params).clone();
        self.confirm_and_replace_cluster(scene_params(params, scene.clone()));
    }

    /// Replaces this cluster with one whose members, release and seed come from a query string.
    pub(crate) fn start_from_query(self: &Rc<Self>, query: &str) {
        let requested = params::parse(query);
        for text in requested.warnings {
            self.dispatch(Event::Notice(text));
        }
        let params = (*self.state().params).clone();
        self.confirm_and_replace_cluster(Params {
            options: requested.options,
            scene: None,
            ..params
        });
    }

    /// Restarts the same cluster. It does not ask first, since discarding the state is the point.
    pub(crate) fn restart_cluster(self: &Rc<Self>) {
        let params = (*self.state().params).clone();
        self.replace_cluster(params);
    }

    pub(crate) fn confirm_and_replace_cluster(self: &Rc<Self>, params: Params) {
        if self.confirm_end_session(&fill(
            "Start a new cluster? You can resume the current one under Share.",
            &[],
        )) {
            self.replace_cluster(params);
        }
    }

    fn replace_cluster(self: &Rc<Self>, params: Params) {
        self.dispatch(Event::Open(Dialog::None));
        self.discard_queued_input();
        match self.start_activity(Activity::default(), Params { is_bare: false, ..params }) {
            Ok(_) => self.update_url(),
            Err(text) => self.dispatch(Event::Notice(text)),
        }
        self.offer_last_playground();
    }
}

fn scene_params(params: Params, scene: Scene) -> Params {
    Params { options: scene.options.clone(), scene: Some(Rc::new(scene)), ..params }
}
