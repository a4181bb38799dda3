//! The files that programs have opened in the editor. Each belongs to one terminal.

pub(crate) mod view;

use crate::page::layout::Pane;
use crate::session::controller::Controller;
use crate::state::{Event, State};
use frame::editor::{self, Launch, Reply};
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
    pub(crate) fn is_replayed(&self) -> bool {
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

impl State {
    /// Opens a file, and shows the terminal of the command that asked for it.
    pub(crate) fn open_editor(&mut self, call: u64, edit: u64, path: String, text: String) {
        let host = self.host_for_call(call);
        self.switch_console(&host);
        self.reduce(Event::Show(Pane::Console));
        let edits = Rc::make_mut(&mut self.terminal.open_files);
        let launch = std::mem::take(&mut edits.launch);
        let editing = OpenFile { call, host, edit, path, text, launch, ..OpenFile::default() };
        edits.open.push(Rc::new(editing));
    }

    /// The file that the active terminal shows.
    pub(crate) fn edited_file(&self) -> Option<&Rc<OpenFile>> {
        self.terminal.open_files.open.iter().find(|open| open.host == self.terminal.consoles.host)
    }
}

/// Closes the first terminal's editor without saving. A lesson's commands run there, and would
/// wait for it for ever.
pub(crate) fn close_first_editor(controller: &Rc<Controller>) {
    let edits = controller.state().terminal.open_files.clone();
    let hosts = controller.state().console_names();
    for open in edits.open.iter().filter(|open| Some(&open.host) == hosts.first()) {
        controller.finish_edit(&open.host, open.edit, None);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::terminal::TerminalEvent;
    use frame::FromLab;

    fn open(state: &mut State, call: u64, edit: u64) {
        let path = format!("/root/{call}-{edit}");
        let text = String::new();
        state.reduce(Event::FromLab(FromLab::Edit { call, edit, path, text }));
    }

    fn shown_file(state: &State) -> Option<&str> {
        state.edited_file().map(|editing| editing.path.as_str())
    }

    #[test]
    fn editors_open_one_after_the_other() {
        let mut state = State::new(crate::session::params::parse(""));
        open(&mut state, 1, 4);
        open(&mut state, 1, 5);
        assert_eq!(shown_file(&state), Some("/root/1-4"));
        state.reduce(TerminalEvent::EditorClosed("client".into(), 4));
        assert_eq!(shown_file(&state), Some("/root/1-5"));
        state.reduce(TerminalEvent::EditorClosed("client".into(), 5));
        assert_eq!(shown_file(&state), None);
    }

    #[test]
    fn an_editor_stays_with_its_terminal_and_ends_with_its_command() {
        let mut state = State::new(crate::session::params::parse(""));
        let host = |name: &str| frame::HostView { name: name.into(), ..Default::default() };
        Rc::make_mut(&mut state.frame).hosts = vec![host("client"), host("node")];
        for (call, host) in [(1, "client"), (2, "node")] {
            state.reduce(TerminalEvent::LineSent { call, host: host.into(), line: "vi f".into() });
            open(&mut state, call, 1);
        }
        assert_eq!(
            (&*state.terminal.consoles.host, shown_file(&state)),
            ("node", Some("/root/2-1"))
        );
        state.reduce(TerminalEvent::EditorClosed("node".into(), 1));
        assert_eq!(shown_file(&state), None);
        state.switch_console("client");
        assert_eq!(shown_file(&state), Some("/root/1-1"));
        let (output, after) = Default::default();
        state.reduce(Event::FromLab(FromLab::Done { call: 1, code: 130, output, after }));
        assert_eq!(shown_file(&state), None);
    }
}
