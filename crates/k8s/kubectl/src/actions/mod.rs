//! Commands with kind-specific logic: `run`, `expose`, `autoscale`, `describe`, `rollout`, `set`,
//! `taint`, `cordon`, `uncordon` and `drain`. [`commands`] returns their entries in the command
//! tree.
//!
//! Left out: `set subject`, and attaching to the pod that `run` started.

mod change;
mod describe_command;
mod generated;
mod nodes;
mod revisions;
mod rollout;
mod rollout_status;
mod set;
mod taint;

use crate::command_tree::{Action, Command};
use crate::commands::program;
use crate::flags::{self, Groups};
use crate::generate::{RUN, autoscale, expose};
use cobra::pflag::Spec;

/// Appends a command's own flags to the shared ones.
const fn append_flags<const COUNT: usize>(
    shared: Groups,
    own: &'static [Spec],
) -> [&'static [Spec]; COUNT] {
    let mut all = [own; COUNT];
    let mut at = 0;
    while at < shared.len() {
        all[at] = shared[at];
        at += 1;
    }
    all
}

const RUN_FLAGS: Groups = &append_flags::<{ flags::RUN.len() + 1 }>(flags::RUN, RUN.flags);
const EXPOSE_FLAGS: Groups =
    &append_flags::<{ flags::EXPOSE.len() + 1 }>(flags::EXPOSE, expose::FLAGS);
const AUTOSCALE_FLAGS: Groups =
    &append_flags::<{ flags::AUTOSCALE.len() + 1 }>(flags::AUTOSCALE, autoscale::FLAGS);

pub(crate) fn commands() -> Vec<Command> {
    let rollout = vec![
        Command::new("history", flags::ROLLOUT_HISTORY, program!(rollout::history)),
        Command::new("pause", flags::ROLLOUT, program!(rollout::pause)),
        Command::new("restart", flags::ROLLOUT, program!(rollout::restart)),
        Command::new("resume", flags::ROLLOUT, program!(rollout::resume)),
        Command::new("status", flags::ROLLOUT_STATUS, program!(rollout::status)),
        Command::new("undo", flags::ROLLOUT_UNDO, program!(rollout::undo)),
    ];
    let set = vec![
        Command::new("env", flags::SET_ENV, program!(set::env)),
        Command::new("image", flags::SET_IMAGE, program!(set::image)),
        Command::new("resources", flags::SET_RESOURCES, program!(set::resources)),
        Command::new("selector", flags::SET_SELECTOR, program!(set::selector)),
        Command::new("serviceaccount", flags::SET_IMAGE, program!(set::service_account))
            .with_aliases(&["sa"]),
        Command::new("subject", flags::SET_SUBJECT, Action::Unsupported),
    ];
    vec![
        Command::new("autoscale", AUTOSCALE_FLAGS, program!(generated::autoscale)),
        Command::new("cordon", flags::CORDON, program!(nodes::cordon)),
        Command::new("describe", flags::DESCRIBE, program!(describe_command::run)),
        Command::new("drain", flags::DRAIN, program!(nodes::drain)),
        Command::new("expose", EXPOSE_FLAGS, program!(generated::expose)),
        Command::new("rollout", &[], Action::Group).with_subcommands(rollout),
        Command::new("run", RUN_FLAGS, program!(generated::run)),
        Command::new("set", &[], Action::Group).with_subcommands(set),
        Command::new("taint", flags::TAINT, program!(taint::run)),
        Command::new("uncordon", flags::CORDON, program!(nodes::uncordon)),
    ]
}
