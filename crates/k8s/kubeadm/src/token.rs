//! `kubeadm token`: manages bootstrap tokens.

use std::rc::Rc;

use apimachinery::age::parse_time;
use apimachinery::{ResourceExt, Value};
use golang::base64::decode_padded;
use golang::tabwriter::Columns;
use serde_json::json;

use crate::api::{Client, object_path};
use crate::config::{check_mixed_flags, invalid_token_error, is_token, is_token_id, random_token};
use crate::context::{ADMIN_KUBECONFIG, Context};
use crate::failure::{Outcome, WrapErr};
use crate::init::join_command;
use crate::objects::token_secret;

const PATTERN: &str = "\"\\\\A([a-z0-9]{6})\\\\.([a-z0-9]{16})\\\\z\"";
const ID_PATTERN: &str = "\"\\\\A([a-z0-9]{6})\\\\z\"";

/// `--kubeconfig`, else `KUBECONFIG` or `~/.kube/config`, else `admin.conf`.
fn kubeconfig_path(context: &Context) -> String {
    if context.flags.changed("kubeconfig") {
        return context.flags.text("kubeconfig").into();
    }
    let env = context.process.env_texts();
    let places: Vec<String> = match env.get("KUBECONFIG").filter(|list| !list.is_empty()) {
        Some(list) => list.split(':').map(String::from).collect(),
        None => vec![format!("{}/.kube/config", env.get("HOME").map_or("", String::as_str))],
    };
    places.into_iter().find(|path| context.exists(path)).unwrap_or_else(|| ADMIN_KUBECONFIG.into())
}

pub(crate) async fn generate(context: Rc<Context>) -> Outcome {
    Ok(context.print_line(random_token(&context)).await?)
}

pub(crate) async fn create(context: Rc<Context>) -> Outcome {
    check_mixed_flags(&context)?;
    let token = match context.args.first() {
        Some(token) if !is_token(token) => return Err(invalid_token_error(token).into()),
        Some(token) => token.clone(),
        None => random_token(&context),
    };
    if context.flags.changed("config") {
        return Err(crate::failure::Failure::unsupported("--config"));
    }
    let file = kubeconfig_path(&context);
    let client = Client::from_file(&context, &file)?;
    let usages = context.flags.slice("usages");
    let groups = context.flags.slice("groups");
    let known = ["signing", "authentication"];
    if let Some(usage) = usages.iter().find(|usage| !known.contains(&usage.as_str())) {
        return Err(format!(
            "bootstrapTokens.0.usages: Invalid value: [{}]: invalid bootstrap token usage string: \
             {usage}, valid usage options: signing,authentication",
            usages.iter().map(|usage| format!("\"{usage}\"")).collect::<Vec<_>>().join(",")
        )
        .into());
    }
    let ttl = golang::duration::format_ns(context.flags.duration_ns("ttl"));
    let secret = token_secret(
        &json!({
            "token": token,
            "description": context.flags.text("description"),
            "groups": groups,
            "ttl": ttl,
            "usages": usages,
        }),
        context.now_s(),
    );
    let place = object_path("v1", "Secret", "kube-system", "");
    match client.create(&place, &secret).await {
        Err(status) if status.reason == "AlreadyExists" => {
            let id = &token[..6];
            return Err(format!("a token with id \"{id}\" already exists").into());
        }
        created => created?,
    };
    if !context.flags.bool("print-join-command") {
        return Ok(context.print_line(token).await?);
    }
    let key = Some(context.flags.text("certificate-key")).filter(|key| !key.is_empty());
    let command =
        join_command(&context, &file, &token, key).wrap_err("failed to get join command")?;
    Ok(context.print_line(command.replace("\\\n", "").replace('\t', "")).await?)
}

/// A decoded entry of a Secret's data.
fn secret_entry(secret: &Value, key: &str) -> String {
    let bytes = secret["data"][key].as_str().and_then(decode_padded).unwrap_or_default();
    String::from_utf8_lossy(&bytes).into_owned()
}

/// `duration.ShortHumanDuration`.
fn short_human_duration(seconds: i64) -> String {
    match seconds {
        ..=-2 => "<invalid>".into(),
        -1 => "0s".into(),
        0..60 => format!("{seconds}s"),
        60..3_600 => format!("{}m", seconds / 60),
        3_600..86_400 => format!("{}h", seconds / 3_600),
        86_400..31_536_000 => format!("{}d", seconds / 86_400),
        _ => format!("{}y", seconds / 31_536_000),
    }
}

pub(crate) async fn list(context: Rc<Context>) -> Outcome {
    if !["text", ""].contains(&context.flags.text("experimental-output")) {
        return Err(crate::failure::Failure::unsupported("--output of tokens"));
    }
    let client = Client::from_file(&context, &kubeconfig_path(&context))?;
    let place = object_path("v1", "Secret", "kube-system", "");
    let kind = "bootstrap.kubernetes.io/token";
    let target = format!("{place}?fieldSelector=type%3D{}", kind.replace('/', "%2F"));
    let list = client.get(&target).await.wrap_err("failed to list bootstrap tokens")?;
    let mut text = String::new();
    let secrets = list["items"].items().iter();
    for secret in secrets.filter(|secret| secret["type"] == kind) {
        let id = secret_entry(secret, "token-id");
        let key = secret_entry(secret, "token-secret");
        if id.is_empty() {
            let text = format!("bootstrap Token Secret has no token-id data: {}", secret.name());
            context.process.eprint(text).await?;
            continue;
        }
        let expires = secret_entry(secret, "expiration");
        let left = parse_time(&expires).map(|end_s| short_human_duration(end_s - context.now_s()));
        let all = secret["data"].as_object().cloned().unwrap_or_default();
        let mut usages: Vec<&str> =
            all.keys().filter_map(|key| key.strip_prefix("usage-bootstrap-")).collect();
        usages.sort_unstable();
        let or = |text: String, none: &str| if text.is_empty() { none.to_string() } else { text };
        text.push_str(&format!(
            "{id}.{key}\t{:9}\t{}\t{:22}\t{:56}\t{}\n",
            left.unwrap_or_else(|| "<forever>".into()),
            or(expires, "<never>"),
            or(usages.join(","), "<none>"),
            or(secret_entry(secret, "description"), "<none>"),
            or(secret_entry(secret, "auth-extra-groups"), "<none>"),
        ));
    }
    if text.is_empty() {
        return Ok(());
    }
    let head = "TOKEN\tTTL\tEXPIRES\tUSAGES\tDESCRIPTION\tEXTRA GROUPS\n";
    Ok(context.print(Columns::new(10, 3).align(&format!("{head}{text}"))).await?)
}

pub(crate) async fn delete(context: Rc<Context>) -> Outcome {
    if context.args.is_empty() {
        return Err(format!(
            "missing argument; 'token delete' is missing token of form {PATTERN} or {ID_PATTERN}"
        )
        .into());
    }
    let client = Client::from_file(&context, &kubeconfig_path(&context))?;
    for word in &context.args {
        if !is_token(word) && !is_token_id(word) {
            return Err(
                format!("given token didn't match pattern {PATTERN} or {ID_PATTERN}").into()
            );
        }
        let id = &word[..6];
        let place = object_path("v1", "Secret", "kube-system", &format!("bootstrap-token-{id}"));
        let gone = client.delete(&place).await;
        gone.wrap_err(&format!("failed to delete bootstrap token \"{id}\""))?;
        context.print_line(format!("bootstrap token \"{id}\" deleted")).await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_left_are_short() {
        for (seconds, text) in
            [(-5, "<invalid>"), (59, "59s"), (3_599, "59m"), (86_399, "23h"), (86_400, "1d")]
        {
            assert_eq!(short_human_duration(seconds), text);
        }
    }
}
