//! The event correlator (`client-go/tools/record/events_cache.go`). It counts identical events,
//! combines events that differ only in their message, and rate-limits each source and object.

use std::collections::{BTreeMap, BTreeSet};

use apimachinery::{ResourceExt, Value};
use serde_json::json;

/// The size of each LRU cache.
const CACHE_ENTRIES_MAX: usize = 4_096;
/// Similar events are combined from this many distinct messages on.
const SIMILAR_MAX: usize = 10;
/// The count of similar events resets after this long without one.
const SIMILAR_US: u64 = 600_000_000;
/// The rate limit per source and object: a burst, then one event per `REFILL_US`.
const BURST: u64 = 25;
const REFILL_US: u64 = 300_000_000;

/// An event that is to be written.
#[derive(Debug, PartialEq)]
pub(super) struct CorrelatedEvent {
    pub(super) event: Value,
    /// The patch for the existing event, if it was written before.
    pub(super) patch: Option<Value>,
}

#[derive(Default)]
pub(super) struct Correlator {
    /// Messages, and when the last one came.
    similar: LruCache<(BTreeSet<String>, u64)>,
    /// Count, name and first time.
    seen: LruCache<(u64, Value, Value)>,
    /// Token buckets: the credit in microseconds, and when it was last updated.
    token_buckets: LruCache<(u64, u64)>,
}

/// An LRU cache: each key's last use and its value.
struct LruCache<T> {
    all: BTreeMap<String, (u64, T)>,
    uses: u64,
}

impl<T> Default for LruCache<T> {
    fn default() -> LruCache<T> {
        LruCache { all: BTreeMap::new(), uses: 0 }
    }
}

impl<T> LruCache<T> {
    /// The value for a key, inserted if missing.
    fn get_or_insert_with(&mut self, key: &str, new: impl FnOnce() -> T) -> &mut T {
        self.uses += 1;
        if !self.all.contains_key(key) && self.all.len() >= CACHE_ENTRIES_MAX {
            let oldest = self.all.iter().min_by_key(|(_, (used, _))| *used);
            let oldest = oldest.map(|(key, _)| key.clone());
            oldest.and_then(|key| self.all.remove(&key));
        }
        let uses = self.uses;
        let (used, value) = self.all.entry(key.into()).or_insert_with(|| (uses, new()));
        *used = uses;
        value
    }
}

/// A cache key made of the event's source, object and type, and the fields in `more`.
fn cache_key(event: &Value, more: &[&str]) -> String {
    let source = &event["source"];
    let object = &event["involvedObject"];
    let mut parts = vec![&source["component"], &source["host"]];
    parts.extend(["kind", "namespace", "name", "uid", "apiVersion"].map(|field| &object[field]));
    parts.push(&event["type"]);
    parts.extend(more.iter().filter_map(|path| event.pointer(path)));
    parts.into_iter().map(Value::to_string).collect()
}

impl Correlator {
    /// The write to make for an event; `None` if it is rate-limited.
    pub(super) fn correlate(&mut self, mut event: Value, now_us: u64) -> Option<CorrelatedEvent> {
        let whole = cache_key(&event, &["/involvedObject/fieldPath", "/reason", "/message"]);
        let group = cache_key(&event, &["/reason", "/reportingComponent", "/reportingInstance"]);
        let message = event["message"].string();
        let (messages, last_us) = self.similar.get_or_insert_with(&group, Default::default);
        if now_us - *last_us > SIMILAR_US {
            messages.clear();
        }
        *last_us = now_us;
        messages.insert(message.clone());
        let is_one_of_many = messages.len() >= SIMILAR_MAX;
        if is_one_of_many {
            messages.pop_first();
            event["message"] = format!("(combined from similar events): {message}").into();
            event["reportingComponent"] = "".into();
            event["reportingInstance"] = "".into();
        }
        let seen = self
            .seen
            .get_or_insert_with(if is_one_of_many { &group } else { &whole }, Default::default);
        let (count, name, first) = seen;
        *count += 1;
        let patch = match *count {
            1 => {
                *name = event["metadata"]["name"].clone();
                *first = event["firstTimestamp"].clone();
                None
            }
            count => {
                event["metadata"]["name"] = name.clone();
                event["firstTimestamp"] = first.clone();
                event["count"] = count.into();
                let last = &event["lastTimestamp"];
                let message = &event["message"];
                Some(json!({ "count": count, "lastTimestamp": last, "message": message }))
            }
        };
        // Rate-limited events have still been counted above.
        let full = BURST * REFILL_US;
        let (saved_us, at_us) =
            self.token_buckets.get_or_insert_with(&cache_key(&event, &[]), || (full, now_us));
        *saved_us = (*saved_us + now_us - *at_us).min(full);
        *at_us = now_us;
        *saved_us = saved_us.checked_sub(REFILL_US)?;
        Some(CorrelatedEvent { event, patch })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn event(number: usize, message: &str) -> Value {
        json!({
            "metadata": { "name": format!("web.{number}") },
            "involvedObject": { "kind": "Pod", "name": "web", "uid": "1" },
            "source": { "component": "kubelet" },
            "reportingComponent": "kubelet",
            "type": "Warning", "reason": "FailedMount", "message": message,
            "firstTimestamp": number, "lastTimestamp": number, "count": 1,
        })
    }

    #[test]
    fn identical_events_are_counted_until_rate_limited() {
        let mut correlator = Correlator::default();
        let first = correlator.correlate(event(0, "no"), 0).expect("it is heard");
        assert_eq!(first, CorrelatedEvent { event: event(0, "no"), patch: None });
        for number in 1..25 {
            let correlated = correlator.correlate(event(number, "no"), 0).expect("it is heard");
            let patch = json!({ "count": number + 1, "lastTimestamp": number, "message": "no" });
            assert_eq!(correlated.patch, Some(patch));
            assert_eq!(correlated.event["metadata"]["name"], "web.0");
            assert_eq!(correlated.event["firstTimestamp"], 0);
        }
        assert_eq!(correlator.correlate(event(25, "no"), REFILL_US - 1), None);
        let later = correlator.correlate(event(26, "no"), REFILL_US).expect("it is heard");
        assert_eq!(later.event["count"], 27);
        assert_eq!(correlator.correlate(event(27, "no"), REFILL_US), None);
        // Normal events have a separate budget.
        let mut good = event(28, "yes");
        good["type"] = "Normal".into();
        assert!(correlator.correlate(good, REFILL_US).is_some());
    }

    #[test]
    fn events_that_differ_by_their_message_become_one() {
        let mut correlator = Correlator::default();
        let mut correlate = |number: usize, now_us: u64| {
            correlator
                .correlate(event(number, &format!("no {number}")), now_us)
                .expect("it is heard")
        };
        for number in 1..10 {
            assert_eq!(correlate(number, 0).patch, None);
        }
        let tenth = correlate(10, 0);
        assert_eq!(tenth.patch, None);
        assert_eq!(tenth.event["message"], "(combined from similar events): no 10");
        let next = correlate(11, 0);
        assert_eq!(next.event["metadata"]["name"], "web.10");
        assert_eq!(next.event["count"], 2);
        // After a pause they are single again.
        assert_eq!(correlate(12, SIMILAR_US + 1).event["message"], "no 12");
    }

    #[test]
    fn the_least_recently_used_entry_is_evicted() {
        let mut recent = LruCache::default();
        for number in 0..CACHE_ENTRIES_MAX {
            recent.get_or_insert_with(&number.to_string(), || number);
        }
        recent.get_or_insert_with("0", || 0);
        recent.get_or_insert_with("new", || 0);
        assert_eq!(recent.all.len(), CACHE_ENTRIES_MAX);
        assert!(recent.all.contains_key("0") && !recent.all.contains_key("1"));
    }
}
