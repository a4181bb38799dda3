//! Checks watch responses against the persisted order of requests, for the nine watch guarantees.
//!
//! Mirrors `validate/watch.go`, but processes one response at a time, so the memory per watch does
//! not grow however long the watch lives.
//!
//! Not checked: timely delivery and authorization.

use std::collections::BTreeSet;

use bytes::Bytes;

use crate::model::{Event, compare_kv, is_in_range};
use crate::request::KeyValue;
use crate::revisions::Replay;

/// The guarantees of a watch, in reporting order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Guarantee {
    /// Only requested events arrive.
    Filter,
    /// Revisions never fall.
    Ordered,
    /// No event twice.
    Unique,
    /// All events of a revision arrive in one response.
    Atomic,
    /// A progress notification means that all events up to its revision were sent.
    Bookmarkable,
    /// The events have no gaps, and all of them really happened.
    Reliable,
    /// A watch from a revision begins with the first event from there on.
    Resumable,
    /// The previous pair is the one before the event.
    PrevKv,
    /// A put event correctly reports whether it created the key.
    IsCreate,
}

/// A broken guarantee.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// Which one.
    pub guarantee: Guarantee,
    /// How, in one sentence without the watch's name.
    pub message: String,
}

/// A client's watch request.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WatchRequest {
    /// The first key.
    pub key: Bytes,
    /// Empty selects one key, and a single zero byte all keys from `key` on. Otherwise the
    /// exclusive end.
    pub range_end: Bytes,
    /// The first revision wanted; 0: from now on.
    pub revision: i64,
    /// Asks for pairs as they were before.
    pub prev_kv: bool,
    /// Wants no puts.
    pub no_put: bool,
    /// Wants no deletes.
    pub no_delete: bool,
}

/// One response of a watch.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WatchResponse {
    /// The header's revision, used only for progress notifications.
    pub revision: i64,
    /// The events.
    pub events: Vec<WatchEvent>,
    /// Whether it is a progress notification.
    pub is_progress_notify: bool,
    /// Whether it is a fragment that the next response continues.
    pub fragment: bool,
    /// Whether the watch ended with it, for whatever reason.
    pub canceled: bool,
}

/// One event as a client saw it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WatchEvent {
    /// The key.
    pub key: Bytes,
    /// The new value, or `None` for a delete.
    pub value: Option<Bytes>,
    /// Its mod revision.
    pub revision: i64,
    /// Whether the put created the key.
    pub is_create: bool,
    /// The pair as it was before.
    pub prev: Option<KeyValue>,
}

/// How strictly to judge.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Strictness {
    /// No transaction changed two keys, so no two events may share a revision.
    pub revision_unique: bool,
    /// A requested previous pair may be missing only if it is compacted.
    pub prev_kv_complete: bool,
}

/// The checker's state for one watch.
#[derive(Clone, Debug)]
pub struct Watcher {
    request: WatchRequest,
    strictness: Strictness,
    /// Everything before this revision has arrived or was not asked for; `None`: not known yet.
    from: Option<i64>,
    /// Whether an event or notification has arrived. After that, a gap violates `Reliable`, not
    /// `Resumable`.
    has_started: bool,
    /// The revision of the last event, and the keys that it had.
    last: i64,
    last_keys: BTreeSet<Bytes>,
    /// The highest progress notification.
    bookmark: i64,
    /// Events of a response that is not complete yet.
    fragments: Vec<WatchEvent>,
    closed: bool,
    /// The compaction revisions at which a deletion may be missing.
    lossy_revisions: BTreeSet<i64>,
    lost_deletions: u64,
}

impl Watcher {
    /// A new watch. One without a start revision starts after `created_revision`, the header
    /// revision of the create response, which is `None` if the history does not record it.
    pub fn new(
        request: WatchRequest,
        created_revision: Option<i64>,
        strictness: Strictness,
    ) -> Self {
        let from = if request.revision > 0 {
            Some(request.revision)
        } else {
            created_revision.map(|revision| revision.saturating_add(1))
        };
        Watcher {
            request,
            strictness,
            from,
            has_started: false,
            last: 0,
            last_keys: BTreeSet::new(),
            bookmark: 0,
            fragments: Vec::new(),
            closed: false,
            lossy_revisions: BTreeSet::new(),
            lost_deletions: 0,
        }
    }

    /// Counts a missing deletion at this revision, and does not report it. Older releases drop the
    /// tombstones at a compaction's revision (etcd issue 18089).
    pub fn excuse_deletions_at(&mut self, revision: i64) {
        self.lossy_revisions.insert(revision);
    }

    /// The number of deletions that were excused since the last call.
    pub fn take_lost_deletions(&mut self) -> u64 {
        std::mem::take(&mut self.lost_deletions)
    }

    /// Whether a missing event is excused, in which case it is counted.
    fn excuse(&mut self, at: i64, event: &Event) -> bool {
        let is_excused = event.after.is_none() && self.lossy_revisions.contains(&at);
        self.lost_deletions += u64::from(is_excused);
        is_excused
    }

    /// Checks the next response. Returns at most one violation per guarantee, in guarantee order.
    ///
    /// `replay` must contain everything applied before the response was sent.
    pub fn check_response(&mut self, replay: &Replay, response: &WatchResponse) -> Vec<Violation> {
        let mut found = Vec::new();
        if self.closed {
            return found;
        }
        let continues = !self.fragments.is_empty();
        for event in &response.events {
            self.check_event(replay, event, continues, &mut found);
        }
        self.fragments.extend(response.events.iter().cloned());
        if !response.fragment && !self.fragments.is_empty() {
            let events = std::mem::take(&mut self.fragments);
            self.check_completeness(replay, &events, &mut found);
        }
        if response.is_progress_notify {
            self.check_progress(replay, response.revision, &mut found);
        }
        self.closed = response.canceled;
        found.sort_by_key(|violation| violation.guarantee);
        found.dedup_by_key(|violation| violation.guarantee);
        found
    }

    fn matches_event(&self, event: &Event) -> bool {
        self.matches_key(&event.key, event.after.is_none())
    }

    fn matches_key(&self, key: &[u8], is_delete: bool) -> bool {
        let unwanted = if is_delete { self.request.no_delete } else { self.request.no_put };
        !unwanted && is_in_range(key, &self.request.key, &self.request.range_end)
    }

    /// Checks one event by itself and against the previous one.
    fn check_event(
        &mut self,
        replay: &Replay,
        event: &WatchEvent,
        continues: bool,
        found: &mut Vec<Violation>,
    ) {
        let at = event.revision;
        let key = event.key.escape_ascii();
        let mut broke = |guarantee, message| found.push(Violation { guarantee, message });
        if !self.matches_key(&event.key, event.value.is_none()) || at < self.request.revision {
            broke(Guarantee::Filter, format!("{key} at {at} was not asked for"));
        }
        if at < self.last {
            broke(Guarantee::Ordered, format!("{key} at {at} came after {}", self.last));
        }
        if at <= self.bookmark {
            let message = format!("{key} at {at} came after progress to {}", self.bookmark);
            broke(Guarantee::Bookmarkable, message);
        }
        if at == self.last {
            let twice = self.last_keys.contains(&event.key);
            if twice || self.strictness.revision_unique {
                broke(Guarantee::Unique, format!("{key} at {at} came after another of {at}"));
            } else if self.has_started && !continues && self.from.is_some_and(|from| at < from) {
                broke(Guarantee::Atomic, format!("{key} at {at} came in a later response"));
            }
        } else if at > self.last {
            self.last = at;
            self.last_keys.clear();
        }
        self.last_keys.insert(event.key.clone());
        let mut happened = replay.events(at, at).filter(|(_, other)| other.key == event.key);
        if let Some((_, happened)) = happened.next() {
            self.check_event_content(replay, event, happened, found);
        }
    }

    /// PrevKV and IsCreate.
    fn check_event_content(
        &self,
        replay: &Replay,
        event: &WatchEvent,
        happened: &Event,
        found: &mut Vec<Violation>,
    ) {
        let at = event.revision;
        let key = event.key.escape_ascii();
        let created = happened.after.is_some() && happened.before.is_none();
        if created != event.is_create {
            let message = format!("{key} at {at} said is_create={}", event.is_create);
            found.push(Violation { guarantee: Guarantee::IsCreate, message });
        }
        let due = happened.before.as_ref().map(|before| before.to_key_value(&happened.key));
        let wrong = match (&due, &event.prev) {
            (_, Some(_)) if !self.request.prev_kv => Some("a previous pair, unasked".to_owned()),
            (None, Some(_)) => Some("a previous pair, but there was none".to_owned()),
            (Some(due), Some(seen)) => compare_kv(due, seen).err(),
            (Some(_), None) => {
                let compacted = at.saturating_sub(1) < replay.state().compact_revision();
                let strict = self.request.prev_kv && self.strictness.prev_kv_complete;
                (strict && !compacted).then(|| "no previous pair".to_owned())
            }
            (None, None) => None,
        };
        if let Some(wrong) = wrong {
            let message = format!("{key} at {at}: {wrong}");
            found.push(Violation { guarantee: Guarantee::PrevKv, message });
        }
    }

    /// A response is complete: everything that happened up to its last event must be in it, or must
    /// have come before.
    fn check_completeness(
        &mut self,
        replay: &Replay,
        events: &[WatchEvent],
        found: &mut Vec<Violation>,
    ) {
        let Some(first) = events.iter().map(|event| event.revision).min() else { return };
        let last = events.iter().map(|event| event.revision).max().unwrap_or(first);
        // If the start revision is unknown, take it from the first event.
        let from = *self.from.get_or_insert(first);
        for (at, happened) in replay.events(from, last) {
            if self.matches_event(happened)
                && !events.iter().any(|event| is_same_event(event, at, happened))
                && !self.excuse(at, happened)
            {
                let late = !self.has_started && at < first;
                let guarantee = if late { Guarantee::Resumable } else { Guarantee::Reliable };
                let key = happened.key.escape_ascii();
                let message = format!("{key} at {at} is missing before {last}");
                found.push(Violation { guarantee, message });
            }
        }
        let known = from.max(replay.first_event_revision());
        for event in events.iter().filter(|event| event.revision >= known) {
            let at = event.revision;
            let mut at_it = replay.events(at, at);
            let wanted = self.matches_key(&event.key, event.value.is_none());
            if wanted && !at_it.any(|(at, happened)| is_same_event(event, at, happened)) {
                let message = format!("{} at {at} never happened so", event.key.escape_ascii());
                found.push(Violation { guarantee: Guarantee::Reliable, message });
            }
        }
        self.has_started = true;
        self.from = Some(from.max(last.saturating_add(1)));
    }

    fn check_progress(&mut self, replay: &Replay, revision: i64, found: &mut Vec<Violation>) {
        let before = self.bookmark.max(self.last);
        let current = replay.state().revision();
        let wrong = if revision < before {
            Some(format!("progress to {revision} came after {before}"))
        } else if revision > current {
            Some(format!("progress to {revision} where {current} is the last"))
        } else {
            None
        };
        if let Some(message) = wrong {
            found.push(Violation { guarantee: Guarantee::Bookmarkable, message });
        }
        self.bookmark = self.bookmark.max(revision);
        // A watch from now on without events yet began at the notification's revision or before.
        let next = revision.saturating_add(1);
        let from = *self.from.get_or_insert(next);
        let missing = replay
            .events(from, revision)
            .find(|(at, happened)| self.matches_event(happened) && !self.excuse(*at, happened));
        if let Some((at, happened)) = missing {
            let key = happened.key.escape_ascii();
            let message = format!("{key} at {at} is missing before progress to {revision}");
            found.push(Violation { guarantee: Guarantee::Reliable, message });
        }
        self.from = Some(from.max(next));
        // Progress before the start revision does not mean that the watch has begun.
        self.has_started |= next > self.request.revision;
    }
}

fn is_same_event(event: &WatchEvent, at: i64, happened: &Event) -> bool {
    event.revision == at
        && event.key == happened.key
        && event.value.as_ref() == happened.after.as_ref().map(|now| &now.value)
}

/// Judges a whole watch at once.
pub fn validate(
    replay: &Replay,
    request: &WatchRequest,
    responses: &[WatchResponse],
    expect: Strictness,
) -> Vec<Violation> {
    let mut watcher = Watcher::new(request.clone(), None, expect);
    let mut found: Vec<Violation> =
        responses.iter().flat_map(|response| watcher.check_response(replay, response)).collect();
    found.sort_by_key(|violation| violation.guarantee);
    found
}
