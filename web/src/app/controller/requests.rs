//! Carries out the requests of the views and the terminal.

use super::Controller;
use super::effects::{notify, send};
use super::idle::record_activity;
use super::input_queue::{has_queued_input, submit_input};
use super::seek::{can_seek, seek, seek_time, visit};
use crate::activity::event::{ActivityEvent, Signal};
use crate::activity::update::Input;
use crate::activity::workbench::Event;
use crate::activity::workbench::layout::Pane;
use crate::activity::workbench::page::PageEvent;
use crate::activity::workbench::settings::Settings;
use crate::activity::workbench::terminal::TerminalEvent;
use crate::app::controller::interventions::{run_to_reaction, time_out};
use crate::app::controller::other_cluster::open_other_cluster;
use crate::browser::dom::{element_by_selector, element_by_testid, focus};
use crate::browser::promise::Deferred;
use crate::session::HOST;
use crate::session::branches::{BranchEvent, SeekTarget};
use crate::session::connection::Connection;
use crate::session::handle::{Request, SessionHandle, SessionOwner};
use crate::session::state::SessionState;
use crate::terminal::editor::OpenFile;
use crate::terminal::{TerminalHandle, TerminalOwner, TerminalRequest};
use bytes::Bytes;
use draw::offered::Origin;
use frame::{FromLab, ToLab};
use host_query::Offer;
use session_input::{Action, SessionInput, Speed};
use std::cell::Ref;
use std::rc::Rc;

impl Controller {
    pub(crate) fn session(self: &Rc<Self>) -> SessionHandle {
        SessionHandle::new(&(Rc::clone(self) as _))
    }

    pub(crate) fn terminal(self: &Rc<Self>) -> TerminalHandle {
        TerminalHandle::new(&(Rc::clone(self) as _))
    }

    /// Runs a line that a person has typed, or has chosen in a tip. Only such a line opens the pager.
    pub(super) fn enter(self: &Rc<Self>, host: &str, line: String) {
        let line = super::hidden_lines::prepare_entry(self, host, line);
        self.dispatch(TerminalEvent::Typed(line.clone()));
        self.run_line(host, line);
    }

    /// Runs a view's command in a terminal of that machine in which it works.
    pub(crate) fn run_command(self: &Rc<Self>, host: &str, line: &str) -> Option<Deferred> {
        let (host, line) = self.state().place_command(host, line, Origin::View);
        self.run_line(&host, line)
    }

    /// Shows a console and runs a line there. The keyboard, tips and every button come through here.
    /// There is no result if the open lesson enters the line itself.
    pub(crate) fn run_line(self: &Rc<Self>, host: &str, line: String) -> Option<Deferred> {
        self.dispatch(TerminalEvent::SwitchConsole(host.into()));
        let host = self.active_host();
        // A script plays in the first terminal.
        let is_first = self.state().session.frame.hosts.first().is_none_or(|it| *it.name == *host);
        if is_first && self.follow_script(&line) {
            return None;
        }
        let command =
            submit_input(self, Input::Line { host: host.to_string(), line: line.clone() });
        submit_input(self, Input::ResumeAfterSeek);
        notify(self, Signal::LineEntered(line));
        Some(command)
    }

    /// Returns true if the open lesson takes the line as its next command, and enters it itself.
    pub(super) fn follow_script(self: &Rc<Self>, line: &str) -> bool {
        let code = self.lazy_functions.get().filter(|_| !has_queued_input(self));
        let is_next = code.is_some_and(|code| (code.is_next_in_script)(&self.state(), line));
        if is_next {
            send(self, Signal::FollowScript);
        }
        is_next
    }
}

impl SessionOwner for Controller {
    fn session_state(&self) -> Ref<'_, SessionState> {
        Ref::map(self.state(), |state| &state.session)
    }

    fn connection(&self) -> &Connection {
        &self.connection
    }

    fn is_idle(&self) -> bool {
        self.state().page.is_idle
    }

    fn can_leave_present(&self) -> bool {
        can_seek(self) && !self.state().should_queue_input()
    }

    fn handle_request(self: Rc<Self>, request: Request) {
        match request {
            Request::Act(action) => self.submit_button_action(action),
            Request::Intervene(command) => drop(submit_input(&self, Input::Intervention(command))),
            Request::TimeOut(names) => time_out(&self, &names),
            Request::Deliver { arrives_us } => run_to_reaction(&self, arrives_us),
            Request::Run { host, line, on_end } => {
                let command = self.run_command(&host, &line);
                if let Some((command, on_end)) = command.zip(on_end) {
                    yew::platform::spawn_local(async move {
                        command.command_result().await.into_iter().for_each(|it| on_end.emit(it));
                    });
                }
            }
            Request::Enter(line) => drop(self.run_line(HOST, line)),
            Request::InsertCommand(line) => {
                let (host, line) = self.state().place_command(HOST, &line, Origin::View);
                self.dispatch(TerminalEvent::SwitchConsole(host));
                self.dispatch(TerminalEvent::Insert(line));
            }
            Request::Insert(text) => self.dispatch(TerminalEvent::Insert(text)),
            Request::OpenTerminal(host) => {
                self.dispatch(TerminalEvent::SwitchConsole(host));
                focus_console(&self);
            }
            Request::Select(name) => self.dispatch(Event::Select(name)),
            Request::Subjects(subjects) => self.change_state(|it| it.session.subjects = subjects),
            Request::Why(question) => send(&self, question),
            Request::CloseExplanation => self.dispatch(Event::CloseExplanation),
            Request::Walkthrough(event) => {
                self.change_state(|it| it.session.diagram.reduce_walkthrough(event))
            }
            Request::Replay(event) => self.dispatch(Event::Replay(event)),
            Request::SeekTime(time_us) => drop(seek_time(&self, None, time_us)),
            Request::Seek(target) => drop(seek(&self, target)),
            Request::OpenBranch { branch, plays } => {
                let moment = branch.log.end();
                self.dispatch(Event::Branches(BranchEvent::Add(branch)));
                let branch = self.session_state().branches.all.len() - 1;
                seek(&self, SeekTarget { branch, moment, plays });
            }
            Request::TryInBranch(lines) => {
                let state = self.session_state();
                let branch = state.branches.fork(state.branches.current, state.moment());
                let [fastest, own] =
                    [Speed::Max, state.speed()].map(|value| Action::Speed { value }.as_command());
                drop(state);
                self.dispatch(Event::CloseExplanation);
                Rc::clone(&self).handle_request(Request::OpenBranch { branch, plays: true });
                let host = self.active_host();
                for line in lines {
                    // Nobody should wait half a minute for a pod.
                    let is_pause = line.starts_with("sleep ");
                    self.enter(
                        &host,
                        if is_pause { format!("{fastest}; {line}; {own}") } else { line },
                    );
                }
                focus_console(&self);
            }
            Request::Visit { times_us, ask } => {
                visit(&self, &times_us, &*ask);
                send(&self, ActivityEvent::Help);
            }
            Request::Label(label) => self.change_state(|it| it.session.pressed_label = Some(label)),
            Request::ShowKeys => self.dispatch(Event::Tab(Some(crate::views::Tab::Keys))),
            Request::KeyPicture(picture) => self.dispatch(PageEvent::KeyPicture(picture)),
            Request::Redraw => self.redraw_after_switch(),
        }
    }
}

impl TerminalOwner for Controller {
    fn active_host(&self) -> Rc<str> {
        Rc::clone(&self.state().terminal.consoles.host)
    }

    fn shell_prompt(&self) -> String {
        self.state().shell_prompt(&self.active_host())
    }

    fn edited_file(&self) -> Option<Rc<OpenFile>> {
        self.state().edited_file().cloned()
    }

    fn uses_escape(&self) -> bool {
        self.state().page.is_presenting
    }

    fn handle_terminal_request(self: Rc<Self>, request: TerminalRequest) {
        let host = self.active_host();
        let settings = self.state().page.settings;
        match request {
            TerminalRequest::Enter(line) if line.is_empty() && self.state().takes_empty_line() => {
                send(&self, Signal::EmptyLine)
            }
            TerminalRequest::Enter(line) => self.enter(&host, line),
            TerminalRequest::Offer(Offer { line, cluster: None }) => {
                let (host, line) = self.state().place_command(&host, &line, Origin::Tip);
                self.enter(&host, line);
                focus_console(&self);
            }
            TerminalRequest::Offer(Offer { line, cluster: Some(cluster) }) => {
                open_other_cluster(&self, cluster, Some(line))
            }
            TerminalRequest::RevealTips => {
                super::effects::send(&self, crate::activity::event::Signal::TipRevealed);
                focus_console(&self);
            }
            TerminalRequest::Activate(host) => self.dispatch(TerminalEvent::ActivatePane(host)),
            TerminalRequest::Split => self.dispatch(TerminalEvent::Split),
            TerminalRequest::ClosePane => self.dispatch(TerminalEvent::ClosePane),
            TerminalRequest::Search => self.dispatch(TerminalEvent::SearchScrollback),
            TerminalRequest::ClosePager => self.dispatch(TerminalEvent::ClosePager),
            TerminalRequest::TextSize(text_size) => {
                change_settings(&self, Settings { text_size, ..settings })
            }
            TerminalRequest::Interrupt { typed } => self.interrupt(&host, Some(typed)),
            TerminalRequest::Suspend => self.suspend(&host),
            TerminalRequest::EndOfInput => self.send_eof(&host),
            TerminalRequest::Clear => self.dispatch(TerminalEvent::ClearConsole),
            TerminalRequest::Announce(text) => self.dispatch(TerminalEvent::Announce(text)),
            TerminalRequest::Focus => focus_console(&self),
            TerminalRequest::Maximise(is_on) => {
                self.dispatch(Event::Maximise(is_on.then_some(Pane::Console)))
            }
            TerminalRequest::Completion(completion) => {
                change_settings(&self, Settings { completion, ..settings })
            }
            TerminalRequest::Tips(shows_tips) => {
                change_settings(&self, Settings { shows_tips, ..settings })
            }
            TerminalRequest::CloseEditor(file) => self.finish_edit(&file.host, file.edit, None),
            TerminalRequest::Upload { host, name, content: Ok(content) } => {
                submit_input(&self, Input::Upload { host, name, content });
                submit_input(&self, Input::ResumeAfterSeek);
            }
            // A refused file never reaches the session, so it is not recorded as an input.
            TerminalRequest::Upload { host, name, content: Err(text) } => {
                let call = self.connection.next_call_id();
                self.dispatch(TerminalEvent::Uploading { call, host, name });
                self.dispatch(Event::FromLab(FromLab::Acted { call, result: Err(text) }));
            }
        }
    }
}

/// Shows the console and puts the caret into it.
pub(crate) fn focus_console(controller: &Rc<Controller>) {
    let is_hidden = {
        let state = controller.state();
        // On a small screen, a guide, a detail tab or Kubernetes' data takes the terminal's space.
        let is_covered = state.page.library.is_open()
            || state.page.tab.is_some()
            || state.view().shows_kubernetes_data()
            || (state.has_small_screen() && state.screen().has_guide);
        state.page.pane == Pane::Lesson
            || state.page.is_presenting
            || state.maximised == Some(Pane::Cluster)
            || is_covered
    };
    if is_hidden {
        controller.dispatch(Event::Show(Pane::Console));
    }
    let state = controller.state().clone();
    let input = match () {
        () if state.edited_file().is_some() => element_by_testid("editor-text"),
        () if state.terminal.pager.is_some() => element_by_selector(".pager-screen"),
        // The test id moves to the active pane only with the next render, after which that pane
        // takes the focus itself.
        () if state.terminal.consoles.shown().len() > 1 => element_by_selector(&format!(
            ".terminal-pane[data-host={:?}] textarea",
            state.terminal.consoles.host
        )),
        () => element_by_testid("console-input"),
    };
    // On a small screen the pane appears with the next render and then focuses itself.
    focus(input);
}

/// Sends a file to the working directory of a terminal, even during a set-up.
pub(crate) fn upload_now(
    controller: &Rc<Controller>,
    host: String,
    name: String,
    content: Bytes,
) -> Deferred {
    record_activity(controller);
    let (call, deferred) = controller.register_call();
    controller.dispatch(TerminalEvent::Uploading { call, host: host.clone(), name: name.clone() });
    controller.connection.send(&ToLab::Input {
        call,
        input: SessionInput::Upload { host, name, content: Some(content) },
    });
    deferred
}

/// Closes the first terminal's editor without saving. A lesson's commands run there, and would
/// wait for it for ever.
pub(crate) fn close_first_editor(controller: &Rc<Controller>) {
    let edits = controller.state().terminal.open_files.clone();
    let hosts = controller.state().console_names();
    for open in edits.iter().filter(|open| Some(&open.host) == hosts.first()) {
        controller.finish_edit(&open.host, open.edit, None);
    }
}

/// Changes the settings and saves them for later visits.
pub(crate) fn change_settings(controller: &Rc<Controller>, settings: Settings) {
    settings.save();
    controller.dispatch(PageEvent::Settings(settings));
}
