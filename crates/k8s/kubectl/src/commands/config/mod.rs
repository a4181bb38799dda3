//! `kubectl config`: reads and edits kubeconfig files.

mod entries;
mod lists;
mod property;
mod view;

use super::program;
use crate::command_tree::{Action, Command};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::flags;
use crate::kubeconfig::Config;

const NO_FLAGS: flags::Groups = &[];

pub(super) fn command() -> Command {
    Command::new("config", NO_FLAGS, Action::Group).with_subcommands(vec![
        Command::new("view", flags::CONFIG_VIEW, program!(view::run)),
        Command::new("set-cluster", flags::CONFIG_CLUSTER, program!(entries::set_cluster)),
        Command::new("set-credentials", flags::CONFIG_USER, program!(entries::set_user)),
        Command::new("set-context", flags::CONFIG_CONTEXT, program!(entries::set_context)),
        Command::new("set", flags::CONFIG_SET, program!(property::set)),
        Command::new("unset", NO_FLAGS, program!(property::unset)),
        Command::new("current-context", NO_FLAGS, program!(lists::current_context)),
        Command::new("use-context", NO_FLAGS, program!(lists::use_context)).with_aliases(&["use"]),
        Command::new("get-contexts", flags::CONFIG_CONTEXTS, program!(lists::get_contexts)),
        Command::new("get-clusters", NO_FLAGS, program!(lists::get_clusters)),
        Command::new("get-users", NO_FLAGS, program!(lists::get_users)),
        Command::new("delete-cluster", NO_FLAGS, program!(lists::delete_cluster)),
        Command::new("delete-context", NO_FLAGS, program!(lists::delete_context)),
        Command::new("delete-user", NO_FLAGS, program!(lists::delete_user)),
        Command::new("rename-context", NO_FLAGS, program!(lists::rename_context)),
    ])
}

/// Loads the kubeconfig. A missing file counts as empty.
fn load(context: &Context) -> Outcome<Config> {
    Ok(context.kubeconfig_paths().load_existing(&context.process)?)
}

fn save(context: &Context, old: &Config, new: &Config) -> Outcome {
    Ok(context.kubeconfig_paths().save(&context.process, old, new)?)
}

/// The kubeconfig path to show in messages.
fn display_path(context: &Context) -> String {
    context.kubeconfig_paths().default_file(&context.process).to_string()
}

/// The arguments, if there are exactly `N`.
fn exact_args<const N: usize>(context: &Context) -> Outcome<[&str; N]> {
    let words: Vec<&str> = context.args.iter().map(String::as_str).collect();
    let given = words.join(" ");
    words.try_into().map_err(|_| Failure::Text(format!("Unexpected args: [{given}]")))
}
