//! Fetches the related objects that a description needs: events, pods, replica sets, endpoint
//! slices.

use apimachinery::{ResourceExt, Value};
use golang::url::query_escape;

use super::description::Description;
use super::time;
use super::value::format_selector;
use crate::client::{Api, Failure};

/// The API client and options for describing objects.
pub(crate) struct Describer<'a> {
    pub(crate) api: &'a dyn Api,
    /// Seconds since 1970.
    pub(crate) now_s: i64,
    /// `--show-events`
    pub(crate) shows_events: bool,
    /// `--chunk-size`
    pub(crate) chunk_size: i64,
}

/// Pods of a controller, by phase.
#[derive(Default)]
pub(super) struct PodCounts {
    running: usize,
    waiting: usize,
    succeeded: usize,
    failed: usize,
}

impl std::fmt::Display for PodCounts {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let PodCounts { running, waiting, succeeded, failed } = self;
        write!(f, "{running} Running / {waiting} Waiting / {succeeded} Succeeded / {failed} Failed")
    }
}

impl Describer<'_> {
    /// Lists all items, following pagination. `query` must not contain `limit`.
    pub(crate) async fn list(&self, path: &str, query: &str) -> Result<Vec<Value>, Failure> {
        let mut all = Vec::new();
        let mut token = String::new();
        loop {
            let mut parts = Vec::new();
            if !token.is_empty() {
                parts.push(format!("continue={}", query_escape(&token)));
            }
            if !query.is_empty() {
                parts.push(query.to_string());
            }
            if self.chunk_size > 0 {
                parts.push(format!("limit={}", self.chunk_size));
            }
            let separator = if parts.is_empty() { "" } else { "?" };
            let mut list = self.api.get(&format!("{path}{separator}{}", parts.join("&"))).await?;
            if let Some(items) = list["items"].as_array_mut() {
                all.append(items);
            }
            token = list.meta_text("continue").to_string();
            if token.is_empty() {
                return Ok(all);
            }
        }
    }

    pub(super) async fn list_in_namespace(
        &self,
        group: &str,
        resource: &str,
        namespace: &str,
        query: &str,
    ) -> Result<Vec<Value>, Failure> {
        self.list(&format!("{group}/namespaces/{namespace}/{resource}"), query).await
    }

    /// Counts the pods that match a selector and are controlled by `object`.
    pub(super) async fn count_pods(
        &self,
        object: &Value,
        terms: &str,
    ) -> Result<PodCounts, Failure> {
        let query = match terms {
            "" => String::new(),
            terms => format!("labelSelector={}", query_escape(terms)),
        };
        let namespace = object.namespace();
        let mut counts = PodCounts::default();
        for pod in self.list_in_namespace("/api/v1", "pods", namespace, &query).await? {
            if !is_controlled_by(&pod, object) {
                continue;
            }
            match pod["status"]["phase"].text() {
                "Running" => counts.running += 1,
                "Pending" => counts.waiting += 1,
                "Succeeded" => counts.succeeded += 1,
                "Failed" => counts.failed += 1,
                _ => {}
            }
        }
        Ok(counts)
    }

    /// A deployment's old replica sets, oldest first, and the new one, which has its current
    /// template.
    pub(crate) async fn replica_sets(
        &self,
        deployment: &Value,
    ) -> Result<(Vec<Value>, Option<Value>), Failure> {
        let namespace = deployment.namespace();
        let query = format!(
            "labelSelector={}",
            query_escape(&format_selector(&deployment["spec"]["selector"]))
        );
        let mut sets =
            self.list_in_namespace("/apis/apps/v1", "replicasets", namespace, &query).await?;
        sets.retain(|set| is_controlled_by(set, deployment));
        sets.sort_by_key(|set| {
            let metadata = &set["metadata"];
            (
                time::parse_unix_s(&metadata["creationTimestamp"]),
                metadata["name"].text().to_string(),
            )
        });
        let template = template_without_hash(deployment);
        let new = sets.iter().position(|set| template_without_hash(set) == template);
        let new = new.map(|at| sets.remove(at));
        Ok((sets, new))
    }

    /// The events about an object, or `None` if events are turned off.
    pub(super) async fn events(&self, object: &Value) -> Option<Vec<Value>> {
        let metadata = &object["metadata"];
        self.search_events(object["kind"].text(), metadata, metadata["uid"].text()).await
    }

    pub(super) async fn search_events(
        &self,
        kind: &str,
        metadata: &Value,
        uid: &str,
    ) -> Option<Vec<Value>> {
        if !self.shows_events {
            return None;
        }
        let [name, namespace] = ["name", "namespace"].map(|field| metadata[field].text());
        let mut terms = Vec::new();
        if !kind.is_empty() {
            terms.push(format!("involvedObject.kind={kind}"));
        }
        terms.push(format!("involvedObject.name={name}"));
        terms.push(format!("involvedObject.namespace={namespace}"));
        if !uid.is_empty() {
            terms.push(format!("involvedObject.uid={uid}"));
        }
        let path = match namespace {
            "" => "/api/v1/events".to_string(),
            namespace => format!("/api/v1/namespaces/{namespace}/events"),
        };
        let query = format!("fieldSelector={}", query_escape(&terms.join(",")));
        // Like kubectl, silently show no events if listing them fails.
        Some(self.list(&path, &query).await.unwrap_or_default())
    }

    /// `DescribeEvents`
    pub(super) fn write_events(&self, page: &mut Description, events: Option<Vec<Value>>) {
        let Some(mut events) = events else { return };
        if events.is_empty() {
            page.write_field(0, "Events", "<none>");
            return;
        }
        page.flush();
        events.sort_by_key(|event| time::parse_unix_s(&event["lastTimestamp"]));
        page.write_line(0, "Events:");
        page.write_line(1, "Type\tReason\tAge\tFrom\tMessage");
        page.write_line(1, "----\t------\t----\t----\t-------");
        for event in &events {
            let first = match &event["eventTime"] {
                Value::Null => &event["firstTimestamp"],
                time => time,
            };
            let series = &event["series"];
            let count = event["count"].int();
            let repeated = |last: &Value, count: i64| {
                let [last, first] = [last, first].map(|time| time::format_age(time, self.now_s));
                format!("{last} (x{count} over {first})")
            };
            let age = if !series.is_null() {
                repeated(&series["lastObservedTime"], series["count"].int())
            } else if count > 1 {
                repeated(&event["lastTimestamp"], count)
            } else {
                time::format_age(first, self.now_s)
            };
            let source = match event["source"]["component"].text() {
                "" => event["reportingComponent"].text(),
                component => component,
            };
            let message = event["message"].text().trim();
            let message = match event["involvedObject"]["fieldPath"].text() {
                "" => message.to_string(),
                path => format!("{path}: {message}"),
            };
            let [kind, reason] = ["type", "reason"].map(|field| event[field].text());
            page.write_line(1, format!("{kind}\t{reason}\t{age}\t{source}\t{message}"));
        }
    }
}

pub(crate) fn is_controlled_by(object: &Value, owner: &Value) -> bool {
    super::value::controller_ref(object).is_some_and(|it| it["uid"] == owner["metadata"]["uid"])
}

/// A pod template without the `pod-template-hash` label and without empty fields.
pub(crate) fn template_without_hash(object: &Value) -> Value {
    let mut template = object["spec"]["template"].clone();
    if let Some(labels) = template["metadata"]["labels"].as_object_mut() {
        labels.remove("pod-template-hash");
    }
    without_empty(&template)
}

fn without_empty(value: &Value) -> Value {
    match value {
        Value::Object(fields) => {
            let fields = fields.iter().map(|(name, value)| (name.clone(), without_empty(value)));
            match fields.filter(|(_, value)| !value.is_null()).collect::<serde_json::Map<_, _>>() {
                fields if fields.is_empty() => Value::Null,
                fields => Value::Object(fields),
            }
        }
        Value::Array(items) if items.is_empty() => Value::Null,
        Value::Array(items) => Value::Array(items.iter().map(without_empty).collect()),
        Value::String(text) if text.is_empty() => Value::Null,
        Value::Bool(false) => Value::Null,
        other => other.clone(),
    }
}
