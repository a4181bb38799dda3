//! The squares of a story: all keys, with those marked that have changed since the scene began.
//! Once there are workloads, it zooms in on them and on their Events.
//!
//! A story has no write log, so owners are recognised by the names that controllers generate.

use std::collections::BTreeMap;

use store_report::PairView;

use crate::registry::causes::possible_owners;
use crate::registry::closeup::{Closeup, Object, Tone, describe_share};
use crate::registry::index::{Entry, KeyIndex};
use crate::registry::resources::ObjectKey;
use crate::registry::squares::{Drawing, Emphasis, Mark, Squares};
use crate::registry::value::desired_replicas;
use crate::registry::writes::is_lease;
use primitives::{Language, plural};

const WORKLOADS: [&str; 3] = ["deployments", "replicasets", "pods"];

/// The keys at a scene's beginning and now. It does not depend on the way by which the reader came.
pub struct KeyChanges<'a> {
    before: BTreeMap<&'a [u8], &'a PairView>,
    now: BTreeMap<&'a [u8], &'a PairView>,
    /// Leases are renewed all the time, so they are no effect of the scene's command.
    ignores_leases: bool,
}

impl<'a> KeyChanges<'a> {
    /// Both lists are answers to [`lesson_data::presentation::Subject::key_query`].
    pub fn new(has_request: bool, before: &'a [PairView], now: &'a [PairView]) -> KeyChanges<'a> {
        // A key that is listed twice has its value the second time.
        let [before, now] = [before, now].map(|pairs| {
            let mut by_key = BTreeMap::new();
            by_key.extend(pairs.iter().map(|it| (it.key.as_slice(), it)));
            by_key
        });
        KeyChanges { before, now, ignores_leases: has_request }
    }

    /// The user's workloads, oldest first.
    fn workloads(&self) -> Vec<String> {
        let mut pairs = Vec::from_iter(self.before.values().chain(self.now.values()));
        primitives::sort_by(&mut pairs, |one, other| {
            one.create_revision.cmp(&other.create_revision)
        });
        let mut keys =
            Vec::from_iter(pairs.iter().map(|it| String::from_utf8_lossy(&it.key).into_owned()));
        keys.dedup();
        keys.retain(|key| {
            let ObjectKey { resource, namespace, .. } = ObjectKey::parse(key);
            namespace == "default" && WORKLOADS.contains(&resource)
        });
        keys
    }

    fn marks(&self) -> BTreeMap<Vec<u8>, Mark> {
        let written = self.now.iter().filter(|(key, now)| {
            self.before.get(*key).is_none_or(|it| it.mod_revision != now.mod_revision)
        });
        let deleted = self.before.keys().filter(|key| !self.now.contains_key(*key));
        written
            .map(|(key, _)| (key.to_vec(), Mark::Written))
            .chain(deleted.map(|key| (key.to_vec(), Mark::Deleted)))
            .filter(|(key, _)| !(self.ignores_leases && is_lease(&String::from_utf8_lossy(key))))
            .collect()
    }

    /// What has happened to a workload, and the number of Pods that it asks for.
    fn state(&self, key: &[u8], language: &Language) -> (String, Tone) {
        let Some(now) = self.now.get(key) else {
            return (language.say("deleted").into(), Tone::Gone);
        };
        let before = self.before.get(key);
        let (change, tone) = match before {
            None => (language.say("new"), Tone::Good),
            Some(it) if it.mod_revision != now.mod_revision => {
                (language.say("changed"), Tone::Plain)
            }
            _ => ("", Tone::Plain),
        };
        let text =
            match (before.and_then(|it| desired_replicas(&it.value)), desired_replicas(&now.value))
            {
                (Some(old), Some(new)) if old != new => format!("replicas: {old} \u{2192} {new}"),
                (_, Some(count)) if change.is_empty() => format!("replicas: {count}"),
                (_, Some(count)) => format!("{change}, replicas: {count}"),
                _ => change.into(),
            };
        (text, tone)
    }

    fn closeup(&self, language: &Language) -> Closeup {
        let mut marks = self.marks();
        let workloads = self.workloads();
        let object = |key: &String| {
            let (state, tone) = self.state(key.as_bytes(), language);
            Object::new(key, possible_owners(key).find(|it| workloads.contains(it)), state, tone)
        };
        let mut objects = Vec::from_iter(workloads.iter().map(object));
        let is_event = |key: &&[u8]| {
            let name = key.strip_prefix(b"/registry/events/default/");
            name.is_some_and(|name| objects.iter().any(|it| name.starts_with(it.name.as_bytes())))
        };
        let events = Vec::from_iter(self.now.keys().copied().filter(is_event));
        for key in workloads.iter().map(String::as_bytes).chain(events.iter().copied()) {
            marks.entry(key.into()).or_insert(Mark::Present);
        }
        let shown = events.len() + objects.iter().filter(|it| it.tone != Tone::Gone).count();
        if !events.is_empty() {
            let count = events.len() as u64;
            let new = events.iter().filter(|it| !self.before.contains_key(**it)).count();
            let state = if new > 0 { language.fill("{0} new", &[&new]) } else { String::new() };
            objects.push(Object {
                name: language.fill(plural(count, "{0} key", "{0} keys"), &[&count]),
                ..Object::new("/registry/events/", None, state, Tone::Plain)
            });
        }
        let share = describe_share(shown, self.now.len(), language);
        let share = language.fill("{0}. Each dot below is one key.", &[&share]);
        Closeup { objects, summary: String::new(), share, marks, is_standalone: true }
    }

    /// Draws for a box of this size. The drawing may be higher.
    pub fn draw(&self, size: (f64, f64), language: &Language) -> Drawing {
        let closeup = self.closeup(language);
        let emphasis = Emphasis { marks: closeup.marks.clone(), ..Emphasis::default() };
        let mut squares = Squares::default();
        for keys in [&self.before, &self.now] {
            let entries = keys.values().map(|it| Entry::new(&it.key, 0, 1, it.mod_revision));
            squares.update(&KeyIndex::new(entries.collect()), 0.0);
        }
        let mut drawing = squares.draw(size, &emphasis, f64::MAX, language);
        if !closeup.objects.is_empty() {
            drawing.zoom_in(&[closeup], 0, size.1, language);
        }
        drawing
    }

    /// The line with the value of `$pod`: the first Pod that kubectl listed before the scene.
    pub fn expand(&self, line: &str) -> String {
        let name = self.before.keys().find_map(|it| it.strip_prefix(b"/registry/pods/default/"));
        name.map_or(line.into(), |it| {
            line.replace("$pod", &format!("pod/{}", String::from_utf8_lossy(it)))
        })
    }

    /// The numbers of new, changed and deleted keys. Empty if there are none.
    pub fn describe(&self, language: &Language) -> String {
        let marks = self.marks();
        let new = marks.keys().filter(|key| !self.before.contains_key(key.as_slice())).count();
        let deleted = marks.values().filter(|mark| **mark == Mark::Deleted).count();
        let text = language.fill(
            "Keys: {0} new, {1} changed, {2} deleted",
            &[&new, &(marks.len() - new - deleted), &deleted],
        );
        match () {
            () if marks.is_empty() => String::new(),
            () if self.ignores_leases => language.fill("{0} (without leases)", &[&text]),
            () => text,
        }
    }
}
