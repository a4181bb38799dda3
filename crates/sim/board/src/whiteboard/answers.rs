//! Who can become the leader, and which entries can be lost.
//!
//! An entry is lost exactly if a member without it becomes the leader. Usually that member can win
//! the next election. But a leader may first overwrite a follower's newer entries with older ones,
//! after which the follower votes for a candidate that it would have refused. A search finds those
//! cases. It leaves out new entries, because they only make logs more up to date.

use std::collections::BTreeSet;

use super::logs::{Logs, Tip, common_length, tip};
use super::violations::{Violation, lost_commit, violations, violations_in_the_past};

/// The search gives up after this many positions.
const POSITIONS_MAX: usize = 20_000;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answers {
    pub logs: Logs,
    /// The reasons why the logs cannot occur.
    pub violations: Vec<Violation>,
    /// Whether members can run safely from the logs, even if no run leads to them. If not, the other
    /// answers are empty.
    pub is_playable: bool,
    /// The members that can win the next election.
    pub can_win: Vec<usize>,
    /// The entries of the winners' logs up to this index can never be lost.
    pub safe_through: usize,
    /// False if the search gave up. Then some later entries may be safe too.
    pub is_complete: bool,
    /// The shortest first.
    pub(super) takeovers: Vec<Takeover>,
}

/// A way in which a drawn log becomes a leader's.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Takeover {
    /// The member for which the log is drawn.
    pub(super) owner: usize,
    /// A drawn leader that first appends an entry of its own term.
    pub(super) writer: Option<usize>,
    /// The last is that of the owner's log.
    pub(super) elections: Vec<Election>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Election {
    pub(super) winner: usize,
    pub(super) voters: Vec<usize>,
    /// The winner then copies its log to this follower, up to this index.
    pub(super) copy: Option<(usize, usize)>,
}

impl Election {
    /// With as few voters as possible; `None` if there are too few.
    fn new(tips: &[Tip], winner: usize, copy: Option<(usize, usize)>) -> Option<Election> {
        let willing = (0..tips.len()).filter(|it| *it != winner && tips[*it] <= tips[winner]);
        let voters: Vec<usize> = willing.take(tips.len() / 2).collect();
        (voters.len() == tips.len() / 2).then_some(Election { winner, voters, copy })
    }
}

impl Answers {
    pub fn new(logs: &Logs) -> Answers {
        let mut answers = Answers {
            logs: logs.clone(),
            violations: violations(logs),
            is_playable: false,
            can_win: Vec::new(),
            safe_through: 0,
            is_complete: true,
            takeovers: Vec::new(),
        };
        if !answers.violations.is_empty() {
            return answers;
        }
        let members = 0..logs.0.len();
        answers.can_win.extend(members.clone().filter(|it| logs.can_win(*it)));
        answers.safe_through = logs.0[answers.can_win[0]].entries.len();
        let writers = members
            .clone()
            .filter(|it| logs.0[*it].is_leader && !logs.0[*it].entries.contains(&logs.term(*it)));
        for writer in [None].into_iter().chain(writers.map(Some)) {
            answers.search(writer);
        }
        primitives::sort_by(&mut answers.takeovers, |one, other| {
            let cost = |it: &Takeover| (it.elections.len(), it.writer, logs.0[it.owner].is_leader);
            cost(one).cmp(&cost(other))
        });
        let lost = |member: usize| {
            let index = logs.0[member].commit;
            Some(lost_commit(&answers.logs, member, index, answers.threat(member, index)?.owner))
        };
        let lost: Vec<Violation> = members.filter_map(lost).collect();
        if !lost.is_empty() {
            return Answers {
                violations: lost,
                can_win: Vec::new(),
                safe_through: 0,
                takeovers: Vec::new(),
                ..answers
            };
        }
        Answers { violations: violations_in_the_past(logs), is_playable: true, ..answers }
    }

    /// Whether the entry of a member at an index is among those that can never be lost.
    pub fn is_safe(&self, member: usize, index: usize) -> bool {
        index <= self.safe_through && self.logs.holders(member, index).contains(&self.can_win[0])
    }

    /// The shortest way to a leader without that entry.
    pub(super) fn threat(&self, member: usize, index: usize) -> Option<&Takeover> {
        let holders = self.logs.holders(member, index);
        self.takeovers.iter().find(|it| !holders.contains(&it.owner))
    }

    /// The leader that lacks an entry, its voters, and whether other steps must come before its election.
    pub fn loss(&self, member: usize, index: usize) -> Option<(usize, &[usize], bool)> {
        let threat = self.threat(member, index)?;
        let last = threat.elections.last()?;
        Some((last.winner, &last.voters, threat.elections.len() > 1 || threat.writer.is_some()))
    }

    /// A breadth-first search. Logs without violations are identified by their tips.
    fn search(&mut self, writer: Option<usize>) {
        let mut paths = Vec::from_iter(self.logs.0.iter().map(|log| log.entries.clone()));
        writer.into_iter().for_each(|it| paths[it].push(self.logs.term(it)));
        let trunk = paths[self.can_win[0]].clone();
        let shared = Vec::from_iter(paths.iter().map(|it| common_length(it, &trunk)));
        let start = Vec::from_iter(paths.iter().map(|it| tip(it)));
        let path = |(term, index): Tip| {
            let found = paths.iter().find(|it| index > 0 && it.get(index - 1) == Some(&term));
            found.map_or(&[][..], |it| &it[..index])
        };
        // A log that lacks a safe entry can only ever win if it is more up to date than that entry.
        let is_open = |owner: usize, safe: usize| {
            shared[owner] < safe && start[owner] > tip(&trunk[..=shared[owner]])
        };
        let mut seen = BTreeSet::new();
        let mut positions = vec![(start.clone(), Vec::new())];
        for at in 0..POSITIONS_MAX {
            let Some((tips, earlier)) = positions.get(at).cloned() else { return };
            for owner in 0..start.len() {
                let winner = if at == 0 {
                    Some(owner)
                } else {
                    tips.iter().position(|it| *it == start[owner])
                };
                let is_new = self.takeovers.iter().all(|it| it.owner != owner);
                if let Some(last) =
                    winner.filter(|_| is_new).and_then(|it| Election::new(&tips, it, None))
                {
                    let elections = [&earlier[..], &[last]].concat();
                    self.takeovers.push(Takeover { owner, writer, elections });
                    self.safe_through = self.safe_through.min(shared[owner]);
                }
            }
            if !(0..start.len()).any(|owner| is_open(owner, self.safe_through)) {
                return;
            }
            for election in (0..tips.len()).filter_map(|it| Election::new(&tips, it, None)) {
                let own = path(tips[election.winner]);
                for follower in 0..tips.len() {
                    let common = common_length(own, path(tips[follower]));
                    // Only the first conflicting entry lowers a log, and only a whole copy preserves one.
                    for index in [common + 1, own.len()].into_iter().filter(|_| common < own.len())
                    {
                        let mut next = tips.clone();
                        next[follower] = tip(&own[..index]);
                        let mut key = next.clone();
                        primitives::sort_by(&mut key, Ord::cmp);
                        if positions.len() <= POSITIONS_MAX && seen.insert(key) {
                            let step =
                                Election { copy: Some((follower, index)), ..election.clone() };
                            positions.push((next, [&earlier[..], &[step]].concat()));
                        }
                    }
                }
            }
        }
        self.is_complete = false;
        let open = (0..start.len()).filter(|owner| is_open(*owner, self.safe_through));
        self.safe_through = open.map(|owner| shared[owner]).min().unwrap_or(self.safe_through);
    }
}
