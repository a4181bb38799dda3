//! Log Matching (Raft paper, figure 3): if two logs hold an entry with the same index and term,
//! they are equal up to it.
//!
//! Checked by induction: an (index, term) always has the same content and always follows an entry
//! of the same term. Entries that only one member had and lost in a crash are forgotten, because a
//! sole voter that had not persisted its vote starts the same term again.

use std::collections::BTreeMap;

use member::{LogDigest, Trace};

use super::{Checker, Step, StepEvent};

#[derive(Default)]
pub(crate) struct LogMatching {
    /// Maps (index, term) to (digest, previous entry's term) and a bit set of the reporting
    /// members.
    entries: BTreeMap<(u64, u64), ((u64, u64), u64)>,
}

impl Checker for LogMatching {
    fn name(&self) -> &'static str {
        "log matching"
    }

    fn property(&self) -> board::Property {
        board::Property::LogsMatch
    }

    fn trim(&mut self, kept: usize) {
        super::keep_last(&mut self.entries, kept);
    }

    fn check_step(&mut self, step: &Step<'_>) -> Result<(), String> {
        let (first_index, log): (u64, &[LogDigest]) = match step.event {
            StepEvent::Trace(Trace::Started { first_index, log, .. }) => {
                let end = first_index + log.len() as u64;
                // The last bit may represent several members, so their entries are kept.
                let exclusive_bit = if step.member < 63 { member_bit(step.member) } else { 0 };
                let after = self
                    .entries
                    .extract_if((end, 0).., |_, (_, reporters)| *reporters == exclusive_bit);
                after.for_each(drop);
                (*first_index, log)
            }
            StepEvent::Trace(Trace::Appended { first_index, log }) => (*first_index, log),
            _ => return Ok(()),
        };
        let shadow = &step.members[usize::from(step.member)];
        let mut before = shadow.entry(first_index - 1).map_or(0, |entry| entry.term);
        for (index, entry) in (first_index..).zip(log) {
            // The term of the entry before the first one after a snapshot is not traced.
            if index == shadow.offset + 1 && shadow.offset > 0 {
                before = entry.term;
                continue;
            }
            let fact = (entry.digest, before);
            let (known, reporters) = self.entries.entry((index, entry.term)).or_insert((fact, 0));
            *reporters |= member_bit(step.member);
            if *known != fact {
                return Err(format!(
                    "{} has an entry at index {index} of term {} that differs from an earlier member's",
                    shadow.name, entry.term
                ));
            }
            before = entry.term;
        }
        Ok(())
    }
}

/// The member's bit in a 64-bit set. Members from 63 on share the last bit.
fn member_bit(member: u16) -> u64 {
    1 << member.min(63)
}
