//! The page's Yew components, one per file.
//!
//! To work around yew#4092, every conditional child is wrapped in an element, lists are keyed, and
//! no component renders zero nodes.

mod action_bar;
pub(crate) mod app;
mod attached;
mod auto_scroll;
mod banner;
mod block;
mod cheat_sheet;
mod cluster_diagram;
mod comparison;
mod completions;
mod console;
mod drill;
mod editor;
mod events;
mod exam;
mod goals;
mod guidance;
mod handout;
mod header;
mod headline;
mod help;
mod history;
mod icons;
mod incident;
mod input;
mod inspector;
mod key_panel;
mod key_row;
mod kubernetes;
mod kubernetes_headline;
pub(crate) mod lazy;
mod lesson;
mod lesson_end;
mod library;
mod machines;
mod main_pane;
mod menu;
pub(crate) mod metrics;
mod modal;
mod nav;
mod offline;
mod present_bar;
mod prose;
mod question;
mod raft_log;
mod registry;
mod release_offer;
mod resume;
mod reveal;
mod scene_intro;
mod seek_progress;
mod sequence;
mod setup;
mod shapes;
mod share;
mod size;
mod snapshot;
mod snapshot_input;
mod splitter;
mod start_dialog;
mod step_bar;
mod tabs;
pub(crate) mod teaching;
mod time_controls;
mod timeline;
mod title;
mod upload;
mod welcome;
mod what_is_real;

use crate::controller::Controller;
use crate::language::current_language;
use crate::state::Event;
use draw::Language;
use frame::Action;
use std::rc::Rc;
use yew::{Callback, Html, html};

/// The session as a prop. Handles are equal if session and language match, so a component that
/// holds one re-renders when the language changes.
#[derive(Clone)]
pub(crate) struct ControllerHandle(pub Rc<Controller>, Language);

impl PartialEq for ControllerHandle {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0) && self.1 == other.1
    }
}

impl ControllerHandle {
    /// A handle with the current language.
    pub(crate) fn new(lab: &Rc<Controller>) -> ControllerHandle {
        ControllerHandle(Rc::clone(lab), current_language())
    }

    /// A callback that changes the page's state.
    pub(crate) fn event_callback<E>(&self, event: Event) -> Callback<E> {
        let lab = Rc::clone(&self.0);
        Callback::from(move |_| lab.dispatch(event.clone()))
    }

    /// A callback that acts on the cluster and echoes the command.
    pub(crate) fn action_callback<E>(&self, action: Action) -> Callback<E> {
        let lab = Rc::clone(&self.0);
        Callback::from(move |_| {
            lab.submit_button_action(action.clone());
        })
    }
}

/// A prop that is compared by identity, because comparing its content for every frame costs too much.
#[derive(Debug)]
pub(crate) struct ByIdentity<T>(pub Rc<T>);

impl<T> PartialEq for ByIdentity<T> {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0)
    }
}

impl<T> Clone for ByIdentity<T> {
    fn clone(&self) -> Self {
        ByIdentity(Rc::clone(&self.0))
    }
}

impl<T> std::ops::Deref for ByIdentity<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

/// Renders a command line without line breaks at the hyphens of flags, since users retype it.
pub(crate) fn render_command_line(line: &str) -> Html {
    if !line.contains('-') || line.contains('\n') {
        return html! { line.to_owned() };
    }
    let word = |(at, word): (usize, &str)| {
        html! { <span key={at} class="word">{ word.to_owned() }</span> }
    };
    line.split_inclusive(' ').enumerate().map(word).collect()
}
