//! `completion bash`: generates a completion script for real bash from the command tables. Left
//! out: other shells.

use std::fmt::Write;

use crate::command_tree::{Command, CommandPath, full_name, leaf_command};
use crate::commands::CommandId;
use crate::exit::Exit;
use crate::process::{Invocation, flags_with_help, report_unsupported};
use crate::{tree, tree_utl};

pub(super) fn run(invocation: &Invocation<'_>) -> Result<(), Exit> {
    let shell = invocation.args.first().map_or("", String::as_str);
    if shell != "bash" {
        return Err(Exit::silent(report_unsupported(
            invocation.system,
            &format!("completion {shell}"),
        )));
    }
    let root = if invocation.tool == "etcdutl" { &tree_utl::ROOT } else { &tree::ROOT };
    let mut cases = String::new();
    add_cases(&mut cases, &mut vec![root], invocation);
    let tool = root.name;
    invocation.print(format!(
        "# bash completion for {tool:<36} -*- shell-script -*-

_{tool}()
{{
    local word command={tool} choices=
    for word in \"${{COMP_WORDS[@]:1:COMP_CWORD-1}}\"; do
        case \"$command $word\" in
{names}) command=\"$command $word\" ;;
        esac
    done
    case \"$command\" in
{cases}    esac
    COMPREPLY=($(compgen -W \"$choices\" -- \"${{COMP_WORDS[COMP_CWORD]}}\"))
}}
complete -o default -F _{tool} {tool}
",
        names = command_names_pattern(root, invocation),
    ));
    Ok(())
}

/// A pattern of all commands by their full names.
fn command_names_pattern(root: &'static Command, invocation: &Invocation<'_>) -> String {
    let mut names = Vec::new();
    let mut left: Vec<CommandPath> = vec![vec![root]];
    while let Some(path) = left.pop() {
        for child in leaf_command(&path).children_in(invocation.system.release()) {
            let path: CommandPath = path.iter().copied().chain([child]).collect();
            names.push(format!("'{}'", full_name(&path)));
            left.push(path);
        }
    }
    names.sort();
    format!("            {}", names.join(" | "))
}

/// Appends a `case` arm with the completions of each command.
fn add_cases(text: &mut String, path: &mut CommandPath, invocation: &Invocation<'_>) {
    let release = invocation.system.release();
    let children: Vec<&'static Command> = leaf_command(path).children_in(release).collect();
    let flags = flags_with_help(path, release);
    let mut choices: Vec<String> = children.iter().map(|child| child.name.to_string()).collect();
    choices.extend(flags.sorted().iter().map(|flag| format!("--{}", flag.spec.name)));
    writeln!(text, "        '{}') choices=\"{}\" ;;", full_name(path), choices.join(" "))
        .expect("a String takes every write");
    for child in children.into_iter().filter(|child| child.run != CommandId::Help) {
        path.push(child);
        add_cases(text, path, invocation);
        path.pop();
    }
}
