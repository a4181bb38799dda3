//! The command tree, with one file per command. `Action::Unsupported` marks kubectl commands that
//! are not implemented.

mod apply;
mod certificate;
mod completion;
mod config;
mod cp;
pub(crate) mod create;
mod csaupgrade;
mod delete;
mod diff;
mod edit;
mod events;
mod exec;
mod explain;
mod get;
mod kustomize;
mod label_annotate;
mod logs;
mod patch;
mod pods;
mod proxy;
mod raw;
mod replace;
mod scale;
mod server;
mod token;
mod top;
pub(crate) mod unsupported;
mod version;
mod wait;
pub(crate) mod waiting;
mod watch;
mod write;

use crate::command_tree::{Action, Command};
use crate::flags;
use crate::generate::GENERATORS;

/// Wraps an async function as an `Action::Program`.
macro_rules! program {
    ($run:path) => {
        crate::command_tree::Action::Program(|context| Box::pin($run(context)))
    };
}
pub(crate) use program;

const NO_FLAGS: flags::Groups = &[];

/// Unimplemented top-level commands.
const UNSUPPORTED: &[&str] = &["alpha", "debug", "kuberc", "plugin", "port-forward"];

pub(crate) fn tree() -> Command {
    let mut create_commands = generator_commands();
    create_commands.push(Command::new("token", flags::TOKEN, program!(token::run)));
    let mut below = vec![
        Command::new("create", flags::CREATE, program!(create::run))
            .with_subcommands(create_commands),
        Command::new("get", flags::GET, program!(get::run)),
        Command::new("delete", flags::REMOVE, program!(delete::run)),
        apply_command(),
        Command::new("diff", flags::DIFF, program!(diff::run_with_exit_status)),
        Command::new("replace", flags::REPLACE, program!(replace::run)),
        Command::new("patch", flags::PATCH, program!(patch::run)),
        Command::new("edit", flags::EDIT, program!(edit::run)),
        Command::new("label", flags::LABEL, program!(label_annotate::label)),
        Command::new("annotate", flags::ANNOTATE, program!(label_annotate::annotate)),
        Command::new("scale", flags::SCALE, program!(scale::run)),
        Command::new("wait", flags::WAIT_FOR, program!(wait::run)),
        Command::new("logs", flags::LOGS, program!(logs::run)),
        Command::new("attach", flags::EXEC, program!(exec::attach)),
        Command::new("certificate", NO_FLAGS, Action::Group).with_subcommands(vec![
            Command::new("approve", flags::CERTIFICATE, program!(certificate::approve)),
            Command::new("deny", flags::CERTIFICATE, program!(certificate::deny)),
        ]),
        Command::new("events", flags::EVENTS, program!(events::run)),
        Command::new("top", NO_FLAGS, Action::Group).with_subcommands(vec![
            Command::new("node", flags::TOP, program!(top::node)).with_aliases(&["nodes", "no"]),
            Command::new("pod", flags::TOP, program!(top::pod)).with_aliases(&["pods", "po"]),
        ]),
        Command::new("kustomize", flags::KUSTOMIZE, program!(kustomize::run)),
        Command::new("options", NO_FLAGS, program!(crate::help::print_options)),
        Command::new("proxy", flags::PROXY, program!(proxy::run)),
        Command::new("exec", flags::EXEC, program!(exec::exec)),
        Command::new("cp", flags::CP, program!(cp::run)),
        Command::new("api-resources", flags::API_RESOURCES, program!(server::api_resources)),
        Command::new("api-versions", NO_FLAGS, program!(server::api_versions)),
        Command::new("explain", flags::EXPLAIN, program!(explain::run)),
        Command::new("cluster-info", NO_FLAGS, program!(server::cluster_info))
            .with_aliases(&["clusterinfo"])
            .with_subcommands(vec![Command::new("dump", NO_FLAGS, Action::Unsupported)]),
        Command::new("auth", NO_FLAGS, Action::Group).with_subcommands(vec![
            Command::new("can-i", flags::CAN_I, program!(server::can_i)),
            Command::new("whoami", flags::WHOAMI, program!(server::whoami)),
            Command::new("reconcile", NO_FLAGS, Action::Unsupported),
        ]),
        Command::new("completion", NO_FLAGS, program!(completion::run)),
        config::command(),
        Command::new("version", flags::VERSION, program!(version::run)),
    ];
    below.extend(crate::actions::commands());
    below.extend(UNSUPPORTED.iter().map(|name| Command::new(name, NO_FLAGS, Action::Unsupported)));
    below.sort_by_key(|command| command.name);
    Command::new("kubectl", NO_FLAGS, Action::Group).with_subcommands(below)
}

fn apply_command() -> Command {
    Command::new("apply", flags::APPLY, program!(apply::run)).with_subcommands(vec![
        Command::new(
            "view-last-applied",
            flags::VIEW_LAST_APPLIED,
            program!(apply::view_last_applied),
        ),
        Command::new(
            "set-last-applied",
            flags::SET_LAST_APPLIED,
            program!(apply::set_last_applied),
        ),
        Command::new("edit-last-applied", NO_FLAGS, Action::Unsupported),
    ])
}

/// The subcommands of `create`. A two-word name such as `secret generic` is a nested subcommand.
fn generator_commands() -> Vec<Command> {
    let mut commands: Vec<Command> = Vec::new();
    for generator in GENERATORS {
        let (group, name) = generator.name.split_once(' ').unwrap_or(("", generator.name));
        let command = Command::new(name, flags::GENERATOR, Action::Generator(generator))
            .with_aliases(generator.aliases);
        if group.is_empty() {
            commands.push(command);
            continue;
        }
        let at = commands.iter().position(|command| command.name == group);
        let at = at.unwrap_or_else(|| {
            let aliases: &[&str] = if group == "service" { &["svc"] } else { &[] };
            commands.push(Command::new(group, NO_FLAGS, Action::Group).with_aliases(aliases));
            commands.len() - 1
        });
        commands[at].subcommands.push(command);
    }
    commands
}
