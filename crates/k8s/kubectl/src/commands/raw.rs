//! `--raw` for `get`, `create`, `replace` and `delete` (`pkg/rawhttp`): sends a file's bytes to a
//! path and prints the response, both unmodified.

use crate::client::Request;
use crate::context::Context;
use crate::failure::{Failure, Outcome};

pub(super) fn is_requested(context: &Context) -> bool {
    !context.flags.text("raw").is_empty()
}

/// The validated `--raw` path.
fn validated_path(context: &Context) -> Outcome<&str> {
    if !context.flags.text("output").is_empty() {
        return Err(conflicting_flag_error("--output"));
    }
    let target = context.flags.text("raw");
    if !target.starts_with('/') {
        let quoted = golang::quote::quote(target.as_bytes());
        return Err(Failure::Text(format!(
            "--raw must be a valid URL path: parse {quoted}: invalid URI for request"
        )));
    }
    Ok(target)
}

pub(super) fn conflicting_flag_error(flag: &str) -> Failure {
    Failure::Text(format!("--raw and {flag} are mutually exclusive"))
}

pub(super) async fn get(context: &Context) -> Outcome {
    let flags = &context.flags;
    if !context.args.is_empty() {
        return Err("arguments may not be passed when --raw is specified".into());
    }
    if flags.bool("watch") || flags.bool("watch-only") || !flags.text("selector").is_empty() {
        return Err("--raw may not be specified with other flags that filter the server request or alter the output"
            .into());
    }
    let target = validated_path(context)?;
    let client = context.client().await?;
    let goes_on = ["watch=1", "watch=true", "follow=true"].iter().any(|part| target.contains(part));
    if !goes_on {
        let body = client.fetch_body(Request::get(target)).await?;
        return context.print(body).await;
    }
    let mut lines = client.watch(Request::get(target)).await?;
    while let Some(line) = lines.next().await {
        context.print([&line[..], b"\n"].concat()).await?;
    }
    Ok(())
}

/// Sends the `-f` file as the body. Only `DELETE` may omit it.
pub(super) async fn send(context: &Context, method: &'static str) -> Outcome {
    let files = context.flags.slice("filename");
    if files.len() > 1 || files.is_empty() && method != "DELETE" {
        return Err("--raw can only use a single local file or stdin".into());
    }
    if files.iter().any(|file| file.starts_with("http://") || file.starts_with("https://")) {
        return Err("--raw cannot read from a url".into());
    }
    if context.flags.bool("recursive") {
        return Err(conflicting_flag_error("--recursive"));
    }
    let mut request = Request { method, ..Request::get(validated_path(context)?) };
    if let Some(file) = files.first() {
        request.body =
            context.read_file(file).await.map_err(|why| format!("open {file}: {why}"))?;
    }
    let body = context.client().await?.fetch_body(request).await?;
    context.print(body).await
}
