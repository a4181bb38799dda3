//! The one queue of future events, ordered by (time, kind, actor, order of scheduling).

use std::collections::{BTreeMap, VecDeque};

use frame::Action;
use member::Input;

use crate::{HostInput, Micros};

/// Position of an actor in the world: hosts and members are numbered apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum ActorId {
    Member(u16),
    Host(u16),
}

/// Something that will happen.
#[derive(Clone, Debug)]
pub(crate) enum Event {
    /// The world itself changes: a scheduled fault or cure, or a host's `lab` command, which is
    /// answered to (host, call).
    Act {
        action: Action,
        origin: Option<(u16, u64)>,
    },
    /// For one process of a member: void when that process is gone.
    Member {
        incarnation: u32,
        from: Option<ActorId>,
        input: Input,
    },
    /// A member's clock ticks, and goes on ticking.
    Tick {
        incarnation: u32,
    },
    Host(HostInput),
    /// The world looks into data directories for a host's command, once their members have committed.
    Read {
        host: u16,
        call: u64,
        paths: Vec<String>,
    },
}

/// What happens at one instant, for each actor in the order of scheduling. The world's own events,
/// which are nobody's, come first.
type Due = BTreeMap<Option<ActorId>, VecDeque<Event>>;

/// Room for as many events of an actor at one instant as there are under load.
const EVENTS: usize = 16;

#[derive(Default)]
pub(crate) struct Queue {
    /// None is empty, and neither is any actor's part.
    instants: BTreeMap<Micros, Due>,
}

impl Queue {
    /// Schedules an event for an actor, or for the world itself.
    pub(crate) fn push(&mut self, time: Micros, actor: Option<ActorId>, event: Event) {
        let due = self.instants.entry(time).or_default().entry(actor);
        due.or_insert_with(|| VecDeque::with_capacity(EVENTS)).push_back(event);
    }

    pub(crate) fn next_time(&self) -> Option<Micros> {
        self.instants.first_key_value().map(|(time, _)| *time)
    }

    /// Time of the first scheduled world event before `end`: it cuts a window.
    pub(crate) fn next_act_before(&self, end: Micros) -> Option<Micros> {
        let mut instants = self.instants.range(..end);
        instants.find(|(_, instant)| instant.contains_key(&None)).map(|(time, _)| *time)
    }

    /// Takes the first of the world's own events at that time.
    pub(crate) fn pop_act(&mut self, time: Micros) -> Option<Event> {
        let instant = self.instants.get_mut(&time)?;
        let acts = instant.get_mut(&None)?;
        let act = acts.pop_front();
        if acts.is_empty() {
            instant.remove(&None);
        }
        if instant.is_empty() {
            self.instants.remove(&time);
        }
        act
    }

    /// Takes all that is due next for one actor, if it is due before `end`.
    pub(crate) fn pop_before(
        &mut self,
        end: Micros,
    ) -> Option<(Micros, Option<ActorId>, VecDeque<Event>)> {
        let mut first = self.instants.first_entry().filter(|first| *first.key() < end)?;
        let time = *first.key();
        let (actor, events) = first.get_mut().pop_first()?;
        if first.get().is_empty() {
            first.remove();
        }
        Some((time, actor, events))
    }
}
