//! The squares of a story: all keys, with those marked that have changed since the scene began.
//!
//! A story has no write log, so owners are recognised by the names that controllers generate.

use std::collections::BTreeMap;

use frame::PairView;

use crate::Language;
use crate::registry::index::{Entry, KeyIndex};
use crate::registry::squares::{Drawing, Emphasis, Mark, Squares};

#[derive(Default)]
pub struct KeyHistory {
    squares: Squares,
    /// The revision of each key, at the scene's beginning and now.
    before: BTreeMap<Vec<u8>, i64>,
    now: BTreeMap<Vec<u8>, i64>,
}

impl KeyHistory {
    /// With `is_beginning`, or the first time, these are the keys that later ones are compared with.
    pub fn update(&mut self, pairs: &[PairView], is_beginning: bool) {
        self.now = pairs.iter().map(|it| (it.key.clone(), it.mod_revision)).collect();
        if is_beginning || self.before.is_empty() {
            self.before.clone_from(&self.now);
            // The set-up has added keys since the pitch was chosen.
            self.squares.forget_spacing();
        }
        let entries = self.now.iter().map(|(key, revision)| Entry::new(key, 0, 1, *revision));
        self.squares.update(&KeyIndex::new(entries.collect()), 0.0);
    }

    fn marks(&self) -> BTreeMap<Vec<u8>, Mark> {
        let written =
            self.now.iter().filter(|(key, revision)| self.before.get(*key) != Some(revision));
        let deleted = self.before.keys().filter(|key| !self.now.contains_key(*key));
        written
            .map(|(key, _)| (key.clone(), Mark::Written))
            .chain(deleted.map(|key| (key.clone(), Mark::Deleted)))
            .collect()
    }

    /// Draws for a box of this size. The drawing may be higher.
    pub fn draw(&self, size: (f64, f64), language: &Language) -> Drawing {
        let owner = |key: &Vec<u8>| {
            let key = std::str::from_utf8(key).ok().filter(|it| it.contains("/default/"))?;
            let (name, _) = key.rsplit_once('-')?;
            let owner =
                name.replace("/replicasets/", "/deployments/").replace("/pods/", "/replicasets/");
            (owner != name).then(|| (key.into(), owner.into_bytes()))
        };
        let owners: BTreeMap<Vec<u8>, Vec<u8>> =
            self.now.keys().chain(self.before.keys()).filter_map(owner).collect();
        let mut marks = self.marks();
        for key in owners.iter().flat_map(|(key, owner)| [key, owner]) {
            marks.entry(key.clone()).or_insert(Mark::Present);
        }
        let emphasis = Emphasis { marks, owners: owners.into(), ..Emphasis::default() };
        self.squares.draw(size, &emphasis, f64::MAX, language)
    }

    /// The numbers of new, changed and deleted keys. Empty if there are none.
    pub fn describe(&self, language: &Language) -> String {
        let marks = self.marks();
        let new = marks.keys().filter(|key| !self.before.contains_key(*key)).count();
        let deleted = marks.values().filter(|mark| **mark == Mark::Deleted).count();
        let text = language.fill(
            "Keys: {0} new, {1} changed, {2} deleted",
            &[&new, &(marks.len() - new - deleted), &deleted],
        );
        if marks.is_empty() { String::new() } else { text }
    }
}
