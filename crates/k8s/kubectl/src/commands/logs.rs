//! `kubectl logs` (`pkg/cmd/logs`): prints the container logs of one or more pods.

use apimachinery::kinds::time;

use super::pods;
use crate::client::{Client, Request, encode_query, join_all};
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::targets::{ArgRules, Target, find_with_args, list};

const USAGE: &str = "expected 'logs [-f] [-p] (POD | TYPE/NAME) [-c CONTAINER]'.\nPOD or TYPE/NAME is a required \
                     argument for the logs command";
/// The default `--tail` when a selector is given.
const SELECTOR_TAIL: i64 = 10;

pub(super) async fn run(context: &Context) -> Outcome {
    let flags = &context.flags;
    let selector = flags.text("selector");
    let container = match &context.args[..] {
        [] if selector.is_empty() => return Err(context.usage_error(USAGE)),
        [_] if !selector.is_empty() => {
            return Err(context.usage_error("only a selector (-l) or a POD name is allowed"));
        }
        [] | [_] => flags.text("container"),
        [_, container] => container,
        _ => return Err(context.usage_error(USAGE)),
    };
    check_flags(context, container)?;
    let pods = find_pods(context).await?;
    let mut sources = Vec::new();
    for pod in &pods {
        let names = if flags.bool("all-containers") {
            pods::container_names(pod)
        } else {
            vec![pods::select_container(context, pod, container).await?]
        };
        sources.extend(names.into_iter().map(|name| (pod, name)));
    }
    let client = context.client().await?;
    if !flags.bool("follow") {
        for (pod, container) in &sources {
            let shown = print_log(context, client, pod, container).await;
            maybe_ignore_error(context, shown).await?;
        }
        return Ok(());
    }
    let max = usize::try_from(flags.int("max-log-requests")).unwrap_or(0);
    if sources.len() > 1 && sources.len() > max {
        return Err(Failure::Text(format!(
            "you are attempting to follow {} log streams, but maximum allowed concurrency is {max}, use --max-log-requests \
             to increase the limit",
            sources.len()
        )));
    }
    let mut streams: Vec<posix::LocalFuture<'_, Outcome>> = Vec::new();
    for (pod, container) in &sources {
        streams.push(Box::pin(follow(context, client, pod, container)));
    }
    join_all(streams).await.into_iter().collect()
}

async fn follow(context: &Context, client: &Client, pod: &Target, container: &str) -> Outcome {
    let followed = async {
        let mut lines = client.watch(build_request(context, pod, container)?).await?;
        while let Some(line) = lines.next().await {
            context.print(prefix_line(context, pod, container, &line)).await?;
        }
        Ok(())
    };
    let followed = followed.await;
    maybe_ignore_error(context, followed).await
}

/// With `--ignore-errors`, prints a failure and continues.
async fn maybe_ignore_error(context: &Context, outcome: Outcome) -> Outcome {
    match outcome {
        Err(failure) if context.flags.bool("ignore-errors") => {
            context.print(format!("error: {}\n", failure.text())).await
        }
        outcome => outcome,
    }
}

fn check_flags(context: &Context, container: &str) -> Outcome {
    let flags = &context.flags;
    since_time(context)?;
    if !flags.text("since-time").is_empty() && flags.duration_ns("since") != 0 {
        return Err("at most one of `sinceTime` or `sinceSeconds` may be specified".into());
    }
    if flags.bool("all-containers") && !container.is_empty() {
        return Err(Failure::Text(format!(
            "--all-containers=true should not be specified with container name {container}"
        )));
    }
    if flags.changed("container") && context.args.len() == 2 {
        return Err("only one of -c or an inline [CONTAINER] arg is allowed".into());
    }
    if flags.int("limit-bytes") < 0 {
        return Err("--limit-bytes must be greater than 0".into());
    }
    if flags.duration_ns("since") < 0 {
        return Err("--since must be greater than 0".into());
    }
    if flags.int("tail") < -1 {
        Err("--tail must be greater than or equal to -1".into())
    } else {
        Ok(())
    }
}

/// `--since-time` in the server's format: UTC, whole seconds.
fn since_time(context: &Context) -> Outcome<String> {
    match context.flags.text("since-time") {
        "" => Ok(String::new()),
        text => time::parse(text).map(|(seconds, _)| time::format(seconds)).map_err(Failure::Text),
    }
}

async fn find_pods(context: &Context) -> Outcome<Vec<Target>> {
    let (namespace, _) = context.namespace()?;
    let Some(word) = context.args.first() else {
        let resource = context.client().await?.resource_by_name(context, "pods").await?;
        let pods = list(context, &resource, &namespace).await?;
        if pods.is_empty() {
            context.eprint(format!("No resources found in {namespace} namespace.\n")).await?;
        }
        return Ok(pods);
    };
    let word = if word.contains('/') { word.clone() } else { format!("pod/{word}") };
    let mut found = find_with_args(context, &[word], ArgRules::default(), true).await?;
    if let Some(failure) = found.failures.pop() {
        return Err(match failure {
            Failure::Status(status) => Failure::Text(format!(
                "error from server ({}): {} in namespace \"{namespace}\"",
                status.reason, status.message
            )),
            other => other,
        });
    }
    let Some(target) = found.targets.pop() else { return Err("expected a resource".into()) };
    if context.flags.bool("all-pods") {
        pods::all_for_target(context, target).await
    } else {
        Ok(vec![pods::first_for_target(context, target).await?])
    }
}

fn build_request(context: &Context, pod: &Target, container: &str) -> Outcome<Request> {
    let flags = &context.flags;
    let bool = |flag: &str| if flags.bool(flag) { "true" } else { "" };
    let number = |number: i64| if number > 0 { number.to_string() } else { String::new() };
    let tail = match flags.int("tail") {
        -1 if !flags.text("selector").is_empty() && !flags.changed("tail") => {
            SELECTOR_TAIL.to_string()
        }
        -1 => String::new(),
        lines => lines.to_string(),
    };
    let query = encode_query(&[
        ("container", container),
        ("follow", bool("follow")),
        ("insecureSkipTLSVerifyBackend", bool("insecure-skip-tls-verify-backend")),
        ("limitBytes", &number(flags.int("limit-bytes"))),
        ("previous", bool("previous")),
        ("sinceSeconds", &number((flags.duration_ns("since") + 500_000_000) / 1_000_000_000)),
        ("sinceTime", &since_time(context)?),
        ("tailLines", &tail),
        ("timestamps", bool("timestamps")),
    ]);
    Ok(Request::get(format!("{}/log{query}", pod.path())))
}

async fn print_log(context: &Context, client: &Client, pod: &Target, container: &str) -> Outcome {
    let body = client.fetch_body(build_request(context, pod, container)?).await?;
    if !has_prefix(context) {
        return context.print(body).await;
    }
    for line in body.split_inclusive(|byte| *byte == b'\n') {
        let mut shown =
            prefix_line(context, pod, container, line.strip_suffix(b"\n").unwrap_or(line));
        // A line truncated by a limit has no newline.
        if !line.ends_with(b"\n") {
            shown.pop();
        }
        context.print(shown).await?;
    }
    Ok(())
}

fn has_prefix(context: &Context) -> bool {
    context.flags.bool("prefix") || context.flags.bool("all-pods")
}

/// The line with its newline and, if requested, a pod and container prefix.
fn prefix_line(context: &Context, pod: &Target, container: &str, line: &[u8]) -> Vec<u8> {
    let prefix = if has_prefix(context) {
        format!("[pod/{}/{container}] ", pod.name)
    } else {
        String::new()
    };
    [prefix.as_bytes(), line, b"\n"].concat()
}
