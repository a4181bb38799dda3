//! Keeps exam attempts in storage. Pure.
//!
//! Storage is the only owner of an attempt. Every change reads it first, so that a tab changes only
//! what its own user did. An exam's first attempt has the key `etcd-lab.exam.ID`, and others add
//! `.SEED`.

use crate::browser::storage::Stores;
use practice::{Attempt, Exam};

const KEY_PREFIX: &str = "etcd-lab.exam.";
/// Starting an attempt deletes the oldest finished ones beyond this number.
const FINISHED_MAX: usize = 10;

/// The place of one attempt.
pub(crate) struct AttemptPlace<'a> {
    pub(crate) stores: Stores,
    pub(crate) exam: &'a Exam,
    pub(crate) seed: u64,
    pub(crate) assigned: Option<AssignedPlace>,
}

/// An assignment keeps its attempt apart from the learner's own.
pub(crate) struct AssignedPlace {
    pub(crate) key: String,
    pub(crate) limit_s: Option<u32>,
}

impl AttemptPlace<'_> {
    fn key(&self) -> String {
        if let Some(assigned) = &self.assigned {
            return assigned.key.clone();
        }
        let first = format!("{KEY_PREFIX}{}", self.exam.id);
        let own = format!("{first}.{}", self.seed);
        match read(&self.stores, &first) {
            Some(attempt) if attempt.seed == self.seed => first,
            None if read(&self.stores, &own).is_none() => first,
            _ => own,
        }
    }

    /// Until it is started, an attempt is only in memory.
    fn draft_key(&self) -> String {
        let assigned = self.assigned.as_ref().map_or("", |assigned| &assigned.key);
        format!("draft {} {} {assigned}", self.exam.id, self.seed)
    }

    /// The stored attempt, or else a new one.
    pub(crate) fn load(&self) -> Attempt {
        let stored = read(&self.stores, &self.key()).filter(|it| it.started_ms.is_some());
        if let Some(attempt) = stored.or_else(|| read(&self.stores, &self.draft_key())) {
            return attempt.with_tasks_of(self.exam);
        }
        let new = Attempt::new(self.exam, self.seed);
        let limit_s = self.assigned.as_ref().and_then(|assigned| assigned.limit_s);
        Attempt { limit_s: limit_s.unwrap_or(new.limit_s), ..new }
    }

    /// Changes the stored attempt. Returns it, and whether it outlives the tab.
    pub(crate) fn update(&self, change: &mut dyn FnMut(&mut Attempt)) -> (Attempt, bool) {
        let before = self.load();
        let mut attempt = before.clone();
        change(&mut attempt);
        let key = self.key();
        let text = attempt.to_text();
        if attempt.started_ms.is_none() {
            self.stores.memory.write(&self.draft_key(), &text);
            return (attempt, true);
        }
        if before.started_ms.is_none() {
            self.stores.remove(&self.draft_key());
            delete_oldest_finished(&self.stores);
        }
        // A write that did not fit is tried again.
        let is_due = attempt != before || self.stores.read_own(&key).is_some();
        let is_durable = !is_due || self.stores.write(&key, &text);
        if !is_durable {
            let base = self.stores.shared.read(&key).unwrap_or_default();
            self.stores.write_own(&base_key(&key), &base);
        }
        (attempt, is_durable)
    }

    /// Deletes the attempt, so that the same exam can be taken again.
    pub(crate) fn delete(&self) {
        self.stores.remove(&self.key());
    }
}

/// The key of the shared attempt as it was when this tab last failed to replace it.
fn base_key(key: &str) -> String {
    format!("base of {key}")
}

/// The shared attempt with this key, and any changes that only this tab has.
pub(crate) fn read(stores: &Stores, key: &str) -> Option<Attempt> {
    let parse = |text: Option<String>| Attempt::parse(&text?);
    match (parse(stores.shared.read(key)), parse(stores.read_own(key))) {
        (Some(shared), Some(own)) => Some(
            shared.merged_with(own, &parse(stores.read_own(&base_key(key))).unwrap_or_default()),
        ),
        (shared, own) => shared.or(own),
    }
}

/// The learner's own attempts with their keys, in no particular order.
fn own_attempts(stores: &Stores) -> impl Iterator<Item = (String, Attempt)> {
    let keys = stores.keys().into_iter().filter(|key| key.starts_with(KEY_PREFIX));
    keys.filter_map(|key| read(stores, &key).map(|attempt| (key, attempt)))
}

/// The learner's own attempt that was started last, of those that `matches` accepts.
pub(crate) fn latest(stores: &Stores, matches: &dyn Fn(&Attempt) -> bool) -> Option<Attempt> {
    let attempts = own_attempts(stores).map(|(_, attempt)| attempt);
    attempts.filter(matches).max_by_key(|attempt| attempt.started_ms)
}

fn delete_oldest_finished(stores: &Stores) {
    let finished: Vec<_> = own_attempts(stores).filter(|(_, it)| it.ended_ms.is_some()).collect();
    for (key, attempt) in &finished {
        let is_newer = |(_, other): &&(String, Attempt)| other.started_ms > attempt.started_ms;
        if finished.iter().filter(is_newer).count() >= FINISHED_MAX {
            stores.remove(key);
        }
    }
}
