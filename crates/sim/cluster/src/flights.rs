//! Messages in flight or recently delivered, for the diagram.

use std::collections::VecDeque;

use member::PeerLabel;

use crate::{ActorId, Micros};

/// Maximum number of flights kept. More would clutter the diagram.
const FLIGHTS_MAX: usize = 512;
/// Arrived flights are kept this long at least; the lab forgets them earlier at slow speeds.
const LINGER_US_MAX: Micros = 2_000_000;

#[derive(Clone, Debug)]
pub(crate) struct FlightRecord {
    pub(crate) from: ActorId,
    pub(crate) to: ActorId,
    pub(crate) label: PeerLabel,
    pub(crate) sent_us: Micros,
    pub(crate) arrives_us: Micros,
    pub(crate) lost: bool,
    /// When `lab drop` dropped it.
    pub(crate) dropped_us: Option<Micros>,
}

#[derive(Default)]
pub(crate) struct Flights {
    records: VecDeque<(u64, FlightRecord)>,
    next_id: u64,
}

impl Flights {
    pub(crate) fn add(&mut self, record: FlightRecord) {
        if self.records.len() == FLIGHTS_MAX {
            self.records.pop_front();
        }
        self.next_id += 1;
        self.records.push_back((self.next_id, record));
    }

    pub(crate) fn forget_before(&mut self, now: Micros) {
        while self
            .records
            .front()
            .is_some_and(|(_, record)| record.arrives_us + LINGER_US_MAX < now)
        {
            self.records.pop_front();
        }
    }

    /// The messages on a link that have not arrived before `time`, oldest first.
    pub(crate) fn under_way(
        &mut self,
        time: Micros,
        from: ActorId,
        to: ActorId,
    ) -> impl Iterator<Item = &mut FlightRecord> {
        let on_link = self
            .records
            .iter_mut()
            .map(|it| &mut it.1)
            .filter(move |it| (it.from, it.to) == (from, to));
        on_link.filter(move |it| it.arrives_us >= time && !it.lost && it.dropped_us.is_none())
    }

    /// Whether any message other than a heartbeat is in flight.
    pub(crate) fn has_traffic(&self, now: Micros) -> bool {
        self.visible(now, 0)
            .any(|(_, record)| record.arrives_us > now && !record.label.kind.is_heartbeat())
    }

    /// Flights that are under way at `now` or arrived at most `linger_us` before.
    pub(crate) fn visible(
        &self,
        now: Micros,
        linger_us: Micros,
    ) -> impl Iterator<Item = &(u64, FlightRecord)> {
        self.records.iter().filter(move |(_, record)| {
            record.sent_us <= now && record.arrives_us + linger_us >= now
        })
    }
}
