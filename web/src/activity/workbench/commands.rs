//! The command lines that the write log groups by. They are copied from the terminals, so that
//! clearing a terminal does not dissolve its groups.

use super::Workbench;
use draw::registry::causes::Command;
use frame::CommandEnd;
use session_input::SessionInput;
use std::rc::Rc;

/// The maximum number of commands that are remembered.
const COMMANDS_MAX: usize = 1_000;

impl Workbench {
    /// Updates the commands from the terminals, if the session has a write log.
    pub(super) fn collect_commands(&mut self) {
        if !self.available_views().is_empty() {
            let mut commands = std::mem::take(&mut self.session.commands);
            collect(Rc::make_mut(&mut commands), self);
            self.session.commands = commands;
        }
    }
}

fn collect(commands: &mut Vec<Command>, state: &Workbench) {
    commands.retain(|command| command.end_us.is_some());
    let entered_us = |text: &String| {
        let mut inputs = state.session.branches.applied_inputs().iter();
        let input =
            inputs.rfind(|it| matches!(&it.what, SessionInput::Exec { line, .. } if line == text));
        input.map_or(state.session.frame.time_us, |it| it.time_us)
    };
    for console in state.consoles() {
        // A running command's start is not reported, but it follows its entry and the previous end.
        let mut previous_us = 0;
        for block in console.blocks.iter().filter(|block| !block.is_echo) {
            let (start_us, end_us) = match &block.after {
                Some(CommandEnd { time_us, took_us, .. }) => {
                    (time_us.saturating_sub(*took_us), Some(*time_us))
                }
                None if block.exit_code.is_none() => {
                    (entered_us(&block.line).max(previous_us), None)
                }
                None => continue,
            };
            let id = block.calls.first().copied().unwrap_or_default();
            if let Err(at) = commands.binary_search_by_key(&id, |command| command.id) {
                let line = block.line.lines().next().unwrap_or_default().trim();
                let has_more =
                    !block.continuation_lines.is_empty() || block.line.trim().contains('\n');
                let line = format!("{line}{}", if has_more { " \u{2026}" } else { "" });
                commands.insert(at, Command { id, line, start_us, end_us });
            }
            // The lines after a running one are only queued.
            let Some(end_us) = end_us else { break };
            previous_us = end_us;
        }
    }
    commands.drain(..commands.len().saturating_sub(COMMANDS_MAX));
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::activity::workbench::Event;
    use crate::activity::workbench::terminal::TerminalEvent;
    use frame::FromLab;

    #[test]
    fn a_command_is_remembered_after_its_terminal_is_cleared() {
        let mut params = crate::session::params::parse("");
        params.options.kubernetes = true;
        let mut state = Workbench::new(params);
        Rc::make_mut(&mut state.session.frame).time_us = 6;
        state.reduce(TerminalEvent::LineSent {
            call: 1,
            host: "client".into(),
            line: "kubectl run a".into(),
        });

        assert_eq!(state.session.commands[0].end_us, None);
        assert_eq!(state.session.commands[0].start_us, 6, "earlier writes are not its own");
        let after = CommandEnd { time_us: 9, took_us: 2, ..CommandEnd::default() };
        let done = FromLab::Done { call: 1, code: 0, output: String::new(), after };
        state.reduce(Event::FromLab(done));
        state.reduce(TerminalEvent::ClearConsole);
        state.collect_commands();
        let line = "kubectl run a".into();
        assert_eq!(
            *state.session.commands,
            [Command { id: 1, line, start_us: 7, end_us: Some(9) }]
        );
    }
}
