//! rafthttp's prober (`probing_status.go`), which repeatedly logs why a peer cannot be used.
//!
//! A member with a log asks for a probe every five seconds. The world answers from the state of the
//! network, so probes are not messages and do not change the run.

use member::{LogEvent, LogMessage};

use crate::{ActorId, MemberEvent, MemberIndex, Micros, World};

/// Clocks that differ by more than this are logged.
const CLOCK_DRIFT_US_MAX: Micros = 1_000_000;

impl World {
    pub(crate) fn probe_peers(&mut self, time: Micros, actor: MemberIndex) {
        let slot = &self.members[actor];
        let peers = slot.membership.iter().filter(|member| member.id != slot.id);
        let peers: Vec<(u64, String)> = peers
            .filter_map(|member| Some((member.id, member.peer_urls.first()?.clone())))
            .collect();
        for (peer, url) in peers {
            match self.connect_to_peer(actor, &url) {
                Err(error) => {
                    self.notify_event(time, actor, MemberEvent::Unreachable { peer, error })
                }
                Ok(at) => match self.dial(time, actor, at, &url) {
                    Some(fault) => self.log_dial_failure(time, actor, at, fault),
                    None if self.in_different_clusters(actor, at) => {
                        self.log_cluster_id_mismatch(time, actor, at);
                    }
                    None => self.check_clock_drift(time, actor, at),
                },
            }
        }
    }

    fn check_clock_drift(&mut self, time: Micros, actor: MemberIndex, peer: MemberIndex) {
        let latency_us = self.network.latency(ActorId::from(actor), ActorId::from(peer));
        let [own, peer] = [actor, peer].map(|at| &self.members[at]);
        let drift_us = own.config.epoch_us.abs_diff(peer.config.epoch_us);
        if drift_us <= CLOCK_DRIFT_US_MAX {
            return;
        }
        let round_trip_us = 2 * latency_us.unwrap_or(self.options.network.latency_us);
        let values =
            vec![format!("{:x}", peer.id), drift_us.to_string(), round_trip_us.to_string()];
        let event = LogEvent { message: LogMessage::ClockDrift, values };
        self.notify_event(time, actor, MemberEvent::Log(event));
    }
}
