//! When a single step (`lab step`) ends. The caller runs event by event and checks here after each.

use cluster::{RaftState, Window, World};
use member::Input;
use session_input::StepTarget;

use crate::{Lab, Micros};

/// Virtual time after which a step gives up.
pub const STEP_US_MAX: Micros = 60_000_000;

impl Lab {
    /// Sets whether `lab run` and `lab step` last until their moment, for a runner that cannot
    /// pause. Otherwise they return at once, with a [`LabEvent::Time`](crate::LabEvent::Time).
    pub fn block_time_commands(&mut self, blocks: bool) {
        self.inputs.time_blocks.insert(self.record().len(), blocks);
        self.world.block_time_commands(blocks.then_some(STEP_US_MAX));
    }
}

/// The state compared before and after a window: each live member's latest raft state. Ended
/// members are left out, so a leader's exit does not count as a role change.
pub fn facts(world: &World) -> Vec<Option<RaftState>> {
    let facts = |actor| world.process(actor).is_alive().then(|| world.facts(actor));
    (0..world.member_count() as u16).map(facts).collect()
}

/// A message or a call arrives at a member in that window.
pub fn brings_message(window: &Window) -> bool {
    let turns = window.members.iter().flat_map(|batch| &batch.turns);
    turns.flat_map(|turn| &turn.items).any(|input| {
        matches!(input, Input::Peer { .. } | Input::Call { .. } | Input::Message { .. })
    })
}

/// Whether a step ends with the window that led from `before` to `after`.
pub fn is_reached(
    step_kind: StepTarget,
    message: bool,
    before: &[Option<RaftState>],
    after: &[Option<RaftState>],
) -> bool {
    let moved = |differs: fn(RaftState, RaftState) -> bool| {
        let pairs =
            before.iter().zip(after).filter_map(|(before, after)| Some((*before)?).zip(*after));
        pairs.into_iter().any(|(before, after)| differs(before, after))
    };
    match step_kind {
        StepTarget::Event => true,
        StepTarget::Message => message,
        StepTarget::Commit => moved(|before, after| after.commit > before.commit),
        StepTarget::Role => moved(|a, b| (a.role, a.term) != (b.role, b.term)),
    }
}
