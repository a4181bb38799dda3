//! Members that have applied the same entries have the same state: keys, leases, users, members and
//! alarms. Each member reports a digest of its whole state at fixed indexes.

use std::collections::BTreeMap;

use member::Trace;

use super::{Checker, Step, StepEvent};
use crate::MemberIndex;

#[derive(Default)]
pub(crate) struct EqualStates {
    /// The digest at each index, and the first member that reported it.
    digests: BTreeMap<u64, (u64, MemberIndex)>,
}

impl Checker for EqualStates {
    fn name(&self) -> &'static str {
        "equal states"
    }

    fn property(&self) -> board::Property {
        board::Property::EqualData
    }

    fn trim(&mut self, kept: usize) {
        super::keep_last(&mut self.digests, kept);
    }

    fn check_step(&mut self, step: &Step<'_>) -> Result<(), String> {
        let StepEvent::Trace(Trace::State { index, digest }) = step.event else { return Ok(()) };
        let (first, teller) = *self.digests.entry(*index).or_insert((*digest, step.member));
        if first == *digest {
            return Ok(());
        }
        let name = |member: MemberIndex| &step.members[member].name;
        Err(format!("{} and {} differ at index {index}", name(teller), name(step.member)))
    }
}
