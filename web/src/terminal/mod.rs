//! The terminal: consoles, the line editor, completion, `vi` and `nano`. Like a view, it gets its data
//! as props and sends requests to the page.

pub(crate) mod completion;
pub(crate) mod console;
pub(crate) mod editor;
pub(crate) mod key_names;
pub(crate) mod line_editor;
pub(crate) mod view;
pub(crate) mod words;

use crate::session::handle::{SessionHandle, SessionOwner};
use crate::widgets::Handle;
use editor::OpenFile;
use std::rc::Rc;
use yew::Callback;

/// A request about the active terminal.
#[derive(Clone)]
pub(crate) enum TerminalRequest {
    Enter(String),
    /// A click on a tip's button.
    Offer(host_query::Offer),
    /// Shows the tips that would solve the task.
    RevealTips,
    /// Makes the pane of this console the active one.
    Activate(Rc<str>),
    /// Opens a second pane.
    Split,
    ClosePane,
    /// Opens the scrollback in the pager.
    Search,
    ClosePager,
    /// The pixels to add to the size of the font.
    TextSize(u8),
    /// Ctrl-C, with the text that was typed but not entered.
    Interrupt {
        typed: String,
    },
    /// Ctrl-Z.
    Suspend,
    EndOfInput,
    Clear,
    /// For the live region.
    Announce(String),
    Focus,
    Maximise(bool),
    Completion(bool),
    Tips(bool),
    CloseEditor(Rc<OpenFile>),
    /// A file, or the reason why it cannot be read.
    Upload {
        host: String,
        name: String,
        content: Result<bytes::Bytes, String>,
    },
}

/// The page, as far as the terminal sees it. Handlers ask here, because props lag behind the state.
pub(crate) trait TerminalOwner: SessionOwner {
    fn active_host(&self) -> Rc<str>;
    fn shell_prompt(&self) -> String;
    fn edited_file(&self) -> Option<Rc<OpenFile>>;
    /// Outside the terminal, Escape belongs to the page.
    fn uses_escape(&self) -> bool;
    fn handle_terminal_request(self: Rc<Self>, request: TerminalRequest);
}

pub(crate) type TerminalHandle = Handle<dyn TerminalOwner>;

impl TerminalHandle {
    fn session(&self) -> SessionHandle {
        SessionHandle::new(&(Rc::clone(self) as _))
    }

    fn request(&self, request: TerminalRequest) {
        Rc::clone(self).handle_terminal_request(request);
    }

    fn callback<E>(&self, request: TerminalRequest) -> Callback<E> {
        let terminal = self.clone();
        Callback::from(move |_| terminal.request(request.clone()))
    }
}
