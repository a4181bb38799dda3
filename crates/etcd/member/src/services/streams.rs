//! Open streams: watches, keep-alives, election observers, snapshots and streamed HTTP responses
//! (`api/v3rpc/watch.go`, `api/v3rpc/lease.go`).
//!
//! The messages of one keep-alive stream are processed sequentially, as in etcd's handler.

use std::collections::VecDeque;

use bytes::Bytes;

use proto::etcdserverpb::LeaseKeepAliveRequest;
use proto::{Code, Metadata, Profile, Status, error, method};

use super::clients::StreamKind;
use super::context::ServiceContext;
use super::maintenance::snapshot;
use super::parked::ParkedRequest;
use super::proposals::Recipient;
use super::routes::Services;
use super::{Caller, decode, health, lease, range_stream, unknown_method_error};
use crate::CallId;
use crate::body::Body;

impl Services {
    pub(crate) fn open_stream(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        method: &str,
        metadata: Metadata,
    ) {
        let kind = match method {
            method::watch::WATCH => StreamKind::Watch,
            method::lease::LEASE_KEEP_ALIVE => {
                StreamKind::KeepAlive { queue: VecDeque::new(), revision: 0, closing: false }
            }
            method::maintenance::SNAPSHOT => StreamKind::Snapshot,
            method::kv::RANGE_STREAM if ctx.flags.profile >= Profile::V3_7 => StreamKind::Range,
            method::election::OBSERVE => StreamKind::Observe { has_request: false },
            health::WATCH => StreamKind::Health { has_request: false },
            proto::http::METHOD => StreamKind::Http { has_request: false },
            other => return ctx.reply(call, Err(unknown_method_error(other))),
        };
        if let StreamKind::Http { .. } = kind {
            return ctx.clients.streams.insert(call, metadata, kind);
        }
        if let Err(status) = admit_stream(ctx, matches!(kind, StreamKind::Snapshot), &metadata) {
            return self.end_stream(ctx, call, Err(status));
        }
        if matches!(kind, StreamKind::Watch) {
            self.watch.open(ctx, call);
        }
        ctx.clients.streams.insert(call, metadata, kind);
    }

    pub(crate) fn handle_stream_message(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        message: Bytes,
    ) {
        if self.http.is_gateway_stream(call) {
            self.handle_gateway_messages(ctx, call, &message);
        } else {
            self.handle_stream_request(ctx, call, message);
        }
    }

    /// Handles a message in protobuf.
    pub(super) fn handle_stream_request(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        message: Bytes,
    ) {
        if let Some(index) = self.parked.stream_login_index(ctx, call) {
            return self.parked.add(call, index, ParkedRequest::Message(message));
        }
        let Some(stream) = ctx.clients.streams.get_mut(call) else { return };
        let result = match &mut stream.kind {
            StreamKind::Watch => self.watch.handle_request(ctx, call, message),
            StreamKind::Snapshot => {
                let metadata = stream.metadata.clone();
                ctx.clients.streams.remove(call);
                let pieces = ctx.check_root(&metadata).and_then(|()| snapshot(ctx));
                let sent = pieces.map(|pieces| {
                    for piece in pieces {
                        ctx.out.send_stream_message(call, piece);
                    }
                    Bytes::new()
                });
                return ctx.reply(call, sent);
            }
            StreamKind::Range => {
                let to = Recipient::RangeStream(call);
                let metadata = stream.metadata.clone();
                ctx.clients.streams.remove(call);
                let answer =
                    range_stream::handle_call(ctx, Caller { to, metadata: &metadata }, message);
                return self.handle_service_result(ctx, to, answer);
            }
            // A second request is never read.
            StreamKind::Observe { has_request: true }
            | StreamKind::Http { has_request: true }
            | StreamKind::Health { has_request: true } => Ok(()),
            StreamKind::Health { has_request } => {
                *has_request = true;
                health::watch(message).map(|response| ctx.out.send_stream_message(call, response))
            }
            StreamKind::Http { has_request } => {
                *has_request = true;
                let metadata = stream.metadata.clone();
                self.handle_http_call(ctx, call, &metadata, message);
                Ok(())
            }
            StreamKind::Observe { has_request } => {
                *has_request = true;
                let metadata = stream.metadata.clone();
                let caller = Caller { to: Recipient::Call(call), metadata: &metadata };
                self.recipes.observe(ctx, &mut self.watch, caller, message)
            }
            StreamKind::KeepAlive { queue, .. } => match decode::<LeaseKeepAliveRequest>(message) {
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
            self.end_stream(ctx, call, Err(status));
        }
    }

    fn renew_next(&mut self, ctx: &mut ServiceContext<'_>, call: CallId) {
        let Some(stream) = ctx.clients.streams.get_mut(call) else { return };
        let StreamKind::KeepAlive { queue, revision, closing } = &mut stream.kind else { return };
        match queue.front().copied() {
            Some(id) => {
                let metadata = stream.metadata.clone();
                *revision = ctx.state.store().rev();
                let answer = lease::keep_alive(ctx, &metadata, id);
                self.handle_service_result(ctx, Recipient::KeepAlive(call), answer);
            }
            None if *closing => self.end_stream(ctx, call, Ok(Bytes::new())),
            None => {}
        }
    }

    /// Handles the result of a renewal. An error ends the stream.
    pub(super) fn on_keep_alive_result(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        result: Result<Body, Status>,
    ) {
        let Some(stream) = ctx.clients.streams.get_mut(call) else { return };
        let StreamKind::KeepAlive { queue, revision, .. } = &mut stream.kind else { return };
        let Some(id) = queue.pop_front() else { return };
        let message = match lease::keep_alive_response(id, *revision, result) {
            Ok(body) => ctx.with_header(body),
            Err(status) => return self.end_stream(ctx, call, Err(status)),
        };
        self.http.send_stream_message(ctx, call, message);
        self.renew_next(ctx, call);
    }

    /// The client closed its side of the stream. A gRPC watch ends; pending keep-alives are
    /// answered first.
    pub(crate) fn close_send(&mut self, ctx: &mut ServiceContext<'_>, call: CallId) {
        if let Some(index) = self.parked.stream_login_index(ctx, call) {
            return self.parked.add(call, index, ParkedRequest::CloseSend);
        }
        let Some(stream) = ctx.clients.streams.get_mut(call) else { return };
        let result = match &mut stream.kind {
            StreamKind::Watch if self.http.is_gateway_stream(call) => return,
            StreamKind::KeepAlive { queue, closing, .. } if !queue.is_empty() => {
                *closing = true;
                return;
            }
            StreamKind::Observe { has_request: true }
            | StreamKind::Http { has_request: true }
            | StreamKind::Health { has_request: true } => return,
            StreamKind::Observe { has_request: false }
            | StreamKind::Health { has_request: false }
            | StreamKind::Snapshot
            | StreamKind::Range => Err(Status::new(Code::Unknown, "EOF")),
            StreamKind::KeepAlive { .. } | StreamKind::Watch | StreamKind::Http { .. } => {
                Ok(Bytes::new())
            }
        };
        self.end_stream(ctx, call, result);
    }

    /// Closes a stream and sends its status.
    pub(super) fn end_stream(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        call: CallId,
        result: Result<Bytes, Status>,
    ) {
        if self.http.is_gateway_stream(call) {
            return self.close_gateway_call(ctx, call, result);
        }
        self.close_stream(ctx, call);
        ctx.reply(call, result);
    }

    pub(crate) fn set_backpressure(
        &mut self,
        ctx: &ServiceContext<'_>,
        call: CallId,
        is_blocked: bool,
    ) {
        if is_blocked {
            self.watch.hub.block(call)
        } else {
            self.watch.hub.unblock(ctx.state.store(), call)
        }
    }

    pub(super) fn close_stream(&mut self, ctx: &mut ServiceContext<'_>, call: CallId) {
        match ctx.clients.streams.remove(call) {
            Some(StreamKind::Watch) => {
                self.watch.close(call);
                self.http.cancel(ctx, call);
            }
            Some(StreamKind::Observe { .. }) => self.recipes.end(&mut self.watch, call),
            Some(StreamKind::Http { .. }) => self.http.cancel(ctx, call),
            Some(
                StreamKind::KeepAlive { .. }
                | StreamKind::Health { .. }
                | StreamKind::Snapshot
                | StreamKind::Range,
            )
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
        return Err(ctx.learner_error());
    }
    if metadata.require_leader && ctx.raft.leader().is_none() {
        return Err(error::no_leader());
    }
    Ok(())
}
