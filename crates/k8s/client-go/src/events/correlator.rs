//! What becomes of events that are alike (`client-go/tools/record/events_cache.go`): the same one is counted up, many
//! that differ by their message alone become one, and who says too much of an object is not heard for a while.

use std::collections::{BTreeMap, BTreeSet};

use apimachinery::Value;
use serde_json::json;

/// So many are remembered of each sort; then the one goes that was used least lately.
const RECENT_MAX: usize = 4_096;
/// From this number of messages on they become one event,
const SIMILAR_MAX: usize = 10;
/// unless nothing was heard for so long.
const SIMILAR_US: u64 = 600_000_000;
/// A program may say so much of an object at once, and one thing more whenever that time has passed.
const BURST: u64 = 25;
const REFILL_US: u64 = 300_000_000;

/// An event that is to be written.
#[derive(Debug, PartialEq)]
pub(super) struct Told {
    pub(super) event: Value,
    /// What changes in the event of that name, if it was written before.
    pub(super) patch: Option<Value>,
}

#[derive(Default)]
pub(super) struct Correlator {
    /// Messages, and when the last one came.
    similar: Recent<(BTreeSet<String>, u64)>,
    /// Count, name and first time.
    seen: Recent<(u64, Value, Value)>,
    /// What a program may still say, in time that it has saved, and when that was reckoned.
    budgets: Recent<(u64, u64)>,
}

/// By key: when it was used last, and the value.
struct Recent<T> {
    all: BTreeMap<String, (u64, T)>,
    uses: u64,
}

impl<T> Default for Recent<T> {
    fn default() -> Recent<T> {
        Recent { all: BTreeMap::new(), uses: 0 }
    }
}

impl<T> Recent<T> {
    /// What is known, or a new one.
    fn get(&mut self, key: &str, new: impl FnOnce() -> T) -> &mut T {
        self.uses += 1;
        if !self.all.contains_key(key) && self.all.len() >= RECENT_MAX {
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

/// Who says it of what, and what else makes the difference.
fn key(event: &Value, more: &[&str]) -> String {
    let (source, object) = (&event["source"], &event["involvedObject"]);
    let mut parts = vec![&source["component"], &source["host"]];
    parts.extend(["kind", "namespace", "name", "uid", "apiVersion"].map(|field| &object[field]));
    parts.push(&event["type"]);
    parts.extend(more.iter().filter_map(|path| event.pointer(path)));
    parts.into_iter().map(Value::to_string).collect()
}

impl Correlator {
    /// What is to be written of an event; nothing if there was too much.
    pub(super) fn judge(&mut self, mut event: Value, now_us: u64) -> Option<Told> {
        let whole = key(&event, &["/involvedObject/fieldPath", "/reason", "/message"]);
        let group = key(&event, &["/reason", "/reportingComponent", "/reportingInstance"]);
        let message = event["message"].as_str().unwrap_or_default().to_string();
        let (messages, last_us) = self.similar.get(&group, Default::default);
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
        let seen = self.seen.get(if is_one_of_many { &group } else { &whole }, Default::default);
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
                let (last, message) = (&event["lastTimestamp"], &event["message"]);
                Some(json!({ "count": count, "lastTimestamp": last, "message": message }))
            }
        };
        // What is not heard is counted all the same.
        let full = BURST * REFILL_US;
        let (saved_us, at_us) = self.budgets.get(&key(&event, &[]), || (full, now_us));
        *saved_us = (*saved_us + now_us - *at_us).min(full);
        *at_us = now_us;
        *saved_us = saved_us.checked_sub(REFILL_US)?;
        Some(Told { event, patch })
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
    fn the_same_event_is_counted_up_until_it_is_too_much() {
        let mut correlator = Correlator::default();
        let first = correlator.judge(event(0, "no"), 0).expect("it is heard");
        assert_eq!(first, Told { event: event(0, "no"), patch: None });
        for number in 1..25 {
            let told = correlator.judge(event(number, "no"), 0).expect("it is heard");
            let patch = json!({ "count": number + 1, "lastTimestamp": number, "message": "no" });
            assert_eq!(told.patch, Some(patch));
            assert_eq!(told.event["metadata"]["name"], "web.0");
            assert_eq!(told.event["firstTimestamp"], 0);
        }
        assert_eq!(correlator.judge(event(25, "no"), REFILL_US - 1), None);
        let later = correlator.judge(event(26, "no"), REFILL_US).expect("it is heard");
        assert_eq!(later.event["count"], 27);
        assert_eq!(correlator.judge(event(27, "no"), REFILL_US), None);
        // Something good is another matter.
        let mut good = event(28, "yes");
        good["type"] = "Normal".into();
        assert!(correlator.judge(good, REFILL_US).is_some());
    }

    #[test]
    fn events_that_differ_by_their_message_become_one() {
        let mut correlator = Correlator::default();
        let mut judge = |number: usize, now_us: u64| {
            correlator.judge(event(number, &format!("no {number}")), now_us).expect("it is heard")
        };
        for number in 1..10 {
            assert_eq!(judge(number, 0).patch, None);
        }
        let tenth = judge(10, 0);
        assert_eq!(tenth.patch, None);
        assert_eq!(tenth.event["message"], "(combined from similar events): no 10");
        let next = judge(11, 0);
        assert_eq!(next.event["metadata"]["name"], "web.10");
        assert_eq!(next.event["count"], 2);
        // After a pause they are single again.
        assert_eq!(judge(12, SIMILAR_US + 1).event["message"], "no 12");
    }

    #[test]
    fn who_was_not_heard_for_long_is_forgotten_first() {
        let mut recent = Recent::default();
        for number in 0..RECENT_MAX {
            recent.get(&number.to_string(), || number);
        }
        recent.get("0", || 0);
        recent.get("new", || 0);
        assert_eq!(recent.all.len(), RECENT_MAX);
        assert!(recent.all.contains_key("0") && !recent.all.contains_key("1"));
    }
}
