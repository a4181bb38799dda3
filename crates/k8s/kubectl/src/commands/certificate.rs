//! `kubectl certificate approve` and `deny`, for certificate signing requests. `--force` has no
//! effect here: an existing condition is not added again.

use apimachinery::ResourceExt;
use golang::time::format_iso8601_ms;
use serde_json::json;

use crate::client::Request;
use crate::context::Context;
use crate::failure::{Failure, Outcome, aggregate};
use crate::output::Printer;
use crate::targets::{ArgRules, find_with_args};
use apimachinery::field_path::get_or_insert;

pub(super) async fn approve(context: &Context) -> Outcome {
    set_approval_condition(context, "Approved", "Denied", "KubectlApprove", "approved").await
}

pub(super) async fn deny(context: &Context) -> Outcome {
    set_approval_condition(context, "Denied", "Approved", "KubectlDeny", "denied").await
}

async fn set_approval_condition(
    context: &Context,
    wanted: &str,
    other: &str,
    reason: &str,
    done: &str,
) -> Outcome {
    if context.args.is_empty() && !crate::manifests::are_given(context) {
        return Err("one or more CSRs must be specified as <name> or -f <filename>".into());
    }
    let kind = "certificatesigningrequests";
    let words: Vec<String> = context.args.iter().map(|name| format!("{kind}/{name}")).collect();
    let found = find_with_args(context, &words, ArgRules::default(), true).await?;
    let printer = Printer::new(context, done).await?.with_struct_order();
    let client = context.client().await?;
    for target in &found.targets {
        let mut object = target.object.clone();
        let conditions = object["status"]["conditions"].items().to_vec();
        let has = |name: &str| conditions.iter().any(|condition| condition["type"] == name);
        if has(other) {
            let name = &target.name;
            return Err(Failure::Text(format!(
                "certificate signing request \"{name}\" is already {other}"
            )));
        }
        if !has(wanted) {
            let verb = context.path.rsplit(' ').next().unwrap_or_default();
            let now = format_iso8601_ms(context.process.kernel.wall_us());
            let now = format!("{}Z", now.get(..19).unwrap_or_default());
            let mut conditions = conditions;
            conditions.push(json!({
                "type": wanted,
                "status": "True",
                "reason": reason,
                "message": format!("This CSR was {done} by kubectl certificate {verb}."),
                "lastUpdateTime": now,
            }));
            *get_or_insert(&mut object, &["status", "conditions"]) = conditions.into();
            let path = format!("{}/approval", target.path());
            let request =
                Request::with_body("PUT", path, &object).with_subject(target.error_subject());
            client.fetch_object(request).await?;
        }
        printer.print(context, &target.object).await?;
    }
    aggregate(found.failures)
}
