//! The part of the reducer that follows the input log: recorded and replayed inputs, and seeks.

use super::{Event, Workbench};
use frame::session::{self, REPLAYED_CALL_MIN, SeekResult};
use session_input::SessionInput;
use std::rc::Rc;
use world_view::HostView;

impl Workbench {
    pub(crate) fn receive_session_event(&mut self, event: session::Event) {
        match event {
            session::Event::Recorded { index, input } => {
                self.remember_sight(index, input.time_us);
                Rc::make_mut(&mut self.session.branches).record_input(index, input);
                self.session.sync_timeline_branches();
            }
            session::Event::Replayed { index, what, terminal } => {
                Rc::make_mut(&mut self.session.branches).applied = index + 1;
                self.show_replayed_input(REPLAYED_CALL_MIN + u64::from(index), what, &terminal);
            }
            session::Event::Finished { index, result } => {
                Rc::make_mut(&mut self.session.branches).record_result(index, result);
            }
            session::Event::Progress { call, from_us, now_us } => {
                if let Some(seeking) = self.session.seeking.as_mut().filter(|it| it.call == call) {
                    seeking.progress = Some((from_us, now_us));
                }
            }
            session::Event::Arrived(arrival) => self.finish_seek(*arrival),
            // The conductor has abandoned any seek.
            session::Event::Trapped { .. } => {
                self.session.visits_left = 0;
                if let Some(seeking) = self.session.seeking.take() {
                    Rc::make_mut(&mut self.session.branches).current = seeking.target.branch;
                }
            }
        }
    }

    /// Rebuilds the terminals, and forgets everything that was derived from earlier frames.
    fn finish_seek(&mut self, arrival: SeekResult) {
        let Some(seeking) = self.session.seeking.take() else { return };
        let shown = (
            self.terminal.consoles.host.clone(),
            self.page.pane,
            self.maximised,
            self.page.library.clone(),
        );
        let announcement = std::mem::take(&mut self.terminal.announcement);
        self.clear_terminals();
        self.terminal.open_files = Rc::default();
        self.session.commands = Rc::default();
        for message in arrival.transcript {
            self.reduce(Event::FromLab(message));
        }
        let host;
        (host, self.page.pane, self.maximised, self.page.library) = shown;
        self.switch_console(&host);
        self.terminal.consoles.unread.clear();
        self.terminal.announcement = announcement;
        let branches = Rc::make_mut(&mut self.session.branches);
        (branches.current, branches.applied) = (seeking.target.branch, arrival.moment.inputs);
        for (index, result) in arrival.results {
            branches.record_result(index, result);
        }
        self.session.sync_timeline_branches();
        self.session.seek_count += 1;
        self.session.diagram.question = None;
        // Following a request seeks too.
        self.session.diagram.walkthrough.take_if(|it| !it.is_inside);
        self.session.diagram.replays = Default::default();

        self.session.diagram.show(&self.session.frame);
        self.session.diagram.stable_frame = Rc::clone(&self.session.diagram.shown_frame);
    }

    /// Shows a replayed input in its terminal, as if the user had just entered it.
    fn show_replayed_input(&mut self, call: u64, input: SessionInput, terminal: &HostView) {
        let prompt = crate::activity::workbench::consoles::terminal_prompt(terminal);
        let host = terminal.name.as_str();
        match input {
            SessionInput::Suspend { .. } => self.console_for_host(host).show_suspend(),
            SessionInput::Intervention(command) => {
                self.console_for_host(host).echo_action(call, prompt, command.to_string())
            }
            SessionInput::Exec { line, .. } => {
                self.console_for_host(host).add_line(call, prompt, line);
                self.collect_commands();
            }
            SessionInput::Act(action) => {
                self.console_for_host(host).echo_action(call, prompt, action.as_command())
            }
            SessionInput::Opening { script } => {
                let script = script.strip_prefix(lesson_data::Scene::PREAMBLE).unwrap_or(&script);
                self.console_for_host(host).echo_action(call, prompt, script.into());
            }
            SessionInput::Interrupt { .. } => {
                self.console_for_host(host).show_interrupt(prompt, "")
            }
            SessionInput::Edited { edit, .. } => {
                Rc::make_mut(&mut self.terminal.open_files).close(host, edit)
            }
            SessionInput::Editor { edit, request, .. } => {
                Rc::make_mut(&mut self.terminal.open_files).replay_request(host, edit, request);
            }
            SessionInput::Upload { name, .. } => {
                self.console_for_host(host).add_upload(call, prompt, &name)
            }
            SessionInput::EndOfInput { .. }
            | SessionInput::HiddenExec { .. }
            | SessionInput::Manual(_)
            | SessionInput::StepBegins { .. }
            | SessionInput::StepPassed => {}
        }
    }
}
