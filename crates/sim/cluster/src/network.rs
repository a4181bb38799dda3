//! Links between actors. A message's fate is a pure function of (seed, purpose, from, to, sequence
//! number on the link), so it does not depend on processing order.

use std::collections::BTreeMap;

use member::rng::{Purpose, random_range};
use primitives::MessageKind;

use crate::{ActorId, Micros};

/// Network settings. Probabilities are in parts per million.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NetworkOptions {
    /// Shortest one-way latency of any link; at least [`LATENCY_US_MIN`].
    pub latency_us: Micros,
    /// Maximum random extra latency.
    pub jitter_us: Micros,
    pub loss_ppm: u64,
    pub duplicate_ppm: u64,
    /// These messages may be overtaken; all others keep the order of their link, as TCP does.
    pub reorder_ppm: u64,
}

/// No link and no disk is faster than this: it bounds the lookahead of a window.
pub const LATENCY_US_MIN: Micros = 1_000;

impl Default for NetworkOptions {
    fn default() -> Self {
        NetworkOptions {
            latency_us: 5_000,
            jitter_us: 0,
            loss_ppm: 0,
            duplicate_ppm: 0,
            reorder_ppm: 0,
        }
    }
}

#[derive(Clone, Copy, Debug, Default)]
struct Link {
    /// Messages sent so far.
    sent_count: u64,
    last_arrival_us: Micros,
    /// Partitioned by the lab.
    cut: bool,
    /// Healing does not change this.
    filter: Filter,
    /// A snapshot came in the opposite direction, and its response uses the same connection.
    snapshot_response_due: bool,
}

impl Link {
    fn is_cut(&self) -> bool {
        self.cut || self.filter.is_cut()
    }
}

/// The effect of iptables rules on the link from one member to another ([`crate::firewall`]).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Filter {
    #[default]
    Open,
    /// The receiver cannot open a stream, but the sender can connect.
    Pipeline,
    /// The sender still writes into a stream whose packets no longer get through.
    CutStream,
    /// Neither can connect.
    Closed,
}

impl Filter {
    pub(crate) fn is_cut(self) -> bool {
        matches!(self, Filter::CutStream | Filter::Closed)
    }
}

/// The outcome of sending one message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Delivery {
    Arrives(Micros),
    /// Arrives twice.
    Duplicated(Micros, Micros),
    /// Dropped at this time.
    Lost(Micros),
}

pub(crate) struct Network {
    seed: u64,
    pub(crate) options: NetworkOptions,
    links: BTreeMap<(ActorId, ActorId), Link>,
}

impl Network {
    pub(crate) fn new(seed: u64, options: NetworkOptions) -> Self {
        assert!(options.latency_us >= LATENCY_US_MIN, "latency below the lookahead");
        Network { seed, options, links: BTreeMap::new() }
    }

    /// Sends a message between members. A snapshot is a separate HTTP request (`rafthttp`), so the
    /// response to a delivered snapshot is lost only in a partition.
    pub(crate) fn send_to_peer(
        &mut self,
        now: Micros,
        from: ActorId,
        to: ActorId,
        kind: MessageKind,
    ) -> Delivery {
        let link = self.links.entry((from, to)).or_default();
        let answers =
            kind == MessageKind::AppendReply && std::mem::take(&mut link.snapshot_response_due);
        let is_cut = link.is_cut();
        let delivery = match self.send(now, from, to) {
            Delivery::Lost(_) if answers && !is_cut => {
                Delivery::Arrives(now + self.options.latency_us)
            }
            delivery => delivery,
        };
        if kind == MessageKind::Snapshot && !matches!(delivery, Delivery::Lost(_)) {
            self.links.entry((to, from)).or_default().snapshot_response_due = true;
        }
        delivery
    }

    /// Sends a raft message, which may be lost, duplicated or reordered.
    fn send(&mut self, now: Micros, from: ActorId, to: ActorId) -> Delivery {
        let (seed, options) = (self.seed, self.options);
        let link = self.links.entry((from, to)).or_default();
        link.sent_count += 1;
        let (stream_id, number) = (link_id(from, to), link.sent_count);
        let rng = |purpose, ppm| {
            ppm > 0 && random_range(seed, purpose, stream_id, number, 0, 1_000_000) < ppm
        };
        let mut arrives = now + options.latency_us;
        if options.jitter_us > 0 {
            arrives +=
                random_range(seed, Purpose::Latency, stream_id, number, 0, options.jitter_us + 1);
        }
        if link.is_cut() || rng(Purpose::Loss, options.loss_ppm) {
            return Delivery::Lost(now + options.latency_us / 2);
        }
        if rng(Purpose::Reorder, options.reorder_ppm) {
            arrives += 3 * options.latency_us;
        } else {
            arrives = arrives.max(link.last_arrival_us);
            link.last_arrival_us = arrives;
        }
        if rng(Purpose::Duplicate, options.duplicate_ppm) {
            return Delivery::Duplicated(arrives, arrives + options.latency_us);
        }
        Delivery::Arrives(arrives)
    }

    /// Sends on a client connection: in order, and blocked only by a partition.
    pub(crate) fn send_on_connection(
        &mut self,
        now: Micros,
        from: ActorId,
        to: ActorId,
    ) -> Delivery {
        let latency_us = self.options.latency_us;
        let link = self.links.entry((from, to)).or_default();
        link.sent_count += 1;
        if link.is_cut() {
            return Delivery::Lost(now + latency_us / 2);
        }
        let arrives = (now + latency_us).max(link.last_arrival_us);
        link.last_arrival_us = arrives;
        Delivery::Arrives(arrives)
    }

    pub(crate) fn set_cut(&mut self, from: ActorId, to: ActorId, cut: bool) {
        self.links.entry((from, to)).or_default().cut = cut;
    }

    pub(crate) fn is_cut(&self, from: ActorId, to: ActorId) -> bool {
        self.links.get(&(from, to)).is_some_and(Link::is_cut)
    }

    /// The links that a partition or a firewall blocks, as (sender, receiver).
    pub(crate) fn cut_links(&self) -> Vec<(ActorId, ActorId)> {
        self.links.iter().filter(|(_, link)| link.is_cut()).map(|(ends, _)| *ends).collect()
    }

    pub(crate) fn reseed(&mut self, seed: u64) {
        self.seed = seed;
    }

    pub(crate) fn set_filter(&mut self, from: ActorId, to: ActorId, filter: Filter) {
        self.links.entry((from, to)).or_default().filter = filter;
    }

    pub(crate) fn filter(&self, from: ActorId, to: ActorId) -> Filter {
        self.links.get(&(from, to)).map_or(Filter::Open, |link| link.filter)
    }

    pub(crate) fn heal(&mut self) {
        for link in self.links.values_mut() {
            link.cut = false;
        }
    }
}

fn link_id(from: ActorId, to: ActorId) -> u64 {
    let word = |id| match id {
        ActorId::Member(n) => u64::from(n),
        ActorId::Host(n) => 0x1_0000 | u64::from(n),
    };
    word(from) << 32 | word(to)
}
