//! Open streams: watches, keep-alives, election observers, snapshots and streamed HTTP responses
//! (`api/v3rpc/watch.go`, `api/v3rpc/lease.go`).
//!
//! The messages of one keep-alive stream are processed sequentially, as in etcd's handler.

use std::collections::VecDeque;

use auth::AuthStore;
use bytes::Bytes;
use prost::Message as _;
use proto::etcdserverpb::{LeaseKeepAliveRequest, LeaseKeepAliveResponse};
use proto::{Code, Metadata, Profile, Status, error, method};

use super::clients::Kind;
use super::context::ServiceContext;
use super::maintenance::snapshot;
use super::proposals::Recipient;
use super::routes::Services;
use super::{Caller, decode, health, range_stream, unknown_method};
use crate::CallId;
use crate::body::{Body, Header};

impl Services {
    pub(crate) fn open(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        method: &str,
        metadata: Metadata,
    ) {
        let kind = match method {
            method::watch::WATCH => Kind::Watch,
            method::lease::LEASE_KEEP_ALIVE => {
                Kind::KeepAlive { queue: VecDeque::new(), closing: false }
            }
            method::maintenance::SNAPSHOT => Kind::Snapshot,
            method::kv::RANGE_STREAM if ctx.flags.profile >= Profile::V3_7 => Kind::Range,
            method::election::OBSERVE => Kind::Observe { asked: false },
            health::WATCH => Kind::Health { asked: false },
            proto::http::METHOD => Kind::Http { asked: false },
            other => return ctx.reply(call, Err(unknown_method(other))),
        };
        if let Kind::Http { .. } = kind {
            return ctx.clients.streams.insert(call, metadata, kind);
        }
        if let Err(status) = admit_stream(ctx, matches!(kind, Kind::Snapshot), &metadata) {
            return ctx.reply(call, Err(status));
        }
        if matches!(kind, Kind::Watch) {
            self.watch.open(ctx, call);
        }
        ctx.clients.streams.insert(call, metadata, kind);
    }

    pub(crate) fn message(&mut self, ctx: &mut ServiceContext<'_>, call: CallId, message: Bytes) {
        let Some(stream) = ctx.clients.streams.get_mut(call) else { return };
        let result = match &mut stream.kind {
            Kind::Watch => self.watch.message(ctx, call, message),
            Kind::Snapshot => {
                let metadata = stream.metadata.clone();
                ctx.clients.streams.remove(call);
                let pieces = ctx.check_root(&metadata).and_then(|()| snapshot(ctx));
                let sent = pieces.map(|pieces| {
                    for piece in pieces {
                        ctx.out.message(call, piece);
                    }
                    Bytes::new()
                });
                return ctx.reply(call, sent);
            }
            Kind::Range => {
                let (to, metadata) = (Recipient::RangeStream(call), stream.metadata.clone());
                ctx.clients.streams.remove(call);
                let answer = range_stream::call(ctx, Caller { to, metadata: &metadata }, message);
                return self.deliver(ctx, to, answer);
            }
            // A second request is never read.
            Kind::Observe { asked: true }
            | Kind::Http { asked: true }
            | Kind::Health { asked: true } => Ok(()),
            Kind::Health { asked } => {
                *asked = true;
                health::watch(message).map(|response| ctx.out.message(call, response))
            }
            Kind::Http { asked } => {
                *asked = true;
                let metadata = stream.metadata.clone();
                self.http_call(ctx, call, &metadata, message);
                Ok(())
            }
            Kind::Observe { asked } => {
                *asked = true;
                let metadata = stream.metadata.clone();
                let caller = Caller { to: Recipient::Call(call), metadata: &metadata };
                self.recipes.observe(ctx, &mut self.watch, caller, message)
            }
            Kind::KeepAlive { queue, .. } => match decode::<LeaseKeepAliveRequest>(message) {
                Ok(request) => {
                    queue.push_back(request.id);
                    if queue.len() == 1 {
                        self.renew_next(ctx, call);
                    }
                    Ok(())
                }
                Err(status) => Err(status),
            },
        };
        if let Err(status) = result {
            self.close_stream(ctx, call);
            ctx.reply(call, Err(status));
        }
    }

    fn renew_next(&mut self, ctx: &mut ServiceContext<'_>, call: CallId) {
        let Some(stream) = ctx.clients.streams.get_mut(call) else { return };
        let Kind::KeepAlive { queue, closing } = &stream.kind else { return };
        match queue.front().copied() {
            Some(id) => {
                let metadata = stream.metadata.clone();
                match ctx.check_lease_keys(&metadata, &[id], AuthStore::check_lease_revoke) {
                    Ok(()) => self.renew(ctx, Recipient::KeepAlive(call), id),
                    Err(status) => self.keep_alive_answered(ctx, call, Err(status)),
                }
            }
            None if *closing => {
                ctx.clients.streams.remove(call);
                ctx.reply(call, Ok(Bytes::new()));
            }
            None => {}
        }
    }

    /// Handles the result of a renewal. An unknown lease is reported with a TTL of 0; any other
    /// error ends the stream.
    pub(super) fn keep_alive_answered(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        result: Result<Body, Status>,
    ) {
        let Some(stream) = ctx.clients.streams.get_mut(call) else { return };
        let Kind::KeepAlive { queue, .. } = &mut stream.kind else { return };
        let Some(id) = queue.pop_front() else { return };
        let bytes = match result {
            Ok(body) => body.bytes,
            Err(status) if status == error::lease_not_found() => {
                LeaseKeepAliveResponse { header: None, id, ttl: 0 }.encode_to_vec()
            }
            Err(status) => {
                ctx.clients.streams.remove(call);
                return ctx.reply(call, Err(status));
            }
        };
        let message = ctx.with_header(Body { header: Header::Current, bytes });
        ctx.out.message(call, message);
        self.renew_next(ctx, call);
    }

    /// The client closed its side of the stream. A watch ends; pending keep-alives are answered
    /// first.
    pub(crate) fn close_send(&mut self, ctx: &mut ServiceContext<'_>, call: CallId) {
        let Some(stream) = ctx.clients.streams.get_mut(call) else { return };
        let result = match &mut stream.kind {
            Kind::KeepAlive { queue, closing } if !queue.is_empty() => {
                *closing = true;
                return;
            }
            Kind::Observe { asked: true }
            | Kind::Http { asked: true }
            | Kind::Health { asked: true } => return,
            Kind::Observe { asked: false }
            | Kind::Health { asked: false }
            | Kind::Snapshot
            | Kind::Range => Err(Status::new(Code::Unknown, "EOF")),
            Kind::KeepAlive { .. } | Kind::Watch | Kind::Http { .. } => Ok(Bytes::new()),
        };
        self.close_stream(ctx, call);
        ctx.reply(call, result);
    }

    pub(crate) fn backpressure(
        &mut self,
        ctx: &ServiceContext<'_>,
        call: CallId,
        is_blocked: bool,
    ) {
        match is_blocked {
            true => self.watch.hub.block(call),
            false => self.watch.hub.unblock(ctx.state.store(), call),
        }
    }

    pub(super) fn close_stream(&mut self, ctx: &mut ServiceContext<'_>, call: CallId) {
        match ctx.clients.streams.remove(call) {
            Some(Kind::Watch) => {
                self.watch.close(call);
                self.http.cancel(ctx, call);
            }
            Some(Kind::Observe { .. }) => self.recipes.end(&mut self.watch, call),
            Some(Kind::Http { .. }) => self.http.cancel(ctx, call),
            Some(Kind::KeepAlive { .. } | Kind::Health { .. } | Kind::Snapshot | Kind::Range)
            | None => {}
        }
    }
}

/// The checks of etcd's stream interceptor.
pub(super) fn admit_stream(
    ctx: &ServiceContext<'_>,
    is_snapshot: bool,
    metadata: &Metadata,
) -> Result<(), Status> {
    // Since 3.5 a learner serves Snapshot.
    let is_for_learners = is_snapshot && ctx.flags.profile >= Profile::V3_5;
    if ctx.is_learner() && !is_for_learners {
        return Err(ctx.not_for_learners());
    }
    if metadata.require_leader && ctx.raft.leader().is_none() {
        return Err(error::no_leader());
    }
    Ok(())
}
