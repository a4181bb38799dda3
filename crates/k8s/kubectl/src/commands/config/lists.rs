//! Lists, selects, renames and deletes clusters, users and contexts.

use golang::tabwriter::Columns;

use super::{display_path, exact_args, load, save};
use crate::context::Context;
use crate::failure::{Failure, Outcome, aggregate};

pub(super) async fn current_context(context: &Context) -> Outcome {
    let config = load(context)?;
    match config.current_context.as_str() {
        "" => Err("current-context is not set".into()),
        name => context.print(format!("{name}\n")).await,
    }
}

pub(super) async fn use_context(context: &Context) -> Outcome {
    let [name] = exact_args(context)?;
    if name.is_empty() {
        return Err("empty context names are not allowed".into());
    }
    let old = load(context)?;
    if !old.contexts.contains_key(name) {
        return Err(Failure::Text(format!("no context exists with the name: \"{name}\"")));
    }
    let mut new = old.clone();
    new.current_context = name.to_string();
    save(context, &old, &new)?;
    context.print(format!("Switched to context \"{name}\".\n")).await
}

pub(super) async fn get_contexts(context: &Context) -> Outcome {
    let output = context.flags.text("output");
    if !["", "name"].contains(&output) {
        return Err(Failure::Text(format!(
            "--output {output} is not available in kubectl config get-contexts; resetting to default output format"
        )));
    }
    let config = load(context)?;
    let mut names = Vec::new();
    let mut missing = Vec::new();
    for name in &context.args {
        if config.contexts.contains_key(name) {
            names.push(name)
        } else {
            missing.push(Failure::Text(format!("context {name} not found")))
        }
    }
    if context.args.is_empty() {
        names = config.contexts.keys().collect();
    }
    names.sort();
    let mut text = String::new();
    if output == "name" {
        text = names.iter().map(|name| format!("{name}\n")).collect();
    } else {
        if !context.flags.bool("no-headers") {
            text.push_str("CURRENT\tNAME\tCLUSTER\tAUTHINFO\tNAMESPACE\n");
        }
        for name in names {
            let entry = &config.contexts[name];
            let mark = if *name == config.current_context { "*" } else { " " };
            let [cluster, user, namespace] =
                ["cluster", "user", "namespace"].map(|field| entry.text(field));
            text.push_str(&format!("{mark}\t{name}\t{cluster}\t{user}\t{namespace}\n"));
        }
        text = Columns::new(6, 3).align(&text);
    }
    context.print(text).await?;
    aggregate(missing)
}

pub(super) async fn get_clusters(context: &Context) -> Outcome {
    let config = load(context)?;
    print_names(context, config.clusters.keys()).await
}

pub(super) async fn get_users(context: &Context) -> Outcome {
    let config = load(context)?;
    print_names(context, config.users.keys()).await
}

async fn print_names(context: &Context, names: impl Iterator<Item = &String>) -> Outcome {
    let lines: String = names.map(|name| format!("{name}\n")).collect();
    context.print(format!("NAME\n{lines}")).await
}

pub(super) async fn delete_cluster(context: &Context) -> Outcome {
    delete_entry(context, "clusters", "cluster").await
}

pub(super) async fn delete_context(context: &Context) -> Outcome {
    delete_entry(context, "contexts", "context").await
}

pub(super) async fn delete_user(context: &Context) -> Outcome {
    if context.args.len() != 1 {
        return Err(context.usage_error("user to delete is required"));
    }
    delete_entry(context, "users", "user").await
}

async fn delete_entry(context: &Context, list: &str, item: &str) -> Outcome {
    let [name] = exact_args(context)?;
    let old = load(context)?;
    let file = display_path(context);
    if !old.stanzas(list).contains_key(name) {
        return Err(Failure::Text(format!("cannot delete {item} {name}, not in {file}")));
    }
    if list == "contexts" && old.current_context == name {
        let text = "warning: this removed your active context, use \"kubectl config use-context\" to select a \
                    different one\n";
        context.eprint(text).await?;
    }
    let mut new = old.clone();
    new.stanzas_mut(list).remove(name);
    save(context, &old, &new)?;
    context.print(format!("deleted {item} {name} from {file}\n")).await
}

pub(super) async fn rename_context(context: &Context) -> Outcome {
    let [from, to] = exact_args(context)?;
    if to.is_empty() {
        return Err("You must specify a new non-empty context name".into());
    }
    let old = load(context)?;
    let file = display_path(context);
    let mut new = old.clone();
    let Some(entry) = new.contexts.remove(from) else {
        return Err(Failure::Text(format!(
            "cannot rename the context \"{from}\", it's not in {file}"
        )));
    };
    if new.contexts.contains_key(to) || from == to {
        return Err(Failure::Text(format!(
            "cannot rename the context \"{from}\", the context \"{to}\" already exists in {file}"
        )));
    }
    new.contexts.insert(to.to_string(), entry);
    if new.current_context == from {
        new.current_context = to.to_string();
    }
    save(context, &old, &new)?;
    context.print(format!("Context \"{from}\" renamed to \"{to}\".\n")).await
}
