//! `kubectl delete`.

use apimachinery::Value;
use serde_json::json;

use super::raw;
use super::waiting::{timeout_error, timeout_or_week_us, until};
use crate::client::Request;
use crate::context::{Context, DryRun};
use crate::failure::{Failure, Outcome, aggregate};
use crate::targets::{ArgRules, Target, find};

/// Deletion and output options.
pub(super) struct DeleteOptions {
    pub(super) dry_run: DryRun,
    /// The grace period in seconds. Negative means the default for the object's kind.
    pub(super) grace: i64,
    pub(super) policy: &'static str,
    pub(super) waits: bool,
    pub(super) timeout_ns: i64,
    pub(super) ignores_missing: bool,
    pub(super) shows_names: bool,
}

impl DeleteOptions {
    pub(super) fn propagation_policy(cascade: &str) -> Outcome<&'static str> {
        match cascade {
            "background" | "true" => Ok("Background"),
            "foreground" => Ok("Foreground"),
            "orphan" | "false" => Ok("Orphan"),
            _ => Err(Failure::Text(format!(
                "invalid cascade value ({cascade}). Must be \"background\", \"foreground\", or \"orphan\""
            ))),
        }
    }

    async fn delete_one(&self, context: &Context, target: &Target) -> Outcome<Value> {
        let mut options = json!({
            "kind": "DeleteOptions",
            "apiVersion": "v1",
            "propagationPolicy": self.policy,
        });
        if self.grace >= 0 {
            options["gracePeriodSeconds"] = self.grace.into();
        }
        if self.dry_run == DryRun::Server {
            options["dryRun"] = json!(["All"]);
        }
        let request = Request::with_body("DELETE", target.path(), &options)
            .with_subject(target.error_subject());
        context.client().await?.fetch_object(request).await
    }

    fn deleted_message(&self, target: &Target) -> String {
        let kind = target.resource.kind_name();
        if self.shows_names {
            return format!("{kind}/{}\n", target.name);
        }
        let forced = if self.grace == 0 { "force " } else { "" };
        let place = if target.resource.is_namespaced {
            format!(" from {} namespace", target.namespace)
        } else {
            String::new()
        };
        format!("{kind} \"{}\" {forced}deleted{place}{}\n", target.name, self.dry_run.suffix())
    }

    pub(super) async fn run(
        &self,
        context: &Context,
        targets: Vec<Target>,
        mut failures: Vec<Failure>,
    ) -> Outcome {
        let mut deleted: Vec<(Target, Value)> = Vec::new();
        let mut count = 0;
        for target in targets {
            if self.dry_run == DryRun::Client {
                count += 1;
                context.print(self.deleted_message(&target)).await?;
                continue;
            }
            match self.delete_one(context, &target).await {
                Ok(answer) => {
                    count += 1;
                    context.print(self.deleted_message(&target)).await?;
                    let uid = if answer["kind"] == "Status" {
                        answer["details"]["uid"].clone()
                    } else {
                        answer["metadata"]["uid"].clone()
                    };
                    deleted.push((target, uid));
                }
                Err(failure) if failure.has_reason("NotFound") && self.ignores_missing => {
                    count += 1
                }
                Err(failure) => {
                    count += 1;
                    failures.push(failure.with_source("deleting", &target.source));
                }
            }
        }
        aggregate(failures)?;
        if count == 0 {
            return context.print("No resources found\n").await;
        }
        if !self.waits || self.dry_run != DryRun::None {
            return Ok(());
        }
        let until_us =
            context.process.kernel.now_us().saturating_add(timeout_or_week_us(self.timeout_ns));
        for (target, uid) in &deleted {
            let is_gone = |object: Option<&Value>| {
                let is_other = object.is_none_or(|object| object["metadata"]["uid"] != *uid);
                Ok(is_other.then_some(()))
            };
            match until(context, target, until_us, &is_gone).await {
                Err(failure)
                    if failure.has_reason("Forbidden")
                        || failure.has_reason("MethodNotAllowed") => {}
                Err(Failure::Text(text)) if text.starts_with("timed out") => {
                    return Err(timeout_error(target));
                }
                other => other?,
            }
        }
        Ok(())
    }
}

pub(super) async fn run(context: &Context) -> Outcome {
    let flags = &context.flags;
    let policy = DeleteOptions::propagation_policy(flags.text("cascade"))?;
    let (_, is_explicit) = context.namespace()?;
    let selects = flags.bool("all")
        || !flags.text("selector").is_empty()
        || !flags.text("field-selector").is_empty();
    let is_forced = flags.bool("force");
    let grace = match flags.int("grace-period") {
        -1 if flags.bool("now") => 1,
        _ if flags.bool("now") => {
            return Err("--now and --grace-period cannot be specified together".into());
        }
        0 if !is_forced => 1,
        grace if is_forced && grace < 0 => 0,
        grace => grace,
    };
    let dry_run = context.dry_run().await?;
    if raw::is_requested(context) {
        if flags.bool("interactive") {
            return Err("--interactive can not be used with --raw".into());
        }
        return raw::send(context, "DELETE").await;
    }
    let found = find(context, ArgRules::default(), false).await?;
    let output = flags.text("output");
    if !["", "name"].contains(&output) {
        return Err(Failure::Text(format!(
            "unexpected -o output mode: {output}. We only support '-o name'"
        )));
    }
    if is_forced && grace > 0 {
        return Err("--force and --grace-period greater than 0 cannot be specified together".into());
    }
    if is_forced {
        let text = "Warning: Immediate deletion does not wait for confirmation that the running resource has been \
                    terminated. The resource may continue to run on the cluster indefinitely.\n";
        context.eprint(text).await?;
    }
    let is_above = |target: &Target| !target.resource.is_namespaced;
    if is_explicit && !flags.bool("all-namespaces") && found.targets.iter().any(is_above) {
        let text =
            "Warning: deleting cluster-scoped resources, not scoped to the provided namespace\n";
        context.eprint(text).await?;
    }
    if flags.bool("interactive") && !confirm(context, &found.targets).await? {
        return Ok(());
    }
    let deletion = DeleteOptions {
        dry_run,
        grace,
        policy,
        waits: flags.bool("wait"),
        timeout_ns: flags.duration_ns("timeout"),
        ignores_missing: flags.bool("ignore-not-found")
            || selects && !flags.changed("ignore-not-found"),
        shows_names: output == "name",
    };
    deletion.run(context, found.targets, found.failures).await
}

/// Asks the user to confirm the deletion.
async fn confirm(context: &Context, targets: &[Target]) -> Outcome<bool> {
    if targets.is_empty() {
        context.print("No resources found\n").await?;
        return Ok(false);
    }
    let mut text =
        format!("You are about to delete the following {} resource(s):\n", targets.len());
    for target in targets {
        text.push_str(&format!("{}/{}\n", target.resource.kind_name(), target.name));
    }
    context.print(text + "Do you want to continue? (y/N): ").await?;
    let line = context.process.stdin().read_line().await.unwrap_or_default().0;
    let is_yes = line.trim_ascii().eq_ignore_ascii_case(b"y");
    if !is_yes {
        context.print("deletion is cancelled\n").await?;
    }
    Ok(is_yes)
}
