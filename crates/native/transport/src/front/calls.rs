//! The member's side of the front end: the open calls, and where their responses go.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::Arc;

use bytes::Bytes;
use member::{CallId, Input};
use proto::{Metadata, Status};
use tokio::sync::oneshot;

use super::outgoing::SendBuffer;

/// The other end of a connection.
#[derive(Clone, Debug, Default)]
pub struct Client {
    /// `None` on a Unix socket.
    pub remote: Option<SocketAddr>,
    /// The metadata that follows from the connection: its listener and the certificate's name.
    pub metadata: Metadata,
}

/// Something that a client did. [`Calls::accept`] turns it into an input.
pub struct Request {
    pub(super) call: CallId,
    pub(super) event: Event,
}

pub(super) enum Event {
    Call(Box<CallHead>, Bytes, oneshot::Sender<Result<Bytes, Status>>),
    Open(Box<CallHead>, Arc<SendBuffer>),
    Message(Bytes),
    CloseSend,
    /// The client has read what a blocked stream had buffered.
    Drained,
    Cancel,
}

/// The beginning of a call.
pub(super) struct CallHead {
    pub(super) method: String,
    pub(super) metadata: Metadata,
    pub(super) client: Arc<Client>,
    pub(super) user_agent: Option<http::HeaderValue>,
}

impl Request {
    /// The client and its `User-Agent`, if this request begins a call.
    pub fn client(&self) -> Option<(&Arc<Client>, &str)> {
        let (Event::Call(head, ..) | Event::Open(head, _)) = &self.event else { return None };
        let user_agent = head.user_agent.as_ref().and_then(|value| value.to_str().ok());
        Some((&head.client, user_agent.unwrap_or_default()))
    }
}

enum Responder {
    Unary(oneshot::Sender<Result<Bytes, Status>>),
    Stream(Arc<SendBuffer>),
}

/// The calls that have not ended. Dropping this fails them as a stopped server does.
#[derive(Default)]
pub struct Calls {
    open: HashMap<CallId, Responder>,
}

impl Calls {
    /// The input for a request; `None` if its call has already ended.
    pub fn accept(&mut self, Request { call, event }: Request) -> Option<Input> {
        Some(match event {
            Event::Call(head, request, reply) => {
                self.open.insert(call, Responder::Unary(reply));
                Input::Call { call, method: head.method, metadata: head.metadata, request }
            }
            Event::Open(head, outgoing) => {
                self.open.insert(call, Responder::Stream(outgoing));
                Input::Open { call, method: head.method, metadata: head.metadata }
            }
            _ if !self.open.contains_key(&call) => return None,
            Event::Message(message) => Input::Message { call, message },
            Event::CloseSend => Input::CloseSend { call },
            Event::Drained => Input::Backpressure { call, is_blocked: false },
            Event::Cancel => {
                self.open.remove(&call);
                Input::CancelCall { call }
            }
        })
    }

    /// Sends a message on a stream. If that fills its buffer, returns the input for the member, which
    /// must get it before any later request.
    #[must_use]
    pub fn send_message(&mut self, call: CallId, message: &[u8]) -> Option<Input> {
        let Some(Responder::Stream(outgoing)) = self.open.get(&call) else { return None };
        outgoing.push(message).then_some(Input::Backpressure { call, is_blocked: true })
    }

    /// Answers a call, or ends a stream.
    pub fn reply(&mut self, call: CallId, result: Result<Bytes, Status>) {
        match self.open.remove(&call) {
            Some(Responder::Unary(reply)) => drop(reply.send(result)),
            Some(Responder::Stream(outgoing)) => outgoing.end(result.map(drop)),
            None => {}
        }
    }
}

impl Drop for Calls {
    fn drop(&mut self) {
        for responder in self.open.values() {
            if let Responder::Stream(outgoing) = responder {
                outgoing.end(Err(stopped_error()));
            }
        }
    }
}

/// The status of a call whose member has gone.
pub(super) fn stopped_error() -> Status {
    Status::new(proto::Code::Unavailable, "etcdserver: server stopped")
}
