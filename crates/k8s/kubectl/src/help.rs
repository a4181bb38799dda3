//! `--help`: lists subcommands and flags by name. kubectl's descriptions are left out.

use cobra::pflag::{Flag, Kind};

use crate::command_tree::{Action, Found};
use crate::context::Context;
use crate::failure::Outcome;

/// The only description included, because recordings of the real kubectl contain it.
const FIRST: &str = "kubectl controls the Kubernetes cluster manager.\n\n";

pub(crate) fn render(found: &Found<'_>) -> String {
    let mut text = String::new();
    if found.path == "kubectl" {
        text.push_str(FIRST);
    }
    let mut below: Vec<&str> = Vec::new();
    for command in &found.command.subcommands {
        if !matches!(command.run, Action::Unsupported) {
            below.push(command.name);
        }
    }
    if !below.is_empty() {
        text.push_str("Available Commands:\n");
        text.extend(below.iter().map(|name| format!("  {name}\n")));
        text.push('\n');
    }
    let own: Vec<_> = found.flags.sorted().into_iter().filter(|flag| !flag.inherited).collect();
    let own: Vec<_> = own.into_iter().filter(|flag| flag.spec.name != "help").collect();
    if !own.is_empty() {
        text.push_str("Options:\n");
        text.extend(own.into_iter().map(format_flag));
        text.push('\n');
    }
    let usage = match found.command.run {
        Action::Generator(generator) => {
            let parent = found.path.strip_suffix(generator.name).unwrap_or("kubectl create ");
            format!("{parent}{}", generator.usage)
        }
        _ => found.path.clone(),
    };
    text + &format!("Usage:\n  {usage} [flags] [options]\n")
}

/// `kubectl options`: lists the global flags.
pub(crate) async fn print_options(context: &Context) -> Outcome {
    let all = context.flags.sorted().into_iter().filter(|flag| flag.inherited).map(format_flag);
    let text = "The following options can be passed to any command:\n\n";
    context.print(text.to_string() + &all.collect::<String>()).await
}

fn format_flag(flag: &Flag) -> String {
    let short = flag.spec.shorthand.map(|letter| format!("-{letter}, "));
    let value = match flag.spec.kind {
        Kind::Text => format!("'{}'", flag.spec.default),
        Kind::Slice | Kind::Array => "[]".into(),
        _ => flag.spec.default.to_string(),
    };
    let short = short.unwrap_or_else(|| "    ".into());
    format!("    {short}--{}={value}\n", flag.spec.name)
}
