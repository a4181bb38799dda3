//! The objects of a followed cause, as the store had them at the revision of each step.
//!
//! An object's state is that of its latest write up to that revision. If the write log does not reach
//! back to it, the object has no state, and nothing is counted.

use std::collections::{BTreeMap, BTreeSet};

use world_view::kubernetes::{ObjectSummary, WriteKind, WriteView};

use super::causes::possible_owners;
use super::follow::{Action, Chain, Step, in_revision_order, owner_key};
use super::index::KeyIndex;
use super::resources::ObjectKey;
use super::squares::Mark;
use super::writes::is_event;
use super::{ROOT, format_count};
use primitives::{Language, plural, texts};

/// The keys that are drawn large at one step.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Closeup {
    pub objects: Vec<Object>,
    /// The number of ready Pods, or else how to read the picture.
    pub summary: String,
    /// The caption of the small map.
    pub share: String,
    pub marks: BTreeMap<Vec<u8>, Mark>,
    /// No other step has its objects, so it keeps no places for theirs.
    pub is_standalone: bool,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Object {
    pub key: String,
    pub name: String,
    pub owner: Option<String>,
    pub state: String,
    pub tone: Tone,
    /// The step's title is about it.
    pub is_subject: bool,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Tone {
    #[default]
    Plain,
    Good,
    Waiting,
    Bad,
    Stopping,
    /// It was deleted in this step.
    Gone,
}

impl Tone {
    pub fn class(self) -> &'static str {
        match self {
            Tone::Plain => "is-plain",
            Tone::Good => "is-good",
            Tone::Waiting => "is-waiting",
            Tone::Bad => "is-bad",
            Tone::Stopping => "is-stopping",
            Tone::Gone => "is-gone",
        }
    }
}

impl Object {
    pub(crate) fn new(key: &str, owner: Option<String>, state: String, tone: Tone) -> Object {
        let name = ObjectKey::parse(key).name;
        let name = if name.is_empty() { key } else { name }.into();
        Object { key: key.into(), name, owner, state, tone, is_subject: false }
    }

    fn is_pod(&self) -> bool {
        ObjectKey::parse(&self.key).resource == "pods"
    }
}

/// `7 of 336 keys`.
pub(crate) fn describe_share(shown: usize, total: usize, language: &Language) -> String {
    language.fill("{0} of {1} keys", &[&shown, &format_count(total as u64)])
}

/// The store's past, as far as the write log and the present keys tell it.
struct Store<'a> {
    log: Vec<&'a WriteView>,
    /// The positions of each key's writes in the log.
    positions: BTreeMap<&'a str, Vec<usize>>,
    keys: &'a KeyIndex,
    language: &'a Language,
}

/// A closeup for each step. `writes` is the whole log, and `keys` are the present ones.
pub fn closeups(
    chain: &Chain,
    writes: &[WriteView],
    keys: &KeyIndex,
    language: &Language,
) -> Vec<Closeup> {
    let log = in_revision_order(writes);
    let mut positions: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (at, write) in log.iter().enumerate() {
        positions.entry(&write.key).or_default().push(at);
    }
    let store = Store { log, positions, keys, language };
    let cast = store.related_keys(chain);
    let closeup = |at: usize| match &chain.steps[at] {
        step if step.picture.is_restore() => store.after_restore(step),
        _ => store.closeup(chain, at, &cast),
    };
    (0..chain.steps.len()).map(closeup).collect()
}

impl Store<'_> {
    /// A key's writes before a position.
    fn writes(&self, key: &str, end: usize) -> impl DoubleEndedIterator<Item = &WriteView> {
        let positions = self.positions.get(key).into_iter().flatten();
        positions.filter(move |at| **at < end).map(|at| self.log[*at])
    }

    fn exists(&self, key: &str, end: usize) -> bool {
        match (self.writes(key, end).next_back(), self.writes(key, usize::MAX).next()) {
            (Some(latest), _) => latest.kind != WriteKind::Delete,
            (None, Some(next)) => next.kind != WriteKind::Create,
            (None, None) => self.keys.get(key.as_bytes()).is_some(),
        }
    }

    fn count(&self, end: usize) -> usize {
        let logged = self.positions.keys().filter(|key| key.starts_with(ROOT));
        let present = logged.clone().filter(|key| self.keys.get(key.as_bytes()).is_some());
        self.keys.entries_with_prefix(ROOT.as_bytes()).len() - present.count()
            + logged.filter(|key| self.exists(key, end)).count()
    }

    /// The position after a step's last write.
    fn end_of(&self, step: &Step) -> usize {
        self.log.iter().rposition(|it| *it == step.picture.last_write()).map_or(0, |at| at + 1)
    }

    /// Components work at the same time, so a later step may have written a key before `end`. Returns
    /// the position of that write, which is not shown yet.
    fn end_for(&self, key: &str, end: usize, later: &[Step]) -> usize {
        let is_later =
            |at: &usize| later.iter().any(|it| it.picture.writes.contains(self.log[*at]));
        let positions = self.positions.get(key).into_iter().flatten().copied();
        positions.take_while(|at| *at < end).find(is_later).unwrap_or(end)
    }

    fn owner(&self, key: &str) -> Option<String> {
        let is_known = |key: &String| {
            self.positions.contains_key(key.as_str()) || self.keys.get(key.as_bytes()).is_some()
        };
        match self.writes(key, usize::MAX).find(|it| it.kind != WriteKind::Delete) {
            Some(write) => owner_key(write),
            None => possible_owners(key).find(is_known),
        }
    }

    /// The written keys other than Events, their owners, and all Pods of those, each with its owner.
    fn related_keys(&self, chain: &Chain) -> Vec<(String, Option<String>)> {
        let written =
            chain.steps.iter().flat_map(|it| &it.picture.writes).filter(|it| !is_event(&it.key));
        let mut seen = BTreeSet::new();
        let mut all = Vec::new();
        for write in written {
            let mut next = Some(write.key.clone());
            while let Some(key) = next.filter(|key| seen.insert(key.clone())) {
                next = self.owner(&key);
                all.push((key, next.clone()));
            }
        }
        let prefix = format!("{ROOT}pods/");
        let present = self.keys.entries_with_prefix(prefix.as_bytes()).iter();
        let present = present.filter_map(|it| std::str::from_utf8(&it.key).ok());
        for key in
            present.chain(self.positions.keys().copied().filter(|it| it.starts_with(&prefix)))
        {
            let owner = self.owner(key);
            if owner.as_ref().is_some_and(|it| seen.contains(it)) && seen.insert(key.into()) {
                all.push((key.into(), owner));
            }
        }
        all
    }

    fn describe(&self, key: &str, object: &ObjectSummary, end: usize) -> (String, Tone) {
        let is_pod = ObjectKey::parse(key).resource == "pods";
        let is_starting = is_pod
            && self.writes(key, end).next().is_some_and(|it| it.kind == WriteKind::Create)
            && self.writes(key, end).all(|it| it.object.is_ready != Some(true));
        let (text, tone) = match object.is_ready {
            _ if object.is_terminating => (texts("terminating"), Tone::Stopping),
            _ if object.replicas.is_some() => (texts("{1} desired"), Tone::Plain),
            Some(true) => (texts("ready"), Tone::Good),
            // The summary of an encrypted object is empty, as is that of a new Pod without an owner.
            _ if *object == ObjectSummary::default() => ("", Tone::Plain),
            _ if is_pod && object.node.is_empty() => (texts("no node"), Tone::Waiting),
            _ if is_starting => (texts("on {0}"), Tone::Waiting),
            Some(false) => (texts("not ready"), Tone::Bad),
            None => ("", Tone::Plain),
        };
        (self.language.fill(text, &[&object.node, &object.replicas.unwrap_or(0)]), tone)
    }

    fn closeup(&self, chain: &Chain, at: usize, cast: &[(String, Option<String>)]) -> Closeup {
        let language = self.language;
        let step = &chain.steps[at];
        let end = self.end_of(step);
        let start = at.checked_sub(1).map(|it| self.end_of(&chain.steps[it]));
        let mut closeup = Closeup::default();
        let mut is_complete = true;
        for (key, owner) in cast {
            let is_written = step.picture.writes.iter().any(|it| it.key == *key);
            let end = self.end_for(key, end, &chain.steps[at + 1..]);
            let exists = self.exists(key, end);
            let is_gone = !exists
                && (is_written
                    || start.is_some_and(|it| {
                        self.exists(key, self.end_for(key, it, &chain.steps[at..]))
                    }));
            let mark = match (exists, is_written) {
                (true, true) => Mark::Written,
                (true, false) => Mark::Present,
                _ if is_gone => Mark::Deleted,
                _ => Mark::Absent,
            };
            closeup.marks.insert(key.clone().into(), mark);
            let latest = self.writes(key, end).next_back();
            let (state, tone) = match latest {
                _ if is_gone => (language.say("deleted").into(), Tone::Gone),
                _ if !exists => continue,
                Some(write) => self.describe(key, &write.object, end),
                None => Default::default(),
            };
            let object = Object::new(key, owner.clone(), state, tone);
            is_complete &= !object.is_pod() || !object.state.is_empty();
            closeup
                .objects
                .push(Object { is_subject: step.picture.subjects.contains(key), ..object });
        }

        let mut events = BTreeSet::new();
        for (index, step) in chain.steps.iter().enumerate() {
            for write in step.picture.writes.iter().filter(|it| is_event(&it.key)) {
                let mark = closeup.marks.entry(write.key.clone().into()).or_insert(Mark::Absent);
                if self.exists(&write.key, end) {
                    events.insert(&write.key);
                    *mark = if index == at || *mark == Mark::Written {
                        Mark::Written
                    } else {
                        Mark::Present
                    };
                }
            }
        }
        let shown = closeup.objects.iter().filter(|it| it.tone != Tone::Gone).count();
        closeup.share = describe_share(shown, self.count(end), language);
        if !events.is_empty() {
            let text = plural(events.len() as u64, "{0}, and {1} Event", "{0}, and {1} Events");
            closeup.share = language.fill(text, &[&closeup.share, &events.len()]);
        }

        let new_set = self.label_replica_sets(&chain.steps[..=at], &mut closeup.objects);
        let pods = closeup.objects.iter().filter(|it| it.is_pod());
        let ready = pods.clone().filter(|it| it.tone == Tone::Good);
        let count = ready.clone().count();
        let new = ready.filter(|it| it.owner == new_set).count();
        let text = match new_set {
            _ if !is_complete || pods.count() == 0 => texts("Each box is one key in etcd."),
            Some(_) => texts("Ready Pods: {0} ({1} old, {2} new). Each box is one key in etcd."),
            None => texts("Ready Pods: {0}. Each box is one key in etcd."),
        };
        closeup.summary = language.fill(text, &[&count, &(count - new), &new]);
        closeup
    }

    /// During the rollout of one Deployment, marks its ReplicaSets as old or new, and returns the key
    /// of the new one: the latest that was created, or scaled up from zero.
    fn label_replica_sets(&self, steps: &[Step], objects: &mut [Object]) -> Option<String> {
        let is_set = |key: &str| ObjectKey::parse(key).resource == "replicasets";
        let was_empty = |write: &WriteView| {
            let own = self.writes(&write.key, usize::MAX).take_while(|it| *it != write);
            own.last().is_some_and(|it| it.object.replicas == Some(0))
        };
        let is_start = |step: &&Step| {
            is_set(&step.picture.writes[0].key)
                && (step.picture.action == Action::Create
                    || (step.picture.action == Action::ScaleUp
                        && was_empty(&step.picture.writes[0])))
        };
        let new = &steps.iter().rfind(is_start)?.picture.writes[0];
        let mut sets = Vec::from_iter(objects.iter_mut().filter(|it| is_set(&it.key)));
        let owner = owner_key(new)?;
        if sets.len() < 2 || sets.iter().any(|it| it.owner.as_ref() != Some(&owner)) {
            return None;
        }
        for set in sets.iter_mut().filter(|it| it.tone == Tone::Plain && !it.state.is_empty()) {
            let text = texts(if set.key == new.key { "new: {0}" } else { "old: {0}" });
            set.state = self.language.fill(text, &[&set.state]);
        }
        Some(new.key.clone())
    }

    fn after_restore(&self, step: &Step) -> Closeup {
        let (state, tone, mark) = match step.picture.action {
            Action::Vanish => (texts("vanished"), Tone::Gone, Mark::Deleted),
            Action::Return => (texts("is back"), Tone::Plain, Mark::Written),
            _ => (texts("older value"), Tone::Plain, Mark::Written),
        };
        let object =
            |key: &String| Object::new(key, self.owner(key), self.language.say(state).into(), tone);
        Closeup {
            objects: step.picture.subjects.iter().map(object).collect(),
            summary: self.language.say("Each box is one key in etcd.").into(),
            share: String::new(),
            is_standalone: true,
            marks: step.picture.subjects.iter().map(|key| (key.clone().into(), mark)).collect(),
        }
    }
}
