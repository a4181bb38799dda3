//! Typed queries to the conductor, for data that frames do not carry.
//!
//! A reply is decoded by the wasm module that asked, so the first module has no code for the others'
//! reports.

use frame::{FromLab, ToLab};
use primitives::Micros;
use store_report::{KeyQuery, KeyReply};
use timeline::{facts, metrics, overview, requests, sequence};
use world_view::kubernetes::KubeQuery;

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
        ToLab::Timeline { call, question: primitives::encode(&self.0) }
    }

    fn decode(reply: FromLab) -> Option<Vec<u8>> {
        let FromLab::Timeline { answer, .. } = reply else { return None };
        Some(answer)
    }
}

#[derive(Clone, PartialEq)]
pub(crate) struct AllFacts;
pub(crate) struct Membership;

#[derive(Clone, PartialEq)]
pub(crate) struct EventSentences;
/// Asks for the time of the previous event of a kind.
pub(crate) struct PreviousStep(pub(crate) session_input::StepTarget);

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
                primitives::decode(&Encoded::decode(reply)?).ok()
            }
        }
    )*};
}

timeline_queries! {
    AllFacts => facts::Facts, |_| timeline::Query::Facts { since_us: 0 };
    EventSentences => timeline::events::Events, |_| timeline::Query::Events;
    store_report::mvcc::Query => Option<store_report::mvcc::Report>, timeline::Query::History;
    Membership => draw::members::Report, |_| timeline::Query::Membership;
    PreviousStep => Option<Micros>,
        |it| timeline::Query::Overview(overview::Query::PreviousStep(it.0));
    metrics::TimeRange => metrics::Metrics, timeline::Query::Metrics;
    store_report::mvcc::inside::Query => store_report::mvcc::inside::Report, timeline::Query::Inside;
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

impl Query for host_query::Trial {
    /// Encoded, for the module that has written the trial.
    type Report = Vec<u8>;

    fn into_message(self, call: u64) -> ToLab {
        ToLab::Try { call, trial: self }
    }

    fn decode(reply: FromLab) -> Option<Vec<u8>> {
        Encoded::decode(reply)
    }
}

impl Query for KubeQuery {
    /// Each machine's encoded reply.
    type Report = Vec<Vec<u8>>;

    fn into_message(self, call: u64) -> ToLab {
        ToLab::Kubernetes { call, question: primitives::encode(&self) }
    }

    fn decode(reply: FromLab) -> Option<Self::Report> {
        let FromLab::Kubernetes { told, .. } = reply else { return None };
        Some(told)
    }
}
