//! The command tree, with one file per command. `Run::Absent` marks kubectl commands that are not
//! implemented.

pub(crate) mod absent;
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
mod logs;
mod mark;
mod patch;
mod pods;
mod proxy;
mod raw;
mod replace;
mod scale;
mod server;
mod token;
mod top;
mod version;
mod wait;
mod waiting;
mod watch;
mod write;

use crate::command_tree::{Command, Run};
use crate::flags;
use crate::generate::GENERATORS;

/// Wraps an async function as a `Run::Program`.
macro_rules! program {
    ($run:path) => {
        crate::command_tree::Run::Program(|context| Box::pin($run(context)))
    };
}
pub(crate) use program;

const NOTHING: flags::Groups = &[];

/// Unimplemented top-level commands.
const ABSENT: &[&str] = &["alpha", "debug", "kuberc", "plugin", "port-forward"];

pub(crate) fn tree() -> Command {
    let mut made = generators();
    made.push(Command::new("token", flags::TOKEN, program!(token::run)));
    let mut below = vec![
        Command::new("create", flags::CREATE, program!(create::run)).below(made),
        Command::new("get", flags::GET, program!(get::run)),
        Command::new("delete", flags::REMOVE, program!(delete::run)),
        apply(),
        Command::new("diff", flags::DIFF, program!(diff::command)),
        Command::new("replace", flags::REPLACE, program!(replace::run)),
        Command::new("patch", flags::PATCH, program!(patch::run)),
        Command::new("edit", flags::EDIT, program!(edit::run)),
        Command::new("label", flags::LABEL, program!(mark::label)),
        Command::new("annotate", flags::ANNOTATE, program!(mark::annotate)),
        Command::new("scale", flags::SCALE, program!(scale::run)),
        Command::new("wait", flags::WAIT_FOR, program!(wait::run)),
        Command::new("logs", flags::LOGS, program!(logs::run)),
        Command::new("attach", flags::EXEC, program!(exec::attach)),
        Command::new("certificate", NOTHING, Run::Group).below(vec![
            Command::new("approve", flags::CERTIFICATE, program!(certificate::approve)),
            Command::new("deny", flags::CERTIFICATE, program!(certificate::deny)),
        ]),
        Command::new("events", flags::EVENTS, program!(events::run)),
        Command::new("top", NOTHING, Run::Group).below(vec![
            Command::new("node", flags::TOP, program!(top::node)).aliases(&["nodes", "no"]),
            Command::new("pod", flags::TOP, program!(top::pod)).aliases(&["pods", "po"]),
        ]),
        Command::new("kustomize", flags::KUSTOMIZE, program!(kustomize::run)),
        Command::new("options", NOTHING, program!(crate::help::options)),
        Command::new("proxy", flags::PROXY, program!(proxy::run)),
        Command::new("exec", flags::EXEC, program!(exec::exec)),
        Command::new("cp", flags::CP, program!(cp::run)),
        Command::new("api-resources", flags::API_RESOURCES, program!(server::resources)),
        Command::new("api-versions", NOTHING, program!(server::versions)),
        Command::new("explain", flags::EXPLAIN, program!(explain::run)),
        Command::new("cluster-info", NOTHING, program!(server::info))
            .aliases(&["clusterinfo"])
            .below(vec![Command::new("dump", NOTHING, Run::Absent)]),
        Command::new("auth", NOTHING, Run::Group).below(vec![
            Command::new("can-i", flags::CAN_I, program!(server::can_i)),
            Command::new("whoami", flags::WHO, program!(server::who)),
            Command::new("reconcile", NOTHING, Run::Absent),
        ]),
        Command::new("completion", NOTHING, program!(completion::run)),
        config::command(),
        Command::new("version", flags::VERSION, program!(version::run)),
    ];
    below.extend(crate::actions::commands());
    below.extend(ABSENT.iter().map(|name| Command::new(name, NOTHING, Run::Absent)));
    below.sort_by_key(|command| command.name);
    Command::new("kubectl", NOTHING, Run::Group).below(below)
}

fn apply() -> Command {
    Command::new("apply", flags::APPLY, program!(apply::run)).below(vec![
        Command::new("view-last-applied", flags::VIEW_LAST_APPLIED, program!(apply::view)),
        Command::new("set-last-applied", flags::SET_LAST_APPLIED, program!(apply::set)),
        Command::new("edit-last-applied", NOTHING, Run::Absent),
    ])
}

/// The subcommands of `create`. A two-word name such as `secret generic` is a nested subcommand.
fn generators() -> Vec<Command> {
    let mut commands: Vec<Command> = Vec::new();
    for generator in GENERATORS {
        let (group, name) = generator.name.split_once(' ').unwrap_or(("", generator.name));
        let command = Command::new(name, flags::GENERATOR, Run::Generator(generator))
            .aliases(generator.aliases);
        if group.is_empty() {
            commands.push(command);
            continue;
        }
        let at = commands.iter().position(|command| command.name == group);
        let at = at.unwrap_or_else(|| {
            let aliases: &[&str] = if group == "service" { &["svc"] } else { &[] };
            commands.push(Command::new(group, NOTHING, Run::Group).aliases(aliases));
            commands.len() - 1
        });
        commands[at].below.push(command);
    }
    commands
}
