//! `etcdctl role list|get|add|remove|grant|revoke`, on `/v2/auth/roles` (`client/auth_role.go`).

use super::context::{Context, Outcome};
use super::http::{Action, assert_status, assert_status_with_message, parse_json_body};
use super::path::canonicalise;
use super::tree::CommandId;
use super::user::{auth_path, auth_request};
use golang::json::{Object, encode_array, encode_string};

pub(super) async fn list(context: &Context<'_>) -> Outcome {
    context.expect_no_args()?;
    let client = context.auth_client().await?;
    let action =
        Action { content_type: "application/json", ..Action::new("GET", auth_path("roles", "")) };
    let roles = client.send(&action, context.deadline_us()).await.and_then(|response| {
        assert_status(&response, &[200])?;
        parse_json_body(&response)
    });
    for role in context.or_exit(roles)?.field("roles").items() {
        context.print(format!("{}\n", role.field("role").text()));
    }
    Ok(())
}

pub(super) async fn get(context: &Context<'_>) -> Outcome {
    let name = name_arg(context)?;
    let client = context.auth_client().await?;
    let action = Action::new("GET", auth_path("roles", name));
    let role = auth_request(context, &client, &action, &[200], context.deadline_us()).await?;
    let mut text = format!("Role: {}\n", role.field("role").text());
    let permissions = role.field("permissions").field("kv");
    for (heading, kind) in [("KV Read:\n", "read"), ("KV Write:\n", "write")] {
        text += heading;
        for path in permissions.field(kind).texts() {
            text.extend(["\t", &path, "\n"]);
        }
    }
    context.print(text);
    Ok(())
}

pub(super) async fn add_or_remove(context: &Context<'_>) -> Outcome {
    let name = name_arg(context)?;
    let client = context.auth_client().await?;
    let deadline_us = context.deadline_us();
    let (action, done) = if context.run == CommandId::RoleAdd {
        let found = client.send(&Action::new("GET", auth_path("roles", name)), deadline_us).await;
        let is_there = found.and_then(|response| {
            assert_status_with_message(&response, &[200])?;
            parse_json_body(&response)
        });
        if is_there.is_ok() {
            return context.fail_plain(format!("Role {name} already exists"));
        }
        (put_action(name, "", "null", "null"), "created")
    } else {
        (Action::new("DELETE", auth_path("roles", name)), "removed")
    };
    auth_request(context, &client, &action, &[200, 201], deadline_us).await?;
    context.print(format!("Role {name} {done}\n"));
    Ok(())
}

pub(super) async fn grant_or_revoke(context: &Context<'_>) -> Outcome {
    let flags = &context.local;
    let path = flags.text("path");
    if path.is_empty() {
        return context.fail_plain("No path specified; please use `--path`");
    }
    let wanted = canonicalise(path);
    if wanted != path {
        return context.fail_plain(format!("Not canonical path; please use `--path={wanted}`"));
    }
    let [read, write, both] = ["read", "write", "readwrite"].map(|name| flags.bool(name));
    if [read, write, both].into_iter().filter(|given| *given).count() != 1 {
        return context.fail_plain("Please specify exactly one of --read, --write or --readwrite");
    }
    let name = name_arg(context)?;
    let client = context.auth_client().await?;
    let deadline_us = context.deadline_us();
    let current = Action::new("GET", auth_path("roles", name));
    let current = auth_request(context, &client, &current, &[200], deadline_us).await?;
    let paths = encode_array(vec![encode_string(path)]);
    let paths_if = |given: bool| if given { paths.as_str() } else { "null" };
    let verb = if context.run == CommandId::RoleGrant { "grant" } else { "revoke" };
    let action = put_action(name, verb, paths_if(read || both), paths_if(write || both));
    let role = auth_request(context, &client, &action, &[200], deadline_us).await?;
    if role == current {
        let done = if verb == "grant" { "granted" } else { "revoked" };
        context.print(format!("Role unchanged; already {done}"));
    }
    context.print(format!("Role {name} updated\n"));
    Ok(())
}

/// The only argument, read before anything is sent.
fn name_arg<'c>(context: &'c Context<'_>) -> Outcome<&'c str> {
    match context.args() {
        [name] => Ok(name),
        _ => context.fail_plain("Please provide a role name"),
    }
}

/// A change of a role's permissions, or none; `read` and `write` are JSON already.
fn put_action(name: &str, verb: &str, read: &str, write: &str) -> Action {
    let permissions = |read: &str, write: &str| {
        let kv = Object::new().raw("read", read).raw("write", write).finish();
        Object::new().raw("kv", kv).finish()
    };
    let mut role =
        Object::new().string("role", name).raw("permissions", permissions("null", "null"));
    if !verb.is_empty() {
        role = role.raw(verb, permissions(read, write));
    }
    Action::json("PUT", auth_path("roles", name), role.finish())
}
