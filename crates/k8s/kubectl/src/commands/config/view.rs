//! `kubectl config view`: prints the merged kubeconfig, with secrets redacted by default.

use apimachinery::Value;

use super::load;
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::kubeconfig::{Config, FieldType, KINDS};
use crate::output::Printer;

pub(super) async fn run(context: &Context) -> Outcome {
    if !context.args.is_empty() {
        let words = context.args.join(" ");
        return Err(context.usage_error(format!("unexpected arguments: [{words}]")));
    }
    let printer = Printer::new(context, "").await?;
    if !context.flags.bool("merge") && context.kubeconfig_paths().explicit.is_none() {
        return Err("if merge==false a precise file must be specified".into());
    }
    if let Some(name) = context.kubeconfig_paths().explicit.filter(|_| !context.flags.bool("merge"))
        && let Err(error) = context.process.files().node(&context.process.absolute_path(&name))
    {
        return Err(format!("open {name}: {}", crate::files::go_error(error)).into());
    }
    let mut config = load(context)?;
    if context.flags.bool("minify") {
        let chosen = context.flags.text("context");
        if !chosen.is_empty() {
            config.current_context = chosen.to_string();
        }
        minify(&mut config)?;
    }
    if context.flags.bool("flatten") {
        flatten(context, &mut config)?;
    } else if !context.flags.bool("raw") {
        redact(&mut config);
    }
    printer.print(context, &config.to_value()).await
}

/// Keeps only the entries that the current context uses.
fn minify(config: &mut Config) -> Outcome {
    if config.current_context.is_empty() {
        return Err("current-context must exist in order to minify".into());
    }
    let current = config.current_context.clone();
    let Some(context) = config.contexts.get(&current).cloned() else {
        return Err(Failure::Text(format!("cannot locate context {current}")));
    };
    for (list, item) in [("clusters", "cluster"), ("users", "user")] {
        let name = context.text(item);
        let stanzas = config.stanzas_mut(list);
        if !name.is_empty() && !stanzas.contains_key(name) {
            return Err(Failure::Text(format!("cannot locate {item} {name}")));
        }
        stanzas.retain(|other, _| other == name);
    }
    config.contexts.retain(|other, _| *other == current);
    Ok(())
}

/// Replaces file references with the files' contents.
fn flatten(context: &Context, config: &mut Config) -> Outcome {
    for (list, _, fields) in KINDS {
        for stanza in config.stanzas_mut(list).values_mut() {
            for field in fields.iter().filter(|field| field.shape == FieldType::Bytes) {
                let name = field.name.trim_end_matches("-data");
                let path = stanza.text(name).to_string();
                if path.is_empty() {
                    continue;
                }
                if !stanza.text(field.name).is_empty() {
                    return Err("cannot have values for both path and contents".into());
                }
                let origin = context.process.absolute_path(&stanza.origin);
                let full = posix::path::normalise(posix::path::parent(&origin), &path);
                let bytes =
                    context.process.files().read(&full).map_err(|error| {
                        format!("open {full}: {}", crate::files::go_error(error))
                    })?;
                stanza.set(field.name, golang::base64::encode_padded(&bytes));
                stanza.set(name, "");
            }
        }
    }
    Ok(())
}

fn redact(config: &mut Config) {
    for (list, _, fields) in KINDS {
        for stanza in config.stanzas_mut(list).values_mut() {
            for field in fields {
                let hidden = match field.shape {
                    FieldType::Bytes => "DATA+OMITTED",
                    _ if field.is_secret => "REDACTED",
                    _ => continue,
                };
                if let Some(value) = stanza.fields.get_mut(field.name) {
                    *value = Value::from(hidden);
                }
            }
        }
    }
}
