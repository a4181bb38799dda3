//! Drawn logs, and their text form: `1 1 2 leader / 1 1 commit=1 / 1 term=2`.

use std::fmt::{self, Display};

use serde::{Deserialize, Serialize};
use session_input::MEMBERS_MAX;

use crate::Sentence;
use crate::sentences::fill;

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
}

/// The term and the index of a log's last entry. A greater one is more up to date.
pub(super) type Tip = (u64, usize);

pub(super) fn tip(entries: &[u64]) -> Tip {
    (entries.last().copied().unwrap_or(0), entries.len())
}

pub(super) fn common_length(one: &[u64], other: &[u64]) -> usize {
    one.iter().zip(other).take_while(|(one, other)| one == other).count()
}

/// The name of the member with the log at this position.
pub fn name(member: usize) -> String {
    format!("m{}", member + 1)
}

impl Logs {
    /// Words are separated by spaces or commas, and logs by `/` or line breaks.
    ///
    /// # Errors
    /// The first mistake, with its place.
    #[cold]
    pub fn parse(text: &str) -> Result<Logs, Sentence> {
        if text.trim_ascii().is_empty() {
            return Err(fill("Type the terms of each log, such as 1 1 2 / 1 1 / 1.", &[]));
        }
        let mut logs = Vec::new();
        // A line break beside a slash, or an empty line, adds no member.
        let parts = text.split('/').flat_map(|part| {
            let lines = part.trim_ascii().split('\n');
            lines.enumerate().filter(|(at, line)| *at == 0 || !line.trim_ascii().is_empty())
        });
        for (member, (_, part)) in parts.enumerate() {
            if member == MEMBERS_MAX as usize {
                return Err(fill("There can be at most {0} members.", &[&MEMBERS_MAX]));
            }
            let mut log = Log::default();
            let words =
                part.split([' ', ',', '\t', '\r', '\u{a0}']).filter(|word| !word.is_empty());
            for (number, word) in (1..).zip(words) {
                if log.add_word(word).is_none() {
                    let word: String = word.chars().take(20).collect();
                    return Err(fill(
                        "Word {1} in the log of {0}, '{2}', is not a term from 1 to {3}, nor term=N, commit=N, leader or _ for a hole.",
                        &[&name(member), &number, &word, &TERM_MAX],
                    ));
                }
                if log.entries.len() > ENTRIES_MAX {
                    return Err(fill(
                        "The log of {0} can have at most {1} entries.",
                        &[&name(member), &ENTRIES_MAX],
                    ));
                }
            }
            logs.push(log);
        }
        Ok(Logs(logs))
    }

    pub fn quorum(&self) -> usize {
        self.0.len() / 2 + 1
    }

    /// A member's current term. Unless it is given, it is the highest on the board.
    pub fn term(&self, member: usize) -> u64 {
        self.0[member].term.unwrap_or_else(|| self.highest_term())
    }

    /// A leader without a given term has just been elected, unless it has the newest entry.
    #[cold]
    pub(super) fn highest_term(&self) -> u64 {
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
        let leads = |member: usize| self.0[member].is_leader && self.term(member) == term;
        (0..self.0.len()).any(|member| leads(member) || self.0[member].entries.contains(&term))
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

impl Log {
    fn add_word(&mut self, word: &str) -> Option<()> {
        let (key, digits) =
            word.split_at(word.bytes().position(|it| it.is_ascii_digit()).unwrap_or(word.len()));
        match (key, digits.parse().ok().filter(|number| *number <= TERM_MAX)) {
            ("", Some(term @ 1..)) => self.entries.push(term),
            ("term=" | "t", Some(term)) if self.term.is_none() => self.term = Some(term),
            ("commit=" | "c", Some(index)) if self.commit == 0 => self.commit = index as usize,
            _ if word.eq_ignore_ascii_case("leader") => self.is_leader = true,
            _ if word == "_" => self.entries.push(HOLE),
            // An empty log may be written as a dash.
            _ => return (word == "-").then_some(()),
        }
        Some(())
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
