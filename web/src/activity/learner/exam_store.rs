//! Keeps exam attempts in storage. Pure.
//!
//! Storage is the only owner of an attempt. Every change reads it first, so that a tab changes only
//! what its own user did. An exam's first attempt has the key `etcd-lab.exam.ID`, and others add
//! `.SEED`. Of two tabs that diverged in a task, the one with more points wins.
//!
//! If `localStorage` is full, the sessions of lessons and drills make room. Failing that, the attempt
//! goes to `sessionStorage`, and is merged by task once there is room again.

use crate::browser::storage::Stores;
use crate::browser::stored::write_making_room;
use practice::{Attempt, Exam};
use std::collections::BTreeSet;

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

/// The keys of one attempt.
struct Keys {
    shared: String,
    /// For changes that only this tab has. Unlike the shared key, it never depends on what another
    /// tab has stored meanwhile.
    own: String,
}

impl Keys {
    fn same(key: &str) -> Keys {
        Keys { shared: key.into(), own: key.into() }
    }

    fn of(stores: &Stores, exam: &str, seed: u64) -> Keys {
        let first = format!("{KEY_PREFIX}{exam}");
        let own = format!("{first}.{seed}");
        let is_first = match parse(stores.shared.read(&first)) {
            Some(attempt) => attempt.seed == seed,
            None => stores.shared.read(&own).is_none(),
        };
        Keys { shared: if is_first { first } else { own.clone() }, own }
    }

    /// Holds the shared attempt as it was when this tab last failed to replace it.
    fn base(&self) -> String {
        format!("base of {}", self.own)
    }

    /// The shared attempt, with any changes that only this tab has.
    fn read(&self, stores: &Stores) -> Option<Attempt> {
        match (parse(stores.shared.read(&self.shared)), parse(stores.read_own(&self.own))) {
            (Some(shared), Some(own)) => {
                let base = parse(stores.read_own(&self.base())).unwrap_or_default();
                Some(shared.merged_with(own, &base))
            }
            (shared, own) => shared.or(own),
        }
    }

    /// Returns whether the attempt outlives the tab.
    fn write(&self, stores: &Stores, text: &str) -> bool {
        let is_durable = write_making_room(&*stores.shared, &self.shared, text);
        if is_durable {
            stores.remove_own(&self.own);
        } else {
            let base = stores.shared.read(&self.shared).unwrap_or_default();
            stores.write_own(&self.own, text);
            stores.write_own(&self.base(), &base);
        }
        is_durable
    }

    fn remove(&self, stores: &Stores) {
        [&self.shared, &self.own, &self.base()].into_iter().for_each(|key| stores.remove(key));
    }
}

fn parse(text: Option<String>) -> Option<Attempt> {
    Attempt::parse(&text?)
}

impl AttemptPlace<'_> {
    fn keys(&self) -> Keys {
        match &self.assigned {
            Some(assigned) => Keys::same(&assigned.key),
            None => Keys::of(&self.stores, &self.exam.id, self.seed),
        }
    }

    /// Until it is started, an attempt is only in memory.
    fn draft_key(&self) -> String {
        let assigned = self.assigned.as_ref().map_or("", |assigned| &assigned.key);
        format!("draft {} {} {assigned}", self.exam.id, self.seed)
    }

    /// The stored attempt, or else a new one.
    pub(crate) fn load(&self) -> Attempt {
        let stored = self.keys().read(&self.stores).filter(|it| it.started_ms.is_some());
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
        let keys = self.keys();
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
        let is_due = attempt != before || self.stores.read_own(&keys.own).is_some();
        (attempt, !is_due || keys.write(&self.stores, &text))
    }

    /// Deletes the attempt, so that the same exam can be taken again.
    pub(crate) fn delete(&self) {
        self.keys().remove(&self.stores);
    }
}

/// The attempt with this key, such as an assignment's.
pub(crate) fn read(stores: &Stores, key: &str) -> Option<Attempt> {
    Keys::same(key).read(stores)
}

/// The learner's own attempts with their keys.
fn own_attempts(stores: &Stores) -> impl Iterator<Item = (Keys, Attempt)> {
    let keys = stores.keys().into_iter().filter(|key| key.starts_with(KEY_PREFIX));
    let names: BTreeSet<_> =
        keys.filter_map(|key| parse(stores.read(&key))).map(|it| (it.exam, it.seed)).collect();
    names.into_iter().filter_map(|(exam, seed)| {
        let keys = Keys::of(stores, &exam, seed);
        keys.read(stores).map(|attempt| (keys, attempt))
    })
}

/// The learner's own attempt that was started last, of those that `matches` accepts.
pub(crate) fn latest(stores: &Stores, matches: &dyn Fn(&Attempt) -> bool) -> Option<Attempt> {
    let attempts = own_attempts(stores).map(|(_, attempt)| attempt);
    attempts.filter(matches).max_by_key(|attempt| attempt.started_ms)
}

/// The learner's own attempts, for a progress file.
pub(crate) fn export(stores: &Stores) -> impl Iterator<Item = Attempt> {
    own_attempts(stores).map(|(_, attempt)| attempt)
}

/// Merges an attempt from another browser, as for two tabs. Returns whether it outlives the tab.
pub(crate) fn import(stores: &Stores, mut attempt: Attempt) -> bool {
    let keys = Keys::of(stores, &attempt.exam, attempt.seed);
    if let Some(ours) = keys.read(stores) {
        attempt = attempt.merged_with(ours, &Attempt::default());
    }
    keys.write(stores, &attempt.to_text())
}

fn delete_oldest_finished(stores: &Stores) {
    let finished: Vec<_> = own_attempts(stores).filter(|(_, it)| it.ended_ms.is_some()).collect();
    for (keys, attempt) in &finished {
        let is_newer = |(_, other): &&(Keys, Attempt)| other.started_ms > attempt.started_ms;
        if finished.iter().filter(is_newer).count() >= FINISHED_MAX {
            keys.remove(stores);
        }
    }
}
