//! Carries out the messages of the activities' components.

use super::effects::send;
use super::{Controller, address, drill, exam, lesson, manual, puzzle, scenario, story};
use crate::activity::handle::{ActivityHandle, ActivityOwner, Message, PageRequest};
use crate::activity::learner::progress::StepOutcome;
use crate::activity::puzzle::update::PuzzleEvent;
use crate::activity::workbench::page::{Dialog, PageEvent};
use crate::app::library::{open_section, with_library};
use crate::app::presenting::set_presenting;
use crate::session::handle::SessionOwner;
use std::rc::Rc;

impl Controller {
    pub(crate) fn activity(self: &Rc<Self>) -> ActivityHandle {
        ActivityHandle::new(&(Rc::clone(self) as _))
    }
}

/// Does what the screen's primary button does.
pub(super) fn press_primary(controller: &Rc<Controller>) {
    let primary = controller.state().screen().primary;
    primary.into_iter().for_each(|message| controller.activity().send(message));
}

impl ActivityOwner for Controller {
    fn handle_activity_message(self: Rc<Self>, message: Message) {
        match message {
            Message::Rules(event) => send(&self, event),
            Message::Workbench(event) => self.dispatch(event),
            Message::Session(request) => self.handle_request(request),
            Message::Page(request) => handle_page_request(&self, request),
        }
    }
}

fn handle_page_request(controller: &Rc<Controller>, request: PageRequest) {
    match request {
        PageRequest::OpenSection(section) => open_section(controller, section),
        PageRequest::LoadLibrary => with_library(controller, |_| {}),
        PageRequest::Present => set_presenting(controller, true),
        PageRequest::OpenLesson(id) => lesson::begin_lesson(controller, id),
        PageRequest::OpenNextLesson => lesson::open_next_lesson(controller),
        PageRequest::LeaveLesson => lesson::exit_to_library(controller),
        PageRequest::OpenIncident(id) => scenario::start_incident(controller, id),
        PageRequest::OpenExam(id, seed) => {
            controller.dispatch(PageEvent::Open(Dialog::None));
            exam::open_exam(controller, id, seed);
        }
        PageRequest::Exam(request) => exam::handle_request(controller, request),
        PageRequest::OpenDrill(id) => {
            controller.dispatch(PageEvent::Open(Dialog::None));
            drill::start_drill(controller, id);
        }
        PageRequest::OpenPracticePage => drill::show_practice_page(controller),
        PageRequest::LeaveDrill => drill::leave_drill(controller),
        PageRequest::OpenPuzzle(id) => puzzle::begin_puzzle(controller, id),
        PageRequest::RestartPuzzle(it) => puzzle::restart_puzzle(controller, &it),
        PageRequest::Board(event) => manual::board_callback(controller).emit(event),
        PageRequest::OpenWhiteboard(logs) => puzzle::open_whiteboard(controller, Some(&logs)),
        PageRequest::StoreLogs(logs) => {
            puzzle::store_logs(controller, logs);
            address::update_url(controller);
        }
        PageRequest::RecordSolved(id) => {
            send(controller, PuzzleEvent::Solved(id, StepOutcome::Unaided))
        }
        PageRequest::OpenStory(place) => story::open_story(controller, place),
        PageRequest::ShowStory => story::show_story_moment(controller),
        PageRequest::QueryStory(subject) => story::query_subject(controller, subject),
        PageRequest::SkipStory => story::skip_story(controller),
        PageRequest::TakeOverStory => story::take_over(controller),
    }
}
