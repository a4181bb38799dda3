//! The event recorder (`client-go/tools/record`, and `tools/events` for the scheduler).
//!
//! Recording does not block: [`queue`] sends events, and [`correlator`] aggregates repeats. Left
//! out: `events.k8s.io` event series, since the scheduler never repeats an event.

mod correlator;
mod queue;

use apimachinery::{ResourceExt, Value};
use serde_json::json;

pub(crate) use queue::Queue;

use crate::api::Api;

/// Reasons of warnings that do not begin with `Failed`.
const WARNINGS: [&str; 6] = [
    "BackOff",
    "BackoffLimitExceeded",
    "DeadlineExceeded",
    "ErrImageNeverPull",
    "NetworkNotReady",
    "Unhealthy",
];

/// A moment, to the second.
pub fn format_timestamp(wall_us: u64) -> String {
    posix::format_date(wall_us, "%Y-%m-%dT%H:%M:%SZ")
}

/// An event about an object.
#[derive(Clone, Copy)]
pub struct Event<'a> {
    regarding: &'a Value,
    component: &'a str,
    reason: &'a str,
    message: &'a str,
    field: &'a str,
    node: &'a str,
}

/// Records an event. Resolves immediately.
pub async fn record_event(api: &Api, about: &Value, by: &str, reason: &str, message: &str) {
    Event::new(about, by, reason, message).send(api);
}

impl<'a> Event<'a> {
    pub fn new(
        regarding: &'a Value,
        component: &'a str,
        reason: &'a str,
        message: &'a str,
    ) -> Event<'a> {
        Event { regarding, component, reason, message, field: "", node: "" }
    }

    /// Sets the field path, such as `spec.containers{nginx}`.
    pub fn with_field_path(self, field: &'a str) -> Event<'a> {
        Event { field, ..self }
    }

    /// Sets the node, for a per-node component such as the kubelet.
    pub fn with_node(self, node: &'a str) -> Event<'a> {
        Event { node, ..self }
    }

    pub fn send(self, api: &Api) {
        let Event { component, node, message, .. } = self;
        let mut event = self.common_fields(api, "v1");
        let now = format_timestamp(api.kernel.wall_us());
        event["involvedObject"] = self.object_reference();
        event["message"] = message.into();
        event["source"] = json!({ "component": component });
        if !node.is_empty() {
            event["source"]["host"] = node.into();
        }
        event["reportingComponent"] = component.into();
        event["reportingInstance"] = node.into();
        event["firstTimestamp"] = now.clone().into();
        event["lastTimestamp"] = now.into();
        event["eventTime"] = Value::Null;
        event["count"] = 1.into();
        api.events.add(api, event);
    }

    /// Records an `events.k8s.io` event with an action and the reporting instance. Resolves
    /// immediately.
    pub async fn send_with_action(self, api: &Api, action: &str, instance: &str) {
        let mut event = self.common_fields(api, "events.k8s.io/v1");
        let now_us = api.kernel.wall_us();
        let second = posix::format_date(now_us, "%Y-%m-%dT%H:%M:%S");
        event["regarding"] = self.object_reference();
        event["note"] = self.message.into();
        event["action"] = action.into();
        event["eventTime"] = format!("{second}.{:06}Z", now_us % 1_000_000).into();
        event["reportingController"] = self.component.into();
        event["reportingInstance"] = instance.into();
        api.events.add(api, event);
    }

    /// The fields common to both event APIs.
    fn common_fields(&self, api: &Api, version: &str) -> Value {
        let nanos = api.kernel.wall_us() * 1_000 + api.kernel.random_u64() % 1_000;
        let nanos = api.events.unique_timestamp(nanos);
        let namespace = match self.regarding.namespace() {
            "" => "default",
            namespace => namespace,
        };
        // The kubelet uses `BackOff` both for image pulls (Normal) and for restarts (Warning).
        let is_pull = self.message.starts_with("Back-off pulling image");
        let is_warning =
            self.reason.starts_with("Failed") || WARNINGS.contains(&self.reason) && !is_pull;
        json!({
            "apiVersion": version,
            "kind": "Event",
            "metadata": {
                "name": format!("{}.{nanos:x}", self.regarding.name()), "namespace": namespace,
            },
            "reason": self.reason,
            "type": if is_warning { "Warning" } else { "Normal" },
        })
    }

    fn object_reference(&self) -> Value {
        let about = self.regarding;
        let mut object = json!({
            "apiVersion": about["apiVersion"],
            "kind": about["kind"],
            "name": about.name(),
            "namespace": about["metadata"]["namespace"],
            "resourceVersion": about.meta_text("resourceVersion"),
            "uid": about.uid(),
        });
        if !self.field.is_empty() {
            object["fieldPath"] = self.field.into();
        }
        object
    }
}
