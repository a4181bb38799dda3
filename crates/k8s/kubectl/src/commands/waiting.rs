//! Waits for a condition on an object: gets its current state, then watches it.

use apimachinery::Value;

use crate::client::{Failure, Request, encode_query};
use crate::context::Context;
use crate::failure::Outcome;
use crate::targets::Target;

/// kubectl waits one week (168 hours) if no timeout is given.
const WEEK_US: u64 = 168 * 3_600 * 1_000_000;

/// A condition check. Receives the object, or `None` once it is deleted, and returns `None` to keep
/// waiting.
pub(super) type ConditionFn<'l> = &'l dyn Fn(Option<&Value>) -> Outcome<Option<()>>;

/// Converts a timeout flag. Zero or less means one week.
pub(super) fn timeout_or_week_us(ns: i64) -> u64 {
    u64::try_from(ns / 1_000).ok().filter(|us| *us > 0).unwrap_or(WEEK_US)
}

/// Awaits a future, or returns `None` on timeout.
pub(super) async fn with_timeout<T>(
    context: &Context,
    limit_us: u64,
    future: impl Future<Output = T>,
) -> Option<T> {
    use std::task::Poll;
    let mut future = std::pin::pin!(future);
    let mut timer = std::pin::pin!(context.process.kernel.sleep_us(limit_us));
    std::future::poll_fn(|cx| match future.as_mut().poll(cx) {
        Poll::Ready(value) => Poll::Ready(Some(value)),
        Poll::Pending => timer.as_mut().poll(cx).map(|()| None),
    })
    .await
}

/// The timeout error.
pub(super) fn timeout_error(target: &Target) -> Failure {
    let resource = &target.resource.name;
    let name = &target.name;
    Failure::Text(format!("timed out waiting for the condition on {resource}/{name}"))
}

/// Waits until `look` is satisfied or the deadline passes.
pub(super) async fn until(
    context: &Context,
    target: &Target,
    until_us: u64,
    look: ConditionFn<'_>,
) -> Outcome {
    let left_us = until_us.saturating_sub(context.process.kernel.now_us());
    match with_timeout(context, left_us, watch_until(context, target, look)).await {
        Some(outcome) => outcome,
        None => Err(timeout_error(target)),
    }
}

async fn watch_until(context: &Context, target: &Target, look: ConditionFn<'_>) -> Outcome {
    let client = context.client().await?;
    loop {
        let version = match client.fetch_object(target.get_request()).await {
            Ok(object) => {
                if look(Some(&object))?.is_some() {
                    return Ok(());
                }
                object["metadata"]["resourceVersion"].as_str().unwrap_or("0").to_string()
            }
            Err(failure) if failure.has_reason("NotFound") => {
                return match look(None)? {
                    Some(()) => Ok(()),
                    None => Err(failure),
                };
            }
            Err(failure) => return Err(failure),
        };
        let pairs = [
            ("fieldSelector", format!("metadata.name={}", target.name)),
            ("resourceVersion", version),
            ("watch", "true".into()),
        ];
        let pairs = pairs.each_ref().map(|(name, value)| (*name, value.as_str()));
        let path = format!("{}{}", target.resource.path(&target.namespace), encode_query(&pairs));
        let mut lines = client.watch(Request::get(path)).await?;
        while let Some(line) = lines.next().await {
            let Ok(event) = serde_json::from_slice::<Value>(&line) else { continue };
            let object = match event["type"].as_str() {
                Some("ADDED" | "MODIFIED") => Some(&event["object"]),
                Some("DELETED") => None,
                _ => break,
            };
            if look(object)?.is_some() {
                return Ok(());
            }
        }
        // Restart a watch that ended, after a short delay.
        context.process.kernel.sleep_us(100_000).await;
    }
}
