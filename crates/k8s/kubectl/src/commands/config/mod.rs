//! `kubectl config`: reads and edits kubeconfig files.

mod entries;
mod lists;
mod property;
mod view;

use super::program;
use crate::command_tree::{Command, Run};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::flags;
use crate::kubeconfig::Config;

const NOTHING: flags::Groups = &[];

pub(super) fn command() -> Command {
    Command::new("config", NOTHING, Run::Group).below(vec![
        Command::new("view", flags::CONFIG_VIEW, program!(view::run)),
        Command::new("set-cluster", flags::CONFIG_CLUSTER, program!(entries::set_cluster)),
        Command::new("set-credentials", flags::CONFIG_USER, program!(entries::set_user)),
        Command::new("set-context", flags::CONFIG_CONTEXT, program!(entries::set_context)),
        Command::new("set", flags::CONFIG_SET, program!(property::set)),
        Command::new("unset", NOTHING, program!(property::unset)),
        Command::new("current-context", NOTHING, program!(lists::current)),
        Command::new("use-context", NOTHING, program!(lists::choose)).aliases(&["use"]),
        Command::new("get-contexts", flags::CONFIG_CONTEXTS, program!(lists::contexts)),
        Command::new("get-clusters", NOTHING, program!(lists::clusters)),
        Command::new("get-users", NOTHING, program!(lists::users)),
        Command::new("delete-cluster", NOTHING, program!(lists::delete_cluster)),
        Command::new("delete-context", NOTHING, program!(lists::delete_context)),
        Command::new("delete-user", NOTHING, program!(lists::delete_user)),
        Command::new("rename-context", NOTHING, program!(lists::rename)),
    ])
}

/// Loads the kubeconfig. A missing file counts as empty.
fn load(context: &Context) -> Outcome<Config> {
    Ok(context.paths().load_existing(&context.process)?)
}

fn save(context: &Context, old: &Config, new: &Config) -> Outcome {
    Ok(context.paths().save(&context.process, old, new)?)
}

/// The kubeconfig path to show in messages.
fn file(context: &Context) -> String {
    context.paths().default_file(&context.process).to_string()
}

/// The arguments, if there are exactly `N`.
fn words<const N: usize>(context: &Context) -> Outcome<[&str; N]> {
    let words: Vec<&str> = context.words.iter().map(String::as_str).collect();
    let given = words.join(" ");
    words.try_into().map_err(|_| Failure::Text(format!("Unexpected args: [{given}]")))
}
