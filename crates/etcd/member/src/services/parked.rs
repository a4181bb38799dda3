//! Requests whose simple token comes from a login that is not applied here yet. They wait for that
//! entry, as in `isValidSimpleToken` of `auth/simple_token.go`, whether they came through gRPC or
//! the gateway.

use bytes::Bytes;
use proto::{Metadata, Profile, method};

use super::Caller;
use super::clients::StreamKind;
use super::context::ServiceContext;
use super::proposals::Recipient;
use super::routes::Services;
use crate::CallId;

pub(super) enum ParkedRequest {
    Call {
        to: Recipient,
        method: String,
        metadata: Metadata,
        request: Bytes,
    },
    /// A snapshot or an election's observer through the gateway.
    GatewayStream {
        method: &'static str,
        metadata: Metadata,
        request: Bytes,
    },
    Message(Bytes),
    CloseSend,
}

#[derive(Default)]
pub(super) struct Parked {
    /// In the order of arrival, each with the index of its login.
    waiting: Vec<(CallId, u64, ParkedRequest)>,
}

impl Parked {
    pub(super) fn add(&mut self, call: CallId, index: u64, request: ParkedRequest) {
        self.waiting.push((call, index, request));
    }

    pub(super) fn cancel(&mut self, call: CallId) {
        self.waiting.retain(|(waiting, ..)| *waiting != call);
    }

    /// The index that a stream's next message must wait for. It never overtakes an earlier one.
    pub(super) fn stream_login_index(&self, ctx: &ServiceContext<'_>, call: CallId) -> Option<u64> {
        if let Some((_, index, _)) = self.waiting.iter().find(|(waiting, ..)| *waiting == call) {
            return Some(*index);
        }
        let stream = ctx.clients.streams.get(call)?;
        let method = match stream.kind {
            StreamKind::Health { .. } | StreamKind::Http { .. } => return None,
            StreamKind::KeepAlive { .. } => method::lease::LEASE_KEEP_ALIVE,
            StreamKind::Watch => method::watch::WATCH,
            StreamKind::Snapshot => method::maintenance::SNAPSHOT,
            StreamKind::Range => method::kv::RANGE_STREAM,
            StreamKind::Observe { .. } => method::election::OBSERVE,
        };
        login_index(ctx, method, &stream.metadata)
    }
}

/// The log index of the token's login, if the method looks at the token and must wait for it.
pub(super) fn login_index(
    ctx: &ServiceContext<'_>,
    method: &str,
    metadata: &Metadata,
) -> Option<u64> {
    let token = metadata.token.as_deref().filter(|_| ctx.clients.token_provider.is_none())?;
    let index = auth::token_index(token).filter(|index| *index > ctx.state.applied_index())?;
    let is_since_3_6 = ctx.flags.profile >= Profile::V3_6;
    let reads_token = match method {
        method::auth::AUTHENTICATE => false,
        _ if method.starts_with("/grpc.health.") => false,
        _ if is_since_3_6 => ctx.state.auth().is_enabled(),
        method::lease::LEASE_KEEP_ALIVE
        | method::lease::LEASE_TIME_TO_LIVE
        | method::lease::LEASE_LEASES
        | method::cluster::MEMBER_LIST
        | method::maintenance::STATUS => false,
        _ => true,
    };
    reads_token.then_some(index)
}

impl Services {
    /// Resumes the requests whose login is now applied. Returns whether there were any.
    pub(crate) fn resume_parked(&mut self, ctx: &mut ServiceContext<'_>) -> bool {
        let applied = ctx.state.applied_index();
        let ready: Vec<_> =
            self.parked.waiting.extract_if(.., |(_, index, _)| *index <= applied).collect();
        let any = !ready.is_empty();
        for (call, _, request) in ready {
            match request {
                ParkedRequest::Call { to, method, metadata, request } => {
                    let answer =
                        self.dispatch(ctx, Caller { to, metadata: &metadata }, &method, request);
                    self.handle_service_result(ctx, to, answer);
                }
                ParkedRequest::GatewayStream { method, metadata, request } => {
                    self.start_gateway_stream(ctx, call, method, metadata, request);
                }
                ParkedRequest::Message(message) => self.handle_stream_request(ctx, call, message),
                ParkedRequest::CloseSend => self.close_send(ctx, call),
            }
        }
        any
    }
}
