//! Waits for a condition on an object: gets its current state, then watches it.
//!
//! Like client-go's `UntilWithSync`, it lists again when the watch ends, so it survives a restart
//! of the API server. The reflector's exponential backoff and its log lines are left out.

use apimachinery::{ResourceExt, Value};

use crate::client::{Failure, LineReader, Request, encode_query};
use crate::context::Context;
use crate::failure::Outcome;
use crate::targets::Target;

/// kubectl waits one week (168 hours) if no timeout is given.
const WEEK_US: u64 = 168 * 3_600 * 1_000_000;
const RELIST_DELAY_US: u64 = 1_000_000;

/// A condition check. Receives the object, or `None` once it is deleted, and returns `None` to keep
/// waiting.
pub(super) type ConditionFn<'l> = &'l dyn Fn(Option<&Value>) -> Outcome<Option<()>>;

/// Converts a timeout flag. Zero or less means one week.
pub(super) fn timeout_or_week_us(ns: i64) -> u64 {
    u64::try_from(ns / 1_000).ok().filter(|us| *us > 0).unwrap_or(WEEK_US)
}

/// Awaits a future, or returns `None` on timeout.
pub(crate) async fn with_timeout<T>(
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
    let waiting = async {
        match context.client().await?.fetch_object(target.get_request()).await {
            Ok(object) if look(Some(&object))?.is_some() => Ok(()),
            Ok(object) => {
                let mut watch = ObjectWatch::new(context, target, &object);
                while look(watch.next().await?.as_ref())?.is_none() {}
                Ok(())
            }
            Err(failure) if failure.has_reason("NotFound") => look(None)?.ok_or(failure),
            Err(failure) => Err(failure),
        }
    };
    with_timeout(context, left_us, waiting).await.unwrap_or_else(|| Err(timeout_error(target)))
}

/// The successive states of one object.
pub(crate) struct ObjectWatch<'a> {
    context: &'a Context,
    target: &'a Target,
    state: State,
    /// The version that the first watch starts from. If the server rejects it as too old, the
    /// relist must not report it as a change. Starting with a list, as client-go does, would
    /// change the timing of stored sessions.
    first_version: Option<String>,
}

enum State {
    NeedsList,
    NeedsWatch { version: String },
    Watching(LineReader),
}

impl<'a> ObjectWatch<'a> {
    /// Begins after the state `known`.
    pub(crate) fn new(context: &'a Context, target: &'a Target, known: &Value) -> ObjectWatch<'a> {
        let version = known.meta_text("resourceVersion").to_string();
        let first_version = Some(version.clone());
        ObjectWatch { context, target, state: State::NeedsWatch { version }, first_version }
    }

    /// The next state, or `None` if the object is gone.
    pub(crate) async fn next(&mut self) -> Outcome<Option<Value>> {
        loop {
            let result = self.try_next().await;
            self.first_version = None;
            match result {
                Err(Failure::Transport { .. }) => {}
                Err(Failure::Status(status)) if matches!(status.code, 410 | 429 | 500..) => {}
                result => return result,
            }
            self.relist_later().await;
        }
    }

    async fn try_next(&mut self) -> Outcome<Option<Value>> {
        let client = self.context.client().await?;
        let Target { resource, namespace, name, .. } = self.target;
        let selector = format!("metadata.name={name}");
        let request = |options: &[(&str, &str)]| {
            let query = encode_query(&[&[("fieldSelector", &*selector)], options].concat());
            Request::get(resource.path(namespace) + &query)
        };
        loop {
            match &mut self.state {
                State::NeedsList => {
                    let list = client.fetch_object(request(&[])).await?;
                    let version = list.meta_text("resourceVersion").into();
                    self.state = State::NeedsWatch { version };
                    let mut object = list["items"][0].clone();
                    if !object.is_object() {
                        return Ok(None);
                    }
                    let known = self.first_version.take();
                    if known.as_deref() != Some(object.meta_text("resourceVersion")) {
                        object["kind"] = resource.kind.as_str().into();
                        object["apiVersion"] = resource.api_version().into();
                        return Ok(Some(object));
                    }
                }
                State::NeedsWatch { version } => {
                    let request = request(&[("resourceVersion", version), ("watch", "true")]);
                    self.state = State::Watching(client.watch(request).await?);
                }
                State::Watching(lines) => {
                    let line = lines.next().await.unwrap_or_default();
                    let mut event: Value = serde_json::from_slice(&line).unwrap_or_default();
                    match event["type"].text() {
                        "ADDED" | "MODIFIED" => return Ok(Some(event["object"].take())),
                        "DELETED" => return Ok(None),
                        "ERROR" if self.first_version.is_some() => self.state = State::NeedsList,
                        _ => self.relist_later().await,
                    }
                }
            }
        }
    }

    async fn relist_later(&mut self) {
        self.state = State::NeedsList;
        self.first_version = None;
        self.context.process.kernel.sleep_us(RELIST_DELAY_US).await;
    }
}
