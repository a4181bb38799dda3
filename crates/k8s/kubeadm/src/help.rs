//! `--help` in cobra's layout. Explanations at length and examples are left out.

use cobra::pflag::Flag;
use cobra::usages::format_flag_usages;

use crate::command::{Action, Command, Found};
use crate::workflow::format_phase_list;
use crate::{init, join, reset};

pub(crate) fn render(found: &Found<'_>) -> String {
    let command = found.command;
    let path = &found.path;
    let mut text = format!("{}\n\n", command.short);
    let phases = match path.as_str() {
        "kubeadm init" => Some(format_phase_list(init::PHASES, "init")),
        "kubeadm join" => Some(format_phase_list(join::PHASES, "join [api-server-endpoint]")),
        "kubeadm reset" => Some(format_phase_list(reset::PHASES, "reset")),
        _ => None,
    };
    text.extend(phases.map(|phases| format!("{phases}\n\n")));
    let usage = if command.usage.is_empty() { "" } else { " " };
    text.push_str(&format!("Usage:\n  {path}{usage}{} [flags]\n", command.usage));
    if !command.subcommands.is_empty() {
        text.push_str(&format!("  {path} [command]\n"));
    }
    if !command.aliases.is_empty() {
        let all: Vec<&str> =
            std::iter::once(command.name).chain(command.aliases.iter().copied()).collect();
        text.push_str(&format!("\nAliases:\n  {}\n", all.join(", ")));
    }
    if !command.subcommands.is_empty() {
        text.push_str("\nAvailable Commands:\n");
        let supported =
            command.subcommands.iter().filter(|next| !matches!(next.run, Action::Unsupported));
        let mut supported: Vec<&Command> = supported.collect();
        supported.sort_by_key(|next| next.name);
        let width = supported.iter().map(|next| next.name.len()).max().unwrap_or(0).max(11);
        text.extend(
            supported.iter().map(|next| format!("  {:width$} {}\n", next.name, next.short)),
        );
    }
    let is_root = path == "kubeadm";
    for (heading, inherited) in [("Flags", false), ("Global Flags", true)] {
        let all = found.flags.sorted().into_iter();
        let list: Vec<&Flag> =
            all.filter(|flag| (flag.inherited && !is_root) == inherited).collect();
        if !list.is_empty() {
            let lines = format_flag_usages(&list)
                .replace("help for\n", &format!("help for {}\n", command.name));
            text.push_str(&format!("\n{heading}:\n{lines}"));
        }
    }
    if !command.subcommands.is_empty() {
        let more = "for more information about a command.";
        text.push_str(&format!("\nUse \"{path} [command] --help\" {more}\n"));
    }
    text
}
