//! Faults that delay messages without losing them: slow links, links that hold their messages, and
//! paused processes. They model a congested network, TCP's retransmissions and a frozen virtual
//! machine.
//!
//! Races between a message and such a fault are rare at random times, so faults can also begin right
//! after a message of a given kind has arrived ([`Trigger`]).

use primitives::MessageKind;
use primitives::fill;
use session_input::{Action, ProcessAction};

use crate::queue::Event;
use crate::{ActorId, MemberIndex, Micros, World};

/// A fault that ends by itself.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Delay {
    pub kind: DelayKind,
    pub duration_us: Micros,
}

/// The numbers are members' indexes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DelayKind {
    /// Adds latency to the messages that are sent meanwhile.
    SlowLink {
        from: u16,
        to: u16,
        extra_us: Micros,
    },
    /// Holds every message, including those in flight. Then delivers them in order, `gap_us` apart.
    HoldLink {
        from: u16,
        to: u16,
        gap_us: Micros,
    },
    Pause {
        member: u16,
    },
}

/// Delays that begin after the first message of a kind that a member sends or receives in a period.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trigger {
    pub member: u16,
    pub kind: MessageKind,
    pub sent_us: std::ops::Range<Micros>,
    pub delays: Vec<Delay>,
}

impl World {
    /// Starts a delay at the next instant.
    pub fn schedule_delay(&mut self, delay: Delay) {
        self.queue.push(self.now() + 1, None, Event::Delay(delay));
    }

    /// Replaces the trigger.
    pub fn set_trigger(&mut self, trigger: Trigger) {
        self.trigger = Some(trigger);
    }

    /// Fires the trigger if it waits for this message between two members.
    pub(crate) fn check_trigger(
        &mut self,
        ends: [MemberIndex; 2],
        kind: MessageKind,
        sent_us: Micros,
        arrives_us: Micros,
    ) {
        let fired = self.trigger.take_if(|trigger| {
            trigger.kind == kind
                && ends.contains(&MemberIndex(trigger.member))
                && trigger.sent_us.contains(&sent_us)
        });
        for delay in fired.into_iter().flat_map(|trigger| trigger.delays) {
            self.queue.push(arrives_us + 1, None, Event::Delay(delay));
        }
    }

    pub(crate) fn start_delay(&mut self, time: Micros, delay: Delay) {
        let until_us = time + delay.duration_us;
        let name = |member: u16| self.members[usize::from(member)].name.clone();
        let link = |from, to| format!("{} > {}", name(from), name(to));
        let duration_ms = delay.duration_us / 1_000;
        let text = match delay.kind {
            DelayKind::SlowLink { from, to, extra_us } => {
                self.network.slow(ActorId::Member(from), ActorId::Member(to), extra_us, until_us);
                fill(
                    "the link {0} is {1} ms slower for {2} ms",
                    &[&link(from, to), &(extra_us / 1_000), &duration_ms],
                )
            }
            DelayKind::HoldLink { from, to, gap_us } => {
                self.network.hold(ActorId::Member(from), ActorId::Member(to), gap_us, until_us);
                fill("the link {0} holds its messages for {1} ms", &[&link(from, to), &duration_ms])
            }
            DelayKind::Pause { member } => {
                let [pause, resume] = [ProcessAction::Pause, ProcessAction::Resume]
                    .map(|kind| Action::Member { kind, member: name(member) });
                if self.apply_action_at(time, &pause).is_ok() {
                    self.schedule(until_us, resume);
                }
                return;
            }
        };

        self.log.record_action(time, "lab", text);
    }
}
