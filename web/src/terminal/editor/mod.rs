//! The files that programs have opened in the editor. Each belongs to one terminal.

pub(crate) mod view;

use session_input::editor::{self, Launch, Reply};
use std::any::Any;
use std::cell::OnceCell;
use std::rc::Rc;

#[derive(Clone, Default)]
pub(crate) struct OpenFiles {
    open: Vec<Rc<OpenFile>>,
    /// The command line of the editor that opens next.
    launch: Launch,
}

/// A file in the editor.
#[derive(Clone, Default)]
pub(crate) struct OpenFile {
    call: u64,
    pub(crate) host: Rc<str>,
    pub(crate) edit: u64,
    pub(crate) path: String,
    pub(crate) text: String,
    pub(crate) launch: Launch,
    /// The number of replies so far, and the newest.
    pub(crate) reply: Option<(u32, Reply)>,
    /// The editor's buffer. It is here so that it survives while another terminal or session is
    /// shown, and type-erased so that its code stays out of the first download.
    pub(crate) session: Rc<OnceCell<Rc<dyn Any>>>,
}

impl OpenFile {
    /// Whether a replay opened it, and not a command that was entered on this page.
    pub(crate) fn is_revealed(&self) -> bool {
        self.call >= frame::session::REPLAYED_CALL_MIN
    }
}

impl PartialEq for OpenFile {
    fn eq(&self, other: &OpenFile) -> bool {
        let replies = |editing: &OpenFile| editing.reply.as_ref().map(|(count, _)| *count);
        Rc::ptr_eq(&self.session, &other.session) && replies(self) == replies(other)
    }
}

impl std::fmt::Debug for OpenFiles {
    fn fmt(&self, out: &mut std::fmt::Formatter) -> std::fmt::Result {
        out.debug_list().entries(self.open.iter().map(|editing| &editing.path)).finish()
    }
}

impl PartialEq for OpenFiles {
    fn eq(&self, other: &OpenFiles) -> bool {
        self.open == other.open
    }
}

impl OpenFiles {
    pub(crate) fn is_empty(&self) -> bool {
        self.open.is_empty()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &Rc<OpenFile>> {
        self.open.iter()
    }

    pub(crate) fn open(&mut self, call: u64, host: Rc<str>, edit: u64, path: String, text: String) {
        let launch = std::mem::take(&mut self.launch);
        self.open.push(Rc::new(OpenFile {
            call,
            host,
            edit,
            path,
            text,
            launch,
            ..OpenFile::default()
        }));
    }

    pub(crate) fn receive(&mut self, call: u64, edit: u64, event: editor::Event) {
        let found = self.open.iter_mut().find(|open| (open.call, open.edit) == (call, edit));
        match (event, found) {
            (editor::Event::Launched(launch), _) => self.launch = launch,
            (editor::Event::Replied(reply), Some(editing)) => {
                let count = editing.reply.as_ref().map_or(0, |(count, _)| *count);
                Rc::make_mut(editing).reply = Some((count + 1, reply));
            }
            (editor::Event::Replied(_), None) => {}
        }
    }

    /// Follows a replayed request. Keystrokes are not inputs, so the buffer restarts from the text that
    /// was last written to its file.
    pub(crate) fn replay_request(&mut self, host: &str, edit: u64, request: editor::Request) {
        let found = self.open.iter_mut().find(|open| (&*open.host, open.edit) == (host, edit));
        if let (Some(editing), editor::Request::Write { name, text, .. }) = (found, request)
            && (name == editing.launch.name || name == editing.path)
        {
            let editing = Rc::make_mut(editing);
            (editing.text, editing.session) = (text, Rc::default());
        }
    }

    /// Closes the editors of a command that has ended, for example because it was killed.
    pub(crate) fn close_for_call(&mut self, call: u64) {
        self.open.retain(|open| open.call != call);
    }

    pub(crate) fn close(&mut self, host: &str, edit: u64) {
        self.open.retain(|open| (&*open.host, open.edit) != (host, edit));
    }
}
