//! Forwards requests that only the leader can serve: lease renewal, lease TTL queries and learner
//! promotion.
//!
//! A request waits for a leader, is sent to it, and is resent when the leader changes, until the
//! server's request timeout expires.

use std::collections::BTreeMap;

use bytes::Bytes;
use proto::{Status, error, method};

use super::context::ServiceContext;
use super::proposals::Recipient;
use crate::body::{Body, HeaderKind};
use crate::peer_message::PeerMessage;
use crate::{CallId, Micros};

pub(super) struct ForwardedRequest {
    pub(super) to: Recipient,
    pub(super) method: &'static str,
    pub(super) body: Bytes,
    deadline_us: Micros,
    /// The leader it was sent to.
    sent_to: Option<u64>,
}

#[derive(Default)]
pub(super) struct Forwarder {
    open: BTreeMap<u64, ForwardedRequest>,
}

impl Forwarder {
    /// Adds a request and returns its number for [`Forwarder::send`].
    pub(super) fn add(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        to: Recipient,
        method: &'static str,
        body: Bytes,
    ) -> u64 {
        let deadline_us = ctx.now + ctx.flags.request_timeout_us();
        let number = ctx.requests.ids.next_id();
        self.open.insert(number, ForwardedRequest { to, method, body, deadline_us, sent_to: None });
        number
    }

    /// Sends a request unless the current leader already has it. If this member is the leader,
    /// returns the request to be served locally.
    pub(super) fn send(
        &mut self,
        ctx: &mut ServiceContext<'_>,
        number: u64,
    ) -> Option<ForwardedRequest> {
        if ctx.raft.is_leader() {
            return self.open.remove(&number);
        }
        let leader = ctx.raft.leader()?;
        let request = self.open.get_mut(&number)?;
        if request.sent_to != Some(leader) {
            request.sent_to = Some(leader);
            let method = request.method.to_string();
            let body = request.body.to_vec();
            ctx.out.send_peer_message(leader, &PeerMessage::Request { number, method, body });
        }
        None
    }

    /// Removes and returns the requests that have timed out.
    pub(super) fn take_expired(&mut self, now: Micros) -> Vec<ForwardedRequest> {
        self.open
            .extract_if(.., |_, request| request.deadline_us <= now)
            .map(|(_, request)| request)
            .collect()
    }

    pub(super) fn pending_numbers(&self) -> Vec<u64> {
        self.open.keys().copied().collect()
    }

    /// Handles the leader's response and returns the caller and the result. Returns `None` if that
    /// member is no longer the leader; the request then goes to the next one.
    pub(super) fn on_response(
        &mut self,
        number: u64,
        result: Result<Vec<u8>, Status>,
    ) -> Option<(Recipient, Result<Body, Status>)> {
        if let Some(request) = self.open.get_mut(&number)
            && result.as_ref().is_err_and(|status| *status == error::not_leader())
        {
            request.sent_to = None;
            return None;
        }
        let request = self.open.remove(&number)?;
        let header = match request.method {
            method::cluster::MEMBER_PROMOTE => HeaderKind::WithoutRevision,
            _ => HeaderKind::Current,
        };
        Some((request.to, result.map(|bytes| Body { header, bytes })))
    }

    pub(super) fn cancel(&mut self, call: CallId) {
        self.open.retain(|_, request| request.to.call_id() != Some(call));
    }
}
