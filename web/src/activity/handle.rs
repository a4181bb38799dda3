//! An activity's access to the page. Its components read their props and the session, and send
//! messages. The page decides how to carry those out.

use super::Activity;
use super::drill::update::DrillEvent;
use super::event::ActivityEvent;
use super::learner::LearnerEvent;
use super::learner::assignment::AssignmentEvent;
use super::lesson::exam::update::ExamEvent;
use super::lesson::update::LessonEvent;
use super::link::Link;
use super::puzzle::update::PuzzleEvent;
use super::slides::update::SlidesEvent;
use super::state::State;
use super::workbench::Event;
use super::workbench::library::Resource;
use super::workbench::page::{Dialog, PageEvent};
use super::workbench::terminal::TerminalEvent;
use crate::session::handle::{Request, SessionHandle, SessionOwner};
use crate::session::section::Section;
use crate::views::board::BoardEvent;
use crate::widgets::{Handle, capture, keep};
use lesson_data::Scene;
use std::cell::Ref;
use std::rc::Rc;
use yew::prelude::*;

pub(crate) enum Message {
    Rules(ActivityEvent),
    Workbench(Event),
    Session(Request),
    Page(PageRequest),
}

/// What needs a download, another session or another part of the page.
#[derive(Clone)]
pub(crate) enum PageRequest {
    Open(Link),
    /// Opens the stored session with this key.
    OpenStored(String),
    /// Opens a session from its link or the text of its file.
    OpenSession(String),
    OpenSection(Section),
    /// Opens a section, with the reason why one of its activities could not be loaded.
    Report(Section, String),
    /// Replaces the playground, after asking.
    StartScene(Rc<Scene>),
    Load(Resource),
    Present,
    Board(BoardEvent),
    /// Puts the whiteboard's logs into the URL, in which form they are given.
    StoreLogs(String),
}

/// The page, as far as an activity's components see it.
pub(crate) trait ActivityOwner: SessionOwner {
    fn state(&self) -> Ref<'_, State>;

    /// The activities that have a session, shown or suspended.
    fn running_activities(&self) -> Vec<Activity>;

    fn handle_activity_message(self: Rc<Self>, message: Message);

    /// Calls `then` once the download has ended, or at once if there is no need for one.
    fn download(self: Rc<Self>, resource: Resource, then: Rc<dyn Fn()>);
}

pub(crate) type ActivityHandle = Handle<dyn ActivityOwner>;

impl ActivityHandle {
    pub(crate) fn session(&self) -> SessionHandle {
        SessionHandle::new(&(Rc::clone(self) as _))
    }

    pub(crate) fn send(&self, message: impl Into<Message>) {
        Rc::clone(self).handle_activity_message(message.into());
    }

    pub(crate) fn when_loaded(&self, resource: Resource, then: impl Fn(&ActivityHandle) + 'static) {
        let page = self.clone();
        Rc::clone(self).download(resource, Rc::new(move || then(&page)));
    }

    pub(crate) fn on_click(
        &self,
        action: impl Fn(&ActivityHandle) + 'static,
    ) -> Callback<MouseEvent> {
        let page = self.clone();
        Callback::from(move |_| action(&page))
    }

    pub(crate) fn close_dialog_callback(&self) -> Callback<()> {
        self.callback(PageEvent::Open(Dialog::None))
    }

    pub(crate) fn callback<E>(&self, message: impl Into<Message> + Clone + 'static) -> Callback<E> {
        let page = self.clone();
        Callback::from(move |_| page.send(message.clone()))
    }
}

macro_rules! message_from {
    ($($variant:ident($($source:ty),*)),*) => {$($(
        impl From<$source> for Message {
            fn from(source: $source) -> Message {
                Message::$variant(source.into())
            }
        }
    )*)*};
}

message_from!(
    Rules(
        LessonEvent,
        ExamEvent,
        DrillEvent,
        SlidesEvent,
        PuzzleEvent,
        LearnerEvent,
        AssignmentEvent
    ),
    Workbench(Event, PageEvent, TerminalEvent),
    Session(Request),
    Page(PageRequest, Link)
);

impl From<Link> for PageRequest {
    fn from(link: Link) -> PageRequest {
        PageRequest::Open(link)
    }
}

/// Redraws a running clock every second, and lets the store see the date.
#[hook]
pub(crate) fn use_ticks(page: &ActivityHandle, is_running: bool) {
    let redraw = use_force_update();
    let tick = capture!([page], move || {
        page.send(LearnerEvent::Tick);
        redraw.force_update();
    });
    use_effect_with(is_running, move |is_running| {
        keep(is_running.then(|| gloo::timers::callback::Interval::new(1000, tick)))
    });
}
