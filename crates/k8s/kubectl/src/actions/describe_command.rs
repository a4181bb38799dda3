//! `kubectl describe`: finds the objects to describe, also by name prefix.

use crate::context::Context;
use crate::describe::Describer;
use crate::failure::{Outcome, aggregate};
use crate::manifests;
use crate::targets::{ArgRules, ResolvedTargets, find, list};

const RULES: ArgRules = ArgRules { allows_bare_kind: true, one_kind: false, validates: false };

pub(super) async fn run(context: &Context) -> Outcome {
    if context.args.is_empty() && !manifests::are_given(context) {
        return Err("You must specify the type of resource to describe. Use \"kubectl api-resources\" for a \
                    complete list of supported resources.\n"
            .into());
    }
    let ResolvedTargets { targets, mut failures, .. } = find(context, RULES, true).await?;
    let client = context.client().await?;
    let is_one = failures.is_empty() && targets.len() <= 1;
    let describer = Describer {
        api: client,
        now_s: i64::try_from(context.process.kernel.wall_us() / 1_000_000).unwrap_or(i64::MAX),
        shows_events: if context.flags.changed("show-events") {
            context.flags.bool("show-events")
        } else {
            is_one
        },
        chunk_size: context.flags.int("chunk-size"),
    };
    let (namespace, _) = context.namespace()?;
    if let ([kind, prefix], [failure]) = (&context.args[..], &failures[..])
        && failure.has_reason("NotFound")
    {
        let resource = client.resource_by_name(context, kind).await?;
        let mut targets = list(context, &resource, &namespace).await?;
        targets.retain(|target| target.name.starts_with(&prefix[..]));
        if targets.is_empty() {
            return aggregate(failures);
        }
        for target in targets {
            context.print(describer.describe(&target.object).await? + "\n").await?;
        }
        return Ok(());
    }
    let mut is_first = true;
    let is_nothing = targets.is_empty() && failures.is_empty();
    for target in targets {
        match describer.describe(&target.object).await {
            Ok(text) if is_first => context.print(text).await?,
            Ok(text) => context.print(format!("\n\n{text}")).await?,
            Err(failure) => {
                failures.push(failure);
                continue;
            }
        }
        is_first = false;
    }
    if is_nothing {
        context
            .eprint(if context.flags.bool("all-namespaces") {
                "No resources found\n".into()
            } else {
                format!("No resources found in {namespace} namespace.\n")
            })
            .await?;
    }
    aggregate(failures)
}
