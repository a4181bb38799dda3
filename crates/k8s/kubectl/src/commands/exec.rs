//! `kubectl exec` and `kubectl attach`: a container's streams over the `v5.channel.k8s.io`
//! protocol, in which each message's first byte is its channel. Left out: WebSocket framing,
//! terminal resizing, detach keys.

use std::pin::pin;
use std::task::Poll;

use apimachinery::{ResourceExt, Value};
use golang::url::query_escape;
use posix::Stream;

use super::pods;
use crate::client::{Request, encode_query};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::targets::{ArgRules, find_with_args};

pub(super) const STDIN: u8 = 0;
pub(super) const STDOUT: u8 = 1;
pub(super) const STDERR: u8 = 2;
pub(super) const ERROR: u8 = 3;
/// The next byte is the channel to close.
pub(super) const CLOSE: u8 = 255;
pub(super) const LOST: &str = "error reading from error stream: next reader: websocket: close 1006 (abnormal \
                               closure): unexpected EOF";

pub(super) async fn exec(context: &Context) -> Outcome {
    if context.flags.args_len_at_dash().is_none() && context.args.len() > 1 {
        return Err(context.usage_error(
            "exec [POD] [COMMAND] is not supported anymore. Use exec [POD] -- [COMMAND] instead",
        ));
    }
    if context.args.is_empty() && !crate::manifests::are_given(context) {
        return Err("pod, type/name or --filename must be specified".into());
    }
    if context.trailing_args.is_empty() {
        return Err("you must specify at least one command for the container".into());
    }
    if let [program] = &context.trailing_args[..]
        && context.flags.bool("stdin")
        && matches!(program.rsplit('/').next(), Some("sh" | "bash"))
    {
        context.process.refuse_shell_in_script("kubectl exec POD -- COMMAND").await;
    }
    stream_container(context, "exec").await
}

pub(super) async fn attach(context: &Context) -> Outcome {
    match context.args.len() {
        0 => Err(context.usage_error("at least 1 argument is required for attach")),
        1 | 2 => stream_container(context, "attach").await,
        count => Err(context.usage_error(format!(
            "expected POD, TYPE/NAME, or TYPE NAME, (at most 2 arguments) saw {count}"
        ))),
    }
}

async fn stream_container(context: &Context, verb: &str) -> Outcome {
    let flags = &context.flags;
    let words: Vec<String> = match &context.args[..] {
        [word] if !word.contains('/') => vec![format!("pod/{word}")],
        words => words.to_vec(),
    };
    let mut found = find_with_args(context, &words, ArgRules::default(), true).await?;
    if let Some(failure) = found.failures.pop() {
        return Err(failure);
    }
    let Some(target) = found.targets.pop() else { return Err("pod not found".into()) };
    let pod = pods::first_for_target(context, target).await?;
    let phase = pod.object["status"]["phase"].text();
    if ["Succeeded", "Failed"].contains(&phase) {
        let action = if verb == "exec" { "exec into" } else { "attach" };
        let text =
            format!("cannot {action} a container in a completed pod; current phase is {phase}");
        return Err(text.into());
    }
    let container = pods::select_container(context, &pod, flags.text("container")).await?;
    let takes_stdin = flags.bool("stdin");
    let mut is_terminal = takes_stdin && flags.bool("tty");
    if is_terminal && !context.process.kernel.is_terminal() {
        is_terminal = false;
        if !flags.bool("quiet") {
            let text = "Unable to use a TTY - input is not a terminal or the right kind of file\n";
            context.eprint(text).await?;
        }
    }
    if verb == "attach" && !flags.bool("quiet") {
        let text = "All commands and output from this session will be recorded in container logs, including credentials \
                    and sensitive information passed through the command prompt.\nIf you don't see a command prompt, try \
                    pressing enter.\n";
        context.eprint(text).await?;
    }
    let yes = |is_so: bool| if is_so { "true" } else { "" };
    let query = encode_query(&[
        ("container", container.as_str()),
        ("stderr", yes(!is_terminal)),
        ("stdin", yes(takes_stdin)),
        ("stdout", "true"),
        ("tty", yes(is_terminal)),
    ]);
    // Empty arguments must be sent too.
    let command =
        context.trailing_args.iter().map(|word| format!("command={}&", query_escape(word)));
    let command: String = command.collect();
    let request = Request::get(format!("{}/{verb}?{command}{}", pod.path(), &query[1..]));
    let stream = context.client().await?.open_stream(request).await?;
    let mut writing = pin!(forward_stdin(context, &*stream, takes_stdin));
    let mut reading = pin!(forward_output(context, &*stream, is_terminal));
    std::future::poll_fn(|cx| {
        if let Poll::Ready(outcome) = reading.as_mut().poll(cx) {
            return Poll::Ready(outcome);
        }
        let _ = writing.as_mut().poll(cx);
        Poll::Pending
    })
    .await
}

/// Forwards stdin. Never returns, because the end of input does not end the command.
async fn forward_stdin(context: &Context, stream: &dyn Stream, takes_stdin: bool) {
    if takes_stdin {
        let mut input = context.process.stdin();
        loop {
            let piece = input.read_some().await;
            if piece.is_empty() {
                break;
            }
            stream.send([&[STDIN], &piece[..]].concat().into());
        }
        stream.send(vec![CLOSE, STDIN].into());
    }
    std::future::pending().await
}

async fn forward_output(context: &Context, stream: &dyn Stream, is_terminal: bool) -> Outcome {
    const ERROR_BYTES_MAX: usize = 16 << 10;
    let mut errors: Vec<u8> = Vec::new();
    loop {
        let Ok(message) = stream.next().await else {
            return Err(LOST.into());
        };
        let Some((channel, bytes)) = message.split_first() else { continue };
        // A terminal has no channel for errors.
        if *channel == if is_terminal { STDOUT } else { STDERR } {
            errors.extend(bytes);
            errors.drain(..errors.len().saturating_sub(ERROR_BYTES_MAX));
        }
        match *channel {
            STDOUT => context.print(bytes).await?,
            STDERR => context.eprint(bytes).await?,
            ERROR => {
                let outcome = handle_exit_status(context, bytes).await;
                if let Err(Failure::Silent(_)) = outcome {
                    let inner = posix::Reports::take_last_in_container(&*context.process.kernel);
                    context
                        .process
                        .report_with_error(posix::Outcome::FailedInContainer(inner), &errors);
                }
                return outcome;
            }
            _ => {}
        }
    }
}

/// Handles the server's final status message.
pub(super) async fn handle_exit_status(context: &Context, status: &[u8]) -> Outcome {
    const UNKNOWN: &str = "error stream protocol error: unknown error";
    let status: Value = serde_json::from_slice(status).unwrap_or_default();
    let text = |name: &str| status[name].text();
    match (text("status"), text("reason")) {
        ("Success", _) => Ok(()),
        ("Failure", "NonZeroExitCode") => {
            let causes = status["details"]["causes"].items().iter();
            let mut codes = causes.filter(|cause| cause["reason"] == "ExitCode");
            let code = codes.next().and_then(|cause| cause["message"].as_str()?.parse().ok());
            let Some(code) = code else { return Err(UNKNOWN.into()) };
            context.eprint(format!("command terminated with exit code {code}\n")).await?;
            Err(Failure::Silent(code))
        }
        ("Failure", reason) => {
            if reason == "InternalError" {
                let error = text("message").as_bytes();
                context.process.report_with_error(posix::Outcome::NotStartedInContainer, error);
            }
            Err(text("message").into())
        }
        _ => Err(UNKNOWN.into()),
    }
}
