//! Tracks which peers are active (`activeSince` in `rafthttp`).
//!
//! etcd advances a new member's election clock once it sees active peers, and rafthttp's stream
//! heartbeats make a peer active. Members therefore send such heartbeats at startup and on idle
//! links.

use std::collections::BTreeMap;

use crate::{Micros, limits};

#[derive(Default)]
pub(crate) struct Peers {
    /// When each peer was last heard from; absent while its connection is down.
    last_seen_us: BTreeMap<u64, Micros>,
    /// Since when each peer has been heard from without a break.
    active_since_us: BTreeMap<u64, Micros>,
}

impl Peers {
    /// Returns whether the peer has become active.
    pub(crate) fn mark_active(&mut self, peer: u64, now: Micros) -> bool {
        self.last_seen_us.insert(peer, now);
        let is_new = !self.active_since_us.contains_key(&peer);
        if is_new {
            self.active_since_us.insert(peer, now);
        }
        is_new
    }

    /// Its connection broke, or it was removed. Returns whether it was active.
    pub(crate) fn mark_inactive(&mut self, peer: u64) -> bool {
        self.last_seen_us.remove(&peer);
        self.active_since_us.remove(&peer).is_some()
    }

    /// Returns the peers that have become inactive.
    pub(crate) fn expire_silent(&mut self, now: Micros) -> Vec<u64> {
        let heard_us = &self.last_seen_us;
        let silent = self.active_since_us.extract_if(.., |peer, _| {
            heard_us.get(peer).is_none_or(|seen_us| *seen_us + limits::PEER_SILENCE_US <= now)
        });
        silent.map(|(peer, _)| peer).collect()
    }

    /// The number of peers heard from within rafthttp's read timeout.
    pub(crate) fn active_count(&self, now: Micros) -> usize {
        self.last_seen_us
            .values()
            .filter(|seen_us| **seen_us + limits::PEER_SILENCE_US > now)
            .count()
    }

    pub(crate) fn active_since_us(&self, peer: u64) -> Option<Micros> {
        self.active_since_us.get(&peer).copied()
    }

    /// Whether the peer's connection is up.
    pub(crate) fn is_connected(&self, peer: u64) -> bool {
        self.last_seen_us.contains_key(&peer)
    }

    /// The one heard from last among those that `may_lead`.
    pub(crate) fn most_recently_seen(&self, may_lead: impl Fn(u64) -> bool) -> Option<u64> {
        let candidates = self.last_seen_us.iter().filter(|(id, _)| may_lead(**id));
        candidates.max_by_key(|(id, candidates)| (**candidates, **id)).map(|(id, _)| *id)
    }
}
