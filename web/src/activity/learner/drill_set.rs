//! A set of drills and the learner's way through it. The tab stores it, so it survives a reload.
//! Pure.

use super::drill_results::Outcome;
use crate::activity::link::{DrillLink, Link};
use crate::browser::storage::Stores;

pub(crate) const SET_KEY: &str = "etcd-lab.drill-set";

#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct DrillSet {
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
    pub(crate) fn new(ids: Vec<String>, seed: u64, is_review: bool) -> DrillSet {
        let drills = ids.into_iter().map(|id| (id, None)).collect();
        DrillSet { seed, is_review, drills, ..DrillSet::default() }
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

    pub(crate) fn load(stores: &Stores) -> Option<DrillSet> {
        DrillSet::parse(&stores.read_own(SET_KEY)?)
    }

    pub(crate) fn store(&self, stores: &Stores) {
        stores.write_own(SET_KEY, &self.to_text());
    }

    pub(crate) fn is_finished(&self) -> bool {
        self.at >= self.drills.len()
    }

    pub(crate) fn to_text(&self) -> String {
        let DrillSet { seed, at, is_review, release, drills } = self;
        let line = |(id, outcome): &(String, Option<Outcome>)| {
            format!("\n{} {id}", outcome.map_or("-", Outcome::sign))
        };
        format!("{seed} {at} {is_review} {release}") + &String::from_iter(drills.iter().map(line))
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
            drills: lines.map(drill).collect::<Option<_>>()?,
        })
    }
}
