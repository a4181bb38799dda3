//! Routes calls and responses. This is the only module that knows all services.

use bytes::Bytes;
use mvcc::WatchResponses;
use prost::Message as _;
use proto::etcdserverpb::{
    InternalRaftRequest, LeaseKeepAliveRequest, LeaseTimeToLiveRequest, MemberPromoteRequest,
    RangeRequest, Request,
};
use proto::{Code, Metadata, Status, error, method};

use super::compactor::{self, Compactor};
use super::concurrency::Recipes;
use super::context::ServiceContext;
use super::corruption::CorruptionChecker;
use super::forward::{self, ForwardedRequest, Forwarder};
use super::http::HttpService;
use super::lease::PendingRenewals;
use super::maintenance::LeaderTransfers;
use super::parked::{self, Parked, ParkedRequest};
use super::proposals::{Recipient, Waiter};
use super::publish::Publication;
use super::reads::ReadOperation;
use super::tls::Listeners;
use super::versions::{self, Versions};
use super::watch::{EventEncoder, WatchService};
use super::{
    Caller, Disposition, ServiceResult, auth, cluster, decode_error, health, kv, lease,
    maintenance, range_stream, timeouts, unknown_method_error,
};
use crate::body::Body;
use crate::conf_change::Change;
use crate::log::Duration;
use crate::peer_message::PeerMessage;
use crate::state::{self, Outcome};
use crate::{CallId, LogMessage, MemberBug, MemberConfig, Micros, limits};

/// All services of a running member, with their state.
pub(crate) struct Services {
    pub(crate) tls: Listeners,
    pub(crate) corruption: CorruptionChecker,
    pub(super) watch: WatchService,
    pub(super) recipes: Recipes,
    pub(super) http: HttpService,
    pub(super) parked: Parked,
    forwarder: Forwarder,
    renewals: PendingRenewals,
    transfers: LeaderTransfers,
    compactor: Compactor,
    versions: Versions,
    publication: Publication,
    /// When the current attempt to publish counts as failed.
    publish_deadline_us: Micros,
    /// The term in which this member is the primary lessor.
    primary_term: Option<u64>,
}

/// The result of an applied v3 entry.
pub(crate) struct ApplyResult {
    pub(crate) outcome: Outcome,
    /// The request was applied, but this member's database is full.
    pub(crate) is_full: bool,
    /// The entry is replayed after a restart, so its one-time effects are not repeated.
    pub(crate) is_replayed: bool,
}

/// Client requests.
impl Services {
    pub(crate) fn watchers(&self) -> impl Iterator<Item = mvcc::WatchProgress> {
        self.watch.hub.watchers()
    }

    /// # Errors
    /// The TLS certificates or key are invalid.
    pub(crate) fn new(flags: &MemberConfig, now: Micros) -> Result<Services, String> {
        Ok(Services {
            tls: Listeners::new(flags, now)?,
            corruption: CorruptionChecker::default(),
            watch: WatchService::new(flags),
            recipes: Recipes::default(),
            http: HttpService::new(now),
            parked: Parked::default(),
            forwarder: Forwarder::default(),
            renewals: PendingRenewals::default(),
            transfers: LeaderTransfers::default(),
            compactor: Compactor::default(),
            versions: Versions::default(),
            publication: Publication::default(),
            publish_deadline_us: now + flags.request_timeout_us(),
            primary_term: None,
        })
    }

    /// The member has recovered its state; `has_wal` if this is not its first start.
    pub(crate) fn start(&mut self, ctx: &mut ServiceContext<'_>, has_wal: bool) {
        let store = ctx.state.store();
        let threshold = ctx.flags.options.bootstrap_defrag_bytes;
        let free_bytes = store.size_bytes().saturating_sub(store.size_in_use_bytes());
        if threshold > 0 && free_bytes >= threshold {
            maintenance::defragment(ctx);
        }
        self.corruption.start(ctx, has_wal);
    }

    /// A unary call.
    pub(crate) fn handle_call(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        method: &str,
        metadata: &Metadata,
        request: Bytes,
    ) {
        if method == proto::http::METHOD {
            return self.handle_http_call(ctx, call, metadata, request);
        }
        let caller = Caller { to: Recipient::Call(call), metadata };
        let answer = self.dispatch(ctx, caller, method, request);
        self.handle_service_result(ctx, Recipient::Call(call), answer);
    }

    /// Dispatches a call to the service that its method names.
    pub(super) fn dispatch(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        caller: Caller<'_>,
        method: &str,
        request: Bytes,
    ) -> ServiceResult {
        admit_call(ctx, method, caller.metadata, &request)?;

        // A token may come from a login that this member has not applied yet.
        if let Some(index) = parked::login_index(ctx, method, caller.metadata)
            && let Some(call) = caller.to.call_id()
        {
            let metadata = caller.metadata.clone();
            let parked =
                ParkedRequest::Call { to: caller.to, method: method.into(), metadata, request };
            self.parked.add(call, index, parked);
            return Ok(Disposition::Wait);
        }

        let service = method.rsplit_once('/').map_or("", |(service, _)| service);
        match service {
            "/etcdserverpb.KV" => kv::handle_call(ctx, caller, method, request),
            "/etcdserverpb.Lease" => lease::handle_call(ctx, caller, method, request),
            "/etcdserverpb.Auth" => auth::handle_call(ctx, caller, method, request),
            "/etcdserverpb.Cluster" => cluster::handle_call(ctx, caller, method, request),
            "/etcdserverpb.Maintenance" => {
                maintenance::handle_call(ctx, &mut self.transfers, caller, method, request)
            }
            "/v3lockpb.Lock" | "/v3electionpb.Election" => {
                self.recipes.handle_call(ctx, &mut self.watch, caller, method, request)
            }
            "/grpc.health.v1.Health" => health::handle_call(ctx, method, request),
            _ => Err(unknown_method_error(method)),
        }
    }

    /// The caller gave up or went away.
    pub(crate) fn cancel(&mut self, ctx: &mut ServiceContext<'_>, call: CallId) {
        for read in ctx.requests.reads.cancel(call) {
            read.log_if_slow(ctx, Err("context canceled"));
        }
        // etcd counts a proposal as failed when its context ends, whether by timeout or cancellation.
        ctx.counters.proposals_failed += ctx.requests.cancel(call) as u64;
        self.parked.cancel(call);
        self.forwarder.cancel(call);
        self.renewals.cancel(call);
        self.transfers.cancel(call);
        self.http.cancel(ctx, call);
        self.close_stream(ctx, call);
        self.recipes.cancel(ctx, &mut self.watch, call);
    }

    /// Sends the watch hub's pending responses with this member's header. Returns whether recipes
    /// have issued new requests, which must be handled in the same turn.
    pub(crate) fn send_watch_responses(&mut self, ctx: &mut ServiceContext<'_>) -> bool {
        let WatchResponses { events, responses } = self.watch.hub.take_shared_responses();
        let mut encoder = EventEncoder::new(&events);
        for (call, response) in responses {
            if self.recipes.is_open(call) {
                self.recipes.on_watch_response(
                    ctx,
                    &mut self.watch,
                    call,
                    response.into_message(&events),
                );
                continue;
            }
            let message = encoder.encode(ctx, response);
            self.http.send_stream_message(ctx, call, message);
        }
        self.send_recipe_outputs(ctx);
        self.recipes.take_new_request_flag()
    }
}

/// Ticks, and events from raft and the log.
impl Services {
    pub(crate) fn is_published(&self) -> bool {
        self.publication == Publication::Done
    }

    /// Advances all services by one tick.
    pub(crate) fn tick(&mut self, ctx: &mut ServiceContext<'_>, ticks: u64) {
        self.expire_requests(ctx);
        for (to, status) in self.forwarder.tick(ctx) {
            self.send_result(ctx, to, 0, Err(status));
        }
        self.serve_forwards(ctx);
        self.http.tick(ctx);
        self.expire_gateway_calls(ctx);

        self.tls.tick(ctx);
        self.corruption.tick(ctx);
        self.log_overdue_publication(ctx);
        self.end_streams_without_leader(ctx, ticks);
        for (to, result) in self.transfers.take_done(ctx) {
            self.send_result(ctx, to, 0, result);
        }

        if ctx.raft.is_leader() {
            self.leader_tick(ctx, ticks);
        }
        self.compactor.tick(ctx);
        if ticks.is_multiple_of(limits::VERSION_CHECK_TICKS) {
            versions::update_storage_version(ctx);
        }
        self.watch.sync(ctx);
    }

    fn log_overdue_publication(&mut self, ctx: &mut ServiceContext<'_>) {
        if self.publication != Publication::Done && ctx.now >= self.publish_deadline_us {
            let flags = ctx.flags;
            let timeout_us = ctx.flags.request_timeout_us();
            self.publish_deadline_us = ctx.now + timeout_us;
            let urls = flags.advertise_client_urls.join(" ");
            let attributes = format!("{{Name:{} ClientURLs:[{urls}]}}", flags.name);
            ctx.out.log(LogMessage::PublishFailed, &[&attributes, &Duration(timeout_us)]);
        }
    }

    /// A partitioned member would keep a watch open and silent. Clients that require a leader get an
    /// error instead, and can turn to another member.
    fn end_streams_without_leader(&mut self, ctx: &mut ServiceContext<'_>, ticks: u64) {
        let election_ticks = (ctx.flags.election_timeout_us() / limits::TICK_US).max(1);
        if ticks.is_multiple_of(election_ticks) {
            let has_leader = ctx.raft.leader().is_some();
            for (call, status) in ctx.clients.streams.check_leader(has_leader) {
                self.end_stream(ctx, call, Err(status));
            }
        }
    }

    /// The leader's periodic work.
    fn leader_tick(&mut self, ctx: &mut ServiceContext<'_>, ticks: u64) {
        if ticks.is_multiple_of(limits::LEASE_CHECK_TICKS) {
            lease::expire_and_checkpoint(ctx);
        }
        // The leader proposes its time, so that all members expire the same v2 keys.
        if ticks.is_multiple_of(limits::V2_SYNC_TICKS) && ctx.state.v2().has_ttl_keys() {
            let time = ctx.unix_ns();
            let request = Request { method: "SYNC".into(), time, ..Request::default() };
            ctx.submit_v2(Waiter::NoReply, request);
        }
        if ticks.is_multiple_of(limits::VERSION_CHECK_TICKS) {
            self.versions.monitor(ctx);
        }
    }

    /// Fails proposals and reads that have reached the server's timeout. A timeout does not
    /// withdraw a proposal that raft has taken, so the client cannot know whether its write will
    /// happen.
    fn expire_requests(&mut self, ctx: &mut ServiceContext<'_>) {
        for expired in ctx.requests.proposals.take_expired(ctx.now, ctx.flags.request_timeout_us())
        {
            let status = timeouts::timeout_error(ctx, &expired);
            ctx.counters.proposals_failed += 1;
            match expired.waiter {
                Waiter::Client(to) | Waiter::Login { to, .. } | Waiter::Downgrade(to) => {
                    self.send_result(ctx, to, 0, Err(status));
                }
                Waiter::NoSpace(to) => self.send_result(ctx, to, 0, Err(error::no_space())),
                Waiter::Publish => self.publication = Publication::Due,
                Waiter::Compactor(_) | Waiter::Lessor | Waiter::NoReply => {}
            }
        }

        let reads = ctx.requests.reads.take_expired(ctx.now);
        if !reads.is_empty() {
            ctx.counters.slow_read_indexes += 1;
            ctx.out.log(LogMessage::ReadIndexTimeout, &[&Duration(ctx.flags.request_timeout_us())]);
        }
        for read in reads {
            read.log_if_slow(ctx, Err(&error::timeout().message));
            self.send_result(ctx, read.to, 0, Err(error::timeout()));
        }
    }

    /// Called at the end of each turn: publishes the member's attributes if still due.
    pub(crate) fn publish(&mut self, ctx: &mut ServiceContext<'_>) {
        // A joining member waits for the cluster version before it sets its storage version.
        if ctx.flags.join.is_none() {
            versions::update_storage_version(ctx);
        }
        self.publication.propose_if_due(ctx);
    }

    /// Must precede proposing. A deposed leader would otherwise forward revocations to its successor,
    /// for leases that clients have renewed there (etcd issue 15247).
    pub(crate) fn abandon_proposals_of_deposed_lessor(&self, ctx: &mut ServiceContext<'_>) {
        if self.is_deposed_lessor(ctx) {
            ctx.requests.proposals.abandon(|waiter| *waiter == Waiter::Lessor);
        }
    }

    fn is_deposed_lessor(&self, ctx: &ServiceContext<'_>) -> bool {
        self.primary_term.is_some_and(|term| !ctx.raft.is_leader() || term != ctx.raft.term())
    }

    /// A new leader was elected: fails the reads that were sent to the previous one.
    pub(crate) fn on_leader_elected(&mut self, ctx: &mut ServiceContext<'_>) {
        let reads = ctx.requests.reads.abort_round();
        ctx.counters.read_indexes_failed += u64::from(!reads.is_empty());
        for read in reads {
            read.log_if_slow(ctx, Err(&error::leader_changed().message));
            self.send_result(ctx, read.to, 0, Err(error::leader_changed()));
        }
    }

    /// The role, the term or the leader has changed.
    pub(crate) fn on_role_changed(&mut self, ctx: &mut ServiceContext<'_>) {
        self.forwarder.on_role_changed(ctx);
        if self.is_deposed_lessor(ctx) {
            self.primary_term = None;
            ctx.state.demote_lessor();
            // Waiting renewals go to the next leader.
            for (id, to) in self.renewals.take_all() {
                self.handle_service_result(ctx, to, Ok(lease::forward_keep_alive(id)));
            }
        }
        if ctx.raft.is_leader() && ctx.flags.has_planted(MemberBug::LessorPromotedEarly) {
            self.promote_lessor(ctx);
        }
    }

    pub(crate) fn is_primary_lessor(&self) -> bool {
        self.primary_term.is_some()
    }

    /// This leader has applied all entries of earlier terms, so it knows every lease.
    pub(crate) fn promote_lessor(&mut self, ctx: &mut ServiceContext<'_>) {
        self.primary_term = Some(ctx.raft.term());
        ctx.state.promote_lessor(ctx.now, ctx.flags.election_timeout_us());
    }

    /// The first entry of this leader's term is applied (`forceVersionC`).
    pub(crate) fn on_term_started(&mut self, ctx: &mut ServiceContext<'_>) {
        if ctx.raft.is_leader() {
            self.versions.monitor(ctx);
        }
    }

    /// Answers the reads whose read index is now applied. Every write that was acknowledged before
    /// such a read began is then in the store.
    pub(crate) fn answer_reads(&mut self, ctx: &mut ServiceContext<'_>) {
        for read in ctx.requests.reads.take_ready(ctx.state.applied_index()) {
            let answer = match &read.operation {
                ReadOperation::Range(request, metadata) => {
                    kv::read_range(ctx, request, metadata).map(Disposition::Reply)
                }
                ReadOperation::Txn(request, metadata) => {
                    kv::read_txn(ctx, request, metadata).map(Disposition::Reply)
                }
                ReadOperation::MemberList => Ok(Disposition::Reply(cluster::member_list_body(ctx))),
                ReadOperation::Password(request) => auth::log_in(ctx, read.to, request.clone()),
                ReadOperation::Downgrade(request) => {
                    super::versions::downgrade(ctx, read.to, request)
                }
                ReadOperation::Leadership => Ok(Disposition::Reply(Body::default())),
            };
            if let Ok(Disposition::Reply(body)) = &answer {
                read.log_if_slow(ctx, Ok(body));
            }
            self.handle_service_result(ctx, read.to, answer);
        }
    }

    /// Handles an applied v3 request: notifies the watchers, and answers the client if it called
    /// this member.
    pub(crate) fn on_applied(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        request: &InternalRaftRequest,
        applied: ApplyResult,
    ) {
        let ApplyResult { outcome: Outcome { mut reply, changes, .. }, is_full, is_replayed } =
            applied;

        // Watchers, renewals and tokens are local, so every member updates its own.
        self.watch.notify(&ctx.state, &changes);
        if let Some(revoke) = &request.lease_revoke
            && reply.is_ok()
        {
            for to in self.renewals.take_for_lease(revoke.id) {
                self.send_result(ctx, to, 0, Err(error::lease_not_found()));
            }
        }
        if let Some(login) = &request.authenticate
            && reply.is_ok()
        {
            reply = auth::assign_token(ctx, login, ctx.state.applied_index());
        }
        if reply.is_ok() {
            ctx.clients.tokens.invalidate_for_request(request);
        }
        self.http.notify_watchers(ctx);
        if is_replayed && request.authenticate.is_some() {
            ctx.clients.tokens.clear();
        }

        // Only the member that proposed the request has a waiter for its id.
        let waiter = ctx.requests.proposals.take_waiter(state::request_id(request));
        let is_full = is_full && reply.is_ok();
        if is_full && !is_replayed {
            self.on_applied_over_quota(ctx, waiter);
        } else if let Some(waiter) = waiter {
            let result = if is_full { Err(error::no_space()) } else { reply };
            self.answer_waiter(ctx, waiter, result);
        }
    }

    /// Acknowledges a request. Its entry is committed, so a quorum has it on disk.
    fn answer_waiter(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        waiter: Waiter,
        result: Result<Body, Status>,
    ) {
        let index = ctx.state.applied_index();
        match waiter {
            Waiter::Client(to) => self.send_result(ctx, to, index, result),
            // The password may have changed since it was checked, so the login starts again.
            Waiter::Login { to, request, auth_revision }
                if result.is_ok() && auth_revision != ctx.state.auth().revision() =>
            {
                let answer = auth::log_in(ctx, to, request);
                self.handle_service_result(ctx, to, answer);
            }
            Waiter::Login { to, request, .. } => {
                let result = result.and_then(|body| auth::sign_token(ctx, request.name, body));
                self.send_result(ctx, to, index, result);
            }
            Waiter::Downgrade(to) => {
                let result = result.map(|_| versions::cluster_version_body(ctx));
                self.send_result(ctx, to, index, result);
            }
            Waiter::NoSpace(to) => self.send_result(ctx, to, 0, Err(error::no_space())),
            Waiter::Publish => self.publication = Publication::Done,
            Waiter::Compactor(revision) => compactor::log_completed(ctx, revision),
            Waiter::Lessor | Waiter::NoReply => {}
        }
    }

    /// The request was applied but exceeded the quota: raises the alarm, then responds. Each member
    /// raises its own alarm.
    fn on_applied_over_quota(&mut self, ctx: &mut ServiceContext<'_>, waiter: Option<Waiter>) {
        let to = match waiter {
            Some(Waiter::Client(to)) => Some(to),
            _ => None,
        };
        ctx.out.log(LogMessage::QuotaExceeded, &[&ctx.flags.quota_bytes().unwrap_or(0)]);
        if let Err(status) = ctx.raise_no_space(to)
            && let Some(to) = to
        {
            self.send_result(ctx, to, 0, Err(status));
        }
    }

    /// Handles an applied v2 request.
    pub(crate) fn on_v2_applied(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        request: &Request,
        applied: state::V2Result,
    ) {
        self.http.notify_watchers(ctx);
        match ctx.requests.proposals.take_waiter(request.id) {
            Some(Waiter::Client(Recipient::Http(call))) => {
                self.http.on_v2_applied(ctx, call, ctx.state.applied_index(), applied);
            }
            Some(Waiter::Publish) => self.publication = Publication::Done,
            _ => {}
        }
    }

    /// Handles a membership change that was applied or rejected.
    pub(crate) fn on_conf_change(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        change: &Change,
        checked: Result<(), Status>,
    ) {
        self.http.notify_watchers(ctx);
        // Bootstrap changes have no waiter.
        if change.id == 0 {
            return;
        }
        if let Some(Waiter::Client(to)) = ctx.requests.proposals.take_waiter(change.id) {
            let result = checked.map(|()| cluster::conf_change_body(ctx, change));
            self.send_result(ctx, to, ctx.state.applied_index(), result);
        }
    }
}

/// Messages from peers.
impl Services {
    /// A peer runs this release.
    pub(crate) fn record_peer_version(&mut self, peer: u64, version: &str) {
        self.versions.record_version(peer, version);
    }

    /// Handles a request that a peer forwarded to the leader.
    pub(crate) fn on_forwarded_request(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        peer: u64,
        number: u64,
        method: &str,
        body: &[u8],
    ) {
        let to = Recipient::Peer { peer, number };
        let answer = match forward::METHODS.into_iter().find(|known| *known == method) {
            Some(method) => Ok(Disposition::ForwardToLeader(method, Bytes::copy_from_slice(body))),
            None => Err(unknown_method_error(method)),
        };
        self.handle_service_result(ctx, to, answer);
    }

    /// The leader has answered.
    pub(crate) fn on_forwarded_response(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        number: u64,
        result: Result<Vec<u8>, Status>,
    ) {
        if let Some((to, result)) = self.forwarder.on_response(number, result) {
            self.send_result(ctx, to, 0, result);
        }
    }

    /// Moves the requests for the leader on. Returns whether this member has served any.
    pub(crate) fn serve_forwards(&mut self, ctx: &mut ServiceContext<'_>) -> bool {
        let servable = self.forwarder.take_servable(ctx);
        let any = !servable.is_empty();
        for request in servable {
            self.serve_as_leader(ctx, request);
        }
        any
    }

    /// Serves a request that only the leader can handle.
    fn serve_as_leader(&mut self, ctx: &mut ServiceContext<'_>, request: ForwardedRequest) {
        let ForwardedRequest { to, method, body, .. } = request;
        let answer = match method {
            // The peer will retry with the next leader.
            _ if !ctx.raft.is_leader() => Err(error::not_leader()),
            method::lease::LEASE_KEEP_ALIVE => LeaseKeepAliveRequest::decode(body)
                .map_err(|e| decode_error(&e))
                .and_then(|request| self.renewals.renew(ctx, to, request.id)),
            method::lease::LEASE_TIME_TO_LIVE => LeaseTimeToLiveRequest::decode(body)
                .map_err(|e| decode_error(&e))
                .map(|request| Disposition::Reply(lease::time_to_live(ctx, &request))),
            method::cluster::MEMBER_PROMOTE => MemberPromoteRequest::decode(body)
                .map_err(|e| decode_error(&e))
                .and_then(|request| cluster::promote(ctx, to, request.id)),
            other => Err(unknown_method_error(other)),
        };
        self.handle_service_result(ctx, to, answer);
    }
}

/// Delivery of responses.
impl Services {
    pub(super) fn handle_service_result(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        to: Recipient,
        answer: ServiceResult,
    ) {
        match answer {
            Ok(Disposition::Reply(body)) => self.send_result(ctx, to, 0, Ok(body)),
            Ok(Disposition::Wait) => {}
            Ok(Disposition::ForwardToLeader(method, body)) => {
                if let Some(request) = self.forwarder.add(ctx, to, method, body) {
                    self.serve_as_leader(ctx, request);
                }
            }
            Err(status) => self.send_result(ctx, to, 0, Err(status)),
        }
    }

    /// Sends a result to its recipient. `index` is the entry that it acknowledges, or 0 for none.
    fn send_result(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        to: Recipient,
        index: u64,
        result: Result<Body, Status>,
    ) {
        match to {
            Recipient::Call(call) => {
                let index = if result.is_ok() { index } else { 0 };
                let result = result.map(|body| ctx.with_header(body));
                ctx.out.reply(call, result, index);
            }
            Recipient::KeepAlive(call) => self.on_keep_alive_result(ctx, call, result),
            Recipient::RangeStream(call) => range_stream::send_chunks(ctx, call, result),
            Recipient::Recipe(call) => {
                self.recipes.on_response(ctx, &mut self.watch, call, index, result)
            }
            Recipient::Http(call) => self.http.on_result(ctx, call, result),
            // After a failure the request times out, or the change of leader starts it again.
            Recipient::Forwarder(id) if result.is_ok() => self.forwarder.on_confirmed(id),
            Recipient::Forwarder(_) => {}
            Recipient::Peer { peer, number } => {
                let result = result.map(|body| body.bytes);
                ctx.out.send_peer_message(peer, &PeerMessage::Response { number, result });
            }
        }
    }
}

/// The checks before every service: gRPC's size limit, then etcd's interceptors.
fn admit_call(
    ctx: &ServiceContext<'_>,
    method: &str,
    metadata: &Metadata,
    request: &Bytes,
) -> Result<(), Status> {
    let bytes_max = ctx.flags.max_request_bytes as usize + limits::GRPC_OVERHEAD_BYTES;
    if request.len() > bytes_max {
        let text =
            format!("grpc: received message larger than max ({} vs. {bytes_max})", request.len());
        return Err(Status::new(Code::ResourceExhausted, text));
    }
    if ctx.is_learner() && !can_learner_serve(method, request) {
        return Err(ctx.learner_error());
    }
    if metadata.require_leader && ctx.raft.leader().is_none() {
        return Err(error::no_leader());
    }
    Ok(())
}

/// A learner serves only Status and serializable ranges.
fn can_learner_serve(method: &str, request: &Bytes) -> bool {
    match method {
        method::maintenance::STATUS => true,
        method::kv::RANGE => RangeRequest::decode(request.clone()).is_ok_and(|r| r.serializable),
        _ => false,
    }
}
