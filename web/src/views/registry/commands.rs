//! The command lines that the write log groups by. They are copied from the terminals, so that
//! clearing a terminal does not dissolve its groups.

use crate::state::State;
use crate::terminal::console::Block;
use draw::registry::causes::Command;
use frame::{CommandEnd, FromLab};

/// The maximum number of commands that are remembered.
const COMMANDS_MAX: usize = 1_000;

/// Updates `commands` from the terminals. `message` is one that `state` has not seen yet.
pub(super) fn collect(commands: &mut Vec<Command>, state: &State, message: Option<&FromLab>) {
    let ending = |block: &Block| match message {
        Some(FromLab::Done { call, after, .. }) if block.calls.contains(call) => Some(after),
        _ => None,
    };
    commands.retain(|command| command.end_us.is_some());
    for console in state.consoles() {
        // A running command's start is not reported, but it is after the previous one's end.
        let mut previous_us = 0;
        for block in console.blocks.iter().filter(|block| !block.is_echo) {
            let (start_us, end_us) = match block.after.as_ref().or(ending(block)) {
                Some(CommandEnd { time_us, took_us, .. }) => {
                    (time_us.saturating_sub(*took_us), Some(*time_us))
                }
                None if block.exit_code.is_none() => (previous_us, None),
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
