//! Keeps exam attempts in the store. Pure.
//!
//! The store is the only owner of an attempt. Every change reads it first, so that a tab changes only
//! what its own user did. An exam's first attempt has the key `etcd-lab.exam.ID`, and others add `.SEED`.
//! One that was retaken also adds the time of its start.

use crate::browser::storage::Stores;
use practice::{Attempt, Exam};

pub(crate) const EXAM_PREFIX: &str = "etcd-lab.exam.";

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

/// The key of the attempt that an exam's link opens.
fn current_key(stores: &Stores, exam: &str, seed: u64) -> String {
    let first = format!("{EXAM_PREFIX}{exam}");
    let other = format!("{first}.{seed}");
    let is_first =
        read(stores, &first).map_or_else(|| stores.read(&other).is_none(), |it| it.seed == seed);
    if is_first { first } else { other }
}

pub(super) fn retaken_key(attempt: &Attempt) -> String {
    format!("{EXAM_PREFIX}{}.{}.{}", attempt.exam, attempt.seed, attempt.started_ms.unwrap_or(0))
}

impl AttemptPlace<'_> {
    fn key(&self) -> String {
        match &self.assigned {
            Some(assigned) => assigned.key.clone(),
            None => current_key(&self.stores, &self.exam.id, self.seed),
        }
    }

    /// Until it is started, an attempt is only in the tab.
    fn draft_key(&self) -> String {
        let assigned = self.assigned.as_ref().map_or("", |assigned| &assigned.key);
        format!("etcd-lab.unstarted {} {} {assigned}", self.exam.id, self.seed)
    }

    /// The stored attempt, or else a new one.
    pub(crate) fn load(&self) -> Attempt {
        let stored = read(&self.stores, &self.key()).filter(|it| it.started_ms.is_some());
        if let Some(attempt) =
            stored.or_else(|| Attempt::parse(&self.stores.tab.read(&self.draft_key())?))
        {
            return attempt.with_tasks_of(self.exam);
        }
        let new = Attempt::new(self.exam, self.seed);
        let limit_s = self.assigned.as_ref().and_then(|assigned| assigned.limit_s);
        Attempt { limit_s: limit_s.unwrap_or(new.limit_s), ..new }
    }

    /// Changes the stored attempt, and returns it.
    pub(crate) fn update(&self, change: &mut dyn FnMut(&mut Attempt)) -> Attempt {
        let before = self.load();
        let mut attempt = before.clone();
        change(&mut attempt);
        if attempt.started_ms.is_none() {
            self.stores.tab.write(&self.draft_key(), &attempt.to_text());
        } else if attempt != before {
            self.stores.tab.remove(&self.draft_key());
            self.stores.write(&self.key(), &attempt.to_text());
        }
        attempt
    }
}

pub(crate) fn read(stores: &Stores, key: &str) -> Option<Attempt> {
    Attempt::parse(&stores.read(key)?)
}

/// The learner's own attempts, with their keys.
pub(crate) fn own_attempts(stores: &Stores) -> impl Iterator<Item = (String, Attempt)> {
    let keys = stores.keys_under(EXAM_PREFIX).into_iter();
    keys.filter_map(|key| read(stores, &key).map(|attempt| (key, attempt)))
}

/// The learner's own attempt that was started last, of those that `matches` accepts.
pub(crate) fn latest(stores: &Stores, matches: &dyn Fn(&Attempt) -> bool) -> Option<Attempt> {
    let attempts = own_attempts(stores).map(|(_, attempt)| attempt);
    attempts.filter(matches).max_by_key(|attempt| attempt.started_ms)
}

/// Whether the exam's link opens this attempt, and no retake.
pub(crate) fn is_current(stores: &Stores, attempt: &Attempt) -> bool {
    stores.read(&retaken_key(attempt)).is_none()
}

/// Puts a finished attempt aside, so that its link starts a new one.
pub(crate) fn retake(stores: &Stores, exam: &str, seed: u64) {
    let key = current_key(stores, exam, seed);
    if let Some(attempt) = read(stores, &key).filter(|it| it.ended_ms.is_some()) {
        stores.write(&retaken_key(&attempt), &attempt.to_text());
        stores.remove(&key);
    }
}

/// Adds an attempt from another tab or browser. Two copies of one attempt keep the better result of each
/// task. Of two attempts with one seed, the earlier counts as retaken.
pub(crate) fn import(stores: &Stores, attempt: Attempt) {
    let key = if is_current(stores, &attempt) {
        current_key(stores, &attempt.exam, attempt.seed)
    } else {
        retaken_key(&attempt)
    };
    let merged = match read(stores, &key) {
        Some(ours) => {
            let merged = attempt.clone().merged_with(ours.clone());
            let is_displaced = |it: &Attempt| {
                it.started_ms < merged.started_ms && !(ours.is_running() && attempt.is_running())
            };
            for earlier in [&attempt, &ours].into_iter().filter(|it| is_displaced(it)) {
                stores.write(&retaken_key(earlier), &earlier.to_text());
            }
            merged
        }
        None => attempt,
    };
    stores.write(&key, &merged.to_text());
}

/// Merges each attempt that a tab has stored beside the one that its link opens.
pub(crate) fn merge_strays(stores: &Stores) {
    for (key, attempt) in Vec::from_iter(own_attempts(stores)) {
        if key != retaken_key(&attempt) && key != current_key(stores, &attempt.exam, attempt.seed) {
            import(stores, attempt);
            stores.remove(&key);
        }
    }
}
