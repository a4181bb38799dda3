//! Log Matching (Raft paper, figure 3): if two logs hold an entry with the same index and term,
//! they are equal up to it.
//!
//! Checked by induction: an (index, term) always has the same content and always follows an entry
//! of the same term. Entries that only one member had and lost in a crash are forgotten, because a
//! sole voter that had not persisted its vote starts the same term again.

use std::collections::BTreeMap;

use member::{LogDigest, Trace};

use super::{Checker, Step, StepEvent};
use crate::MemberIndex;

#[derive(Default)]
pub(crate) struct LogMatching {
    /// By (index, term).
    entries: BTreeMap<(u64, u64), KnownEntry>,
}

/// An entry as its first holder reported it.
struct KnownEntry {
    digest: u64,
    previous_term: u64,
    /// A bit set of the members that have reported it.
    reporters: u64,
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
        match step.event {
            StepEvent::Trace(Trace::Started { first_index, log, .. }) => {
                self.forget_lost_entries(step.member, first_index + log.len() as u64);
                self.check_entries(step, *first_index, log)
            }
            StepEvent::Trace(Trace::Appended { first_index, log }) => {
                self.check_entries(step, *first_index, log)
            }
            _ => Ok(()),
        }
    }
}

impl LogMatching {
    /// Forgets the entries from `end` on that only this member ever had.
    fn forget_lost_entries(&mut self, member: MemberIndex, end: u64) {
        // The last bit may represent several members, so their entries are kept.
        let exclusive_bit = if member.0 < 63 { member_bit(member) } else { 0 };
        self.entries
            .extract_if((end, 0).., |_, known| known.reporters == exclusive_bit)
            .for_each(drop);
    }

    fn check_entries(
        &mut self,
        step: &Step<'_>,
        first_index: u64,
        log: &[LogDigest],
    ) -> Result<(), String> {
        let shadow = &step.members[step.member];
        let mut before = shadow.entry(first_index - 1).map_or(0, |entry| entry.term);
        for (index, entry) in (first_index..).zip(log) {
            // The term of the entry before the first one after a snapshot is not traced.
            if index == shadow.offset + 1 && shadow.offset > 0 {
                before = entry.term;
                continue;
            }

            let first = KnownEntry { digest: entry.digest, previous_term: before, reporters: 0 };
            let known = self.entries.entry((index, entry.term)).or_insert(first);
            known.reporters |= member_bit(step.member);
            if known.digest != entry.digest || known.previous_term != before {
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
fn member_bit(member: MemberIndex) -> u64 {
    1 << member.0.min(63)
}
