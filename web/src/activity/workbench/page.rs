//! The state that belongs to the page and not to one session: settings, panes, dialogs and notices.

use super::Event;
use super::layout::Pane;
use super::library::Library;
use super::settings::Settings;
use crate::activity::learner::Learner;
use crate::session::section::Section;
use crate::terminal::line_editor::History;
use crate::views::{Tab, View};
use crate::widgets::ByIdentity;
use draw::registry::KeyPicture;
use std::rc::Rc;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct PageState {
    pub(crate) reduced_motion: bool,
    /// The page is idle: there has been no user input for a while.
    pub(crate) is_idle: bool,
    pub(crate) history: Rc<History>,
    pub(crate) settings: Settings,
    /// The last text inserted into the input line from elsewhere, with a sequence number.
    pub(crate) insert: Option<Rc<(u64, String)>>,
    /// The pane that a small screen shows.
    pub(crate) pane: Pane,
    /// The open detail tab.
    pub(crate) tab: Option<Tab>,
    /// See [`super::Workbench::view`].
    pub(crate) chosen_view: View,
    pub(crate) key_picture: KeyPicture,
    pub(crate) keepalives: bool,
    pub(crate) hides_heartbeats: bool,
    /// Presenter mode is on.
    pub(crate) is_presenting: bool,
    /// The presenter has turned the screen black.
    pub(crate) is_blank: bool,
    /// The user has been told that the storage is full or blocked.
    pub(crate) has_storage_warning: bool,

    pub(crate) dialog: Dialog,
    /// The id of the whiteboard's question that the teacher has last chosen to assign.
    pub(crate) question: Option<String>,
    /// The id of the demonstration that the teacher has last chosen to assign.
    pub(crate) assigned_draft: Option<String>,
    /// The editor of demonstrations, while it is open.
    pub(crate) editor: Option<ByIdentity<super::editor::Editor>>,
    /// Dismissible warnings for the banner.
    pub(crate) notices: Rc<Vec<String>>,
    pub(crate) library: Rc<Library>,
    pub(crate) learner: Rc<Learner>,
    /// The etcd release for the drills that work in it: the playground's.
    pub(crate) drill_release: String,
    pub(crate) presenter_window: Option<ByIdentity<web_sys::Window>>,
    /// The second wasm module has loaded.
    pub(crate) has_second_module: bool,
    /// The size of the window, in pixels.
    pub(crate) window: (i32, i32),
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Dialog {
    #[default]
    None,
    WhatIsReal,

    Help,
    CheatSheet,
    Snapshot,
    Start,
    Share,
    Report,
    /// Print slides. From a lesson, it is all that the presentation was opened for.
    Slides {
        ends_presentation: bool,
    },
    Overview,
    ExamResult,
    /// The result of an attempt that need not be the shown one.
    PastResult,
    Work,
    Assignment,
    Linearizability,
}

/// A change of [`PageState`].
#[derive(Clone, Debug)]
pub(crate) enum PageEvent {
    Settings(Settings),
    Library(Rc<Library>),
    PresenterWindow(Option<ByIdentity<web_sys::Window>>),
    Section(Section),
    View(View),
    KeyPicture(KeyPicture),
    Keepalives(bool),
    Heartbeats(bool),
    Present(bool),
    Blank(bool),
    Open(Dialog),
    AssignQuestion(String),
    AssignDraft(String),
    Editor(Option<ByIdentity<super::editor::Editor>>),
    Dismiss(usize),
    Notice(String),
    /// The store could not write. The user is told once.
    StorageFull,
    ReducedMotion(bool),
    Idle(bool),
    WindowResized((i32, i32)),
    /// The second wasm module has loaded.
    SecondModuleLoaded,
}

impl From<PageEvent> for Event {
    fn from(event: PageEvent) -> Event {
        Event::Page(event)
    }
}

impl PageState {
    pub(crate) fn new(params: &crate::session::params::Params) -> PageState {
        PageState {
            notices: Rc::new(params.warnings.clone()),
            is_presenting: params.is_presented,
            library: Rc::new(Library { section: params.section, ..Library::default() }),
            window: (1366, 768),
            drill_release: params.options.profile.clone(),
            ..PageState::default()
        }
    }

    fn show_section(&mut self, section: Section) {
        self.library = Rc::new(Library { section: Some(section), ..self.library.to_closed() });
        (self.dialog, self.is_presenting) = (Dialog::None, false);
    }

    pub(crate) fn reduce(&mut self, event: PageEvent) {
        match event {
            PageEvent::Settings(settings) => self.settings = settings,
            PageEvent::Library(library) => self.library = library,
            PageEvent::PresenterWindow(window) => self.presenter_window = window,
            PageEvent::View(view) => self.chosen_view = view,
            PageEvent::KeyPicture(picture) => self.key_picture = picture,
            PageEvent::Keepalives(on) => self.keepalives = on,
            PageEvent::Heartbeats(on) => self.hides_heartbeats = !on,
            PageEvent::Present(on) => (self.is_presenting, self.is_blank) = (on, false),
            PageEvent::Blank(on) => self.is_blank = on,
            PageEvent::Open(dialog) => self.dialog = dialog,
            PageEvent::AssignQuestion(id) => {
                self.question = Some(id);
                self.show_section(Section::Assignments);
            }
            PageEvent::AssignDraft(id) => {
                self.assigned_draft = Some(id);
                self.show_section(Section::Assignments);
            }
            PageEvent::Section(section) => self.show_section(section),
            PageEvent::Editor(editor) => self.editor = editor,
            PageEvent::Dismiss(index) if index < self.notices.len() => {
                Rc::make_mut(&mut self.notices).remove(index);
            }
            PageEvent::Dismiss(_) => {}
            PageEvent::Notice(text) if self.notices.contains(&text) => {}
            PageEvent::Notice(text) => Rc::make_mut(&mut self.notices).push(text),
            PageEvent::StorageFull => {
                if !std::mem::replace(&mut self.has_storage_warning, true) {
                    self.reduce(PageEvent::Notice(crate::browser::language::fill(
                        "The browser's storage is full or blocked, so only this tab has your latest \
                         work. Save it to a file, or make room, under Your work in the menu.",
                        &[],
                    )));
                }
            }
            PageEvent::ReducedMotion(on) => self.reduced_motion = on,
            PageEvent::WindowResized(size) => self.window = size,
            PageEvent::Idle(on) => self.is_idle = on,
            PageEvent::SecondModuleLoaded => self.has_second_module = true,
        }
    }
}
