//! The state of a session's terminals, and the events that the user's input causes in them.

use super::consoles::{Consoles, terminal_prompt};
use super::layout::Pane;
use super::page::Dialog;
use super::{Event, Workbench};
use crate::terminal::console::Console;
use crate::terminal::editor::{OpenFile, OpenFiles};
use crate::widgets::ByIdentity;
use host_query::{Completion, LineReport, PagedText, ShellPrompt};
use std::rc::Rc;
use world_view::HostView;

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct TerminalState {
    pub(crate) console: Rc<Console>,
    pub(crate) consoles: Consoles,
    /// Lines kept out of the history for now, since a command may read them, as with a password.
    pub(crate) pending_history: Vec<(u64, String)>,
    /// The latest completion response, with its call id.
    pub(crate) completion_reply: Option<Rc<(u64, Completion)>>,
    /// Files that programs have opened in the editor.
    pub(crate) open_files: Rc<OpenFiles>,
    /// For the live region of the console.
    pub(crate) announcement: String,
    /// The lines that the next announcement of a tip may not give away.
    pub(crate) withheld: Rc<[String]>,
    /// The line that a person has entered last, until it is sent.
    typed_line: Option<String>,
    /// The text in the pager, and whether that is the scrollback.
    pub(crate) pager: Option<(ByIdentity<PagedText>, bool)>,
    pub(crate) offered_line: Option<OfferedLine>,
}

/// The line of the tip that opened this cluster, until it runs.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct OfferedLine {
    pub(crate) line: String,
    pub(crate) machine: Option<String>,
    /// It is known once the cluster is ready.
    pub(crate) due_us: Option<primitives::Micros>,
}

/// A change of [`TerminalState`].
#[derive(Clone, Debug)]
pub(crate) enum TerminalEvent {
    /// A person has entered this line.
    Typed(String),
    /// A line went to the conductor.
    LineSent {
        call: u64,
        host: String,
        line: String,
    },
    /// A line will not run, because its cluster was left.
    LineDropped(String),
    /// An upload to this terminal has begun.
    Uploading {
        call: u64,
        host: String,
        name: String,
    },
    /// A click's action went to the conductor.
    ActionSent {
        call: u64,
        line: String,
    },
    Interrupted {
        typed: String,
    },
    /// Ctrl-Z.
    Suspended,
    /// Puts a text into the console's line.
    Insert(String),
    /// The editor with this id was closed in that terminal.
    EditorClosed(String, u64),
    /// For the live region of the console.
    Announce(String),
    ClearConsole,
    ClearTerminals,
    /// Switches to the console of this host.
    SwitchConsole(String),
    Split,
    /// The pane of this console has the focus.
    ActivatePane(Rc<str>),
    ClosePane,
    SearchScrollback,
    ClosePager,
}

impl From<TerminalEvent> for Event {
    fn from(event: TerminalEvent) -> Event {
        Event::Terminal(event)
    }
}

impl Workbench {
    pub(crate) fn reduce_terminal(&mut self, event: TerminalEvent) {
        match event {
            TerminalEvent::LineSent { call, host, line } => {
                let prompt = self.shell_prompt(&host);
                self.add_to_history(call, &host, &line);
                self.session.diagram.replays.freeze(&self.session.diagram.shown_frame);
                let is_typed = self.terminal.typed_line.take_if(|typed| *typed == line).is_some();
                let console = self.console_for_host(&host);
                console.add_line(call, prompt, line);
                if let Some(block) = console.block_mut(call) {
                    block.is_typed |= is_typed;
                }
                self.terminal.pager = None;
                self.collect_commands();
            }
            TerminalEvent::Typed(line) => self.terminal.typed_line = Some(line),
            TerminalEvent::LineDropped(line) => Rc::make_mut(&mut self.page.history).push(&line),
            TerminalEvent::Uploading { call, host, name } => {
                let prompt = self.shell_prompt(&host);
                self.console_for_host(&host).add_upload(call, prompt, &name);
            }
            TerminalEvent::ActionSent { call, line } => {
                let prompt = self.shell_prompt(&self.terminal.consoles.host);
                Rc::make_mut(&mut self.terminal.console).echo_action(call, prompt, line);
            }
            TerminalEvent::Interrupted { typed } => {
                let prompt = self.line_prompt(&self.terminal.consoles.host);
                Rc::make_mut(&mut self.terminal.console).show_interrupt(prompt, &typed);
            }
            TerminalEvent::Suspended => Rc::make_mut(&mut self.terminal.console).show_suspend(),
            TerminalEvent::Insert(text) => {
                let number = self.page.insert.as_ref().map_or(1, |last| last.0 + 1);
                self.page.insert = Some(Rc::new((number, text)));
                (self.page.dialog, self.terminal.pager) = (Dialog::None, None);
                self.reduce(Event::Show(Pane::Console));
            }
            TerminalEvent::EditorClosed(host, edit) => {
                Rc::make_mut(&mut self.terminal.open_files).close(&host, edit)
            }
            TerminalEvent::Announce(text) => self.terminal.announcement = text,
            TerminalEvent::ClearConsole => Rc::make_mut(&mut self.terminal.console).clear(),
            TerminalEvent::ClearTerminals => self.clear_terminals(),
            TerminalEvent::SwitchConsole(host) => self.switch_console(&host),
            TerminalEvent::Split => {
                // The line that was typed into the busy pane is most likely meant for the new one.
                let console = Rc::clone(&self.terminal.console);
                self.split_terminal();
                self.reduce(Event::Show(Pane::Console));
                if let Some(block) = console.blocks.iter().find(|it| console.is_queued(it)) {
                    self.reduce(TerminalEvent::Insert(block.line.clone()));
                }
            }
            TerminalEvent::ActivatePane(host) => self.activate_pane(&host),
            TerminalEvent::ClosePane => self.close_pane(&self.terminal.consoles.host.clone()),
            TerminalEvent::SearchScrollback => {
                let text = self.terminal.console.scrollback();
                let paged = PagedText { text, ignores_case: true, ..PagedText::default() };
                self.terminal.pager = Some((ByIdentity(paged.into()), true));
            }
            TerminalEvent::ClosePager => self.terminal.pager = None,
        }
    }

    /// Only a person's line pages or closes its console, so no script finds the terminal changed.
    pub(super) fn receive_line_report(&mut self, call: u64, report: LineReport) {
        let host = self.host_for_call(call);
        if let Some(ShellPrompt { machine, user, cwd }) = report.next_prompt {
            let prompt =
                terminal_prompt(&HostView { at: machine, user, cwd, ..HostView::default() });
            self.console_for_call(call).set_next_prompt(call, prompt);
        }
        if let Some(block) = self.console_for_call(call).block_mut(call).filter(|it| it.is_typed) {
            block.started_jobs = report.started_jobs;
        }
        let newest = self.console_named(&host).blocks.last();
        if !newest.is_some_and(|block| block.is_typed && block.calls.contains(&call)) {
            return;
        }
        if report.has_exited {
            self.close_console(&host);
        } else if host == self.terminal.consoles.host {
            if let Some(paged) = report.paged.as_ref().filter(|it| !it.stays_in_scrollback)
                && let Some(block) = self.console_for_call(call).block_mut(call)
            {
                block.output.remove_stdout(&paged.text);
            }
            self.terminal.pager = report.paged.map(|paged| (ByIdentity(paged.into()), false));
            if self.terminal.pager.is_some() {
                self.reduce(Event::Show(Pane::Console));
            }
        }
    }

    /// Opens a file, and shows the terminal of the command that asked for it.
    pub(crate) fn open_editor(&mut self, call: u64, edit: u64, path: String, text: String) {
        let host = self.host_for_call(call);
        self.switch_console(&host);
        self.reduce(Event::Show(Pane::Console));
        Rc::make_mut(&mut self.terminal.open_files).open(call, host, edit, path, text);
    }

    /// The file that the active terminal shows.
    pub(crate) fn edited_file(&self) -> Option<&Rc<OpenFile>> {
        self.terminal.open_files.iter().find(|open| open.host == self.terminal.consoles.host)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activity::workbench::terminal::TerminalEvent;
    use frame::FromLab;

    fn open(state: &mut Workbench, call: u64, edit: u64) {
        let path = format!("/root/{call}-{edit}");
        let text = String::new();
        state.reduce(Event::FromLab(FromLab::Edit { call, edit, path, text }));
    }

    fn shown_file(state: &Workbench) -> Option<&str> {
        state.edited_file().map(|editing| editing.path.as_str())
    }

    #[test]
    fn editors_open_one_after_the_other() {
        let mut state = Workbench::new(crate::session::params::parse(""));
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
        let mut state = Workbench::new(crate::session::params::parse(""));
        let host = |name: &str| world_view::HostView { name: name.into(), ..Default::default() };
        Rc::make_mut(&mut state.session.frame).hosts = vec![host("client"), host("node")];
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
