//! The part of the reducer that handles messages from the conductor: frames and command results.

use super::Workbench;
use crate::browser::language::{current_language, fill};
use crate::session::state::Position;
use crate::terminal::console::screen_reader_text;
use crate::widgets::ByIdentity;
use frame::{CommandEnd, FromLab};
use std::rc::Rc;
use world_view::Frame;

impl Workbench {
    pub(super) fn receive(&mut self, message: FromLab) {
        self.session.observe_for_timeline(&message);
        match message {
            FromLab::Ready => {
                self.session.ready = true;
                // kubeadm's joins during set-up are not the user's membership changes.
                if self.session.params.options.kubernetes {
                    self.session.diagram.replays.clear_membership_change();
                }
            }
            FromLab::Frame(frame) => self.receive_frame(*frame),
            FromLab::Acted { call, result } => {
                let (text, code) = match result {
                    Ok(text) => (text, 0),
                    Err(text) => (format!("lab: {text}"), 1),
                };
                if !text.is_empty() {
                    self.console_for_call(call).print(call, code != 0, &format!("{}\n", text.trim_end()));
                }
                self.finish_command(call, code, None);
            }
            FromLab::Output { call, stderr, text } => {
                self.console_for_call(call).print(call, stderr, &text);
                self.mark_unread(call);
            }
            FromLab::Done { call, code, after, .. } => {
                // Do not replay a scene's setup commands.
                if self.session.ready {
                    self.session.diagram.replays.command_finished(&after, &self.session.frame);
                }
                Rc::make_mut(&mut self.terminal.open_files).close_for_call(call);
                self.finish_command(call, code, Some(after));
            }
            FromLab::Fatal(text) => self.session.fatal = Some(text),
            FromLab::Unfinished { call } => {
                self.console_for_call(call).mark_unfinished(call);
                self.confirm_history(call);
            }
            FromLab::Echo { call, is_on } => {
                if let Some(block) = self.console_for_call(call).block_mut(call) {
                    block.hides_input = !is_on;
                }
            }
            FromLab::HiddenLine { call, line } => {
                self.console_for_call(call).hide_line(call, &line);
                self.terminal.pending_history.retain(|(of, _)| *of != call);
            }
            FromLab::Taken { call, by } => {
                if self.console_for_call(call).lines_before(call).is_some() {
                    self.confirm_history(call);
                }
                self.console_for_call(call).mark_read_as_input(call, by);
                self.terminal.pending_history.retain(|(of, _)| *of != call);
                self.collect_commands();
            }
            FromLab::Edit { call, edit, path, text } => self.open_editor(call, edit, path, text),
            FromLab::Editor { call, edit, event } => {
                Rc::make_mut(&mut self.terminal.open_files).receive(call, edit, event);
            }
            FromLab::Hint { call, tip } => self.console_for_call(call).add_tip(call, tip),
            FromLab::LineReport { call, report } => {
                report.expansion.iter().for_each(|it| self.expand_in_history(call, it));
                self.receive_line_report(call, report)
            }
            FromLab::Completed { call, completion } => {
                self.terminal.completion_reply = Some(Rc::new((call, completion)));
            }

            FromLab::Timeline { call, answer } => {
                if let Some(open) = self.session.diagram.question.as_mut().filter(|open| open.call == call) {
                    open.facts = Some(Rc::new(answer));
                }
            }
            FromLab::Board { board, verdict, .. } => {
                self.session.board.position = Some(ByIdentity(Rc::new(Position { board: *board, verdict })));
            }
            FromLab::Refused { call, refusal } => self.session.board.refusal = Some((call, refusal)),
            FromLab::Session(event) => self.receive_session_event(event),
            // Answers to the page API alone.
            FromLab::Checkpoints { .. } => {}
            FromLab::Download { .. } => {}
            FromLab::TraceHash { .. }
            | FromLab::Measured { .. }
            | FromLab::Workers { .. }
            | FromLab::Profile { .. }
            | FromLab::LogOut { .. }
            | FromLab::Judged { .. }
            // Replies to queries whose session has ended.
| FromLab::Looked { .. }
            | FromLab::Kubernetes { .. } => {}
        }
    }

    fn finish_command(&mut self, call: u64, code: i32, after: Option<CommandEnd>) {
        let teaches = self.page.settings.shows_tips;
        let withheld = std::mem::take(&mut self.terminal.withheld);
        let console = self.console_for_call(call);
        console.finish_command(call, code, after);
        if let Some(block) = console.block(call) {
            let mut announcement = screen_reader_text(block);
            if teaches && !block.tips.is_empty() && !block.tips_give_away(&withheld) {
                let tips = block.tips.iter().map(|tip| current_language().translate(&tip.text));
                let tips = Vec::from_iter(tips).join(" ");
                announcement = fill("{0} Tip: {1}", &[&announcement, &tips]);
            }
            self.terminal.announcement = announcement;
        }
        self.confirm_history(call);
        self.collect_commands();
    }

    /// Adds a line to the history, or defers that if it may be a command's input or its next
    /// line.
    pub(crate) fn add_to_history(&mut self, call: u64, host: &str, line: &str) {
        if self.console_for_host(host).running_count() == 0 {
            Rc::make_mut(&mut self.page.history).push(line);
        } else {
            self.terminal.pending_history.push((call, line.to_owned()));
        }
    }

    fn confirm_history(&mut self, call: u64) {
        if let Some(at) = self.terminal.pending_history.iter().position(|(of, _)| *of == call) {
            let (_, line) = self.terminal.pending_history.remove(at);
            let before = self.console_for_call(call).lines_before(call);
            let history = Rc::make_mut(&mut self.page.history);
            match before {
                Some(before) => history.replace(&before, &format!("{before}\n{line}")),
                None => history.push(&line),
            }
        }
    }

    /// As in bash, the history holds the words that `!$` stood for, which later commands change.
    fn expand_in_history(&mut self, call: u64, (typed, expanded): &(String, String)) {
        self.confirm_history(call);
        if let Some(newest) = self.page.history.nth_newest(1).map(String::from) {
            let line = newest.replacen(typed, expanded, 1);
            Rc::make_mut(&mut self.page.history).replace(&newest, &line);
        }
    }

    fn receive_frame(&mut self, frame: Frame) {
        if self.session.is_setting_up {
            self.session.frame = Rc::new(frame);
            return self.rename_consoles();
        }

        let announcement = if self.session.started {
            draw::wording::announcements(&self.session.frame, &frame, &current_language())
        } else {
            vec![fill("The cluster is running.", &[])]
        };
        let step = !announcement.is_empty() || self.is_diagram_update_due(&frame);
        if !announcement.is_empty() {
            self.session.diagram.announcement = announcement.join(" ");
        }
        self.session.diagram.replays.receive_frame(&self.session.frame, &frame);
        self.session.frame = Rc::new(frame);
        self.rename_consoles();
        self.session.started = true;
        if step {
            self.session.diagram.show(&self.session.frame);
        }
    }

    /// With reduced motion the diagram updates only twice a second, when paused, and for
    /// announcements.
    fn is_diagram_update_due(&self, frame: &Frame) -> bool {
        /// The maximum speed has no rate from which the interval could follow.
        const MAX_SPEED_INTERVAL_US: u64 = 5_000_000;
        let is_max_speed = frame.speed == session_input::Speed::Max;
        let interval_us = if is_max_speed { MAX_SPEED_INTERVAL_US } else { frame.rate_us / 2 };
        let passed_us = frame.time_us.abs_diff(self.session.diagram.shown_frame.time_us);
        !self.page.reduced_motion
            || frame.held
            || self.session.diagram.shown_frame.held
            || passed_us >= interval_us
    }
}
