//! The copies of one entry on the disks of all members, from which its commit follows.

use primitives::{Language, Micros};
use timeline::facts::{EntryCopy, Facts, FaultKind, MemberIndex, MemberState};

use crate::inside::{Panel, Row, Tone};

#[derive(Clone, Debug, PartialEq)]
pub(super) struct Copies {
    index: u64,
    voters: usize,
    /// Those that have run.
    members: Vec<Holder>,
}

#[derive(Clone, Debug, PartialEq)]
struct Holder {
    name: String,
    is_voter: bool,
    /// Each is `Micros::MAX` if it has not happened.
    appended_us: Micros,
    synced_us: Micros,
    /// It ended before its sync.
    lost_us: Micros,
}

impl Copies {
    /// `leader` has the member list.
    pub(super) fn new(facts: &Facts, own: &EntryCopy, leader: &MemberState) -> Copies {
        let holder = |at: MemberIndex| {
            let is_own =
                |it: &&EntryCopy| (it.member, it.index, it.term) == (at, own.index, own.term);
            let copy = facts.copies.iter().rfind(is_own).filter(|it| it.appended_us > 0);
            let [appended_us, synced_us] =
                copy.map_or([Micros::MAX; 2], |it| [it.appended_us, it.synced_us]);
            let ends = facts
                .faults
                .iter()
                .filter(|it| matches!(it.kind, FaultKind::Down { member, .. } if member == at));
            let lost_us =
                ends.map(|it| it.state.time_us).find(|us| (appended_us..synced_us).contains(us));
            Holder {
                name: facts.members[at].name.clone(),
                is_voter: at.is_in(leader.voters),
                appended_us,
                synced_us,
                lost_us: lost_us.unwrap_or(Micros::MAX),
            }
        };
        let listed = MemberIndex::in_mask(leader.voters | leader.learners);
        Copies {
            index: own.index,
            voters: leader.voters.count_ones() as usize + usize::from(leader.unstarted_voters),
            members: listed.map(holder).collect(),
        }
    }

    /// Empty for a sole member, and if the facts lack a copy that the commit needed.
    pub(super) fn at(&self, time_us: Micros, is_committed: bool, language: &Language) -> Panel {
        let has_copy = |it: &Holder| (it.appended_us..it.lost_us).contains(&time_us);
        let is_synced = |it: &Holder| has_copy(it) && it.synced_us <= time_us;
        let synced = self.members.iter().filter(|it| it.is_voter && is_synced(it)).count();
        let needed = self.voters / 2 + 1;
        if self.members.len() < 2 || (is_committed && synced < needed) {
            return Panel::default();
        }
        let row = |it: &Holder| {
            let name = if it.is_voter {
                it.name.clone()
            } else {
                language.fill("{0} (learner)", &[&it.name])
            };
            let tone = if is_synced(it) { Tone::Current } else { Tone::Plain };
            Row { is_pending: has_copy(it) && !is_synced(it), ..Row::new(0, name, tone) }
        };
        let note = language.fill(
            "Entry {0} is synced on {1} of {2} voters, {3} needed",
            &[&self.index, &synced, &self.voters, &needed],
        );
        Panel { rows: self.members.iter().map(row).collect(), note }
    }
}
