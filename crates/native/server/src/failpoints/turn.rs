//! The failpoints between a member's turn and its effects. The member is pure, so a crash anywhere
//! in a turn is the same as a crash before the turn's first output is carried out.

use member::{DiskOp, Effect, LogMessage, Output, Trace};
use primitives::{MessageKind, Role};

use super::{Point, is_enabled};

/// Follows the member's role through its outputs.
#[derive(Default)]
pub(crate) struct TurnFailpoints {
    is_leader: bool,
}

impl TurnFailpoints {
    /// Passes the points that a turn with these effects has reached.
    pub(crate) fn trigger(&mut self, effects: &[Effect]) {
        if !is_enabled() {
            return;
        }
        // etcd passes its points for sending with every Ready, even with one that has no messages.
        let mut had_ready = false;
        for effect in effects {
            match effect {
                Effect::Output(Output::Trace(Trace::Role { role, .. })) => {
                    self.is_leader = *role == Role::Leader
                }
                Effect::Output(Output::Trace(Trace::Installed { .. })) => {
                    Point::AfterApplySnap.trigger()
                }
                Effect::Output(Output::Peer { label, .. }) => {
                    had_ready |=
                        !matches!(label.kind, MessageKind::LinkHeartbeat | MessageKind::Other);
                }
                Effect::Output(Output::Disk { ops, .. }) => {
                    had_ready |= ops.iter().any(|op| matches!(op, DiskOp::Append { .. }));
                }
                Effect::Log(event) => match event.message {
                    LogMessage::Compacted => Point::BeforeSetFinishedCompact.trigger(),
                    LogMessage::Defragmented => Point::DefragBeforeCopy.trigger(),
                    _ => {}
                },
                _ => {}
            }
        }
        if had_ready {
            if self.is_leader { Point::BeforeLeaderSend } else { Point::BeforeFollowerSend }
                .trigger();
        }
    }
}
