//! Drawn logs, and their text form: `1 1 2 leader / 1 1 commit=1 / 1 term=2`.

use std::fmt::{self, Display};

use serde::{Deserialize, Serialize};

pub const ENTRIES_MAX: usize = 30;
pub const TERM_MAX: u64 = 99;
/// Stands for the term of a missing entry.
pub const HOLE: u64 = 0;

/// One log for each member. The first is that of `m1`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Logs(pub Vec<Log>);

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Log {
    /// The term of each entry, from index 1.
    pub entries: Vec<u64>,
    /// The current term, if it is given. See [`Logs::term`].
    pub term: Option<u64>,
    pub commit: usize,
    pub is_leader: bool,
    /// The member's name in the user's drawing, such as `S1`. Real members never have it.
    #[serde(skip)]
    pub label: Option<String>,
}

/// The term and the index of a log's last entry. A greater one is more up to date.
pub type Tip = (u64, usize);

pub fn tip(entries: &[u64]) -> Tip {
    (entries.last().copied().unwrap_or(0), entries.len())
}

pub fn common_length(one: &[u64], other: &[u64]) -> usize {
    one.iter().zip(other).take_while(|(one, other)| one == other).count()
}

/// The name of the member with the log at this position.
pub fn name(member: usize) -> String {
    format!("m{}", member + 1)
}

impl Logs {
    /// The name under which a member is shown.
    pub fn label(&self, member: usize) -> String {
        self.0[member].label.clone().unwrap_or_else(|| name(member))
    }

    /// The text form with the labels, unless they would change how it is read.
    #[cold]
    pub fn to_labelled_text(&self) -> String {
        let plain = self.to_string();
        let rows =
            plain.split(" / ").enumerate().map(|(at, log)| format!("{}: {log}", self.label(at)));
        let text = Vec::from_iter(rows).join(" / ");
        let has_labels = self.0.iter().any(|log| log.label.is_some());
        if has_labels && Logs::parse_with_labels(&text).as_ref() == Ok(self) { text } else { plain }
    }

    pub fn quorum(&self) -> usize {
        self.0.len() / 2 + 1
    }

    /// A member's current term. Unless it is given, it is the highest on the board.
    pub fn term(&self, member: usize) -> u64 {
        self.0[member].term.unwrap_or_else(|| self.highest_term())
    }

    /// The latest term that a member can have taken part in. An exam rarely gives terms, so without
    /// one there is no limit, unless a drawn leader shows that its term is the present.
    pub fn term_max(&self, member: usize) -> u64 {
        let is_known = self.0[member].term.is_some() || self.0.iter().any(|log| log.is_leader);
        if is_known { self.term(member) } else { u64::MAX }
    }

    /// The member that is drawn as the leader of a term.
    pub fn leader_of(&self, term: u64) -> Option<usize> {
        (0..self.0.len()).find(|it| self.0[*it].is_leader && self.term(*it) == term)
    }

    /// A leader without a given term has just been elected, unless it has the newest entry.
    #[cold]
    pub fn highest_term(&self) -> u64 {
        let mut newest = (0, 0);
        let mut highest = 0;
        for log in &self.0 {
            newest = newest.max(tip(&log.entries));
            highest = log.entries.iter().fold(highest.max(log.term.unwrap_or(0)), |a, b| a.max(*b));
        }
        let is_new = |log: &Log| {
            log.is_leader && log.term.is_none() && (newest.0 == 0 || tip(&log.entries) < newest)
        };
        highest.max(newest.0 + u64::from(self.0.iter().any(is_new)))
    }

    /// Whether the position shows that a term has had a leader.
    pub fn had_leader(&self, term: u64) -> bool {
        self.leader_of(term).is_some() || self.0.iter().any(|log| log.entries.contains(&term))
    }

    /// The members that would vote for a candidate, including itself.
    pub fn voters(&self, candidate: usize) -> Vec<usize> {
        let own = tip(&self.0[candidate].entries);
        (0..self.0.len()).filter(|voter| tip(&self.0[*voter].entries) <= own).collect()
    }

    pub fn can_win(&self, candidate: usize) -> bool {
        self.voters(candidate).len() >= self.quorum()
    }

    /// The members that have the entry of `member` at `index`.
    pub fn holders(&self, member: usize, index: usize) -> Vec<usize> {
        let own = &self.0[member].entries;
        (0..self.0.len()).filter(|at| common_length(own, &self.0[*at].entries) >= index).collect()
    }
}

/// The alternate form has commas in place of spaces.
impl Display for Logs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (space, slash) = if f.alternate() { (",", "/") } else { (" ", " / ") };
        for (member, log) in self.0.iter().enumerate() {
            let mut words = Vec::new();
            for term in &log.entries {
                words.push(if *term == HOLE { "_".into() } else { term.to_string() });
            }
            words.extend(words.is_empty().then(|| "-".into()));
            words.extend(log.is_leader.then(|| "leader".into()));
            words.extend(log.term.map(|term| format!("term={term}")));
            words.extend((log.commit > 0).then(|| format!("commit={}", log.commit)));
            write!(f, "{}{}", if member == 0 { "" } else { slash }, words.join(space))?;
        }
        Ok(())
    }
}
