//! Tracks proposals until they are applied (`processInternalRaftRequestOnce` and `configure` in
//! `etcdserver`, and the wait list of `pkg/wait`).
//!
//! Without a leader, a request waits unsent. A request that was sent but not applied is left to
//! time out rather than retried, since it may still take effect.

use std::collections::BTreeMap;

use proto::etcdserverpb::AuthenticateRequest;

use crate::conf_change::Change;
use crate::{CallId, Micros};

/// The recipient of a response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Recipient {
    Call(CallId),
    /// The stream of keep-alives with this number.
    KeepAlive(CallId),
    /// A RangeStream call, whose response is sent in chunks.
    RangeStream(CallId),
    /// An HTTP call; the rest of its state is in [`super::http`].
    Http(CallId),
    /// The recipe running for this call, which issued the request itself.
    Recipe(CallId),
    /// A peer that forwarded a request to the leader.
    Peer {
        peer: u64,
        number: u64,
    },
}

impl Recipient {
    /// The client call that it belongs to; `None` for a peer.
    pub(super) fn call_id(self) -> Option<CallId> {
        match self {
            Recipient::Call(call)
            | Recipient::KeepAlive(call)
            | Recipient::RangeStream(call)
            | Recipient::Recipe(call)
            | Recipient::Http(call) => Some(call),
            Recipient::Peer { .. } => None,
        }
    }
}

/// The party waiting for a request to be applied.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Waiter {
    Client(Recipient),
    /// A login whose password was checked at this auth revision.
    Login {
        to: Recipient,
        request: AuthenticateRequest,
        auth_revision: u64,
    },
    /// A client whose request exceeded the quota; it gets the error once the alarm is applied.
    NoSpace(Recipient),
    /// A downgrade, answered with the cluster's version.
    Downgrade(Recipient),
    /// The publication of this member's name and client URLs.
    Publish,
    /// An automatic compaction up to this revision.
    Compactor(i64),
    /// An internal request with no response.
    NoReply,
}

impl Waiter {
    fn call_id(&self) -> Option<CallId> {
        match self {
            Waiter::Client(to)
            | Waiter::NoSpace(to)
            | Waiter::Downgrade(to)
            | Waiter::Login { to, .. } => to.call_id(),
            Waiter::Publish | Waiter::Compactor(_) | Waiter::NoReply => None,
        }
    }
}

struct PendingProposal {
    waiter: Waiter,
    start_us: Micros,
    /// Membership changes have no server-side timeout.
    expires: bool,
}

/// A request that timed out.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct ExpiredProposal {
    pub(super) waiter: Waiter,
    pub(super) start_us: Micros,
    /// It was never sent because there was no leader.
    pub(super) unsent: bool,
}

#[derive(Default)]
pub(crate) struct Proposals {
    unsent: Vec<(u64, Vec<u8>)>,
    unsent_changes: Vec<Change>,
    pending: BTreeMap<u64, PendingProposal>,
}

impl Proposals {
    pub(super) fn add(&mut self, id: u64, waiter: Waiter, data: Vec<u8>, now: Micros) {
        self.pending.insert(id, PendingProposal { waiter, start_us: now, expires: true });
        self.unsent.push((id, data));
    }

    /// Adds a membership change, which is proposed as a separate entry.
    pub(super) fn add_change(&mut self, waiter: Waiter, change: Change, now: Micros) {
        self.pending.insert(change.id, PendingProposal { waiter, start_us: now, expires: false });
        self.unsent_changes.push(change);
    }

    /// The number of requests waiting to be applied.
    pub(crate) fn pending_count(&self) -> usize {
        self.pending.len()
    }

    pub(crate) fn has_unsent(&self) -> bool {
        !self.unsent.is_empty() || !self.unsent_changes.is_empty()
    }

    /// Takes all unsent requests, in order. Cancelled and expired ones are dropped and never reach
    /// the log.
    pub(crate) fn take_unsent(&mut self) -> Vec<(u64, Vec<u8>)> {
        let unsent = std::mem::take(&mut self.unsent);
        unsent.into_iter().filter(|(id, _)| self.pending.contains_key(id)).collect()
    }

    pub(crate) fn take_unsent_changes(&mut self) -> Vec<Change> {
        let unsent = std::mem::take(&mut self.unsent_changes);
        unsent.into_iter().filter(|change| self.pending.contains_key(&change.id)).collect()
    }

    /// Requeues requests that raft dropped.
    pub(crate) fn requeue(&mut self, unsent: Vec<(u64, Vec<u8>)>) {
        let newer = std::mem::replace(&mut self.unsent, unsent);
        self.unsent.extend(newer);
    }

    pub(crate) fn requeue_changes(&mut self, unsent: Vec<Change>) {
        let newer = std::mem::replace(&mut self.unsent_changes, unsent);
        self.unsent_changes.extend(newer);
    }

    /// Removes and returns the local waiter of an applied request, if any.
    pub(super) fn take_waiter(&mut self, id: u64) -> Option<Waiter> {
        self.pending.remove(&id).map(|pending| pending.waiter)
    }

    /// Returns the number of proposals that were still pending.
    pub(super) fn cancel(&mut self, call: CallId) -> usize {
        self.pending.extract_if(.., |_, pending| pending.waiter.call_id() == Some(call)).count()
    }

    /// Removes and returns the requests that have timed out.
    pub(super) fn take_expired(&mut self, now: Micros, timeout_us: Micros) -> Vec<ExpiredProposal> {
        let is_over =
            |pending: &PendingProposal| pending.expires && pending.start_us + timeout_us <= now;
        // Fast path: usually none has expired.
        if !self.pending.values().any(is_over) {
            return Vec::new();
        }
        let unsent = &self.unsent;
        self.pending
            .extract_if(.., |_, pending| is_over(pending))
            .map(|(id, pending)| ExpiredProposal {
                waiter: pending.waiter,
                start_us: pending.start_us,
                unsent: unsent.iter().any(|(unsent_id, _)| *unsent_id == id),
            })
            .collect()
    }
}
