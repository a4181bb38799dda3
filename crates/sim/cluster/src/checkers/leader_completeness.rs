//! Leader Completeness (Raft paper, figure 3): an entry committed in one term is in the log of
//! every leader of a later term.

use member::{LogDigest, Trace};
use primitives::Role;

use super::{Checker, Step, StepEvent};

#[derive(Default)]
pub(crate) struct LeaderCompleteness {
    /// The number of leading entries that a restored snapshot replaces.
    offset: u64,
    /// The committed entries after `offset`, and the term in which each was committed.
    committed: Vec<LogDigest>,
    terms: Vec<u64>,
}

impl Checker for LeaderCompleteness {
    fn name(&self) -> &'static str {
        "leader completeness"
    }

    fn property(&self) -> board::Property {
        board::Property::CommittedEntriesSurvive
    }

    fn trim(&mut self, kept: usize) {
        let excess = self.committed.len().saturating_sub(kept);
        self.committed.drain(..excess);
        self.terms.drain(..excess);
        self.offset += excess as u64;
    }

    fn check_step(&mut self, step: &Step<'_>) -> Result<(), String> {
        let Some(shadow) = step.members.get(usize::from(step.member)) else { return Ok(()) };
        match step.event {
            StepEvent::Trace(Trace::Committed { index }) => {
                if self.committed.is_empty() {
                    self.offset = shadow.offset;
                }
                // A leader commits entries of earlier terms only together with one of its own. The
                // winner of a term in between may lack them, if its votes arrive late.
                let own_entry = shadow.entry(*index);
                for at in self.offset + self.committed.len() as u64 + 1..=*index {
                    let Some(entry) = shadow.entry(at) else { break };
                    self.committed.push(entry);
                    self.terms.push(own_entry.unwrap_or(entry).term);
                }
                Ok(())
            }
            StepEvent::Trace(Trace::Role { role: Role::Leader, term, .. }) => {
                for (index, (entry, committed_in)) in
                    (self.offset + 1..).zip(self.committed.iter().zip(&self.terms))
                {
                    let shown = index > shadow.offset;
                    if shown && committed_in < term && shadow.entry(index) != Some(*entry) {
                        return Err(format!(
                            "{} leads term {term} without the committed entry {index} of term {}",
                            shadow.name, entry.term
                        ));
                    }
                }
                Ok(())
            }
            _ => Ok(()),
        }
    }
}
