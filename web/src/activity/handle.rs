//! An activity's access to the page. Its components read their props and the session, and send
//! messages. The page decides how to carry those out.

use super::drill::update::DrillEvent;
use super::event::ActivityEvent;
use super::lesson::update::LessonEvent;
use super::puzzle::update::PuzzleEvent;
use super::story::update::StoryEvent;
use super::workbench::Event;
use super::workbench::page::PageEvent;
use super::workbench::terminal::TerminalEvent;
use crate::session::handle::{Request, SessionHandle, SessionOwner};
use crate::session::section::Section;
use crate::views::board::BoardEvent;
use crate::widgets::{ByIdentity, Handle};
use draw::story::{Place, Subject};
use frame::board::Puzzle;
use frame::board::whiteboard::Logs;
use std::rc::Rc;
use yew::prelude::*;

#[expect(clippy::large_enum_variant, reason = "a message is handled as soon as it is sent")]
pub(crate) enum Message {
    Rules(ActivityEvent),
    Workbench(Event),
    Session(Request),
    Page(PageRequest),
}

/// What needs a download, another session or another part of the page.
#[derive(Clone)]
pub(crate) enum PageRequest {
    OpenSection(Section),
    /// Downloads the library's contents.
    LoadLibrary,
    Present,
    OpenLesson(String),
    /// Goes on after a lesson's end: to the assignment, the next lesson or the library.
    OpenNextLesson,
    /// Ends the lesson, and shows the library.
    LeaveLesson,
    /// Opens the incident with this id, with new details.
    OpenIncident(String),
    /// Opens an exam with this seed, or with new details.
    OpenExam(String, Option<u64>),
    Exam(ExamRequest),
    OpenDrill(String),
    OpenPracticePage,
    LeaveDrill,
    OpenPuzzle(String),
    RestartPuzzle(ByIdentity<Puzzle>),
    Board(BoardEvent),
    OpenWhiteboard(Logs),
    /// Puts the whiteboard's logs into the URL, in which form they are given.
    StoreLogs(String),
    /// An exercise with this id that needs no session has been solved.
    RecordSolved(&'static str),
    OpenStory(Place),
    /// Brings the story's session to its scene and phase.
    ShowStory,
    /// Queries what the story's picture shows.
    QueryStory(Subject),
    SkipStory,
    TakeOverStory,
}

#[derive(Clone, Copy)]
pub(crate) enum ExamRequest {
    Start,
    SwitchTask(usize),
    Flag,
    UndoReset,
    /// The candidate hands in, with this many tasks flagged or not started.
    HandIn(usize),
    TimeUp,
    Retake,
}

/// The page, as far as an activity's components see it.
pub(crate) trait ActivityOwner: SessionOwner {
    fn handle_activity_message(self: Rc<Self>, message: Message);
}

pub(crate) type ActivityHandle = Handle<dyn ActivityOwner>;

impl ActivityHandle {
    pub(crate) fn session(&self) -> SessionHandle {
        SessionHandle::new(&(Rc::clone(self) as _))
    }

    pub(crate) fn send(&self, message: impl Into<Message>) {
        Rc::clone(self).handle_activity_message(message.into());
    }

    pub(crate) fn callback<E>(&self, message: impl Into<Message> + Clone + 'static) -> Callback<E> {
        let page = self.clone();
        Callback::from(move |_| page.send(message.clone()))
    }

    pub(crate) fn render_button(
        &self,
        text: AttrValue,
        class: &'static str,
        testid: &'static str,
        message: impl Into<Message> + Clone + 'static,
    ) -> Html {
        let onclick: Callback<MouseEvent> = self.callback(message);
        html! { <button key={testid} {class} data-testid={testid} {onclick}>{ text }</button> }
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
    Rules(LessonEvent, DrillEvent, StoryEvent, PuzzleEvent),
    Workbench(Event, PageEvent, TerminalEvent),
    Session(Request),
    Page(PageRequest, ExamRequest)
);

impl From<ExamRequest> for PageRequest {
    fn from(request: ExamRequest) -> PageRequest {
        PageRequest::Exam(request)
    }
}
