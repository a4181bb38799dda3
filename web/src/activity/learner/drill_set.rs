//! A set of drills and the learner's way through it. Pure.
//!
//! The store keeps one unfinished set for each focus. The tab has its own, also once that is finished.

use super::drill_results::Outcome;
use crate::activity::link::{DrillLink, Link};
use crate::browser::storage::Stores;

pub(crate) const SET_KEY: &str = "etcd-lab.drill-set";

/// The focus of the review on the learner's home.
pub(crate) const REVIEW: &str = "review";

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct DrillSet {
    /// Names what the learner chose to practise, without spaces. A link's set of one drill has none.
    pub(super) focus: String,
    /// The seed of the first drill. Each following one has the next seed.
    seed: u64,
    /// The index of the current drill. After the last one, the set is finished.
    pub(crate) at: usize,
    /// A review returns to the learner's home, and has no summary.
    pub(crate) is_review: bool,
    /// The etcd release for the drills that work in it.
    pub(crate) release: String,
    /// Each drill's id, and its outcome once it has one.
    pub(crate) drills: Vec<(String, Option<Outcome>)>,
}

impl DrillSet {
    pub(crate) fn new(focus: &str, ids: Vec<String>, seed: u64) -> DrillSet {
        let drills = ids.into_iter().map(|id| (id, None)).collect();
        DrillSet {
            focus: focus.into(),
            seed,
            is_review: focus == REVIEW,
            drills,
            ..DrillSet::default()
        }
    }

    pub(crate) fn key(focus: &str) -> String {
        format!("{SET_KEY}.{focus}")
    }

    /// The stored set with this key, at its first drill without an outcome, if there is one.
    pub(crate) fn unfinished(stores: &Stores, key: &str) -> Option<DrillSet> {
        let set = DrillSet::parse(&stores.read(key)?)?;
        Some(DrillSet {
            at: (set.at..set.drills.len()).find(|at| set.drills[*at].1.is_none())?,
            ..set
        })
    }

    /// The unfinished set with the same focus, or else this one.
    pub(crate) fn or_unfinished(self, stores: &Stores) -> DrillSet {
        DrillSet::unfinished(stores, &DrillSet::key(&self.focus)).unwrap_or(self)
    }

    /// The set that is at this drill.
    pub(crate) fn find(stores: &Stores, id: &str, seed: u64) -> Option<DrillSet> {
        let keys = stores.keys_under(&DrillSet::key(""));
        let kept = keys.iter().filter_map(|key| DrillSet::parse(&stores.read(key)?));
        DrillSet::load(stores)
            .into_iter()
            .chain(kept)
            .find(|set| set.upcoming(0) == Some((id.into(), seed)))
    }

    /// The id and seed of the drill that is this many places after the current one.
    pub(crate) fn upcoming(&self, offset: usize) -> Option<(String, u64)> {
        let at = self.at.checked_add(offset)?;
        Some((self.drills.get(at)?.0.clone(), self.seed.wrapping_add(at as u64)))
    }

    /// The link to the current drill.
    pub(crate) fn link(&self) -> Option<Link> {
        let (id, seed) = self.upcoming(0)?;
        Some(Link::Drill(DrillLink { id: Some(id), seed, topic: None, is_in_set: true }))
    }

    /// The tab's set.
    pub(crate) fn load(stores: &Stores) -> Option<DrillSet> {
        DrillSet::parse(&stores.tab.read(SET_KEY)?)
    }

    pub(crate) fn store(&self, stores: &Stores) {
        stores.tab.write(SET_KEY, &self.to_text());
        let key = DrillSet::key(&self.focus);
        if self.is_finished() {
            stores.remove(&key);
        } else if !self.focus.is_empty() {
            stores.write(&key, &self.to_text());
            stores.write(crate::session::stored::LAST_KEY, &key);
        }
    }

    /// Ends the set before its last drill.
    pub(crate) fn abandon(&self, stores: &Stores) {
        stores.remove(&DrillSet::key(&self.focus));
    }

    pub(crate) fn is_finished(&self) -> bool {
        self.at >= self.drills.len()
    }

    pub(crate) fn to_text(&self) -> String {
        let DrillSet { focus, seed, at, is_review, release, drills } = self;
        let line = |(id, outcome): &(String, Option<Outcome>)| {
            format!("\n{} {id}", outcome.map_or("-", Outcome::sign))
        };
        format!("{seed} {at} {is_review} {release} {focus}")
            + &String::from_iter(drills.iter().map(line))
    }

    /// Parses the output of [`DrillSet::to_text`].
    pub(crate) fn parse(text: &str) -> Option<DrillSet> {
        let mut lines = text.lines();
        let mut words = lines.next()?.split(' ');
        let drill = |line: &str| {
            let (sign, id) = line.split_once(' ')?;
            Some((id.into(), Outcome::from_sign(sign)))
        };
        Some(DrillSet {
            seed: words.next()?.parse().ok()?,
            at: words.next()?.parse().ok()?,
            is_review: words.next()? == "true",
            release: words.next()?.into(),
            focus: words.next().unwrap_or_default().into(),
            drills: lines.map(drill).collect::<Option<_>>()?,
        })
    }
}
