//! `kubectl describe`: finds the objects to describe, also by name prefix.

use crate::context::Context;
use crate::describe::Describer;
use crate::failure::{Outcome, all};
use crate::manifests;
use crate::requested::{Found, Rules, find, list};

const RULES: Rules = Rules { allows_bare_kind: true, one_kind: false, validates: false };

pub(super) async fn run(context: &Context) -> Outcome {
    if context.words.is_empty() && !manifests::are_given(context) {
        return Err("You must specify the type of resource to describe. Use \"kubectl api-resources\" for a \
                    complete list of supported resources.\n"
            .into());
    }
    let Found { targets, mut failures, .. } = find(context, RULES, true).await?;
    let client = context.client().await?;
    let is_one = failures.is_empty() && targets.len() <= 1;
    let describer = Describer {
        api: client,
        now_s: i64::try_from(context.process.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX),
        shows_events: match context.flags.changed("show-events") {
            true => context.flags.bool("show-events"),
            false => is_one,
        },
        chunk_size: context.flags.int("chunk-size"),
    };
    let (namespace, _) = context.namespace()?;
    if let ([kind, prefix], [failure]) = (&context.words[..], &failures[..])
        && failure.is("NotFound")
    {
        let resource = client.resource(context, kind).await?;
        let mut targets = list(context, &resource, &namespace).await?;
        targets.retain(|target| target.name.starts_with(&prefix[..]));
        if targets.is_empty() {
            return all(failures);
        }
        for target in targets {
            context.out(describer.describe(&target.object).await? + "\n").await?;
        }
        return Ok(());
    }
    let mut is_first = true;
    let is_nothing = targets.is_empty() && failures.is_empty();
    for target in targets {
        match describer.describe(&target.object).await {
            Ok(text) if is_first => context.out(text).await?,
            Ok(text) => context.out(format!("\n\n{text}")).await?,
            Err(failure) => {
                failures.push(failure);
                continue;
            }
        }
        is_first = false;
    }
    if is_nothing {
        context
            .err(match context.flags.bool("all-namespaces") {
                true => "No resources found\n".into(),
                false => format!("No resources found in {namespace} namespace.\n"),
            })
            .await?;
    }
    all(failures)
}
