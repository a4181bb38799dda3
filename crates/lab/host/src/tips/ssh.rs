//! Tips for `ssh HOST COMMAND`. The other machine applies the rules, since only it knows its files
//! and members, and this one turns the corrections into `ssh` commands.

use host_query::Tip;
use host_query::command_line::{join, quote_remote};
use posix::{Kernel, Outcome, Report};

use super::finished_line::FinishedLine;
use super::{Rule, find_tip};
use crate::shell_snapshot::ShellSnapshot;

pub(super) const RULES: &[Rule] = &[remote_tip];

/// The tip for a command that `sshd` has run on this machine.
pub(crate) fn remote_command_tip(
    kernel: &dyn Kernel,
    has_kubernetes: bool,
    command: &str,
    code: i32,
    has_output: bool,
    mut reports: Vec<Report>,
) -> Option<Tip> {
    // The command has no terminal. Only a failure that it has handled is hidden from the user.
    reports.iter_mut().for_each(|report| report.is_shown = !report.outcome.is_failure());
    let names = ShellSnapshot::default();
    let case = FinishedLine::new(command, code, kernel.profile(), &names);
    find_tip(FinishedLine { has_output, ..case.on_machine(kernel, has_kubernetes) }, &reports)
}

fn remote_tip(case: &FinishedLine<'_>) -> Option<Tip> {
    let Outcome::Remote { tip, word_count, .. } = case.outcome()? else { return None };
    let args = &case.report?.args;
    let ssh = join(&args[..args.len() - word_count]);
    let mut tip = tip.clone();
    tip.offers.retain_mut(|offer| {
        if offer.cluster.is_some() {
            return true;
        }
        let command = quote_remote(&offer.line);
        case.with_command(&format!("{ssh} {command}")).map(|line| offer.line = line).is_some()
    });
    Some(tip)
}
