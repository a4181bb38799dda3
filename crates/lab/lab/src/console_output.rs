//! Turns the consoles' outputs into the session's events, and records the result of each line.

use cluster::{ActorId, HostOutput, Prompt};
use frame::CommandEnd;
use host_query::{LineReport, ShellPrompt};
use session_input::editor::{Event, Reply};

use crate::consoles::{ConsoleId, entry_of};
use crate::{Lab, LabEvent};

/// The most output that is kept for a line's [`LabEvent::Done`], or in events that nobody takes. It
/// is as much as one command may print.
pub(crate) const KEPT_OUTPUT_BYTES: usize = 128 << 20;
/// The status of a waiting line that will not run, as after Ctrl-C.
const DISCARDED_STATUS: i32 = 130;

impl Lab {
    pub(crate) fn handle_host_output(&mut self, output: HostOutput) {
        let event = match output {
            HostOutput::Print { exec, stderr, text } => {
                let exec = entry_of(self.consoles.output_owner(exec));
                if let Some(output) = self.outputs.get_mut(&exec) {
                    let room = KEPT_OUTPUT_BYTES.saturating_sub(output.len());
                    output.extend_from_slice(&text[..text.len().min(room)]);
                }
                if let Some(step) = self.step.as_mut().filter(|_| !stderr) {
                    step.record_stdout(exec, &text);
                }
                LabEvent::Output { exec, stderr, text: decode_lossy(&text), bytes: text }
            }
            HostOutput::Done { exec, code } => {
                let (exec, abandoned) = self.consoles.finish_line(exec);
                self.withdraw(&abandoned);
                abandoned.entries.iter().for_each(|it| self.finish_line(it.exec, DISCARDED_STATUS));
                return self.finish_line(exec, code);
            }
            HostOutput::Follow { exec, machine, console } => {
                let at = self.machines.iter().position(|it| it.name == machine);
                let to = (at.unwrap_or_default() as u16, console);
                return self.follow_login(self.consoles.output_owner(exec), to);
            }
            HostOutput::Left { exec } => {
                let handover = self.consoles.record_logout(exec);
                return self.hand_over(handover.unwrap_or_default());
            }
            HostOutput::Unread { exec, text } => return self.consoles.record_rest(exec, text),
            HostOutput::Unfinished { exec } => {
                let exec = entry_of(exec);
                if let Some(step) = &mut self.step {
                    step.mark_incomplete(exec);
                }
                LabEvent::Unfinished { exec }
            }
            HostOutput::Taken { exec, by } => {
                let exec = entry_of(exec);
                self.consoles.close_entry(exec);
                self.outputs.remove(&exec);
                self.entered_us.remove(&exec);
                self.line_reports.remove(&exec);
                if let Some(step) = &mut self.step {
                    step.record_input(exec);
                }
                LabEvent::Taken { exec, by: entry_of(by) }
            }
            HostOutput::Echo { exec, is_on } => {
                LabEvent::Echo { exec: entry_of(self.consoles.output_owner(exec)), is_on }
            }
            HostOutput::HiddenLine { exec, line } => {
                self.inputs.hidden_lines.insert(line.trim().into());
                LabEvent::HiddenLine { exec: entry_of(exec), line }
            }
            HostOutput::Edit { exec, edit, path, text } => {
                let text = decode_lossy(&text);
                self.inputs.editors.record_read(edit, &text);
                LabEvent::Edit { exec: entry_of(exec), edit, path, text }
            }
            HostOutput::Editor { exec, edit, event } => {
                if let Event::Replied(Reply::Text(text)) = &event {
                    self.inputs.editors.record_read(edit, text);
                }
                LabEvent::Editor { exec: entry_of(exec), edit, event }
            }
            HostOutput::Download { exec, name, content } => {
                LabEvent::Download { exec: entry_of(exec), name, content }
            }
            HostOutput::Hint { exec, tip } => LabEvent::Hint { exec: entry_of(exec), tip },
            HostOutput::LineReport { exec, mut report } => {
                let kept = self.line_report_mut(self.consoles.output_owner(exec));
                let next_prompt = report.next_prompt.take();
                // In a pasted block, an empty report must not erase that of an earlier command.
                if report != LineReport::default() {
                    *kept = report;
                }
                kept.next_prompt = next_prompt;
                return;
            }
            HostOutput::PartDone { exec, code, lines_left } => {
                let exec = self.consoles.output_owner(exec);
                return self.finish_part(exec, code, lines_left as usize);
            }
            HostOutput::Profile { profile } => LabEvent::Profile { profile },
            // The world handles all other outputs.
            _ => return,
        };
        self.events.push(event);
    }

    /// Moves the user to the console that a line has logged in to.
    fn follow_login(&mut self, exec: u64, to: ConsoleId) {
        let Some(handover) = self.consoles.record_login(exec, to) else { return };
        let (machine, Prompt { user, cwd, .. }) = self.prompt_of(handover.began);
        self.line_report_mut(exec).next_prompt = Some(ShellPrompt { machine, user, cwd });
        self.hand_over(handover);

        // There is a prompt again, and the next line may be entered.
        self.finish_line(exec, 0);
        self.outputs.entry(entry_of(exec)).or_default();
    }

    fn line_report_mut(&mut self, exec: u64) -> &mut LineReport {
        self.line_reports.entry(entry_of(exec)).or_default()
    }

    /// Records the result of a pasted block's command.
    fn finish_part(&mut self, exec: u64, code: i32, lines_left: usize) {
        let exec = entry_of(exec);
        if let (Some(step), Some(output)) = (&mut self.step, self.outputs.get(&exec)) {
            step.record_result(exec, code, output, lines_left);
        }
    }

    /// Ends an entry, unless another console has its rest.
    fn finish_line(&mut self, part: u64, code: i32) {
        if let Some(lines_left) = self.consoles.lines_after(part) {
            return self.finish_part(part, code, lines_left);
        }

        let exec = entry_of(part);
        self.consoles.close_entry(exec);
        let output = self.outputs.remove(&exec).unwrap_or_default();
        if let Some(step) = &mut self.step {
            step.record_result(exec, code, &output, 0);
        }
        let output = decode_lossy(&output);
        self.inputs.record_result(exec, code, &output, self.world.now());
        let after = self.state_after_line(part);
        let report = self.line_reports.remove(&exec).map(Box::new);
        self.events.push(LabEvent::Done { exec, code, output, after, report });
    }

    /// The cluster's state at the end of a line.
    fn state_after_line(&mut self, exec: u64) -> CommandEnd {
        let time_us = self.world.now();
        // A line that was entered early began when the one before it ended.
        let began_us = self.entered_us.remove(&entry_of(exec)).unwrap_or(0).max(self.ended_us);
        self.ended_us = time_us;
        let leader = self.world.leader().map(|actor| self.world.name(ActorId::Member(actor)));
        CommandEnd {
            time_us,
            took_us: time_us.saturating_sub(began_us),
            leader: leader.unwrap_or_default().to_string(),
            last_call: self.world.last_call_of_line(exec),
        }
    }
}

/// Decodes console output, replacing invalid UTF-8.
pub(crate) fn decode_lossy(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}
