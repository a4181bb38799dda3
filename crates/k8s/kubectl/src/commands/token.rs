//! `kubectl create token`: requests a service account token from the server.

use serde_json::json;

use crate::client::Request;
use crate::context::Context;
use crate::failure::{Failure, Outcome};
use crate::output::Printer;

pub(super) async fn run(context: &Context) -> Outcome {
    let flags = &context.flags;
    let [name] = &context.args[..] else {
        let count = context.args.len();
        return Err(context.usage_error(format!("exactly one NAME is required, got {count}")));
    };
    if !flags.text("bound-object-kind").is_empty() {
        return Err(Failure::unsupported("create token --bound-object-kind"));
    }
    let seconds = flags.duration_ns("duration") / 1_000_000_000;
    if seconds < 0 {
        return Err("--duration must be greater than or equal to 0".into());
    }
    let mut spec = json!({"audiences": flags.slice("audience")});
    if seconds > 0 {
        spec["expirationSeconds"] = seconds.into();
    }
    let wanted =
        json!({"kind": "TokenRequest", "apiVersion": "authentication.k8s.io/v1", "spec": spec});
    let (namespace, _) = context.namespace()?;
    let path = format!("/api/v1/namespaces/{namespace}/serviceaccounts/{name}/token");
    let answer =
        context.client().await?.fetch_object(Request::with_body("POST", path, &wanted)).await;
    let answer = answer.map_err(|failure| match failure {
        Failure::Status(status) => format!("failed to create token: {}", status.message).into(),
        other => other,
    })?;
    if !flags.text("output").is_empty() {
        return Printer::new(context, "").await?.print(context, &answer).await;
    }
    match answer["status"]["token"].as_str() {
        Some(token) if !token.is_empty() => context.print(format!("{token}\n")).await,
        _ => Err("failed to create token: no token in server response".into()),
    }
}
