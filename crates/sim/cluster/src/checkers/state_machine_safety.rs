//! State Machine Safety (Raft paper, figure 3): no two members apply different entries at the same
//! index. This also covers a restarted member that reapplies its log.

use std::collections::BTreeMap;

use member::LogDigest;

use super::{Checker, Step, StepEvent};

#[derive(Default)]
pub(crate) struct StateMachineSafety {
    /// The first entry that was applied at each index. There are gaps where the observed members
    /// started from snapshots.
    applied: BTreeMap<u64, LogDigest>,
}

impl Checker for StateMachineSafety {
    fn name(&self) -> &'static str {
        "state machine safety"
    }

    fn property(&self) -> board::Property {
        board::Property::CommittedEntriesSurvive
    }

    fn trim(&mut self, kept: usize) {
        super::keep_last(&mut self.applied, kept);
    }

    fn check_step(&mut self, step: &Step<'_>) -> Result<(), String> {
        let StepEvent::Applied { from, to } = step.event else { return Ok(()) };
        let shadow = &step.members[step.member];
        for index in from..=to {
            let Some(entry) = shadow.entry(index) else {
                return Err(format!("{} applied index {index}, not in its log", shadow.name));
            };
            if *self.applied.entry(index).or_insert(entry) != entry {
                return Err(format!(
                    "{} applied another entry at index {index} than the first to apply it",
                    shadow.name
                ));
            }
        }
        Ok(())
    }
}
