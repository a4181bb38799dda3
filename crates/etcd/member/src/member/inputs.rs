//! Passes each input of a turn to the layer that handles it.
//!
//! Raft only records its reaction to a message or a tick here. Its entries are written, sent and
//! applied at the end of the turn.

use bytes::Bytes;
use primitives::MessageKind;
use proto::Metadata;

use super::MemberProcess;
use crate::effect::FatalKind;
use crate::io::{Input, PeerLabel};
use crate::log::Id;
use crate::peer_message::{self, PeerMessage};
use crate::{CallId, LogMessage, Micros, limits, state};

impl MemberProcess {
    pub(super) fn handle_input(&mut self, now: Micros, input: Input) {
        // Client calls may have to wait until the member has published its attributes.
        let input = match &mut self.backlog {
            Some(backlog) => backlog.intercept(input),
            None => Some(input),
        };
        let Some(input) = input else { return };

        match input {
            Input::Start { .. } | Input::Control(_) => {}
            Input::Tick => self.tick(now),
            Input::Peer { from, bytes } => self.receive_from_peer(now, from, &bytes),
            Input::PeerLost { peer } => {
                if self.peers.mark_inactive(peer) {
                    self.report_peer_inactive(peer, "unexpected EOF");
                }
                self.consensus.on_peer_lost(peer);
            }
            Input::Call { call, method, metadata, request } => {
                self.handle_call(now, call, &method, metadata, request);
            }
            Input::Open { call, method, metadata } => {
                let (services, mut ctx) = self.services(now);
                let metadata =
                    services.tls.authenticate_connection(&mut ctx, call, &method, metadata);
                let Some(metadata) = metadata else { return };
                ctx.counters.call_started(now, call, &method);
                services.open_stream(&mut ctx, call, &method, metadata);
            }
            Input::Message { call, message } => {
                let (services, mut ctx) = self.services(now);
                ctx.counters.client_bytes.received += message.len() as u64;
                services.handle_stream_message(&mut ctx, call, message);
            }
            Input::CloseSend { call } => {
                let (services, mut ctx) = self.services(now);
                services.close_send(&mut ctx, call);
            }
            Input::CancelCall { call } => {
                let (services, mut ctx) = self.services(now);
                services.cancel(&mut ctx, call);
                ctx.counters.call_canceled(now, call);
            }
            Input::DiskDone { op } => {
                let took_us = self.counters.record_sync(now, op);
                self.report_sync_duration(took_us);
                self.on_disk_done(now, op);
            }
            Input::DiskFailed { reason } => {
                self.out.fail(
                    FatalKind::Disk,
                    format!("failed to save Raft hard state and entries: {reason}"),
                );
            }
            Input::Clock { epoch_us } => self.config.epoch_us = epoch_us,
            Input::Commit => self.commit_requested = true,
            Input::Stop => self.stop(now),
            Input::Trap => inject_panic(&self.config.name),
            Input::Corrupt => {
                self.state.corrupt();
                self.write_backend();
            }
            Input::Reload(files) => self.services.tls.reload(&files),
            Input::Reseed { seed } => self.consensus.reseed(seed),
            Input::Backpressure { call, is_blocked } => {
                let (services, ctx) = self.services(now);
                services.set_backpressure(&ctx, call, is_blocked);
            }
            Input::RaftTick => self.consensus.tick(now),
        }
    }

    /// A client's unary call.
    fn handle_call(
        &mut self,
        now: Micros,
        call: CallId,
        method: &str,
        metadata: Metadata,
        request: Bytes,
    ) {
        let (services, mut ctx) = self.services(now);
        if proto::tls::is_handshake(method) {
            services.tls.handshake(&mut ctx, call, method, &metadata, &request);
            return;
        }
        let metadata = services.tls.authenticate_connection(&mut ctx, call, method, metadata);
        let Some(metadata) = metadata else { return };

        ctx.counters.call_started(now, call, method);
        ctx.counters.client_bytes.received += request.len() as u64;
        services.handle_call(&mut ctx, call, method, &metadata, request);
    }

    /// The clock's tick, every 100 ms. It drives all periodic work.
    fn tick(&mut self, now: Micros) {
        self.out.tick();
        let ticks = self.out.ticks();
        if self.state.has_open_batch() {
            self.commit_batch();
        }

        // Ticks are missing after the process was paused.
        let paused_us = now.saturating_sub(self.tick_us + limits::TICK_US);
        self.report_late_heartbeats(paused_us);
        self.tick_us = now;

        // A leader counts ticks until its next heartbeat, and the others until they campaign.
        for _ in 0..self.raft_ticks(ticks) {
            self.consensus.tick(now);
        }
        if self.removed_stop_us.is_some() {
            self.consensus.send_final_heartbeats(&mut self.out);
        }
        self.advance_election_clock_once(now, ticks);

        for peer in self.peers.expire_silent(now) {
            self.report_peer_inactive(peer, "read tcp: i/o timeout");
        }
        let (services, mut ctx) = self.services(now);
        services.tick(&mut ctx, ticks);
        self.check_snapshot_transfers(now);
        self.send_link_heartbeats(false);
    }

    /// Skips most of the first election timeout, so that a new cluster elects its leader sooner
    /// (`adjustTicks` in `etcdserver/server.go`). The remaining ticks give an existing leader time to
    /// reach this member before it campaigns.
    fn advance_election_clock_once(&mut self, now: Micros, ticks: u64) {
        if self.election_ticks_advanced || ticks < limits::INITIAL_ADVANCE_AFTER_TICKS {
            return;
        }

        let is_alone = self.state.membership().members().count() == 1;
        let has_peers = self.peers.active_count(now) > 1;
        if is_alone || (has_peers && self.config.initial_election_tick_advance) {
            self.election_ticks_advanced = true;
            for _ in limits::INITIAL_ADVANCE_LESS_TICKS..self.config.election_ticks() {
                self.consensus.tick(now);
            }
        } else if ticks * limits::TICK_US >= limits::PEER_SILENCE_US {
            // etcd stops waiting for its peers.
            self.election_ticks_advanced = true;
        }
    }

    /// The number of raft ticks that elapse during this clock tick.
    fn raft_ticks(&self, ticks: u64) -> u64 {
        if self.config.options.has_raft_timer {
            return 0;
        }
        let interval_us = Micros::from(self.config.heartbeat_interval_ms.max(1)) * 1_000;
        let until = |ticks: u64| ticks * limits::TICK_US / interval_us;
        until(ticks) - until(ticks - 1)
    }

    /// Keeps idle streams alive, as rafthttp does, so that silence means a dead or partitioned
    /// peer.
    pub(super) fn send_link_heartbeats(&mut self, all: bool) {
        let own = self.owner.member_id;
        let label = PeerLabel { kind: MessageKind::LinkHeartbeat, ..PeerLabel::default() };
        for member in self.state.membership().members().filter(|member| member.id != own) {
            if all || self.out.is_link_idle(member.id) {
                self.out.send_to_peer(member.id, Bytes::new(), label.clone());
            }
            // Any member may become leader and then needs every member's version.
            if all || self.out.ticks().is_multiple_of(limits::VERSION_CHECK_TICKS) {
                let version = PeerMessage::Version(self.config.version());
                self.out.send_peer_message(member.id, &version, MessageKind::LinkHeartbeat);
            }
        }
    }

    fn receive_from_peer(&mut self, now: Micros, from: u64, bytes: &Bytes) {
        if self.state.membership().is_removed(from) {
            // A removed member learns of its removal when its streams are refused.
            self.out.send_peer_message(from, &PeerMessage::Removed, MessageKind::Other);
            return;
        }
        if self.peers.mark_active(from, now) {
            self.out.log(LogMessage::PeerActive, &[&Id(from)]);
        }
        self.counters.peer(from).bytes.received += bytes.len() as u64;

        // The stream also carries messages between services, and empty link heartbeats.
        if peer_message::is_peer_message(bytes) {
            self.handle_peer_message(now, from, bytes);
            return;
        }
        if bytes.is_empty() || self.services.corruption.is_blocking_raft() {
            return;
        }

        // A member that listens on another's peer URL gets its messages. Older releases handle them.
        let recipient = self.config.is_since(32, 14).then_some(self.owner.member_id);
        let is_request = |data: &Bytes| state::decode(data).is_ok();
        if let Err(reason) = self.consensus.receive(bytes, recipient, is_request) {
            self.out.fail(FatalKind::PeerMessage, reason);
        }
    }

    fn handle_peer_message(&mut self, now: Micros, from: u64, bytes: &Bytes) {
        let since_tick_us = now.saturating_sub(self.tick_us);
        let (services, mut ctx) = self.services(now);
        match PeerMessage::decode(bytes) {
            Some(PeerMessage::Request { number, method, body }) => {
                services.on_forwarded_request(&mut ctx, from, number, &method, &body);
            }
            Some(PeerMessage::Response { number, result }) => {
                services.on_forwarded_response(&mut ctx, number, result);
            }
            Some(PeerMessage::Version(version)) => {
                services.record_peer_version(from, &version);
                // Only a peer's first message is not sent at a tick. All members tick in phase, so
                // the time since this member's tick is the one-way delay, and no probe is needed.
                if ctx
                    .peers
                    .active_since_us(from)
                    .is_some_and(|since| since + limits::TICK_US < now)
                {
                    ctx.counters.peer(from).round_trips.observe(2 * since_tick_us);
                }
            }
            Some(PeerMessage::HashRequest { number, revision }) => {
                services.corruption.on_hash_request(&mut ctx, from, number, revision);
            }
            Some(PeerMessage::HashResponse { number, hash }) => {
                services.corruption.on_hash_response(&mut ctx, from, number, hash);
            }
            Some(PeerMessage::Removed) => {
                self.removed_stop_us.get_or_insert(now);
            }
            // Ignored, like an undecodable raft message.
            None => {}
        }
    }

    /// SIGTERM: a leader transfers leadership to the voter it heard from last, then the process
    /// exits.
    fn stop(&mut self, now: Micros) {
        self.stopping_until_us = Some(now);
        let raft = self.consensus.raft_view();
        if !raft.is_leader() {
            let leader = Id(raft.leader().unwrap_or(0));
            self.out.log(LogMessage::TransferSkippedAsFollower, &[&leader]);
            return;
        }

        let membership = self.state.membership();
        let is_voter = |id: u64| membership.voters().any(|member| member.id == id);
        if let Some(successor) = self.peers.most_recently_seen(is_voter) {
            self.transfer_leader(now, successor);
            self.stopping_until_us = Some(now + limits::TRANSFER_TIMEOUT_US);
        } else if membership.voters().count() > 1 {
            self.out.log(LogMessage::TransferFailed, &[&"etcdserver: unhealthy cluster"]);
        } else {
            self.out.log(LogMessage::TransferSkippedAsSoleVoter, &[]);
        }
    }
}

/// A real panic, as a bug in the member would be.
fn inject_panic(name: &str) -> ! {
    panic!("{name} was told to trap")
}
