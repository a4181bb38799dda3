//! Typed queries to the conductor, for data that frames do not carry.
//!
//! A reply is decoded by the wasm module that asked, so the first module has no code for the others'
//! reports.

use super::controller::Controller;
use frame::kubernetes::KubeQuery;
use frame::{FromLab, KeyQuery, KeyReply, Micros, ToLab};
use std::cell::RefCell;
use std::rc::Rc;
use timeline::{facts, metrics, overview, requests, sequence};

pub(crate) trait Query: 'static {
    type Report;

    fn into_message(self, call: u64) -> ToLab;

    /// `None` if this conductor has no answer to such a query.
    fn decode(reply: FromLab) -> Option<Self::Report>;
}

/// A query whose report stays encoded, for a later module to decode.
#[derive(Clone, PartialEq)]
pub(crate) struct Encoded(pub(crate) timeline::Query);

impl Query for Encoded {
    type Report = Vec<u8>;

    fn into_message(self, call: u64) -> ToLab {
        ToLab::Timeline { call, question: frame::encode(&self.0) }
    }

    fn decode(reply: FromLab) -> Option<Vec<u8>> {
        let FromLab::Timeline { answer, .. } = reply else { return None };
        Some(answer)
    }
}

#[derive(Clone, PartialEq)]
pub(crate) struct AllFacts;
pub(crate) struct Membership;
/// Asks for the time of the previous event of a kind.
pub(crate) struct PreviousStep(pub(crate) frame::StepTarget);

/// Each row has a query's type, its report's type, and the conversion to [`timeline::Query`].
macro_rules! timeline_queries {
    ($($query:ty => $report:ty, $convert:expr;)*) => {$(
        impl Query for $query {
            type Report = $report;

            fn into_message(self, call: u64) -> ToLab {
                let convert: fn(Self) -> timeline::Query = $convert;
                Encoded(convert(self)).into_message(call)
            }

            fn decode(reply: FromLab) -> Option<$report> {
                frame::decode(&Encoded::decode(reply)?).ok()
            }
        }
    )*};
}

timeline_queries! {
    AllFacts => facts::Facts, |_| timeline::Query::Facts { since_us: 0 };
    Membership => draw::members::Report, |_| timeline::Query::Membership;
    PreviousStep => Option<Micros>,
        |it| timeline::Query::Overview(overview::Query::PreviousStep(it.0));
    metrics::TimeRange => metrics::Metrics, timeline::Query::Metrics;
    mvcc_report::inside::Query => mvcc_report::inside::Report, timeline::Query::Inside;
    requests::Query => requests::Report, timeline::Query::Requests;
    sequence::Query => sequence::Sequence, timeline::Query::Sequence;
}

impl Query for KeyQuery {
    /// `None` if no member is running.
    type Report = Option<Box<KeyReply>>;

    fn into_message(self, call: u64) -> ToLab {
        ToLab::KeyQuery { call, query: self }
    }

    fn decode(reply: FromLab) -> Option<Self::Report> {
        let FromLab::Looked { looked, .. } = reply else { return None };
        Some(looked)
    }
}

impl Query for KubeQuery {
    /// Each machine's encoded reply.
    type Report = Vec<Vec<u8>>;

    fn into_message(self, call: u64) -> ToLab {
        ToLab::Kubernetes { call, question: frame::encode(&self) }
    }

    fn decode(reply: FromLab) -> Option<Self::Report> {
        let FromLab::Kubernetes { told, .. } = reply else { return None };
        Some(told)
    }
}

type Handler = Box<dyn FnOnce(&Rc<Controller>, FromLab)>;

struct OpenQuery {
    call: u64,
    session: u64,
    handler: Handler,
    /// The reply is kept here while its session is suspended.
    reply: Option<FromLab>,
}

#[derive(Default)]
pub(super) struct OpenQueries(RefCell<Vec<OpenQuery>>);

impl OpenQueries {
    /// Keeps the reply to an open query, and returns any other message.
    pub(super) fn receive(&self, message: FromLab) -> Option<FromLab> {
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

    pub(super) fn is_open(&self, call: u64) -> bool {
        self.0.borrow().iter().any(|it| it.call == call)
    }

    pub(super) fn forget_session(&self, session: u64) {
        self.0.borrow_mut().retain(|it| it.session != session);
    }
}

impl Controller {
    /// Queries the shown session, and returns the call's id. `then` runs only while that session is
    /// shown, so it may change the state.
    pub(crate) fn ask<Q: Query>(
        &self,
        query: Q,
        then: impl FnOnce(&Rc<Controller>, Q::Report) + 'static,
    ) -> u64 {
        let call = self.next_call_id();
        let handler: Handler = Box::new(|controller, reply| {
            if let Some(report) = Q::decode(reply) {
                then(controller, report);
            }
        });
        let open = OpenQuery { call, session: self.session_number(), handler, reply: None };
        self.queries.0.borrow_mut().push(open);
        self.send(&query.into_message(call));
        call
    }

    pub(super) fn handle_replies(self: &Rc<Self>) {
        while let Some((handler, reply)) = self.queries.take_answered(self.session_number()) {
            handler(self, reply);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reply_waits_for_its_own_session() {
        let open =
            |call, session| OpenQuery { call, session, handler: Box::new(|_, _| {}), reply: None };
        let queries = OpenQueries(RefCell::new(vec![open(7, 1), open(8, 2)]));
        let reply = |call| FromLab::Timeline { call, answer: Vec::new() };
        assert_eq!(queries.receive(reply(9)), Some(reply(9)));
        assert_eq!(queries.receive(reply(7)), None);

        assert!(queries.take_answered(2).is_none());
        assert_eq!(queries.take_answered(1).map(|it| it.1), Some(reply(7)));
        assert!(!queries.is_open(7) && queries.is_open(8));
    }
}
