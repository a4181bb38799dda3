//! Components and hooks that several features share, and the controller as a prop.
//!
//! In all views, to work around yew#4092, every conditional child is wrapped in an element, lists are keyed, and
//! no component renders zero nodes.

pub(crate) mod auto_scroll;
pub(crate) mod cells;
pub(crate) mod goals;
pub(crate) mod icons;
pub(crate) mod menu;
pub(crate) mod modal;
pub(crate) mod player;
pub(crate) mod reveal;
pub(crate) mod shapes;
pub(crate) mod size;

use crate::page::language::current_language;
use crate::session::controller::Controller;
use crate::state::Event;
use draw::Language;
use frame::Action;
use std::rc::Rc;
use yew::{Callback, Html, html};

/// The session as a prop. Handles are equal if session and language match, so a component that
/// holds one re-renders when the language changes.
#[derive(Clone)]
pub(crate) struct ControllerHandle(Rc<Controller>, Language);

impl PartialEq for ControllerHandle {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.0, &other.0) && self.1 == other.1
    }
}

impl std::ops::Deref for ControllerHandle {
    type Target = Rc<Controller>;

    fn deref(&self) -> &Rc<Controller> {
        &self.0
    }
}

impl ControllerHandle {
    /// A handle with the current language.
    pub(crate) fn new(controller: &Rc<Controller>) -> ControllerHandle {
        ControllerHandle(Rc::clone(controller), current_language())
    }

    /// A callback that changes the page's state.
    pub(crate) fn event_callback<E>(&self, event: impl Into<Event>) -> Callback<E> {
        let controller = Rc::clone(&self.0);
        let event = event.into();
        Callback::from(move |_| controller.dispatch(event.clone()))
    }

    /// A callback that acts on the cluster and echoes the command.
    pub(crate) fn action_callback<E>(&self, action: Action) -> Callback<E> {
        let controller = Rc::clone(&self.0);
        Callback::from(move |_| {
            controller.submit_button_action(action.clone());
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
