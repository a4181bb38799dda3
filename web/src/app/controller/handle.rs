//! The controller as a prop, and the callbacks that use it.

use super::Controller;
use crate::activity::workbench::Event;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::session::handle::Request;
use crate::widgets::Handle;
use session_input::Action;
use std::rc::Rc;
use yew::prelude::*;

pub(crate) type ControllerHandle = Handle<Controller>;

impl ControllerHandle {
    /// A callback that changes the page's state.
    pub(crate) fn event_callback<E>(&self, event: impl Into<Event>) -> Callback<E> {
        let controller = Rc::clone(self);
        let event = event.into();
        Callback::from(move |_| controller.dispatch(event.clone()))
    }

    /// A callback that acts on the cluster and echoes the command.
    pub(crate) fn action_callback<E>(&self, action: Action) -> Callback<E> {
        self.session().callback(Request::Act(action))
    }

    pub(crate) fn on_click(
        &self,
        action: impl Fn(&Rc<Controller>) + 'static,
    ) -> Callback<MouseEvent> {
        let controller = Rc::clone(self);
        Callback::from(move |_| action(&controller))
    }

    pub(crate) fn close_dialog_callback(&self) -> Callback<()> {
        self.event_callback(PageEvent::Open(Dialog::None))
    }
}
