//! The connection to the shown session's conductor: call ids, and the replies that queries wait for.

use super::conductor::Conductor;
use super::query::Query;
use frame::{FromLab, ToLab};
use std::cell::{Cell, RefCell};

#[derive(Default)]
pub(crate) struct Connection {
    pub(crate) session: RefCell<Option<Session>>,
    /// The most recently allocated call id.
    pub(crate) last_call: Cell<u64>,
    pub(crate) queries: OpenQueries,
}

/// A session's worker.
pub(crate) struct Session {
    /// Starts at 1 and tags the session's messages.
    pub(crate) number: u64,
    /// `None` while its activity is loading.
    pub(crate) conductor: Option<Conductor>,
    /// A frame request is pending.
    pub(crate) is_frame_pending: bool,
    /// What the conductor was last told.
    pub(crate) is_in_lock_step: bool,
}

impl Session {
    pub(crate) fn new(number: u64, conductor: Option<Conductor>) -> Session {
        Session { number, conductor, is_frame_pending: false, is_in_lock_step: false }
    }
}

impl Connection {
    /// Allocates an id for a call whose response arrives as a message.
    pub(crate) fn next_call_id(&self) -> u64 {
        let call = self.last_call.get() + 1;
        self.last_call.set(call);
        call
    }

    /// Whether a frame request is pending.
    pub(crate) fn is_frame_pending(&self) -> bool {
        self.session.borrow().as_ref().is_some_and(|session| session.is_frame_pending)
    }

    /// The number of the session on the page; 0 before the first.
    pub(crate) fn session_number(&self) -> u64 {
        self.session.borrow().as_ref().map_or(0, |session| session.number)
    }

    pub(crate) fn send(&self, message: &ToLab) {
        if let Some(conductor) = self.session.borrow().as_ref().and_then(|it| it.conductor.as_ref())
        {
            // A dead worker is reported through its error event.
            let _ = conductor.send(message);
        }
    }

    /// Requests completions. The response is a message with the returned call id.
    pub(crate) fn request_completions(&self, host: &str, line: &str, cursor: usize) -> u64 {
        let call = self.next_call_id();
        let cursor = u32::try_from(cursor).unwrap_or(u32::MAX);
        self.send(&ToLab::Complete { call, host: host.into(), line: line.into(), cursor });
        call
    }

    /// Queries the shown session. `then` runs only while that session is shown. Returns the call id.
    pub(crate) fn ask<Q: Query>(&self, query: Q, then: impl FnOnce(Q::Report) + 'static) -> u64 {
        let call = self.next_call_id();
        self.send_query(
            call,
            &query.into_message(call),
            Box::new(|reply| {
                if let Some(report) = Q::decode(reply) {
                    then(report);
                }
            }),
        );
        call
    }

    /// Like [`Connection::ask`], for a message that already has its call id.
    pub(crate) fn send_query(&self, call: u64, message: &ToLab, handler: Handler) {
        let open = OpenQuery { call, session: self.session_number(), handler, reply: None };
        self.queries.0.borrow_mut().push(open);
        self.send(message);
    }

    pub(crate) fn handle_replies(&self) {
        while let Some((handler, reply)) = self.queries.take_answered(self.session_number()) {
            handler(reply);
        }
    }
}

type Handler = Box<dyn FnOnce(FromLab)>;

struct OpenQuery {
    call: u64,
    session: u64,
    handler: Handler,
    /// The reply is kept here while its session is suspended.
    reply: Option<FromLab>,
}

#[derive(Default)]
pub(crate) struct OpenQueries(RefCell<Vec<OpenQuery>>);

impl OpenQueries {
    /// Keeps the reply to an open query, and returns any other message.
    pub(crate) fn receive(&self, message: FromLab) -> Option<FromLab> {
        use FromLab::{Kubernetes, Looked, Timeline};
        let (Kubernetes { call, .. } | Looked { call, .. } | Timeline { call, .. }) = message
        else {
            return Some(message);
        };
        let mut open = self.0.borrow_mut();
        let Some(query) = open.iter_mut().find(|it| it.call == call) else { return Some(message) };
        query.reply = Some(message);
        None
    }

    fn take_answered(&self, session: u64) -> Option<(Handler, FromLab)> {
        let mut open = self.0.borrow_mut();
        let at = open.iter().position(|it| it.session == session && it.reply.is_some())?;
        let OpenQuery { handler, reply, .. } = open.remove(at);
        Some((handler, reply?))
    }

    pub(crate) fn is_open(&self, call: u64) -> bool {
        self.0.borrow().iter().any(|it| it.call == call)
    }

    pub(crate) fn forget_session(&self, session: u64) {
        self.0.borrow_mut().retain(|it| it.session != session);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reply_waits_for_its_own_session() {
        let open =
            |call, session| OpenQuery { call, session, handler: Box::new(|_| {}), reply: None };
        let queries = OpenQueries(RefCell::new(vec![open(7, 1), open(8, 2)]));
        let reply = |call| FromLab::Timeline { call, answer: Vec::new() };
        assert_eq!(queries.receive(reply(9)), Some(reply(9)));
        assert_eq!(queries.receive(reply(7)), None);

        assert!(queries.take_answered(2).is_none());
        assert_eq!(queries.take_answered(1).map(|it| it.1), Some(reply(7)));
        assert!(!queries.is_open(7) && queries.is_open(8));
    }
}
