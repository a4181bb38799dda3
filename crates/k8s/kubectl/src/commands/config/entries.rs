//! `set-cluster`, `set-credentials`, `set-context`: build a kubeconfig entry from flags.

use apimachinery::Value;

use super::{exact_args, load, save};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::files::go_error;
use crate::kubeconfig::Stanza;

pub(super) async fn set_cluster(context: &Context) -> Outcome {
    let [name] = exact_args(context)?;
    if name.is_empty() {
        return Err("you must specify a non-empty cluster name".into());
    }
    let flags = &context.flags;
    let skips = flags.bool("insecure-skip-tls-verify");
    if skips && !flags.text("certificate-authority").is_empty() {
        return Err(
            "you cannot specify a certificate authority and insecure mode at the same time".into(),
        );
    }
    if flags.bool("embed-certs") && flags.text("certificate-authority").is_empty() {
        return Err("you must specify a --certificate-authority to embed".into());
    }
    let old = load(context)?;
    let mut new = old.clone();
    let cluster = new.clusters.entry(name.to_string()).or_default();
    if flags.changed("server") {
        cluster.set("server", flags.text("server"));
        cluster.set("tls-server-name", "");
    }
    for field in ["tls-server-name", "proxy-url"] {
        if flags.changed(field) {
            cluster.set(field, flags.text(field));
        }
    }
    if flags.changed("insecure-skip-tls-verify") {
        cluster.set("insecure-skip-tls-verify", skips);
        if skips {
            cluster.set("certificate-authority", "");
            cluster.set("certificate-authority-data", "");
        }
    }
    if flags.changed("certificate-authority") {
        set_file_field(context, cluster, "certificate-authority")?;
        cluster.set("insecure-skip-tls-verify", false);
    }
    save(context, &old, &new)?;
    context.print(format!("Cluster \"{name}\" set.\n")).await
}

/// Stores a file's path, or its contents with `--embed-certs`.
fn set_file_field(context: &Context, stanza: &mut Stanza, field: &str) -> Outcome {
    let name = context.flags.text(field);
    let data = format!("{field}-data");
    let path = context.process.absolute_path(name);
    if !context.flags.bool("embed-certs") {
        // A path under the kubeconfig's directory is stored relative to that directory.
        let file = match stanza.origin.as_str() {
            "" => super::display_path(context),
            origin => origin.to_string(),
        };
        let dir = posix::path::parent(&context.process.absolute_path(&file)).to_vec();
        let path = path.into_text();
        let dir = format!("{}/", String::from_utf8_lossy(&dir).trim_end_matches('/'));
        stanza.set(
            field,
            if name.is_empty() { "" } else { path.strip_prefix(&dir).unwrap_or(&path) },
        );
        stanza.set(&data, "");
        return Ok(());
    }
    let bytes = context.process.files().read(&path).map_err(|error| {
        format!("could not stat {field} file {name}: stat {name}: {}", go_error(error))
    })?;
    stanza.set(&data, golang::base64::encode_padded(&bytes));
    stanza.set(field, "");
    Ok(())
}

pub(super) async fn set_context(context: &Context) -> Outcome {
    let flags = &context.flags;
    let name = match &context.args[..] {
        [] => "",
        [name] => name,
        words => return Err(Failure::Text(format!("Unexpected args: [{}]", words.join(" ")))),
    };
    let old = load(context)?;
    let name = match (name, flags.bool("current")) {
        ("", false) => return Err("you must specify a non-empty context name or --current".into()),
        ("", true) if old.current_context.is_empty() => {
            return Err("no current context is set".into());
        }
        ("", true) => old.current_context.as_str(),
        (_, true) => return Err("you cannot specify both a context name and --current".into()),
        (name, false) => name,
    };
    let mut new = old.clone();
    let entry = new.contexts.entry(name.to_string()).or_default();
    for field in ["cluster", "user", "namespace"] {
        if flags.changed(field) {
            entry.set(field, flags.text(field));
        }
    }
    save(context, &old, &new)?;
    let done = if old.contexts.contains_key(name) { "modified" } else { "created" };
    context.print(format!("Context \"{name}\" {done}.\n")).await
}

pub(super) async fn set_user(context: &Context) -> Outcome {
    let [name] = exact_args::<1>(context)
        .map_err(|_| Failure::Text(format!("unexpected args: [{}]", context.args.join(" "))))?;
    if name.is_empty() {
        return Err("you must specify a non-empty user name".into());
    }
    let flags = &context.flags;
    let has = |flag: &str| !flags.text(flag).is_empty();
    let has_name = has("username") || has("password");
    if has("token") && has_name {
        return Err(
            "you cannot specify more than one authentication method at the same time: --token, \
                    --username/--password"
                .into(),
        );
    }
    if flags.bool("embed-certs") && !has("client-certificate") && !has("client-key") {
        return Err("you must specify a --client-certificate or --client-key to embed".into());
    }
    let old = load(context)?;
    let mut new = old.clone();
    let user = new.users.entry(name.to_string()).or_default();
    for field in ["client-certificate", "client-key"] {
        if flags.changed(field) {
            set_file_field(context, user, field)?;
        }
    }
    for field in ["token", "username", "password"] {
        if flags.changed(field) {
            user.set(field, flags.text(field));
        }
    }
    if has("token") {
        user.set("username", "");
        user.set("password", "");
    } else if has_name {
        user.set("token", "");
    }
    set_auth_plugins(context, user)?;
    save(context, &old, &new)?;
    context.print(format!("User \"{name}\" set.\n")).await
}

/// Exec plugins and auth providers. They are stored but never run.
fn set_auth_plugins(context: &Context, user: &mut Stanza) -> Outcome {
    let flags = &context.flags;
    let mut exec = user.fields.get("exec").cloned().unwrap_or_else(
        || serde_json::json!({"args": null, "env": null, "provideClusterInfo": false}),
    );
    let command = flags.text("exec-command");
    if !command.is_empty() {
        exec["command"] = command.into();
    }
    if exec["command"].is_string() {
        for (flag, field) in
            [("exec-api-version", "apiVersion"), ("exec-interactive-mode", "interactiveMode")]
        {
            if flags.changed(flag) {
                exec[field] = flags.text(flag).into();
            }
        }
        if flags.changed("exec-provide-cluster-info") {
            exec["provideClusterInfo"] = flags.bool("exec-provide-cluster-info").into();
        }
        if flags.changed("exec-arg") {
            exec["args"] = Value::from(flags.slice("exec-arg"));
        }
        let pairs = flags.slice("exec-env");
        let pairs = pairs.iter().filter_map(|pair| pair.split_once('='));
        let env: Vec<Value> =
            pairs.map(|(name, value)| serde_json::json!({"name": name, "value": value})).collect();
        if !env.is_empty() {
            exec["env"] = Value::Array(env);
        }
        user.set("exec", exec);
    }
    let provider = flags.text("auth-provider");
    if !provider.is_empty() {
        let mut config = serde_json::Map::new();
        for pair in flags.slice("auth-provider-arg") {
            if let Some((name, value)) = pair.split_once('=') {
                config.insert(name.into(), value.into());
            }
        }
        user.set("auth-provider", serde_json::json!({"name": provider, "config": config}));
    }
    Ok(())
}
