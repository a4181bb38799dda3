//! Election Safety (Raft paper, figure 3): at most one leader is elected in a term.

use std::collections::BTreeMap;

use member::Trace;
use primitives::Role;

use super::{Checker, Step, StepEvent};
use crate::MemberIndex;

#[derive(Default)]
pub(crate) struct OneLeaderPerTerm {
    leaders: BTreeMap<u64, MemberIndex>,
}

impl Checker for OneLeaderPerTerm {
    fn name(&self) -> &'static str {
        "one leader per term"
    }

    fn property(&self) -> board::Property {
        board::Property::OneLeaderPerTerm
    }

    fn check_step(&mut self, step: &Step<'_>) -> Result<(), String> {
        let StepEvent::Trace(Trace::Role { role: Role::Leader, term, .. }) = step.event else {
            return Ok(());
        };
        let first = *self.leaders.entry(*term).or_insert(step.member);
        if first == step.member {
            return Ok(());
        }
        let name = |member: MemberIndex| &step.members[member].name;
        Err(format!("{} and {} both lead term {term}", name(first), name(step.member)))
    }
}
