//! Per-client state: auth tokens and open streams (`api/v3rpc/interceptor.go`).

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use auth::{SimpleTokens, TokenProvider};
use proto::{Code, Metadata, Status, error};

use crate::{CallId, Micros, limits};

pub(crate) struct Clients {
    /// Local to this member and lost on restart.
    pub(crate) tokens: SimpleTokens,
    /// If set, it issues and verifies all tokens instead.
    pub(crate) token_provider: Option<Arc<dyn TokenProvider>>,
    pub(super) streams: Streams,
    /// Only for [`crate::MemberBug::RevokedIdStaysExpired`].
    pub(super) revoked_leases: Vec<i64>,
}

#[derive(Default)]
pub(super) struct Streams {
    open: BTreeMap<CallId, Stream>,
}

pub(super) struct Stream {
    pub(super) metadata: Metadata,
    pub(super) kind: StreamKind,
    /// The number of consecutive checks that found no leader.
    leaderless_checks: u64,
}

/// Which service a stream belongs to.
pub(super) enum StreamKind {
    Watch,
    /// The Snapshot stream, before its single request has arrived.
    Snapshot,
    /// A RangeStream that waits for its request.
    Range,
    /// An election's Observe stream; the recipe holds the rest of its state.
    Observe {
        /// The single request has arrived.
        has_request: bool,
    },
    /// An HTTP call with a streamed response.
    Http {
        /// The single request has arrived.
        has_request: bool,
    },
    /// A Watch of gRPC's health service.
    Health {
        /// The single request has arrived.
        has_request: bool,
    },
    KeepAlive {
        /// Leases still to renew, in order; the first is being renewed.
        queue: VecDeque<i64>,
        /// The store's revision before that renewal.
        revision: i64,
        /// The client will send no more.
        closing: bool,
    },
}

impl Clients {
    pub(crate) fn new(token_ttl_us: Micros) -> Clients {
        let tokens = SimpleTokens::new(token_ttl_us);
        Clients {
            tokens,
            token_provider: None,
            streams: Streams::default(),
            revoked_leases: Vec::new(),
        }
    }

    /// The metadata that a stream was opened with.
    pub(super) fn stream_metadata(&self, call: CallId) -> Option<&Metadata> {
        self.streams.open.get(&call).map(|stream| &stream.metadata)
    }
}

impl Streams {
    pub(super) fn insert(&mut self, call: CallId, metadata: Metadata, kind: StreamKind) {
        self.open.insert(call, Stream { metadata, kind, leaderless_checks: 0 });
    }

    pub(super) fn get(&self, call: CallId) -> Option<&Stream> {
        self.open.get(&call)
    }

    pub(super) fn get_mut(&mut self, call: CallId) -> Option<&mut Stream> {
        self.open.get_mut(&call)
    }

    pub(super) fn remove(&mut self, call: CallId) -> Option<StreamKind> {
        self.open.remove(&call).map(|stream| stream.kind)
    }

    pub(super) fn is_http(&self, call: CallId) -> bool {
        self.open.get(&call).is_some_and(|stream| matches!(stream.kind, StreamKind::Http { .. }))
    }

    /// Checks for a leader. Streams that require one are closed after three consecutive checks
    /// without.
    pub(super) fn check_leader(&mut self, has_leader: bool) -> Vec<(CallId, Status)> {
        let mut ended = Vec::new();
        for (call, stream) in &mut self.open {
            stream.leaderless_checks = if has_leader { 0 } else { stream.leaderless_checks + 1 };
            if stream.metadata.require_leader
                && stream.leaderless_checks >= limits::NO_LEADER_CHECKS_MAX
            {
                // Observe does not know why its context ended and reports a plain cancellation.
                let status = match stream.kind {
                    StreamKind::Observe { .. } => Status::new(Code::Canceled, "context canceled"),
                    StreamKind::Watch
                    | StreamKind::KeepAlive { .. }
                    | StreamKind::Snapshot
                    | StreamKind::Range
                    | StreamKind::Health { .. }
                    | StreamKind::Http { .. } => error::no_leader(),
                };
                ended.push((*call, status));
            }
        }
        ended
    }
}
