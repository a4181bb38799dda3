//! Who is there: logins, and the streams that clients have open (`api/v3rpc/interceptor.go`).

use std::collections::{BTreeMap, VecDeque};

use auth::SimpleTokens;
use proto::{Code, Metadata, Status, error};

use crate::{CallId, Micros, limits};

pub(crate) struct Clients {
    /// Each member's own: a token of one that restarts is lost.
    pub(super) tokens: SimpleTokens,
    pub(super) streams: Streams,
}

#[derive(Default)]
pub(super) struct Streams {
    open: BTreeMap<CallId, Stream>,
}

pub(super) struct Stream {
    pub(super) metadata: Metadata,
    pub(super) kind: Kind,
    /// Looks in a row at which there was no leader.
    leaderless: u64,
}

/// Which service a stream belongs to.
pub(super) enum Kind {
    Watch,
    /// The database; its one request has not come yet.
    Snapshot,
    /// An election's leaders; the recipe has the rest.
    Observe {
        /// The one request has come.
        asked: bool,
    },
    /// A call by HTTP whose answer comes in pieces.
    Http {
        /// The one request has come.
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
        Clients { tokens: SimpleTokens::new(token_ttl_us), streams: Streams::default() }
    }

    /// What a stream was opened with.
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

    /// W17: a look at whether there is a leader. Streams that asked for one end after three looks
    /// without.
    pub(super) fn look_for_leader(&mut self, has_leader: bool) -> Vec<(CallId, Status)> {
        let mut ended = Vec::new();
        for (call, stream) in &mut self.open {
            stream.leaderless = if has_leader { 0 } else { stream.leaderless + 1 };
            if stream.metadata.require_leader && stream.leaderless >= limits::NO_LEADER_LOOKS {
                // Observe does not know why its context ended, and says so.
                let status = match stream.kind {
                    Kind::Observe { .. } => Status::new(Code::Canceled, "context canceled"),
                    Kind::Watch | Kind::KeepAlive { .. } | Kind::Snapshot | Kind::Http { .. } => {
                        error::no_leader()
                    }
                };
                ended.push((*call, status));
            }
        }
        ended
    }
}
