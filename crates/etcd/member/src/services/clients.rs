//! Per-client state: auth tokens and open streams (`api/v3rpc/interceptor.go`).

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use auth::{SimpleTokens, TokenProvider};
use proto::{Code, Metadata, Status, error};

use crate::{CallId, Micros, limits};

pub(crate) struct Clients {
    /// Local to this member and lost on restart.
    pub(super) tokens: SimpleTokens,
    /// If set, it issues and verifies all tokens instead.
    pub(crate) token_provider: Option<Arc<dyn TokenProvider>>,
    pub(super) streams: Streams,
}

#[derive(Default)]
pub(super) struct Streams {
    open: BTreeMap<CallId, Stream>,
}

pub(super) struct Stream {
    pub(super) metadata: Metadata,
    pub(super) kind: Kind,
    /// The number of consecutive checks that found no leader.
    leaderless: u64,
}

/// Which service a stream belongs to.
pub(super) enum Kind {
    Watch,
    /// The Snapshot stream, before its single request has arrived.
    Snapshot,
    /// A RangeStream that waits for its request.
    Range,
    /// An election's Observe stream; the recipe holds the rest of its state.
    Observe {
        /// The single request has arrived.
        asked: bool,
    },
    /// An HTTP call with a streamed response.
    Http {
        /// The single request has arrived.
        asked: bool,
    },
    /// A Watch of gRPC's health service.
    Health {
        /// The single request has arrived.
        asked: bool,
    },
    KeepAlive {
        /// Leases still to renew, in order; the first is being renewed.
        queue: VecDeque<i64>,
        /// The client will send no more.
        closing: bool,
    },
}

impl Clients {
    pub(crate) fn new(token_ttl_us: Micros) -> Clients {
        let tokens = SimpleTokens::new(token_ttl_us);
        Clients { tokens, token_provider: None, streams: Streams::default() }
    }

    /// The metadata that a stream was opened with.
    pub(super) fn metadata(&self, call: CallId) -> Option<&Metadata> {
        self.streams.open.get(&call).map(|stream| &stream.metadata)
    }
}

impl Streams {
    pub(super) fn insert(&mut self, call: CallId, metadata: Metadata, kind: Kind) {
        self.open.insert(call, Stream { metadata, kind, leaderless: 0 });
    }

    pub(super) fn get_mut(&mut self, call: CallId) -> Option<&mut Stream> {
        self.open.get_mut(&call)
    }

    pub(super) fn remove(&mut self, call: CallId) -> Option<Kind> {
        self.open.remove(&call).map(|stream| stream.kind)
    }

    pub(super) fn is_http(&self, call: CallId) -> bool {
        self.open.get(&call).is_some_and(|stream| matches!(stream.kind, Kind::Http { .. }))
    }

    /// Checks for a leader. Streams that require one are closed after three consecutive checks
    /// without.
    pub(super) fn check_leader(&mut self, has_leader: bool) -> Vec<(CallId, Status)> {
        let mut ended = Vec::new();
        for (call, stream) in &mut self.open {
            stream.leaderless = if has_leader { 0 } else { stream.leaderless + 1 };
            if stream.metadata.require_leader && stream.leaderless >= limits::NO_LEADER_LOOKS {
                // Observe does not know why its context ended and reports a plain cancellation.
                let status = match stream.kind {
                    Kind::Observe { .. } => Status::new(Code::Canceled, "context canceled"),
                    Kind::Watch
                    | Kind::KeepAlive { .. }
                    | Kind::Snapshot
                    | Kind::Range
                    | Kind::Health { .. }
                    | Kind::Http { .. } => error::no_leader(),
                };
                ended.push((*call, status));
            }
        }
        ended
    }
}
