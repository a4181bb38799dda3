//! State Machine Safety (Raft paper, figure 3): no two members apply different entries at the same
//! index. This also covers a restarted member that reapplies its log.

use member::LogDigest;

use super::{Checker, Step, What};

#[derive(Default)]
pub(crate) struct StateMachineSafety {
    /// The entry first applied at each index from `first_index`.
    applied: Vec<LogDigest>,
    /// A cluster restored from a snapshot starts after the snapshot's index.
    first_index: u64,
}

impl Checker for StateMachineSafety {
    fn name(&self) -> &'static str {
        "state machine safety"
    }

    fn step(&mut self, step: &Step<'_>) -> Result<(), String> {
        let What::Applied { from, to } = step.what else { return Ok(()) };
        let shadow = &step.members[usize::from(step.member)];
        if self.applied.is_empty() {
            self.first_index = from;
        }
        for index in from.max(self.first_index)..=to {
            let Some(entry) = shadow.entry(index) else {
                return Err(format!("{} applied index {index}, not in its log", shadow.name));
            };
            match self.applied.get((index - self.first_index) as usize) {
                None => self.applied.push(entry),
                Some(first) if *first == entry => {}
                Some(_) => {
                    return Err(format!(
                        "{} applied another entry at index {index} than the first to apply it",
                        shadow.name
                    ));
                }
            }
        }
        Ok(())
    }
}
