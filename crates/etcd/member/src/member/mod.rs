//! The member's main loop, which connects `consensus`, `state` and `services`.
//!
//! A turn covers one instant. Each input goes to the layer that handles it. At the end of the turn,
//! new proposals and read rounds go to `consensus`, committed entries to `state` and their results
//! to `services`, repeatedly until no work is left. `apply` handles each Ready.
//!
//! There are no timers, which would only add events. Every timeout is counted in, or checked at,
//! ticks of 100 ms.

mod apply;
mod backlog;
mod batch;
mod events;
mod history;
pub(crate) mod inside;
pub(crate) mod manual;
pub(crate) mod sample;
mod writes;

use std::sync::Arc;

use auth::TokenProvider;
use bytes::Bytes;
use mvcc_report::inside::Recovery;
use primitives::MessageKind;
use proto::Profile;
use raft_rules::Decision;

use crate::DiskFile;
use crate::consensus::{self, Consensus, RecoveredLog};
use crate::counters::Counters;
use crate::data_dir::{DataDir, WalMetadata};
use crate::effect::{Effect, FatalError, FatalKind};
use crate::io::{Input, Output, PeerLabel, Trace};
use crate::log::Id;
use crate::outbox::Outbox;
use crate::peer_message::{self, PeerMessage};
use crate::peers::Peers;
use crate::services::{Clients, Requests, ServiceContext, Services};
use crate::state::{self, State};
use crate::version::ClusterVersion;
use crate::{EtcdBug, LogMessage, MemberConfig, MemberStatus, Micros, limits};
use backlog::Backlog;

/// One etcd member. Made empty; it begins with [`Input::Start`].
#[derive(Default)]
pub struct Member {
    running: Option<Box<MemberProcess>>,
    last_status: MemberStatus,
    fatal_error: Option<FatalError>,
    token_provider: Option<Arc<dyn TokenProvider>>,
    bug: Option<EtcdBug>,
    /// The decisions of the last turn; `None` unless the owner wants them.
    decisions: Option<Vec<Decision>>,
}

impl Member {
    pub fn new() -> Self {
        Member::default()
    }

    /// A member with an injected bug: it retries a ReadIndex request with the same context, as etcd
    /// did before 3.4.42, 3.5.28 and 3.6.9.
    pub fn retrying_reads_with_same_context() -> Self {
        Member::with_bug(EtcdBug::ReadRetrySameContext)
    }

    /// A member with an injected bug.
    pub fn with_bug(bug: EtcdBug) -> Self {
        Member { bug: Some(bug), ..Member::default() }
    }

    /// Replaces simple tokens from the next start on.
    pub fn set_token_provider(&mut self, provider: Arc<dyn TokenProvider>) {
        self.token_provider = Some(provider);
    }

    /// Handles everything that is due at `now`, in order. After [`Output::Exited`] or
    /// [`Output::Fatal`] it does nothing until it is started again.
    pub fn step(&mut self, now: Micros, inputs: Vec<Input>) -> Vec<Effect> {
        let mut out = Vec::new();
        if let Some(running) = &mut self.running {
            running.out.decisions = self.decisions.take();
        }
        for input in inputs {
            match (input, &mut self.running) {
                (Input::Start { config, disk }, _) => {
                    match MemberProcess::start(*config, self.bug, &disk, now) {
                        Ok((mut running, outputs)) => {
                            running.clients.token_provider = self.token_provider.clone();
                            if self.bug == Some(EtcdBug::ReadRetrySameContext) {
                                running.requests.retry_reads_with_same_context(true);
                            }
                            self.running = Some(Box::new(running));
                            self.fatal_error = None;
                            out.extend(outputs.into_iter().map(Effect::Output));
                        }
                        Err(error) => {
                            out.push(Effect::Output(Output::Fatal { reason: error.to_string() }));
                            self.fatal_error = Some(error);
                        }
                    }
                }
                (input, Some(running)) => match crate::compat::as_control(&input) {
                    Some(control) => running.handle_control(now, control),
                    None => running.handle_input(running.clock(now), input),
                },
                (_, None) => {}
            }
        }
        let Some(running) = &mut self.running else { return out };
        let now = running.clock(now);
        let ended = running.finish_turn(now);
        let before = out.len();
        running.out.drain_into(&mut out);
        running.counters.record_outputs(now, &out[before..], &running.peers);
        running.log_slow_calls();
        running.out.drain_into(&mut out);
        running.consensus.report_decisions(&mut running.out);
        self.decisions = running.out.decisions.take();
        if running.manual.is_some() {
            out.push(Effect::Report(Box::new(running.report())));
        }
        if let Some(end) = ended {
            self.last_status = running.status();
            self.fatal_error =
                running.out.take_fatal().filter(|_| matches!(end, Output::Fatal { .. }));
            out.push(Effect::Output(end));
            self.running = None;
        }
        out
    }

    /// Like [`Member::turn`], with the decisions of the turn. Not part of the stable API.
    #[doc(hidden)]
    pub fn observed_turn(
        &mut self,
        now: Micros,
        inputs: Vec<Input>,
    ) -> (Vec<Output>, Vec<Decision>) {
        self.decisions = Some(Vec::new());
        let outputs = self.turn(now, inputs);
        (outputs, self.decisions.take().unwrap_or_default())
    }

    /// The cause of the latest [`Output::Fatal`], until the member starts again.
    pub fn fatal_error(&self) -> Option<&FatalError> {
        self.fatal_error.as_ref()
    }

    /// The current status; after the process has exited, the last one.
    pub fn status(&self) -> MemberStatus {
        match &self.running {
            Some(running) => running.status(),
            None => self.last_status.clone(),
        }
    }

    /// Whether the member has applied the entry that publishes its name and client URLs. etcd serves
    /// clients from then on.
    pub fn is_ready(&self) -> bool {
        self.running.as_ref().is_some_and(|running| running.services.is_published())
    }

    /// Inspects the stored data; `None` while the member is not running. This is not an input, so
    /// it has no effect on counters, traces or pending requests.
    pub fn look(&self, look: &key_query::KeyQuery) -> Option<key_query::KeyReply> {
        let running = self.running.as_ref()?;
        let WalMetadata { member_id, cluster_id } = running.owner;
        Some(running.state.query(look, member_id, cluster_id))
    }
}

struct MemberProcess {
    config: MemberConfig,
    bug: Option<EtcdBug>,
    owner: WalMetadata,
    consensus: Consensus,
    state: State,
    services: Services,
    /// The services' pending requests to consensus.
    requests: Requests,
    clients: Clients,
    peers: Peers,
    counters: Counters,
    out: Outbox,
    /// Entries up to this index are replayed after a restart, so their one-time effects (tokens and
    /// alarms) are not repeated.
    replayed_to: u64,
    recovery: Option<Recovery>,

    /// `None` once clients are served.
    backlog: Option<Backlog>,
    /// (role, term, leader) and vote as last traced.
    traced: (primitives::Role, u64, u64),
    traced_vote: (u64, u64),
    /// The cluster version that last passed the compatibility check.
    cluster_version: ClusterVersion,
    /// When this member last became the leader.
    leader_elected_us: Micros,
    /// The initial advance of the election clock is done.
    election_ticks_advanced: bool,
    /// The backend file is about to be read and must be up to date.
    commit_requested: bool,
    /// The deadline of a graceful stop in progress.
    stopping_until_us: Option<Micros>,
    /// The time at which this member stops, after it was removed from the cluster.
    removed_stop_us: Option<Micros>,
    /// The time of the latest tick.
    tick_us: Micros,
    /// The duration of the last WAL sync, until it is charged to an applied request.
    last_sync_us: Micros,
    /// The target and start time of a leadership transfer in progress.
    transfer: Option<(u64, Micros)>,
    manual: Option<manual::ManualMode>,
}

impl MemberProcess {
    #[cold]
    fn start(
        config: MemberConfig,
        bug: Option<EtcdBug>,
        disk: &[DiskFile],
        now: Micros,
    ) -> Result<(MemberProcess, Vec<Output>), FatalError> {
        let recovery_error = |message| FatalKind::Recovery.error(message);
        let config_error = |message| FatalKind::InvalidConfig.error(message);
        let dir = DataDir::new(disk);
        let mut found = RecoveredLog::read(&config, &dir).map_err(recovery_error)?;
        if config.profile >= Profile::V3_7 && found.recorded_snapshot > found.snapshot().0 {
            State::check_backend(&dir, found.recorded_snapshot).map_err(recovery_error)?;
        }
        let (snapshot_index, snapshot_data) = found.snapshot();
        let (mut state, db) =
            State::recover(&config, &dir, snapshot_index, snapshot_data).map_err(recovery_error)?;
        if dir.has_log() {
            found.reconcile(&config, bug, state.backend_index()).map_err(recovery_error)?;
        } else if config.profile >= Profile::V3_7
            && config.join.is_none()
            && state.backend_index() > 0
        {
            // etcd skips the entries that add the first members, and then usually never becomes ready.
            return Err(recovery_error(
                "not in this lab: a new cluster on a database without its WAL".into(),
            ));
        }
        let services = Services::new(&config, bug, now).map_err(config_error)?;
        let mut outputs = vec![Output::Trace(found.startup_trace())];
        let ops: Vec<_> = db.into_iter().chain(std::mem::take(&mut found.disk_ops)).collect();
        if !ops.is_empty() {
            outputs.push(Output::Disk { op: 0, ops });
        }
        let owner = found.owner;
        let replayed_to = found.commit_index();
        let recovery = dir.has_log().then_some(Recovery {
            database_index: state.backend_index(),
            commit: replayed_to,
            last_index: found.last_index(),
        });
        let mut consensus = Consensus::new(&config, found, now).map_err(config_error)?;
        // 3.7 also takes Raft's configuration from the backend.
        if config.profile >= Profile::V3_7 {
            for change in state.take_overridden_members() {
                consensus.apply_change(&change, true).map_err(recovery_error)?;
            }
        }
        let raft_view = consensus.raft_view();
        let mut running = MemberProcess {
            traced: (primitives::Role::Follower, 0, 0),
            traced_vote: (raft_view.term(), raft_view.vote()),
            consensus,
            state,
            services,
            requests: Requests::new(config.seed, owner.member_id, now),
            clients: Clients::new(config.auth_token_ttl_us),
            peers: Peers::default(),
            counters: Counters::new(&config),
            out: Outbox::new(config.options.logs),
            replayed_to,
            recovery,
            bug,
            backlog: Backlog::for_start(&config, now),
            cluster_version: ClusterVersion::default(),
            leader_elected_us: 0,
            election_ticks_advanced: false,
            commit_requested: false,
            stopping_until_us: None,
            removed_stop_us: None,
            tick_us: now,
            last_sync_us: 0,
            transfer: None,
            manual: None,
            owner,
            config,
        };
        running.check_version().map_err(|message| FatalKind::IncompatibleVersion.error(message))?;
        running.log_start(dir.has_log());
        if running.state.applied_index() > 0 {
            running.trace_membership();
        }
        running.process_ready(now);
        running.send_link_heartbeats(true);
        let (services, mut ctx) = running.services(now);
        services.start(&mut ctx, dir.has_log());
        Ok((running, outputs))
    }

    /// The services and the context in which they run.
    fn services(&mut self, now: Micros) -> (&mut Services, ServiceContext<'_>) {
        let ctx = ServiceContext {
            now,
            flags: &self.config,
            member_id: self.owner.member_id,
            cluster_id: self.owner.cluster_id,
            state: self.state.local_mut(),
            raft: self.consensus.raft_view(),
            peers: &self.peers,
            counters: &mut self.counters,
            bug: self.bug,
            leader_elected_us: self.leader_elected_us,
            requests: &mut self.requests,
            clients: &mut self.clients,
            out: self.out.for_services(),
        };
        (&mut self.services, ctx)
    }

    fn handle_input(&mut self, now: Micros, input: Input) {
        let input = match &mut self.backlog {
            Some(backlog) => backlog.intercept(input),
            None => Some(input),
        };
        let Some(input) = input else { return };
        match input {
            Input::Start { .. } => {}
            Input::Tick => self.tick(now),
            Input::Peer { from, bytes } => self.receive_from_peer(now, from, &bytes),
            Input::PeerLost { peer } => {
                if self.peers.mark_inactive(peer) {
                    self.report_peer_inactive(peer, "unexpected EOF");
                }
                self.consensus.on_peer_lost(peer);
            }
            Input::Call { call, method, metadata, request } => {
                let (services, mut ctx) = self.services(now);
                if proto::tls::is_handshake(&method) {
                    return services.tls.handshake(&mut ctx, call, &method, &metadata, &request);
                }
                let metadata =
                    services.tls.authenticate_connection(&mut ctx, call, &method, metadata);
                let Some(metadata) = metadata else { return };

                ctx.counters.call_started(now, call, &method);
                ctx.counters.client_bytes.received += request.len() as u64;
                services.handle_call(&mut ctx, call, &method, &metadata, request);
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

    /// One tick, and before it the initial advance of the election clock that etcd makes when its
    /// peers are there (`adjustTicks` in etcdserver/server.go).
    fn tick(&mut self, now: Micros) {
        self.out.tick();
        if self.state.has_open_batch() {
            self.commit_batch();
        }

        // Ticks are missing after the process was paused.
        let paused_us = now.saturating_sub(self.tick_us + limits::TICK_US);
        self.report_late_heartbeats(paused_us);
        self.tick_us = now;
        let ticks = self.out.ticks();
        for _ in 0..self.raft_ticks(ticks) {
            self.consensus.tick(now);
        }
        if self.removed_stop_us.is_some() {
            self.consensus.send_final_heartbeats(&mut self.out);
        }
        if !self.election_ticks_advanced && ticks >= limits::INITIAL_ADVANCE_AFTER_TICKS {
            let members = self.state.membership().members().count();
            let has_peers = self.peers.active_count(now) > 1;
            if members == 1 || (has_peers && self.config.initial_election_tick_advance) {
                self.election_ticks_advanced = true;
                let ticks = self.config.election_ticks();
                for _ in limits::INITIAL_ADVANCE_LESS_TICKS..ticks {
                    self.consensus.tick(now);
                }
            }
            self.election_ticks_advanced |= ticks * limits::TICK_US >= limits::PEER_SILENCE_US;
        }
        for peer in self.peers.expire_silent(now) {
            self.report_peer_inactive(peer, "read tcp: i/o timeout");
        }
        let (services, mut ctx) = self.services(now);
        services.tick(&mut ctx, ticks);
        self.check_snapshot_transfers(now);
        self.send_link_heartbeats(false);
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
    fn send_link_heartbeats(&mut self, all: bool) {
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
            return self.out.send_peer_message(from, &PeerMessage::Removed, MessageKind::Other);
        }
        if self.peers.mark_active(from, now) {
            self.out.log(LogMessage::PeerActive, &[&Id(from)]);
        }
        self.counters.peer(from).bytes.received += bytes.len() as u64;
        if peer_message::is_peer_message(bytes) {
            return self.handle_peer_message(now, from, bytes);
        }
        // A member that listens on another's peer URL gets its messages. Older releases handle them.
        let recipient = self.config.is_since(32, 14).then_some(self.owner.member_id);
        if !bytes.is_empty()
            && !self.services.corruption.is_blocking_raft()
            && let Err(reason) =
                self.consensus.receive(bytes, recipient, |data| state::decode(data).is_ok())
        {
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
            return self.out.log(LogMessage::TransferSkippedAsFollower, &[&leader]);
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

    /// The end of a turn: new proposals, read rounds and everything raft has ready.
    fn finish_turn(&mut self, now: Micros) -> Option<Output> {
        let is_manual = self.manual.is_some();
        let (services, mut ctx) = self.services(now);
        if !is_manual {
            services.publish(&mut ctx);
        }
        services.abandon_proposals_of_deposed_lessor(&mut ctx);
        loop {
            if let Some(successor) = self.requests.take_successor() {
                self.transfer_leader(now, successor);
            }
            self.propose_pending();
            if let Some(request) = self.requests.next_read_round(now) {
                if let Some(context) = request.unanswered {
                    self.counters.slow_read_indexes += 1;
                    self.out.log(LogMessage::ReadIndexRetry, &[&context]);
                }
                self.consensus.read_index(request.context);
            }
            self.process_ready(now);
            let mut has_new_requests = self.resume_backlog(now);
            let (services, mut ctx) = self.services(now);
            has_new_requests |= services.resume_parked(&mut ctx);
            has_new_requests |= services.serve_forwards(&mut ctx);
            // Lock and election recipes issue further requests when answered.
            has_new_requests |= services.send_watch_responses(&mut ctx);
            if !has_new_requests {
                break;
            }
        }
        // Entries applied at startup are not committed to the backend before the first tick. Until
        // then, only the files needed to start are created or repaired.
        let commit_requested =
            std::mem::take(&mut self.commit_requested) && self.state.is_backend_dirty();
        if self.out.ticks() > 0 && (commit_requested || self.state.is_commit_due(&self.config)) {
            self.write_backend();
        }
        if let Some(error) = self.out.fatal_error() {
            return Some(Output::Fatal { reason: error.to_string() });
        }
        if std::mem::take(&mut self.out.is_commit_forced) {
            self.commit_batch();
        }
        if self.removed_stop_us.is_some_and(|until| now >= until) {
            return Some(Output::Removed);
        }
        let handed_over = !self.consensus.raft_view().is_leader();
        if !self.stopping_until_us.is_some_and(|until| now >= until || handed_over) {
            return None;
        }
        if self.transfer.is_some() {
            let error = "etcdserver: request timed out, leader transfer took too long";
            self.out.log(LogMessage::TransferFailed, &[&error]);
        }
        self.write_backend();
        Some(Output::Exited)
    }

    fn propose_pending(&mut self) {
        let proposals = &mut self.requests.proposals;
        if !proposals.has_unsent() || self.consensus.raft_view().leader().is_none() {
            return;
        }
        let unsent = proposals.take_unsent();
        let leader = self.consensus.raft_view().leader().unwrap_or(0);
        if !unsent.is_empty()
            && !self.consensus.propose(unsent.iter().map(|(_, data)| data.clone()))
        {
            proposals.requeue(unsent);
        } else if self.out.decisions.is_some() {
            for (id, data) in &unsent {
                let Some(call) = proposals.call_of(*id) else { continue };
                let digest = consensus::request_digest(data);
                self.out.decide(Decision::Proposed { call, leader, digest });
            }
        }
        let mut changes = proposals.take_unsent_changes().into_iter();
        while let Some(change) = changes.next() {
            if !self.consensus.propose_change(&change) {
                let left = std::iter::once(change).chain(changes).collect();
                return proposals.requeue_changes(left);
            }
            if let Some(call) = proposals.call_of(change.id) {
                let digest = consensus::change_digest(&change);
                self.out.decide(Decision::Proposed { call, leader, digest });
            }
        }
    }

    /// Resumes the calls that waited for the publication. Returns whether there were any.
    fn resume_backlog(&mut self, now: Micros) -> bool {
        let backlog =
            self.backlog.take_if(|_| self.services.is_published() || self.manual.is_some());
        let ready = backlog.map(Backlog::into_inputs).unwrap_or_default();
        let any = !ready.is_empty();
        for input in ready {
            self.handle_input(now, input);
        }
        any
    }

    fn status(&self) -> MemberStatus {
        MemberStatus {
            role: self.role(),
            applied: self.state.applied_index(),
            revision: self.state.store().rev(),
            keys: self.state.store().key_count() as u64,
            ..self.consensus.status(state::label)
        }
    }

    /// A learner is shown as one, whatever raft calls it.
    fn role(&self) -> primitives::Role {
        let own = self.state.membership().get(self.owner.member_id);
        if own.is_some_and(|member| member.is_learner) {
            primitives::Role::Learner
        } else {
            self.consensus.raft_view().role()
        }
    }

    /// Traces the current membership.
    fn trace_membership(&mut self) {
        let cluster_id = self.owner.cluster_id;
        let membership = self.state.membership();
        let members = membership.members().cloned().collect();
        let version = self.cluster_version.clone();
        self.out.trace(Trace::Membership { cluster_id, members, version });
    }
}

/// A real panic, as a bug in the member would be.
fn inject_panic(name: &str) -> ! {
    panic!("{name} was told to trap")
}
