//! A store's history: each key's value at every retained revision, and the events.
//!
//! [`RevisionHistory`] answers reads of old revisions. [`Replay`] holds a state, its past and its
//! events, built by applying the persisted requests in order.

use std::collections::{BTreeMap, VecDeque};

use bytes::Bytes;

use crate::model::{Event, KeyView, PastReader, State, StoredValue, evaluate_range, range_bounds};
use crate::request::{RangeAnswer, RangeRequest, Request, Response};

/// A key's value from a revision on. `None` means that it was deleted.
type Version = (i64, Option<StoredValue>);

/// The keys at every revision from [`RevisionHistory::oldest_revision`] on.
#[derive(Clone, Debug)]
pub struct RevisionHistory {
    oldest: i64,
    newest: i64,
    /// Oldest first; at most the first is older than [`RevisionHistory::oldest_revision`].
    keys: BTreeMap<Bytes, VecDeque<Version>>,
    /// Which key changed at which revision, for those that can still be forgotten.
    changes: VecDeque<(i64, Bytes)>,
}

impl RevisionHistory {
    /// A past that begins with this state.
    pub fn from_state(state: &State) -> Self {
        let keys = state.keys().iter().map(|(key, stored)| {
            (key.clone(), VecDeque::from([(stored.mod_revision, Some(stored.clone()))]))
        });
        RevisionHistory {
            oldest: state.revision(),
            newest: state.revision(),
            keys: keys.collect(),
            changes: VecDeque::new(),
        }
    }

    /// The oldest revision that can be read.
    pub fn oldest_revision(&self) -> i64 {
        self.oldest
    }

    /// Records the events of one request.
    pub fn record(&mut self, revision: i64, events: &[Event]) {
        self.newest = revision;
        for event in events {
            let versions = self.keys.entry(event.key.clone()).or_default();
            // Readers of a revision see its last change to a key.
            if versions.back().is_some_and(|(at, _)| *at == revision) {
                versions.pop_back();
            }
            versions.push_back((revision, event.after.clone()));
            self.changes.push_back((revision, event.key.clone()));
        }
    }

    /// Makes `revision` the oldest readable one. The cost is proportional to the changes dropped.
    pub fn forget_before(&mut self, revision: i64) {
        self.oldest = self.oldest.max(revision.min(self.newest));
        while let Some((at, _)) = self.changes.front()
            && *at <= self.oldest
        {
            let Some((_, key)) = self.changes.pop_front() else { break };
            self.prune_versions(key);
        }
    }

    fn prune_versions(&mut self, key: Bytes) {
        let Some(versions) = self.keys.get_mut(&key) else { return };
        while versions.get(1).is_some_and(|(at, _)| *at <= self.oldest) {
            versions.pop_front();
        }
        let gone = matches!(versions.front(), Some((at, None)) if *at <= self.oldest);
        if gone && versions.len() == 1 {
            self.keys.remove(&key);
        }
    }

    /// The keys at a revision; `None` when it is not kept, or still to come.
    pub fn view_at(&self, revision: i64) -> Option<RevisionView<'_>> {
        let kept = (self.oldest..=self.newest).contains(&revision);
        kept.then_some(RevisionView { history: self, revision })
    }
}

impl PastReader for RevisionHistory {
    fn range(&self, range: &RangeRequest) -> Option<RangeAnswer> {
        let at = self.view_at(range.revision)?;
        Some(evaluate_range(&at, range))
    }
}

/// The keys at one revision.
pub struct RevisionView<'a> {
    history: &'a RevisionHistory,
    revision: i64,
}

impl KeyView for RevisionView<'_> {
    fn iter_range<'b>(
        &'b self,
        key: &[u8],
        range_end: &[u8],
    ) -> Box<dyn Iterator<Item = (&'b Bytes, &'b StoredValue)> + 'b> {
        let Some(bounds) = range_bounds(key, range_end) else {
            return Box::new(std::iter::empty());
        };
        let keys = self.history.keys.range::<[u8], _>(bounds);
        Box::new(keys.filter_map(|(key, versions)| {
            let later = versions.partition_point(|(at, _)| *at <= self.revision);
            let (_, stored) = versions.get(later.checked_sub(1)?)?;
            Some((key, stored.as_ref()?))
        }))
    }
}

/// The persisted requests, applied one after the other.
#[derive(Clone, Debug)]
pub struct Replay {
    state: State,
    history: RevisionHistory,
    /// The events of each revision, in order.
    events: BTreeMap<i64, Vec<Event>>,
    first_event_revision: i64,
}

impl Default for Replay {
    fn default() -> Self {
        Replay::from_state(State::new())
    }
}

impl Replay {
    /// Starts from a state whose history is unknown.
    pub fn from_state(state: State) -> Self {
        let history = RevisionHistory::from_state(&state);
        let first_event_revision = state.revision() + 1;
        Replay { state, history, events: BTreeMap::new(), first_event_revision }
    }

    /// Replays a sequence of requests.
    pub fn from_requests<'a>(requests: impl IntoIterator<Item = &'a Request>) -> Self {
        let mut replay = Replay::default();
        for request in requests {
            replay.apply(request);
        }
        replay
    }

    /// The next request of the order, and its response.
    pub fn apply(&mut self, request: &Request) -> Response {
        let (response, events) = self.state.apply(request, &self.history);
        if !events.is_empty() {
            let revision = self.state.revision();
            self.history.record(revision, &events);
            self.events.insert(revision, events);
        }
        response
    }

    /// The current state.
    pub fn state(&self) -> &State {
        &self.state
    }

    /// The earlier revisions.
    pub fn history(&self) -> &RevisionHistory {
        &self.history
    }

    /// The first revision whose events are kept.
    pub fn first_event_revision(&self) -> i64 {
        self.first_event_revision
    }

    /// The retained events in an inclusive range of revisions.
    pub fn events(&self, from: i64, to: i64) -> impl Iterator<Item = (i64, &Event)> {
        let range = if from <= to { from..to.saturating_add(1) } else { 0..0 };
        let revisions = self.events.range(range);
        revisions.flat_map(|(revision, events)| events.iter().map(|event| (*revision, event)))
    }

    /// Makes `revision` the oldest whose keys and events are kept.
    pub fn forget_before(&mut self, revision: i64) {
        self.history.forget_before(revision);
        self.first_event_revision = self.first_event_revision.max(self.history.oldest_revision());
        while let Some(entry) = self.events.first_entry()
            && *entry.key() < self.history.oldest_revision()
        {
            entry.remove();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::request::Op;

    fn pairs_at(past: &RevisionHistory, revision: i64) -> Option<Vec<(String, String)>> {
        let text = |bytes: &Bytes| String::from_utf8_lossy(bytes).into_owned();
        let at = past.view_at(revision)?;
        let pairs = at.iter_range(b"\0", b"\0").map(|(key, s)| (text(key), text(&s.value)));
        Some(pairs.collect())
    }

    fn expected_pairs(pairs: &[(&str, &str)]) -> Option<Vec<(String, String)>> {
        Some(pairs.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect())
    }

    #[test]
    fn old_revisions_are_read_until_they_are_forgotten() {
        let mut replay = Replay::from_requests(&[
            Request::put("a", "1"),
            Request::put("b", "2"),
            Request::delete("a"),
            Request::put("b", "4"),
            Request::put("a", "5"),
        ]);
        let expected = [
            expected_pairs(&[]),
            expected_pairs(&[("a", "1")]),
            expected_pairs(&[("a", "1"), ("b", "2")]),
            expected_pairs(&[("b", "2")]),
            expected_pairs(&[("b", "4")]),
            expected_pairs(&[("a", "5"), ("b", "4")]),
        ];
        for oldest in 1..=6 {
            replay.forget_before(oldest);
            for (revision, expected) in (1..).zip(&expected) {
                let expected = if revision < oldest { &None } else { expected };
                assert_eq!(
                    pairs_at(replay.history(), revision),
                    *expected,
                    "{revision} of {oldest}"
                );
            }
        }
        assert_eq!(pairs_at(replay.history(), 7), None);
        assert_eq!(replay.events(1, 9).count(), 1);
    }

    #[test]
    fn forgotten_revisions_use_no_memory() {
        let mut replay = Replay::default();
        for n in 0..1000 {
            replay.apply(&Request::put(format!("{n}"), "x"));
            replay.apply(&Request::delete(format!("{n}")));
            replay.forget_before(replay.state().revision() - 10);
        }
        assert!(replay.history.keys.len() <= 11);
        assert!(replay.history.changes.len() <= 11);
        assert!(replay.events.len() <= 11);
        let Request::Kv(Op::Range(all)) = Request::get("\0") else { return };
        assert_eq!(replay.history.range(&all), None);
    }
}
